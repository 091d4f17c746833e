//! A test: a scenario with its name and its rules.

use labrt_host::RunConfig;

use crate::cluster::Lab;

/// One test of the battery.
#[derive(Clone, Copy)]
pub struct Test {
    /// Its name: the part, `::`, and the scenario.
    pub name: &'static str,
    /// The part of the lab.
    pub part: &'static str,
    /// The title, mostly from the classic battery.
    pub title: &'static str,
    /// The rules that the test is about. A breach of another rule also fails it.
    pub rules: &'static [&'static str],
    /// The steps of the test.
    pub scenario: fn(&Lab),
    /// Whether the run is a control: it fails at its end, even if the servers are correct. A
    /// submission cannot find out that it is one.
    pub is_control: bool,
    /// Sets options that only this test needs.
    pub configure: fn(&mut RunConfig),
}
