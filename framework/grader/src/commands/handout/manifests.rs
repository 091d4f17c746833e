//! Turns the project's manifests into those of a hand-out. They keep their comments and their layout.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use toml_edit::{Array, DocumentMut, Item, table, value};

use crate::error::GradeError;
use crate::lab::student_crates;
use crate::support::files::{files_below, write_bytes};

pub(super) const NAME: &str = "Cargo.toml";
/// The package with the battery.
pub(super) const BATTERY: &str = "tests/Cargo.toml";

/// Writes the root manifest, with the members in the file `members`. A plain `cargo test` then runs the
/// battery, and the unit tests of `crates`.
pub(super) fn write_root(
    project: &Path,
    members: &Path,
    folder: &Path,
    crates: &[&str],
) -> Result<(), GradeError> {
    let mut manifest = read(&project.join(NAME))?;
    let members = read(members)?;
    if let Some(workspace) = manifest.get_mut("workspace").and_then(Item::as_table_mut) {
        workspace.remove("exclude");
        let own = members.get("workspace").and_then(Item::as_table);
        let keys = ["members", "default-members"].into_iter();
        for (key, item) in keys.filter_map(|key| own?.get_key_value(key)) {
            workspace.insert_formatted(key, item.clone());
        }
        let tested: Array = crates.iter().copied().chain(["tests"]).collect();
        workspace["default-members"] = value(tested);
    }
    write_bytes(manifest.to_string().as_bytes(), &folder.join(NAME))
}

/// Takes these `crates` out of the root manifest in `folder`.
pub(super) fn remove_members(folder: &Path, crates: &[&str]) -> Result<(), GradeError> {
    let remove_keys = |table: Option<&mut Item>| {
        if let Some(table) = table.and_then(Item::as_table_like_mut) {
            crates.iter().for_each(|krate| drop(table.remove(krate)));
        }
    };
    edit(&folder.join(NAME), |manifest| {
        if let Some(members) = manifest["workspace"]["members"].as_array_mut() {
            members.retain(|member| !member.as_str().is_some_and(|it| crates.contains(&it)));
        }
        remove_keys(manifest["workspace"].get_mut("dependencies"));
        // Cargo warns about the settings of a package that it does not find.
        let profiles = manifest.get_mut("profile").and_then(Item::as_table_like_mut);
        for (_, profile) in profiles.into_iter().flat_map(|it| it.iter_mut()) {
            remove_keys(profile.as_table_like_mut().and_then(|it| it.get_mut("package")));
        }
    })
}

/// Takes the dependencies that no member uses out of the root manifest in `folder`. Cargo would warn
/// about each of them in every command.
pub(super) fn remove_unused_dependencies(folder: &Path) -> Result<(), GradeError> {
    let mut used = BTreeSet::new();
    for file in files_below(folder).map_err(GradeError::not_written(folder))? {
        if file.ends_with(NAME) && file != folder.join(NAME) {
            used.extend(dependencies(&read(&file)?));
        }
    }
    edit(&folder.join(NAME), |manifest| {
        if let Some(shared) =
            manifest["workspace"].get_mut("dependencies").and_then(Item::as_table_mut)
        {
            shared.retain(|name, _| used.contains(name));
        }
    })
}

/// The names of a package's dependencies of all kinds, for all platforms.
fn dependencies(manifest: &DocumentMut) -> Vec<String> {
    let targets = manifest.get("target").and_then(Item::as_table_like);
    let targets = targets.into_iter().flat_map(|it| it.iter()).map(|(_, target)| target);
    let kinds = ["dependencies", "dev-dependencies", "build-dependencies"];
    let places = targets.chain([manifest.as_item()]);
    let tables = places.flat_map(|place| kinds.map(|kind| place.get(kind)?.as_table_like()));
    tables.flatten().flat_map(|table| table.iter()).map(|(name, _)| name.to_owned()).collect()
}

/// Makes the battery's package in `folder` build only these `crates`, and lab 5 if `has_lab_5` is
/// set.
pub(super) fn limit_battery(
    folder: &Path,
    crates: &[&str],
    has_lab_5: bool,
) -> Result<(), GradeError> {
    edit(&folder.join(BATTERY), |manifest| {
        switch_off_library_tests(manifest);
        if let Some(bound) = manifest.get_mut("dev-dependencies").and_then(Item::as_table_mut) {
            bound.retain(|name, _| !student_crates::has(name) || crates.contains(&name));
        }
        let default = manifest.get_mut("features").and_then(|it| it["default"].as_array_mut());
        if has_lab_5 && let Some(default) = default {
            default.insert(0, "extensions");
            default.fmt();
        }
    })
}

/// Takes the tests and benchmarks, and the crates that only they need, out of the manifest `file`.
pub(super) fn remove_tests(file: &Path) -> Result<(), GradeError> {
    edit(file, |manifest| {
        for key in ["test", "bench", "dev-dependencies"] {
            manifest.remove(key);
        }
        let targets = manifest.get_mut("target").and_then(Item::as_table_like_mut);
        for (_, target) in targets.into_iter().flat_map(|it| it.iter_mut()) {
            target.as_table_like_mut().and_then(|it| it.remove("dev-dependencies"));
        }
        if file.with_file_name("src/lib.rs").exists() {
            switch_off_library_tests(manifest);
        }
    })
}

/// Switches off unit tests and doc tests. Doc tests, too, may need the removed dev-dependencies.
fn switch_off_library_tests(manifest: &mut DocumentMut) {
    let library = manifest.entry("lib").or_insert_with(table);
    library["test"] = value(false);
    library["doctest"] = value(false);
}

fn edit(file: &Path, change: impl FnOnce(&mut DocumentMut)) -> Result<(), GradeError> {
    let mut manifest = read(file)?;
    change(&mut manifest);
    write_bytes(manifest.to_string().as_bytes(), file)
}

fn read(file: &Path) -> Result<DocumentMut, GradeError> {
    let not_read = |why: String| GradeError::NotRead { path: file.to_owned(), why };
    let text = fs::read_to_string(file).map_err(|error| not_read(error.to_string()))?;
    text.parse().map_err(|error: toml_edit::TomlError| not_read(error.to_string()))
}
