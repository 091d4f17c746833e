//! Collects the findings of a trial, and ends the trial at a violation that fails its test. The runner
//! decides the verdict.

use std::sync::Arc;
use std::time::Duration;

use lab_messages::{Members, Parties};
use lab_record::Overload;
use lab_report::{FaultKind, Note};
use lab_rules::{Breach, Checkers, Violation};
use labrpc_host::{Cause, Stage};
use labrt_host::{Clock, RunReport, clock, now};
use parking_lot::Mutex;

use super::attempts::Attempts;
use super::events::{Event, Observer};
use super::findings::{Findings, ServerStatus};
use super::overload::OverloadMeter;
use super::settings::{Criteria, OnMinor, Trial};

/// Collects the data for the verdict. The run and its caller share it.
pub struct Referee {
    findings: Mutex<Findings>,
    pub(crate) directory: Arc<Parties>,
    checkers: Mutex<Vec<(Arc<Members>, Checkers)>>,
    pub(crate) overload: Arc<Mutex<OverloadMeter>>,
    pub(crate) attempts: Arc<Mutex<Attempts>>,
    pub(crate) observer: Option<Arc<dyn Observer>>,
    pub(crate) criteria: Criteria,
    on_minor: OnMinor,
}

impl Referee {
    /// A referee for `trial`.
    pub fn new(trial: &Trial, criteria: Criteria, observer: Option<Arc<dyn Observer>>) -> Self {
        let mut findings = Findings::default();
        findings.steps.omissions = trial.omissions.clone();
        findings.dimensions.choices = trial.choices.clone();
        Self {
            findings: Mutex::new(findings),
            directory: Arc::default(),
            checkers: Mutex::default(),
            overload: Arc::default(),
            attempts: Arc::default(),
            observer,
            criteria,
            on_minor: trial.on_minor,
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
            self.with_findings(|findings| {
                findings.has_missed = violation.breach == Breach::NOT_REACHED
            });
            self.fail_if_deferred();
        }
        labrt_host::fail(self.found(violation.at(now())))
    }

    /// Classifies the `violation` of a follower that has not applied an entry. In a trial that
    /// tries the next command, `catches_up` submits one, and returns whether the follower then
    /// applies the entry. If it does, the violation is marked as mere lag.
    pub(crate) fn classify_lag(
        &self,
        violation: Violation,
        catches_up: impl Fn() -> bool,
    ) -> Violation {
        self.with_findings(|findings| findings.may_be_lag = true);
        if self.on_minor == OnMinor::TryNextCommand && catches_up() {
            violation.while_idle()
        } else {
            violation
        }
    }

    /// Ends the run with the deferred minor violation, if there is one.
    pub fn fail_if_deferred(&self) {
        if let Some(violation) = self.with_findings(|findings| findings.deferred.clone()) {
            self.with_findings(|findings| {
                findings.warnings.retain(|it| it.breach != violation.breach)
            });
            labrt_host::fail(self.found(violation));
        }
    }

    /// Defers a minor violation that fails the test until the end of the run, if that is possible.
    /// Returns whether the run can go on.
    fn defer(&self, violation: &Violation) -> bool {
        // Overload can excuse a missed limit only at the moment when it is missed.
        let may_be_excused = !violation.breach.is_safety() && clock() == Some(Clock::Real);
        let can_wait = violation.minor_kind().is_some() && !may_be_excused;
        let defers = self.criteria.has_minor_failures && self.on_minor != OnMinor::Stop;
        self.with_findings(|findings| {
            // With scripted peers, each later failure would be minor too.
            let goes_on = can_wait && defers && !findings.setup.is_scripted;
            if goes_on {
                findings.deferred.get_or_insert_with(|| violation.clone().at(now()));
            }
            goes_on
        })
    }

    /// Whether the run has already recorded a violation of this kind, and has continued after it.
    pub fn has_seen(&self, breach: Breach) -> bool {
        self.with_findings(|findings| findings.warnings.iter().any(|known| known.breach == breach))
    }

    /// Handles a violation that a checker has found. If the test does not fail for it, it is a
    /// warning. Unlike [`Referee::fail`], this returns, because observers must not unwind.
    pub(crate) fn report(&self, violation: Violation) {
        if self.with_findings(|findings| findings.violation.is_some())
            || self.criteria.ignores(violation.breach)
        {
            return;
        }
        if (self.criteria.fails_for)(violation.breach) && !self.defer(&violation) {
            return labrt_host::stop(self.found(violation.at(now())));
        }
        if !self.has_seen(violation.breach) {
            // Only the end of the run shows whether a missing save is worth a warning.
            if !violation.breach.is_missing_save {
                self.emit(|| Event::Warning(violation.clone()));
            }
            self.with_findings(|findings| findings.warnings.push(violation.at(now())));
        }
    }

    /// Handles a violation that the scenario has found. It fails the test, unless it is a mere cost
    /// that this test does not target.
    pub(crate) fn charge(&self, violation: Violation) {
        if self.criteria.ignores(violation.breach) {
            return;
        }
        if !self.tolerates(violation.breach) && !self.defer(&violation) {
            self.fail(violation);
        }
        self.report(violation);
    }

    pub(crate) fn tolerates(&self, breach: Breach) -> bool {
        breach.is_cost && !(self.criteria.fails_for)(breach)
    }

    /// Records the violation that ends the run, with the servers' state, and returns its text.
    fn found(&self, violation: Violation) -> String {
        let suspect = if violation.breach.is_safety() {
            self.with_findings(|findings| findings.setup.suspect)
        } else {
            None
        };
        let mut violation = violation.suspecting(suspect);
        if let Some(client) = violation.waiting_client() {
            let attempts = self.attempts.lock().describe(client);
            violation.seen.extend(attempts.iter().map(|line| format!("\n{line}")));
        }
        let text = violation.to_string();
        self.overload.lock().breach(violation.limit);
        self.look_at_servers();
        self.emit(|| Event::Failure(violation.clone()));
        self.with_findings(|findings| {
            findings.violation.get_or_insert(violation);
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
        let fault = match stage {
            Stage::DuplicateDispatched => FaultKind::Duplicate,
            Stage::ReplyDropped(Cause::Duplicate) => return,
            Stage::RequestDropped(_) | Stage::ReplyDropped(_) => FaultKind::MessageLoss,
            _ => return,
        };
        self.with_findings(|findings| findings.faults.insert(fault));
    }

    /// Adds a note that is part of every report.
    pub(crate) fn remark(&self, remark: String) {
        self.with_findings(|findings| findings.remarks.push(Note::remark(remark)));
    }

    /// Reads or changes the findings.
    pub fn with_findings<T>(&self, change: impl FnOnce(&mut Findings) -> T) -> T {
        change(&mut self.findings.lock())
    }

    /// Changes the status of a server. `lane` is its index among all servers of the run. After a
    /// violation has ended the run, the status no longer changes.
    pub(crate) fn update(&self, lane: usize, change: impl FnOnce(&mut ServerStatus)) {
        self.with_findings(|findings| {
            if findings.violation.is_none() {
                change(&mut findings.servers[lane]);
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

    /// Adds the servers of a new group to the findings.
    pub(crate) fn add_group(&self, members: &Arc<Members>, checkers: &Checkers) {
        self.with_findings(|findings| {
            findings.servers.resize(members.offset + members.len(), ServerStatus::default());
            findings.groups.push(members.clone());
        });
        self.emit(|| Event::Group(members.clone()));
        self.checkers.lock().push((members.clone(), checkers.clone()));
    }

    /// Returns the final findings of a run that is over. Call it only once.
    pub fn finish(&self) -> Findings {
        self.look_at_servers();
        let mut findings = self.findings.lock().clone();
        // Take the checkers out to break a reference cycle: they refer to the referee.
        for (_, checkers) in std::mem::take(&mut *self.checkers.lock()) {
            findings.has_lost_state |= checkers.has_lost_state();
            findings.frequent_latent.extend(checkers.frequent_latent());
            checkers.look_up(|known| {
                findings.remarks.extend(known.coverage.gaps());
                findings.has_snapshots |= known.has_snapshots();
                if known.has_restarts() {
                    findings.faults.insert(FaultKind::Restart);
                }
            });
        }
        let numbering = self.directory.numbering();
        if numbering.is_zero_based() && !numbering.is_guess() {
            let text = "your messages count entries from 0, and this report counts from 1";
            findings.remarks.push(Note::remark(text));
        }
        // Saving matters only if servers restart, so the tests before part 2C do not warn about it.
        if !findings.has_restarts() {
            findings.warnings.retain(|warning| !warning.breach.is_missing_save);
        }
        findings
    }
}
