//! Checks that the grader can detect each ban (a forbidden call or static) with the current
//! toolchain.
//!
//! The grader finds a forbidden call by a symbol of the standard library, and any release of Rust
//! may rename such a symbol. So the grader compiles a small use of each ban, and looks for it.

use std::fs;
use std::io;
use std::path::Path;
use std::process::{Command, Stdio};

use lab_bans::{FORBIDDEN, Forbidden};

use super::statics::{self, ForbiddenUses};
use super::toolchain::Toolchain;
use crate::support::digest::digest;

/// Statics that servers could share. They have no entry in [`FORBIDDEN`].
const STATICS: [(&str, &str); 2] = [
    (
        "a mutable static",
        "{ static N: std::sync::atomic::AtomicU64 = std::sync::atomic::AtomicU64::new(0); &N }",
    ),
    (
        "a thread-local static",
        "{ thread_local!(static N: std::cell::Cell<u64> = const { std::cell::Cell::new(0) }); \
         N.replace(N.get() + 1) }",
    ),
];

/// Submissions are checked at these levels of optimisation.
const LEVELS: [&str; 2] = ["-Copt-level=0", "-Copt-level=3"];

/// An expression that violates a ban, so that the grader must refuse it.
#[derive(Debug)]
struct Probe {
    ban: &'static str,
    code: &'static str,
    /// The forbidden call that `code` makes. `None` if `code` uses a static.
    call: Option<&'static Forbidden>,
}

impl Probe {
    fn all() -> Vec<Probe> {
        let mut all = Vec::from(STATICS.map(|(ban, code)| Probe { ban, code, call: None }));
        for call in &FORBIDDEN {
            let uses = call.uses.iter();
            all.extend(uses.map(|code| Probe { ban: call.name, code, call: Some(call) }));
        }
        all
    }

    fn is_in(&self, found: &ForbiddenUses) -> bool {
        match self.call {
            Some(call) => found.forbidden.contains(call),
            None => !found.statics.is_empty(),
        }
    }

    /// Whether a submission could contain this expression without being refused.
    fn slips_through(
        &self,
        rustc: &Path,
        target: &str,
        level: &str,
        folder: &Path,
    ) -> io::Result<bool> {
        let source = format!("pub fn probe() {{ std::hint::black_box({}); }}", self.code);
        fs::write(folder.join("probe.rs"), source)?;
        let compiled = Command::new(rustc)
            .args(["probe.rs", "--crate-type=lib", "--edition=2024", level])
            .args(["-Ccodegen-units=1", "--emit=obj=probe.o", "--target", target])
            .current_dir(folder)
            .stdin(Stdio::null())
            .output()?;
        if !compiled.status.success() {
            // E0658: the function is not stable in this compiler, so no submission can call it.
            return Ok(!String::from_utf8_lossy(&compiled.stderr).contains("E0658"));
        }
        Ok(!self.is_in(&statics::find(&folder.join("probe.o"))?))
    }
}

/// The names of the bans that do not work with `toolchain`. If all work, a file in `cache` records
/// that, and later calls skip the check.
pub(super) fn broken(toolchain: &Toolchain, cache: &Path) -> io::Result<Vec<&'static str>> {
    let probes = Probe::all();
    let checked =
        digest([(toolchain.version.as_str(), format!("{probes:?} {LEVELS:?}").as_bytes())]);
    let file = cache.join("bans-checked");
    if fs::read_to_string(&file).is_ok_and(|known| known == checked) {
        return Ok(Vec::new());
    }
    let broken = broken_among(&probes, &toolchain.rustc, &toolchain.host)?;
    if broken.is_empty() {
        let _ = fs::write(file, checked); // the file is only a cache
    }
    Ok(broken)
}

fn broken_among(probes: &[Probe], rustc: &Path, target: &str) -> io::Result<Vec<&'static str>> {
    let folder = tempfile::tempdir()?;
    let mut broken = Vec::new();
    for probe in probes {
        for level in LEVELS {
            if !broken.contains(&probe.ban)
                && probe.slips_through(rustc, target, level, folder.path())?
            {
                broken.push(probe.ban);
            }
        }
    }
    Ok(broken)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::build::toolchain::target_of_tests;

    fn broken(probes: &[Probe]) -> Vec<&'static str> {
        broken_among(probes, Path::new("rustc"), &target_of_tests()).expect("the compiler runs")
    }

    #[test]
    fn every_ban_works_with_this_toolchain() {
        assert!(FORBIDDEN.iter().all(|ban| !ban.uses.is_empty()), "each ban needs a use");
        assert_eq!(broken(&Probe::all()), [""; 0], "add the new symbols to `FORBIDDEN`");
    }

    #[test]
    fn a_static_is_found_by_its_name_wherever_the_compiler_puts_it() {
        let source = "use std::sync::atomic::{AtomicU64, Ordering::SeqCst};
            static ZERO: AtomicU64 = AtomicU64::new(0);
            pub static ONE: AtomicU64 = AtomicU64::new(1);
            pub static NAMES: [&str; 1] = [\"constant\"];
            #[inline] pub fn next() -> u64 { ZERO.fetch_add(1, SeqCst) }";
        let folder = tempfile::tempdir().expect("a folder");
        fs::write(folder.path().join("raft.rs"), source).expect("a file");
        let mut rustc = Command::new("rustc");
        rustc.args(["raft.rs", "--crate-type=lib", "-O", "--target", &target_of_tests()]);
        assert!(rustc.current_dir(&folder).status().expect("the compiler runs").success());
        let found = statics::find(&folder.path().join("libraft.rlib")).expect("a library").statics;
        assert_eq!(
            found.iter().map(|it| &it.name).collect::<Vec<_>>(),
            ["raft::ONE", "raft::ZERO"]
        );
    }

    #[test]
    fn a_ban_that_finds_nothing_is_named() {
        let probes = [
            Probe { ban: "call", code: "std::env::var(\"RAFT_LOG\")", call: Some(&FORBIDDEN[0]) },
            Probe { ban: "static", code: "{ static N: u64 = 7; &N }", call: None },
            Probe { ban: "removed", code: "std::no_such_function()", call: None },
        ];
        assert_eq!(broken(&probes), ["call", "static", "removed"]);
    }
}
