//! The worker: the child process that runs Go code. With an *order*, which names a test and a seed,
//! it acts as an ordinary battery. Without one, it runs the probe and infers the field mapping.

use std::collections::BTreeSet;
use std::path::Path;
use std::process::ExitCode;
use std::sync::Arc;

use lab_runner::Battery;
use lab_tests::Submission;
use serde::{Deserialize, Serialize};

use super::probe;
use crate::adapter::{Client, Program, Server};
use crate::edition::Edition;
use crate::error::MACHINE;
use crate::fields::{Mapping, infer};
use crate::wasm::sampler::{self, Samples};

/// This variable makes the process a worker. It names the file with the `Spec`.
pub(crate) const VARIABLE: &str = "RAFTLAB_GO_WORKER";

/// The answer of a worker without an order.
#[derive(Serialize, Deserialize)]
pub(crate) struct Probed {
    pub(crate) mapping: Mapping,
    pub(crate) saves_nothing: bool,
}

/// The results of a run that the battery's record has no place for. They are the last line of stderr.
#[derive(Default, Serialize, Deserialize)]
pub(super) struct Appendix {
    pub(super) notes: BTreeSet<String>,
    pub(super) samples: Samples,
}

impl Appendix {
    /// Parses the last line of `stderr`. Returns an empty appendix if the worker died before
    /// writing it.
    pub(super) fn read(stderr: &[u8]) -> Self {
        let text = String::from_utf8_lossy(stderr);
        serde_json::from_str(text.lines().last().unwrap_or_default()).unwrap_or_default()
    }
}

/// A logger that discards everything. Without it, the battery would install its own, and show
/// wasmtime's log lines as the solution's.
struct NoLogger;

impl log::Log for NoLogger {
    fn enabled(&self, _: &log::Metadata<'_>) -> bool {
        false
    }
    fn log(&self, _: &log::Record<'_>) {}
    fn flush(&self) {}
}

pub(crate) fn main(spec: &Path) -> ExitCode {
    log::set_logger(&NoLogger).expect("this is the first logger");
    work(spec).unwrap_or_else(|error| {
        eprintln!("the Go program cannot be loaded: {error:#}");
        ExitCode::from(MACHINE)
    })
}

fn work(spec: &Path) -> wasmtime::Result<ExitCode> {
    let program = Program::load(serde_json::from_slice(&std::fs::read(spec)?)?)?;
    let spec = program.spec;
    if std::env::var_os(lab_record::VARIABLE).is_none() {
        let observed = probe::observe(spec.has_snapshots);
        let mapping = infer(&spec.description.methods, &observed);
        serde_json::to_writer(
            std::io::stdout(),
            &Probed { mapping, saves_nothing: observed.saves_nothing },
        )?;
        return Ok(ExitCode::SUCCESS);
    }
    let submission = Submission::with_own_channel(|peers, me, _, persister| {
        let server = Server::raft(peers, me, persister);
        let applied = server.applied();
        Some((Arc::new(server), Box::new(applied)))
    });
    // The command sends a worker only the tests of its package.
    let submission = submission
        .with_kvsrv::<Server, Client, Client>()
        .with_kv::<Server, Client>()
        .with_ctrler::<Server, Client>()
        .with_shardkv::<Server, Client>();
    // MIT's tests disconnect a server before they kill it.
    let submission = submission.without_calls_after_kill().requiring_maybe();
    let tests = Edition(spec.description.edition).tests();
    sampler::start();
    let code = lab_runner::main(Battery::new(tests), submission.lacking(spec.lacks().leak()));
    let appendix = Appendix { notes: program.notes.lock().clone(), samples: sampler::samples() };
    eprintln!("\n{}", serde_json::to_string(&appendix)?);
    Ok(code)
}
