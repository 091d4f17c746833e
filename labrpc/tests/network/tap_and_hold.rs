//! A tap sees every message, with its content by field name. A hold keeps single messages back and
//! releases them on command.

use std::sync::Arc;

use crate::common;
use crate::common::{JunkArgs, Lab, both_clocks, eventually, limit, ms};
use labrpc_host::{Cause, Delay, Direction, Duplicates, Event, Message, Stage};
use labrt::{channel, thread};
use labrt_host::Machine;
use parking_lot::Mutex;

/// A tap that records `call stage sender -> receiver`.
fn transcript(lab: &Lab) -> Arc<Mutex<Vec<String>>> {
    let lines = Arc::new(Mutex::new(Vec::new()));
    let written = Arc::clone(&lines);
    lab.network.tap(move |event: &Event<'_>| {
        let message = &event.message;
        let call = message.call().0;
        let [from, to] = match message.direction() {
            Direction::Request => [message.caller(), message.called()],
            Direction::Reply => [message.called(), message.caller()],
        };
        let line = format!("{call} {:?} {from} -> {to}", event.stage);
        written.lock().push(line);
    });
    lines
}

fn is_request_for(message: &Message<'_>, x: u64) -> bool {
    message.direction() == Direction::Request
        && message.field("x").and_then(|x| x.as_u64()) == Some(x)
}

both_clocks! {
    fn a_tap_sees_each_stage_of_a_call_in_order() {
        let lab = Lab::new();
        let lines = transcript(&lab);
        let client = lab.client("a");
        client.handler2(&1).expect("a reliable network");
        lab.network.enable("a", false);
        client.handler2(&2).expect_err("the end is disabled");
        assert_eq!(*lines.lock(), [
            "1 RequestSent a -> server99",
            "1 RequestDispatched a -> server99",
            "1 ReplySent server99 -> a",
            "1 ReplyDelivered server99 -> a",
            "2 RequestSent a -> server99",
            "2 RequestDropped(Unreachable) a -> server99",
        ]);
    }

    fn a_message_that_a_tap_saw_can_be_sent_again() {
        let lab = Lab::new();
        let seen = Arc::new(Mutex::new(None));
        let written = Arc::clone(&seen);
        lab.network.tap(move |event: &Event<'_>| {
            let message = &event.message;
            written.lock().get_or_insert((message.method(), message.bytes().to_vec()));
        });
        let first = lab.client("a").handler2(&7).expect("a reliable network");
        let (method, bytes) = seen.lock().clone().expect("the tap saw the request");
        let _host = lab.client("host");
        let again = lab.network.call("host", method, bytes.clone());
        let again = again.map(|reply| labgob::from_bytes(&reply).expect("the same type"));
        assert_eq!(again, Some(first));
        assert_eq!(*lab.server.log2.lock(), [7, 7], "the handler ran twice");
        lab.network.enable("host", false);
        assert_eq!(lab.network.call("host", method, bytes), None, "the call reaches nobody");
    }

    fn a_tap_reads_fields_by_name_and_the_request_of_a_reply() {
        let lab = Lab::new();
        let seen = Arc::new(Mutex::new(Vec::new()));
        let written = Arc::clone(&seen);
        lab.network.tap(move |event: &Event<'_>| {
            let asked = event.message.request_value().field("x").and_then(|x| x.as_u64());
            let text = event.message.field("x").and_then(|x| labgob::from_bytes(x.bytes()).ok());
            let nothing = event.message.field("no_such_field").is_none();
            written.lock().push((event.message.method().to_string(), asked, text, nothing));
        });
        lab.client("a").handler5(&JunkArgs { x: 7 }).expect("a reliable network");
        let method = "Junk.handler5".to_owned();
        let request = (method.clone(), Some(7), None, true);
        let reply = (method, Some(7), Some("no pointer".to_owned()), true);
        assert_eq!(*seen.lock(), [request.clone(), request, reply.clone(), reply]);
    }

    fn a_tap_sees_both_arrivals_of_a_duplicate_and_the_reply_nobody_gets() {
        let lab = Lab::new();
        let lines = transcript(&lab);
        lab.network.set_duplicates(Some(Duplicates { per_mille: 1000, delay: Delay::uniform(ms(50), ms(50)) }));
        lab.client("a").handler2(&1).expect("a reliable network");
        eventually(ms(51), "the duplicate was handled", || lines.lock().len() == 7);
        assert_eq!(lines.lock()[4..], [
            "1 DuplicateDispatched a -> server99",
            "1 ReplySent server99 -> a",
            "1 ReplyDropped(Duplicate) server99 -> a",
        ]);
    }

    fn a_held_request_arrives_when_it_is_released() {
        let lab = Lab::new();
        let client = lab.client("a");
        let hold = lab.network.hold(|message| is_request_for(message, 2));
        let calls: Vec<_> = (1..=3)
            .map(|x| {
                let client = client.clone();
                thread::spawn(move || client.handler5(&JunkArgs { x }).is_ok())
            })
            .collect();
        let held = hold.wait(1, ms(5000)).expect("the request for 2");
        assert_eq!(held.len(), 1, "only this request is held");
        assert_eq!(held[0].caller(), "a");
        eventually(ms(1), "the other requests arrive", || lab.network.server_count("server99") == 2);
        thread::sleep(ms(300));
        assert_eq!(hold.list().len(), 1, "the request is still held");

        hold.release(held[0].call());
        assert!(calls.into_iter().all(|call| call.join().expect("no panic")), "all calls get replies");
        assert_eq!(lab.network.server_count("server99"), 3, "and handled");
        assert!(hold.list().is_empty(), "no message is held");
    }

    fn a_held_reply_arrives_although_its_server_is_gone() {
        let lab = Lab::new();
        let client = lab.client("a");
        let hold = lab.network.hold(|message| message.direction() == Direction::Reply);
        let (sender, receiver) = channel::unbounded();
        thread::spawn(move || sender.send(client.handler2(&1).ok()));
        let held = hold.wait(1, ms(5000)).expect("the reply");
        assert_eq!(*lab.server.log2.lock(), [1], "the request was handled");
        lab.machine.crash();
        lab.network.enable("a", false);
        assert!(receiver.recv_timeout(ms(300)).is_err(), "the caller waits as long as the reply is held");

        hold.release(held[0].call());
        assert_eq!(receiver.recv_timeout(limit(ms(1))), Ok(Some("handler2-1".to_owned())));
    }

    fn a_held_request_reaches_a_later_incarnation() {
        let mut lab = Lab::new();
        let client = lab.client("a");
        let hold = lab.network.hold(|message| message.direction() == Direction::Request);
        let call = thread::spawn(move || client.handler2(&7).is_ok());
        let held = hold.wait(1, ms(5000)).expect("the request");
        lab.machine.crash();
        lab.restart();
        hold.release(held[0].call());
        assert!(call.join().expect("no panic"), "the new server answers");
        assert_eq!(*lab.server.log2.lock(), [7], "the new server handled the request");
    }

    fn a_held_request_of_a_crashed_sender_still_arrives() {
        let lab = Lab::new();
        let machine = Machine::new("sender");
        let end = lab.network.make_end_on(&machine, "a", "server99");
        lab.network.enable("a", true);
        let hold = lab.network.hold(|_| true);
        machine.spawn("caller", move || common::JunkClient::new(end).handler2(&7).is_ok());
        let held = hold.wait(1, ms(5000)).expect("the request");
        assert_eq!(held[0].caller(), "sender", "the source of an end is its machine's name");
        machine.crash();
        hold.release(held[0].call());
        eventually(ms(1), "the request was handled", || *lab.server.log2.lock() == [7]);
    }

    fn a_dropped_message_never_arrives() {
        let lab = Lab::new();
        let lines = transcript(&lab);
        let client = lab.client("a");
        let hold = lab.network.hold(|_| true);
        let call = thread::spawn(move || client.handler2(&7).is_ok());
        let held = hold.wait(1, ms(5000)).expect("the request")[0].call();
        hold.drop_message(held);
        assert!(!call.join().expect("no panic"), "no reply");
        assert!(lab.server.log2.lock().is_empty(), "no handler ran");
        assert!(hold.list().is_empty(), "it is gone");
        assert_eq!(*lines.lock(), [
            "1 RequestSent a -> server99",
            "1 RequestDropped(Lost) a -> server99",
        ]);
    }

    fn the_end_of_a_hold_releases_all_messages() {
        let lab = Lab::new();
        let client = lab.client("a");
        let hold = lab.network.hold(|message| message.direction() == Direction::Request);
        let calls: Vec<_> = (0..5)
            .map(|i| {
                let client = client.clone();
                thread::spawn(move || client.handler2(&i).is_ok())
            })
            .collect();
        assert_eq!(hold.wait(5, ms(5000)).map(|held| held.len()), Some(5));
        drop(hold);
        assert!(calls.into_iter().all(|call| call.join().expect("no panic")), "all calls get replies");
        assert!(client.handler2(&9).is_ok(), "new messages are not held");
    }

    fn a_message_is_caught_by_the_first_hold_that_wants_it() {
        let lab = Lab::new();
        let client = lab.client("a");
        let first = lab.network.hold(|message| is_request_for(message, 1));
        let second = lab.network.hold(|_| true);
        let calls: Vec<_> = (1..=2)
            .map(|x| {
                let client = client.clone();
                thread::spawn(move || client.handler5(&JunkArgs { x }).is_ok())
            })
            .collect();
        first.wait(1, ms(5000)).expect("the request for 1");
        second.wait(1, ms(5000)).expect("the request for 2");
        assert!(is_request_for(&first.list()[0], 1) && is_request_for(&second.list()[0], 2));
        drop(second);
        drop(first);
        assert!(calls.into_iter().all(|call| call.join().expect("no panic")), "all calls get replies");
    }
}

#[test]
fn waiting_for_too_many_messages_ends() {
    common::passes(&labrt_host::RunConfig::virtual_time(1), || {
        let lab = Lab::new();
        let begun = labrt_host::now();
        assert!(lab.network.hold(|_| true).wait(2, ms(250)).is_none(), "nobody calls");
        assert_eq!((labrt_host::now() - begun).as_millis(), 250, "waited");
    });
}

#[test]
fn a_held_message_is_never_lost() {
    common::passes(&labrt_host::RunConfig::virtual_time(1), || {
        let lab = Lab::new();
        lab.network.set_reliable(false);
        let client = lab.client("a");
        for i in 0..50 {
            let hold = lab.network.hold(|_| true);
            let client = client.clone();
            let call = thread::spawn(move || client.handler2(&i).is_ok());
            for _request_then_reply in 0..2 {
                let held = hold.wait(1, ms(5000)).expect("never lost");
                hold.release(held[0].call());
            }
            assert!(call.join().expect("no panic"), "call {i} was answered");
        }
    });
}

#[test]
fn a_tap_sees_the_causes_of_losses() {
    common::passes(&labrt_host::RunConfig::virtual_time(1), || {
        let lab = Lab::new();
        let causes = Arc::new(Mutex::new(std::collections::BTreeMap::<Stage, u32>::new()));
        let counted = Arc::clone(&causes);
        lab.network
            .tap(move |event: &Event<'_>| *counted.lock().entry(event.stage).or_default() += 1);
        lab.network.set_reliable(false);
        let client = lab.client("a");
        let replies = (0..1000).filter(|i| client.handler2(i).is_ok()).count() as u32;
        let causes = causes.lock();
        let count = |stage| causes.get(&stage).copied().unwrap_or(0);
        assert_eq!(count(Stage::RequestSent), 1000);
        assert_eq!(
            count(Stage::RequestDropped(Cause::Lost)) + count(Stage::RequestDispatched),
            1000
        );
        assert_eq!(count(Stage::ReplySent), count(Stage::RequestDispatched));
        assert_eq!(count(Stage::ReplyDropped(Cause::Lost)) + replies, count(Stage::ReplySent));
        assert_eq!(count(Stage::ReplyDelivered), replies);
    });
}
