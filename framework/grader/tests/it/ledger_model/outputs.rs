//! Compares the files of each folder with the model.

use std::collections::BTreeSet;

use serde_json::Value;

use super::book::{Book, Decision, Grade};
use super::{FOLDERS, Game, TERM};
use crate::canvas_class::NAMES;
use crate::class_page::data;

impl Game {
    pub(super) fn check(&self) {
        for (at, folder) in FOLDERS.iter().enumerate() {
            let Some(book) = self.book(at) else {
                assert!(!self.class.path(folder).join("scores.csv").exists(), "{}", self.story);
                continue;
            };
            self.check_tables(folder, &book);
            if at != TERM {
                self.check_deadline(at, &book);
            }
        }
    }

    #[track_caller]
    fn assert_same(&self, folder: &str, found: &[String], expected: impl Iterator<Item = String>) {
        assert_eq!(found, expected.collect::<Vec<_>>(), "{folder} after\n{}", self.story);
    }

    fn read(&self, folder: &str, file: &str) -> String {
        std::fs::read_to_string(self.class.path(folder).join(file)).expect(file)
    }

    fn check_tables(&self, folder: &str, book: &Book) {
        let lines = || NAMES.into_iter().zip(book.grades()).filter(|(_, it)| *it != Grade::Dropped);
        let points = || lines().map(|(_, grade)| grade.text("0", ""));
        let names = self.class.lab.columns(&format!("{folder}/scores.csv"), &["submission"]);
        self.assert_same(folder, &names, lines().map(|(name, _)| name.to_owned()));
        self.assert_same(folder, &self.class.finals(folder), points());
        let summary = serde_json::from_str(&self.read(folder, "summary.json")).expect("JSON");
        let cells = |table: Value, field: &str| {
            let lines = table["submissions"].as_array().expect("lines");
            lines.iter().map(|it| text(&it[field])).collect::<Vec<_>>()
        };
        self.assert_same(folder, &cells(summary, "points_final"), points());
        let page = cells(data(&self.read(folder, "class.html")), "points");
        let so_far = lines().map(|(_, grade)| match grade {
            Grade::InDoubt(points) => Grade::Points(points),
            other => other,
        });
        self.assert_same(folder, &page, so_far.map(|grade| grade.text("0", "")));
        let mut rows =
            self.class.lab.columns(&format!("{folder}/decisions.csv"), &Decision::HEADINGS);
        rows.sort();
        let decided = book.decisions.iter().zip(NAMES).flat_map(|(it, name)| it.rows(name));
        let decided: BTreeSet<_> = decided.map(|row| row.join(" ")).collect();
        self.assert_same(folder, &rows, decided.into_iter());
    }

    fn check_deadline(&self, at: usize, book: &Book) {
        let folder = FOLDERS[at];
        let mut rows = Vec::new();
        for (student, name) in NAMES.iter().enumerate() {
            let report = self.read(folder, &format!("{name}/report.md"));
            let is_open = matches!(book.grades()[student], Grade::InDoubt(_));
            assert_eq!(report.contains("not final yet"), is_open, "{report} after\n{}", self.story);
            let is_decided = book.decisions[student] != Decision::default() && !is_open;
            assert_eq!(
                report.contains("has decided"),
                is_decided,
                "{report} after\n{}",
                self.story
            );
            if let grade @ Grade::Points(_) = book.grades()[student] {
                let results: Value =
                    serde_json::from_str(&self.read(folder, &format!("{name}/results.json")))
                        .expect("JSON");
                self.assert_same(
                    folder,
                    &[text(&results["score"])],
                    [grade.text("", "")].into_iter(),
                );
                rows.push(format!("{} {}", 4101 + student, grade.text("", "")));
            }
        }
        let mut imported = self
            .class
            .imported(&format!("{folder}/gradebook.csv"), &format!("Lab {folder} ({})", at + 1));
        imported.retain(|row| !row.ends_with("EX"));
        self.assert_same(folder, &imported, rows.into_iter());
    }
}

fn text(points: &Value) -> String {
    points.as_f64().map_or(String::new(), |it| ((it * 100.0).round() / 100.0).to_string())
}
