//! The table of the tests of lab 5, in the form of the main table. The grader compiles this file too.

tests! {
    "5A" targeted: [Raft] {
        part_5a::quiet_return "servers that are cut off, and return" [Q1 Q2 Q4],
        part_5a::chain "the leader loses its link to one follower" [Q2 Q1],
        part_5a::hub "a leader that reaches only one follower" [Q4 Q2 Q1],
        part_5a::far_behind "elections between servers of different terms" [Q3 Q2 Q1],
    }
    "5B" targeted: [Raft] {
        part_5b::hand_over "leadership transfers" [T1 T2],
        part_5b::lost_target "the target of a transfer is cut off" [T2 T1],
        part_5b::first_read "reads at a new leader" [F1 F2],
        part_5b::deposed_reader "reads at a leader that was replaced" [F2 F1],
        part_5b::cheap_reads "a hundred reads without the log" [F3 F1],
    }
    "5C" sweeping: [Raft] {
        part_5c::grow_and_shrink "three voters become five, four, one and three" [J1 J3 J7],
        part_5c::absent_newcomer "a learner that cannot be reached" [J5 J1],
        part_5c::replace_all "three new servers replace the initial configuration" [J1 J7 J6],
        part_5c::remove_leader "a leader removes itself, and restarts" [J7 J3],
        part_5c::lonely_leader "membership changes at a leader without a quorum" [J1 J5 J7],
        part_5c::two_changes "two leaders append different configuration changes" [J2 J1],
        part_5c::undone_change "a later leader overwrites a configuration change" [J3 J1],
        part_5c::interrupted_change "crashes at any moment of a change" [J6 J3],
        part_5c::voters_in_snapshot "changes with a snapshot at every index" [J4 J3],
    }
    "5R" wide::<20>: [Raft] {
        part_5r_links::links "random lasting cuts of single links" [Q1 Q2 Q3 Q4],
    }
    "5R" wide::<12>: [Raft] {
        part_5r_calls::transfers_and_reads "random faults, transfers and reads" [F1 F2 T1 T2],
    }
    "5R" wide::<24>: [Raft] {
        part_5r_changes::changes "random faults and membership changes" [J1 J2 J3 J4 J5 J6 J7],
    }
}
