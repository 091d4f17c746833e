//! A folder of results remembers how it was graded, and each command changes it in one step.

use std::fs;
use std::io::{BufRead, BufReader};
use std::process::{Command, Stdio};

use rustix::fs::{FlockOperation, flock};

use crate::canvas_class::{BO, Class, DOV, FLAGS, assert_says, export, points};
use crate::common::{GRADER, run};
use crate::small_lab::CLAIMING;

#[test]
fn forgotten_flags_change_nothing() {
    let class = Class::graded();
    let files = class.files("results");
    assert_says(
        &class.grade("download"),
        &["as before: 2A --grading", "--secret", "saved   nothing"],
    );
    assert!(class.files("results") == files, "the same grading writes the same files");

    let output = class.run(&format!("{DOV} --out results"));
    assert_says(&output, &["--clock virtual --runs 1", "the points of dov_4104 from none to 10"]);
    assert!(!output.err.contains("mixed"), "{}", output.err);
    assert_eq!(class.lab.json("dov_4104/grading.json")["seeds"], "secret");

    // A new export does not have the column that the instructor has added to the first one.
    class.lab.write("new.csv", export("Lab 2A (1)", [""; 4]));
    assert_says(
        &class.grade("download --roster new.csv"),
        &["the roster has no column `days_late`"],
    );
    assert_eq!(class.finals("results"), ["10", "0", "8", "10"]);
    assert!(class.lab.read("cyd_4103/report.md").starts_with("# cyd\n"), "a report has the name");
}

#[test]
fn a_secret_that_is_gone_is_asked_for_and_another_one_marks_the_table() {
    let class = Class::graded();
    class.lab.write("secret", "the secret of the next deadline");
    let output = class.grade(DOV);
    assert_says(&output, &["a secret that is no longer in", "--secret FILE"]);
    assert_eq!(output.code, 3);
    let output = class.grade(&format!("{DOV} --secret secret"));
    assert_says(&output, &["changed the secret from", "mixed: dov_4104: graded with other seeds"]);
    assert!(!class.lab.read(".settings.json").contains("next deadline"));
}

#[test]
fn new_points_count_if_they_are_named_and_each_changed_grade_is_listed() {
    let class = Class::graded();
    class.lab.write("late.toml", points(6));
    assert_says(&class.grade("download"), &["these results keep their saved points"]);
    assert_eq!(class.finals("results"), ["10", "0", "8", "0"]);
    let changes = [
        "changed the maximum from 10 to 6 points",
        "changed the late policy from [10, 20] % off to none",
        "changed the points of ada_4101 from 10 to 6: another scale, with 6 points",
        "changed the points of cyd_4103 from 8 to 6: no late penalty; another scale",
    ];
    assert_says(&class.grade("download --grading late.toml"), &changes);
    let history = class.run("history results").out;
    assert!(changes.iter().all(|change| history.contains(change)), "{history}");

    fs::remove_dir_all(class.path("results/ada_4101")).expect("her results");
    assert_says(&class.grade(DOV), &["the points of ada_4101 from 6 to none"]);
}

#[test]
fn hidden_tests_are_remembered_also_for_a_replay() {
    let class = Class::new();
    let main_with = r#"pub fn main_with(tampers: fn() -> bool, own: &[&str]) {
        if std::env::args().any(|arg| arg == "--list") { own.iter().for_each(|it| println!("{it}: test")) }
        main(tampers)
    }"#;
    class.lab.write("lab/tests/src/lib.rs", format!("{CLAIMING}{main_with}"));
    class.lab.write("lab/tests/grading.toml", crate::small_lab::POINTS);
    class.lab.write("lab/tests/tests/battery.rs", crate::hidden::BINDING);
    class.lab.write("own/mod.rs", "pub const TESTS: &[&str] = &[\"2H::own\"];\n");
    let part =
        "[part.2H]\ntitle = \"own\"\npoints = 5\ncurve = \"quadratic\"\ntests = { own = 5 }\n";
    class.lab.write("own/grading.toml", part);
    class.grade(&format!("{BO} 2H --hidden own"));
    class.grade(DOV);
    assert_eq!(class.finals("results"), ["5", "5"]);
    assert_eq!(class.run("replay results/bo_4102 2H::own --seed 1").code, 0);
    fs::remove_dir_all(class.path("own")).expect("the hidden tests");
    assert_says(&class.grade(DOV), &["the hidden tests of these results are no longer in"]);
}

#[test]
fn other_tests_are_refused_and_undo_takes_back_the_last_command() {
    let class = Class::graded();
    class.grade(BO);
    let files = class.files("results");
    for (text, why) in [
        (format!("{DOV} 2B::passes"), "has the results of 2A, and not of 2B"),
        ("download 2B --column 2B".to_owned(), "has the results of 2A, and not of 2B"),
        (format!("{DOV} 2A 2B"), "the others in `results` were graded for 2A"),
    ] {
        let output = class.grade(&text);
        assert_says(&output, &[why]);
        assert!(output.code == 3 && class.files("results") == files, "{text}");
    }

    class
        .lab
        .write("wrong.csv", export("Lab 2A (1),Lab 2B (2),days_late", [",,1", ",,", ",,", ",,"]));
    let output = class.grade("download --roster wrong.csv --column 2B");
    assert_says(&output, &["the column from `Lab 2A (1)` to `Lab 2B (2)`", "names another part"]);
    let output = class.run("undo results");
    assert_says(
        &output,
        &[
            "undo    command 3: ",
            "wrong.csv",
            "ada_4101 from 9 (not final) to 10",
            "cyd_4103 from 10 (not final) to 8",
        ],
    );
    let now = class.files("results");
    let is_back = |(path, bytes): (&std::path::PathBuf, &Vec<u8>)| {
        [".offers.json", ".lineage.json", "gradebook-changes.csv", "class.html"]
            .iter()
            .any(|it| path.ends_with(it))
            || now[path] == *bytes
    };
    assert!(files.iter().all(is_back), "the roster, the column and all results are back");

    class.run("undo results --to 1");
    assert_eq!(class.finals("results"), ["10", "0", "8", "0"]);
    fs::remove_dir_all(class.path("results/.previous")).expect("the old results");
    assert_says(&class.run("undo results"), &["was deleted"]);
    class.run("undo results --to 0");
    assert_eq!(class.grade(&format!("{DOV} 2B")).code, 0, "an empty folder takes any part");
}

#[test]
fn a_journal_that_a_loss_of_power_has_emptied_blocks_no_command() {
    let class = Class::graded();
    class.grade(BO);
    for (journal, text) in [("", "history results"), ("\0\0\0", "undo results")] {
        class.lab.write("results/.journal.json", journal);
        let output = class.run(text);
        assert_says(&output, &["the machine lost power"]);
        assert!(output.code < 2, "{text}: {}", output.err);
    }
    assert_eq!(class.finals("results"), ["10", "0", "8", "0"]);
}

#[test]
fn two_gradings_at_once_take_turns() {
    let class = Class::graded();
    let lock = fs::File::create(class.path("results/.lock")).expect("a file");
    flock(&lock, FlockOperation::LockExclusive).expect("the lock");
    let gradings = [BO, DOV].map(|upload| {
        let mut command = class.grading(upload);
        let mut grader =
            command.stdout(Stdio::null()).stderr(Stdio::piped()).spawn().expect("a grader");
        let mut output = BufReader::new(grader.stderr.take().expect("a pipe")).lines();
        assert!(output.next().is_some_and(|line| line.is_ok_and(|line| line.starts_with("wait"))));
        (grader, output)
    });
    flock(&lock, FlockOperation::Unlock).expect("the lock");
    for (mut grader, _pipe) in gradings {
        assert_eq!(grader.wait().expect("its end").code(), Some(0));
    }
    assert_eq!(class.finals("results"), ["10", "10", "8", "10"]);
}

#[test]
fn the_runs_of_an_interrupted_grading_are_not_repeated() {
    let class = Class::graded();
    class.grade(BO);
    class.run("undo results");
    // This is what a grading leaves that is killed after its last run.
    fs::create_dir(class.path("results/.new")).expect("a folder");
    let done = class.path("results/.previous/3/bo_4102");
    let staged = class.path("results/.new/bo_4102");
    fs::rename(done, staged).expect("a move");
    class.grade(DOV);
    assert_eq!(
        class.finals("results"),
        ["10", "0", "8", "10"],
        "another command leaves them alone"
    );
    let output = class.grade(BO);
    assert!(
        !output.err.contains("built") && output.err.contains("bo_4102 from 0 to 10"),
        "{}",
        output.err
    );
    assert!(!class.path("results/.new").exists());
}

#[test]
fn a_disk_that_fills_up_changes_no_file() {
    let class = Class::graded();
    class.grade(BO);
    class.lab.write("fewer.toml", points(6));
    let files = class.files("results");
    for text in
        ["undo results", "download --grading fewer.toml --out results --clock virtual --runs 1"]
    {
        // The files of a student fit into this limit, and the page of the class does not.
        let script = format!("trap '' XFSZ; ulimit -f 16; exec \"$0\" {text}");
        let mut shell = Command::new("sh");
        shell.args(["-c", &script, GRADER]).current_dir(&class.lab.folder);
        shell.env("LAB_WORKSPACE", "lab").env_remove("CARGO_TARGET_DIR");
        let output = run(shell);
        assert_says(&output, &["class.html` cannot be written", "no result has changed"]);
        assert!(output.code == 123 && !output.err.contains("changed the points"), "{}", output.err);
        assert!(class.files("results") == files, "{text}");
    }
}

#[test]
fn a_commit_that_was_killed_is_completed_by_the_next_command() {
    let class = Class::graded();
    class.grade(BO);
    let files = class.files("results");
    fs::create_dir(class.path("results/.new")).expect("a folder");
    fs::rename(class.path("results/scores.csv"), class.path("results/.new/scores.csv"))
        .expect("a move");
    let moves = r#"[["bo_4102", ".previous/2/bo_4102"], [".new/bo_4102", "bo_4102"], [".new/scores.csv", "scores.csv"]]"#;
    class.lab.write(
        "results/.journal.json",
        format!(r#"{{"format": 1, "number": 2, "moves": {moves}}}"#),
    );
    assert_says(&class.run("history results"), &["command 2 was killed", "bo_4102 from 0 to 10"]);
    assert!(class.files("results") == files);
}

#[test]
fn the_folder_of_a_term_is_a_ledger_too() {
    let class = Class::graded();
    class.grade(&format!("download {} --out second", FLAGS.replace("2A", "2B")));
    class.run("merge results second --out term");
    class.grade(BO);
    assert_says(&class.run("merge results --out term"), &["bo_4102 from 0 to 10: 2A from 0 to 10"]);
    assert_says(&class.run("undo term"), &["bo_4102 from 10 to 0"]);
    assert_eq!(class.finals("term"), ["20", "0", "16", "0"]);
    assert_says(&class.run("replay term/bo_4102"), &["replay term/deadlines/2A/bo_4102"]);
    assert_says(&class.grade(&format!("{DOV} --out term")), &["`term` is the folder of a term"]);
}

#[test]
fn a_student_without_points_has_no_late_penalty_yet() {
    let class = Class::graded();
    let log = class.lab.read("cyd_4103/runs.jsonl");
    class.lab.write("results/cyd_4103/runs.jsonl", log.lines().next().expect("a head"));
    let output = class.run("merge results --out copy");
    assert!(
        output.out.contains("incomplete") && !output.out.contains("which leaves"),
        "{}",
        output.out
    );
    assert_eq!(class.imported("copy/gradebook.csv", "Lab 2A (1)"), ["4101 10", "4102 0"]);
}

#[test]
fn the_clock_and_the_runs_are_remembered_and_an_exception_is_not() {
    let class = Class::graded();
    assert_says(
        &class.run("download --out results"),
        &["--clock virtual --runs 1", "saved   nothing"],
    );
    assert_says(
        &class.run(&format!("{DOV} --out results --runs 3")),
        &["dov_4104: graded with another number of runs"],
    );
    assert_says(&class.run(&format!("{BO} --out results")), &["--runs 1"]);
    assert_says(
        &class.run("download --out results --default-runs"),
        &["the runs from 1 to those of the points file"],
    );
}

#[cfg(target_os = "linux")]
#[test]
fn a_required_sandbox_is_remembered() {
    let class = Class::new();
    class.grade(&format!("{BO} 2A --require-sandbox contained"));
    for mut command in
        [class.grading(DOV), class.command("replay results/bo_4102 2A::passes --seed 1")]
    {
        command.env("LAB_LANDLOCK_VERSION", "0");
        assert_eq!(run(command).code, 122);
    }
}
