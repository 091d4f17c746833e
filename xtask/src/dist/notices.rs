//! Collects the licences of the libraries that are linked into the archive's programs.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;
use std::path::Path;

use anyhow::{Context, Result, ensure};
use cargo_metadata::{MetadataCommand, Package};
use xshell::{Shell, cmd};

const INTRODUCTION: &str = "\
The programs in this archive contain Rust's standard library and the libraries below, unchanged.
`cargo info NAME@VERSION` downloads the source code of each. The standard library, and each library
without a text here, is used under the Apache License 2.0, which is in LICENSE-APACHE.
";

/// The beginnings of the names of files with a licence or a notice, in upper case.
const FILE_NAMES: [&str; 5] = ["COPYING", "COPYRIGHT", "LICENCE", "LICENSE", "NOTICE"];

/// The notices for the programs with these `manifests`, as they are built for this machine.
pub(super) fn text(sh: &Shell, manifests: &[&str]) -> Result<String> {
    let mut libraries = BTreeMap::new();
    for manifest in manifests {
        libraries.extend(linked(sh, manifest)?.into_iter().map(|it| (label(&it), it)));
    }
    let mut notices = format!("{INTRODUCTION}\n");
    // Many libraries have the same text.
    let mut users: BTreeMap<String, Vec<&str>> = BTreeMap::new();
    for (label, library) in &libraries {
        let licence = library.license.as_deref().unwrap_or("see its text");
        let source = library.repository.as_deref().unwrap_or_default();
        writeln!(notices, "{}", format!("{label}  {licence}  {source}").trim_end())?;
        let folder = library.manifest_path.with_file_name("");
        let texts = texts(sh, folder.as_std_path(), licence).context(label.clone())?;
        texts.into_iter().for_each(|text| users.entry(text).or_default().push(label));
    }
    for (text, labels) in users {
        writeln!(notices, "\n======== {}\n\n{text}", labels.join(", "))?;
    }
    Ok(notices)
}

fn label(library: &Package) -> String {
    format!("{} v{}", library.name, library.version)
}

/// The libraries of others in a program, without those that only its build needs.
fn linked(sh: &Shell, manifest: &str) -> Result<Vec<Package>> {
    let tree = cmd!(sh, "cargo tree --locked --manifest-path {manifest} -e normal,no-proc-macro");
    let tree = tree.args(["--prefix", "none"]).read()?;
    let labels: BTreeSet<&str> = tree.lines().collect();
    let metadata = MetadataCommand::new().manifest_path(sh.current_dir().join(manifest)).exec()?;
    let mut packages = metadata.packages;
    packages.retain(|it| it.source.is_some() && labels.contains(label(it).as_str()));
    Ok(packages)
}

/// The licences and notices in a library's `folder`. `licence` is the expression in its manifest.
fn texts(sh: &Shell, folder: &Path, licence: &str) -> Result<BTreeSet<String>> {
    let mut texts = BTreeSet::new();
    for file in sh.read_dir(folder)? {
        let name = file.file_name().unwrap_or_default().to_string_lossy().to_uppercase();
        if FILE_NAMES.iter().any(|it| name.starts_with(it)) {
            texts.insert(sh.read_file(file)?.trim_end().to_owned());
        }
    }
    let allows_apache = licence.contains("Apache-2.0") && !licence.contains("AND");
    ensure!(!texts.is_empty() || allows_apache, "it has no file with its licence, {licence}");
    Ok(texts)
}

#[cfg(all(test, unix))] // elsewhere the grader has no libraries
mod tests {
    use super::*;
    use crate::shell::{self, find};

    #[test]
    fn the_notices_have_the_linked_libraries_and_no_others() -> Result<()> {
        let notices = text(&shell::new()?, &["framework/grader/Cargo.toml"])?;
        find(r"^colored v\S+  MPL-2.0  https://", &notices)?;
        find(r"^======== colored v\S+\n\nMozilla Public License", &notices)?;
        for other in ["insta", "quote", "lab-report"] {
            assert!(!notices.contains(&format!("\n{other} v")), "{other} is not distributed");
        }
        Ok(())
    }

    #[test]
    fn a_library_needs_a_text_unless_the_archive_has_its_licence() -> Result<()> {
        let sh = Shell::new()?;
        let folder = tempfile::tempdir()?;
        let found = |licence| texts(&sh, folder.path(), licence).map(Vec::from_iter).ok();
        assert_eq!(found("MIT OR Apache-2.0"), Some(Vec::new()));
        assert_eq!(found("MIT"), None);
        assert_eq!(found("MIT AND Apache-2.0"), None);
        sh.write_file(folder.path().join("License.md"), "Copyright\n")?;
        assert_eq!(found("MIT"), Some(vec!["Copyright".to_owned()]));
        Ok(())
    }
}
