//! Prints a rule from the guides, with the bugs that usually violate it.

use std::fs;
use std::path::Path;

use colored::Colorize;
use lab_mutants::{Catalogue, GUIDE_FILE, guide};
use lab_report::places::is_project;
use lab_report::{LETTERS, Letter, lab_page};
use regex_lite::Regex;

use crate::commands::cli::ExplainArgs;
use crate::error::GradeError;
use crate::exit_code;
use crate::support::print::{self, say};

const WIDTH_MAX: usize = 120;

pub(crate) fn explain(args: &ExplainArgs) -> Result<u8, GradeError> {
    let workspace = &args.place.workspace;
    let bugs = common_bugs(workspace)?;
    for (number, word) in args.rules.iter().enumerate() {
        // A bug such as `E5b` stands for its rule.
        let rule_bytes = word.find(|it: char| it.is_ascii_digit()).map_or(word.len(), |start| {
            word.len() - word[start..].trim_start_matches(|it: char| it.is_ascii_digit()).len()
        });
        let id = word[..rule_bytes].to_ascii_uppercase();
        let file = format!("docs/{}", lab_page(&id).as_deref().unwrap_or("student-guide.md"));
        let page = read(&workspace.join(&file)).unwrap_or_default();
        let rule = rule_in(&page, &id).ok_or_else(|| unknown(workspace, word, &id))?;
        if number > 0 {
            say!("");
        }
        if !rule.starts_with(&anchor(&id)) {
            say!("{id} is advice for this rule:");
        }
        print::out(plain(&rule));
        if let Some(bugs) = section(&bugs, &id) {
            say!("\n{}", format!("Bugs that violate {id}").bold());
            print::out(plain(bugs));
        }
        say!("\nread    {file}#{id}");
    }
    Ok(exit_code::ALL_PASSED)
}

/// The page of common bugs. A hand-out has it as a file, and the project generates it.
fn common_bugs(workspace: &Path) -> Result<String, GradeError> {
    if is_project(workspace) {
        return Ok(guide(&Catalogue::read(workspace)?));
    }
    read(&workspace.join(GUIDE_FILE))
}

fn read(file: &Path) -> Result<String, GradeError> {
    let not_read = |why| GradeError::NotRead { path: file.to_owned(), why };
    Ok(fs::read_to_string(file).map_err(|error| not_read(error.to_string()))?.replace('\r', ""))
}

fn anchor(id: &str) -> String {
    format!("<a id=\"{id}\"></a>")
}

/// The paragraph of the rule `id`, with its advice. If `id` is itself advice, that is the paragraph of
/// the rule that it serves.
fn rule_in(page: &str, id: &str) -> Option<String> {
    page.split("\n\n").find(|it| it.contains(&anchor(id))).map(str::to_owned)
}

/// The list below the heading of the rule `id`.
fn section<'a>(bugs: &'a str, id: &str) -> Option<&'a str> {
    let (_, rest) = bugs.split_once(&format!("\n### {id}\n"))?;
    let section = rest.split("\n#").next()?;
    Some(&section[section.find("\n* ")?..])
}

fn unknown(workspace: &Path, word: &str, id: &str) -> GradeError {
    let pages = LETTERS.iter().map(|it| format!("lab{}.md", it.lab));
    let pages = pages.chain(["student-guide.md".to_owned()]);
    let text: String = pages.filter_map(|it| read(&workspace.join("docs").join(it)).ok()).collect();
    let has = |id: &String| text.contains(&anchor(id));
    let ids = |letter: &Letter| -> Vec<String> {
        (1..100).map(|number| format!("{}{number}", letter.initial)).filter(has).collect()
    };
    let letters = match Letter::of(id) {
        Some(letter) if !ids(&letter).is_empty() => vec![letter],
        _ => LETTERS.to_vec(),
    };
    let mut why = format!("there is no rule `{word}`");
    for letter in letters.iter().filter(|it| !ids(it).is_empty()) {
        why += &format!("\n  {}: {}", letter.title, ids(letter).join(", "));
    }
    GradeError::usage(why, "./grade.sh explain ID")
}

/// Turns the Markdown of the guides into text for the terminal. Advice and list items are indented.
fn plain(markdown: &str) -> String {
    let markup =
        Regex::new(r"<a [^>]*></a>|\*\*|\[([^\]\[]*)\]\([^)]*\)").expect("a valid pattern");
    let text = markup.replace_all(markdown, "$1");
    let mut paragraphs: Vec<(&str, String)> = Vec::new();
    for line in text.lines() {
        let indent = if line.starts_with(['>', '*', ' ']) { "    " } else { "" };
        let content = line.trim_start_matches('>').trim();
        match (content.strip_prefix("* "), paragraphs.last_mut()) {
            (Some(item), _) => paragraphs.push(("  * ", item.to_owned())),
            _ if content.is_empty() => paragraphs.push((indent, String::new())),
            (None, Some((first, words))) if first.len() == indent.len() => {
                *words = format!("{words} {content}").trim_start().to_owned();
            }
            (None, _) => paragraphs.push((indent, content.to_owned())),
        }
    }
    let width = print::size().0.min(WIDTH_MAX);
    let wrapped = |(first, words): &(&str, String)| {
        let later = " ".repeat(first.len());
        let options = textwrap::Options::new(width).initial_indent(first).subsequent_indent(&later);
        textwrap::fill(words, options) + "\n"
    };
    paragraphs.iter().filter(|(_, words)| !words.is_empty()).map(wrapped).collect()
}
