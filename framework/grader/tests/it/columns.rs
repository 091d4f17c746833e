//! There is a gradebook only if its column is certain, and the points fit it.

use crate::canvas_class::{ALL, Class, assert_says, export};

/// A class whose export has these columns, each with its maximum.
fn class_with(columns: &[(&str, u32)]) -> Class {
    let class = Class::new();
    let headings = (1..).zip(columns).map(|(id, (title, _))| format!("{title} ({id})"));
    let maxima: Vec<_> = columns.iter().map(|(_, maximum)| maximum.to_string()).collect();
    let text = export(&headings.collect::<Vec<_>>().join(","), [""; 4]);
    class.lab.write("export.csv", text.replace(",,,,10", &format!(",,,,{}", maxima.join(","))));
    class
}

#[test]
fn a_column_is_taken_only_if_its_title_names_the_lab() {
    for title in ["Lab 2A", "2a", "Raft part 2A: elections", "Project2A"] {
        let class = class_with(&[("Quiz", 10), (title, 10)]);
        let output = class.grade("download 2A --roster export.csv");
        let last = output.err.lines().last().unwrap_or_default();
        assert!(last.starts_with("ready to import results/gradebook.csv"), "{}", output.err);
    }
    for title in ["Midterm", "Quiz 2a", "Lab 2A + 2B"] {
        let class = class_with(&[(title, 10)]);
        let output = class.grade("download 2A --roster export.csv --scale");
        assert_says(&output, &["to do\n", "decide results --column 'TITLE'"]);
        assert!(!class.path(ALL).exists() && !output.err.contains("ready to"), "{title}");
    }
    let class = class_with(&[("Quiz 2a", 5), ("Elections", 10)]);
    assert_says(&class.grade("download 2A --roster export.csv"), &["`Elections` (of 10)"]);
    class.run("decide results --column elections");
    assert_eq!(class.imported(ALL, "Elections (2)"), ["4101 10", "4102 0", "4103 10"]);
}

#[test]
fn another_maximum_needs_a_decision() {
    let class = class_with(&[("Lab 2A", 100)]);
    let asks = ["is out of 100, and the grading out of 10", "decide results --scale"];
    assert_says(&class.grade("download 2A --roster export.csv"), &asks);
    for (flag, ada) in [("--scale", "4101 100"), ("--no-scale", "4101 10")] {
        assert!(!class.path(ALL).exists());
        class.run(&format!("decide results {flag}"));
        assert_eq!(class.imported(ALL, "Lab 2A (1)")[0], ada);
        assert_says(&class.run("undo results"), &asks);
    }
}

#[test]
fn a_term_needs_one_for_a_deadline_that_does_not_fit_and_for_an_excused_student() {
    let class = class_with(&[("Lab 2A", 10), ("Lab 2B", 50), ("Total", 20)]);
    class.grade("download 2A --roster export.csv");
    class.grade("download 2B --roster export.csv --out second");
    let merge = "merge results second --out term";
    assert_says(&class.run(merge), &["decide it in the folder of 2B"]);
    assert!(!class.path("term/gradebook.csv").exists());
    class.run(&format!("{merge} --column Total"));
    assert_eq!(class.imported("term/gradebook.csv", "Total (3)")[0], "4101 20");

    class.decide("second", "student,excused\nada_4101,yes\n");
    assert_says(&class.run(merge), &["the total of ada_4101, who is excused"]);
    assert!(!class.path("term/gradebook.csv").exists());
    class.run("decide term --scale");
    assert_eq!(class.imported("term/gradebook.csv", "Total (3)")[0], "4101 20");
}
