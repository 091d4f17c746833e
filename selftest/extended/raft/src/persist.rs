//! The state that survives a crash (part 2C; with a snapshot, 2D; with voters, 5C).
//!
//! Figure 2, "Persistent state"; paper §5.1, §7. Rules P1, P2, P3, N2, N3, N10, J3, J4.

use std::fmt;

use labgob::{DecodeError, Decoder, EncodeError, Encoder};

use crate::log::{Entry, EntryId, Log};
use crate::state::RaftState;

impl RaftState {
    /// Saves term, vote and log together with the snapshot (N2). Call this after every change,
    /// before you release the lock, so that the server sends nothing that depends on an unsaved
    /// change (P1). Does not wait (L4).
    #[track_caller]
    pub(crate) fn persist(&mut self) {
        // A snapshot can be large, so only a new one is passed: it has another base or size.
        let saved_snapshot = (self.encoded.base, self.persister.snapshot_bytes());
        self.encode().expect("P3: integers and bytes can be encoded");
        if saved_snapshot == (self.log.base(), self.snapshot.len()) {
            labapi::extensions::save_raft_state(&self.persister, self.encoded.encoder.as_bytes());
        } else {
            self.persister.save(self.encoded.encoder.as_bytes(), &self.snapshot);
        }
        self.saved = self.persistent();
    }

    /// Restores the state from before the last crash. Does nothing if nothing was saved. The server
    /// starts as a follower in both cases. Rules P2, P3, N3.
    ///
    /// # Panics
    /// If the saved bytes cannot be decoded. A server that continued without its state would break
    /// its promises to the others.
    pub(crate) fn restore(&mut self) {
        let state = self.persister.raft_state();
        if state.is_empty() {
            return; // P2: the first start
        }
        if let Err(error) = self.decode(&state) {
            panic!("P3: the saved state cannot be read back: {error}");
        }
        self.snapshot = self.persister.snapshot();
        // N3: the entries in a snapshot were committed. The snapshot is applied before later
        // entries.
        self.commit_index = self.log.base().index;
        self.announced_commit = self.commit_index; // The applier checks before it first waits.
        self.saved = self.persistent();
    }

    /// Encodes the persistent part of the state: the entries of the log, then term, vote and base.
    /// The base has the index and term of the snapshot's last entry. It also shows the index of the
    /// first entry (N2). Its voters come last (J4).
    fn encode(&mut self) -> Result<(), EncodeError> {
        let encoder = self.encoded.up_to_end_of(&self.log)?;
        encoder.encode(&self.current_term)?;
        encoder.encode(&self.voted_for)?;
        encoder.encode(&self.log.base())?;
        encoder.encode(self.log.voters_at(self.log.base().index))
    }

    /// Reads back what [`encode`](Self::encode) wrote, in the same order (P3).
    fn decode(&mut self, state: &[u8]) -> Result<(), DecodeError> {
        let mut decoder = Decoder::new(state);
        let mut entries = Vec::new();
        // The log ends where a value of another type begins: the term.
        while let Ok((term, command, voters)) = decoder.decode() {
            entries.push(Entry { term, command, voters });
        }
        self.current_term = decoder.decode()?;
        self.voted_for = decoder.decode()?;
        let base: EntryId = decoder.decode()?;
        self.log = Log::new(base, decoder.decode()?); // J4: not the initial configuration
        for entry in entries {
            self.log.append(entry);
        }
        decoder.finish()
    }
}

/// Keeps the bytes of the last save, so that a save encodes only new entries. Encoding a long log
/// again for each new entry would take most of a server's time.
#[derive(Default)]
pub(crate) struct EncodedState {
    base: EntryId,
    /// The terms of the entries in `encoder`. The entries come first, because they rarely change.
    terms: Vec<u64>,
    encoder: Encoder,
}

/// Omits the bytes, which would only repeat the log in the report of a failure.
impl fmt::Debug for EncodedState {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("EncodedState").finish_non_exhaustive()
    }
}

impl EncodedState {
    /// Makes `encoder` end after the entries of `log`, and returns it.
    fn up_to_end_of(&mut self, log: &Log) -> Result<&mut Encoder, EncodeError> {
        if self.base != log.base() {
            self.base = log.base();
            self.terms.clear();
        }
        // If the last entry is the same, so are all entries before it: the Log Matching Property,
        // §5.3.
        while let Some(&term) = self.terms.last() {
            let last_index = self.base.index + self.terms.len() as u64;
            if last_index <= log.last_index() && log.term_at(last_index) == term {
                break;
            }
            self.terms.pop();
        }
        self.encoder.truncate(self.terms.len());
        for Entry { term, command, voters } in &log.entries()[self.terms.len()..] {
            self.encoder.encode(&(term, command, voters))?;
            self.terms.push(*term);
        }
        Ok(&mut self.encoder)
    }
}
