//! Syncs files and folders to the disk, as far as the file system supports that.

use std::fs::File;
use std::io::{self, ErrorKind};
use std::path::Path;

/// Makes the bytes and the length of a file durable.
pub(super) fn sync_file(file: &File) -> io::Result<()> {
    // On macOS, std asks for `F_FULLFSYNC`. Network folders lack it, but have the plain `fsync`.
    or_if_unsupported(file.sync_data(), || plain_fsync(file))
}

/// Makes the names in a folder durable. Windows cannot do that, nor can the shared folders of some
/// virtual machines, so there it returns `Ok` without a sync.
pub(super) fn sync_folder(path: &Path) -> io::Result<()> {
    if !cfg!(unix) {
        return Ok(());
    }
    let folder = File::open(path)?;
    or_if_unsupported(or_if_unsupported(folder.sync_all(), || plain_fsync(&folder)), || Ok(()))
}

/// Calls `instead` if the first sync is unsupported. After any other error, the system may have
/// dropped the data, so a second try would prove nothing.
fn or_if_unsupported(
    result: io::Result<()>,
    instead: impl FnOnce() -> io::Result<()>,
) -> io::Result<()> {
    match result {
        Err(error) if is_unsupported(&error) => instead(),
        result => result,
    }
}

fn is_unsupported(error: &io::Error) -> bool {
    #[cfg(unix)]
    {
        use rustix::io::Errno;

        if matches!(Errno::from_io_error(error), Some(Errno::NOTSUP | Errno::NOTTY)) {
            return true;
        }
    }
    matches!(error.kind(), ErrorKind::InvalidInput | ErrorKind::Unsupported)
}

fn plain_fsync(file: &File) -> io::Result<()> {
    #[cfg(unix)]
    return Ok(rustix::fs::fsync(file)?);
    #[cfg(not(unix))]
    file.sync_all()
}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    use rustix::io::Errno;

    use super::*;

    #[test]
    fn only_a_missing_operation_has_a_fallback() {
        let falls_back = |errno: Errno| or_if_unsupported(Err(errno.into()), || Ok(())).is_ok();
        assert_eq!([Errno::INVAL, Errno::NOTSUP, Errno::NOTTY].map(falls_back), [true; 3]);
        assert_eq!([Errno::IO, Errno::NOSPC].map(falls_back), [false; 2]);
    }

    #[test]
    fn a_folder_that_cannot_be_synced_is_accepted() {
        let refuses = File::open("/proc").and_then(|folder| folder.sync_all());
        assert_eq!(refuses.map_err(|error| error.kind()), Err(ErrorKind::InvalidInput));
        assert!(sync_folder(Path::new("/proc")).is_ok());
    }
}
