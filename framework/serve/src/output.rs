//! Prints lines for the user. Unlike `println!`, these functions do not panic if the stream is
//! closed.

use std::fmt::Display;
use std::io::{self, Write};
use std::time::{Duration, Instant};

use parking_lot::Mutex;

/// Prints a line on stdout.
pub(crate) fn say(text: impl Display) {
    let _ = writeln!(io::stdout(), "{text}");
}

/// Prints a line on stderr.
pub(crate) fn complain(text: impl Display) {
    let _ = writeln!(io::stderr(), "{text}");
}

/// The latest warning, with its time.
static LATEST: Mutex<Option<(String, Instant)>> = Mutex::new(None);
static ALERTS: Mutex<Vec<String>> = Mutex::new(Vec::new());

/// Prints a warning, but at most one per second, because other programs can cause any number of
/// them.
pub(crate) fn warn(text: impl Display) {
    let mut latest = LATEST.lock();
    if latest.as_ref().is_none_or(|(_, at)| Duration::from_secs(1) < at.elapsed()) {
        *latest = Some((text.to_string(), Instant::now()));
        drop(latest);
        complain(format_args!("warning {text}"));
    }
}

/// Prints a warning about a lasting condition, only the first time.
pub(crate) fn alert(text: String) {
    let mut alerts = ALERTS.lock();
    if !alerts.contains(&text) {
        alerts.push(text.clone());
        drop(alerts);
        complain(format_args!("WARNING {text}"));
    }
}

/// All alerts, and the latest warning if it is from the last few seconds.
pub(crate) fn warnings() -> Vec<String> {
    let latest = LATEST.lock().clone().filter(|(_, at)| at.elapsed() < Duration::from_secs(3));
    ALERTS.lock().iter().cloned().chain(latest.map(|(text, _)| text)).collect()
}
