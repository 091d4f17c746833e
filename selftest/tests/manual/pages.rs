//! Reads the blocks of the manual's pages, with their marks.

use std::fs;
use std::path::Path;

use crate::acts;

/// Blocks in these languages are the contents of files. All others are commands or output.
const FILE_LANGUAGES: [&str; 5] = ["rust", "rust,ignore", "toml", "json", "csv"];

pub(crate) fn project() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("the workspace")
}

#[derive(Clone, Debug)]
pub(crate) struct Block {
    pub(crate) page: String,
    line: usize,
    pub(crate) language: String,
    /// The HTML comment in the line above the block, without its delimiters.
    mark: String,
    pub(crate) text: String,
}

impl Block {
    pub(crate) fn place(&self) -> String {
        format!("{}:{}", self.page, self.line)
    }

    pub(crate) fn act(&self) -> Option<&str> {
        self.mark.strip_prefix("tested in ")
    }

    /// The things that an act must test: each command without its comment, or else the whole text.
    pub(crate) fn items(&self) -> Vec<String> {
        if self.language != "sh" {
            return vec![self.text.clone()];
        }
        let joined = self.text.replace("\\\n", " ").replace("|\n", "| ");
        let command = |line: &str| {
            let words = line.split(" # ").next().unwrap_or_default().split_whitespace();
            Vec::from_iter(words).join(" ")
        };
        joined.lines().map(command).filter(|command| !command.is_empty()).collect()
    }

    fn mistake(&self) -> Option<&'static str> {
        let has_reason = self.mark.strip_prefix("not tested: ").is_some_and(|it| !it.is_empty());
        match self.act() {
            Some(act) if !acts::NAMES.contains(&act) => Some("there is no such act"),
            None if !has_reason && !FILE_LANGUAGES.contains(&self.language.as_str()) => {
                Some("write <!-- tested in ACT --> or <!-- not tested: REASON --> above it")
            }
            _ => None,
        }
    }
}

/// The blocks of all pages.
pub(crate) fn blocks() -> Vec<Block> {
    let pages = xtask::project_files(&["*.md"]).expect("the pages");
    let read = |page: &String| parse(page, &fs::read_to_string(project().join(page)).expect(page));
    pages.iter().flat_map(read).collect()
}

fn parse(page: &str, text: &str) -> Vec<Block> {
    let mut blocks = Vec::new();
    let mut above = "";
    let mut lines = (1..).zip(text.lines());
    while let Some((number, line)) = lines.next() {
        if let Some(language) = line.trim_start().strip_prefix("```") {
            let indent = line.len() - line.trim_start().len();
            let inside = lines.by_ref().take_while(|(_, line)| line.trim() != "```");
            let text = inside.map(|(_, line)| format!("{}\n", line.get(indent..).unwrap_or("")));
            let mark = above.trim().strip_prefix("<!-- ").and_then(|it| it.strip_suffix(" -->"));
            blocks.push(Block {
                page: page.to_owned(),
                line: number,
                language: language.to_owned(),
                mark: mark.unwrap_or_default().to_owned(),
                text: text.collect(),
            });
        }
        above = line;
    }
    blocks
}

#[test]
fn every_block_is_tested_or_says_why_not() {
    let blocks = blocks();
    assert!(blocks.iter().any(|block| block.page == "README.md"), "the test finds the pages");
    let wrong = |block: &Block| Some(format!("{}: {}\n", block.place(), block.mistake()?));
    let wrong: String = blocks.iter().filter_map(wrong).collect();
    assert!(wrong.is_empty(), "blocks that nothing checks\n{wrong}");
}

#[test]
fn a_block_without_a_good_mark_is_found() {
    let is_wrong = |above: &str, language: &str| {
        parse("page", &format!("{above}\n```{language}\nls\n```\n"))[0].mistake().is_some()
    };
    assert!(!is_wrong("<!-- tested in term -->", "sh"));
    assert!(!is_wrong("<!-- not tested: it needs Slurm -->", "sh"));
    assert!(!is_wrong("A manifest:", "toml"));
    for language in ["sh", "bash", "console", "text", ""] {
        assert!(is_wrong("Run this:", language), "a block of `{language}` needs a mark");
    }
    assert!(is_wrong("<!-- tested in nothing -->", "sh"));
    assert!(is_wrong("<!-- not tested:  -->", "sh"));
}

#[test]
fn a_command_may_have_a_comment_an_indent_and_several_lines() {
    let page = "1. Run:\n   ```sh\n   a b    # why\n   c \\\n       d |\n     e\n   ```\n";
    assert_eq!(parse("page", page)[0].items(), ["a b", "c d | e"]);
}
