//! One archive returns the reports, and no student gets another's. The tests read its names as the
//! sources of Canvas and Moodle do.

use std::collections::BTreeMap;
use std::fs;
use std::io::{Cursor, Read};

use crate::canvas_class::{Class, FLAGS, assert_says, export, upload};
use crate::common::zip;
use crate::drawing::{DRAWING, with};

type Files = BTreeMap<String, Vec<u8>>;

fn unzip(bytes: &[u8]) -> Files {
    let mut archive = zip::ZipArchive::new(Cursor::new(bytes)).expect("an archive");
    let places = 0..archive.len();
    let file = |at| {
        let mut file = archive.by_index(at).expect("a file");
        let mut content = Vec::new();
        file.read_to_end(&mut content).expect("its content");
        (String::from_utf8_lossy(file.name_raw()).into_owned(), content)
    };
    places.map(file).collect()
}

/// The files in `feedback.zip`, keyed by the recipient that the learning platform reads from each
/// file name.
fn delivered(class: &Class, address: fn(&str) -> String) -> Files {
    let files = unzip(&fs::read(class.path("results/feedback.zip")).expect("the archive"));
    files.into_iter().map(|(name, content)| (address(&name), content)).collect()
}

/// The IDs of the student and of the upload.
fn canvas(name: &str) -> String {
    name.split('_').filter(|it| it.parse::<u64>().is_ok()).take(2).collect::<Vec<_>>().join(" ")
}

fn moodle(name: &str) -> String {
    match name.splitn(5, '_').collect::<Vec<_>>()[..] {
        [_, participant, "assignsubmission", "file", "report.zip"] => participant.to_owned(),
        _ => panic!("Moodle ignores `{name}`"),
    }
}

fn report(archive: &[u8]) -> String {
    String::from_utf8_lossy(&unzip(archive)["report.html"]).into_owned()
}

#[test]
fn canvas_gets_the_current_report_of_each_sender() {
    let class = Class::graded();
    class.lab.write("4104.zip", upload(false));
    let output = class.grade("4104.zip");
    assert_says(&output, &["has no report for dov_4104\n", "send results/dov_4104/report.html"]);
    assert!(!output.err.contains("upload  "), "the archive is the same");
    class.lab.write("again/ada_4101_900001_lab.zip", upload(false));
    assert_says(&class.grade("again"), &["feedback.zip again, or send ada_4101 the new report"]);
    class.decide("results", "student,points,dropped\nada,7,\nbo,,yes\n");
    let files = delivered(&class, canvas);
    assert_eq!(files.keys().collect::<Vec<_>>(), ["4101 900001", "4103 900001"]);
    for (report, name) in files.values().map(|it| report(it)).zip(["ada", "cyd"]) {
        assert!(report.contains(&format!("<h1>{name}<")), "{report}");
    }
    class.run("undo results --to 0");
    assert!(!class.path("results/feedback.zip").exists());
}

#[test]
fn a_group_on_canvas_reads_nothing_about_a_single_member() {
    let class = Class::new();
    class.lab.write("teams/team_2_4101_900001_lab.zip", upload(false));
    class.lab.write("teams/cyd_4103_900003_lab.zip", upload(false));
    class.lab.write("export.csv", export("Lab 2A (1),team", [",a", ",a", ",b", ",b"]));
    class.lab.write("results/decisions.csv", "student,points\nada,7\ndov,3\n");
    class.grade(&format!("teams {FLAGS}"));
    let files = delivered(&class, canvas);
    assert_eq!(files.keys().collect::<Vec<_>>(), ["4101 900001", "4103 900003"]);
    for (report, name) in files.values().map(|it| report(it)).zip(["team_2", "cyd"]) {
        assert!(
            report.contains(&format!("<h1>{name}<")) && !report.contains("decided"),
            "{report}"
        );
    }
}

#[test]
fn partners_on_canvas_who_are_graded_individually_read_no_decision_and_no_late_penalty() {
    let class = Class::new();
    for name in ["ada_4101", "bo_4102", "cyd_LATE_4103"] {
        class.lab.write(&format!("group/{name}_900001_lab.zip"), upload(true));
    }
    // The export says that cyd is late.
    let decisions = "student,adjustment,excused\nada,-2,\nbo,,yes\n";
    class.lab.write("results/decisions.csv", decisions);
    class.grade(&format!("group {FLAGS}"));
    let files = delivered(&class, canvas);
    let personal = [("ada_4101", "decided"), ("bo_4102", "excused"), ("cyd_4103", "% off")];
    assert_eq!(files.len(), personal.len());
    for (shared, (name, text)) in files.values().map(|it| report(it)).zip(personal) {
        assert!(class.lab.read(&format!("{name}/report.html")).contains(text), "{name}");
        assert!(!shared.contains(text) && !shared.contains("Final grade"), "{shared}");
    }
}

#[test]
fn the_content_fits_the_name_of_the_upload_and_has_its_picture() {
    let class = Class::new();
    class.lab.write("lab/tests/src/lib.rs", DRAWING);
    class.lab.write("lab/tests/grading.toml", crate::small_lab::POINTS);
    class.lab.write("lab/raft/src/lib.rs", with(""));
    let code = with(r#"{"format":1,"failure":"","servers":3,"others":"","events":[]}"#);
    class.lab.write("all/ada_4101_900001_lab.tar.gz", zip(&[("raft/src/lib.rs", code)]));
    class.lab.write("all/bo_4102_900002_lib.rs", "fn (");
    class.grade("all 2A");
    let files = delivered(&class, canvas);
    let folder = class.path("unpacked");
    tar::Archive::new(flate2::read::GzDecoder::new(&files["4101 900001"][..]))
        .unpack(&folder)
        .expect("a .tar.gz");
    let page = fs::read_to_string(folder.join("report.html")).expect("the report");
    let link = page.split("href=\"").nth(1).and_then(|it| it.split('"').next()).expect("a link");
    assert!(folder.join(link).is_file(), "{link}");
    assert!(files["4102 900002"].starts_with(b"# bo\n"));
}

#[test]
fn moodle_gets_the_numbers_of_participants_and_never_that_of_a_group() {
    let class = Class::new();
    class.lab.write(
        "export.csv",
        "Identifier,Full name,Group,Grade,Maximum grade\nParticipant 1,Ada_2 Quill,,,10\n\
         Participant 2,Bo,,,10\nParticipant 3,Cyd,Red,,10\nParticipant 4,Dov,Dov and Eve,,10\n",
    );
    for name in ["Ada 2 Quill_1", "Bo_2", "Red_9", "Dov and Eve_4"] {
        class.lab.write(&format!("all/{name}_assignsubmission_file/lab.zip"), upload(false));
    }
    assert_says(
        &class.grade(&format!("all {FLAGS}")),
        &["upload  results/feedback.zip: 2 reports", "has no report for Cyd_3, Dov_4\n"],
    );
    let files = delivered(&class, moodle);
    assert_eq!(files.keys().collect::<Vec<_>>(), ["1", "2"]);
    assert!(
        report(&files["1"]).contains("<h1>Ada_2 Quill<") && report(&files["2"]).contains("<h1>Bo<")
    );
}

#[test]
fn a_report_says_why_the_gradebook_shows_another_grade() {
    let class = Class::graded();
    let says = |name: &str, text: &str| class.lab.read(&format!("{name}/report.md")).contains(text);
    assert!(!says("ada_4101", "gradebook") && !says("ada_4101", "omits"));
    assert!(says("cyd_4103", "omits any late deduction that Canvas makes"));
    let mut shared = delivered(&class, canvas).into_values();
    assert!(shared.all(|it| report(&it).contains("the points of the tests alone")));

    let export = "Student,ID,Lab 2A (1)\nPoints Possible,,100\nAda,4101,\nBo,4102,\nCyd,4103,\n";
    class.lab.write("wide.csv", export);
    class.grade("download --roster wide.csv --scale");
    assert!(says("ada_4101", "10 of 10 points. The gradebook shows this as 100 of 100."));
    class.run("decide results --no-scale");
    assert!(!says("ada_4101", "gradebook"));
}
