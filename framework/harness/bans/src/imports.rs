//! Finds the paths in a crate's code, and expands each to its full form using the `use`
//! declarations.
//!
//! This is not a compiler: it expands no macros and knows no types. An ambiguous name stays
//! unexpanded, because a missing warning is better than a false one.

use std::ops::Range;

use crate::tokens::Code;

/// A path in the code, such as `std::thread::spawn` for `thread::spawn`.
pub(crate) struct FullPath<'a> {
    pub(crate) file: &'a str,
    pub(crate) line: usize,
    pub(crate) text: String,
}

/// One name that a `use` line brings in.
struct Import<'a> {
    /// `*` for a glob.
    name: &'a str,
    path: Vec<&'a str>,
    line: usize,
    /// The tokens of the block in which the name is known.
    scope: Range<usize>,
}

/// The names of one file.
#[derive(Default)]
struct Names<'a> {
    imports: Vec<Import<'a>>,
    /// The names of the items that it defines.
    defined: Vec<&'a str>,
    /// Its paths outside of `use` lines, each with the index of its first token.
    paths: Vec<(usize, Vec<&'a str>)>,
}

const DEFINITIONS: [&str; 6] = ["struct", "enum", "type", "trait", "fn", "mod"];
const OWN_ROOTS: [&str; 3] = ["crate", "super", "self"];
/// An import may begin with the name of another import. Code that does not compile can have a
/// cycle, so expansion is limited.
const EXPANSIONS_MAX: usize = 4;

/// All paths in a crate. A name that may come from a glob import gives one path for each such glob.
pub(crate) fn full_paths<'a>(files: &[Code<'a>]) -> Vec<FullPath<'a>> {
    let all: Vec<Names<'_>> = files.iter().map(Names::new).collect();
    let mut found = Vec::new();
    for (code, names) in files.iter().zip(&all) {
        let mut add = |line, path: Vec<&str>| {
            found.push(FullPath { file: code.name, line, text: path.join("::") });
        };
        for import in &names.imports {
            add(import.line, names.expand(import.path.clone(), import.scope.start, &all));
        }
        for (at, path) in &names.paths {
            let line = code.tokens[*at].line;
            add(line, names.expand(path.clone(), *at, &all));
            let is_own = all.iter().any(|names| names.defined.contains(&path[0]));
            if names.import_of(path[0], *at).is_none() && !is_own {
                names.globs(*at).for_each(|glob| add(line, [glob, path].concat()));
            }
        }
    }
    found
}

impl<'a> Names<'a> {
    fn new(code: &Code<'a>) -> Self {
        let mut names = Self::default();
        // For each open block: its first token, and how many imports came before it.
        let mut blocks: Vec<(usize, usize)> = Vec::new();
        let mut at = 0;
        while let Some(token) = code.tokens.get(at) {
            let start = at;
            let before = at.checked_sub(1).map_or("", |at| code.text(at));
            at += 1;
            match token.text {
                "{" => blocks.push((start, names.imports.len())),
                "}" => names.end_block(blocks.pop(), start),
                "use" => names.read_use_tree(code, &mut at),
                name if DEFINITIONS.contains(&before) => names.defined.push(name),
                // A method or a field, and a later part of a path such as `Vec::<u8>::new`.
                _ if before == "." || before == "::" && token.text != "std" => {}
                _ if token.is_word && code.text(at) != ":" => {
                    let mut path = vec![token.text];
                    while code.text(at) == "::"
                        && code.tokens.get(at + 1).is_some_and(|it| it.is_word)
                    {
                        path.push(code.text(at + 1));
                        at += 2;
                    }
                    names.paths.push((start, path));
                }
                _ => {}
            }
        }
        names
    }

    /// Limits the scope of a block's imports to that block, unless an inner block has already
    /// limited it.
    fn end_block(&mut self, block: Option<(usize, usize)>, end: usize) {
        let Some((start, import_count)) = block else { return };
        for import in
            self.imports[import_count..].iter_mut().filter(|it| it.scope.end == usize::MAX)
        {
            import.scope = start..end;
        }
    }

    /// Reads a tree such as `sync::{Arc, Mutex as Lock}` starting at token `at`, and advances `at`
    /// past it.
    fn read_use_tree(&mut self, code: &Code<'a>, at: &mut usize) {
        // The prefixes of the open braces. This is an explicit stack, because recursion could
        // overflow on deep nesting.
        let mut prefixes: Vec<Vec<&str>> = Vec::new();
        let mut path = Vec::new();
        let mut name = None;
        let mut line = 0;
        while let Some(token) = code.tokens.get(*at) {
            *at += 1;
            match token.text {
                "::" => {}
                "{" => prefixes.push(std::mem::take(&mut path)),
                "as" => {
                    name = Some(code.text(*at));
                    *at += 1;
                }
                "*" => {
                    name = Some("*");
                    line = token.line;
                }
                _ if token.is_word => {
                    path.push(token.text);
                    line = token.line;
                }
                end => {
                    if !path.is_empty() || name.is_some() {
                        let whole = [prefixes.concat(), std::mem::take(&mut path)].concat();
                        self.add_import(whole, name.take(), line);
                    }
                    match end {
                        "," => {}
                        "}" => drop(prefixes.pop()),
                        _ => return,
                    }
                }
            }
        }
    }

    fn add_import(&mut self, mut path: Vec<&'a str>, name: Option<&'a str>, line: usize) {
        path.pop_if(|last| *last == "self");
        if let Some(name) = name.or(path.last().copied())
            && !path.is_empty()
        {
            self.imports.push(Import { name, path, line, scope: 0..usize::MAX });
        }
    }

    /// The innermost import of `name` at the token `at`.
    fn import_of(&self, name: &str, at: usize) -> Option<&Import<'a>> {
        let known = self.imports.iter().filter(|it| it.name == name && it.scope.contains(&at));
        known.min_by_key(|import| import.scope.len())
    }

    fn globs(&self, at: usize) -> impl Iterator<Item = &[&'a str]> {
        let globs = self.imports.iter().filter(move |it| it.name == "*" && it.scope.contains(&at));
        globs.map(|import| import.path.as_slice())
    }

    /// Replaces the beginning of `path` by the path that it was imported from.
    fn expand(&self, mut path: Vec<&'a str>, at: usize, all: &[Names<'a>]) -> Vec<&'a str> {
        let sees_the_crate = self.globs(at).any(|glob| OWN_ROOTS.contains(&glob[0]));
        for _ in 0..EXPANSIONS_MAX {
            let is_own = OWN_ROOTS.contains(&path[0]);
            let in_crate = || {
                let candidates = path.iter().enumerate().take(if is_own { path.len() } else { 1 });
                let mut found = candidates.map(|(at, name)| Some((at, only_import(all, name)?)));
                found.find_map(|it| it)
            };
            let (replaced, import) = match self.import_of(path[0], at) {
                Some(import) => (0, import),
                None if is_own || sees_the_crate => match in_crate() {
                    Some(found) => found,
                    None => break,
                },
                None => break,
            };
            path = [&import.path, &path[replaced + 1..]].concat();
        }
        path
    }
}

/// The import of `name` from another crate, if the name has no other meaning in this crate.
fn only_import<'n, 'a>(all: &'n [Names<'a>], name: &str) -> Option<&'n Import<'a>> {
    let imports = all.iter().flat_map(|names| &names.imports);
    let mut imports = imports.filter(|it| it.name == name && !OWN_ROOTS.contains(&it.path[0]));
    let first = imports.next()?;
    let is_defined = all.iter().any(|names| names.defined.contains(&name));
    (!is_defined && imports.all(|other| other.path == first.path)).then_some(first)
}
