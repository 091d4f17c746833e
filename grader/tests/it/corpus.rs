//! Each specimen in the corpus of hostile submissions must still fit the reference that it changes.
//! The example `corpus` grades them.

#[allow(dead_code, reason = "the example checks the result of each one")]
#[path = "../../examples/support/specimen.rs"]
mod specimen;

use std::path::Path;

use specimen::Specimen;

#[test]
fn every_specimen_still_fits_the_reference() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let folder = tempfile::tempdir().expect("a folder");
    let all = Specimen::all(&root.join("selftest/hostile"));
    assert!(all.len() >= 42, "there are only {}", all.len());
    let count = all.len();
    for specimen in all {
        specimen.write(&root, folder.path());
    }
    let written = std::fs::read_dir(folder.path()).expect("the folder").count();
    assert_eq!(written, count, "every specimen makes a submission");
}
