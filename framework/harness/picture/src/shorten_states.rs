//! Keeps the servers' state in a picture small.

use std::collections::BTreeMap;

use crate::{Picture, StateUpdate, UpdateKind};

/// The states add at most this much JSON to a picture.
const BYTES_MAX: usize = 1_000_000;
/// An update belongs to a step of the trail if it is at most this many microseconds away.
const NEAR: u64 = 2_000;

impl Picture {
    /// Drops the oldest updates until the rest is small enough. Updates that belong to the trail go
    /// last.
    pub(crate) fn shorten_states(&mut self) {
        let end = self.events.last().map_or(0, |event| event.at + NEAR);
        self.states.retain(|update| update.at <= end);
        let trail = self.report.iter().flat_map(|report| &report.trail);
        let steps: Vec<_> = trail.filter_map(|fact| fact.server.zip(fact.at_us)).collect();
        let is_of_trail = |update: &StateUpdate| {
            steps.iter().any(|(lane, at)| *lane == update.lane && at.abs_diff(update.at) <= NEAR)
        };
        let all = std::mem::take(&mut self.states);
        let mut recent = all.len();
        loop {
            let first = all.len() - recent;
            self.states = keep(&all, |place| first <= place || is_of_trail(&all[place]));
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
    use lab_report::{Fact, Failure};

    use super::*;
    use crate::Event;

    const SECOND: u64 = 1_000_000;

    /// Shortens a history in which server 0 increments a counter once a second. The trail names the
    /// update at 5 s.
    fn shortened(count: u64) -> Vec<StateUpdate> {
        let update = |number: u64| StateUpdate {
            at: number * SECOND,
            fields: vec![
                ("count".to_owned(), number.to_string()),
                ("text".to_owned(), "<".repeat(99)),
            ],
            ..StateUpdate::default()
        };
        let step = Fact { server: Some(0), at_us: Some(5 * SECOND), ..Fact::default() };
        let mut picture = Picture {
            states: (0..count).map(update).collect(),
            events: vec![Event { at: count * SECOND, ..Event::default() }],
            report: Some(Failure { trail: vec![step], ..Failure::default() }),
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
