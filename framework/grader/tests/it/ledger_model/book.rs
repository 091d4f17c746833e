//! The model: the content of a folder, and the grades that follow from it. Points are in hundredths.

use std::array;

#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(super) enum Grade {
    #[default]
    None,
    Points(u32),
    /// The grader withholds these points.
    InDoubt(u32),
    Excused,
    Dropped,
}

#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(super) struct Decision {
    pub(super) grade: Grade,
    pub(super) adjustment: i32,
    pub(super) days_late: Option<u32>,
    /// The points that were entered on the learning platform.
    pub(super) entered: Option<u32>,
}

#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Book {
    pub(super) points_max: u32,
    /// Each student's days late, according to the roster.
    pub(super) days_late: [u32; 4],
    /// The whole points of each student's runs, and the days late at that grading.
    pub(super) results: [Option<(u32, u32)>; 4],
    pub(super) decisions: [Decision; 4],
    /// The latest cells that exports have shown.
    pub(super) exported: [Grade; 4],
    /// Each student's total, if this is the book of a whole term.
    pub(super) totals: Option<[Grade; 4]>,
}

impl Book {
    pub(super) fn grades(&self) -> [Grade; 4] {
        self.totals.unwrap_or(array::from_fn(|student| self.grade(student)))
    }

    fn grade(&self, student: usize) -> Grade {
        let Decision { grade, adjustment, days_late, entered } = self.decisions[student];
        let grade = entered.map_or(grade, Grade::Points);
        if grade != Grade::None || (self.results[student].is_none() && adjustment == 0) {
            return grade;
        }
        let (points, days) = self.results[student].unwrap_or_default();
        let hundredths = (points * (100 - 10 * days_late.unwrap_or(days)))
            .saturating_add_signed(100 * adjustment);
        // All uploads are punctual, so only a decision can make one late.
        let has_days = days > 0 || days != self.days_late[student];
        if has_days && days_late.is_none() && points > 0 {
            return Grade::InDoubt(hundredths);
        }
        Grade::Points(hundredths)
    }

    pub(super) fn from_deadlines(first: Book, second: Book) -> Self {
        let total = |student| match (first.grade(student), second.grade(student)) {
            (Grade::Dropped, _) | (_, Grade::Dropped) => Grade::Dropped,
            (Grade::Points(one), Grade::Points(other)) => Grade::Points(one + other),
            (Grade::InDoubt(one), Grade::InDoubt(other) | Grade::Points(other))
            | (Grade::Points(one), Grade::InDoubt(other)) => Grade::InDoubt(one + other),
            (Grade::Excused, other)
            | (other, Grade::Excused | Grade::None)
            | (Grade::None, other) => other,
        };
        Book { totals: Some(array::from_fn(total)), ..Book::default() }
    }
}

impl Grade {
    /// The grade in a list of changes.
    pub(super) fn listed(self) -> String {
        match self {
            Grade::InDoubt(0) => "none".to_owned(),
            Grade::InDoubt(points) => Grade::Points(points).listed() + " (not final)",
            _ => self.text("none", "excused"),
        }
    }

    pub(super) fn text(self, none: &str, excused: &str) -> String {
        match self {
            Grade::Points(hundredths) => (f64::from(hundredths) / 100.0).to_string(),
            Grade::InDoubt(_) => String::new(),
            Grade::Excused => excused.to_owned(),
            Grade::None | Grade::Dropped => none.to_owned(),
        }
    }
}

impl Decision {
    pub(super) const HEADINGS: [&str; 7] =
        ["student", "points", "adjustment", "excused", "days_late", "dropped", "reason"];

    pub(super) fn rows(self, name: &str) -> impl Iterator<Item = [String; 7]> {
        let grade = self.entered.map_or(Grade::None, Grade::Points);
        let adopted =
            Decision { grade, ..Decision::default() }.row(name, "entered on the learning platform");
        Decision { entered: None, ..self }.row(name, "").into_iter().chain(adopted)
    }

    fn row(self, name: &str, reason: &str) -> Option<[String; 7]> {
        let text = |is_so: bool, text: &str| if is_so { text.to_owned() } else { String::new() };
        (self != Decision::default()).then(|| {
            [
                name.to_owned(),
                self.grade.text("", ""),
                text(self.adjustment != 0, &self.adjustment.to_string()),
                text(self.grade == Grade::Excused, "yes"),
                self.days_late.map(|days| days.to_string()).unwrap_or_default(),
                text(self.grade == Grade::Dropped, "yes"),
                reason.to_owned(),
            ]
        })
    }
}
