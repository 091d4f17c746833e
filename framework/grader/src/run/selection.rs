//! Finds the tests that the command-line arguments name.

use std::path::Path;

use strsim::normalized_damerau_levenshtein;

use crate::error::{GradeError, Indented};
use crate::lab::optional;
use crate::lab::points::{Grading, part_of};

/// The tests that `words` select. Each word is a part, a full test name, or a test name without its
/// part. Without words, all tests are selected.
pub(crate) fn select(words: &[String], grading: &Grading) -> Result<Vec<String>, GradeError> {
    select_among(words, grading, Vec::new())
}

/// Like `select`, but also offers the `further` tests, which have no points.
pub(crate) fn select_among(
    words: &[String],
    grading: &Grading,
    further: Vec<String>,
) -> Result<Vec<String>, GradeError> {
    let all: Vec<String> = grading.test_names().chain(further).collect();
    for word in words {
        let is_part = grading.parts().any(|(part, _)| part == word);
        if !is_part && !all.iter().any(|name| means(word, name)) {
            let why = format!("there is no part and no test `{word}`\n{}", known(grading, word));
            return Err(GradeError::usage(why, &instead_of(word, &all)));
        }
    }
    let selects =
        |word: &str, name: &str| means(word, name) || grading.companion_of(name) == Some(word);
    let is_selected =
        |name: &String| words.is_empty() || words.iter().any(|word| selects(word, name));
    let selected: Vec<String> = all.into_iter().filter(is_selected).collect();
    let why = match words {
        _ if !selected.is_empty() => return Ok(selected),
        [] => "there are no tests".to_owned(),
        _ => format!("part {} has no tests", words.join(" and part ")),
    };
    Err(GradeError::Nothing {
        why,
        instead: "./grade.sh        without a part, to grade all parts",
    })
}

/// Adds the optional parts that `words` name. A word that already selects a test adds nothing.
pub(crate) fn with_named_parts(
    grading: Grading,
    workspace: &Path,
    words: &[String],
) -> Result<Grading, GradeError> {
    let is_new = |word: &&String| !grading.test_names().any(|name| means(word, &name));
    // A misspelt test still names its part, whose tests the error then lists.
    let parts =
        optional::parts(|test| words.iter().filter(is_new).any(|word| means(part_of(word), test)));
    grading.with_optional(workspace, &parts)
}

/// The advice for a `word` that selects none of the `tests`.
fn instead_of(word: &str, tests: &[String]) -> String {
    const COMMANDS: [&str; 5] = ["watch", "explain", "replay", "stress", "handout"];
    const SIMILARITY_MIN: f64 = 0.7;
    if Path::new(word).exists() && word.contains(['/', '.']) {
        return "the same command with --out DIR, if it is a submission".to_owned();
    }
    let names = tests
        .iter()
        .flat_map(|test| [test.as_str(), part_of(test), test.rsplit("::").next().unwrap_or(test)]);
    let similarity =
        |name: &str| normalized_damerau_levenshtein(&name.to_lowercase(), &word.to_lowercase());
    let nearest =
        names.chain(COMMANDS).max_by(|one, other| similarity(one).total_cmp(&similarity(other)));
    match nearest {
        Some(name) if name != word && similarity(name) >= SIMILARITY_MIN => {
            format!("the same command with `{name}`")
        }
        _ => "./grade.sh --help".to_owned(),
    }
}

fn means(word: &str, test: &str) -> bool {
    let bare = test.split_once("::").map(|(_, bare)| bare);
    part_of(test) == word || test == word || bare == Some(word)
}

fn known(grading: &Grading, word: &str) -> Indented {
    let parts: Vec<&str> = grading.parts().map(|(part, _)| part.as_str()).collect();
    let mut text = format!("there are the parts {}", parts.join(", "));
    let part = part_of(word);
    if let Some(known) = parts.iter().find(|known| known.eq_ignore_ascii_case(part)) {
        let is_in_part = |name: &String| part_of(name) == *known;
        let tests: Vec<String> = grading.test_names().filter(is_in_part).collect();
        text.push_str(&format!("\npart {known} has {}", tests.join(", ")));
    }
    Indented(text)
}
