//! Recognises copies of the public reference solution.
//!
//! Like JPlag and MOSS, it compares sequences of tokens, which this file calls *runs*. Comments,
//! layout and names do not count, and neither does the code of the skeletons.

use std::collections::{BTreeMap, HashSet};
use std::hash::{DefaultHasher, Hasher};
use std::path::Path;

use rustc_lexer::TokenKind;

use crate::build::workspace::sources_in;
use crate::lab::student_crates::{self, STANDALONE};
use crate::students::intake::Sources;
use crate::support::tokens::tokens;

/// The number of tokens in a run. That is about two or three statements.
const SEQUENCE_LENGTH: usize = 20;
/// A submission gets a remark if it contains this percentage of the runs of a reference crate.
/// Independent Rafts stay below it.
const COPIED_PERCENT_MIN: usize = 30;

/// The hash of a run is a polynomial in this odd number, with a coefficient for each token.
const HASH_BASE: u64 = 0x9e37_79b9_7f4a_7c15;
const WEIGHT_OF_FIRST: u64 = HASH_BASE.wrapping_pow(SEQUENCE_LENGTH as u32 - 1);

const KEYWORDS: [&str; 16] = [
    "as", "else", "enum", "fn", "for", "if", "impl", "in", "let", "loop", "match", "mut", "return",
    "self", "struct", "while",
];

/// For each crate, the hashes of the token runs that occur in the reference but not in the
/// skeleton.
#[derive(Default)]
pub(super) struct Reference(BTreeMap<&'static str, HashSet<u64>>);

impl Reference {
    /// Reads the reference in `workspace`. The result is empty in a hand-out, whose crates are the
    /// student's own.
    pub(super) fn read(workspace: &Path) -> Self {
        let read = |folder: &Path| sources_in(folder).unwrap_or_default();
        let solved = read(workspace);
        let skeleton = read(&workspace.join("handout"));
        // Lab 1 is so short that independent solutions share much of it.
        let is_compared = |krate: &&str| *krate != STANDALONE && skeleton.has_crate(krate);
        let crates = student_crates::names().filter(is_compared);
        Reference(crates.map(|it| (it, &runs(&solved, it) - &runs(&skeleton, it))).collect())
    }

    /// Returns a remark if a crate of `sources` contains much of the reference.
    pub(super) fn remark(&self, sources: &Sources) -> Option<String> {
        let copied = self.percents(sources).filter(|(_, percent)| *percent >= COPIED_PERCENT_MIN);
        let shares: Vec<_> =
            copied.map(|(krate, percent)| format!("{percent} % of {krate}")).collect();
        (!shares.is_empty()).then(|| {
            format!(
                "it contains code from the public reference solution: {}; no points are deducted automatically",
                shares.join(", ")
            )
        })
    }

    fn percents(&self, sources: &Sources) -> impl Iterator<Item = (&'static str, usize)> {
        self.0.iter().map(|(krate, own)| {
            (*krate, 100 * own.intersection(&runs(sources, krate)).count() / own.len().max(1))
        })
    }
}

fn runs(sources: &Sources, krate: &str) -> HashSet<u64> {
    let hash = |word: &&str| {
        let mut hasher = DefaultHasher::new();
        hasher.write(word.as_bytes());
        hasher.finish()
    };
    let mut runs = HashSet::new();
    for text in sources.only(|other| other == krate).files.values() {
        // A rolling hash: each step adds one token, and drops the one that leaves the run.
        let words: Vec<u64> = normalised(text).iter().map(hash).collect();
        let mut run = 0_u64;
        for (at, word) in words.iter().enumerate() {
            run = run.wrapping_mul(HASH_BASE).wrapping_add(*word);
            if let Some(first) = (at + 1).checked_sub(SEQUENCE_LENGTH) {
                runs.insert(run);
                run = run.wrapping_sub(words[first].wrapping_mul(WEIGHT_OF_FIRST));
            }
        }
    }
    runs
}

/// The tokens of `text`, with the same word for all names and for all values.
fn normalised(text: &str) -> Vec<&str> {
    let mut words = Vec::new();
    for (kind, word) in tokens(text) {
        match kind {
            // A formatter adds and removes these.
            TokenKind::Comma | TokenKind::Semi | TokenKind::OpenBrace | TokenKind::CloseBrace => {}
            TokenKind::Ident if !KEYWORDS.contains(&word) => words.push("name"),
            TokenKind::Literal { .. } => words.push("value"),
            _ => words.push(word),
        }
    }
    words
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    #[allow(clippy::print_stdout, reason = "`--nocapture` shows the shares to a person")]
    fn a_disguised_copy_gets_a_remark_and_other_solutions_get_none() {
        let project = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
        let reference = Reference::read(&project);
        let remark = |name: &str, sources: &Sources| {
            println!("{name}: {:?}", reference.percents(sources).collect::<Vec<_>>());
            reference.remark(sources)
        };
        let mut copy = sources_in(&project).expect("the reference").only(|krate| krate == "raft");
        for text in copy.files.values_mut() {
            let code: Vec<_> = text.lines().filter(|it| !it.trim().starts_with("//")).collect();
            *text = code.join("\n\n").replace("term", "epoch").replace(" {\n", " /* mine */\n{\n");
        }
        assert!(remark("copy", &copy).is_some_and(|it| it.contains("% of raft;")));

        assert_eq!(remark("skeleton", &sources_in(&project.join("handout")).expect("them")), None);
        let lab_1 = sources_in(&project.join("selftest/deadlines/1A")).expect("a solution");
        assert_eq!(remark("lab 1", &lab_1), None);
        for name in ["event-loop", "pipeline", "raft-rs", "replicators", "timers"] {
            let folder = project.join("selftest/independent").join(name).join("src");
            assert_eq!(
                remark(name, &crate::students::intake::take(&folder).expect(name)),
                None,
                "{name}"
            );
        }
    }
}
