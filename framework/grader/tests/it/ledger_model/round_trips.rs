//! Random imports and exports on each learning platform. Only a typed grade becomes a decision, and
//! an import with a new export gives the platform every grade.

use rand::rngs::ChaCha8Rng;
use rand::{RngExt, SeedableRng};

use super::platform::{Cell, Kind, Platform, STUDENTS, text};
use crate::canvas_class::{ALL, CHANGES, Class, upload};

const STEP_COUNT: usize = 16;

/// A class and its learning platform. No upload has code, so nothing is built, and all points come
/// from adjustments.
struct Course {
    class: Class,
    random: ChaCha8Rng,
    platform: Platform,
    /// The points on the platform for one point of the lab.
    factor: u32,
    /// Each student's points, in hundredths. `None` for a student who has sent nothing.
    points: [Option<u32>; 4],
    /// The points that somebody has typed for Ada, who is punctual.
    typed: Option<u32>,
    story: String,
}

impl Course {
    fn grades(&self) -> [Option<u32>; 4] {
        let mut grades = self.points;
        grades[0] = self.typed.or(grades[0]);
        grades
    }

    fn run(&mut self, message: &str) {
        let output = self.class.run(message);
        self.story += &format!("\n$ {message}\n{}", output.err);
        assert!(output.code <= 1, "{}", self.story);
        assert_eq!(
            self.class.finals("results"),
            self.grades().map(|it| text(it.unwrap_or(0))),
            "{}",
            self.story
        );
        let adopted_count = self.class.lab.read("decisions.csv").matches("entered").count();
        assert_eq!(adopted_count, usize::from(self.typed.is_some()), "{}", self.story);
    }

    fn send(&mut self, student: usize) {
        self.class
            .lab
            .write(&format!("sent/{}", self.platform.upload_name(student)), upload(false));
        self.points[student] = Some(0);
    }

    fn adjust(&mut self, student: usize) {
        // Use few values, so that earlier ones recur. The last is above the maximum.
        self.points[student] = Some([150, 550, 575, 750, 1200][self.random.random_range(0..5)]);
        let mut table = "student,adjustment,points,reason\n".to_owned();
        for (id, points) in (4101..).zip(self.points) {
            table.extend(points.map(|points| format!("{id},{},,\n", text(points))));
        }
        table.extend(
            self.typed.map(|it| format!("4101,,{},entered on the learning platform\n", text(it))),
        );
        self.class.lab.write("results/decisions.csv", table);
    }

    fn grade_with_new_export(&mut self) {
        self.class.lab.write("export.csv", self.platform.export());
        self.story += &self.platform.export();
        let scale = if self.factor == 1 { "" } else { "--scale" };
        self.run(&format!(
            "sent 2A --roster export.csv --out results --clock virtual --runs 1 {scale}"
        ));
    }

    fn import(&mut self, file: &str) {
        if !self.class.path(file).exists() {
            return;
        }
        self.story += &format!("import of {file}\n");
        let (id, grade) = self.platform.headings();
        for row in self.class.lab.columns(file, &[id, &grade]) {
            let (id, points) = row.split_once(' ').expect("two cells");
            if let Ok(id) = id.parse::<usize>() {
                let points: f64 = points.parse().expect("points");
                self.platform.import(id - 4101, (100.0 * points).round() as u32);
            }
        }
    }

    fn synchronise(&mut self) {
        self.grade_with_new_export();
        self.import(ALL);
        let cap = if self.platform.kind == Kind::Moodle { self.platform.maximum } else { u32::MAX };
        for ((name, cell), grade) in STUDENTS.iter().zip(self.platform.cells).zip(self.grades()) {
            let expected = grade.map(|grade| cap.min(grade * self.factor));
            assert!(
                cell.is_not_assigned || cell.entered == expected,
                "{name} has {cell:?} after\n{}",
                self.story
            );
        }
    }

    fn step(&mut self) {
        let student = self.random.random_range(1..4);
        match self.random.random_range(0..8) {
            0 => self.synchronise(),
            1 => self.grade_with_new_export(),
            2 => {
                let typed = 100 * self.random.random_range(1..10);
                self.typed = Some(typed);
                self.platform.import(0, typed * self.factor);
                self.grade_with_new_export();
            }
            3 if self.platform.kind == Kind::Canvas => {
                self.platform.cells[student].is_not_assigned ^= true;
                self.grade_with_new_export();
            }
            _ if self.points[student].is_none() => {
                self.send(student);
                self.adjust(student);
                self.grade_with_new_export();
            }
            _ => {
                self.adjust(student);
                self.run("decide results");
                if self.random.random_bool(0.7) {
                    self.import(CHANGES);
                }
            }
        }
    }
}

#[test]
fn a_platforms_arithmetic_changes_no_grade() {
    for seed in super::seeds("1..2") {
        for kind in [Kind::Canvas, Kind::Moodle, Kind::Blackboard, Kind::Brightspace] {
            let factor = if (seed + kind as u64).is_multiple_of(2) { 3 } else { 1 };
            let cells = [false, false, true, true]
                .map(|missed_due_date| Cell { missed_due_date, ..Cell::default() });
            let mut course = Course {
                class: Class::new(),
                random: ChaCha8Rng::seed_from_u64(4 * seed + kind as u64),
                platform: Platform { kind, maximum: 1000 * factor, cells },
                factor,
                points: [None; 4],
                typed: None,
                story: format!("{kind:?}, seed {seed}\n"),
            };
            (0..3).for_each(|student| course.send(student));
            course.adjust(2);
            course.synchronise();
            (0..STEP_COUNT).for_each(|_| course.step());
            course.synchronise();
        }
    }
}
