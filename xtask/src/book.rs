//! Builds the manual with mdBook, and checks its links with lychee.
//!
//! The book has the repository's layout, so a link or a path from a hint works in both.

use std::ffi::OsStr;

use anyhow::{Result, ensure};
use lab_mutants::{Catalogue, GUIDE_FILE, guide};
use xshell::{Cmd, Shell, cmd};

use crate::setup::Toolset;
use crate::shell::{self, ExitCodes, root};
use crate::workspace;

const FOLDER: &str = "target/book";
const SOURCES: [&str; 2] = [":(glob)*.md", "docs"];
const SUMMARY: &str = "docs/SUMMARY.md";
/// The mutant whose failure the README shows.
const EXAMPLE: &str = "C1a";
const EXAMPLE_MARK: &str = "<!-- the built manual links to the interactive page here -->";
/// Marks the place for `GUIDE_FILE` in the table of contents. That page is generated, so a checkout
/// lacks it.
const GUIDE_MARK: &str = "<!-- the built manual lists the generated page of common bugs here -->";

pub(crate) fn build(sh: &Shell) -> Result<()> {
    Toolset::Book.require(sh)?;
    let book = shell::at(sh, shell::empty_folder(sh, FOLDER)?);
    let source = shell::at(sh, book.create_dir("src")?);
    workspace::copy(sh, &SOURCES, &source.current_dir())?;
    source.write_file(GUIDE_FILE, guide(&Catalogue::read(&root())?))?;
    add_example(sh, &source)?;
    link_check(&book, ["src/**/*.md"]).run()?;

    cmd!(book, "mv src/docs/book.toml .").run()?;
    source.write_file("SUMMARY.md", summary_from_root(sh)?)?;
    shell::edit(&source, "SUMMARY.md", GUIDE_MARK, &format!("  * [Common bugs]({GUIDE_FILE})"))?;
    shell::edit(&source, "README.md", &format!("[table of contents]({SUMMARY})"), "sidebar")?;
    cmd!(book, "mdbook build").run()?;
    // The page for status 404 has absolute links, which need a server.
    link_check(&book, ["html/**/*.html"]).args(["--exclude-path", "404.html"]).run()?;
    println!("the manual is at {FOLDER}/html/index.html");
    Ok(())
}

/// Checks the links of the manual and of a plain checkout, and shows that the link check can fail.
pub(crate) fn check(sh: &Shell) -> Result<()> {
    build(sh)?;
    link_check(sh, workspace::files(sh, &["*.md"])?).run()?;
    let pages = shell::at(sh, shell::empty_folder(sh, "target/book-links")?);
    for link in ["missing.md", "page.md#missing"] {
        pages.write_file("page.md", format!("# Title\n\n[link]({link})\n"))?;
        let output = link_check(&pages, ["page.md"]).read_expecting(&[2])?;
        ensure!(output.contains(link), "lychee does not name the dead link {link}:\n{output}");
    }
    Ok(())
}

fn add_example(sh: &Shell, source: &Shell) -> Result<()> {
    cmd!(sh, "./grade.sh mutants {EXAMPLE} --picture --profile dev").run()?;
    let page = format!("docs/example/{EXAMPLE}.html");
    source.write_file(&page, sh.read_file(format!("target/failures/{EXAMPLE}.html"))?)?;
    shell::edit(source, "README.md", EXAMPLE_MARK, &format!("[Open this picture]({page})."))
}

/// The table of contents, with links that start at the root instead of `docs/`.
fn summary_from_root(sh: &Shell) -> Result<String> {
    Ok(sh.read_file(SUMMARY)?.replace("](", "](docs/").replace("](docs/../", "]("))
}

/// The command that checks the links in these files. It skips links to other sites, because they
/// would make CI depend on the network.
fn link_check(sh: &Shell, patterns: impl IntoIterator<Item: AsRef<OsStr>>) -> Cmd<'_> {
    cmd!(sh, "lychee --offline --include-fragments --no-ignore --no-progress {patterns...}")
}

#[cfg(test)]
mod tests {
    use super::*;

    /// mdBook silently leaves out a page that the table of contents does not list.
    #[test]
    fn the_table_of_contents_lists_every_page() -> Result<()> {
        let sh = shell::new()?;
        let summary = summary_from_root(&sh)?;
        let mut unlisted = workspace::files(&sh, &SOURCES)?;
        unlisted.retain(|file| file.ends_with(".md") && !summary.contains(&format!("]({file})")));
        assert_eq!(unlisted, [SUMMARY], "the pages that {SUMMARY} does not list");
        Ok(())
    }
}
