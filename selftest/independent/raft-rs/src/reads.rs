//! The calls of `confirm_read` that wait for the library's answer.

use std::collections::BTreeMap;

use labrt::channel::{Receiver, Sender, bounded};
use tikv_raft::ReadState;

/// The name of a read, which the library returns with the index.
pub(crate) type Context = Vec<u8>;

#[derive(Default)]
pub(crate) struct Reads {
    waiting: BTreeMap<Context, Sender<u64>>,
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

    pub(crate) fn answer(&mut self, read: ReadState) {
        if let Some(answer) = self.waiting.remove(&read.request_ctx) {
            let _ = answer.try_send(read.index);
        }
    }

    pub(crate) fn forget(&mut self, context: &Context) {
        self.waiting.remove(context);
    }
}
