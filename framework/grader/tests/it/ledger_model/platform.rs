//! A model of a learning platform's gradebook, with its own arithmetic. Points are in hundredths.

use crate::canvas_class::LAB;

pub(super) const STUDENTS: [&str; 4] = ["ada", "bo", "cyd", "dov"];

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Kind {
    Canvas,
    Moodle,
    Blackboard,
    Brightspace,
}

#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Cell {
    /// The number that an import or a person has entered.
    pub(super) entered: Option<u32>,
    pub(super) missed_due_date: bool,
    pub(super) is_not_assigned: bool,
}

pub(super) struct Platform {
    pub(super) kind: Kind,
    pub(super) maximum: u32,
    pub(super) cells: [Cell; 4],
}

pub(super) fn text(hundredths: u32) -> String {
    (f64::from(hundredths) / 100.0).to_string()
}

impl Platform {
    pub(super) fn upload_name(&self, student: usize) -> String {
        let name = STUDENTS[student];
        let id = 4101 + student;
        let late = if self.cells[student].missed_due_date { "_LATE" } else { "" };
        match self.kind {
            Kind::Canvas => format!("{name}{late}_{id}_900001_lab.zip"),
            Kind::Moodle => format!("{name}_{id}_assignsubmission_file/lab.zip"),
            Kind::Blackboard => format!("Lab 2A_{name}_attempt_2026-11-02-21-10-05_lab.zip"),
            Kind::Brightspace => format!("{id}-88 - {name} - Nov 2, 2026 910 PM/lab.zip"),
        }
    }

    /// The headings of the ID and of the grade.
    pub(super) fn headings(&self) -> (&'static str, String) {
        let maximum = text(self.maximum);
        match self.kind {
            Kind::Canvas => ("ID", LAB.to_owned()),
            Kind::Moodle => ("Identifier", "Grade".to_owned()),
            Kind::Blackboard => ("Student ID", format!("Lab 2A [Total Pts: {maximum} Score] |1")),
            Kind::Brightspace => {
                ("OrgDefinedId", format!("Lab 2A Points Grade <Numeric MaxPoints:{maximum}>"))
            }
        }
    }

    pub(super) fn export(&self) -> String {
        let (id, grade) = self.headings();
        let maximum = text(self.maximum);
        let name = match self.kind {
            Kind::Canvas => "Student",
            Kind::Moodle => "Full name",
            Kind::Blackboard => "Username",
            Kind::Brightspace => "First Name",
        };
        let (last_heading, last) = match self.kind {
            Kind::Moodle => ("Maximum grade", maximum.as_str()),
            _ => ("Section", "DS"),
        };
        let mut rows = vec![format!("{name},{id},{grade},{last_heading}")];
        if self.kind == Kind::Canvas {
            rows.push(format!("    Points Possible,,{maximum},"));
        }
        for (student, name) in STUDENTS.iter().enumerate() {
            rows.push(format!("{name},{},{},{last}", 4101 + student, self.shown(student)));
        }
        rows.join("\n")
    }

    fn shown(&self, student: usize) -> String {
        let cell = self.cells[student];
        if cell.is_not_assigned {
            return "N/A".to_owned();
        }
        let Some(entered) = cell.entered else {
            let has_zero = cell.missed_due_date && self.kind != Kind::Moodle;
            return if has_zero { "0.00" } else { "" }.to_owned();
        };
        match self.kind {
            Kind::Canvas if cell.missed_due_date => text(entered.saturating_sub(self.maximum / 5)),
            Kind::Canvas | Kind::Blackboard => text(entered),
            Kind::Moodle => ((entered + 50) / 100).to_string(),
            Kind::Brightspace => format!("{:.1}", f64::from(entered.min(self.maximum)) / 100.0),
        }
    }

    pub(super) fn import(&mut self, student: usize, points: u32) {
        let is_skipped = self.kind == Kind::Moodle && self.maximum < points;
        if !is_skipped && !self.cells[student].is_not_assigned {
            self.cells[student].entered = Some(points);
        }
    }
}
