//! The staging folder in which a student is graded. The student's old results stay valid until the
//! command commits.

use std::path::PathBuf;

use super::ledger::Transaction;
use super::{Abridged, FILE, Head, Status, read};
use crate::error::GradeError;
use crate::students::intake::shown;
use crate::support::files::{names_in, remove};

pub(crate) struct Workplace {
    pub(crate) folder: PathBuf,
    /// Why the student's earlier runs are no longer valid. `None` if they are, or if there are
    /// none.
    pub(crate) change: Option<Change>,
    /// Whether the student has earlier results, which a failure of the machine must not replace.
    pub(crate) has_results: bool,
}

/// The reasons why earlier results do not count any more.
pub(crate) struct Change {
    /// A sentence that describes how the sources changed, if they did.
    pub(crate) upload: Option<String>,
    /// The names of the settings that changed, such as `the lab` or `the secret`.
    pub(crate) settings: Vec<String>,
}

impl Workplace {
    /// Prepares the folder in which the student `name` is graded under `head`. The folder starts
    /// with the runs that are still valid: those of an interrupted command, or else the committed
    /// ones.
    pub(crate) fn new(ledger: &Transaction, name: &str, head: &Head) -> Result<Self, GradeError> {
        let own = ledger.folder().join(name);
        let folder = ledger.staged(name);
        if !own.join(FILE).exists() && (own.is_file() || !names_in(&own).is_empty()) {
            let why = format!("`{}` is in the way of results, and has none", own.display());
            return Err(GradeError::usage(why, "the same command with another --out"));
        }
        let old_head = || Abridged::read(&own, ledger.cache()).map(|it| it.head);
        let old = own.join(FILE).exists().then(|| old_head().unwrap_or_default());
        let status = old.as_ref().and_then(|old| old.report.as_ref()).map(|report| report.status);
        let is_empty = status.is_some_and(|it| it.is_absent() || it == Status::NotGraded);
        let old = if is_empty { None } else { old };
        let has_same_runs = |other: &Head| other.has_same_runs(head);
        if !read(&folder, drop).is_ok_and(|staged| has_same_runs(&staged)) {
            remove(&folder)?;
            if old.as_ref().is_some_and(has_same_runs) {
                ledger.copy(&own, &folder)?;
            }
        }
        let has_results = old.is_some();
        let change = old.filter(|old| !has_same_runs(old)).map(|old| Change::between(&old, head));
        Ok(Workplace { folder, change, has_results })
    }
}

impl Change {
    fn between(old: &Head, new: &Head) -> Self {
        let path = |head: &Head| Some(shown(&head.report.as_ref()?.upload()?.path));
        let upload = (old.sources != new.sources).then(|| match (path(old), path(new)) {
            (Some(old), Some(new)) if old != new => format!("`{new}` takes the place of `{old}`"),
            (Some(_), None) => "the roster gives the upload to another student".to_owned(),
            _ => "the sources have changed".to_owned(),
        });
        let changed =
            new.settings.iter().filter(|(what, value)| old.settings.get(*what) != Some(value));
        let mut settings: Vec<String> = changed.map(|(what, _)| what.clone()).collect();
        if old.settings.is_empty() || old.framework_version != new.framework_version {
            settings = vec!["the lab".to_owned()];
        } else if old.platform != new.platform {
            settings.push("the machine".to_owned());
        }
        Change { upload, settings }
    }
}
