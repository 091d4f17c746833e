//! Gradescope: an export of the submissions of an assignment, and its scores.

use super::{
    Arithmetic, Class, Enrolment, Entered, FeedbackFile, GradeColumn, ImportForm, Label, Lateness,
    LatestUpload, Layout, LearningPlatform, Lms, Recipient, Style,
};
use crate::students::identity::{Key, Proof};
use crate::students::intake::{Upload, folder_name, shown};
use crate::students::roster::{Member, Row, Table};
use crate::support::text::decimal;

pub(super) struct Gradescope;

impl LearningPlatform for Gradescope {
    fn name(&self) -> &'static str {
        "Gradescope"
    }

    /// Parses a folder name like `submission_300000001`. A later upload has a larger number.
    fn read_name(&self, name: &str, is_folder: bool, _: &Class) -> Option<Label> {
        let number = name.strip_prefix("submission_")?;
        let order = number.parse().ok()?;
        is_folder.then(|| Label {
            lms: Lms::Gradescope,
            sender: number.to_owned(),
            person: String::new(),
            attempt: String::new(),
            order: Some(order),
            time: None,
            own_name: String::new(),
            is_late: false,
            is_form: false,
        })
    }

    fn results_name(&self, upload: &Upload) -> String {
        folder_name(&upload.file)
    }

    fn has_lasting_senders(&self) -> bool {
        false
    }

    fn advice_for_nameless(&self, _: &Upload) -> Option<&'static str> {
        Some("Gradescope's folders name no student; name its current export with --roster")
    }

    fn layout(&self, table: &Table) -> Option<Layout> {
        let sender = table.column(&["submissionid"])?;
        let at = table.column(&["totalscore"])?;
        let maximum = table.column(&["maxpoints"]);
        Some(Layout {
            file: table.column(&["file"]),
            sender: Some(sender),
            ids: table.columns(&["email", "sid"]),
            may_share_first_id: false,
            full_name: table.column(&["name"]),
            first_name: table.column(&["firstname"]),
            last_name: table.column(&["lastname"]),
            team: table.column(&["team"]),
            groups: Vec::new(),
            lateness: table.column(&["latenesshms"]),
            submitted: None,
            shown: table.describing_columns(),
            grades: vec![GradeColumn {
                at,
                heading: table.heading(at).to_owned(),
                title: table.heading(at).to_owned(),
                key: "total score".to_owned(),
                points_max: maximum.and_then(|at| table.cells(at).find_map(decimal)),
                shows_score: true,
            }],
            is_of_course: false,
            // Gradescope imports no scores. The file is for the gradebook of the course.
            import: Some(ImportForm {
                before: table.columns(&["name", "firstname", "lastname", "sid", "email"]),
                after: Vec::new(),
                maxima_row: None,
                line_end: None,
                style: Style::Csv,
                excuse: None,
                advice: None,
            }),
        })
    }

    fn read_row(&self, layout: &Layout, row: &Row, name: &str) -> Result<Enrolment, String> {
        let lateness = match row.cell(layout.lateness) {
            "" => Lateness::NotStated,
            time => lateness_in(time)
                .ok_or_else(|| format!("`{}` is not a time like 26:00:00", shown(time)))?,
        };
        Ok(Enrolment {
            sender: row.id(layout.sender).to_owned(),
            label: name.to_owned(),
            lateness,
            latest: row.id(layout.sender).parse().ok().map(LatestUpload::Order),
            is_draft: false,
        })
    }

    /// No import reaches these cells, so there is nothing to protect.
    fn read_grade(&self, _: &str) -> Entered {
        Entered::Nothing
    }

    fn arithmetic(&self) -> Arithmetic {
        Arithmetic::NONE
    }

    fn feedback_action(&self) -> Option<&'static str> {
        None
    }

    fn feedback_file(&self, _: &Recipient<'_>) -> Option<FeedbackFile> {
        None
    }

    /// The members of a group have the same submission.
    fn keys_of_member(&self, member: &Member) -> Vec<Key> {
        vec![Key::new(Proof::Sender, &member.sender).in_group(&member.sender)]
    }

    fn keys_of_upload(&self, upload: &Upload, _: &Class) -> Vec<Key> {
        vec![Key::new(Proof::Sender, &upload.sender)]
    }
}

/// Parses a duration like `26:00:00`.
fn lateness_in(time: &str) -> Option<Lateness> {
    let numbers: Vec<f64> = time.split(':').map(decimal).collect::<Option<_>>()?;
    let [hours, minutes, seconds] = numbers[..] else { return None };
    Some(Lateness::from_seconds((hours * 60.0 + minutes) * 60.0 + seconds))
}
