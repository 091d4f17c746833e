//! *Abridged* reports have the points and the findings, but no runs. A command holds one for each
//! student, and fetches the runs only of those whose files it writes.

use std::mem;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use super::file::Head;
use super::report::Report;
use super::reports::Logged;
use crate::error::GradeError;
use crate::run::report::{PictureLink, RunReport};

/// Where the runs of a test of an abridged report are.
#[derive(Clone, Debug)]
pub(super) struct Origin {
    store: Arc<Store>,
    /// The index of the test among those of the store.
    place: usize,
    /// The text to put in front of the paths of its pictures.
    pub(super) pictures: String,
}

#[derive(Debug)]
enum Store {
    /// The runs of each test.
    Memory(Vec<Vec<RunReport>>),
    Log {
        folder: PathBuf,
        fingerprint: String,
    },
}

/// The results in the folder of one student.
pub(crate) struct Abridged {
    /// The head of the log, without the planned runs.
    pub(crate) head: Head,
    pub(crate) report: Report,
}

impl Abridged {
    pub(crate) fn read(folder: &Path) -> Result<Self, GradeError> {
        let logged = Logged::read(folder)?;
        let (head, mut report) = logged.score()?;
        let runs = report.take_runs();
        let head = Head { planned: Vec::new(), report: Some(report.without_runs()), ..head };
        // In format 1, the runs are not in the log, so its fingerprint says nothing about them.
        report.set_origin(if head.is_scored {
            Store::Memory(runs)
        } else {
            Store::Log { folder: folder.to_owned(), fingerprint: logged.fingerprint() }
        });
        Ok(Abridged { head, report })
    }
}

impl Report {
    /// Abridges a report that no log can restore, because it has details of the grading itself.
    pub(crate) fn abridged(mut self) -> Self {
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
    pub(super) fn renew_findings(&mut self) -> Result<(), GradeError> {
        self.findings = Some(self.with_runs()?.findings());
        Ok(())
    }

    /// Keeps the findings, and returns the runs of each test.
    fn take_runs(&mut self) -> Vec<Vec<RunReport>> {
        self.findings = Some(self.findings());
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
                let (_, mut report) = logged.score()?;
                Ok(report.tests_mut().map(|test| mem::take(&mut test.runs)).collect())
            }
        }
    }
}
