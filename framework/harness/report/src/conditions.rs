//! Finds the conditions that lead to the marked lines of an excerpt, and the lines that compute them.
//!
//! Most faulty lines are conditions, so a report never leaves these out.

use std::collections::BTreeSet;

use crate::critical_section::{code, takes_lock};
use crate::excerpt::Excerpt;
use crate::narrow::is_statement;

/// The keywords that test something.
const TESTS: [&str; 7] = ["if", "else", "while", "match", "switch", "case", "for"];
/// The keywords that leave a block.
const EXITS: [&str; 3] = ["return", "break", "continue"];
/// These names stand for the whole state, so an assignment to one of their fields defines no variable.
const STATES: [&str; 2] = ["self", "state"];
/// The most lines of one statement.
const STATEMENT_LINES_MAX: usize = 8;

impl Excerpt {
    /// The marked lines, the conditions and exits before the last mark, and the definitions of the
    /// variables in all these. Without a mark, the conditions of the whole excerpt count.
    pub(crate) fn essential(&self) -> BTreeSet<usize> {
        let lines = self.statements();
        let last = self.marked.iter().max().copied().unwrap_or(usize::MAX);
        let mut kept = BTreeSet::new();
        let mut variables = BTreeSet::new();
        for &number in lines.iter().rev().filter(|it| **it <= last) {
            let line = code(self.line(number));
            let is_definition =
                !takes_lock(line) && defined_in(line).any(|name| variables.contains(name));
            if self.is_marked(number) || is_condition(line) || is_exit(line) || is_definition {
                for number in self.statement_at(number) {
                    variables.extend(variables_in(code(self.line(number))));
                    kept.insert(number);
                }
            }
        }
        kept
    }

    /// The number of conditions among the essential lines.
    pub(crate) fn condition_count(&self) -> usize {
        self.essential().into_iter().filter(|it| is_condition(code(self.line(*it)))).count()
    }

    /// The lines of the statement that begins at `first`, or of the head of its block.
    pub(crate) fn statement_at(&self, first: usize) -> impl Iterator<Item = usize> + use<'_> {
        let goes_on = |number: &usize| {
            let line = code(self.line(*number));
            let next = code(self.line(number + 1));
            let is_literal = line.ends_with('{') && !is_condition(code(self.line(first)));
            line.ends_with(['(', '=', '|', '&', '+'])
                || (is_literal || line.ends_with(',') && *number > first) && !line.contains("=>")
                || next.starts_with(['.', '&', '|'])
        };
        let last = (first..).take(STATEMENT_LINES_MAX).find(|number| !goes_on(number));
        (first..=last.unwrap_or(first + STATEMENT_LINES_MAX))
            .filter(move |it| *it == first || is_statement(self.line(*it)))
    }
}

fn words(line: &str) -> impl Iterator<Item = &str> {
    line.split(|symbol: char| !is_in_name(symbol)).filter(|word| !word.is_empty())
}

pub(crate) fn is_in_name(symbol: char) -> bool {
    symbol.is_alphanumeric() || symbol == '_'
}

/// Whether `line` tests something. That includes an arm of a `match`, and a `?`.
fn is_condition(line: &str) -> bool {
    let code = line.split('"').step_by(2).collect::<String>();
    words(&code).any(|word| TESTS.contains(&word)) || code.contains("=>") || code.contains('?')
}

fn is_exit(line: &str) -> bool {
    words(line).next().is_some_and(|word| EXITS.contains(&word))
}

/// The names in `line` that are not fields or methods.
fn variables_in(line: &str) -> impl Iterator<Item = &str> {
    let paths = line.split(|symbol: char| !is_in_name(symbol) && symbol != '.');
    paths.flat_map(|path| path.split("..")).filter_map(|path| path.split('.').next())
}

/// The variables that `line` declares, assigns, or lends out for a change.
fn defined_in(line: &str) -> impl Iterator<Item = &str> {
    let operators = [" = ", " := ", " += ", " -= ", "++", "--", ".push(", ".sort"];
    let end = operators.iter().filter_map(|it| line.find(it)).min();
    let target = &line[..end.or(line.strip_suffix(" =").map(str::len)).unwrap_or(0)];
    let is_declaration = target.starts_with("let ") || !target.contains(['.', '[']);
    let assigned = variables_in(target).filter(|it| !it.is_empty());
    let lent = line.split("&mut ").skip(1).filter_map(|rest| words(rest).next());
    // A receiver in Go has a short name, such as `rf` or `kv`.
    let is_local = move |name: &&str| is_declaration || name.len() > 2 && !STATES.contains(name);
    assigned
        .filter(is_local)
        .take(if is_declaration { usize::MAX } else { 1 })
        .chain(lent.filter(|name| !STATES.contains(name)))
        .filter(|name| !["let", "mut"].contains(name))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The lines of `text` are separated by `;;`, and the last one has the mark.
    fn essential(text: &str) -> String {
        let lines: Vec<_> = text.split(";;").map(str::to_owned).collect();
        let excerpt = Excerpt { first: 1, marked: vec![lines.len()], lines, ..Excerpt::default() };
        excerpt.essential().into_iter().map(|it| excerpt.line(it)).collect::<Vec<_>>().join(";;")
    }

    #[test]
    fn a_condition_stays_with_the_lines_that_compute_it() {
        let go = "own := rf.log[at].Term;;ok := own <= args.Term;;if !ok {;;return;;rf.log = nil";
        assert_eq!(essential(&format!("other := 1;;rf.timer = now();;{go}")), go);
        let rust = "let last = log;;.last_index();;if first < last;;&& is_new {;;log.cut();";
        assert_eq!(essential(&format!("let other = 1;;self.wake();;{rust}")), rust);
    }

    #[test]
    fn a_call_that_changes_a_variable_computes_it() {
        let text = "let mut config = old();;balance(&mut config);;self.configs.push(config);";
        assert_eq!(essential(&format!("self.count += 1;;{text}")), text);
    }

    #[test]
    fn a_keyword_in_a_string_or_a_name_is_no_condition() {
        assert_eq!(essential(r#"a = f("if only");;iffy();;mark"#), "mark");
    }
}
