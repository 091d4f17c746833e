//! A full temporary folder costs no student a point.

use std::fs;
use std::process::Command;

use crate::common::{GraderOutput, machine_has, run};
use crate::small_lab::{HONEST, Lab};

/// Grades with a temporary folder of this size. `None` if this machine cannot mount one.
fn grade_with_room(lab: &Lab, bytes: u64) -> Option<GraderOutput> {
    let folder = lab.folder.path().join("tmp");
    fs::create_dir_all(&folder).expect("a folder");
    let script = format!(r#"mount -t tmpfs -o size={bytes} tmpfs "$TMPDIR" && exec "$@""#);
    let mounted = || {
        let mut command = Command::new("unshare");
        command.args(["-Urm", "sh", "-c", &script, "sh"]).env("TMPDIR", &folder);
        command.current_dir(&lab.folder).env("LAB_WORKSPACE", "lab").env_remove("CARGO_TARGET_DIR");
        command
    };
    let can_mount = mounted().arg("true").status().is_ok_and(|status| status.success());
    if !machine_has("mount namespaces", can_mount) {
        return None;
    }
    let grading = lab.command("submissions", "results", &["--jobs", "1"]);
    let mut command = mounted();
    command.arg(grading.get_program()).args(grading.get_args());
    Some(run(command))
}

/// Ann's code does not compile, and five others have different correct code.
fn class() -> Lab {
    let lab = Lab::claiming();
    lab.submit("ann", "no Rust");
    for number in 1..=5 {
        lab.submit(&format!("good{number}"), &format!("{HONEST}// {number}\n"));
    }
    lab
}

fn battery_bytes(lab: &Lab) -> u64 {
    let folder = lab.folder.path().join("lab/target/grading/shared");
    let found =
        Command::new("find").arg(folder).args(["-name", "battery-*", "-printf", "%s\n"]).output();
    let sizes = String::from_utf8(found.expect("find runs").stdout).expect("numbers");
    sizes.lines().filter_map(|size| size.parse().ok()).max().expect("a battery")
}

#[test]
fn correct_code_never_gets_zero_for_lack_of_room() {
    let lab = class();
    let Some(output) = grade_with_room(&lab, battery_bytes(&lab) / 2) else { return };
    assert!(output.err.contains("No space left"), "{}", output.err);
    assert!(output.code == 121 && !lab.folder.path().join("results/scores.csv").exists());
}

#[test]
fn a_class_needs_no_more_room_than_two_batteries() {
    let lab = class();
    let Some(output) = grade_with_room(&lab, 5 * battery_bytes(&lab) / 2) else { return };
    let totals = lab.columns("results/scores.csv", &["total"]);
    assert_eq!(totals, ["0", "10", "10", "10", "10", "10"], "{}", output.err);
}
