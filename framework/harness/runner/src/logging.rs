//! The logger behind the macros of the crate `log`.
//!
//! Log lines go into the picture, and to stderr if `RUST_LOG` is set. The logger reports every
//! level as enabled, and filters later. So the arguments of a log statement are evaluated in every
//! run, and the filter cannot change a run.

use std::io::{self, Write};
use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, Ordering};

use env_filter::{Builder, Filter};
use lab_rules::seconds;
use labrt_host::{Machine, now, watch};
use log::{LevelFilter, Log, Metadata, Record};

struct Logger {
    /// `None` without `RUST_LOG`. Then a picture has all lines, and the terminal has none.
    filter: Option<Filter>,
}

static HAS_READER: AtomicBool = AtomicBool::new(false);

/// Installs the logger, unless the process has one.
pub(crate) fn install() {
    static LOGGER: OnceLock<Logger> = OnceLock::new();
    let from_variable = || {
        let directives = std::env::var("RUST_LOG").ok().filter(|it| !it.is_empty());
        Logger { filter: directives.map(|it| Builder::new().parse(&it).build()) }
    };
    if log::set_logger(LOGGER.get_or_init(from_variable)).is_ok() {
        log::set_max_level(LevelFilter::Trace);
    }
}

/// Lets log lines go to stderr. Call it when a person reads the output of this process.
pub(crate) fn print_lines() {
    HAS_READER.store(true, Ordering::Relaxed);
}

impl Log for Logger {
    fn enabled(&self, _: &Metadata<'_>) -> bool {
        true
    }

    fn log(&self, record: &Record<'_>) {
        let is_wanted = self.filter.as_ref().map(|filter| filter.enabled(record.metadata()));
        let is_printed = is_wanted == Some(true) && HAS_READER.load(Ordering::Relaxed);
        let is_recorded = is_wanted != Some(false) && watch::has_journal();
        // The threads of a crashed server still run for a moment.
        if !(is_printed || is_recorded) || !labrt_host::is_alive() {
            return;
        }
        let level = record.level();
        let text = watch::format_aside(*record.args());
        if self.filter.as_ref().is_some_and(|filter| !has_wanted_text(filter, record, &text)) {
            return;
        }
        if is_recorded {
            let source = record.file().zip(record.line());
            let source = source.map(|(file, line)| format!("{}:{line}", file.replace('\\', "/")));
            return watch::log(format!("{level} {text}"), source);
        }
        let party = Machine::current().map_or("the test".to_owned(), |machine| machine.name());
        let line = format!("{:>9} {party} {level:5} {}: {text}\n", seconds(now()), record.target());
        // A closed stderr does not change the verdict.
        let _ = io::stderr().write_all(line.as_bytes());
    }

    fn flush(&self) {}
}

/// Applies the part of `RUST_LOG` after its `/`. The filter gets the finished text, because
/// formatting the arguments again could change the run.
fn has_wanted_text(filter: &Filter, record: &Record<'_>, text: &str) -> bool {
    let metadata = record.metadata().clone();
    filter.matches(&Record::builder().metadata(metadata).args(format_args!("{text}")).build())
}
