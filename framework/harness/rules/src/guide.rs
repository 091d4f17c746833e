//! Collects the rules and the kinds of violation from the files of all rule letters.

use std::sync::LazyLock;

use crate::breach::{Breach, Rule};

macro_rules! letters {
    ($($file:ident),+) => {
        const LETTERS: &[(&[Rule], &[Breach])] = &[$((crate::$file::RULES, crate::$file::BREACHES)),+];
    };
}

letters!(
    v_versions,
    d_distributed_lock,
    l_locks,
    s_structure,
    e_elections,
    a_append_entries,
    c_commit,
    r_replies,
    p_persistence,
    b_backing_up,
    n_snapshots,
    k_service,
    g_controller,
    m_moves,
    q_stable_leader,
    t_transfer,
    f_fresh_reads,
    j_membership
);

/// All rules, in the order of the student guide.
pub static RULES: LazyLock<Vec<Rule>> =
    LazyLock::new(|| LETTERS.iter().flat_map(|(rules, _)| *rules).copied().collect());

/// The rule with this ID.
pub fn rule(id: &str) -> Option<&'static Rule> {
    RULES.iter().find(|rule| rule.id == id)
}

impl Breach {
    /// The violation of `failure`, if it has one.
    #[doc(hidden)]
    pub fn from_failure(failure: &lab_report::Failure) -> Option<Self> {
        Self::from_name(failure.violation()?)
    }

    /// The violation with this name.
    #[doc(hidden)]
    pub fn from_name(name: &str) -> Option<Self> {
        Self::all().find(|it| it.name() == name)
    }

    /// All kinds of violation.
    pub fn all() -> impl Iterator<Item = Self> {
        LETTERS.iter().flat_map(|(_, breaches)| *breaches).chain(crate::breach::BREACHES).copied()
    }
}
