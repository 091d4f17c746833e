//! Rules C1, C2, C3, C4, C5, C6 and C7: committing and applying entries.
//!
//! `applied` checks the order of applied entries, and `standstill` chooses the violation when the
//! cluster does not agree in time.

use lab_messages::EntryId;

use crate::breach::{Rule, breaches, r};
use crate::observations::{Observations, Occasion};
use crate::role::Role;
use crate::{Breach, Check, ServerIncarnation, Violation, shown};

#[rustfmt::skip]
pub(crate) const RULES: &[Rule] = &[
    r("C1", "a leader commits by counting only entries of its own term",
        "older entries are committed together with the first one of this term (Figure 8)"),
    r("C2", "an entry is committed only when a majority of all servers holds it",
        "count the leader once, and more than half of all servers"),
    r("C3", "only committed entries are applied, each exactly once, in index order, without gaps",
        "use one applier thread: it starts at last_applied + 1, and advances last_applied with each entry"),
    r("C4", "committed entries are applied without waiting for new traffic",
        "every place that moves commit_index notifies the applier"),
    r("C5", "match index is known to be replicated, while next index is only a guess",
        "only a success moves match_index"),
    r("C6", "after a success, match index covers the entries of that request, and no more",
        "set match_index to the previous index plus the number of entries in that request, and never lower it"),
    r("C7", "`start` returns at once, with the true index and term",
        "append under the lock and return that index; a server that does not lead changes nothing"),
];

breaches! {
    LEADER_REFUSED: Limit, suggests ["C7", "E9"], follows Actor,
        "a leader refuses or loses a command";
    WRONG_INDEX: Harm, suggests ["C7", "C3"], follows Actor,
        "a command gets a wrong index";
    HELD_AND_NOT_COMMITTED: Limit, suggests ["C2", "C6", "C5", "C4"], follows Entry,
        "no agreement: a majority holds the command, and nobody applies it",
        hint "after each success, move match_index and look for a majority, the leader included";
    NOT_APPLIED_BY_ALL: Limit, fits ["C4", "R3", "B3", "A5", "N6"], follows Entry,
        "some servers do not apply a committed command", family NOT_APPLIED;
    COMMITTED_BY_MINORITY: Harm, suggests ["C2", "E7", "C3"], follows Actor,
        "a command is applied that no leader can have committed";
    DIFFERENT_COMMANDS: Harm, fits ["C2", "C1", "A2", "A4", "A5", "E6", "E7", "P1"], follows Actor,
        "two different commands are applied at one index";
    OTHER_THAN_SCRIPTED: Harm, fits ["A2", "A4", "A5", "A1", "A6", "N5", "P1"], follows Actor,
        "a server applies another command than its scripted leaders commit";
    OUT_OF_ORDER: Harm, proves ["C3", "S2", "N8", "N3"], follows Actor,
        "a server applies entries out of order";
    NO_SUCH_INDEX: Harm, proves ["C3"], follows Actor,
        "a server applies an index that no entry has",
        hint "the first entry has index 1";
    DELIVERED_AGAIN: Harm, proves ["C3", "N4", "N8", "S2"], follows Actor,
        "a server applies an entry that its service already has",
        hint "last_applied never goes back: look at each line that sets it";
    COMMIT_WITHOUT_MAJORITY: Latent of ["C2", "C5"], proves ["C2", "C5", "C6", "R1"], follows Actor,
        "a leader commits an entry that no majority has acknowledged",
        hint "count more than half of all servers, and each only for the entries that it has \
              acknowledged";
    COMMIT_UNACKNOWLEDGED: Latent of ["C2", "C6"], proves ["C2", "C6", "C5", "R1"], follows Actor,
        "a leader commits an entry that no follower has acknowledged",
        hint "count more than half of all servers, and a follower only after a success, up to the \
              last entry of that request";
    COMMIT_OF_OLD_TERM: Latent of ["C1"], proves ["C1"], follows Actor,
        "a leader commits an entry of an older term by counting its replicas";
    OLD_ENTRY_APPLIED: Latent of ["C1", "C2"], suggests ["C1", "C2", "C6", "E12"], follows Actor,
        "a leader applies an entry of an older term before a majority has one of its own";
    COMMITTED_OVERWRITTEN: Latent of ["C1", "E6"], suggests ["C1", "E6", "A2", "P1"], follows Actor,
        "a committed entry is replaced";
    APPLIED_UNCOMMITTED: Latent of ["C2", "C3"], suggests ["C3", "C2", "C1"], follows Actor,
        "a server applies an entry that it cannot know to be committed";
    APPLIED_FROM_NOWHERE: Latent of ["C3", "L1"], suggests ["C3", "L1"], follows Actor,
        "a server applies something that it never received";
    REFUSED_COMMAND_APPLIED: Latent of ["C3", "C7"], proves ["C7", "C3"], follows Actor,
        "a server applies a command that its `start` has refused";
    REFUSED_BUT_COMMITTED: Harm, suggests ["C7"], follows Actor,
        "a command takes effect although `start` has refused it";
    APPLIED_UNACCEPTED: Harm, fits ["C7", "C3", "P2", "N1"], follows Actor,
        "a server applies a command that no `start` has accepted";
    APPLIED_AT_OTHER_INDEX: Harm, fits ["C7", "C3", "A2", "A3", "N1", "L3"], follows Actor,
        "a server applies a command at another index than `start` has returned";
    START_MISPLACED: Latent of ["C7", "L3"], suggests ["C7", "L3"], follows Actor,
        "a leader sends another command than `start` promised for that index";
    NOT_APPLIED_IN_SILENCE: Limit, suggests ["C4", "S2", "N8", "A5"], follows Entry,
        "a server does not apply an entry that it can know to be committed", family NOT_APPLIED;
    CALL_HANGS: Limit, suggests ["C7", "L4", "S3"], follows Actor,
        "a call to a server does not return",
        hint "`start`, `state` and `snapshot` must not wait for a reply, a commit or the apply channel";
    FOLLOWER_APPENDED: Latent of ["C7", "P2"], suggests ["C7", "P2"], follows Actor,
        "a server names or applies an entry that no leader has accepted";
}

impl Observations {
    /// Checks C1 and C2 when leader `server` of `term` sends commit index `index`: a majority must
    /// hold everything up to there, and an entry of the leader's own term, unless every server
    /// holds them. Paper §5.4.2. If the messages show what the leader counted wrongly, the report
    /// names C6, E12 or R1 first. `what` is the text before the index in the failure message.
    pub(crate) fn check_commit_index(
        &mut self,
        server: usize,
        term: u64,
        index: u64,
        what: &str,
    ) -> Check {
        self.committed.announce(index);
        let max = self.committed.max;
        if index <= max || self.servers.len() == 1 || !self.has_fixed_voters {
            return Ok(());
        }
        let (breach, why) = self.why_uncommitted(server, term, index);
        Err(Violation::new(
            breach,
            format!("leader {server} of term {term} to commit no further than index {max}"),
            format!("it sent {what} {index}; {why}"),
        ))
    }

    /// Checks C2, C3, A5 and N3 when `server` applies a command: the server must have received it,
    /// and must be able to know that it is committed.
    pub fn applied(&mut self, who: ServerIncarnation, index: u64, command: &[u8]) -> Check {
        self.coverage.delivers_blank_entries |= command.is_empty();
        if !self.has_fixed_voters {
            // A single voter commits entries that no message has shown.
            if self.known_state(who.server).role == Some(Role::Leader) {
                self.occasions.notice(Occasion::Commit, who.server);
            }
            return Ok(());
        }
        if !self.can_judge(who) || self.servers.len() == 1 {
            return Ok(());
        }
        let server = who.server;
        let known = &self.servers[who.server];
        let given = || known.started.iter().find(|(given, _)| **given == *command);
        if self.entries.command_reached(index, command, server) == Some(false) && given().is_none()
        {
            return Err(self.applied_from_elsewhere(server, index, command));
        }
        let possible = known.commit.possible();
        if possible < index {
            return Err(self.applied_too_early(server, index, command, possible));
        }
        Ok(())
    }

    /// Whether all messages could be read, and the server is still in this incarnation.
    fn can_judge(&self, who: ServerIncarnation) -> bool {
        self.coverage.is_whole()
            && !self.coverage.may_hide_blank_entries()
            && self.present(who.server) == who
    }

    /// Checks C3 when `server` applies a snapshot: a leader must have sent it, or its own service
    /// made it.
    pub fn applied_snapshot(&self, who: ServerIncarnation, index: u64) -> Check {
        let server = who.server;
        let known = &self.servers[who.server];
        if !self.can_judge(who)
            || known.own_snapshots.contains(&index)
            || known.snapshots_received.contains(&index)
        {
            return Ok(());
        }
        Err(Violation::new(
            Breach::APPLIED_FROM_NOWHERE,
            format!(
                "server {server} to apply a snapshot that it received, or that its service made"
            ),
            format!("it applied one up to index {index}"),
        ))
    }

    /// Checks C7 when `server` sends an entry of term 0. No server leads term 0, so the server
    /// appended the entry without being the leader, or it has lost the entry's term.
    pub(crate) fn check_not_appended_before_terms(
        &self,
        server: usize,
        index: u64,
        has_snapshot: bool,
    ) -> Check {
        if has_snapshot || self.servers[server].incarnation > 1 {
            return Ok(());
        }
        Err(Violation::new(
            Breach::FOLLOWER_APPENDED,
            format!("server {server} to name only entries of leaders, so of term 1 or later"),
            format!("it named an entry of term 0 at index {index}"),
        ))
    }

    /// Checks C7 when `start` of `server` has returned `place`, an index and a term, for a command.
    /// The entry may have been sent before `start` returned.
    pub fn check_place(&self, server: usize, place: EntryId, command: &[u8]) -> Check {
        let entry = self.entries.get(place);
        let sent = entry.and_then(|entry| Some((entry, entry.plain()?)));
        let can_compare = self.coverage.is_whole() && !self.coverage.may_hide_blank_entries();
        let is_other = |sent: &(_, &[u8])| can_compare && sent.1 != command;
        let Some((entry, sent)) = sent.filter(is_other) else { return Ok(()) };
        let snapshot = self.servers[server].own_snapshots.range(..place.index).next_back();
        let (breach, why) = match snapshot {
            Some(last) => (
                Breach::LOG_MOVED_BY_SNAPSHOT,
                format!("; its log follows a snapshot up to {last}"),
            ),
            None => (Breach::START_MISPLACED, String::new()),
        };
        Err(Violation::new(
            breach,
            format!("{} at {place}, as `start` of server {server} said", shown(command)),
            format!("server {} sent {} as that entry{why}", entry.sender, shown(sent)),
        ))
    }
}
