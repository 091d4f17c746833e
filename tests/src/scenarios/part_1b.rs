//! Part 1B: the lock. The harness checks all the time that no lock has two holders.

use super::*;

/// Goal: one client can acquire and release a lock again and again.
pub(crate) fn one_locker(lab: &Lab) {
    take_turns(&lab.locks(Net::Reliable), &["a"]);
}

/// Goal: ten clients take turns.
pub(crate) fn many_lockers(lab: &Lab) {
    take_turns(&lab.locks(Net::Reliable), &["a"; 10]);
}

/// Goal: a client that holds one lock does not hinder the clients of another.
pub(crate) fn two_names(lab: &Lab) {
    let locks = lab.locks(Net::Reliable);
    let mut first = locks.lock("a").begin_acquire().end("the lock is free");
    let why = "nobody holds lock \"b\"";
    let mut second = locks.lock("b").begin_acquire().end_or(Breach::NAMES_INTERFERE, why);
    first.release();
    second.release();
    take_turns(&locks, &["a", "b", "a", "b"]);
}

/// Goal: one client finds out whether its put took effect.
pub(crate) fn one_locker_lost_messages(lab: &Lab) {
    take_turns(&lab.locks(Net::Unreliable), &["a"]);
}

/// Goal: ten clients take turns although messages are lost.
pub(crate) fn many_lockers_lost_messages(lab: &Lab) {
    take_turns(&lab.locks(Net::Unreliable), &["a"; 10]);
}

/// One client for each of the `names` acquires and releases its lock for three seconds. Then the
/// network works, and each must finish its turn.
fn take_turns(locks: &Locks, names: &[&'static str]) {
    let stop = Flag::default();
    let locker = |name: &&'static str| {
        let locks = locks.clone();
        let name = *name;
        let stop = stop.clone();
        thread::spawn(move || {
            let mut lock = locks.lock(name);
            loop {
                lock.acquire();
                locks.sleep_ms(10);
                lock.release();
                if stop.is_set() {
                    break;
                }
            }
        })
    };
    let lockers = names.iter().map(locker).collect();
    locks.sleep_ms(3000);
    stop.set();
    locks.network().set_reliable(true);
    join_all(lockers);
}
