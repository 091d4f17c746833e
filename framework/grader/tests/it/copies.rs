//! Merging an assistant's copy of a results folder takes the changes of both sides, and stops if
//! both have changed the same thing.

use std::fs;

use crate::canvas_class::{BO, Class, DOV, assert_says, export, failing_upload};

fn with_copy() -> Class {
    let class = Class::graded();
    class.copy("results", "copy");
    class
}

fn extend(class: &Class, folder: &str, cells: [&str; 4]) {
    class.lab.write("new.csv", export("Lab 2A (1),days_late", cells));
    class.grade(&format!("download --roster new.csv --out {folder}"));
}

#[test]
fn a_copy_takes_no_extension_back() {
    for has_lineage in [true, false] {
        let class = Class::graded();
        if !has_lineage {
            fs::remove_file(class.path("results/.lineage.json")).expect("as in an earlier release");
        }
        class.copy("results", "copy");
        extend(&class, "results", [",", ",", ",0", ","]);
        class.lab.write("plain.csv", export("Lab 2A (1)", ["10", "0", "8", ""]));
        class.grade(&format!("{DOV} --roster plain.csv --out copy"));
        for (folders, out) in
            [("results copy", "one"), ("copy results", "other"), ("copy", "results")]
        {
            assert_says(
                &class.run(&format!("merge {folders} --out {out}")),
                &["cyd_4103: `results` has 10", "`copy` has 8"],
            );
            assert!(!class.grade(&format!("download --out {out}")).err.contains("the points of"));
            assert_eq!(class.finals(out), ["10", "0", "10", "10"], "{folders}");
        }
    }
}

#[test]
fn a_copy_can_be_merged_again_and_after_an_undo() {
    let class = with_copy();
    class.grade(&format!("{BO} --out copy"));
    for (table, ada) in [("student,points\nada,3\n", "3"), ("student,points\n", "10")] {
        class.decide("copy", table);
        for text in ["merge copy --out results", "undo results", "merge copy --out results"] {
            class.run(text);
        }
        assert_eq!(class.finals("results"), [ada, "10", "8", "0"]);
    }
}

#[test]
fn two_changes_of_one_student_stop_the_merge_until_they_agree() {
    let class = with_copy();
    class.lab.write("other/bo_4102_900009_lab.zip", failing_upload());
    class.grade(BO);
    class.grade("other --out copy");
    class.decide("results", "student,points\nada,3\n");
    class.decide("copy", "student,points\nada,4\n");
    let both = ["`copy` has 0 points", "`results` has 10 points", "set to 3", "set to 4"];
    class.assert_stops("results", class.command("merge copy --out results"), &both);
    class.grade("other");
    class.decide("results", "student,points,reason\nada,4,as agreed\n");
    assert_eq!(class.run("merge copy --out results").code, 1);
}

#[test]
fn two_rosters_with_other_days_stop_the_merge() {
    let class = with_copy();
    extend(&class, "results", [",", ",", ",0", ","]);
    extend(&class, "copy", [",1", ",", ",2", ","]);
    class.assert_stops(
        "results",
        class.command("merge copy --out results"),
        &["`0` in `days_late`", "`2` in `days_late`"],
    );
}
