//! Frames with any bytes, and calls over loopback. The properties have a fixed seed.

use std::io::Write;
use std::net::{TcpListener, TcpStream};
use std::sync::Arc;

use labrpc::{ClientEnd, MethodName, Service};
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::Index;

use super::frame::{self, FrameError};
use super::message::{self, Greeting, Request};
use super::{Handler, Network, Peer, Unanswered, answer_calls, dispatch};
use crate::address::Address;
use crate::limits::FRAME_BYTES_MAX;

const ECHO: MethodName = MethodName { service: "Echo", method: "echo" };

fn framed(body: &[u8]) -> Vec<u8> {
    let mut bytes = Vec::new();
    frame::write(&mut bytes, &[body]).expect("a small frame");
    bytes
}

proptest! {
    #![proptest_config(crate::properties::seeded())]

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
        prop_assert_eq!(Greeting::decode(&garbage), None);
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

/// Answers calls with the service `Echo`, on a thread.
pub(super) fn serve_echo(listener: TcpListener, network: Arc<Network>) {
    let services = Arc::new(vec![Arc::new(()).into_service()]);
    std::thread::spawn(move || answer_calls(&listener, &network, || Arc::clone(&services)));
}

/// Starts server 1 of 3, and returns its port and its network.
fn echo_server() -> (u16, Arc<Network>) {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let port = listener.local_addr().expect("an address").port();
    let network = Arc::new(Network::new(1, 3));
    serve_echo(listener, Arc::clone(&network));
    (port, network)
}

fn echoes(port: u16, to: u8, network: &Arc<Network>) -> bool {
    let peer = Peer::new(to, Address::loopback(port), Arc::clone(network));
    let reply = EchoClient::new(ClientEnd::new(Arc::new(peer))).echo(&"text".to_owned());
    reply.is_ok_and(|text| text == "text")
}

#[test]
fn a_cut_at_either_end_loses_the_calls_of_others() {
    let (port, server) = echo_server();
    let caller = Arc::new(Network::new(0, 3));
    for network in [&server, &caller] {
        network.cut_off();
        assert!(!echoes(port, 1, &caller), "{network:?}");
        assert!(echoes(port, 1, &server), "a server always reaches itself");
        network.reconnect();
        assert!(echoes(port, 1, &caller), "{network:?}");
    }
}

#[test]
fn a_caller_with_another_list_of_peers_is_refused() {
    let (port, _) = echo_server();
    assert!(!echoes(port, 2, &Arc::new(Network::new(0, 3))), "another order");
    assert!(!echoes(port, 1, &Arc::new(Network::new(0, 5))), "another length");
}

#[test]
fn a_bad_request_gets_its_reason() {
    let (port, network) = echo_server();
    let too_large = [(FRAME_BYTES_MAX as u32 + 1).to_le_bytes(), [0; 4]].concat();
    for (bytes, reason) in [
        (too_large, "has 67108865 bytes, and the limit is 67108864"),
        (framed(b"no name"), "names no service"),
        (framed(b"Other.echo\n"), "names no service"),
        (framed(b"Echo.other\n"), "has no method `other`"),
        (framed(b"Echo.echo\n\xc1"), "cannot be read"),
    ] {
        let mut stream = TcpStream::connect(("127.0.0.1", port)).expect("a connection");
        Greeting { from: 0, to: 1, server_count: 3 }.write(&stream).expect("a greeting");
        stream.write_all(&bytes).expect("a request");
        let answer = || message::decode_answer(frame::read(&stream, 1000).expect("an answer"));
        assert_eq!(answer(), Ok(Vec::new()), "the greeting is accepted");
        let refusal = answer().expect_err(reason);
        assert!(refusal.contains(reason), "{refusal}");
    }
    assert!(echoes(port, 1, &network), "the server goes on");
}

#[test]
fn a_frame_above_the_limit_is_not_sent() {
    let mut sent = Vec::new();
    let result = frame::write(&mut sent, &[&vec![0; FRAME_BYTES_MAX], b"1"]);
    assert!(matches!(result, Err(FrameError::TooLarge { .. })), "{result:?}");
    assert!(sent.is_empty());
}
