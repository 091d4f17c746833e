//! Grades a class on one machine, and again in two shards that are merged. The scores must be equal.

use std::path::{Path, PathBuf};

use anyhow::Result;
use xshell::{Shell, cmd};

use crate::setup::Toolset;
use crate::shell::{self, ExitCodes, VERDICTS};

const SUBMISSION_COUNT: usize = 50;
/// The arguments of each grading. They select the virtual clock, because two gradings of a mutant
/// may differ under the real one.
const GRADED: [&str; 7] = ["2A", "2B", "2X", "--clock", "virtual", "--seed", "1"];

/// The script of the job array. The grader takes its shard from Slurm's variables.
const SLURM_JOB: &str = r#"#!/bin/sh
#SBATCH --array=1-2
cd "$SLURM_SUBMIT_DIR" || exit 1
folder=$1
shift
./grade.sh "$@" --out "$folder/shard-$SLURM_ARRAY_TASK_ID"
[ $? -le 1 ]
"#;

/// Writes correct and buggy submissions below `folder`, and returns the folder that contains them.
pub(crate) fn write_class(sh: &Shell, folder: &Path, count: usize) -> Result<PathBuf> {
    let class = folder.join("submissions");
    let count = count.to_string();
    cmd!(sh, "cargo run --quiet -p raftlab --example course -- {class} {count}").run()?;
    Ok(class)
}

/// Runs the shards as a job array if Slurm is running, and otherwise with GNU parallel.
pub(crate) fn check(sh: &Shell) -> Result<()> {
    Toolset::Ci.require(sh)?;
    let folder = shell::empty_folder(sh, "target/course")?;
    let class = write_class(sh, &folder, SUBMISSION_COUNT)?;
    cmd!(sh, "./grade.sh {class} {GRADED...} --out {folder}/whole").run_expecting(&[0, 1])?;

    if cmd!(sh, "sinfo").output().is_ok() {
        sh.write_file(folder.join("job"), SLURM_JOB)?;
        cmd!(
            sh,
            "sbatch --wait --output {folder}/%a.log {folder}/job {folder} {class} {GRADED...}"
        )
        .run()?;
    } else {
        // The exit code of `parallel` is the number of shards in which a run failed.
        cmd!(sh, "parallel --quote ./grade.sh {class} {GRADED...} --out {folder}/shard-'{}'")
            .args(["--shard", "{}/2", ":::", "1", "2"])
            .read_expecting(VERDICTS)?;
    }
    cmd!(sh, "./grade.sh merge {folder}/shard-1 {folder}/shard-2 --out {folder}/merged")
        .read_expecting(&[0, 1])?;
    Ok(cmd!(sh, "diff {folder}/whole/scores.csv {folder}/merged/scores.csv").run()?)
}
