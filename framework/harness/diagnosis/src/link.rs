//! Decides whether a run links an earlier violation to its failure. A common rule is not enough: both
//! must be about the same term or the same entries.
//!
//! This module reads no trace, because the first run has none, and must prove the same rule as its
//! replay.

use std::time::Duration;

use lab_rules::{Act, Violation};
use labrt_host::RunErrorKind;

use crate::rule_id::RuleId::{self, *};
use crate::rule_id::rule_of_assertion;
use crate::run::Run;

/// A violation explains a missed limit only if it has happened during the wait, or this much before it.
const BEFORE_WAIT: Duration = Duration::from_secs(2);
/// The longest wait that counts. A longer limit applies to a whole test, and not to one wait.
const WAIT_MAX: Duration = Duration::from_secs(20);

/// Where a failure showed: the server, the term and the log index.
pub(crate) struct Harm {
    /// The server that shows the failure, as an index among all servers.
    pub(crate) lane: Option<usize>,
    /// The term of that server, or else the highest one.
    pub(crate) term: u64,
    /// The log index that the failure is about.
    pub(crate) index: Option<u64>,
}

impl Harm {
    /// The harm of `violation`, or else of the panic that has ended the run.
    pub(crate) fn new(run: &Run<'_>, violation: Option<&Violation>) -> Self {
        let act = violation.and_then(Violation::act_in_run);
        let mut names = run.findings.groups.iter().flat_map(|members| &members.names);
        let lane = match violation {
            Some(_) => act.and_then(Act::server),
            None => names.position(|name| Some(name) == run.failure.machine.as_ref()),
        };
        let servers = &run.findings.servers;
        let own = lane.and_then(|lane| servers.get(lane)).map(|status| status.shown.term);
        let highest = servers.iter().map(|status| status.shown.term).max();
        let term = violation.and_then(Violation::term).or(own).or(highest).unwrap_or(0);
        Self { lane, term, index: violation.and_then(Violation::index) }
    }
}

pub(crate) fn is_linked(earlier: &Violation, run: &Run<'_>) -> bool {
    let last = run.violation();
    if let Some(last) = last.filter(|it| !it.breach.is_safety()) {
        let wait = last.limit.unwrap_or(WAIT_MAX).min(WAIT_MAX);
        return last.found_at() <= earlier.found_at().map(|at| at + wait + BEFORE_WAIT);
    }
    let harm = Harm::new(run, last);
    let is_same_server = harm.lane == earlier.act_in_run().and_then(Act::server);
    let is_panic = run.failure.kind == RunErrorKind::Panic;
    let is_assertion = is_panic && rule_of_assertion(&run.failure.message).is_some();
    // An assertion of a rule can notice the bug of another server. Any other panic is about its own state.
    if is_panic && !is_assertion && !is_same_server {
        return false;
    }
    // The checkers know whether a crash has lost something that was not saved.
    if earlier.breach.is_missing_save {
        return true;
    }
    // A violation without a term comes from the scenario, which has provoked it for its next check.
    let Some(term) = earlier.term() else { return true };
    if matches!(RuleId::first_of(earlier.breach.rules), Some(E5 | E8)) {
        // A vote decides nothing but the election of its term.
        return harm.term == term;
    }
    // A wrong log shows under the next leader, or when its entries are used.
    harm.term <= term + 1
        || harm.index.is_some_and(|index| Some(index) <= earlier.last_index())
        || is_same_server && is_assertion
}
