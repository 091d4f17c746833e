//! Defines `Rule`, and `Breach`, a kind of violation. The file of each rule letter declares its own
//! with `r` and `breaches!`.

use crate::LabOnly;

/// A rule of the student guide.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Rule {
    /// Its ID in the student guide.
    pub id: &'static str,
    /// The statement of the rule.
    pub text: &'static str,
    /// A hint for a student whose program breaks it.
    pub hint: &'static str,
}

pub(crate) const fn r(id: &'static str, text: &'static str, hint: &'static str) -> Rule {
    Rule { id, text, hint }
}

/// A kind of violation of the rules.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Breach(pub(crate) &'static Description);

impl std::ops::Deref for Breach {
    type Target = Description;

    fn deref(&self) -> &Description {
        self.0
    }
}

/// The facts of a [`Breach`] that no run changes.
#[derive(Debug, PartialEq, Eq)]
pub struct Description {
    pub(crate) name: &'static str,
    /// The visible effect, without a guess at the cause. It is the first line of a failure.
    pub symptom: &'static str,
    /// The severity, which decides which tests the violation fails.
    pub severity: Severity,
    /// The rules that may be broken, the most likely one first. They are advice, and decide no verdict.
    pub rules: &'static [&'static str],
    /// Whether the symptom itself is a violation of the first rule. The other rules are then its
    /// possible causes.
    pub is_proof: bool,
    /// Whether the violation only wastes work or time, and many scenarios see it. See
    /// `Test::fails_for`.
    pub is_cost: bool,
    /// Whether the violation is a missed limit on time or resources, while the cluster still works.
    /// Only a classic test deducts its full points for that.
    #[doc(hidden)]
    pub is_own_limit: bool,
    /// Whether it exceeds a limit on a count or a size. Under the real clock, the scheduler can cause that.
    #[doc(hidden)]
    pub is_amount: bool,
    /// A targeted test that lists rules but no violations fails for this violation if it lists one
    /// of these rules. This list decides grades, so it is kept apart from `rules`, which is only
    /// advice.
    #[doc(hidden)]
    pub latent_for: &'static [&'static str],
    /// Whether the violation's only evidence is that a server did not save something.
    #[doc(hidden)]
    pub is_missing_save: bool,
    /// Whether so many bugs cause this symptom that it points to no particular rule.
    #[doc(hidden)]
    pub is_vague: bool,
    /// How the diagnosis traces the violation back to lines of the submission.
    #[doc(hidden)]
    pub trail: Trail,
    /// A report shows the failures of one family as one cause.
    #[doc(hidden)]
    pub family: Option<Family>,
    /// The rules about shard moves that may cause the violation in a sharded service.
    #[doc(hidden)]
    pub move_rules: Option<&'static [&'static str]>,
    /// Advice that replaces the hint of its first rule.
    #[doc(hidden)]
    pub hint: Option<&'static str>,
    /// The requirement that the violation misses, if only this lab has it and MIT's course does
    /// not. A deviation has one by default, and so has a cost or a limit of this lab.
    #[doc(hidden)]
    pub lab_only: Option<LabOnly>,
}

/// The starting point of a violation's trail, which lists the events that led to the failure.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Trail {
    /// The server or the client that shows the violation.
    Actor,
    /// An election without a winner.
    Election,
    /// A server that starts an election although it has a leader.
    Candidacy,
    /// A reply of a later term.
    Reply,
    /// An entry on its way to all servers.
    Entry,
    /// The source line that sends the most requests.
    Traffic,
    /// An election that no majority should have allowed.
    Disruption,
    /// The reason why a majority has no working leader.
    Majority,
    /// The last transfer of the leadership.
    Transfer,
    /// The last read at a server.
    Read,
    /// The steps by which a server arrived at its set of voters.
    Voters,
    /// The join, leave or move that has made a configuration.
    Change,
    /// The gets and puts of a distributed lock.
    Lock,
    /// The line at which a call of the test waits.
    StuckCall,
    /// No trail: no line of the submission has led to the violation.
    Nothing,
}

/// A group of symptoms that one bug can cause, depending on the test and on the seed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Family(pub &'static str);

impl Family {
    pub(crate) const WRITE_MISSING: Self = Self("a write is missing");
    pub(crate) const NO_LEADER: Self = Self("no leader");
    pub(crate) const NOT_APPLIED: Self = Self("a committed entry is not applied");
    pub(crate) const HANG: Self = Self("an operation hangs");
    pub(crate) const UNWRITTEN: Self = Self(lab_report::Failure::UNWRITTEN);
}

/// The severity of a violation, which decides which tests it fails.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Severity {
    /// An observable failure, which the service or a client could see. It fails every test.
    Harm,
    /// The run missed a time or cost limit that its test states. This is harm too, but an
    /// overloaded machine can excuse it.
    Limit,
    /// A latent violation: in some Rafts, it leads to harm. It fails the targeted tests that name it,
    /// and the randomized tests.
    Latent,
    /// A deviation from the paper. It fails only the targeted tests that name it.
    Deviation,
}

/// Declares kinds of violation. All properties of a kind are in its declaration, and no other list
/// classifies it. Only `+`, `(amount)`, `family`, `moves`, `lab_only` and `hint` are optional:
///
/// ```text
/// NAME: Harm | Limit | Latent of [RULES] | Deviation  + cost | unsaved | own_limit  (amount),
///     proves | suggests | fits [RULES], follows TRAIL,
///     "symptom", family FAMILY, moves LIST, lab_only(REQUIREMENT | no), hint "advice";
/// ```
///
/// [`Description`] explains each part. A vague symptom only `fits` its rules.
macro_rules! breaches {
    (@proof_and_vague proves) => { (true, false) };
    (@proof_and_vague suggests) => { (false, false) };
    (@proof_and_vague fits) => { (false, true) };
    (@marks) => { (false, false, false) };
    (@marks cost) => { (true, false, false) };
    (@marks unsaved) => { (false, true, false) };
    (@marks own_limit) => { (false, false, true) };
    (@amount) => { false };
    (@amount amount) => { true };
    (@latent_for Latent) => { compile_error!("write `Latent of [RULES]`: whose tests does it fail?") };
    (@latent_for $severity:ident) => { [] };
    (@latent_for $severity:ident $rules:tt) => { $rules };
    (@lab_only $severity:ident [$($mark:ident)?] no) => { None };
    (@lab_only $severity:ident [$($mark:ident)?] $own:ident) => { Some(crate::LabOnly::$own) };
    (@lab_only $severity:ident [cost]) => { Some(crate::LabOnly::Limit) };
    (@lab_only $severity:ident [own_limit]) => { Some(crate::LabOnly::Limit) };
    (@lab_only Deviation [$($mark:ident)?]) => { Some(crate::LabOnly::NoDeviation) };
    (@lab_only $severity:ident [$($mark:ident)?]) => { None };
    (@option) => { None };
    (@option $value:expr) => { Some($value) };
    ($(
        $name:ident: $severity:ident $(of $priced:tt)? $(+ $mark:ident)? $(($amount:ident))?,
        $verb:ident $rules:tt, follows $trail:ident, $symptom:literal
        $(, family $family:ident)? $(, moves $moves:ident)? $(, lab_only($lab_only:ident))?
        $(, hint $hint:literal)?;
    )+) => {
        impl crate::Breach {
            $(#[doc = $symptom]
            pub const $name: Self = Self(&crate::breach::Description {
                name: stringify!($name),
                symptom: $symptom,
                severity: crate::Severity::$severity,
                rules: &$rules,
                is_proof: breaches!(@proof_and_vague $verb).0,
                is_vague: breaches!(@proof_and_vague $verb).1,
                is_cost: breaches!(@marks $($mark)?).0,
                is_missing_save: breaches!(@marks $($mark)?).1,
                is_own_limit: breaches!(@marks $($mark)?).2,
                is_amount: breaches!(@amount $($amount)?),
                latent_for: &breaches!(@latent_for $severity $($priced)?),
                trail: crate::Trail::$trail,
                family: breaches!(@option $(crate::breach::Family::$family)?),
                move_rules: breaches!(@option $(crate::m_moves::$moves)?),
                hint: breaches!(@option $($hint)?),
                lab_only: breaches!(@lab_only $severity [$($mark)?] $($lab_only)?),
            });)+
        }
        pub(crate) const BREACHES: &[crate::Breach] = &[$(crate::Breach::$name),+];
    };
}
pub(crate) use breaches;

breaches! {
    NOT_REACHED: Limit, suggests [], follows Nothing,
        "the test did not reach its precondition",
        hint "a test earns its points only if it gets to its check; look at other failures first";
    NOT_WRITTEN: Harm, suggests [], follows Nothing,
        "a method of lab 5 is not written yet", family UNWRITTEN,
        hint "add the method to your `impl labapi::Raft`, as docs/lab5.md says";
    SCRIPT_MISFIT: Limit + cost, suggests [], follows Nothing,
        "a server with additional fields in its messages does not take the requests of scripted peers",
        lab_only(ScriptedPeers),
        hint "a script cannot compute a field such as a checksum or a timestamp; this breaks no rule";
}

impl Breach {
    /// The name of its constant.
    pub fn name(self) -> &'static str {
        self.0.name
    }

    /// The kind of a failure with this violation.
    #[doc(hidden)]
    pub fn kind(self) -> lab_report::FailureKind {
        lab_report::FailureKind::Violation(self.name().to_owned())
    }

    /// Whether this is a safety violation. Overload cannot excuse one, because it depends on the
    /// submission's actions and not on their timing.
    pub fn is_safety(self) -> bool {
        self.severity != Severity::Limit
    }

    /// Whether the checkers' knowledge of the servers is still valid after this violation. A
    /// missing save changes nothing until a server restarts.
    pub(crate) fn keeps_facts(self) -> bool {
        self.severity == Severity::Deviation || self.is_missing_save
    }
}
