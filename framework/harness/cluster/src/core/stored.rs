//! Checks that the clients' history is linearizable, and that the servers' saved state stays small.

use std::time::Duration;

use lab_history::{Budget, Conclusion, check};
use lab_rules::{Breach, ONE_ORDER, Violation, counted, wrong_read};
use labapi::Persister;

use super::group::{Group, GroupKind};
use super::state_size::{Measure, StateSize};
use super::world::World;

/// The saved Raft state may be this many times as large as the size that causes a snapshot.
const LOG_FACTOR_MAX: usize = 8;

impl World {
    /// Fails the test unless the clients' history is linearizable: a single map that does one
    /// operation at a time must be able to give all the answers.
    ///
    /// If the search runs out of its budget, the test is inconclusive. The classic battery counts
    /// that as a pass.
    pub fn check_linearizable(&self) {
        let history = self.history();
        let violation = match check(history.operations(), Budget::default()).0 {
            Conclusion::Linearizable => return,
            Conclusion::NotLinearizable(evidence) => {
                let violation = wrong_read(history.operations(), &evidence);
                self.referee().with_findings(|findings| findings.evidence = Some(evidence));
                violation
            }
            Conclusion::GaveUp(gave_up) => Violation::new(Breach::NOT_DECIDED, ONE_ORDER, gave_up),
        };
        self.referee.fail(violation);
    }

    /// Ends the run because a client still waits. If the test itself holds back a message of that
    /// client, the submission is not to blame, and the run counts as having missed its
    /// precondition.
    pub(crate) fn fail_for_wait(&self, hangs: Violation) -> ! {
        let held = self.network().held();
        let mut callers = held.iter().filter_map(|it| self.directory.party(it.caller()).client());
        if let Some(client) = callers.find(|client| hangs.waiting_client() == Some(*client)) {
            self.not_reached(format!("its next step, while it held a message of client {client}"));
        }
        self.referee.fail(hangs)
    }
}

impl<K: GroupKind> Group<K> {
    /// Checks that no server has saved more than `most` bytes of Raft state. The servers get some
    /// time to shrink it, because they can only remove entries that they have applied.
    pub fn check_raft_state_bytes(&self, most: usize, breach: Breach, expected: &str) {
        self.check_size(StateSize::whole, most, breach, expected);
    }

    pub(crate) fn check_size(&self, measure: Measure, most: usize, breach: Breach, expected: &str) {
        const SETTLED_AFTER: Duration = Duration::from_secs(3);
        let largest = || self.largest_saved(measure);
        if !self.referee.has_seen(breach)
            && !self.wait_until(SETTLED_AFTER, 20, || largest().0.bytes <= most)
        {
            let (size, server) = largest();
            let seen = format!("server {server} has saved {size}");
            self.report(Violation::new(breach, expected, seen).within(SETTLED_AFTER));
        }
    }

    /// Checks that the saved logs are small, given that servers make snapshots above
    /// `snapshot_above` bytes.
    pub fn check_log_bytes(&self, snapshot_above: usize) {
        // Count the run as one with snapshots even if none was made, because a missing snapshot
        // also falls under the snapshot rules.
        self.referee.with_findings(|findings| findings.has_snapshots = true);
        let most = LOG_FACTOR_MAX * snapshot_above;
        let expected = format!(
            "at most {most} bytes of log, with snapshots above {}",
            counted(snapshot_above, "byte", "bytes")
        );
        self.check_raft_state_bytes(most, Breach::LOG_NOT_TRIMMED, &expected);
    }

    /// Checks that no server has saved a snapshot.
    pub fn check_no_snapshot(&self) {
        let expected = "no snapshot, since the servers were told to make none";
        self.check_snapshots(0, Breach::UNWANTED_SNAPSHOT, expected);
    }

    /// Checks that no saved snapshot has more than `most` bytes. `holding` describes its contents.
    pub fn check_snapshot_bytes(&self, most: usize, holding: &str) {
        let expected = format!("a snapshot of at most {most} bytes, which holds {holding}");
        self.check_snapshots(most, Breach::SNAPSHOT_TOO_LARGE, &expected);
    }

    fn check_snapshots(&self, bytes_max: usize, breach: Breach, expected: &str) {
        let (bytes, server) = self.saved_bytes_max(Persister::snapshot_bytes);
        if bytes_max < bytes {
            let seen = format!("server {server} has saved one of {bytes} bytes");
            self.check(Err(Violation::new(breach, expected, seen)));
        }
    }
}
