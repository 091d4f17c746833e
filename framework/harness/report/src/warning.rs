//! The warnings of runs that passed, as a terminal shows them.

use std::collections::BTreeSet;

use crate::failure::Failure;
use crate::note::Note;

/// Keeps the first of the `notes` for each kind of warning, with its run. It leaves out a violation
/// that one of the `failures` already reports.
pub fn distinct_warnings<Run>(
    notes: impl IntoIterator<Item = (Run, Note)>,
    failures: &[&Failure],
) -> Vec<(Run, Note)> {
    let mut known: BTreeSet<String> =
        failures.iter().filter_map(|it| it.violation().map(str::to_owned)).collect();
    let is_new = |(_, note): &(Run, Note)| note.is_warning() && known.insert(note.subject());
    notes.into_iter().filter(is_new).collect()
}

impl Note {
    /// Whether it is about a likely bug.
    pub fn is_warning(&self) -> bool {
        matches!(self, Self::Warning { .. } | Self::Runtime { .. })
    }

    /// A text that is the same for all warnings of one kind.
    pub fn subject(&self) -> String {
        self.violation().map_or_else(|| self.gist(), str::to_owned)
    }

    /// The name of its violation. A run can be told to fail for that, and then has a trail.
    pub fn violation(&self) -> Option<&str> {
        match self {
            Self::Warning { violation, .. } => violation.as_deref(),
            _ => None,
        }
    }

    /// The lines of a warning. `failure` is from the same run, if that was told to fail for it.
    /// Otherwise the lines name `replay`, the command for the run that passed.
    pub fn warning_lines(&self, failure: Option<&Failure>, replay: &str) -> String {
        let mut text = format!("warning: {}\n", self.as_warning().unwrap_or_else(|| self.gist()));
        if let Some(excerpt) = failure.and_then(|it| it.code.first()) {
            let function = excerpt.function.as_ref().map(|it| format!(", in `{it}`"));
            text += &format!("look at {}{}\n", excerpt.place, function.unwrap_or_default());
        }
        text + &format!("replay  {}\n", failure.map_or(replay, |it| &it.replay))
    }
}
