//! A class of four students on Canvas, for the tests of gradebooks, decisions and results folders.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use crate::common::{GraderOutput, grader, run, zip};
use crate::small_lab::{CLAIMING, HONEST, Lab, PANICKING, POINTS};

/// The names of the students' results. Their IDs are 4101 to 4104.
pub(crate) const NAMES: [&str; 4] = ["ada_4101", "bo_4102", "cyd_4103", "dov_4104"];
pub(crate) const FLAGS: &str = "2A --grading late.toml --secret secret --roster export.csv";
/// Late uploads that get all points.
pub(crate) const BO: &str = "late/bo_4102_900002_lab.zip";
pub(crate) const DOV: &str = "late/dov_4104_900003_lab.zip";
pub(crate) const ALL: &str = "results/gradebook.csv";
pub(crate) const CHANGES: &str = "results/gradebook-changes.csv";
/// The heading of the column for part 2A in an export.
pub(crate) const LAB: &str = "Lab 2A (1)";

pub(crate) struct Class {
    pub(crate) lab: Lab,
}

/// A lab that gets all points, or an archive that is refused without a build.
pub(crate) fn upload(is_good: bool) -> Vec<u8> {
    zip(&[if is_good { ("raft/src/lib.rs", HONEST) } else { ("readme.txt", "") }])
}

/// A lab that compiles, and gets no points.
pub(crate) fn failing_upload() -> Vec<u8> {
    zip(&[("raft/src/lib.rs", PANICKING)])
}

/// The parts 2A and 2B, each with these points.
pub(crate) fn points(each: u32) -> String {
    let (_, part_2a) = POINTS.split_at(POINTS.find("[part.2A]").expect("a part"));
    format!("{POINTS}{}", part_2a.replace("2A", "2B")).replace("= 10\n", &format!("= {each}\n"))
}

/// A Canvas export with these extra columns. Each item of `cells` has one student's cells for them.
pub(crate) fn export(headings: &str, cells: [&str; 4]) -> String {
    let mut text =
        format!("Student,ID,SIS Login ID,Section,{headings}\n    Points Possible,,,,10\n");
    for (name, cells) in NAMES.iter().zip(cells) {
        let (name, id) = name.split_once('_').expect("a name and an ID");
        text.push_str(&format!("{name},{id},{name}@,DS,{cells}\n"));
    }
    text
}

impl Class {
    /// Ada has all points, Bo has none, Cyd is two days late, and Dov has sent nothing.
    pub(crate) fn new() -> Self {
        let lab = Lab::claiming();
        let battery = CLAIMING.replace("passes: test", "passes: test\\n2B::passes: test");
        lab.write("lab/tests/src/lib.rs", battery);
        lab.write("lab/tests/grading.toml", points(10));
        lab.write("late.toml", format!("{}[late]\npercent_off = [10, 20]\n", points(10)));
        lab.write("secret", "more than sixteen bytes");
        lab.write(
            "export.csv",
            export("Lab 2A (1),Lab 2B (2),days_late", [",,", ",,", ",,2", ",,"]),
        );
        for (name, is_good) in NAMES.into_iter().zip([true, false, true]) {
            let name = name.replace("cyd_", "cyd_LATE_");
            lab.write(&format!("download/{name}_900001_lab.zip"), upload(is_good));
        }
        lab.write("late/bo_4102_900002_lab.zip", upload(true));
        lab.write("late/dov_4104_900003_lab.zip", upload(true));
        Class { lab }
    }

    /// The class of `new`, but Cyd's upload is on time.
    pub(crate) fn punctual() -> Self {
        let class = Class::new();
        let [from, to] = ["_LATE", ""]
            .map(|mark| class.path(&format!("download/cyd{mark}_4103_900001_lab.zip")));
        fs::rename(from, to).expect("her upload");
        class
    }

    /// The class of `new`, after its first grading into `results`.
    pub(crate) fn graded() -> Self {
        let class = Class::new();
        class.grade(&format!("download {FLAGS}"));
        assert_eq!(class.finals("results"), ["10", "0", "8", "0"]);
        class
    }

    pub(crate) fn path(&self, name: &str) -> PathBuf {
        self.lab.folder.path().join(name)
    }

    /// The command that runs the grader with the arguments in `text`, split at whitespace.
    pub(crate) fn command(&self, text: &str) -> Command {
        let mut command = grader();
        command.current_dir(&self.lab.folder).env("LAB_WORKSPACE", "lab");
        command.env_remove("CARGO_TARGET_DIR").args(text.split_whitespace());
        command
    }

    /// A grading with one run, into `results` unless `text` names another folder.
    pub(crate) fn grading(&self, text: &str) -> Command {
        let out = if text.contains("--out") { "" } else { "--out results" };
        self.command(&format!("{text} {out} --clock virtual --runs 1"))
    }

    pub(crate) fn grade(&self, text: &str) -> GraderOutput {
        run(self.grading(text))
    }

    pub(crate) fn run(&self, text: &str) -> GraderOutput {
        run(self.command(text))
    }

    /// Writes the table of decisions, and applies it.
    pub(crate) fn decide(&self, folder: &str, table: &str) -> GraderOutput {
        self.lab.write(&format!("{folder}/decisions.csv"), table);
        self.run(&format!("decide {folder}"))
    }

    /// Copies a folder, as for an assistant.
    pub(crate) fn copy(&self, from: &str, to: &str) {
        let _ = fs::remove_dir_all(self.path(to));
        let copied = Command::new("cp").arg("-r").args([self.path(from), self.path(to)]).status();
        assert!(copied.is_ok_and(|status| status.success()), "a copy of {from}");
    }

    /// Checks that a command stops with these texts, and leaves `folder` as it is.
    #[track_caller]
    pub(crate) fn assert_stops(&self, folder: &str, command: Command, texts: &[&str]) {
        let files = self.files(folder);
        let output = run(command);
        assert_says(&output, texts);
        assert!(output.code == 3 && self.files(folder) == files, "{}", output.err);
    }

    /// The points in each row of `scores.csv`, after any late penalty.
    pub(crate) fn finals(&self, folder: &str) -> Vec<String> {
        let file = format!("{folder}/scores.csv");
        let text = fs::read_to_string(self.path(&file)).expect("scores");
        self.lab.columns(&file, &[if text.contains(",final") { "final" } else { "total" }])
    }

    /// The ID and the points of each student in a file to import.
    pub(crate) fn imported(&self, file: &str, heading: &str) -> Vec<String> {
        let mut lines = self.lab.columns(file, &["ID", heading]);
        lines.retain(|line| !line.starts_with(' ')); // the row "Points Possible" has no ID
        lines
    }

    /// All files of a folder of results, except for `.cache`, `.lock`, `.new` and `.secret`. A
    /// stopped command leaves its runs and their secret there, for a later command to continue.
    pub(crate) fn files(&self, folder: &str) -> BTreeMap<PathBuf, Vec<u8>> {
        fn add(path: &Path, files: &mut BTreeMap<PathBuf, Vec<u8>>) {
            for entry in fs::read_dir(path).into_iter().flatten().flatten() {
                match fs::read(entry.path()) {
                    _ if [".cache", ".new", ".lock", ".secret", ".gitignore"]
                        .iter()
                        .any(|name| entry.file_name() == *name) => {}
                    Ok(bytes) => drop(files.insert(entry.path(), bytes)),
                    Err(_) => add(&entry.path(), files),
                }
            }
        }
        let mut files = BTreeMap::new();
        add(&self.path(folder), &mut files);
        files
    }
}

#[track_caller]
pub(crate) fn assert_says(output: &GraderOutput, texts: &[&str]) {
    for text in texts {
        assert!(output.err.contains(text), "`{text}` is not in\n{}{}", output.out, output.err);
    }
}

/// Grades with a new export, which has these cells for 2A.
pub(crate) fn grade_with(class: &Class, text: &str, cells: [&str; 4]) -> GraderOutput {
    class.lab.write("new.csv", export(LAB, cells));
    class.grade(&format!("{text} --roster new.csv"))
}
