//! The command line of `cargo xtask api`, and the stored API listing of the last release.

use anyhow::{Result, ensure};
use xshell::{Shell, cmd};

use super::rustdoc::Crates;
use super::{Api, listing, rules};
use crate::shell;

/// The API listing of the last release. It is deliberately not a snapshot test, so no command can
/// accept a change.
const RELEASED: &str = "framework/grader/tests/releases/api.txt";

#[derive(clap::Args)]
pub(crate) struct Args {
    /// The commit of a release [default: the list in framework/grader/tests/releases/api.txt]
    old: Option<String>,
    /// The commit to compare with it [default: the working tree]
    new: Option<String>,
    /// Print the list of this commit's stable items, and compare nothing
    #[arg(long, value_name = "COMMIT", exclusive = true)]
    list: Option<String>,
}

impl Args {
    pub(crate) fn run(&self, sh: &Shell) -> Result<()> {
        if let Some(commit) = &self.list {
            print!("{}", to_text(&listing::list(&read_commit(sh, commit)?, &Api::new())?));
            return Ok(());
        }
        let released = match &self.old {
            Some(commit) => listing::list(&read_commit(sh, commit)?, &Api::new())?,
            None => from_text(&sh.read_file(RELEASED)?),
        };
        let crates = match &self.new {
            Some(commit) => read_commit(sh, commit)?,
            None => Crates::read(sh)?,
        };
        compare(&released, &crates)
    }
}

/// Compares the working tree with the last release.
pub(crate) fn check(sh: &Shell) -> Result<()> {
    Args { old: None, new: None, list: None }.run(sh)
}

fn compare(released: &Api, crates: &Crates) -> Result<()> {
    ensure!(!released.is_empty(), "the release has no stable items");
    let violations = rules::violations(released, &listing::list(crates, released)?);
    ensure!(
        violations.is_empty(),
        "these changes can break programs of the release:\n{}\n\
         Keep each released item as it is. docs/stability.md says where new ones may go",
        violations.join("\n")
    );
    println!("all {} released items are compatible", released.len());
    Ok(())
}

fn read_commit(sh: &Shell, commit: &str) -> Result<Crates> {
    let archive = cmd!(sh, "git archive --end-of-options {commit}").output()?.stdout;
    let checkout = shell::at(sh, shell::empty_folder(sh, "target/api/checkout")?);
    cmd!(checkout, "tar -x --touch").stdin(archive).run()?;
    checkout.set_var("CARGO_TARGET_DIR", sh.create_dir("target/api/target")?);
    Crates::read(&checkout)
}

/// Formats a listing. Each line has the key of an item, and then a tab and its signature, if it has
/// one.
fn to_text(api: &Api) -> String {
    let line = |(key, signature)| format!("{key}\t{signature}").trim_end().to_owned() + "\n";
    api.iter().map(line).collect()
}

fn from_text(text: &str) -> Api {
    let entries = text.lines().map(|line| line.split_once('\t').unwrap_or((line, "")));
    entries.map(|(key, signature)| (key.to_owned(), signature.to_owned())).collect()
}
