//! The reference and the skeletons must get none of the warnings of `lab_bans` about student code.

use std::path::Path;

use lab_bans::warnings;

fn project() -> &'static Path {
    Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/.."))
}

#[test]
fn the_reference_and_the_skeletons_get_no_warning() {
    assert_eq!(warnings(project()), [""; 0]);
    assert_eq!(warnings(&project().join("handout")), [""; 0]);
}
