//! The answers that clients get from a server.

use std::net::{TcpListener, TcpStream};

use rand::rngs::ChaCha8Rng;
use rand::{RngExt, SeedableRng};

use crate::common::{Running, Single, eventually, exchange, free_port, serve};

#[test]
fn put_replaces_post_appends_and_get_reads() {
    let single = Single::new();
    let server = single.start();
    assert_eq!(server.ask("GET /kv/a", ""), (200, String::new()), "nobody has written it");
    for (line, value) in [("PUT /kv/a%2Fé", "old"), ("PUT /kv/a/é", "<b>"), ("POST /kv/a/é", "ü\n")]
    {
        assert_eq!(server.ask(&line.replace('é', "%C3%A9"), value).0, 204, "{line}");
    }
    assert_eq!(server.ask("GET /kv/a/%c3%a9", ""), (200, "<b>ü\n".to_owned()));

    let status: serde_json::Value =
        serde_json::from_str(&server.ask("GET /status", "").1).expect("JSON");
    assert_eq!((status["role"].as_str(), status["term"].as_u64()), (Some("leader"), Some(1)));
}

#[test]
fn each_limit_is_reached_and_each_refusal_has_its_reason() {
    let single = Single::new();
    let server = single.start();
    let key = "k".repeat(1024);
    let value = "v".repeat(65536);
    let put = format!("PUT /kv/{key}");
    assert_eq!(server.ask(&put, &value).0, 204);

    for (line, body, status, reason) in [
        (&format!("{put}k")[..], &b""[..], 414, "1025 bytes, and the limit is 1024"),
        (&put, &[b'w'; 65537], 413, "limit of 65536 bytes"),
        (&put, &vec![b'w'; 3 << 20], 413, "limit of 65536 bytes"),
        (&put, b"\xff", 400, "value is not UTF-8"),
        ("GET /kv/%ff", b"", 400, "key is not UTF-8"),
        ("GET /kv/", b"", 400, "key is missing"),
        ("PUT /kv/a?value=1", b"", 400, "goes into the body"),
        ("DELETE /kv/a", b"", 405, "GET, HEAD, PUT, POST"),
        ("GET /", b"", 404, "/kv/KEY and /status"),
    ] {
        let answer = server.ask(line, body);
        assert!(answer.0 == status && answer.1.contains(reason), "{reason}: {answer:?}");
    }
    for (header, status) in [
        ("If-None-Match: *", 412),
        ("If-Match: \"1\"", 412),
        ("Content-Range: bytes 0-0/9", 400),
        ("Content-Encoding: gzip", 415),
    ] {
        let answer = server.ask_with(&put, &format!("Host: localhost\r\n{header}\r\n"), b"w");
        assert!(answer.0 == status && answer.1.contains("is not supported"), "{answer:?}");
        let read = server.ask_with("GET /kv/a", &format!("Host: localhost\r\n{header}\r\n"), b"");
        assert_eq!(read.0, 200, "a read ignores {header}");
    }
    let foreign = "Host: localhost\r\nOrigin: http://site.invalid\r\n";
    assert_eq!(server.ask_with(&put, foreign, b"w").0, 403, "a request of another web site");
    assert!(server.ask(&format!("GET /kv/{key}"), "").1 == value, "a refusal changes nothing");
}

#[test]
fn only_the_size_of_the_headers_is_limited() {
    let single = Single::new();
    let server = single.start();
    for (count, status) in [(150, 200), (2000, 200), (3000, 431)] {
        let headers = format!("Host: localhost\r\n{}", "a: b\r\n".repeat(count));
        assert_eq!(server.ask_with("GET /status", &headers, b"").0, status, "{count} headers");
    }
}

#[test]
fn only_a_value_that_fits_is_asked_for() {
    let single = Single::new();
    let server = single.start();
    for (bytes, status) in [(65_536, "100"), (65_537, "413"), (1 << 30, "413")] {
        let head = format!(
            "PUT /kv/a HTTP/1.1\r\nHost: localhost\r\nExpect: 100-continue\r\n\
             Content-Length: {bytes}\r\n\r\n"
        );
        let answer = exchange(server.port, head.as_bytes());
        assert_eq!(answer.split(' ').nth(1), Some(status), "{bytes} bytes: {answer}");
    }
}

#[test]
fn a_name_of_the_web_needs_the_flag() {
    let single = Single::new();
    let server = Running::start(single.command().args(["--name", "Mine.invalid"]));
    let status_for = |host| server.ask_with("GET /status", &format!("Host: {host}\r\n"), b"").0;
    assert_eq!(["mine.invalid:80", "site.invalid:80"].map(status_for), [200, 403]);
    let (_, why) = server.ask_with("GET /status", "Host: site.invalid:80\r\n", b"");
    assert!(why.contains("`--name site.invalid`"), "{why}");
}

#[test]
fn a_connection_above_the_limit_is_refused_until_another_ends() {
    let single = Single::new();
    let server = single.start();
    let mut idle = Vec::new();
    // The server closes idle connections after a while, so a slow machine may need more.
    eventually("a refusal", || {
        let connect = |_| TcpStream::connect(("127.0.0.1", server.port)).expect("a connection");
        idle.extend((0..32).map(connect));
        let (status, why) = server.ask("GET /status", "");
        status == 503 && why.contains("256 connections")
    });
    assert!(idle.len() >= 256, "refused after {} connections", idle.len());
    idle.clear();
    eventually("an answer", || server.ask("GET /status", "").0 == 200);
}

#[test]
fn garbage_on_either_port_does_not_end_the_server() {
    let single = Single::new();
    let server = single.start();
    let mut rng = ChaCha8Rng::seed_from_u64(1);
    for _ in 0..50 {
        let garbage: Vec<u8> = (0..rng.random_range(0..2000)).map(|_| rng.random()).collect();
        exchange(server.port, &garbage);
        exchange(single.peer_port, &garbage);
    }
    let answer = exchange(single.peer_port, b"GET /status HTTP/1.1\r\n\r\n");
    assert!(answer.contains("clients use the address of --http"), "{answer:?}");
    assert_eq!(server.ask("PUT /kv/a", "1").0, 204);
}

#[test]
fn without_a_majority_the_outcome_is_unknown() {
    let folder = tempfile::tempdir().expect("a folder");
    let silent = TcpListener::bind("127.0.0.1:0").expect("a port");
    let peers = format!("{},{}", free_port(), silent.local_addr().expect("an address"));
    let server = Running::start(serve(0, &peers, folder.path()).args(["--timeout", "1"]));
    let (status, why) = server.ask("PUT /kv/a", "1");
    assert!(status == 504 && why.starts_with("outcome unknown"), "{status} {why}");
    assert!(why.contains("within 1 s"), "{why}");
}
