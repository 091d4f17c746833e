//! The learning platforms. Each is one file that implements [`LearningPlatform`].

mod arithmetic;
mod blackboard;
mod brightspace;
mod canvas;
mod gradescope;
mod interface;
mod moodle;
mod own;
#[cfg(test)]
mod tests;

use serde::{Deserialize, Serialize};

pub(crate) use arithmetic::{AboveMaximum, Arithmetic};
pub(crate) use interface::{
    Class, Enrolment, Entered, FeedbackFile, GradeColumn, ImportForm, Label, Lateness,
    LatestUpload, Layout, LearningPlatform, Recipient, Style,
};

/// The name of a learning platform in stored results.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Lms {
    /// The instructor or the student has named the file, and the roster is the instructor's own.
    #[default]
    None,
    Canvas,
    Moodle,
    Blackboard,
    Brightspace,
    Gradescope,
}

impl Lms {
    /// The platforms in the order in which names and tables are tried. Canvas is last, because its
    /// names are the least distinctive.
    pub(crate) const ALL: [Lms; 5] =
        [Lms::Moodle, Lms::Brightspace, Lms::Blackboard, Lms::Gradescope, Lms::Canvas];

    pub(crate) fn platform(self) -> &'static dyn LearningPlatform {
        match self {
            Lms::None => &own::Own,
            Lms::Canvas => &canvas::Canvas,
            Lms::Moodle => &moodle::Moodle,
            Lms::Blackboard => &blackboard::Blackboard,
            Lms::Brightspace => &brightspace::Brightspace,
            Lms::Gradescope => &gradescope::Gradescope,
        }
    }
}
