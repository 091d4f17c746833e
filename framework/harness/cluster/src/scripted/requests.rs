//! Sends requests to the *subject*, the one real server, in the names of its scripted peers, and
//! reads the replies.

use lab_messages::{EntryId, Field, Reply, unreadable_value};
use lab_rules::{Breach, Violation};
use labrpc::MethodName;
use labrt::time::Duration;

use super::peers::{END, Overtaken, PlayResult, Reminder, ScriptedPeers};
use super::reelection::Reelection;
use super::samples::PlayedEntry;

/// The time for a snapshot to reach the service. It is shorter than an election timeout.
pub(crate) const INSTALL_TIMEOUT: Duration = Duration::from_millis(100);

/// The reply of the subject to a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Answer {
    /// The term of the subject.
    pub term: u64,
    /// The term in the reply. It differs from `term` only if the reply has term 0.
    pub told_term: u64,
    /// Whether the subject granted its vote or accepted the entries.
    pub yes: bool,
}

impl ScriptedPeers {
    /// Asks the subject for its vote. `None` if there is no answer.
    pub fn ask_vote(&self, term: u64, candidate: usize, last: EntryId) -> Option<Answer> {
        let request =
            self.samples.vote(self.reelection().term_in_message(term), candidate, last)?;
        let reply = self.send(request)?;
        Some(self.read(&reply, Field::VoteGranted))
    }

    /// Sends entries with these terms, as the `leader` of `term`. `None` if there is no answer.
    pub fn ask_append(
        &self,
        term: u64,
        leader: usize,
        prev: EntryId,
        entries: &[PlayedEntry],
        commit: u64,
    ) -> Option<Answer> {
        let request = self.samples.append(
            self.reelection().term_in_message(term),
            leader,
            prev,
            entries,
            commit,
        );
        let reply = self.send(request?)?;
        let answer = self.read(&reply, Field::Success);
        if answer.yes {
            let index = prev.index + entries.len() as u64;
            let last = entries.last().map_or(prev, |(term, _)| EntryId { index, term: *term });
            self.keep_reminder(Reminder { term, leader, prev: last, commit: commit.min(index) });
        }
        Some(answer)
    }

    /// Like [`ScriptedPeers::ask_append`], but a leader that is refused and not deposed tries again. A
    /// server may use the first request only to adopt the term, or to cut its log.
    pub fn replicate(
        &self,
        term: u64,
        leader: usize,
        prev: EntryId,
        entries: &[PlayedEntry],
        commit: u64,
    ) -> Option<Answer> {
        const RETRIES: usize = 2;
        let mut answer = self.ask_append(term, leader, prev, entries, commit)?;
        for _ in 0..RETRIES {
            if answer.yes || term < answer.term {
                break;
            }
            answer = self.ask_append(term, leader, prev, entries, commit)?;
        }
        Some(answer)
    }

    /// Returns a copy of the state, so that no lock is held while a request waits.
    fn reelection(&self) -> Reelection {
        *self.reelection.lock()
    }

    fn keep_reminder(&self, new: Reminder) {
        let mut kept = self.reminder.lock();
        if (kept.term, kept.commit) < (new.term, new.commit) {
            *kept = new;
        }
    }

    /// Like [`ScriptedPeers::replicate`], but returns `Overtaken` if the subject is in a later term
    /// or does not answer. Otherwise returns whether the subject accepts the entries.
    pub fn append(
        &self,
        term: u64,
        prev: EntryId,
        entries: &[PlayedEntry],
        commit: u64,
    ) -> Result<bool, Overtaken> {
        let leader = self.peer(1);
        let answer = self.replicate(term, leader, prev, entries, commit).ok_or(Overtaken)?;
        if term < answer.term {
            return Err(Overtaken);
        }
        if answer.yes {
            let history = &mut *self.history.lock();
            for (index, (term, _)) in (prev.index + 1..).zip(entries) {
                history.terms.insert(index, *term);
            }
            let vouched = prev.index + entries.len() as u64;
            history.committed = history.committed.max(commit.min(vouched));
        }
        Ok(answer.yes)
    }

    /// Sends a snapshot as the `leader` of `term`. `None` if there is no answer. The snapshot
    /// counts as accepted unless the subject is in a later term, or its reply has `success: false`.
    pub fn ask_install(
        &self,
        term: u64,
        leader: usize,
        last: EntryId,
        data: &[u8],
    ) -> Option<Answer> {
        let is_new = self.last_applied() < last.index;
        let request =
            self.samples.snapshot(self.reelection().term_in_message(term), leader, last, data)?;
        let mut reply = Reply::read(&self.send(request.clone())?);
        // A reply of an older term acknowledges nothing: the server may only have adopted the new one.
        if reply.term.is_some_and(|told| 0 < told && told < self.reelection().term_in_message(term))
        {
            reply = Reply::read(&self.send(request)?);
        }
        let told_term = self.reelection().term_in_script(reply.term.unwrap_or_default());
        let own = self.true_term(told_term);
        let yes = own <= term && reply.success != Some(false);
        if yes && is_new {
            self.let_install(data)?;
            self.keep_reminder(Reminder { term, leader, prev: last, commit: last.index });
        }
        Some(Answer { term: own, told_term, yes })
    }

    /// Gives the subject time to save a snapshot that it has acknowledged, because a Raft may wait
    /// until its service has taken the snapshot. `None` if the subject crashes first.
    fn let_install(&self, data: &[u8]) -> Option<()> {
        let persister = self.incarnation(self.subject)?.persister.clone();
        // The snapshots of the battery's service grow with their index.
        let is_saved = || data.len() <= persister.snapshot_bytes();
        self.wait_until(INSTALL_TIMEOUT, 2, || is_saved() || !self.is_running(self.subject));
        (is_saved() || self.is_running(self.subject)).then_some(())
    }

    /// Sends the service's snapshot up to `last` as the leader of `term`. Returns `Overtaken` if
    /// the subject is in a later term, does not answer, or keeps refusing a new snapshot.
    pub fn install(&self, term: u64, last: EntryId, data: &[u8]) -> PlayResult {
        let is_installed = || {
            let Some(answer) = self.ask_install(term, self.peer(1), last, data) else {
                return Some(false);
            };
            let is_in_term = answer.term <= term;
            // A server may refuse an old snapshot, and a new one while it is busy with another.
            let is_new = is_in_term && self.base().index < last.index;
            let is_busy = is_new && !answer.yes;
            (!is_busy).then_some(is_in_term)
        };
        if self.wait_for(Duration::from_secs(1), 20, is_installed) != Some(true) {
            return Err(Overtaken);
        }
        let history = &mut *self.history.lock();
        if history.committed < last.index {
            history.terms.insert(last.index, last.term);
            history.committed = last.index;
        }
        Ok(())
    }

    /// Commits all entries up to `last` in the name of the scripted leader of `term`, and sends its
    /// snapshot.
    pub fn install_up_to(&self, term: u64, last: EntryId) -> PlayResult {
        self.committed_entry(last);
        self.install(term, last, &self.applied().snapshot(last.index))
    }

    fn send(&self, (method, bytes): (MethodName, Vec<u8>)) -> Option<Vec<u8>> {
        self.is_running(self.subject).then(|| self.network().call(END, method, bytes))?
    }

    fn read(&self, bytes: &[u8], yes: Field) -> Answer {
        let reply = Reply::read(bytes);
        let (name, yes) = match yes {
            Field::VoteGranted => ("vote_granted", reply.vote_granted),
            _ => ("success", reply.success),
        };
        let (Some(told_term), Some(yes)) = (reply.term, yes) else {
            if let Some(text) = unreadable_value(bytes) {
                self.fail_with(Violation::unreadable_value(&text));
            }
            self.fail(
                Breach::UNREADABLE_MESSAGE,
                format!("a reply with the fields `term` and `{name}` of Figure 2"),
                format!("server {} replied without them", self.subject),
            )
        };
        let told_term = self.reelection().term_in_script(told_term);
        Answer { term: self.true_term(told_term), told_term, yes }
    }

    /// The subject's real term, given the term in its reply. If the reply has term 0, this asks
    /// `state` instead, because only one test is about that deviation.
    fn true_term(&self, told: u64) -> u64 {
        if told > 0 {
            return told;
        }
        self.state(self.subject).map_or(0, |state| self.reelection().term_in_script(state.term))
    }
}
