//! The calls of `confirm_read` that wait for the library's answer.

use std::collections::{BTreeMap, BTreeSet};

use labrt::channel::{Receiver, Sender, bounded};
use tikv_raft::ReadState;
use tikv_raft::eraftpb::{Message, MessageType};

/// The name of a read, which the library returns with the index.
pub(crate) type Context = Vec<u8>;

#[derive(Default)]
pub(crate) struct Reads {
    waiting: BTreeMap<Context, Sender<u64>>,
    /// The reads that other servers have passed on to this one.
    forwarded: BTreeSet<Context>,
}

impl Reads {
    /// Returns the context of a new read, and the channel on which its index arrives.
    pub(crate) fn add(&mut self) -> (Context, Receiver<u64>) {
        // A counter would repeat the contexts of other servers, and of the time before a restart.
        let context = labrt::rand::random::<u64>().to_le_bytes().to_vec();
        let (answer, index) = bounded(1);
        self.waiting.insert(context.clone(), answer);
        (context, index)
    }

    /// Whether `message` is a read that has arrived before. The library would queue it again, and late
    /// replies for its first copy would confirm all reads before it.
    pub(crate) fn is_repeated(&mut self, message: &Message) -> bool {
        message.get_msg_type() == MessageType::MsgReadIndex
            && message.entries.iter().any(|read| !self.forwarded.insert(read.data.to_vec()))
    }

    pub(crate) fn answer(&mut self, read: ReadState) {
        if let Some(answer) = self.waiting.remove(&read.request_ctx) {
            let _ = answer.try_send(read.index);
        }
    }

    pub(crate) fn forget(&mut self, context: &Context) {
        self.waiting.remove(context);
    }
}
