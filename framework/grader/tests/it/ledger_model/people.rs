//! The steps of the instructor, an assistant and partners.

use std::fs;

use rand::RngExt;

use super::book::{Book, Decision, Grade};
use super::{Game, PARTS};
use crate::canvas_class::{NAMES, export};
use crate::common::zip;

impl Game {
    /// Changes the decision about a student in `folder`, and returns the grader's stderr.
    fn edit_table(&mut self, folder: &str, book: &mut Book, student: usize) -> String {
        let old = book.decisions[student];
        while book.decisions[student] == old {
            let none = Decision::default();
            book.decisions[student] = match self.random.random_range(0..7) {
                0 => {
                    Decision { grade: Grade::Points(50 * self.random.random_range(0..10)), ..none }
                }
                1 => Decision { adjustment: self.random.random_range(-2..3), ..none },
                2 => Decision { days_late: Some(self.random.random_range(0..3)), ..none },
                3 => Decision { grade: Grade::Excused, ..none },
                4 => Decision { grade: Grade::Dropped, ..none },
                _ => none,
            };
        }
        let rows = book
            .decisions
            .iter()
            .zip(NAMES)
            .flat_map(|(it, name)| it.rows(name))
            .map(|row| row.join(","));
        let table =
            format!("{}\n{}", Decision::HEADINGS.join(","), rows.collect::<Vec<_>>().join("\n"));
        self.add_to_story(&format!("decide {folder}\n{table}"), self.class.decide(folder, &table))
            .err
    }

    pub(super) fn decide(&mut self, deadline: usize, student: usize) {
        let mut book = self.book(deadline).expect("results");
        let printed = self.edit_table(PARTS[deadline], &mut book, student);
        self.expect(deadline, Some(book), &printed);
    }

    /// Imports all grades, changes one by hand, and grades with the new export.
    pub(super) fn edit_on_platform(&mut self, deadline: usize, student: usize) {
        let mut book = self.book(deadline).expect("results");
        let mut cells = book.grades();
        // Without an earlier grade, the cell might be the automatic one for missing work.
        if matches!(cells[student], Grade::None | Grade::InDoubt(_)) {
            return;
        }
        self.file_count += 1;
        let typed = 10 * self.file_count + 1;
        cells[student] = Grade::Points(typed);
        let part = PARTS[deadline];
        let texts = cells.map(|cell| cell.text("", "EX"));
        let heading = format!("Lab {part} ({})", deadline + 1);
        self.class.lab.write("edited.csv", export(&heading, texts.each_ref().map(String::as_str)));
        self.story.push_str(&format!("\nthe platform has {texts:?}"));
        let text = format!("sent-{deadline} --roster edited.csv --out {part}");

        (0..4).for_each(|student| self.score(&mut book, deadline, student));
        let old = book.decisions[student];
        if old.grade != Grade::Dropped {
            if (old.grade != Grade::None || old.adjustment != 0 || old.entered.is_some())
                && book.exported[student] != book.grades()[student]
            {
                return self.expect_stop(part, &text);
            }
            book.decisions[student].entered = Some(typed);
        }
        for at in (0..4).filter(|at| !texts[*at].is_empty()) {
            book.exported[at] = cells[at];
        }
        let output = self.add_to_story(&text, self.class.run(&text));
        self.expect(deadline, Some(book), &output.err);
    }

    /// The assistant grades an upload and decides in a copy, while the instructor decides too.
    pub(super) fn work_in_copy(&mut self, deadline: usize, student: usize) {
        let part = PARTS[deadline];
        let other = self.random.random_range(0..4);
        let mut theirs = self.book(deadline).expect("results");
        self.class.copy(part, "copy");
        self.decide(deadline, student);
        let text = format!("{} --out copy", self.send(deadline, other));
        self.add_to_story(&text, self.class.run(&text));
        self.edit_table("copy", &mut theirs, other);

        let mut book = self.book(deadline).expect("results");
        let text = format!("merge copy --out {part}");
        if other == student && theirs.decisions[other] != book.decisions[other] {
            return self.expect_stop(part, &text);
        }
        book.decisions[other] = theirs.decisions[other];
        self.score(&mut book, deadline, other);
        let output = self.add_to_story(&text, self.class.run(&text));
        self.expect(deadline, Some(book), &output.err);
    }

    /// Dov sends other code than his partner, and takes it back.
    pub(super) fn send_rival(&mut self, deadline: usize) {
        let decisions = self.book(deadline).expect("results").decisions;
        if self.has_team && decisions.iter().all(|it| it.grade != Grade::Dropped) {
            self.send(deadline, 2);
            let name = format!("sent-{deadline}/{}_990000_lab.zip", NAMES[3]);
            self.class.lab.write(&name, zip(&[("raft/src/lib.rs", "// His own.")]));
            self.expect_stop(
                PARTS[deadline],
                &format!("sent-{deadline} --out {}", PARTS[deadline]),
            );
            fs::remove_file(self.class.path(&name)).expect("his upload");
        }
    }
}
