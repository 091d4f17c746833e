//! Fills in the README of a hand-out, so that it describes the parts that students have got.

use std::fs;
use std::path::Path;

use lab_report::LETTERS;

use crate::error::GradeError;
use crate::lab::points::{Grading, part_of};
use crate::lab::student_crates;
use crate::support::files::write_bytes;
use crate::support::text::number;

/// Replaces `{parts}` by a table of the parts in `grading`, and `{part}` by the one to begin with.
pub(super) fn fill_in(folder: &Path, grading: &Grading, is_whole: bool) -> Result<(), GradeError> {
    let file = folder.join("README.md");
    let template = fs::read_to_string(&file).map_err(GradeError::not_written(&file))?;
    let names: Vec<_> = grading.parts().map(|(name, _)| name.as_str()).collect();
    let text = template.replace("{part}", example(&names, is_whole));
    // The template's links begin in `handout/`, so that they also work in a checkout.
    let text = text.replace("](../docs/", "](docs/");
    write_bytes(text.replace("{parts}", &table(grading)).as_bytes(), &file)
}

/// The part that the README uses as its example: the first part of the first lab. A staged hand-out
/// uses its latest lab, because the earlier labs are over.
fn example<'a>(parts: &[&'a str], is_whole: bool) -> &'a str {
    let current = if is_whole { parts.first() } else { parts.last() };
    let lab = current.and_then(|part| lab_of(part));
    parts.iter().find(|part| lab_of(part) == lab).copied().unwrap_or_default()
}

fn lab_of(part: &str) -> Option<u32> {
    part.chars().next()?.to_digit(10)
}

fn table(grading: &Grading) -> String {
    let mut rows =
        vec!["| part | subject | crates | points | guide |\n|---|---|---|---|---|".to_owned()];
    for (name, part) in grading.parts() {
        let tests: Vec<_> = grading.test_names().filter(|test| part_of(test) == name).collect();
        let points: f64 =
            tests.iter().filter_map(|name| grading.test(name)).map(|test| test.points).sum();
        let points = number(points);
        let is_run = |krate: &&str| tests.iter().any(|test| grading.can_run(test, krate));
        let crates = student_crates::names().filter(is_run).map(|krate| format!("`{krate}`"));
        let crates = crates.collect::<Vec<_>>().join(", ");
        let title = part.title.replace('|', "\\|").replace('\n', " ");
        rows.push(format!("| {name} | {title} | {crates} | {points} | {} |", link_to_guide(name)));
    }
    rows.join("\n")
}

fn link_to_guide(part: &str) -> String {
    match LETTERS.iter().find(|letter| lab_of(part) == Some(letter.lab)) {
        _ if part == "2A" => "[student guide](docs/student-guide.md)".to_owned(),
        Some(letter) => format!("[lab {0}](docs/lab{0}.md)", letter.lab),
        None => String::new(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_example_is_the_first_part_of_the_current_lab() {
        let parts = ["1A", "1B", "2A", "2B"];
        assert_eq!([example(&parts, true), example(&parts, false)], ["1A", "2A"]);
    }
}
