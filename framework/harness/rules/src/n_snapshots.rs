//! Rules N1, N2, N3, N4, N5, N6, N7, N8, N9 and N10: a snapshot belongs to one index, in messages
//! and in the saved state, and a server never goes back to an older snapshot.

use lab_messages::{EntryId, SnapshotArgs};

use crate::breach::{Rule, breaches, r};
use crate::observations::Observations;
use crate::{Act, Breach, Check, Violation};

#[rustfmt::skip]
pub(crate) const RULES: &[Rule] = &[
    r("N1", "a snapshot belongs to one index, and replaces the log up to there; the rest stays",
        "read and change the snapshot, its index and the log in one critical section"),
    r("N2", "state and snapshot are saved together",
        "call `save` once with both, and put the index where the log begins into the state"),
    r("N3", "after a restart, a server applies only the entries after its snapshot",
        "start commit_index and last_applied at the snapshot's index, or send the snapshot on the apply \
         channel first"),
    r("N4", "a snapshot older than what is applied is ignored",
        "install a snapshot only if its index is beyond your commit index"),
    r("N5", "the entries after a snapshot stay if, and only if, the log has its last entry",
        "if index and term match, keep the entries after it; otherwise drop the whole log"),
    r("N6", "a peer that needs entries that are gone gets the snapshot",
        "if next_index is not beyond the snapshot's index, send InstallSnapshot"),
    r("N7", "the snapshot's index and term count as the entry before the log",
        "at the snapshot's index, `term_at` returns the snapshot's term"),
    r("N8", "a snapshot goes on the apply channel in order with the entries, without the lock",
        "after the snapshot, continue with the next entry"),
    r("N9", "`snapshot` may be called for any applied index, from the apply loop",
        "hold no lock while you send on the apply channel, and ignore an index that is already gone from the log"),
    r("N10", "the saved state stays small once snapshots are taken",
        "save the shorter log in `snapshot` itself"),
];

breaches! {
    APPLIED_SET_BACK: Harm, suggests ["N4", "C3", "N8"], follows Actor,
        "a server applies entries again after an old snapshot";
    COMMANDS_LOST_TO_SNAPSHOT: Harm, suggests ["N4", "N8", "C3"], follows Actor,
        "an old snapshot takes the service back, and it loses the commands after that snapshot";
    REFUSED_BEHIND_SNAPSHOT: Limit, suggests ["N7", "B3", "A3"], follows Entry,
        "no agreement: a follower refuses entries after one that its snapshot covers",
        hint "a request that begins in your snapshot, or at its end, matches: skip the entries that \
              the snapshot covers, or tell the leader where to continue, and let it move next_index forward";
    SNAPSHOT_WITHHELD: Limit, suggests ["N6", "N7", "B3", "R3"], follows Entry,
        "no agreement: a follower lacks entries that its leader's snapshot covers",
        hint "if next_index is not beyond the snapshot's index, send InstallSnapshot; refusals must \
              be able to move it that far";
    SNAPSHOT_NOT_DELIVERED: Harm, suggests ["N8", "C3", "N3"], follows Actor,
        "a server applies the entries after a snapshot, but not the snapshot",
        hint "let one thread send both, and a pending snapshot before any later entry";
    SILENT_AFTER_RESTART: Limit, suggests ["N3", "C4", "N8"], follows Entry,
        "a server applies nothing after a restart with a snapshot", family NOT_APPLIED;
    OUT_OF_ORDER_AFTER_RESTART: Harm, suggests ["N3", "N2", "C3", "N8"], follows Actor,
        "a server starts to apply at a wrong index after a restart";
    LOG_MOVED_BY_SNAPSHOT: Latent of ["C3", "N1"], suggests ["N1", "C3", "N2"], follows Actor,
        "entries have other indexes after a snapshot";
    WRONG_SNAPSHOT: Harm, suggests ["N1", "N2"], follows Actor,
        "a server saves or applies a snapshot that the service did not make for that index";
    STALE_SNAPSHOT: Latent of ["N4", "N8"], suggests ["N4", "N8"], follows Actor,
        "a server applies a snapshot that is older than its last applied entry";
    APPLIED_AFTER_RESTART: Latent of ["C2", "N3"], suggests ["N3", "C2", "P2"], follows Actor,
        "a restarted server applies entries that it cannot know to be committed";
    OTHER_HISTORY_KEPT: Latent of ["N5", "N7"], suggests ["N5", "N7", "A2", "A1"], follows Actor,
        "a follower claims entries that conflict with its snapshot";
    SNAPSHOT_IGNORED: Limit, suggests ["N8", "N4", "C4", "S2"], follows Entry,
        "a server does not apply a snapshot that it has acknowledged", family NOT_APPLIED;
    SNAPSHOT_LOST: Latent of ["N2", "P1"] + unsaved, proves ["N2", "P1"], follows Actor,
        "a server saves its state without its snapshot",
        hint "pass the present snapshot to each `save`, also after a restart";
    OLDER_SNAPSHOT_TAKEN: Latent of ["N1", "N9"], suggests ["N9", "N1", "N2"], follows Actor,
        "a server replaces its snapshot by an older one";
    SNAPSHOT_WENT_BACK: Latent of ["N4", "N9"], suggests ["N4", "N9", "N2"], follows Actor,
        "a server that has received a snapshot replaces its own by an older one";
    SNAPSHOT_TERM: Latent of ["N1", "N7"], suggests ["N7", "N1", "E6"], follows Actor,
        "a server with a snapshot sends a wrong term for an entry, or votes for an older log";
    SNAPSHOT_CONTENT: Latent of ["N1", "N2"], proves ["N1", "N2"], follows Actor,
        "a leader sends a snapshot with the index of another one";
    SNAPSHOT_SENT_AGAIN: Limit + own_limit (amount), suggests ["N6"], follows Traffic,
        "a leader sends a snapshot that no follower needs",
        hint "after the reply to a snapshot, continue with the entry after it";
    LOG_TOO_LARGE: Limit + own_limit (amount), suggests ["N10", "N1", "C4"], follows Actor,
        "the saved state stays large in a cluster with snapshots";
}

impl Observations {
    /// Checks N2, N4 and N9 when `server` saves a different snapshot than before.
    pub(crate) fn check_saved_snapshot(&mut self, server: usize, snapshot: &[u8]) -> Check {
        let index = self.snapshots.indexes_of(snapshot).next();
        let known = &mut self.servers[server];
        let before = known.saved;
        known.saved.snapshot_bytes = snapshot.len();
        known.saved.snapshot_index = index.unwrap_or_default();
        if snapshot.is_empty() {
            return Err(Violation::new(
                Breach::SNAPSHOT_LOST,
                format!("server {server} to save its snapshot again with each new state"),
                format!("it saved an empty one, and had {} bytes", before.snapshot_bytes),
            )
            .by(Act::Snapshot(server)));
        }
        let Some(index) = index.filter(|index| *index < before.snapshot_index) else {
            return Ok(());
        };
        let (breach, act) = match known.snapshot_sent_max() {
            0 => (Breach::OLDER_SNAPSHOT_TAKEN, Act::Now(server)),
            _ => (Breach::SNAPSHOT_WENT_BACK, Act::Snapshot(server)),
        };
        Err(Violation::new(
            breach,
            format!("server {server} to keep its snapshot up to index {}", before.snapshot_index),
            format!("it saved one up to index {index} in its place"),
        )
        .by(act))
    }

    /// Checks N1 and N7 when leader `server` sends a snapshot.
    pub(crate) fn check_sent_snapshot(&self, server: usize, args: &SnapshotArgs<'_>) -> Check {
        let EntryId { index, term } = args.last;

        if self.coverage.is_whole()
            && let Some(known) = self.committed.entry_at(index)
            && known.term != term
        {
            return Err(Violation::new(
                Breach::SNAPSHOT_TERM,
                format!("a snapshot up to {known}"),
                format!("leader {server} sent it with term {term}"),
            ));
        }
        // A submission may send additional data or compress it. Then this cannot be checked.
        let Some(data) = self.whole_data(server, args) else { return Ok(()) };
        if self.coverage.may_hide_blank_entries() {
            return Ok(());
        }
        let mut made_for = self.snapshots.indexes_of(data).peekable();
        let Some(other) = made_for.peek().copied() else { return Ok(()) };
        if made_for.any(|known| known == index) {
            return Ok(());
        }
        Err(Violation::new(
            Breach::SNAPSHOT_CONTENT,
            format!("the service's snapshot up to index {other} to be sent with this index"),
            format!(
                "leader {server} sent its {} bytes as the snapshot up to index {index}",
                data.len()
            ),
        ))
    }

    /// Checks N7 and P2 when `server` names `sent` as an entry of its log. If the entry has term 0,
    /// the server has lost the term of the entry or of its snapshot.
    #[inline]
    pub(crate) fn check_term_known(&self, server: usize, sent: EntryId) -> Check {
        if sent.term > 0 || sent.index == 0 {
            return Ok(());
        }
        let has_snapshot = self.servers[server].saved.snapshot_bytes > 0;
        let Some(known) = self.committed.entry_at(sent.index) else {
            return self.check_not_appended_before_terms(server, sent.index, has_snapshot);
        };
        Err(Violation::new(
            if has_snapshot { Breach::SNAPSHOT_TERM } else { Breach::ENTRY_TERM_LOST },
            format!("server {server} to send {known} with that term"),
            "it sent that index with term 0",
        ))
    }
}
