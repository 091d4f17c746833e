//! `gradescope` packs what the instructor has in the working tree, and nothing private.

use std::fs::{self, File};

use crate::course_project::Course;
use crate::handout::files;

const PART: &str = "title = \"own\"\npoints = 5\ncurve = \"quadratic\"\ntests = { trick = 5 }\n";

fn with_hidden_tests() -> Course {
    let course = Course::new();
    course.write("hidden/mod.rs", "// The tests.");
    course.write("hidden/grading.toml", &format!("[part.2H]\n{PART}"));
    course
}

/// Packs `a.zip`, and unpacks it to `source`. Returns the remarks.
fn pack(course: &Course, words: &str) -> String {
    let remarks = course.succeed("project", format!("gradescope a.zip {words}").trim());
    let _ = fs::remove_dir_all(course.path("source"));
    let zip = zip::ZipArchive::new(File::open(course.path("a.zip")).expect("the archive"));
    zip.and_then(|mut it| it.extract(course.path("source"))).expect("it unpacks");
    remarks
}

#[test]
fn the_autograder_has_the_edits_and_no_private_file() {
    let course = with_hidden_tests();
    course.append("project/tests/grading.toml", "# Not committed.\n");
    let private =
        ["export.csv", "secret", "tests/roster.csv", "docs/grades.md", "raft/target/a.rs"];
    for name in private.iter().chain(&["results/ann/sources/raft/src/lib.rs"]) {
        course.write(&format!("project/{name}"), "a name and a grade");
    }
    course.write("hidden/notes.csv", "a name and a grade");

    let remarks = pack(&course, "2A 2B --hidden hidden");

    assert!(remarks.contains("it grades 2A 2B 2H, with 50 points"), "{remarks}");
    assert!(course.read("source/settings.sh").contains("\nPARTS=\"2A 2B 2H\"\n"));
    assert!(course.read("source/tests/grading.toml").ends_with("# Not committed.\n"));
    for name in files(&course.path("source")) {
        let bytes = fs::read(course.path("source").join(&name)).expect("a file");
        assert_ne!(bytes, b"a name and a grade", "{name}");
    }
    // The unpacked lab finds the hidden tests by itself.
    fs::remove_dir_all(course.path("hidden")).expect("the folder");
    for name in ["setup.sh", "run_autograder", "settings.sh"] {
        course.write(
            &format!("source/recipes/gradescope/{name}"),
            &course.read(&format!("source/{name}")),
        );
    }
    assert_eq!(course.succeed("source", "gradescope a.zip"), remarks);
}

#[test]
fn another_points_file_brings_its_hidden_tests() {
    let course = with_hidden_tests();
    assert!(pack(&course, "").contains("it grades 2A, with 15 points"));
    assert!(!course.path("source/hidden").exists());
    let points = course.read("project/tests/grading.toml");
    course.write("term/points.toml", &format!("hidden = \"../hidden\"\n{points}"));
    assert!(pack(&course, "--grading term/points.toml").contains("2A 2H, with 20 points"));

    course.write("hidden/grading.toml", &format!("{points}[part.2H]\n{PART}"));
    assert!(
        pack(&course, "--grading hidden/grading.toml --hidden hidden").contains("2A 2H, with 20")
    );
    assert!(!course.path("source/hidden/grading.toml").exists(), "its parts would come twice");
}

#[test]
fn it_packs_nothing_if_it_would_have_to_guess() {
    let course = with_hidden_tests();
    let refuses = |words: &str, reason: &str| {
        let output = course.run("project", &format!("gradescope {words}"));
        assert!(output.code == 3 && output.err.contains(reason), "{words}: {}", output.err);
        assert!(!course.path("a.zip").exists(), "{words}");
    };
    course.write("download.zip", "the class");
    refuses("download.zip", "is not an autograder");
    refuses("2A", "does not end in .zip");
    refuses("a.zip 2Z", "there is no part and no test `2Z`");
    refuses("a.zip --hidden mistyped", "not a folder with hidden tests");
    course.write("later/mod.rs", "// The tests.");
    refuses("a.zip --hidden later", "no hidden test in `later` has points");
    course.write("later/grading.toml", &format!("[part.3H]\ncrate = \"kvraft\"\n{PART}"));
    refuses("a.zip 2A --hidden later", "which hidden parts go with 2A; there are 3H");
    course.append("hidden/grading.toml", &format!("[part.2I]\n{PART}"));
    refuses("a.zip 2A --hidden hidden", "there are 2H, 2I");
    assert!(pack(&course, "2A 2I --hidden hidden").contains("it grades 2A 2I,"));
}
