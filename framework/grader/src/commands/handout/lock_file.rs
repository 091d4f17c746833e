//! Makes the lock file of a hand-out fit its manifests, so that no build changes it.

use std::path::Path;
use std::process::Stdio;

use super::manifests;
use crate::build::compile::cargo;
use crate::support::print::remark;

pub(super) const NAME: &str = "Cargo.lock";

/// Lets cargo drop the packages that `folder` does not need, and add those that its student uses.
/// No version changes. Cargo starts in `source`, so that it uses the cargo settings of that folder.
pub(super) fn resolve(source: &Path, folder: &Path) {
    let update = |flags: &[&str]| -> std::io::Result<bool> {
        let mut cargo = cargo();
        cargo.args(["update", "--workspace", "--manifest-path"]);
        cargo.arg(std::path::absolute(folder.join(manifests::NAME))?).args(flags);
        Ok(cargo.current_dir(source).stdin(Stdio::null()).output()?.status.success())
    };
    if !update(&["--offline"]).unwrap_or(false) && !update(&[]).unwrap_or(false) {
        remark!(
            "note    `{NAME}` may be out of date, because `cargo update --workspace` fails in {}; \
             run it there to see why",
            folder.display()
        );
    }
}
