//! The long checks of `./grade.sh cluster`. All processes listen on 127.0.0.1, and end by themselves.

use anyhow::{Result, ensure};
use serde::Deserialize;
use xshell::{Shell, cmd};

use crate::figures::{Figures, Table};
use crate::setup::Toolset;
use crate::shell::{self, ExitCodes, edit, find, read_json, root, tail};
use crate::workspace;

/// A hand-out that shares the project's build.
fn hand_out(sh: &Shell) -> Result<Shell> {
    let lab = shell::empty_folder(sh, "target/serve")?.join("lab");
    cmd!(sh, "cargo build --quiet -p lab-serve").run()?;
    cmd!(sh, "./grade.sh handout {lab}").run()?;
    workspace::share_build(&lab)?;
    Ok(shell::at(sh, lab))
}

/// A hand-out with the Raft in the folder `raft`, and the reference service.
fn solution(sh: &Shell, raft: &str) -> Result<Shell> {
    let lab = hand_out(sh)?;
    let project = root();
    for (from, to) in [(raft, "raft/src"), ("kvraft", "kvraft/src")] {
        lab.remove_path(to)?;
        cmd!(lab, "cp -r {project}/{from}/src {to}").run()?;
    }
    Ok(lab)
}

/// Tests the live page with the reference, and with another Raft whose service calls `watch!`.
pub(crate) fn page(sh: &Shell) -> Result<()> {
    Toolset::Ci.require(sh)?;
    let other = solution(sh, "selftest/independent/event-loop")?;
    let call = "Some(state.waiters.add(";
    edit(&other, "kvraft/src/server.rs", call, &format!("labrt::watch!(state.led_term); {call}"))?;
    other.set_var("WATCHED", "led_term = ");
    let test = root().join("xtask/js/cluster-page.test.mjs");
    for lab in [sh, &other] {
        cmd!(lab, "cargo build --quiet -p lab-serve").run()?; // outside the test's time limit
        cmd!(lab, "node {test}").run()?;
    }
    Ok(())
}

pub(crate) fn correct(sh: &Shell, figures: &mut Figures) -> Result<()> {
    let mut table = table();
    for raft in ["raft", "selftest/independent/event-loop", "selftest/independent/pipeline"] {
        let counts = check(&solution(sh, raft)?, &["--kills", "200"], 0)?;
        let verdict = "the history is linearizable, and no acknowledged write is lost";
        table.push(counts.row(&format!("`{raft}`"), verdict));
    }
    figures.table("cluster-correct", table);
    Ok(())
}

pub(crate) fn buggy(sh: &Shell, figures: &mut Figures) -> Result<()> {
    let mut table = table();
    let lab = solution(sh, "raft")?;
    edit(&lab, "raft/src/persist.rs", "log.entries()[self.terms.len()..]", "log.entries()[..0]")?;
    let counts = check(&lab, &[], 1)?;
    ensure!(counts.lost_appends > 0, "the check has found no lost append");
    let lost = format!("acknowledged appends that a later read lacks: {}", counts.lost_appends);
    table.push(counts.row("a Raft that does not save its log", &lost));

    let lab = solution(sh, "raft")?;
    let is_repeated = "id.number <= self.last_writes";
    edit(&lab, "kvraft/src/store.rs", is_repeated, &format!("id.number == 0 && {is_repeated}"))?;
    let counts = check(&lab, &[], 1)?;
    ensure!(counts.repeated_appends > 0, "the check has found no repeated append");
    let repeated = format!("appends that a read has more than once: {}", counts.repeated_appends);
    table.push(counts.row("a service without a request table", &repeated));
    figures.table("cluster-buggy", table);

    let skeleton_output = run_check(&hand_out(sh)?, &[], 1)?;
    find("not implemented yet", &skeleton_output)?;
    ensure!(
        !skeleton_output.contains("at framework/serve/src/"),
        "the backtrace has frames of serve"
    );
    Ok(())
}

fn check(lab: &Shell, flags: &[&str], exit_code: i32) -> Result<Counts> {
    const FILE: &str = "../counts.json";
    run_check(lab, &[flags, &["--json", FILE]].concat(), exit_code)?;
    read_json(lab, FILE)
}

fn run_check(lab: &Shell, flags: &[&str], exit_code: i32) -> Result<String> {
    let output = cmd!(lab, "./grade.sh cluster 3 --check {flags...}")
        .env("TMPDIR", lab.create_dir("../clusters")?)
        .read_expecting(&[exit_code])?;
    println!("{}", tail(&output));
    Ok(output)
}

fn table() -> Table {
    Table::new(&["code", "kills", "answered operations", "verdict"])
}

/// The contents of the file that `--json` writes.
#[derive(Deserialize)]
struct Counts {
    kills: u64,
    answered: u64,
    lost_appends: u64,
    repeated_appends: u64,
}

impl Counts {
    fn row(&self, code: &str, verdict: &str) -> [String; 4] {
        [code.to_owned(), self.kills.to_string(), self.answered.to_string(), verdict.to_owned()]
    }
}
