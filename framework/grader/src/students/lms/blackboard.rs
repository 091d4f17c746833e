//! Blackboard: a download of all attempts, and the Grade Center of the course.

use std::sync::LazyLock;

use chrono::NaiveDateTime;
use regex_lite::Regex;

use super::interface::pattern;
use super::{
    AboveMaximum, Arithmetic, Class, Enrolment, Entered, FeedbackFile, GradeColumn, ImportForm,
    Label, Lateness, Layout, LearningPlatform, Lms, Recipient, Style,
};
use crate::students::identity::{Key, Proof};
use crate::students::intake::{Upload, folder_name};
use crate::students::roster::{Member, Row, Table};
use crate::support::text::{decimal, folded, letters};

pub(super) struct Blackboard;

impl LearningPlatform for Blackboard {
    fn name(&self) -> &'static str {
        "Blackboard"
    }

    /// Parses a name like `Lab 2A_aquill_attempt_2026-11-02-21-10-05_lab.zip`.
    fn read_name(&self, name: &str, _: bool, class: &Class) -> Option<Label> {
        static NAME: LazyLock<Regex> =
            LazyLock::new(|| pattern(r"^([^_]*_.+?)_attempt_(\d{4}(?:-\d\d){5})(_.+|\.txt)$"));
        let (_, [front, time, file]) = NAME.captures(name)?.extract();
        // The title and the user name may both have underscores. The export has the title.
        let mut splits = front.match_indices('_').map(|(at, _)| (&front[..at], &front[at + 1..]));
        let with_known_title =
            splits.clone().filter(|(title, _)| class.titles.contains(&letters(title)));
        let listed =
            with_known_title.max_by_key(|(_, user)| class.senders.contains_key(&folded(user)));
        let (_, sender) = listed.or(splits.next())?;
        Some(Label {
            lms: Lms::Blackboard,
            sender: sender.to_owned(),
            person: sender.to_owned(),
            attempt: time.to_owned(),
            order: time.replace('-', "").parse().ok(),
            time: NaiveDateTime::parse_from_str(time, "%F-%H-%M-%S").ok(),
            own_name: file[1..].to_owned(),
            is_late: false,
            is_form: file == ".txt",
        })
    }

    fn results_name(&self, upload: &Upload) -> String {
        folder_name(&upload.sender)
    }

    /// The sender is not reliable, because it may begin with a part of the assignment's title.
    fn has_lasting_senders(&self) -> bool {
        false
    }

    fn advice_for_nameless(&self, _: &Upload) -> Option<&'static str> {
        None
    }

    fn layout(&self, table: &Table) -> Option<Layout> {
        let grades: Vec<GradeColumn> =
            table.places().filter_map(|at| grade_column(table, at)).collect();
        let has_columns = table.places().any(|at| table.heading(at).contains('|'));
        let (last_name, first_name, user) = match table.column(&["username"]) {
            Some(user) if has_columns || table.column(&["lastname"]) == Some(0) => {
                (table.column(&["lastname"]), table.column(&["firstname"]), user)
            }
            // In another language, these are the first three columns.
            None if grades.first().is_some_and(|column| column.at > 2) => (Some(0), Some(1), 2),
            _ => return None,
        };
        // Another table of the course may begin with the same headings.
        if !has_columns && (table.has("orgdefinedid") || table.has("sisloginid")) {
            return None;
        }
        let student_id = table.column(&["studentid"]);
        let mut before: Vec<usize> =
            [last_name, first_name, Some(user), student_id].into_iter().flatten().collect();
        before.sort_unstable();
        let mut shown = [table.describing_columns(), before.clone()].concat();
        shown.sort_unstable();
        shown.dedup();
        Some(Layout {
            file: table.column(&["file"]),
            sender: Some(user),
            ids: [Some(user), student_id].into_iter().flatten().collect(),
            may_share_first_id: false,
            full_name: None,
            first_name,
            last_name,
            team: table.column(&["team"]),
            groups: Vec::new(),
            lateness: None,
            submitted: None,
            shown,
            grades,
            is_of_course: true,
            import: Some(ImportForm {
                before,
                after: Vec::new(),
                maxima_row: None,
                line_end: None,
                style: if table.has_tabs { Style::Xls } else { Style::QuotedCsv },
                excuse: None,
                advice: None,
            }),
        })
    }

    fn read_row(&self, layout: &Layout, row: &Row, _: &str) -> Result<Enrolment, String> {
        let sender = row.id(layout.sender).to_owned();
        Ok(Enrolment {
            label: sender.clone(),
            sender,
            lateness: Lateness::NotStated,
            latest: None,
            is_draft: false,
        })
    }

    fn read_grade(&self, cell: &str) -> Entered {
        // A new attempt after a grade reads `Needs Grading(12.00)`.
        let earlier = cell.strip_suffix(')').and_then(|cell| cell.split_once('('));
        let nothing = ["-", "--", "needs grading", "needs marking", "in progress"];
        Entered::read(earlier.map_or(cell, |(_, grade)| grade), &nothing, &["exempt", "ex"])
    }

    /// Blackboard Ultra can give automatic zeros.
    fn arithmetic(&self) -> Arithmetic {
        Arithmetic {
            zeroes_missing_work: true,
            credits_missing_work: false,
            deducts_for_lateness: false,
            rounds: false,
            may_skip_zero: false,
            above_maximum: AboveMaximum::Kept,
        }
    }

    fn feedback_action(&self) -> Option<&'static str> {
        None
    }

    fn feedback_file(&self, _: &Recipient<'_>) -> Option<FeedbackFile> {
        None
    }

    fn keys_of_member(&self, member: &Member) -> Vec<Key> {
        let team = |group: &String| Key::new(Proof::Team, folded(group)).in_group(folded(group));
        member
            .groups
            .iter()
            .map(team)
            .chain([Key::new(Proof::Sender, folded(&member.sender))])
            .collect()
    }

    fn keys_of_upload(&self, Upload { sender, .. }: &Upload, _: &Class) -> Vec<Key> {
        let ends = sender.match_indices('_').map(|(at, _)| letters(&sender[at..]));
        let mut keys: Vec<Key> = ends.map(|end| Key::new(Proof::Likeness, end)).collect();
        keys.extend([Proof::Team, Proof::Sender].map(|proof| Key::new(proof, folded(sender))));
        keys
    }
}

/// Parses a heading like `Lab 2A [Total Pts: 15 Score] |8801`.
fn grade_column(table: &Table, at: usize) -> Option<GradeColumn> {
    static HEADING: LazyLock<Regex> = LazyLock::new(|| pattern(r"^(.*?) ?(\[[^\[]*\]|) ?\|(\d+)$"));
    static MAXIMUM: LazyLock<Regex> = LazyLock::new(|| pattern(r"\d+(?:[.,]\d+)?"));
    let (heading, [title, details, id]) = HEADING.captures(table.heading(at))?.extract();
    let is_computed = ["Total", "Weighted Total", "Overall Grade"].contains(&title);
    let shows_other =
        ["Percentage", "Letter", "Text", "Complete"].iter().any(|it| details.contains(it));
    (!is_computed).then(|| GradeColumn {
        at,
        heading: heading.to_owned(),
        title: title.to_owned(),
        key: id.to_owned(),
        points_max: MAXIMUM.find(details).and_then(|found| decimal(found.as_str())),
        shows_score: !shows_other,
    })
}
