//! Checks how a server with scripted peers handles entries.

use labrt::time::Duration;

use super::samples::PlayedEntry;
use super::scripted_peers::{INSTALL_PATIENCE, PlayResult, ScriptedPeers};
use crate::messages::EntryId;
use crate::rules::seconds;
use crate::rules::{Act, Breach};

impl ScriptedPeers {
    /// With `crash`, the subject crashes and starts again. It stays cut off.
    pub fn restart_if(&self, crash: bool) {
        if crash {
            self.restart_subject();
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
        if self.wait_for(5 * INSTALL_PATIENCE, 20, is_settled).transpose()?.is_none() {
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

    /// The subject must apply `index` soon, without another message.
    pub fn must_apply(&self, index: u64) {
        let expected =
            format!("server {} to apply index {index} without new messages", self.subject);
        self.must_reach(index, Breach::NOT_APPLIED_IN_SILENCE, expected);
    }

    /// The subject has acknowledged a snapshot up to `index`, so it must soon have applied that much.
    pub fn must_apply_snapshot(&self, index: u64) {
        let expected = format!("server {} to deliver a snapshot up to index {index}", self.subject);
        self.must_reach(index, Breach::SNAPSHOT_IGNORED, expected);
    }

    fn must_reach(&self, index: u64, breach: Breach, expected: String) {
        const LIMIT: Duration = Duration::from_secs(1);
        if !self.wait_until(LIMIT, 1, || index <= self.last_applied()) {
            let applied = self.last_applied();
            let seen = format!("it has applied up to index {applied} after {}", seconds(LIMIT));
            self.fail_after(LIMIT, breach, expected, seen);
        }
    }

    /// The subject must not apply entries after `index`; `why` gives the reason.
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
