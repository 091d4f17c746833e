//! The field mapping is inferred from behaviour, and an uncertain field fails no solution.

use std::process::Command;

use crate::solution::Solution;

/// A correct solution whose message fields have meaningless names, and whose messages count entries
/// from 0.
fn obscure() -> Solution {
    let solution = Solution::correct()
        .edit(
            "rf.me, prev, rf.termAt(prev), rf.commitIndex,",
            "rf.me, prev - 1, rf.termAt(prev), rf.commitIndex - 1,",
        )
        .edit("args.PrevLogIndex", "(args.PrevLogIndex + 1)")
        .edit("args.LeaderCommit", "(args.LeaderCommit + 1)")
        .edit("if reply.Success", "if !reply.Success")
        .edit("reply.Success = true", "reply.Success = false")
        .edit("isCurrent :=", "reply.Success = true; isCurrent :=");
    let names = "PrevLogIndex=A PrevLogTerm=B LeaderCommit=C LastLogIndex=D LastLogTerm=E CandidateId=F \
        LastIncludedIndex=G LastIncludedTerm=H VoteGranted=I Success=Rejected Data=Blob Entries=Batch Term=Epoch";
    let pairs = names.split(' ').filter_map(|pair| pair.split_once('='));
    pairs.fold(solution, |it, (old, new)| it.edit(old, new)).edit("SnapshotEpoch", "SnapshotTerm")
}

#[test]
fn behaviour_tells_the_fields() {
    obscure()
        .run("conflicts vouched up_to_date one_vote partial_snapshot figure8_steps rejoin")
        .passes()
        .says(r#"prev_log_index = "A+1", prev_log_term = "B", leader_commit = "C+1""#)
        .says(r#"success = "!Rejected""#)
        .says("all message checks are on")
        .lacks("skipped");
}

#[test]
fn a_bug_shows_under_the_solutions_own_names() {
    let solution = obscure().edit("rf.commit(last)", "rf.commit(rf.lastIndex())");
    solution.run("vouched").exits(1).says("A5").says("{Epoch: ").says("A+1: ");
}

#[test]
fn a_field_with_a_rival_is_left_to_the_user() {
    let solution = Solution::correct()
        .edit("LastLogTerm int", "LastLogTerm, Twin int")
        .edit("rf.termAt(rf.lastIndex())}", "rf.termAt(rf.lastIndex()), rf.termAt(rf.lastIndex())}")
        .edit("LastLogTerm", "Newest");
    let tests = "rejoin persist2 up_to_date";
    solution
        .run(tests)
        .passes()
        .says("not found: last_log_term (perhaps Newest or Twin)")
        .says("some message checks are off; raftlab-fields.toml can")
        .says("skipped 2X::up_to_date");
    let solution = solution.with("raftlab-fields.toml", "[RequestVote]\nlast_log_term = 'Newest'");
    solution.run(tests).passes().says("all message checks are on").lacks("skipped");
    solution
        .edit("'Newest'", "'Oldest'")
        .run(tests)
        .exits(3)
        .says("raftlab-fields.toml: [RequestVote]");
}

#[test]
fn a_commit_index_is_no_rival_of_the_last_index() {
    Solution::correct()
        .edit("VoteArgs struct{", "VoteArgs struct{ Committed,")
        .edit("VoteArgs{rf.", "VoteArgs{rf.commitIndex, rf.")
        .edit("LastLogIndex", "Newest")
        .run("up_to_date")
        .passes()
        .says(r#"last_log_index = "Newest""#);
}

#[test]
fn a_mapping_file_of_0_8_0_means_the_same() {
    let archive = concat!(env!("CARGO_MANIFEST_DIR"), "/../grader/tests/releases/0.8.0.tar.gz");
    let tar = Command::new("tar").args(["-xzOf", archive, "raftlab-fields.toml"]).output();
    let file = String::from_utf8(tar.expect("tar runs").stdout).expect("a text");
    Solution::correct()
        .with("raftlab-fields.toml", &file)
        .run("basic_agree")
        .passes()
        .says("leader_commit")
        .says("some message checks are off");
}

#[test]
fn a_missing_field_accuses_nobody() {
    for (key, skipped) in [
        ("RequestVote.candidate_id", "one_vote"),
        ("AppendBatch.entries", "conflicts"),
        ("InstallSnapshot.term", "snapshot_once"),
    ] {
        let solution = obscure().with("raftlab-fields.toml", &format!("{key} = ''"));
        solution
            .run("rejoin snapshot_install 2X")
            .passes()
            .says(&format!("2X::{skipped},"))
            .lacks("2X::stalled_threads,")
            .lacks("cannot read the messages")
            .lacks("Warnings");
        solution.run("snapshot_install --replay").passes().lacks("warning");
    }
}

#[test]
fn with_hidden_no_ops_the_index_in_the_log_counts_and_not_that_of_the_command() {
    let helper = "package raft\nfunc (rf *Raft) numberAt(index int) int { return rf.log[index-rf.base].Number }";
    Solution::correct()
        .with("raft/numbers.go", helper)
        .edit("type Entry struct {", "type Entry struct { Number int")
        .edit(
            "Entry{rf.currentTerm, command}",
            "Entry{rf.numberAt(rf.lastIndex()) + 1, rf.currentTerm, command}",
        )
        .edit("return rf.lastIndex(), ", "return rf.numberAt(rf.lastIndex()), ")
        .edit(
            "\tgo func(term int)",
            "rf.log = append(rf.log, Entry{rf.numberAt(rf.lastIndex()), rf.currentTerm, nil})
            rf.persist(); go func(term int)",
        )
        .edit(
            "rf.mu.Unlock()\n\t\tapplyCh <-",
            "if message.SnapshotValid { message.SnapshotIndex = rf.log[0].Number
            } else if message.Command == nil { continue
            } else { message.CommandIndex = rf.numberAt(message.CommandIndex) }
            rf.mu.Unlock(); applyCh <-",
        )
        .edit(
            "if index > rf.base {\n\t\trf.compact(",
            "if number := index; number > rf.log[0].Number {
            for index = rf.base; rf.numberAt(index) < number; index++ {}
            rf.compact(number, ",
        )
        .edit("compact(index, term int", "compact(number, index, term int")
        .edit("{{Term: term}}", "{{Number: number, Term: term}}")
        .edit("compact(args.", "compact(args.Number, args.")
        .edit("type SnapshotArgs struct {", "type SnapshotArgs struct { Number int")
        .edit("SnapshotArgs{rf.", "SnapshotArgs{rf.log[0].Number, rf.")
        .edit("LastIncludedIndex", "Position")
        .edit("PrevLogIndex", "Before")
        .run("basic_agree rejoin snapshot_install lost_acknowledgements")
        .passes()
        .says(r#"last_included_index = "Position""#)
        .says("all message checks are on")
        .lacks("Number");
}

/// A correct solution whose replies have no booleans. AppendEntries answers with numbers, two of
/// which mean success, and RequestVote with strings.
fn with_status_codes() -> Solution {
    let codes = "package raft\ntype status uint8\nconst ( refused status = iota; stored; alive )
        func accepting(count int) status { if count == 0 { return alive }; return stored }";
    Solution::correct()
        .with("raft/codes.go", codes)
        .edit("Success bool", "Status status")
        .edit("if reply.Success", "if reply.Status != refused")
        .edit("reply.Success = true", "reply.Status = accepting(len(args.Entries))")
        .edit("VoteGranted bool", "Err string")
        .edit("; reply.VoteGranted {", "; reply.Err == `` {")
        .edit("\tisFree :=", "reply.Err = `no, ` + rf.deadline.String(); isFree :=")
        .edit("VoteGranted = args.CandidateId, true", "Err = args.CandidateId, ``")
}

#[test]
fn status_codes_take_the_place_of_booleans() {
    with_status_codes()
        .run("conflicts vouched stale_leader one_vote late_votes old_requests")
        .passes()
        .says(r#"success = "Status == stored || Status == alive""#)
        .says(r#"vote_granted = 'Err == ""'"#)
        .lacks("skipped");
    let cutting = with_status_codes().edit("rf.termAt(index) != entry.Term", "entry.Term > 0");
    cutting.run("conflicts").exits(1).says("A2");
}

#[test]
fn the_file_compares_with_a_known_constant() {
    let run = |expression| {
        let file = format!("AppendEntries.success = '{expression}'");
        with_status_codes().with("raftlab-fields.toml", &file).run("conflicts")
    };
    run("Status != refused")
        .passes()
        .says("overrides what the runner has inferred")
        .lacks("skipped");
    run("Status == fine").exits(3).says("the known ones are: refused, stored, alive");
}

#[test]
fn a_code_that_only_refuses_old_terms_is_not_taken_for_success() {
    Solution::correct()
        .edit("Success bool", "Err string")
        .edit("case !isCurrent:", "case !isCurrent: reply.Err = `old term`")
        .edit("if reply.Success", "if reply.Err == `` && reply.RetryFrom == 0")
        .edit("reply.Success = true", "")
        .run("conflicts one_vote")
        .passes()
        .says("not found: success")
        .says("skipped 2X::conflicts");
}

#[test]
fn without_a_field_to_name_the_file_is_not_recommended_and_votes_are_still_tested() {
    Solution::correct()
        .edit("PrevLogTerm, LeaderCommit int", "PrevLogTerm int; LeaderCommit float64")
        .edit("rf.commitIndex, entries", "float64(rf.commitIndex), entries")
        .edit("args.LeaderCommit", "int(args.LeaderCommit)")
        .edit("rf.votedFor == nobody ||", "true ||")
        .run("one_vote vouched")
        .exits(1)
        .says("E5")
        .says("skipped 2X::vouched")
        .lacks("raftlab-fields.toml");
}

#[test]
fn the_file_is_not_recommended_for_entries_behind_a_dummy() {
    obscure()
        .edit("[]Entry(nil)", "[]Entry{{}}")
        .edit("args.Batch", "args.Batch[1:]")
        .run("rejoin")
        .passes()
        .says("entry_term")
        .lacks("entry_term (perhaps")
        .lacks("raftlab-fields.toml");
}

#[test]
fn a_rare_code_means_what_the_leader_takes_it_for() {
    with_status_codes()
        .edit("stored; alive", "stored; alive; replaced; mismatch")
        .edit("reply.Status != refused", "s := reply.Status; s == stored || s == alive || s == replaced")
        .edit("accepting(len(args.Entries))", "accepting(len(args.Entries)); if prev >= rf.base && prev < rf.lastIndex() && rf.termAt(prev+1) < args.Term { reply.Status = replaced }")
        .edit("\t\treply.ConflictTerm, reply", "reply.Status = mismatch; reply.ConflictTerm, reply")
        .run("conflicts")
        .passes()
        .says(r#"Status == alive || Status == replaced""#);
}

#[test]
fn a_bug_does_not_hide_the_status_codes() {
    let careless = with_status_codes().edit("isUpToDate := ", "isUpToDate := true || ");
    careless.run("up_to_date").exits(1).says("E6").lacks("skipped");
    let panicking = with_status_codes()
        .edit("stored", "accepted")
        .edit("isCurrent :=", "if args.PrevLogIndex > 8 { panic(1) }; isCurrent :=");
    panicking.run("basic_agree").says(r#"success = "Status == accepted || Status == alive""#);
}
