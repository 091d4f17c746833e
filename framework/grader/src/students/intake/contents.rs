//! Everything in a submission, and the choice of the files that are the student's solution.

use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::io::{self, Read};

use super::allow_list::{Place, is_hidden, parts, place};
use super::format::{first_bytes, may_be_packed, without_ending};
use super::refusal::Refusal;
use super::remarks::remarks;
use super::sources::{Content, Sources, read};
use crate::lab::student_crates::{self, BASE, STANDALONE};

/// The limit for files and folders of any kind. A project with its `target` folder has some ten
/// thousand.
const ENTRIES_MAX: usize = 300_000;
/// The limit for the total length of the names.
const NAMES_BYTES_MAX: usize = 32 << 20;
const INNER_ARCHIVE_BYTES_MAX: u64 = 1 << 30;
/// The limit for the archives inside a submission: one for each crate, and some attachments.
pub(super) const ARCHIVES_MAX: usize = 8;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    Folder,
    File,
    Link,
    Special,
}

/// Everything in a folder or an archive, except for the files that tools have made.
#[derive(Default)]
pub(super) struct Contents {
    /// Files in the `src` of a student's crate whose names end with `.rs`.
    sources: Vec<Source>,
    /// All other files; those whose names end with `.rs` with their content.
    others: Vec<(String, Option<Content>)>,
    /// Temporary copies of the inner archives. Once a source is found, no more are copied.
    archives: Vec<Archive>,
    archive_bytes: u64,
    /// The first file before any source that may be packed code, although it is not named so.
    unknown: Option<String>,
    /// Folders that the grader did not enter.
    skipped: BTreeSet<String>,
    links: Vec<String>,
    /// The name of the first entry, and the length in bytes of its leading `../` parts.
    first: Option<(String, usize)>,
    entry_count: usize,
    names_bytes: usize,
    source_bytes: u64,
    other_bytes: u64,
}

struct Source {
    /// The folder around the crate: `lab/`.
    root: String,
    /// Its name in a workspace: `raft/src/lib.rs`.
    path: String,
    content: Content,
}

/// The path and the bytes of each file in one copy of a crate. An unreadable file has no bytes.
type Files<'a> = BTreeSet<(&'a str, Option<&'a [u8]>)>;

pub(super) struct Archive {
    pub(super) name: String,
    pub(super) copy: Result<File, Refusal>,
}

pub(super) enum Choice {
    /// The sources were found. They may lack `raft`, which can be in another archive of the
    /// submission.
    Sources(Sources),
    /// There are no sources, unless they are in these inner archives. `stray` is a further file that
    /// may have code.
    Archives { archives: Vec<Archive>, stray: Option<String> },
}

impl Contents {
    /// Adds the next file or folder, and reads it with `open` if it may be part of the solution. A
    /// read error is reported only if the file is chosen later. Returns whether the caller should
    /// enter a folder; archives ignore this, because they list all files anyway.
    pub(super) fn add<'a>(
        &mut self,
        name: &str,
        kind: Kind,
        open: impl FnOnce() -> Result<Box<dyn Read + 'a>, Refusal>,
    ) -> Result<bool, Refusal> {
        self.entry_count += 1;
        if self.entry_count > ENTRIES_MAX {
            return Err(Refusal::TooManyEntries { limit: ENTRIES_MAX });
        }
        if self.names_bytes > NAMES_BYTES_MAX {
            return Err(Refusal::TooLongNames { limit_bytes: NAMES_BYTES_MAX });
        }
        let place = place(self.below_start(name)?)?;
        let plain = parts(name).join("/");
        match (place, kind) {
            (Place::Litter, _) => return Ok(false),
            (Place::Skipped { folder }, _) => {
                if !self.skipped.contains(&folder) {
                    self.names_bytes += folder.len();
                    self.skipped.insert(folder);
                }
                return Ok(false);
            }
            (_, Kind::Folder) => return Ok(true),
            (Place::Inside { .. }, Kind::Link) => return Err(Refusal::Link(name.to_owned())),
            (Place::Inside { .. }, Kind::Special) => return Err(Refusal::Special(name.to_owned())),
            (Place::Inside { root, path }, Kind::File) if path.ends_with(".rs") => {
                let content = open().and_then(|from| read(from, &path, &mut self.source_bytes));
                self.sources.push(Source { root, path, content });
            }
            (_, Kind::Link) => self.links.push(plain),
            (_, Kind::File) if plain.ends_with(".rs") => {
                let content = open().and_then(|from| read(from, &plain, &mut self.other_bytes));
                self.others.push((plain, Some(content)));
            }
            (_, Kind::File) if is_archive(&plain) && self.sources.is_empty() => {
                let copy = match self.archives.len() {
                    ..ARCHIVES_MAX => {
                        open().and_then(|from| copy(from, &plain, &mut self.archive_bytes))
                    }
                    _ => Err(Refusal::TooManyArchives { limit: ARCHIVES_MAX }),
                };
                self.archives.push(Archive { name: plain.clone(), copy });
                self.others.push((plain, None));
            }
            (_, Kind::File) if self.sources.is_empty() && self.unknown.is_none() => {
                let start = open().and_then(|mut from| Ok(first_bytes(&mut from)?));
                let is_plain = start.is_ok_and(|start| !may_be_packed(&plain, &start));
                if !is_plain && !is_hidden(&parts(&plain)) {
                    self.unknown = Some(plain.clone());
                }
                self.others.push((plain, None));
            }
            (_, Kind::File | Kind::Special) => self.others.push((plain, None)),
        }
        self.names_bytes += name.len();
        Ok(false)
    }

    /// Finds the only version of `raft/src`, and of each service. Without them, the only
    /// crate counts as `raft` or as `kvsrv`. Without a crate, the archives are searched next.
    pub(super) fn choose(mut self) -> Result<Choice, Refusal> {
        self.pass_over_results();
        for krate in student_crates::names() {
            let mut copies = self.copies_of(krate).into_iter();
            let Some((root, files)) = copies.next() else {
                if krate == BASE || self.sources.is_empty() && krate == STANDALONE {
                    self.check_links(krate)?;
                }
                continue;
            };
            if let Some((other, _)) = copies.find(|(_, others)| *others != files) {
                let first = format!("{root}{krate}/src");
                let second = format!("{other}{krate}/src");
                return Err(Refusal::TwoCopies { first, second });
            }
        }
        if self.sources.is_empty() {
            return self.choose_without_folders();
        }
        let root = self.sources.last().map_or(String::new(), |source| source.root.clone());
        let sources = std::mem::take(&mut self.sources);
        let sources = sources.into_iter().map(|source| (source.path, source.content)).collect();
        self.take(sources, &root, None)
    }

    /// The files of `krate` in each folder that has it.
    fn copies_of(&self, krate: &str) -> BTreeMap<&str, Files<'_>> {
        let mut copies = BTreeMap::<_, BTreeSet<_>>::new();
        for Source { root, path, content } in &self.sources {
            if path.split('/').next() == Some(krate) {
                copies.entry(&**root).or_default().insert((&**path, content.as_deref().ok()));
            }
        }
        copies
    }

    /// Skips the copies of the sources in `DIR/NAME/sources`, which a student gets from grading the
    /// lab at home. They are kept if there are no other sources.
    fn pass_over_results(&mut self) {
        let is_copy = |source: &Source| matches!(parts(&source.root)[..], [.., _, _, "sources"]);
        if self.sources.iter().all(is_copy) {
            return;
        }
        let copies = self.sources.extract_if(.., |source| is_copy(source));
        self.skipped.extend(copies.map(|source| source.root));
    }

    fn check_links(&self, krate: &str) -> Result<(), Refusal> {
        let is_lab_folder = |name: &&String| match parts(name)[..] {
            [.., folder, "src"] | [.., folder] => folder == krate,
            [] => false,
        };
        self.links.iter().find(is_lab_folder).map_or(Ok(()), |it| Err(Refusal::Link(it.clone())))
    }

    fn choose_without_folders(mut self) -> Result<Choice, Refusal> {
        if let Some(root) = self.only_crate() {
            let is_source = |file: &mut (String, Option<Content>)| {
                file.1.is_some() && file.0.starts_with(&root) && !is_hidden(&parts(&file.0))
            };
            let files: Vec<_> = self.others.extract_if(.., is_source).collect();
            let is_of_lab_1 = files.iter().filter_map(|file| file.1.as_ref()).any(has_lab_1_server);
            let krate = if is_of_lab_1 { STANDALONE } else { BASE };
            let sources = files.into_iter().filter_map(|(name, content)| {
                Some((format!("{krate}/src/{}", name.strip_prefix(&root)?), content?))
            });
            return self.take(sources.collect(), &root, Some(krate));
        }
        let is_source = |(name, content): &&(String, Option<Content>)| {
            content.is_some() && !is_hidden(&parts(name))
        };
        let source = self.others.iter().find(is_source).map(|(name, _)| name.clone());
        Ok(Choice::Archives { archives: self.archives, stray: source.or(self.unknown) })
    }

    /// The folder with the only `lib.rs`: some students pack `src`, or the files in it.
    fn only_crate(&self) -> Option<String> {
        let names = self.others.iter().map(|(name, _)| name.as_str());
        let roots = names.filter(|name| !is_hidden(&parts(name)));
        let roots = roots.filter_map(|name| name.strip_suffix("lib.rs"));
        let mut roots = roots.filter(|root| root.is_empty() || root.ends_with('/'));
        match (roots.next(), roots.next()) {
            (Some(root), None) if !is_service(root) => Some(root.to_owned()),
            _ => None,
        }
    }

    fn take(
        self,
        sources: Vec<(String, Content)>,
        root: &str,
        taken_for: Option<&str>,
    ) -> Result<Choice, Refusal> {
        let mut sources = Sources::new(sources)?;
        let others = self.others.into_iter().map(|(name, _)| name).chain(self.links);
        let others: Vec<String> = others.chain(self.skipped).collect();
        sources.unread = others.iter().find(|name| is_archive(name)).cloned();
        sources.remarks.extend(remarks(root, taken_for, &others));
        Ok(Choice::Sources(sources))
    }

    /// `name` without the `../` that `zip -r lab.zip ../lab` puts before all names. If only some
    /// names have it, they lead out of the submission.
    fn below_start<'a>(&mut self, name: &'a str) -> Result<&'a str, Refusal> {
        let inside = name.trim_start_matches("../");
        let up = name.len() - inside.len();
        let (first, first_up) = self.first.get_or_insert_with(|| (name.to_owned(), up));
        match up.cmp(first_up) {
            Ordering::Equal => Ok(inside),
            Ordering::Greater => Err(Refusal::Escapes(name.to_owned())),
            Ordering::Less => Err(Refusal::Escapes(first.clone())),
        }
    }
}

/// Whether a source names the trait that only the server of lab 1 implements.
fn has_lab_1_server(content: &Content) -> bool {
    content.as_ref().is_ok_and(|bytes| String::from_utf8_lossy(bytes).contains("VersionedServer"))
}

fn is_service(folder: &str) -> bool {
    student_crates::services().any(|service| parts(&folder.to_ascii_lowercase()).contains(&service))
}

fn is_archive(name: &str) -> bool {
    without_ending(name).is_some() && !is_hidden(&parts(name))
}

/// Copies an inner archive to a temporary file, because searching it needs a file of its own.
/// `all_bytes` is the running total for all archives at the same level.
pub(super) fn copy(from: impl Read, path: &str, all_bytes: &mut u64) -> Result<File, Refusal> {
    let mut copy = tempfile::tempfile()?;
    let room = INNER_ARCHIVE_BYTES_MAX.saturating_sub(*all_bytes);
    *all_bytes += io::copy(&mut from.take(room + 1), &mut copy)?;
    if *all_bytes > INNER_ARCHIVE_BYTES_MAX {
        let path = path.to_owned();
        return Err(Refusal::TooLargeArchive { path, limit_bytes: INNER_ARCHIVE_BYTES_MAX });
    }
    Ok(copy)
}
