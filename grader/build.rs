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

fn main() -> Result<(), Box<dyn Error>> {
    println!("cargo::rerun-if-changed=build.rs");
    let root = Path::new(&env::var("CARGO_MANIFEST_DIR")?).join("..").canonicalize()?;
    let mut files = Vec::new();
    if env::var("PROFILE")? == "release" || is_download(&root) {
        for piece in pieces(&root)?.iter().filter(|piece| piece.exists()) {
            println!("cargo::rerun-if-changed={}", piece.display());
            add_files(piece, &mut files)?;
        }
    }
    files.sort();
    files.dedup();

    let (mut table, mut hasher) = (String::new(), DefaultHasher::new());
    for file in &files {
        let name = file.strip_prefix(&root)?;
        (name, fs::read(file)?).hash(&mut hasher);
        writeln!(table, "({name:?}, include_bytes!({file:?})),")?;
    }
    let code = format!("Bundle {{ hash: \"{:016x}\", files: &[\n{table}] }}", hasher.finish());
    Ok(fs::write(Path::new(&env::var("OUT_DIR")?).join("bundle.rs"), code)?)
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

fn add_files(path: &Path, files: &mut Vec<PathBuf>) -> std::io::Result<()> {
    if path.is_file() {
        files.push(path.to_owned());
    } else if path.is_dir() && !path.ends_with("target") && !path.ends_with("node_modules") {
        for entry in fs::read_dir(path)? {
            add_files(&entry?.path(), files)?;
        }
    }
    Ok(())
}
