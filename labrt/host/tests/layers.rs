//! Neither the files of this crate nor its top-level modules import each other in a cycle.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

/// The path of a module, such as `["engine", "task"]`.
type Module = Vec<String>;
type Imports = BTreeMap<Module, BTreeSet<Module>>;

/// Adds the code of each module below `path`, without comments and unit tests.
fn add_sources(path: &Path, mut module: Module, sources: &mut BTreeMap<Module, String>) {
    if path.is_dir() {
        for entry in fs::read_dir(path).expect("a folder of sources") {
            let path = entry.expect("a source").path();
            let name = path.file_stem().expect("a name").to_string_lossy().into_owned();
            add_sources(&path, [module.clone(), vec![name]].concat(), sources);
        }
        return;
    }
    module.retain(|name| name != "mod" && name != "lib");
    let text = fs::read_to_string(path).expect("a source");
    let code = text.lines().take_while(|line| *line != "#[cfg(test)]");
    let code: Vec<_> = code.filter(|line| !line.trim_start().starts_with("//")).collect();
    sources.insert(module, code.join("\n"));
}

/// The paths in `code`. A list such as `super::{a, b}` gives one for each item.
fn paths(code: &str) -> Vec<String> {
    let is_outside = |c: char| !c.is_alphanumeric() && !"_:".contains(c);
    let mut paths: Vec<String> = code.split(is_outside).map(str::to_owned).collect();
    for (at, _) in code.match_indices("::{") {
        let prefix = code[..at].rsplit(is_outside).next().unwrap_or_default();
        let items = code[at + 3..].split('}').next().unwrap_or_default().split(',');
        paths.extend(items.map(|item| format!("{prefix}::{}", item.trim())));
    }
    paths.retain(|path| path.contains("::") && !path.ends_with("::"));
    paths
}

fn imports() -> Imports {
    let mut sources = BTreeMap::new();
    add_sources(Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/src")), Vec::new(), &mut sources);
    let resolve = |from: &Module, path: &str| {
        let mut module = from.clone();
        for name in path.split("::") {
            match name {
                "crate" => module.clear(),
                "super" => drop(module.pop()),
                _ if sources.contains_key(&[&module[..], &[name.to_owned()]].concat()) => {
                    module.push(name.to_owned());
                }
                _ => break,
            }
        }
        // Every file may use this type. Any other name of `lib.rs` would close a circle.
        (module != *from && path != "crate::Place").then_some(module)
    };
    let imported = |(module, code): (&Module, &String)| {
        (module.clone(), paths(code).iter().filter_map(|path| resolve(module, path)).collect())
    };
    sources.iter().map(imported).collect()
}

/// The same imports, with each top-level module as one.
fn top_level_imports(imports: &Imports) -> Imports {
    let top = |module: &Module| Module::from_iter(module.first().cloned());
    let mut merged = Imports::new();
    for (module, used) in imports {
        let others = used.iter().map(top).filter(|used| *used != top(module));
        merged.entry(top(module)).or_default().extend(others);
    }
    merged
}

/// The modules that are in a circle, or import one that is.
fn in_circles(mut imports: Imports) -> Vec<String> {
    loop {
        let left: BTreeSet<Module> = imports.keys().cloned().collect();
        imports.retain(|_, used| !used.is_disjoint(&left));
        if imports.len() == left.len() {
            return left.iter().map(|module| module.join("::")).collect();
        }
    }
}

#[test]
fn no_modules_import_each_other() {
    assert_eq!(in_circles(imports()), [""; 0]);
    assert_eq!(in_circles(top_level_imports(&imports())), [""; 0]);
}

#[test]
fn a_circle_is_named() {
    let module = |path: &str| Module::from_iter(path.split("::").map(str::to_owned));
    let mut imports = imports();
    imports.entry(module("engine::timers")).or_default().insert(module("engine::state"));
    let named = in_circles(imports);
    assert!(named.iter().any(|module| module == "engine::timers"), "{named:?}");
}
