//! Replaces the Rust names in the battery's texts with those of Go and of MIT's lab. Only names
//! change here; `advice` replaces whole hints.

use std::sync::LazyLock;

use heck::{ToLowerCamelCase, ToUpperCamelCase};
use lab_picture::{Kind, Picture};
use lab_report::{FactKind, Failure, MinorKind};
use lab_tests::Test;
use regex_lite::{Captures, Regex};

use super::advice;
use super::lab_only::lab_only;
use crate::build::Package;
use crate::fields::{Mapping, is_wire_name};

/// The Rust and Go names of a server's methods. They are replaced only where a text quotes them.
const METHODS: [(&str, &str); 6] = [
    ("start", "Start"),
    ("state", "GetState"),
    ("snapshot", "Snapshot"),
    ("kill", "Kill"),
    ("make", "Make"),
    ("save", "Save"),
];

/// The Rust and Go names of a lock's methods.
const METHODS_OF_LOCK: [(&str, &str); 3] =
    [("acquire", "Acquire"), ("release", "Release"), ("make", "MakeLock")];

/// The outcomes of a put with a version.
const OUTCOMES: [(&str, &str); 4] =
    [("Done", "OK"), ("NoKey", "ErrNoKey"), ("WrongVersion", "ErrVersion"), ("Maybe", "ErrMaybe")];

const QUOTES: [char; 2] = ['`', '\''];

/// The state variables in Figure 2 of the paper, which Go writes in camel case.
const VARIABLES: [&str; 6] =
    ["current_term", "voted_for", "commit_index", "last_applied", "next_index", "match_index"];

pub(crate) struct Wording<'a> {
    pub(crate) mapping: &'a Mapping,
    pub(crate) package: Package,
}

fn look_up(names: &[(&str, &'static str)], word: &str) -> Option<&'static str> {
    names.iter().find(|(rust, _)| *rust == word).map(|(_, go)| *go)
}

impl Wording<'_> {
    pub(crate) fn text(&self, text: &str) -> String {
        // A path, a test's name or a quoted string is one token, so its parts stay as they are.
        static TOKEN: LazyLock<Regex> = LazyLock::new(|| {
            Regex::new(r#""[^"]*"|(\{|, )?(lab threads?\b|\w+(?:(?:::|[./-])\w+)*)(: )?"#)
                .expect("the pattern is valid")
        });
        static RUST_PLACE: LazyLock<Regex> = LazyLock::new(|| {
            Regex::new(r" \(spawned at [^()]*\.rs:[\d:]+\)| at \S*\.rs:[\d:]+")
                .expect("the pattern is valid")
        });
        let text = RUST_PLACE.replace_all(text, "");
        let translated = TOKEN.replace_all(&text, |token: &Captures<'_>| {
            let Some(word) = token.get(2) else { return token[0].to_owned() };
            let before = &text[..word.start()];
            let is_quoted = before.ends_with(QUOTES) && text[word.end()..].starts_with(QUOTES);
            let is_key = token.get(1).and(token.get(3)).is_some() && before.contains('{');
            let methods: &[_] =
                if self.package == Package::Lock { &METHODS_OF_LOCK } else { &METHODS };
            let name = match look_up(methods, word.as_str()) {
                Some(go) if is_quoted => go.to_owned(),
                _ => self.word(word.as_str(), is_key),
            };
            token[0].replace(word.as_str(), &name)
        });
        translated.into_owned()
    }

    fn word(&self, word: &str, is_key: bool) -> String {
        if self.package.has_versions()
            && !is_key
            && let Some(error) = look_up(&OUTCOMES, word)
        {
            return error.to_owned();
        }
        match word {
            "thread" | "lab thread" => "goroutine".to_owned(),
            "threads" | "lab threads" => "goroutines".to_owned(),
            "snapshot_above" => "maxraftstate".to_owned(),
            _ if VARIABLES.contains(&word) => word.to_lower_camel_case(),
            _ if is_key || word.contains('_') => match self.mapping.go_name(word) {
                // Keep the offset only in a printed message, whose value includes it. A hint
                // compares the solution's own indexes.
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
        // The battery explains a minor failure in terms of points, but this command gives no score.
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
        if let Some(hint) = &mut failure.hint {
            hint.words = advice::in_go(hint, self.package).to_owned();
        }
        for rule in failure.broken.iter_mut().chain(&mut failure.guesses) {
            if let Some(text) = advice::rule_in_go(&rule.id, self.package) {
                text.clone_into(&mut rule.text);
            }
        }
        failure.change_sentences(|text| *text = self.text(text));
        // The message and the frames of a panic are the user's own text, so restore them.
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

    fn in_package(package: Package, text: &str) -> String {
        Wording { mapping: &Mapping::default(), package }.text(text)
    }

    #[test]
    fn the_names_of_lab_1_change_only_there() {
        let text = "`acquire` got Maybe after `make`, and {Done: true}";
        let expected = "`Acquire` got ErrMaybe after `MakeLock`, and {Done: true}";
        assert_eq!(in_package(Package::Lock, text), expected);
        assert_eq!(in_package(Package::KvRaft, text), text.replace("make", "Make"));
    }

    #[test]
    fn the_labs_words_change_and_the_users_stay() {
        let text = |text| in_package(Package::Raft, text);
        assert_eq!(
            text("a lab thread sets next_index in `start`"),
            "a goroutine sets nextIndex in `Start`"
        );
        assert_eq!(text("the state of thread 'state'"), "the state of goroutine 'GetState'");
        assert_eq!(text("{term: 3, XLen: 1}"), "{Term: 3, XLen: 1}");
        let own =
            r#"2X::stalled_threads, raft/threads.go:7, commit_index.go:1, {Err: "no thread"}"#;
        assert_eq!(text(own), own);
    }

    #[test]
    fn no_rule_of_labs_1_to_4_has_a_name_of_rust() {
        let is_tested = |id| lab_report::Letter::of(id).is_some_and(|it| it.lab <= 4);
        for rule in lab_rules::RULES.iter().filter(|rule| is_tested(rule.id)) {
            let text = in_package(Package::Raft, rule.text);
            let rust = ["_", "::", "thread", "`start`"].into_iter().find(|it| text.contains(it));
            assert_eq!(rust, None, "{}: {text}", rule.id);
        }
    }
}
