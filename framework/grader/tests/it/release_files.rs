//! Unpacks the files that an earlier release has written. `tests/releases/README.md` lists them.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use tempfile::TempDir;

pub(crate) struct Release {
    folder: TempDir,
}

fn archives() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/releases")
}

impl Release {
    pub(crate) fn unpack(version: &str) -> Self {
        let folder = tempfile::tempdir().expect("a folder");
        let archive = archives().join(format!("{version}.tar.gz"));
        let status = Command::new("tar").arg("-xmzf").arg(archive).current_dir(&folder).status();
        assert!(status.is_ok_and(|status| status.success()), "the archive of {version}");
        Release { folder }
    }

    pub(crate) fn path(&self, path: &str) -> PathBuf {
        self.folder.path().join(path)
    }

    pub(crate) fn read(&self, file: &str) -> String {
        fs::read_to_string(self.path(file)).expect(file)
    }

    pub(crate) fn copy(&self, folder: &str, to: &Path) {
        let status = Command::new("cp").arg("-r").arg(self.path(folder)).arg(to).status();
        assert!(status.is_ok_and(|status| status.success()), "a copy of {folder}");
    }
}
