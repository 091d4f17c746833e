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
pub struct Breach(pub(super) &'static Description);

impl std::ops::Deref for Breach {
    type Target = Description;

    fn deref(&self) -> &Description {
        self.0
    }
}

/// The facts of a [`Breach`] that no run changes.
#[derive(Debug, PartialEq, Eq)]
pub struct Description {
    pub(super) name: &'static str,
    /// The visible effect, without a guess at the cause. It is the first line of a failure.
    pub symptom: &'static str,
    /// How bad it is.
    pub severity: Severity,
    /// The rules that may be broken, the most likely one first. They are advice, and decide no verdict.
    pub rules: &'static [&'static str],
    /// Whether the symptom itself is a breach of the first rule. The other rules are then its
    /// possible causes.
    pub is_proof: bool,
    /// Whether it only wastes work or time, and many scenarios see it. See [`Test::fails_for`](crate::Test::fails_for).
    pub is_cost: bool,
}

/// How bad a breach is. That decides which tests it fails.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Severity {
    /// The service or a client could see it. It fails every test.
    Harm,
    /// The run missed a time or cost limit that its test states. This is harm too, but an
    /// overloaded machine can excuse it.
    Limit,
    /// It leads to harm in some run with correct peers. It fails the aimed tests that name it, and
    /// the random runs.
    Hazard,
    /// It breaks only the letter of a rule. It fails only the aimed tests that name it.
    Letter,
}

macro_rules! breaches {
    (@is_proof proves) => { true };
    (@is_proof suggests) => { false };
    (@is_cost cost) => { true };
    (@is_cost) => { false };
    ($(
        $name:ident: $severity:ident $(+ $cost:ident)?, $verb:ident [$($rule:literal),*],
        $symptom:literal;
    )+) => {
        impl super::Breach {
            $(#[doc = $symptom]
            pub const $name: Self = Self(&super::breach::Description {
                name: stringify!($name),
                symptom: $symptom,
                severity: super::Severity::$severity,
                rules: &[$($rule),*],
                is_proof: breaches!(@is_proof $verb),
                is_cost: breaches!(@is_cost $($cost)?),
            });)+
        }

        pub(super) const BREACHES: &[super::Breach] = &[$(super::Breach::$name),+];
    };
}
pub(super) use breaches;

breaches! {
    NOT_REACHED: Limit, suggests [],
        "the test did not reach its situation";
    SCRIPT_MISFIT: Limit + cost, suggests [],
        "a server with additional fields in its messages does not take the entries of a scripted leader";
}

impl Breach {
    /// The name of its constant.
    pub fn name(self) -> &'static str {
        self.0.name
    }

    /// Whether nothing can excuse the breach: it depends on the submission's actions, not on their
    /// time.
    pub fn is_safety(self) -> bool {
        self.severity != Severity::Limit
    }

    /// Whether a client could suffer from it: by a wrong answer, or by one that does not come in time.
    pub(crate) fn is_harm(self) -> bool {
        matches!(self.severity, Severity::Harm | Severity::Limit)
            && !self.is_cost
            && self != Self::NOT_REACHED
    }

    /// A hint for a breach that has no rule of Raft.
    pub(crate) fn hint(self) -> Option<&'static str> {
        match self {
            Self::UNREADABLE_MESSAGE => {
                Some("restore the names in raft/src/rpc.rs; additional fields do no harm")
            }
            Self::SCRIPT_MISFIT => Some(
                "a script cannot compute a field such as a checksum; let the follower do without it",
            ),
            Self::TEST_TOO_LONG => {
                Some("has one of the servers above stopped? If so, what does it wait for?")
            }
            Self::NOT_REACHED => Some(
                "a test earns its points only if it gets to its check; look at other failures first",
            ),
            _ => None,
        }
    }

    /// Whether its only evidence is that a server did not save something.
    pub(crate) fn is_missing_save(self) -> bool {
        [
            Self::UNSAVED_TERM,
            Self::TERM_SAVED_LATE,
            Self::UNSAVED_VOTE,
            Self::UNSAVED_ENTRIES,
            Self::CONFLICT_KEPT,
            Self::UNSAVED_SNAPSHOT,
            Self::SNAPSHOT_LOST,
        ]
        .contains(&self)
    }

    /// Whether the checkers still know the state of the servers after this breach. A missing save
    /// changes nothing until a server restarts.
    pub(crate) fn keeps_facts(self) -> bool {
        self.severity == Severity::Letter || self.is_missing_save()
    }
}
