//! The contents of `docs/figures.json`.

use std::collections::BTreeMap;
use std::fmt;

use serde::{Deserialize, Serialize};

/// The figures of one release.
#[derive(Serialize, Deserialize)]
pub(crate) struct Published {
    pub(crate) release: String,
    /// The measurements, keyed by the name of their step in `cargo xtask release`.
    pub(crate) steps: BTreeMap<String, Measurement>,
}

/// The figures of one step, and where they come from.
#[derive(Serialize, Deserialize)]
pub(crate) struct Measurement {
    /// The hash that `./grade.sh --version` prints.
    pub(crate) framework: String,
    pub(crate) machine: String,
    #[serde(flatten)]
    pub(crate) figures: Figures,
}

/// Collects the figures of a step, and prints each.
#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Figures {
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) facts: Vec<Fact>,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) tables: BTreeMap<String, Table>,
}

#[derive(Serialize, Deserialize)]
pub(crate) struct Fact {
    pub(super) what: String,
    pub(super) measured: String,
}

/// A table of figures. `Display` prints it as Markdown.
#[derive(Serialize, Deserialize)]
pub(crate) struct Table {
    columns: Vec<String>,
    rows: Vec<Vec<String>>,
}

impl Figures {
    pub(crate) fn fact(&mut self, what: impl fmt::Display, measured: impl fmt::Display) {
        println!("{what}: {measured}");
        self.facts.push(Fact { what: what.to_string(), measured: measured.to_string() });
    }

    pub(crate) fn table(&mut self, name: &str, table: Table) {
        if !table.rows.is_empty() {
            println!("\n{table}");
            self.tables.insert(name.to_owned(), table);
        }
    }
}

impl Table {
    pub(crate) fn new(columns: &[&str]) -> Self {
        Table { columns: columns.iter().copied().map(str::to_owned).collect(), rows: Vec::new() }
    }

    pub(crate) fn push(&mut self, row: impl Into<Vec<String>>) {
        self.rows.push(row.into());
    }
}

impl fmt::Display for Table {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let line = |cells: &[String]| {
            cells.iter().map(|it| format!("| {} ", it.replace('|', "\\|"))).collect::<String>()
        };
        writeln!(out, "{}|\n{}|", line(&self.columns), "|---".repeat(self.columns.len()))?;
        self.rows.iter().try_for_each(|row| writeln!(out, "{}|", line(row)))
    }
}

/// Counts the items for which `counts` is true, and returns a text such as `3 of 4`.
pub(crate) fn share<T>(all: &[T], counts: impl Fn(&T) -> bool) -> String {
    format!("{} of {}", all.iter().filter(|it| counts(it)).count(), all.len())
}
