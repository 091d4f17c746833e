//! Searches Rust source for the chain of calls from a line to the assignment of a field.
//!
//! The runtime sees only the line that borrows the state, such as `state.advance_commit_index()`. So this
//! file reads the source, and finds each function by its name.

use std::collections::{BTreeMap, BTreeSet};

use crate::excerpt::function_in;

/// The longest chain of calls that is followed. Longer ones mostly come from two functions with the
/// same name.
const DEPTH_MAX: usize = 5;
/// Limits on the source that is read, because the grader runs this search on any submission.
const FILES_MAX: usize = 100;
const LINE_CHARS_MAX: usize = 200;
/// The methods of the standard library that change a field.
const MUTATORS: &str = "append clear drain entry extend extend_from_slice fill get_mut insert \
    iter_mut pop pop_front push push_back push_str remove replace resize retain split_off take truncate";

/// The functions of one crate.
pub(crate) struct Functions(Vec<Function>);

struct Function {
    name: String,
    file: String,
    /// The number of the line that has the function's name.
    head: usize,
    /// The lines after that one, up to the next function, without their comments.
    body: Vec<String>,
}

/// The lines of one function, as `file:line`, that can assign the field or call a function that
/// can.
pub(crate) type Marks = Vec<String>;

impl Functions {
    /// Reads the functions of the crate that contains the line `place`. Finds none unless that line
    /// is Rust.
    pub(crate) fn around(place: &str, read: &dyn Fn(&str) -> Option<String>) -> Self {
        let mut functions = Vec::new();
        let mut modules = Vec::new();
        if let Some((root, _)) = place.split_once("/src/")
            && place.contains(".rs:")
            && root.split('/').all(|folder| !matches!(folder, "" | ".."))
        {
            modules.push((format!("{root}/src/lib.rs"), format!("{root}/src")));
        }
        for _ in 0..FILES_MAX {
            let Some((file, folder)) = modules.pop() else { break };
            let Some(text) = read(&file) else { continue };
            for name in text.lines().filter_map(module_in) {
                let inner = format!("{folder}/{name}");
                modules.push((format!("{inner}.rs"), inner.clone()));
                modules.push((format!("{inner}/mod.rs"), inner));
            }
            functions.extend(functions_in(&file, &text));
        }
        Self(functions)
    }

    /// The function with the line `place`, and that line's index in its body.
    fn with_line(&self, place: &str) -> Option<(usize, usize)> {
        let (file, number) = place.rsplit_once(':')?;
        let number: usize = number.parse().ok()?;
        let found = self.0.iter().rposition(|it| it.file == file && it.head < number)?;
        Some((found, number - self.0[found].head - 1))
    }

    /// The name of the function with the line `place`.
    pub(crate) fn name_at(&self, place: &str) -> Option<&str> {
        Some(&self.0[self.with_line(place)?.0].name)
    }

    /// The shortest chain of calls from the line `place` to an assignment of the field with this path.
    /// Empty if there is none.
    pub(crate) fn chain_from_line(&self, place: &str, field: &str) -> Vec<Marks> {
        let Some((function, line)) = self.with_line(place) else { return Vec::new() };
        let search = Search::new(self, field);
        let body = &self.0[function].body;
        let chain = search.chain(function, line..end_of_statement(body, line));
        if !chain.is_empty() {
            return chain;
        }
        // The line may only have borrowed the state for the lines after it.
        search.chain(function, line..body.len())
    }

    /// Like `chain_from_line`, but starts from any line of a function called `name`.
    pub(crate) fn chain_from_function(&self, name: &str, field: &str) -> Vec<Marks> {
        let search = Search::new(self, field);
        let named = self.0.iter().enumerate().filter(|(_, function)| function.name == name);
        let chains = named.map(|(number, function)| search.chain(number, 0..function.body.len()));
        // A handler may call a method of the same name, so the outermost one has the longest chain.
        chains.max_by_key(Vec::len).unwrap_or_default()
    }
}

/// The search for one field.
struct Search<'a> {
    functions: &'a [Function],
    /// The names in the path of the field.
    names: Vec<&'a str>,
    /// Maps the name of each function that can assign the field to the number of calls between it
    /// and the assignment, and to its index in `functions`.
    distances: BTreeMap<&'a str, (usize, usize)>,
}

impl<'a> Search<'a> {
    fn new(functions: &'a Functions, field: &'a str) -> Self {
        let names = field.split('.').filter_map(|part| part.split('[').next()).collect();
        let mut search = Self { functions: &functions.0, names, distances: BTreeMap::new() };
        for distance in 0..DEPTH_MAX {
            let mut found = Vec::new();
            for (number, function) in search.functions.iter().enumerate() {
                if function.body.iter().any(|line| search.reaches(line)) {
                    found.push((function.name.as_str(), number));
                }
            }
            for (name, number) in found {
                search.distances.entry(name).or_insert((distance, number));
            }
        }
        search
    }

    fn assigns(&self, line: &str) -> bool {
        self.names.iter().any(|name| assigns(line, name))
    }

    fn reaches(&self, line: &str) -> bool {
        self.assigns(line) || self.nearest_callee(line).is_some()
    }

    fn nearest_callee(&self, line: &str) -> Option<(usize, usize)> {
        calls_in(line).into_iter().filter_map(|name| self.distances.get(name).copied()).min()
    }

    /// The chain of calls from these `lines` of a function. The recursion ends, because each callee
    /// is nearer to the assignment than its caller.
    fn chain(&self, function: usize, lines: std::ops::Range<usize>) -> Vec<Marks> {
        let Function { file, head, body, .. } = &self.functions[function];
        let mut marked: Vec<_> =
            body.iter().enumerate().take(lines.end).skip(lines.start).collect();
        marked.retain(|(_, line)| self.reaches(line));
        if marked.is_empty() {
            return Vec::new();
        }
        let place = |(index, _): &(usize, &String)| format!("{file}:{}", head + 1 + index);
        let mut chain = vec![marked.iter().map(place).collect()];
        if !marked.iter().any(|(_, line)| self.assigns(line))
            && let Some((_, callee)) =
                marked.iter().filter_map(|(_, line)| self.nearest_callee(line)).min()
        {
            chain.extend(self.chain(callee, 0..self.functions[callee].body.len()));
        }
        chain
    }
}

fn functions_in(file: &str, text: &str) -> Vec<Function> {
    let mut functions: Vec<Function> = Vec::new();
    for (index, line) in text.lines().enumerate() {
        if let Some(name) = function_in(line, "fn") {
            let file = file.to_owned();
            functions.push(Function { name, file, head: index + 1, body: Vec::new() });
        } else if let Some(function) = functions.last_mut() {
            let code = line.split("//").next().unwrap_or_default();
            function.body.push(code.chars().take(LINE_CHARS_MAX).collect());
        }
    }
    functions
}

/// The name in a line such as `pub mod log;`.
fn module_in(line: &str) -> Option<&str> {
    let mut text = line.split_whitespace().skip_while(|word| word.starts_with("pub"));
    if text.next()? != "mod" {
        return None;
    }
    text.next()?.strip_suffix(';').filter(|name| name.chars().all(is_in_name))
}

/// The index of the line after the one that closes all parentheses from `first` on.
fn end_of_statement(body: &[String], first: usize) -> usize {
    let mut open = 0;
    for (index, line) in body.iter().enumerate().skip(first) {
        open += line.matches('(').count().cast_signed() - line.matches(')').count().cast_signed();
        if open <= 0 {
            return index + 1;
        }
    }
    body.len()
}

fn is_in_name(symbol: char) -> bool {
    symbol.is_alphanumeric() || symbol == '_'
}

/// The functions that `line` may call: each name before a `(`, and each name after `::`, which may
/// be a function that is passed as an argument.
pub(crate) fn calls_in(line: &str) -> BTreeSet<&str> {
    let called = line.split('(').rev().skip(1);
    let called = called.filter_map(|before| before.rsplit(|symbol| !is_in_name(symbol)).next());
    let passed = line.split("::").skip(1);
    let passed = passed.filter_map(|after| after.split(|symbol| !is_in_name(symbol)).next());
    called.chain(passed).collect()
}

/// Whether `line` assigns a field with this name, changes it with a method, or borrows it mutably.
fn assigns(line: &str, name: &str) -> bool {
    line.match_indices(&format!(".{name}")).any(|(start, found)| {
        let mut rest = &line[start + found.len()..];
        if rest.starts_with(is_in_name) || rest.starts_with('(') {
            return false;
        }
        if rest.starts_with('[') {
            rest = rest.split_once(']').map_or("", |(_, rest)| rest);
        }
        let method = rest.strip_prefix('.').and_then(|rest| rest.split_once('('));
        let owner = line[..start].trim_end_matches(|symbol| is_in_name(symbol) || symbol == '.');
        [" = ", " += ", " -= ", " |= "].iter().any(|operator| rest.starts_with(operator))
            || rest == " ="
            || method.is_some_and(|(method, _)| MUTATORS.split(' ').any(|it| it == method))
            || owner.ends_with("&mut ")
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const HANDLERS: &str = "mod state;
        fn on_reply(&self) {
            let mut state = self.state.lock();
            state.observe_term();
            state.acknowledge(peer,
                index);
        }
        fn update(&self, decide: F) {
            decide(&mut self.state.lock());
        }
        fn kill(&self) {
            self.update(State::stop);
        }";
    const STATE: &str = "fn observe_term(&mut self) {
            // self.commit_index = 0;
            self.term = self.commit_index;
        }
        fn acknowledge(&mut self) {
            self.peers[peer].acknowledged += 1;
            self.advance();
        }
        fn advance(&mut self) {
            self.commit_index = 1;
            self.acknowledge();
        }
        fn stop(&mut self) {
            self.log.clear();
        }";

    fn functions(place: &str) -> Functions {
        Functions::around(place, &|file| match file.split_once("src/")?.1 {
            "lib.rs" => Some(HANDLERS.to_owned()),
            "state.rs" => Some(STATE.to_owned()),
            _ => None,
        })
    }

    fn in_short(chain: &[Marks]) -> String {
        chain.concat().join(" ").replace("raft/src/", "")
    }

    fn from_line(line: usize, field: &str) -> String {
        let place = format!("raft/src/lib.rs:{line}");
        in_short(&functions(&place).chain_from_line(&place, field))
    }

    #[test]
    fn a_chain_leads_through_other_files_to_the_assignment() {
        assert_eq!(from_line(5, "commit_index"), "lib.rs:5 state.rs:7 state.rs:10 state.rs:11");
        assert_eq!(from_line(5, "peers[2].acknowledged"), "lib.rs:5 state.rs:6 state.rs:7");
        assert_eq!(from_line(5, "term"), "", "an earlier line has called that function");
    }

    #[test]
    fn a_closure_is_found_from_the_function_that_passes_it() {
        assert_eq!(from_line(9, "log"), "");
        let chain = functions("raft/src/lib.rs:9").chain_from_function("kill", "log");
        assert_eq!(in_short(&chain), "lib.rs:12 state.rs:14");
    }

    #[test]
    fn no_file_outside_the_project_is_read() {
        for place in ["../raft/src/lib.rs:5", "/raft/src/lib.rs:5", "raft/src/lib.go:5"] {
            assert!(functions(place).0.is_empty(), "{place}");
        }
    }

    #[test]
    fn a_read_is_no_assignment() {
        for line in ["a.log = b", "a.log[i] += 1", "a.log.push(b)", "f(&mut a.b.log)", "a.log ="] {
            assert!(assigns(line, "log"), "{line}");
        }
        for line in ["a.log == b", "b = a.log", "a.logs = b", "a.log.len()", "f(&mut b, a.log)"] {
            assert!(!assigns(line, "log"), "{line}");
        }
    }
}
