//! Rules P1, P2 and P3: a server saves its state before others see it, and reads it back after a
//! crash.
//!
//! The checks of logs and votes in `a_append_entries` and `e_elections` also find what a restarted
//! server has forgotten.

use crate::breach::{Rule, breaches, r};
use crate::observations::{Binding, Observations, OpenCall, ServerIncarnation, SnapshotSource};
use crate::{Breach, Check, Violation, counted};

#[rustfmt::skip]
pub(crate) const RULES: &[Rule] = &[
    r("P1", "term, vote and log are saved before the server sends anything that depends on them",
        "save after every change, before you release the lock or return the reply"),
    r("P2", "a restarted server starts from what was saved, as a follower",
        "read back the term, the vote, and the log with its terms; an empty store is a valid \
         start"),
    r("P3", "a server reads back exactly what it wrote",
        "decode the type that you encoded; a mismatch is an error, not a default"),
];

breaches! {
    COMMAND_LOST: Harm, fits ["P1", "C1", "E6", "A2"], follows Actor,
        "an applied command disappears from the log";
    VOTE_FORGOTTEN: Latent of ["E5", "P1"], proves ["E5", "P1", "P3", "E8"], follows Actor,
        "a restarted server votes twice in one term",
        hint "save the vote before the reply leaves, and read it back after a restart";
    STATE_FORGOTTEN: Latent of ["P1", "P3"], suggests ["P1", "P3", "P2", "E5"], follows Actor,
        "a server starts an election in a term in which it voted before a crash";
    VOTE_AFTER_CRASH: Latent of ["E6", "P1"], suggests ["P1", "E6", "P2", "P3", "N7"],
        follows Actor,
        "a restarted server votes for a log that lacks entries which it has acknowledged";
    UNSAVED_VOTE: Latent of ["P1"] + unsaved, proves ["P1"], follows Actor,
        "a server grants a vote that it has not saved";
    // This is only a deviation, because the server has won that term. If it has lost entries in the
    // crash, other checks find that.
    LEADS_AFTER_RESTART: Deviation of ["P2"], proves ["P2"], follows Actor,
        "a restarted server acts as a leader without an election",
        hint "always start as a follower, whatever the role was before the crash";
    TERM_FORGOTTEN: Latent of ["P1", "P2"], suggests ["P1", "P2", "P3", "E10"], follows Actor,
        "a restarted server acts in an earlier term than it has seen";
    UNSAVED_TERM: Latent of ["P1"] + unsaved, proves ["P1"], follows Actor,
        "a server sends a term that it has not saved";
    TERM_SAVED_LATE: Deviation + unsaved, proves ["P1"], follows Actor,
        "a server does not save the term of a heartbeat or of a refused request";
    ENTRIES_FORGOTTEN: Latent of ["A2", "P1"], suggests ["P1", "A2", "N2", "P2"], follows Actor,
        "a restarted server denies entries that it has acknowledged";
    ENTRY_TERM_LOST: Latent of ["P2", "P3"], suggests ["P2", "P3", "P1", "E6", "A4"], follows Actor,
        "a server names a wrong term for an entry";
    UNSAVED_ENTRIES: Latent of ["P1"] + unsaved, suggests ["P1", "A2"], follows Actor,
        "a follower acknowledges entries that it has not saved";
    // This is only a deviation: a snapshot covers only committed entries, so no commit and no vote
    // depends on this copy.
    UNSAVED_SNAPSHOT: Deviation + unsaved, suggests ["P1", "N2"], follows Actor,
        "a follower acknowledges a snapshot that it has not saved";
    OTHER_HISTORY_SAVED: Deviation of ["N5", "P1"], suggests ["P1", "N5", "N2", "A1"], follows Actor,
        "a restarted follower confirms entries that conflict with its snapshot";
    UNREADABLE_MESSAGE: Deviation, suggests [], follows Nothing,
        "not applicable: messages without the field names of Figure 2",
        hint "restore the names in raft/src/rpc.rs; additional fields do no harm";
    UNREADABLE_VALUE: Deviation, suggests [], follows Nothing,
        "not applicable: a field of Figure 2 has a value that the tests cannot read",
        hint "use the types of the hand-out's raft/src/rpc.rs; write 0, -1 or `None` for no entry";
}

impl Observations {
    /// Checks P1 when `server` shows `term` to others: it must have saved this term or a later one.
    pub(crate) fn check_term_saved(
        &mut self,
        server: usize,
        term: u64,
        how: &'static str,
        binding: Binding,
    ) -> Check {
        let known = &mut self.servers[server];
        let saves = known.saved.count;
        let needed = known.terms.show(term, how, binding, saves, self.at);
        let Some(number) = needed.filter(|needed| saves < *needed) else { return Ok(()) };
        Err(Violation::new(
            match binding {
                Binding::Promise => Breach::UNSAVED_TERM,
                Binding::Mention => Breach::TERM_SAVED_LATE,
            },
            format!("server {server} to save term {term} before it shows it to others"),
            format!(
                "it showed it with {how}; it has made {} for {}",
                counted(saves, "save", "saves"),
                counted(number, "new term", "new terms")
            ),
        ))
    }

    /// Checks P1 when `voter` grants its vote: it must have saved since it could first know of the
    /// candidate.
    pub(crate) fn check_vote_saved(&mut self, voter: usize, call: &OpenCall) -> Check {
        let term = call.term;
        let candidate = call.from;
        let saves = self.servers[voter].saved.count;
        let before = self.elections.saves_before(term, voter, candidate);
        // A follower may have saved its leader as its vote before the request arrived.
        let has_won = self.elections.leader(term) == Some(candidate);
        if voter == candidate || has_won || before.is_none_or(|before| before < saves) {
            return Ok(());
        }
        // A server that keeps its old vote in a new term has already saved this vote, together with
        // the term.
        if term <= call.arrival.met_term
            && self.elections.vote_before(term, voter) == Some(candidate)
        {
            return Ok(());
        }
        Err(Violation::new(
            Breach::UNSAVED_VOTE,
            format!("server {voter} to save its vote for server {candidate} in term {term} first"),
            "the reply left, and nothing new was saved since the request arrived",
        ))
    }

    /// Checks P1 when `server` acknowledges entries: if they were new, the server must have saved
    /// since they arrived.
    pub(crate) fn check_entries_saved(&self, server: usize, call: &OpenCall) -> Check {
        let saves = self.servers[server].saved.count;
        // A message that cannot be read may have brought the same entries earlier.
        if !self.coverage.is_whole() || call.arrival.saves.is_none_or(|before| before.count < saves)
        {
            return Ok(());
        }
        let last = call.confirmed_entry().unwrap_or_default();
        // A server that does save, but not for entries that replace old ones, has probably kept the
        // old entries.
        let old = if saves > 0 { self.entries.other_than(last, server) } else { None };
        let breach = if old.is_some() { Breach::CONFLICT_KEPT } else { Breach::UNSAVED_ENTRIES };
        let old = old.map_or(String::new(), |old| {
            format!("\nserver {server} had received {old} before, which conflicts")
        });
        Err(Violation::new(
            breach,
            format!("server {server} to save {last} before it acknowledges it"),
            format!(
                "it replied to leader {}, and saved nothing new between request and reply{old}",
                call.from
            ),
        ))
    }

    /// Checks P1 when `server` acknowledges a snapshot: if it covers entries that the server never had,
    /// the server must have saved a new snapshot since it arrived.
    pub(crate) fn check_snapshot_saved(&self, server: usize, call: &OpenCall) -> Check {
        if !self.has_fixed_voters {
            // A learner may ignore a snapshot that does not list it, and its reply cannot say so.
            return Ok(());
        }
        let saved = self.servers[server].saved;
        let is_saved = call.arrival.saves.is_none_or(|before| match self.snapshots.source {
            SnapshotSource::Battery => before.snapshot_count < saved.snapshot_count,
            // If the log had only reads since, a service's new snapshot may have the same bytes as
            // its last one. So any save counts.
            SnapshotSource::Submission => before.count < saved.count,
        });
        let last = call.confirmed_entry().unwrap_or_default();
        // The entries may have arrived while the handler waited for its turn.
        if is_saved || self.entries.has_reached(last, server) || !self.coverage.is_whole() {
            return Ok(());
        }
        Err(Violation::new(
            Breach::UNSAVED_SNAPSHOT,
            format!("server {server} to save the snapshot up to {last} before it acknowledges it"),
            format!(
                "it replied to leader {}, and saved no new snapshot between request and reply",
                call.from
            ),
        ))
    }

    /// Checks P2 when `who` leads `term`: it must have asked for votes in its current incarnation.
    pub(crate) fn check_follower_after_restart(
        &mut self,
        term: u64,
        ServerIncarnation { server, incarnation }: ServerIncarnation,
        how: &str,
    ) -> Check {
        if self.elections.election_mut(term).candidacies.get(&server) == Some(&incarnation) {
            return Ok(());
        }
        Err(Violation::new(
            Breach::LEADS_AFTER_RESTART,
            format!("server {server} to be a follower of term {term} after its restart"),
            format!(
                "it acts as the leader of that term ({how}), and has asked nobody for votes since"
            ),
        ))
    }
}
