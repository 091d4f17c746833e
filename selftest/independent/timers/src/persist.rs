//! The state that survives a crash. Figure 2, "Persistent state"; paper §5.1.

use crate::state::RaftState;

impl RaftState {
    /// Saves term, vote, log and snapshot together. Call it after every change, before you release
    /// the lock: no other server may learn of something that a crash can still undo.
    pub(crate) fn persist(&self) {
        let mut encoder = labgob::Encoder::new();
        encoder.encode(&self.current_term).expect("a term can be encoded");
        encoder.encode(&self.voted_for).expect("a vote can be encoded");
        encoder.encode(&self.log).expect("a log can be encoded");
        self.persister.save(&encoder.finish(), &self.snapshot);
    }

    /// Restores the state from before the last crash. Does nothing if nothing was saved.
    pub(crate) fn restore(&mut self) {
        let saved = self.persister.raft_state();
        if saved.is_empty() {
            return;
        }
        let mut decoder = labgob::Decoder::new(&saved);
        self.current_term = decoder.decode().expect("P3: the term was saved first");
        self.voted_for = decoder.decode().expect("P3: the vote was saved second");
        self.log = decoder.decode().expect("P3: the log was saved third");
        decoder.finish().expect("P3: nothing else was saved");
        self.snapshot = self.persister.snapshot();

        // The service reads the saved snapshot itself, and continues after it.
        self.commit_index = self.log.snapshot_index();
        self.last_applied = self.log.snapshot_index();
    }
}
