//! The table of the tests of lab 5, in the form of the main table. The grader compiles this file too.

tests! {
    "5A" aimed: [Raft] {
        part_5a::quiet_return "servers that are cut off, and return" [Q1 Q2 Q4],
        part_5a::chain "the leader loses its link to one follower" [Q2 Q1],
        part_5a::hub "a leader that reaches only one follower" [Q4 Q2 Q1],
        part_5a::far_behind "elections between servers of different terms" [Q3 Q2 Q1],
    }
    "5B" aimed: [Raft] {
        part_5b::hand_over "transfers of the leadership" [T1 T2],
        part_5b::lost_target "the target of a transfer is cut off" [T2 T1],
        part_5b::first_read "reads at a new leader" [F1 F2],
        part_5b::deposed_reader "reads at a leader that was replaced" [F2 F1],
        part_5b::cheap_reads "a hundred reads without the log" [F3 F1],
    }
    "5R" wide::<20>: [Raft] {
        part_5r_links::links "random lasting cuts of single links" [Q1 Q2 Q3 Q4],
    }
    "5R" wide::<12>: [Raft] {
        part_5r_calls::transfers_and_reads "random faults, transfers and reads" [F1 F2 T1 T2],
    }
}
