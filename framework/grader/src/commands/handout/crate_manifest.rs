//! Gives the manifest of a student's crate the settings that later releases have added.

use crate::build::compat::log_crate;

/// The table `lib`. It leaves the doc tests to `tests/runner.sh`, because rustdoc rejects the
/// battery's flags.
const LIBRARY: &str =
    "[lib]\ndoctest = false # tests/runner.sh runs them, and so does `cargo test --doc`\n\n";

/// Adds the table `lib` to `manifest`, and the dependency `log` if `may_have_log` is set.
pub(super) fn updated(manifest: &str, may_have_log: bool) -> String {
    let mut text = manifest.to_owned();
    if may_have_log {
        text = log_crate::added_to(&text).unwrap_or(text);
    }
    with_library(&text).unwrap_or(text)
}

/// Inserts the table `lib`. `None` if `manifest` already has one, has no `[dependencies]`, or
/// cannot be parsed.
fn with_library(manifest: &str) -> Option<String> {
    if manifest.parse::<toml::Table>().ok()?.contains_key("lib") {
        return None;
    }
    let mut lines: Vec<&str> = manifest.split_inclusive('\n').collect();
    let place = lines.iter().position(|line| line.trim() == "[dependencies]")?;
    let table = LIBRARY.replace('\n', if manifest.contains("\r\n") { "\r\n" } else { "\n" });
    lines.insert(place, &table);
    Some(lines.concat())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_earlier_manifest_becomes_the_present_one() {
        let present = include_str!("../../../../../raft/Cargo.toml").replace('\r', "");
        let earlier = present.replace(LIBRARY, "").replace("log.workspace = true\n", "");
        assert!(!earlier.contains("[lib]"), "the lab's manifest has another table:\n{earlier}");
        assert_eq!(updated(&earlier, true), present);
        assert_eq!(updated(&earlier.replace('\n', "\r\n"), true), present.replace('\n', "\r\n"));
        assert_eq!(updated(&earlier, false), present.replace("log.workspace = true\n", ""));
    }

    #[test]
    fn the_settings_of_a_student_stay() {
        for manifest in ["[lib]\nbench = false\n[dependencies]\n", "[dependencies", ""] {
            assert_eq!(updated(manifest, false), manifest);
        }
    }
}
