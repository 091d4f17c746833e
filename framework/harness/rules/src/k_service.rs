//! The K rules, which are about the key/value service. The checks compare the answers that clients
//! get with what they wrote.
//!
//! At its end, each test also checks that its whole history is linearizable, with `lab_history`.

use std::collections::BTreeSet;
use std::time::Duration;

use lab_history::{Action, Operation};

use crate::breach::{Rule, breaches, r};
use crate::{Breach, Check, Violation, seconds};

#[rustfmt::skip]
pub(crate) const RULES: &[Rule] = &[
    r("K1", "every operation goes through the log, even a read",
        "a leader may have been replaced without knowing it: put reads into the log too, and \
         answer after they are applied"),
    r("K2", "a waiting handler gets the answer to its own operation, or learns that leadership is lost",
        "wait for the request, not for the index, and check regularly whether the term is still \
         the same"),
    r("K3", "a repeated request is applied once",
        "check the last request number of each client when you apply; these numbers belong to the \
         state of the service, like the values"),
    r("K4", "`start` may return the same index more than once",
        "find a waiting handler by client and request number, because an index alone identifies \
         nothing"),
    r("K5", "only the apply loop changes the service's state",
        "a handler submits and waits, and the apply loop sends it the answer"),
    r("K6", "the request table keeps one entry per client",
        "a client has one request at a time, so remember only its last number"),
    r("K7", "a client tries the other servers, and remembers the leader",
        "after a refusal or no reply, ask the next server, with the same request number, and pause \
         after each round"),
    r("K8", "the service takes a snapshot at the size limit, and restores it after a restart",
        "check the size after each applied command, and take the snapshot for the index that was \
         just applied"),
    r("K9", "a reply leaves only after the operation was applied",
        "`start` only puts the operation into a log, which may lose it"),
    r("K10", "an operation takes a small fraction of a heartbeat interval",
        "`start` wakes the thread that sends, and the answer leaves as soon as the operation is \
         applied"),
    r("K11", "with snapshots, a server does not grow with the number of operations",
        "keep a result or a channel only while a handler waits for it, and let each thread end"),
];

breaches! {
    WRONG_VALUE: Harm, fits ["K3", "K2", "K5", "K1", "K8", "K9"], follows Actor,
        "a read returns a wrong value", moves LOSES;
    STATE_DIFFERS: Harm, fits ["K5", "K3", "K8", "K2"], follows Actor,
        "a key keeps a wrong value", moves LOSES;
    STALE_READ: Harm, fits ["K1", "K9"], follows Actor,
        "a read misses a write that was acknowledged before it", family WRITE_MISSING, moves LOSES;
    APPEND_LOST: Harm, fits ["K9", "K2", "K4"], follows Actor,
        "no read returns an acknowledged append", family WRITE_MISSING, moves LOSES;
    APPEND_SKIPPED: Harm, fits ["K3", "K8", "K5", "K2"], follows Actor,
        "an acknowledged append is in the log, but not in the value", family WRITE_MISSING,
        moves LOSES;
    APPEND_FORGOTTEN: Harm, fits ["K8", "K5", "K3", "N2", "N3"], follows Actor,
        "an append that was read disappears", family WRITE_MISSING, moves LOSES;
    APPLIED_TWICE: Harm, fits ["K3", "K7", "K8"], follows Actor,
        "a write takes effect twice", moves DOUBLES;
    APPENDS_REORDERED: Harm, suggests ["K3", "K9", "K4"], follows Actor,
        "the appends of one client are out of order";
    MINORITY_SERVES: Harm, suggests ["K1", "K9", "C2"], follows Actor,
        "a server without a majority completes an operation";
    REUSED_INDEX_HANGS: Limit, suggests ["K4", "K2", "K7"], follows Actor,
        "an operation hangs although an earlier one at the same server has ended", family HANG;
    OPERATION_HANGS: Limit, fits ["K2", "K7", "C4", "R3"], follows Actor,
        "an operation does not end", family HANG, moves HANGS;
    OPERATIONS_TOO_SLOW: Limit + own_limit, proves ["K10", "K7"], follows Actor,
        "operations take too long";
    LEADER_NOT_REMEMBERED: Limit + own_limit (amount), proves ["K7"], follows Actor,
        "clients ask other servers although they know the leader",
        hint "begin each operation with the server that answered the last one";
    LOG_NOT_TRIMMED: Limit + own_limit (amount), suggests ["K8", "N10", "N1"], follows Actor,
        "the saved log grows beyond the limit", moves SNAPSHOTS;
    UNWANTED_SNAPSHOT: Deviation + cost, suggests ["K8", "N2"], follows Actor,
        "a server saves a snapshot although it was told to make none", moves SNAPSHOTS,
        hint "without a size limit, take no snapshot";
    SNAPSHOT_TOO_LARGE: Harm + own_limit (amount), suggests ["K6", "K8"], follows Actor,
        "a snapshot is too large";
    SERVER_GROWS: Limit + own_limit (amount), proves ["K11", "K8", "K6"], follows Actor,
        "a server grows with the number of operations";
    CLERK_FLOODS: Limit + own_limit (amount), proves ["K7"], follows Traffic,
        "a clerk tries again without a pause",
        hint "sleep after each round in which no server has taken the request";
    ANSWERED_FOR_ANOTHER: Harm, suggests ["K2", "K4", "K9"], follows Actor,
        "an append is acknowledged although another operation took its index";
    NOT_LINEARIZABLE: Harm, fits ["K3", "K2", "K1", "K4", "K5", "K8", "K9"], follows Actor,
        "the history is not linearizable: no order of the operations explains a read", moves LOSES;
    NOT_DECIDED: Limit, suggests ["K1"], follows Actor,
        "the history was too hard to check";
    STAYS_WITH_SERVER: Harm + own_limit, proves ["K7"], follows Actor,
        "a client stays with a server that cannot help it";
    FOREIGN_VALUE: Harm, suggests ["K5", "K2", "K4"], follows Actor,
        "a read returns text that no client has written to that key";
    WRITE_MISSING: Harm, fits ["K9", "K2", "K1", "K3", "K4", "K5", "K8"], follows Actor,
        "a read lacks a write that was acknowledged before it", family WRITE_MISSING, moves LOSES;

    // MIT's present edition has a replicated state machine, and a store with versions on top of it.
    WRONG_RESULT: Harm, proves ["K2", "K4"], follows Actor,
        "`Submit` returns `OK` without the result of its own operation";
    RESULT_MISSED: Limit, suggests ["K2", "L2"], follows Actor,
        "`Submit` misses the result of its operation, although its server still leads",
        hint "register the waiter before the result can arrive: hold your lock from `start` until then";
    SUBMIT_GIVES_UP: Limit + own_limit, suggests ["K2"], follows Actor,
        "`Submit` gives up too soon",
        hint "wait until the entry is applied or the leadership is lost: MIT's `rsm` allows no short timeout";
    SUBMIT_HANGS: Limit, suggests ["K2", "C4"], follows Actor,
        "`Submit` does not succeed or return", family HANG;
    STATE_MACHINES_DIFFER: Harm, suggests ["K8", "N8", "K5", "C3"], follows Nothing,
        "a state machine skips or repeats an operation";
    STATE_MACHINE_BEHIND: Limit, fits ["C4", "K8", "N6"], follows Actor,
        "a state machine does not catch up";
    PUT_IN_DOUBT: Limit + own_limit, suggests ["K2", "V6"], follows Actor,
        "without any fault, a put takes effect but ends as `Maybe`";
    STORE_NOT_LINEARIZABLE: Harm, fits ["K2", "K1", "K8", "K5", "K9", "V2", "V5"], follows Actor,
        "the history is not linearizable: no order of the gets and puts explains an answer", moves LOSES;
}

/// Reads a key again, and returns the violation that explains why the value lacks this append.
pub type WhyMissing<'a> = &'a mut dyn FnMut(&str) -> Breach;

/// The text of write number `number` of client `me`.
pub fn marker(me: u32, number: u32) -> String {
    format!("x {me} {number} y")
}

/// The writes in a value, in order.
pub fn markers(value: &str) -> impl Iterator<Item = &str> {
    value.split_inclusive(" y").filter(|part| part.starts_with("x "))
}

/// Checks K3: a value has no write twice.
pub fn check_applied_once(value: &str) -> Check {
    let mut appended = BTreeSet::new();
    let Some(repeated) = markers(value).find(|marker| !appended.insert(*marker)) else {
        return Ok(());
    };
    let at = value.find(repeated).unwrap_or_default();
    Err(Violation::new(
        Breach::APPLIED_TWICE,
        format!("`{repeated}` in the value once, since it was written once"),
        format!("it is there more than once: {}", excerpt(value, at)),
    )
    .about_write(repeated))
}

/// Checks K1, K3 and K9: `value` has the `count` appends of client `me`, each once, and in their order.
pub fn check_appends(value: &str, me: u32, count: u32, why: WhyMissing<'_>) -> Check {
    let mut end_of_last = 0;
    for number in 0..count {
        let appended = marker(me, number);
        if let Some(at) = value[end_of_last..].find(&appended) {
            end_of_last += at + appended.len();
            continue;
        }
        let Some(at) = value.find(&appended) else {
            return Err(Violation::new(
                why(&appended),
                format!("`{appended}` in the value, to which it was appended"),
                format!("it is missing in {}", excerpt(value, end_of_last)),
            )
            .about_write(&appended));
        };
        check_applied_once(value)?;
        return Err(Violation::new(
            Breach::APPENDS_REORDERED,
            format!("`{appended}` after what its client had appended before"),
            format!("it comes before that: {}", excerpt(value, at)),
        )
        .about_write(&appended));
    }
    // If the value has more than `count` appends of this client, some are probably duplicates.
    let is_all = value.matches(&format!("x {me} ")).count() == count as usize;
    if is_all { Ok(()) } else { check_applied_once(value) }
}

/// Checks K2 and K7 at the time `now`: no operation may have waited for more than 20 s. That is
/// enough for any operation in a cluster that sometimes has a majority.
pub fn check_none_hangs(operations: &[Operation], now: Duration) -> Check {
    const HANGS: Duration = Duration::from_secs(20);
    let waiting = operations.iter().filter(|it| it.returned.is_none() && it.call + HANGS < now);
    let Some(Operation { client, call, input, .. }) = waiting.min_by_key(|it| it.call) else {
        return Ok(());
    };
    let expected = format!("every operation to end in under {}", seconds(HANGS));
    let action = match &input.action {
        Action::Get => "a get".to_owned(),
        Action::Put(value) => format!("a put of {}", crate::shown(value.as_bytes())),
        Action::Append(value) => format!("an append of {}", crate::shown(value.as_bytes())),
    };
    let since = seconds(*call);
    let key = &input.key;
    let seen = format!("client {client} has waited since {since} for {action} on key `{key}`");
    Err(Violation::new(Breach::OPERATION_HANGS, expected, seen)
        .within(now - *call)
        .recalling([crate::Moment::Client(*client, *call)]))
}

/// Checks K10: `count` operations in a row took the time `all`. Each of them spent `travel` in the
/// network between client and server.
pub fn check_speed(count: u32, all: Duration, travel: Duration) -> Check {
    const EACH_MAX: Duration = Duration::from_micros(33_333);
    let each = all / count;
    if each <= EACH_MAX + travel {
        return Ok(());
    }
    let millis = |time: Duration| format!("{:.1} ms", time.as_secs_f64() * 1e3);
    let expected =
        format!("at most {} an operation, a third of a heartbeat interval", millis(EACH_MAX));
    let seen = format!("{count} operations took {} each", millis(each));
    Err(Violation::new(Breach::OPERATIONS_TOO_SLOW, expected, seen).within(all))
}

/// Chooses the violation when a client has read `first` instead of `expected`, and `later` in a
/// second read.
pub fn breach_of_wrong_value(first: &str, later: &str, expected: &str) -> Breach {
    match later {
        _ if later == expected => Breach::STALE_READ,
        // The value stays wrong, so the map itself is wrong: it was not changed in the order of the
        // log.
        _ if later == first => Breach::STATE_DIFFERS,
        _ => Breach::WRONG_VALUE,
    }
}

/// The first write that `read` lacks or repeats. If there is none, a put is missing, and this
/// returns `expected`.
#[doc(hidden)]
pub fn wrong_write<'a>(read: &'a str, expected: &'a str) -> &'a str {
    let differs = |text: &&str| {
        let times = read.matches(text).count();
        let wanted = expected.matches(text).count();
        times < wanted || times > 1 && wanted < times
    };
    markers(expected).chain(markers(read)).find(differs).unwrap_or(expected)
}

/// Quotes a value for a failure message. Shows only the part around `at` if the value is long.
pub fn excerpt(value: &str, at: usize) -> String {
    const AROUND: usize = 32;
    let from = at.saturating_sub(AROUND);
    let to = at.saturating_add(AROUND).min(value.len());
    let shown = String::from_utf8_lossy(&value.as_bytes()[from.min(to)..to]);
    let before = if from > 0 { "..." } else { "" };
    let after = if to < value.len() { "..." } else { "" };
    format!("`{before}{shown}{after}` ({} bytes)", value.len())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn appends_must_be_there_once_and_in_order() {
        let breach = |value: &str| {
            check_appends(value, 1, 2, &mut |_| Breach::APPEND_LOST).map_err(|it| it.breach)
        };
        assert_eq!(breach("x 1 0 yx 2 0 yx 1 1 y"), Ok(()), "another client may come between");
        assert_eq!(breach("x 1 0 y"), Err(Breach::APPEND_LOST));
        assert_eq!(breach("x 1 1 yx 1 0 y"), Err(Breach::APPENDS_REORDERED));
        assert_eq!(breach("x 1 0 yx 1 1 yx 1 0 y"), Err(Breach::APPLIED_TWICE));
    }

    #[test]
    fn a_value_that_stays_wrong_is_wrong_in_the_map() {
        assert_eq!(breach_of_wrong_value("13", "14", "14"), Breach::STALE_READ);
        assert_eq!(breach_of_wrong_value("13", "13", "14"), Breach::STATE_DIFFERS);
        assert_eq!(breach_of_wrong_value("13", "15", "14"), Breach::WRONG_VALUE);
    }

    #[test]
    fn the_wrong_write_is_the_lost_or_the_doubled_one() {
        assert_eq!(wrong_write("x 1 0 y", "x 1 0 yx 1 1 y"), "x 1 1 y");
        assert_eq!(wrong_write("x 1 0 yx 1 1 yx 1 0 y", "x 1 0 yx 1 1 y"), "x 1 0 y");
        assert_eq!(wrong_write("13", "a `quoted` value"), "a `quoted` value");
    }
}
