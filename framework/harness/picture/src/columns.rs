//! Lays out the terminal trace of a run with several groups. Each group gets one column, which can
//! be expanded into one for each server. `page/groups.js` does the same for the page.

use std::ops::Range;

use crate::{Change, Event, Kind, Picture, Role, Standing};

/// A picture in which each lane is one of these columns.
pub(crate) struct Columns {
    pub(crate) picture: Picture,
    /// The name of each column except the last, which is for the clients and the test.
    pub(crate) names: Vec<String>,
}

impl Columns {
    /// Gives each group one column. Only the group that contains the lane `open` gets one for each
    /// server.
    pub(crate) fn new(whole: &Picture, open: Option<usize>) -> Self {
        let mut names = Vec::new();
        let mut spans = Vec::<Range<usize>>::new();
        for group in &whole.groups {
            let first = spans.last().map_or(0, |span| span.end);
            let lanes = first..first + group.servers;
            if open.is_some_and(|lane| lanes.contains(&lane)) {
                names.extend((0..group.servers).map(|number| format!("{}: {number}", group.name)));
                spans.extend(lanes.map(|lane| lane..lane + 1));
            } else {
                names.push(group.name.clone());
                spans.push(lanes);
            }
        }
        let column = |lane| spans.iter().position(|it| it.contains(&lane)).unwrap_or(spans.len());
        let by_lane: Vec<usize> = (0..=whole.servers).map(column).collect();

        let mut states = vec![Change::default(); whole.servers + 1];
        let mut picture = Picture { servers: spans.len(), groups: Vec::new(), ..whole.clone() };
        for event in &mut picture.events {
            states[event.lane].then(Change { log: None, ..event.now.clone() });
            if let Some(span) = spans.get(by_lane[event.lane]).filter(|span| span.len() > 1) {
                fold(event, event.lane - span.start, &states[span.clone()]);
            }
            event.lane = by_lane[event.lane];
            event.lost.clear(); // These are lane numbers, not column numbers.
        }
        Self { picture, names }
    }
}

/// Turns an event of `server` into an event of its group. Raft's routine steps within the group
/// become quiet, and the column shows the state of the group's leader.
fn fold(event: &mut Event, server: usize, states: &[Change]) {
    let is_new_leader = event.now.role == Some(Role::Leader);
    let matters = is_new_leader || event.between_groups || event.client.is_some();
    if event.kind == Kind::Step && !matters {
        event.kind = Kind::Quiet;
    }
    if event.kind != Kind::Failure {
        event.words = format!("{server}: {}", event.words);
    }
    let rank = |it: &&Change| {
        (it.standing != Some(Standing::Crashed), it.role == Some(Role::Leader), it.term)
    };
    let first = states.iter().max_by_key(rank).cloned().unwrap_or_default();
    event.now = Change {
        role: Some(first.role.unwrap_or_default()),
        standing: Some(first.standing.unwrap_or_default()),
        until: event.now.until,
        watched: Default::default(),
        ..first
    };
}
