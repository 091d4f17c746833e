//! Collects the results of a run: the first violation, the figures, and the last known state of
//! each server. `runner/trial.rs` decides the verdict.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use lab_history::Evidence;
use lab_messages::{GroupIndex, Members, Parties};
use lab_record::evidence::{Shards, Standing};
use lab_record::{FaultKind, Figures, Note, Overload};
use lab_rules::{Breach, Checkers, ShownState, Violation, VoterHistory};
use labrpc_host::{Cause, Stage};
use labrt_host::{Clock, RunReport, clock, now};
use parking_lot::Mutex;

use super::attempts::Attempts;
use super::dimension::Drawn;
use super::events::{Event, Observer};
use super::overload::OverloadMeter;
use super::shard_notes::ShardNotes;
use super::steps::Steps;

/// Collects the data for the verdict. The run and its caller share it.
pub struct Referee {
    notes: Mutex<Notes>,
    pub(crate) directory: Arc<Parties>,
    checkers: Mutex<Vec<(Arc<Members>, Checkers)>>,
    pub(crate) overload: Arc<Mutex<OverloadMeter>>,
    pub(crate) attempts: Arc<Mutex<Attempts>>,
    pub(crate) observer: Option<Arc<dyn Observer>>,
    /// Whether the test fails if a checker finds this violation.
    fails_for: Box<dyn Fn(Breach) -> bool + Send + Sync>,
}

/// The facts that every run keeps for its verdict, even without an observer.
#[derive(Clone, Default)]
pub struct Notes {
    /// The violation that has ended the run.
    pub violation: Option<Violation>,
    /// Whether the run continues after a minor violation, so that the violation cannot hide later
    /// harm.
    pub defers_minor: bool,
    /// The first minor violation. It fails the run at its end, unless harm does so first.
    pub deferred: Option<Violation>,
    /// Whether the run has missed the precondition of its test.
    pub has_missed: bool,
    /// The rule that this scenario tests by stalling threads. Messages cannot show a violation of it.
    /// So the report names it as the first alternative to the rule that the messages show.
    pub suspect: Option<&'static str>,
    /// The cost of a run that has passed.
    pub figures: Figures,
    /// A description of the test's setup for the failure report, such as which servers are
    /// scripted.
    pub stage: Option<String>,
    /// All groups, in the order in which they were added.
    pub groups: Vec<Arc<Members>>,
    /// The servers of all groups, one group after the other.
    pub servers: Vec<ServerStatus>,
    /// The violations that did not fail this test, each kind once.
    pub warnings: Vec<Violation>,
    /// Other notes that the report shows, whatever the verdict is.
    pub remarks: Vec<Note>,
    /// The drawn steps of a randomized test.
    pub steps: Steps,
    /// The drawn sizes, rates and durations.
    pub dimensions: Drawn,
    /// Whether the scenario gives each wait a limit of its own, instead of the limits of a test.
    pub(crate) has_own_limits: bool,
    /// Whether the test may exceed its overall time limit, as long as each of its rounds ends in
    /// time.
    #[doc(hidden)]
    pub limits_each_round: bool,
    /// Whether the run has failed because a follower has not applied an entry. That follower may
    /// merely lag until the next command.
    #[doc(hidden)]
    pub may_be_lag: bool,
    /// Whether this trial submits another command, to see if a lagging follower catches up. That
    /// would hide the cause of the failure, so only an extra trial does it.
    #[doc(hidden)]
    pub tries_next_command: bool,
    /// Whether the scenario has stalled any threads.
    pub(crate) has_stalls: bool,
    /// Whether the lab has ended the stalls, because a call seemed to hang.
    pub(crate) has_ended_stalls: bool,
    /// Whether the run ignores limits on counts and sizes, because the virtual clock has judged them.
    #[doc(hidden)]
    pub ignores_amounts: bool,
    /// Whether the submission is known not to save its state yet.
    pub(crate) ignores_missing_saves: bool,
    /// Whether the scenario has made a client.
    pub has_clients: bool,
    /// Whether the test scripts the peers of the only real server, which therefore never leads.
    pub is_scripted: bool,
    /// Whether any server has saved a snapshot.
    pub has_snapshots: bool,
    /// Whether any server has restarted.
    pub has_restarts: bool,
    /// Whether a request or a reply has not arrived.
    pub has_lost_messages: bool,
    /// Whether the network has delivered a request again.
    pub has_duplicates: bool,
    /// Whether a server has restarted without state that it should have saved.
    pub has_lost_state: bool,
    /// The latent violations that a group has survived many times.
    pub frequent_hazards: Vec<Breach>,
    /// The evidence that the clients' history is not linearizable.
    pub evidence: Option<Evidence>,
    /// The owners of the shards and their answers, if the service is sharded.
    pub shard_notes: Option<ShardNotes>,
    /// The history of each group whose voters can change.
    pub voters: BTreeMap<GroupIndex, VoterHistory>,
}

impl Notes {
    /// The kinds of faults that have happened.
    pub fn faults(&self) -> Vec<FaultKind> {
        let all = [
            (FaultKind::Restart, self.has_restarts),
            (FaultKind::MessageLoss, self.has_lost_messages),
            (FaultKind::Duplicate, self.has_duplicates),
        ];
        all.into_iter().filter_map(|(fault, has_happened)| has_happened.then_some(fault)).collect()
    }

    /// The owners of the shards over time, and the path of the shard that the failure is about.
    pub fn shards(&self) -> Option<Shards> {
        Some(self.shard_notes.as_ref()?.shards(self.violation.as_ref(), self.evidence.as_ref()))
    }
}

/// A server at the end of a run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ServerStatus {
    /// The server's role, term and commit index, as its messages and answers show them.
    pub shown: ShownState,
    /// The last index that it applied in this incarnation.
    pub applied: Option<u64>,
    /// Whether it is up and connected.
    pub standing: Standing,
    /// Whether the test has called its `kill`.
    pub is_killed: bool,
}

impl Referee {
    /// `fails_for` says whether a violation fails this test.
    pub fn new(
        fails_for: impl Fn(Breach) -> bool + Send + Sync + 'static,
        observer: Option<Arc<dyn Observer>>,
    ) -> Self {
        let (notes, directory, checkers, overload, attempts) = Default::default();
        Self {
            notes,
            directory,
            checkers,
            overload,
            attempts,
            observer,
            fails_for: Box::new(fails_for),
        }
    }

    /// Makes the event only if the run has an observer. Most runs have none.
    pub(crate) fn emit(&self, event: impl FnOnce() -> Event) {
        if let Some(observer) = &self.observer {
            observer.see(event());
        }
    }

    /// Ends the run with this violation. If there are several, the first one counts.
    pub fn fail(&self, violation: Violation) -> ! {
        // The runner would replace an undecided run by one with another seed, and so lose the
        // deferred violation.
        if [Breach::NOT_REACHED, Breach::NOT_DECIDED].contains(&violation.breach) {
            self.note(|notes| notes.has_missed = violation.breach == Breach::NOT_REACHED);
            self.fail_if_deferred();
        }
        labrt_host::fail(self.found(violation.at(now())))
    }

    /// Classifies the `violation` of a follower that has not applied an entry. In a trial that
    /// tries the next command, `catches_up` submits one, and returns whether the follower then
    /// applies the entry. If it does, the violation is marked as mere lag.
    pub(crate) fn of_lag(&self, violation: Violation, catches_up: impl Fn() -> bool) -> Violation {
        self.note(|notes| notes.may_be_lag = true);
        if self.note(|notes| notes.tries_next_command) && catches_up() {
            violation.while_idle()
        } else {
            violation
        }
    }

    /// Ends the run with the deferred minor violation, if there is one.
    pub fn fail_if_deferred(&self) {
        if let Some(violation) = self.note(|notes| notes.deferred.clone()) {
            self.note(|notes| notes.warnings.retain(|it| it.breach != violation.breach));
            labrt_host::fail(self.found(violation));
        }
    }

    /// Defers a minor violation that fails the test until the end of the run, if that is possible.
    /// Returns whether the run can go on.
    fn defer(&self, violation: &Violation) -> bool {
        // Overload can excuse a missed limit only at the moment when it is missed.
        let may_be_excused = !violation.breach.is_safety() && clock() == Some(Clock::Real);
        let can_wait = violation.minor_kind().is_some() && !may_be_excused;
        self.note(|notes| {
            // With scripted peers, each later failure would be minor too.
            let goes_on = can_wait && notes.defers_minor && !notes.is_scripted;
            if goes_on {
                notes.deferred.get_or_insert_with(|| violation.clone().at(now()));
            }
            goes_on
        })
    }

    /// Whether the run has already recorded a violation of this kind, and has continued after it.
    pub fn has_seen(&self, breach: Breach) -> bool {
        self.note(|notes| notes.warnings.iter().any(|known| known.breach == breach))
    }

    /// Handles a violation that a checker has found. If the test does not fail for it, it is a
    /// warning. Unlike [`Referee::fail`], this returns, because observers must not unwind.
    pub(crate) fn report(&self, violation: Violation) {
        if self.note(|notes| notes.violation.is_some()) || self.ignores(violation.breach) {
            return;
        }
        if (self.fails_for)(violation.breach) && !self.defer(&violation) {
            return labrt_host::stop(self.found(violation.at(now())));
        }
        if !self.has_seen(violation.breach) {
            // Only the end of the run shows whether a missing save is worth a warning.
            if !violation.breach.is_missing_save {
                self.emit(|| Event::Warning(violation.clone()));
            }
            self.note(|notes| notes.warnings.push(violation.at(now())));
        }
    }

    /// Handles a violation that the scenario has found. It fails the test, unless it is a mere cost
    /// that this test does not target.
    pub(crate) fn charge(&self, violation: Violation) {
        if self.ignores(violation.breach) {
            return;
        }
        if !self.tolerates(violation.breach) && !self.defer(&violation) {
            self.fail(violation);
        }
        self.report(violation);
    }

    fn ignores(&self, breach: Breach) -> bool {
        self.note(|notes| {
            breach.is_amount && notes.ignores_amounts
                || breach.is_missing_save && notes.ignores_missing_saves
        })
    }

    pub(crate) fn tolerates(&self, breach: Breach) -> bool {
        breach.is_cost && !(self.fails_for)(breach)
    }

    /// Records the violation that ends the run, with the servers' state, and returns its text.
    fn found(&self, violation: Violation) -> String {
        let suspect =
            if violation.breach.is_safety() { self.note(|notes| notes.suspect) } else { None };
        let mut violation = violation.suspecting(suspect);
        if let Some(client) = violation.waiting_client() {
            let attempts = self.attempts.lock().describe(client);
            violation.seen.extend(attempts.iter().map(|line| format!("\n{line}")));
        }
        let text = violation.to_string();
        self.overload.lock().breach(violation.limit);
        self.look_at_servers();
        self.emit(|| Event::Failure(violation.clone()));
        self.note(|notes| {
            notes.violation.get_or_insert(violation);
        });
        text
    }

    /// Returns a violation if the messages lack the field names of Figure 2. A test that needs
    /// these fields then has no valid result, even if it passed.
    pub fn unreadable(&self) -> Option<Violation> {
        self.checkers.lock().iter().find_map(|(_, checker)| {
            checker.look_up(|observations| observations.coverage.unreadable())
        })
    }

    /// How overloaded the machine was during the run with this report; `None` under the virtual
    /// clock.
    pub fn overload(&self, report: &RunReport, own_cpu: Duration) -> Option<Overload> {
        self.overload.lock().overload(report, own_cpu)
    }

    /// Notes the network fault, if any, that this stage of a message shows: a duplicate or a loss.
    pub(crate) fn see_stage(&self, stage: Stage) {
        match stage {
            Stage::DuplicateDispatched => self.note(|notes| notes.has_duplicates = true),
            Stage::ReplyDropped(Cause::Duplicate) => {}
            Stage::RequestDropped(_) | Stage::ReplyDropped(_) => {
                self.note(|notes| notes.has_lost_messages = true);
            }
            _ => {}
        }
    }

    /// Adds a note that is part of every report.
    pub(crate) fn remark(&self, remark: String) {
        self.note(|notes| notes.remarks.push(Note::remark(remark)));
    }

    /// Reads or changes the notes.
    pub fn note<T>(&self, change: impl FnOnce(&mut Notes) -> T) -> T {
        change(&mut self.notes.lock())
    }

    /// Changes the status of a server. `lane` is its index among all servers of the run. After a
    /// violation has ended the run, the status no longer changes.
    pub(crate) fn update(&self, lane: usize, change: impl FnOnce(&mut ServerStatus)) {
        self.note(|notes| {
            if notes.violation.is_none() {
                change(&mut notes.servers[lane]);
            }
        });
    }

    /// Notes the state that each server shows now.
    fn look_at_servers(&self) {
        for (members, checkers) in &*self.checkers.lock() {
            for server in 0..members.len() {
                let shown = checkers.shown(server);
                let is_killed = checkers.look_up(|known| known.is_killed(server));
                self.update(members.offset + server, |status| {
                    status.shown = shown;
                    status.is_killed = is_killed;
                });
            }
        }
    }

    /// Whether a committed entry of any group contains these bytes.
    pub(crate) fn was_committed(&self, bytes: &[u8]) -> bool {
        self.checkers.lock().iter().any(|(_, it)| it.look_up(|known| known.was_committed(bytes)))
    }

    /// Adds the servers of a new group to the notes.
    pub(crate) fn add_group(&self, members: &Arc<Members>, checkers: &Checkers) {
        self.note(|notes| {
            notes.servers.resize(members.offset + members.len(), ServerStatus::default());
            notes.groups.push(members.clone());
        });
        self.emit(|| Event::Group(members.clone()));
        self.checkers.lock().push((members.clone(), checkers.clone()));
    }

    /// Returns the final notes of a run that is over. Call it only once.
    pub fn notes(&self) -> Notes {
        self.look_at_servers();
        let mut notes = self.notes.lock().clone();
        // Take the checkers out to break a reference cycle: they refer to the referee.
        for (_, checkers) in std::mem::take(&mut *self.checkers.lock()) {
            notes.has_lost_state |= checkers.has_lost_state();
            notes.frequent_hazards.extend(checkers.frequent_hazard());
            checkers.look_up(|known| {
                notes.remarks.extend(known.coverage.gaps());
                notes.has_snapshots |= known.has_snapshots();
                notes.has_restarts |= known.has_restarts();
            });
        }
        let numbering = self.directory.numbering();
        if numbering.is_zero_based() && !numbering.is_guess() {
            let text = "your messages count entries from 0, and this report counts from 1";
            notes.remarks.push(Note::remark(text));
        }
        // Saving matters only if servers restart, so the tests before part 2C do not warn about it.
        if !notes.has_restarts {
            notes.warnings.retain(|warning| !warning.breach.is_missing_save);
        }
        notes
    }
}
