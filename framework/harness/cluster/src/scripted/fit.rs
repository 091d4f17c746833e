//! Checks whether the *subject*, the one real server, accepts the requests of scripted peers at
//! all.
//!
//! A script copies the fields that a submission has added to its messages. So a checksum is wrong,
//! and a timestamp or a sequence number is old. A server that ignores such a copy breaks no rule.

use lab_messages::{EntryId, Kind};
use lab_rules::{Breach, Violation};

use super::expect_log::DELIVERY_LIMIT;
use super::peers::{Overtaken, ScriptedPeers};

/// The test waits this long before it sends copies, because a server may reject only old copies.
const AGE_MS: u64 = 3000;
const TRIES: usize = 8;

impl ScriptedPeers {
    /// Whether the subject accepts the vote requests, heartbeats and entries of scripted peers.
    ///
    /// If it does not, all servers are down afterwards. The scenario must then judge with real peers.
    pub fn fits_design(&self) -> bool {
        if !self.takes_copies_of(&[Kind::RequestVote, Kind::AppendEntries]) {
            return false;
        }
        if !self.samples.has_extras() || self.applies_plain_entries() {
            return true;
        }
        let fields = match self.samples.entry_extras()[..] {
            [] => "AppendEntries".to_owned(),
            ref names => format!("an entry (`{}`)", names.join("`, `")),
        };
        self.give_up("apply two committed entries of a scripted leader", &fields);
        false
    }

    /// Like `fits_design`, for a scenario that needs only vote requests or heartbeats.
    pub fn takes_copies_of(&self, kinds: &[Kind]) -> bool {
        for kind in kinds.iter().filter(|kind| self.samples.has_extras_in(**kind)) {
            self.sleep_ms(AGE_MS);
            // Send twice from each peer: the subject may keep a sequence number for each peer, and
            // accept only the first copy.
            let peers = self.all_but(self.subject).repeat(2);
            if !peers.into_iter().all(|peer| self.accepts(*kind, peer)) {
                self.give_up(
                    "accept the simplest requests of scripted peers",
                    &format!("{kind:?}"),
                );
                return false;
            }
        }
        true
    }

    /// Whether the subject grants a vote in a new term, or accepts two heartbeats.
    fn accepts(&self, kind: Kind, peer: usize) -> bool {
        let attempt = |_| {
            let term = self.next_term()?;
            let base = self.base();
            let answer = if kind == Kind::RequestVote {
                self.ask_vote_until_heard(term, peer, EntryId::BEST)?
            } else {
                self.replicate(term, peer, base, &[], base.index)?;
                self.replicate(term, peer, base, &[], base.index)?
            };
            (answer.term <= term).then_some(answer.yes)
        };
        (0..TRIES).find_map(attempt) == Some(true)
    }

    /// A term that the subject has not reached. The scenario's own leaders use much higher terms.
    fn next_term(&self) -> Option<u64> {
        Some(self.state(self.subject)?.term + 30)
    }

    fn give_up(&self, expected: &str, copied: &str) {
        // The run goes on with real peers, so it is no longer scripted.
        self.referee().with_findings(|findings| {
            findings.setup.is_scripted = false;
            findings.setup.description = None;
        });
        self.check(Err(Violation::new(
            Breach::SCRIPT_MISFIT,
            format!("server {} to {expected}", self.subject),
            format!("it did not; the test had copied the additional fields of {copied}"),
        )
        .within(DELIVERY_LIMIT)));
        self.all().for_each(|server| self.crash(server));
    }

    /// Whether the subject follows the simplest history: a new leader appends two entries one by
    /// one, and commits each.
    fn applies_plain_entries(&self) -> bool {
        let applies_next = |term| -> Result<bool, Overtaken> {
            let base = self.base();
            let next = EntryId { index: base.index + 1, term };
            Ok(self.append(term, base, &[self.committed_entry(next)], base.index)?
                && self.append(term, next, &[], next.index)?
                && self.applies_with_heartbeats(next.index)?)
        };
        let applies_both = |_| {
            let term = self.next_term()?;
            Some(applies_next(term).ok()? && applies_next(term).ok()?)
        };
        self.reached((0..TRIES).find_map(applies_both), "a server that follows a scripted leader")
    }
}
