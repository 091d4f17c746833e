//! Collects the sentences of a trail in the order of the search, and returns them in the order of time.

use std::time::Duration;

use lab_report::Fact;

#[derive(Default)]
pub(super) struct Timeline {
    sentences: Vec<(Duration, Fact)>,
    /// The time of the sentence that was added last.
    now: Duration,
    /// The source lines, in the order of the search. Each one is closer to the bug than the one
    /// before.
    lines: Vec<String>,
    /// The time of the first sentence, once `settle` has fixed it.
    beginning: Option<Duration>,
}

impl Timeline {
    /// Adds a sentence, unless it is a duplicate. One without a time follows the sentence that was
    /// added before it.
    pub(super) fn add(&mut self, at: Option<Duration>, fact: Fact) {
        self.now = at.unwrap_or(self.now);
        self.focus_on(fact.source.clone());
        self.add_aside(self.now, fact);
    }

    /// Like `add`, but changes neither the focus nor the place of the next sentence.
    pub(super) fn add_aside(&mut self, at: Duration, fact: Fact) {
        let is_same = |known: &Fact| known.words == fact.words && known.event == fact.event;
        if self.beginning <= Some(at) && !self.steps().any(is_same) {
            self.sentences.push((at, fact));
        }
    }

    pub(super) fn steps(&self) -> impl Iterator<Item = &Fact> + Clone {
        self.sentences.iter().map(|(_, fact)| fact)
    }

    /// Takes back the suspicion against a line.
    pub(super) fn acquit(&mut self, line: Option<&str>) {
        self.lines.retain(|known| Some(known.as_str()) != line);
    }

    /// The line that is closest to the bug so far.
    pub(super) fn focus(&self) -> Option<String> {
        self.lines.last().cloned()
    }

    /// Marks a line as the closest to the bug so far.
    pub(super) fn focus_on(&mut self, line: Option<String>) {
        if self.beginning.is_none() {
            self.lines.extend(line);
        }
    }

    /// Declares that the sentences so far explain the failure. After this call, earlier events and
    /// new lines to quote are ignored.
    pub(super) fn settle(&mut self) {
        self.beginning = self.sentences.iter().map(|(at, _)| *at).min();
    }

    /// Returns the sentences in the order of time, and their lines, the closest to the bug first.
    pub(super) fn finish(mut self) -> (Vec<Fact>, Vec<String>) {
        self.sentences.sort_by_key(|(at, _)| *at);
        let mut focus = Vec::new();
        for line in self.lines.into_iter().rev() {
            if !focus.contains(&line) {
                focus.push(line);
            }
        }
        (self.sentences.into_iter().map(|(_, fact)| fact).collect(), focus)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sentences_follow_the_time_and_lines_follow_the_search() {
        let mut timeline = Timeline::default();
        for (at, text) in
            [(Some(9), "effect"), (Some(2), "cause"), (None, "remark"), (Some(2), "cause")]
        {
            let fact =
                Fact { words: text.to_owned(), source: Some(text.to_owned()), ..Fact::default() };
            timeline.add(at.map(Duration::from_secs), fact);
        }
        let (trail, focus) = timeline.finish();
        assert_eq!(
            trail.iter().map(|it| &it.words).collect::<Vec<_>>(),
            ["cause", "remark", "effect"]
        );
        assert_eq!(focus, ["cause", "remark", "effect"]);
    }

    #[test]
    fn a_settled_trail_takes_only_later_events_and_keeps_its_focus() {
        let mut timeline = Timeline::default();
        for (at, text) in [(5, "cause"), (2, "innocent"), (9, "effect")] {
            let fact =
                Fact { words: text.to_owned(), source: Some(text.to_owned()), ..Fact::default() };
            timeline.add(Some(Duration::from_secs(at)), fact);
            timeline.settle();
        }
        let (trail, focus) = timeline.finish();
        assert_eq!(trail.iter().map(|it| &it.words).collect::<Vec<_>>(), ["cause", "effect"]);
        assert_eq!(focus, ["cause"]);
    }
}
