//! Moodle: a download of an assignment, and its grading worksheet in any language.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::sync::LazyLock;

use regex_lite::Regex;

use super::interface::pattern;
use super::{
    AboveMaximum, Arithmetic, Class, Enrolment, Entered, FeedbackFile, GradeColumn, ImportForm,
    Label, Lateness, LatestUpload, Layout, LearningPlatform, Lms, Recipient, Style,
};
use crate::students::identity::{Key, Proof};
use crate::students::intake::{Upload, folder_name};
use crate::students::roster::{Member, Row, Table};
use crate::support::text::{composed, decimal, letters};

pub(super) struct Moodle;

impl LearningPlatform for Moodle {
    fn name(&self) -> &'static str {
        "Moodle"
    }

    /// Parses a name like `Ada Quill_7001_assignsubmission_file`, which the student's own file name
    /// may follow. For a group, newer versions write its name and its ID; the default group has no
    /// ID.
    fn read_name(&self, name: &str, _: bool, _: &Class) -> Option<Label> {
        static NAME: LazyLock<Regex> =
            LazyLock::new(|| pattern(r"^(.*?)(_\d+|)_assignsubmission_([a-z]+)_?(.*)$"));
        let (_, [person, number, kind, own_name]) = NAME.captures(name)?.extract();
        Some(Label {
            lms: Lms::Moodle,
            sender: number.strip_prefix('_').unwrap_or(person).to_owned(),
            person: person.to_owned(),
            attempt: String::new(),
            order: None,
            time: None,
            own_name: own_name.to_owned(),
            is_late: false,
            is_form: kind != "file",
        })
    }

    fn results_name(&self, Upload { person, sender, .. }: &Upload) -> String {
        folder_name(&if person == sender { person.clone() } else { format!("{person}_{sender}") })
    }

    /// A participant's number changes with the assignment.
    fn has_lasting_senders(&self) -> bool {
        false
    }

    fn advice_for_nameless(&self, _: &Upload) -> Option<&'static str> {
        None
    }

    fn layout(&self, table: &Table) -> Option<Layout> {
        let sheet = Worksheet::in_english(table).or_else(|| Worksheet::by_structure(table))?;
        let identity = [Some(sheet.identifier), sheet.name, sheet.email, sheet.id_number];
        let mut before: Vec<usize> = identity.into_iter().flatten().collect();
        before.sort_unstable();
        let shown: BTreeSet<usize> =
            table.describing_columns().into_iter().chain(before.clone()).collect();
        let ids = [sheet.email, sheet.id_number, sheet.name, Some(sheet.identifier)];
        let column = |(at, maximum): (usize, usize)| GradeColumn {
            at,
            heading: table.heading(at).to_owned(),
            title: table.heading(at).to_owned(),
            key: "grade".to_owned(),
            points_max: table.cells(maximum).find_map(decimal),
            shows_score: true,
        };
        Some(Layout {
            file: table.column(&["file"]),
            sender: Some(sheet.identifier),
            ids: ids.into_iter().flatten().collect(),
            may_share_first_id: true,
            full_name: sheet.name,
            first_name: None,
            last_name: None,
            team: table.column(&["team", "group"]),
            groups: sheet.groups,
            lateness: sheet.status,
            submitted: sheet.submitted,
            shown: shown.into_iter().collect(),
            grades: sheet.grade.map(column).into_iter().collect(),
            is_of_course: false,
            import: Some(ImportForm {
                before,
                // Moodle's importer refuses a file without the column "Last modified (grade)".
                after: sheet.graded.into_iter().collect(),
                maxima_row: None,
                line_end: None,
                style: Style::Csv,
                excuse: None,
                advice: Some(
                    "Moodle skips a grade that is newer than the worksheet, unless you tick \"Allow \
                     updating records that have been modified more recently in Moodle\"",
                ),
            }),
        })
    }

    fn read_row(&self, layout: &Layout, row: &Row, name: &str) -> Result<Enrolment, String> {
        let sender = number_in(row.cell(layout.sender)).unwrap_or_default().to_owned();
        let status = row.cell(layout.lateness);
        let time = row.cell(layout.submitted);
        let has_no_upload = (time == "-" && !status.starts_with("Submitted"))
            || status.starts_with("No submission")
            || status.contains("overdue by");
        let lateness = match status {
            _ if has_no_upload => Lateness::NoUpload,
            "" => Lateness::NotStated,
            status => lateness_in(status),
        };
        Ok(Enrolment {
            label: format!("{name}_{sender}"),
            sender,
            lateness,
            latest: (!has_no_upload && !time.is_empty())
                .then(|| LatestUpload::Time(time.to_owned())),
            is_draft: status.starts_with("Draft"),
        })
    }

    fn read_grade(&self, cell: &str) -> Entered {
        Entered::read(cell, &["-"], &[])
    }

    /// See `display_grade` in Moodle's `gradingtable.php`, and `feedback/offline/locallib.php`.
    fn arithmetic(&self) -> Arithmetic {
        Arithmetic {
            zeroes_missing_work: false,
            credits_missing_work: false,
            deducts_for_lateness: false,
            rounds: true,
            may_skip_zero: true,
            above_maximum: AboveMaximum::Skipped,
        }
    }

    fn feedback_action(&self) -> Option<&'static str> {
        Some("Upload multiple feedback files in a zip")
    }

    /// Moodle's `is_valid_filename_for_import` reads only the number after the first underscore.
    /// For group submissions, versions disagree on whether that is a participant or a group.
    fn feedback_file(&self, recipient: &Recipient<'_>) -> Option<FeedbackFile> {
        let student = recipient.student?;
        let sender = recipient.sender?;
        let person = letters(&recipient.upload.person);
        let is_of_group = student.groups.iter().any(|group| letters(group) == person);
        let is_of_sender =
            sender.name.split_whitespace().all(|word| person.contains(&letters(word)));
        let name = folder_name(&student.name).replace(['_', '.'], " ");
        (is_of_sender && !is_of_group).then(|| FeedbackFile {
            stem: format!("{}_{}_assignsubmission_file_report", name.trim(), student.sender),
            takes_name_of_upload: false,
            is_shared: false,
        })
    }

    fn keys_of_member(&self, member: &Member) -> Vec<Key> {
        let numbered = |name: &str| format!("{} {}", member.sender, letters(name));
        let mut keys = vec![Key::new(Proof::Sender, &member.sender)];
        // With blind marking, each student's name is the word in front of the number:
        // `Participant`.
        let word = member.ids.last().map_or("", |id| id.trim_end_matches(&member.sender));
        let name = if member.name.is_empty() { word } else { &member.name };
        keys.push(Key::new(Proof::Sender, numbered(name)));
        for group in &member.groups {
            keys.push(Key::new(Proof::Team, as_in_file_name(group)).in_group(group));
            // Older versions give each member a copy: `Team 1-Ada Quill_7001`.
            keys.push(Key::new(Proof::Sender, numbered(&format!("{group}{name}"))));
        }
        keys
    }

    fn keys_of_upload(&self, Upload { sender, person, .. }: &Upload, class: &Class) -> Vec<Key> {
        // The number alone can mislead: it may be a group's ID, or, if the worksheet belongs to
        // another assignment, another student's. Then the name must match too.
        let needs_name = class.has_groups || class.names.contains(&letters(person));
        let sender =
            if needs_name { format!("{sender} {}", letters(person)) } else { sender.clone() };
        vec![Key::new(Proof::Team, composed(person.trim())), Key::new(Proof::Sender, sender)]
    }
}

/// A group's name as Moodle writes it in a file name: with blanks for `_`, and without the
/// characters that a file system may refuse.
fn as_in_file_name(group: &str) -> String {
    let name = group.replace('_', " ").replace(|symbol| "&<>\"`|':\\/".contains(symbol), "");
    composed(name.trim())
}

/// The indices of the columns of a grading worksheet, which is Moodle's export.
struct Worksheet {
    identifier: usize,
    name: Option<usize>,
    email: Option<usize>,
    id_number: Option<usize>,
    status: Option<usize>,
    groups: Vec<usize>,
    /// The grade and its maximum. An assignment with a scale takes no points.
    grade: Option<(usize, usize)>,
    /// When the submission and the grade were last changed.
    submitted: Option<usize>,
    graded: Option<usize>,
}

impl Worksheet {
    fn in_english(table: &Table) -> Option<Self> {
        let column = |heading| table.column(&[heading]);
        let maximum = column("maximumgrade");
        let graded = column("lastmodifiedgrade");
        maximum.or(graded)?;
        Some(Worksheet {
            identifier: column("identifier")?,
            name: column("fullname"),
            email: column("emailaddress"),
            id_number: column("idnumber"),
            status: column("status"),
            groups: Vec::new(),
            grade: column("grade").zip(maximum),
            submitted: column("lastmodifiedsubmission"),
            graded,
        })
    }

    /// Recognises a worksheet in any language by the order of its columns: a word with a number,
    /// the name, further IDs, the status, the group, the grade, its maximum, and the times of the
    /// upload and of the grade.
    fn by_structure(table: &Table) -> Option<Self> {
        static TIME: LazyLock<Regex> = LazyLock::new(|| pattern(r"^-$|\d{4}.*\d[:.h]\d\d"));
        let different = |at| table.cells(at).collect::<BTreeSet<&str>>();
        let word = |cell| Some(str::replace(cell, number_in(cell)?, ""));
        let words: BTreeSet<String> = table.cells(0).map(word).collect::<Option<_>>()?;
        if words.len() != 1 || words.contains("") {
            return None;
        }
        let places = || table.places().filter(|at| !table.is_added(*at));
        let is_time = |at: &usize| table.cells(*at).all(|cell| TIME.is_match(cell));
        let last_time = places().rfind(is_time)?;
        let is_maximum = |at: &usize| {
            let is_grade = |cell: &str| cell.is_empty() || decimal(cell).is_some();
            let values = different(*at);
            values.len() == 1
                && values.into_iter().all(|cell| decimal(cell).is_some())
                && table.cells(at - 1).all(is_grade)
        };
        let maximum = (2..last_time).rfind(is_maximum)?;
        let times: Vec<usize> = (maximum..=last_time).filter(is_time).take(2).collect();

        let mut others: Vec<usize> = places().filter(|at| (1..maximum - 1).contains(at)).collect();
        let email = others.iter().copied().find(|at| table.cells(*at).any(|it| it.contains('@')));
        // Blind marking leaves out the name and the IDs, so the status comes second.
        let has_dash = |at: &usize| table.cells(*at).any(|cell| cell.contains(" - "));
        let is_varied = table.rows.len() < 2 * different(1).len();
        let name =
            (email.is_some() || (others.len() > 1 && is_varied && !has_dash(&1))).then_some(1);
        others.retain(|at| Some(*at) != name && Some(*at) != email);
        // A department or a group may have a dash too, but only a status has a duration.
        let merit = |at: &usize| {
            let has = |is_it: fn(Lateness) -> bool| {
                table.cells(*at).any(|cell| cell.contains(" - ") && is_it(lateness_in(cell)))
            };
            let has_duration = has(|it| matches!(it, Lateness::Seconds(_)));
            (has_duration, has(|it| it == Lateness::Unreadable), Reverse(*at))
        };
        let status = others.iter().copied().max_by_key(merit);
        if others.len() == 1 {
            others.clear();
        }
        Some(Worksheet {
            identifier: 0,
            name,
            email,
            id_number: None,
            status,
            groups: others,
            grade: Some((maximum - 1, maximum)),
            submitted: (times.len() == 2).then(|| times[0]),
            graded: times.last().copied(),
        })
    }
}

/// `7001` in `Participant 7001`.
fn number_in(identifier: &str) -> Option<&str> {
    identifier.split(|symbol: char| !symbol.is_ascii_digit()).find(|digits| !digits.is_empty())
}

/// For each unit of time: how its name begins in several languages, and how many fit in a day.
const UNITS: [(&[&str], f64); 5] = [
    (&["year", "jahr", "jaar", "an", "añ"], 1.0 / 365.0),
    (&["day", "tag", "dag", "jour", "día", "dia", "giorn"], 1.0),
    (&["hour", "stund", "uur", "uren", "heure", "hora", "ora", "ore"], 24.0),
    (&["min"], 1440.0),
    (&["sec", "sek", "seg"], 86_400.0),
];

/// Parses a status like `Submitted for grading - 1 day 2 hours late - Graded`. The only other
/// number in a status is the date of an extension.
fn lateness_in(status: &str) -> Lateness {
    static YEAR: LazyLock<Regex> = LazyLock::new(|| pattern(r"\d{4}"));
    let is_duration = |piece: &&str| {
        piece.contains(char::is_numeric) && !YEAR.is_match(piece) && !piece.contains("early")
    };
    let Some(late) = status.split(['-', '–', '—']).find(is_duration) else {
        return Lateness::Days(0);
    };
    let late = late.to_lowercase();
    let words: Vec<&str> = late.split_whitespace().collect();
    let days = |at: usize| {
        let is_unit = |start: &&str| words.get(at + 1).is_some_and(|unit| unit.starts_with(start));
        let (_, in_a_day) = UNITS.iter().find(|(starts, _)| starts.iter().any(is_unit))?;
        Some(decimal(words[at])? / in_a_day)
    };
    let numbers = (0..words.len()).filter(|at| words[*at].contains(char::is_numeric));
    numbers
        .map(days)
        .sum::<Option<f64>>()
        .map_or(Lateness::Unreadable, |days| Lateness::from_seconds(lower_bound(days * 86_400.0)))
}

/// Adds a second to a duration of a day or more. Moodle's `format_time` writes only two units, so
/// `1 day` means up to 24:59:59, and the second day of lateness has begun.
fn lower_bound(seconds: f64) -> f64 {
    if seconds < 86_400.0 { seconds } else { seconds + 1.0 }
}
