//! Lets the host watch the threads of a run.

use std::fmt;
use std::sync::{Arc, OnceLock};

use crate::Place;
use crate::dispatch::{self, Current};
pub use crate::inspection::{
    Access, Checkpoint, DESCRIPTION_BYTES_MAX, Inspector, STUCK_IN_DEBUG, Undescribed,
};
pub use crate::journal::{Action, Journal, JournalEntry, Position};

pub use crate::thread_report::{ThreadReport, WaitReport};

/// Replaces the rest of a value whose formatting waits or panics.
const UNFINISHED: &str = "<it waits or panics here>";

/// Gets the name and the text of each variable that lab code shows under the real clock.
type Viewer = Box<dyn Fn(&'static str, String) + Send + Sync>;

static VIEWER: OnceLock<(usize, Viewer)> = OnceLock::new();

/// From now on, calls `hook` after each turn of a lab thread, with the name of the thread's
/// machine. Only works under the virtual clock. A run without a hook pays nothing for this.
///
/// The hook must not call into the run. When it runs, the turn is over, and nothing else has
/// happened since.
pub fn after_turns(hook: impl FnMut(Option<&str>) + 'static) {
    if let Some(engine) = dispatch::engine() {
        engine.with(|s| s.after_turns = Some(Box::new(hook)));
    }
}

/// From now on, the run writes into `journal`. That changes none of its steps. Only works under the
/// virtual clock.
pub fn keep_journal(journal: &Journal) {
    if let Some(engine) = dispatch::engine() {
        engine.with(|s| s.journal = Some(journal.clone()));
    }
}

/// From now on, `inspector` gets the states that lab code shows. That changes no step of the run,
/// unless a `Debug` has effects. Only works under the virtual clock, and only the first call counts.
pub fn inspect(inspector: impl Inspector + 'static) {
    if let Some(engine) = dispatch::engine() {
        engine.inspect(Box::new(inspector));
    }
}

/// Shows a value to the inspector, if the run has one. `read` must take a lock of `owner` without
/// waiting, and pass the locked value to its callback.
pub fn show_state<S: 'static, T: fmt::Debug + 'static>(
    owner: &Arc<S>,
    read: impl Fn(&S, &mut dyn FnMut(&T)) + 'static,
    place: Place,
) {
    if let Some(engine) = dispatch::engine().filter(|it| it.is_inspected()) {
        engine.show_state(owner, read, place);
    }
}

/// Whether the caller's run keeps a journal.
pub fn has_journal() -> bool {
    dispatch::engine().is_some_and(|engine| engine.with(|s| s.journal.is_some()))
}

/// The position of the calling thread. `None` in an event, and without the virtual clock.
pub fn position() -> Option<Position> {
    dispatch::engine()?.with(|s| s.position())
}

/// Formats values of lab code, without any step of the run. So a run is the same whether or not
/// somebody reads its log, even if a value takes a lock to describe itself.
pub fn format_aside(arguments: fmt::Arguments<'_>) -> String {
    let Some(engine) = dispatch::engine() else { return arguments.to_string() };
    let mut text = String::new();
    if !engine.undisturbed(|| fmt::write(&mut text, arguments).is_ok()) {
        text += UNFINISHED;
    }
    text
}

/// Adds a line of lab code's log to the journal, if there is one.
pub fn log(text: String, source: Option<String>) {
    if let Some(engine) = dispatch::engine() {
        engine.with(|s| s.write(s.position(), Action::Logs { text, source }));
    }
}

/// From now on, `viewer` gets each variable that lab code shows under the real clock, in any run of
/// this process. A value ends with `...` after `chars_max` characters. Only the first call counts.
pub fn view_variables(
    chars_max: usize,
    viewer: impl Fn(&'static str, String) + Send + Sync + 'static,
) {
    VIEWER.get_or_init(|| (chars_max, Box::new(viewer)));
}

/// Gives the value of a variable to the journal or to the viewer, if there is one.
pub fn variable(name: &'static str, value: &dyn fmt::Debug, place: Place) {
    match (dispatch::current(), VIEWER.get()) {
        (Current::Virtual(engine), _) if has_journal() => {
            let action = Action::Watches(name, format_aside(format_args!("{value:?}")));
            engine.with(|s| s.write(s.position().map(|it| Position { place, ..it }), action));
        }
        (Current::Real(thread), Some((chars_max, viewer))) => {
            let mut start = Beginning { text: String::new(), chars_left: *chars_max };
            if !thread.undisturbed(|| fmt::write(&mut start, format_args!("{value:?}")).is_ok()) {
                start.text += if start.chars_left == 0 { "..." } else { UNFINISHED };
            }
            viewer(name, start.text);
        }
        _ => {}
    }
}

/// A writer that accepts only the first characters of a text, so a long value costs no more time
/// than a short one.
struct Beginning {
    text: String,
    chars_left: usize,
}

impl fmt::Write for Beginning {
    fn write_str(&mut self, text: &str) -> fmt::Result {
        for char in text.chars() {
            self.chars_left = self.chars_left.checked_sub(1).ok_or(fmt::Error)?;
            self.text.push(char);
        }
        Ok(())
    }
}

/// The name of a `watch!` expression in the picture: the expression without its first `variable.`,
/// unless only a method call would be left.
pub fn name_of_row(expression: &str) -> &str {
    let is_name = |text: &str| text.chars().all(|it| it.is_alphanumeric() || it == '_');
    match expression.split_once('.') {
        Some((first, rest))
            if is_name(first) && rest.split(['.', '[']).next().is_some_and(is_name) =>
        {
            rest
        }
        _ => expression,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_row_has_the_same_name_in_every_function() {
        let expressions = ["self.term", "state.log.len()", "log.len()", "self.next[peer]", "term"];
        assert_eq!(
            expressions.map(name_of_row),
            ["term", "log.len()", "log.len()", "next[peer]", "term"]
        );
    }
}
