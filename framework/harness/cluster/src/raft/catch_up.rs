//! Makes a leader send a snapshot.

use lab_messages::{Field, Fields, Kind};

use super::cluster::Cluster;
use super::wiretap::{RecordedMessage, Wiretap};

impl Cluster {
    /// Disconnects the follower `away` until its leader has removed the entries that it misses, and
    /// lets it catch up. Returns the last index that all servers have applied.
    ///
    /// The follower misses `lag` entries in the first attempt. A leader may keep some entries that
    /// its snapshot covers, so later attempts miss more.
    pub fn catch_up_by_snapshot(&self, wiretap: &Wiretap, away: usize, lag: u64) -> u64 {
        let before = snapshots_to(wiretap, away).len();
        for missed in [lag, 100, 400] {
            self.disconnect(away);
            self.agree(self.len() - 1);
            let leader = self.leader_among(&self.all_but(away));
            for _ in 0..missed {
                self.start_many(leader, 1);
                self.sleep_ms(3);
            }
            self.agree(self.len() - 1);
            self.connect(away);
            let index = self.agree(self.len());
            if before < snapshots_to(wiretap, away).len() {
                return index;
            }
        }
        self.not_reached("an InstallSnapshot to a follower that has missed 400 entries")
    }

    /// Like [`catch_up_by_snapshot`](Self::catch_up_by_snapshot). Also returns whether scripted peers
    /// can send other snapshots in the same form.
    ///
    /// They cannot if snapshots come in pieces, or if an additional field depends on the snapshot,
    /// such as a checksum. Comparing with a second snapshot reveals such a field.
    pub fn sample_snapshots(&self, wiretap: &Wiretap, away: usize, lag: u64) -> (u64, bool) {
        let mut index = self.catch_up_by_snapshot(wiretap, away, lag);
        if snapshots_to(wiretap, away).iter().any(RecordedMessage::has_extras) {
            index = self.catch_up_by_snapshot(wiretap, away, lag);
        }
        let sent = snapshots_to(wiretap, away);
        let is_plain_copy = |request: &RecordedMessage| {
            let data = request.value(Field::Data).and_then(|data| data.as_bytes());
            let made_for = data.and_then(|data| self.applied().index_of(data));
            made_for.is_some()
                && made_for == request.number(Field::LastIncludedIndex)
                && Fields::parse(&request.bytes).has_extras_of(&Fields::parse(&sent[0].bytes))
        };
        (index, sent.iter().all(is_plain_copy))
    }
}

fn snapshots_to(wiretap: &Wiretap, server: usize) -> Vec<RecordedMessage> {
    wiretap.requests(|it| it.kind == Kind::InstallSnapshot && it.to == server)
}
