//! A rule, and a way to break it. Each letter's file lists its rules and breaches.

/// A rule of the student guide.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Rule {
    /// Its ID in the student guide.
    pub id: &'static str,
    /// The rule in words.
    pub text: &'static str,
    /// A hint for a student whose program breaks it.
    pub hint: &'static str,
}

pub(super) const fn r(id: &'static str, text: &'static str, hint: &'static str) -> Rule {
    Rule { id, text, hint }
}

/// A way to break the rules.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Breach {
    pub(super) name: &'static str,
    pub(super) kind: Kind,
    /// The rules that may be broken: first the most likely one, then others whose breach can look
    /// the same.
    pub rules: &'static [&'static str],
}

/// Whether a slow machine can excuse a breach.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    /// No: the submission did something that no correct one does.
    Safety,
    /// Yes: something did not happen in time, or cost too much.
    Timing,
}

macro_rules! breaches {
    ($($name:ident: $kind:ident [$($rule:literal),+],)+) => {
        #[allow(missing_docs)]
        impl super::Breach {
            $(pub const $name: Self = Self {
                name: stringify!($name),
                kind: super::breach::Kind::$kind,
                rules: &[$($rule),+],
            };)+
        }
    };
}
pub(super) use breaches;

impl Breach {
    /// Whether nothing can excuse the breach: it depends on the submission's actions, not on their
    /// time.
    pub fn is_safety(self) -> bool {
        self.kind == Kind::Safety
    }

    /// A rule of the lab and a hint, for a breach that has no rule of Raft.
    pub(crate) fn lab_rule(self) -> Option<(&'static str, &'static str)> {
        match self {
            Self::UNREADABLE_MESSAGE => Some((
                "not applicable: messages without the field names of Figure 2",
                "restore the names in raft/src/rpc.rs; additional fields do no harm",
            )),
            Self::TEST_TOO_LONG => Some((
                "a test ends within its limit",
                "which of the servers above has stopped, and what does it wait for?",
            )),
            _ => None,
        }
    }
}
