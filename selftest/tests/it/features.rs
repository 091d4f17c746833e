//! All commands must get the same features of each dependency, or each builds the framework again.

use std::collections::BTreeSet;
use std::process::Command;

/// Each package that cargo builds with these arguments, with its features.
fn packages(args: &[&str]) -> BTreeSet<String> {
    let mut cargo = Command::new(env!("CARGO"));
    cargo.current_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/.."));
    cargo.args(["tree", "--offline", "--prefix=none", "--format={p} {f}"]).args(args);
    let said = cargo.output().expect("cargo runs");
    assert!(said.status.success(), "{}", String::from_utf8_lossy(&said.stderr));
    let text = String::from_utf8_lossy(&said.stdout).replace(" (*)", "");
    text.lines().map(str::to_owned).collect()
}

#[test]
fn the_battery_and_the_grader_share_the_build_of_cargo_test() {
    let of_cargo_test = packages(&[]);
    for args in [&["-p", "lab-tests"][..], &["-p", "grader", "--edges=no-dev"]] {
        let others = Vec::from_iter(packages(args).difference(&of_cargo_test).cloned());
        assert_eq!(others, [""; 0], "{args:?}: add the missing features to harness/features");
    }
}
