//! The reasons to withhold a grade although all its runs are decided.

use std::fmt;

use serde::{Deserialize, Serialize};

use super::decision::Decision;
use crate::students::intake::shown;
use crate::support::text::number;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Doubt {
    /// There is a late policy, and nothing says how late the upload is.
    DaysUnknown,
    /// The roster has days late for an upload that the download shows as punctual.
    PunctualUpload,
    /// The roster's days late were stated when the student's sources had this hash.
    DaysOfOtherUpload(String),
    /// The days late were decided when the student had other sources. Both fields are hashes.
    DaysDecidedBefore {
        sources: String,
        decision: String,
    },
    /// The roster has other days late than when the student was graded.
    NewDaysLate,
    /// The results are those of an earlier upload, because the latest one could not be graded.
    LaterUpload(String),
    /// A decision names this file, and the results are those of another.
    OtherAttempt(String),
    FarAboveMaximum(f64),
    /// In a term: a deadline's grade is in doubt.
    InDeadline,
}

impl Doubt {
    pub(crate) fn is_about_lateness(&self) -> bool {
        matches!(
            self,
            Doubt::DaysUnknown
                | Doubt::PunctualUpload
                | Doubt::DaysOfOtherUpload(_)
                | Doubt::DaysDecidedBefore { .. }
                | Doubt::NewDaysLate
        )
    }

    pub(super) fn is_settled_by(&self, decision: &Decision) -> bool {
        match self {
            Doubt::DaysDecidedBefore { decision: earlier, .. } => {
                decision.is_fixed()
                    || (decision.settles_lateness() && decision.lateness_digest() != *earlier)
            }
            _ if self.is_about_lateness() => decision.settles_lateness(),
            Doubt::LaterUpload(_) => decision.is_fixed() || decision.attempt.is_some(),
            _ => decision.is_fixed(),
        }
    }
}

impl fmt::Display for Doubt {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Doubt::DaysUnknown => {
                f.write_str("the late policy needs the days late, and the roster lacks them")
            }
            Doubt::PunctualUpload => {
                f.write_str("the roster has days late, but the upload is on time")
            }
            Doubt::DaysOfOtherUpload(_) => {
                f.write_str("the roster is older than the upload, so its days late may be wrong")
            }
            Doubt::DaysDecidedBefore { .. } => {
                f.write_str("the days late were decided for an earlier upload")
            }
            Doubt::NewDaysLate => f.write_str("the roster has other days late than the results"),
            Doubt::LaterUpload(why) => write!(f, "the latest upload is not graded: {why}"),
            Doubt::OtherAttempt(file) => {
                write!(f, "the attempt `{}` is not graded yet", shown(file))
            }
            Doubt::FarAboveMaximum(points) => {
                write!(
                    f,
                    "a decision gives {} points, far above the maximum",
                    shown(&number(*points))
                )
            }
            Doubt::InDeadline => f.write_str("a deadline has no final grade"),
        }
    }
}
