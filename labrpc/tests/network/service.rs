//! How the stubs turn calls into bytes, and the errors when that fails.

use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};

use labrpc::{ClientEnd, MethodName, Place, RpcError, Service, Transport};
use serde::{Deserialize, Serialize};

#[derive(Debug, PartialEq, Serialize, Deserialize)]
struct Point {
    x: u64,
    y: Option<String>,
}

/// labgob cannot write this.
#[derive(Debug, Deserialize)]
struct UnwritablePoint;

impl Serialize for UnwritablePoint {
    fn serialize<S: serde::Serializer>(&self, _: S) -> Result<S::Ok, S::Error> {
        Err(serde::ser::Error::custom("it is secret"))
    }
}

/// labgob cannot read what this writes.
#[derive(Debug, Deserialize)]
struct UnreadablePoint(#[allow(dead_code)] String);

impl Serialize for UnreadablePoint {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_u64(1)
    }
}

labrpc::service! {
    /// Mirrors points.
    trait Mirror {
        /// Returns the same point.
        fn mirror(&self, args: Point) -> Point;
        /// Has arguments that cannot be written.
        fn tell(&self, args: UnwritablePoint) -> UnwritablePoint;
        /// Has a reply that cannot be read.
        fn crooked(&self, args: u64) -> UnreadablePoint;
    }
    /// Calls a [`Mirror`].
    client MirrorClient;
}

#[derive(Default)]
struct MirrorServer {
    handled: AtomicU32,
}

impl Mirror for MirrorServer {
    fn mirror(&self, args: Point) -> Point {
        self.handled.fetch_add(1, Ordering::SeqCst);
        args
    }
    fn tell(&self, args: UnwritablePoint) -> UnwritablePoint {
        args
    }
    fn crooked(&self, _: u64) -> UnreadablePoint {
        UnreadablePoint(String::new())
    }
}

/// Carries requests directly to a service, or loses them.
struct Wire(Option<Service>);

impl Transport for Wire {
    fn call(&self, method: MethodName, args: Vec<u8>, place: Place) -> Option<Vec<u8>> {
        assert_eq!(place.file(), file!(), "the place of a call is the caller's line");
        assert_eq!(method.service, "Mirror");
        self.0.as_ref()?.dispatch(method.method, &args).ok()
    }
}

fn client(service: Option<Service>) -> MirrorClient {
    MirrorClient::new(ClientEnd::new(Arc::new(Wire(service))))
}

#[test]
fn a_call_reaches_the_method_of_its_name_with_values() {
    let glass = Arc::new(MirrorServer::default());
    let client = client(Some(Arc::clone(&glass).into_service()));
    let point = Point { x: 1, y: Some("y".to_owned()) };
    assert_eq!(client.mirror(&point).expect("the wire loses nothing"), point);
    assert_eq!(glass.handled.load(Ordering::SeqCst), 1, "the request was handled once");
}

#[test]
fn a_service_knows_its_name_and_its_methods_in_order() {
    let service = Arc::new(MirrorServer::default()).into_service();
    assert_eq!(service.name(), "Mirror");
    assert_eq!(service.methods(), ["mirror", "tell", "crooked"]);
}

#[test]
fn no_reply_lists_all_possible_causes() {
    let error = client(None).mirror(&Point { x: 1, y: None }).expect_err("no wire");
    assert!(matches!(error, RpcError::NoReply));
    assert_eq!(
        error.to_string(),
        "no reply: the request was lost, the reply was lost, or the server is down"
    );
}

#[test]
fn arguments_that_cannot_be_written_are_never_sent() {
    let client = client(Some(Arc::new(MirrorServer::default()).into_service()));
    let error = client.tell(&UnwritablePoint).expect_err("it is secret");
    assert!(matches!(error, RpcError::Encode { .. }));
    let text = error.to_string();
    assert!(text.starts_with("the arguments of Mirror.tell cannot be sent: "), "{text}");
}

#[test]
fn a_reply_that_cannot_be_read_is_another_error_than_no_reply() {
    let client = client(Some(Arc::new(MirrorServer::default()).into_service()));
    let error = client.crooked(&1).expect_err("a number is no string");
    assert!(matches!(error, RpcError::Decode { .. }));
    let text = error.to_string();
    assert!(text.starts_with("the reply to Mirror.crooked cannot be read: "), "{text}");
}

#[test]
fn an_unknown_method_is_an_error_that_lists_the_known_ones() {
    let service = Arc::new(MirrorServer::default()).into_service();
    let error = service.dispatch("mirrored", &[]).expect_err("no such method");
    assert!(matches!(error, labrpc::DispatchError::UnknownMethod { service: "Mirror", .. }));
    assert_eq!(
        error.to_string(),
        "service `Mirror` has no method `mirrored`; it has `mirror`, `tell`, `crooked`"
    );
}

#[test]
fn bytes_of_another_type_are_an_error_before_the_handler_runs() {
    let glass = Arc::new(MirrorServer::default());
    let service = Arc::clone(&glass).into_service();
    let bytes = labgob::to_bytes("no point").expect("a string can be written");
    let error = service.dispatch("mirror", &bytes).expect_err("a string is no point");
    assert!(matches!(error, labrpc::DispatchError::Decode { .. }));
    let text = error.to_string();
    assert!(text.starts_with("the arguments of Mirror.mirror cannot be read: "), "{text}");
    assert_eq!(glass.handled.load(Ordering::SeqCst), 0, "not handled");
}
