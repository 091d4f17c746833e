//! `handout --update` gives a hand-out the present framework, and keeps the work of its student.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::process::Command;

use tempfile::TempDir;

use crate::common::run;
use crate::handout::{CRATES, files, handout, handout_with, project};
use crate::release_files::Release;

fn parts(folder: &Path) -> Vec<String> {
    let points = fs::read_to_string(folder.join("tests/grading.toml")).expect("the points");
    let points: toml::Table = points.parse().expect("TOML");
    points["part"].as_table().expect("parts").keys().cloned().collect()
}

#[test]
fn an_update_adds_a_stage_and_never_touches_the_crates_of_a_student() {
    let [course, student] = [(); 2].map(|()| tempfile::tempdir().expect("a folder"));
    let course = course.path();
    let student = student.path();
    assert!(handout_with(project(), course, &["2Z"]).err.contains("no public part `2Z`"));
    assert_eq!(handout_with(project(), course, &["--update"]).code, 3, "there is no hand-out");
    for folder in [course, student] {
        assert_eq!(handout_with(project(), folder, &["2A"]).code, 0);
    }
    assert_eq!(parts(student), ["2A"]);
    let own = [
        "raft/src/raft.rs",
        "raft/src/mine.rs",
        "raft/Cargo.toml",
        "raft/.cargo/config.toml",
        ".cargo/config.toml",
        "notes.txt",
        ".gitignore",
        "tests/my_scenarios.rs",
    ];
    for name in own.iter().chain(&["labrt/src/lib.rs", "labrt/src/outdated.rs"]) {
        fs::write(student.join(name), "work of weeks").expect("a file");
    }
    fs::remove_file(student.join("raft/src/apply.rs")).expect("a skeleton");
    fs::remove_dir_all(student.join("kvraft/.cargo")).expect("the settings");
    fs::remove_dir_all(student.join("kvsrv")).expect("a crate");

    assert_eq!(handout_with(project(), course, &["2B", "--update"]).code, 0);
    let output = handout_with(course, student, &["--update", "--overwrite"]);
    assert_eq!(parts(student), ["2A", "2B"], "{}", output.err);
    assert!(output.err.contains("your own `.cargo/config.toml` stays"), "{}", output.err);
    let read = |name: &str| fs::read_to_string(student.join(name)).ok();
    for name in
        ["kvsrv/Cargo.toml", "kvsrv/src/lock.rs", "kvraft/Cargo.toml", "kvraft/.cargo/config.toml"]
    {
        assert_eq!(read(name), Some(fs::read_to_string(course.join(name)).expect(name)));
    }
    for name in own.iter().chain(&[".before-update/1/labrt/src/lib.rs"]) {
        assert_eq!(read(name).as_deref(), Some("work of weeks"), "{name}");
    }
    assert_eq!((read("raft/src/apply.rs"), read("labrt/src/outdated.rs")), (None, None));
    assert_eq!(
        read("labrt/src/lib.rs"),
        fs::read_to_string(project().join("labrt/src/lib.rs")).ok()
    );
}

/// Whether an update leaves this file of a hand-out as it is, once a student has edited it.
fn is_of_student(path: &str) -> bool {
    let settings = [".gitignore", ".vscode", "tests/my_scenarios.rs"];
    CRATES.iter().chain(&settings).any(|place| Path::new(path).starts_with(place))
        && !path.ends_with(".cargo/config.toml")
}

fn unpack(archive: &Path) -> TempDir {
    let folder = tempfile::tempdir().expect("a folder");
    let mut tar = Command::new("tar");
    tar.arg("-xf").arg(archive).current_dir(&folder);
    assert_eq!(run(tar).code, 0, "{}", archive.display());
    folder
}

#[test]
fn a_hand_out_from_before_0_9_0_is_refused_and_stays_as_it_is() {
    for release in ["0.1.0", "0.8.0"] {
        let old = unpack(&Release::unpack(release).path("handout.tar.gz"));
        let before = contents(old.path());
        let output = handout_with(project(), old.path(), &["--update", "--overwrite"]);
        assert_eq!(output.code, 3, "{release}: {}", output.err);
        for message in ["older than release 0.9.0", "a fresh hand-out; copy"] {
            assert!(output.err.contains(message), "{release}: {}", output.err);
        }
        assert!(contents(old.path()) == before, "{release}: a refused update changes nothing");
    }
}

/// The archive is the hand-out of part 2A. Its framework and its pages are emptied.
#[test]
fn a_hand_out_of_0_9_0_becomes_a_present_one() {
    let old = unpack(&project().join("framework/grader/tests/fixtures/handout-0.9.0.tar.gz"));
    let old = old.path();
    let fresh = tempfile::tempdir().expect("a folder");
    let fresh = fresh.path();
    let own = ["docs/my-notes.md", "framework/notes.md", "harness/src/lib.rs", "tests/tests/my.rs"];
    for name in own.into_iter().chain(["raft/src/mine.rs"]) {
        fs::create_dir_all(old.join(name).parent().expect("a folder")).expect("a folder");
        fs::write(old.join(name), "//! Work of weeks.\n").expect("a file");
    }
    let before = contents(old);
    assert_eq!(handout_with(project(), fresh, &["2A"]).code, 0);

    let output = handout_with(fresh, old, &["--update"]);
    assert!(output.code == 0 && !output.err.contains("out of date"), "{}", output.err);
    assert!(!output.err.contains("your own"), "{}", output.err);

    let mut after = contents(old);
    for (path, bytes) in &before {
        let kept = after.get(&format!(".before-update/1/{path}"));
        let stays = bytes.starts_with(b"//! Work of weeks") && is_of_student(path);
        let is_there = after.get(path) == Some(bytes) || (!stays && kept == Some(bytes));
        assert!(is_there, "{path} is lost");
    }
    own.iter().for_each(|name| assert!(after.remove(*name).is_some(), "{name}"));
    let mut expected = contents(fresh);
    for all in [&mut after, &mut expected] {
        // The lock file depends on the student's manifests.
        all.retain(|path, _| !is_of_student(path) && path != "Cargo.lock");
        all.retain(|path, _| !path.starts_with(".before-update/"));
        // The record lists only the skeletons that the hand-out has really got.
        assert!(all.remove("framework/handed-out.txt").is_some());
    }
    let differs = |path: &&String| after.get(*path) != expected.get(*path);
    let others: Vec<_> = after.keys().chain(expected.keys()).filter(differs).collect();
    assert!(others.is_empty(), "it differs from a fresh hand-out in {others:?}");

    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["tree", "--offline", "--locked"]).current_dir(old);
    let output = run(cargo);
    // Another test may hold cargo's lock.
    let warnings: Vec<_> = output.err.lines().filter(|it| !it.contains("Blocking")).collect();
    assert_eq!((output.code, warnings), (0, Vec::new()));
}

pub(crate) fn contents(folder: &Path) -> BTreeMap<String, Vec<u8>> {
    let with_bytes = |path: String| (path.clone(), fs::read(folder.join(path)).expect("a file"));
    files(folder).into_iter().map(with_bytes).collect()
}

#[test]
fn an_update_says_if_cargo_cannot_refresh_the_lock_file() {
    let folder = tempfile::tempdir().expect("a folder");
    assert_eq!(handout(project(), folder.path()).code, 0);
    fs::write(folder.path().join("raft/Cargo.toml"), "[package").expect("a file");
    let output = handout_with(project(), folder.path(), &["--update"]);
    assert!(
        output.code == 0 && output.err.contains("`Cargo.lock` may be out of date"),
        "{}",
        output.err
    );
}

#[test]
fn an_update_names_new_parts_and_other_points() {
    let folder = tempfile::tempdir().expect("a folder");
    let old = folder.path();
    assert_eq!(handout(project(), old).code, 0);
    let output = handout_with(project(), old, &["--update"]);
    assert_eq!(output.err.lines().count(), 1, "nothing has changed\n{}", output.err);

    // Make this look like an edited hand-out of a release without lab 1.
    let path = old.join("tests/grading.toml");
    let mut points: toml::Table = fs::read_to_string(&path).expect("points").parse().expect("TOML");
    points["part"].as_table_mut().expect("parts").retain(|name, _| !name.starts_with('1'));
    points["part"]["2A"]["points"] = 30.into();
    points["runs"]["virtual"] = 3.into();
    fs::write(&path, points.to_string()).expect("a file");
    fs::remove_dir_all(old.join("kvsrv")).expect("a crate");

    let output = handout_with(project(), old, &["--update", "--overwrite"]);
    let kept = old.join(".before-update/1/tests/grading.toml");
    for message in [
        "adds    part 1A, with 10 points\n",
        "adds    the crate `kvsrv`\n",
        "part 2A now has 15 points, and had 30\n",
        "runs.virtual from 3 to 10\n",
        &format!("is replaced; if it had edits, they are now only in `{}`", kept.display()),
    ] {
        assert!(output.err.contains(message), "`{message}` is not in\n{}", output.err);
    }
    assert_eq!(fs::read_to_string(kept).ok(), Some(points.to_string()));
}

#[test]
fn the_refusal_of_an_update_names_its_cause() {
    let folder = tempfile::tempdir().expect("a folder");
    let lab = &folder.path().join("lab");
    handout_with(project(), lab, &["2A"]);
    let error_of = |source, folder| handout_with(source, folder, &["--update"]).err;
    assert!(error_of(lab, lab).contains("cannot update itself"));
    assert!(error_of(project(), folder.path()).contains("is not a hand-out"));
}

#[test]
fn a_student_may_have_an_own_folder_named_handout() {
    let folder = tempfile::tempdir().expect("a folder");
    assert_eq!(handout(project(), folder.path()).code, 0);
    let sheet = folder.path().join("handout/sheet.pdf");
    fs::create_dir(folder.path().join("handout")).expect("a folder");
    fs::write(&sheet, "the task").expect("a file");

    let output = handout_with(project(), folder.path(), &["--update"]);

    assert_eq!(output.code, 0, "{}", output.err);
    assert!(sheet.exists());
}
