//! A report says only what is true of its run, and quotes no unrelated code.

use crate::solution::Solution;

#[test]
fn a_voter_that_has_truncated_its_log_is_not_told_to_compare_logs() {
    Solution::correct()
        .edit(
            "entries []Entry) {",
            "entries []Entry) {
            if end := first + len(entries); end > rf.base && end <= rf.lastIndex() { rf.log = rf.log[:end-rf.base]; rf.persist() }",
        )
        // Without its term, a refusal does not reveal the loss before the vote does.
        .edit("reply.RetryFrom = rf.lastIndex() + 1", "reply.Term, reply.RetryFrom = 0, rf.lastIndex()+1")
        .run("2X::old_requests")
        .says("a server votes for a log that is behind")
        .says("hint A2")
        .lacks("hint E6");
}
