//! Reads the student's sources into memory.

use std::collections::BTreeMap;
use std::io::Read;
use std::path::Path;

use super::allow_list::check_writable;
use super::modules::Modules;
use super::names::shown;
use super::refusal::Refusal;
use crate::lab::student_crates;
use crate::support::digest::digest;
use crate::support::text;

/// The limits on the sources. `FILES_MAX` and `ALL_BYTES_MAX` are for all crates together.
const FILES_MAX: usize = 256;
const FILE_BYTES_MAX: u64 = 1 << 20;
const ALL_BYTES_MAX: u64 = 8 << 20;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Sources {
    /// The text of each file, by its path in a workspace: `raft/src/raft.rs`.
    pub(crate) files: BTreeMap<String, String>,
    /// Sentences that tell the instructor how the sources were found.
    pub(crate) remarks: Vec<String>,
    /// An archive in the submission that the grader has not read. It may hold a missing crate.
    pub(crate) unread: Option<String>,
}

impl Sources {
    pub(crate) fn has_crate(&self, name: &str) -> bool {
        self.files.keys().any(|path| path.split('/').next() == Some(name))
    }

    pub(crate) fn missing_crates(&self) -> impl Iterator<Item = &'static str> {
        student_crates::names().filter(|krate| !self.has_crate(krate))
    }

    /// Refuses these sources if a crate that `is_needed` is missing, and may be in an unread archive.
    pub(crate) fn check_unread(self, is_needed: impl Fn(&str) -> bool) -> Result<Self, Refusal> {
        let missing = self.missing_crates().find(|krate| is_needed(krate));
        match self.unread.clone().zip(missing) {
            Some((file, krate)) => Err(Refusal::Unread { file, krate }),
            None => Ok(self),
        }
    }

    /// The sources of the crates for which `is_kept` is true.
    pub(crate) fn only(&self, is_kept: impl Fn(&str) -> bool) -> Self {
        let mut kept = self.clone();
        kept.files.retain(|path, _| path.split('/').next().is_some_and(&is_kept));
        kept
    }

    /// A hash of the names and texts of all files.
    pub(crate) fn digest(&self) -> String {
        digest(self.files.iter().map(|(name, text)| (name.as_str(), text.as_bytes())))
    }

    /// Writes the files below `folder`. They replace all earlier sources of their crates.
    pub(crate) fn write(&self, folder: &Path) -> std::io::Result<()> {
        for krate in student_crates::names().filter(|krate| self.has_crate(krate)) {
            match std::fs::remove_dir_all(folder.join(krate).join("src")) {
                Err(error) if error.kind() != std::io::ErrorKind::NotFound => return Err(error),
                _ => {}
            }
        }
        for (name, text) in &self.files {
            let path = folder.join(name);
            std::fs::create_dir_all(path.parent().unwrap_or(folder))?;
            std::fs::write(path, text)?;
        }
        Ok(())
    }

    /// Checks the chosen files, each with its name in a workspace.
    pub(super) fn new(chosen: Vec<(String, Content)>) -> Result<Self, Refusal> {
        let mut files = BTreeMap::new();
        let mut binaries = Vec::new();
        chosen.iter().try_for_each(|(path, _)| check_writable(path))?;
        for (path, content) in chosen {
            let Some(text) = as_text(&content?) else {
                binaries.push(path);
                continue;
            };
            // Some tools pack a file twice if the command line names it twice.
            if files.get(&path).is_some_and(|first| *first != text) {
                return Err(Refusal::Twice(path));
            }
            files.insert(path, text);
        }
        if files.len() > FILES_MAX {
            return Err(Refusal::TooManySources { limit: FILES_MAX });
        }
        let modules = Modules::in_texts(files.values());
        if let Some(path) = binaries.iter().find(|path| modules.may_need(path)) {
            return Err(Refusal::NotText(path.clone()));
        }
        let mut remarks = respell(&mut files, &modules);
        if let Some(path) = binaries.first() {
            remarks.push(format!(
                "files that are not text are passed over, such as `{}`",
                shown(path)
            ));
        }
        for path in files.keys() {
            let mut folders = path.match_indices('/').map(|(at, _)| &path[..at]);
            if let Some(folder) = folders.find(|folder| files.contains_key(*folder)) {
                return Err(Refusal::FileAndFolder(folder.to_owned()));
            }
        }
        Ok(Sources { files, remarks, unread: None })
    }
}

/// Decodes a source, or returns `None` for a binary file. UTF-8 stays as it is, with any byte order
/// mark, because stored results recognise an upload by the digest of its text.
fn as_text(bytes: &[u8]) -> Option<String> {
    match str::from_utf8(bytes) {
        Ok(text) => Some(text.to_owned()),
        Err(_) => Some(text::decode(bytes)).filter(|decoded| !text::is_binary(decoded)),
    }
}

/// Renames files to the letter case of their `mod` declarations. Returns a remark for each.
fn respell(files: &mut BTreeMap<String, String>, modules: &Modules) -> Vec<String> {
    let mut remarks = Vec::new();
    for path in files.keys().cloned().collect::<Vec<_>>() {
        let wanted = modules.spelling(&path);
        if !files.contains_key(&wanted)
            && let Some(text) = files.remove(&path)
        {
            let sent = shown(&path);
            let taken = shown(&wanted);
            remarks.push(format!("`{sent}` is taken for `{taken}`; on Linux, letter case matters"));
            files.insert(wanted, text);
        }
    }
    remarks
}

/// The bytes of a file, or the reason why it cannot be a source.
pub(super) type Content = Result<Vec<u8>, Refusal>;

/// Reads a source, within limits. Adds its length to `all_bytes`.
pub(super) fn read(from: impl Read, path: &str, all_bytes: &mut u64) -> Content {
    let mut bytes = Vec::new();
    if *all_bytes <= ALL_BYTES_MAX {
        from.take(FILE_BYTES_MAX + 1).read_to_end(&mut bytes)?;
        *all_bytes += bytes.len() as u64;
    }
    if bytes.len() as u64 > FILE_BYTES_MAX {
        return Err(Refusal::TooLarge { path: path.to_owned(), limit_bytes: FILE_BYTES_MAX });
    }
    match *all_bytes {
        ..=ALL_BYTES_MAX => Ok(bytes),
        _ => Err(Refusal::TooLargeTogether { limit_bytes: ALL_BYTES_MAX }),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_source_keeps_the_text_that_stored_digests_cover() {
        assert_eq!(as_text("\u{feff}// Zoë".as_bytes()).as_deref(), Some("\u{feff}// Zoë"));
        assert_eq!(as_text(b"// Zo\xeb").as_deref(), Some("// Zoë"));
        assert_eq!(as_text(b"\x7fELF\xff"), None);
    }
}
