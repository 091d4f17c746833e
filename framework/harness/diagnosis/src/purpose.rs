//! The purpose of a test, which can be a reason for a guess.

/// The rules that a test declares that it checks.
pub struct TestPurpose {
    /// The title of the test.
    pub title: &'static str,
    /// Its rules, the main one first.
    pub rules: &'static [&'static str],
    /// Whether this is a targeted test, which provokes a violation of its first rule.
    pub is_targeted: bool,
}

impl TestPurpose {
    pub(crate) fn targets(&self, rule: &str) -> bool {
        self.is_targeted && self.rules.contains(&rule)
    }
}
