//! What a server with scripted peers must do with entries.

use super::scripted_peers::{PlayResult, PlayedEntry, ScriptedPeers};
use crate::messages::EntryId;
use crate::rules::Breach;

impl ScriptedPeers {
    /// With `crash`, the subject crashes and starts again. It stays cut off.
    pub fn restart_if(&self, crash: bool) {
        if crash {
            self.start_server(self.subject);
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
        // A server may refuse a message that begins before its commit index.
        if !self.append(term, prev, sent, commit)? && self.base().index <= prev.index {
            self.fail(
                Breach::ENTRIES_LOST,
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
                format!("it accepted {} entries", sent.len()),
            );
        }
        Ok(())
    }
}
