//! Conditional HTTP requests (such as `If-Match`), sent to a server or through the cluster's page.

use std::process::Command;

use crate::common::{PROGRAM, Running, Single};

/// Headers, and the status of a write to an existing and to a missing key.
const CASES: [(&str, u16, u16); 15] = [
    ("If-Match: *", 204, 412),
    ("If-Match: \"x\"", 412, 412),
    ("If-Match: \"*\"", 412, 412),
    ("If-Match: identity", 412, 412),
    ("If-None-Match: \"x\"", 204, 204),
    ("If-None-Match: W/\"x\", \"a,*,b\"", 204, 204),
    ("If-None-Match: *", 412, 412),
    ("If-None-Match: \"x\", *", 412, 412),
    ("If-None-Match: \"x\"\r\nIf-None-Match: *", 412, 412),
    ("If-Match: *\r\nIf-None-Match: \"x\"", 204, 412),
    ("If-Match: *\r\nIf-None-Match: *", 412, 412),
    ("If-Unmodified-Since: Sat, 29 Oct 1994 19:43:31 GMT", 204, 204),
    ("If-Modified-Since: Sat, 29 Oct 1994 19:43:31 GMT", 204, 204),
    ("If-Range: \"x\"", 204, 204),
    ("Content-Encoding: Identity", 204, 204),
];

fn status(server: &Running, line: &str, headers: &str) -> u16 {
    server.ask_with(line, &format!("Host: localhost\r\n{headers}\r\n"), b"new").0
}

fn check_writes(server: &Running) {
    for (number, (headers, if_existing, if_missing)) in CASES.into_iter().enumerate() {
        for (method, before, expected, written) in [
            ("PUT", "old", if_existing, "new"),
            ("POST", "old", if_existing, "oldnew"),
            ("PUT", "", if_missing, "new"),
            ("POST", "", if_missing, "new"),
        ] {
            let path = format!("/kv/{number}-{method}-{before}");
            if !before.is_empty() {
                server.ask(&format!("PUT {path}"), before);
            }
            let line = format!("{method} {path}");
            assert_eq!(status(server, &line, headers), expected, "{line} with {headers}");
            let after = if expected == 204 { written } else { before };
            assert_eq!(server.ask(&format!("GET {path}"), "").1, after, "{line} with {headers}");
        }
    }
    for (line, expected) in [("DELETE /kv/a", 405), ("PUT /status", 405), ("PUT /other", 404)] {
        assert_eq!(status(server, line, "If-Match: \"x\""), expected, "{line} is wrong anyway");
    }
    let with_range = |line| status(server, line, "Content-Range: bytes 0-2/9");
    assert_eq!(["PUT /kv/a", "POST /kv/a"].map(with_range), [400, 204]);
}

#[test]
fn a_write_happens_only_if_its_condition_is_true() {
    check_writes(&Single::new().start());
}

#[test]
fn the_page_passes_conditions_on_and_checks_those_of_its_buttons() {
    let temporary = tempfile::tempdir().expect("a folder");
    let mut command = Command::new(PROGRAM);
    command.args(["cluster", "1", "--http", "0", "--timeout", "60"]);
    let cluster = Running::start(command.env("TMPDIR", temporary.path()));
    check_writes(&cluster);
    let heal = |headers| status(&cluster, "POST /heal", headers);
    assert_eq!(["If-Match: *", "If-None-Match: *"].map(heal), [412, 204]);
}
