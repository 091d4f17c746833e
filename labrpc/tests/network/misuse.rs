//! If a host or a submission misuses the network, the run ends with a message that says how.

use std::sync::Arc;

use crate::common;
use crate::common::{Junk, JunkServer, Lab};
use labrpc_host::{Network, Server};
use labrt_host::{Machine, RunConfig, RunErrorKind};

labrpc::service! {
    /// No server registers this service.
    trait Absent {
        /// Never handled.
        fn ask(&self, args: u64) -> u64;
    }
    /// Calls an [`Absent`] server.
    client AbsentClient;
}

fn text(error: impl std::fmt::Display) -> String {
    error.to_string()
}

#[test]
fn a_wrong_name_is_a_panic_that_names_it() {
    let message = |misuse: fn(&Network)| {
        common::fails(move || {
            let network = Network::new();
            network.make_end("a", "server99");
            misuse(&network);
        })
        .message
    };
    let no_end = "the network has no end named `x`";
    assert!(message(|network| network.enable("x", true)).starts_with(no_end));
    let again = message(|network| drop(network.make_end("a", "server99")));
    assert!(again.starts_with("an end named `a` exists"));
    let nobody = "the network knows no end and no server named `server1`";
    assert!(message(|network| network.cut("a", "server1")).starts_with(nobody));
}

#[test]
fn two_services_of_one_name_are_refused() {
    let failure = common::fails(|| {
        let service = || Arc::new(JunkServer::default()).into_service();
        Server::new(&Machine::new("m"), [service(), service()]);
    });
    assert_eq!(failure.message, "a server cannot have two services named `Junk`");
}

#[test]
fn a_call_of_an_unregistered_service_ends_the_run_and_names_the_line() {
    let line = line!() + 6;
    let failure = common::fails(|| {
        let lab = Lab::new();
        let end = lab.network.make_end("a", "server99");
        lab.network.enable("a", true);
        let client = AbsentClient::new(end);
        let _ = client.ask(&1);
    });
    assert_eq!(failure.kind, RunErrorKind::Host);
    let file = file!();
    assert_eq!(
        failure.message,
        format!(
            "RPC Absent.ask was called at {file}:{line}:24, and server `server99` has no such method\n\
             it offers `Junk` with handler1, handler2, handler3, handler4, handler5, handler6, handler7\n\
             means   a server must register every service that others call"
        )
    );
}

#[test]
fn a_call_without_a_server_only_gets_no_reply() {
    common::passes(&RunConfig::virtual_time(1), || {
        let network = Network::new();
        let end = network.make_end("a", "server99");
        network.enable("a", true);
        assert!(AbsentClient::new(end).ask(&1).is_err(), "the name has no server");
        assert_eq!(network.total_count(), 1, "the call counts");
    });
}

/// The warning must name the student's line, not one in the stub or the network.
#[test]
fn a_call_under_a_lock_is_reported_at_the_line_of_the_call() {
    let outcome = labrt_host::run(&RunConfig::virtual_time(1), || {
        let lab = Lab::new();
        let client = lab.client("a");
        let state = labrt::sync::Mutex::new(());
        client.handler2(&1).expect("a reliable network"); // Without a lock there is no warning.
        let guard = state.lock();
        let line = line!() + 1;
        client.handler2(&1).expect("a reliable network");
        drop(guard);
        line
    });
    let line = outcome.result.expect("the run succeeds with a warning");
    let found: Vec<_> = outcome.warnings.iter().map(text).collect();
    assert_eq!(found.len(), 1, "{found:?}");
    assert!(found[0].contains("rule L4: waits for an RPC reply"), "{found:?}");
    assert!(found[0].contains(&format!("{}:{line}:", file!())), "line {line}: {found:?}");
}

/// labgob cannot write this.
#[derive(serde::Deserialize)]
struct Unwritable;

impl serde::Serialize for Unwritable {
    fn serialize<S: serde::Serializer>(&self, _: S) -> Result<S::Ok, S::Error> {
        Err(serde::ser::Error::custom("it is secret"))
    }
}

labrpc::service! {
    /// The reply of this service cannot be written.
    trait Mute {
        /// Never gets an answer.
        fn ask(&self, args: u64) -> Unwritable;
    }
    /// Calls a [`Mute`] server.
    client MuteClient;
}

struct MuteServer;

impl Mute for MuteServer {
    fn ask(&self, _: u64) -> Unwritable {
        Unwritable
    }
}

#[test]
fn a_reply_that_cannot_be_written_ends_the_run() {
    let failure = common::fails(|| {
        let network = Network::new();
        let service = Arc::new(MuteServer).into_service();
        network.add_server("s", Server::new(&Machine::new("m"), [service]));
        let end = network.make_end("a", "s");
        network.enable("a", true);
        let _ = MuteClient::new(end).ask(&1);
    });
    assert_eq!((failure.kind, failure.machine.as_deref()), (RunErrorKind::Host, Some("m")));
    let beginning = "RPC Mute.ask could not be handled: the reply to Mute.ask cannot be sent: ";
    assert!(failure.message.starts_with(beginning), "{}", failure.message);
}
