//! Recognises archives by their first bytes, because their names are often wrong.

use std::io::{self, Read};

/// The endings of files that come with submissions, or with their download.
pub(super) const DOCUMENTS: [&str; 8] = ["pdf", "html", "htm", "yml", "yaml", "csv", "xls", "xlsx"];
/// The endings of files that students attach to their code on a learning platform. Without a
/// platform, such a file may be all that a student has sent, so it counts as a submission.
pub(super) const ATTACHMENTS: [&str; 10] =
    ["txt", "md", "rtf", "doc", "docx", "odt", "png", "jpg", "jpeg", "toml"];
/// The endings of documents that are zip archives.
pub(super) const OFFICE_FILES: [&str; 3] = ["xlsx", "docx", "odt"];

/// The number of bytes that `Format::of` needs: the size of a tar header.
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
    pub(super) fn of(start: &[u8]) -> Option<Self> {
        let known: [(&[u8], Format); 9] = [
            (b"PK", Format::Zip),
            (b"\x1f\x8b", Format::Gzip),
            (b"7z\xbc\xaf\x27\x1c", Format::Foreign("a 7z archive")),
            (b"Rar!\x1a\x07", Format::Foreign("a rar archive")),
            (b"\xfd7zXZ\0", Format::Foreign("an xz archive")),
            (b"BZh", Format::Foreign("a bzip2 archive")),
            (b"\x28\xb5\x2f\xfd", Format::Foreign("a zstd archive")),
            (b"LZIP", Format::Foreign("an lzip archive")),
            (b"\x1f\x9d", Format::Foreign("a compress archive")),
        ];
        let of_magic = known.iter().find(|(magic, _)| start.starts_with(magic));
        // A tar archive begins with a name, which may look like magic bytes.
        is_tar(start).then_some(Format::Tar).or(of_magic.map(|(_, format)| *format))
    }
}

/// The name of an archive without its ending, also of a kind that is refused when it is opened.
pub(super) fn without_ending(name: &str) -> Option<&str> {
    const ENDINGS: [&str; 13] =
        ["zip", "tar", "gz", "tgz", "xz", "txz", "bz2", "tbz2", "tbz", "7z", "rar", "zst", "lz"];
    let (bare, ending) = name.rsplit_once('.')?;
    ENDINGS.iter().any(|known| known.eq_ignore_ascii_case(ending)).then_some(bare)
}

/// Whether a header's checksum is right. Old archives have no magic bytes.
fn is_tar(start: &[u8]) -> bool {
    let Ok(block) = <&[u8; 512]>::try_from(start) else { return false };
    let header = tar::Header::from_byte_slice(block);
    let sum = |bytes: &[u8]| bytes.iter().map(|byte| u32::from(*byte)).sum::<u32>();
    // The checksum itself counts as eight spaces.
    let found = sum(&block[..148]) + 8 * u32::from(b' ') + sum(&block[156..]);
    block[0] != 0 && header.cksum().is_ok_and(|written| written == found)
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
    if Format::of(start).is_some() {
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
        header.set_cksum();
        assert_eq!(Format::of(header.as_bytes()), Some(Format::Tar));
        assert_eq!(Format::of(b"PK\x03\x04 and so on"), Some(Format::Zip));
        assert_eq!(Format::of(b"Rar!\x1a\x07\x01"), Some(Format::Foreign("a rar archive")));
        header.as_mut_bytes()[0] = b'x';
        assert_eq!(Format::of(header.as_bytes()), None, "a wrong checksum");
        for other in [&b"%PDF-1.7"[..], b"", b"mod raft;", &[0; 512], &[b' '; 512]] {
            assert_eq!(Format::of(other), None, "{other:?}");
        }
    }
}
