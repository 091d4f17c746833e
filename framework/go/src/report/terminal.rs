//! Writes lines and progress. A closed pipe is no error, because the reader may be `head`.

use std::fmt::Display;
use std::io::{self, Write};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::Duration;

use indicatif::{ProgressBar, ProgressFinish, ProgressStyle};

const FRAME: Duration = Duration::from_millis(120);
/// Without a terminal, a step gets a line if it takes this long.
const SLOW_STEP: Duration = Duration::from_secs(3);

/// Replaces control characters with spaces. The text may quote the solution, which must not control
/// the terminal.
fn printable(text: impl Display) -> String {
    text.to_string().replace(|it: char| it.is_control() && !matches!(it, '\n' | '\t'), " ")
}

pub(crate) fn say(text: impl Display) {
    say_styled(printable(text));
}

pub(crate) fn say_styled(text: impl Display) {
    let _ = writeln!(io::stdout(), "{text}");
}

pub(crate) fn remark(text: impl Display) {
    let _ = writeln!(io::stderr(), "{}", printable(text));
}

/// Indents the lines, and puts `label` in front of the first one.
pub(crate) fn labelled(label: &str, lines: impl IntoIterator<Item = impl Display>) -> String {
    let lines: Vec<_> = lines.into_iter().map(|line| line.to_string()).collect();
    format!("{label:7} {}", lines.join("\n        "))
}

pub(super) fn bar(length: u64, template: &str) -> ProgressBar {
    let style = ProgressStyle::with_template(template).expect("the template is valid");
    let bar = ProgressBar::new(length).with_style(style).with_finish(ProgressFinish::AndClear);
    bar.enable_steady_tick(FRAME);
    bar
}

/// Runs `work`, and meanwhile shows a spinner with the text "build `what`".
pub(crate) fn during<T>(what: &str, work: impl FnOnce() -> T) -> T {
    let spinner = bar(0, "build   {msg} {spinner} {elapsed}").with_message(what.to_owned());
    let (_working, done) = mpsc::channel::<()>();
    if spinner.is_hidden() {
        let line = format!("build   {what}");
        // If the thread cannot start, the work continues without this line.
        let _ = std::thread::Builder::new().spawn(move || {
            if done.recv_timeout(SLOW_STEP) == Err(RecvTimeoutError::Timeout) {
                remark(line);
            }
        });
    }
    work()
}
