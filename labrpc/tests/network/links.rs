//! One-way cuts, the settings of single links, duplicates, and the end of calls on a disabled end.

use std::time::Duration;

use crate::common;
use crate::common::{JunkClient, Lab, at_least, both_clocks, eventually, limit, ms};
use labrpc_host::{Delay, Duplicates};
use labrt::time::Instant;
use labrt::{channel, thread};
use labrt_host::Machine;

both_clocks! {
    fn a_cut_towards_the_server_stops_requests() {
        let lab = Lab::new();
        let a = lab.client("a");
        let b = lab.client("b");
        lab.network.cut("a", "server99");
        assert!(a.handler2(&1).is_err(), "requests from a are stopped");
        assert!(b.handler2(&2).is_ok(), "b has a link of its own");
        assert_eq!(*lab.server.log2.lock(), [2], "handled");
        assert_eq!(lab.network.server_count("server99"), 1, "calls dispatched");
        assert_eq!(lab.network.total_count(), 2, "calls made");

        lab.network.mend_all();
        assert!(a.handler2(&3).is_ok(), "mended");
    }

    fn a_cut_towards_the_caller_stops_replies() {
        let lab = Lab::new();
        let a = lab.client("a");
        lab.network.cut("server99", "a");
        assert!(a.handler2(&1).is_err(), "the reply cannot leave");
        assert_eq!(*lab.server.log2.lock(), [1], "the request was handled anyway");
        lab.network.mend_all();
        assert!(a.handler2(&2).is_ok(), "mended");
    }

    fn a_slow_reply_does_not_delay_its_request() {
        let lab = Lab::new();
        let a = lab.client("a");
        lab.network.set_reply_delay("server99", "a", Delay::uniform(ms(150), ms(150)));
        let begun = Instant::now();
        let call = thread::spawn(move || a.handler2(&1).is_ok());
        eventually(ms(10), "the request to be handled", || *lab.server.log2.lock() == [1]);
        assert!(call.join().expect("the call ends"), "the reply is late, not lost");
        assert!(ms(150) <= begun.elapsed(), "the reply took {:?}", begun.elapsed());
    }

    fn a_refused_call_fails_at_once_even_with_long_delays() {
        let lab = Lab::new();
        let a = lab.disabled_client("a");
        lab.network.set_long_delays(true);
        lab.network.set_refuses_at_once(true);
        let begun = Instant::now();
        (0..10).for_each(|number| assert!(a.handler2(&number).is_err(), "the end is disabled"));
        assert!(begun.elapsed() < limit(ms(11)), "ten calls took {:?}", begun.elapsed());
    }

    fn only_the_first_requests_of_a_method_are_kept_and_repeated() {
        let lab = Lab::new();
        let a = lab.client("a");
        assert!(a.handler2(&0).is_ok(), "no copy is kept yet");
        lab.network.keep_copies(1);
        (1..=2).for_each(|number| assert!(a.handler2(&number).is_ok(), "a reliable network"));
        assert_eq!(lab.network.repeat_copies(Delay::NONE), 1, "copies");
        eventually(ms(10), "the copy to arrive", || *lab.server.log2.lock() == [0, 1, 2, 1]);
    }

    fn one_link_can_be_slow() {
        let lab = Lab::new();
        let a = lab.client("a");
        let b = lab.client("b");
        lab.network.set_link_latency("server99", "a", Delay::uniform(ms(150), ms(150)));
        let begun = Instant::now();
        assert!(a.handler2(&1).is_ok(), "the reply is late, not lost");
        assert!(ms(150) <= begun.elapsed(), "the reply took {:?}", begun.elapsed());
        let begun = Instant::now();
        assert!(b.handler2(&1).is_ok(), "a reliable network");
        assert!(begun.elapsed() < limit(ms(150)), "b has a link of its own: {:?}", begun.elapsed());
    }

    fn a_duplicate_at_once_is_handled_twice_and_answered_once() {
        let lab = Lab::new();
        let a = lab.client("a");
        lab.network.set_duplicates(Some(Duplicates { per_mille: 1000, delay: Delay::NONE }));
        for i in 0..10 {
            assert_eq!(a.handler2(&i).expect("a reliable network"), format!("handler2-{i}"));
        }
        eventually(ms(1), "all requests were handled twice", || lab.server.log2.lock().len() == 20);
        assert_eq!(lab.network.server_count("server99"), 20, "calls dispatched");
        assert_eq!(lab.network.total_count(), 10, "calls made");
        let bytes = lab.network.total_bytes();
        lab.network.set_duplicates(None);
        for i in 0..10 {
            a.handler2(&i).expect("a reliable network");
        }
        assert_eq!(lab.network.total_bytes(), 2 * bytes, "neither the second requests nor their replies count");
    }

    fn a_duplicate_much_later_reaches_the_next_incarnation() {
        let mut lab = Lab::new();
        let a = lab.client("a");
        let late = Duplicates { per_mille: 1000, delay: Delay::uniform(ms(300), ms(300)) };
        lab.network.set_duplicates(Some(late));
        assert!(a.handler2(&7).is_ok(), "a reliable network");
        lab.machine.crash();
        lab.restart();
        assert!(lab.server.log2.lock().is_empty(), "the new server has handled nothing");
        eventually(ms(301), "the old request arrives", || *lab.server.log2.lock() == [7]);
    }

    fn a_running_call_fails_at_the_next_check_after_its_end_is_disabled() {
        let lab = Lab::new();
        let a = lab.client("a");
        let (sender, receiver) = channel::unbounded();
        let begun = Instant::now();
        thread::spawn(move || sender.send(a.handler3(&1).is_ok()));
        thread::sleep(ms(250));
        lab.network.enable("a", false);
        assert_eq!(receiver.recv_timeout(limit(ms(51))), Ok(false), "the call ends at the check at 300 ms");
        assert!(at_least(ms(300), ms(250)) <= begun.elapsed(), "the call ended too early: {:?}", begun.elapsed());
    }

    fn a_disconnect_during_the_handler_loses_the_reply_and_keeps_the_effect() {
        let lab = Lab::new();
        let a = lab.client("a");
        lab.network.set_link_latency("a", "server99", Delay::uniform(ms(100), ms(100)));
        let call = thread::spawn(move || a.handler2(&5).is_ok());
        lab.await_calls(1);
        lab.network.enable("a", false); // The request was sent before that.
        assert!(!call.join().expect("no panic"), "the reply is lost");
        assert_eq!(*lab.server.log2.lock(), [5], "the request was handled");
    }

    fn enabling_does_not_rescue_a_call() {
        let lab = Lab::new();
        let a = lab.disabled_client("a");
        let call = thread::spawn(move || (a.handler2(&5).is_ok(), labrt_host::now()));
        lab.await_calls(1);
        lab.network.enable("a", true);
        assert!(!call.join().expect("no panic").0, "the call was lost when it was made");
        assert!(lab.server.log2.lock().is_empty(), "no handler ran");
    }
}

#[test]
fn a_link_keeps_its_settings_after_a_restart() {
    common::passes(&labrt_host::RunConfig::virtual_time(1), || {
        let mut lab = Lab::new();
        lab.network.make_end_on(&Machine::new("a"), "a, incarnation 1", "server99");
        lab.network.cut("a", "server99");
        lab.restart();
        let end = lab.network.make_end_on(&Machine::new("a"), "a, incarnation 2", "server99");
        lab.network.enable("a, incarnation 2", true);
        assert!(JunkClient::new(end).handler2(&1).is_err(), "the link from a is still cut");
    });
}

#[test]
fn an_unanswered_call_waits_as_long_as_an_unreachable_one() {
    common::passes(&labrt_host::RunConfig::virtual_time(1), || {
        let lab = Lab::new();
        let a = lab.client("a");
        lab.network.set_long_delays(true);
        lab.network.cut("server99", "a");
        let mut longest = Duration::ZERO;
        for i in 0..50 {
            let begun = Instant::now();
            assert!(a.handler2(&i).is_err(), "the reply cannot leave");
            longest = longest.max(begun.elapsed());
        }
        assert!(ms(5000) < longest && longest < ms(7000), "50 calls, the longest {longest:?}");
    });
}

/// This runs under the virtual clock only, because a busy machine would miss the right moments.
#[test]
fn a_call_lives_if_its_end_is_enabled_again_at_the_next_check() {
    common::passes(&labrt_host::RunConfig::virtual_time(1), || {
        let lab = Lab::new();
        let a = lab.client("a");
        let (sender, receiver) = channel::unbounded();
        thread::spawn(move || sender.send(a.handler3(&1).is_ok()));
        thread::sleep(ms(220));
        lab.network.enable("a", false);
        thread::sleep(ms(20));
        lab.network.enable("a", true);
        assert!(receiver.recv_timeout(ms(1000)).is_err(), "the call goes on");
        lab.network.enable("a", false);
        assert_eq!(
            receiver.recv_timeout(limit(ms(100))),
            Ok(false),
            "the call ends at a check that finds the end disabled"
        );
    });
}

#[test]
fn only_one_call_at_a_time_needs_an_os_thread_for_seconds() {
    common::passes(&labrt_host::RunConfig::real_time(common::SEED), || {
        let lab = Lab::new();
        lab.network.set_long_delays(true);
        let client = lab.disabled_client("end1-99");
        let (sender, receiver) = channel::unbounded();
        for call in 0..30 {
            let client = client.clone();
            let sender = sender.clone();
            thread::spawn(move || sender.send(client.handler2(&call).is_err()));
        }
        let begun = Instant::now();
        for _ in 0..29 {
            assert!(
                receiver.recv_timeout(ms(3000)) == Ok(true),
                "a call that reaches nobody fails"
            );
        }
        assert!(begun.elapsed() < ms(3000), "took {:?}, with up to 7 s for each", begun.elapsed());
    });
}
