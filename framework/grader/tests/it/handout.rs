//! The hand-out for students has the skeletons, and no part of a solution.
//! `./grade.sh handout --check` proves that it can be built, and that its tests fail and pass as
//! they should.

use std::collections::BTreeSet;
use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};

use crate::common;
use crate::common::{GraderOutput, run};

pub(crate) const CRATES: [&str; 5] = ["kvsrv", "raft", "kvraft", "shardctrler", "shardkv"];

pub(crate) fn project() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR")).ancestors().nth(2).expect("the workspace")
}

pub(crate) fn handout(workspace: &Path, folder: &Path) -> GraderOutput {
    let mut command = common::grader();
    command.env("LAB_WORKSPACE", workspace).arg("handout").arg(folder);
    run(command)
}

/// The paths of all files below a folder, relative to it.
pub(crate) fn files(folder: &Path) -> BTreeSet<String> {
    let mut folders: Vec<PathBuf> = vec![folder.to_owned()];
    let mut found = BTreeSet::new();
    while let Some(next) = folders.pop() {
        for entry in fs::read_dir(&next).expect("a folder").flatten() {
            let path = entry.path();
            if path.is_dir() {
                folders.push(path);
            } else {
                let path = path.strip_prefix(folder).expect("the file is below the folder");
                found.insert(path.to_str().expect("a plain name").to_owned());
            }
        }
    }
    found
}

#[test]
fn the_hand_out_has_the_skeletons_and_no_part_of_a_solution() {
    let folder = tempfile::tempdir().expect("a folder");
    let output = handout(project(), folder.path());
    assert_eq!(output.code, 0, "{}", output.err);
    let files = files(folder.path());
    for wanted in [
        "Cargo.toml",
        "Cargo.lock",
        "README.md",
        "clippy.toml",
        "docs/student-guide.md",
        "grade.sh",
        "framework/grader/src/main.rs",
        "raft/src/rpc.rs",
        "kvraft/src/clerk.rs",
        "shardctrler/src/balance.rs",
        "shardkv/src/moves.rs",
        "docs/lab4.md",
        ".cargo/config.toml",
        "tests/grading.toml",
        "tests/runner.sh",
        "tests/tests/battery.rs",
    ] {
        assert!(files.contains(wanted), "{wanted} is missing");
    }
    let student = |path: &&String| CRATES.iter().any(|name| path.starts_with(&format!("{name}/")));
    let is_of_cargo =
        |path: &str| path.ends_with("Cargo.toml") || path.ends_with(".cargo/config.toml");
    for path in files.iter().filter(student).filter(|path| !is_of_cargo(path)) {
        let read = |root: &Path| fs::read_to_string(root.join(path)).ok();
        let skeleton = read(&project().join("handout"));
        assert!(skeleton.is_some(), "{path} does not belong to the skeleton");
        assert_eq!(read(folder.path()), skeleton, "{path}");
    }
    let gives_away = ["/variants/", "/hostile/", "/broken/", "/selftest/", "instructor"];
    for path in files.iter().filter(|path| !path.starts_with("framework/grader/src")) {
        let word = gives_away.iter().find(|word| format!("/{path}").contains(**word));
        assert!(word.is_none(), "{path} is not for students");
    }
}

/// Cargo reads the manifests, without building anything.
#[test]
fn cargo_finds_everything_that_its_manifests_name() {
    let folder = tempfile::tempdir().expect("a folder");
    assert_eq!(handout(project(), folder.path()).code, 0);
    let mut cargo = std::process::Command::new(env!("CARGO"));
    // Only for this platform: the machine need not have the dependencies of others.
    cargo.current_dir(folder.path()).args(["tree", "--offline", "--locked", "--workspace"]);
    // `cargo test` does not download the dependencies of `serve`. Cargo still reads its manifest.
    cargo.args(["--exclude", "lab-serve"]);
    let output = cargo.output().expect("cargo");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
}

#[test]
fn no_function_of_the_reference_is_in_the_skeleton_with_its_body() {
    for name in CRATES {
        let solved = files(&project().join(name).join("src"));
        let reference: Vec<String> = solved
            .iter()
            .map(|file| fs::read_to_string(project().join(name).join("src").join(file)))
            .map(|text| text.expect("a source"))
            .collect();
        for file in files(&project().join("handout").join(name).join("src")) {
            let path = project().join("handout").join(name).join("src").join(&file);
            let text = fs::read_to_string(path).expect("a source");
            // Even the smallest part of a solution, a state change of Figure 2, would contain one
            // of these.
            for give_away in
                ["current_term =", "voted_for =", "commit_index =", "notify", ".lock();"]
            {
                assert!(!text.contains(give_away), "{name}/{file} has `{give_away}`");
            }
            assert!(!reference.contains(&text), "{name}/{file} is a file of the reference");
        }
    }
}

#[test]
fn every_unwritten_method_names_its_part() {
    let text = |file: &str| fs::read_to_string(project().join("handout").join(file)).expect(file);
    for (file, part) in [
        ("kvsrv/src/server.rs", "1A"),
        ("kvsrv/src/lock.rs", "1B"),
        ("raft/src/raft.rs", "2A"),
        ("raft/src/raft.rs", "2B"),
        ("raft/src/raft.rs", "2D"),
        ("raft/src/persist.rs", "2C"),
        ("kvraft/src/clerk.rs", "3A"),
        ("shardctrler/src/clerk.rs", "4A"),
        ("shardkv/src/clerk.rs", "4B"),
    ] {
        let says_so = |line: &str| line.contains("\"not implemented yet: ") && line.contains(part);
        assert!(text(file).lines().any(says_so), "{file} has no message for part {part}");
    }
}

#[test]
fn messages_have_the_field_names_of_the_reference() {
    let fields = |root: &Path| {
        let text = fs::read_to_string(root.join("raft/src/rpc.rs")).expect("the messages");
        let names = text.lines().filter_map(|line| line.strip_prefix("    pub "));
        let names = names.filter_map(|rest| rest.split_once(": "));
        names.map(|(name, of)| (name.to_owned(), of.to_owned())).collect::<BTreeSet<_>>()
    };
    let given = fields(&project().join("handout"));
    let reference = fields(project());
    let missing: Vec<_> = reference.difference(&given).map(|(name, _)| name.as_str()).collect();
    assert_eq!(
        missing,
        ["conflict"],
        "students find out themselves how a follower helps the leader to go back"
    );
    assert!(given.is_subset(&reference), "{given:?}");
}

#[test]
fn a_hand_out_does_not_overwrite_files() {
    let folder = tempfile::tempdir().expect("a folder");
    fs::write(folder.path().join("mine.txt"), "work of weeks").expect("a file");
    let output = handout(project(), folder.path());
    assert_eq!(output.code, 3, "{}", output.err);
    assert!(output.err.contains("is not empty"), "{}", output.err);
    assert_eq!(files(folder.path()).len(), 1, "the grader wrote no file");
}

#[test]
fn a_hand_out_has_no_hand_outs() {
    let first = tempfile::tempdir().expect("one");
    let second = tempfile::tempdir().expect("two");
    assert_eq!(handout(project(), first.path()).code, 0);
    let output = handout(first.path(), &second.path().join("again"));
    assert_eq!(output.code, 3, "{}", output.err);
    assert!(output.err.contains("a hand-out has no hand-outs"), "{}", output.err);
    assert!(!second.path().join("again").exists(), "no empty folder is left");
}

#[test]
fn a_hand_out_has_the_version_of_the_project_until_its_framework_changes() {
    let folder = tempfile::tempdir().expect("a folder");
    assert_eq!(handout(project(), folder.path()).code, 0);
    let version = |workspace: &Path| {
        let mut command = common::grader();
        command.env("LAB_WORKSPACE", workspace).arg("--version");
        run(command).out
    };
    let project_version = version(project());
    assert!(project_version.starts_with(concat!("raftlab ", env!("CARGO_PKG_VERSION"), " (")));
    assert_eq!(version(folder.path()), project_version);
    fs::write(folder.path().join("labrt/src/more.rs"), "").expect("a file");
    assert_ne!(version(folder.path()), project_version);
}

/// Runs `handout --check` with a shell script in place of cargo. Returns the folder of the project,
/// and what the script wrote to the file `$SEEN`.
fn check_with_cargo(script: &str) -> (PathBuf, String) {
    let workspace = tempfile::tempdir().expect("a folder");
    for entry in fs::read_dir(project()).expect("the project").flatten() {
        if entry.file_name() != "target" {
            let link = workspace.path().join(entry.file_name());
            std::os::unix::fs::symlink(entry.path(), link).expect("a link");
        }
    }
    let cargo = workspace.path().join("cargo");
    fs::write(&cargo, format!("#!/bin/sh\n{script}\n")).expect("a script");
    fs::set_permissions(&cargo, PermissionsExt::from_mode(0o755)).expect("its mode can be changed");

    let seen = workspace.path().join("seen");
    let mut command = common::grader();
    command.env("LAB_WORKSPACE", workspace.path()).env("CARGO", &cargo).env("SEEN", &seen);
    command.env("POINTS", crate::small_lab::POINTS);
    command.args(["handout", "--check"]);
    let output = run(command);
    (workspace.path().to_owned(), fs::read_to_string(seen).expect(&output.err))
}

/// Cargo distinguishes the crates of the hand-out and of the project only by their folder in the
/// workspace, and that is the same. In a shared target folder cargo would confuse them.
#[test]
fn a_check_builds_in_a_target_folder_of_its_own() {
    let (project, seen) = check_with_cargo(r#"echo "$PWD $CARGO_TARGET_DIR" > "$SEEN"; exit 1"#);
    let (built, target) = seen.trim().split_once(' ').expect("two folders");
    assert_eq!(Path::new(built), project.join("target/handout/lab"));
    assert_eq!(Path::new(target), project.join("target/handout/target"));
}

/// Cargo compiles a crate again only if a source is newer than the last build. The skeletons and
/// the reference replace each other in every check.
#[test]
fn a_check_gives_cargo_new_sources_for_each_build() {
    // With the points of the small lab, the check runs one test and not all of them.
    let (_, seen) = check_with_cargo(
        r#"echo "$POINTS" > tests/grading.toml
           for file in raft/src/lib.rs kvraft/src/lib.rs; do
               if [ $file -ot "$0" ]; then echo old; else echo new; fi >> "$SEEN"
           done
           echo '{"reason": "compiler-artifact", "package_id": "lab-tests", "fresh": false,' \
                '"target": {"name": "battery", "kind": ["test"], "src_path": "battery.rs"},' \
                '"profile": {"opt_level": "0", "debug_assertions": true, "overflow_checks": true,' \
                '"test": true}, "features": [], "filenames": [], "executable": "/usr/bin/false"}'"#,
    );
    assert!(seen.lines().count() >= 4 && seen.lines().all(|age| age == "new"), "{seen}");
}

pub(crate) fn handout_with(workspace: &Path, folder: &Path, text: &[&str]) -> GraderOutput {
    let mut command = common::grader();
    command.env("LAB_WORKSPACE", workspace).arg("handout").arg(folder).args(text);
    run(command)
}

#[test]
fn cargo_builds_only_the_crates_of_the_stage() {
    let folder = tempfile::tempdir().expect("a folder");
    let crates_of = |args: &[&str]| {
        let mut cargo = std::process::Command::new(env!("CARGO"));
        cargo
            .current_dir(&folder)
            .args(["tree", "--offline", "--locked", "--prefix=none"])
            .args(args);
        let tree = format!("\n{}", run(cargo).out);
        CRATES.into_iter().filter(|name| tree.contains(&format!("\n{name} v"))).collect::<Vec<_>>()
    };
    assert_eq!(handout_with(project(), folder.path(), &["2A"]).code, 0);
    assert_eq!(crates_of(&["-p", "lab-tests"]), ["raft"]);
    assert_eq!(crates_of(&["--depth=0"]), ["raft"], "the default members");
    let binding = fs::read_to_string(folder.path().join("tests/tests/battery.rs")).expect("a file");
    assert!(binding.contains("without = \"raft\"") && !binding.contains("without = \"kvraft\""));

    assert_eq!(handout_with(project(), folder.path(), &["3A", "--update"]).code, 0);
    assert_eq!(crates_of(&["-p", "lab-tests"]), ["raft", "kvraft"]);
    assert_eq!(crates_of(&["--depth=0"]), ["raft", "kvraft"], "the default members");
}

#[test]
fn a_hand_out_has_all_public_parts_and_no_hidden_one() {
    let [workspace, folder] = [(); 2].map(|()| tempfile::tempdir().expect("a folder"));
    let link = |name: &Path| {
        std::os::unix::fs::symlink(project().join(name), workspace.path().join(name))
            .expect("a link");
    };
    fs::create_dir(workspace.path().join("tests")).expect("a folder");
    for entry in fs::read_dir(project()).expect("the project").flatten() {
        if entry.file_name() != "tests" {
            link(Path::new(&entry.file_name()));
        }
    }
    for entry in fs::read_dir(project().join("tests")).expect("the battery").flatten() {
        if entry.file_name() != "grading.toml" {
            link(&Path::new("tests").join(entry.file_name()));
        }
    }
    let public = fs::read_to_string(project().join("tests/grading.toml")).expect("the points");
    let own =
        "[part.2H]\ntitle = \"own\"\npoints = 5\ncurve = \"quadratic\"\ntests = { trick = 5 }\n";
    // A hidden part may have the name of an optional one.
    let points = format!("hidden = \"../../own\"\n{public}{own}{}", own.replace("2H", "5A"));
    fs::write(workspace.path().join("tests/grading.toml"), points).expect("the points");
    let output = handout(workspace.path(), folder.path());
    assert_eq!(
        fs::read_to_string(folder.path().join("tests/grading.toml")).ok(),
        Some(public),
        "{}",
        output.err
    );
}
