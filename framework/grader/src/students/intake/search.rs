//! Searches a submission and the archives in it for one copy of the lab.

use std::collections::BTreeMap;

use super::archive;
use super::contents::{ARCHIVES_MAX, Archive, Choice, Contents};
use super::names::shown;
use super::refusal::Refusal;
use super::sources::Sources;
use crate::lab::student_crates::{self, BASE, STANDALONE};

/// How deeply archives may be nested: for example an archive, in an archive, in the folder of a
/// learning platform.
const LEVELS_MAX: usize = 3;

/// Finds the sources in `contents`, or in the archives that it has.
pub(super) fn sources(contents: Contents) -> Result<Sources, Refusal> {
    let sources = Search::default().below(contents, 0)?;
    if sources.has_crate(BASE) {
        return Ok(sources);
    }
    if !sources.has_crate(STANDALONE) {
        sources.check_unread(|krate| krate == BASE)?;
        return Err(Refusal::NoSources);
    }
    let mut usable = sources.only(|krate| krate == STANDALONE);
    if usable.files.len() < sources.files.len() {
        usable.remarks.push(format!("it has no `{BASE}/src`, so its services cannot be built"));
    }
    Ok(usable)
}

#[derive(Default)]
struct Search {
    opened_count: usize,
}

impl Search {
    fn below(&mut self, contents: Contents, level: usize) -> Result<Sources, Refusal> {
        match contents.choose()? {
            Choice::Sources(sources) => Ok(sources),
            Choice::Archives { archives, .. } if level == LEVELS_MAX && !archives.is_empty() => {
                Err(Refusal::TooNested { limit: LEVELS_MAX })
            }
            Choice::Archives { archives, stray } => match (self.join(archives, level + 1), stray) {
                (Err(Refusal::NoSources), Some(file)) => Err(Refusal::Unread { file, krate: BASE }),
                (joined, _) => joined,
            },
        }
    }

    /// Joins the sources of several archives. The crates may come from different archives, and two
    /// copies of a crate must be equal. An unreadable archive is skipped if the others have the lab.
    fn join(&mut self, archives: Vec<Archive>, level: usize) -> Result<Sources, Refusal> {
        let mut all = Sources::default();
        let mut origins = BTreeMap::<&str, String>::new();
        let mut first_error = None;
        for archive in archives {
            let name = archive.name.clone();
            match self.open(archive, level) {
                Ok(sources) => {
                    for krate in student_crates::names().filter(|it| sources.has_crate(it)) {
                        let files = |sources: &Sources| sources.only(|it| it == krate).files;
                        if let Some(first) = origins.insert(krate, name.clone())
                            && files(&all) != files(&sources)
                        {
                            return Err(Refusal::TwoArchives { first, second: name });
                        }
                    }
                    all.remarks.push(format!("its sources are in the archive `{}`", shown(&name)));
                    all.remarks.extend(sources.remarks);
                    all.files.extend(sources.files);
                    all.unread = all.unread.or(sources.unread);
                }
                Err(Refusal::NoSources) => {
                    all.remarks.push(format!("`{}` has no sources", shown(&name)));
                }
                Err(refusal) if refusal.hides_the_content() => {
                    all.remarks.push(format!("`{}` is passed over: {refusal}", shown(&name)));
                    all.unread = all.unread.or(Some(name));
                    first_error = first_error.or(Some(refusal));
                }
                Err(refusal) => return Err(refusal),
            }
        }
        match first_error {
            Some(refusal) if !all.has_crate(BASE) && !all.has_crate(STANDALONE) => Err(refusal),
            _ if all.files.is_empty() => Err(Refusal::NoSources),
            _ => Ok(all),
        }
    }

    fn open(&mut self, archive: Archive, level: usize) -> Result<Sources, Refusal> {
        self.opened_count += 1;
        if self.opened_count > ARCHIVES_MAX {
            return Err(Refusal::TooManyArchives { limit: ARCHIVES_MAX });
        }
        let mut contents = Contents::default();
        archive::walk(&archive.copy?, &mut contents)?;
        self.below(contents, level)
    }
}
