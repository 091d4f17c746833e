//! Each deadline keeps its place and its decisions in a term.

use crate::canvas_class::{BO, Class, DOV, LAB, NAMES, assert_says, export, upload};

const COLUMNS: &str = "Lab 2A (1),Lab 2B (2),Labs (3)";
const GRADEBOOK: &str = "term/gradebook.csv";
const MERGE: &str = "merge results second --out term";

/// A class with a second deadline. There, Ada has no points, and the others have all.
fn with_second(text: &str) -> Class {
    let class = Class::graded();
    for name in NAMES {
        class.lab.write(&format!("next/{name}_910001_lab.zip"), upload(name != "ada_4101"));
    }
    class.lab.write("next.csv", export(COLUMNS, [",,"; 4]));
    class.grade(&format!("next {text} --out second"));
    class
}

#[test]
fn the_total_has_grades_by_hand_and_leaves_out_an_excuse() {
    for is_known_to_deadline in [true, false] {
        let class = with_second("2B --roster next.csv");
        class.lab.write("new.csv", export(COLUMNS, ["10,,", "9,,", "8,,", "EX,,"]));
        if is_known_to_deadline {
            class.grade("download --roster new.csv");
        }
        let output = class.run(&format!("{MERGE} --roster new.csv --column Labs"));
        assert_says(&output, &["gets 10 for dov_4104, out of only 10"]);
        assert!(
            output.out.contains("bo_4102: 2A: points set to 9") && !output.err.contains("mixed"),
            "{}",
            output.out
        );
        assert_says(&class.run(MERGE), &["saved   nothing"]);
        assert_eq!(
            class.imported(GRADEBOOK, "Labs (3)"),
            ["4101 10", "4102 19", "4103 18", "4104 10"]
        );
        class.run("merge term --out other");
        assert_eq!(
            class.lab.columns("other/scores.csv", &["final", "of"]),
            ["10 20", "19 20", "18 20", "10 10"]
        );
    }
}

#[test]
fn a_term_has_decisions_of_its_own() {
    let class = with_second("2B --roster next.csv");
    class.run(MERGE);
    let output =
        class.decide("term", "student,points,dropped,deadline\nada,12,,\nbo,5,,2a\ncyd,,yes,\n");
    assert_says(&output, &["the total of ada_4101 is in no column"]);
    assert_says(&class.run(MERGE), &["2A gives bo_4102 0, but the term's decision stays"]);
    assert_eq!(class.finals("term"), ["12", "15", "10"]);
    assert_eq!(class.imported(GRADEBOOK, LAB), ["4101 10", "4102 5", "4104 "]);
    class.decide("results", "student,points\nbo,6\n");
    class.assert_stops(
        "term",
        class.command(MERGE),
        &["2A has points set to 6; the term has points set to 5"],
    );
}

#[test]
fn a_deadline_with_its_own_column_counts_in_full_and_can_be_replaced() {
    let class = with_second("2A 2B --roster next.csv --column 2B");
    class.run(MERGE);
    assert_eq!(class.finals("term"), ["10", "20", "28", "20"]);
    assert_eq!(
        class.lab.columns(GRADEBOOK, &[LAB, "Lab 2B (2)"])[1..],
        ["10 0", "0 20", "8 20", " 20"]
    );
    class.grade("next 2B --out second");
    assert_says(&class.run(MERGE), &["2B takes the place of 2A-2B"]);
    assert_eq!(class.finals("term"), ["10", "10", "18", "10"]);
    assert!(class.path(GRADEBOOK).exists() && !class.path("term/deadlines/2A-2B").exists());
    class.assert_stops("results", class.grading("next 2A 2B"), &["another --out"]);
    assert_eq!(class.grade("download 2A 2B").code, 1, "the same uploads may get further parts");
}

#[test]
fn a_corrected_deadline_keeps_its_place() {
    let class = with_second("2A 2B");
    assert!(!class.run(MERGE).out.contains("20 % off"), "that submission no longer counts");
    class.grade(DOV);
    class.run("merge results --out term");
    assert_eq!(class.finals("term"), ["0", "20", "20", "20"]);
}

#[test]
fn a_second_chance_counts_for_those_who_take_it() {
    let class = with_second("2B --roster next.csv");
    class.lab.write("new.csv", export(COLUMNS, [",,", "4,,", ",,", ",,"]));
    class.grade("next --roster new.csv --out second");
    class.lab.write("other-secret", "the secret of the second chance");
    class.grade(&format!("{BO} 2A --roster next.csv --secret other-secret --out again"));
    for folders in ["results second again", "results", "again"] {
        class.run(&format!("merge {folders} --out term"));
        assert_eq!(class.finals("term"), ["10", "20", "18", "10"], "{folders}");
        assert_eq!(class.imported(GRADEBOOK, LAB)[..3], ["4101 10", "4102 10", "4103 8"]);
    }
}

#[test]
fn neither_a_copy_nor_a_new_folder_takes_a_decision_out_of_the_term() {
    let class = with_second("2B");
    class.copy("results", "copy");
    class.decide("results", "student,days_late\ncyd,0\n");
    class.run(MERGE);
    class.grade(&format!("{BO} --out copy"));
    class.run("merge copy --out term");
    assert_eq!(class.finals("term"), ["10", "20", "20", "10"]);
    for text in ["merge copy --out results", "undo results", MERGE] {
        class.run(text);
    }
    assert_eq!(class.finals("term"), ["10", "10", "20", "10"]);
    class.grade("download 2A --out new");
    class.assert_stops(
        "term",
        class.command("merge new --out term"),
        &["days late set to 0; `new` has none"],
    );
}

#[test]
fn a_correction_stores_only_the_changed_student() {
    let class = with_second("2B");
    class.run(MERGE);
    let logs = |folder: &str| {
        let mut files = class.files(folder);
        files.retain(|path, _| path.ends_with("runs.jsonl"));
        files
    };
    let first = logs("term/deadlines");
    for (number, student) in [(2, BO), (3, DOV)] {
        class.grade(student);
        class.run(MERGE);
        assert_eq!(logs(&format!("term/.previous/{number}")).len(), 1);
    }
    class.run("undo term --to 1");
    assert!(logs("term/deadlines") == first);
    class.run("undo term --to 0");
    assert!(!class.path("term/deadlines").exists());
}

#[test]
fn a_total_names_a_grade_that_it_cannot_count() {
    let class = with_second("2B --roster next.csv");
    class.lab.write("new.csv", export(COLUMNS, [",,", "60%,,", ",,", ",,"]));
    assert_says(
        &class.run(&format!("{MERGE} --roster new.csv --column Labs")),
        &["`60%` of bo_4102"],
    );
}

#[test]
fn a_merge_advises_an_import_only_with_a_new_export() {
    let class = with_second("2B --roster next.csv");
    let output = class.run(MERGE).err;
    assert!(output.contains("with a current export") && !output.contains("ready to"), "{output}");
    class.lab.write("new.csv", export(COLUMNS, ["10,,", ",,", ",,", ",,"]));
    assert_says(
        &class.run(&format!("{MERGE} --roster new.csv")),
        &["ready to import term/gradebook.csv"],
    );
}

#[test]
fn an_overruled_row_of_the_term_stays_overruled() {
    let class = with_second("2B --roster next.csv");
    class.run(MERGE);
    class.decide("term", "student,points,deadline\nada,5,2A\n");
    for cells in ["5,,", "7,,"] {
        class.lab.write("new.csv", export(COLUMNS, [cells, ",,", ",,", ",,"]));
        class.run(&format!("{MERGE} --roster new.csv"));
    }
    class.grade("download --roster new.csv");
    assert!(class.run(MERGE).code <= 1);
    assert_eq!(class.finals("term")[0], "7");
}
