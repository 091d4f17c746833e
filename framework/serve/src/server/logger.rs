//! Prints the lines of the crate `log` on stderr, as `RUST_LOG` selects them.

use std::time::Instant;

use env_filter::{Builder, FilteredLog};
use log::{Log, Metadata, Record};

use crate::output::complain;

struct Logger {
    began: Instant,
}

pub(super) fn install() {
    let Ok(directives) = std::env::var("RUST_LOG") else { return };
    let filter = Builder::new().parse(&directives).build();
    log::set_max_level(filter.filter());
    let logger = FilteredLog::new(Logger { began: Instant::now() }, filter);
    let _ = log::set_boxed_logger(Box::new(logger)); // It fails only if there is a logger already.
}

impl Log for Logger {
    fn enabled(&self, _: &Metadata<'_>) -> bool {
        true
    }

    fn log(&self, record: &Record<'_>) {
        let seconds = self.began.elapsed().as_secs_f64();
        let level = record.level();
        // Format before locking stderr: an argument may take a lock whose holder is about to print.
        complain(format!("{seconds:>7.3} s {level:5} {}: {}", record.target(), record.args()));
    }

    fn flush(&self) {}
}
