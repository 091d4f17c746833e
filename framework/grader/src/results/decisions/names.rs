//! Finds the student that a row of `decisions.csv` refers to by an ID, a name or a file name.

use std::collections::{BTreeMap, BTreeSet};

use crate::students::roster::{Cell, plain_id};
use crate::students::student::Student;
use crate::support::text::{folded, letters};

/// A column of the roster has IDs if its heading ends like this.
const ID_ENDINGS: [&str; 7] =
    ["id", "number", "mail", "address", "login", "username", "identifier"];

/// Maps each ID, name and file name to the results folders of the students who have it.
#[derive(Default)]
pub(crate) struct Names(BTreeMap<String, BTreeSet<String>>);

impl Names {
    pub(crate) fn add(&mut self, name: &str, student: Option<&Student>, cells: &[Cell]) {
        let is_id = |cell: &&Cell| {
            let heading = letters(&cell.column);
            ID_ENDINGS.iter().any(|it| heading.ends_with(it))
        };
        let ids = cells.iter().filter(is_id).map(|cell| &cell.value);
        let own = student.into_iter().flat_map(|student| {
            student
                .id
                .iter()
                .chain(&student.name)
                .chain(student.upload.as_ref().map(|upload| &upload.file))
        });
        for word in ids.chain(own).map(String::as_str).chain([name]).filter(|it| !it.is_empty()) {
            self.0.entry(key(word)).or_default().insert(name.to_owned());
        }
    }

    /// The results folder of the one student that `word` refers to. If several students match, only
    /// the name of a results folder can decide between them.
    pub(super) fn find(&self, word: &str) -> Option<&String> {
        let fitting = self.0.get(&key(word))?;
        if fitting.len() == 1 {
            fitting.first()
        } else {
            fitting.iter().find(|it| folded(it) == folded(word))
        }
    }

    pub(super) fn has(&self, word: &str) -> bool {
        self.0.contains_key(&key(word))
    }
}

/// Normalises a name or an ID: `Quill, Ada` and `ada quill` get the same key, as do `#007` and `7`.
fn key(word: &str) -> String {
    let plain = plain_id(word).replace(',', " ");
    let mut words: Vec<&str> = plain.split_whitespace().collect();
    words.sort_unstable();
    words.join(" ")
}
