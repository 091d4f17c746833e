//! Frames with any bytes, and calls over loopback. The properties have a fixed seed.

use std::io::Write;
use std::net::{TcpListener, TcpStream};
use std::sync::Arc;

use labrpc::{ClientEnd, MethodName, Service};
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::Index;

use super::frame::{self, FrameError};
use super::message::{self, Greeting, Opening, Request};
use super::{Handler, Membership, Network, Peer, Unanswered, answer_calls, dispatch};
use crate::address::Address;
use crate::limits::FRAME_BYTES_MAX;
use crate::members::Members;

const ECHO: MethodName = MethodName { service: "Echo", method: "echo" };

fn framed(body: &[u8]) -> Vec<u8> {
    let mut bytes = Vec::new();
    frame::write(&mut bytes, &[body]).expect("a small frame");
    bytes
}

proptest! {
    #![proptest_config(crate::tests::seeded())]

    #[test]
    fn requests_arrive_whole_and_in_order(all_args in vec(vec(any::<u8>(), 0..100), 1..5)) {
        let mut bytes = Vec::new();
        for args in &all_args {
            Request::write(&mut bytes, ECHO, args)?;
        }
        let mut stream = &bytes[..];
        for args in &all_args {
            let body = frame::read(&mut stream, FRAME_BYTES_MAX)?;
            let sent = Request { service: "Echo", method: "echo", args };
            prop_assert_eq!(Request::decode(&body), Some(sent));
        }
        prop_assert!(stream.is_empty());
    }

    #[test]
    fn a_changed_or_short_frame_is_refused(body in vec(any::<u8>(), 0..100), at: Index, bits in 1..=255_u8) {
        let mut bytes = framed(&body);
        let at = at.index(bytes.len());
        prop_assert!(frame::read(&bytes[..at], FRAME_BYTES_MAX).is_err());
        bytes[at] ^= bits;
        prop_assert!(frame::read(&bytes[..], FRAME_BYTES_MAX).is_err());
    }

    #[test]
    fn garbage_is_no_frame_and_no_greeting(garbage in vec(any::<u8>(), 0..100)) {
        prop_assert!(frame::read(&garbage[..], FRAME_BYTES_MAX).is_err());
        prop_assert_eq!(Opening::decode(&garbage), None);
    }
}

labrpc::service! {
    /// Answers with its argument.
    trait Echo {
        fn echo(&self, text: String) -> String;
    }
    client EchoClient;
}

impl Echo for () {
    fn echo(&self, text: String) -> String {
        text
    }
}

impl Handler for Vec<Service> {
    fn spawn(&self, body: impl FnOnce() + Send + 'static) {
        std::thread::spawn(body);
    }

    fn answer(&self, _: u8, request: &Request<'_>) -> Result<Vec<u8>, Unanswered> {
        dispatch(self, request)
    }
}

pub(super) fn listeners<const N: usize>() -> ([TcpListener; N], Vec<Address>) {
    let listeners = [(); N].map(|()| TcpListener::bind("127.0.0.1:0").expect("a port"));
    let address = |it: &TcpListener| Address::loopback(it.local_addr().expect("an address").port());
    let addresses = listeners.iter().map(address).collect();
    (listeners, addresses)
}

/// The network of a server with a new folder.
pub(super) fn network(me: u8, addresses: &[Address]) -> Arc<Network> {
    let members = Members::new(me.into(), addresses.len());
    Arc::new(Network::new(me, Membership::new(me, addresses.to_vec(), members, |_| {})))
}

/// Answers calls with the service `Echo`, on a thread.
pub(super) fn serve_echo(listener: TcpListener, network: Arc<Network>) -> Arc<Network> {
    let services = Arc::new(vec![Arc::new(()).into_service()]);
    let its = Arc::clone(&network);
    std::thread::spawn(move || answer_calls(&listener, &its, || Arc::clone(&services)));
    network
}

/// A cluster of two.
fn echo_servers() -> [Arc<Network>; 2] {
    let ([first, second], addresses) = listeners();
    [(0, first), (1, second)].map(|(me, listener)| serve_echo(listener, network(me, &addresses)))
}

fn echoes(to: u8, network: &Arc<Network>) -> bool {
    let peer = Peer::new(to, Arc::clone(network));
    let reply = EchoClient::new(ClientEnd::new(Arc::new(peer))).echo(&"text".to_owned());
    reply.is_ok_and(|text| text == "text")
}

#[test]
fn a_cut_at_either_end_loses_the_calls_of_others() {
    let [caller, server] = echo_servers();
    for network in [&server, &caller] {
        network.cut_off();
        assert!(!echoes(1, &caller), "server {} is cut off", network.me);
        assert!(echoes(1, &server), "a server always reaches itself");
        network.reconnect();
        assert!(echoes(1, &caller), "server {} is back", network.me);
    }
}

/// Sends an opening and then `bytes` to server 1. Returns the reason for their refusal.
fn refusal(caller: &Network, opening: &Opening, bytes: &[u8]) -> String {
    let address = caller.membership.addresses[1].to_string();
    let mut stream = TcpStream::connect(address).expect("a connection");
    opening.write(&stream).expect("an opening");
    stream.write_all(bytes).expect("a request");
    let answer = || message::decode_answer(frame::read(&stream, 1000).expect("an answer"));
    answer().and_then(|_| answer()).expect_err("a refusal")
}

fn greeting(to: u8, members: Members) -> Opening {
    Opening::Greeting(Greeting { from: 0, to, members })
}

#[test]
fn a_caller_with_another_list_of_peers_is_refused() {
    let [caller, _] = echo_servers();
    for (opening, reason) in [
        (greeting(0, caller.membership.members()), "the call is for server 0 of 2"),
        (greeting(1, Members::new(0, 5)), "the call is for server 1 of 5"),
        (greeting(1, Members::new(0, 2)), "for server 0, and another server answers there"),
        (greeting(1, Members::new(1, 2)), "this port is for the servers"),
        (Opening::OtherVersion, "different releases"),
    ] {
        let refusal = refusal(&caller, &opening, b"");
        assert!(refusal.contains(reason), "{refusal}");
    }
    assert!(echoes(1, &caller), "its real peer is accepted");
}

#[test]
fn a_bad_request_gets_its_reason() {
    let [caller, _] = echo_servers();
    let too_large = [(FRAME_BYTES_MAX as u32 + 1).to_le_bytes(), [0; 4]].concat();
    for (bytes, reason) in [
        (too_large, "has 67108865 bytes, and the limit is 67108864"),
        (framed(b"no name"), "names no service"),
        (framed(b"Other.echo\n"), "names no service"),
        (framed(b"Echo.other\n"), "has no method `other`"),
        (framed(b"Echo.echo\n\xc1"), "cannot be read"),
    ] {
        let refusal = refusal(&caller, &greeting(1, caller.membership.members()), &bytes);
        assert!(refusal.contains(reason), "{refusal}");
    }
    assert!(echoes(1, &caller), "the server goes on");
}

#[test]
fn a_frame_above_the_limit_is_not_sent() {
    let mut sent = Vec::new();
    let result = frame::write(&mut sent, &[&vec![0; FRAME_BYTES_MAX], b"1"]);
    assert!(matches!(result, Err(FrameError::TooLarge { .. })), "{result:?}");
    assert!(sent.is_empty());
}
