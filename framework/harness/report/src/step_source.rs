//! The source of one step of a trail, with marks at the lines that have changed the state.

use std::cmp::Reverse;

use crate::callees::{Functions, assigns, calls_in};
use crate::change::FieldChange;
use crate::excerpt::Excerpt;
use crate::failure::{Beginning, Fact, Link};

const FUNCTIONS_MAX: usize = 20;
/// A helper is quoted only if it has one of these, and so computes something.
const OPERATORS: [&str; 9] = [" < ", " <= ", " > ", " >= ", " == ", " != ", " / ", " - ", "if "];

type Read<'a> = &'a dyn Fn(&str) -> Option<String>;

/// Returns the functions of `step`, whose line is `place`, the most suspicious first.
pub(crate) fn excerpts_of(step: &Fact, place: &str, read: Read<'_>) -> Vec<Excerpt> {
    let mut changes: Vec<_> = step.changes.iter().filter(|it| it.source.is_some()).collect();
    let is_at_place = |change: &&FieldChange| change.source.as_deref() == Some(place);
    if step.link == Link::Direct && changes.iter().any(is_at_place) {
        // The trail names this exact write, so the step's other writes get no mark.
        changes.retain(is_at_place);
    }
    let mut excerpts = sections(step, place, &changes, read);
    if step.lines_run.is_empty() && step.section.is_some() {
        add_callees(&mut excerpts, step, place, &changes, read);
    }
    excerpts.sort_by_cached_key(is_trivial);
    excerpts
}

/// Whether the function only forwards a call or assigns a value.
fn is_trivial(excerpt: &Excerpt) -> bool {
    let is_statement = |number: &usize| !excerpt.line(*number).ends_with('{');
    excerpt.condition_count() == 0
        && excerpt.statements().into_iter().filter(is_statement).count() < 3
}

/// The functions that the essential lines of `excerpt` call. This is for Rust: a step in Go has these
/// functions among the lines that ran.
pub(crate) fn helpers_of(excerpt: &Excerpt, read: Read<'_>) -> Vec<Excerpt> {
    let Some((file, _)) = excerpt.place.rsplit_once(':') else { return Vec::new() };
    let functions = Functions::around(&excerpt.place, read);
    let mut lines = Vec::from_iter(excerpt.essential());
    lines.retain(|it| !excerpt.marked.contains(it));
    let called = lines.iter().rev().flat_map(|it| functions.called_at(&format!("{file}:{it}")));
    called.filter_map(|place| Excerpt::from_function(&place, read)).filter(computes).collect()
}

/// Whether the function has an algorithm of its own, which is as suspicious as its caller.
fn has_loop(excerpt: &Excerpt) -> bool {
    excerpt
        .lines
        .iter()
        .any(|line| ["for ", "while "].iter().any(|it| line.trim_start().starts_with(it)))
}

fn computes(excerpt: &Excerpt) -> bool {
    let mut lines = excerpt.statements().into_iter().map(|number| excerpt.line(number));
    lines.any(|line| OPERATORS.iter().any(|operator| line.contains(operator)))
}

fn sections(step: &Fact, place: &str, changes: &[&FieldChange], read: Read<'_>) -> Vec<Excerpt> {
    let ran = step
        .lines_run
        .iter()
        .flat_map(|(file, lines)| lines.iter().map(move |it| format!("{file}:{it}")));
    let ran = Vec::from_iter(ran);
    let mut marks: Vec<_> =
        changes.iter().flat_map(|change| writes_of(change, &ran, read)).collect();
    // The caller of a setter has made the decision, so it comes before the other writes.
    let calls = calls_of(marks.first().map_or(place, String::as_str), &ran, read);
    let after_first = marks.len().min(1);
    marks.splice(after_first..after_first, calls);

    if marks.is_empty() && step.link == Link::Direct && step.event.is_some() {
        // The line has sent or saved something, so only the conditions before it matter.
        marks.push(place.to_owned());
    }

    let mut excerpts: Vec<Excerpt> = Vec::new();
    for line in [place].into_iter().chain(marks.iter().chain(&ran).map(String::as_str)) {
        if excerpts.len() < FUNCTIONS_MAX && excerpts.iter().all(|it| it.number_of(line).is_none())
        {
            let excerpt = Excerpt::from_critical_section(line, read);
            let rest = excerpt.and_then(|it| excerpts.iter().try_fold(it, Excerpt::without));
            excerpts.extend(rest);
        }
    }
    for excerpt in &mut excerpts {
        excerpt.marked = marks.iter().filter_map(|mark| excerpt.number_of(mark)).collect();
        excerpt.marked.sort_unstable();
        excerpt.marked.dedup();
        excerpt.keep_path(&step.lines_run);
    }
    let (mut central, mut others): (Vec<_>, Vec<_>) =
        excerpts.into_iter().partition(|it| it.place == place || !it.marked.is_empty());
    let near: Vec<_> = others.iter().filter(|it| is_called_by(it, &central)).cloned().collect();
    // A function that is two calls away must have decided something.
    others.retain(|it| {
        near.contains(it) && computes(it) || it.condition_count() > 1 && is_called_by(it, &near)
    });
    if central.first().is_some_and(|first| first.marked.is_empty()) && !changes.is_empty() {
        // The first function has changed nothing: it took the lock, or waited for the reply.
        central.rotate_left(1);
    }
    central.extend(others);
    if let Some(rest) = central.get_mut(1..) {
        rest.sort_by_cached_key(|it| Reverse(it.condition_count()));
    }
    central
}

/// The lines that have made `change`. Go sees a change through a pointer only at a later line, so the
/// lines that `ran` and assign the field count instead.
fn writes_of(change: &FieldChange, ran: &[String], read: Read<'_>) -> Vec<String> {
    let field = change.name.rsplit('.').next().and_then(|it| it.split('[').next());
    let is_write = |place: &&String| {
        let excerpt = Excerpt::of(place, read);
        excerpt
            .as_ref()
            .and_then(Excerpt::own_line)
            .zip(field)
            .is_some_and(|(line, it)| assigns(line, it))
    };
    let source = change.source.iter();
    let writes: Vec<_> = ran.iter().filter(is_write).cloned().collect();
    if writes.is_empty() || source.clone().any(|it| writes.contains(it)) {
        source.cloned().collect()
    } else {
        writes
    }
}

/// The lines in `ran` that call the function containing the line `place`.
fn calls_of(place: &str, ran: &[String], read: Read<'_>) -> Vec<String> {
    let Some(callee) = Excerpt::of(place, read).and_then(|it| it.function) else {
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

/// Adds the functions that are called between the line of each change and the actual assignment. The
/// runtime sees only the outermost line of a step in Rust.
fn add_callees(
    excerpts: &mut Vec<Excerpt>,
    step: &Fact,
    place: &str,
    changes: &[&FieldChange],
    read: Read<'_>,
) {
    let functions = Functions::around(place, read);
    let beginning = match &step.beginning {
        Some(Beginning::Method(name)) => Some(name.as_str()),
        Some(Beginning::Line(line)) => functions.name_at(line),
        None => None,
    };
    let mut inner = Vec::new();
    for FieldChange { name, source, .. } in changes {
        let source = source.as_deref().unwrap_or_default();
        let mut chain = functions.chain_from_line(source, name);
        let is_wrapper = chain.is_empty();
        if is_wrapper && let Some(beginning) = beginning {
            chain = functions.chain_from_function(beginning, name);
        }
        // The line of the step comes after the functions that do its work, and before any others.
        let is_work = source == place || is_wrapper;
        let known_count = excerpts.len();
        for mark in chain.iter().flatten() {
            add_mark(excerpts, mark, name, read);
        }
        if is_work && inner.is_empty() {
            inner.extend(excerpts.drain(known_count..).rev());
            let builders = inner.first().map(|it| helpers_of(it, read));
            let after_first = inner.len().min(1);
            inner.splice(after_first..after_first, builders.into_iter().flatten().filter(has_loop));
        }
    }
    if inner.is_empty() {
        // This line has changed nothing that the source shows, but it has called these functions.
        let called = functions.called_at(place).into_iter();
        inner.extend(called.filter_map(|it| Excerpt::from_function(&it, read)).filter(computes));
    }
    excerpts.splice(..0, inner);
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
