//! All commands must get the same features of each dependency, or each builds the framework again.

use std::collections::BTreeSet;
use std::process::Command;

/// Each package that cargo builds with these arguments, with its features.
pub(crate) fn packages(args: &[&str]) -> BTreeSet<String> {
    let mut cargo = Command::new(env!("CARGO"));
    cargo.current_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/.."));
    cargo.args(["tree", "--offline", "--prefix=none", "--format={p} {f}"]).args(args);
    let output = cargo.output().expect("cargo runs");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let text = String::from_utf8_lossy(&output.stdout).replace(" (*)", "");
    text.lines().map(str::to_owned).collect()
}

#[test]
#[cfg(target_os = "linux")] // `lab-features` leaves out the bindings of other systems
fn all_programs_share_the_build_of_cargo_test() {
    use lab_report::places::STUDENT_CRATES;

    /// The name and the version in a line of [`packages`].
    fn name(line: &str) -> Vec<&str> {
        line.split(' ').take(2).collect()
    }

    let test_packages = packages(&[]);
    let shared: BTreeSet<_> = test_packages.iter().map(|line| name(line)).collect();
    let programs = ["raftlab", "lab-serve", "xtask"].map(|name| ["-p", name, "-eno-dev"]);
    let tested = STUDENT_CRATES.into_iter().chain(["lab-tests"]);
    for args in tested.map(|name| ["-p", name, "-enormal,build,dev"]).chain(programs) {
        let mut others = packages(&args);
        others.retain(|line| shared.contains(&name(line)) && !test_packages.contains(line));
        assert!(
            others.is_empty(),
            "{args:?}: give framework/harness/features all features of {others:?}"
        );
    }
}
