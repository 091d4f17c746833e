//! The pictures of a submission's failures.

use std::path::PathBuf;

use lab_picture::{Picture, View};

use super::Submission;
use crate::reports::files;
use crate::results::PICTURES;
use crate::run::picture::NoPicture;
use crate::run::plan::Run;
use crate::run::report::PictureLink;

/// A marker file in a submission's results. It exists from the build until the pictures are drawn,
/// so that the next grading can draw those that an interrupted one has left out.
const PICTURES_DUE: &str = ".pictures-due";

/// How a trace is laid out for reports that show it as terminal text.
const TRACE: View = View {
    width: 100,
    lines_max: Some(60),
    every_message: false,
    server: None,
    term: None,
    index: None,
    is_colored: true,
};

impl Submission {
    pub(super) fn expect_pictures(&mut self) {
        self.keep_first_error(
            self.pictures_due().map_or(Ok(()), |file| files::write_text("", &file)),
        );
    }

    pub(crate) fn pictures_drawn(&self) {
        // If the marker cannot be removed, the next grading only draws the pictures again.
        let _ = self.pictures_due().map(std::fs::remove_file);
    }

    pub(super) fn pictures_due(&self) -> Option<PathBuf> {
        Some(self.results.as_ref()?.folder.join(PICTURES_DUE))
    }

    /// Writes the picture of a failed run to `file`, and links it in the report. If `made` is
    /// `None`, links the page that an earlier grading of the same code has left.
    pub(crate) fn keep_picture(
        &mut self,
        run: &Run,
        file: &str,
        made: Option<Result<Picture, NoPicture>>,
    ) {
        let Some(folder) = &self.pictures else { return };
        let path = folder.join(file);
        let picture = match made {
            Some(Ok(mut picture)) => {
                let sources = self.sources.as_deref();
                picture.add_sources(|file| sources?.files.get(file).cloned());
                let written = files::write_page(&picture, &path);
                if written.is_err() {
                    return self.keep_first_error(written);
                }
                picture
            }
            // The run's failure message already says that the process died.
            Some(Err(NoPicture::Died)) => return,
            Some(Err(why)) => {
                return self.report.add_picture(run, PictureLink::Missing(why.to_string()));
            }
            None => {
                match std::fs::read_to_string(&path).ok().as_deref().and_then(Picture::from_page) {
                    Some(picture) => picture,
                    None => return,
                }
            }
        };
        let path = format!("{PICTURES}/{file}");
        let trace = lab_picture::trace(&picture, &TRACE);
        self.report.add_picture(run, PictureLink::Page { path, trace });
    }
}
