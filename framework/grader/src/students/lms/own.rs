//! A course without a learning platform: files with any names, and the instructor's own table.

use super::{
    Arithmetic, Class, Enrolment, Entered, FeedbackFile, Label, Lateness, Layout, LearningPlatform,
    Recipient,
};
use crate::students::identity::Key;
use crate::students::intake::{Upload, folder_name};
use crate::students::roster::{Member, Row, Table};
use crate::support::text::letters;

pub(super) struct Own;

const IDS: [&str; 8] = ["studentid", "id", "sid", "email", "username", "login", "name", "student"];
/// Without a usual heading for IDs, one with such an end will do: `Matrikelnummer`, `NetID`.
const ID_ENDINGS: [&str; 6] = ["id", "number", "nummer", "nr", "mail", "name"];

impl LearningPlatform for Own {
    fn name(&self) -> &'static str {
        "no learning platform"
    }

    fn read_name(&self, _: &str, _: bool, _: &Class) -> Option<Label> {
        None
    }

    fn results_name(&self, upload: &Upload) -> String {
        folder_name(&upload.file)
    }

    fn has_lasting_senders(&self) -> bool {
        false
    }

    fn advice_for_nameless(&self, _: &Upload) -> Option<&'static str> {
        None
    }

    fn layout(&self, table: &Table) -> Option<Layout> {
        let file = table.column(&["file", "filename"]).unwrap_or(0);
        let mut ids = table.columns(&IDS);
        ids.retain(|at| *at != file);
        if ids.is_empty() {
            let is_id = |at| ID_ENDINGS.iter().any(|it| letters(table.heading(at)).ends_with(it));
            ids.extend(table.places().filter(|at| *at != file && is_id(*at)));
        }
        let is_shown = |at: &usize| {
            let is_used =
                !table.heading(*at).is_empty() || table.cells(*at).any(|it| !it.is_empty());
            is_used && (*at > 0 || file > 0)
        };
        Some(Layout {
            file: Some(file),
            sender: None,
            ids,
            may_share_first_id: false,
            full_name: table.column(&["student", "fullname", "name"]),
            first_name: table.column(&["firstname"]),
            last_name: table.column(&["lastname"]),
            team: None,
            groups: Vec::new(),
            lateness: None,
            submitted: None,
            shown: table.places().filter(is_shown).collect(),
            grades: Vec::new(),
            is_of_course: false,
            import: None,
        })
    }

    fn read_row(&self, layout: &Layout, row: &Row, _: &str) -> Result<Enrolment, String> {
        let label = row.cell(layout.file).to_owned();
        Ok(Enrolment {
            sender: String::new(),
            label,
            lateness: Lateness::NotStated,
            latest: None,
            is_draft: false,
        })
    }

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

    /// No keys: only the `file` column matches a row, and `matching` handles that for every roster.
    fn keys_of_member(&self, _: &Member) -> Vec<Key> {
        Vec::new()
    }

    fn keys_of_upload(&self, _: &Upload, _: &Class) -> Vec<Key> {
        Vec::new()
    }
}
