//! A hand-out shows a student only the files that matter for the work.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;
use std::process::Command;

use regex_lite::Regex;
use tempfile::TempDir;

use crate::common::run;
use crate::course_project::Course;
use crate::handout::{CRATES, files, handout_with, project};

fn hand_out(parts: &[&str]) -> TempDir {
    let folder = tempfile::tempdir().expect("a folder");
    let output = handout_with(project(), folder.path(), parts);
    assert_eq!((output.code, output.err.lines().count()), (0, 1), "{}", output.err);
    folder
}

/// The files outside the students' crates whose text matches `pattern`.
fn matching(folder: &Path, pattern: &str) -> Vec<String> {
    let pattern = Regex::new(pattern).expect("a valid pattern");
    let mut all = files(folder);
    all.retain(|path| !CRATES.iter().any(|krate| Path::new(path).starts_with(krate)));
    all.retain(|path| fs::read_to_string(folder.join(path)).is_ok_and(|it| pattern.is_match(&it)));
    all.into_iter().collect()
}

#[test]
fn it_has_no_test_or_benchmark_of_the_framework() {
    let tests = r#"(?m)^\s*#\[(test|cfg\(test\))\]|^\[\[bench|"node:test"|'node:test'"#;
    assert!(
        !matching(&project().join("framework/harness/picture"), tests).is_empty(),
        "the search works"
    );
    assert_eq!(matching(hand_out(&[]).path(), tests), [""; 0]);
}

/// The pattern leaves out `VersionedServer`, which has no operation, and `VersionedStore`, which
/// the harness implements in order to record and fake it.
#[test]
fn the_framework_implements_no_trait_that_is_the_task() {
    let task = r"impl(<.*>)? (labapi::)?(Raft|NamedLock|\w+Clerk|(Kv|Ctrler|ShardKv)Server) for \w";
    assert!(!matching(&project().join("kvsrv/src"), task).is_empty(), "the search works");
    let mut found = matching(hand_out(&[]).path(), task);
    found.retain(|path| path.ends_with(".rs"));
    assert_eq!(found, [""; 0]);
}

/// Git reads the patterns of `.ignore` as ripgrep and VS Code do.
#[test]
fn a_search_sees_at_most_250_files() {
    let folder = hand_out(&[]);
    let mut git = Command::new("sh");
    git.args(["-c", "git init -q && git ls-files --others --exclude-from=.ignore"]);
    git.current_dir(&folder);
    let seen = run(git).out;
    for wanted in ["raft/src/lib.rs", "labrt/src/lib.rs", "tests/src/battery.rs", "docs/lab2.md"] {
        assert!(seen.lines().any(|path| path == wanted), "{wanted} is hidden");
    }
    assert!(seen.lines().count() <= 250, "{seen}");
}

/// The links in the pages of `folder` that lead to no file, or to no place in their file.
fn dead_links(folder: &Path) -> Vec<String> {
    let link = Regex::new(r"\]\(([^):#]*)(?:#([^)]+))?\)").expect("a valid pattern");
    let mut dead = Vec::new();
    for page in files(folder).iter().filter(|path| path.ends_with(".md")) {
        let file = folder.join(page);
        for found in link.captures_iter(&fs::read_to_string(&file).expect("a page")) {
            let to =
                if found[1].is_empty() { file.clone() } else { file.with_file_name(&found[1]) };
            let has = |anchor| has_anchor(&fs::read_to_string(&to).unwrap_or_default(), anchor);
            if !to.exists() || found.get(2).is_some_and(|anchor| !has(anchor.as_str())) {
                dead.push(format!("{page}: {}", &found[0]));
            }
        }
    }
    dead
}

fn has_anchor(page: &str, anchor: &str) -> bool {
    let slug = |heading: &str| {
        let text = heading.trim_start_matches('#').trim().to_lowercase().replace(' ', "-");
        text.replace(|it: char| !it.is_alphanumeric() && it != '-' && it != '_', "")
    };
    page.contains(&format!("<a id=\"{anchor}\">"))
        || page.lines().any(|line| line.starts_with('#') && slug(line) == anchor)
}

#[test]
fn no_link_in_its_pages_is_dead() {
    let folder = hand_out(&[]);
    assert_eq!(dead_links(folder.path()), [""; 0]);
    let page = "[a](lab2.md) [b](gone.md) [c](lab2.md#gone) [d](https://rustup.rs)";
    fs::write(folder.path().join("docs/new.md"), page).expect("a file");
    let dead = ["docs/new.md: ](gone.md)", "docs/new.md: ](lab2.md#gone)"];
    assert_eq!(dead_links(folder.path()), dead);
}

#[test]
fn a_lab_without_a_part_in_the_points_file_is_left_out() {
    let course = Course::new();
    course.succeed("project", "handout ann 2A");
    course.append("ann/shardkv/src/clerk.rs", "// Mine.\n");
    let all = course.read("project/tests/grading.toml");
    let mut points: toml::Table = all.parse().expect("TOML");
    points["part"].as_table_mut().expect("parts").retain(|name, _| !name.starts_with(['1', '4']));
    course.write("project/tests/grading.toml", &points.to_string());

    course.succeed("project", "handout lab");
    course.succeed("project", "handout ann --update");
    fs::remove_dir_all(course.path("ann/.before-update")).expect("the backup");
    for folder in ["lab", "ann"] {
        let has = |name: &str| course.path(folder).join(name).exists();
        assert!(!["kvsrv", "shardctrler", "docs/lab1.md", "docs/lab4.md"].into_iter().any(has));
        assert!(has("kvraft") && has("docs/lab3.md"), "a later stage needs them");
        assert_eq!(has("shardkv/Cargo.toml"), folder == "ann", "only work stays");
        assert_eq!(dead_links(&course.path(folder)), [""; 0]);
        let mut cargo = Command::new(env!("CARGO"));
        cargo.args(["tree", "--offline", "--locked"]).current_dir(course.path(folder));
        let output = run(cargo);
        assert!(output.code == 0 && !output.err.contains("warning"), "{}", output.err);
    }

    course.write("project/tests/grading.toml", &all);
    course.succeed("project", "handout lab --update");
    assert!(course.path("lab/kvsrv/src/lib.rs").exists());
}

#[test]
fn the_generated_page_of_bugs_is_passed_on_by_an_update() {
    let new = hand_out(&["2A"]);
    let old = hand_out(&["2A"]);
    let page = old.path().join("docs/mistakes.md");
    fs::remove_file(&page).expect("a file");
    assert_eq!(handout_with(new.path(), old.path(), &["--update"]).code, 0);
    let text = fs::read_to_string(page).expect("the page");
    assert!(text.contains("[rule C1](lab2.md#C1):\n\n* **C1a** "), "{text}");
}

#[test]
fn its_readme_describes_its_stage() {
    let folder = hand_out(&["2A"]);
    let readme = || fs::read_to_string(folder.path().join("README.md")).expect("the README");
    let row = "\n| 2A | leader election | `raft` | 15 | [student guide](docs/student-guide.md) |\n";
    assert!(readme().contains(row) && readme().contains("\ncargo test 2A "), "{}", readme());
    assert!(!readme().contains("1A") && !readme().contains("3A"), "{}", readme());

    assert_eq!(handout_with(project(), folder.path(), &["3A", "--update"]).code, 0);
    assert!(readme().contains(row) && readme().contains("\ncargo test 3A "), "{}", readme());
}

#[test]
fn the_dev_container_has_the_compiler_of_ci() {
    let read = |path: &str| fs::read_to_string(project().join(path)).expect(path);
    let version = Regex::new(r"FROM rust:([\d.]+)-").expect("a valid pattern");
    let image = read("handout/.devcontainer/Dockerfile");
    let version = &version.captures(&image).expect("a pinned compiler")[1];
    assert!(read(".github/actions/prepare/action.yml").contains(&format!("default: {version}\n")));
}

/// Cargo warns about an unused one in every command.
#[test]
fn the_workspace_has_exactly_the_dependencies_that_its_members_use() {
    for parts in [&["2A"][..], &[]] {
        let folder = hand_out(parts);
        let read = |path: &str| fs::read_to_string(folder.path().join(path)).expect(path);
        let root: toml::Table = read("Cargo.toml").parse().expect("TOML");
        let shared = root["workspace"]["dependencies"].as_table().expect("a table");
        let inherited = Regex::new(r"(?m)^([\w-]+)(\.| = \{ )workspace = true").expect("a pattern");
        let mut used = BTreeSet::new();
        for path in files(folder.path()).iter().filter(|path| path.ends_with("/Cargo.toml")) {
            used.extend(inherited.captures_iter(&read(path)).map(|found| found[1].to_owned()));
        }
        used.retain(|name| root["workspace"]["package"].get(name).is_none());
        assert_eq!(BTreeSet::from_iter(shared.keys().cloned()), used, "{parts:?}");
    }
}
