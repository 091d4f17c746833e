//! Stress runs: they count every run once, and count a failure only if it can be repeated.

use std::collections::BTreeSet;
use std::io::{BufRead, BufReader};
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::Duration;

use crate::common;
use crate::common::{Fixture, GraderOutput, run};

fn stress(fixture: &Fixture, args: &[&str]) -> GraderOutput {
    run(fixture.subcommand("stress", args))
}

fn merge(fixture: &Fixture, args: &[&str]) -> GraderOutput {
    let mut command = common::grader();
    command.current_dir(&fixture.folder).arg("merge").args(args);
    run(command)
}

impl GraderOutput {
    /// The line of a table that begins with `name`; one space separates its columns.
    #[track_caller]
    fn row(&self, name: &str) -> String {
        let columns = |line: &str| line.split_whitespace().collect::<Vec<_>>().join(" ");
        let row = self.out.lines().map(columns).find(|line| line.starts_with(name));
        row.unwrap_or_else(|| panic!("no line {name}\n{}\n{}", self.out, self.err))
    }

    /// A line of the table of rates, without its time.
    #[track_caller]
    fn rates(&self, name: &str) -> String {
        let row = self.row(name);
        row.strip_suffix(" s")
            .and_then(|it| it.rsplit_once(' '))
            .map_or(&*row, |it| it.0)
            .to_owned()
    }

    /// The last line: how many runs have each verdict.
    #[track_caller]
    fn total(&self) -> String {
        let total = self.row("total ");
        total.split(';').next().unwrap_or_default().to_owned()
    }

    /// The whole output without the times.
    fn table(&self) -> String {
        let is_steady = |line: &&str| !line.starts_with("total ") && !line.starts_with("replay ");
        self.out.lines().filter(is_steady).collect::<Vec<_>>().join("\n")
    }
}

fn lines(path: &Path) -> Vec<serde_json::Value> {
    let text = std::fs::read_to_string(path).expect("a results file");
    text.lines().map(|line| serde_json::from_str(line).expect("JSON")).collect()
}

#[test]
fn passed_runs_are_counted_and_not_kept() {
    let fixture = Fixture::new(&["passes", "passes_too"]);
    let output = stress(&fixture, &["--runs", "500", "--out", "all"]);
    assert_eq!(output.code, 0, "{}{}", output.out, output.err);
    assert_eq!(output.total(), "total 1,000 runs: 1,000 passed");
    assert_eq!(output.rates("2A::passes "), "2A::passes 500 0 0 % 0.60 % 0");
    assert_eq!(output.rates("any of 2A"), "any of 2A 500 0 0 % 0.60 % 0");
    assert!(!fixture.path("all/failures").exists(), "there are no failures to keep");
    assert!(fixture.path("all/.gitignore").exists());
    let head = &lines(&fixture.path("all/runs.jsonl"))[0];
    assert_eq!((&head["line"], &head["shard"]), (&"head".into(), &"1/1".into()), "{head}");
    assert_eq!(head["framework_version"], env!("CARGO_PKG_VERSION"), "{head}");
}

#[test]
fn a_note_says_when_further_seeds_reach_nothing_new() {
    let fixture = Fixture::new(&["reaches_little", "passes"]);
    let note = "further seeds have stopped reaching new coverage points in 2A::reaches_little\n";
    let too_early = stress(&fixture, &["--runs", "102", "--jobs", "1"]);
    assert!(!too_early.out.contains("further seeds"), "{}", too_early.out);
    let output = stress(&fixture, &["--runs", "103", "--jobs", "1"]);
    assert!(output.out.contains(note), "{}", output.out);
    let row = output.row("2A::reaches_little 412 ");
    assert!(row.ends_with(" 2 100"), "{row}");

    let without_random_tests = stress(&fixture, &["2A::passes", "--runs", "103"]);
    assert!(!without_random_tests.out.contains("coverage points"), "{}", without_random_tests.out);
}

#[test]
fn the_rarest_situation_is_listed_first() {
    let fixture = Fixture::new(&["reaches_little"]);
    let output = stress(&fixture, &["--runs", "10", "--situations"]);
    let head = output.row("part 2A: 40 trials in ");
    assert!(head.ends_with("reached 2 pairs and 0 triples, and missed 0 pairs"), "{head}");
    let rows: Vec<_> = output.out.lines().filter(|line| line.ends_with("; it follows")).collect();
    let [rare, common] = rows[..] else { panic!("{}", output.out) };
    assert!(rare.trim().starts_with("2 ") && rare.contains("the server crashes"), "{rare}");
    assert!(common.trim().starts_with("18 ") && common.contains("a heartbeat arrives"), "{common}");
}

#[test]
fn failed_runs_are_kept_with_seed_and_text() {
    let fixture = Fixture::new(&["fails_on_odd_seeds"]);
    let output = stress(&fixture, &["--runs", "20", "--jobs", "1", "--out", "all", "--keep", "2"]);
    assert_eq!(output.code, 1, "{}{}", output.out, output.err);
    assert_eq!(output.total(), "total 20 runs: 10 passed, 10 failed");
    assert_eq!(output.rates("2A::fails_on_odd"), "2A::fails_on_odd_seeds 20 10 50 % 70 % 0");
    assert!(
        output.out.contains("1  10 runs failed\n   FAIL  a committed entry "),
        "{}",
        output.out
    );
    let command = "--seed 1 --expect 0000000000000bad --battery ./battery\nkept    failures/";
    assert!(output.out.contains(command), "{}", output.out);

    let folder = fixture.path("all/failures/2A-fails_on_odd_seeds-1");
    let log = std::fs::read_to_string(folder.join("log.txt")).expect("its text");
    assert!(log.contains("expected index 4 applied by 14.203 s"), "{log}");
    assert!(log.contains("event hash 0000000000000bad"), "{log}");
    assert!(log.contains(&format!("framework {}", env!("CARGO_PKG_VERSION"))), "{log}");
    let kept = std::fs::read_dir(fixture.path("all/failures")).expect("a folder").count();
    assert_eq!(kept, 2, "--keep sets the number of folders");
    let lines = lines(&fixture.path("all/runs.jsonl"));
    let failed = lines.iter().filter(|line| line["verdict"] == "fail");
    assert_eq!(failed.count(), 10, "every failed seed has a line");
}

#[test]
fn by_default_one_failure_of_each_kind_is_explained() {
    let fixture = Fixture::new(&["fails_on_odd_seeds"]);
    let output = stress(&fixture, &["--runs", "20", "--out", "all"]);
    assert_eq!(output.total(), "total 20 runs: 10 passed, 10 failed");
    let kept = std::fs::read_dir(fixture.path("all/failures")).expect("a folder").count();
    assert_eq!(kept, 1, "all ten failures have the same kind");
}

#[test]
fn no_run_finds_what_an_earlier_one_has_left() {
    let fixture = Fixture::new(&["remembers_earlier_runs", "makes_a_file"]);
    for clock in ["virtual", "real"] {
        let output = stress(&fixture, &["--runs", "6", "--clock", clock]);
        assert_eq!(output.total(), "total 12 runs: 12 passed", "{clock} clock\n{}", output.out);
    }
}

#[test]
fn a_run_that_dies_is_repeated_alone_and_the_others_go_on() {
    let fixture = Fixture::new(&["dies_once", "passes"]);
    let output = stress(&fixture, &["--runs", "50"]);
    assert_eq!(output.code, 0, "{}{}", output.out, output.err);
    assert_eq!(output.total(), "total 100 runs: 100 passed");
}

#[test]
fn a_run_that_also_dies_alone_is_aborted() {
    // In one command, both would be one group, whose example is the run that happens to end first.
    for (test, end) in [("aborts", "signal # (SIGABRT)"), ("exits_zero", "exit code #")] {
        let output = stress(&Fixture::new(&[test]), &["--runs", "5", "--out", "all"]);
        assert_eq!(output.total(), "total 5 runs: 0 passed, 5 aborted", "{test} is no pass");
        assert_eq!(output.code, 1, "{}", output.out);
        let symptom = format!("ABORTED  the process ended with {end}");
        assert!(output.out.contains(&symptom), "{}", output.out);
    }
}

#[test]
fn failures_with_the_same_signature_are_one_group() {
    let fixture = Fixture::new(&["fails_in_seven_ways"]);
    let output = stress(&fixture, &["--runs", "70"]);
    let groups = output.out.lines().filter(|line| line.ends_with("  10 runs failed")).count();
    assert_eq!(
        groups, 7,
        "each rule has one group, whatever the servers and times are\n{}",
        output.out
    );
    assert!(output.out.contains("   servers # wait since # s\n"), "{}", output.out);
}

#[test]
fn a_stress_run_ends_after_enough_failures() {
    let fixture = Fixture::new(&["fails_on_odd_seeds"]);
    let output = stress(&fixture, &["--until-fail", "--jobs", "1"]);
    assert_eq!(output.code, 1, "{}", output.out);
    let failed =
        |output: &GraderOutput| output.row("2A::fails").split(' ').nth(2).map(str::to_owned);
    // Runs that had already begun at the first failure still count.
    let count = |text: Option<String>| text.and_then(|text| text.parse::<u64>().ok());
    assert!(count(failed(&output)).is_some_and(|count| (1..=4).contains(&count)), "{}", output.out);
    let output = stress(&fixture, &["--max-failures", "10", "--jobs", "1"]);
    assert!(
        count(failed(&output)).is_some_and(|count| (10..=14).contains(&count)),
        "{}",
        output.out
    );
}

#[test]
fn a_stress_run_ends_after_its_duration() {
    let fixture = Fixture::new(&["waits_slowly"]);
    let output = stress(&fixture, &["--duration", "1s", "--jobs", "1"]);
    assert_eq!(output.code, 0, "{}{}", output.out, output.err);
    assert!(output.total().ends_with("passed"), "{}", output.out);
}

#[test]
fn ctrl_c_prints_the_table_so_far() {
    let fixture = Fixture::new(&["passes", "was_started"])
        .changed("virtual_wall_s = 1", "virtual_wall_s = 60");
    let args = ["--runs", "1", "--jobs", "1", "--out", "all"];
    let mut command = fixture.subcommand("stress", &args);
    command.stdout(Stdio::piped()).stderr(Stdio::null());
    let grader = command.spawn().expect("the grader starts");
    while !fixture.path("battery.started").exists() {
        std::thread::sleep(Duration::from_millis(5));
    }
    let mut interrupt = Command::new("kill");
    interrupt.args(["-INT", &grader.id().to_string()]);
    assert!(interrupt.status().expect("kill").success(), "the grader still runs");
    let output = grader.wait_with_output().expect("the grader ends");
    let out = String::from_utf8_lossy(&output.stdout);
    assert_eq!(output.status.code(), Some(130), "{out}");
    assert!(out.contains("total 1 runs: 1 passed"), "{out}");

    let resumed = stress(&fixture, &["2A::passes", "--runs", "3", "--out", "all", "--resume"]);
    assert!(resumed.err.contains("resumed 1 runs are already done"), "{}", resumed.err);
    assert_eq!(resumed.total(), "total 3 runs: 3 passed", "the command did the other two runs");
}

#[test]
fn shares_can_be_merged_again_and_again() {
    let fixture = Fixture::new(&["fails_on_odd_seeds", "passes"]);
    let runs = ["--runs", "40", "--out"];
    let whole = stress(&fixture, &[&runs[..], &["whole"]].concat());
    for share in ["1/3", "2/3", "3/3"] {
        let folder = format!("share-{}", &share[..1]);
        let output = stress(&fixture, &[&runs[..], &[&folder, "--shard", share]].concat());
        assert!(
            output.err.contains(&format!("share {share}\n")),
            "stderr names the share\n{}",
            output.err
        );
    }
    let shares = ["share-1", "share-2", "share-3"];
    let merged = merge(&fixture, &[&shares[..], &["--out", "merged"]].concat());
    assert_eq!(merged.code, 1, "{}{}", merged.out, merged.err);
    assert_eq!(merged.total(), "total 80 runs: 60 passed, 20 failed");
    assert_eq!(merged.rates("any of 2A"), whole.rates("any of 2A"));
    let again = merge(&fixture, &["share-2", "merged", "share-1", "share-1", "whole"]);
    assert_eq!(again.total(), merged.total(), "each run counts once");
    // Each shard keeps its first few failures; the speed of its workers decides which ones.
    let kept = |folder: &str| {
        let folders = std::fs::read_dir(fixture.path(folder).join("failures")).expect("failures");
        folders.map(|run| run.expect("a folder").file_name()).collect::<BTreeSet<_>>()
    };
    let kept_by_shares: BTreeSet<_> = shares.into_iter().flat_map(kept).collect();
    assert_eq!(kept("merged"), kept_by_shares, "the kept files are copied too");
    let once_more = merge(&fixture, &["merged"]);
    assert_eq!(once_more.table(), merged.table(), "merging again changes nothing");
}

#[test]
fn results_of_another_build_or_clock_are_refused() {
    let fixture = Fixture::new(&["passes"]);
    stress(&fixture, &["--runs", "3", "--out", "one"]);
    stress(&fixture, &["--runs", "3", "--out", "real", "--clock", "real"]);
    let output = merge(&fixture, &["one", "real"]);
    assert_eq!((output.code, output.out.as_str()), (3, ""), "{}", output.err);
    assert!(output.err.contains("\n  clock virtual, and real\n"), "{}", output.err);

    let head = std::fs::read_to_string(fixture.path("one/runs.jsonl")).expect("results");
    let build = head.split("\"build\":\"").nth(1).and_then(|rest| rest.get(..16)).expect("a build");
    std::fs::create_dir(fixture.path("other")).expect("a folder");
    let other = head.replace(build, "0123456789abcdef");
    std::fs::write(fixture.path("other/runs.jsonl"), other).expect("other results");
    let output = merge(&fixture, &["one", "other"]);
    assert_eq!(output.code, 3, "{}", output.err);
    assert!(output.err.contains("`one` and `other` do not belong together"), "{}", output.err);
    assert!(
        output.err.contains(&format!("build of the battery {build}, and 0123")),
        "{}",
        output.err
    );
    let output = stress(&fixture, &["--runs", "3", "--out", "other", "--resume"]);
    assert_eq!(output.code, 3, "--resume refuses them too\n{}", output.err);
    assert!(output.err.contains("the same command with a new --out"), "{}", output.err);
}

#[test]
fn results_are_not_overwritten_and_a_broken_line_is_repeated() {
    let fixture = Fixture::new(&["fails_on_odd_seeds"]);
    let args = ["--runs", "30", "--out", "all"];
    let first = stress(&fixture, &args);
    let output = stress(&fixture, &args);
    assert_eq!(output.code, 3, "{}", output.out);
    assert!(output.err.contains("there are results in `all` already"), "{}", output.err);

    let path = fixture.path("all/runs.jsonl");
    let mut whole = std::fs::read(&path).expect("results");
    whole.truncate(whole.len() - 20);
    std::fs::write(&path, &whole).expect("the last line is cut off, as after a crash");
    let resumed = stress(&fixture, &[&args[..], &["--resume"]].concat());
    assert_eq!(resumed.total(), first.total(), "every run counts exactly once");
    assert_eq!(
        merge(&fixture, &["all"]).total(),
        first.total(),
        "the resumed log can be read again"
    );

    std::fs::write(&path, "hello\n").expect("no results");
    let output = merge(&fixture, &["all"]);
    assert_eq!(output.code, 3, "{}", output.out);
    assert!(
        output.err.contains("its first line is not that of a file of results"),
        "{}",
        output.err
    );
}

#[test]
fn the_share_follows_from_the_index_of_a_job_array() {
    let fixture = Fixture::new(&["passes"]);
    let mut command = fixture.subcommand("stress", &["--runs", "8"]);
    command.env("SLURM_ARRAY_TASK_ID", "2").env("SLURM_ARRAY_TASK_MIN", "1");
    command.env("SLURM_ARRAY_TASK_COUNT", "4");
    let output = run(command);
    let shown = "share 2/4 (Slurm array, SLURM_ARRAY_TASK_ID 2)";
    assert!(output.err.contains(shown), "{}", output.err);
    assert_eq!(output.total(), "total 2 runs: 2 passed", "seeds 2 and 6");
}

#[test]
fn the_slurm_recipe_runs_the_share_of_its_index() {
    let fixture = Fixture::new(&["passes"]);
    std::fs::create_dir(fixture.path("tests")).expect("a folder");
    std::fs::copy(fixture.path("points.toml"), fixture.path("tests/grading.toml")).expect("points");
    std::os::unix::fs::symlink(common::GRADER, fixture.path("grade.sh")).expect("a link");
    let script = include_str!("../../../../recipes/slurm/stress.sbatch");
    let script = script.replace("--runs 1000000", "--runs 640");
    let mut shell = Command::new("sh");
    shell.args(["-c", &script]).env("SLURM_SUBMIT_DIR", fixture.folder.path());
    // The variables of `--array=3,7`.
    shell.env("SLURM_ARRAY_TASK_ID", "3").env("SLURM_ARRAY_TASK_MIN", "3");
    shell.env("SLURM_ARRAY_TASK_STEP", "4").env("SLURM_ARRAY_TASK_COUNT", "2");
    let output = run(shell);
    assert_eq!(output.total(), "total 10 runs: 10 passed", "a 64th\n{}", output.err);
    assert!(output.err.contains("share 3/64"), "{}", output.err);
}

#[test]
fn a_run_that_began_on_a_full_disk_starts_again() {
    let fixture = Fixture::new(&["passes"]);
    std::fs::create_dir(fixture.path("night")).expect("a folder");
    for (text, code) in [("", 0), ("{\"line\":\"head\",\"form", 0), ("my notes", 3)] {
        for flags in [&[][..], &["--resume"]] {
            std::fs::write(fixture.path("night/runs.jsonl"), text).expect("a file");
            let output = stress(&fixture, &[&["--runs", "2", "--out", "night"], flags].concat());
            assert_eq!(output.code, code, "{text} {flags:?}\n{}", output.err);
        }
    }
}

#[test]
fn the_second_command_in_one_folder_waits() {
    let fixture = Fixture::new(&["passes"]);
    let args = ["--runs", "3", "--out", "night", "--resume"];
    assert!(!stress(&fixture, &args).err.contains("wait "), "it is alone");
    let lock = std::fs::File::create(fixture.path("night/.lock")).expect("a file");
    rustix::fs::flock(&lock, rustix::fs::FlockOperation::LockExclusive).expect("the lock");

    let mut command = fixture.subcommand("stress", &args);
    let mut second =
        command.stdout(Stdio::null()).stderr(Stdio::piped()).spawn().expect("it starts");
    let mut lines =
        BufReader::new(second.stderr.take().expect("a pipe")).lines().map_while(Result::ok);
    assert!(lines.any(|line| line.starts_with("wait    for another command")));
    drop(lock);
    assert!(lines.any(|line| line == "resumed 3 runs are already done"));
    assert!(second.wait().expect("its end").success());
}

#[test]
fn an_inconclusive_run_is_repeated_and_counts_once() {
    let fixture = Fixture::new(&["is_inconclusive"]);
    let args = ["--runs", "2", "--out", "night", "--resume"];
    for _ in 0..2 {
        assert_eq!(stress(&fixture, &args).total(), "total 2 runs: 0 passed, 2 inconclusive");
    }
    // The same runs, of a test that passes once the machine is idle.
    let log = std::fs::read_to_string(fixture.path("night/runs.jsonl")).expect("the log");
    let fixture = Fixture::new(&["passes"]);
    std::fs::create_dir(fixture.path("night")).expect("a folder");
    std::fs::write(fixture.path("night/runs.jsonl"), log.replace("is_inconclusive", "passes"))
        .expect("a log");
    for output in [stress(&fixture, &args), merge(&fixture, &["night"])] {
        assert_eq!((output.code, output.total()), (0, "total 2 runs: 2 passed".to_owned()));
        assert!(!output.out.contains("inconclusive"), "{}", output.out);
    }
}
