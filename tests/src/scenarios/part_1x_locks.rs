//! Part 1X: targeted tests of the lock. The harness checks all the time
//! that no lock has two holders.

use super::*;

const IS_FREE: &str = "no other client holds the lock";
/// How long the test watches a client that must wait, so that a bug has time to show.
const TIMEOUT_MS: u64 = 2000;

/// Goal: a client whose put comes second does not hold the lock. The first round creates the key.
pub(crate) fn late_acquire(lab: &Lab) {
    lose_race(&lab.locks(Net::Reliable), HeldMessage::deliver);
}

/// Goal: a client whose put is lost, and ends as `Maybe`, does not hold the lock.
pub(crate) fn lost_acquire(lab: &Lab) {
    lab.suspect("D2");
    lose_race(&lab.locks(Net::Reliable), HeldMessage::lose);
}

/// A second client acquires the lock while the network holds the first client's put. Then `fate`
/// delivers or loses that put.
fn lose_race(locks: &Locks, fate: fn(HeldMessage)) {
    let mut slow = locks.lock("a");
    let mut fast = locks.lock("a");
    for _ in 0..2 {
        let request = locks.hold_next_put(&slow, Direction::Request);
        let waiting = slow.begin_acquire();
        request.wait();
        fast = fast.begin_acquire().end(IS_FREE);
        fate(request);
        locks.sleep_ms(TIMEOUT_MS);
        fast.release();
        slow = waiting.end(IS_FREE);
        slow.release();
    }
}

/// Goal: a client whose put takes effect, but ends as `Maybe`, holds the lock. The first round
/// creates the key.
pub(crate) fn unconfirmed_acquire(lab: &Lab) {
    let locks = lab.locks(Net::Reliable);
    let mut lock = locks.lock("a");
    for _ in 0..2 {
        let reply = locks.hold_next_put(&lock, Direction::Reply);
        let acquiring = lock.begin_acquire();
        reply.lose();
        lock = acquiring.end("no other client wants the lock");
        lock.release();
    }
}

/// Goal: a release that ends as `Maybe` neither waits for the next holder, nor frees its lock.
pub(crate) fn unconfirmed_release(lab: &Lab) {
    let locks = lab.locks(Net::Reliable);
    let mut first = locks.lock("a");
    let second = locks.lock("a");
    let third = locks.lock("a");
    first.acquire();

    lab.suspect("D3");
    let reply = locks.hold_next_put(&first, Direction::Reply);
    let releasing = first.begin_release();
    reply.wait();
    let acquiring = second.begin_acquire();
    // A release may need several puts. Then the second client gets the lock only later.
    locks.wait_until(Duration::from_millis(TIMEOUT_MS), 10, || acquiring.is_done());
    reply.lose();
    releasing.end("the network works again");
    let mut second = acquiring.end(IS_FREE);

    let waiting = third.begin_acquire();
    locks.sleep_ms(TIMEOUT_MS);
    second.release();
    waiting.end(IS_FREE).release();
}

/// Goal: a client that comes while the lock is held waits as long as it takes, and sends few
/// requests.
pub(crate) fn slow_holder(lab: &Lab) {
    const REQUESTS_A_SECOND: u64 = 200;
    let locks = lab.locks(Net::Reliable);
    let mut holder = locks.lock("a");
    holder.acquire();

    lab.suspect("D4");
    let waiting = locks.lock("a").begin_acquire();
    let before = locks.network().total_count();
    let began = now();
    locks.sleep_ms(TIMEOUT_MS);
    let count = locks.network().total_count() - before;
    let time = now() - began;
    let most = REQUESTS_A_SECOND * time.as_millis() as u64 / 1000;
    let what = format!("requests of a waiting client in {}", seconds(time));
    locks.check(check_at_most(most, count, Breach::POLLS_TOO_OFTEN, &what));

    lab.suspect("D5");
    locks.sleep_ms(18_000);
    holder.release();
    waiting.end(IS_FREE).release();
}
