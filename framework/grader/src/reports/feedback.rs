//! Writes the archive that returns all reports to the learning platform in one upload.

use std::collections::BTreeMap;
use std::path::Path;
use std::{fs, io};

use zip::CompressionMethod;

use super::closing::Closing;
use super::{counted, student};
use crate::error::GradeError;
use crate::results::ledger::{Cache, Key, Transaction};
use crate::results::{Decision, PICTURES, Report};
use crate::students::intake::Upload;
use crate::students::lms::{FeedbackFile, Lms, Recipient};
use crate::students::roster::{Member, Roster};
use crate::support::digest::{checksums, digest};
use crate::support::pack::{self, File};
use crate::support::print::some_of;

const ARCHIVE: &str = "feedback.zip";

/// Stages `feedback.zip`, if the learning platform takes one.
pub(crate) fn write(
    ledger: &mut Transaction,
    roster: Option<&Roster>,
    reports: &[Report],
    closing: &mut Closing,
) -> Result<(), GradeError> {
    ledger.remove(ARCHIVE)?;
    let mut platforms = reports.iter().filter_map(Report::upload).map(|upload| upload.lms);
    let Some((lms, action)) =
        platforms.find_map(|lms| Some((lms, lms.platform().feedback_action()?)))
    else {
        return Ok(());
    };
    let path = ledger.folder().join(ARCHIVE);
    let (addressed, left_out) = address(lms, roster, reports);
    let platform = lms.platform().name();
    if !addressed.is_empty() {
        let files: io::Result<Vec<File>> = addressed.iter().map(|it| it.pack(ledger)).collect();
        let bytes = files.and_then(|files| pack::zip(&files, CompressionMethod::Stored));
        ledger.write(ARCHIVE, &bytes.map_err(GradeError::not_written(&path))?)?;
        let count = counted(addressed.len(), "report");
        let path = path.display();
        let changed = with_new_report(ledger, addressed.iter().map(|it| &it.report.submission));
        if !ledger.folder().join(ARCHIVE).exists() {
            closing.lines.push(format!("upload  {path}: {count}, with \"{action}\" in {platform}"));
        } else if ledger.changes(ARCHIVE) && !changed.is_empty() {
            let names = some_of(&changed);
            closing
                .lines
                .push(format!("upload  {path} again, or send {names} the new report.html"));
        }
    }
    let with_comment =
        addressed.iter().filter(|it| it.file.is_shared && !it.report.decision.comment.is_empty());
    let with_comment: Vec<_> = with_comment.map(|it| &it.report.submission).collect();
    for (names, what) in [
        (left_out, format!("{ARCHIVE} has no report for")),
        (with_comment, format!("partners can read {ARCHIVE}, so it lacks your comment to")),
    ] {
        let names = with_new_report(ledger, names.into_iter());
        let folder = match names.as_slice() {
            [] => continue,
            [only] => only,
            _ => "NAME",
        };
        let file = closing.commands.file(&format!("{folder}/report.html"));
        closing.todo(format!("{what} {}", some_of(&names)), format!("send {file} yourself"));
    }
    Ok(())
}

fn with_new_report<'a>(
    ledger: &Transaction,
    names: impl Iterator<Item = &'a String>,
) -> Vec<&'a String> {
    names.filter(|name| ledger.changes(&format!("{name}/report.html"))).collect()
}

struct Feedback<'a> {
    report: &'a Report,
    upload: &'a Upload,
    file: FeedbackFile,
}

/// Finds for each report the file name under which the learning platform delivers it to its
/// student. Also returns the students who have submitted something, but have no safe file name.
fn address<'a>(
    lms: Lms,
    roster: Option<&Roster>,
    reports: &'a [Report],
) -> (Vec<Feedback<'a>>, Vec<&'a String>) {
    let members =
        || roster.into_iter().filter(|roster| roster.lms == lms).flat_map(|roster| &roster.members);
    let by_id: BTreeMap<&String, &Member> =
        members().filter_map(|it| Some((it.id.as_ref()?, it))).collect();
    let by_sender: BTreeMap<&String, &Member> = members().map(|it| (&it.sender, it)).collect();
    let mut by_name = BTreeMap::<String, Vec<Feedback<'_>>>::new();
    let mut left_out = Vec::new();
    for report in reports.iter().filter(|it| !it.status.is_absent() && !it.decision.is_dropped) {
        let student = report.id().and_then(|id| by_id.get(id)).copied();
        // The student's ID comes from another roster, so the student may not be the upload's
        // sender.
        let is_unknown = student.is_none() && report.id().is_some();
        let upload = report.upload().filter(|upload| upload.lms == lms && !is_unknown);
        let feedback = upload.and_then(|upload| {
            let recipient =
                Recipient { upload, student, sender: by_sender.get(&upload.sender).copied() };
            Some(Feedback { report, upload, file: lms.platform().feedback_file(&recipient)? })
        });
        match feedback {
            Some(feedback) => by_name.entry(feedback.file.stem.clone()).or_default().push(feedback),
            None => left_out.push(report),
        }
    }
    let (unique, clashing): (Vec<_>, Vec<_>) = by_name.into_values().partition(|it| it.len() == 1);
    left_out.extend(clashing.iter().flatten().map(|it| it.report));
    let addressed = unique.into_iter().flatten().collect();
    (addressed, left_out.iter().map(|it| &it.submission).collect())
}

impl Feedback<'_> {
    /// Packs the report and its pictures into one file.
    fn pack(&self, ledger: &Transaction) -> io::Result<File> {
        let mut report = self.report.clone();
        if self.file.is_shared {
            // Partners may read it, so it has only the results of the tests.
            report.submission.clone_from(&self.upload.person);
            report.student = None;
            report.late = None;
            report.doubt = None;
            report.decision = Decision::default();
            // Every report says so, or the sentence itself would tell a partner about a decision.
            "These are the points of the tests alone. Your grade in the gradebook also includes \
             any late penalty, any decision of your instructor, and any scaling."
                .clone_into(&mut report.gradebook_remark);
        }
        let mut files = pictures_of_causes(&report, &ledger.path(&self.report.submission));
        report.retain_pictures(|path| files.iter().any(|(packed, _)| packed == path));
        files.push(("report.html".to_owned(), student::page(&report).into_bytes()));

        // The platform may show the file under the upload's name, so its format must match that
        // name.
        let name = if self.file.takes_name_of_upload {
            self.upload.file.to_lowercase()
        } else {
            ARCHIVE.to_owned()
        };
        let compress = |ending, how: Compression| {
            compressed(&files, ending, how, ledger.cache()).map(|content| (ending, content))
        };
        let (ending, content) = match name.rsplit('.').next() {
            Some("zip") => compress("zip", |it| pack::zip(it, CompressionMethod::Deflated))?,
            Some("gz" | "tgz") => compress("tar.gz", |it| pack::gzip(&pack::tar(it)?))?,
            Some("tar") => ("tar", pack::tar(&files)?),
            _ => {
                report.retain_pictures(|_| false);
                ("txt", student::markdown(&report).into_bytes())
            }
        };
        Ok((format!("{}.{ending}", self.file.stem), content))
    }
}

type Compression = fn(&[File]) -> io::Result<Vec<u8>>;

/// Compresses `files`, unless an earlier command has compressed the same ones for this `ending`.
fn compressed(
    files: &[File],
    ending: &'static str,
    compress: Compression,
    cache: &Cache,
) -> io::Result<Vec<u8>> {
    let sums: Vec<_> = files.iter().map(|(path, content)| (path, checksums(content))).collect();
    let inputs = digest(sums.iter().map(|(path, sums)| (path.as_str(), sums.as_slice())));
    let key = Key { kind: ending, inputs: inputs.as_bytes() };
    if let Some(bytes) = cache.find_bytes(&key) {
        return Ok(bytes);
    }
    compress(files).inspect(|bytes| cache.add_bytes(&key, bytes.clone()))
}

/// The picture of each cause's example. A picture for every failed test would make the archive of a
/// class too large.
fn pictures_of_causes(report: &Report, folder: &Path) -> Vec<File> {
    let mut files = BTreeMap::new();
    for cause in &report.findings().causes {
        if let Some(path) = &cause.example.picture
            && Path::new(path).parent() == Some(Path::new(PICTURES))
            && let Ok(content) = fs::read(folder.join(path))
        {
            files.insert(path.clone(), content);
        }
    }
    files.into_iter().collect()
}
