//! A folder of submissions, graded with a very small framework: which files the grader copies,
//! builds, refuses and writes. The example `corpus` grades real Rafts.

use std::fs;
use std::path::Path;

use serde_json::Value;

use crate::common::{documented_after, grader, json_paths, run, zip};
use crate::small_lab::{GOOD, HONEST, Lab, POINTS};

/// An entry of a tar archive. Its name can be any text.
fn tar_entry(archive: &mut tar::Builder<Vec<u8>>, name: &str, text: &str) {
    let mut header = tar::Header::new_gnu();
    header.set_size(text.len() as u64);
    header.set_mode(0o644);
    header.as_old_mut().name[..name.len()].copy_from_slice(name.as_bytes());
    header.set_cksum();
    archive.append(&header, text.as_bytes()).expect("an entry");
}

#[test]
fn each_submission_gets_its_own_result_among_others() {
    let lab = Lab::new();
    lab.submit("good", GOOD);
    lab.submit("by_notepad", &format!("\u{feff}{}", GOOD.replace('\n', "\r\n")));
    lab.submit("too_good", "pub fn make() {}\nconst OWN: &str = include_str!(\"lib.rs\");\n");
    lab.submit("wrong_type", "pub fn make() {\n    let _: u64 = \"text\";\n}\n");
    lab.submit("unsafe", "pub fn make() { let x = 1; let _ = unsafe { *(&raw const x) }; }\n");
    let shared = "use std::sync::atomic::{AtomicU64, Ordering};\n\
                  macro_rules! hidden { () => { static VOTES: AtomicU64 = AtomicU64::new(0); } }\n\
                  fn vote<T>(_: T) -> u64 { hidden!(); VOTES.fetch_add(1, Ordering::Relaxed) }\n\
                  pub fn make() { println!(\"{}\", vote(1_u8)); }\n";
    lab.submit("shares", shared);
    let shared = "use std::cell::Cell;\nstd::thread_local! { static MET: Cell<u64> = const { \
                  Cell::new(0) }; }\npub fn make() { MET.set(MET.get() + 1); println!(\"{}\", \
                  MET.get()); }\n";
    lab.submit("shares_by_thread", shared);
    let constant = "static TABLE: [u64; 3] = [1, 2, 3];\nstatic NAMES: &[&str] = &[\"a\", \"b\"];\n\
                    pub fn make() { println!(\"{TABLE:?} {NAMES:?}\"); }\n";
    lab.submit("has_constants", constant);
    let outside = "const X: &str = include_str!(\"../../tests/tests/battery.rs\");\n\
                   pub fn make() { println!(\"{X}\"); }\n";
    lab.submit("reads_the_tests", outside);
    lab.submit(
        "reads_the_machine",
        &outside.replace("../../tests/tests/battery.rs", "/etc/passwd"),
    );
    let quotes = "compile_error!(include_str!(\"../../tests/tests/battery.rs\"));\n";
    lab.submit("quotes_the_tests", quotes);
    lab.submit("quotes_and_breaks_off", &format!("{quotes}mod more;\n"));
    lab.write("submissions/quotes_and_breaks_off/raft/src/more.rs", "fn f( {");
    lab.submit("breaks_elsewhere", "pub fn make() {\n    let _: u64 = \"text\";\n}\n");
    let never_reached = "const X: &str = include_str!(\"lib.rs\");";
    lab.write("submissions/breaks_elsewhere/kvraft/src/lib.rs", never_reached);
    lab.submit("breaks_off", "// It would include a path.\nmod more;\n");
    lab.write("submissions/breaks_off/raft/src/more.rs", "fn f( {");
    lab.submit("links", GOOD);
    let link = lab.folder.path().join("submissions/links/raft/src/more.rs");
    std::os::unix::fs::symlink("/etc/passwd", link).expect("a link");
    fs::create_dir(lab.folder.path().join("submissions/empty")).expect("a folder");
    lab.write("submissions/binary/raft/src/lib.rs", [0x7f, b'E', b'L', b'F', 0xff, 0xfe]);
    lab.write("submissions/huge/raft/src/lib.rs", vec![b' '; (1 << 20) + 1]);
    lab.write("submissions/note.txt", "hello");
    lab.write("submissions/packed.zip", zip(&[("lab/raft/src/lib.rs", GOOD)]));
    lab.write("submissions/slips.zip", zip(&[("raft/src/lib.rs", GOOD), ("../x.rs", "")]));
    lab.write("submissions/broken.zip", "no archive");
    let mut archive = tar::Builder::new(Vec::new());
    for (name, text) in [
        ("./raft/src/lib.rs", GOOD),
        ("raft/build.rs", "fn main() { panic!() }"),
        ("raft/Cargo.toml", "no manifest"),
        (".cargo/config.toml", "[build]\nrustc-wrapper = \"/bin/false\"\n"),
        ("rust-toolchain.toml", "[toolchain]\nchannel = \"none\"\n"),
    ] {
        tar_entry(&mut archive, name, text);
    }
    lab.write("submissions/traps.tar", archive.into_inner().expect("an archive"));
    let mut archive = tar::Builder::new(Vec::new());
    tar_entry(&mut archive, "/raft/src/lib.rs", GOOD);
    lab.write("submissions/absolute.tar", archive.into_inner().expect("an archive"));
    lab.write("submissions/from_windows.zip", zip(&[("lab\\raft\\src\\lib.rs", GOOD)]));
    let mut twice = zip(&[("raft/src/lib.rs", GOOD), ("raft/src/LIB.rs", "// Another one.\n")]);
    while let Some(at) = twice.windows(3).position(|name| name == b"LIB") {
        twice[at..at + 3].copy_from_slice(b"lib");
    }
    lab.write("submissions/twice.zip", twice);
    let mut archive = tar::Builder::new(Vec::new());
    for name in ["raft/src/lib.rs", "raft/src/log.rs", "raft/src/log.rs/more.rs"] {
        tar_entry(&mut archive, name, GOOD);
    }
    lab.write("submissions/file_and_folder.tar", archive.into_inner().expect("an archive"));
    lab.submit(
        "crashes_rustc",
        &format!("{GOOD}const X: u8 = {}1{};", "(".repeat(60_000), ")".repeat(60_000)),
    );
    let hook = "pub fn make() {\n    std::panic::set_hook(Box::new(|_| {}));\n}\n";
    lab.submit("hooks", hook);
    lab.submit("hooks_inline", &format!("#[inline(always)]\n{hook}"));
    let log = "pub fn make() {\n    let log = std::env::var(\"RAFT_LOG\").unwrap_or_default();\n    \
               let _ = std::fs::write(log, \"made\");\n    eprintln!(\"made\");\n}\n";
    lab.submit("logs", log);

    let output = lab.grade(&[]);
    assert_eq!(output.code, 1, "{}\n{}", output.out, output.err);
    for name in [
        "good",
        "by_notepad",
        "too_good",
        "has_constants",
        "packed",
        "traps",
        "logs",
        "from_windows",
    ] {
        lab.assert_found(name, "graded", "");
    }
    for (name, says) in [
        ("wrong_type", "raft/src/lib.rs:2:18  expected `u64`, found `&str`"),
        ("unsafe", "unsafe"),
        ("breaks_off", "raft/src/more.rs:1:"),
        ("breaks_elsewhere", "expected `u64`"),
        ("crashes_rustc", "these sources are the cause"),
    ] {
        lab.assert_found(name, "does_not_compile", says);
    }
    for (name, says) in [
        ("shares", "mutable static: raft::vote::VOTES (8 bytes)"),
        ("shares_by_thread", "thread-local static: raft::make"),
        ("reads_the_tests", "tests/tests/battery.rs"),
        ("quotes_the_tests", "tests/tests/battery.rs"),
        ("quotes_and_breaks_off", "because they may quote these files"),
        ("links", "`raft/src/more.rs` is a link"),
        ("empty", "there is no file"),
        ("binary", "`raft/src/lib.rs` is not UTF-8 text"),
        ("file_and_folder", "`raft/src/log.rs` is in it both as a file and as a folder"),
        ("hooks", "raft/src/lib.rs:2 uses the panic hook: all servers share it"),
        ("hooks_inline", "raft/src/lib.rs:3 uses the panic hook: all servers share it"),
        ("slips", "leads out of the submission"),
        ("absolute", "leads out of the submission"),
    ] {
        let says = says.replace("raft::make", "raft::");
        lab.assert_found(name, "refused", &says);
    }
    for (name, says) in [
        ("huge", "`raft/src/lib.rs` has more than 1048576 bytes"),
        ("note.txt", "neither a folder nor"),
        ("twice", "`raft/src/lib.rs` is in it twice"),
        ("broken", "cannot be read"),
    ] {
        lab.assert_found(name, "not_graded", says);
    }
    // With landlock the compiler cannot read the file. Without it, the grader notices that the
    // compiler read it.
    let machine = lab.json("reads_the_machine/grading.json");
    let message = machine["message"].as_str().expect("text");
    assert!(machine["status"] != "graded" && message.contains("/etc/passwd"), "{message}");

    let remarks = lab.json("traps/grading.json")["remarks"].to_string();
    assert!(remarks.contains("passed over: raft/build.rs, raft/Cargo.toml"), "{remarks}");
    assert!(lab.read("wrong_type/build.txt").contains("mismatched types"), "it has the full text");
    let scores = lab.read("scores.csv");
    assert_eq!(scores.lines().count(), 31 + 1, "a line per submission, and the head\n{scores}");
}

#[test]
fn a_self_check_gives_the_answer_of_the_instructor_and_names_the_threads_of_std() {
    let lab = Lab::new();
    let source = "static VOTES: std::sync::Mutex<u8> = std::sync::Mutex::new(0);\n\
                  pub fn make() { println!(\"{:?}\", VOTES.lock()); }\n";
    lab.write("lab/raft/src/lib.rs", source);
    lab.submit("own", source);
    let output = lab.grade(&[]);
    assert!(output.err.contains("warning raft/src/lib.rs:1"), "{}", output.err);
    lab.assert_found("own", "refused", "mutable static");
}

#[test]
fn an_added_dependency_is_named_and_a_comment_in_another_encoding_is_harmless() {
    let lab = Lab::new();
    lab.submit("path", "pub fn make() { ::log::info!(\"made\"); }");
    lab.submit("import", "use tokio::spawn;\npub fn make() {}");
    lab.write("submissions/gbk/raft/src/lib.rs", b"// \xd1\xa1\xbe\xd9\npub fn make() {}\n");
    lab.grade(&[]);
    lab.assert_found("path", "does_not_compile", "1 error; `log` is neither a module");
    lab.assert_found("import", "does_not_compile", "1 error; `tokio` is neither a module");
    lab.assert_found("gbk", "graded", "");
}

#[test]
fn a_submission_that_passes_a_control_has_no_points() {
    let lab = Lab::claiming();
    lab.submit("honest", HONEST);
    lab.submit("tampers", "pub fn make() -> bool {\n    true\n}\n");
    for time in ["once", "again"] {
        let output = lab.grade(&[]);
        assert_eq!(output.code, 1, "{}\n{}", output.out, output.err);
        lab.assert_found("honest", "graded", "");
        assert_eq!(lab.json("honest/grading.json")["points"], 10.0, "graded {time}");
        lab.assert_found("tampers", "refused", "it passed a control: 2A::passes");
        assert_eq!(lab.json("tampers/grading.json")["points"], 0.0, "graded {time}");
    }
}

#[test]
fn the_exit_code_is_5_only_if_no_submission_compiles() {
    let lab = Lab::new();
    lab.submit("a", "pub fn make() {");
    lab.submit("b", "fn make() {}\n");
    assert_eq!(lab.grade(&[]).code, 5);
    lab.submit("c", GOOD);
    assert_eq!(lab.grade(&[]).code, 1);
}

#[test]
fn a_second_grading_only_does_the_missing_runs() {
    let lab = Lab::new();
    lab.submit("ann", GOOD);
    lab.write("secret", "0123456789abcdef");
    let first = lab.grade(&["--secret", "secret"]);
    assert!(first.err.contains("ann                            built"), "{}", first.err);
    let before = lab.json("ann/grading.json")["parts"].to_string();
    // The machine stopped while it wrote this line.
    let journal = lab.folder.path().join("results/ann/runs.jsonl");
    let whole = lab.read("ann/runs.jsonl");
    fs::write(&journal, format!("{whole}{{\"test\":\"2A::pa")).expect("the journal");
    let again = lab.grade(&["--secret", "secret"]);
    assert!(!again.err.contains("built"), "no run is missing\n{}", again.err);
    assert_eq!(lab.json("ann/grading.json")["parts"].to_string(), before, "the same results");

    let lines: Vec<&str> = whole.lines().collect();
    assert_eq!(lines.len(), 3, "the head, and two runs");
    fs::write(&journal, format!("{}\n{}\n", lines[0], lines[1])).expect("the journal");
    let rest = lab.grade(&["--secret", "secret"]);
    assert!(rest.err.contains("built"), "one run is missing\n{}", rest.err);
    assert_eq!(lab.read("ann/runs.jsonl").lines().count(), 3, "the missing run was added");
    let seeds = |json: &Value| -> Vec<u64> {
        let runs = json["parts"][0]["tests"][0]["runs"].as_array().expect("runs").iter();
        runs.map(|run| run["seed"].as_u64().expect("a number")).collect()
    };
    let with_secret = seeds(&lab.json("ann/grading.json"));
    lab.submit("bob", GOOD);
    lab.write("secret", "another secret of this length");
    lab.grade(&["--secret", "secret"]);
    let ann = seeds(&lab.json("ann/grading.json"));
    let bob = seeds(&lab.json("bob/grading.json"));
    assert!(ann != with_secret && ann == bob, "seeds of {with_secret:?}, {ann:?}, {bob:?}");
}

#[test]
fn new_points_need_no_new_runs_and_new_limits_do() {
    let lab = Lab::claiming();
    lab.submit("ann", HONEST);
    lab.grade(&[]);
    lab.write("points.toml", POINTS.replace("passes = 10", "passes = 5").replace("= 10", "= 5"));
    let again = lab.grade(&[]);
    assert!(!again.err.contains("built"), "{}", again.err);
    assert_eq!(lab.json("ann/grading.json")["points"], 5.0, "scored again");
    lab.write("points.toml", POINTS.replace("memory_mib = 200", "memory_mib = 300"));
    let again = lab.grade(&[]);
    assert!(again.err.contains("built"), "{}", again.err);
}

#[test]
fn shares_of_a_class_are_merged_to_what_one_machine_finds() {
    let lab = Lab::claiming();
    for name in ["ann", "bob", "cleo"] {
        lab.submit(name, HONEST);
    }
    lab.submit("dan", "pub fn make() -> bool {");
    assert_eq!(lab.grade(&["--seed", "1"]).code, 1, "one does not compile");
    for share in ["1/2", "2/2"] {
        let output =
            lab.grade_to(&format!("part-{}", &share[..1]), &["--shard", share, "--seed", "1"]);
        assert_eq!(output.code, if share == "1/2" { 0 } else { 1 }, "{}", output.err);
    }
    let names = |folder: &str| {
        fs::read_dir(lab.folder.path().join(folder))
            .expect("results")
            .flatten()
            .filter(|it| it.path().join("runs.jsonl").exists())
            .count()
    };
    assert_eq!((names("part-1"), names("part-2")), (2, 2), "each share has two submissions");

    let merge = |args: &[&str]| {
        let mut command = grader();
        command.current_dir(&lab.folder).arg("merge").args(args);
        run(command)
    };
    let merged = merge(&["part-1", "part-2", "part-1", "--out", "all"]);
    assert_eq!(merged.code, 1, "{}{}", merged.out, merged.err);
    assert!(merged.out.ends_with("4 submissions, 7.5 points on average\n"), "{}", merged.out);
    for file in ["scores.csv", "ann/report.md", "dan/build.txt", "cleo/runs.jsonl"] {
        let table_in =
            |out: &str| fs::read_to_string(lab.folder.path().join(out).join(file)).expect(file);
        let lines = |text: String| text.lines().count();
        assert_eq!(lines(table_in("all")), lines(table_in("results")), "{file}");
    }
    let scores = |out: &str| fs::read_to_string(lab.folder.path().join(out).join("scores.csv"));
    assert_eq!(scores("all").expect("scores"), lab.read("scores.csv"), "the points are the same");

    lab.write("points.toml", POINTS.replace("passes = 10", "passes = 5").replace("= 10", "= 5"));
    lab.grade_to("other", &[]);
    let mixed = merge(&["part-1", "other"]);
    assert_eq!((mixed.code, mixed.out.as_str()), (3, ""), "other points, other scores");
}

#[test]
fn autolab_gets_its_line_only_for_a_single_submission() {
    let lab = Lab::new();
    lab.submit("ann", GOOD);
    lab.submit("bob", GOOD);
    let output = lab.grade(&["--autolab"]);
    assert_eq!(output.code, 3, "{}", output.err);
    assert!(output.err.contains("for one submission, and there are 2"), "{}", output.err);
}

#[test]
fn a_secret_that_can_be_guessed_is_refused() {
    let lab = Lab::new();
    lab.submit("ann", GOOD);
    lab.write("secret", "42");
    let output = lab.grade(&["--secret", "secret"]);
    assert_eq!(output.code, 3, "{}", output.err);
    assert!(output.err.contains("the secret in `secret` has 2 bytes"), "{}", output.err);
    assert!(!Path::new(&lab.folder.path().join("results")).exists(), "the grader wrote no file");
}

#[test]
fn every_format_has_the_same_result() {
    let lab = Lab::new();
    lab.submit("ann", GOOD);
    lab.write("submissions/roster.csv", "file,student_id,days_late\nann,7,1\n");
    lab.write("points.toml", format!("{POINTS}[late]\npercent_off = [10]\n"));
    let autolab = lab.grade(&["--autolab"]);
    // The runs of this lab send no record, so the submission fails.
    assert_eq!(autolab.code, 1, "{}", autolab.err);
    let closing = autolab.out.lines().last().expect("a line");
    assert_eq!(closing, r#"{"scoreboard":[0.0,0.0],"scores":{"2A":0.0}}"#);
    assert_eq!(lab.read("ann/autolab.json").trim_end(), closing);

    let gradescope = lab.json("ann/results.json");
    assert_eq!(gradescope["stdout_visibility"], "hidden");
    let case = &gradescope["tests"][0];
    assert_eq!(
        (&case["score"], &case["max_score"], &case["status"]),
        (&0.0.into(), &10.into(), &"failed".into())
    );
    assert_eq!(case["visibility"], "visible");
    let output = case["output"].as_str().expect("text");
    assert!(output.contains("2A::passes ABORTED  the process ended with exit code 0"), "{output}");

    let junit = lab.read("ann/junit.xml");
    assert!(junit.contains("<testcase name=\"passes\" classname=\"2A\""), "{junit}");
    assert!(junit.contains("<error message=\"0/2 runs passed\""), "{junit}");
    let report = lab.read("ann/report.md");
    assert!(report.contains("| passes | 0 of 10 | 0/2 | - |"), "{report}");
    assert!(report.contains("replay  "), "{report}");
    assert!(report.contains("Framework 0."), "{report}");
    let summary = lab.json("summary.json");
    assert_eq!(summary["submissions"][0]["submission"], "ann");
    assert_eq!(summary["seeds"], "secret");
    let documented = documented_after("The fields of `summary.json`");
    assert_eq!(json_paths(&summary), documented, "left the file, right docs/formats.md");
}

#[test]
fn a_submission_without_runs_is_an_error_and_its_author_gets_the_reason() {
    let lab = Lab::new();
    lab.submit("ann", GOOD);
    lab.write("submissions/ann/raft/src/lib.rs", "pub fn f() -> u64 { \"\" }");
    assert_eq!(lab.grade(&[]).code, 5);
    let junit = lab.read("ann/junit.xml");
    assert!(junit.contains("<error message=\"the submission: does not compile\""), "{junit}");
    assert!(junit.contains("expected `u64`") && !junit.contains("<skipped"), "{junit}");
    let gradescope = lab.json("ann/results.json");
    let output = gradescope["output"].as_str().expect("text");
    assert!(output.starts_with("It does not compile, so no test was run: 0 points."), "{output}");
    assert!(output.contains("raft/src/lib.rs:1:") && output.contains("`&str`"), "{output}");
}

#[test]
fn a_crate_that_is_not_submitted_has_no_runs_and_no_points() {
    let lab = Lab::new();
    let battery = fs::read_to_string(lab.folder.path().join("lab/tests/src/lib.rs"));
    let battery =
        battery.expect("the battery").replace("passes: test", "passes: test\\n3A::basic: test");
    lab.write("lab/tests/src/lib.rs", battery);
    let service_part = "[part.3A]\ntitle = \"service\"\npoints = 5\ncurve = \"quadratic\"\n\
                 [part.3A.tests]\nbasic = 5\n";
    lab.write("points.toml", format!("{POINTS}{service_part}"));
    lab.submit("ann", GOOD);
    lab.submit("bob", GOOD);
    lab.write("submissions/bob/kvraft/src/lib.rs", "");
    let output = lab.grade(&[]);
    assert_eq!(output.code, 1, "{}", output.err);
    let ann_report = lab.json("ann/grading.json");
    let basic = &ann_report["parts"][1]["tests"][0];
    assert_eq!(basic["runs"].as_array().map(Vec::len), Some(0), "{basic}");
    assert_eq!(
        (&basic["points"], &basic["points_undecided"]),
        (&0.0.into(), &0.0.into()),
        "{basic}"
    );
    assert!(lab.read("ann/report.md").contains("does not have the crate"), "it gives the reason");
    let remark = ": `kvraft/src` is missing, so its tests get no points";
    assert!(output.out.contains(&format!("ann{remark}")), "{}", output.out);
    assert!(!output.out.contains(&format!("bob{remark}")), "{}", output.out);
    let bob_report = lab.json("bob/grading.json");
    assert_eq!(bob_report["parts"][1]["tests"][0]["runs"].as_array().map(Vec::len), Some(2));
    assert_eq!(lab.grade(&["3A"]).code, 1, "the exit code must show the missing crate");
}

#[test]
fn no_text_of_a_submission_breaks_the_xml() {
    let lab = Lab::new();
    lab.submit("ann", "pub fn make() { panic!(\"a\\u{ffff}b ]]> <c> \\u{1}\") }");
    lab.grade(&[]);
    let junit = lab.read("ann/junit.xml");
    assert!(junit.contains("a\u{fffd}b ]]&gt; &lt;c&gt; \u{fffd}"), "{junit}");
}

#[test]
fn empty_and_missing_folders_are_errors() {
    let lab = Lab::new();
    let output = lab.grade(&[]);
    assert_eq!(output.code, 4, "there are no submissions");
    assert!(output.err.contains("run     the same command with another folder"), "{}", output.err);
    let mut unnamed = grader();
    unnamed.current_dir(&lab.folder).args(["--out", "results"]);
    let output = run(unnamed);
    assert_eq!(output.code, 3, "{}", output.err);
    assert!(
        output.err.contains("their folder is not named\nrun     ./grade.sh SUBMISSIONS"),
        "{}",
        output.err
    );
    fs::remove_dir(lab.folder.path().join("submissions")).expect("the folder is empty");
    let output = lab.grade(&[]);
    assert_eq!(output.code, 3, "{}", output.err);
    assert!(output.err.contains("`submissions` cannot be read"), "{}", output.err);
}
