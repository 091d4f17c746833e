//! Part 1X: targeted tests of the server and the clerk.

use labapi::PutOutcome::{Done, Maybe, NoKey, WrongVersion};

use super::*;

const NETWORK_WORKS: &str = "the network works again";

/// Goal: at each version of a key, only the put with that version changes it. Keys and values may be
/// any strings.
pub(crate) fn every_version(lab: &Lab) {
    check_every_version(&mut lab.kvsrv(Net::Reliable).client());
}

/// Tries right and wrong versions on new keys. No other client may write meanwhile.
pub fn check_every_version(client: &mut VersionedClient) {
    let long = "long ".repeat(2000);
    let values = ["a", "", "", "a", " \u{e9}\n", &long];
    for key in ["k", "K", "k ", ""] {
        let mut expected = None;
        for (version, value) in (0..).zip(values) {
            let (refusal, why) = match version {
                0 => (NoKey, "the key does not exist".to_owned()),
                _ => (WrongVersion, format!("the key has version {version}")),
            };
            client.check_get(key, expected);
            let others = (0..version + 3).chain([version + (1 << 32), u64::MAX]);
            for other in others.filter(|other| *other != version) {
                client.check_put((key, "refused", other), &[refusal], &why);
            }
            if let Some((same, _)) = expected {
                client.check_put((key, same, version - 1), &[refusal], &why);
            }
            client.check_get(key, expected);
            client.check_put((key, value, version), &[Done], "it names the right version");
            expected = Some((value, version + 1));
        }
    }
}

/// Goal: no handler sees or overwrites half the work of another, wherever a thread is stalled.
pub(crate) fn stalled_handlers(lab: &Lab) {
    let server = lab.kvsrv(Net::Reliable);
    server.stall_all(Some(Stalls { one_in: 2, longest: Duration::from_millis(10) }));
    // Several clients create each key at the same time.
    let creator = |me| {
        let mut client = server.client();
        thread::spawn(move || {
            for key in 0..20 {
                client.put(&format!("new {key}"), &marker(me, key), 0);
            }
        })
    };
    join_all((0..4).map(creator).collect());
    part_1a::race(&server, 4, 40);
}

/// Goal: after a lost request, a put still returns `Done` or `NoKey`, not `Maybe`. The loss does
/// not affect the result of the next put.
pub(crate) fn lost_request(lab: &Lab) {
    let server = lab.kvsrv(Net::Reliable);
    let mut client = server.client();
    let puts = [
        (("first key", "created", 0), Done, "only its second copy arrived, with the right version"),
        (("first key", "changed", 1), Done, "only its second copy arrived, with the right version"),
        (("other key", "refused", 1), NoKey, "no copy can have found the key"),
    ];
    for (put, outcome, why) in puts {
        let request = server.hold_next_with(&client, Direction::Request, put.1);
        let pending = client.begin("a put", move |it| it.check_put(put, &[outcome], why));
        request.lose();
        client = pending.end(NETWORK_WORKS);
        client.check_put(("first key", "too old", 0), &[WrongVersion], "the key exists");
    }

    let request = server.hold_next_with(&client, Direction::Request, "first key");
    let pending = client.begin("a get", |it| it.check_get("first key", Some(("changed", 2))));
    request.lose();
    client = pending.end(NETWORK_WORKS);
    client.check_put(("first key", "too old", 1), &[WrongVersion], "the key has version 2");
}

/// Goal: a put whose reply is lost takes effect once, and is not reported as refused. That also
/// holds if another client writes before the clerk tries again.
pub(crate) fn lost_reply(lab: &Lab) {
    let server = lab.kvsrv(Net::Reliable);
    let mut client = server.client();
    let mut rival = server.client();
    for (version, value) in [(0, "created"), (1, "changed")] {
        let reply = server.hold_next_with(&client, Direction::Reply, value);
        let pending = client.begin("a put", move |it| it.check_write("k", value, version));
        reply.lose();
        client = pending.end(NETWORK_WORKS);
    }

    lab.suspect("V5");
    let reply = server.hold_next_with(&client, Direction::Reply, "overwritten");
    let pending = client.begin("a put", |it| {
        it.check_put(("k", "overwritten", 2), &[Maybe, Done], "its first copy took effect");
    });
    reply.wait();
    rival.check_write("k", "the rival's", 3);
    reply.lose();
    pending.end(NETWORK_WORKS).check_get("k", Some(("the rival's", 4)));
}

/// Goal: a clerk does not mistake another client's put for its own, even if both have the same
/// value.
pub(crate) fn same_value(lab: &Lab) {
    let server = lab.kvsrv(Net::Reliable);
    let client = server.client();
    let mut rival = server.client();
    rival.check_write("k", "first", 0);

    lab.suspect("V5");
    let request = server.hold_next_with(&client, Direction::Request, "the same");
    let pending = client.begin("a put", |it| {
        let why = "its first copy was lost, and then another client wrote the same";
        it.check_put(("k", "the same", 1), &[Maybe, WrongVersion], why);
    });
    request.wait();
    rival.check_write("k", "the same", 1);
    request.lose();
    pending.end(NETWORK_WORKS).check_get("k", Some(("the same", 2)));
}

/// Goal: a request that arrives again, long after its answer, changes nothing.
pub(crate) fn repeated_puts(lab: &Lab) {
    let server = lab.kvsrv(Net::Reliable);
    let mut client = server.client();
    for (version, value) in (0..).zip(["a", "b", "a", "a", "c"]) {
        client.check_write("k", value, version);
        server.repeat_old_requests(usize::MAX);
        client.check_get("k", Some((value, version + 1)));
    }
}

/// Goal: a clerk never gives up, and tries again soon after a long outage.
pub(crate) fn long_outage(lab: &Lab) {
    let server = lab.kvsrv(Net::Reliable);
    server.client().check_write("read", "old", 0);

    lab.suspect("V4");
    let cut_off = |direction| {
        let client = server.client();
        server.lose_all(client.number(), direction);
        client
    };
    let pending = [
        cut_off(Direction::Request).begin("a get", |it| it.check_get("read", Some(("old", 1)))),
        cut_off(Direction::Request).begin("a put", |it| it.check_write("a", "new", 0)),
        cut_off(Direction::Reply).begin("a put", |it| it.check_write("b", "new", 0)),
    ];
    server.sleep_ms(15_000);
    server.network().mend_all();
    for operation in pending {
        operation.end(NETWORK_WORKS);
    }
}
