//! Chooses the lines of an excerpt that the terminal has room for.

use crate::critical_section::code;
use crate::excerpt::Excerpt;

impl Excerpt {
    /// Omits all but `count` lines, and returns the number of lines that stay. The essential lines always
    /// stay. Lines that do nothing go first, and then those farthest from a mark.
    pub(crate) fn narrow(&mut self, count: usize) -> usize {
        let shown_count = self.shown().count();
        if shown_count <= count {
            return shown_count;
        }
        let mut kept = self.essential();
        let mut others = self.statements();
        others.retain(|number| !kept.contains(number));
        let marks = if self.marked.is_empty() {
            self.number().as_slice().to_vec()
        } else {
            self.marked.clone()
        };
        others.sort_by_key(|number| marks.iter().map(|mark| mark.abs_diff(*number)).min());
        kept.extend(others.into_iter().take(count.saturating_sub(kept.len())));
        self.omitted = self.numbers().filter(|number| !kept.contains(number)).collect();
        kept.len()
    }

    /// Omits the least useful line, unless only a few are left. Returns whether it did.
    pub fn leave_out_a_line(&mut self) -> bool {
        const LINES_MIN: usize = 3;
        let count = self.shown().count();
        count > LINES_MIN && self.narrow(count - 1) < count
    }

    /// The numbers of the shown lines that do something, or have a mark.
    pub(crate) fn statements(&self) -> Vec<usize> {
        self.shown().filter(|it| self.is_marked(*it) || is_statement(self.line(*it))).collect()
    }

    pub(crate) fn shown(&self) -> impl Iterator<Item = usize> {
        self.numbers().filter(|number| !self.omitted.contains(number))
    }
}

/// Whether `line` is more than a blank line, a comment, the end of a block, or a logging call.
pub(crate) fn is_statement(line: &str) -> bool {
    let code = code(line);
    !code.chars().all(|symbol| "})];,".contains(symbol)) && !is_message(code)
}

/// Whether `code` looks like a logging call: it has a string with a space in it, and its result is
/// not used.
fn is_message(code: &str) -> bool {
    let Some((callee, arguments)) = code.split_once('(') else { return false };
    let has_sentence = arguments.split('"').nth(1).is_some_and(|text| text.contains(' '));
    has_sentence && !callee.contains(' ')
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The lines of `text` are separated by `|`, and the last one has the mark.
    fn narrowed(text: &str, count: usize) -> String {
        let lines: Vec<_> = text.split('|').map(str::to_owned).collect();
        let marked = vec![lines.len()];
        let mut excerpt = Excerpt { first: 1, lines, marked, ..Excerpt::default() };
        assert_eq!(excerpt.narrow(count), excerpt.shown().count());
        excerpt.shown().map(|number| excerpt.line(number)).collect::<Vec<_>>().join("|")
    }

    #[test]
    fn lines_that_do_nothing_stay_only_if_all_fit() {
        let text = r#"a()|// why||DPrintf("got %v", a)|});|ok = end.Call("Raft.Vote", a)|mark"#;
        assert_eq!(narrowed(text, 7), text);
        assert_eq!(narrowed(text, 6), r#"a()|ok = end.Call("Raft.Vote", a)|mark"#);
    }

    #[test]
    fn a_condition_stays_even_without_room() {
        assert_eq!(narrowed("if old {|a()|b()|mark", 3), "if old {|b()|mark");
        assert_eq!(narrowed("if old {|a()|b()|mark", 1), "if old {|mark");
        assert_eq!(narrowed("iffy()|a()|b()|mark", 3), "a()|b()|mark");
    }

    #[test]
    fn a_message_with_a_mark_or_a_result_is_a_statement() {
        assert_eq!(narrowed(r#"a()|b()|panic("no entry")"#, 1), r#"panic("no entry")"#);
        assert!(is_statement(r#"let last = log.last().expect("an entry");"#));
    }
}
