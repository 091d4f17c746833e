//! Measures an instructor's commands for a Canvas class in which one student in five has a bug.
//!
//! Each side really grades one correct and one buggy Raft. Every student then gets a copy of one of
//! these gradings as the runs of an interrupted command, so that nothing more is built or run.

use std::ops::Range;
use std::path::{Path, PathBuf};

use anyhow::Result;
use xshell::{Shell, cmd};

use super::driver::{Bench, Cost, Target, alternate_costs, cost};
use crate::shell::{self, ExitCodes, edit};

/// A correction for one student must not cost as much as reading the whole class.
const CORRECTION: Target = Target { time: 0.25, memory: 0.25 };

/// Both sides do the same number of runs, whatever their points files say.
const DEADLINE: Deadline = Deadline { part: "2B", flags: "--runs 15" };
/// The other deadlines of the merge. To save time, only a tenth of the class hands them in.
const OTHER_PARTS: [&str; 3] = ["2A", "2C", "2D"];

/// A follower cuts its log after the entries of each request, even of an old one.
const BUG: &str = "let mut changed = false;
    let end = prev_log_index + entries.len() as u64;
    if !entries.is_empty() && self.log.base().index <= end && end < self.log.last_index() {
        self.log.truncate_from(end + 1);
        changed = true;
    }";

#[derive(Clone, Copy)]
struct Deadline {
    part: &'static str,
    flags: &'static str,
}

struct Class {
    folder: PathBuf,
    size: usize,
    baseline: PathBuf,
}

/// In a small class, starting the grader takes most of the time.
pub(super) fn usual(bench: &mut Bench<'_>) -> Result<()> {
    measure(bench, 100, Target::NO_WORSE)
}

pub(super) fn large(bench: &mut Bench<'_>) -> Result<()> {
    measure(bench, 1000, CORRECTION)
}

fn measure(bench: &mut Bench<'_>, size: usize, correction: Target) -> Result<()> {
    let trees = bench.trees()?;
    let class = Class::new(&trees[0], &bench.folder.join("class"), size)?;
    // One round must do, because the baseline needs minutes for a large class.
    let mut compare = |what: &str, target, measure: &dyn Fn(&Shell) -> Result<Cost>| {
        let costs = alternate_costs(&trees, 1, measure)?;
        bench.report_cost(&format!("{what}, in a class of {size}"), costs, target);
        anyhow::Ok(())
    };
    compare("a grading of logged runs", Target::NO_WORSE, &|tree| {
        class.grade_sample(tree, DEADLINE)?;
        class.grade(tree, DEADLINE, 0..size)
    })?;
    compare("one decision", correction, &|tree| {
        let results = class.results(tree, DEADLINE.part);
        tree.write_file(
            results.join("decisions.csv"),
            format!("student,points\n{},20\n", name(0)),
        )?;
        cost(tree, &format!("./grade.sh decide '{}'", results.display()))
    })?;
    compare("one late student", correction, &|tree| class.grade(tree, DEADLINE, size..size + 1))?;
    compare("`undo`", correction, &|tree| {
        cost(tree, &format!("./grade.sh undo '{}'", class.results(tree, DEADLINE.part).display()))
    })?;
    compare("`merge` of four deadlines", Target::NO_WORSE, &|tree| class.merge(tree))?;
    Ok(bench.sh.remove_path(&class.folder)?)
}

impl Class {
    /// Writes the two uploads, from the Raft of the `baseline`, and the gradebook's export.
    fn new(baseline: &Shell, folder: &Path, size: usize) -> Result<Self> {
        let folder = shell::empty_folder(baseline, folder)?;
        let uploads = baseline.create_dir(folder.join("sample"))?;
        let code = shell::at(baseline, baseline.create_dir(folder.join("code"))?);
        cmd!(baseline, "cp -r --parents raft/src").arg(code.current_dir()).run()?;
        cmd!(code, "tar czf {uploads}/correct.tgz raft").run()?;
        edit(&code, "raft/src/append_entries.rs", "let mut changed = false;", BUG)?;
        cmd!(code, "tar czf {uploads}/buggy.tgz raft").run()?;

        let mut export = "Student,ID,SIS User ID,SIS Login ID,Section,\
                          Lab 2A (1),Lab 2B (2),Lab 2C (3),Lab 2D (4)\n\
                          Points Possible,,,,,15,30,30,25\n"
            .to_owned();
        for student in 0..=size {
            let surname = surname(student);
            let id = id(student);
            export +=
                &format!("\"{surname}, Kit\",{id},5{id},k{surname},DS-{},,,,\n", student % 20);
        }
        baseline.write_file(folder.join("export.csv"), export)?;
        Ok(Class { folder, size, baseline: baseline.current_dir() })
    }

    fn side(&self, tree: &Shell) -> &str {
        if tree.current_dir() == self.baseline { "old" } else { "new" }
    }

    /// A folder of results that belongs to this side.
    fn results(&self, tree: &Shell, name: &str) -> PathBuf {
        self.folder.join(format!("{}-{name}", self.side(tree)))
    }

    /// The results of the two real gradings. They outlast the class, so that the next step reuses
    /// their runs.
    fn sample(&self, tree: &Shell, deadline: Deadline) -> PathBuf {
        self.folder.with_file_name(format!("class-sample/{}-{}", self.side(tree), deadline.part))
    }

    fn grade_sample(&self, tree: &Shell, deadline: Deadline) -> Result<()> {
        let script = grading(&self.folder.join("sample"), deadline, &self.sample(tree, deadline));
        cmd!(tree, "sh -c {script}")
            .env_remove("CARGO_INCREMENTAL")
            .read_expecting(&[0, 1])
            .map(drop)
    }

    /// Grades a download with these `students`, whose runs are logged already.
    fn grade(&self, tree: &Shell, deadline: Deadline, students: Range<usize>) -> Result<Cost> {
        let sample = self.sample(tree, deadline);
        let results = tree.create_dir(self.results(tree, deadline.part))?;
        let download = self.folder.join(format!("download-{}-{}", deadline.part, students.start));
        let download = tree.create_dir(download)?;
        let staged = tree.create_dir(results.join(".new"))?;
        // The logged runs count only under the secret from which their seeds came.
        if sample.join(".secret").exists() {
            tree.copy_file(sample.join(".secret"), &results)?;
        }
        let is_first = students.start == 0;
        for student in students {
            let kind = if student % 5 == 4 { "buggy" } else { "correct" };
            let name = name(student);
            let upload = download.join(format!("{name}_7{}_lab.tgz", id(student)));
            tree.copy_file(self.folder.join(format!("sample/{kind}.tgz")), upload)?;
            cmd!(tree, "cp -r {sample}/{kind} {staged}/{name}").quiet().run()?;
        }
        let mut script = grading(&download, deadline, &results);
        if is_first {
            script += &format!(" --roster '{}'", self.folder.join("export.csv").display());
        }
        cost(tree, &format!("{script} || [ $? = 1 ]"))
    }

    fn merge(&self, tree: &Shell) -> Result<Cost> {
        let mut script =
            format!("./grade.sh merge '{}'", self.results(tree, DEADLINE.part).display());
        for part in OTHER_PARTS {
            let deadline = Deadline { part, flags: "--runs 1 --clock virtual" };
            self.grade_sample(tree, deadline)?;
            self.grade(tree, deadline, 0..self.size / 10)?;
            script += &format!(" '{}'", self.results(tree, part).display());
        }
        let term = self.results(tree, "term");
        cost(tree, &format!("{script} --out '{}' || [ $? = 1 ]", term.display()))
    }
}

fn grading(download: &Path, Deadline { part, flags }: Deadline, results: &Path) -> String {
    let download = download.display();
    format!("./grade.sh '{download}' {part} {flags} --profile dev --out '{}'", results.display())
}

/// Canvas has only letters in this part of a file name.
fn surname(student: usize) -> String {
    let letter = |place| char::from(b'a' + (student / 26_usize.pow(place) % 26) as u8);
    "holm".chars().chain((0..3).map(letter)).collect()
}

fn id(student: usize) -> usize {
    10_000 + student
}

/// The name of a student's results.
fn name(student: usize) -> String {
    format!("{}kit_{}", surname(student), id(student))
}
