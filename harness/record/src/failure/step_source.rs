//! The source of one step of a trail, with marks at the lines that have changed the state.

use super::data::{Fact, Link};
use super::excerpt::Excerpt;

const FUNCTIONS_MAX: usize = 10;
/// A function that has changed nothing, and has run fewer lines, has decided nothing either.
const LINES_MIN: usize = 3;

type Read<'a> = &'a dyn Fn(&str) -> Option<String>;

/// The critical section with the line `place`, and then those in which `step` has changed the state. If
/// the lines that ran are known, their callers and the other functions that ran follow.
pub(super) fn excerpts_of(step: &Fact, place: &str, read: Read<'_>) -> Vec<Excerpt> {
    let mut marks = Vec::from_iter(step.changes.iter().filter_map(|change| change.source.clone()));
    if step.link == Link::Direct && marks.iter().any(|write| write == place) {
        // The trail has named this very write.
        marks = vec![place.to_owned()];
    }
    let ran = step
        .lines_run
        .iter()
        .flat_map(|(file, lines)| lines.iter().map(move |it| format!("{file}:{it}")));
    let ran = Vec::from_iter(ran);
    marks.extend(calls_of(&marks, &ran, read));

    let mut excerpts: Vec<Excerpt> = Vec::new();
    for line in [place].into_iter().chain(marks.iter().chain(&ran).map(String::as_str)) {
        if excerpts.len() < FUNCTIONS_MAX && excerpts.iter().all(|it| it.number_of(line).is_none())
        {
            excerpts.extend(Excerpt::of_critical_section(line, read));
        }
    }
    for excerpt in &mut excerpts {
        excerpt.marked = marks.iter().filter_map(|mark| excerpt.number_of(mark)).collect();
        excerpt.marked.sort_unstable();
        excerpt.marked.dedup();
        excerpt.keep_path(&step.lines_run);
    }
    excerpts.retain(|excerpt| {
        let shown = excerpt.lines.len() - excerpt.omitted.len();
        excerpt.place == place || !excerpt.marked.is_empty() || LINES_MIN <= shown
    });
    if let [first, second, ..] = &mut excerpts[..]
        && first.marked.is_empty()
        && !first.is_path
    {
        // A helper has taken the lock, or another thread has done the work.
        std::mem::swap(first, second);
    }
    excerpts
}

/// Those of the lines that `ran` which call the function of the first of these `writes`.
fn calls_of(writes: &[String], ran: &[String], read: Read<'_>) -> Vec<String> {
    let Some(callee) = writes.first().and_then(|write| Excerpt::of(write, read)?.function) else {
        return Vec::new();
    };
    let calls = [format!(".{callee}("), format!(" {callee}(")];
    let is_call = |line: &&String| {
        Excerpt::of(line, read).is_some_and(|excerpt| {
            let code = format!(" {}", excerpt.own_line().unwrap_or_default());
            calls.iter().any(|call| code.contains(call))
        })
    };
    ran.iter().filter(is_call).cloned().collect()
}
