//! The checks of mutants and variants outside `validate`: a sample for CI, and the long ones.

use anyhow::{Result, ensure};
use serde::Deserialize;
use xshell::{Shell, cmd};

use crate::figures::Figures;
use crate::setup::Toolset;
use crate::validate::matrix::{self, Row};

const HARMLESS: &str = "selftest/harmless.toml";

/// The names that `./grade.sh mutants` selects with these arguments.
pub(crate) fn names(sh: &Shell, arguments: &[&str]) -> Result<Vec<String>> {
    let list = cmd!(sh, "./grade.sh mutants --list {arguments...}").read()?;
    Ok(list.lines().filter_map(|line| line.split(' ').next()).map(str::to_owned).collect())
}

/// The mutants of the rules with these letters.
pub(crate) fn with_letters(sh: &Shell, letters: &[char]) -> Result<Vec<String>> {
    let mut names = names(sh, &[])?;
    names.retain(|name| name.starts_with(letters));
    ensure!(!names.is_empty(), "no mutant begins with one of {letters:?}");
    Ok(names)
}

/// Shows that a bug still fails a test, from the build of a mutant to its verdict.
pub(crate) fn sample(sh: &Shell) -> Result<()> {
    let grade = cmd!(sh, "./grade.sh mutants V5a C1a K1b M7a --gradings 1 --seeds 10");
    Ok(grade.args(["--profile", "dev"]).run()?)
}

/// Checks that each of ten default gradings catches each mutant that `arguments` select.
pub(crate) fn catch_reliably(
    sh: &Shell,
    what: &str,
    arguments: &str,
    figures: &mut Figures,
) -> Result<Vec<Row>> {
    let arguments = arguments.split(' ');
    let grade = cmd!(sh, "./grade.sh mutants --gradings 10 --seeds 10 {arguments...}");
    let rows = matrix::measure(sh, grade, &[0])?;
    figures.fact(what, format!("all {} caught in each of 10 gradings", rows.len()));
    Ok(rows)
}

pub(crate) fn lab1(sh: &Shell, figures: &mut Figures) -> Result<()> {
    let names = with_letters(sh, &['V', 'D'])?.join(" ");
    catch_reliably(sh, "mutants of lab 1", &names, figures).map(drop)
}

pub(crate) fn lab4(sh: &Shell, figures: &mut Figures) -> Result<()> {
    let names = with_letters(sh, &['G', 'M'])?.join(" ");
    catch_reliably(sh, "mutants of lab 4", &names, figures).map(drop)
}

pub(crate) fn rare(sh: &Shell, figures: &mut Figures) -> Result<()> {
    catch_reliably(sh, "mutants that need a rare interleaving", "K1d M3d M9f", figures)?;
    let what = "mutants that need extreme parameters, or that waste memory or RPCs";
    let names = "K3j K7f K7g K10b K11a M5d M8e M9e M10e M11b N9c S3d";
    catch_reliably(sh, what, names, figures).map(drop)
}

/// Tests the variants from seed 3 on, because `validate` covers the first two. The slowest variant
/// gets more seeds, so that it meets slow links combined with many clerks.
pub(crate) fn variants(sh: &Shell) -> Result<()> {
    cmd!(sh, "./grade.sh mutants --variants --first-seed 3").run()?;
    let slowest = cmd!(sh, "./grade.sh mutants --variants one-at-a-time --tests 3R::wide_world");
    Ok(slowest.args(["--first-seed", "4", "--seeds", "100"]).run()?)
}

pub(crate) fn generated_in_labs_2_and_3(sh: &Shell) -> Result<()> {
    catch_generated(sh, &["raft", "kvraft"], &["--tests", "2A,2B,2C,2D,2X,2R,3A,3B,3X,3R"])
}

pub(crate) fn generated_in_labs_1_and_4(sh: &Shell) -> Result<()> {
    catch_generated(sh, &["kvsrv", "shardctrler", "shardkv"], &[])
}

fn catch_generated(sh: &Shell, crates: &[&str], flags: &[&str]) -> Result<()> {
    Toolset::Mutants.require(sh)?;
    // docs/mutants.md lists this mutant among the bugs that the battery does not catch.
    let survivor = r"with \|\| in Store::forget";
    let packages = crates.iter().map(|name| format!("--package={name}"));
    let list = cmd!(sh, "cargo mutants --list --json {packages...} --exclude-re {survivor}");
    let folder = crate::release::FOLDER;
    sh.write_file(format!("{folder}/generated.json"), list.read()?)?;
    let generated = cmd!(sh, "./grade.sh mutants --generated {folder}/generated.json --list");
    ensure_all_exist(&sh.read_file(HARMLESS)?, crates, &generated.read()?)?;
    cmd!(sh, "./grade.sh mutants --generated {folder}/generated.json --resume {folder}/generated")
        .args(["--gradings", "1", "--seeds", "10"])
        .args(flags)
        .run()?;
    Ok(())
}

#[derive(Deserialize)]
struct HarmlessFile {
    harmless: Vec<Harmless>,
}

#[derive(Deserialize)]
struct Harmless {
    mutants: Vec<String>,
}

/// Fails if the text of `HARMLESS` names a mutant of these `crates` that is not `generated`. An edit
/// of the reference can rename a mutant, and the run would show that only after an hour.
fn ensure_all_exist(harmless: &str, crates: &[&str], generated: &str) -> Result<()> {
    let file: HarmlessFile = toml::from_str(harmless)?;
    let mut unknown: Vec<_> = file.harmless.into_iter().flat_map(|it| it.mutants).collect();
    unknown.retain(|mutant| {
        crates.iter().any(|name| mutant.starts_with(&format!("{name}/")))
            && !generated.lines().any(|line| line.ends_with(&format!(" {mutant}")))
    });
    ensure!(unknown.is_empty(), "{HARMLESS} names unknown mutants:\n  {}", unknown.join("\n  "));
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_harmless_mutant_that_is_no_longer_generated_is_named() -> Result<()> {
        let harmless =
            r#"harmless = [{ mutants = ["raft/a.rs: replace <", "kvsrv/b.rs: delete !"] }]"#;
        let check = |generated| ensure_all_exist(harmless, &["raft"], generated);
        check("raft.a.1   raft/a.rs: replace <")?;
        for generated in ["raft.a.1   raft/a.rs: replace >", "raft.a.1   kvraft/a.rs: replace <"] {
            let error = check(generated).expect_err("it is another mutant").to_string();
            assert!(error.ends_with("mutants:\n  raft/a.rs: replace <"), "{error}");
        }
        Ok(())
    }
}
