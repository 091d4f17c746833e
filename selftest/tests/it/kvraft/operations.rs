//! Operations, duplicates, and requests that wait at a leader that loses its leadership (part 3A).

use super::common::{Cluster, ms, passes};
use labapi::KvClerk as _;
use labrpc_host::{Delay, Direction, Duplicates};
use labrt::thread;
use labrt::time::Instant;

#[test]
fn a_clerk_reads_the_writes_of_another() {
    passes(20, || {
        let mut cluster = Cluster::new(3, None);
        let (mut one, mut other) = (cluster.clerk(&[0, 1, 2]), cluster.clerk(&[2, 0, 1]));
        assert_eq!(one.get("k"), "", "a key without a value");
        one.put("k", "a");
        other.append("k", "b");
        one.append("l", "c");
        assert_eq!(one.get("k"), "ab", "K1: the value has both writes");
        assert_eq!(other.get("l"), "c", "an append to a key without a value");
    });
}

#[test]
fn an_operation_takes_a_fraction_of_a_heartbeat_interval() {
    passes(20, || {
        let mut cluster = Cluster::new(3, None);
        let mut clerk = cluster.clerk(&[0, 1, 2]);
        clerk.put("k", "");
        let begin = Instant::now();
        (0..100).for_each(|_| clerk.append("k", "x"));
        assert!(begin.elapsed() < ms(1000), "K10: 100 took {:?}", begin.elapsed());
    });
}

#[test]
fn a_request_that_is_delivered_again_much_later_is_applied_once() {
    passes(20, || {
        let mut cluster = Cluster::new(3, None);
        let delay = Delay::uniform(ms(0), ms(2000));
        cluster.network.set_duplicates(Some(Duplicates { per_mille: 500, delay }));
        let mut clerk = cluster.clerk(&[0, 1, 2]);
        let expected: String = (0..50).map(|number| format!("{number} ")).collect();
        for number in 0..50 {
            clerk.append("k", &format!("{number} "));
        }
        thread::sleep(ms(3000));
        assert_eq!(clerk.get("k"), expected, "K3: each append is applied once");
    });
}

#[test]
fn a_request_whose_answer_was_lost_is_applied_once() {
    passes(20, || {
        let mut cluster = Cluster::new(3, None);
        let mut clerk = cluster.clerk(&[0, 1, 2]);
        clerk.put("k", "");
        let answers = cluster.network.hold(|message| {
            message.direction() == Direction::Reply && message.caller().starts_with("clerk")
        });
        let appending = thread::spawn(move || {
            clerk.append("k", "x");
            clerk
        });
        let lost = answers.wait(1, ms(1000)).expect("the request gets an answer");
        answers.drop_message(lost[0].call());
        drop(answers);
        let mut clerk = appending.join().expect("the request gets an answer in the end");
        assert_eq!(clerk.get("k"), "x", "K3: the service recognises the duplicate");
    });
}

#[test]
fn a_leader_that_is_cut_off_sends_its_clerk_elsewhere() {
    passes(20, || {
        let mut cluster = Cluster::new(3, None);
        let mut clerk = cluster.clerk(&[0, 1, 2]);
        clerk.put("k", "a");
        cluster.cut_off(cluster.leader());
        let begin = Instant::now();
        clerk.append("k", "b");
        assert!(begin.elapsed() < ms(5000), "K2: after {:?}", begin.elapsed());
        assert_eq!(clerk.get("k"), "ab", "K3: the append is applied once");
    });
}

#[test]
fn a_request_at_a_leader_returns_at_once_when_it_steps_down() {
    passes(20, || {
        let mut cluster = Cluster::new(3, None);
        let mut clerk = cluster.clerk(&[0, 1, 2]);
        clerk.put("k", "a");
        let leader = cluster.leader();
        cluster.cut_off(leader);
        thread::sleep(ms(2500)); // The others have elected another leader by now.

        // This clerk only reaches the old leader, which learns of the new one 200 ms later.
        let mut stuck = cluster.clerk(&[leader]);
        let answers = cluster.network.hold(|message| {
            message.direction() == Direction::Reply && message.caller().starts_with("clerk")
        });
        let waiting = thread::spawn(move || stuck.append("k", "b"));
        thread::sleep(ms(200));
        cluster.network.mend_all();
        while cluster.leads(leader) {
            thread::sleep(ms(1));
        }
        let answer = answers.wait(1, ms(1)).expect("K2: the request gets an answer at once");
        let value = String::from_utf8_lossy(answer[0].value().bytes());
        assert!(value.contains("Retry"), "K2: the old leader cannot apply the request: {value}");
        drop(answers);
        drop(waiting); // Its clerk never reaches a leader, so it never ends.
    });
}
