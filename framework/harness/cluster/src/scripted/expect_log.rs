//! Checks how the *subject*, the one real server among scripted peers, handles entries.

use lab_messages::EntryId;
use lab_rules::{Act, Breach, Violation, seconds};
use labrt::time::Duration;

use super::peers::{Overtaken, PlayResult, Reminder, ScriptedPeers};
use super::reelection::START_MS;
use super::requests::{Answer, INSTALL_TIMEOUT};
use super::samples::PlayedEntry;

/// The time limit for applying a committed entry (C4).
pub(crate) const DELIVERY_LIMIT: Duration = Duration::from_secs(1);

impl ScriptedPeers {
    /// Crashes and restarts the subject if `crash` is true. The subject stays cut off.
    pub fn restart_if(&self, crash: bool) {
        if !crash {
            return;
        }
        self.restart_subject();
        if self.reelection.lock().is_needed {
            self.sleep_ms(START_MS);
            self.reelection.lock().raise_terms();
        }
    }

    /// Sends entries after one that the subject has acknowledged, so the subject must accept them.
    pub fn must_match(
        &self,
        term: u64,
        prev: EntryId,
        sent: &[PlayedEntry],
        commit: u64,
    ) -> PlayResult {
        // A server may refuse a message that begins before its commit index. It may also refuse for a
        // moment, while it installs a snapshot.
        let is_settled = || match self.append(term, prev, sent, commit) {
            Ok(false) if self.base().index <= prev.index => None,
            answer => Some(answer),
        };
        if self.wait_for(5 * INSTALL_TIMEOUT, 20, is_settled).transpose()?.is_none() {
            self.fail(
                if self.has_restarted(self.subject) {
                    Breach::ENTRIES_FORGOTTEN
                } else {
                    Breach::ENTRIES_LOST
                },
                format!("server {} to hold {prev}, which it acknowledged", self.subject),
                "it refused the entries after it",
            );
        }
        Ok(())
    }

    /// Sends entries after one that the subject cannot have, so the subject must refuse them. `why`
    /// gives the reason.
    pub fn must_differ(
        &self,
        term: u64,
        prev: EntryId,
        sent: &[PlayedEntry],
        why: (Breach, &'static str),
    ) -> PlayResult {
        let (broken, why) = why;
        if self.append(term, prev, sent, self.base().index)? {
            self.fail(
                broken,
                format!("server {} to refuse entries after {prev}: {why}", self.subject),
                if sent.is_empty() { "it accepted a heartbeat" } else { "it accepted them" },
            );
        }
        Ok(())
    }

    /// Checks that the subject applies `index` soon, without another message.
    pub fn must_apply(&self, index: u64) {
        let expected =
            format!("server {} to apply index {index} without new messages", self.subject);
        self.must_reach(index, Breach::NOT_APPLIED_IN_SILENCE, expected);
    }

    /// Checks that the subject applies `index` soon, while its leader keeps sending heartbeats.
    /// Applying only after the next message does no harm, so only a test of C4 uses
    /// [`Self::must_apply`].
    pub fn must_apply_with_heartbeats(&self, index: u64) -> PlayResult {
        if !self.applies_with_heartbeats(index)? {
            let expected = format!("server {} to apply the committed index {index}", self.subject);
            self.fail_as_unapplied(index, Breach::NOT_APPLIED_IN_SILENCE, expected);
        }
        Ok(())
    }

    pub(crate) fn applies_with_heartbeats(&self, index: u64) -> Result<bool, Overtaken> {
        const HEARTBEATS: u32 = 20;
        for _ in 0..HEARTBEATS {
            if self.wait_until(DELIVERY_LIMIT / HEARTBEATS, 1, || index <= self.last_applied()) {
                return Ok(true);
            }
            let Reminder { term, leader, prev, commit } = *self.reminder.lock();
            let is_in_term = |answer: Answer| answer.term <= term;
            if commit < index
                || !self.ask_append(term, leader, prev, &[], commit).is_some_and(is_in_term)
            {
                // No heartbeat can help now, but a slow applier still gets its time.
                let has_applied =
                    self.wait_until(DELIVERY_LIMIT, 1, || index <= self.last_applied());
                return if has_applied { Ok(true) } else { Err(Overtaken) };
            }
        }
        Ok(index <= self.last_applied())
    }

    /// Checks that the subject soon applies up to `index`, after it has acknowledged a snapshot
    /// that ends there.
    pub fn must_apply_snapshot(&self, index: u64) {
        let expected = format!("server {} to apply a snapshot up to index {index}", self.subject);
        self.must_reach(index, Breach::SNAPSHOT_IGNORED, expected);
    }

    fn must_reach(&self, index: u64, breach: Breach, expected: String) {
        if !self.wait_until(DELIVERY_LIMIT, 1, || index <= self.last_applied()) {
            self.fail_as_unapplied(index, breach, expected);
        }
    }

    fn fail_as_unapplied(&self, index: u64, breach: Breach, expected: String) -> ! {
        let applied = self.last_applied();
        let seen =
            format!("it has applied up to index {applied} after {}", seconds(DELIVERY_LIMIT));
        let violation = Violation::new(breach, expected, seen).within(DELIVERY_LIMIT);
        self.fail_with(
            self.referee().classify_lag(violation, || self.applies_with_next_command(index)),
        )
    }

    /// Whether the subject applies `index` when a new leader commits the next entry.
    fn applies_with_next_command(&self, index: u64) -> bool {
        let reminder = *self.reminder.lock();
        let prev = if index <= self.base().index { self.base() } else { reminder.prev };
        let term = self.term_above_subject(1);
        // The scripted leaders may have committed a command at that index already.
        let known = self.committed((prev.index + 1).saturating_sub(self.hidden_count)).command;
        let entry = known.map_or_else(|| self.entry(term), |command| (term, command));
        self.append(term, prev, &[entry], prev.index + 1) == Ok(true)
            && self.applies_with_heartbeats(index) == Ok(true)
    }

    /// Checks that the subject applies no entry after `index`; `why` gives the reason.
    pub fn must_not_apply_beyond(&self, index: u64, broken: Breach, why: &str) {
        self.sleep_ms(30);
        let applied = self.last_applied();
        if index < applied {
            self.fail_by(
                Act::Applied { server: self.subject, index: index + 1 },
                broken,
                format!("nothing applied beyond index {index}: {why}"),
                format!("server {} applied up to index {applied}", self.subject),
            );
        }
    }
}
