//! Gets the picture (the timeline) of a failed run, by repeating the run with recording on.
//!
//! The submission controls the process of that run. So the process returns only data. The grader
//! checks the data, limits its size, and renders the page or the text itself.

use std::io;
use std::path::Path;

use lab_picture::Picture;
use lab_record::{ClockKind, Order, Record, RunSummary, Variables};

use super::report::RunReport;
use super::runner::{Purpose, Runner, order};
use crate::run::plan::hash_text;
use crate::run::verdict::harness_failure;

#[derive(Debug, thiserror::Error)]
pub(crate) enum NoPicture {
    #[error("no test has failed")]
    Passed,
    #[error("a run under the real clock cannot be repeated")]
    RealClock,
    #[error("its process ended before the run was over")]
    Died,
    #[error(
        "the same seed took other steps when the run was repeated; does the code use a clock or a \
         thread of std, a static, a file or an address? `cargo test` names the likely line"
    )]
    Diverged,
    #[error("the record of its process has no valid picture: {0}")]
    Unreadable(#[from] lab_picture::NoPicture),
    #[error("no process could be started: {0}")]
    NoProcess(#[from] io::Error),
}

impl Runner {
    /// Repeats the run of `report`, for its picture.
    pub(crate) fn picture(&self, battery: &Path, report: &RunReport) -> Result<Picture, NoPicture> {
        self.explain(battery, &mut report.clone(), |_| None)
    }

    /// Like `picture`, but also gives a brief failure its trail. `read` returns a file of the submission.
    pub(crate) fn explain(
        &self,
        battery: &Path,
        report: &mut RunReport,
        read: impl Fn(&str) -> Option<String>,
    ) -> Result<Picture, NoPicture> {
        if report.clock == ClockKind::Real {
            return Err(NoPicture::RealClock);
        }

        let mut order = order(&report.run(), Purpose::Verdict);
        order.picture = true;
        order.fails_on.clone_from(&self.fails_on);
        let summary = self.repeat(battery, report, &order)?;
        if report.failure().is_brief {
            report.replace_failure(harness_failure(&report.run(), &summary));
            report.quote(read);
        }
        let mut picture = Picture::parse(&summary.picture.ok_or(NoPicture::Died)?)?;
        picture.set_failure(Some(report.failure().into_owned()));
        Ok(picture)
    }

    /// Repeats the run of `report`, for its watched variables. `None` if that fails.
    pub(crate) fn variables_of(&self, battery: &Path, report: &RunReport) -> Option<Variables> {
        let mut order = order(&report.run(), Purpose::Verdict);
        order.variables = true;
        self.repeat(battery, report, &order).ok()?.variables
    }

    fn repeat(
        &self,
        battery: &Path,
        report: &RunReport,
        order: &Order,
    ) -> Result<RunSummary, NoPicture> {
        let Some(hash) = &report.event_hash else { return Err(NoPicture::Died) };
        let ended = self.run(battery, order)?;
        let summary = Record::parse(&ended.record, order).map_err(|_| NoPicture::Died)?.summary;
        if summary.event_hash.map(hash_text).as_ref() != Some(hash) {
            return Err(NoPicture::Diverged);
        }
        Ok(summary)
    }
}
