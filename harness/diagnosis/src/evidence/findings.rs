//! The weakest clues: the situation of a rule has come up for a server of the trail. Without one, the
//! run has not tested that rule, and it is no guess.

use lab_messages::Party;
use lab_record::places::line_of;
use lab_rules::seconds;
use lab_trace::{Action, Call};
use labapi::SaveChange;
use labrt_host::FindingKind;

use super::scene::{Scene, Strength};

impl Scene<'_> {
    pub(super) fn note_circumstances(&mut self) {
        let mut servers = self.involved.clone();
        if self.notes.has_clients || servers.is_empty() {
            // The state of a service can come from any server.
            servers = self.notes.groups.iter().flat_map(|it| self.servers(it.group)).collect();
        }
        for server in servers {
            self.note_past_of(server);
        }
        let is_lost = |call: &&Call| {
            call.from.client().is_some() && !call.is_copy() && call.delivered.is_none()
        };
        let matters = |call: &&Call| self.involved.is_empty() || self.involved.contains(&call.from);
        if let Some(call) = self.calls().filter(is_lost).rfind(matters) {
            let reason = format!(
                "the request of {} at {} got no reply",
                self.name(call.from),
                seconds(call.sent)
            );
            self.clue(
                &["V4", "V5", "V6", "D2", "D3", "K3", "K7", "G1"],
                Strength::Circumstance,
                &reason,
            );
        }
    }

    fn note_past_of(&mut self, server: Party) {
        let name = self.name(server);
        let note = |scene: &mut Self, rules: &[&'static str], what: &str, at| {
            scene.clue(rules, Strength::Circumstance, &format!("{name} {what} at {}", seconds(at)));
        };
        let snapshot =
            self.deeds(server).rfind(|it| it.action == Action::Saves(SaveChange::Snapshot));
        if let Some(at) = self.last_restart(server) {
            note(self, &["P1", "P2", "P3"], "restarted", at);
            if snapshot.is_some() {
                note(self, &["N2", "N3", "K8", "M9"], "restarted", at);
            }
        }
        if let Some(snapshot) = snapshot {
            note(
                self,
                &["N1", "N2", "N7", "N9", "N10", "K8", "M9"],
                "saved a new snapshot",
                snapshot.at,
            );
        }
        let installed = self
            .calls()
            .rfind(|call| call.to == server && call.rpc.is_snapshot() && call.reply.is_some());
        if let Some(call) = installed {
            note(self, &["N4", "N5", "N8"], "got a snapshot that was sent", call.sent);
        }
    }

    /// Adds what the runtime has noticed. It can explain any missed limit.
    pub(super) fn note_findings(&mut self) {
        for finding in self.findings {
            let machine = finding.machine.as_deref().unwrap_or("the test");
            let mut servers = self.notes.groups.iter().flat_map(|it| self.servers(it.group));
            let party = servers.find(|it| self.name(*it) == machine).unwrap_or(Party::Test);
            match finding.kind {
                FindingKind::ForgottenNotify { waits_at, changed_at, since } => {
                    let [Some(waits), Some(changed)] = [waits_at, changed_at].map(line_of) else {
                        continue;
                    };
                    let words = format!(
                        "at {}, {machine} made the condition of the wait at {waits} true, and notified nobody",
                        seconds(since)
                    );
                    let rules: &[_] =
                        if self.notes.has_clients { &["S2", "K2"] } else { &["S2", "C4"] };
                    self.clue(&rules[..1], Strength::Decisive, &words);
                    self.clue(&rules[1..], Strength::Strong, &words);
                    self.tell(party, since, words, Some(changed));
                }
                FindingKind::WaitUnderLock { operation, waits_at, locked_at } => {
                    let [Some(waits), Some(locked)] = [waits_at, locked_at].map(line_of) else {
                        continue;
                    };
                    let verb = operation.verb();
                    let words = format!(
                        "a thread of {machine} {verb} while it holds the lock taken at {locked}"
                    );
                    self.clue(&["L4"], Strength::Strong, &words);
                    self.clue(&["M10", "M13"], Strength::Sign, &words);
                    self.tell_timeless(party, words, Some(waits));
                }
                FindingKind::ForeignCall { .. } => {}
            }
        }
    }
}
