//! Part 1A: a single server with versions, and its clerk.

use labapi::PutOutcome::{Done, NoKey, WrongVersion};

use super::*;

/// Goal: one client sees every outcome of a get and a put.
pub(crate) fn one_client(lab: &Lab) {
    let mut client = lab.kvsrv(Net::Reliable).client();
    client.check_get("k", None);
    client.check_put(("k", "first", 0), &[Done], "version 0 creates a key");
    client.check_get("k", Some(("first", 1)));
    client.check_put(("k", "again", 0), &[WrongVersion], "the key has version 1");
    client.check_put(("k", "second", 1), &[Done], "the key has version 1");
    client.check_get("k", Some(("second", 2)));
    client.check_put(("other", "none", 1), &[NoKey], "the key does not exist");
    client.check_get("other", None);
}

/// Goal: of several puts with the same version, exactly one takes effect.
pub(crate) fn racing_puts(lab: &Lab) {
    race(&lab.kvsrv(Net::Reliable), 10, 20);
}

/// Lets several clients read one key and write it, `rounds` times each. The linearizability check
/// at the end of the run judges their results.
pub(super) fn race(server: &SingleServer, clients: u32, rounds: u32) {
    let racer = |me| {
        let mut client = server.client();
        thread::spawn(move || {
            for round in 0..rounds {
                let version = client.version("k");
                client.put("k", &marker(me, round), version);
            }
        })
    };
    join_all((0..clients).map(racer).collect());
    server.client().get("k");
}

/// Goal: the server keeps nothing for a client.
pub(crate) fn many_clerks(lab: &Lab) {
    let server = lab.kvsrv(Net::Reliable);
    server.client().check_write("k", "first", 0);
    server.check_memory_after(20_000);
}

/// Goal: each put takes effect once although messages are lost, and the clerk's result is true.
pub(crate) fn lost_messages(lab: &Lab) {
    let server = lab.kvsrv(Net::Unreliable);
    let mut client = server.client();
    for version in 0..80 {
        client.check_write("k", &format!("value {}", version + 1), version);
    }
    lab.check_some_maybe(&server);
}
