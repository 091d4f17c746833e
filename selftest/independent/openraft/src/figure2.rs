//! Translates openraft's messages to those of `rpc.rs` and back, so that the tests can read them.

use labrpc::ClientEnd;
use openraft::raft::{
    AppendEntriesRequest, AppendEntriesResponse, SnapshotResponse, TransferLeaderRequest,
    TransferLeaderResponse, VoteRequest, VoteResponse,
};

use crate::native::{InstallRequest, NativeRpc};
use crate::network::Outcome;
use crate::rpc::{
    AppendEntriesArgs, AppendEntriesReply, Choice, InstallSnapshotArgs, InstallSnapshotReply,
    Position, RaftClient, RaftRpc, RequestVoteArgs, RequestVoteReply, WireEntry,
};
use crate::server::Server;
use crate::types::{
    Entry, LogId, ServiceSnapshot, StoredMembership, Types, Vote, entry_of, record_of,
};

pub(crate) fn send_request_vote(
    end: ClientEnd,
    request: &VoteRequest<Types>,
) -> Outcome<VoteResponse<Types>> {
    RaftClient::new(end).request_vote(&vote_args_of(request)).map(vote_response_of)
}

pub(crate) fn send_request_pre_vote(
    end: ClientEnd,
    request: &VoteRequest<Types>,
) -> Outcome<VoteResponse<Types>> {
    RaftClient::new(end).request_pre_vote(&vote_args_of(request)).map(vote_response_of)
}

pub(crate) fn send_append_entries(
    end: ClientEnd,
    request: AppendEntriesRequest<Types>,
) -> Outcome<AppendEntriesResponse<Types>> {
    let (prev_log_term, prev_log_index) = request.prev_log_id.map_or((0, 0), position_of);
    // Every server has the membership at index 0 from its start.
    let entries = request.entries.into_iter().filter(|entry| 0 < entry.log_id.index);
    let args = AppendEntriesArgs {
        term: request.vote.leader_id.term,
        leader_id: request.vote.leader_id.voted_for,
        prev_log_index,
        prev_log_term,
        entries: entries.map(wire_entry_of).collect(),
        leader_commit: request.leader_commit.map_or(0, |id| id.index),
    };
    let reply = RaftClient::new(end).append_entries(&args)?;
    if reply.killed {
        return Ok(None);
    }
    Ok(Some(match reply.higher {
        Some(choice) => AppendEntriesResponse::HigherVote(vote_of(reply.term, choice)),
        None if reply.success => AppendEntriesResponse::Success,
        None => AppendEntriesResponse::Conflict,
    }))
}

pub(crate) fn send_install_snapshot(
    end: ClientEnd,
    request: InstallRequest,
) -> Outcome<SnapshotResponse<Types>> {
    let (vote, ServiceSnapshot { last_included, membership, data }) = request;
    let args = InstallSnapshotArgs {
        term: vote.leader_id.term,
        leader_id: vote.leader_id.voted_for,
        last_included_index: last_included.index,
        last_included_term: last_included.leader_id.term,
        data,
        membership: membership.membership().clone(),
        membership_entry: membership.log_id().map(position_of),
    };
    let reply = RaftClient::new(end).install_snapshot(&args)?;
    Ok(reply.choice.map(|choice| SnapshotResponse::new(vote_of(reply.term, choice))))
}

impl RaftRpc for Server {
    fn request_vote(&self, args: RequestVoteArgs) -> RequestVoteReply {
        vote_reply_of(self.vote(vote_request_of(args)))
    }

    fn request_pre_vote(&self, args: RequestVoteArgs) -> RequestVoteReply {
        vote_reply_of(self.pre_vote(vote_request_of(args)))
    }

    fn append_entries(&self, args: AppendEntriesArgs) -> AppendEntriesReply {
        let previous = LogId::new_term_index(args.prev_log_term, args.prev_log_index);
        let entries = (previous.index + 1..)
            .zip(args.entries)
            .map(|(index, entry)| entry_of(index, (entry.term, entry.command, entry.membership)));
        let entries: Vec<Entry> = entries.collect();
        let request = AppendEntriesRequest::<Types> {
            vote: Vote::new_committed(args.term, args.leader_id),
            prev_log_id: Some(previous),
            leader_commit: self.committed_id(args.leader_commit, previous, &entries),
            entries,
        };
        let refusal = AppendEntriesReply::default();
        match self.append(request) {
            Some(AppendEntriesResponse::HigherVote(vote)) => AppendEntriesReply {
                term: vote.leader_id.term,
                higher: Some(choice_of(vote)),
                ..refusal
            },
            Some(response) => {
                AppendEntriesReply { term: args.term, success: response.is_success(), ..refusal }
            }
            None => AppendEntriesReply { killed: true, ..refusal },
        }
    }

    fn install_snapshot(&self, args: InstallSnapshotArgs) -> InstallSnapshotReply {
        let vote = Vote::new_committed(args.term, args.leader_id);
        let snapshot = ServiceSnapshot {
            last_included: id_of((args.last_included_term, args.last_included_index)),
            membership: StoredMembership::new(args.membership_entry.map(id_of), args.membership),
            data: args.data,
        };
        let Some(response) = self.install((vote, snapshot)) else {
            return InstallSnapshotReply { term: 0, choice: None };
        };
        InstallSnapshotReply {
            term: response.vote.leader_id.term,
            choice: Some(choice_of(response.vote)),
        }
    }

    fn transfer_leader(
        &self,
        request: TransferLeaderRequest<Types>,
    ) -> Option<TransferLeaderResponse<Types>> {
        self.transfer(request)
    }
}

impl Server {
    /// Figure 2 sends only the commit index, but openraft wants its term too. Returns the last
    /// committed entry whose term is certain, given the other fields of the request.
    fn committed_id(&self, commit_index: u64, previous: LogId, entries: &[Entry]) -> Option<LogId> {
        if let Some(committed_count) = commit_index.checked_sub(previous.index) {
            let last = entries.iter().take(committed_count as usize).next_back();
            return Some(last.map_or(previous, |entry| entry.log_id));
        }
        // If this log has the previous entry, it also has the leader's entries before that one.
        let log = self.log_store.log();
        if log.id_at(previous.index) == Some(previous) { log.id_at(commit_index) } else { None }
    }
}

fn vote_args_of(request: &VoteRequest<Types>) -> RequestVoteArgs {
    let (last_log_term, last_log_index) = request.last_log_id.map_or((0, 0), position_of);
    RequestVoteArgs {
        term: request.vote.leader_id.term,
        candidate_id: request.vote.leader_id.voted_for,
        last_log_index,
        last_log_term,
        leadership_transfer: request.leadership_transfer,
    }
}

fn vote_request_of(args: RequestVoteArgs) -> VoteRequest<Types> {
    VoteRequest {
        vote: Vote::new(args.term, args.candidate_id),
        last_log_id: Some(LogId::new_term_index(args.last_log_term, args.last_log_index)),
        leadership_transfer: args.leadership_transfer,
    }
}

fn vote_reply_of(response: Option<VoteResponse<Types>>) -> RequestVoteReply {
    let Some(response) = response else {
        return RequestVoteReply { term: 0, vote_granted: false, voter: None };
    };
    RequestVoteReply {
        term: response.vote.leader_id.term,
        vote_granted: response.vote_granted,
        voter: Some((choice_of(response.vote), response.last_log_id.map(position_of))),
    }
}

fn vote_response_of(reply: RequestVoteReply) -> Option<VoteResponse<Types>> {
    let (choice, last) = reply.voter?;
    let last_log_id = last.map(id_of);
    Some(VoteResponse::new(vote_of(reply.term, choice), last_log_id, reply.vote_granted))
}

fn wire_entry_of(entry: Entry) -> WireEntry {
    let (term, command, membership) = record_of(entry);
    WireEntry { term, command, membership }
}

fn position_of(id: LogId) -> Position {
    (id.leader_id.term, id.index)
}

fn id_of((term, index): Position) -> LogId {
    LogId::new_term_index(term, index)
}

fn choice_of(vote: Vote) -> Choice {
    (vote.leader_id.voted_for, vote.committed)
}

fn vote_of(term: u64, (candidate, committed): Choice) -> Vote {
    Vote { committed, ..Vote::new(term, candidate) }
}
