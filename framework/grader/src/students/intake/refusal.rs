//! The reasons to refuse a submission.

use std::io::{self, ErrorKind};

use super::names::shown;
use crate::lab::student_crates::folders;

/// A reason to refuse a submission. Its text also tells the student or the instructor what to do.
#[derive(Debug, thiserror::Error)]
pub(crate) enum Refusal {
    #[error("`{}` is a link; hand in the file or folder itself", shown(.0))]
    Link(String),
    #[error(
        "the upload `{}` is a link, and the grader follows none; put a copy in its place",
        shown(.0)
    )]
    LinkedUpload(String),
    #[error(
        "`{}` is packed as a hard link to another file; pack only one copy of the lab",
        shown(.0)
    )]
    HardLink(String),
    #[error("`{}` is neither a file nor a folder", shown(.0))]
    Special(String),
    #[error(
        "the name `{}` leads out of the submission; pack the lab's folder by its own name, without \
         `/` or `..` in front",
        shown(.0)
    )]
    Escapes(String),
    #[error(
        "`{}` is in it twice, and the two differ; pack the lab again, into a new archive",
        shown(.0)
    )]
    Twice(String),
    #[error(
        "the name `{}` cannot be written: it is too long, or has control characters; the limit is \
         {part_bytes} bytes for a file or folder, and {bytes} for the path",
        shown(.path)
    )]
    Unwritable { path: String, part_bytes: usize, bytes: usize },
    #[error("`{}` is in it both as a file and as a folder", shown(.0))]
    FileAndFolder(String),
    #[error(
        "`{}` has more than {limit_bytes} bytes, the limit for a source; split it, or leave it out",
        shown(.path)
    )]
    TooLarge { path: String, limit_bytes: u64 },
    #[error(
        "`{}` has more than {limit_bytes} bytes, the limit for an archive; pack the lab again \
         without its folder `target`",
        shown(.path)
    )]
    TooLargeArchive { path: String, limit_bytes: u64 },
    #[error("it has more than {limit} levels of archives inside; pack the lab only once")]
    TooNested { limit: usize },
    #[error("it has more than {limit} archives inside; pack the lab into one")]
    TooManyArchives { limit: usize },
    #[error("it is compressed more than {limit} times; pack the lab only once")]
    CompressedTooOften { limit: usize },
    #[error("its names have more than {limit_bytes} bytes together; hand in only {}", folders())]
    TooLongNames { limit_bytes: usize },
    #[error("its sources have more than {limit_bytes} bytes together; hand in only {}", folders())]
    TooLargeTogether { limit_bytes: u64 },
    #[error("it has more than {limit} source files; hand in only {}", folders())]
    TooManySources { limit: usize },
    #[error("it has more than {limit} files and folders; hand in only {}", folders())]
    TooManyEntries { limit: usize },
    #[error("its folders are more than {limit} deep; hand in only {}", folders())]
    TooDeep { limit: usize },
    #[error("`{}` is not UTF-8 text; save it as UTF-8", shown(.0))]
    NotText(String),
    #[error(
        "the lab is in it twice, in `{}` and in `{}`, and the two differ; hand in only the one that counts",
        shown(.first),
        shown(.second)
    )]
    TwoCopies { first: String, second: String },
    #[error(
        "there are several archives in it, `{}` and `{}`, and each has another copy of the lab; hand in \
         only the one that counts",
        shown(.first),
        shown(.second)
    )]
    TwoArchives { first: String, second: String },
    #[error(
        "there is no file `raft/src/*.rs` in it, and no `kvsrv/src/*.rs`; hand in those that you have of {}",
        folders()
    )]
    NoSources,
    #[error(
        "the grader finds no `{krate}/src` in it, and cannot tell whether `{}` has that code; pack \
         the lab's folders under their own names into one ordinary .zip",
        shown(.file)
    )]
    Unread { file: String, krate: &'static str },
    #[error("`{}` is locked with a password; pack it again without one", shown(.0))]
    Locked(String),
    #[error(
        "it is {format}, which the grader does not read; pack the lab as an ordinary .zip, or \
         convert the archive: `bsdtar -cf FILE.tar @FILE`"
    )]
    Foreign { format: &'static str },
    #[error(
        "it cannot be read: it is neither a folder nor a .zip, .tar or .tar.gz archive; pack the \
         lab as an ordinary .zip"
    )]
    UnknownKind,
    #[error("it is an empty file; upload it again")]
    Empty,
    #[error("it unpacks to more than {limit_bytes} bytes; hand in only {}", folders())]
    Bomb { limit_bytes: u64 },
    #[error(
        "it describes a file with more than {limit_bytes} bytes; pack the lab as an ordinary .zip"
    )]
    LongHeader { limit_bytes: u64 },
    #[error("it cannot be read: {0}; if the upload broke off, upload it again")]
    Damaged(io::Error),
    #[error("the dates of its {count} uploads cannot be read; grade the one that counts alone")]
    UnknownOrder { count: usize },
    /// An I/O error that is not the submission's fault.
    #[error("the machine cannot read it: {0}; fix that, and grade it again")]
    Unreadable(io::Error),
}

impl From<io::Error> for Refusal {
    /// Errors of the system are the machine's fault, with two exceptions: a damaged archive or
    /// folder can ask for a name that is too long, or for an impossible position in a file.
    fn from(error: io::Error) -> Self {
        let is_wrong = matches!(error.kind(), ErrorKind::InvalidFilename | ErrorKind::InvalidInput);
        match error.raw_os_error() {
            Some(_) if !is_wrong => Refusal::Unreadable(error),
            _ => Refusal::Damaged(error),
        }
    }
}

impl Refusal {
    /// Whether the grader could not look into an archive, so that its content is unknown.
    pub(super) fn hides_the_content(&self) -> bool {
        matches!(
            self,
            Refusal::Foreign { .. }
                | Refusal::UnknownKind
                | Refusal::Unread { .. }
                | Refusal::Empty
                | Refusal::Locked(_)
                | Refusal::Damaged(_)
        )
    }

    /// Whether the submission has no grade yet, because it may hold correct code. Otherwise it gets
    /// 0 points: it has no code, or something that the lab forbids.
    pub(crate) fn leaves_grade_open(&self) -> bool {
        !matches!(
            self,
            Refusal::NoSources
                | Refusal::NotText(_)
                | Refusal::Link(_)
                | Refusal::Special(_)
                | Refusal::Escapes(_)
                | Refusal::Unwritable { .. }
                | Refusal::FileAndFolder(_)
        )
    }
}
