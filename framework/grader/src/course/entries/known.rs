//! The students who already have results, and which uploads of a download are theirs.

use std::collections::BTreeSet;
use std::path::Path;

use crate::results::Report;
use crate::students::identity::{Identity, Key, Match, Proof, identify};
use crate::students::intake::{FreeNames, Sent, Upload, folder_name, former_folder_name, stem};
use crate::students::lms::Lms;
use crate::support::text::{composed, letters};

/// Generic file names. Even with a short number after it, such a name does not identify a student.
const COMMON_NAMES: [&str; 8] =
    ["lab", "raft", "raftlab", "submission", "handin", "solution", "src", "code"];

/// The reports in a folder of results, without their runs.
pub(super) struct Known {
    pub(super) graded: Vec<Report>,
    /// The reports that only say that a student has sent nothing.
    pub(super) absent: Vec<Report>,
}

impl Known {
    pub(super) fn new(reports: &[Report]) -> Self {
        let lines = reports.iter().map(Report::without_runs);
        let (absent, graded) = lines.partition(|report| report.status.is_absent());
        Known { graded, absent }
    }

    /// The upload behind the report at index `at`. Earlier releases stored only a name, so for
    /// their reports the upload is made up from that name.
    pub(super) fn upload(&self, at: usize) -> Upload {
        let report = &self.graded[at];
        let name = || report.submission.clone();
        let from_name =
            || Upload { sender: name(), person: name(), file: name(), ..Upload::default() };
        report.upload().cloned().unwrap_or_else(from_name)
    }

    /// How many of these files have results.
    pub(super) fn count_among<'a>(&self, files: impl Iterator<Item = &'a str>) -> usize {
        let known: BTreeSet<String> =
            (0..self.graded.len()).map(|at| folder_name(&self.upload(at).file)).collect();
        files.filter(|file| known.contains(&folder_name(file))).count()
    }

    /// For each graded report, the index of its upload in `sent`, if it is there.
    pub(super) fn uploads_in(&self, sent: &[Sent]) -> Vec<Option<usize>> {
        let lines: Vec<Identity> = self.graded.iter().map(line_identity).collect();
        // Releases that stored only a name appended a number if two files had the same name.
        let mut former_names = FreeNames::except([]);
        let upload_identity = |Sent { upload, items, .. }: &Sent| {
            let mut keys = vec![
                Key::new(Proof::Name, place(upload)),
                Key::new(Proof::Sender, upload.key()),
                Key::new(Proof::Results, former_names.take(&former_folder_name(&upload.file))),
            ];
            keys.extend(items.iter().map(|it| Key::new(Proof::File, it.path.to_string_lossy())));
            keys.into_iter().collect()
        };
        let uploads: Vec<Identity> = sent.iter().map(upload_identity).collect();
        identify(&lines, &uploads).iter().map(Match::sure).collect()
    }
}

fn line_identity(report: &Report) -> Identity {
    let Some(upload) = report.upload() else {
        return [Key::new(Proof::Results, &report.submission)].into_iter().collect();
    };
    let is_gone = !Path::new(&upload.path).exists();
    // The members of a group have one upload.
    let mut keys = vec![Key::new(Proof::File, &upload.path).in_group(&upload.path)];
    if !has_common_name(upload) {
        keys.push(Key::new(Proof::Sender, upload.key()).in_group(upload.key()));
    } else if is_gone {
        keys.push(Key::new(Proof::Sender, upload.key()).in_group(&upload.path));
    }
    if is_gone {
        // The file may have been replaced by one with another extension: `ann.tar.gz` for
        // `ann.zip`.
        keys.push(Key::new(Proof::Name, place(upload)).in_group(&upload.path));
    }
    keys.into_iter().collect()
}

/// The upload's path without its extension. Empty for the files of a learning platform.
fn place(upload: &Upload) -> String {
    if upload.lms == Lms::None { composed(stem(&upload.path)) } else { String::new() }
}

fn has_common_name(upload: &Upload) -> bool {
    let name = letters(&upload.person);
    let (word, number) =
        name.split_at(name.find(|it: char| it.is_ascii_digit()).unwrap_or(name.len()));
    upload.lms == Lms::None && number.len() <= 2 && COMMON_NAMES.contains(&word)
}
