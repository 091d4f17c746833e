//! Rules Q1, Q2, Q3 and Q4: pre-votes, and a leader that stays as long as it has a majority. Only
//! the scenarios of lab 5 check them.

use crate::breach::{Rule, breaches, r};

#[rustfmt::skip]
pub(crate) const RULES: &[Rule] = &[
    r("Q1", "a server raises its term only after a majority has granted a pre-vote",
        "a higher term deposes the leader, even if the candidate cannot win; so first ask whether you \
         could win (PreVote), without changing any peer's term, vote or timer"),
    r("Q2", "a server refuses candidates while it has a leader, and no longer",
        "refuse votes and pre-votes if you lead, or have heard your leader within the shortest \
         election timeout; after that time, forget the leader"),
    r("Q3", "pre-votes work between servers of different terms",
        "answer each pre-vote with your term, count a yes from an earlier term, and adopt the later \
         term of a refusal"),
    r("Q4", "a leader sends heartbeats as long as a majority replies, and no longer",
        "note when each peer last replied, and step down if no majority has for a second (CheckQuorum); \
         the leader counts itself"),
];

breaches! {
    TERM_RAISED_ALONE: Limit, suggests ["Q1", "T1"], follows Disruption,
        "a server without a majority raises its term, which would depose the leader at its return";
    HOPELESS_CANDIDATE: Limit, suggests ["Q1", "E6"], follows Disruption,
        "the terms rise, although no server can win an election",
        hint "grant a pre-vote only for a log that would get your vote";
    LEADER_DISTURBED: Limit, fits ["Q2", "Q1", "Q4", "T1"], follows Disruption,
        "a leader is deposed, although it reaches a majority";
    MAJORITY_STUCK: Limit, fits ["Q4", "Q2", "Q3", "Q1", "T2"], follows Majority,
        "a connected majority does not apply new commands";
}
