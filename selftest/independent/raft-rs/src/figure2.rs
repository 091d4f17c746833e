//! Translates messages between `raft-rs` and Figure 2.

use labrt::sync::Arc;
use tikv_raft::eraftpb::{Entry, EntryType, Message, MessageType, Snapshot};

use crate::codec::{decode, encode};
use crate::raft::Server;
use crate::rpc::{
    AnswerReadArgs, AppendEntriesArgs, AppendEntriesReply, AskReadArgs, InstallSnapshotArgs,
    InstallSnapshotReply, RaftRpc, RequestVoteArgs, RequestVoteReply, TimeoutNowArgs, WireEntry,
};

fn message(kind: MessageType, from: usize, to: usize, term: u64) -> Message {
    let mut message =
        Message { from: from as u64 + 1, to: to as u64 + 1, term, ..Message::default() };
    message.set_msg_type(kind);
    message
}

fn wire_entry_of(entry: Entry) -> WireEntry {
    let term = entry.term;
    let data = entry.data.to_vec();
    if entry.entry_type == EntryType::EntryConfChangeV2 {
        WireEntry { term, command: Vec::new(), change: Some(data) }
    } else {
        WireEntry { term, command: data, change: None }
    }
}

fn entry_of((index, entry): (u64, WireEntry)) -> Entry {
    let (entry_type, data) = match entry.change {
        Some(change) => (EntryType::EntryConfChangeV2, change),
        None => (EntryType::EntryNormal, entry.command),
    };
    Entry { entry_type, index, term: entry.term, data: data.into(), ..Entry::default() }
}

impl Server {
    /// Sends one message, and handles the answer. Returns whether a reply came.
    pub(crate) fn call(self: &Arc<Self>, peer: usize, mut request: Message) -> bool {
        let me = self.me;
        let term = request.term;
        let kind = request.get_msg_type();
        let client = &self.raft_peers[peer];
        let answer = match kind {
            MessageType::MsgRequestVote | MessageType::MsgRequestPreVote => {
                let args = RequestVoteArgs {
                    term,
                    candidate_id: me,
                    last_log_index: request.index,
                    last_log_term: request.log_term,
                    context: request.context.to_vec(),
                    commit: request.commit,
                    commit_term: request.commit_term,
                };
                let (reply, answer) = if kind == MessageType::MsgRequestVote {
                    (client.request_vote(&args), MessageType::MsgRequestVoteResponse)
                } else {
                    (client.request_pre_vote(&args), MessageType::MsgRequestPreVoteResponse)
                };
                let Ok(reply) = reply else { return false };
                if !reply.answered && reply.term <= term {
                    return true;
                }
                let mut answer = message(answer, peer, me, reply.term);
                answer.reject = !reply.vote_granted;
                answer.commit = reply.commit;
                answer.commit_term = reply.commit_term;
                answer
            }
            MessageType::MsgAppend | MessageType::MsgHeartbeat => {
                let entries = request.take_entries().into_iter().map(wire_entry_of).collect();
                let args = AppendEntriesArgs {
                    term,
                    leader_id: me,
                    prev_log_index: request.index,
                    prev_log_term: request.log_term,
                    entries,
                    leader_commit: request.commit,
                };
                let Ok(reply) = client.append_entries(&args) else { return false };
                if !reply.answered && reply.term <= term {
                    return true;
                }
                if kind == MessageType::MsgHeartbeat && reply.success {
                    let mut answer =
                        message(MessageType::MsgHeartbeatResponse, peer, me, reply.term);
                    // It names the reads that this reply confirms.
                    answer.context = request.context;
                    answer
                } else {
                    let mut answer = message(MessageType::MsgAppendResponse, peer, me, reply.term);
                    answer.reject = !reply.success;
                    answer.index = reply.index;
                    answer.reject_hint = reply.reject_hint;
                    answer.log_term = reply.log_term;
                    answer
                }
            }
            MessageType::MsgSnapshot => {
                let meta = request.get_snapshot().get_metadata();
                let args = InstallSnapshotArgs {
                    term,
                    leader_id: me,
                    last_included_index: meta.index,
                    last_included_term: meta.term,
                    data: request.get_snapshot().data.to_vec(),
                    conf: encode(meta.get_conf_state()),
                };
                let Ok(reply) = client.install_snapshot(&args) else { return false };
                if !reply.answered && reply.term <= term {
                    return true;
                }
                let mut answer = message(MessageType::MsgAppendResponse, peer, me, reply.term);
                answer.index = reply.index;
                answer
            }
            MessageType::MsgTimeoutNow => {
                return client.timeout_now(&TimeoutNowArgs { term, leader_id: me }).is_ok();
            }
            MessageType::MsgReadIndex => {
                let context = request.entries[0].data.to_vec();
                let args = AskReadArgs { reader_id: request.from as usize - 1, context };
                return client.ask_read(&args).is_ok();
            }
            MessageType::MsgReadIndexResp => {
                let context = request.entries[0].data.to_vec();
                let args = AnswerReadArgs { term, leader_id: me, context, index: request.index };
                return client.answer_read(&args).is_ok();
            }
            other => panic!("Figure 2 has no message like {other:?}"),
        };
        self.take(vec![answer]);
        true
    }

    /// Passes `request` to the library. Returns the server's term, and the answer if there is one.
    fn answer(&self, request: Message) -> (u64, Option<Message>) {
        let mut node = self.node.lock();
        if node.is_killed() {
            return (node.state().term, None);
        }
        let from = request.from;
        node.step_beyond_commit(request);
        let (mut answers, others): (Vec<_>, Vec<_>) = node.settle().into_iter().partition(|m| {
            let kinds = [
                MessageType::MsgAppendResponse,
                MessageType::MsgRequestVoteResponse,
                MessageType::MsgRequestPreVoteResponse,
            ];
            m.to == from && kinds.contains(&m.get_msg_type())
        });
        if !others.is_empty() {
            node.postpone(others);
            self.driver.notify_one();
        }
        (node.state().term, answers.pop())
    }

    fn vote(&self, kind: MessageType, args: RequestVoteArgs) -> RequestVoteReply {
        let mut request = message(kind, args.candidate_id, self.me, args.term);
        request.index = args.last_log_index;
        request.log_term = args.last_log_term;
        request.context = args.context.into();
        request.commit = args.commit;
        request.commit_term = args.commit_term;
        let (term, answer) = self.answer(request);
        let Some(answer) = answer else {
            return RequestVoteReply { term, ..RequestVoteReply::default() };
        };
        RequestVoteReply {
            term: answer.term,
            vote_granted: !answer.reject,
            answered: true,
            commit: answer.commit,
            commit_term: answer.commit_term,
        }
    }
}

impl RaftRpc for Server {
    fn request_vote(&self, args: RequestVoteArgs) -> RequestVoteReply {
        self.vote(MessageType::MsgRequestVote, args)
    }

    fn request_pre_vote(&self, args: RequestVoteArgs) -> RequestVoteReply {
        self.vote(MessageType::MsgRequestPreVote, args)
    }

    fn append_entries(&self, args: AppendEntriesArgs) -> AppendEntriesReply {
        let mut request = message(MessageType::MsgAppend, args.leader_id, self.me, args.term);
        request.index = args.prev_log_index;
        request.log_term = args.prev_log_term;
        request.commit = args.leader_commit;
        let entries = (args.prev_log_index + 1..).zip(args.entries).map(entry_of);
        request.set_entries(entries.collect::<Vec<_>>().into());
        let (term, answer) = self.answer(request);
        let Some(answer) = answer else {
            return AppendEntriesReply { term, ..AppendEntriesReply::default() };
        };
        AppendEntriesReply {
            term: answer.term,
            // If the leader's term is old, `raft-rs` does not refuse, but answers with the new
            // term.
            success: !answer.reject && answer.term == args.term,
            answered: true,
            index: answer.index,
            reject_hint: answer.reject_hint,
            log_term: answer.log_term,
        }
    }

    fn install_snapshot(&self, args: InstallSnapshotArgs) -> InstallSnapshotReply {
        let mut request = message(MessageType::MsgSnapshot, args.leader_id, self.me, args.term);
        let mut snapshot = Snapshot::default();
        let meta = snapshot.mut_metadata();
        meta.index = args.last_included_index;
        meta.term = args.last_included_term;
        meta.set_conf_state(decode(&args.conf));
        snapshot.data = args.data.into();
        request.set_snapshot(snapshot);
        let (term, answer) = self.answer(request);
        match answer {
            None => InstallSnapshotReply { term, ..InstallSnapshotReply::default() },
            Some(answer) => {
                InstallSnapshotReply { term: answer.term, answered: true, index: answer.index }
            }
        }
    }

    fn timeout_now(&self, args: TimeoutNowArgs) {
        self.answer(message(MessageType::MsgTimeoutNow, args.leader_id, self.me, args.term));
    }

    fn ask_read(&self, args: AskReadArgs) {
        // The library's request has no term, because any leader may answer it.
        let mut request = message(MessageType::MsgReadIndex, args.reader_id, self.me, 0);
        request.entries.push(Entry { data: args.context.into(), ..Entry::default() });
        self.answer(request);
    }

    fn answer_read(&self, args: AnswerReadArgs) {
        let mut result = message(MessageType::MsgReadIndexResp, args.leader_id, self.me, args.term);
        result.entries.push(Entry { data: args.context.into(), ..Entry::default() });
        result.index = args.index;
        self.answer(result);
    }
}
