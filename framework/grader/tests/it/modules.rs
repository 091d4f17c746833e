//! The modules of the grader and of the battery use each other in one direction only.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

type Uses = BTreeMap<String, BTreeSet<String>>;

/// The modules of a crate, by their path, and the code of each without its unit tests.
fn modules(folder: &Path, path: &str, into: &mut BTreeMap<String, String>) {
    for entry in fs::read_dir(folder).expect("a folder of sources").flatten() {
        let name = entry.file_name().into_string().expect("a plain name");
        let below = |name: &str| format!("{path}{}{name}", if path.is_empty() { "" } else { "::" });
        if entry.path().is_dir() {
            modules(&entry.path(), &below(&name), into);
            continue;
        }
        let text = fs::read_to_string(entry.path()).expect("a source");
        let code = text.split("#[cfg(test)]\nmod ").next().unwrap_or_default().to_owned();
        match name.trim_end_matches(".rs") {
            "lib" | "main" => {}
            "mod" => drop(into.insert(path.to_owned(), code)),
            name => drop(into.insert(below(name), code)),
        }
    }
}

/// The paths in a use declaration: `a::{b, c::d}` is `a::b` and `a::c::d`.
fn paths(tree: &str) -> Vec<String> {
    let Some((front, inner)) = tree.split_once('{') else { return vec![tree.trim().to_owned()] };
    let inner = &inner[..inner.rfind('}').expect("a brace that ends it")];
    let mut depth = 0;
    let parts = inner.split(|symbol: char| {
        depth += i32::from(symbol == '{') - i32::from(symbol == '}');
        symbol == ',' && depth == 0
    });
    let parts = parts.filter(|part| !part.trim().is_empty()).flat_map(paths);
    parts.map(|path| format!("{}{path}", front.trim())).collect()
}

/// The modules that each module uses, by its `use crate::...` and `use super::...`.
fn uses(modules: &BTreeMap<String, String>) -> Uses {
    let mut uses = Uses::new();
    for (module, code) in modules {
        let parent =
            module.rsplit_once("::").map_or(String::new(), |(parent, _)| format!("{parent}::"));
        let own = uses.entry(module.clone()).or_default();
        let lines = code.replace("\npub(crate) use ", "\nuse ");
        for declaration in lines.split("\nuse ").skip(1).filter_map(|it| it.split(';').next()) {
            for path in paths(declaration) {
                let path = match (path.strip_prefix("crate::"), path.strip_prefix("super::")) {
                    (Some(path), _) => path.to_owned(),
                    (None, Some(path)) => format!("{parent}{path}"),
                    (None, None) => continue,
                };
                let ends = path.match_indices("::").map(|(at, _)| &path[..at]).chain([&*path]);
                own.extend(ends.filter(|end| modules.contains_key(*end)).last().map(str::to_owned));
            }
        }
        own.remove(module);
    }
    uses
}

/// The dependencies between top-level modules, each of which stands for all modules below it.
fn topmost(uses: &Uses) -> Uses {
    let top = |module: &String| module.split("::").next().unwrap_or_default().to_owned();
    let mut all = Uses::new();
    for (module, used) in uses {
        all.entry(top(module)).or_default().extend(used.iter().map(top));
    }
    for (module, used) in &mut all {
        used.remove(module);
    }
    all
}

/// The modules that are part of a dependency cycle.
fn circles(uses: &Uses) -> Vec<&str> {
    let leads_back = |start: &&String| {
        let mut open = vec![*start];
        let mut seen = BTreeSet::new();
        while let Some(module) = open.pop() {
            for used in uses.get(module).into_iter().flatten() {
                if used == *start {
                    return true;
                }
                if seen.insert(used) {
                    open.push(used);
                }
            }
        }
        false
    };
    uses.keys().filter(leads_back).map(String::as_str).collect()
}

#[test]
fn no_module_of_the_grader_uses_itself_through_others() {
    assert_no_circle("src", ["course::merge", "results"]);
}

#[test]
fn no_module_of_the_battery_uses_itself_through_others() {
    // Check each crate alone, because cargo already forbids cycles between crates.
    assert_no_circle("../harness/runner/src", ["penalty", "test"]);
    assert_no_circle("../harness/trace/src", ["recording::recorder", "state"]);
    assert_no_circle("../harness/drawing/src", ["calls", "events"]);
    assert_no_circle("../harness/diagnosis/src", ["guesses", "evidence"]);
    assert_no_circle("../harness/random/src", ["nemesis", "plan"]);
    assert_no_circle("../harness/cluster/src", ["core::lab", "core::group"]);
    assert_no_circle_of_files("../harness/rules/src", ["checkers", "observations"]);
    assert_no_circle("../harness/messages/src", ["transit", "figure2"]);
    assert_no_circle("../harness/history/src", ["rounds", "search"]);
}

/// The search for cycles sees neither a path outside `use`, nor the module behind a re-export in
/// `lib.rs`, so the cluster crate must avoid both.
#[test]
fn the_cluster_hides_no_import_from_the_search() {
    let mut found = BTreeMap::new();
    modules(&Path::new(env!("CARGO_MANIFEST_DIR")).join("../harness/cluster/src"), "", &mut found);
    for (module, code) in &found {
        for line in code.lines().filter(|line| line.contains("crate::") && !line.contains("//")) {
            let top = line.strip_prefix("use crate::").and_then(|path| path.split("::").next());
            let is_visible = top.is_some_and(|top| found.contains_key(top));
            assert!(is_visible, "{module}: write `use crate::MODULE::...` instead of `{line}`");
        }
    }
}

/// Checks that the files in `folder` form no cycle. The search must also find that `one` uses
/// `other`, or it could pass without having read anything.
fn assert_no_circle_of_files(folder: &str, [one, other]: [&str; 2]) -> Uses {
    let mut found = BTreeMap::new();
    modules(&Path::new(env!("CARGO_MANIFEST_DIR")).join(folder), "", &mut found);
    let uses = uses(&found);
    assert!(uses[one].contains(other), "the test finds `use` declarations: {:?}", uses[one]);
    assert_eq!(circles(&uses), [""; 0], "these files use each other: {uses:#?}");
    uses
}

fn assert_no_circle(folder: &str, known_use: [&str; 2]) {
    let topmost = topmost(&assert_no_circle_of_files(folder, known_use));
    assert_eq!(circles(&topmost), [""; 0], "these folders use each other: {topmost:#?}");
}

#[test]
fn the_search_finds_a_circle_and_no_chain() {
    let uses_of = |files: [(&str, &str); 3]| {
        let code = |(name, code): (&str, &str)| (name.to_owned(), code.to_owned());
        uses(&files.map(code).into())
    };
    let chain =
        uses_of([("a", "\nuse crate::b::{C, d::E};"), ("b", ""), ("b::d", "\nuse super::Y;")]);
    assert_eq!(circles(&chain), [""; 0], "{chain:?}");
    let circle = uses_of([
        ("a", "\nuse crate::{x, b};"),
        ("b", "\nuse crate::c::X;"),
        ("c", "\nuse super::a;"),
    ]);
    assert_eq!(circles(&circle), ["a", "b", "c"], "{circle:?}");
}
