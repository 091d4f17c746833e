//! The purpose of a test, as far as it is a reason for a guess.

/// The things that a test says about the rules which it may find broken.
pub struct Aim {
    /// The title of the test.
    pub title: &'static str,
    /// Its rules, the main one first.
    pub rules: &'static [&'static str],
    /// Whether it provokes a violation of the first.
    pub is_aimed: bool,
}

impl Aim {
    pub(crate) fn targets(&self, rule: &str) -> bool {
        self.is_aimed && self.rules.contains(&rule)
    }
}
