//! A whole term. The instructor gives out the parts one after another, and Ann hands in a correct
//! solution at each deadline. The term ends with one gradebook, and with her service as a real cluster.

use lab_harness::StudentCrate;
use lab_tests::TESTS;

use super::cluster;
use crate::act::Act;
use crate::class::{self, ANN, BOB};
use crate::course::{self, points_of, points_of_tests, tests_of};
use crate::shell::Shell;

pub(super) const NAME: &str = "term";

const INSTRUCTOR: &str = "docs/instructor-guide.md";
const HANDING_IN: &str = "docs/handing-in.md";

/// The parts that are due, and the folders to hand in. The first part names the deadline and its solution.
const DEADLINES: [(&str, &str); 10] = [
    ("1A", "kvsrv/src"),
    ("1B 1X 1R", "kvsrv/src"),
    ("2A", "raft/src"),
    ("2B", "raft/src"),
    ("2C", "raft/src"),
    ("2D 2X 2R", "raft/src"),
    ("3A", "raft/src kvraft/src"),
    ("3B 3X 3R", "raft/src kvraft/src"),
    ("4A", "raft/src shardctrler/src"),
    ("4B 4X 4R", "raft/src shardctrler/src shardkv/src"),
];

/// The deadlines at which Ann uses every command. With `LAB_FULL_TERM`, which a release sets, she
/// does so at every deadline. At the others she only hands in; `handout --check` tests those
/// solutions in a hand-out.
const FULL_DEADLINES: [&str; 3] = ["1A", "2A", "4B"];

struct Term {
    act: Act,
    course: Shell,
    /// The hand-out that the instructor publishes, and Ann's copy of it.
    published: Shell,
    ann: Shell,
}

fn name(parts: &str) -> &str {
    &parts[..2]
}

pub(super) fn run() {
    let act = Act::begin(NAME);
    let course = course::checkout(&act);
    let [published, ann] = ["lab-2026", "my-lab"].map(|it| Shell::at(act.folder.join(it)));
    let term = Term { act, course, published, ann };
    term.course.write("export.csv", &class::export(&DEADLINES.map(|(parts, _)| name(parts)), 0));

    let mut out = Vec::new();
    for (parts, folders) in DEADLINES {
        if out.is_empty() {
            term.begin(parts);
        } else {
            term.give_out(parts);
        }
        out.push(parts);
        term.before_the_work(name(parts));
        course::solve(&term.ann, name(parts));
        if FULL_DEADLINES.contains(&name(parts)) || std::env::var_os("LAB_FULL_TERM").is_some() {
            term.test_at_home(parts, &out.join(" "));
            term.hand_in(parts, folders);
        } else {
            term.ann.run(format!("tar czf lab.tar.gz {folders}")).succeeds();
        }
        term.grade(parts);
    }
    term.merge(&out.join(" "));
    cluster::run(&term.act, &term.ann);
    term.act.end();
}

impl Term {
    fn begin(&self, parts: &str) {
        let hand_out = self.act.quote(INSTRUCTOR, "./grade.sh handout ../lab-2026 2A 2B");
        self.course.run(&*hand_out.with("2A 2B", parts)).succeeds_cleanly();
        self.course.run("cp -a ../lab-2026 ../my-lab").succeeds();
        course::share_build(&self.published);
        course::share_build(&self.ann);

        // Another course begins with Raft.
        let raft_hand_out = self.act.quote(INSTRUCTOR, "./grade.sh handout ../lab-2026 2A");
        self.course.run(&*raft_hand_out.with("lab-2026", "lab-raft")).succeeds_cleanly();
        assert_eq!(self.course.read("../lab-raft/.stage"), "2A\n");
    }

    /// Hands out further parts. The instructor's update and Ann's must both name the new parts, and
    /// leave Ann's work as it is.
    fn give_out(&self, parts: &str) {
        let work = || self.ann.run("cat kv*/src/* raft/src/* shard*/src/*").succeeds().text;
        let before = work();
        let publish = self.act.quote(INSTRUCTOR, "./grade.sh handout ../lab-2026 2C");
        let fetch = self.act.quote("handout/README.md", "./grade.sh handout");
        for (shell, command) in
            [(&self.course, publish.with("2C", parts)), (&self.published, fetch)]
        {
            let mut output =
                shell.run(&*command).succeeds_cleanly().does_not_say("grading.toml` is replaced");
            for part in parts.split(' ') {
                output =
                    output.says(&format!("adds    part {part}, with {} points", points_of(part)));
            }
        }
        assert!(work() == before, "the update has changed Ann's sources");
    }

    /// Runs the documented steps that a student takes before solving this deadline.
    fn before_the_work(&self, deadline: &str) {
        match deadline {
            "1A" => self.fail_as_unwritten("docs/lab1.md", deadline),
            "2A" => self.fail_as_unwritten("docs/student-guide.md", deadline),
            "4B" => {
                let script = self.act.script("docs/lab4.md", "cargo test --test battery -- 4R");
                self.ann.run(&*script).succeeds_cleanly().has_run(controller_tests());
                self.ann.run("tar czf ../controller.tar.gz raft/src shardctrler/src").succeeds();
            }
            _ => {}
        }
    }

    fn fail_as_unwritten(&self, page: &str, part: &str) {
        let command = self.act.quote(page, &format!("cargo test {part}"));
        let output = self.ann.run(&*command).exits_with(101).has_run(tests_of(part));
        output.says("\nnext    write `").says(" 0 passed;").does_not_say("\nwarning");
    }

    /// Runs Ann's own checks. `due` are the parts of this deadline, and `out` all parts handed out
    /// so far.
    fn test_at_home(&self, due: &str, out: &str) {
        let Term { act, ann, .. } = self;
        let part_command = act.quote("handout/README.md", "cargo test").with("{part}", name(due));
        ann.run(&*part_command).succeeds_cleanly().has_run(tests_of(name(due)));
        let example = out.contains("2A").then_some("my::leader_comes_back");
        let all = act.quote("README.md", "cargo test");
        ann.run(&*all).succeeds_cleanly().has_run(tests_of(out).into_iter().chain(example));

        if due == "1A" {
            ann.start(&act.quote("docs/lab1.md", "./grade.sh watch"), "passes  1A");
            let watch = act.quote("handout/README.md", "./grade.sh watch").with("{part}", due);
            ann.start(&watch, "passes  1A");
            let one = act.quote("docs/lab1.md", "cargo test 1A::");
            ann.run(&*one).succeeds_cleanly().has_run(["1A::one_client"]);
            ann.run(&*act.quote("docs/lab1.md", "./grade.sh 1A"))
                .succeeds_cleanly()
                .gives(points_of(due));
            let stress = act.quote("docs/lab1.md", "./grade.sh stress").with("100", "2");
            ann.run(&*stress).succeeds_cleanly().says("total 8 runs: 8 passed");
        }
        // Grade all parts only at early deadlines. Later, that takes as long as another plain
        // `cargo test`.
        if ["1B", "2A", "2C"].contains(&name(due)) {
            ann.run(&*act.quote("README.md", "./grade.sh"))
                .succeeds_cleanly()
                .gives(points_of(out));
        } else {
            let grade = act.quote("handout/README.md", "./grade.sh {part}").with("{part}", due);
            ann.run(&*grade).succeeds_cleanly().gives(points_of(due));
        }
    }

    fn hand_in(&self, parts: &str, folders: &str) {
        let checked = format!("checked-{}", name(parts));
        let script = self.act.script(HANDING_IN, "tar czf").with("raft/src kvraft/src", folders);
        self.ann
            .run(&*script.with("3B 3X 3R", parts).with("checked-3B", &checked))
            .succeeds_cleanly();
        for column in ["total", "of"] {
            assert_eq!(
                class::score(&self.ann, &checked, "lab", column),
                points_of(parts).to_string()
            );
        }
    }

    /// At the last deadline, Bob hands in a finished controller without the sharded service.
    fn grade(&self, parts: &str) {
        let Term { act, course, .. } = self;
        let deadline = name(parts);
        let mut uploads = vec![(ANN, "../my-lab/lab.tar.gz")];
        uploads.extend((deadline == "4B").then_some((BOB, "../controller.tar.gz")));
        class::download(course, &uploads);
        let script = match deadline {
            "1A" => act.quote(INSTRUCTOR, "./grade.sh download.zip 2A"),
            _ => course::grading_with_secret(act),
        };
        let script = script.with("zip 2A", &format!("zip {parts}"));
        let output = course.run(&*script.with("-2A", &format!("-{deadline}")));
        output.exits_with(if deadline == "4B" { 1 } else { 0 }).does_not_say("\nwarning");

        let results = format!("results-{deadline}");
        let points = points_of(parts);
        let report = course.read(&format!("{results}/{ANN}/report.md"));
        assert_eq!(class::score(course, &results, ANN, "total"), points.to_string(), "{report}");
        let gradebook = course.read(&format!("{results}/gradebook.csv"));
        let has_grade =
            |line: &str| line.starts_with("Ann,") && line.ends_with(&format!(",{points}"));
        assert!(gradebook.contains(&format!("Lab {deadline} (")), "{gradebook}");
        assert!(gradebook.lines().any(has_grade), "{gradebook}");
    }

    fn merge(&self, all_parts: &str) {
        let Term { act, course, .. } = self;
        let two = act.quote(INSTRUCTOR, "./grade.sh merge results-2A results-2B --out");
        course.run(&*two).succeeds();
        assert_eq!(class::score(course, "term", ANN, "total"), points_of("2A 2B").to_string());

        let folders = DEADLINES.map(|(parts, _)| format!("results-{}", name(parts))).join(" ");
        let all = act.quote(INSTRUCTOR, "./grade.sh merge results-2A results-2B results-2C");
        course.run(&*all.with("results-2A results-2B results-2C", &folders)).exits_with(1);
        assert_eq!(class::score(course, "term", ANN, "total"), points_of(all_parts).to_string());
        let bob_points = points_of_tests(&controller_tests());
        assert_eq!(class::score(course, "term", BOB, "total"), bob_points.to_string());
    }
}

/// The tests of 4X and 4R that need no sharded service.
fn controller_tests() -> Vec<&'static str> {
    let tests =
        TESTS.iter().filter(|it| it.part != "4A" && it.crates == [StudentCrate::ShardCtrler]);
    tests.map(|test| test.name).collect()
}
