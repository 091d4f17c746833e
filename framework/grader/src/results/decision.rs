//! The decision of an instructor about one student.

use std::fmt;

use serde::{Serialize, Serializer};

use crate::students::intake::shown;
use crate::support::digest::short_digest;

/// An instructor's overrides for one student. The field names are those of the JSON results.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub(crate) struct Decision {
    pub(crate) grade: Option<Ruling>,
    /// The file name of the upload to grade, if the instructor chose one.
    pub(crate) attempt: Option<String>,
    pub(crate) days_late: Option<u32>,
    #[serde(rename = "dropped")]
    pub(crate) is_dropped: bool,
    /// The reasons, separated by `; `. The reports for students never show them.
    pub(crate) reason: String,
    /// A message for the student. It decides nothing.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(crate) comment: String,
}

/// The ways to overrule the grade that the runs and the late policy give.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Ruling {
    Points(f64),
    Adjustment(f64),
    Excused,
}

/// Identifies the grade that a decision applies to: one student at one deadline.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Subject {
    /// The name of the student's results folder.
    pub(crate) name: String,
    /// A deadline of a term. Empty for the folder's own grade.
    pub(crate) deadline: String,
}

impl Decision {
    /// The reasons in the rows that the grader adds itself. The grader withdraws only decisions
    /// that have one of these reasons.
    pub(crate) const ENTERED: &str = "entered on the learning platform";
    pub(crate) const NAMED: &str = "attempt named in a command";

    pub(crate) fn is_empty(&self) -> bool {
        self.grade.is_none()
            && self.attempt.is_none()
            && self.days_late.is_none()
            && !self.is_dropped
    }

    pub(crate) fn is_excused(&self) -> bool {
        self.grade == Some(Ruling::Excused)
    }

    /// Whether the grade no longer depends on the runs.
    pub(crate) fn is_fixed(&self) -> bool {
        matches!(self.grade, Some(Ruling::Points(_) | Ruling::Excused))
    }

    /// Whether the days late in the roster no longer matter.
    pub(crate) fn settles_lateness(&self) -> bool {
        self.days_late.is_some() || self.is_fixed() || self.is_dropped
    }

    /// Changes if the instructor edits the days late, or confirms them with another reason.
    pub(crate) fn lateness_digest(&self) -> String {
        short_digest([format!("{:?}", self.days_late).as_str(), &self.reason])
    }

    /// Whether both decisions set the grade, the attempt, or the days late.
    pub(super) fn overlaps(&self, other: &Decision) -> bool {
        (self.grade.is_some() && other.grade.is_some())
            || (self.attempt.is_some() && other.attempt.is_some())
            || (self.days_late.is_some() && other.days_late.is_some())
    }

    /// Combines two decisions. Where they overlap, `later` wins, except that a later adjustment is
    /// added to earlier points or to an earlier adjustment.
    pub(super) fn and(mut self, later: &Decision) -> Self {
        self.grade = match (self.grade, later.grade) {
            (Some(Ruling::Points(points)), Some(Ruling::Adjustment(more))) => {
                Some(Ruling::Points((points + more).max(0.0)))
            }
            (Some(Ruling::Adjustment(points)), Some(Ruling::Adjustment(more))) => {
                Some(Ruling::Adjustment(points + more))
            }
            (earlier, later) => later.or(earlier),
        };
        self.attempt = later.attempt.clone().or(self.attempt);
        self.days_late = later.days_late.or(self.days_late);
        self.is_dropped |= later.is_dropped;
        self.add_comment(&later.comment);
        self.with_reason(&later.reason)
    }

    pub(super) fn add_comment(&mut self, comment: &str) {
        if !self.comment.is_empty() && !comment.is_empty() {
            self.comment.push('\n');
        }
        self.comment.push_str(comment);
    }

    pub(crate) fn has_reason(&self, reason: &str) -> bool {
        self.reason.split("; ").any(|it| it == reason)
    }

    pub(crate) fn with_reason(self, reason: &str) -> Self {
        let others = self.without_reason(reason);
        let all = [&others.reason, reason].into_iter().filter(|it| !it.is_empty());
        Decision { reason: all.collect::<Vec<_>>().join("; "), ..others }
    }

    pub(crate) fn without_reason(self, reason: &str) -> Self {
        let others = self.reason.split("; ").filter(|it| *it != reason);
        Decision { reason: others.collect::<Vec<_>>().join("; "), ..self }
    }

    /// Serialises the decision for a file in the student's folder, so with an empty reason.
    pub(super) fn serialize_for_student<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        Decision { reason: String::new(), ..self.clone() }.serialize(to)
    }

    /// The decision with its reason, for the instructor.
    pub(crate) fn explained(&self) -> String {
        if self.reason.is_empty() {
            self.to_string()
        } else {
            format!("{self} ({})", shown(&self.reason))
        }
    }
}

impl fmt::Display for Decision {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.is_empty() {
            return f.write_str("none");
        }
        let grade = self.grade.map(|grade| match grade {
            Ruling::Points(points) => format!("points set to {points}"),
            Ruling::Adjustment(points) => format!("points adjusted by {points:+}"),
            Ruling::Excused => "excused".to_owned(),
        });
        let all = [
            grade,
            self.attempt.as_ref().map(|file| format!("attempt `{}`", shown(file))),
            self.days_late.map(|days| format!("days late set to {days}")),
            self.is_dropped.then(|| "dropped".to_owned()),
        ];
        f.write_str(&all.into_iter().flatten().collect::<Vec<_>>().join(", "))
    }
}
