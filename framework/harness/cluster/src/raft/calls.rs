//! Calls `start` and `snapshot` on a single Raft, checks its answers, and makes commands.

use lab_messages::{EntryId, INDEX_LIMIT};
use lab_rules::applied::Command;
use lab_rules::{Act, Breach, Check, Observations, shown};
use labapi::{Started, State};
use rand::RngExt;
use rand::distr::Alphanumeric;

use super::cluster::Cluster;
use crate::core::events::ServerEvent;

impl Cluster {
    /// Gives `command` to `start` of `server`. `None` if the server is down, or answers that it
    /// does not lead.
    pub fn start(&self, server: usize, command: &Command) -> Option<Started> {
        let bytes = command.to_vec();
        let incarnation = self.incarnation(server)?;
        self.checkers().judge(server, |known| known.starting(server, command));
        let asked = self.checkers().incarnation_and_term(server);
        let proposals = &self.shared.kind.proposals;
        proposals.lock().begin(command);
        let answer = incarnation.ask("start", move |raft| raft.start(bytes))?;
        proposals.lock().end(command, answer.as_ref().ok().map(|started| started.index));
        let Ok(started) = answer else {
            self.checkers().judge(server, |known| known.start_refused(server, command));
            return None;
        };
        let Started { index, term } = started;
        if !(1..INDEX_LIMIT).contains(&index) {
            let is_killed = self.checkers().look_up(|known| known.is_killed(server));
            let when = if is_killed { " after `kill`" } else { "" };
            self.fail_by(
                Act::Now(server),
                Breach::WRONG_INDEX,
                format!(
                    "server {server} to refuse the command, or to return its index; the first is 1"
                ),
                format!("its `start` claimed to lead{when}, and said index {index}"),
            );
        }
        self.check_term_possible(server, term);
        self.emit(server, || ServerEvent::Accepts(started));
        self.state_returned(asked, State { term, is_leader: true });
        let place = EntryId { index, term };
        self.checkers().judge(server, |known| known.check_place(server, place, command));
        Some(started)
    }

    /// Checks that `start` has accepted a `command` that `server` applies. Scripted leaders make
    /// up commands of their own.
    pub(super) fn check_proposed(&self, server: usize, index: u64, command: &[u8]) -> Check {
        if self.referee().with_findings(|findings| findings.setup.is_scripted) {
            return Ok(());
        }
        let check = self.shared.kind.proposals.lock().check_applied(server, index, command);
        check.map_err(|violation| violation.at_index(index).by(Act::Now(server)))
    }

    /// Gives `count` random commands to `server`, and does not wait for them.
    pub fn start_many(&self, server: usize, count: u64) {
        for _ in 0..count {
            self.start(server, &self.random_command());
        }
    }

    /// Gives a random command to every server, and returns the servers that accepted.
    pub fn start_everywhere(&self) -> Vec<usize> {
        let accepts = |server: &usize| self.start(*server, &self.random_command()).is_some();
        self.all().filter(accepts).collect()
    }

    /// Gives `command` to the leader `server`, and returns its index. The command's position among
    /// the commands of the log must be one of `numbers`. Only no-op entries may move it to a later
    /// index.
    pub fn start_at(&self, server: usize, command: &Command, numbers: &[u64]) -> u64 {
        let Some(Started { index, term }) = self.start(server, command) else {
            self.fail(
                Breach::LEADER_REFUSED,
                format!("leader {server} to accept command {}", shown(command)),
                "its `start` said that it does not lead",
            );
        };
        let applied = self.applied().blanks_before(index);
        let indexes: Vec<u64> = numbers.iter().map(|number| number + applied).collect();
        // Each term may have brought a no-op entry that nobody has applied yet.
        let has_blanks = self.checkers().look_up(Observations::has_blank_entries);
        let unapplied = if has_blanks { term.saturating_sub(applied) } else { 0 };
        if !indexes.iter().any(|first| (*first..=first + unapplied).contains(&index)) {
            self.fail_by(
                Act::Now(server),
                Breach::WRONG_INDEX,
                format!("leader {server} to put {} at one of {indexes:?}", shown(command)),
                format!("its `start` said index {index}"),
            );
        }
        index
    }

    /// Tells the Raft of `server` that the service has a snapshot up to `index`.
    pub fn snapshot(&self, server: usize, index: u64) {
        let data = self.applied().snapshot(index);
        if let Some(incarnation) = self.incarnation(server) {
            self.emit(server, || ServerEvent::SnapshotsAgain(index));
            self.checkers().snapshot_made(server, index, &data);
            incarnation.ask("snapshot", move |raft| raft.snapshot(index, data));
        }
    }

    /// A random command that is almost certainly unique. It is short because servers save their
    /// logs with every entry, so each of its bytes is compared thousands of times.
    pub fn random_command(&self) -> Command {
        command(format!("{:x}", self.random(0..1_u64 << 48)))
    }

    /// A random command of this length.
    pub fn random_text(&self, bytes: usize) -> Command {
        self.with_random(|random| {
            let text: Vec<u8> = random.sample_iter(Alphanumeric).take(bytes).collect();
            text.into()
        })
    }
}

/// The command with this text.
pub fn command(content: impl ToString) -> Command {
    content.to_string().into_bytes().into()
}
