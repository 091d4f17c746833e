//! Keeps a picture small by removing old, unimportant events.

use crate::{Change, Event, Kind, Picture};

/// The picture keeps this many of the last events.
const RECENT: usize = 4_000;
/// The picture keeps this many of the last events that are not quiet. In a flood of messages, all
/// recent events may be quiet.
const RECENT_STEPS: usize = 100;
/// The picture keeps this many of the last printed lines. Prints have their own limit, because they
/// may outnumber all other events.
const RECENT_PRINTS: usize = 1_000;
/// This many of the last events also keep the fields of their messages.
const WITH_DETAIL: usize = 1_000;
/// The largest size of the JSON, so that a page without states stays below 1 MB.
const JSON_BYTES_MAX: usize = 900_000;

impl Picture {
    /// Removes old events. Those that changed a server's role, term or voter status stay, and so do
    /// those that the facts of the failure name. Removes more until the picture is small enough.
    pub fn shorten(&mut self) {
        self.shorten_states();
        let states = std::mem::take(&mut self.states);
        let mut recent = RECENT;
        self.keep(recent);
        while self.to_json().len() > JSON_BYTES_MAX && recent > 1 {
            recent /= 2;
            self.keep(recent);
        }
        self.states = states;
    }

    /// Keeps the last `recent_max` events, and the important earlier ones. The changes of a removed
    /// event are merged into the next kept event of its lane.
    fn keep(&mut self, recent_max: usize) {
        let events_max = 2 * recent_max;
        let count = self.events.len();
        let last = |is_counted: fn(Kind) -> bool, most: usize| {
            let places = self.events.iter().enumerate().rev();
            let mut alike = places.filter(|(_, event)| is_counted(event.kind));
            alike.nth(most).map_or(0, |(place, _)| place)
        };
        let prints_max = RECENT_PRINTS.min(recent_max);
        let steps_max = RECENT_STEPS.min(recent_max);
        let recent = last(|kind| kind != Kind::Print, recent_max - 1);
        let recent_prints = last(|kind| kind == Kind::Print, prints_max - 1);
        let recent_steps = last(|kind| kind == Kind::Step, steps_max - 1);
        let turns = |event: &Event| {
            let Change { role, term, standing, .. } = &event.now;
            event.kind != Kind::Quiet && (role.is_some() || term.is_some() || standing.is_some())
                || event.now.is_spare.is_some()
                || event.kind == Kind::Fault
                || event.between_groups && event.kind == Kind::Step
                || event.is_named()
        };
        let mut stays: Vec<bool> = self
            .events
            .iter()
            .enumerate()
            .map(|(at, event)| match event.kind {
                Kind::Print => recent_prints <= at && recent <= at,
                Kind::Step if recent_steps <= at => true,
                _ => recent <= at || turns(event),
            })
            .collect();
        let surplus = stays.iter().filter(|stays| **stays).count().saturating_sub(events_max);
        let unnamed = stays.iter_mut().zip(&self.events).filter(|(_, it)| !it.is_named());
        unnamed.filter(|(stays, _)| **stays).take(surplus).for_each(|(stays, _)| *stays = false);

        let mut places = vec![None; count];
        let mut missed = vec![Change::default(); self.servers + 1];
        let mut kept = Vec::with_capacity(count);
        for (at, mut event) in std::mem::take(&mut self.events).into_iter().enumerate() {
            let missed = &mut missed[event.lane];
            missed.then(std::mem::take(&mut event.now));
            if stays[at] {
                event.now = std::mem::take(missed);
                event.now.until = event.now.until.filter(|until| event.at < *until);
                event.cause = event.cause.and_then(|cause| places[cause]);
                places[at] = Some(kept.len());
                kept.push(event);
            }
        }
        let detailed = kept.len().saturating_sub(WITH_DETAIL.min(recent_max));
        kept[..detailed]
            .iter_mut()
            .filter(|it| !it.is_named())
            .for_each(|event| event.detail.clear());
        self.left_out += count - kept.len();
        self.events = kept;
    }
}

impl Change {
    /// Merges the `later` change into this one.
    pub fn then(&mut self, later: Change) {
        self.role = later.role.or(self.role);
        self.term = later.term.or(self.term);
        self.standing = later.standing.or(self.standing);
        self.commit = later.commit.or(self.commit);
        self.applied = later.applied.or(self.applied);
        self.snapshot = later.snapshot.or(self.snapshot);
        self.voters = later.voters.or(self.voters.take());
        self.is_spare = later.is_spare.or(self.is_spare);
        self.watched.extend(later.watched);
        self.until = later.until.or(self.until);
        self.log = match (self.log.take(), later.log) {
            (Some((from, mut terms)), Some((later_from, later_terms))) if from < later_from => {
                terms.truncate((later_from - from) as usize);
                terms.extend(later_terms);
                Some((from, terms))
            }
            (earlier, later) => later.or(earlier),
        };
    }
}
