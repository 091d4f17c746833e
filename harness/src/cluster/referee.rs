//! Collects the results of a run: the first violation, the figures, and the last known state of
//! each server. `runner/one.rs` decides the verdict.

use std::sync::Arc;

use lab_picture::Standing;
use lab_record::Figures;
use labrt_host::now;
use parking_lot::Mutex;

use super::overload::OverloadMeter;
use crate::linearizability::Evidence;
use crate::party::Members;
use crate::rules::{Breach, Checkers, ShownState, Violation};
use crate::trace::{Recorder, Trace};

/// Collects the data for the verdict. The run and its caller share it.
#[derive(Default)]
pub(crate) struct Referee {
    notes: Mutex<Notes>,
    checkers: Mutex<Vec<(Arc<Members>, Checkers)>>,
    pub(crate) overload: Arc<Mutex<OverloadMeter>>,
    recorder: Option<Recorder>,
}

#[derive(Clone, Default)]
pub(crate) struct Notes {
    pub(crate) violation: Option<Violation>,
    /// The rule that this scenario tests by stalling threads. Messages cannot show a breach of it.
    /// So the report names it as the first alternative to the rule that the messages show.
    pub(crate) suspect: Option<&'static str>,
    pub(crate) figures: Figures,
    /// A remark for the reader of a failure, for example that the test plays some of the servers.
    pub(crate) stage: Option<String>,
    pub(crate) groups: Vec<Arc<Members>>,
    /// The servers of all groups, one group after the other.
    pub(crate) servers: Vec<ServerStatus>,
    pub(crate) warnings: Vec<String>,
    /// The reason why no order explains the answers of the clients.
    pub(crate) evidence: Option<Evidence>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct ServerStatus {
    pub(crate) shown: ShownState,
    pub(crate) applied: Option<u64>,
    pub(crate) standing: Standing,
}

impl Referee {
    pub(crate) fn with_recorder(recorder: Option<Recorder>) -> Self {
        Self { recorder, ..Self::default() }
    }

    pub(crate) fn record(&self, tell: impl FnOnce(&Recorder)) {
        if let Some(recorder) = &self.recorder {
            tell(recorder);
        }
    }

    /// Adds an event to the trace, if there is a recorder.
    pub(crate) fn tell(&self, event: impl FnOnce(&mut Trace)) {
        self.record(|recorder| recorder.tell(event));
    }

    /// Ends the run, because a rule is broken. The first violation counts.
    pub(crate) fn fail(&self, violation: Violation) -> ! {
        labrt_host::fail(self.found(violation))
    }

    /// Like [`Referee::fail`], but returns. Observers need this, because they must not unwind.
    pub(crate) fn report(&self, violation: Violation) {
        labrt_host::stop(self.found(violation));
    }

    fn found(&self, violation: Violation) -> String {
        let suspect = self.note(|notes| notes.suspect).filter(|_| violation.breach.is_safety());
        let violation = violation.at(now()).suspecting(suspect);
        let text = violation.to_string();
        self.overload.lock().breach(violation.limit);
        self.look_at_servers();
        self.tell(|trace| trace.broken(&violation));
        self.note(|notes| {
            notes.violation.get_or_insert(violation);
        });
        text
    }

    /// The violation if messages do not have the field names of Figure 2. Then a test that uses
    /// these fields cannot judge, even if it passed.
    pub(crate) fn unreadable(&self) -> Option<Violation> {
        let groups = self.checkers.lock();
        let renamed =
            groups.iter().find_map(|(_, it)| it.look_up(|known| known.coverage.renamed()))?;
        Some(Violation::new(
            Breach::UNREADABLE_MESSAGE,
            "messages with the field names of Figure 2, in snake case, as this test needs",
            format!("no message has those of {renamed}"),
        ))
    }

    /// Adds a note that is part of every report.
    pub(crate) fn warn(&self, warning: String) {
        self.note(|notes| notes.warnings.push(warning));
    }

    pub(crate) fn note<T>(&self, change: impl FnOnce(&mut Notes) -> T) -> T {
        change(&mut self.notes.lock())
    }

    /// Changes the status of the server in this `lane`. It stays as it was when a rule was broken.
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
                self.update(members.offset + server, |status| status.shown = shown);
            }
        }
    }

    /// Whether a committed entry of any group contains these bytes.
    pub(crate) fn was_committed(&self, bytes: &[u8]) -> bool {
        self.checkers.lock().iter().any(|(_, it)| it.look_up(|known| known.was_committed(bytes)))
    }

    /// Adds the servers of a new group to the notes and to the trace.
    pub(crate) fn add_group(&self, members: &Arc<Members>, checkers: &Checkers) {
        self.note(|notes| {
            notes.servers.resize(members.offset + members.len(), ServerStatus::default());
            notes.groups.push(members.clone());
        });
        self.record(|recorder| recorder.add_group(members));
        self.checkers.lock().push((members.clone(), checkers.clone()));
    }

    pub(crate) fn notes(&self) -> Notes {
        self.look_at_servers();
        let mut notes = self.notes.lock().clone();
        // The referee lets go of the checkers, because they refer to it.
        for (_, checkers) in std::mem::take(&mut *self.checkers.lock()) {
            notes.warnings.extend(checkers.look_up(|known| known.coverage.gaps()));
        }
        notes
    }
}
