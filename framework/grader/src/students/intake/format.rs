//! Recognises archives by their first bytes, because their names are often wrong.

use std::io::{self, Read};

use infer::{Matcher, archive};

/// The endings of files that come with submissions, or with their download.
pub(super) const DOCUMENTS: [&str; 8] = ["pdf", "html", "htm", "yml", "yaml", "csv", "xls", "xlsx"];
/// The endings of files that students attach to their code on a learning platform. Without a
/// platform, such a file may be all that a student has sent, so it counts as a submission.
pub(super) const ATTACHMENTS: [&str; 10] =
    ["txt", "md", "rtf", "doc", "docx", "odt", "png", "jpg", "jpeg", "toml"];
/// The endings of documents that are zip archives.
pub(super) const OFFICE_FILES: [&str; 3] = ["xlsx", "docx", "odt"];

/// The number of bytes that `Format::detect` needs: the size of a tar header.
pub(super) const START_BYTES: u64 = 512;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Format {
    Zip,
    Tar,
    /// Probably with a tar archive in it.
    Gzip,
    /// An archive that the grader does not read.
    Foreign(&'static str),
}

impl Format {
    /// `None` if these are not the first bytes of an archive.
    pub(super) fn detect(start: &[u8]) -> Option<Self> {
        let known: [(Matcher, Format); 10] = [
            // A tar archive begins with a name, which may look like magic bytes. So it comes first.
            (is_tar, Format::Tar),
            (archive::is_zip, Format::Zip),
            (archive::is_gz, Format::Gzip),
            (archive::is_7z, Format::Foreign("a 7z archive")),
            (archive::is_rar, Format::Foreign("a rar archive")),
            (archive::is_xz, Format::Foreign("an xz archive")),
            (archive::is_bz2, Format::Foreign("a bzip2 archive")),
            (archive::is_zst, Format::Foreign("a zstd archive")),
            (archive::is_lz, Format::Foreign("an lzip archive")),
            (archive::is_z, Format::Foreign("a compress archive")),
        ];
        known.into_iter().find(|(matches, _)| matches(start)).map(|(_, format)| format)
    }
}

/// The name of an archive without its ending, also of a kind that is refused when it is opened.
pub(super) fn without_ending(name: &str) -> Option<&str> {
    const ENDINGS: [&str; 13] =
        ["zip", "tar", "gz", "tgz", "xz", "txz", "bz2", "tbz2", "tbz", "7z", "rar", "zst", "lz"];
    let (bare, ending) = name.rsplit_once('.')?;
    ENDINGS.iter().any(|known| known.eq_ignore_ascii_case(ending)).then_some(bare)
}

/// Whether `tar` accepts the first header. Old archives have no magic bytes, so `infer` misses them.
fn is_tar(start: &[u8]) -> bool {
    let mut archive = tar::Archive::new(start);
    archive.entries().is_ok_and(|entries| matches!(entries.raw(true).next(), Some(Ok(_))))
}

pub(super) fn first_bytes(from: &mut (impl Read + ?Sized)) -> io::Result<Vec<u8>> {
    let mut start = Vec::new();
    from.take(START_BYTES).read_to_end(&mut start)?;
    Ok(start)
}

/// Whether the file `name`, which begins with the bytes `start`, may be packed code. Plain text and
/// documents cannot.
pub(super) fn may_be_packed(name: &str, start: &[u8]) -> bool {
    let ending = ending(name);
    if Format::detect(start).is_some() {
        return !OFFICE_FILES.contains(&&*ending);
    }
    start.contains(&0) && !DOCUMENTS.contains(&&*ending) && !ATTACHMENTS.contains(&&*ending)
}

pub(super) fn ending(name: &str) -> String {
    name.rsplit_once('.').map_or(String::new(), |(_, ending)| ending.to_lowercase())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_archive_is_told_from_other_files() {
        let mut header = tar::Header::new_old();
        header.set_path("PKumar/raft/src/lib.rs").expect("a name");
        header.set_size(0);
        header.set_cksum();
        assert_eq!(Format::detect(header.as_bytes()), Some(Format::Tar));
        assert_eq!(Format::detect(b"PK\x03\x04 and so on"), Some(Format::Zip));
        assert_eq!(Format::detect(b"Rar!\x1a\x07\x01"), Some(Format::Foreign("a rar archive")));
        header.as_mut_bytes()[0] = b'x';
        assert_eq!(Format::detect(header.as_bytes()), None, "a wrong checksum");
        for other in [&b"%PDF-1.7"[..], b"", b"mod raft;", &[0; 512], &[b' '; 512]] {
            assert_eq!(Format::detect(other), None, "{other:?}");
        }
    }
}
