//! Formats the source locations of a submission.

use lab_report::places::is_submission_file;
use labrt_host::Place;

/// The place as `file:line`, if it is in the submission.
pub fn line_of(place: Place) -> Option<String> {
    is_submission_file(place.file())
        .then(|| format!("{}:{}", place.file().replace('\\', "/"), place.line()))
}
