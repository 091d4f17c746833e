//! Writes the catalogue as a page for students: `docs/mistakes.md`.

use std::fmt::Write;

use lab_record::{LETTERS, Letter};

use crate::{Break, Catalogue};

const HEAD: &str = "\
# Classic mistakes

When a failed test names a rule, look it up here. You find the usual mistakes that break the rule, what
happens then, and the tests that catch each mistake. Some mistakes have several forms: (2) marks the second
form, and (3) the third.

Nearly every mistake has a *mutant*: the reference solution with only this mistake in it. The mutants show
which mistakes the tests catch. A hand-out has no mutants, because they need the reference solution. In the
whole project, `./grade.sh mutants E5b --picture` shows what happens because of the mistake `E5b`, server by
server ([picture.md](picture.md)).

Do not edit this page. `cargo run -p lab-selftest --example mistakes` writes it from the list of mutants.
";

/// The page: all rules in order, with the mistakes that break them. Each rule has its number, its
/// text, and the hint of the battery's messages.
pub fn guide(catalogue: &Catalogue, rules: &[[&str; 3]]) -> String {
    let mut page = HEAD.to_owned();
    for &Letter { initial, title, .. } in LETTERS {
        let of_group: Vec<_> = rules.iter().filter(|[id, ..]| id.starts_with(initial)).collect();
        if of_group.is_empty() {
            continue;
        }
        let _ = write!(page, "\n## {title}\n");
        for [id, text, hint] in of_group {
            let _ = write!(page, "\n### {id}: {text}\n\n{}.\n", sentence(hint));
            for of in catalogue.breaks.iter().filter(|of| of.rule() == *id) {
                mistake(&mut page, of);
            }
        }
    }
    page
}

fn mistake(page: &mut String, of: &Break) {
    let _ = write!(page, "\n* **{}** {}\n", of.id, of.mistake);
    if let Some(reason) = &of.reason {
        let _ = writeln!(page, "  No mutant: {reason}");
    }
    for mutant in &of.mutants {
        let tests: Vec<_> = mutant.tests.iter().map(|test| format!("`{test}`")).collect();
        let number = &mutant.name[of.id.len()..];
        let title = if number.is_empty() { String::new() } else { format!("({number}) ") };
        let _ = writeln!(page, "  {title}{} Caught by {}.", mutant.shows, tests.join(", "));
    }
}

/// Begins the text with a capital letter, unless it begins with code.
fn sentence(text: &str) -> String {
    let mut letters = text.chars();
    letters.next().map_or_else(String::new, |first| first.to_uppercase().chain(letters).collect())
}
