//! Reads those of the user's cargo settings that affect the grader's builds.

use std::fs;
use std::path::{Path, PathBuf};

use toml::{Table, Value};

/// The prefixes of environment variables that can change the compiled code, or where cargo puts it.
const CHANGING_VARIABLES: [&str; 6] = [
    "RUSTFLAGS",
    "RUSTC_WORKSPACE_WRAPPER",
    "CARGO_ENCODED_RUSTFLAGS",
    "CARGO_BUILD_RUST",
    "CARGO_BUILD_TARGET",
    "CARGO_TARGET_",
];
/// The keys of the table `build` that can have the same effect.
const CHANGING_KEYS: [&str; 4] = ["target", "rustflags", "rustc", "rustc-workspace-wrapper"];

#[derive(Debug, Default)]
pub(super) struct Settings {
    /// The configuration files, the files that they include, and the folders of vendored crates
    /// that they name. Cargo stops if it cannot read one of them.
    pub(super) paths: Vec<PathBuf>,
    /// Whether the settings name a target, a compiler, flags or a linker.
    pub(super) change_builds: bool,
    /// Whether a file names a program that starts the compiler, such as sccache.
    pub(super) name_a_wrapper: bool,
}

impl Settings {
    /// Finds the settings for cargo commands in `folder`. `variables` are the names of the
    /// environment variables that are set.
    pub(super) fn find(
        folder: &Path,
        cargo_home: &Path,
        mut variables: impl Iterator<Item = String>,
    ) -> Self {
        let change_builds = variables.any(|name| {
            let is_listed = CHANGING_VARIABLES.iter().any(|it| name.starts_with(it));
            name == "RUSTC" || is_listed && !name.ends_with("_DIR")
        });
        let mut settings = Settings { change_builds, ..Settings::default() };
        let above = folder.ancestors().map(|folder| folder.join(".cargo"));
        for place in above.chain([cargo_home.to_owned()]) {
            settings.add_file(&place.join("config.toml"));
            settings.add_file(&place.join("config"));
        }
        settings
    }

    fn add_file(&mut self, file: &Path) {
        let Ok(file) = file.canonicalize() else { return };
        if self.paths.contains(&file) {
            return;
        }
        self.paths.push(file.clone());
        let text = fs::read_to_string(&file).unwrap_or_default();
        let (Ok(table), Some(folder)) = (toml::from_str::<Table>(&text), file.parent()) else {
            // Cargo may still be able to parse the file, so assume the worst.
            self.change_builds = true;
            self.name_a_wrapper = true;
            return;
        };

        let build = table.get("build").and_then(Value::as_table);
        for key in build.into_iter().flat_map(Table::keys) {
            self.change_builds |= CHANGING_KEYS.contains(&key.as_str());
            self.name_a_wrapper |= key.ends_with("wrapper");
        }
        // The key `runner`, which a hand-out sets, does not count: it only starts the built
        // programs.
        let targets = table.get("target").and_then(Value::as_table);
        let settings = targets.into_iter().flat_map(Table::values).filter_map(Value::as_table);
        self.change_builds |= settings.flat_map(Table::keys).any(|key| key != "runner");
        for entry in table.get("include").and_then(Value::as_array).into_iter().flatten() {
            if let Some(path) = entry.get("path").unwrap_or(entry).as_str() {
                self.add_file(&folder.join(path));
            }
        }
        let sources = table.get("source").and_then(Value::as_table);
        for source in sources.into_iter().flat_map(Table::values) {
            let place = source.get("directory").or(source.get("local-registry"));
            if let Some(path) = place.and_then(Value::as_str) {
                self.paths.push(folder.join("..").join(path));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Whether the settings change builds, and whether they name a wrapper.
    fn found(text: &str, variable: &str) -> (bool, bool) {
        let home = tempfile::tempdir().expect("a folder");
        fs::write(home.path().join("config.toml"), "include = [\"more.toml\"]").expect("a file");
        fs::write(home.path().join("more.toml"), text).expect("a file");
        let settings = Settings::find(Path::new("/"), home.path(), [variable.into()].into_iter());
        (settings.change_builds, settings.name_a_wrapper)
    }

    #[test]
    fn only_settings_that_change_the_compiled_code_count() {
        assert_eq!(found("build.jobs = 3\nnet.offline = true", "CARGO_TARGET_DIR"), (false, false));
        assert_eq!(found("", "RUSTC"), (true, false));
        assert_eq!(found("build.rustc-wrapper = \"sccache\"", "HOME"), (false, true));
        assert_eq!(found("target.'cfg(unix)'.linker = \"clang\"", "HOME"), (true, false));
        let handed_out = include_str!("../../../../handout/.cargo/config.toml");
        assert_eq!(found(handed_out, "HOME"), (false, false));
        assert_eq!(found("build.target = \"wasm32-wasip1\"", "HOME"), (true, false));
        assert_eq!(found("", "RUSTFLAGS"), (true, false));
        assert_eq!(found("", "CARGO_TARGET_AARCH64_APPLE_DARWIN_LINKER"), (true, false));
    }
}
