//! Formats the source locations of a submission.

use std::cell::RefCell;
use std::collections::BTreeMap;

use lab_report::places::is_submission_file;
use labrt_host::Place;

thread_local! {
    /// Whether each file is the submission's. A long trace asks a million times about a few files.
    static IS_SUBMITTED: RefCell<BTreeMap<&'static str, bool>> = const { RefCell::new(BTreeMap::new()) };
}

/// The place as `file:line`, if it is in the submission.
pub fn line_of(place: Place) -> Option<String> {
    let file = place.file();
    let is_submitted = IS_SUBMITTED
        .with_borrow_mut(|known| *known.entry(file).or_insert_with(|| is_submission_file(file)));
    is_submitted.then(|| format!("{}:{}", file.replace('\\', "/"), place.line()))
}
