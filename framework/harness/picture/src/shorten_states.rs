//! Keeps the servers' state in a picture small.

use std::collections::{BTreeMap, BTreeSet};

use crate::{Event, Picture, StateUpdate, UpdateKind};

/// The states add at most this much JSON to a picture.
const BYTES_MAX: usize = 1_000_000;

impl Picture {
    /// Drops the oldest updates until the rest is small enough. Updates that belong to the trail go
    /// last.
    pub(crate) fn shorten_states(&mut self) {
        let count = |event: &Event| event.section_count.max(event.section.map_or(0, |it| it + 1));
        let end = self.events.iter().map(count).max().unwrap_or(0);
        let mut all = std::mem::take(&mut self.states);
        all.retain(|update| update.section < end);
        let named: BTreeSet<_> = self.events.iter().flat_map(|it| updates_at(it, &all)).collect();
        let mut recent = all.len();
        loop {
            let first = all.len() - recent;
            self.states = keep(&all, |place| first <= place || named.contains(&place));
            if size(&self.states) <= BYTES_MAX {
                return;
            }
            if recent == 0 {
                return self.states.clear();
            }
            recent = recent * 2 / 3;
        }
    }
}

/// The indexes of the updates that show the state at a step of the trail: those of its section, and the
/// last one of each other state of its server.
fn updates_at(event: &Event, all: &[StateUpdate]) -> Vec<usize> {
    let Some(section) = event.section else { return Vec::new() };
    let mut states = BTreeSet::new();
    let is_needed = |place: &usize| {
        let update = &all[*place];
        update.lane == event.lane && (states.insert(&update.state) || update.section == section)
    };
    (0..all.partition_point(|update| update.section <= section)).rev().filter(is_needed).collect()
}

fn size(updates: &[StateUpdate]) -> usize {
    // The page writes each `<` with six bytes.
    let json = serde_json::to_string(updates).unwrap_or_default();
    json.len() + 5 * json.matches('<').count()
}

/// Returns the updates whose indexes satisfy `stays`. An `Unknown` update marks the start of each
/// gap, and a `Whole` update restores all fields after it.
fn keep(all: &[StateUpdate], stays: impl Fn(usize) -> bool) -> Vec<StateUpdate> {
    #[derive(Default)]
    struct Known {
        fields: Vec<(String, String)>,
        is_in_gap: bool,
    }
    let mut states = BTreeMap::<(usize, &str), Known>::new();
    let mut kept = Vec::new();
    for (place, update) in all.iter().enumerate() {
        let known = states.entry((update.lane, &update.state)).or_default();
        let with_kind =
            |kind, fields| StateUpdate { kind, fields, source: String::new(), ..update.clone() };
        if stays(place) {
            if known.is_in_gap && update.kind == UpdateKind::Write {
                kept.push(with_kind(UpdateKind::Whole, known.fields.clone()));
            }
            kept.push(update.clone());
        } else if !known.is_in_gap {
            kept.push(with_kind(UpdateKind::Unknown, Vec::new()));
        }
        known.is_in_gap = !stays(place);
        if update.kind != UpdateKind::Write {
            known.fields.clear();
        }
        for (name, value) in &update.fields {
            match known.fields.iter_mut().find(|(known, _)| known == name) {
                Some((_, old)) => old.clone_from(value),
                None => known.fields.push((name.clone(), value.clone())),
            }
        }
    }
    kept
}

#[cfg(test)]
mod tests {
    use super::*;

    const SECOND: u64 = 1_000_000;

    /// Shortens a history in which server 0 increments a counter once a second. The trail names the
    /// update at 5 s.
    fn shortened(count: u64) -> Vec<StateUpdate> {
        let update = |number: u64| StateUpdate {
            at: number * SECOND,
            section: number as usize,
            fields: vec![
                ("count".to_owned(), number.to_string()),
                ("text".to_owned(), "<".repeat(99)),
            ],
            ..StateUpdate::default()
        };
        let step = Event { section: Some(5), ..Event::default() };
        let mut picture = Picture {
            states: (0..count).map(update).collect(),
            events: vec![step, Event { section_count: count as usize, ..Event::default() }],
            ..Picture::default()
        };
        picture.shorten_states();
        picture.states
    }

    #[test]
    fn a_small_history_stays_whole() {
        assert!(shortened(100).iter().map(|it| it.at / SECOND).eq(0..100));
    }

    #[test]
    fn a_large_one_keeps_its_trail_and_its_end_and_marks_the_gaps() {
        let kept = shortened(5_000);
        assert!(size(&kept) <= BYTES_MAX);
        let outline =
            |it: &StateUpdate| (it.kind, it.fields.first().map(|(_, count)| count.clone()));
        let count = |number: &str| Some(number.to_owned());
        let expected = [
            (UpdateKind::Unknown, None),
            (UpdateKind::Whole, count("4")),
            (UpdateKind::Write, count("5")),
            (UpdateKind::Unknown, None),
        ];
        assert_eq!(kept[..4].iter().map(outline).collect::<Vec<_>>(), expected);
        assert_eq!(kept.last().map(outline), Some((UpdateKind::Write, count("4999"))));
    }
}
