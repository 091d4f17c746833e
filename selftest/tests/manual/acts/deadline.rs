//! One deadline with its troubles: a failure, a late student, corrections, a dispute, and several machines.

use crate::act::Act;
use crate::class::{self, ANN, BOB};
use crate::course;
use crate::shell::Shell;

pub(super) const NAME: &str = "deadline";

const GUIDE: &str = "docs/instructor-guide.md";

#[test]
fn an_instructor_grades_corrects_and_defends_a_deadline() {
    let act = Act::begin(NAME);
    let course = course::checkout(&act);
    course.edit("tests/grading.toml", "[limits]", "[late]\npercent_off = [20]\n[limits]");
    course.run("tar czf good.tar.gz raft/src && mkdir slow && cp -r raft slow").succeeds();
    course.edit("slow/raft/src/timing.rs", "400..=800", "6000..=12000");
    course.run("tar czf slow.tar.gz -C slow raft/src").succeeds();

    grade_and_send_reports(&act, &course);
    answer_a_dispute(&act, &course);
    correct(&act, &course);
    decide(&act, &course);
    grade_a_folder(&act, &course);
    add_hidden_tests(&act, &course);
    follow_the_gradebook_example(&act, &course);
    act.end();
}

fn finals(course: &Shell) -> [String; 2] {
    [ANN, BOB].map(|student| class::score(course, "results-2A", student, "final"))
}

/// Ann's servers wait too long for an election. Bob's are correct.
fn grade_and_send_reports(act: &Act, course: &Shell) {
    course.write("export.csv", &class::export(&["2A"], 0));
    class::download(course, &[(ANN, "slow.tar.gz"), (&BOB.replace('_', "_LATE_"), "good.tar.gz")]);
    course.run(&*course::grading_with_secret(act)).exits_with(1).says("sandbox: contained");
    assert_eq!(finals(course), ["0", "15"]);
    course.has("results-2A/class.html");

    course.run(&*act.script(GUIDE, "mkdir -p reports")).succeeds();
    let ann_files = course.run(format!("unzip -l reports/{ANN}.zip")).succeeds();
    ann_files.says("/report.html").says("/pictures/").does_not_say(BOB);
    course.has(&format!("reports/{BOB}.zip"));
}

fn answer_a_dispute(act: &Act, course: &Shell) {
    let ann_results = format!("results-2A/{ANN}");
    let shortest = act.quote(GUIDE, "./grade.sh replay results-2A/ann");
    let output = course.run(&*shortest.with("results-2A/ann", &ann_results));
    output.exits_with(1).says("\nsame    as expected");
    let named = act.quote(GUIDE, "./grade.sh replay results-2A/ann 2A");
    course.run(&*named.with("results-2A/ann", &ann_results)).exits_with(1).says("re_election FAIL");

    course.run("zip -qr ann-fixed.zip raft/src").succeeds();
    let fixed = act.quote(GUIDE, "./grade.sh replay ann-fixed.zip");
    course.run(&*fixed).succeeds().says("2A::re_election passed");
}

fn correct(act: &Act, course: &Shell) {
    let upload = format!("late/{ANN}_900002_lab.zip");
    course.run(format!("mkdir late && cp ann-fixed.zip {upload}")).succeeds();
    let late = act.quote(GUIDE, "./grade.sh late/ann.zip").with("late/ann.zip", &upload);
    course.run(&*late).succeeds().says(&format!("the points of {ANN} from 0 to 15"));
    assert_eq!(finals(course), ["15", "15"]);
    let changes = course.read("results-2A/gradebook-changes.csv");
    assert!(changes.contains("Ann,") && !changes.contains("Bob,"), "{changes}");

    course.write("new.csv", &class::export(&["2A"], 1));
    course.run(&*act.quote(GUIDE, "./grade.sh download.zip --roster new.csv")).succeeds();
    assert_eq!(finals(course), ["15", "12"], "the download does not undo Ann's later attempt");

    course.write("points.toml", &course.read("tests/grading.toml").replace("[20]", "[40]"));
    let rescore = act.quote(GUIDE, "./grade.sh download.zip --grading");
    course.run(&*rescore).succeeds().does_not_say("built in");
    assert_eq!(finals(course), ["15", "9"]);

    course.run(&*act.quote(GUIDE, "./grade.sh history")).succeeds().says("--grading points.toml");
    course.run(&*act.quote(GUIDE, "./grade.sh undo")).succeeds();
    assert_eq!(finals(course), ["15", "12"]);

    // Simulate an update of the lab. Any change of the framework counts as one.
    course.edit("labapi/Cargo.toml", "[package]", "# A later release.\n[package]");
    let again = act.quote(GUIDE, "./grade.sh download.zip --out results-2A");
    course.run(&*again).succeeds().says("built in");
    assert_eq!(finals(course), ["15", "12"]);
}

fn decide(act: &Act, course: &Shell) {
    let sample = act.quote("docs/points.md", "student,points");
    course.write(
        "results-2A/decisions.csv",
        &sample.with("ostrombo_4102", ANN).with("Varn, Cyd", BOB),
    );
    course.run(&*act.quote(GUIDE, "./grade.sh decide")).succeeds().says("extension");
    assert_eq!(finals(course), ["9", "15"]);
}

/// A course without a learning platform, on one machine and in shards.
fn grade_a_folder(act: &Act, course: &Shell) {
    let prepare = "mkdir submissions && cp ann-fixed.zip submissions/ann.zip
                   tar cJf submissions/team-3.tar.xz raft/src
                   cp good.tar.gz submissions/cleo.tar.gz";
    course.run(prepare).succeeds();
    course.run(&*act.quote("docs/submissions.md", "find submissions")).succeeds();
    course.run("test -f submissions/team-3.tar.xz").succeeds();
    let roster = act.quote("docs/submissions.md", "file,student_id");
    course.write("submissions/roster.csv", &roster.with("team-3.tar.gz", "team-3.tar.xz"));

    let whole = act.quote("README.md", "./grade.sh submissions/");
    course.run(&*whole.with("submissions/", "submissions/ 2A")).succeeds();
    let finals =
        ["ann", "team-3", "team-3-2"].map(|it| class::score(course, "results", it, "final"));
    assert_eq!(finals, ["15", "12", "12"], "the team is late");

    course.run(&*act.script("docs/autograders.md", "parallel ./grade.sh")).succeeds();
    course.run("./grade.sh merge share-* --out merged").succeeds();
    assert_eq!(course.read("merged/scores.csv"), course.read("results/scores.csv"));
}

fn add_hidden_tests(act: &Act, course: &Shell) {
    course.write("../hidden/mod.rs", &act.quote(GUIDE, "// ../hidden/mod.rs"));
    course.write("../hidden/grading.toml", &act.quote(GUIDE, "# ../hidden/grading.toml"));
    course
        .run("./grade.sh good.tar.gz 2A --hidden ../hidden --clock virtual --out results-2H")
        .succeeds();
    assert_eq!(class::score(course, "results-2H", "good", "2H"), "5");
}

fn follow_the_gradebook_example(act: &Act, course: &Shell) {
    let page = "docs/gradebooks.md";
    let table = |maximum: &str| {
        let headings = "Student,ID,SIS Login ID,Section,Lab 2A (3301)";
        act.quote(page, &format!("{headings}\n    Points Possible,,,,{maximum}\n"))
    };
    course.run("rm -r results-2A").succeeds();
    class::download(course, &[(ANN, "slow.tar.gz"), (BOB, "good.tar.gz")]);
    course.write("export.csv", &table("100"));
    course.run(&*act.quote(page, "./grade.sh download.zip 2A")).says("\nto do\n");
    course.run(&*act.quote(page, "./grade.sh decide")).succeeds().says("ready to import");
    let gradebook = || course.read("results-2A/gradebook.csv").replace('\r', "");
    assert_eq!(gradebook().trim_end(), table("100.00").trim_end());

    let edited = table("100").with("ann,DS,", "ann,DS,40").with("bob,DS,", "bob,DS,100");
    course.write("new.csv", &edited);
    let output = course.run(&*act.quote(page, "./grade.sh download.zip --roster"));
    act.compare(page, "adopted", &output);
    assert_eq!(finals(course), ["6", "15"]);
    assert!(gradebook().contains("ann,DS,40\n"), "{}", gradebook());
}
