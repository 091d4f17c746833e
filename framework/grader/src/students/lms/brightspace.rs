//! Brightspace: a download of all attempts, and the grades of the course.

use std::sync::LazyLock;

use chrono::{Datelike, NaiveDate, NaiveTime, Timelike};
use regex_lite::Regex;

use super::interface::pattern;
use super::{
    AboveMaximum, Arithmetic, Class, Enrolment, Entered, FeedbackFile, GradeColumn, ImportForm,
    Label, Lateness, Layout, LearningPlatform, Lms, Recipient, Style,
};
use crate::students::identity::{Key, Proof};
use crate::students::intake::{Upload, folder_name};
use crate::students::roster::{Member, Row, Table, plain_id};
use crate::support::text::{decimal, folded};

pub(super) struct Brightspace;

impl LearningPlatform for Brightspace {
    fn name(&self) -> &'static str {
        "Brightspace"
    }

    /// Parses a name like `51001-88001 - Ada Quill - Nov 2, 2026 910 PM`, which the student's own
    /// file name may follow.
    fn read_name(&self, name: &str, _: bool, _: &Class) -> Option<Label> {
        static NAME: LazyLock<Regex> = LazyLock::new(|| {
            let date = r"[^-]*\d{4}|\d{4}-\d\d-\d\d";
            let time = r"(\d{1,2})\D?(\d\d)\W?([AaPp]\.?[Mm]\.?|)";
            pattern(&format!(r"^(\d+)-\d+ - (.+?) ?- ({date}),? {time}( - .+|)$"))
        });
        let (_, [sender, person, date, hour, minute, half, file]) = NAME.captures(name)?.extract();
        let formats = ["%B %d, %Y", "%B %d %Y", "%d %B %Y", "%d %B, %Y", "%Y-%m-%d"];
        let plain = date.replace("Sept ", "Sep ");
        let day = formats.iter().find_map(|format| NaiveDate::parse_from_str(&plain, format).ok());
        let format = if half.is_empty() { "%H:%M" } else { "%I:%M%p" };
        let clock = format!("{hour}:{minute}{}", half.replace('.', ""));
        let time = NaiveTime::parse_from_str(&clock, format).ok()?;
        let hour = u64::from(time.hour());
        let minute = u64::from(time.minute());
        let days = day.and_then(|day| u64::try_from(day.num_days_from_ce()).ok());
        Some(Label {
            lms: Lms::Brightspace,
            sender: sender.to_owned(),
            person: person.to_owned(),
            attempt: format!("{date} {hour}:{minute}"),
            order: days.map(|days| (days * 24 + hour) * 60 + minute),
            time: day.map(|day| day.and_time(time)),
            own_name: file.trim_start_matches(" - ").to_owned(),
            is_late: false,
            is_form: false,
        })
    }

    fn results_name(&self, upload: &Upload) -> String {
        folder_name(&format!("{}_{}", upload.person, upload.sender))
    }

    fn has_lasting_senders(&self) -> bool {
        true
    }

    fn advice_for_nameless(&self, _: &Upload) -> Option<&'static str> {
        None
    }

    fn layout(&self, table: &Table) -> Option<Layout> {
        table.column(&["endoflineindicator", "orgdefinedid"])?;
        Some(Layout {
            file: table.column(&["file"]),
            sender: table.column(&["orgdefinedid", "username"]),
            ids: table.columns(&["orgdefinedid", "username", "email"]),
            may_share_first_id: false,
            full_name: None,
            first_name: table.column(&["firstname"]),
            last_name: table.column(&["lastname"]),
            team: table.column(&["team"]),
            groups: Vec::new(),
            lateness: None,
            submitted: None,
            shown: table.describing_columns(),
            grades: table.places().filter_map(|at| grade_column(table, at)).collect(),
            is_of_course: true,
            import: Some(ImportForm {
                // Brightspace's manual forbids names and addresses in an import.
                before: table.columns(&["orgdefinedid", "username"]),
                after: Vec::new(),
                maxima_row: None,
                line_end: Some(("End-of-Line Indicator", "#")),
                style: Style::Csv,
                excuse: None,
                advice: None,
            }),
        })
    }

    fn read_row(&self, layout: &Layout, row: &Row, name: &str) -> Result<Enrolment, String> {
        let sender = row.id(layout.sender).to_owned();
        Ok(Enrolment {
            sender,
            label: name.to_owned(),
            lateness: Lateness::NotStated,
            latest: None,
            is_draft: false,
        })
    }

    fn read_grade(&self, cell: &str) -> Entered {
        Entered::read(cell, &["-"], &["exempt", "exempted"])
    }

    /// A course can set automatic zeros and the number of decimals. A grade item caps grades unless
    /// "Can Exceed" is set.
    fn arithmetic(&self) -> Arithmetic {
        Arithmetic {
            zeroes_missing_work: true,
            credits_missing_work: false,
            deducts_for_lateness: false,
            rounds: true,
            may_skip_zero: false,
            above_maximum: AboveMaximum::MayBeCapped,
        }
    }

    fn feedback_action(&self) -> Option<&'static str> {
        None
    }

    fn feedback_file(&self, _: &Recipient<'_>) -> Option<FeedbackFile> {
        None
    }

    /// Matches by group and name, because no export has the sender's number from the file names.
    fn keys_of_member(&self, member: &Member) -> Vec<Key> {
        let team = |group: &String| Key::new(Proof::Team, folded(group)).in_group(folded(group));
        let mut keys: Vec<Key> = member.groups.iter().map(team).collect();
        keys.extend(member.names.iter().map(|name| Key::new(Proof::Name, plain_name(name))));
        keys
    }

    /// An ID or a group may be in front of the name.
    fn keys_of_upload(&self, upload: &Upload, _: &Class) -> Vec<Key> {
        let keys = |piece: &str| {
            [
                Key::new(Proof::Team, folded(piece)),
                Key::new(Proof::OtherId, plain_id(piece)),
                Key::new(Proof::Name, plain_name(piece)),
            ]
        };
        upload.person.split(" - ").chain([upload.person.as_str()]).flat_map(keys).collect()
    }
}

/// A name with single blanks between its words, also for `Quill, Ada`.
fn plain_name(name: &str) -> String {
    folded(&name.replace(',', " ").split_whitespace().collect::<Vec<_>>().join(" "))
}

/// Parses a heading like `Lab 2A Points Grade <Numeric MaxPoints:15 Weight:10>`.
fn grade_column(table: &Table, at: usize) -> Option<GradeColumn> {
    static MAXIMUM: LazyLock<Regex> = LazyLock::new(|| pattern(r"MaxPoints:([\d.,]+)"));
    let heading = table.heading(at);
    let (title, details) = heading.rsplit_once(" Points Grade")?;
    Some(GradeColumn {
        at,
        heading: heading.to_owned(),
        title: title.to_owned(),
        key: title.to_owned(),
        points_max: MAXIMUM.captures(details).and_then(|found| decimal(&found[1])),
        shows_score: true,
    })
}
