//! Infers and parses the mapping for a reply that has a status code instead of the boolean
//! `success` or `vote_granted`.

use std::collections::BTreeSet;

use super::mapping::Source;
use super::observation::{Numbering, Observations, Repetition, Sample};
use super::role::Role;
use crate::build::{Code, CodeValue, Field, FieldKind, Method};

/// The fields whose type could be that of a status code for `role`.
pub(super) fn candidates(role: Role, method: &Method) -> impl Iterator<Item = &Field> {
    method.fields.iter().filter(move |field| {
        matches!(role, Role::Success | Role::VoteGranted)
            && matches!(field.kind, FieldKind::Integer | FieldKind::Text)
            && field.path.starts_with(role.side())
            && method.list_around(field).is_none()
    })
}

/// Infers the codes of `field` that mean acceptance. Returns `None` unless the field distinguishes
/// each acceptance in the run from each refusal.
pub(super) fn infer(
    role: Role,
    field: &Field,
    method: &Method,
    run: &Observations,
) -> Option<Source> {
    let mut accepting = BTreeSet::new();
    let mut refusing = BTreeSet::new();
    let mut duplicate_statuses = BTreeSet::new();
    for sample in run.samples.iter().filter(|it| it.method == method.name) {
        let Some(value) = value_in(sample, field) else { continue };
        match run.expected(role, sample, method, Numbering::Applied) {
            Some(expected) if expected.contains(&1) => accepting.insert(value),
            Some(_) => refusing.insert(value),
            None if sample.repetition == Some(Repetition::Duplicate) => {
                duplicate_statuses.insert(value)
            }
            None => continue,
        };
    }
    if accepting.is_empty() || !accepting.is_disjoint(&refusing) {
        return None;
    }
    // A number that matches no constant is an index or a term, not a code. A string may be free
    // text that explains a refusal.
    if field.kind == FieldKind::Integer && refusing.iter().any(|it| code_for(it, field).is_none()) {
        return None;
    }
    // A heartbeat, or an entry that the follower has already, may get a code of its own.
    accepting.extend(duplicate_statuses.difference(&refusing).cloned());
    let mut codes: Vec<Code> =
        accepting.iter().map(|value| code_for(value, field)).collect::<Option<_>>()?;
    // A bug may have ended the run before any refusal. Then only the names of the codes can decide.
    if refusing.is_empty() && !codes.iter().all(is_named_like_yes) {
        return None;
    }
    add_equivalents(&mut codes, field, &refusing);
    Some(Source { codes, ..Source::plain(&field.path) })
}

fn is_named_like_yes(code: &Code) -> bool {
    let name = code.name.to_lowercase();
    ["ok", "succe", "accept", "grant", "matched"].iter().any(|word| name.contains(word))
}

/// Adds the rare codes that the solution treats like one of the `accepting` ones.
fn add_equivalents(accepting: &mut Vec<Code>, field: &Field, refusing: &BTreeSet<CodeValue>) {
    if field.codes.iter().all(|code| code.tests.is_empty()) {
        return;
    }
    let refusing: Vec<_> = refusing.iter().filter_map(|value| code_for(value, field)).collect();
    for code in &field.codes {
        let is_alike = |other: &Code| other.tests == code.tests;
        let is_new = accepting.iter().all(|known| known.value != code.value);
        if is_new && accepting.iter().any(is_alike) && !refusing.iter().any(is_alike) {
            accepting.push(code.clone());
        }
    }
}

fn value_in(sample: &Sample, field: &Field) -> Option<CodeValue> {
    let value = sample.value(&field.path)?;
    match field.kind {
        FieldKind::Integer => value.as_i64().map(CodeValue::Integer),
        _ => value.as_str().map(|text| CodeValue::Text(text.to_owned())),
    }
}

/// Returns the code that has `value`. The zero value is always a code, because a field holds it
/// even if no statement names it.
fn code_for(value: &CodeValue, field: &Field) -> Option<Code> {
    let zeros = ["0", r#""""#].into_iter().filter_map(|name| literal(name, field));
    field.codes.iter().cloned().chain(zeros).find(|code| code.value == *value)
}

fn literal(text: &str, field: &Field) -> Option<Code> {
    let value = match field.kind {
        FieldKind::Integer => CodeValue::Integer(text.parse().ok()?),
        _ => CodeValue::Text(serde_json::from_str(text).ok()?),
    };
    Some(Code { name: text.to_owned(), value, tests: Vec::new() })
}

/// Reads `Status == A || Status == B`, or `Status != C && Status != D`.
pub(super) fn parse(role: Role, expression: &str, method: &Method) -> Result<Source, String> {
    if !matches!(role, Role::Success | Role::VoteGranted) {
        return Err("only success and vote_granted can compare with a constant".to_owned());
    }
    let is_negated = expression.contains("!=");
    let (operator, connective) = Source::operators(is_negated);
    let wrong_form =
        "write `Field == A`, `Field == A || Field == B`, or `Field != A && Field != B`";
    let name = expression.split_once(operator).ok_or(wrong_form)?.0.trim();
    if name.contains('(') {
        return Err(wrong_form.to_owned());
    }
    let path = format!("{}.{name}", role.side());
    let Some(field) = candidates(role, method).find(|it| it.path == path) else {
        let names = candidates(role, method).map(|it| Source::plain(&it.path).to_string());
        return Err(format!("the integers and strings of the reply are: {}", listed(names)));
    };
    let mut codes = Vec::new();
    for comparison in expression.split(connective) {
        let (left, right) = comparison.split_once(operator).ok_or(wrong_form)?;
        if left.trim() != name || right.contains(['|', '&']) {
            return Err(wrong_form.to_owned());
        }
        codes.push(parse_code(right.trim(), field)?);
    }
    Ok(Source { is_negated, codes, ..Source::plain(&path) })
}

fn parse_code(text: &str, field: &Field) -> Result<Code, String> {
    let known = field.codes.iter().find(|code| code.name == text).cloned();
    known.or_else(|| literal(text, field)).ok_or_else(|| {
        let names = listed(field.codes.iter().map(|code| code.name.clone()));
        format!("`{text}` is no constant of this field; the known ones are: {names}")
    })
}

pub(super) fn listed(names: impl Iterator<Item = String>) -> String {
    let names = Vec::from_iter(names);
    if names.is_empty() { "none".to_owned() } else { names.join(", ") }
}
