//! Chooses the source that the text of a failure quotes.

use super::data::Failure;
use super::excerpt::Excerpt;

/// The text of a failure quotes at most this many places.
const EXCERPTS_MAX: usize = 3;
/// After this many lines, it quotes no third place.
const ENOUGH_LINES: usize = 50;

impl Failure {
    /// Quotes the lines that its facts name, and the critical sections of its trail.
    /// `read` is as for [`Excerpt::of`].
    pub fn quote(&mut self, read: impl Fn(&str) -> Option<String>) {
        self.code.clear();
        let exact = self.facts.iter().filter_map(|it| Excerpt::of(it.source.as_ref()?, &read));
        // The battery of an earlier release sends no `focus`.
        let of_trail = self.trail.iter().rev().filter_map(|fact| fact.source.as_ref());
        let sections = self
            .focus
            .iter()
            .chain(of_trail)
            .filter_map(|it| Excerpt::of_critical_section(it, &read));
        for excerpt in exact.chain(sections) {
            self.code.extend(self.code.iter().try_fold(excerpt, Excerpt::without));
            let line_count: usize = self.code.iter().map(|it| it.lines.len()).sum();
            if self.code.len() == EXCERPTS_MAX || 1 < self.code.len() && ENOUGH_LINES <= line_count
            {
                break;
            }
        }
        if self.is_unwritten()
            && let Some(excerpt) = self.code.first_mut()
            && let Some(number) = excerpt.number()
        {
            // The lines after a placeholder mostly belong to the next function.
            excerpt.lines.truncate(number + 1 - excerpt.first);
        }
    }
}
