//! Tells the lines of the submission from those of the lab.

use std::panic::Location;

/// Whether this file is none of the lab's, in the project or in a registry.
pub(crate) fn is_of_submission(file: &str) -> bool {
    const OF_LAB: [&str; 11] = [
        "/labrt/",
        "/labrt-",
        "/labrpc/",
        "/labrpc-",
        "/labapi/",
        "/labapi-",
        "/harness/src/",
        "/lab-harness-",
        "/tests/src/",
        "/lab-tests-",
        "/library/",
    ];
    let file = format!("/{}", file.replace('\\', "/"));
    !OF_LAB.iter().any(|part| file.contains(part))
}

/// The place as `file:line`, if it is in the submission.
pub(crate) fn line_of(place: &Location<'_>) -> Option<String> {
    let file = place.file().replace('\\', "/");
    is_of_submission(&file).then(|| format!("{file}:{}", place.line()))
}
