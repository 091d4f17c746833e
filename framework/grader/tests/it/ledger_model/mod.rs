//! Runs random sequences of commands for a term against a model of the ledger. After each step,
//! every student has one line with the model's grade and decision, and the command has printed
//! every change.
//!
//! `LEDGER_SEEDS=4..100 cargo test -p raftlab --test it ledger_model` runs other seeds.

mod book;
mod outputs;
mod people;
mod platform;
mod round_trips;

use std::fs;
use std::io::{BufRead, BufReader};
use std::ops::Range;
use std::process::{Command, Stdio};

use rand::rngs::ChaCha8Rng;
use rand::{RngExt, SeedableRng};

use crate::canvas_class::{Class, NAMES, export, failing_upload, points, upload};
use crate::common::{GraderOutput, run};
use book::{Book, Grade};

const STEP_COUNT: usize = 30;
/// Each deadline's folder has the name of its part.
const PARTS: [&str; 2] = ["2A", "2B"];
const TERM: usize = 2;
const FOLDERS: [&str; 3] = ["2A", "2B", "term"];

struct Game {
    class: Class,
    random: ChaCha8Rng,
    /// For each deadline and student, the name of the current upload, and whether it is good.
    uploads: [[Option<(String, bool)>; 4]; 2],
    /// For each folder, its content after each command. `None` if it has no results.
    histories: [Vec<Option<Book>>; 3],
    file_count: u32,
    /// Whether Cyd and Dov are partners. If so, Cyd uploads the code, and Dov only a note.
    has_team: bool,
    /// The commands so far, with their output.
    story: String,
}

impl Game {
    fn book(&self, folder: usize) -> Option<Book> {
        self.histories[folder].last().copied().flatten()
    }

    /// The students who have the same upload. The first one sends it.
    fn team(&self, student: usize) -> Range<usize> {
        if self.has_team && student >= 2 { 2..4 } else { student..student + 1 }
    }

    /// Writes a new upload for a student, and returns its path.
    fn send(&mut self, deadline: usize, student: usize) -> String {
        self.file_count += 1;
        let team = self.team(student);
        let name =
            format!("sent-{deadline}/{}_{}_lab.zip", NAMES[team.start], 900_000 + self.file_count);
        let is_good = self.random.random_bool(0.7);
        let has_partner = team.len() > 1;
        self.class
            .lab
            .write(&name, if has_partner && !is_good { failing_upload() } else { upload(is_good) });
        if has_partner {
            self.class
                .lab
                .write(&format!("sent-{deadline}/{}_900000_note.txt", NAMES[3]), "Cyd has it.");
        }
        if let Some((old, _)) = &self.uploads[deadline][student] {
            fs::remove_file(self.class.path(old)).expect("the earlier upload");
        }
        self.uploads[deadline][team].fill(Some((name.clone(), is_good)));
        name
    }

    /// The arguments for grading one student or all, and the expected result. Once the folder has
    /// results, each flag may be omitted, and the points and the roster may change.
    fn grading(&mut self, deadline: usize, student: Option<usize>) -> (String, Book) {
        let old = self.book(deadline);
        let mut book = old.unwrap_or_default();
        let part = PARTS[deadline];
        let path = student.and_then(|it| self.uploads[deadline][it].clone()).map(|(name, _)| name);
        let mut message = format!("{} --out {part}", path.unwrap_or(format!("sent-{deadline}")));
        let mut is_given = || old.is_none() || self.random.random_bool(0.3);
        let [has_part, has_secret, has_points, has_roster] = [(); 4].map(|()| is_given());
        // Many new uploads without a part would look like the download of another deadline.
        if has_part || (student.is_none() && book.results.iter().flatten().count() >= 3) {
            message.push_str(&format!(" {part}"));
        }
        if has_secret {
            message.push_str(" --secret secret");
        }
        if has_points {
            book.points_max = self.random.random_range(5..8);
            let text = format!("{}[late]\npercent_off = [10, 20]\n", points(book.points_max));
            self.class.lab.write("late.toml", text);
            message.push_str(" --grading late.toml");
        }
        if has_roster {
            let mut text = export("Lab 2A (1),Lab 2B (2)", [","; 4]);
            if old.is_none() || self.random.random_bool(0.5) {
                book.days_late =
                    [(); 4].map(|()| self.random.random_range(0..5_u32).saturating_sub(2));
                let cells = [0, 1, 2, 3]
                    .map(|it| format!(",,{},t{}", book.days_late[it], self.team(it).start));
                text = export(
                    "Lab 2A (1),Lab 2B (2),days_late,team",
                    cells.each_ref().map(String::as_str),
                );
            }
            self.class.lab.write("export.csv", text);
            message.push_str(" --roster export.csv --no-scale");
        }
        for graded in student.map_or(0..4, |student| student..student + 1) {
            self.score(&mut book, deadline, graded);
        }
        (message, book)
    }

    fn score(&self, book: &mut Book, deadline: usize, student: usize) {
        let upload = self.uploads[deadline][student].as_ref();
        let points = upload.map(|(_, is_good)| if *is_good { book.points_max } else { 0 });
        for member in self.team(student) {
            book.results[member] = points.map(|points| (points, book.days_late[member]));
        }
    }

    fn command_count(&self, folder: usize) -> usize {
        let records = fs::read_dir(self.class.path(FOLDERS[folder]).join(".history"));
        records.map_or(0, Iterator::count)
    }

    /// Records the expected result of a command, and checks that `printed` reports each changed
    /// grade.
    fn expect(&mut self, folder: usize, book: Option<Book>, printed: &str) {
        let old = self.book(folder);
        let history_count = self.histories[folder].len();
        let grades = |book: Option<Book>| book.unwrap_or_default().grades().map(Grade::listed);
        for ((name, from), to) in NAMES.iter().zip(grades(old)).zip(grades(book)) {
            let line = format!("changed the points of {name} ");
            let change = format!("{line}from {from} to {to}: ");
            let is_right =
                if from == to { !printed.contains(&line) } else { printed.contains(&change) };
            assert!(is_right || old.is_none(), "`{change}` in the last step of\n{}", self.story);
        }
        // A command that changes no file is not in the history.
        if history_count < self.command_count(folder) {
            self.histories[folder].push(book);
        } else {
            assert_eq!(grades(old), grades(book), "no record of the last step of\n{}", self.story);
        }
    }

    fn add_to_story(&mut self, text: &str, output: GraderOutput) -> GraderOutput {
        self.story.push_str(&format!("\n$ {text}\n{}", output.err));
        output
    }

    fn grade(&mut self, deadline: usize, student: Option<usize>) {
        let (text, book) = self.grading(deadline, student);
        let output = self.add_to_story(&text, self.class.grade(&text));
        assert!(output.code <= 1, "{}", self.story);
        self.expect(deadline, Some(book), &output.err);
    }

    fn grade_wrong_part(&mut self, deadline: usize) {
        let text = format!("sent-{deadline} {} --out {}", PARTS[1 - deadline], PARTS[deadline]);
        self.expect_stop(PARTS[deadline], &text);
    }

    fn expect_stop(&mut self, folder: &str, text: &str) {
        let files = self.class.files(folder);
        let output = self.add_to_story(text, self.class.run(text));
        assert!(output.code == 3 && self.class.files(folder) == files, "{}", self.story);
    }

    fn grade_two_at_once(&mut self, deadline: usize, first: usize) {
        let students = [first, (first + 2) % 4];
        let text =
            students.map(|it| format!("{} --out {}", self.send(deadline, it), PARTS[deadline]));
        let commands = text.each_ref().map(|text| self.class.grading(text));
        let threads = commands.map(|command| std::thread::spawn(|| run(command)));
        let outputs = threads.map(|thread| thread.join().expect("a grader"));
        let mut done: Vec<_> = students.into_iter().zip(text).zip(outputs).collect();
        let last = format!("as command {};", self.command_count(deadline));
        done.sort_by_key(|(_, output)| output.err.contains(&last));
        for ((student, text), output) in done {
            let output = self.add_to_story(&text, output);
            let mut book = self.book(deadline).expect("results");
            self.score(&mut book, deadline, student);
            self.expect(deadline, Some(book), &output.err);
        }
    }

    /// Sends SIGINT or SIGKILL to a grading, which must then change nothing. If the signal comes
    /// too late, the whole command counts, and the history has its changes.
    fn interrupt(&mut self, deadline: usize) {
        let (text, book) = self.grading(deadline, None);
        let files = self.class.files(PARTS[deadline]);
        let signal = if self.random.random_bool(0.5) { "-INT" } else { "-KILL" };
        let mut command = self.class.grading(&text);
        let mut grader =
            command.stdout(Stdio::null()).stderr(Stdio::piped()).spawn().expect("a grader");
        let mut output = BufReader::new(grader.stderr.take().expect("a pipe")).lines();
        let line_count = self.random.random_range(1..8);
        output.by_ref().take(line_count).for_each(drop);
        Command::new("kill").args([signal, &grader.id().to_string()]).status().expect("kill");
        grader.wait().expect("its end");
        let history = self.class.run(&format!("history {}", PARTS[deadline])).out;
        self.story.push_str(&format!("\n$ {text}, with {signal} after {line_count} lines\n"));
        if self.histories[deadline].len() < self.command_count(deadline) {
            let (_, last) = history.rsplit_once(" UTC ").expect("a record");
            self.expect(deadline, Some(book), last);
        } else {
            assert!(self.class.files(PARTS[deadline]) == files, "{}", self.story);
        }
    }

    fn undo(&mut self, folder: usize) {
        let text = format!("undo {}", FOLDERS[folder]);
        let output = self.add_to_story(&text, self.class.run(&text));
        let earlier = self.histories[folder].iter().rev().nth(1).copied().flatten();
        assert_eq!(
            output.code,
            if self.histories[folder].is_empty() { 3 } else { 0 },
            "{}",
            self.story
        );
        self.expect(folder, earlier, &output.err);
    }

    fn merge(&mut self) {
        let [Some(first), Some(second)] = [0, 1].map(|deadline| self.book(deadline)) else {
            return;
        };

        let text = "merge 2A 2B --out term";
        let output = self.add_to_story(text, self.class.run(text));
        self.expect(TERM, Some(Book::from_deadlines(first, second)), &output.err);
    }

    fn step(&mut self) {
        let deadline = self.random.random_range(0..2);
        let student = self.random.random_range(0..4);
        let kind = self.random.random_range(0..18);
        if self.book(deadline).is_none() || [0, 2, 3, 6].contains(&kind) {
            self.send(deadline, student);
        }
        match kind {
            _ if self.book(deadline).is_none() => self.grade(deadline, None),
            0 | 1 => self.grade(deadline, None),
            2 | 3 => self.grade(deadline, Some(student)),
            4 => self.grade_wrong_part(deadline),
            5 => self.grade_two_at_once(deadline, student),
            6 => self.interrupt(deadline),
            7 => self.undo(deadline),
            8 if student == 0 => self.undo(TERM),
            11 | 12 => self.decide(deadline, student),
            13 | 14 => self.edit_on_platform(deadline, student),
            15 | 16 => self.work_in_copy(deadline, student),
            17 => self.send_rival(deadline),
            _ => self.merge(),
        }
    }
}

fn seeds(default: &str) -> Range<u64> {
    let seeds = std::env::var("LEDGER_SEEDS").unwrap_or(default.to_owned());
    let (first, end) = seeds.split_once("..").expect("a range like 4..100");
    first.parse().expect("a seed")..end.parse().expect("a seed")
}

#[test]
fn random_terms_follow_the_model() {
    for seed in seeds("1..4") {
        let mut game = Game {
            class: Class::new(),
            random: ChaCha8Rng::seed_from_u64(seed),
            uploads: Default::default(),
            histories: Default::default(),
            file_count: 0,
            has_team: seed % 2 == 1,
            story: format!("seed {seed}"),
        };
        for _ in 0..STEP_COUNT {
            game.step();
            game.check();
        }
    }
}
