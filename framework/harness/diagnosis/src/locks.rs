//! The rule that a deadlock, or a wait under a lock, breaks.

use labrt_host::watch::{ThreadReport, WaitReport};
use labrt_host::{Operation, RunError};

use crate::rule_id::RuleId;

/// Checks L4 and L6: whether a thread of a server holds a lock that another thread needs, and has
/// ended, or waits for something other than a lock. That delays the other thread, whatever else is
/// wrong.
pub(crate) fn rule_of_held_lock(failure: &RunError) -> Option<RuleId> {
    use Operation::{Ended, Join, Receive, Rpc, Send, Sleep, Spin};
    let waits = failure.threads.iter().filter_map(|thread| thread.waits.as_ref());
    let for_locks = waits.filter(|wait| is_for_lock(wait));
    let holders: Vec<u64> = for_locks.flat_map(|wait| wait.needs_threads.clone()).collect();
    let is_holder = |it: &&ThreadReport| it.machine.is_some() && holders.contains(&it.number);
    failure.threads.iter().filter(is_holder).find_map(|it| match it.waits.as_ref()?.operation {
        Join | Receive | Rpc | Send | Sleep | Spin => Some(RuleId::L4),
        Ended => Some(RuleId::L6),
        _ => None,
    })
}

pub(crate) fn is_for_lock(wait: &WaitReport) -> bool {
    matches!(wait.operation, Operation::Lock | Operation::Read | Operation::Write)
}

/// Checks L4, L6 and L7: the rules that a deadlock may break, the most likely one first.
pub(crate) fn rules_of_deadlock(failure: &RunError) -> &'static [RuleId] {
    let mut waits = cycle(failure);
    waits.retain(|(thread, _)| !thread.holds.is_empty());
    // While a cycle is confirmed, another server may run into the same one.
    let machine = waits.first().map(|(thread, _)| &thread.machine);
    waits.retain(|(thread, _)| Some(&thread.machine) == machine);
    match (waits.iter().all(|(_, wait)| is_for_lock(wait)), waits.len()) {
        // The threads wait for each other without any lock.
        (_, 0) => &[],
        (true, 1) => &[RuleId::L6],
        (true, _) => &[RuleId::L7],
        // A full channel is like a second lock: its receiver must not need the first one.
        (false, _) => &[RuleId::L4, RuleId::L7],
    }
}

/// The threads that wait for each other in a cycle, and their waits. Threads outside the cycle are
/// left out, even if they hold locks.
pub(crate) fn cycle(failure: &RunError) -> Vec<(&ThreadReport, &WaitReport)> {
    let waiting = failure.threads.iter().filter_map(|it| Some((it, it.waits.as_ref()?)));
    let mut cycle: Vec<_> = waiting.collect();
    loop {
        let all = cycle.clone();
        cycle.retain(|(thread, wait)| {
            all.iter().any(|(other, _)| wait.needs_threads.contains(&other.number))
                && all.iter().any(|(_, other)| other.needs_threads.contains(&thread.number))
        });
        if cycle.len() == all.len() {
            return cycle;
        }
    }
}
