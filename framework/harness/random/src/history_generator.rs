//! Draws a [`History`].

use std::collections::BTreeMap;

use rand::{RngExt, SeedableRng};

use crate::draw::{Random, pick};
use crate::fit::Fit;
use crate::history::{
    Event, History, Leader, Log, PEERS, Request, TERM_GAP, common_length, entry_at,
};

/// Each step of a history is the rarest of this many random continuations.
const WAYS: usize = 5;

/// How likely each kind of event is in one history.
#[derive(Clone, Copy)]
struct Odds {
    election: f64,
    commit: f64,
    snapshot: f64,
    delay: f64,
    absence: f64,
    repeat: f64,
    crash: f64,
    silence: f64,
    probe: f64,
}

struct Generator {
    random: Random,
    odds: Odds,
    history: History,
    term: u64,
    committed: Log,
    /// All requests so far, including those that have not arrived.
    sent: Vec<Request>,
    /// The log that the server would have according to Figure 2. Leaders choose the indexes of
    /// their requests relative to it.
    follower: Log,
    follower_term: u64,
    /// Whether the server may have started a term of its own, and would then reject the last
    /// leader.
    is_election_due: bool,
    /// Whether requests to the server are currently dropped.
    is_absent: bool,
    /// The class of the last request that arrived.
    fit: Option<Fit>,
}

impl History {
    /// Draws about `count` events for a server that is in `term` and has the committed log `base`.
    pub(crate) fn draw(
        random: &mut Random,
        base: &Log,
        term: u64,
        count: usize,
        has_snapshots: bool,
    ) -> Self {
        let odds = Odds {
            election: pick(random, &[0.05, 0.15, 0.3]),
            commit: pick(random, &[0.05, 0.3, 0.8]),
            snapshot: if has_snapshots { pick(random, &[0.1, 0.3, 0.6]) } else { 0.0 },
            delay: pick(random, &[0.0, 0.1, 0.4]),
            absence: pick(random, &[0.0, 0.2, 0.5]),
            probe: pick(random, &[0.0, 0.3, 0.9]),
            repeat: pick(random, &[0.05, 0.2, 0.4]),
            crash: pick(random, &[0.0, 0.1, 0.3]),
            silence: pick(random, &[0.0, 0.04, 0.15]),
        };
        let history = Self { leaders: Vec::new(), events: Vec::new() };
        let committed = base.clone();
        let follower = base.clone();
        let mut generator = Generator {
            random: Random::seed_from_u64(random.random()),
            odds,
            history,
            term,
            committed,
            sent: Vec::new(),
            follower,
            follower_term: term,
            is_election_due: false,
            is_absent: false,
            fit: None,
        };
        let mut counts = BTreeMap::new();
        while generator.history.events.len() < count {
            let ways: Vec<_> = (0..WAYS).map(|_| generator.continued(random)).collect();
            ways.iter().for_each(|way| *counts.entry(way.fit).or_insert(0) += 1);
            generator = ways.into_iter().min_by_key(|way| counts[&way.fit]).expect("some ways");
        }
        generator.end()
    }
}

impl Generator {
    fn chance(&mut self, odds: f64) -> bool {
        self.random.random_bool(odds)
    }

    /// Returns a copy of the generator whose history has one random continuation.
    fn continued(&self, random: &mut Random) -> Self {
        let mut way = Self {
            random: Random::seed_from_u64(random.random()),
            history: self.history.clone(),
            committed: self.committed.clone(),
            sent: self.sent.clone(),
            follower: self.follower.clone(),
            fit: None,
            ..*self
        };
        if way.chance(way.odds.absence) {
            way.go_on_without_server();
        }
        way.go_on();
        way
    }

    /// The server misses some steps, so it falls behind by entries, commits and whole terms.
    fn go_on_without_server(&mut self) {
        self.is_absent = true;
        if self.chance(0.5) {
            self.hold_election();
        }
        for _ in 0..pick(&mut self.random, &[1, 2, 5]) {
            self.go_on();
        }
        self.is_absent = false;
    }

    fn go_on(&mut self) {
        if self.history.leaders.is_empty()
            || self.is_election_due
            || self.chance(self.odds.election)
        {
            self.hold_election();
        } else if self.chance(self.odds.repeat) {
            let recent = pick(&mut self.random, &[4, 12, usize::MAX]);
            let request =
                pick(&mut self.random, &self.sent[self.sent.len().saturating_sub(recent)..]);
            self.deliver(request);
        } else {
            self.lead();
        }
    }

    /// Picks a prefix of a recent leader's log, or of the committed log. It includes the first
    /// `shortest` committed entries.
    fn some_log(&mut self, shortest: usize) -> Log {
        let recent = self.history.leaders.iter().rev().take(4).map(|leader| &leader.log);
        let logs = recent
            .chain([&self.committed])
            .filter(|log| log.starts_with(&self.committed[..shortest]));
        let log = pick(&mut self.random, &logs.collect::<Vec<_>>());
        let is_whole = self.random.random_bool(0.5);
        log[..if is_whole { log.len() } else { self.random.random_range(shortest..=log.len()) }]
            .to_vec()
    }

    fn hold_election(&mut self) {
        let least = if std::mem::take(&mut self.is_election_due) { TERM_GAP } else { 1 };
        self.term += pick(&mut self.random, &[least, TERM_GAP]);
        let term = self.term;
        let first = self.random.random_range(0..PEERS);
        let count = self.random.random_range(1..=PEERS);
        // In some terms, none of the candidates wins.
        let winner = self.random.random_range(0..=count);
        for number in 0..count {
            let peer = (first + number) % PEERS;
            let lag = if number == winner { 0 } else { pick(&mut self.random, &[0, 0, 2]) };
            let log = self.some_log(self.committed.len().saturating_sub(lag));
            self.send(Request::Vote { term, peer, last: entry_at(&log, log.len()) });
            if number == winner {
                let commit =
                    self.committed.len().saturating_sub(pick(&mut self.random, &[0, 0, 1, 3]));
                self.history.leaders.push(Leader { term, peer, log, commit });
            }
        }
    }

    /// Lets a leader append, commit and send a request. Sometimes this is the previous leader,
    /// which does not know that it was replaced.
    fn lead(&mut self) {
        let newest = self.history.leaders.len() - 1;
        let leader = newest.saturating_sub(usize::from(self.chance(0.15)));
        let commits = self.chance(self.odds.commit);
        let sends_snapshot = self.chance(self.odds.snapshot);
        let random = &mut self.random;
        let Leader { term, log, commit, .. } = &mut self.history.leaders[leader];
        log.resize(log.len() + pick(random, &[0, 0, 1, 1, 2, 5]), *term);
        if leader == newest
            && commits
            && let Some(own) = log.iter().position(|it| it == term)
        {
            *commit = random.random_range((own + 1).max(*commit)..=log.len());
            self.committed = log[..*commit].to_vec();
        }
        let matching = common_length(log, &self.follower);
        if sends_snapshot && *commit > 0 {
            let recent = commit.saturating_sub(pick(random, &[0, 0, 1, 2, 6]));
            let within = random.random_range(matching..=self.follower.len());
            let last = pick(random, &[recent, recent, matching + 1, within]).clamp(1, *commit);
            return self.send(Request::Snapshot { leader, last });
        }
        let near = random.random_range(matching.saturating_sub(4)..=log.len());
        let any = random.random_range(0..=log.len());
        let prev = pick(
            random,
            &[matching, matching, matching, matching, log.len(), near, near, near, any, 0],
        );
        let some = random.random_range(prev..=log.len());
        let last = pick(random, &[prev, some, log.len(), log.len()]);
        let commit = *commit;
        self.send(Request::Append { leader, prev, last, commit });
    }

    fn send(&mut self, request: Request) {
        self.sent.push(request);
        if !self.chance(self.odds.delay) {
            self.deliver(request);
        }
    }

    fn deliver(&mut self, request: Request) {
        if self.is_absent {
            return;
        }
        let fit = Fit::new(request, &self.history.leaders, self.follower_term, &self.follower);
        self.fit = Some(fit);
        self.follow(request);
        let mut events = vec![Event::Arrives(request)];
        let is_vote = matches!(request, Request::Vote { .. });
        if fit.removes_entries() && self.chance(self.odds.probe) {
            // Silence makes the server start an election. Its vote request reveals its log before
            // the next request can repair it.
            events.extend(self.chance(0.5).then_some(Event::Restart));
            events.push(Event::Silence);
            self.is_election_due = true;
        } else if self.chance(self.odds.crash) || (is_vote && self.chance(self.odds.crash)) {
            if self.chance(0.5) {
                events = vec![Event::ArrivesAtCrash(request, self.random.random_range(1..=30))];
            } else {
                events.push(Event::Restart);
            }
        } else if self.chance(self.odds.silence) {
            events.push(Event::Silence);
            self.is_election_due = self.chance(0.7);
        } else if self.chance(0.3) {
            events.push(Event::Pause);
        }
        self.history.events.extend(events);
    }

    /// Applies `request` to the expected term and log of the server.
    fn follow(&mut self, request: Request) {
        let (leader, prev, last) = match request {
            Request::Vote { term, .. } => {
                self.follower_term = self.follower_term.max(term);
                return;
            }
            Request::Append { leader, prev, last, .. } => (leader, prev, last),
            Request::Snapshot { leader, last } => (leader, 0, last),
        };
        let Leader { term, log, .. } = &self.history.leaders[leader];
        self.follower_term = self.follower_term.max(*term);
        if self.follower_term == *term && (prev..last).contains(&common_length(log, &self.follower))
        {
            self.follower = log[..last].to_vec();
        }
    }

    /// Finishes the history with a leader that commits its whole log.
    fn end(mut self) -> History {
        let term = self.term + 10 * TERM_GAP;
        let mut log = self.some_log(self.committed.len());
        log.push(term);
        self.history.leaders.push(Leader { term, peer: 0, commit: log.len(), log });
        self.history
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Figure 3: log matching, and leader completeness.
    #[test]
    fn every_history_is_legal() {
        for seed in 0..300 {
            let History { leaders, .. } =
                History::draw(&mut Random::seed_from_u64(seed), &vec![1], 1, 80, true);
            for (number, leader) in leaders.iter().enumerate() {
                assert!(leader.log.is_sorted(), "seed {seed}: terms rise in a log");
                for later in &leaders[number + 1..] {
                    let common = common_length(&leader.log, &later.log);
                    assert!(leader.term < later.term, "seed {seed}: one leader in each term");
                    assert!(
                        leader.commit <= common,
                        "seed {seed}: a later leader lacks a committed entry"
                    );
                    let mut rest = leader.log[common..].iter().zip(&later.log[common..]);
                    assert!(
                        rest.all(|(one, other)| one != other),
                        "seed {seed}: logs differ before a common entry"
                    );
                }
            }
        }
    }
}
