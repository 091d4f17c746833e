//! The names that learning platforms give to the files in a download.

use super::{Class, Label, Lms};

fn read(name: &str, is_folder: bool) -> Option<Label> {
    Label::parse(name, is_folder, &Class::default())
}

#[test]
fn each_learning_platform_names_its_sender() {
    for (name, lms, sender, own_name) in [
        ("öströmbo_LATE_4102_900007_lab_2_1.zip", Lms::Canvas, "4102", "lab_2_1.zip"),
        ("quillada_4101_900001_lib-2.rs", Lms::Canvas, "4101", "lib.rs"),
        ("quillada_4101_900001_2026_lab.zip", Lms::Canvas, "4101", "2026_lab.zip"),
        ("team_12_4101_900001_lab.zip", Lms::Canvas, "4101", "lab.zip"),
        ("LATE_anon_q7Tzd_900002_lab.zip", Lms::Canvas, "q7Tzd", "lab.zip"),
        ("Ada Quill_7001_assignsubmission_file_", Lms::Moodle, "7001", ""),
        ("Ada Quill_7001_assignsubmission_file_a.zip", Lms::Moodle, "7001", "a.zip"),
        ("Default group_assignsubmission_file", Lms::Moodle, "Default group", ""),
        ("Lab_a_q_attempt_2026-11-02-21-10-05_a.zip", Lms::Blackboard, "a_q", "a.zip"),
        ("51-88 - Ada Q-V - Nov 2, 2026 910 PM - a.zip", Lms::Brightspace, "51", "a.zip"),
    ] {
        let label = read(name, false).expect(name);
        assert_eq!(
            (label.lms, &*label.sender, &*label.own_name),
            (lms, sender, own_name),
            "{name}"
        );
    }
    for name in ["ann.zip", "ann_2026_11_02.zip", "lab_2_20261_ann.zip", "submission_final"] {
        assert_eq!((read(name, false), read(name, true)), (None, None), "{name}");
    }
}

#[test]
fn the_roster_decides_between_the_readings_of_a_name() {
    let senders = [("12", "bo"), ("4101", "ada"), ("berg", "")];
    let class = Class {
        senders: senders.map(|(id, name)| (id.to_owned(), vec![name.to_owned()])).into(),
        titles: ["lab2a".to_owned()].into(),
        ..Class::default()
    };
    for (name, sender) in [
        ("team_2026_4101_900001_lab.zip", "4101"),
        ("team_12_4199_900001_lab.zip", "4199"),
        ("bo_12_900001_2026_lab.zip", "12"),
        ("Lab_2A_berg_attempt_2026-11-02-21-10-05_a.zip", "berg"),
        ("Lab_2A_van_berg_attempt_2026-11-02-21-10-05_a.zip", "van_berg"),
    ] {
        assert_eq!(Label::parse(name, false, &class).expect(name).sender, sender, "{name}");
    }
}

#[test]
fn the_dates_of_brightspace_are_compared_as_times() {
    let dates = [
        "Sept 29, 2026 910 PM",
        "Oct 30, 2026 1159 PM",
        "Nov 2, 2026 1205 AM",
        "2 November 2026 0115",
        "Nov 2, 2026 1205 PM",
        "Nov 2, 2026 9_10\u{202f}PM",
        "Nov 2, 2026 1140 PM",
        "2026-11-10 0100",
    ];
    let order = |date| read(&format!("5-8 - Ada - {date}"), true).and_then(|it| it.order);
    let orders = dates.map(|date| order(date).expect(date));
    assert!(orders.is_sorted_by(|one, next| one < next), "{orders:?}");
    assert_eq!(order("2 Mai 2026 2140"), None, "another language is not guessed");
}

#[test]
fn a_cell_is_compared_at_its_own_precision() {
    let moodle = Lms::Moodle.platform().arithmetic();
    for (points, cell) in [(13.5, "14"), (13.25, "13,3"), (0.4, "0"), (13.96, "14.0")] {
        assert!(moodle.can_round(points, cell), "{points} as {cell}");
    }
    for (points, cell) in [(13.5, "14.0"), (13.49, "14"), (13.25, "13,30"), (13.5, "A")] {
        assert!(!moodle.can_round(points, cell), "{points} as {cell}");
    }
    assert!(!Lms::Canvas.platform().arithmetic().can_round(13.5, "14"));
}
