//! The long checks of lab 5.

use anyhow::Result;
use xshell::{Shell, cmd};

use super::mutants::{catch_reliably, with_letters};
use crate::figures::{Figures, share};
use crate::python;
use crate::results::passed_points;
use crate::shell;

pub(crate) fn correct(sh: &Shell, figures: &mut Figures) -> Result<()> {
    for (labs, arguments) in [
        ("labs 1 to 4, under the virtual clock", "--extended --clock virtual"),
        ("lab 5", "5A 5B 5C 5R"),
    ] {
        let points = passed_points(sh, cmd!(sh, "./grade.sh").args(arguments.split(' ')))?;
        figures.fact(format!("the extended reference in {labs}"), points);
    }
    for tests in ["5A", "5B 5R::links 5R::transfers_and_reads", "5C 5R::changes"] {
        python::run(sh, "soak", tests.split(' ').chain(["--runs", "300"]), figures)?;
    }
    for (variants, tests) in
        [("leases", "5A,5B,5C,5R"), ("removal-by-transfer one-step-per-call", "5C,5R::changes")]
    {
        let names = variants.split(' ');
        cmd!(sh, "./grade.sh mutants --variants {names...} --tests {tests} --seeds 300").run()?;
        figures.fact(format!("variants `{variants}` in `{tests}`"), "no failure in 300 seeds");
    }
    Ok(())
}

pub(crate) fn mutants(sh: &Shell, figures: &mut Figures) -> Result<()> {
    let reports = "target/membership-reports";
    shell::empty_folder(sh, reports)?;
    let audited = format!("5C,5R::changes --audit --reports {reports}");
    for (parts, letters, tests) in
        [("5A and 5B", &['Q', 'T', 'F'][..], "5A,5B,5R"), ("5C", &['J'], &audited)]
    {
        let arguments = format!("{} --tests {tests}", with_letters(sh, letters)?.join(" "));
        let rows = catch_reliably(sh, &format!("mutants of {parts}"), &arguments, figures)?;
        figures.fact(
            format!("mutants of {parts} whose reports usually name the mutant's own rule first or second"),
            share(&rows, |row| row.catches < 2 * row.own),
        );
    }
    python::run(sh, "audit", [reports], figures)?;

    for (parts, real_bugs) in [
        ("5A and 5B", "Q2a Q3a Q4a T1a T1b T1c F1a F2a --tests 5R"),
        ("5C", "J1a J2a J3a J3b J3c J3d J4a J4b J4c J5a J6a J7a --tests 5R::changes"),
    ] {
        let what = format!("mutants of {parts} that reproduce real bugs, with part 5R alone");
        catch_reliably(sh, &what, real_bugs, figures)?;
    }
    Ok(())
}
