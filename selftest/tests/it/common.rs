//! Runs a test in this process.

use lab_runner::{Battery, Runner, Settings, TestRun};
use lab_tests::{Submission, TESTS, Test};
use labrt_host::RunConfig;

pub fn runner<'a>(test: &'a Test, submission: Submission, config: &'a RunConfig) -> Runner<'a> {
    Runner { battery: Battery::new(TESTS), test, submission, config, settings: Settings::default() }
}

/// A runner whose run fails at its end, so that correct servers get a report and a picture.
pub fn control<'a>(test: &'a Test, submission: Submission, config: &'a RunConfig) -> Runner<'a> {
    let settings = Settings { is_control: true, ..Settings::default() };
    Runner { settings, ..runner(test, submission, config) }
}

pub fn run_test(test: &Test, submission: Submission, config: &RunConfig) -> TestRun {
    runner(test, submission, config).run()
}

/// Whether `test` starts servers or clerks of the lab with this number.
pub fn is_in_lab(test: &Test, lab: char) -> bool {
    test.part.starts_with(lab)
}
