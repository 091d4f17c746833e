//! Panics of lab threads. The process's panic hook records them, and a panic that ends its thread
//! fails the run.

use std::any::Any;
use std::panic::PanicHookInfo;
use std::time::Duration;

use crate::backtraces;

/// A panic, as the panic hook saw it.
pub(crate) struct PanicRecord {
    pub(crate) at: Duration,
    /// The panic's message and place.
    pub(crate) message: String,
    pub(crate) backtrace: String,
    text: String,
}

/// Finds the panic that threw `payload` among the recorded panics of one thread. A panic that the
/// program caught has a record too, until the thread waits. Compares their texts, because nothing
/// else connects the two.
pub(crate) fn find(panics: Vec<PanicRecord>, payload: &(dyn Any + Send)) -> Option<PanicRecord> {
    panics.into_iter().rfind(|record| record.text == payload_text(payload))
}

/// The panic's message and place.
pub(crate) fn message(info: &PanicHookInfo<'_>) -> String {
    let place = info.location().map_or("an unknown place".to_owned(), ToString::to_string);
    format!("{}\nat {place}", payload_text(info.payload()))
}

/// Records the current panic, with its backtrace. Reading the line tables may take long.
pub(crate) fn record(at: Duration, info: &PanicHookInfo<'_>) -> PanicRecord {
    let backtrace = backtraces::in_lines(&backtraces::capture());
    let text = payload_text(info.payload()).to_owned();
    PanicRecord { at, message: message(info), backtrace, text }
}

/// The message for a thread that unwound with `payload` without a call of the hook. For example,
/// the program caught a panic and threw it again.
pub(crate) fn message_without_record(payload: &(dyn Any + Send)) -> String {
    format!("{}\nplace unknown: unwound without a panic", payload_text(payload))
}

fn payload_text(payload: &(dyn Any + Send)) -> &str {
    let text = payload.downcast_ref::<&str>().copied();
    text.or_else(|| payload.downcast_ref::<String>().map(String::as_str))
        .unwrap_or("a panic whose payload is not a string")
}
