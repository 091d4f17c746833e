//! The modules of this crate do not import each other in a circle.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

/// For each top-level module, the names that its code uses after `crate::`.
type Imports = BTreeMap<String, BTreeSet<String>>;

fn add_imports(path: &Path, names: &mut BTreeSet<String>) {
    if path.is_dir() {
        for entry in fs::read_dir(path).expect("a folder of sources") {
            add_imports(&entry.expect("a source").path(), names);
        }
        return;
    }
    let text = fs::read_to_string(path).expect("a source");
    for line in text.lines().filter(|line| !line.trim_start().starts_with("//")) {
        for after in line.split("crate::").skip(1) {
            names.insert(after.chars().take_while(|c| c.is_alphanumeric() || *c == '_').collect());
        }
    }
}

fn imports() -> Imports {
    let mut imports = Imports::new();
    for entry in fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/src")).expect("the sources") {
        let path = entry.expect("a source").path();
        let module = path.file_stem().expect("a name").to_string_lossy().into_owned();
        add_imports(&path, imports.entry(module).or_default());
    }
    imports
}

/// The modules that are in a circle, or import one that is.
fn in_circles(mut imports: Imports) -> Vec<String> {
    loop {
        let left: BTreeSet<String> = imports.keys().cloned().collect();
        imports
            .retain(|module, names| names.iter().any(|name| name != module && left.contains(name)));
        if imports.len() == left.len() {
            return left.into_iter().collect();
        }
    }
}

#[test]
fn no_modules_import_each_other() {
    assert_eq!(in_circles(imports()), [""; 0]);
}

#[test]
fn a_circle_is_named() {
    let mut imports = imports();
    imports.entry("engine".to_owned()).or_default().insert("dispatch".to_owned());
    let named = in_circles(imports);
    assert!(named.iter().any(|module| module == "engine"), "{named:?}");
}

/// A name that `lib.rs` re-exports would hide its module from the first test.
#[test]
fn each_import_names_its_module() {
    let imports = imports();
    for (module, names) in &imports {
        for name in names {
            assert!(name == "Place" || imports.contains_key(name), "{module} uses crate::{name}");
        }
    }
}
