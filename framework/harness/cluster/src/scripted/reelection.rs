//! Lets scripted leaders continue after the *subject*, the one real server, has restarted and
//! deposed them.
//!
//! A server may start an election as soon as it starts. Real peers would then elect their leader
//! again, in a later term. A script has fixed terms, so this file adds an offset to the terms in
//! its requests.

/// The growth of the offset at each restart. The subject cannot start this many terms while it
/// restarts.
const TERMS_PER_RESTART: u64 = 10;
/// The time for a restarted server to check its election timer once.
pub(super) const START_MS: u64 = 20;

/// The state of one attempt at a script.
#[derive(Clone, Copy, Default)]
pub(super) struct Reelection {
    /// Whether the subject has deposed the leaders of an earlier attempt.
    pub(super) is_needed: bool,
    /// The term in a message minus the term in the script.
    term_offset: u64,
}

impl Reelection {
    /// Raises the terms of all later requests. Call it after the subject has restarted.
    pub(super) fn raise_terms(&mut self) {
        self.term_offset += TERMS_PER_RESTART;
    }

    pub(super) fn term_in_message(self, script_term: u64) -> u64 {
        script_term + self.term_offset
    }

    pub(super) fn term_in_script(self, message_term: u64) -> u64 {
        message_term.saturating_sub(self.term_offset)
    }
}
