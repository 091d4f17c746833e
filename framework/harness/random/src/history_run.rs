//! Runs a generated history against one server, and checks each reply against the model.

use std::time::Duration;

use lab_cluster::{Answer, Command, PlayedEntry, ScriptedPeers, command};
use lab_messages::{EntryId, Field, Kind};
use lab_rules::{Act, Breach, Check, counted};
use labrt_host::now;

use crate::history::{Event, History, Leader, Log, PEERS, Request, entry_at};
use crate::model::Model;

const EVENTS: usize = 80;

struct HistoryRun<'a> {
    script: &'a ScriptedPeers,
    leaders: &'a [Leader],
    /// The entries that the real cluster committed before the history began.
    base: Vec<PlayedEntry>,
    model: Model,
    /// The server's own requests up to this time have been checked against the model.
    seen_until: Duration,
}

/// Sends the requests of a random legal history to the server under test, with crashes in between.
/// The cluster of `script` must have five servers. The history has snapshots if `has_snapshots`.
pub fn play_history(script: &ScriptedPeers, has_snapshots: bool) {
    assert_eq!(script.len(), PEERS + 1, "a history needs four scripted peers");
    let base = script.base_entries();
    let log: Log = base.iter().map(|(term, _)| *term).collect();
    let term = script.state(script.subject).map_or(0, |state| state.term);
    let History { leaders, events } =
        script.with_random(|random| History::draw(random, &log, term, EVENTS, has_snapshots));
    let model = Model::new(script.subject, script.base().term, &log);
    let mut run = HistoryRun { script, leaders: &leaders, base, model, seen_until: now() };

    let last = leaders.len() - 1;
    for (_, command) in run.entries(last, log.len(), leaders[last].log.len()) {
        script.applied().commit_scripted(script.peer(1), command);
    }
    for event in events {
        if script.begin_step().is_none() {
            run.take(event);
        }
    }
    run.catch_up(last);
}

impl HistoryRun<'_> {
    fn check(&self, check: Check) {
        self.script.check(check.map_err(|violation| violation.by(Act::Now(self.script.subject))));
    }

    fn take(&mut self, event: Event) {
        let script = self.script;
        let server = self.script.subject;
        match event {
            Event::Arrives(request) => {
                script.describe_step(&self.describe(request));
                self.send(request);
            }
            Event::ArrivesAtCrash(request, _) if !script.allows_restarts() => {
                self.take(Event::Arrives(request))
            }
            Event::Restart if !script.allows_restarts() => {}
            Event::ArrivesAtCrash(request, steps) => {
                let text = self.describe(request);
                let after = counted(steps, "step", "steps");
                script.describe_step(&format!(
                    "{text}; server {server} crashes after {after}, restarts, and gets it again"
                ));
                script.crash_in_steps(server, steps);
                self.send(request);
                script.sleep_ms(1); // The crash may come after the reply, in a step of the applier.
                self.restart();
                self.send(request);
            }
            Event::Restart => {
                script.describe_step(&format!("restart of server {server}"));
                self.restart();
            }
            Event::Silence => {
                script.describe_step("a second of silence");
                script.sleep_ms(1000);
            }
            Event::Pause if script.last_applied() < self.model.commit_min as u64 => {
                script.describe_step(&format!("server {server} has time to apply"));
                // This fails if the leader's term is over. The end of the history then checks that
                // the entries are applied.
                let _ = script.must_apply_with_heartbeats(self.model.commit_min as u64);
            }
            Event::Pause => {}
        }
        self.check_own_acts();
    }

    fn restart(&mut self) {
        self.check_own_acts();
        self.script.restart_subject();
        self.model.restart();
    }

    /// Checks what the server has done by itself: its applied entries, and its vote requests.
    fn check_own_acts(&mut self) {
        let script = self.script;
        let server = self.script.subject;
        let applied = script.last_applied();
        let most = self.model.commit_max as u64;
        if most < applied {
            script.fail_by(
                Act::Applied { server, index: most + 1 },
                Breach::APPLIED_UNVERIFIED,
                format!(
                    "nothing applied beyond index {most}: no request has confirmed a later commit"
                ),
                format!("server {server} applied up to index {applied}"),
            );
        }
        let since = std::mem::replace(&mut self.seen_until, now());
        for request in script.wiretap.requests_after(since) {
            let numbers =
                [Field::LastLogIndex, Field::LastLogTerm].map(|field| request.number(field));
            if (request.kind, request.from) == (Kind::RequestVote, Some(server))
                && let (Some(own), [Some(index), Some(term)]) = (request.term, numbers)
            {
                let check = self.model.check_vote_request(own, EntryId { index, term });
                self.check(check);
            }
        }
    }

    fn describe(&self, request: Request) -> String {
        let from = |peer: usize, term: u64| {
            format!("server {} of term {term}", self.script.peer(peer + 1))
        };
        match request {
            Request::Vote { term, peer, last } => {
                format!("{} asks for a vote; its log ends at {last}", from(peer, term))
            }
            Request::Append { leader, prev, last, commit } => {
                let Leader { term, peer, log, .. } = &self.leaders[leader];
                format!(
                    "{} sends entries of terms {:?} after {}, and commit index {commit}",
                    from(*peer, *term),
                    &log[prev..last],
                    entry_at(log, prev)
                )
            }
            Request::Snapshot { leader, last } => {
                let Leader { term, peer, log, .. } = &self.leaders[leader];
                format!("{} sends a snapshot up to {}", from(*peer, *term), entry_at(log, last))
            }
        }
    }

    /// The entries of a leader after `prev` up to `last`. An entry's index and term determine its
    /// command.
    fn entries(&self, leader: usize, prev: usize, last: usize) -> Vec<PlayedEntry> {
        let entry = |(place, term): (usize, &u64)| {
            let scripted = || -> Command { command(format!("{term}-{}", place + 1)) };
            (*term, self.base.get(place).map_or_else(scripted, |(_, real)| real.clone()))
        };
        self.leaders[leader].log.iter().enumerate().take(last).skip(prev).map(entry).collect()
    }

    /// Sends a request, and checks the reply. Returns whether the server accepted the request.
    fn send(&mut self, request: Request) -> bool {
        let script = self.script;
        let (answer, check) = match request {
            Request::Vote { term, peer, last } => {
                let candidate = script.peer(peer + 1);
                let Some(answer) = script.ask_vote(term, candidate, last) else {
                    self.model.may_vote(term);
                    return false;
                };
                (answer, self.model.answers_candidate(term, candidate, last, answer))
            }
            Request::Append { leader: number, prev, last, commit } => {
                let leader = &self.leaders[number];
                self.model.hears_from(leader);
                let Some(answer) = self.ask_append(number, prev, last, commit) else {
                    self.model.may_take(leader, prev, last, commit);
                    return false;
                };
                (answer, self.model.answers_entries(leader, prev, last, commit, answer))
            }
            Request::Snapshot { leader, last } => {
                let leader = &self.leaders[leader];
                self.model.hears_from(leader);
                let from = script.peer(leader.peer + 1);
                let data = script.applied().snapshot(last as u64);
                let Some(answer) =
                    script.ask_install(leader.term, from, entry_at(&leader.log, last), &data)
                else {
                    self.model.may_take(leader, 0, last, last);
                    return false;
                };
                (answer, self.model.answers_snapshot(leader, last, answer))
            }
        };
        self.check(check);
        answer.yes
    }

    /// Sends an AppendEntries request. A server may reject briefly, for example while it installs a
    /// snapshot, so a request that it must accept is retried a few times.
    fn ask_append(&self, number: usize, prev: usize, last: usize, commit: usize) -> Option<Answer> {
        const TRIES: usize = 5;
        let script = self.script;
        let leader = &self.leaders[number];
        let from = script.peer(leader.peer + 1);
        let entries = self.entries(number, prev, last);
        let ask = || {
            script.ask_append(
                leader.term,
                from,
                entry_at(&leader.log, prev),
                &entries,
                commit as u64,
            )
        };
        let mut answer = ask()?;
        for _ in 1..TRIES {
            if answer.yes || leader.term < answer.term || !self.model.must_accept(leader, prev) {
                break;
            }
            script.sleep_ms(20);
            answer = ask()?;
        }
        Some(answer)
    }

    /// Lets the last leader back up to where the logs match, and send the rest. The server must
    /// apply all entries.
    fn catch_up(&mut self, leader: usize) {
        let Leader { term, log, .. } = &self.leaders[leader];
        let last = log.len();
        self.script.begin_step();
        self.script.describe_step(&format!(
            "the leader of term {term} repairs the log, and commits {last} entries"
        ));
        self.script.sleep_ms(20);
        for prev in (0..=last).rev() {
            if self.send(Request::Append { leader, prev, last, commit: last }) {
                break;
            }
        }
        if self.script.must_apply_with_heartbeats(last as u64).is_err() {
            self.script.must_apply(last as u64);
        }
    }
}
