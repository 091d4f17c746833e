//! The end of a Raft state that the disk does not have yet.

/// The Raft state from `offset` on. The disk already has the bytes before that.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Tail {
    pub(crate) offset: usize,
    pub(crate) bytes: Vec<u8>,
}

impl Tail {
    /// Merges a new save into the tail. The first `kept_bytes` of `raft_state` are the same as in
    /// the previous save.
    pub(crate) fn update(&mut self, raft_state: &[u8], kept_bytes: usize) {
        self.offset = self.offset.min(kept_bytes);
        self.bytes.truncate(kept_bytes - self.offset);
        self.bytes.extend_from_slice(&raft_state[self.end()..]);
    }

    /// Takes the bytes for the disk, and leaves the empty tail that follows them.
    pub(crate) fn take(&mut self) -> Self {
        std::mem::replace(self, Self { offset: self.end(), bytes: Vec::new() })
    }

    fn end(&self) -> usize {
        self.offset + self.bytes.len()
    }
}

#[cfg(test)]
impl Tail {
    pub(crate) fn whole(raft_state: &[u8]) -> Self {
        Self { offset: 0, bytes: raft_state.to_vec() }
    }
}
