//! A student: what stays the same when a file, a download or a deadline changes.

use serde::{Deserialize, Serialize};

use crate::lab::points::{LatePenalty, LatePolicy};
use crate::students::intake::Upload;

/// The owner of a folder of results. Its field names are those of the JSON results.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Student {
    /// The ID in the roster. `None` if no roster has one.
    pub(crate) id: Option<String>,
    /// The name in the roster.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) name: Option<String>,
    /// The days late according to the roster, if it states them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) days_late: Option<u32>,
    /// The exact lateness, if the learning platform has measured it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) seconds_late: Option<u64>,
    /// The time in the name of the upload.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) handed_in: Option<String>,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) is_draft: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) dated: Option<DatedCode>,
    /// `None` if the student has sent nothing. The members of a group have the same upload.
    pub(crate) upload: Option<Upload>,
}

/// The time of an upload in an export, and a hash of the sources that first came with that time.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct DatedCode {
    pub(crate) time: String,
    pub(crate) code: String,
}

impl Student {
    /// `None` if nothing says how late the upload is.
    pub(crate) fn penalty(&self, policy: &LatePolicy) -> Option<LatePenalty> {
        let days = match (self.seconds_late, self.days_late) {
            (Some(seconds), _) => policy.days(seconds),
            (None, Some(days)) => days,
            (None, None) => policy.days(policy.seconds_late(self.handed_in.as_ref()?)?),
        };
        Some(LatePenalty::new(days, &policy.percent_off))
    }
}
