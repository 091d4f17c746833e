//! Notices when the student saves a file, and cancels the present runs.

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};
use std::thread;
use std::time::{Duration, SystemTime};

use crossbeam_channel::bounded;
use notify::{Event, RecursiveMode, Watcher};
use walkdir::{DirEntry, WalkDir};

use crate::lab::student_crates;
use crate::support::interrupt;

/// An editor needs several steps to save a file, and may save several files at once.
const SETTLE: Duration = Duration::from_millis(15);
/// Some file systems send no events, such as the Windows drives in WSL and some shared folders.
const LOOK_EVERY: Duration = Duration::from_secs(1);

/// Starts a thread that calls [`interrupt::cancel`] after each change of a source or a manifest.
pub(super) fn cancel_on_save(workspace: &Path) -> io::Result<()> {
    let folders: Vec<PathBuf> =
        student_crates::names().chain(["tests"]).map(|name| workspace.join(name)).collect();
    let (wake, events) = bounded(1);
    let open_channel = wake.clone();
    let mut watcher = notify::recommended_watcher(move |event: notify::Result<Event>| {
        // The compiler's reads are events too.
        if !event.is_ok_and(|event| event.kind.is_access()) {
            let _ = wake.try_send(()); // one waiting event is enough
        }
    });
    if let Ok(watcher) = &mut watcher {
        // A hand-out may lack some crates.
        folders.iter().for_each(|folder| drop(watcher.watch(folder, RecursiveMode::Recursive)));
    }
    let mut known = versions(&folders);
    thread::Builder::new().spawn(move || {
        let _alive = (watcher, open_channel);
        loop {
            if events.recv_timeout(LOOK_EVERY).is_ok() {
                thread::sleep(SETTLE);
            }
            let now = versions(&folders);
            if now != known {
                known = now;
                interrupt::cancel();
            }
        }
    })?;
    Ok(())
}

/// The time and the size of each file that a build reads. An editor's own files and the logs of the
/// student's code are not among them.
fn versions(folders: &[PathBuf]) -> BTreeMap<PathBuf, (Option<SystemTime>, u64)> {
    let is_visible = |entry: &DirEntry| {
        !entry.file_name().as_encoded_bytes().starts_with(b".") && entry.file_name() != "target"
    };
    let entries =
        folders.iter().flat_map(|it| WalkDir::new(it).into_iter().filter_entry(is_visible));
    let is_built = |path: &PathBuf| path.extension().is_some_and(|it| it == "rs" || it == "toml");
    let version = |path: PathBuf| {
        let about = path.metadata().ok()?;
        Some((path, (about.modified().ok(), about.len())))
    };
    entries.flatten().map(DirEntry::into_path).filter(is_built).filter_map(version).collect()
}
