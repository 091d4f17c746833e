//! The cache of a results folder saves work, and never changes what a command writes.

use std::collections::BTreeMap;
use std::fs;
use std::os::unix::fs::symlink;
use std::path::PathBuf;
use std::process::Command;
use std::time::SystemTime;

use crate::canvas_class::Class;
use crate::common::{GRADER, run, zip};
use crate::drawing::{DRAWING, with};
use crate::release_files::Release;
use crate::small_lab::POINTS;

const LOG: &str = "ada_4101/runs.jsonl";
const PICTURE: &str = "ada_4101/pictures/2A-passes.html";

/// Ada fails with a picture, and Bo's upload is refused.
fn graded() -> Class {
    let class = Class::new();
    class.lab.write("lab/tests/src/lib.rs", DRAWING);
    class.lab.write("lab/tests/grading.toml", POINTS);
    class.lab.write("lab/raft/src/lib.rs", with(""));
    let code = with(r#"{"format":1,"failure":"","servers":3,"others":"","events":[]}"#);
    class.lab.write("all/ada_4101_900001_lab.zip", zip(&[("raft/src/lib.rs", code)]));
    class.lab.write("all/bo_4102_900002_lab.zip", zip(&[("readme.txt", "")]));
    class.grade("all 2A --roster export.csv");
    class
}

/// The files of the cache, each with the time at which it was written.
fn values(class: &Class, folder: &str) -> BTreeMap<PathBuf, SystemTime> {
    let entries = fs::read_dir(class.path(folder).join(".cache")).expect("a cache").flatten();
    let time = |path: &PathBuf| path.metadata().and_then(|it| it.modified()).expect("a time");
    entries.map(|it| (it.path(), time(&it.path()))).collect()
}

/// The messages of a command in `folder`, and the files after it, without times and random numbers.
fn outputs(class: &Class, command: &str, folder: &str) -> (String, BTreeMap<PathBuf, Vec<u8>>) {
    let output = class.run(&format!("{command} {folder}"));
    let mut files = class.files(folder);
    files.retain(|path, _| !path.iter().any(|it| it == ".history"));
    let nonce = regex_lite::Regex::new("[0-9a-f]{32}").expect("a pattern");
    for (_, page) in files.iter_mut().filter(|(path, _)| path.ends_with("class.html")) {
        *page = nonce.replace_all(&String::from_utf8_lossy(page), "").as_bytes().to_vec();
    }
    (format!("{} {}{}", output.code, output.out, output.err), files)
}

/// Runs `command` without the cache, and again from the same state with it.
#[track_caller]
fn assert_same_without_cache(class: &Class, command: &str, folder: &str) {
    class.copy(folder, "before");
    let _ = fs::remove_dir_all(class.path(folder).join(".cache")); // it may have none yet
    let (messages, files) = outputs(class, command, folder);
    class.copy("before", folder);
    let with_cache = outputs(class, command, folder);
    assert_eq!(with_cache.0, messages);
    assert!(with_cache.1 == files, "`{command}` writes other files with the cache");
}

/// Replaces text in a file, and keeps its time.
fn edit(class: &Class, file: &str, from: &str, to: &str) {
    let path = class.path(file);
    let time = path.metadata().and_then(|it| it.modified()).expect(file);
    let text = fs::read_to_string(&path).expect(file);
    assert!(text.contains(from), "{file} has no `{from}`");
    fs::write(&path, text.replace(from, to)).expect(file);
    fs::File::open(&path).and_then(|it| it.set_modified(time)).expect(file);
}

#[test]
fn a_decision_after_a_grading_computes_nothing_again() {
    let class = graded();
    let before = values(&class, "results");
    assert_eq!(before.len(), 4 + 2, "a report for each student, and feedback for each upload");
    class.decide("results", "student,points\nada,7\n");
    assert_eq!(values(&class, "results"), before);
    assert!(class.lab.read("ada_4101/grading.json").contains(r#""verdict": "fail""#));
    assert_same_without_cache(&class, "undo", "results");
}

#[test]
fn each_change_of_a_log_or_a_picture_counts() {
    let class = graded();
    class.copy("results", "first");
    let log = format!("results/{LOG}");
    let picture = format!("results/{PICTURE}");
    let changes: [&dyn Fn(); 5] = [
        &|| edit(&class, &log, r#""verdict":"fail""#, r#""verdict":"pass""#),
        &|| edit(&class, &log, r#""verdict":"fail""#, r#""verdict":"oops""#),
        &|| class.lab.write(&log, class.lab.read(LOG).lines().next().expect("a head")),
        &|| edit(&class, &picture, "<html", "<HTML"),
        &|| fs::remove_file(class.path(&picture)).expect("the picture"),
    ];
    let feedback = || fs::read(class.path("results/feedback.zip")).expect("the archive");
    let first_feedback = feedback();
    for (number, change) in changes.iter().enumerate() {
        class.copy("first", "results");
        change();
        assert_same_without_cache(&class, "decide", "results");
        assert!(feedback() != first_feedback, "change {number} shows");
    }
}

#[test]
fn a_term_shows_a_change_in_one_of_its_deadlines() {
    let class = graded();
    class.lab.write("lab/tests/src/lib.rs", DRAWING.replace("2A::", "2B::"));
    class.lab.write("lab/tests/grading.toml", POINTS.replace("2A", "2B"));
    class.grade("all 2B --roster export.csv --out second");
    class.run("merge results second --out term");
    let before = values(&class, "term");
    class.decide("term", "student,adjustment\nada,1\n");
    assert_eq!(values(&class, "term"), before, "the merge has left all values");

    let report = || fs::read_to_string(class.path("term/ada_4101/report.md")).expect("a report");
    assert!(report().contains(&format!("../deadlines/2A/{PICTURE}")), "{}", report());
    edit(&class, &format!("term/deadlines/2A/{LOG}"), r#"t":"fail""#, r#"t":"pass""#);
    assert_same_without_cache(&class, "decide", "term");
    assert!(!report().contains("2A::passes") && report().contains("2B::passes"), "{}", report());

    class.lab.write("term/decisions.csv", "student,deadline,excused\nada,2B,yes\n");
    assert_same_without_cache(&class, "decide", "term");
    assert!(!report().contains("2B::passes"), "{}", report());
}

#[test]
fn a_damaged_cache_is_replaced() {
    let class = graded();
    let files = class.files("results");
    let paths: Vec<PathBuf> = values(&class, "results").into_keys().collect();
    let contents = || paths.iter().map(|it| fs::read(it).expect("a value")).collect::<Vec<_>>();
    let whole = contents();
    let damages: [fn(&mut Vec<Vec<u8>>); 3] = [
        |all| all.iter_mut().for_each(|it| it.truncate(2)),
        |all| all.iter_mut().for_each(|it| it[100] ^= 1),
        |all| all.rotate_left(1),
    ];
    for damage in damages {
        let mut damaged = whole.clone();
        damage(&mut damaged);
        paths.iter().zip(damaged).for_each(|(path, it)| fs::write(path, it).expect("a value"));
        assert_eq!(class.run("decide results").code, 0);
        assert!(class.files("results") == files && contents() == whole);
    }
}

#[test]
fn a_link_in_place_of_the_cache_stops_no_command_and_loses_no_file() {
    let class = graded();
    fs::remove_dir_all(class.path("results/.cache")).expect("the cache");
    symlink(class.path("all"), class.path("results/.cache")).expect("a link");
    let uploads = class.files("all");
    assert_eq!(class.decide("results", "student,points\nada,7\n").code, 0);
    assert!(class.files("all") == uploads);
}

#[test]
fn another_build_of_the_grader_uses_no_value() {
    let class = graded();
    let before = values(&class, "results");
    for (suffix, is_same) in [("", true), ("x", false)] {
        // Another process writes the copy, or else executing it could fail with `ETXTBSY`.
        let script = r#"cp "$0" copy && printf %s "$1" >>copy && ./copy decide results"#;
        let mut command = Command::new("sh");
        command.args(["-c", script, GRADER, suffix]).current_dir(&class.lab.folder);
        assert_eq!(run(command).code, 0);
        let after = values(&class, "results");
        assert_eq!(after.len(), before.len());
        assert!(after.keys().all(|path| before.contains_key(path) == is_same), "`{suffix}`");
    }
}

#[test]
fn the_results_of_earlier_releases_are_the_same_from_the_cache() {
    for release in ["0.1.0", "0.3.1", "0.9.0"] {
        let class = Class::new();
        Release::unpack(release).copy("grading", &class.path("results"));
        class.run("decide results");
        assert_same_without_cache(&class, "decide", "results");
    }
}

#[test]
fn the_points_next_to_a_log_of_format_1_are_read_each_time() {
    let class = Class::new();
    Release::unpack("0.1.0").copy("grading", &class.path("results"));
    class.run("decide results");
    edit(&class, "results/ann/grading.json", r#""points": 15.0"#, r#""points": 14.0"#);
    class.run("decide results");
    assert_eq!(class.finals("results"), ["14", "0"]);
}
