//! `handout --update` loses no edit: neither one in the hand-out, nor one in the project.

use std::fs;

use crate::course_project::Course;
use crate::handout_update::contents;

const COMMENT: &str = "// A hint.\n";
const CODE: &str = "fn helper() {}\n";

#[test]
fn an_update_stops_at_the_edited_files_that_it_would_replace() {
    let course = Course::new();
    course.succeed("project", "handout lab 2A");
    for name in ["README.md", "docs/stress.md", "labrt/src/lib.rs", ".cargo/config.toml"] {
        course.append(&format!("lab/{name}"), "\n");
    }
    course.write("lab/labrt/src/mine.rs", CODE);
    course.append("project/handout/.cargo/config.toml", "# Newer.\n");
    // None of these is an edit.
    course.write("lab/labrt/.DS_Store", "litter");
    course.write("lab/docs/lab2.md", &course.read("lab/docs/lab2.md").replace('\n', "\r\n"));
    course.append("project/docs/lab2.md", "Newer.\n");
    let before = contents(&course.path("lab"));

    let output = course.run("project", "handout lab 2B --update");
    let named: Vec<_> = output.err.lines().skip(1).take_while(|it| it.starts_with("  ")).collect();
    let expected =
        ["  .cargo/config.toml", "  README.md", "  labrt/src/lib.rs", "  labrt/src/mine.rs"];
    assert_eq!((output.code, named), (3, expected.to_vec()), "{}", output.err);
    assert!(output.err.contains("with --overwrite"), "{}", output.err);
    assert!(contents(&course.path("lab")) == before, "a refused update changes nothing");

    let remarks = course.succeed("project", "handout lab 2B --update --overwrite");
    assert!(remarks.contains("keeps   your edits of docs/stress.md"), "{remarks}");
    assert_eq!(course.read("lab/.before-update/1/labrt/src/mine.rs"), CODE);
    course.succeed("project", "handout lab 2C --update");
    course.append("project/docs/stress.md", "Newer.\n");
    assert_eq!(course.run("project", "handout lab --update").code, 3, "the page is still edited");
}

#[test]
fn a_new_skeleton_arrives_unless_it_could_break_a_students_work() {
    let course = Course::new();
    for folder in ["lab", "ann"] {
        course.succeed("project", &format!("handout {folder} 2A"));
    }
    course.append("ann/raft/src/raft.rs", CODE);
    let work = course.read("ann/raft/src/raft.rs");
    for (file, text) in [("raft.rs", COMMENT), ("persist.rs", COMMENT), ("log.rs", CODE)] {
        course.append(&format!("project/handout/raft/src/{file}"), text);
    }
    course.append("project/handout/kvraft/src/clerk.rs", CODE);
    course.write("project/handout/kvraft/src/more.rs", CODE);
    fs::remove_file(course.path("project/handout/kvraft/src/snapshot.rs")).expect("a skeleton");

    course.succeed("project", "handout lab --update");
    let remarks = course.succeed("lab", "handout ann --update");

    let has_skeleton = |folder: &str, name: &str| {
        contents(&course.path(&format!("{folder}/{name}")))
            == contents(&course.path(&format!("project/handout/{name}")))
    };
    assert!(has_skeleton("lab", "raft/src") && has_skeleton("ann", "kvraft/src"));
    assert_eq!(course.read("ann/raft/src/raft.rs"), work);
    assert!(course.read("ann/raft/src/persist.rs").ends_with(COMMENT));
    assert!(!course.read("ann/raft/src/log.rs").ends_with(CODE));
    assert!(remarks.contains("keeps   raft/src/log.rs, raft/src/raft.rs, because"), "{remarks}");
}

#[test]
fn work_in_the_newer_hand_out_is_no_skeleton() {
    let course = Course::new();
    for folder in ["ann", "bob"] {
        course.succeed("project", &format!("handout {folder} 2A"));
    }
    course.append("ann/raft/src/raft.rs", CODE);
    course.append("ann/kvraft/src/clerk.rs", CODE);
    fs::remove_dir_all(course.path("bob/kvraft")).expect("a crate");
    course.succeed("ann", "handout bob --update");
    course.succeed("project", "handout bob --update");
    assert!(!course.read("bob/raft/src/raft.rs").ends_with(CODE));
    assert!(course.read("bob/kvraft/src/clerk.rs").ends_with(CODE));
}

/// The licence and this paragraph of the README are as in that release.
#[test]
fn a_hand_out_of_0_9_0_needs_no_record() {
    let course = Course::new();
    let manifest = course.read("project/Cargo.toml").replace(env!("CARGO_PKG_VERSION"), "0.9.0");
    course.write("project/Cargo.toml", &manifest);
    course.succeed("project", "handout lab 2A");
    fs::remove_file(course.path("lab/framework/handed-out.txt")).expect("the record");
    course.append("project/LICENSE-MIT", "Newer.\n");
    course.write("project/handout/README.md", "# Newer\n");
    course.write("lab/README.md", "# The Raft lab\n\nMy words.\n");
    let output = course.run("project", "handout lab 2B --update");
    assert!(output.err.contains("\n  README.md\nrun "), "{}", output.err);

    course.write("lab/README.md", "# The Raft lab\n\n| part | of any stage |\n");
    course.succeed("project", "handout lab 2B --update");
    assert!(course.read("lab/LICENSE-MIT").ends_with("Newer.\n"));
}

#[test]
fn a_file_in_the_folder_handout_reaches_the_students_and_no_other_does() {
    let course = Course::new();
    course.succeed("project", "handout ann 2A");
    let added = ["syllabus.md", "docs/week-1.md", ".github/ci.yml", "raft/tests/given.rs"];
    for name in added.iter().chain(&["syllabus.md~"]) {
        course.write(&format!("project/handout/{name}"), "for students");
    }
    course.write("project/docs/solutions.md", "for assistants");
    course.succeed("project", "handout lab 2A");
    course.succeed("lab", "handout ann --update");
    let has = |name: &str| course.path("ann").join(name).exists();
    assert!(added.into_iter().all(has) && !has("syllabus.md~") && !has("docs/solutions.md"));

    fs::remove_file(course.path("project/handout/syllabus.md")).expect("the syllabus");
    course.succeed("project", "handout ann --update");
    assert!(!has("syllabus.md"));
    course.write("project/handout/docs/lab2.md", "mine");
    let output = course.run("project", "handout other");
    assert!(output.code == 3 && output.err.contains("`handout/docs/lab2.md`"), "{}", output.err);
}
