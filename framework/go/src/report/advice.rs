//! Hints for Go, which replace those hints of the battery that are about Rust.

use lab_report::Hint;

use crate::build::Package;

/// The Go hints, each with the ID of the hint that it replaces: that of a rule, a violation or a
/// trail.
const HINTS: &[(&str, &str)] = &[
    ("V3", "lock the Mutex once, and hold it from the comparison to the write"),
    (
        "G2",
        "each iteration over a map has another order: sort the groups, and break ties by their IDs",
    ),
    ("G3", "put queries into the log too, and copy the map `Groups` before you change it"),
    ("L1", "hold the Mutex whenever you touch shared data"),
    ("L6", "unlock on every path, and do not lock again in a helper that runs under the lock"),
    ("E7", "a majority is more than half of `len(peers)`, with the disconnected servers"),
    (
        "A5",
        "advance commit_index to the smaller of leader_commit and prev_log_index + len(Entries)",
    ),
    ("N7", "at the snapshot's index, your log must return the snapshot's term"),
    (
        "LEADER_WITHOUT_VOTES",
        "send AppendEntries only after more than half of `len(peers)` have voted in this term, and count each voter once",
    ),
    ("NOT_REACHED", "a test passes only if it gets to its check; look at other failures first"),
    (
        "THREAD_ENDED",
        "if that goroutine must run as long as its server, look for a `return` or `break` that ends its loop",
    ),
];

/// The hints for `rsm` and `kvraft1`, which have no request numbers. They come before the others.
const PRESENT_HINTS: &[(&str, &str)] = &[
    (
        "K2",
        "register the waiter before its result can arrive, with an ID that no other server and no restart repeats, and check regularly whether the term is still the same",
    ),
    ("K4", "an index alone identifies nothing: compare the ID of the applied operation too"),
    ("K5", "only the goroutine that reads the apply channel calls `DoOp` and `Restore`"),
    ("K7", "after `ErrWrongLeader` or no reply, ask the next server, and pause after each round"),
    (
        "K8",
        "take the index and the state of a snapshot with no `DoOp` in between, and restore the whole state at a start and from the apply channel",
    ),
    (
        "V5",
        "a server that answers `ErrWrongLeader` may have put the request into its log, so every further request is a retry",
    ),
];

/// The hints for `shardkv1`, whose controllers are clients. They come before those for `rsm`.
const SHARDKV1_HINTS: &[(&str, &str)] = &[
    (
        "G1",
        "store the next configuration with a put that names a version, and after `ErrMaybe` read the key to see whose put has won",
    ),
    (
        "G3",
        "publish with the version at which the previous configuration was read, and never if the stored `Num` is already as high",
    ),
    ("M1", "put each freeze, install and delete into the log, and let only `DoOp` act on them"),
    (
        "M2",
        "move shards only between two consecutive configurations; the current one may have changed since you read it",
    ),
    (
        "M3",
        "in `DoOp`, answer `ErrWrongGroup` to a get or put unless the shard is installed and not frozen",
    ),
    (
        "M4",
        "install only the data of a freeze that has succeeded, and publish only after every install",
    ),
    (
        "M5",
        "keep the highest `Num` of each shard; refuse a lower one, and let a repeated request with the same one change nothing",
    ),
    ("M7", "a put that one group may have executed is a retry at the next group too"),
    (
        "M8",
        "store the next configuration before the first freeze, let `InitController` repeat all its moves, and expect that some are done",
    ),
    (
        "M9",
        "a snapshot needs the state and the `Num` of each shard; decode it into new variables, and give group 1 its shards before `MakeRSM` restores one",
    ),
    (
        "M11",
        "a group may be gone for good, so stop asking it after a round without an answer, and query the configuration again",
    ),
    ("M12", "delete a shard's keys at the old owner, but only after the install has succeeded"),
    ("M13", "freeze only the shards that move, and hold no lock during a call"),
    (
        "V5",
        "a server that does not answer, or answers `ErrWrongLeader`, may have executed the put; every further request is a retry, even to another group",
    ),
];

/// The rules whose usual text is about groups that fetch their configurations and shards themselves.
const SHARDKV1_RULES: &[(&str, &str)] = &[
    ("G1", "each number has one configuration, and a controller without a rival makes its change"),
    ("G3", "a query returns the latest configuration"),
    ("M2", "a controller skips no configuration"),
    ("M8", "a new controller finishes the moves that another one has begun"),
    (
        "M9",
        "a snapshot holds the keys, the state and the `Num` of each shard, and replaces all state",
    ),
];

/// The text of rule `id` for this package, if it is not the usual one.
pub(super) fn rule_in_go(id: &str, package: Package) -> Option<&'static str> {
    let own = SHARDKV1_RULES.iter().find(|(known, _)| *known == id);
    own.filter(|_| package == Package::ShardKv1).map(|(_, text)| *text)
}

/// The text of `hint` for this package of a Go solution.
pub(super) fn in_go(hint: &Hint, package: Package) -> &str {
    let lists: &[&[_]] = match package {
        Package::ShardKv1 => &[SHARDKV1_HINTS, PRESENT_HINTS, HINTS],
        Package::Rsm | Package::KvRaft1 => &[PRESENT_HINTS, HINTS],
        _ => &[HINTS],
    };
    let own = lists.iter().copied().flatten().find(|(id, _)| hint.id.as_deref() == Some(id));
    own.map_or(&hint.words, |(_, text)| text)
}

#[cfg(test)]
mod tests {
    use lab_report::Letter;
    use lab_rules::{Breach, RULES};

    use super::*;
    use crate::fields::Mapping;
    use crate::report::Wording;

    /// The ID and the original text of each hint of labs 1 to 4.
    fn hints() -> Vec<(&'static str, &'static str)> {
        let is_tested = |id| Letter::of(id).is_some_and(|it| it.lab <= 4);
        let rules = RULES.iter().filter(|rule| is_tested(rule.id));
        let mut hints: Vec<_> = rules.map(|rule| (rule.id, rule.hint)).collect();
        for breach in Breach::all() {
            if breach == Breach::NOT_REACHED || breach.rules.first().is_some_and(|it| is_tested(it))
            {
                hints.extend(breach.hint.map(|hint| (breach.name(), hint)));
            }
        }
        hints
    }

    #[test]
    fn no_hint_of_labs_1_to_4_speaks_rust() {
        for (id, message) in hints() {
            let hint = Hint { id: Some(id.to_owned()), rule: None, words: message.to_owned() };
            let text = Wording { mapping: &Mapping::default(), package: Package::Raft }
                .text(in_go(&hint, Package::Raft));
            let rust_terms = [
                "_",
                ".len()",
                "&mut",
                "::",
                "thread",
                "`None`",
                "labrt",
                "its points",
                "HashMap",
                "guard",
            ];
            assert_eq!(rust_terms.into_iter().find(|it| text.contains(it)), None, "{id}: {text}");
        }
    }

    #[test]
    fn each_hint_replaces_one_of_the_battery() {
        let hints = hints();
        let mut unknown: Vec<_> =
            [HINTS, PRESENT_HINTS, SHARDKV1_HINTS].concat().iter().map(|(id, _)| *id).collect();
        unknown.retain(|id| hints.iter().all(|(known, _)| known != id));
        assert_eq!(unknown, ["THREAD_ENDED"], "only a trail has that one");
    }
}
