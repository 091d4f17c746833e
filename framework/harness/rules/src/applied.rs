//! Records and checks what each server applies.

use std::sync::Arc;

use labgob::Value;
use parking_lot::Mutex;
use serde::Serialize;
use smallvec::SmallVec;

use crate::{Act, Breach, Check, ServerIncarnation, Violation, shown};

/// The bytes of a command.
pub type Command = Arc<[u8]>;

/// The state machine of the harness's service, for all servers. It records which server applied
/// which command.
///
/// The record survives crashes, because a restarted server must apply the same commands again.
pub struct AppliedLog(Mutex<Records>);

/// The log and each server's progress. All servers apply the same commands in the same order, so
/// there is one log, and each server has applied a prefix of it.
struct Records {
    /// The commands from index 1, each with the server that applied it first.
    log: Vec<(Command, usize)>,
    servers: Vec<Progress>,
    /// The indexes that a scripted leader has committed. Such a leader applies nothing itself.
    scripted: Vec<u64>,
}

#[derive(Clone, Copy, Default)]
struct Progress {
    /// The number of the server's current or last incarnation.
    incarnation: u32,
    /// The last index that it applied in that incarnation.
    last_applied: u64,
    /// The last index that it has applied in any incarnation. A snapshot resets it, as in MIT's tests.
    reached: u64,
    /// If the last apply message was an old snapshot, the index that the service had reached before
    /// it.
    went_back_from: Option<u64>,
}

/// The state of one index of the log.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Committed {
    /// The servers that have applied it.
    pub servers: SmallVec<usize, 8>,
    /// Its command; `None` if no server has applied it.
    pub command: Option<Command>,
}

/// The content of the service's snapshots: all commands.
#[derive(Serialize)]
struct Content<'a> {
    last_included_index: u64,
    /// The commands from index 1.
    commands: Vec<&'a [u8]>,
}

impl AppliedLog {
    /// Makes a record in which no server has applied anything yet.
    #[doc(hidden)]
    pub fn new(servers: usize) -> Self {
        let servers = vec![Progress::default(); servers];
        Self(Mutex::new(Records { log: Vec::new(), servers, scripted: Vec::new() }))
    }

    /// Records that a new incarnation begins, with its saved snapshot if it has one. Fails if the
    /// service did not make this snapshot. Apply messages of earlier incarnations are ignored from
    /// now on, because under the real clock the service of a crashed server may still record one.
    #[doc(hidden)]
    pub fn begin_incarnation(&self, who: ServerIncarnation, snapshot: &[u8]) -> Check {
        {
            let progress = &mut self.0.lock().servers[who.server];
            progress.incarnation = who.incarnation;
            progress.last_applied = 0;
            progress.went_back_from = None;
        }
        if snapshot.is_empty() { Ok(()) } else { self.ingest(who, None, snapshot) }
    }

    /// Records that incarnation `who` applies a command. Fails if the index is not the next one, or
    /// if a server has applied another command there.
    #[doc(hidden)]
    pub fn record(&self, who: ServerIncarnation, index: u64, command: Vec<u8>) -> Check {
        let server = who.server;
        let mut records = self.0.lock();
        let Progress { incarnation, last_applied: last, went_back_from, .. } =
            records.servers[server];
        if incarnation != who.incarnation {
            return Ok(());
        }
        if index != last + 1 {
            let has_lost = went_back_from.is_some_and(|from| from + 1 == index);
            return Err(Violation::new(
                if has_lost { Breach::COMMANDS_LOST_TO_SNAPSHOT } else { Breach::OUT_OF_ORDER },
                format!("index {} from server {server}, after index {last}", last + 1),
                format!("it applied index {index}, {}", shown(&command)),
            )
            .by(Act::Now(server)));
        }
        match records.at(index) {
            None => records.log.push((command.into(), server)),
            Some((known, _)) if **known == *command => {}
            Some((known, _)) if records.scripted.contains(&index) => {
                return Err(Violation::new(
                    Breach::OTHER_THAN_SCRIPTED,
                    format!("{} at index {index}, which the scripted leaders commit", shown(known)),
                    format!("server {server} applied {} there", shown(&command)),
                )
                .at_index(index)
                .by(Act::Now(server)));
            }
            Some((known, other)) => {
                return Err(Violation::new(
                    Breach::DIFFERENT_COMMANDS,
                    format!("{} at index {index}, as server {other} applied it", shown(known)),
                    format!("server {server} applied {} there", shown(&command)),
                )
                .at_index(index)
                .by(Act::Now(server)));
            }
        }
        let progress = &mut records.servers[server];
        progress.last_applied = index;
        progress.went_back_from = None;
        progress.reached = progress.reached.max(index);
        Ok(())
    }

    /// Records that a scripted `leader` commits the next command. A server that applies this index
    /// must apply the same command.
    #[doc(hidden)]
    pub fn commit_scripted(&self, leader: usize, command: Command) {
        let Records { log, scripted, .. } = &mut *self.0.lock();
        log.push((command, leader));
        scripted.push(log.len() as u64);
    }

    /// Records that incarnation `who` applies a snapshot, which replaces the commands of its
    /// service. Fails if the service did not make this snapshot for `index`.
    #[doc(hidden)]
    pub fn install(&self, who: ServerIncarnation, index: u64, data: &[u8]) -> Check {
        self.last_applied_in(who).map_or(Ok(()), |_| self.ingest(who, Some(index), data))
    }

    /// Checks N4 before `install`: the snapshot must not end before the last applied index.
    #[doc(hidden)]
    pub fn check_not_stale(&self, who: ServerIncarnation, index: u64) -> Check {
        let Some(last) = self.last_applied_in(who).filter(|last| index < *last) else {
            return Ok(());
        };
        Err(Violation::new(
            Breach::STALE_SNAPSHOT,
            format!("server {} to go on after index {last}", who.server),
            format!("it applied a snapshot that ends at index {index}"),
        )
        .by(Act::Now(who.server)))
    }

    /// Restores the service from a snapshot, which the service must have made. `index` is the
    /// snapshot's last index, if that is known.
    fn ingest(&self, who: ServerIncarnation, index: Option<u64>, data: &[u8]) -> Check {
        let made_for = self.index_of(data);
        if let Some(end) = made_for.filter(|end| index.is_none_or(|index| index == *end)) {
            let progress = &mut self.0.lock().servers[who.server];
            if progress.incarnation == who.incarnation {
                let is_old = index.is_some() && end < progress.last_applied;
                progress.went_back_from = is_old.then_some(progress.last_applied);
                progress.last_applied = end;
                progress.reached = end;
            }
            return Ok(());
        }
        let seen = match (made_for, index) {
            (Some(end), Some(index)) => {
                format!("it applied the snapshot for index {end} as one for index {index}")
            }
            _ => format!("its {} bytes do not match any state of the service", data.len()),
        };
        let verb = if index.is_some() { "apply" } else { "save" };
        let expected =
            format!("server {} to {verb} a snapshot exactly as the service made it", who.server);
        Err(Violation::new(Breach::WRONG_SNAPSHOT, expected, seen).by(Act::Now(who.server)))
    }

    /// The last index of this snapshot, if the service made it from applied commands.
    #[doc(hidden)]
    pub fn index_of(&self, data: &[u8]) -> Option<u64> {
        let (_, index) = Value::new(data).fields()?.next()?;
        let index = index.as_u64().filter(|index| *index <= self.max_index())?;
        (self.snapshot(index) == data).then_some(index)
    }

    /// The snapshot of a service that has applied everything up to `index`.
    pub fn snapshot(&self, index: u64) -> Vec<u8> {
        let records = self.0.lock();
        let log = records.log.iter().take(index as usize);
        let commands: Vec<_> = log.map(|(command, _)| &**command).collect();
        labgob::to_bytes(&Content { last_included_index: commands.len() as u64, commands })
            .expect("numbers and bytes can be encoded")
    }

    /// The servers that have applied `index`, even if they are down or disconnected.
    pub fn committed(&self, index: u64) -> Committed {
        let records = self.0.lock();
        let has_it = |server: &usize| index <= records.servers[*server].reached;
        let servers: SmallVec<_, _> = (0..records.servers.len()).filter(has_it).collect();
        let command = if servers.is_empty() { None } else { records.at(index) };
        Committed { command: command.map(|(command, _)| command.clone()), servers }
    }

    /// The last index that `server` applied in its current or last incarnation.
    pub fn last_applied(&self, server: usize) -> u64 {
        self.0.lock().servers[server].last_applied
    }

    /// The last index that was applied in this incarnation; `None` if a later one has begun.
    #[doc(hidden)]
    pub fn last_applied_in(&self, who: ServerIncarnation) -> Option<u64> {
        let progress = &self.0.lock().servers[who.server];
        (progress.incarnation == who.incarnation).then_some(progress.last_applied)
    }

    /// The number of no-op entries that were applied before `index`.
    pub fn blanks_before(&self, index: u64) -> u64 {
        let records = self.0.lock();
        let before = records.log.iter().take(index.saturating_sub(1) as usize);
        before.filter(|(command, _)| command.is_empty()).count() as u64
    }

    /// The last applied index that is not a no-op, and the server that applied it first.
    pub fn last_command(&self) -> Option<(u64, usize)> {
        let records = self.0.lock();
        let place = records.log.iter().rposition(|(command, _)| !command.is_empty())?;
        Some((place as u64 + 1, records.log[place].1))
    }

    /// The highest index that any server has applied.
    pub fn max_index(&self) -> u64 {
        self.0.lock().log.len() as u64
    }
}

impl Records {
    /// The command at `index`, and the server that applied it first.
    fn at(&self, index: u64) -> Option<&(Command, usize)> {
        self.log.get(usize::try_from(index.checked_sub(1)?).ok()?)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const FIRST: ServerIncarnation = ServerIncarnation { server: 0, incarnation: 1 };
    const SECOND: ServerIncarnation = ServerIncarnation { server: 0, incarnation: 2 };

    /// One server, which has applied indexes 1 and 2 in its first incarnation.
    fn two_applied() -> AppliedLog {
        let applied = AppliedLog::new(1);
        applied.begin_incarnation(FIRST, &[]).expect("an empty snapshot means no snapshot");
        for index in 1..=2 {
            applied.record(FIRST, index, vec![7]).expect("in order");
        }
        applied
    }

    #[test]
    fn a_delivery_of_an_earlier_incarnation_is_ignored() {
        let applied = two_applied();
        applied.begin_incarnation(SECOND, &[]).expect("an empty snapshot means no snapshot");
        applied.record(FIRST, 3, vec![7]).expect("incarnation 1 is over");
        applied.install(FIRST, 2, &applied.snapshot(2)).expect("incarnation 1 is over");
        assert_eq!(
            applied.last_applied_in(SECOND),
            Some(0),
            "incarnation 2 has applied nothing yet"
        );
        assert_eq!(applied.max_index(), 2);
    }

    #[test]
    fn a_server_must_apply_the_entries_after_an_old_snapshot_again() {
        let after_snapshot = |index| {
            let applied = two_applied();
            applied.install(FIRST, 1, &applied.snapshot(1)).expect("the service has made it");
            applied.record(FIRST, index, vec![7]).err().map(|violation| violation.breach)
        };
        let expected = [None, Some(Breach::COMMANDS_LOST_TO_SNAPSHOT), Some(Breach::OUT_OF_ORDER)];
        assert_eq!([2, 3, 4].map(after_snapshot), expected);
    }

    #[test]
    fn commands_of_an_earlier_incarnation_still_count() {
        let applied = two_applied();
        applied.begin_incarnation(SECOND, &[]).expect("an empty snapshot means no snapshot");
        assert_eq!(applied.committed(2).servers[..], [0]);
    }

    #[test]
    fn only_snapshots_of_applied_commands_are_accepted() {
        let applied = two_applied();
        let further = two_applied();
        further.record(FIRST, 3, vec![7]).expect("in order");
        let own = applied.snapshot(2);
        let beyond = further.snapshot(3);
        assert_eq!(applied.index_of(&own), Some(2));
        assert_eq!(applied.index_of(&own[..own.len() - 1]), None, "its end is missing");
        assert_eq!(applied.index_of(&beyond), None, "nobody has applied index 3");
        applied.install(FIRST, 2, &own).expect("it was made for index 2");
        for (index, data) in [(3, &own), (3, &beyond)] {
            let wrong = applied.install(FIRST, index, data).expect_err("the snapshot is wrong");
            assert_eq!(wrong.breach, Breach::WRONG_SNAPSHOT);
        }
    }

    #[test]
    fn a_scripted_leader_is_not_said_to_have_applied_anything() {
        let applied = two_applied();
        applied.commit_scripted(1, [8].into());
        let wrong = applied.record(FIRST, 3, vec![9]).expect_err("another command");
        assert_eq!(wrong.breach, Breach::OTHER_THAN_SCRIPTED);
        applied.begin_incarnation(SECOND, &[]).expect("an empty snapshot means no snapshot");
        let wrong = applied.record(SECOND, 1, vec![9]).expect_err("another command");
        assert_eq!(wrong.breach, Breach::DIFFERENT_COMMANDS);
        assert_eq!(wrong.index(), Some(1), "the diagnosis links earlier violations by it");
    }

    #[test]
    fn the_service_continues_after_an_old_snapshot() {
        let applied = two_applied();
        assert_eq!(applied.check_not_stale(FIRST, 2), Ok(()));
        assert!(applied.check_not_stale(FIRST, 1).is_err(), "index 2 is applied");
        applied.install(FIRST, 1, &applied.snapshot(1)).expect("it was made for index 1");
        applied.record(FIRST, 3, vec![7]).expect_err("the service has lost index 2");
        applied.record(FIRST, 2, vec![7]).expect("it follows the snapshot");
    }

    #[test]
    fn a_gap_within_an_incarnation_is_named() {
        let applied = two_applied();
        applied.begin_incarnation(SECOND, &[]).expect("an empty snapshot means no snapshot");
        let gap = applied.record(SECOND, 3, vec![7]).expect_err("incarnation 2 begins at index 1");
        assert_eq!(gap.breach, Breach::OUT_OF_ORDER);
    }
}
