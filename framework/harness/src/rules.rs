//! The kinds of violations, and the checks that a scenario can call.
//!
//! A [`Breach`] is a kind of violation. A [`Violation`] is one case of it, with the facts of its run.

pub use lab_rules::{
    Act, Breach, Check, LabOnly, Occasion, Violation, check_at_most, counted, seconds, servers,
    shown, term_in_reply,
};

/// Checks of the B rules: how a leader finds the end of a follower's log.
pub mod b_backing_up {
    pub use lab_rules::b_backing_up::{check_sent_once, check_steps_back};
}

/// Checks of the K rules: the key/value service.
pub mod k_service {
    pub use lab_rules::k_service::{check_speed, marker};
}

/// Checks of the R rules: how a leader handles replies.
pub mod r_replies {
    pub use lab_rules::r_replies::check_no_tight_loop;
}

/// Checks of the S rules: a server's threads.
pub mod s_structure {
    pub use lab_rules::s_structure::{check_threads_ended, check_undisturbed};
}

/// Sets of voters, for the tests of membership changes.
pub mod voters {
    pub use lab_rules::voters::{ServerSet, can_commit_alone, in_words, members};
}
