//! A report shows the real fields of a server, and the lines that have run.

use crate::solution::Solution;

#[test]
fn a_wrong_assignment_in_a_callee_begins_the_trail_and_is_marked() {
    let cut = "rf.log = rf.log[:end-rf.base]";
    let solution = Solution::correct().edit(
        "entries []Entry) {",
        &format!(
            "entries []Entry) {{
            if end := first + len(entries); len(entries) > 0 && end > rf.base && end <= rf.lastIndex() {{
                {cut}
                rf.persist()
            }} else if len(entries) < 0 {{
                panic(`this line never runs`)
            }}"
        ),
    );
    solution
        .run("2X::old_requests")
        .says("log has lost its last")
        .says("only lines that ran")
        .says(&solution.marked(cut))
        .lacks("never runs");
}

#[test]
fn a_role_has_the_name_of_its_constant() {
    Solution::correct()
        .edit("rf.isMajority(votes)", "votes > 0")
        .run("2A::re_election")
        .says("follower -> leader")
        .lacks("not shown");
}

#[test]
fn a_constant_is_also_found_in_a_parallel_assignment() {
    Solution::correct()
        .edit("\trf.role = follower", "\trf.votedFor, rf.role = rf.votedFor, follower")
        .edit("rf.isMajority(votes)", "votes > 0")
        .run("2A::re_election")
        .says("follower -> leader");
}

#[test]
fn a_stuck_call_begins_with_the_line_where_it_waits() {
    let wait = "<-make(chan int)";
    let solution =
        Solution::correct().edit("(int, int, bool) {", &format!("(int, int, bool) {{\n{wait}"));
    solution
        .run("2B::basic_agree")
        .says("trail   `Start` of server")
        .says(&format!("code    {}", solution.line_of(wait)));
}

/// Go randomizes the iteration order of each map, and the replay itself iterates over the maps in
/// the state.
#[test]
fn a_solution_that_iterates_over_maps_is_replayed_with_its_state() {
    Solution::correct()
        .edit("type Raft struct {", "type Raft struct {\nseen map[int]int")
        .edit(
            "func (rf *Raft) postponeElection() {",
            "func (rf *Raft) postponeElection() {
            rf.seen = map[int]int{1: 1, 2: 2, 3: rf.currentTerm}
            for count := range rf.seen { for ; count > 0; count-- { rand.Int() }; break }",
        )
        .edit("rf.commit(last)", "rf.commit(rf.lastIndex())")
        .run("2X::vouched")
        .says("commitIndex")
        .lacks("not shown");
}
