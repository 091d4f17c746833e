//! Rules M1, M2, M3, M4, M5, M6, M7, M8, M9, M10, M11, M12 and M13: shards that move between
//! groups.
//!
//! The messages between groups have no fixed format, so the harness sees only the answers to
//! clients, and how much servers save. A lost value fits several rules, so a report lists the
//! test's own rules first.

use crate::breach::{Rule, breaches, r};

#[rustfmt::skip]
pub(crate) const RULES: &[Rule] = &[
    r("M1", "a group changes its configuration and its shards only through its log",
        "put each configuration and each arriving shard into the log, and let only the apply loop \
         act on them"),
    r("M2", "a group skips no move that concerns it",
        "ask for the next configuration, not the latest, and adopt it when the moves of the \
         present one are finished, also after the group has left"),
    r("M3", "a group serves only shards that it owns and has, and the apply loop decides",
        "a configuration may be in the log before a request, so check the shard again when you \
         apply the request"),
    r("M4", "a group hands a shard over only complete, and after its last write",
        "copy a shard only after you have applied the configuration that takes it away, and never \
         while you still wait for it"),
    r("M5", "a repeated or late transfer changes nothing",
        "name a move by configuration and shard, and store or delete a shard only while exactly this \
         move is pending"),
    r("M6", "the request table travels with the shard, and the higher number wins",
        "send the table with the keys, and keep the higher number for each client"),
    r("M7", "a refusal uses up no request number",
        "the clerk keeps its number after a refusal, and the server records only what it has done"),
    r("M8", "every new leader finishes the pending moves, without help from clerks",
        "look for pending moves in the replicated state in every round, commit an entry in each term, \
         and confirm old moves again"),
    r("M9", "a snapshot holds configuration, request table and pending moves, and replaces all state",
        "keep all replicated state in one struct, and check the size of the log after every \
         entry, even a refused one"),
    r("M10", "groups never wait for each other in a cycle, or for a shard that has had no owner",
        "release the lock before you call another group, and serve a shard at once if it has \
         never had an owner"),
    r("M11", "a clerk asks the controller again when a group refuses or stays silent",
        "try each server of the group once, even after a refusal, then ask for the latest \
         configuration"),
    r("M12", "the source group deletes a shard, but only after the destination group has committed it",
        "confirm a shard after it was applied, and let the source group delete it through its log"),
    r("M13", "a move delays only its own shards",
        "give each shard a state of its own, and each transfer a thread of its own"),
];

// The rules about moves that may cause each kind of symptom of a key/value service.
pub(crate) const DOUBLES: &[&str] = &["M6", "M7", "M9", "M1"];
pub(crate) const LOSES: &[&str] = &["M3", "M4", "M5", "M2", "M1", "M7", "M9", "M12"];
pub(crate) const HANGS: &[&str] = &["M8", "M2", "M10", "M11", "M5", "M9", "M1", "M12"];
pub(crate) const SNAPSHOTS: &[&str] = &["M9"];

breaches! {
    SERVED_WITHOUT_OWNER: Harm, suggests ["M3", "M2", "K1"], follows Actor,
        "a client gets an answer while the owner of its shard is down";
    MOVE_UNFINISHED: Limit, fits ["M8", "M12", "M9", "M5", "M2"], follows Actor,
        "a shard gets no answer, although its move had time to finish", family HANG;
    STAYS_WITH_GROUP: Limit, proves ["M11"], follows Actor,
        "a clerk stays with a group that is gone, and never asks the controller";
    SHARD_CLERK_FLOODS: Limit + own_limit (amount), proves ["M11"], follows Traffic,
        "a clerk of the groups tries again without a pause",
        hint "sleep after each round in which no server has taken the request";
    GROUP_FLOODS: Limit + own_limit (amount), proves ["M8"], follows Traffic,
        "a group calls another group or the controller again without a pause",
        hint "sleep between two tries of a move, and between two queries";
    SHARD_KEPT: Limit + own_limit (amount), suggests ["M12", "M9", "K8"], follows Actor,
        "a group keeps more bytes than its shards need";
    OTHER_SHARD_WAITS: Limit, suggests ["M13", "M8", "M10"], follows Actor,
        "a shard gets no answer while the move of another one cannot finish";

    // In MIT's present edition, controllers are clients, and move the shards themselves.
    CHANGE_HANGS: Limit, fits ["M8", "M5", "M9", "K2", "K7"], follows Actor,
        "a call of a controller does not end", family HANG;
    CONTROLLER_LOOPS: Limit, fits ["M8", "M5", "G1", "M9"], follows Nothing,
        "a controller gets answers, and keeps repeating its calls";
    CHANGE_ENDS_EARLY: Harm, suggests ["M4", "M8"], follows Actor,
        "a change ends while one of its groups is down";
    CHANGE_NOT_RECOVERED: Harm, proves ["M8"], follows Nothing,
        "a new controller does not finish an interrupted change";
    FORMER_OWNER_ANSWERS: Harm, suggests ["M3", "M9", "M5"], follows Nothing,
        "a group answers for a shard that it has given away";
    OWNER_REFUSES: Limit, fits ["M5", "M9", "M8", "G1", "M4"], follows Nothing,
        "a group keeps refusing a shard that it owns";
    CLERK_RETURNS_ERROR: Harm, suggests ["M11"], follows Nothing,
        "a clerk gives up, and returns an error that its caller cannot expect",
        hint "query the configuration again, and repeat the request until the owner answers, however long that takes";
    ASKS_FORMER_OWNER: Limit, proves ["M11"], follows Nothing,
        "a clerk keeps asking a group that no longer owns the shard";
}
