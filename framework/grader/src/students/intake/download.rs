//! Groups the files of a *download*, which has the uploads of a class, by sender. Then groups each
//! sender's files into *attempts*, the files that were sent together.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::path::Path;

use serde::{Deserialize, Serialize};

use super::contents::Contents;
use super::item::Item;
use super::names::{folder_name, shown};
use super::refusal::Refusal;
use super::sources::Sources;
use crate::students::lms::{Class, Label, Lms};
use crate::support::text::{composed, folded};

/// Where a submission came from. Its field names are those of the JSON results.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Upload {
    #[serde(rename = "platform")]
    pub(crate) lms: Lms,
    /// The learning platform's ID of the sender, or else the name of the file.
    pub(crate) sender: String,
    /// The sender's name, as the file has it.
    pub(crate) person: String,
    /// The name and the path of the file that counts.
    pub(crate) file: String,
    pub(crate) path: String,
    /// A later attempt has a larger number.
    pub(crate) order: Option<u64>,
    /// Whether the learning platform marks it as late.
    pub(crate) is_late: bool,
    /// Whether this file was chosen over another copy of the lab in the same attempt.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) is_chosen: bool,
    /// If the instructor chose an earlier attempt: the `order` of the latest one known at that
    /// time.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) passed_over: Option<u64>,
}

impl Upload {
    /// A key that is the same for all uploads of one sender.
    pub(crate) fn key(&self) -> String {
        format!("{:?} {}", self.lms, self.sender)
    }

    /// The `order` of the sender's latest upload.
    pub(crate) fn latest_order(&self) -> Option<u64> {
        self.order.max(self.passed_over)
    }

    /// The name of its results, if no roster has a better one.
    pub(crate) fn label(&self) -> String {
        self.lms.platform().results_name(self)
    }
}

/// Everything in a download that one student or group has sent.
#[derive(Clone, Debug)]
pub(crate) struct Sent {
    pub(crate) upload: Upload,
    /// All of the sender's files, including receipts and other documents.
    pub(crate) items: Vec<Item>,
    /// The attempts that may have code, latest first.
    attempts: Vec<Attempt>,
}

/// Files that were sent together. There is at least one.
type Attempt = Vec<(Item, Label)>;

fn order_of(attempt: &Attempt) -> Option<u64> {
    attempt.iter().filter_map(|(_, label)| label.order).max()
}

/// Returns what each sender has sent, and the names of the ignored files. Without a `class`, the
/// file names are not parsed, and each item is a submission of its own.
pub(crate) fn by_sender(items: Vec<Item>, class: Option<&Class>) -> (Vec<Sent>, Vec<String>) {
    let label = |item: &Item| item.label(class?);
    let is_on_lms = items.iter().any(|item| label(item).is_some());
    let mut all = Vec::new();
    let mut passed_over = Vec::new();
    let mut senders = BTreeMap::<(Lms, String), Attempt>::new();
    for item in items {
        match label(&item) {
            Some(label) => {
                senders.entry((label.lms, label.sender.clone())).or_default().push((item, label));
            }
            None if item.is_document(is_on_lms) => passed_over.push(shown(&item.name)),
            None => all.push(Sent::from_file(item)),
        }
    }
    all.extend(senders.into_values().map(Sent::from_sender));
    (all, passed_over)
}

impl Sent {
    /// A submission that only has the name of its file or folder.
    pub(crate) fn from_file(item: Item) -> Self {
        let sender = composed(&item.name);
        let person = folder_name(&item.name);
        let label = Label { sender, person, ..Label::default() };
        Sent::new(vec![(item.clone(), label.clone())], vec![vec![(item, label)]])
    }

    fn from_sender(files: Vec<(Item, Label)>) -> Self {
        let mut attempts = BTreeMap::<&str, Attempt>::new();
        for (item, label) in &files {
            if !label.is_form && !item.is_document(true) {
                attempts.entry(&label.attempt).or_default().push((item.clone(), label.clone()));
            }
        }
        let mut attempts: Vec<Attempt> = attempts.into_values().collect();
        attempts.sort_by_key(|attempt| Reverse(order_of(attempt)));
        Sent::new(files, attempts)
    }

    fn new(files: Vec<(Item, Label)>, attempts: Vec<Attempt>) -> Self {
        let upload = upload_of(attempts.first().unwrap_or(&files));
        Sent { upload, items: files.into_iter().map(|(item, _)| item).collect(), attempts }
    }

    pub(crate) fn has_code(&self) -> bool {
        !self.attempts.is_empty()
    }

    /// Lets the attempt with the file at `path` count, even if there is a later one. If that attempt
    /// has two labs, the one in this file counts.
    pub(crate) fn choose(&mut self, path: &Path) {
        let has_file = |attempt: &&Attempt| attempt.iter().any(|(item, _)| item.path == path);
        let Some(mut chosen) = self.attempts.iter().find(has_file).cloned() else { return };
        let has_two_labs = |files: &Attempt| {
            files.len() > 1 && matches!(take_attempt(files), Err(Refusal::TwoArchives { .. }))
        };
        let latest = self.upload.latest_order();
        self.upload = upload_of(&chosen);
        if has_two_labs(&chosen) {
            chosen.sort_by_key(|(item, label)| (item.path != path, Reverse(label.order)));
            for file in chosen.split_off(1) {
                chosen.push(file);
                if has_two_labs(&chosen) {
                    chosen.pop();
                }
            }
            let order = self.upload.order;
            self.upload = Upload { order, is_chosen: true, ..upload_of(&chosen) };
        }
        self.attempts = vec![chosen];
        self.pass_over(latest);
    }

    pub(crate) fn pass_over(&mut self, latest: Option<u64>) {
        self.upload.passed_over = if self.upload.order < latest { latest } else { None };
    }

    /// A copy in which the attempt with the file `name` is chosen. `None` if no attempt has that
    /// file.
    pub(crate) fn attempt_with(&self, name: &str) -> Option<Sent> {
        let (item, _) =
            self.attempts.iter().flatten().find(|(item, _)| folded(&item.name) == folded(name))?;
        let mut chosen = self.clone();
        chosen.choose(&item.path);
        chosen.upload.file.clone_from(&item.name);
        Some(chosen)
    }

    /// Repeats the instructor's choice for the `earlier` upload. If a later download was unpacked into
    /// the folder of that upload, its files count.
    pub(crate) fn choose_after(&mut self, earlier: &Upload) {
        let Some(latest) = self.attempts.first() else { return };
        let Some((old, _)) = latest.iter().find(|(item, _)| item.name == earlier.file) else {
            return;
        };
        let newest = latest.iter().max_by_key(|(_, label)| label.order);
        let path = match newest {
            Some((new, label)) if earlier.order < label.order => new.path.clone(),
            _ if earlier.is_chosen => old.path.clone(),
            _ => return,
        };
        if self.attempts.len() == 1 {
            self.choose(&path);
        }
    }

    /// The time of the attempt that counts, if its file name has one. A later attempt without code,
    /// such as a note, does not make the student late.
    pub(crate) fn time(&self) -> Option<String> {
        let has_code = |it: &&Attempt| self.attempts.len() == 1 || !has_no_code(&take_attempt(it));
        let attempt = self.attempts.iter().find(has_code).or(self.attempts.first())?;
        Some(attempt[0].1.time?.to_string())
    }

    /// Takes the sources of the latest attempt that has any, and returns a remark that names it.
    pub(crate) fn take(&self) -> (Result<Sources, Refusal>, Option<String>) {
        let count = self.attempts.len();
        if count > 1 && self.attempts.iter().any(|attempt| order_of(attempt).is_none()) {
            return (Err(Refusal::UnknownOrder { count }), None);
        }

        let mut tries = self.attempts.iter().map(take_attempt).enumerate();
        let Some(latest) = tries.next() else { return (Err(Refusal::NoSources), None) };
        let (later_count, taken) = if has_no_code(&latest.1) {
            tries.find(|(_, taken)| !has_no_code(taken)).unwrap_or(latest)
        } else {
            latest
        };
        let files = &self.attempts[later_count];
        let files = match (files.len(), shown(&files[0].0.name)) {
            (1, name) => format!("`{name}`"),
            (file_count, name) => format!("of {file_count} files with `{name}`"),
        };
        let remark = match (count, later_count) {
            (1, _) => format!("the upload {files} counts"),
            (_, 0) => format!("the upload {files} counts: it is the latest of {count}"),
            _ => format!("the upload {files} counts: the later ones have no `raft/src`"),
        };
        (taken, (self.upload.lms != Lms::None).then_some(remark))
    }
}

fn upload_of(files: &Attempt) -> Upload {
    let (item, label) = &files[0];
    Upload {
        lms: label.lms,
        sender: label.sender.clone(),
        person: label.person.clone(),
        file: item.name.clone(),
        path: item.path.to_string_lossy().into_owned(),
        order: order_of(files),
        is_late: label.is_late,
        is_chosen: false,
        passed_over: None,
    }
}

fn take_attempt(attempt: &Attempt) -> Result<Sources, Refusal> {
    let mut contents = Contents::default();
    match attempt.as_slice() {
        [(item, label)] if !label.own_name.ends_with(".rs") => item.unfold(&mut contents)?,
        files => {
            for (item, label) in files {
                let name = if label.own_name.is_empty() { &item.name } else { &label.own_name };
                item.add_as(name, &mut contents)?;
            }
        }
    }
    super::search::sources(contents)
}

fn has_no_code(taken: &Result<Sources, Refusal>) -> bool {
    matches!(taken, Err(Refusal::NoSources))
}
