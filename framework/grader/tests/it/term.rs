//! A whole term on each learning platform. After each step, every student has exactly one line with
//! the right points, in `scores.csv` and in the gradebook.

use std::collections::BTreeMap;

use crate::common::{GraderOutput, run, zip};
use crate::small_lab::{CLAIMING, HONEST, Lab, PANICKING, POINTS};

#[derive(Clone, Copy, PartialEq)]
enum Platform {
    Canvas,
    Moodle,
    Blackboard,
    Brightspace,
    Gradescope,
}

const STUDENTS: [(&str, &str); 4] =
    [("Ada", "Quill"), ("Bo", "Öström"), ("Cyd", "Varn"), ("Dov", "Perrin")];

struct Term {
    lab: Lab,
    platform: Platform,
    /// The part that is due.
    part: &'static str,
    /// The student and the source of each upload for this part. The index serves as the upload's
    /// time.
    uploads: Vec<(usize, &'static str)>,
}

type Files = Vec<(String, Vec<u8>)>;

impl Term {
    /// The offset for this part's IDs. Moodle's participants and Gradescope's submissions get new
    /// numbers for each assignment.
    fn offset(&self) -> usize {
        if self.part == "2A" { 7000 } else { 8000 }
    }

    fn latest(&self, student: usize) -> Option<usize> {
        self.uploads.iter().rposition(|(sender, _)| *sender == student)
    }

    /// The files of one upload. The first one has the code.
    fn files(&self, time: usize) -> Files {
        let (student, source) = self.uploads[time];
        let (first, last) = STUDENTS[student];
        let part = self.part;
        let offset = self.offset();
        let archive = zip(&[("lab/raft/src/lib.rs", source)]);
        let (code, document) = match self.platform {
            Platform::Canvas => {
                let sender = format!("{last}{first}_410{student}").to_lowercase();
                (format!("{sender}_9000{time}1_lab.zip"), format!("{sender}_9000{time}2_notes.pdf"))
            }
            Platform::Moodle => {
                let folder = format!("{first} {last}_{}_assignsubmission", offset + student);
                (format!("{folder}_file/lab.zip"), format!("{folder}_onlinetext/onlinetext.html"))
            }
            Platform::Blackboard => {
                let attempt = format!("Lab {part}_user{student}_attempt_2026-11-02-21-1{time}-05");
                (format!("{attempt}_lab.zip"), format!("{attempt}.txt"))
            }
            Platform::Brightspace => {
                let folder = format!(
                    "5100{student}-{offset} - {first} {last} - Nov {}, 2026 910 PM",
                    8 + time
                );
                (format!("{folder}/lab.zip"), "index.html".to_owned())
            }
            Platform::Gradescope => {
                let code = format!("export/submission_{}/raft/src/lib.rs", offset + time);
                return vec![
                    (code, source.into()),
                    ("export/submission_metadata.yml".into(), vec![]),
                ];
            }
        };
        vec![(code, archive), (document, b"text".to_vec())]
    }

    /// The gradebook, as the platform exports it now.
    fn export(&self) -> Vec<u8> {
        let part = self.part;
        let offset = self.offset();
        let mut text = match self.platform {
            Platform::Canvas => {
                format!("Student,ID,SIS Login ID,{}\n    Points Possible,,,10", self.heading(part))
            }
            Platform::Moodle => {
                "\u{feff}Identifier,Full name,Email address,Grade,Maximum Grade".into()
            }
            Platform::Blackboard => {
                format!("Last Name\tFirst Name\tUsername\t{}", self.heading(part))
            }
            Platform::Brightspace => {
                format!(
                    "OrgDefinedId,Last Name,First Name,{},End-of-Line Indicator",
                    self.heading(part)
                )
            }
            Platform::Gradescope => "First Name,Last Name,SID,Total Score,Submission ID".into(),
        };
        for (student, (first, last)) in STUDENTS.iter().enumerate() {
            let submission =
                self.latest(student).map_or(String::new(), |it| (offset + it).to_string());
            text += &match self.platform {
                Platform::Canvas => format!("\n\"{last}, {first}\",410{student},user{student},"),
                Platform::Moodle => {
                    format!(
                        "\nParticipant {},{first} {last},{student}@example.org,,10",
                        offset + student
                    )
                }
                Platform::Blackboard => format!("\n{last}\t{first}\tuser{student}\t"),
                Platform::Brightspace => format!("\n#2026{student},{last},{first},,#"),
                Platform::Gradescope => format!("\n{first},{last},2026{student},,{submission}"),
            };
        }
        if self.platform == Platform::Blackboard {
            return format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_le_bytes).collect();
        }
        text.into()
    }

    fn heading(&self, part: &str) -> String {
        match self.platform {
            Platform::Canvas => format!("Lab {part} (33{})", part.as_bytes()[1]),
            Platform::Moodle => "Grade".to_owned(),
            Platform::Blackboard => {
                format!("Lab {part} [Total Pts: 10 Score] |77{}", part.as_bytes()[1])
            }
            Platform::Brightspace => format!("Lab {part} Points Grade <Numeric MaxPoints:10>"),
            Platform::Gradescope => "Total Score".to_owned(),
        }
    }

    /// Downloads the uploads of these students as one archive, and grades it.
    fn grade_download(&self, students: &[usize]) -> GraderOutput {
        let has_all_attempts =
            matches!(self.platform, Platform::Blackboard | Platform::Brightspace);
        let mut files = BTreeMap::new();
        for (time, (student, _)) in self.uploads.iter().enumerate() {
            if students.contains(student)
                && (has_all_attempts || self.latest(*student) == Some(time))
            {
                files.extend(self.files(time));
            }
        }
        self.lab.write("download.zip", zip(&files.into_iter().collect::<Vec<_>>()));
        self.grade("download.zip")
    }

    fn grade(&self, path: &str) -> GraderOutput {
        self.lab.write("export.csv", self.export());
        let secret = format!("secret-{}", self.part);
        let args = [self.part, "--roster", "export.csv", "--secret", &secret, "--no-scale"];
        let output = run(self.lab.command(path, self.part, &args));
        assert!(output.code <= 1 && !output.err.contains("mixed"), "{}{}", output.out, output.err);
        output
    }

    /// A column of a table, for the students in their order.
    fn column(&self, file: &str, heading: &str) -> Vec<String> {
        let id = match self.platform {
            Platform::Canvas => "SIS Login ID",
            Platform::Moodle => "Email address",
            Platform::Blackboard => "Username",
            Platform::Brightspace => "OrgDefinedId",
            Platform::Gradescope => "SID",
        };
        let mut lines = self.lab.columns(file, &[id, heading]);
        lines.retain(|line| file.ends_with("scores.csv") || !line.starts_with(' '));
        lines.sort();
        lines.iter().map(|line| line.split_once(' ').expect("two cells").1.to_owned()).collect()
    }

    fn gradebook(&self, folder: &str, part: &str) -> Vec<String> {
        let ending = if self.platform == Platform::Blackboard { "xls" } else { "csv" };
        self.column(&format!("{folder}/gradebook.{ending}"), &self.heading(part))
    }

    /// Checks each student's points. An empty string stands for a student who has sent nothing.
    #[track_caller]
    fn assert_points(&self, points: [&str; 4]) {
        let scores = format!("{}/scores.csv", self.part);
        let statuses = points.map(|it| if it.is_empty() { "no submission" } else { "graded" });
        assert_eq!(self.column(&scores, "status"), statuses);
        assert_eq!(
            self.column(&scores, "total"),
            points.map(|it| if it.is_empty() { "0" } else { it })
        );
        let with_points: Vec<&str> = points.into_iter().filter(|it| !it.is_empty()).collect();
        assert_eq!(self.gradebook(self.part, self.part), with_points);
    }
}

fn grade_a_term(platform: Platform) {
    let lab = Lab::claiming();
    let battery = CLAIMING.replace("passes: test", "passes: test\\n2B::passes: test");
    lab.write("lab/tests/src/lib.rs", &battery);
    let (_, part_2a) = POINTS.split_at(POINTS.find("[part.2A]").expect("a part"));
    let points = format!("{POINTS}{}", part_2a.replace("2A", "2B"));
    lab.write("points.toml", &points);
    lab.write("secret-2A", "the secret of the first deadline");
    lab.write("secret-2B", "the secret of the second deadline");
    let uploads = vec![(0, PANICKING), (1, PANICKING), (0, HONEST)];
    let mut term = Term { lab, platform, part: "2A", uploads };

    term.grade_download(&[0, 1]);
    term.assert_points(["10", "0", "", ""]);

    // A late student is graded alone, from another folder.
    term.uploads.push((2, HONEST));
    let (name, bytes) = &term.files(3)[0];
    term.lab.write(&format!("late/{name}"), bytes);
    let top = name.trim_end_matches("/raft/src/lib.rs").trim_end_matches("/lab.zip");
    term.grade(&format!("late/{top}"));
    term.assert_points(["10", "0", "10", ""]);

    term.uploads.push((1, HONEST));
    let output = term.grade_download(&[0, 1]);
    assert!(
        output.err.contains(" from 0 to 10") && !output.err.contains("built in"),
        "{}",
        output.err
    );
    term.assert_points(["10", "10", "10", ""]);

    // The late student is not in the download, and gets the new points too.
    term.lab.write("points.toml", points.replace("= 10\n", "= 6\n"));
    assert!(!term.grade_download(&[0, 1]).err.contains("built"), "new points need no runs");
    term.assert_points(["6", "6", "6", ""]);

    term.lab.write("lab/tests/src/lib.rs", format!("{battery}// An update.\n"));
    let output = term.grade_download(&[0, 1]);
    assert!(
        output.err.contains("changed the lab") && output.err.contains("built in"),
        "{}",
        output.err
    );
    term.assert_points(["6", "6", "6", ""]);

    term.part = "2B";
    term.uploads = vec![(3, HONEST), (0, HONEST)];
    term.grade_download(&[0, 3]);
    term.assert_points(["6", "", "", "6"]);

    // The second command adds a deadline to the folder of the term.
    for folders in [&["2A", "2B"][..], &["2B"]] {
        let output = term.lab.run(&[&["merge", "--out", "term"], folders].concat());
        assert_eq!(output.code, 0, "{}", output.err);
        assert_eq!(term.column("term/scores.csv", "total"), ["12", "6", "6", "6"]);
        assert_eq!(term.column("term/scores.csv", "of"), ["12"; 4]);
    }
    if matches!(platform, Platform::Moodle | Platform::Gradescope) {
        let output = term.lab.run(&[
            "merge",
            "term",
            "--out",
            "term",
            "--roster",
            "export.csv",
            "--no-scale",
        ]);
        assert_eq!(
            output.err.contains("gets nothing for"),
            platform == Platform::Moodle,
            "{}",
            output.err
        );
        assert_eq!(term.gradebook("term", ""), ["12", "6", "6", "6"]);
    } else {
        assert_eq!(term.gradebook("term", "2A"), ["6", "6", "6", ""]);
        assert_eq!(term.gradebook("term", "2B"), ["6", "", "", "6"]);
    }
}

#[test]
fn on_canvas() {
    grade_a_term(Platform::Canvas);
}

#[test]
fn on_moodle() {
    grade_a_term(Platform::Moodle);
}

#[test]
fn on_blackboard() {
    grade_a_term(Platform::Blackboard);
}

#[test]
fn on_brightspace() {
    grade_a_term(Platform::Brightspace);
}

#[test]
fn on_gradescope() {
    grade_a_term(Platform::Gradescope);
}
