//! Turns the recorded states into the updates of a picture.

use std::collections::{BTreeMap, BTreeSet};

use lab_messages::Party;
use lab_picture::{StateUpdate, UpdateKind, micros};
use lab_trace::{Compound, Fields, Version, brief, line_of};

use crate::events::Drawing;

const VALUE_CHARS: usize = 200;
/// A struct field of the state gets a row for each of its own fields. A struct nested in it does
/// too, if its text is longer than this.
const STRUCT_CHARS: usize = 60;
const DEPTH_MAX: usize = 2;

impl Drawing<'_> {
    pub(crate) fn state_updates(&self) -> Vec<StateUpdate> {
        let Some(history) = &self.trace.states else { return Vec::new() };
        let mut latest = BTreeMap::<usize, Option<&Fields>>::new();
        let mut updates = Vec::new();
        for (id, section) in history.counting() {
            let state = &history.states[section.state];
            let Some(server @ Party::Server(_)) = self.trace.party_on(state.machine) else {
                continue;
            };
            let name = state.shown_at.map_or(Some("saved state".to_owned()), line_of);
            let update = |at, kind, fields| StateUpdate {
                at: micros(at),
                section: id,
                lane: self.lane_of(server),
                state: name.clone().unwrap_or_default(),
                kind,
                fields,
                source: String::new(),
            };
            let known = latest.insert(section.state, section.after());
            if section.versions.is_empty() && known != Some(None) {
                updates.push(update(section.began, UpdateKind::Unknown, Vec::new()));
            }
            let mut known = known.flatten();
            for (number, Version { at, place, fields }) in section.versions.iter().enumerate() {
                let kind = if known.is_some() { UpdateKind::Write } else { UpdateKind::Whole };
                let rows = changed_rows(known.unwrap_or(&Fields::default()), fields);
                // The first version is the state before the section.
                let source = if number == 0 { None } else { place.and_then(line_of) };
                if !rows.is_empty() {
                    updates.push(StateUpdate {
                        source: source.unwrap_or_default(),
                        ..update(*at, kind, rows)
                    });
                }
                known = Some(fields);
            }
        }
        if let Some(ended) = history.ended {
            let states: BTreeSet<_> =
                updates.iter().map(|it| (it.lane, it.state.clone())).collect();
            updates.extend(states.into_iter().map(|(lane, state)| StateUpdate {
                at: micros(ended),
                section: history.sections.len().saturating_sub(1),
                lane,
                state,
                kind: UpdateKind::Unknown,
                ..StateUpdate::default()
            }));
        }
        updates
    }
}

fn changed_rows(before: &Fields, after: &Fields) -> Vec<(String, String)> {
    let mut old = Vec::new();
    let mut new = Vec::new();
    for (name, value) in after.iter().filter(|(name, value)| before.get(name) != Some(value)) {
        add_rows(name.to_owned(), value, 0, &mut new);
    }
    for (name, value) in before.iter().filter(|(name, value)| after.get(name) != Some(value)) {
        add_rows(name.to_owned(), value, 0, &mut old);
    }
    let gone = old.iter().filter(|(path, _)| new.iter().all(|(known, _)| known != path));
    let gone = gone.map(|(path, _)| (path.clone(), String::new()));
    let changed = new.iter().filter(|row| !old.contains(row));
    changed.map(|(path, value)| (path.clone(), brief(value, VALUE_CHARS))).chain(gone).collect()
}

fn add_rows<'a>(path: String, value: &'a str, depth: usize, rows: &mut Vec<(String, &'a str)>) {
    if (depth == 0 || value.len() > STRUCT_CHARS)
        && depth < DEPTH_MAX
        && let Some(inner) = Compound::parse(value).filter(Compound::is_struct)
    {
        // The name may be that of a variant, such as a role.
        rows.push((path.clone(), inner.name));
        for item in inner.items {
            add_rows(
                format!("{path}.{}", item.key.unwrap_or_default()),
                item.value,
                depth + 1,
                rows,
            );
        }
    } else {
        rows.push((path, value));
    }
}
