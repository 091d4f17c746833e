//! Uses a hand-out like any Rust project: under git, with the usual cargo commands.

use anyhow::{Result, ensure};
use xshell::{Shell, cmd};

use crate::setup::NEXTEST;
use crate::shell::{self, ExitCodes, edit, find, root};
use crate::workspace;

/// The exit codes of a failed test, under `cargo test` and under nextest.
const FAILED: i32 = 101;
const FAILED_IN_NEXTEST: i32 = 100;
/// The first failure that a student sees must fit one screen.
const FIRST_FAILURE_LINES_MAX: usize = 40;
const OWN_TEST: &str = "\n#[test]\nfn my_own_test() {\n    assert_eq!(\"right\", \"wrong\");\n}\n";
const DOC_TEST: &str =
    "\n/// ```\n/// assert_eq!(\"up\", \"down\");\n/// ```\npub fn my_example() {}\n";

pub(crate) fn fresh(sh: &Shell) -> Result<()> {
    build_battery(sh)?;
    let folder = shell::empty_folder(sh, "target/cargo-commands")?;
    cmd!(sh, "./grade.sh handout {folder} 2A").run()?;
    workspace::share_build(&folder)?;
    use_as_student(&shell::at(sh, folder))
}

pub(crate) fn deadlines(sh: &Shell) -> Result<()> {
    build_battery(sh)?;
    Ok(cmd!(sh, "./grade.sh handout --check").run()?)
}

/// Builds the project's battery, so that a hand-out can reuse the build.
fn build_battery(sh: &Shell) -> Result<()> {
    Ok(cmd!(sh, "cargo test --quiet --no-run --test battery").run()?)
}

fn use_as_student(lab: &Shell) -> Result<()> {
    cmd!(lab, "git init --quiet").run()?;
    cmd!(lab, "git add --all").run()?;

    cmd!(lab, "sh .devcontainer/setup.sh").read_expecting(&[0])?;
    fails_briefly(lab)?;
    lab.set_var("RUSTDOCFLAGS", "-D warnings");
    // The docs of all dependencies would take minutes.
    for command in
        ["build --locked", "check", "fmt --check", "clippy --all-targets", "doc --no-deps"]
    {
        let output = cmd!(lab, "cargo").args(command.split(' ')).read_expecting(&[0])?;
        ensure!(!output.contains("warning"), "`cargo {command}` warns:\n{output}");
    }
    // Each file was staged above, so any status other than a plain `A` means a change.
    let status = cmd!(lab, "git status --porcelain").read()?;
    let changed: Vec<_> = status.lines().filter(|line| !line.starts_with("A  ")).collect();
    ensure!(changed.is_empty(), "cargo has changed the hand-out: {changed:?}");

    runs_own_tests(lab)?;
    passes_each_flag_to_its_tests(lab)?;
    blames_the_lab_for_its_own_panic(lab)
}

/// Checks that after the set-up script, the skeleton's tests need no build, and fail with a short
/// message that names the function to write.
fn fails_briefly(lab: &Shell) -> Result<()> {
    for command in ["test", "test 2A", "test 2a", "test initial_election"] {
        let output = cmd!(lab, "cargo").args(command.split(' ')).read_expecting(&[FAILED])?;
        let is_warm = command != "test" || !output.contains("Compiling");
        let lines = output.lines().filter(|line| !line.contains("Compiling"));
        ensure!(
            is_warm && lines.count() <= FIRST_FAILURE_LINES_MAX,
            "`cargo {command}`:\n{output}"
        );
        find(r"^next    write `state` at raft/src/raft.rs:.*\nerror: test failed", &output)?;
    }
    let output = cmd!(lab, "cargo test -p raft").read_expecting(&[0])?;
    ensure!(!output.contains("Compiling"), "`-p raft` does not reuse the build:\n{output}");
    Ok(())
}

/// Checks that with a correct Raft, each test command fails or passes with the student's own test.
fn runs_own_tests(lab: &Shell) -> Result<()> {
    let reference = root().join("raft/src");
    lab.remove_path("raft/src")?;
    cmd!(lab, "cp -r {reference} raft").run()?;
    lab.write_file("raft/src/lib.rs", lab.read_file("raft/src/lib.rs")? + OWN_TEST)?;

    let mut commands = vec![("test", FAILED), ("test my_own_test", FAILED)];
    if NEXTEST.is_installed(lab) {
        commands.push(("nextest run", FAILED_IN_NEXTEST));
    } else {
        let why = "nextest is not installed; with micromamba, `cargo xtask setup` installs it";
        ensure!(lab.var_os("CI").is_none(), why);
        println!("note: {why}");
    }
    for folder in [lab, &shell::at(lab, "raft")] {
        for (command, code) in &commands {
            let output = cmd!(folder, "cargo").args(command.split(' ')).read_expecting(&[*code])?;
            find(r"my_own_test \.\.\. FAILED", &output)?;
        }
    }
    edit(lab, "raft/src/lib.rs", "\"wrong\"", "\"right\"")?;
    for (command, _) in &commands {
        let output = cmd!(lab, "cargo").args(command.split(' ')).read_expecting(&[0])?;
        find(r"my_own_test \.\.\. ok|PASS .* my_own_test", &output)?;
    }
    Ok(())
}

/// Checks that the battery's flags work although the student has unit tests and doc tests, whose
/// runners reject those flags.
fn passes_each_flag_to_its_tests(lab: &Shell) -> Result<()> {
    lab.write_file("raft/src/lib.rs", lab.read_file("raft/src/lib.rs")? + DOC_TEST)?;
    let output = cmd!(lab, "cargo test -- --seed 7").read_expecting(&[FAILED])?;
    find(r"my_example .* FAILED", &output)?;

    edit(lab, "raft/src/lib.rs", "\"down\"", "\"up\"")?;
    for folder in [lab, &shell::at(lab, "raft")] {
        let output = cmd!(folder, "cargo test -- --seed 7").read_expecting(&[0])?;
        find(r"my_own_test \.\.\. ok", &output)?;
        find(r"my_example .* ok", &output)?;
        find("^battery: virtual clock, seed 7$", &output)?;
        ensure!(!output.contains("WARNING"), "rustdoc warns:\n{output}");
    }
    let all_flags = "--seed=8 --clock virtual --trials 1 --in-process --show-output";
    let output = cmd!(lab, "cargo test 2A --").args(all_flags.split(' ')).read_expecting(&[0])?;
    find("^version framework .*, event hash", &output)?;
    let output = cmd!(lab, "cargo test -p raft -- --sed 7").read_expecting(&[FAILED])?;
    find("Unrecognized option: 'sed'", &output).map(drop)
}

/// Makes the harness panic, with a scenario that names a server that does not exist. The report
/// must blame the battery, and not the student.
fn blames_the_lab_for_its_own_panic(lab: &Shell) -> Result<()> {
    edit(lab, "tests/my_scenarios.rs", "cluster.disconnect(first);", "cluster.crash(first + 9);")?;
    let output = cmd!(lab, "cargo test --test battery my::").read_expecting(&[FAILED])?;
    find("the battery itself has panicked", &output)?;
    find("at framework/harness/", &output).map(drop)
}
