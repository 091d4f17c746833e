//! Flushes files to the disk, so that they survive a power failure.

use std::fs::File;
use std::io;
use std::path::Path;

use rustix::io::Errno;
use walkdir::WalkDir;

/// Flushes the content of a file, or the entries of a folder, to the disk. Some shared and network
/// file systems do not support that, which is not an error.
pub(crate) fn sync(path: &Path) -> io::Result<()> {
    let is_missing = |error: &io::Error| {
        matches!(Errno::from_io_error(error), Some(Errno::INVAL | Errno::NOTSUP | Errno::NOTTY))
    };
    let file = File::open(path)?;
    // On macOS, std asks for `F_FULLFSYNC`. Network folders lack it, but have the plain `fsync`.
    let synced = match file.sync_all() {
        Err(error) if is_missing(&error) => rustix::fs::fsync(&file).map_err(io::Error::from),
        other => other,
    };
    synced.or_else(|error| if is_missing(&error) { Ok(()) } else { Err(error) })
}

/// Calls `visit` for a file, or for a folder and all files and folders in it.
pub(crate) fn walk(path: &Path, visit: &mut impl FnMut(&Path) -> io::Result<()>) -> io::Result<()> {
    for entry in WalkDir::new(path).follow_root_links(false).contents_first(true) {
        let entry = entry?;
        if entry.file_type().is_dir() || entry.file_type().is_file() {
            visit(entry.path())?;
        }
    }
    Ok(())
}
