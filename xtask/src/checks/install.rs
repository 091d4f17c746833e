//! Uses the last commit outside a checkout: from git, an archive or packages, and as a dependency.

use std::path::Path;

use anyhow::{Result, ensure};
use serde_json::json;
use tempfile::TempDir;
use xshell::{Shell, cmd};

use super::go;
use crate::dist;
use crate::setup::NEWEST_GO;
use crate::shell::{self, ExitCodes, find, root};

/// A folder outside the project, with a repository of its last commit.
struct Outside {
    sh: Shell,
    url: String,
    folder: TempDir,
}

impl Outside {
    fn new(sh: &Shell) -> Result<Self> {
        let folder = tempfile::tempdir()?;
        let project = root();
        let sh = shell::at(sh, &folder);
        cmd!(sh, "git init --quiet --bare --initial-branch=main lab.git").run()?;
        cmd!(sh, "git -C lab.git fetch --quiet --update-shallow {project} HEAD:main").run()?;
        Ok(Outside { sh, url: format!("file://{}/lab.git", folder.path().display()), folder })
    }

    /// Checks that the unpacked archive can test a Go solution without Rust, even if the program is
    /// started through a symlink.
    fn try_with_only_go(&self) -> Result<()> {
        let sh = &self.sh;
        let folder = self.folder.path();
        let bin = sh.create_dir("home/bin")?;
        let go = NEWEST_GO.prefix().join("bin/go");
        let solution = root().join(go::SOLUTION);
        cmd!(sh, "ln -s {go} {folder}/raftlab {bin}").run()?;
        cmd!(sh, "cp -r {solution} home/course").run()?;
        let command =
            || cmd!(sh, "env -i HOME={folder}/home PATH={bin} raftlab go home/course 2A 3A::basic");
        let output = command().read_expecting(&[0])?;
        println!("{}", find("^result  no bug and no risk found in 4 runs", &output)?);

        // A copy of the program must fail: it has no runner next to it, and no cargo to build one.
        cmd!(sh, "cp --remove-destination raftlab {bin}").run()?;
        command().read_expecting(&[120]).map(drop)
    }

    /// Checks that the program works in an empty folder, and leaves no stray files there.
    fn try_program(&self, program: impl AsRef<Path>) -> Result<()> {
        let project = root();
        let folder = self.folder.path();
        let sh = shell::at(&self.sh, self.sh.create_dir("empty")?);
        sh.set_var("XDG_CACHE_HOME", folder.join("cache"));
        let raftlab = |arguments: &str| {
            let command = sh.cmd(folder.join(&program)).args(arguments.split(' '));
            command.env_remove("LAB_WORKSPACE").env_remove("CARGO_TARGET_DIR").run()
        };
        raftlab("--version")?;
        raftlab("handout lab")?;
        cmd!(sh, "test -x lab/grade.sh").run()?;
        let installed = folder.join(&program).with_file_name("");
        uses_installed_grader(&shell::at(&sh, "lab"), &installed)?;
        sh.create_dir("class/ann")?;
        cmd!(sh, "cp -r {project}/raft {project}/kvraft class/ann").run()?;
        raftlab("class 2A --clock virtual --runs 2 --out results")?;
        find("^ann,graded,15,", &sh.read_file("results/scores.csv")?)?;
        raftlab("merge results")?;
        let names = cmd!(sh, "ls").read()?;
        ensure!(names == "class\nlab\nresults", "the program has left other files:\n{names}");
        go::try_command(&go::with_go(&self.sh, NEWEST_GO)?, &folder.join(program))
    }
}

/// Checks that the `grade.sh` of the hand-out `lab` builds no grader if `folder`, which has the
/// installed program, is on the PATH.
fn uses_installed_grader(lab: &Shell, folder: &Path) -> Result<()> {
    shell::prepend_path(lab, folder)?;
    find("^raftlab ", &cmd!(lab, "./grade.sh --version").read_expecting(&[0])?)?;
    ensure!(!lab.path_exists("target"), "the hand-out has built a grader of its own");
    Ok(())
}

pub(crate) fn program(sh: &Shell) -> Result<()> {
    let outside = Outside::new(sh)?;
    let Outside { sh, url, .. } = &outside;
    cmd!(sh, "cargo install --quiet --debug --locked --git {url} raftlab --root installed")
        .run()?;
    outside.try_program("installed/bin/raftlab")
}

pub(crate) fn archive(sh: &Shell) -> Result<()> {
    let archive = dist::archive::build(sh)?;
    let outside = Outside::new(sh)?;
    cmd!(outside.sh, "tar xzf {archive} --strip-components=1").run()?;
    let notices = outside.sh.read_file(dist::archive::NOTICES)?;
    for library in ["zip", "wasmtime"] {
        find(&format!("^{library} v"), &notices)?;
    }
    outside.try_with_only_go()?;
    outside.try_program("raftlab")
}

/// Writes the project that `docs/your-own-raft.md` of `lab` shows. `source` replaces the page's source
/// of each of the lab's crates.
pub(super) fn write_adapter(sh: &Shell, lab: &Path, source: &str) -> Result<()> {
    let page = sh.read_file(lab.join("docs/your-own-raft.md"))?;
    for file in ["Cargo.toml", "tests/battery.rs"] {
        sh.write_file(file, shell::listing(file, &page)?.replace("git = \"URL\"", source))?;
    }
    // The page's example must set the allocator, or no test could measure memory.
    find("global_allocator", &sh.read_file("tests/battery.rs")?)?;
    Ok(cmd!(sh, "cp -r {lab}/selftest/independent/timers/src .").run()?)
}

fn try_adapter(sh: &Shell, source: &str) -> Result<()> {
    write_adapter(sh, &root(), source)?;
    let output =
        cmd!(sh, "cargo test --quiet --test battery -- 2A 2B 2C 2D").read_expecting(&[0])?;
    println!("{}", find("test result: ok. [1-9].*", &output)?);
    Ok(())
}

pub(crate) fn adapter(sh: &Shell) -> Result<()> {
    let outside = Outside::new(sh)?;
    try_adapter(&outside.sh, &format!("git = {:?}", outside.url))
}

/// Installs the program, and runs an adapter's battery, from the packages alone.
pub(crate) fn package(sh: &Shell) -> Result<()> {
    let outside = Outside::new(sh)?;
    let settings = outside.folder.path().join("registry.toml");
    sh.write_file(&settings, registry(sh, &outside.folder.path().join("registry"))?)?;
    cmd!(
        outside.sh,
        "cargo install --quiet --debug --locked raftlab --config {settings} --root installed"
    )
    .run()?;
    outside.try_program("installed/bin/raftlab")?;

    let adapter = shell::at(&outside.sh, outside.sh.create_dir("adapter/.cargo")?.join(".."));
    adapter.copy_file(settings, ".cargo/config.toml")?;
    try_adapter(&adapter, concat!("version = \"", env!("CARGO_PKG_VERSION"), "\""))
}

/// Fills `folder` with the packages and all that they need. Returns the settings with which cargo
/// takes it for its usual registry.
fn registry(sh: &Shell, folder: &Path) -> Result<String> {
    cmd!(sh, "cargo vendor --quiet --locked --respect-source-config {folder}").run()?;
    for package in dist::packages::build(sh)? {
        cmd!(sh, "tar xzf {package} -C {folder}").run()?;
        let checksum = cmd!(sh, "sha256sum {package}").read()?;
        let checksums = json!({ "files": {}, "package": find(r"^\w+", &checksum)? });
        let unpacked = folder.join(package.file_stem().unwrap_or_default());
        sh.write_file(unpacked.join(".cargo-checksum.json"), checksums.to_string())?;
    }
    Ok(format!("source.crates-io.replace-with = 'own'\nsource.own.directory = {folder:?}\n"))
}
