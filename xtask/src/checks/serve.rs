//! The long checks of `./grade.sh cluster`. All processes listen on 127.0.0.1, and end by themselves.

use anyhow::{Result, ensure};
use xshell::{Shell, cmd};

use crate::figures::{Figures, Table};
use crate::setup::Toolset;
use crate::shell::{self, ExitCodes, edit, find, root, tail};
use crate::workspace;

/// A hand-out that shares the project's build.
fn hand_out(sh: &Shell) -> Result<Shell> {
    let lab = shell::empty_folder(sh, "target/serve")?.join("lab");
    cmd!(sh, "cargo build --quiet -p lab-serve").run()?;
    cmd!(sh, "./grade.sh handout {lab}").run()?;
    workspace::share_build_with_hand_out(&lab)?;
    Ok(shell::at(sh, lab))
}

/// A hand-out with the Raft in the folder `raft`, and the reference service.
fn solution(sh: &Shell, raft: &str) -> Result<Shell> {
    let (lab, project) = (hand_out(sh)?, root());
    for (from, to) in [(raft, "raft/src"), ("kvraft", "kvraft/src")] {
        lab.remove_path(to)?;
        cmd!(lab, "cp -r {project}/{from}/src {to}").run()?;
    }
    Ok(lab)
}

/// Uses the live page with the reference, and with another Raft whose service has `watch!`.
pub(crate) fn page(sh: &Shell) -> Result<()> {
    Toolset::Ci.require(sh)?;
    let other = solution(sh, "selftest/independent/event-loop")?;
    let call = "Some(state.waiters.add(";
    edit(&other, "kvraft/src/server.rs", call, &format!("labrt::watch!(state.led_term); {call}"))?;
    other.set_var("WATCHED", "led_term = ");
    let test = root().join("xtask/js/cluster-page.test.mjs");
    for lab in [sh, &other] {
        cmd!(lab, "cargo build --quiet -p lab-serve").run()?; // the test has a time limit
        cmd!(lab, "node {test}").run()?;
    }
    Ok(())
}

pub(crate) fn correct(sh: &Shell, figures: &mut Figures) -> Result<()> {
    let mut table = table();
    for raft in ["raft", "selftest/independent/event-loop", "selftest/independent/pipeline"] {
        let output = check(&solution(sh, raft)?, &["--kills", "200"], 0)?;
        table.push(row(&format!("`{raft}`"), &output, "^PASS +(.*)")?);
    }
    figures.table("cluster-correct", table);
    Ok(())
}

pub(crate) fn buggy(sh: &Shell, figures: &mut Figures) -> Result<()> {
    let mut table = table();
    let lab = solution(sh, "raft")?;
    edit(&lab, "raft/src/persist.rs", "log.entries()[self.terms.len()..]", "log.entries()[..0]")?;
    let lost = r"acknowledged appends that a later read lacks: \d+";
    table.push(row("a Raft that does not save its log", &check(&lab, &[], 1)?, lost)?);

    let lab = solution(sh, "raft")?;
    let is_repeated = "id.number <= self.last_writes";
    edit(&lab, "kvraft/src/store.rs", is_repeated, &format!("id.number == 0 && {is_repeated}"))?;
    let repeated = r"appends that a read has more than once: \d+";
    table.push(row("a service without a request table", &check(&lab, &[], 1)?, repeated)?);
    figures.table("cluster-buggy", table);

    let of_skeleton = check(&hand_out(sh)?, &[], 1)?;
    find("not implemented yet", &of_skeleton)?;
    ensure!(!of_skeleton.contains("at serve/src/"), "the backtrace has frames of serve");
    Ok(())
}

fn check(lab: &Shell, flags: &[&str], exit_code: i32) -> Result<String> {
    let output = cmd!(lab, "./grade.sh cluster 3 --check {flags...}")
        .env("TMPDIR", lab.create_dir("../clusters")?)
        .read_expecting(&[exit_code])?;
    println!("{}", tail(&output));
    Ok(output)
}

fn table() -> Table {
    Table::new(&["code", "kills", "answered operations", "verdict"])
}

/// Fails unless `output` matches the pattern `verdict`.
fn row(code: &str, output: &str, verdict: &str) -> Result<[String; 4]> {
    let kills = find(r"^total +kills: (\d+)", output)?;
    let answered = find(r"operations with an answer: (\d+)", output)?;
    Ok([code, kills, answered, find(verdict, output)?].map(str::to_owned))
}
