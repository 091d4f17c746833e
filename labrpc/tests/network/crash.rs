//! A crashed machine has no effect any more: its ends, its handlers and its travelling messages do
//! nothing.

use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};

use crate::common;
use crate::common::{
    Junk, JunkArgs, JunkClient, JunkReply, JunkServer, Lab, at_least, both_clocks, eventually,
    limit, ms,
};
use labrpc_host::{Delay, Event, Network, Server, Stage};
use labrt::time::Instant;
use labrt::{channel, thread};
use labrt_host::{Machine, Policy, RunConfig};

/// An enabled end that belongs to a machine.
fn client_on(lab: &Lab, machine: &Machine, name: &str) -> JunkClient {
    let end = lab.network.make_end_on(machine, name, "server99");
    lab.network.enable(name, true);
    JunkClient::new(end)
}

both_clocks! {
    fn calls_to_a_crashed_machine_get_no_reply() {
        let lab = Lab::new();
        let client = lab.client("a");
        assert!(client.handler2(&1).is_ok(), "a reliable network");
        lab.machine.crash();
        let begun = Instant::now();
        assert!(client.handler2(&2).is_err(), "the server is down");
        assert!(begun.elapsed() < limit(ms(100)), "took {:?}", begun.elapsed());
        assert_eq!(lab.network.server_count("server99"), 0, "the name has no server");
    }

    fn a_call_being_handled_at_the_crash_fails_at_the_next_look() {
        let lab = Lab::new();
        let client = lab.client("a");
        let (sender, receiver) = channel::unbounded();
        let begun = Instant::now();
        thread::spawn(move || sender.send(client.handler3(&1).is_ok()));
        thread::sleep(ms(150));
        lab.machine.crash();
        assert_eq!(receiver.recv_timeout(limit(ms(51))), Ok(false), "the call ends at the check at 200 ms");
        assert!(at_least(ms(200), ms(150)) <= begun.elapsed(), "the call ended too early: {:?}", begun.elapsed());
    }

    fn an_end_of_a_crashed_machine_sends_nothing() {
        let lab = Lab::new();
        let machine = Machine::new("client");
        let client = client_on(&lab, &machine, "a");
        let mine = client.clone();
        assert!(machine.call("test", move || mine.handler2(&1).is_ok()).expect("it has not crashed"), "the end works before the crash");
        machine.crash();
        let before = lab.network.total_count();
        let begun = Instant::now();
        assert!(client.handler2(&2).is_err(), "a living thread cannot use the end either");
        assert!(begun.elapsed() < limit(ms(1)), "took {:?}", begun.elapsed());
        assert_eq!(lab.network.total_count(), before, "no call was made");
        assert_eq!(*lab.server.log2.lock(), [1], "nothing was handled");
    }

    fn a_request_of_a_crashed_machine_is_lost() {
        let lab = Lab::new();
        let machine = Machine::new("client");
        let client = client_on(&lab, &machine, "a");
        lab.network.set_latency(Delay::uniform(ms(100), ms(100)));
        machine.spawn("caller", move || client.handler2(&1).is_ok());
        lab.await_calls(1);
        machine.crash();
        thread::sleep(ms(200));
        assert!(lab.server.log2.lock().is_empty(), "the request never arrives");
    }

    fn a_caller_that_crashes_in_its_call_makes_no_other() {
        let lab = Lab::new();
        let machine = Machine::new("client");
        let client = client_on(&lab, &machine, "a");
        lab.network.set_latency(Delay::uniform(ms(100), ms(100)));
        let caller = machine.spawn("caller", move || while client.handler2(&1).is_err() {});
        lab.await_calls(1);
        machine.crash();
        thread::sleep(ms(200));
        assert!(caller.join().is_err(), "it was killed");
        assert_eq!(lab.network.total_count(), 1, "the caller made one call");
    }

    fn a_request_under_way_to_a_machine_that_crashes_is_lost() {
        let lab = Lab::new();
        let client = lab.client("a");
        lab.network.set_latency(Delay::uniform(ms(100), ms(100)));
        let (sender, receiver) = channel::unbounded();
        thread::spawn(move || sender.send(client.handler2(&1).is_ok()));
        lab.await_calls(1);
        lab.machine.crash();
        assert_eq!(receiver.recv_timeout(limit(ms(101))), Ok(false), "the call returns");
        assert!(lab.server.log2.lock().is_empty(), "no handler ran");
    }

    fn a_request_of_a_crashed_machine_can_arrive_if_the_test_wants_it() {
        let lab = Lab::new();
        let machine = Machine::new("client");
        let client = client_on(&lab, &machine, "a");
        lab.network.set_latency(Delay::uniform(ms(100), ms(100)));
        lab.network.set_crashed_traffic_arrives(true);
        machine.spawn("caller", move || client.handler2(&1).is_ok());
        lab.await_calls(1);
        machine.crash();
        eventually(ms(101), "the request arrives", || *lab.server.log2.lock() == [1]);
    }

    fn the_next_incarnation_is_another_server() {
        let mut lab = Lab::new();
        let client = lab.client("a");
        client.handler2(&1).expect("a reliable network");
        lab.machine.crash();
        lab.restart();
        assert!(client.handler2(&2).is_ok(), "the end leads to a name, not to a server");
        assert_eq!(*lab.server.log2.lock(), [2], "the new server handles the call");
        assert_eq!(lab.network.server_count("server99"), 1);
    }

    fn a_server_on_a_machine_that_has_crashed_already_is_down() {
        let lab = Lab::new();
        let client = lab.client("a");
        lab.machine.crash();
        lab.serve();
        assert!(client.handler2(&1).is_err(), "the name has no server");
    }
}

/// A server that calls another one. It counts its drops, and makes a call in each.
struct Dropping {
    drops: Arc<AtomicU32>,
    peer: JunkClient,
}

impl Drop for Dropping {
    fn drop(&mut self) {
        self.drops.fetch_add(1, Ordering::SeqCst);
        let _ = self.peer.handler2(&666);
    }
}

impl Junk for Dropping {
    fn handler1(&self, _: String) -> i64 {
        0
    }
    fn handler2(&self, number: i64) -> String {
        self.peer.handler2(&number).unwrap_or_default()
    }
    fn handler3(&self, _: i64) -> i64 {
        0
    }
    fn handler4(&self, _: Box<JunkArgs>) -> JunkReply {
        JunkReply { x: String::new() }
    }
    fn handler5(&self, _: JunkArgs) -> JunkReply {
        JunkReply { x: String::new() }
    }
    fn handler6(&self, _: String) -> usize {
        0
    }
    fn handler7(&self, _: usize) -> String {
        String::new()
    }
}

fn dropping(lab: &Lab, name: &str) -> (Machine, Arc<AtomicU32>) {
    let machine = Machine::new(name);
    let drops = Arc::new(AtomicU32::new(0));
    let server = Dropping {
        drops: Arc::clone(&drops),
        peer: client_on(lab, &machine, &format!("{name} -> server99")),
    };
    let service = Arc::new(server).into_service();
    lab.network.add_server(name, Server::new(&machine, [service]));
    (machine, drops)
}

/// A server whose own calls reach nobody, and take up to seven seconds each. Also a client of that
/// server.
fn relay(lab: &Lab) -> (Machine, JunkClient) {
    let (machine, _) = dropping(lab, "relay");
    let client = JunkClient::new(lab.network.make_end("a", "relay"));
    lab.network.enable("a", true);
    lab.network.enable("relay -> server99", false);
    lab.network.set_long_delays(true);
    (machine, client)
}

both_clocks! {
    fn a_handler_that_crashes_in_its_own_call_replies_nothing() {
        let lab = Lab::new();
        let (machine, client) = relay(&lab);
        let replies = Arc::new(AtomicU32::new(0));
        let seen = Arc::clone(&replies);
        lab.network.tap(move |event: &Event<'_>| {
            if event.stage == Stage::ReplySent {
                seen.fetch_add(1, Ordering::SeqCst);
            }
        });
        let call = thread::spawn(move || client.handler2(&1).is_ok());
        lab.await_calls(2);
        machine.crash();
        assert!(!call.join().expect("it does not panic"), "no reply");
        assert_eq!(replies.load(Ordering::SeqCst), 0, "the server sent no reply");
    }

    fn a_drop_of_a_crashed_server_has_no_effect() {
        let lab = Lab::new();
        let (machine, drops) = dropping(&lab, "x");
        machine.crash();
        thread::sleep(ms(200));
        let (_other, _) = dropping(&lab, "y"); // The network now drops unused servers.
        thread::sleep(ms(100));
        assert_eq!(drops.load(Ordering::SeqCst), 1, "the server is dropped");
        assert!(lab.server.log2.lock().is_empty(), "its drop calls no server");
    }

    fn a_server_that_is_replaced_is_dropped() {
        let lab = Lab::new();
        let (_machine, drops) = dropping(&lab, "x");
        lab.network.add_server("x", Server::new(&lab.machine, []));
        thread::sleep(ms(100));
        assert_eq!(drops.load(Ordering::SeqCst), 1, "the old server is dropped");
    }

    fn ends_do_not_keep_the_network() {
        let client = {
            let lab = Lab::new();
            lab.client("a")
        };
        assert!(client.handler2(&1).is_err(), "the end's network is gone");
    }
}

/// This handler does not notice the crash of its machine in time. That only happens under the real
/// clock, which ends a thread at its next labrt call.
#[test]
fn a_handler_that_outlives_its_machine_gives_no_reply() {
    struct SlowServer;
    impl SlowServer {
        const WORK: std::time::Duration = ms(300);
    }
    labrpc::service! {
        /// Works without a labrt call.
        trait Working {
            /// Works.
            fn work(&self, args: u64) -> u64;
        }
        /// Calls a [`Working`] server.
        client WorkingClient;
    }
    impl Working for SlowServer {
        fn work(&self, args: u64) -> u64 {
            let begun = std::time::Instant::now();
            while begun.elapsed() < Self::WORK {
                std::hint::spin_loop();
            }
            args
        }
    }
    common::passes(&labrt_host::RunConfig::real_time(1), || {
        let network = Network::new();
        let machine = Machine::new("server");
        let service = Arc::new(SlowServer).into_service();
        network.add_server("server", Server::new(&machine, [service]));
        let replies_sent = Arc::new(AtomicU32::new(0));
        let counted = Arc::clone(&replies_sent);
        network.tap(move |event: &Event<'_>| {
            counted.fetch_add(u32::from(event.stage == Stage::ReplySent), Ordering::SeqCst);
        });
        let end = network.make_end("a", "server");
        network.enable("a", true);
        let call = thread::spawn(move || WorkingClient::new(end).work(&1).is_ok());
        thread::sleep(ms(50));
        machine.crash();
        assert!(!call.join().expect("no panic"), "no reply");
        thread::sleep(SlowServer::WORK);
        assert_eq!(replies_sent.load(Ordering::SeqCst), 0, "the server sent no reply");
    });
}

/// Crashes the callee at each of its scheduling points. The caller must always get a result, and a
/// crashed server must never reply.
#[test]
fn a_crash_at_any_step_of_a_handler_ends_the_call() {
    let mut crashed = 0;
    for step in 1..60 {
        let ended = common::passes(&labrt_host::RunConfig::virtual_time(step), move || {
            let network = Network::new();
            let machine = Machine::new("server");
            let server = Arc::new(JunkServer::default());
            network
                .add_server("server", Server::new(&machine, [Arc::clone(&server).into_service()]));
            let end = network.make_end("a", "server");
            network.enable("a", true);
            machine.crash_at_step(step);
            let client = JunkClient::new(end);
            for i in 0..10 {
                let was_down = machine.is_crashed();
                match client.handler2(&i) {
                    Ok(reply) => assert!(!was_down, "a crashed server replied: {reply}"),
                    Err(_) => assert!(machine.is_crashed(), "only a crash loses a reply here"),
                }
            }
            machine.is_crashed()
        });
        crashed += u32::from(ended);
    }
    assert!(crashed > 10, "only {crashed} of 59 runs crashed, so this tests too little");
}

/// Callers may still wait in their calls when the run ends.
#[test]
fn there_are_no_calls_and_no_replies_after_the_end() {
    for seed in 0..4 {
        let events = Arc::new(AtomicU32::new(0));
        let seen = Arc::clone(&events);
        let at_end = common::passes(&RunConfig::virtual_time(seed), move || {
            let lab = Lab::new();
            let (_relay, client) = relay(&lab);
            let counter = Arc::clone(&seen);
            lab.network.tap(move |_: &Event<'_>| {
                counter.fetch_add(1, Ordering::SeqCst);
            });
            thread::spawn(move || while client.handler2(&1).is_err() {});
            lab.await_calls(2);
            seen.load(Ordering::SeqCst)
        });
        assert_eq!(events.load(Ordering::SeqCst), at_end, "seed {seed}");
    }
}

/// When there is no network any more, a client that retries in a loop lets other threads run, and
/// ends with the run. The network is gone when all its handles are dropped.
#[test]
fn a_client_that_retries_in_a_loop_ends_without_a_network() {
    let config = RunConfig { policy: Policy::BlockingOnly, ..RunConfig::virtual_time(1) };
    common::passes(&config, move || {
        let lab = Lab::new();
        let client = lab.client("a");
        thread::spawn(move || {
            loop {
                let _ = client.handler2(&1);
            }
        });
        thread::sleep(ms(10));
        drop(lab);
        thread::sleep(ms(1000));
    });
}
