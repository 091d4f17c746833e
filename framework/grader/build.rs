//! Packs the lab into a program that will run outside a checkout: a release build, or one that
//! `cargo install --git` makes. Other builds carry nothing, so a change of the framework does not
//! compile the grader again.

#[allow(dead_code, reason = "the grader uses the rest")]
#[path = "src/lab/layout.rs"]
mod layout;

use std::error::Error;
use std::fmt::Write;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::{Path, PathBuf};
use std::{env, fs};

use walkdir::{DirEntry, WalkDir};

fn main() -> Result<(), Box<dyn Error>> {
    println!("cargo::rerun-if-changed=build.rs");
    // Cargo starts this script in the package.
    let root = Path::new("../..");
    let out = PathBuf::from(env::var("OUT_DIR")?);
    Ok(fs::write(out.join("bundle.rs"), bundle(&root.canonicalize()?)?)?)
}

fn bundle(root: &Path) -> Result<String, Box<dyn Error>> {
    let mut files = Vec::new();
    if env::var("PROFILE")? == "release" || is_download(root) {
        for piece in pieces(root)?.iter().filter(|piece| piece.exists()) {
            println!("cargo::rerun-if-changed={}", piece.display());
            add_files(piece, &mut files)?;
        }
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
