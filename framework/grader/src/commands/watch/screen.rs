//! Shows the status of `watch`. A terminal gets one screen, which a thread redraws. Any other output gets
//! a plain line for each event.

use std::io::{self, IsTerminal, Write, stdout};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

use console::measure_text_width;
use parking_lot::Mutex;

use super::status::{Problem, Room, Status};
use crate::support::{interrupt, print};

/// The least time between two drawings.
const FRAME: Duration = Duration::from_millis(40);
/// The time after which the screen notices a new size.
const RESIZE_DELAY: Duration = Duration::from_millis(300);
/// Plain lines repeat the state of the parts after a time that doubles from the first to the second.
const LINES_APART: [Duration; 2] = [Duration::from_secs(1), Duration::from_secs(60)];

const HOME: &str = "\x1b[H";
const CLEAR_LINE: &str = "\x1b[K";
const CLEAR_BELOW: &str = "\x1b[J";

pub(super) struct Screen {
    shared: Arc<Shared>,
    /// `None` if the output is no terminal.
    drawing: Option<JoinHandle<()>>,
    logged: Mutex<Logged>,
}

#[derive(Default)]
struct Shared {
    status: Mutex<Status>,
    is_closed: AtomicBool,
}

/// The state of the plain output in this round.
struct Logged {
    problem: String,
    began: Instant,
    next_parts: Instant,
}

impl Default for Logged {
    fn default() -> Self {
        let began = Instant::now();
        Self { problem: String::new(), began, next_parts: began }
    }
}

impl Screen {
    pub(super) fn open() -> io::Result<Self> {
        let shared = Arc::<Shared>::default();
        let is_terminal = stdout().is_terminal() && std::env::var("TERM").as_deref() != Ok("dumb");
        let own = shared.clone();
        let drawing = is_terminal.then(|| thread::Builder::new().spawn(move || own.keep_drawing()));
        Ok(Self { shared, drawing: drawing.transpose()?, logged: Mutex::default() })
    }

    /// Forgets the results of the last build.
    pub(super) fn begin_round(&self) {
        self.change(|status| *status = Status::default());
        *self.logged.lock() = Logged::default();
    }

    pub(super) fn change<T>(&self, change: impl FnOnce(&mut Status) -> T) -> T {
        let result = change(&mut self.shared.status.lock());
        self.drawing.iter().for_each(|drawing| drawing.thread().unpark());
        result
    }

    pub(super) fn show(&self, problem: Problem) {
        let text = problem.whole_text();
        self.change(|status| status.problem = Some(problem));
        if std::mem::replace(&mut self.logged.lock().problem, text.clone()) != text {
            self.log(&format!("\n{text}"));
        }
    }

    /// Prints a plain line, unless a terminal shows the same on its screen.
    pub(super) fn log(&self, line: &str) {
        if self.drawing.is_none() && writeln!(stdout(), "{line}").is_err() {
            interrupt::exit(); // nobody reads any more, as after `| head`
        }
    }

    pub(super) fn log_parts(&self) {
        self.change(|status| status.part_lines()).iter().for_each(|line| self.log(line));
    }

    /// Logs the growing number of seeds, while all parts pass.
    pub(super) fn log_seeds(&self) {
        let mut logged = self.logged.lock();
        if logged.next_parts <= Instant::now() && self.change(|status| status.all_pass()) {
            logged.next_parts =
                Instant::now() + logged.began.elapsed().clamp(LINES_APART[0], LINES_APART[1]);
            self.log_parts();
        }
    }
}

impl Drop for Screen {
    /// Ends the drawing, so that the last screen stays, and later text appears below it.
    fn drop(&mut self) {
        self.shared.is_closed.store(true, Ordering::Relaxed);
        if let Some(drawing) = self.drawing.take() {
            drawing.thread().unpark();
            let _ = drawing.join(); // its panic has printed its message
        }
    }
}

impl Shared {
    /// Draws only a screen that has changed. So the student can select text, and cargo's progress stays.
    fn keep_drawing(&self) {
        // Scroll the earlier output out of the way, instead of erasing it.
        print::out("\n".repeat(print::size().1));
        let mut drawn = None;
        while !self.is_closed.load(Ordering::Relaxed) {
            let (columns, rows) = print::size();
            // The cursor needs the last row.
            let text = self.status.lock().text(Room { columns, rows: rows.saturating_sub(1) });
            let lines: String = text.lines().map(|line| overwriting(line, columns)).collect();
            let screen = Some((format!("{HOME}{lines}{CLEAR_BELOW}"), columns, rows));
            if screen != drawn {
                screen.iter().for_each(|(text, ..)| print::out(text));
                drawn = screen;
            }
            thread::sleep(FRAME);
            thread::park_timeout(RESIZE_DELAY);
        }
    }
}

/// A line that replaces the old text of its rows. Clearing the whole screen first would flicker.
fn overwriting(line: &str, columns: usize) -> String {
    let width = measure_text_width(line);
    // In the last column, the code would erase the line's own last character.
    let is_full = width > 0 && width.is_multiple_of(columns);
    format!("{line}{}\n", if is_full { "" } else { CLEAR_LINE })
}
