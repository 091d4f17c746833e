//! The source of one step of a trail, with marks at the lines that have changed the state.

use super::callees::Functions;
use super::change::FieldChange;
use super::data::{Beginning, Fact, Link};
use super::excerpt::Excerpt;

const FUNCTIONS_MAX: usize = 10;
/// A function that has changed nothing, and has run fewer lines, has decided nothing either.
const LINES_MIN: usize = 3;

type Read<'a> = &'a dyn Fn(&str) -> Option<String>;

/// The critical section with the line `place`, and then those in which `step` has changed the state. The
/// other functions of the step follow: those that ran if that is known, or else the callees.
pub(super) fn excerpts_of(step: &Fact, place: &str, read: Read<'_>) -> Vec<Excerpt> {
    let mut changes = Vec::from_iter(step.changes.iter().filter(|it| it.source.is_some()));
    let is_at_place = |change: &&FieldChange| change.source.as_deref() == Some(place);
    if step.link == Link::Direct && changes.iter().any(is_at_place) {
        // The trail has named this very write.
        changes.retain(is_at_place);
    }
    let mut excerpts = sections(step, place, &changes, read);
    if step.lines_run.is_empty() && !changes.is_empty() {
        add_callees(&mut excerpts, step, &changes, read);
    }
    excerpts
}

fn sections(step: &Fact, place: &str, changes: &[&FieldChange], read: Read<'_>) -> Vec<Excerpt> {
    let mut marks = Vec::from_iter(changes.iter().filter_map(|change| change.source.clone()));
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

/// Adds the functions on the way from each of these `changes` to its assignment.
fn add_callees(excerpts: &mut Vec<Excerpt>, step: &Fact, changes: &[&FieldChange], read: Read<'_>) {
    let Some(first) = excerpts.first() else { return };
    let functions = Functions::around(&first.place, read);
    let beginning = match &step.beginning {
        Some(Beginning::Method(name)) => Some(name.as_str()),
        Some(Beginning::Line(line)) => functions.name_at(line),
        None => None,
    };
    let own_count = excerpts.len();
    let mut is_wrapper = true;
    for FieldChange { name, source, .. } in changes {
        let mut chain = functions.chain_from_line(source.as_deref().unwrap_or_default(), name);
        is_wrapper &= chain.is_empty();
        if chain.is_empty()
            && let Some(beginning) = beginning
        {
            chain = functions.chain_from_function(beginning, name);
        }
        for mark in chain.iter().flatten() {
            add_mark(excerpts, mark, name, read);
        }
    }
    if excerpts.len() == own_count {
        return;
    }
    // The line of a wrapper only runs a closure, which is the real step.
    excerpts.sort_by_key(|it| (is_wrapper && it.field.is_none(), is_single_statement(it)));
}

/// Such a function only passes a call on, or assigns a value.
fn is_single_statement(excerpt: &Excerpt) -> bool {
    let is_statement = |line: &&String| line.ends_with(';') || line.contains("if ");
    excerpt.lines.iter().filter(is_statement).count() < 2
}

/// Marks the line `place`, which can change `field`, and quotes its function if that is missing.
fn add_mark(excerpts: &mut Vec<Excerpt>, place: &str, field: &str, read: Read<'_>) {
    if excerpts.iter().all(|it| it.number_of(place).is_none())
        && let Some(callee) = Excerpt::of_critical_section(place, read)
    {
        excerpts.push(Excerpt { field: Some(field.to_owned()), ..callee });
    }
    // The marks of any other excerpt come from the run.
    for callee in excerpts.iter_mut().filter(|it| it.field.as_deref() == Some(field)) {
        callee.marked.extend(callee.number_of(place));
    }
}
