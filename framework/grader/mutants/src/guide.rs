//! Renders the catalogue as a page for students. Hand-outs and the built manual get it.

use std::fmt::Write;

use lab_report::{LETTERS, Letter, lab_page};

use crate::{Break, Catalogue};

/// The path of the page. Its links are relative to this path.
pub const GUIDE_FILE: &str = "docs/mistakes.md";

const HEAD: &str = "\
<!-- Generated from selftest/mutants/. Do not edit. -->
# Common bugs

When a failed test names a rule, look it up here. This page lists the bugs that usually violate each rule, their
effects, and the tests that catch them. Some bugs have several forms, marked (2), (3) and so on.

Nearly every bug has a *mutant*: the reference solution with only that bug. In the lab's repository,
`./grade.sh mutants E5b --picture` draws [a picture](picture.md) of what bug `E5b` does. Hand-outs have no
mutants, because they have no reference solution.
";

/// The page: the bugs of the catalogue, by the rule that they violate.
pub fn guide(catalogue: &Catalogue) -> String {
    let mut page = HEAD.to_owned();
    for &Letter { initial, title, .. } in LETTERS {
        let _ = write!(page, "\n## {title}\n");
        let mut bugs: Vec<_> =
            catalogue.breaks.iter().filter(|it| it.id.starts_with(initial)).collect();
        bugs.sort_by_key(|it| (it.rule().len(), &it.id)); // E2 before E10
        for bugs in bugs.chunk_by(|one, other| one.rule() == other.rule()) {
            let rule = bugs[0].rule();
            let file = lab_page(rule).unwrap_or_else(|| "student-guide.md".to_owned());
            let _ =
                write!(page, "\n### {rule}\n\nBugs that violate [rule {rule}]({file}#{rule}):\n");
            bugs.iter().for_each(|bug| describe(&mut page, bug));
        }
    }
    page
}

fn describe(page: &mut String, bug: &Break) {
    let _ = write!(page, "\n* **{}** {}\n", bug.id, bug.mistake);
    if let Some(reason) = &bug.reason {
        let _ = writeln!(page, "  No mutant: {reason}");
    }
    for mutant in &bug.mutants {
        let tests: Vec<_> = mutant.tests.iter().map(|test| format!("`{test}`")).collect();
        let number = mutant.name.strip_prefix(&bug.id).unwrap_or(&mutant.name);
        let title = if number.is_empty() { String::new() } else { format!("({number}) ") };
        let _ = writeln!(page, "  {title}{} Caught by {}.", mutant.shows, tests.join(", "));
    }
}
