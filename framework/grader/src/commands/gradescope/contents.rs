//! The files of the autograder.
//!
//! They come from allowlists, because a checkout also has rosters, downloads and results.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use crate::error::GradeError;
use crate::lab::{layout, points, student_crates};
use crate::support::files::{is_litter, paths_below};
use crate::support::pack;

const RECIPE: &str = "recipes/gradescope";
/// The script that Gradescope runs for each upload.
pub(super) const ENTRY_POINT: &str = "run_autograder";
const SETTINGS: &str = "settings.sh";
/// The beginning of the line in `SETTINGS` that names the parts.
const PARTS: &str = "PARTS=";
const HIDDEN: &str = "hidden";
const MANIFEST: &str = "Cargo.toml";

/// The content of each file, by its path in the archive.
pub(super) struct Contents(BTreeMap<PathBuf, Vec<u8>>);

impl Contents {
    /// The recipe, the files that students get, and the Rust sources of all crates. Cargo builds
    /// nothing in a workspace that lacks a member.
    pub(super) fn read(project: &Path) -> Result<Self, GradeError> {
        let mut paths = Vec::new();
        for place in layout::handed_out().chain([MANIFEST, "handout/workspace.toml"]) {
            paths.extend(paths_below(project, &project.join(place)));
        }
        paths.retain(|path| !layout::is_test(path) && !is_litter(path));
        let file = project.join(MANIFEST);
        let manifest = toml::from_slice(&read(&file)?)
            .map_err(|error| GradeError::NotRead { path: file, why: error.to_string() })?;
        for member in layout::members(&manifest).map(Path::new) {
            paths.push(member.join(MANIFEST));
            for place in ["build.rs", "src", "tests", "benches", "examples"] {
                let files = paths_below(project, &project.join(member).join(place));
                paths.extend(files.into_iter().filter(|path| student_crates::is_source(path)));
            }
        }
        let mut files = BTreeMap::new();
        for path in paths {
            files.insert(path.clone(), read(&project.join(path))?);
        }
        for name in ["setup.sh", ENTRY_POINT, SETTINGS] {
            files.insert(name.into(), read(&project.join(RECIPE).join(name))?);
        }
        Ok(Contents(files))
    }

    /// Makes `text`, the content of `points_file`, the lab's points file. Adds the tests in the
    /// folder `hidden`, and names them there.
    pub(super) fn add_points(
        &mut self,
        text: &str,
        points_file: &Path,
        hidden: Option<&Path>,
    ) -> Result<(), GradeError> {
        let Some(hidden) = hidden else {
            self.0.insert(points::FILE.into(), text.into());
            return Ok(());
        };
        let mut paths = paths_below(hidden, hidden);
        paths.retain(|path| student_crates::is_source(path));
        if paths.is_empty() || !hidden.is_dir() {
            let why = "it is not a folder with hidden tests".to_owned();
            return Err(GradeError::NotRead { path: hidden.to_owned(), why });
        }
        // The main points file may be in that folder, and its parts must not come twice.
        let own_points = hidden.join("grading.toml").canonicalize().ok();
        if own_points.is_some() && own_points != points_file.canonicalize().ok() {
            paths.push("grading.toml".into());
        }
        for path in paths {
            self.0.insert(Path::new(HIDDEN).join(&path), read(&hidden.join(path))?);
        }
        let text = points::with_hidden_folder(text, &format!("../{HIDDEN}")).map_err(|error| {
            GradeError::NotRead { path: points_file.to_owned(), why: error.to_string() }
        })?;
        self.0.insert(points::FILE.into(), text.into());
        Ok(())
    }

    /// The parts that the recipe names.
    pub(super) fn parts(&self) -> Vec<String> {
        let settings = self.settings();
        let line = settings.lines().filter_map(|line| line.strip_prefix(PARTS)).next_back();
        let value = line.and_then(|it| it.split('#').next()).unwrap_or_default();
        value.replace(['"', '\''], "").split_whitespace().map(str::to_owned).collect()
    }

    pub(super) fn set_parts(&mut self, parts: &[String]) {
        let settings = self.settings();
        let new = format!("{PARTS}\"{}\"", parts.join(" "));
        let mut lines: Vec<_> =
            settings.lines().map(|it| if it.starts_with(PARTS) { &new } else { it }).collect();
        if !lines.contains(&new.as_str()) {
            lines.push(&new);
        }
        self.0.insert(SETTINGS.into(), (lines.join("\n") + "\n").into());
    }

    fn settings(&self) -> String {
        String::from_utf8_lossy(&self.0[Path::new(SETTINGS)]).into_owned()
    }

    pub(super) fn into_files(self) -> Vec<pack::File> {
        self.0.into_iter().map(|(path, bytes)| (path.display().to_string(), bytes)).collect()
    }
}

fn read(file: &Path) -> Result<Vec<u8>, GradeError> {
    fs::read(file)
        .map_err(|error| GradeError::NotRead { path: file.to_owned(), why: error.to_string() })
}
