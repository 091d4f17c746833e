//! Parts of the standard library that lab code must not use. Through them, servers could exchange
//! information without messages, or find out which test they are in.
//!
//! The grader searches compiled code for them, where no macro can hide them, and refuses the
//! submission. The battery searches the sources, and warns.

use std::io;
use std::path::Path;

use crate::holes::find_hole;
use crate::sources::{self, Source};

/// A part of the standard library that is forbidden.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Forbidden {
    /// Its name, such as `std::panic::set_hook`.
    pub name: &'static str,
    /// Why it is forbidden, and what to do instead.
    pub reason: &'static str,
    /// Expressions that use this part. The grader compiles them, to check that it still finds the
    /// symbols.
    pub uses: &'static [&'static str],
    /// Substrings of its symbol names in compiled code.
    symbols: &'static [&'static str],
    /// Substrings of a source line that uses it, after whitespace is removed.
    patterns: &'static [&'static str],
}

/// Everything that is forbidden, except for mutable statics.
pub const FORBIDDEN: [Forbidden; 6] = [
    Forbidden {
        name: "the panic hook",
        reason: "all servers share it; keep the state in the server's own struct",
        uses: &["std::panic::set_hook(Box::new(|_| {}))", "std::panic::take_hook()"],
        symbols: &["std::panicking::set_hook", "std::panicking::take_hook"],
        patterns: &["set_hook", "take_hook"],
    },
    Forbidden {
        name: "the arguments of the process",
        reason: "they are the battery's; for a switch of your own, read an environment variable",
        uses: &["std::env::args()", "std::env::args_os()"],
        symbols: &["std::env::args", "std::env::Args"],
        patterns: &["env::args", "env::{args", "args_os"],
    },
    Forbidden {
        name: "stdin",
        reason: "all servers share it, and it is the battery's",
        uses: &["std::io::stdin()"],
        symbols: &["std::io::stdio::stdin", "std::io::stdio::Stdin"],
        patterns: &["stdin("],
    },
    Forbidden {
        name: "a socket",
        reason: "servers talk by `labrpc` only, whose network can lose and delay",
        uses: &[
            "std::net::TcpListener::bind((std::net::Ipv4Addr::LOCALHOST, 0))",
            "std::net::TcpStream::connect((std::net::Ipv4Addr::LOCALHOST, 0))",
            "std::net::UdpSocket::bind((std::net::Ipv4Addr::LOCALHOST, 0))",
            "std::os::unix::net::UnixStream::pair()",
            "std::os::unix::net::UnixListener::bind(\"socket\")",
            "std::os::unix::net::UnixDatagram::unbound()",
        ],
        symbols: &["std::net::tcp", "std::net::udp", "std::sys::net", "std::os::unix::net"],
        patterns: &["std::net::", "unix::net::", "TcpListener::", "TcpStream::", "UdpSocket::"],
    },
    Forbidden {
        name: "the lock of a file",
        reason: "other servers can see it; use `labrt::sync::Mutex`",
        uses: &[
            "std::fs::File::open(\"file\").map(|file| file.lock())",
            "std::fs::File::open(\"file\").map(|file| file.try_lock_shared())",
        ],
        symbols: &["std::fs::File::lock", "std::fs::File::try_lock", "std::fs::File::unlock"],
        patterns: &[], // too many types have a `lock`, and a line does not show which one it is
    },
    Forbidden {
        name: "a change of the working folder",
        reason: "all servers share it; name files by their whole path",
        uses: &["std::env::set_current_dir(\"..\")"],
        symbols: &["std::env::set_current_dir", "::os::chdir", "::unix::chdir", "::paths::chdir"],
        patterns: &["set_current_dir"],
    },
];

impl Forbidden {
    /// Whether `symbol` in compiled code shows that the code uses this.
    pub fn is_behind(&self, symbol: &str) -> bool {
        // Newer compilers write methods as `<std::fs::File>::lock`, older ones without the
        // brackets.
        let symbol = symbol.replace(['<', '>'], "");
        self.symbols.iter().any(|part| symbol.contains(part))
    }

    /// The message for a use at `place`.
    pub fn message_at(&self, place: &str) -> String {
        format!("{place} uses {}: {}", self.name, self.reason)
    }

    /// The number, from 1, of the first line of `source` that seems to use this.
    pub fn line(&self, source: &str) -> Option<usize> {
        self.line_in(&dense(source))
    }

    fn line_in(&self, dense: &str) -> Option<usize> {
        let used = self.patterns.iter().filter(|word| dense.contains(*word));
        let first = used.filter_map(|word| dense.find(word)).min()?;
        Some(dense[..first].matches('\n').count() + 1)
    }
}

/// The lines of `source`, without their comments and white space.
fn dense(source: &str) -> String {
    let mut dense = String::new();
    for line in source.lines() {
        dense.extend(line.split("//").next().unwrap_or_default().split_whitespace());
        dense.push('\n');
    }
    dense
}

/// A message for each forbidden thing that the files in `folder` seem to use.
///
/// # Errors
/// If a file cannot be read.
pub fn find_forbidden(folder: &Path) -> io::Result<Vec<String>> {
    Ok(sources::read(folder, Path::new(""))?.iter().flat_map(forbidden_in).collect())
}

pub(crate) fn forbidden_in(source: &Source) -> Vec<String> {
    let dense = dense(&source.text);
    let calls = FORBIDDEN.iter().filter_map(|forbidden| {
        Some(forbidden.message_at(&format!("{}:{}", source.name, forbidden.line_in(&dense)?)))
    });
    find_hole(&source.name, &source.text).into_iter().chain(calls).collect()
}
