//! Dependencies that must stay absent, also indirect ones. `ARCHITECTURE.md` gives the reasons.

use crate::features::packages;

/// The members of `crates` that `package` depends on, without its dev-dependencies.
fn used_by<'a>(package: &str, crates: &[&'a str]) -> Vec<&'a str> {
    let all = packages(&["--package", package, "--edges=no-dev"]);
    let is_used = |name: &&str| all.iter().any(|line| line.split(' ').next() == Some(name));
    crates.iter().copied().filter(is_used).collect()
}

#[test]
fn no_checker_depends_on_the_viewer_or_the_diagnosis() {
    let viewers = ["lab-picture", "lab-trace", "lab-drawing", "lab-diagnosis"];
    assert_eq!(used_by("lab-tests", &viewers), viewers, "the search finds indirect dependencies");
    for checker in ["lab-history", "lab-messages", "lab-rules", "lab-cluster", "lab-random"] {
        let used = used_by(checker, &viewers);
        assert!(
            used.is_empty(),
            "{checker} uses {used:?}; put shared types in `lab_report::evidence`"
        );
    }
}

#[test]
fn a_real_server_needs_no_simulated_cluster() {
    let crates = ["lab-history", "lab-harness", "lab-cluster", "lab-rules", "lab-picture"];
    assert_eq!(used_by("lab-serve", &crates), ["lab-history"]);
}
