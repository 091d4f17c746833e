//! Writes `docs/mistakes.md`: the catalogue of classic mistakes, for students.

use std::path::Path;
use std::process::ExitCode;

use lab_mutants::{Catalogue, guide};
use lab_tests::RULES;

fn main() -> ExitCode {
    let root = Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/.."));
    let rules: Vec<[&str; 3]> = RULES.iter().map(|rule| [rule.id, rule.text, rule.hint]).collect();
    let catalogue = match Catalogue::read(root) {
        Ok(catalogue) => catalogue,
        Err(error) => {
            eprintln!("{error}");
            return ExitCode::FAILURE;
        }
    };
    let path = root.join("docs/mistakes.md");
    match std::fs::write(&path, guide(&catalogue, &rules)) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("{} cannot be written: {error}", path.display());
            ExitCode::FAILURE
        }
    }
}
