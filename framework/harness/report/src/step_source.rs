//! The source of one step of a trail, with marks at the lines that have changed the state.

use crate::callees::{Functions, calls_in};
use crate::change::FieldChange;
use crate::excerpt::Excerpt;
use crate::failure::{Beginning, Fact, Link};

const FUNCTIONS_MAX: usize = 10;
/// A function that changed nothing is left out if fewer of its lines ran: it decided nothing
/// either.
const LINES_MIN: usize = 3;

type Read<'a> = &'a dyn Fn(&str) -> Option<String>;

/// Returns the critical section that contains `place`, then those in which `step` changed the
/// state, and then the step's other functions: those that ran if that is known, or else the
/// callees.
pub(crate) fn excerpts_of(step: &Fact, place: &str, read: Read<'_>) -> Vec<Excerpt> {
    let mut changes: Vec<_> = step.changes.iter().filter(|it| it.source.is_some()).collect();
    let is_at_place = |change: &&FieldChange| change.source.as_deref() == Some(place);
    if step.link == Link::Direct && changes.iter().any(is_at_place) {
        // The trail names this exact write, so the step's other writes get no mark.
        changes.retain(is_at_place);
    }
    let mut excerpts = sections(step, place, &changes, read);
    if step.lines_run.is_empty() && !changes.is_empty() {
        add_callees(&mut excerpts, step, &changes, read);
    }
    excerpts
}

fn sections(step: &Fact, place: &str, changes: &[&FieldChange], read: Read<'_>) -> Vec<Excerpt> {
    let mut marks: Vec<_> = changes.iter().filter_map(|change| change.source.clone()).collect();
    let ran = step
        .lines_run
        .iter()
        .flat_map(|(file, lines)| lines.iter().map(move |it| format!("{file}:{it}")));
    let ran = Vec::from_iter(ran);
    // The caller of a setter has made the decision, so it comes before the other writes.
    let after_first = marks.len().min(1);
    marks.splice(after_first..after_first, calls_of(&marks, &ran, read));

    let mut excerpts: Vec<Excerpt> = Vec::new();
    for line in [place].into_iter().chain(marks.iter().chain(&ran).map(String::as_str)) {
        if excerpts.len() < FUNCTIONS_MAX && excerpts.iter().all(|it| it.number_of(line).is_none())
        {
            excerpts.extend(Excerpt::from_critical_section(line, read));
        }
    }
    for excerpt in &mut excerpts {
        excerpt.marked = marks.iter().filter_map(|mark| excerpt.number_of(mark)).collect();
        excerpt.marked.sort_unstable();
        excerpt.marked.dedup();
        excerpt.keep_path(&step.lines_run);
    }
    let is_central = |excerpt: &Excerpt| excerpt.place == place || !excerpt.marked.is_empty();
    let central: Vec<_> = excerpts.iter().filter(|it| is_central(it)).cloned().collect();
    excerpts.retain(|excerpt| {
        let shown = excerpt.shown().count();
        is_central(excerpt) || shown >= LINES_MIN && is_called_by(excerpt, &central)
    });
    if step.link == Link::Next
        && let [first, _, ..] = &excerpts[..]
        && first.marked.is_empty()
        && !marks.is_empty()
    {
        // The first function only waited for the reply, so it goes last.
        excerpts.rotate_left(1);
    } else if let [first, second, ..] = &mut excerpts[..]
        && first.marked.is_empty()
        && !first.is_path
    {
        // The first excerpt changed nothing: it is a helper that took the lock, or another thread
        // did the work.
        std::mem::swap(first, second);
    }
    excerpts
}

/// The lines in `ran` that call the function containing the first of `writes`.
fn calls_of(writes: &[String], ran: &[String], read: Read<'_>) -> Vec<String> {
    let Some(callee) = writes.first().and_then(|write| Excerpt::of(write, read)?.function) else {
        return Vec::new();
    };
    let is_call = |line: &&String| {
        Excerpt::of(line, read).is_some_and(|it| calls(it.own_line().unwrap_or_default(), &callee))
    };
    ran.iter().filter(is_call).cloned().collect()
}

fn is_called_by(callee: &Excerpt, callers: &[Excerpt]) -> bool {
    let mut lines = callers.iter().flat_map(|caller| &caller.lines);
    callee.function.as_ref().is_some_and(|name| lines.any(|line| calls(line, name)))
}

fn calls(line: &str, function: &str) -> bool {
    calls_in(line).contains(function)
}

/// Adds the functions that are called between the line of each change and the actual assignment.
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
    // A wrapper only runs a closure that does the real work, so the callees come before it.
    excerpts.sort_by_key(|it| (is_wrapper && it.field.is_none(), is_single_statement(it)));
}

/// Whether the function has at most one statement, so that it only forwards a call or assigns a
/// value.
fn is_single_statement(excerpt: &Excerpt) -> bool {
    let is_statement = |line: &&String| line.ends_with(';') || line.contains("if ");
    excerpt.lines.iter().filter(is_statement).count() < 2
}

/// Marks the line `place`, which can change `field`, and quotes its function if that is missing.
fn add_mark(excerpts: &mut Vec<Excerpt>, place: &str, field: &str, read: Read<'_>) {
    if excerpts.iter().all(|it| it.number_of(place).is_none())
        && let Some(callee) = Excerpt::from_critical_section(place, read)
    {
        excerpts.push(Excerpt { field: Some(field.to_owned()), ..callee });
    }
    // The marks of any other excerpt come from the run.
    for callee in excerpts.iter_mut().filter(|it| it.field.is_some()) {
        callee.marked.extend(callee.number_of(place));
    }
}
