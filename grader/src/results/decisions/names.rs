//! The words by which a row of decisions can name a student.

use std::collections::{BTreeMap, BTreeSet};

use crate::students::roster::{Cell, plain_id};
use crate::students::student::Student;
use crate::support::text::{folded, letters};

/// A column of the roster has IDs if its heading ends like this.
const ID_ENDINGS: [&str; 7] =
    ["id", "number", "mail", "address", "login", "username", "identifier"];

/// For each word, the names of the results that it fits.
#[derive(Default)]
pub(crate) struct Names(BTreeMap<String, BTreeSet<String>>);

impl Names {
    pub(crate) fn add(&mut self, name: &str, student: Option<&Student>, cells: &[Cell]) {
        let is_id = |cell: &&Cell| ID_ENDINGS.iter().any(|it| letters(&cell.column).ends_with(it));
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

    /// `None` unless the word fits exactly one student. The name of results outranks all other words.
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

/// `Quill, Ada` and `ada quill` have the same key, and so have `#007` and `7`.
fn key(word: &str) -> String {
    let plain = plain_id(word).replace(',', " ");
    let mut words: Vec<&str> = plain.split_whitespace().collect();
    words.sort_unstable();
    words.join(" ")
}
