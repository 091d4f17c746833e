//! The submissions that contain much of the reference solution. Only the instructor may know this,
//! so it is stored next to the students' folders and not in them.

use std::collections::BTreeMap;
use std::path::Path;

use serde::{Deserialize, Serialize};

use super::stored;
use crate::error::GradeError;
use crate::results::Report;

#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct Similarities {
    /// The remark about each submission that has one, by the hash of its sources.
    remarks: BTreeMap<String, String>,
}

impl Similarities {
    pub(crate) fn read(path: &Path) -> Result<Self, GradeError> {
        Ok(stored::read(path)?.unwrap_or_default())
    }

    /// The file for these reports. `None` if none of them has a remark.
    pub(crate) fn bytes_of<'a>(reports: impl Iterator<Item = &'a Report>) -> Option<Vec<u8>> {
        let remark = |report: &Report| report.sources.clone().zip(report.similarity.clone());
        let remarks: BTreeMap<_, _> = reports.filter_map(remark).collect();
        (!remarks.is_empty()).then(|| stored::bytes(&Similarities { remarks }))
    }

    /// Gives each report its remark.
    pub(crate) fn mark(&self, reports: &mut [Report]) {
        for report in reports.iter_mut().filter(|report| report.similarity.is_none()) {
            report.similarity =
                report.sources.as_ref().and_then(|it| self.remarks.get(it)).cloned();
        }
    }
}
