//! Writes submissions of labs 2 and 3 to a folder: the reference, the other correct Rafts of
//! `selftest/independent`, and mutants. The tools of `tests/archives.toml` pack them, each in another way.
//!
//! ```text
//! cargo run -p raftlab --example course -- submissions 50
//! ```
//!
//! `cargo xtask release grader::course` grades them.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::process::{Command, Stdio};

use lab_mutants::{BaseSolution, Catalogue, Change, Mutant};

const INDEPENDENT: [&str; 4] = ["event-loop", "pipeline", "replicators", "timers"];

fn main() {
    let mut args = std::env::args_os().skip(1);
    let (Some(folder), Some(Ok(count))) =
        (args.next(), args.next().map(|count| count.to_string_lossy().parse::<usize>()))
    else {
        panic!("usage: course FOLDER COUNT");
    };
    fs::create_dir_all(&folder).expect("a folder for the submissions");
    let folder = fs::canonicalize(&folder).expect("a folder for the submissions");
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let packings = packings(&root);
    let catalogue = Catalogue::read(&root).expect("a catalogue of mutants");
    let mutants: Vec<_> =
        catalogue.mutants().map(|(_, mutant)| mutant).filter(|it| is_of_lab_2_or_3(it)).collect();

    for number in 0..count {
        let place = tempfile::tempdir().expect("a folder for one submission");
        let (author, raft, changes): (_, _, &[Change]) = match number {
            0 => ("reference", "raft/src".to_owned(), &[]),
            _ if number <= INDEPENDENT.len() => {
                let name = INDEPENDENT[number - 1];
                (name, format!("selftest/independent/{name}/src"), &[])
            }
            _ => {
                let mutant = mutants[number * mutants.len() / count];
                (mutant.name.as_str(), "raft/src".to_owned(), &mutant.changes)
            }
        };
        let lab = place.path().join("lab");
        copy(&root.join(raft), &lab.join("raft/src"));
        copy(&root.join("kvraft/src"), &lab.join("kvraft/src"));
        for also in [".git", "target"] {
            fs::create_dir(lab.join(also)).expect("a folder that tools make");
        }
        for (path, text) in lab_mutants::apply(changes, &root).expect("a mutant") {
            fs::write(lab.join(path), text).expect("a changed file");
        }
        let (name, script) = &packings[number % packings.len()];
        let to = folder.join(format!("{number:02}-{author}-{name}"));
        let mut shell = Command::new("sh");
        shell.args(["-ec", script]).current_dir(&place).env("to", to).stdout(Stdio::null());
        assert!(shell.status().expect("a shell").success(), "{name}: {script}");
    }
}

/// The name and the shell script of each way to pack a submission whose tool is installed.
fn packings(root: &Path) -> Vec<(String, String)> {
    type Scripts = BTreeMap<String, BTreeMap<String, String>>;
    let text = fs::read_to_string(root.join("framework/grader/tests/archives.toml"))
        .expect("the archives");
    let mut archives: BTreeMap<String, toml::Value> = toml::from_str(&text).expect("a list");
    let taken: Scripts = archives.remove("taken").expect("a list").try_into().expect("scripts");
    let is_installed = |tool: &String| {
        let found = Command::new("sh").args(["-c", &format!("command -v {tool} >&2")]).output();
        found.is_ok_and(|found| found.status.success())
    };
    taken.into_iter().filter(|(tool, _)| is_installed(tool)).flat_map(|(_, all)| all).collect()
}

fn copy(from: &Path, to: &Path) {
    fs::create_dir_all(to).expect("a folder");
    for entry in fs::read_dir(from).expect("a folder of sources").flatten() {
        let path = entry.path();
        let to = to.join(entry.file_name());
        if path.is_dir() {
            copy(&path, &to);
        } else {
            fs::copy(path, to).expect("a copy");
        }
    }
}

fn is_of_lab_2_or_3(mutant: &Mutant) -> bool {
    let is_handed_in = |it: &Change| it.file.starts_with("raft/") || it.file.starts_with("kvraft/");
    mutant.base == BaseSolution::Plain && mutant.changes.iter().all(is_handed_in)
}
