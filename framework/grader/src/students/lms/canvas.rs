//! Canvas: a download of the current submissions, and the gradebook of the course.

use std::sync::LazyLock;

use regex_lite::Regex;

use super::interface::pattern;
use super::{
    AboveMaximum, Arithmetic, Class, Enrolment, Entered, FeedbackFile, GradeColumn, ImportForm,
    Label, Lateness, Layout, LearningPlatform, Lms, Recipient, Style,
};
use crate::students::identity::{Key, Proof};
use crate::students::intake::{Upload, folder_name};
use crate::students::roster::{Member, Row, Table};
use crate::support::text::{decimal, letters};

pub(super) struct Canvas;

/// The columns that identify a student. Canvas's importer finds them by position, and expects
/// `Section` last.
const IDENTITY: [&str; 9] = [
    "student",
    "lastname",
    "firstname",
    "id",
    "sisuserid",
    "sisloginid",
    "integrationid",
    "rootaccount",
    "section",
];
/// The name of every student while an assignment is graded anonymously.
const ANONYMOUS: &str = "anon";
/// The end of a name: the ID of the file and its own name, or a text from a form.
const FILE: &str = r"(\d{3,}_.+|text\.html|link\.html)";

impl LearningPlatform for Canvas {
    fn name(&self) -> &'static str {
        "Canvas"
    }

    /// Parses a name like `quillada_LATE_4101_900001_lab.zip`. A group's upload has the name of the
    /// group, and the ID of one member.
    fn read_name(&self, name: &str, is_folder: bool, class: &Class) -> Option<Label> {
        static NAMELESS: LazyLock<Regex> = LazyLock::new(|| {
            pattern(&format!("^(LATE_|late_|){ANONYMOUS}_([A-Za-z0-9]{{5}})_{FILE}$"))
        });
        if is_folder {
            return None;
        }
        match NAMELESS.captures(name).map(|found| found.extract()) {
            Some((_, [late, sender, file])) => Some(label(ANONYMOUS, late, sender, file)),
            None => likeliest(readings(name), class),
        }
    }

    fn results_name(&self, upload: &Upload) -> String {
        folder_name(&format!("{}_{}", upload.person, upload.sender))
    }

    fn has_lasting_senders(&self) -> bool {
        true
    }

    fn advice_for_nameless(&self, upload: &Upload) -> Option<&'static str> {
        (upload.person == ANONYMOUS).then_some(
            "Canvas's download is anonymous; switch anonymous grading off, and download it again",
        )
    }

    fn layout(&self, table: &Table) -> Option<Layout> {
        let id = table.column(&["id"])?;
        let maxima = table.rows.iter().take_while(|row| row.cell(Some(id)).is_empty()).last();
        let grades: Vec<GradeColumn> =
            table.places().filter_map(|at| grade_column(table, at, maxima)).collect();
        let has_name = table.has("student") || (table.has("lastname") && table.has("firstname"));
        if !has_name || (grades.is_empty() && !table.has("sisloginid")) {
            return None;
        }
        Some(Layout {
            file: table.column(&["file"]),
            sender: Some(id),
            ids: table.columns(&["id", "sisuserid", "sisloginid"]),
            may_share_first_id: false,
            full_name: table.column(&["student"]),
            first_name: table.column(&["firstname"]),
            last_name: table.column(&["lastname"]),
            team: table.column(&["team"]),
            groups: Vec::new(),
            lateness: None,
            submitted: None,
            shown: table.describing_columns(),
            grades,
            is_of_course: true,
            import: Some(ImportForm {
                before: table.columns(&IDENTITY),
                after: Vec::new(),
                maxima_row: maxima.map(|_| "    Points Possible"),
                line_end: None,
                style: Style::Csv,
                excuse: Some("EX"),
                advice: None,
            }),
        })
    }

    fn read_row(&self, layout: &Layout, row: &Row, _: &str) -> Result<Enrolment, String> {
        let sender = row.id(layout.sender).to_owned();
        let name = [layout.full_name, layout.last_name, layout.first_name].map(|it| row.cell(it));
        let label = format!("{}_{sender}", letters(&name.concat()));
        Ok(Enrolment {
            sender,
            label,
            lateness: Lateness::NotStated,
            latest: None,
            is_draft: false,
        })
    }

    /// `N/A` means that the student does not have the assignment, or that anonymous grades are not posted.
    fn read_grade(&self, cell: &str) -> Entered {
        if cell.eq_ignore_ascii_case("n/a") {
            return Entered::NotAssigned;
        }
        Entered::read(cell, &[], &["ex", "excused"])
    }

    /// See `score_missing` and `score_late_or_none` in Canvas's `submission.rb`.
    fn arithmetic(&self) -> Arithmetic {
        Arithmetic {
            zeroes_missing_work: true,
            credits_missing_work: true,
            deducts_for_lateness: true,
            rounds: false,
            may_skip_zero: false,
            above_maximum: AboveMaximum::Kept,
        }
    }

    fn feedback_action(&self) -> Option<&'static str> {
        Some("Re-Upload Submissions")
    }

    /// Canvas's `infer_comment_context_from_filename` reads the first two numbers between
    /// underscores as a student ID, and as the ID of a file in that student's current submission.
    fn feedback_file(
        &self,
        Recipient { upload, student, sender }: &Recipient<'_>,
    ) -> Option<FeedbackFile> {
        if student.map(|student| &student.sender) != sender.map(|member| &member.sender)
            || upload.passed_over.is_some()
        {
            return None;
        }
        let file_id = readings(&upload.file).iter().find(|it| it.sender == upload.sender)?.order?;
        let mut name = letters(&upload.person);
        if name == ANONYMOUS || name.chars().all(|symbol| symbol.is_ascii_digit()) {
            name.insert_str(0, "for");
        }
        Some(FeedbackFile {
            stem: format!("{name}_{}_{file_id}_report", upload.sender),
            takes_name_of_upload: true,
            // A group that is graded individually has personal file names, and still shares comments.
            is_shared: true,
        })
    }

    fn keys_of_member(&self, member: &Member) -> Vec<Key> {
        vec![Key::new(Proof::Sender, &member.sender)]
    }

    fn keys_of_upload(&self, upload: &Upload, _: &Class) -> Vec<Key> {
        vec![Key::new(Proof::Sender, &upload.sender)]
    }
}

/// The label of one file. `attempt` is empty, because a download has only one attempt for each
/// sender. The file's ID gives the order.
fn label(person: &str, late: &str, sender: &str, file: &str) -> Label {
    // Canvas adds a number if the student has used a file's name before.
    static COPY: LazyLock<Regex> = LazyLock::new(|| pattern(r"-\d+\.rs$"));
    let (file_id, own_name) = file.split_once('_').unwrap_or(("", file));
    Label {
        lms: Lms::Canvas,
        sender: sender.to_owned(),
        person: person.to_owned(),
        attempt: String::new(),
        order: file_id.parse().ok(),
        time: None,
        own_name: COPY.replace(own_name, ".rs").into_owned(),
        is_late: !late.is_empty(),
        is_form: file_id.is_empty(),
    }
}

/// All ways to parse a file name. There are several if the group's name ends with a number, or the
/// student's own file name begins with one.
fn readings(name: &str) -> Vec<Label> {
    static REST: LazyLock<Regex> =
        LazyLock::new(|| pattern(&format!(r"^(_LATE|_late|)_(\d{{2,}})_{FILE}$")));
    let is_foreign = |symbol: char| symbol.is_ascii_uppercase() || " .".contains(symbol);
    let reading = |(person, rest): (&str, &str)| {
        let (_, [late, sender, file]) = REST.captures(rest)?.extract();
        (!person.is_empty() && !person.contains(is_foreign))
            .then(|| label(person, late, sender, file))
    };
    let splits = name.match_indices('_').map(|(at, _)| name.split_at(at));
    let mut readings: Vec<Label> = splits.filter_map(reading).collect();
    readings.dedup_by(|later, first| later.sender == first.sender);
    readings
}

fn likeliest(mut readings: Vec<Label>, class: &Class) -> Option<Label> {
    /// The fewest digits of a likely student ID. The number in a group's name is shorter.
    const ID_DIGITS_MIN: usize = 4;
    let last = readings.len().checked_sub(1)?;
    let merit = |at: &usize| {
        let Label { sender, person, .. } = &readings[*at];
        let names = class.senders.get(sender);
        let is_named = names.is_some_and(|names| names.contains(&letters(person)));
        let can_be_id = *at == last || sender.len() >= ID_DIGITS_MIN;
        (is_named, can_be_id, names.is_some(), std::cmp::Reverse(*at))
    };
    let best = (0..=last).max_by_key(merit)?;
    Some(readings.swap_remove(best))
}

/// Parses a heading like `Lab 2A (3301)`.
fn grade_column(table: &Table, at: usize, maxima: Option<&Row>) -> Option<GradeColumn> {
    static HEADING: LazyLock<Regex> = LazyLock::new(|| pattern(r"^(.*) \((\d+)\)$"));
    let (heading, [title, id]) = HEADING.captures(table.heading(at))?.extract();
    let maximum = maxima.map_or("", |row| row.cell(Some(at)));
    (maximum != "(read only)").then(|| GradeColumn {
        at,
        heading: heading.to_owned(),
        title: title.to_owned(),
        key: id.to_owned(),
        points_max: decimal(maximum),
        shows_score: true,
    })
}
