//! Searches Rust source for the chain of calls from a line to the assignment of a field.
//!
//! The runtime sees only the line that borrows the state, such as `state.advance_commit_index()`. So this
//! file reads the source, and finds each function by its name.

use std::collections::BTreeSet;
use std::ops::Range;

use crate::conditions::is_in_name;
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

    /// The calls that lead from the line `place`, which has changed the field with this path, towards its
    /// assignment. Empty if there are none.
    pub(crate) fn chain_from_line(&self, place: &str, field: &str) -> Vec<Marks> {
        let Some((function, line)) = self.with_line(place) else { return Vec::new() };
        let body = &self.0[function].body;
        // Such a line only borrows the state for the lines after it.
        let is_borrow = body.get(line).is_some_and(|it| it.contains("= &mut "));
        let end = if is_borrow { body.len() } else { end_of_statement(body, line) };
        self.chain(function, line..end, field)
    }

    /// Like `chain_from_line`, but starts from any line of a function called `name`.
    pub(crate) fn chain_from_function(&self, name: &str, field: &str) -> Vec<Marks> {
        let chains = self.named(name).map(|it| self.chain(it, 0..self.0[it].body.len(), field));
        // A handler may call a method of the same name, so the outermost one has the longest chain.
        chains.max_by_key(Vec::len).unwrap_or_default()
    }

    /// The first line of each function that the line `place` is known to call.
    pub(crate) fn called_at(&self, place: &str) -> Vec<String> {
        let Some((caller, index)) = self.with_line(place) else { return Vec::new() };
        let Some(line) = self.0[caller].body.get(index) else { return Vec::new() };
        let only = |name| match self.candidates(caller, line, name)[..] {
            [only] => Some(format!("{}:{}", self.0[only].file, self.0[only].head)),
            _ => None,
        };
        calls_in(line).into_iter().filter_map(only).collect()
    }

    /// The functions that a call of `name` in `line` may mean. If several have that name, `store.apply()`
    /// means the one in `store.rs`, and `self.apply()` one in the caller's file.
    fn candidates(&self, caller: usize, line: &str, name: &str) -> Vec<usize> {
        let all: Vec<_> = self.named(name).filter(|it| *it != caller).collect();
        if all.len() < 2 {
            return all;
        }
        let before = line.split(&format!(".{name}(")).next().unwrap_or_default();
        let receiver = before.rsplit(|symbol| !is_in_name(symbol)).next().unwrap_or_default();
        let fits = |it: &usize| match receiver {
            "self" => self.0[*it].file == self.0[caller].file,
            _ => self.0[*it].file.ends_with(&format!("/{receiver}.rs")),
        };
        if all.iter().any(fits) { all.into_iter().filter(fits).collect() } else { all }
    }

    fn named<'a>(&'a self, name: &'a str) -> impl Iterator<Item = usize> + 'a {
        (0..self.0.len()).filter(move |it| self.0[*it].name == name)
    }

    /// Searches for the innermost name in the path of `field` to which these `lines` lead.
    fn chain(&self, function: usize, lines: Range<usize>, field: &str) -> Vec<Marks> {
        let names = field.rsplit('.').filter_map(|part| part.split('[').next());
        let mut chains = names.map(|name| Search::new(self, name).chain(function, lines.clone()));
        chains.find(|chain| !chain.is_empty()).unwrap_or_default()
    }
}

/// The search for one field.
struct Search<'a> {
    functions: &'a Functions,
    field: &'a str,
    /// The indexes of the functions that can assign the field, or call one that can.
    writers: BTreeSet<usize>,
}

impl<'a> Search<'a> {
    fn new(functions: &'a Functions, field: &'a str) -> Self {
        let mut search = Self { functions, field, writers: BTreeSet::new() };
        for _ in 0..DEPTH_MAX {
            let reaches = |caller: &usize| {
                functions.0[*caller].body.iter().any(|line| search.reaches(*caller, line))
            };
            search.writers = (0..functions.0.len()).filter(reaches).collect();
        }
        search
    }

    fn reaches(&self, caller: usize, line: &str) -> bool {
        assigns(line, self.field) || !self.callees(caller, line).is_empty()
    }

    /// The functions that `line` calls, and that can assign the field.
    fn callees(&self, caller: usize, line: &str) -> Vec<usize> {
        let names = self.writers.iter().map(|it| self.functions.0[*it].name.as_str());
        let called = names.filter(|name| line.contains(name) && calls_in(line).contains(name));
        let candidates = called.flat_map(|name| self.functions.candidates(caller, line, name));
        candidates.filter(|callee| self.writers.contains(callee)).collect()
    }

    /// The chain of calls from these `lines` of a function. It ends where the field has more than one way
    /// to change, because the run does not show which of them it took.
    fn chain(&self, mut function: usize, mut lines: Range<usize>) -> Vec<Marks> {
        let mut chain = Vec::new();
        for _ in 0..DEPTH_MAX {
            let Function { file, head, body, .. } = &self.functions.0[function];
            let marked: Vec<_> = lines.filter(|it| self.reaches(function, &body[*it])).collect();
            if marked.is_empty() {
                break;
            }
            chain.push(marked.iter().map(|index| format!("{file}:{}", head + 1 + index)).collect());
            let mut callees: BTreeSet<_> =
                marked.iter().flat_map(|it| self.callees(function, &body[*it])).collect();
            if callees.len() > 1 || marked.iter().any(|it| assigns(&body[*it], self.field)) {
                break;
            }
            let Some(callee) = callees.pop_first() else { break };
            function = callee;
            lines = 0..self.functions.0[callee].body.len();
        }
        chain
    }
}

fn functions_in(file: &str, text: &str) -> Vec<Function> {
    let mut functions: Vec<Function> = Vec::new();
    let outside_tests = text.lines().take_while(|line| line.trim() != "mod tests {");
    for (index, line) in outside_tests.enumerate() {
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
pub(crate) fn assigns(line: &str, name: &str) -> bool {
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
        assert_eq!(from_line(4, "commit_index"), "", "only a later line calls that function");
        assert_eq!(from_line(5, "term"), "", "an earlier line has called that function");
    }

    #[test]
    fn a_chain_ends_where_the_field_can_change_in_two_ways() {
        let source = "fn handle() {\nif a {\nit.wake();\n}\nit.stop();\n}\n\
                      fn wake() {\nself.due = 0;\n}\nfn stop() {\nself.due = 1;\n}";
        let functions = Functions::around("raft/src/lib.rs:1", &|_| Some(source.to_owned()));
        assert_eq!(in_short(&functions.chain_from_function("handle", "due")), "lib.rs:3 lib.rs:5");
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
