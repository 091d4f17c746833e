//! Makes untrusted file names safe to print, and derives folder names from them.

use std::collections::{BTreeMap, BTreeSet};

use super::format::without_ending;
use crate::support::text::{composed, folded, is_invisible, is_of_word};

/// The maximum length of a folder name. File systems allow 255 bytes, and a number may be appended.
const FOLDER_BYTES_MAX: usize = 200;

/// The grader's own files in a results folder. No student's folder may have one of these names.
const RESERVED: [&str; 11] = [
    "class.html",
    "deadlines",
    "decisions.csv",
    "gradebook.csv",
    "gradebook.xls",
    "gradebook-changes.csv",
    "gradebook-changes.xls",
    "gradebook-latest.csv",
    "gradebook-latest.xls",
    "scores.csv",
    "summary.json",
];

/// The longest name that is shown completely.
const SHOWN_MAX: usize = 80;

/// `name` on one line, not too long, and without characters that move the cursor, change colours,
/// or change the direction of writing.
pub(crate) fn shown(name: &str) -> String {
    let symbols: Vec<char> = name.chars().collect();
    let escaped = |symbols: &[char]| -> String {
        let shown = |symbol: &char| {
            if symbol.is_control() || is_invisible(*symbol) {
                symbol.escape_unicode().to_string()
            } else {
                symbol.to_string()
            }
        };
        symbols.iter().map(shown).collect()
    };
    match symbols.len() {
        ..=SHOWN_MAX => escaped(&symbols),
        count => {
            let front = &symbols[..SHOWN_MAX / 2];
            let back = &symbols[count - SHOWN_MAX / 4..];
            format!("{}...{} ({} bytes)", escaped(front), escaped(back), name.len())
        }
    }
}

/// The name of a submission in results: letters of any script, digits, and a few harmless symbols.
pub(crate) fn folder_name(file_name: &str) -> String {
    harmless(&composed(file_name), is_of_word)
}

/// The name that releases before 0.3.0 gave the results of this file.
pub(crate) fn former_folder_name(file_name: &str) -> String {
    harmless(file_name, char::is_alphanumeric)
}

/// The name without the endings of archives.
pub(crate) fn stem(file_name: &str) -> &str {
    let mut bare = file_name;
    while let Some(shorter) = without_ending(bare) {
        bare = shorter;
    }
    bare
}

fn harmless(file_name: &str, is_letter: fn(char) -> bool) -> String {
    let bare = stem(file_name);
    let harmless =
        |symbol| if is_letter(symbol) || "-_.@+".contains(symbol) { symbol } else { '_' };
    let mut name: String = bare.chars().map(harmless).collect();
    while name.len() > FOLDER_BYTES_MAX {
        name.pop();
    }
    let name = name.trim_start_matches('.');
    if name.is_empty() { "submission".to_owned() } else { name.to_owned() }
}

/// Gives each student a folder of their own, also on a file system that ignores letter case.
pub(crate) struct FreeNames {
    taken: BTreeSet<String>,
    /// The last number that was added to a name.
    numbers: BTreeMap<String, u32>,
}

impl FreeNames {
    pub(crate) fn except<'a>(taken: impl IntoIterator<Item = &'a str>) -> Self {
        let taken = taken.into_iter().chain(RESERVED).map(folded).collect();
        FreeNames { taken, numbers: BTreeMap::new() }
    }

    /// `wanted`, or else `wanted-2`, `wanted-3` and so on.
    pub(crate) fn take(&mut self, wanted: &str) -> String {
        let mut name = wanted.to_owned();
        while !self.taken.insert(folded(&name)) {
            let number = self.numbers.entry(wanted.to_owned()).or_insert(1);
            *number += 1;
            name = format!("{wanted}-{number}");
        }
        name
    }
}

/// A name as text. Bytes that are not UTF-8, as in names of old systems, become `%9A`.
pub(super) fn readable(name: &[u8]) -> String {
    let mut text = String::new();
    for chunk in name.utf8_chunks() {
        text.push_str(chunk.valid());
        text.extend(chunk.invalid().iter().map(|byte| format!("%{byte:02X}")));
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_submission_gets_a_readable_folder_of_its_own() {
        let mut free = FreeNames::except(["bob"]);
        for (file, name) in [
            ("ann", "ann"),
            ("Ann.zip", "Ann-2"),
            ("bob.tar.gz", "bob-2"),
            ("dan.7z.TAR", "dan"),
            ("e v\u{1b}e.zip", "e_v_e"),
            ("scores.csv", "scores.csv-2"),
            ("Zoe\u{308}.zip", "Zoë"),
            ("अर्णव.zip", "अर्णव"),
            ("..", "submission"),
        ] {
            assert_eq!(free.take(&folder_name(file)), name);
        }
    }

    #[test]
    fn names_that_are_not_utf_8_stay_different() {
        assert_eq!(readable("Übung".as_bytes()), "Übung");
        assert_eq!(readable(b"\x9abung"), "%9Abung");
        assert_ne!(readable(b"\x9a"), readable(b"\x9b"));
    }

    #[test]
    fn a_name_is_shown_on_one_line_and_does_nothing_to_it() {
        assert_eq!(shown("src/Übung 1.rs"), "src/Übung 1.rs", "an honest name");
        assert_eq!(shown("a\n\u{1b}[2Jb"), "a\\u{a}\\u{1b}[2Jb");
        assert_eq!(shown("a\u{202e}sr.b"), "a\\u{202e}sr.b");
        assert_eq!(
            shown(&"x".repeat(300)),
            format!("{}...{} (300 bytes)", "x".repeat(40), "x".repeat(20))
        );
    }
}
