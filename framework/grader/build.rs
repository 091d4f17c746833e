//! Gives the grader the lab's tables of tests, and packs the lab into a program that will run outside
//! a checkout: a release build, or one from sources that cargo has downloaded. Other builds carry
//! nothing, so a change of the framework does not compile the grader again.

#[allow(dead_code, reason = "the grader uses the rest")]
#[path = "src/lab/layout.rs"]
mod layout;

use std::error::Error;
use std::fmt::Write;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::{Path, PathBuf};
use std::{env, fs, io};

use walkdir::{DirEntry, WalkDir};

/// The lab, in a package. A package cannot have folders with manifests of their own.
const ARCHIVE: &str = "lab.tar";

/// The modules of `lab/test_crates.rs`, and their files in the lab.
const TABLES: [(&str, &str); 2] =
    [("table", "tests/src/battery.rs"), ("optional_table", "tests/extensions/src/battery.rs")];

fn main() -> Result<(), Box<dyn Error>> {
    println!("cargo::rerun-if-changed=build.rs");
    let out = PathBuf::from(env::var("OUT_DIR")?);
    // Cargo starts this script in the package.
    let is_package = Path::new(ARCHIVE).exists();
    let root = if is_package { unpack(&out)? } else { PathBuf::from("../..") };
    fs::write(out.join("tables.rs"), tables(&root)?)?;

    let root = root.canonicalize()?;
    let carries_lab = is_package || env::var("PROFILE")? == "release" || is_download(&root);
    let pieces = if carries_lab { pieces(&root)? } else { Vec::new() };
    Ok(fs::write(out.join("bundle.rs"), bundle(&root, &pieces)?)?)
}

fn unpack(out: &Path) -> io::Result<PathBuf> {
    let root = out.join("lab");
    tar::Archive::new(fs::File::open(ARCHIVE)?).unpack(&root)?;
    Ok(root)
}

fn tables(root: &Path) -> Result<String, Box<dyn Error>> {
    let mut modules = String::new();
    for (module, name) in TABLES {
        let file = root.join(name);
        println!("cargo::rerun-if-changed={}", file.display());
        let table = fs::read_to_string(&file).map_err(|error| {
            format!("cannot read the lab's {name}: {error}. Only `cargo xtask package` packs it")
        })?;
        writeln!(modules, "mod {module} {{\n{table}}}")?;
    }
    Ok(modules)
}

fn bundle(root: &Path, pieces: &[PathBuf]) -> Result<String, Box<dyn Error>> {
    let mut files = Vec::new();
    for piece in pieces.iter().filter(|piece| piece.exists()) {
        println!("cargo::rerun-if-changed={}", piece.display());
        add_files(piece, &mut files)?;
    }
    files.sort();
    files.dedup();

    let mut table = String::new();
    let mut hasher = DefaultHasher::new();
    for file in &files {
        let name = file.strip_prefix(root)?;
        (name, fs::read(file)?).hash(&mut hasher);
        writeln!(table, "({name:?}, include_bytes!({file:?})),")?;
    }
    Ok(format!("Bundle {{ hash: \"{:016x}\", files: &[\n{table}] }}", hasher.finish()))
}

/// Whether cargo has downloaded these sources.
fn is_download(root: &Path) -> bool {
    let in_home = || Some(env::home_dir()?.join(".cargo"));
    let cargo_home = env::var_os("CARGO_HOME").map(PathBuf::from).or_else(in_home);
    cargo_home.and_then(|home| home.canonicalize().ok()).is_some_and(|home| root.starts_with(home))
}

fn pieces(root: &Path) -> Result<Vec<PathBuf>, Box<dyn Error>> {
    let manifest: toml::Table = toml::from_str(&fs::read_to_string(root.join("Cargo.toml"))?)?;
    Ok(layout::installed(&manifest).into_iter().map(|name| root.join(name)).collect())
}

fn add_files(piece: &Path, files: &mut Vec<PathBuf>) -> Result<(), walkdir::Error> {
    let is_built = |it: &DirEntry| it.file_name() == "target" || it.file_name() == "node_modules";
    for entry in WalkDir::new(piece).into_iter().filter_entry(|it| !is_built(it)) {
        let entry = entry?;
        if entry.path().is_file() {
            files.push(entry.into_path());
        }
    }
    Ok(())
}
