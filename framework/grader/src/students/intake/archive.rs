//! A submission that is an archive. The grader reads it from front to end, and never unpacks it.

use std::cell::Cell;
use std::fs::File;
use std::io::{self, BufReader, Cursor, Read, Seek};
use std::rc::Rc;

use flate2::read::MultiGzDecoder;
use tar::EntryType;
use zip::CompressionMethod;
use zip::read::Config;
use zip::result::ZipError;
use zip::unstable::read::ZipIterable;

use super::contents::{Contents, Kind};
use super::format::{Format, first_bytes};
use super::names::readable;
use super::refusal::Refusal;

/// The limit for all files in a tar archive, uncompressed. A project with its `target` folder can
/// have a few GiB.
const UNPACKED_BYTES_MAX: u64 = 8 << 30;
/// The limit for the description of one entry, which the `tar` crate keeps in memory.
const HEADER_BYTES_MAX: u64 = 1 << 20;
/// Some browsers and tools compress an archive a second time.
const GZIP_LAYERS_MAX: usize = 2;

/// Adds each entry of the archive to `contents`. The first bytes of the file determine its format,
/// not its name.
pub(super) fn walk(mut file: &File, contents: &mut Contents) -> Result<(), Refusal> {
    file.rewind()?;
    let mut start = first_bytes(&mut file)?;
    file.rewind()?;
    if start.is_empty() {
        return Err(Refusal::Empty);
    }
    if let Some(Format::Zip) = Format::detect(&start) {
        return walk_zip(file, contents);
    }
    let mut from: Box<dyn Read + '_> = Box::new(BufReader::new(file));
    for _ in 0..=GZIP_LAYERS_MAX {
        match Format::detect(&start) {
            Some(Format::Gzip) => from = Box::new(MultiGzDecoder::new(from)),
            Some(Format::Tar) => return walk_tar(from, contents),
            Some(Format::Foreign(format)) => return Err(Refusal::Foreign { format }),
            Some(Format::Zip) | None => return Err(Refusal::UnknownKind),
        }
        start = first_bytes(&mut from)?;
        from = Box::new(Cursor::new(start.clone()).chain(from));
    }
    Err(Refusal::CompressedTooOften { limit: GZIP_LAYERS_MAX })
}

fn walk_tar(from: impl Read, contents: &mut Contents) -> Result<(), Refusal> {
    let allowance = Rc::new(Cell::new(0));
    let mut archive = tar::Archive::new(Bounded { from, allowance: allowance.clone() });
    let mut left = UNPACKED_BYTES_MAX;
    let mut entries = archive.entries()?;
    loop {
        allowance.set(HEADER_BYTES_MAX);
        let Some(entry) = entries.next() else { break };
        let mut entry = entry.map_err(|error| match allowance.get() {
            0 => Refusal::LongHeader { limit_bytes: HEADER_BYTES_MAX },
            _ => error.into(),
        })?;
        left = left.saturating_sub(HEADER_BYTES_MAX - allowance.get());
        allowance.set(u64::MAX);
        let kind = match entry.header().entry_type() {
            EntryType::Regular | EntryType::Continuous | EntryType::GNUSparse => Kind::File,
            EntryType::Directory => Kind::Folder,
            EntryType::Symlink => Kind::Link,
            EntryType::Link => Kind::File,
            EntryType::XGlobalHeader => continue, // what `git archive` puts in front
            _ => Kind::Special,
        };
        let name = readable(&entry.path_bytes());
        let is_hard_link = entry.header().entry_type() == EntryType::Link;
        if is_hard_link && entry.link_name_bytes() == Some(entry.path_bytes()) {
            continue; // `tar cf lab.tar raft raft/src` adds each source again, as a link to itself
        }
        contents.add(&name, kind, || {
            if is_hard_link {
                return Err(Refusal::HardLink(name.clone()));
            }
            Ok(Box::new(&mut entry))
        })?;
        // Read the rest of the file, so that a header comes next.
        left -= io::copy(&mut entry.take(left), &mut io::sink())?;
        if left == 0 {
            return Err(Refusal::Bomb { limit_bytes: UNPACKED_BYTES_MAX });
        }
    }
    Ok(())
}

/// Adds each entry of a zip archive. It iterates instead of looking up names, because two entries
/// can have the same name.
fn walk_zip(file: &File, contents: &mut Contents) -> Result<(), Refusal> {
    let mut archive = ZipIterable::try_new(BufReader::new(file), Config::default())?;
    let files = archive.files()?;
    while let Some(file) = files.next() {
        let file = file?;
        let name = match std::str::from_utf8(file.name_raw()) {
            Ok(_) => readable(file.name_raw()),
            Err(_) => file.name()?.into_owned(), // a code page of DOS
        };
        let kind = kind_in_zip(file.unix_mode(), name.ends_with(['/', '\\']));
        contents.add(&name, kind, || {
            if file.encrypted() {
                return Err(Refusal::Locked(name.clone()));
            }
            if !matches!(
                file.compression(),
                CompressionMethod::Stored | CompressionMethod::Deflated
            ) {
                return Err(Refusal::Foreign { format: "a zip archive with a rare compression" });
            }
            let options = zip::ZipReadOptions::default();
            Ok(Box::new(file.with_reader(files.reader_mut(), options)?))
        })?;
    }
    Ok(())
}

pub(super) fn kind_in_zip(unix_mode: Option<u32>, ends_with_slash: bool) -> Kind {
    match unix_mode.map(|mode| mode & 0o170_000) {
        Some(0o120_000) => Kind::Link,
        Some(0o040_000) => Kind::Folder,
        Some(0 | 0o100_000) | None if ends_with_slash => Kind::Folder,
        Some(0 | 0o100_000) | None => Kind::File,
        Some(_) => Kind::Special,
    }
}

impl From<ZipError> for Refusal {
    fn from(error: ZipError) -> Self {
        match error {
            ZipError::Io(error) => error.into(),
            error => io::Error::other(error).into(),
        }
    }
}

/// Fails when more bytes are read than allowed.
struct Bounded<R> {
    from: R,
    allowance: Rc<Cell<u64>>,
}

impl<R: Read> Read for Bounded<R> {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        let allowance = self.allowance.get();
        if allowance == 0 {
            return Err(io::Error::other("too long"));
        }
        let byte_count = self.from.by_ref().take(allowance).read(into)?;
        self.allowance.set(allowance - byte_count as u64);
        Ok(byte_count)
    }
}
