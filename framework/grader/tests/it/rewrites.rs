//! If the grader rewrites a submission to resolve a name clash, the student and the instructor are
//! told, for as long as the results depend on the rewrite.
//! `selftest/tests/builds/submissions.rs` tests each kind of rewrite with the real framework.

use crate::small_lab::{HONEST, Lab};

const REMARK: &str = "compatibility: the grader renamed `confirm_read` to `confirm_read_`";

/// Grades the class, and counts the remark in each text about `ann`.
fn remark_counts(lab: &Lab, args: &[&str]) -> [usize; 4] {
    let output = lab.grade(args);
    assert_eq!(output.code, 0, "{}", output.err);
    assert!(!lab.read("bob/report.md").contains("compatibility"), "bob's copy is unchanged");
    let [report, json, summary] =
        ["ann/report.md", "ann/grading.json", "summary.json"].map(|file| lab.read(file));
    [output.out, report, json, summary].map(|text| text.matches(REMARK).count())
}

#[test]
fn a_rewrite_is_reported_once_until_the_sources_no_longer_need_it() {
    let lab = Lab::claiming();
    let own_method = format!("{HONEST}pub fn confirm_read() {{}}\n");
    lab.submit("ann", &format!("{own_method}pub use std::ops::Deref;"));
    lab.submit("bob", &own_method);
    assert_eq!(remark_counts(&lab, &[]), [1; 4], "the first grading");
    assert_eq!(remark_counts(&lab, &[]), [1; 4], "a grading that builds nothing");
    assert_eq!(remark_counts(&lab, &["--runs", "3"]), [1; 4], "a grading that builds again");
    let replay = ["replay", "submissions/ann", "2A::passes", "--seed=1", "--grading=points.toml"];
    let output = lab.run(&replay);
    assert!(output.err.contains(REMARK), "{}", output.err);

    lab.submit("ann", HONEST);
    assert_eq!(remark_counts(&lab, &[]), [0; 4], "a new upload");
}
