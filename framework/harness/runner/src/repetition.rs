//! Explains why two runs of one seed took different steps.

use labrt_host::SeededInputs;

use crate::folders;

/// Says why such a run has no picture.
pub(crate) fn no_picture() -> String {
    format!("none: the same seed took other steps when the run was repeated; {}", likely_cause())
}

/// Describes the likely cause of the nondeterminism. It knows more after a run in this process.
fn likely_cause() -> String {
    let SeededInputs { clocks, hash_maps } = SeededInputs::in_last_run();
    if let Some(found) = lab_bans::unseeded_input(&folders::own_workspace(), clocks, hash_maps) {
        return format!("the likely cause: {found}");
    }
    let mut inputs = Vec::new();
    if !hash_maps {
        inputs.push("the order of a HashMap");
    }
    if !clocks {
        inputs.push("a clock of std");
    }
    inputs.extend(["a static", "a file"]);
    format!("does the code depend on {} or an address? no seed decides these", inputs.join(", "))
}
