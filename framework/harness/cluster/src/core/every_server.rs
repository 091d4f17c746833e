//! Checks that each single server still works after faults. A majority hides a server whose timer,
//! leader's threads or applier has stopped, so these checks leave the others no way to step in.
//!
//! They restart no server, because that would repair it. They read no message, so they suit every
//! design, with or without PreVote. All servers must be voters.

use std::time::Duration;

use lab_rules::{Act, Breach, Violation, seconds, servers};
use labrt_host::now;

use super::group::{Group, GroupKind, Senders};

/// The time limit for a request, and for an election. A server may first wait for an earlier call,
/// which takes up to 7 s.
const LIMIT: Duration = Duration::from_secs(20);

impl<K: GroupKind> Group<K> {
    /// Returns an empty set, which collects the senders from now on. A tap on the network cannot be
    /// removed, so all calls share one.
    fn watch_senders(&self) -> &Senders {
        let senders = self.shared.senders.get_or_init(|| {
            let senders = Senders::default();
            let seen = senders.clone();
            self.watch(move |message| {
                if let (Some(caller), Some(_)) = (message.caller(), message.called()) {
                    seen.lock().insert(caller);
                }
            });
            senders
        });
        senders.lock().clear();
        senders
    }

    /// Cuts all servers off from each other, and leaves them so. Each that runs must then send a
    /// request: a leader its heartbeats, and any other server a request for votes or pre-votes.
    pub fn check_timers_run(&self) {
        if self.len() == 1 || self.referee().has_seen(Breach::TIMER_STOPPED) {
            return;
        }
        self.divide(&Vec::from_iter(self.everyone().chunks(1)));
        let senders = self.watch_senders();
        let cut = seconds(now());
        let is_silent = |it: &usize| self.is_serving(*it) && !senders.lock().contains(it);
        let silent = || self.all().find(is_silent);
        self.wait_until(LIMIT, 50, || silent().is_none());
        if let Some(server) = silent() {
            let violation = Violation::new(
                Breach::TIMER_STOPPED,
                format!("server {server}, cut off at {cut}, to ask for votes or send heartbeats"),
                format!("it has sent no request for {}", seconds(LIMIT)),
            );
            self.report(violation.within(LIMIT).by(Act::Nothing(server)));
        }
    }

    /// Makes each server the leader in turn, and then connects all servers. `commit` gets the
    /// connected majority, and must return when that has committed a new entry. All servers must
    /// be up.
    ///
    /// Each majority shares one server with the previous one. Only that server has the last entry,
    /// so no other can win. In a cluster of even size, two majorities share two servers, so this
    /// does nothing there.
    pub fn lead_in_turn(&self, mut commit: impl FnMut(&[usize])) {
        let count = self.len();
        if count < 3 || count.is_multiple_of(2) {
            return;
        }
        let size = self.quorum().size();
        for turn in 0..=count {
            let heir = turn * (size - 1) % count;
            let mut majority: Vec<_> = (heir..heir + size).map(|server| server % count).collect();
            majority.sort_unstable();
            let mut minority = self.everyone();
            minority.retain(|server| !majority.contains(server));
            let phase = format!("only {} are connected", servers(&majority));
            self.describe_phase(&self.with_label(&phase));
            self.divide(&minority.chunks(1).chain([&majority[..]]).collect::<Vec<_>>());
            if turn > 0 {
                self.check_heir_wins(heir, &majority);
            }
            commit(&majority);
        }
        self.connect_all();
    }

    fn check_heir_wins(&self, heir: usize, majority: &[usize]) {
        let senders = self.watch_senders();
        if self.wait_until(LIMIT, 50, || self.leader_now(&[heir]).is_some()) {
            return;
        }
        let has_asked = senders.lock().contains(&heir);
        let violation = Violation::new(
            if has_asked { Breach::NO_LEADER } else { Breach::ONLY_CANDIDATE_SILENT },
            format!(
                "server {heir} to be elected in under {}: of {}, only it has all committed entries",
                seconds(LIMIT),
                servers(majority)
            ),
            if has_asked { "it does not claim to lead" } else { "it has sent no request" },
        )
        .within(LIMIT);
        self.fail_with(if has_asked { violation } else { violation.by(Act::Nothing(heir)) });
    }
}
