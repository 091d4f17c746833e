//! Adds the lines of code that a picture names.

use std::path::{Component, Path};

use crate::{Picture, Place};

const CHARS_MAX: usize = 90;

impl Picture {
    /// Adds the source line of each place at which a thread took a lock or waits. `read` returns a
    /// file of the project, by its path from the project's root.
    pub fn add_sources(&mut self, read: impl Fn(&str) -> Option<String>) {
        let places =
            self.threads.iter_mut().flat_map(|it| it.holds.iter_mut().chain(&mut it.waits_at));
        for place in places {
            place.source = source(place, &read).unwrap_or_default();
        }
    }

    /// Does the same with the files in this folder.
    pub fn add_sources_of(&mut self, project: &Path) {
        self.add_sources(|file| std::fs::read_to_string(project.join(file)).ok());
    }
}

fn source(place: &Place, read: impl Fn(&str) -> Option<String>) -> Option<String> {
    let (file, line) = place.line.rsplit_once(':')?;
    // A place may come from a submission, which must not choose files outside the project.
    let is_inside = Path::new(file).components().all(|part| matches!(part, Component::Normal(_)));
    let text = (is_inside && file.ends_with(".rs")).then_some(file).and_then(read)?;
    let line = text.lines().nth(line.parse::<usize>().ok()?.checked_sub(1)?)?;
    Some(line.trim().chars().take(CHARS_MAX).collect())
}
