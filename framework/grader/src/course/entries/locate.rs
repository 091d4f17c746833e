//! Decides whether a path is a class or one student. A student must get the same identity when
//! graded alone as with the class, so the files next to a single submission are listed too.

use std::io;
use std::path::{Path, PathBuf};

use super::known::Known;
use crate::students::intake::Item;
use crate::students::roster::Roster;

pub(super) struct Located {
    pub(super) items: Vec<Item>,
    /// The files among which a roster may be.
    pub(super) around: Vec<Item>,
    /// The item to grade, if the path is not a class.
    pub(super) named: Option<PathBuf>,
}

pub(super) fn locate(path: &Path, known: &Known, reads_names: bool) -> io::Result<Located> {
    let item = Item::at(path.canonicalize()?);
    let listed = |folder: &Path| Item::all_in(folder).unwrap_or_default();
    let in_class = |student: &Path| {
        let items = student.parent().map(listed).unwrap_or_default();
        // Any other table next to a single submission may be there by chance.
        let around = items.iter().filter(|item| Roster::is_named(item)).cloned().collect();
        Located { around, items, named: Some(student.to_owned()) }
    };
    // The path may also be that of the archive in a student's folder.
    let students = || item.path.ancestors().take(2).filter(|it| it.parent().is_some());
    let is_upload = |path: &&Path| reads_names && Item::at(path.to_path_buf()).is_of_lms();
    if let Some(student) = students().filter(is_upload).last() {
        return Ok(in_class(student));
    }
    let inner = if item.path.is_dir() { Item::all_in(&item.path)? } else { Vec::new() };
    let is_one = !item.path.is_dir() || inner.iter().any(is_raft);
    let count = |items: &[Item]| known.count_among(items.iter().map(|item| item.name.as_str()));
    let download = if reads_names { item.as_download() } else { None };
    let own_count = count(download.as_deref().unwrap_or(&inner));
    for student in students() {
        // A student's folder can look like a class, and a student can send what looks like a download.
        let located = in_class(student);
        let known_count = count(&located.items);
        let has_the_class = own_count < known_count && known.graded.len() <= 2 * known_count;
        let roster = Roster::among(&located.around).ok().flatten();
        let name = Item::at(student.to_owned()).name;
        let is_listed = roster.is_some_and(|roster| roster.names(&name));
        let is_upload_itself = download.is_some() && located.items.iter().any(Item::is_of_lms);
        if (has_the_class && !is_upload_itself && is_plausible(student, &item, is_one)) || is_listed
        {
            return Ok(located);
        }
    }
    Ok(match download {
        Some(items) => Located { around: [inner, items.clone()].concat(), items, named: None },
        None if is_one => Located { items: vec![item.clone()], ..in_class(&item.path) },
        None => Located { around: inner.clone(), items: inner, named: None },
    })
}

/// Whether `item` can be the whole submission in the folder `student`. Otherwise that folder may
/// just collect several late submissions.
fn is_plausible(student: &Path, item: &Item, is_one: bool) -> bool {
    let has_only_it = || {
        let items = Item::all_in(student).unwrap_or_default();
        items.iter().all(|other| other.path == item.path || other.is_document(true))
    };
    student == item.path || (is_one && has_only_it())
}

fn is_raft(item: &Item) -> bool {
    let has_sources = |items: Vec<Item>| items.iter().any(|it| it.name.eq_ignore_ascii_case("src"));
    item.name.eq_ignore_ascii_case("raft") && Item::all_in(&item.path).is_ok_and(has_sources)
}
