//! *Abridged* reports have the points and the findings, but no runs. A command holds one for each
//! student, and fetches the runs only of those whose files it writes.

use std::mem;
use std::path::Path;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::file::Head;
use super::findings::Findings;
use super::ledger::{Cache, Key};
use super::origin::{Origin, Store};
use super::report::Report;
use super::reports::Logged;
use crate::error::GradeError;
use crate::run::report::{PictureLink, RunReport};

/// The results in the folder of one student.
pub(crate) struct Abridged {
    /// The head of the log, without the planned runs.
    pub(crate) head: Head,
    pub(crate) report: Report,
}

/// An [`Abridged`] in the cache. The fields that a report does not serialize are next to it.
#[derive(Debug, Serialize, Deserialize)]
struct Cached {
    head: Head,
    report: Report,
    findings: Findings,
    is_incomplete: bool,
    is_real_left_out: bool,
    similarity: Option<String>,
    secret: Option<String>,
    sources: Option<String>,
}

impl Abridged {
    pub(crate) fn read(folder: &Path, cache: &Cache) -> Result<Self, GradeError> {
        let logged = Logged::read(folder)?;
        let fingerprint = logged.fingerprint();
        let key = Key { kind: "report", inputs: fingerprint.as_bytes() };
        let cached = match cache.find(&key) {
            Some(cached) => cached,
            None => {
                let (head, report) = logged.score()?;
                // In format 1, the runs are not in the log, so its fingerprint does not cover them.
                if head.is_scored {
                    return Ok(Abridged::new(head, report.abridged()));
                }
                let cached = Cached::new(head, report);
                cache.add(&key, &cached);
                cached
            }
        };
        let mut abridged = cached.unpack();
        abridged.report.set_origin(Store::Log { folder: folder.to_owned(), fingerprint });
        Ok(abridged)
    }

    fn new(head: Head, report: Report) -> Self {
        Abridged { head: Head { report: Some(report.without_runs()), ..head }, report }
    }
}

impl Cached {
    fn new(head: Head, mut report: Report) -> Self {
        let findings = Arc::unwrap_or_clone(report.findings());
        for test in report.tests_mut() {
            test.runs = Vec::new();
            test.minor_loss = 0.0; // only the scoring needs it
        }
        Cached {
            head: Head { planned: Vec::new(), ..head },
            findings,
            is_incomplete: mem::take(&mut report.is_incomplete),
            is_real_left_out: mem::take(&mut report.is_real_left_out),
            similarity: report.similarity.take(),
            secret: report.secret.take(),
            sources: report.sources.take(),
            report,
        }
    }

    fn unpack(self) -> Abridged {
        let mut report = self.report;
        report.findings = Some(Arc::new(self.findings));
        report.is_incomplete = self.is_incomplete;
        report.is_real_left_out = self.is_real_left_out;
        report.similarity = self.similarity;
        report.secret = self.secret;
        report.sources = self.sources;
        Abridged::new(self.head, report)
    }
}

impl Report {
    /// Abridges a report that no log can restore, because it has details of the grading itself.
    pub(crate) fn abridged(mut self) -> Self {
        self.findings = Some(self.findings());
        let runs = self.take_runs();
        self.set_origin(Store::Memory(runs));
        self
    }

    /// A copy of an abridged report that has its runs again.
    pub(crate) fn with_runs(&self) -> Result<Self, GradeError> {
        let mut report = self.clone();
        report.findings = None;
        let mut open: Vec<_> =
            report.tests_mut().filter_map(|it| Some((it.origin.take()?, &mut it.runs))).collect();
        // The tests of a term have a store for each deadline.
        while let Some(store) = open.first().map(|(origin, _)| Arc::clone(&origin.store)) {
            let mut stored = store.runs()?;
            for (origin, runs) in open.extract_if(.., |(it, _)| Arc::ptr_eq(&it.store, &store)) {
                *runs = mem::take(&mut stored[origin.place]);
                for run in runs {
                    if let Some(PictureLink::Page { path, .. }) = &mut run.picture {
                        path.insert_str(0, &origin.pictures);
                    }
                }
            }
        }
        Ok(report)
    }

    /// Gives its findings to a report whose tests come from several abridged ones.
    pub(super) fn renew_findings(&mut self, cache: &Cache) -> Result<(), GradeError> {
        let inputs = self.inputs_of_findings();
        let key = inputs.as_ref().map(|it| Key { kind: "findings", inputs: it.as_bytes() });
        if let Some(findings) = key.as_ref().and_then(|key| cache.find(key)) {
            self.findings = Some(Arc::new(findings));
            return Ok(());
        }
        let findings = self.with_runs()?.findings();
        key.inspect(|key| cache.add(key, &*findings));
        self.findings = Some(findings);
        Ok(())
    }

    /// Its tests with their points, and the fingerprints of their runs. `None` if some have none.
    fn inputs_of_findings(&self) -> Option<String> {
        let mut inputs = String::new();
        for test in self.tests() {
            // A test without runs adds nothing to the findings.
            let Some(Origin { store, place, pictures }) = &test.origin else { continue };
            let Store::Log { fingerprint, .. } = &**store else { return None };
            inputs += &format!("{fingerprint} {place} {pictures:?} {:?}\n", test.score);
        }
        Some(inputs)
    }

    /// Returns the runs of each test.
    fn take_runs(&mut self) -> Vec<Vec<RunReport>> {
        self.tests_mut().map(|test| mem::take(&mut test.runs)).collect()
    }

    fn set_origin(&mut self, store: Store) {
        let store = Arc::new(store);
        for (place, test) in self.tests_mut().enumerate() {
            test.origin =
                Some(Origin { store: Arc::clone(&store), place, pictures: String::new() });
        }
    }
}

impl Store {
    fn runs(&self) -> Result<Vec<Vec<RunReport>>, GradeError> {
        match self {
            Store::Memory(runs) => Ok(runs.clone()),
            Store::Log { folder, fingerprint } => {
                let logged = Logged::read(folder)?;
                if logged.fingerprint() != *fingerprint {
                    let why = "it has changed while the command ran".to_owned();
                    return Err(GradeError::NotRead { path: folder.clone(), why });
                }
                Ok(logged.score()?.1.take_runs())
            }
        }
    }
}
