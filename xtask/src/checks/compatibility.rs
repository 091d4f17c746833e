//! Slow checks that code written for each release still works with the current lab. They need the
//! git history.

use anyhow::Result;
use xshell::{Shell, cmd};

use super::{hand_out, releases};
use crate::shell::{self, ExitCodes, find};
use crate::workspace;

const FOLDER: &str = "target/compatibility";

/// The commit of each release that changed the adapters for other Rafts, and the path of their
/// workspace in that commit.
const ADAPTERS: [(&str, &str); 5] = [
    ("edcf845", "tests/strangers"),
    ("0e0a923", "selftest/independent"),
    ("dc24abcd", "selftest/independent"),
    ("85c780ff", "selftest/independent"),
    ("ed4e2769", "selftest/independent"),
];
/// The releases with a reference solution of lab 5.
const WITH_LAB_5: [&str; 2] = ["85c780ff", "ed4e2769"];

/// Unpacks the git tree `tree`, written as `COMMIT:PATH`, into the current folder of `to`.
fn unpack(project: &Shell, tree: &str, to: &Shell) -> Result<()> {
    let archive = cmd!(project, "git archive {tree}").output()?.stdout;
    Ok(cmd!(to, "tar -x --touch").stdin(archive).run()?)
}

/// Runs `cargo test`, and checks that at least one test passed. An exit code of 0 is not enough,
/// because a filter may select nothing.
fn passes(sh: &Shell, arguments: &str) -> Result<()> {
    let output = cmd!(sh, "cargo test").args(arguments.split(' ')).read_expecting(&[0])?;
    println!("{}", find("test result: ok. [1-9].*", &output)?);
    Ok(())
}

/// Checks that the released adapters compile with their own manifests, and pass the quickest tests.
pub(crate) fn adapters(sh: &Shell) -> Result<()> {
    let copy = shell::empty_folder(sh, format!("{FOLDER}/project"))?;
    workspace::copy(sh, &[":!selftest/independent"], &copy)?;
    for (commit, path) in ADAPTERS {
        let adapters = shell::at(sh, sh.create_dir(copy.join(path))?);
        adapters.set_var("CARGO_TARGET_DIR", sh.create_dir(format!("{FOLDER}/adapters"))?);
        unpack(sh, &format!("{commit}:{path}"), &adapters)?;
        passes(&adapters, "--workspace --test battery -- --seed 1 2A 2B::basic_agree persist1")?;
        sh.remove_path(adapters.current_dir())?;
    }
    Ok(())
}

/// Checks that plain cargo still builds and tests each release's solved hand-out after an update.
pub(crate) fn hand_outs(sh: &Shell) -> Result<()> {
    cmd!(sh, "cargo test --quiet --no-run --test battery").run()?;
    for release in releases::releases_with(sh, "handout.tar.gz")? {
        let folder = shell::empty_folder(sh, format!("{FOLDER}/hand-out"))?;
        let lab = shell::at(sh, &folder);
        for archive in ["handout", "reference"] {
            cmd!(lab, "tar -x --touch -f {release}/{archive}.tar.gz").run()?;
        }
        hand_out::update(sh, &lab)?;
        workspace::share_build(&folder)?;
        passes(&lab, "2A")?;
    }
    Ok(())
}

pub(crate) fn lab5(sh: &Shell) -> Result<()> {
    for commit in WITH_LAB_5 {
        let folder = shell::empty_folder(sh, format!("{FOLDER}/lab5"))?;
        let sources = shell::at(sh, sh.create_dir(folder.join("class/ann/raft/src"))?);
        for path in ["raft/src", "selftest/extended/raft/src"] {
            unpack(sh, &format!("{commit}:{path}"), &sources)?;
        }
        cmd!(sh, "./grade.sh {folder}/class 5A 5B 5C 5R --clock virtual --runs 2 --seed 1")
            .arg("--out")
            .arg(folder.join("results"))
            .run()?;
    }
    Ok(())
}
