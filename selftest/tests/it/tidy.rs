//! House rules that no lint can check. Each message says what to do instead.

use std::fs;
use std::path::{Path, PathBuf};

use rustc_lexer::TokenKind;

/// The only places that may have `unsafe` code. Each block needs a reason.
const UNSAFE_ALLOWED: [&str; 12] = [
    "framework/go/src/wasm/engine.rs",
    // The profiler reads one word of a guest while that runs, which wasmtime has no safe call for.
    "framework/go/src/wasm/instance.rs",
    "framework/go/src/wasm/sampler.rs",
    "labgob/src/byte.rs",
    "labrt/host/src/dispatch.rs",
    "labrt/host/src/engine/",
    "labrt/host/src/heap.rs",
    "labrt/host/src/real/",
    "labrt/host/src/backtraces.rs",
    "labrt/host/benches/",
    "framework/harness/record/",
    "framework/grader/src/",
];

/// Every source of the project with this extension: its path relative to the root, and its text.
fn sources(extension: &str) -> Vec<(String, String)> {
    fn collect(folder: &Path, extension: &str, into: &mut Vec<PathBuf>) {
        let entries = fs::read_dir(folder).expect("the project's folders can be read");
        for path in entries.filter_map(|entry| entry.ok().map(|entry| entry.path())) {
            let name = path.file_name().and_then(|name| name.to_str()).unwrap_or_default();
            let is_foreign = ["fixtures", "node_modules", "target"].contains(&name);
            if path.is_dir() && !name.starts_with('.') && !is_foreign {
                collect(&path, extension, into);
            } else if name.ends_with(extension) {
                into.push(path);
            }
        }
    }
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let mut paths = Vec::new();
    collect(&root, extension, &mut paths);
    paths.sort();
    let relative = |path: &PathBuf| {
        let path = path.strip_prefix(&root).expect("the path is in the project");
        path.to_string_lossy().replace('\\', "/")
    };
    paths
        .iter()
        .map(|path| (relative(path), fs::read_to_string(path).expect("a source is readable text")))
        .collect()
}

fn offenders(is_one: impl Fn(&str, &str) -> Option<String>) -> String {
    let lines = sources(".rs")
        .into_iter()
        .filter_map(|(path, text)| is_one(&path, &text).map(|what| format!("{path}: {what}\n")));
    lines.collect()
}

#[test]
fn unsafe_code_is_only_in_allowed_places() {
    let found = offenders(|path, text| {
        let allowed = UNSAFE_ALLOWED.iter().any(|allowed| path.starts_with(allowed));
        let is_test = path.contains("/tests/") || path.contains("/benches/");
        let line = text.lines().position(|line| {
            // The keyword alone in a string is text, as in a printed signature.
            let code = line.split("//").next().unwrap_or_default().replace("\"unsafe\"", "");
            code.split(|c: char| !c.is_alphanumeric() && c != '_').any(|word| word == "unsafe")
        })?;
        (!allowed && !is_test).then(|| {
            format!(
                "line {}; write it without `unsafe`, or allow this place with a reason",
                line + 1
            )
        })
    });
    assert!(found.is_empty(), "unsafe code outside {UNSAFE_ALLOWED:?}\n{found}");
}

#[test]
fn no_test_is_switched_off_or_passes_for_any_panic() {
    let ignored = concat!("#[", "ignore");
    let should_panic = concat!("#[", "should_panic");
    let found = offenders(|_, text| {
        let line = text.lines().position(|line| {
            let line = line.trim_start();
            line.starts_with(ignored) || line.starts_with(should_panic)
        })?;
        Some(format!(
            "line {}; repair the test, or check the failure's text: any panic would pass",
            line + 1
        ))
    });
    assert!(found.is_empty(), "tests that are switched off or pass for any panic\n{found}");
}

#[test]
fn every_file_begins_with_a_description() {
    let found = offenders(|path, text| {
        if path.starts_with("labapi/tests/student/") {
            return None; // These are examples of students' code, with an error in each.
        }
        let documented = text.lines().take(6).any(|line| line.starts_with("//!"));
        (!documented).then(|| "begin it with `//!` and a sentence about its purpose".to_owned())
    });
    assert!(found.is_empty(), "files without a description\n{found}");
}

#[test]
fn each_binding_has_its_own_line() {
    let mut found = String::new();
    let mut check = |extension: &str, tuple_assignments: fn(&str) -> Vec<usize>| {
        let sources = sources(extension);
        assert!(!sources.is_empty(), "the test finds no {extension} file");
        for (path, text) in sources {
            if path.starts_with("selftest/tests/it/hidden/") {
                continue; // These were written for earlier releases, and must not change.
            }
            for line in tuple_assignments(&text) {
                found += &format!("{path}:{line}: write one binding on each line\n");
            }
        }
    };
    check(".rs", tuple_assignments_in_rust);
    check(".go", tuple_assignments_in_go);
    assert!(found.is_empty(), "tuple assignments\n{found}");
}

#[test]
fn tuple_assignments_in_rust_are_told_from_destructuring() {
    for code in [
        "let (a, b) = (x, y);",
        "let (mut a, b): (u8, u8) =\n    (f(1, 2), y);",
        "(self.a, self.b) = (x, y);",
        "note(|notes| (notes.a, notes.b) = (x, y));",
    ] {
        assert_eq!(tuple_assignments_in_rust(&format!("\n{code}")), [2], "{code}");
    }
    for code in [
        "let (a, b) = pair();",
        "let pair = (x, y);",
        "let (a, b) = (0..n).map(f).unzip();",
        "let (Some(a), Some(b)) = (x, y) else { return };",
        "if let (Some(a), 0) = (x, y) {}",
        "const PAIR: (u8, u8) = (1, 2);",
        "*slot(a, b) = (x, y);",
        "let same = (a, b) == (x, y);",
        "// let (a, b) = (x, y);",
    ] {
        assert!(tuple_assignments_in_rust(code).is_empty(), "{code}");
    }
}

#[test]
fn tuple_assignments_in_go_are_told_from_calls_with_several_results() {
    for code in ["a, b := x, y", "s.a, s.b = f(1), y", "var a, b = 1, 2", "for i, j := 0, n; ; {"] {
        assert_eq!(tuple_assignments_in_go(&format!("\n{code}")), [2], "{code}");
    }
    for code in [
        "a, err := f(x, y)",
        "for i, name := range []string{x, y} {",
        "if a, ok := m[key]; ok { return a, nil }",
        "text := \"a, b = x, y\" // a, b = x, y",
    ] {
        assert!(tuple_assignments_in_go(code).is_empty(), "{code}");
    }
}

/// The lines that assign a tuple to a tuple, as in `let (a, b) = (x, y);`.
fn tuple_assignments_in_rust(text: &str) -> Vec<usize> {
    fn search(trees: &[Tree<'_>], lines: &mut Vec<usize>) {
        for (at, tree) in trees.iter().enumerate() {
            search(&tree.inside, lines);
            let before = trees[..at].last();
            let is_call = before.is_some_and(|it| it.kind == TokenKind::Ident && it.text != "let");
            let is_type = before.is_some_and(|it| it.text == ":");
            if tree.is_tuple() && !is_call && !is_type && assigns_a_tuple(&trees[at + 1..]) {
                lines.push(tree.line);
            }
        }
    }
    let mut lines = Vec::new();
    search(&token_trees(text), &mut lines);
    lines
}

/// Whether `trees` begin with `= (x, y)`, perhaps after a type, and the statement ends there.
fn assigns_a_tuple(trees: &[Tree<'_>]) -> bool {
    match trees {
        [colon, _type, rest @ ..] if colon.text == ":" => assigns_a_tuple(rest),
        [equals, value, rest @ ..] if equals.text == "=" && value.is_tuple() => {
            rest.first().is_none_or(|next| [";", ","].contains(&next.text))
        }
        _ => false,
    }
}

/// The lines that assign several expressions at once, as in `a, b := x, y`.
fn tuple_assignments_in_go(text: &str) -> Vec<usize> {
    let is_tuple_assignment = |statement: &[Tree<'_>]| {
        let Some(at) = statement.iter().position(|it| it.text == "=") else { return false };
        let is_comparison = statement.get(at + 1).is_some_and(|it| it.text == "=")
            || statement[..at].last().is_some_and(|it| ["!", "<", ">"].contains(&it.text));
        !is_comparison && has_comma(&statement[..at]) && has_comma(&statement[at..])
    };
    let mut lines = Vec::new();
    // Rust's lexer misreads Go's raw strings. Reading each line alone limits the damage to that line.
    for (number, line) in (1..).zip(text.lines()) {
        if token_trees(line).split(|it| it.text == ";").any(is_tuple_assignment) {
            lines.push(number);
        }
    }
    lines
}

/// A token, or an opening bracket with everything up to its closing one.
struct Tree<'a> {
    kind: TokenKind,
    text: &'a str,
    line: usize,
    inside: Vec<Tree<'a>>,
}

impl Tree<'_> {
    fn is_tuple(&self) -> bool {
        self.text == "(" && has_comma(&self.inside)
    }
}

fn has_comma(trees: &[Tree<'_>]) -> bool {
    trees.iter().any(|it| it.text == ",")
}

/// The code of `text`, without white space and comments.
fn token_trees(text: &str) -> Vec<Tree<'_>> {
    fn nest<'a>(tokens: &mut impl Iterator<Item = Tree<'a>>) -> Vec<Tree<'a>> {
        let mut trees = Vec::new();
        while let Some(mut token) = tokens.next() {
            match token.text {
                "(" | "[" | "{" => token.inside = nest(tokens),
                ")" | "]" | "}" => break,
                _ => {}
            }
            trees.push(token);
        }
        trees
    }
    let mut tokens = Vec::new();
    let mut rest = text;
    let mut line = 1;
    for token in rustc_lexer::tokenize(text) {
        let (text, after) = rest.split_at(token.len);
        let is_code = !matches!(
            token.kind,
            TokenKind::Whitespace | TokenKind::LineComment | TokenKind::BlockComment { .. }
        );
        if is_code {
            tokens.push(Tree { kind: token.kind, text, line, inside: Vec::new() });
        }
        line += text.matches('\n').count();
        rest = after;
    }
    nest(&mut tokens.into_iter())
}
