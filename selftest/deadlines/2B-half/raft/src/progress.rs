//! A leader's knowledge of one peer's log. Rules E12, C5, C6, R3.

#[derive(Clone, Debug)]
pub(crate) struct Progress {
    /// A guess: the first entry that the peer lacks.
    pub(crate) next_index: u64,
    /// The last entry that the peer has acknowledged.
    pub(crate) match_index: u64,
    /// The last entry that was sent. Between two heartbeats, only later ones are sent (R3).
    pub(crate) sent_index: u64,
    /// The last entry that was sent a second time.
    repeated_index: u64,
}

impl Progress {
    pub(crate) fn new(last_index: u64) -> Self {
        Self {
            next_index: last_index + 1,
            match_index: 0,
            sent_index: last_index,
            repeated_index: 0,
        }
    }

    pub(crate) fn acknowledge(&mut self, index: u64) {
        self.match_index = self.match_index.max(index);
        self.next_index = self.next_index.max(index + 1);
        self.sent_index = self.sent_index.max(index);
    }

    /// The peer has refused the entries after `prev_index`. `guess` is the next index to try.
    pub(crate) fn back_up(&mut self, prev_index: u64, guess: u64) {
        if prev_index <= self.match_index {
            return; // A success has overtaken this refusal.
        }
        let lowest = self.match_index + 1;
        let next_index = guess.min(self.next_index).max(lowest);
        // Sending at once must either try a new place or be sure to succeed. Otherwise it could
        // become a tight loop (R3). One repetition answers all refusals of the requests before it.
        let is_repeated = prev_index < self.repeated_index;
        if next_index < self.next_index || (next_index == lowest && !is_repeated) {
            self.next_index = next_index;
            self.send_again();
        }
    }

    /// Makes all entries from the next index on count as new.
    pub(crate) fn send_again(&mut self) {
        self.repeated_index = self.repeated_index.max(self.sent_index);
        self.sent_index = self.next_index - 1;
    }
}
