//! The reasons to refuse a submission.

use std::io::{self, ErrorKind};

use super::names::shown;
use crate::lab::student_crates::folders;

/// A reason to refuse a submission. Its text also tells the student or the instructor what to do.
#[derive(Debug, thiserror::Error)]
pub(crate) enum Refusal {
    #[error("`{}` is a link; hand in the file or folder itself", shown(.0))]
    Link(String),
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
    #[error("`{}` has more than {limit_bytes} bytes, the limit for a source", shown(.path))]
    TooLarge { path: String, limit_bytes: u64 },
    #[error("`{}` has more than {limit_bytes} bytes, the limit for an inner archive", shown(.path))]
    TooLargeArchive { path: String, limit_bytes: u64 },
    #[error("it has more than {limit} levels of archives inside; pack the lab only once")]
    TooNested { limit: usize },
    #[error("it has more than {limit} archives inside; pack the lab into one")]
    TooManyArchives { limit: usize },
    #[error("it is compressed more than {limit} times; pack the lab only once")]
    CompressedTooOften { limit: usize },
    #[error("its names have more than {limit_bytes} bytes together; hand in only {}", folders())]
    TooLongNames { limit_bytes: usize },
    #[error("its sources have more than {limit_bytes} bytes together")]
    TooLargeTogether { limit_bytes: u64 },
    #[error("it has more than {limit} source files")]
    TooManySources { limit: usize },
    #[error("it has more than {limit} files and folders; hand in only {}", folders())]
    TooManyEntries { limit: usize },
    #[error("its folders are more than {limit} deep; hand in only {}", folders())]
    TooDeep { limit: usize },
    #[error("`{}` is not UTF-8 text; save it as UTF-8", shown(.0))]
    NotText(String),
    #[error(
        "the lab is in it twice, in `{}` and in `{}`; hand in only the one that counts",
        shown(.first),
        shown(.second)
    )]
    TwoCopies { first: String, second: String },
    #[error(
        "there are several archives in it, `{}` and `{}`, and each has a copy of the lab; hand in \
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
    #[error("`{}` is locked with a password; pack it again without one", shown(.0))]
    Locked(String),
    #[error(
        "it is {format}, which the grader does not read; pack the lab as an ordinary .zip, or \
         convert the archive: `bsdtar -cf NEW.tar @OLD`"
    )]
    Foreign { format: &'static str },
    #[error("it cannot be read: it is neither a folder nor a .zip, .tar or .tar.gz archive")]
    UnknownKind,
    #[error("it is an empty file; upload it again")]
    Empty,
    #[error("it unpacks to more than {limit_bytes} bytes; hand in only {}", folders())]
    Bomb { limit_bytes: u64 },
    #[error("it describes a file with more than {limit_bytes} bytes")]
    LongHeader { limit_bytes: u64 },
    #[error("it cannot be read: {0}; if the upload broke off, upload it again")]
    Damaged(io::Error),
    #[error("the dates of its {count} uploads cannot be read; grade the one that counts alone")]
    UnknownOrder { count: usize },
    /// An I/O error that is not the submission's fault.
    #[error("the machine cannot read it: {0}")]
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
                | Refusal::Empty
                | Refusal::Locked(_)
                | Refusal::Damaged(_)
        )
    }

    /// Whether the submission is not to blame: the machine could not read it, or the grader cannot
    /// order its attempts.
    pub(crate) fn is_fault_of_machine(&self) -> bool {
        matches!(self, Refusal::Unreadable(_) | Refusal::UnknownOrder { .. })
    }
}
