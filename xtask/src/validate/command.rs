//! The command `cargo xtask validate`: runs the selected buggy and correct code, and checks the
//! verdicts.

use anyhow::{Result, ensure};
use xshell::{Shell, cmd};

use super::matrix::{self, Row};
use super::selection::{Inventory, Kind, Selection};
use super::verdicts::Verdicts;
use crate::figures::Figures;
use crate::implementations::{self, Effort};
use crate::python;
use crate::shell::VERDICTS;

const FOLDER: &str = "target/validation";
/// The number of seeds for each test of correct code.
const SEEDS: u32 = 2;

const NAMES: &str = "\
Names:
  C1                   a rule: its mutants and witnesses. The tests that catch them also run on the
                       variants that change the same files, and on the other Rafts except libraries
  lab2                 a lab: its mutants and witnesses, and its tests on all correct code
  C1a, leases, timers  one mutant, variant or other Raft
  mutants, witnesses, variants, other-rafts, reports
                       all of one kind
  2/4                  the second of four shards of what the other names select

It resumes from target/validation, and repeats what a change of the framework has outdated.";

#[derive(clap::Args, Default)]
#[command(after_help = NAMES)]
pub(crate) struct Args {
    /// The rules, labs or programs to validate. Without names, everything
    names: Vec<String>,
    /// Discard earlier results. Use it after a change of the grader itself
    #[arg(long)]
    fresh: bool,
    /// Print the selection, and run nothing
    #[arg(long)]
    list: bool,
}

impl Args {
    pub(crate) fn run(&self, sh: &Shell, figures: &mut Figures) -> Result<()> {
        let inventory = Inventory::read(sh)?;
        let selection = inventory.select(&self.names)?;
        if self.list {
            selection.items.iter().for_each(|(kind, name)| println!("{:12} {name}", kind.group()));
            selection.tests.iter().flatten().for_each(|name| println!("{:12} {name}", "tests"));
            return Ok(());
        }
        if self.fresh {
            Self::discard_results(sh)?;
        }
        let version = cmd!(sh, "./grade.sh --version").read()?;

        // Continue after a wrong verdict, so that one run shows them all.
        let mutants = mutants(sh, &selection)?;
        let has_all = mutants.len() == inventory.select(&[])?.names(Kind::Mutant).len();
        let mut results = vec![audit(sh, &mutants, has_all, figures), witnesses(sh, &selection)];
        let variants = variants(sh, &selection)?;
        for name in selection.names(Kind::Reports) {
            results.push(python::run(sh, "reports", [name], figures));
        }
        let effort = Effort { seeds: SEEDS, profile: "release", grader_flags: &[], folder: FOLDER };
        let other_rafts = implementations::run(sh, &inventory.configurations(&selection), &effort)?;
        ensure!(
            cmd!(sh, "./grade.sh --version").read()? == version,
            "the framework changed during the validation; run it again"
        );

        let verdicts = Verdicts { mutants, variants, other_rafts };
        verdicts.summarise(figures);
        let mut errors = verdicts.errors();
        errors.extend(results.into_iter().filter_map(|it| Some(format!("{:#}", it.err()?))));
        ensure!(errors.is_empty(), "the validation failed:\n  {}", errors.join("\n  "));
        println!("the validation passed");
        Ok(())
    }

    pub(crate) fn discard_results(sh: &Shell) -> Result<()> {
        Ok(sh.remove_path(FOLDER)?)
    }
}

/// Runs the audit, which compares the facts in the mutants' failure reports with the servers' real
/// states.
fn audit(sh: &Shell, mutants: &[Row], has_all: bool, figures: &mut Figures) -> Result<()> {
    if mutants.is_empty() {
        return Ok(());
    }
    let mut arguments = vec![format!("{FOLDER}/reports")];
    arguments.extend(mutants.iter().map(|it| it.name.clone()));
    // The audit normally fails if it can read too few facts. That minimum applies only to the full
    // set of mutants, because the failures of some rules have few readable facts.
    if !has_all {
        arguments.push("--allow-no-facts".to_owned());
    }
    python::run(sh, "audit", arguments, figures)
}

fn mutants(sh: &Shell, selection: &Selection) -> Result<Vec<Row>> {
    let names = selection.names(Kind::Mutant);
    if names.is_empty() {
        return Ok(Vec::new());
    }
    let grade = cmd!(sh, "./grade.sh mutants --resume {FOLDER}/mutants --reports {FOLDER}/reports");
    let grade = grade.args(["--audit", "--gradings", "1", "--seeds", "10"]);
    let grade = grade.args(["--min-loss", "1"]).args(names);
    matrix::measure(sh, grade, VERDICTS)
}

fn witnesses(sh: &Shell, selection: &Selection) -> Result<()> {
    let names = selection.names(Kind::Witness);
    if names.is_empty() {
        return Ok(());
    }
    Ok(cmd!(sh, "./grade.sh mutants --witnesses --seeds 300 {names...}").run()?)
}

fn variants(sh: &Shell, selection: &Selection) -> Result<Vec<Row>> {
    let names = selection.names(Kind::Variant);
    if names.is_empty() {
        return Ok(Vec::new());
    }
    let tests: Vec<_> =
        selection.tests.iter().flatten().map(|it| format!("--tests={it}")).collect();
    // A run with a few tests must not replace the results of one with all.
    let folder = format!("{FOLDER}/variants-{:08x}", crc32fast::hash(tests.concat().as_bytes()));
    let grade = cmd!(sh, "./grade.sh mutants --variants --until over --resume {folder} {tests...}");
    matrix::measure(sh, grade.args(["--seeds", &SEEDS.to_string()]).args(names), VERDICTS)
}
