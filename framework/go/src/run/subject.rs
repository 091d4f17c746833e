//! Starts worker processes for one compiled package, and reads their results.

use std::io::{self, Write};
use std::path::PathBuf;
use std::process::{Command, Output, Stdio};
use std::time::Instant;

use lab_harness::rules::Breach;
use lab_record::{ClockKind, Order, Record, RunSummary};
use lab_report::{Fact, FactKind, Failure, FailureKind, Note, Verdict};
use lab_tests::Test;
use parking_lot::Mutex;
use tempfile::TempDir;

use super::interrupt;
use super::plan::{NO_MESSAGES, package_of};
use super::profile::Profile;
use super::worker::{self, Appendix, Probed};
use crate::adapter::Spec;
use crate::error::{Error, FRAMEWORK_ERROR, MACHINE};
use crate::fields::{Mapping, Observations, infer};
use crate::wasm::address_space::tight_limit;

const OUTPUT_LINES_MAX: usize = 12;

/// A package under test.
pub(crate) struct Subject {
    pub(crate) spec: Spec,
    /// The profile of its slowest run so far.
    pub(crate) slowest: Mutex<Option<Profile>>,
    folder: TempDir,
}

pub(crate) enum WorkerResult {
    Finished(Box<RunSummary>),
    /// The run has shown that its test does not apply.
    Skipped(&'static str),
    /// A signal has ended the command.
    Interrupted,
}

impl Subject {
    /// Writes `spec` for the workers into `folder`, which also holds the machine code.
    pub(crate) fn new(spec: Spec, folder: TempDir) -> Result<Self, Error> {
        let subject = Self { spec, slowest: Mutex::default(), folder };
        let file = subject.spec_file();
        let json = serde_json::to_vec(&subject.spec).map_err(io::Error::from);
        json.and_then(|json| std::fs::write(&file, json)).map_err(Error::at(&file))?;
        Ok(subject)
    }

    pub(crate) fn with_mapping(self, mapping: Mapping) -> Result<Self, Error> {
        Self::new(Spec { mapping, ..self.spec }, self.folder)
    }

    fn spec_file(&self) -> PathBuf {
        self.folder.path().join("spec.json")
    }

    /// Runs a worker process to its end. The worker runs the test in `order`, or the probe for
    /// `None`.
    fn work(&self, order: Option<&Order>) -> Result<Output, Error> {
        let run = || {
            let mut command = Command::new(own_program()?);
            command.env(worker::VARIABLE, self.spec_file()).env_remove(lab_record::VARIABLE);
            command.envs(order.map(|_| (lab_record::VARIABLE, "stdio")));
            let mut child = command
                .stdin(Stdio::piped())
                .stdout(Stdio::piped())
                .stderr(Stdio::piped())
                .spawn()?;
            if let (Some(order), Some(mut stdin)) = (order, child.stdin.take()) {
                let _ = stdin.write_all(order.to_lines().as_bytes()); // its output says why it has ended
            }
            interrupt::wait_for(child)
        };
        let output =
            run().map_err(|error| Error::machine(format!("no process can be started: {error}")))?;
        if output.status.code() == Some(MACHINE.into()) {
            return Err(Error::machine(last_output(&output).join("\n")));
        }
        Ok(output)
    }

    pub(crate) fn probe(&self) -> Result<Probed, Error> {
        let output = self.work(None)?;
        if output.status.code() == Some(FRAMEWORK_ERROR.into()) {
            let facts = last_output(&output).join("\n");
            return Err(if tight_limit().is_some() {
                Error::machine(facts)
            } else {
                Error::own(&facts)
            });
        }
        // If the solution has crashed the probe, infer the mapping from names and types alone. The
        // tests will report the crash.
        let by_spelling = |_| Probed {
            mapping: infer(&self.spec.description.methods, &Observations::default()),
            saves_nothing: false,
        };
        Ok(serde_json::from_slice(&output.stdout).unwrap_or_else(by_spelling))
    }

    pub(crate) fn run(&self, test: &'static Test, seed: u64) -> Result<WorkerResult, Error> {
        self.answer(test, &order(test.name, seed))
    }

    pub(crate) fn run_with_picture(
        &self,
        test: &'static Test,
        seed: u64,
    ) -> Result<WorkerResult, Error> {
        let mut order = order(test.name, seed);
        order.picture = true;
        self.answer(test, &order)
    }

    fn keep_if_slowest(&self, profile: Profile) {
        let mut slowest = self.slowest.lock();
        if slowest.as_ref().is_none_or(|known| known.time_per_trial() < profile.time_per_trial()) {
            *slowest = Some(profile);
        }
    }

    fn answer(&self, test: &'static Test, order: &Order) -> Result<WorkerResult, Error> {
        let began = Instant::now();
        let output = self.work(Some(order))?;
        let mut summary = match Record::parse(&output.stdout, order) {
            Ok(record) => record.summary,
            Err(_) if interrupt::was_received() => return Ok(WorkerResult::Interrupted),
            Err(_) => RunSummary::not_passed(dead_worker_failure(&order.test, &output)),
        };
        if let Some(failure) = summary.failure.as_ref().filter(|it| may_lack_addresses(it)) {
            let facts = failure.facts.iter().map(|fact| fact.words.trim());
            let facts = facts.take(2).collect::<Vec<_>>().join("\n");
            return Err(Error::machine(format!("{} cannot finish\n{facts}", order.test)));
        }
        let appendix = Appendix::read(&output.stderr);
        if !appendix.samples.is_empty() {
            self.keep_if_slowest(Profile {
                test,
                time: began.elapsed(),
                samples: appendix.samples,
            });
        }
        let note = |text| Note::Runtime { words: text, occasion: String::new(), rule: None };
        summary.notes.extend(appendix.notes.into_iter().map(note));
        if let Some(failure) = &mut summary.failure {
            // Quoting finds the function around each line, which helps to tell causes apart.
            failure.quote(|file| self.spec.description.read_source(file));
            let breach = Breach::from_failure(failure);
            // A test may also wait in vain for a message that it cannot recognise.
            let has_missed_message = breach == Some(Breach::NOT_REACHED)
                && package_of(test).has_raft()
                && !self.spec.mapping.is_complete();
            if has_missed_message || breach.is_some_and(Breach::is_unreadable) {
                return Ok(WorkerResult::Skipped(NO_MESSAGES));
            }
            // The battery would blame the solution for a panic in this crate, or in the network.
            if failure.panicked_at.as_deref().is_some_and(|place| place.contains(".rs:")) {
                let facts = failure.facts.clone();
                summary = RunSummary::not_passed(Failure { facts, ..own_failure(&order.test) });
            }
        }
        Ok(WorkerResult::Finished(Box::new(summary)))
    }
}

/// Whether a tight address space can explain `failure`, which then says nothing about the solution.
fn may_lack_addresses(failure: &Failure) -> bool {
    use FailureKind::{LabError, MemoryLimit, ThreadLimit};
    tight_limit().is_some() && matches!(failure.kind, Some(LabError | MemoryLimit | ThreadLimit))
}

fn own_program() -> io::Result<PathBuf> {
    // This path stays valid if another copy of the lab builds its runner meanwhile.
    if cfg!(target_os = "linux") { Ok("/proc/self/exe".into()) } else { std::env::current_exe() }
}

fn order(test: &str, seed: u64) -> Order {
    // The nonce is empty: Go code cannot reach the record's pipe, so it cannot forge a record.
    Order::new(String::new(), test.to_owned(), ClockKind::Virtual, seed)
}

fn last_output(output: &Output) -> Vec<String> {
    let text = String::from_utf8_lossy(&output.stderr);
    let earlier = text.lines().count().saturating_sub(OUTPUT_LINES_MAX);
    text.lines().skip(earlier).map(str::to_owned).collect()
}

fn own_failure(test: &str) -> Failure {
    let means = Some(
        "this is a fault of the lab or the machine, and says nothing about your code".to_owned(),
    );
    let failure = Failure::new(test, Verdict::FrameworkError, "the run did not finish");
    Failure { means, ..failure.with_kind(FailureKind::LabError) }
}

/// The failure for a worker that has ended without a record.
fn dead_worker_failure(test: &str, output: &Output) -> Failure {
    let stuck = labrt_host::RunErrorKind::Stuck.title();
    if let Some(line) =
        String::from_utf8_lossy(&output.stderr).lines().find(|it| it.contains(stuck))
    {
        let facts = vec![Fact::new(FactKind::Seen, line)];
        return Failure {
            facts,
            ..Failure::new(test, Verdict::Aborted, stuck).with_kind(FailureKind::Stuck)
        };
    }
    let mut facts =
        vec![Fact::new(FactKind::Seen, format!("its process ended with {}", output.status))];
    let mut lines = last_output(output);
    // With this exit code, the worker's last line is the reason. It becomes a fact, because the
    // summary shows only facts.
    if output.status.code() == Some(FRAMEWORK_ERROR.into()) {
        facts.extend(lines.pop().map(|reason| Fact::new(FactKind::Seen, reason)));
    }
    Failure { facts, output: lines, ..own_failure(test) }
}
