//! Describes a rewrite of a submission for its report. Without this remark, code could fail on the
//! student's machine and silently pass in a grading.

use std::fmt;

/// The grader recognises the remarks in stored reports by this prefix, so it must not change.
const PREFIX: &str = "compatibility: ";

/// A change in the grader's copy of a submission.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Rewrite {
    /// This crate was built without the crate `log`, which made its own `log` ambiguous.
    AmbiguousLog {
        krate: &'static str,
    },
    /// All crates were built without `log`, to show that a forbidden name is the student's own.
    OwnLogLevel,
    /// The lab's item `name` was hidden from the glob imports of this crate.
    HiddenName {
        krate: String,
        name: String,
    },
    RenamedMethod {
        name: &'static str,
    },
}

impl Rewrite {
    /// Whether this remark of a report is the text of a rewrite.
    pub(crate) fn is_remark(remark: &str) -> bool {
        remark.starts_with(PREFIX)
    }
}

impl fmt::Display for Rewrite {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(PREFIX)?;
        match self {
            Self::AmbiguousLog { krate } => write!(
                f,
                "the grader built {krate} without the crate `log`, because that name is ambiguous; \
                 write `crate::log` for the module"
            ),
            Self::OwnLogLevel => f.write_str(
                "the grader built without the crate `log`, because the submission has its own \
                 `set_max_level`, and that crate's is forbidden; rename it",
            ),
            Self::HiddenName { krate, name } => write!(
                f,
                "the grader hid the lab's `{name}` from the glob imports of {krate}, because that \
                 name is ambiguous; import the lab's items by name"
            ),
            Self::RenamedMethod { name } => write!(
                f,
                "the grader renamed `{name}` to `{name}_` in its copy, because `labapi::Raft` has \
                 a method of that name; rename it in the sources"
            ),
        }
    }
}

/// The result of a build, and the rewrites that it needed.
pub(crate) type Rewritten<T> = (T, Vec<Rewrite>);
