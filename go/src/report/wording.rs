//! Gives the battery's texts the names of Go and of MIT's lab.

use std::sync::LazyLock;

use heck::{ToLowerCamelCase, ToUpperCamelCase};
use lab_picture::{Kind, Picture};
use lab_record::{FactKind, Failure, MinorKind};
use lab_tests::Test;
use regex_lite::{Captures, Regex};

use super::lab_only::lab_only;
use crate::fields::{Mapping, is_wire_name};

const PHRASES: &[(&str, &str)] = &[
    ("lab thread", "thread"),
    ("`start`", "`Start`"),
    ("`state`", "`GetState`"),
    ("`snapshot`", "`Snapshot`"),
    ("`kill`", "`Kill`"),
    ("`make`", "`Make`"),
    ("`save`", "`Save`"),
    ("'start'", "'Start'"),
    ("'state'", "'GetState'"),
    ("'kill'", "'Kill'"),
    ("'make'", "'Make'"),
    ("`peers.len()`", "`len(peers)`"),
    ("snapshot_above", "maxraftstate"),
    ("a test earns its points", "a test passes"),
    ("entries.len()", "len(Entries)"),
    ("`term_at` returns", "your log must return"),
    ("Condvar", "Cond"),
    ("RwLock", "RWMutex"),
    ("a bounded channel", "a channel"),
    ("joins a thread", "waits for other threads"),
    ("a `return`, `break` or `?`", "a `return` or `break`"),
    ("keep shared data inside the Mutex", "hold the Mutex whenever you touch shared data"),
    (
        "a helper that runs under the lock takes `&mut State`, not the Mutex",
        "unlock on every path, and do not lock again in a helper that runs under the lock",
    ),
    (
        "a server must register every service that others call",
        "a handler is an exported method with two arguments, of which the second is a pointer",
    ),
];

/// The state of Figure 2.
const VARIABLES: [&str; 6] =
    ["current_term", "voted_for", "commit_index", "last_applied", "next_index", "match_index"];

pub(crate) struct Wording<'a>(pub(crate) &'a Mapping);

impl Wording<'_> {
    pub(crate) fn text(&self, text: &str) -> String {
        // A path, a test's name or a quoted string is one token, so its parts stay as they are.
        static TOKEN: LazyLock<Regex> = LazyLock::new(|| {
            Regex::new(r#""[^"]*"|(\{|, )?(\w+(?:(?:::|[./-])\w+)*)(: )?"#)
                .expect("the pattern is valid")
        });
        static RUST_PLACE: LazyLock<Regex> = LazyLock::new(|| {
            Regex::new(r" \(spawned at [^()]*\.rs:[\d:]+\)| at \S*\.rs:[\d:]+")
                .expect("the pattern is valid")
        });
        let text = RUST_PLACE.replace_all(text, "").into_owned();
        let text = PHRASES.iter().fold(text, |text, (rust, go)| text.replace(rust, go));
        let translated = TOKEN.replace_all(&text, |token: &Captures<'_>| {
            let Some(word) = token.get(2) else { return token[0].to_owned() };
            let is_key =
                token.get(1).and(token.get(3)).is_some() && text[..word.start()].contains('{');
            token[0].replace(word.as_str(), &self.word(word.as_str(), is_key))
        });
        translated.into_owned()
    }

    fn word(&self, word: &str, is_key: bool) -> String {
        match word {
            "thread" => "goroutine".to_owned(),
            "threads" => "goroutines".to_owned(),
            _ if VARIABLES.contains(&word) => word.to_lower_camel_case(),
            _ if is_key || word.contains('_') => match self.0.go_name(word) {
                // Only a shown value has the offset. A hint compares the solution's own indexes.
                Some(name) if !is_key => {
                    name.trim_end_matches("+1").trim_end_matches("-1").to_owned()
                }
                Some(name) => name,
                None if is_wire_name(word) => word.to_upper_camel_case(),
                None => word.to_owned(),
            },
            _ => word.to_owned(),
        }
    }

    pub(crate) fn failure(&self, test: &Test, original: &Failure) -> Failure {
        let mut failure = original.clone();
        // The text of a minor failure is about points.
        if let Some(minor) = failure.minor.take() {
            let why = match minor.kind {
                MinorKind::Scripted => {
                    "the test used scripted peers, and your own servers may never act like them"
                }
                _ => "this run showed no harm",
            };
            failure.means = Some(format!("{why}; but {}", minor.risk));
        }
        if let Some(requirement) = lab_only(test, original) {
            failure.means = Some(format!("only this lab requires it: {}", requirement.reason()));
        }
        failure.change_texts(|text| *text = self.text(text));
        if original.panicked_at.is_some() {
            let pairs = failure.facts.iter_mut().zip(&original.facts).skip(1);
            for (fact, users) in pairs.filter(|(it, _)| it.kind != FactKind::Setting) {
                fact.clone_from(users);
            }
        }
        failure
    }

    pub(crate) fn picture(&self, picture: &mut Picture) {
        for event in picture.events.iter_mut().filter(|it| it.kind != Kind::Print) {
            event.words = self.text(&event.words);
            event.detail = self.text(&event.detail);
        }
        for thread in &mut picture.threads {
            thread.waits = self.text(&thread.waits);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_labs_words_change_and_the_users_stay() {
        let text = |text| Wording(&Mapping::default()).text(text);
        assert_eq!(
            text("a lab thread sets next_index in `start`"),
            "a goroutine sets nextIndex in `Start`"
        );
        assert_eq!(text("{term: 3, XLen: 1}"), "{Term: 3, XLen: 1}");
        let own =
            r#"2X::stalled_threads, raft/threads.go:7, commit_index.go:1, {Err: "no thread"}"#;
        assert_eq!(text(own), own);
    }

    #[test]
    fn no_hint_of_labs_2_and_3_speaks_rust() {
        let is_tested = |id| lab_record::Letter::of(id).is_some_and(|it| matches!(it.lab, 2 | 3));
        for rule in lab_tests::RULES.iter().filter(|rule| is_tested(rule.id)) {
            let text = Wording(&Mapping::default()).text(&format!("{} {}", rule.text, rule.hint));
            let rust = ["_", ".len()", "&mut", "::", "thread", "`None`", "labrt"]
                .into_iter()
                .find(|it| text.contains(it));
            assert_eq!(rust, None, "{}: {text}", rule.id);
        }
    }
}
