//! Backtraces for students: only the frames of lab code, with file and line.
// Only the safety net uses some of these functions.
#![cfg_attr(not(target_os = "linux"), allow(dead_code))]

use std::ffi::c_void;
use std::path::Path;
use std::sync::OnceLock;

use backtrace::Symbol;

/// How many frames of a thread are read, innermost first. A recursion has many more.
const FRAMES_MAX: usize = 256;
/// How many lines a printed backtrace may have. A longer one loses its middle, and says how many
/// lines that was.
const LINES_MAX: usize = 40;

/// A call in lab code.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct LabFrame {
    /// The function.
    pub(crate) name: String,
    /// `file:line`, relative to the workspace.
    pub(crate) place: String,
    has_line: bool,
}

/// The frames of the calling thread that belong to neither std nor the framework, innermost first.
pub(crate) fn capture() -> Vec<LabFrame> {
    lab_frames(&addresses_here(FRAMES_MAX))
}

/// The first `count_max` return addresses of the calling thread, innermost first.
pub(crate) fn addresses_here(count_max: usize) -> Vec<usize> {
    let mut addresses = Vec::with_capacity(count_max);
    backtrace::trace(|frame| {
        addresses.push(frame.ip() as usize);
        addresses.len() < count_max
    });
    addresses
}

/// The calls in lab code among these return addresses, inlined ones too, innermost first.
pub(crate) fn lab_frames(addresses: &[usize]) -> Vec<LabFrame> {
    let mut frames = Vec::new();
    for address in addresses {
        each_symbol(*address, |symbol| {
            frames.extend(lab_frame(symbol).map(|it| it.near(*address)))
        });
    }
    frames
}

impl LabFrame {
    /// Gives this frame a line, if it has none. A loop can be stopped at an instruction that
    /// belongs to no line, so this takes the line of one of the instructions just before `address`.
    fn near(self, address: usize) -> LabFrame {
        const BYTES: usize = 32;
        let mut found = None;
        for before in 1..=BYTES {
            if self.has_line || found.is_some() {
                break;
            }
            each_symbol(address - before, |symbol| {
                let frame = lab_frame(symbol);
                found = found.take().or(frame.filter(|it| it.has_line && it.name == self.name));
            });
        }
        found.unwrap_or(self)
    }

    /// The place, and the function if it has a name of its own.
    pub(crate) fn describe(&self) -> String {
        if self.name.starts_with('{') {
            format!("at {}", self.place) // a closure has only the path of its parent
        } else {
            format!("at {}, in {}", self.place, self.name)
        }
    }
}

/// The innermost frame that appears more than once: the call that repeats in a recursion.
pub(crate) fn recurring_frame(frames: &[LabFrame]) -> Option<&LabFrame> {
    let recurs = |frame: &&LabFrame| frames.iter().filter(|other| other == frame).count() > 1;
    frames.iter().filter(|frame| frame.has_line).find(recurs).or(frame_to_name(frames))
}

/// The frame to name in a message: the innermost one with a known line.
pub(crate) fn frame_to_name(frames: &[LabFrame]) -> Option<&LabFrame> {
    frames.iter().find(|frame| frame.has_line).or(frames.first())
}

/// The call in lab code that led to these return addresses, which begin in the safety net. `None`
/// if another part of the framework made the call.
pub(crate) fn lab_caller(addresses: &[usize]) -> Option<LabFrame> {
    let mut caller = None;
    for address in addresses {
        each_symbol(*address, |symbol| {
            let file = file_of(symbol);
            if caller.is_none() && !is_safety_net(&file) {
                caller = if is_framework(&file) { Some(None) } else { lab_frame(symbol).map(Some) };
            }
        });
        if let Some(caller) = caller {
            return caller;
        }
    }
    None
}

/// Calls `f` with the function at this return address, and with each function inlined there,
/// innermost first. Skips shared libraries: they have no lab code, and it takes a second to unpack
/// the debug information that gdb installs for libc.
pub(crate) fn each_symbol(address: usize, f: impl FnMut(&Symbol)) {
    const PROGRAM_BYTES_MAX: usize = 1 << 30;
    if address.abs_diff(capture as *const () as usize) < PROGRAM_BYTES_MAX {
        backtrace::resolve(address as *mut c_void, f);
    }
}

/// Formats one frame per line. Equal neighbours become one line, and a long backtrace loses its
/// middle.
pub(crate) fn in_lines(frames: &[LabFrame]) -> String {
    let line = |equal: &[LabFrame]| match equal.len() {
        1 => format!("{} at {}", equal[0].name, equal[0].place),
        times => format!("{} at {} ({times} times)", equal[0].name, equal[0].place),
    };
    let mut lines: Vec<String> = frames.chunk_by(PartialEq::eq).map(line).collect();
    let left_out = lines.len().saturating_sub(LINES_MAX);
    if left_out > 0 {
        lines.splice(LINES_MAX / 2..LINES_MAX / 2 + left_out, [format!("... {left_out} more ...")]);
    }
    lines.join("\n")
}

/// The symbol as a frame, or `None` if it is not lab code.
fn lab_frame(symbol: &Symbol) -> Option<LabFrame> {
    let file = file_of(symbol);
    if !is_lab_code(&file) {
        return None;
    }
    let name = symbol.name().map_or("?".to_owned(), |name| format!("{name:#}"));
    // The compiler gives line 0 to code that belongs to no line, such as the beginning of a
    // function.
    let line = symbol.lineno().filter(|line| *line != 0);
    let file = relative(&file);
    let place = line.map_or(file.to_owned(), |line| format!("{file}:{line}"));
    Some(LabFrame { name, place, has_line: line.is_some() })
}

/// The function's file, or an empty string.
pub(crate) fn file_of(symbol: &Symbol) -> String {
    let file = symbol.filename().map(|file| file.to_string_lossy().replace('\\', "/"));
    file.unwrap_or_default()
}

/// Whether this file belongs to the framework.
pub(crate) fn is_framework(file: &str) -> bool {
    const CRATES: [&str; 6] = ["labrt", "labrt/host", "labrpc", "labrpc/host", "labgob", "labapi"];
    let file = format!("/{}", relative(file));
    CRATES.iter().any(|name| file.contains(&format!("/{name}/src/")))
}

/// Whether this file belongs to the safety net, which defines some of libc's functions.
pub(crate) fn is_safety_net(file: &str) -> bool {
    file.contains("/safety_net/active/")
        || file.ends_with("labrt/host/src/engine/own_work.rs")
        || file.ends_with("labrt/host/src/backtraces.rs")
}

/// Whether this file belongs to lab code: not to std, a dependency or the framework.
pub(crate) fn is_lab_code(file: &str) -> bool {
    const STD_AND_DEPENDENCIES: [&str; 8] = [
        "/rustc/",
        "/registry/src/",
        "/git/checkouts/",
        "/library/std/",
        "/library/core/",
        "/library/alloc/",
        "/library/test/",
        "/vendor/",
    ];
    // The system's own libraries may have line tables too.
    file.ends_with(".rs")
        && !STD_AND_DEPENDENCIES.iter().any(|part| file.contains(part))
        && !is_framework(file)
}

/// The file's path, relative to the workspace or to the folder in which the process was started.
fn relative(file: &str) -> &str {
    static HERE: OnceLock<Vec<String>> = OnceLock::new();
    let roots = HERE.get_or_init(|| {
        let started_in = std::env::current_dir().ok();
        let started_in = started_in.as_deref().map(Path::to_string_lossy);
        let started_in = started_in.map(|path| path.replace('\\', "/"));
        // The workspace first: Cargo starts the tests of a package in the folder of the package.
        workspace().into_iter().chain(started_in).collect()
    });
    let file = file.strip_prefix("./").unwrap_or(file);
    roots
        .iter()
        .find_map(|root| file.strip_prefix(root.as_str())?.strip_prefix('/'))
        .unwrap_or(file)
}

/// The root of the workspace in which this crate was built. The compiler runs there, so `file!` is
/// relative to it.
fn workspace() -> Option<String> {
    let package = env!("CARGO_MANIFEST_DIR").replace('\\', "/");
    let seen_from_root = file!().replace('\\', "/");
    let package_from_root = seen_from_root.strip_suffix("/src/backtraces.rs")?;
    Some(package.strip_suffix(package_from_root)?.trim_end_matches('/').to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn frame(name: &str, line: u32) -> LabFrame {
        LabFrame { name: name.to_owned(), place: format!("raft/src/log.rs:{line}"), has_line: true }
    }

    #[test]
    fn a_recursion_is_folded_and_a_long_trace_shortened() {
        let recursion = vec![frame("a", 1), frame("b", 2), frame("b", 2), frame("c", 3)];
        assert_eq!(
            in_lines(&recursion),
            "a at raft/src/log.rs:1\nb at raft/src/log.rs:2 (2 times)\nc at raft/src/log.rs:3"
        );
        let long: Vec<_> = (0..100).map(|line| frame("f", line)).collect();
        let text = in_lines(&long);
        assert_eq!(text.lines().count(), LINES_MAX + 1, "{text}");
        assert!(text.contains("\n... 60 more ...\nf at raft/src/log.rs:80\n"), "{text}");
    }

    #[test]
    fn files_of_std_dependencies_and_framework_are_foreign() {
        for file in [
            "/rustc/0123/library/std/src/thread/mod.rs",
            "/home/a/.cargo/registry/src/index.crates.io-1/rand-0.10.0/src/lib.rs",
            "/home/a/raft-lab/labrt/host/src/engine/step.rs",
            "labrt/src/thread.rs",
        ] {
            assert!(!is_lab_code(file), "{file} is not lab code");
        }
        for file in
            ["raft/src/raft.rs", "/home/a/raft-lab/kvraft/src/server.rs", "labrt/tests/a.rs"]
        {
            assert!(is_lab_code(file), "{file} is lab code");
        }
    }

    /// An emulator may put the libraries next to the program.
    #[cfg(all(target_os = "linux", target_env = "gnu", target_arch = "x86_64"))]
    #[test]
    fn only_functions_of_the_program_are_looked_up() {
        let is_looked_up = |function: *const ()| {
            let mut has_symbol = false;
            each_symbol(function as usize + 1, |_| has_symbol = true);
            has_symbol
        };
        assert!(is_looked_up(in_lines as *const ()), "it is in the program");
        assert!(!is_looked_up(libc::getppid as *const ()), "it is in a shared library");
    }

    #[test]
    fn a_place_is_relative_to_the_workspace() {
        let root = workspace().expect("the build knows where the workspace is");
        assert_eq!(relative(&format!("{root}/raft/src/raft.rs")), "raft/src/raft.rs");
        assert_eq!(relative("/somewhere/else.rs"), "/somewhere/else.rs");
    }
}
