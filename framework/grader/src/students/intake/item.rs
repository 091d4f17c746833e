//! The files and folders at the top of a download, which is a folder or a zip archive.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, BufReader, Read};
use std::path::{Path, PathBuf};
use std::rc::Rc;

use zip::ZipArchive;

use super::allow_list::{is_litter, parts};
use super::archive::kind_in_zip;
use super::contents::{Contents, Kind};
use super::folder;
use super::format::{ATTACHMENTS, DOCUMENTS, Format, OFFICE_FILES, START_BYTES, ending};
use super::names::readable;
use super::refusal::Refusal;
use crate::lab::student_crates::{BASE, STANDALONE};
use crate::students::lms::{Class, Label};

#[derive(Clone, Debug)]
pub(crate) struct Item {
    pub(crate) name: String,
    /// The item's path. For an item in an archive, this is the archive's path joined with its name.
    pub(crate) path: PathBuf,
    is_folder: bool,
    packed: Option<Packed>,
}

#[derive(Clone, Debug)]
struct Packed {
    archive: Rc<RefCell<ZipArchive<BufReader<File>>>>,
    /// The files of the item: their paths inside it, and their indices in the archive.
    files: Vec<(String, usize)>,
}

impl Item {
    /// A converted archive keeps the name and path of its original, so it stays the same student's.
    pub(crate) fn at(path: PathBuf) -> Self {
        let original = path.with_extension("");
        let is_conversion = folder::conversion_of(&original).is_some_and(|it| it == path);
        let path = if is_conversion { original } else { path };
        let name = readable(path.file_name().unwrap_or_default().as_encoded_bytes());
        Item { name, is_folder: path.is_dir(), path, packed: None }
    }

    /// Everything in `folder`, except for hidden files.
    pub(crate) fn all_in(folder: &Path) -> io::Result<Vec<Self>> {
        let paths = fs::read_dir(folder)?.map(|entry| Ok(entry?.path()));
        let mut paths = paths.collect::<io::Result<Vec<_>>>()?;
        paths.retain(|path| Item::at(path.clone()).path == *path);
        paths.sort();
        Ok(paths.into_iter().map(Item::at).filter(|item| is_visible(&item.name)).collect())
    }

    /// The items in this folder or zip archive, if it is the download of a learning platform. Gradescope puts
    /// one more folder around them, and so do people who unpack or pack a download.
    pub(crate) fn as_download(&self) -> Option<Vec<Self>> {
        const FOLDERS_AROUND_MAX: usize = 2;
        let mut items = self.inner()?;
        for _ in 0..=FOLDERS_AROUND_MAX {
            let is_crate = |name: &str| [BASE, STANDALONE].contains(&&*name.to_ascii_lowercase());
            if items.iter().any(|item| item.is_folder && is_crate(&item.name)) {
                return None; // this is one student's lab, whatever its other files are called
            }
            if items.iter().any(Item::is_of_lms) {
                return Some(items);
            }
            items.retain(|item| !item.is_document(false));
            let [only] = items.as_slice() else { return None };
            items = only.inner()?;
        }
        None
    }

    fn inner(&self) -> Option<Vec<Self>> {
        match &self.packed {
            Some(packed) if self.is_folder => Some(packed.items(&self.path)),
            None if self.is_folder => Item::all_in(&self.path).ok(),
            None if ending(&self.name) == "zip" => {
                Some(Packed::open(&self.path)?.items(&self.path))
            }
            _ => None,
        }
    }

    pub(crate) fn is_of_lms(&self) -> bool {
        self.label(&Class::default()).is_some()
    }

    pub(super) fn label(&self, class: &Class) -> Option<Label> {
        Label::parse(&self.name, self.is_folder, class)
    }

    /// Whether this item is a document, or a folder of documents, and so cannot contain code.
    pub(crate) fn is_document(&self, is_on_lms: bool) -> bool {
        if self.is_folder {
            let are_documents = |items: Vec<Item>| {
                !items.is_empty() && items.iter().all(|it| !it.is_folder && it.is_document(true))
            };
            return is_on_lms && self.inner().is_some_and(are_documents);
        }
        let ending = ending(&self.name);
        let is_named_so =
            DOCUMENTS.contains(&&*ending) || (is_on_lms && ATTACHMENTS.contains(&&*ending));
        // Students rename archives if a form only takes documents. Office files are archives anyway.
        is_named_so && (OFFICE_FILES.contains(&&*ending) || !self.is_archive())
    }

    fn read_path(&self) -> PathBuf {
        folder::conversion_of(&self.path).unwrap_or_else(|| self.path.clone())
    }

    fn is_archive(&self) -> bool {
        let mut start = Vec::new();
        let read = self.with_file(|from| Ok(from.take(START_BYTES).read_to_end(&mut start)?));
        read.is_ok() && Format::detect(&start).is_some()
    }

    fn with_file<T>(
        &self,
        work: impl FnOnce(&mut dyn Read) -> Result<T, Refusal>,
    ) -> Result<T, Refusal> {
        match &self.packed {
            Some(Packed { archive, files }) => {
                let (_, number) = files.first().ok_or(Refusal::Empty)?;
                work(&mut archive.borrow_mut().by_index(*number)?)
            }
            None => match folder::kind(walkdir::symlink_metadata(&self.path)?.file_type()) {
                Kind::File => work(&mut File::open(self.read_path())?),
                Kind::Link => Err(Refusal::LinkedUpload(self.name.clone())),
                _ => Err(Refusal::Special(self.name.clone())),
            },
        }
    }

    /// Adds everything in this folder or archive to `contents`.
    pub(super) fn unfold(&self, contents: &mut Contents) -> Result<(), Refusal> {
        match &self.packed {
            None => super::walk(&self.read_path(), contents),
            Some(_) if self.is_folder => self.add_as("", contents),
            Some(_) => {
                let copy =
                    self.with_file(|from| super::contents::copy(from, &self.name, &mut 0))?;
                super::archive::walk(&copy, contents)
            }
        }
    }

    /// Adds this item to `contents` under `name`, as one of several files of an attempt.
    pub(super) fn add_as(&self, name: &str, contents: &mut Contents) -> Result<(), Refusal> {
        let inside = if name.is_empty() { String::new() } else { format!("{name}/") };
        if !self.is_folder {
            let add = |from: &mut dyn Read| contents.add(name, Kind::File, || Ok(Box::new(from)));
            return self.with_file(add).map(drop);
        }
        let Some(Packed { archive, files }) = &self.packed else {
            return folder::walk(&self.path, &inside, contents);
        };
        let archive = &mut *archive.borrow_mut();
        for (below, number) in files {
            let kind = kind_in_zip(archive.by_index_raw(*number)?.unix_mode(), false);
            let file = archive.by_index(*number);
            contents.add(&format!("{inside}{below}"), kind, || Ok(Box::new(file?)))?;
        }
        Ok(())
    }
}

impl Packed {
    fn open(path: &Path) -> Option<Self> {
        let archive = ZipArchive::new(BufReader::new(File::open(path).ok()?)).ok()?;
        let mut files = Vec::new();
        for (number, raw) in archive.file_names_raw().enumerate() {
            let name = match str::from_utf8(raw) {
                Ok(name) => name.to_owned(),
                Err(_) => archive.name_for_index(number)?.ok()?.into_owned(), // a code page of DOS
            };
            if !name.ends_with(['/', '\\']) {
                files.push((name, number));
            }
        }
        Some(Packed { archive: Rc::new(RefCell::new(archive)), files })
    }

    /// Groups the archive's files into its top-level files and folders.
    fn items(&self, path: &Path) -> Vec<Item> {
        let mut tops = BTreeMap::<&str, Vec<(String, usize)>>::new();
        for (name, number) in &self.files {
            if let Some((top, below)) = parts(name).split_first()
                && is_visible(top)
            {
                tops.entry(top).or_default().push((below.join("/"), *number));
            }
        }
        let item = |(name, files): (&str, Vec<(String, usize)>)| Item {
            name: name.to_owned(),
            path: path.join(name),
            is_folder: files.iter().any(|(below, _)| !below.is_empty()),
            packed: Some(Packed { archive: self.archive.clone(), files }),
        };
        tops.into_iter().map(item).collect()
    }
}

fn is_visible(name: &str) -> bool {
    !name.starts_with('.') && !is_litter(name)
}
