//! Finds the critical section around a line of Rust or Go, from its braces and the names of its calls.
//!
//! The battery sees a lock, a save or a send, but the bug is in the lines between them.

use std::ops::Range;

pub(crate) const LINES_MAX: usize = 120;
/// If the function ends within this many lines after the unlock, they are shown too: they often act
/// on what was decided under the lock.
const REST_MAX: usize = 10;

/// Returns the indexes of the lines from `head`, the first line of the function, to the release of the
/// last lock before `at`. The lines before that lock have conditions too. A function that takes no lock
/// runs under its caller's lock, so all of its lines are returned.
pub(crate) fn around(lines: &[&str], head: usize, at: usize) -> Range<usize> {
    let end = end_of_function(lines, head).max(at);
    let lock = (head..=at).rfind(|it| takes_lock(lines[*it]));
    // The branches of a `select` after the release decide what happens when it wakes.
    let own_end = first_line(lines, at, |_, depth| depth <= 0).min(end);
    let last = lock.map_or(end, |lock| release(lines, lock).max(own_end));
    let last = if end <= last + REST_MAX { end } else { last };
    let first = head.max((at + REST_MAX).saturating_sub(LINES_MAX));
    first..(last + 1).min(first + LINES_MAX)
}

/// The line that releases the lock on the main path, or ends its block.
fn release(lines: &[&str], lock: usize) -> usize {
    first_line(lines, lock, |line, depth| depth < 0 || depth == 0 && releases_lock(line))
}

fn end_of_function(lines: &[&str], head: usize) -> usize {
    first_line(lines, head, |line, depth| depth <= 0 && code(line).contains('}'))
}

/// Returns the first line from `first` on that satisfies `is_it`, or else the last line. `is_it`
/// gets the line and the number of blocks that are open after it.
fn first_line(lines: &[&str], first: usize, is_it: impl Fn(&str, isize) -> bool) -> usize {
    let mut depth = 0;
    for (index, line) in lines.iter().enumerate().skip(first) {
        let count = |brace| code(line).matches(brace).count().cast_signed();
        depth += count('{') - count('}');
        if is_it(line, depth) {
            return index;
        }
    }
    lines.len() - 1
}

pub(crate) fn takes_lock(line: &str) -> bool {
    [".lock(", ".Lock(", ".RLock(", ".read()", ".write()"]
        .iter()
        .any(|call| code(line).contains(call))
}

fn releases_lock(line: &str) -> bool {
    let code = code(line);
    code.starts_with("drop(")
        || code.to_lowercase().contains("unlock(") && !code.starts_with("defer ")
}

/// The line without its comment and its indentation.
pub(crate) fn code(line: &str) -> &str {
    line.split_once("//").map_or(line, |(code, _)| code).trim()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The lines of `text` are separated by `|`, and `HERE` marks one.
    fn shown(text: &str) -> String {
        let lines: Vec<_> = text.split('|').collect();
        let at = lines.iter().position(|it| it.contains("HERE")).expect("a mark");
        lines[around(&lines, 0, at)].join("|")
    }

    #[test]
    fn a_section_ends_with_its_release_and_not_with_an_early_return() {
        for section in [
            "b|HERE.lock()|if old {|drop(it)|}|bug|drop(it)",
            "b|mu.Lock()|bug|HERE|// mu.Unlock() }|c|mu.Unlock()",
            "if ok {|HERE.Lock()|defer mu.Unlock()|bug|}",
        ] {
            let rest = "d|".repeat(REST_MAX);
            let section = format!("fn f() {{|a|{section}");
            assert_eq!(shown(&format!("{section}|{rest}}}")), section);
            assert_eq!(shown(&format!("{section}|d|}}")), format!("{section}|d|}}"));
        }
    }

    #[test]
    fn a_send_shows_the_section_that_prepared_it() {
        let function = "fn f() {|it.lock()|bug|drop(it)|HERE|}";
        assert_eq!(shown(&format!("{function}|fn g() {{|}}")), function);
    }

    #[test]
    fn a_wait_after_the_release_is_shown_with_its_branches() {
        let section = "func f() {|mu.Lock()|mu.Unlock()|select { // HERE|case <-done:|bug|}";
        assert_eq!(shown(&format!("{section}|{}}}", "d|".repeat(REST_MAX))), section);
    }

    #[test]
    fn a_helper_without_a_lock_is_shown_whole() {
        let function = "fn f(|a: u8,|) {|bug|if a {|HERE|}|b|}";
        assert_eq!(shown(&format!("{function}|fn g() {{|}}")), function);
    }

    #[test]
    fn a_long_or_unbalanced_section_is_cut_and_keeps_its_line() {
        let filler = "{|".repeat(200);
        let text = shown(&format!("fn f() {{|it.lock()|{filler}HERE|{filler}"));
        assert!(text.contains("HERE") && text.split('|').count() == LINES_MAX, "{text}");
    }
}
