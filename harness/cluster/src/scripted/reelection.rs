//! Lets scripted leaders go on after the subject has restarted and deposed them.
//!
//! A server may start an election as soon as it starts. Its real peers would then elect their leader
//! again, in a later term. A script has fixed terms, so it adds a number to those of its requests.

/// More terms than the subject can start while it restarts.
const TERMS_PER_RESTART: u64 = 10;
/// The time for a restarted server to check its election timer once.
pub(super) const START_MS: u64 = 20;

/// The state of one attempt at a script.
#[derive(Clone, Copy, Default)]
pub(super) struct Reelection {
    /// Whether the subject has deposed the leaders of an earlier attempt.
    pub(super) is_needed: bool,
    /// The term in a message minus that in the script.
    term_offset: u64,
}

impl Reelection {
    /// The subject has restarted.
    pub(super) fn raise_terms(&mut self) {
        self.term_offset += TERMS_PER_RESTART;
    }

    pub(super) fn term_in_message(self, of_script: u64) -> u64 {
        of_script + self.term_offset
    }

    pub(super) fn term_in_script(self, of_message: u64) -> u64 {
        of_message.saturating_sub(self.term_offset)
    }
}
