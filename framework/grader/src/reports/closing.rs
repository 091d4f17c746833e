//! The last lines of a command that changes a results folder: notes that nobody has to read, and
//! then either one list of what the instructor must do, or "ready to import".

use std::fmt::{Display, Write};
use std::path::Path;

use crate::lab::installed;
use crate::results::ledger::DECISIONS;
use crate::support::text::quoted;

/// Something that only the instructor can settle.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct Todo {
    pub(crate) what: String,
    /// The command, or the steps that lead to one. Alternatives have a line each.
    pub(crate) run: String,
}

pub(crate) struct Closing {
    /// Whole lines, each with its label.
    pub(crate) lines: Vec<String>,
    pub(crate) todos: Vec<Todo>,
    /// The file to import, and what it has.
    pub(crate) import: Option<String>,
    pub(crate) commands: Commands,
}

/// Writes the commands for one results folder, so that the instructor can copy them.
#[derive(Clone)]
pub(crate) struct Commands {
    folder: String,
    download: String,
}

impl Commands {
    /// `download` is that of the class, if the current command names it.
    pub(crate) fn new(folder: &Path, download: Option<&Path>) -> Self {
        let word = |path: &Path| quoted(&path.to_string_lossy());
        Commands { folder: word(folder), download: download.map_or("DOWNLOAD".to_owned(), word) }
    }

    pub(crate) fn decide(&self) -> String {
        format!("{} decide {}", installed::command(), self.folder)
    }

    /// The steps that record a decision. `edit` says what to write into the table.
    pub(crate) fn decide_after(&self, edit: &str) -> String {
        format!("{edit} in {}, then {}", self.file(DECISIONS), self.decide())
    }

    pub(crate) fn grade_class(&self) -> String {
        self.grade(&self.download)
    }

    pub(crate) fn grade(&self, submissions: &str) -> String {
        format!("{} {submissions} --out {}", installed::command(), self.folder)
    }

    pub(crate) fn merge(&self) -> String {
        format!("{} merge FOLDER... --out {}", installed::command(), self.folder)
    }

    pub(crate) fn file(&self, name: &str) -> String {
        format!("{}/{name}", self.folder.trim_end_matches('/'))
    }
}

impl Closing {
    pub(crate) fn new(commands: Commands, todos: Vec<Todo>) -> Self {
        Closing { lines: Vec::new(), todos, import: None, commands }
    }

    pub(crate) fn note(&mut self, text: impl Display) {
        self.lines.push(format!("note    {text}"));
    }

    pub(crate) fn todo(&mut self, what: impl Into<String>, run: impl Into<String>) {
        let todo = Todo { what: what.into(), run: run.into() };
        if !self.todos.contains(&todo) {
            self.todos.push(todo);
        }
    }

    /// The list, or the line "ready to import".
    pub(crate) fn ending(&self) -> String {
        if self.todos.is_empty() {
            return self
                .import
                .as_ref()
                .map_or(String::new(), |it| format!("ready to import {it}\n"));
        }
        let mut text = "\nto do\n".to_owned();
        for (number, Todo { what, run }) in (1..).zip(&self.todos) {
            let run = run.replace('\n', "\n    or  ");
            let _ = writeln!(text, "{number:>2}. {what}\n    run {run}");
        }
        if let Some(import) = &self.import {
            let _ = writeln!(text, "{:>2}. import {import}", self.todos.len() + 1);
        }
        text
    }
}
