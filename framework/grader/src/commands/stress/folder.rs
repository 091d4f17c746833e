//! The folder of a stress run: its log, and the files of the failures that it keeps.

use std::fs;
use std::io::ErrorKind;
use std::path::Path;

use lab_record::ClockKind;

use crate::commands::cli::StressArgs;
use crate::error::GradeError;
use crate::results::ledger::Lock;
use crate::results::{self, Entry, Head, Log, Reaches, Tally, Times, is_same_group};
use crate::run::plan::Run;
use crate::run::report::RunReport;
use crate::run::runner::FinishedRun;
use crate::run::supervise::Output;
use crate::run::verdict::Verdict;
use crate::support::files::ignore_in_git;
use crate::support::print::remark;

/// Writes the results of the runs to the log, and counts them.
pub(super) struct Results {
    pub(super) log: Log,
    pub(super) tally: Tally,
    pub(super) reaches: Reaches,
    pub(super) times: Times,
    /// How many failures of each kind keep all their files.
    keep: u64,
    _locks: Vec<Lock>,
}

impl Results {
    /// Opens the folder that the user names; with `--resume`, also reads the results that are in
    /// it.
    pub(super) fn open(args: &StressArgs, head: &mut Head) -> Result<Self, GradeError> {
        let place = &args.battery.place;
        let workspace = if place.is_cached { Path::new(".") } else { &place.workspace };
        let mut free = (1_u64..).map(|number| workspace.join(format!("results/stress-{number}")));
        let folder = args.out.clone().or_else(|| free.find(|folder| claim(folder)));
        let folder = folder.expect("numbers do not end");
        // A command that will be refused need not wait for that.
        let is_refused = !args.resume && Log::exists_in(&folder);
        let locks = if is_refused { Vec::new() } else { Lock::all(&[], Some(&folder))? };
        let mut tally = Tally::default();
        let log = if args.resume && Log::exists_in(&folder) {
            let known = results::read(&folder, |entry| {
                tally.add(&entry);
            })?;
            resume(&folder, known, head)?
        } else {
            Log::begin(&folder, head.clone())?
        };
        ignore_in_git(&folder)?;
        Ok(Results {
            log,
            tally,
            reaches: Reaches::new(),
            times: Times::default(),
            keep: args.keep,
            _locks: locks,
        })
    }

    /// Logs and counts one run. To keep the output and the trail of a failure under the virtual clock,
    /// it repeats the run with `again`.
    pub(super) fn take(
        &mut self,
        finished: FinishedRun,
        again: impl Fn(&Run) -> Option<FinishedRun>,
    ) -> Result<(), GradeError> {
        let FinishedRun { report: mut run, mut output, coverage, cpu, .. } = finished;
        self.times.add(&run);
        if let Some(coverage) = &coverage {
            self.reaches.entry(run.test.clone()).or_default().add(coverage, cpu);
        }
        let is_kept = run.verdict != Verdict::Pass && self.tally.count_like(&run) < self.keep;
        if is_kept
            && run.clock == ClockKind::Virtual
            && let Some(repeated) = again(&run.run())
        {
            output = repeated.output;
            // Only a failure of the same group may stand for this one, or the counts would change.
            if repeated.report.event_hash == run.event_hash && is_same_group(&repeated.report, &run)
            {
                run.replace_failure(repeated.report.failure().into_owned());
            }
        }
        let kept = is_kept.then(|| self.keep(&run, &output)).transpose()?;
        let entry = Entry::from_run(run, kept);
        self.tally.add(&entry);
        self.log.add(entry)
    }

    /// Writes all files of a run to a folder of its own, and returns the name of that folder.
    fn keep(&self, report: &RunReport, output: &Output) -> Result<String, GradeError> {
        let kept = format!("failures/{}-{}", report.test.replace("::", "-"), report.seed);
        let folder = self.log.folder.join(&kept);
        let mut log =
            format!("{}\noutput  {} bytes\n", report.text, output.byte_count).into_bytes();
        log.extend(output.shortened());
        let written =
            fs::create_dir_all(&folder).and_then(|()| fs::write(folder.join("log.txt"), log));
        written.map_err(GradeError::not_written(folder))?;
        Ok(kept)
    }
}

/// Continues the log in `folder`, whose head is `known`.
///
/// The logged runs must come from the same battery, unless they come from another release, whose
/// battery cannot be built after an update. Such runs are kept, and `head` records their version.
fn resume(folder: &Path, known: Head, head: &mut Head) -> Result<Log, GradeError> {
    head.earlier.clone_from(&known.earlier);
    if known.framework_version == head.framework_version || known.clock != head.clock {
        let mut checked = known.check(folder, head, Path::new("this command"));
        if let Err(GradeError::Mixed { instead, .. }) = &mut checked {
            *instead = "the same command with a new --out; after an edit or with other flags, the \
                        earlier runs no longer count";
        }
        checked?;
        return Log::open_for_append(folder);
    }
    let version = Head { earlier: Vec::new(), ..known }.version();
    remark!(
        "note    the runs in `{}` come from {version}; they stay and count, but may not replay",
        folder.display()
    );
    head.earlier.push(version);
    let mut log = Log::open_for_append(folder)?;
    log.head(head.clone())?;
    Ok(log)
}

/// Creates `folder`, unless another command has it. Other errors show when the log is written.
fn claim(folder: &Path) -> bool {
    let _ = folder.parent().map(fs::create_dir_all);
    !fs::create_dir(folder).is_err_and(|error| error.kind() == ErrorKind::AlreadyExists)
}
