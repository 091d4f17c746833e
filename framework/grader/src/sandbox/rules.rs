//! The landlock rules: they allow a job some files, and forbid all others.

use std::io;
use std::path::{Path, PathBuf};

use landlock::{
    ABI, Access, AccessFs, AccessNet, BitFlags, CompatLevel, Compatible, Ruleset, RulesetAttr,
    RulesetCreatedAttr, RulesetStatus, Scope, path_beneath_rules,
};

use super::AllowedPaths;

/// The newest version of landlock that this grader knows.
const NEWEST: u8 = 6;

/// The load of the whole machine. The harness reads it to notice an overloaded machine, and it is
/// the only file in `/proc` that a job can open.
const LOAD: &str = "/proc/stat";

/// The kernel's version of landlock, as far as it matters here. 1 also if there is no landlock.
pub(crate) fn version() -> u8 {
    let strict = || Ruleset::default().set_compatibility(CompatLevel::HardRequirement);
    if strict().scope(Scope::Signal).is_ok() {
        NEWEST
    } else if strict().handle_access(AccessNet::BindTcp).is_ok() {
        4
    } else if strict().handle_access(AccessFs::Truncate).is_ok() {
        3
    } else if strict().handle_access(AccessFs::Refer).is_ok() {
        2
    } else {
        1
    }
}

/// Forbids all files except those of `reach`, `/dev/null` and [`LOAD`], for this process and all its
/// future children. If this `version` can, it also forbids TCP, and signals to processes outside.
pub(crate) fn restrict(reach: &AllowedPaths, version: u8) -> io::Result<()> {
    let abi = ABI::from(i32::from(version));
    let read = AccessFs::ReadFile | AccessFs::ReadDir;
    let applied = apply(
        abi,
        &[
            (&reach.read, read),
            (&reach.execute, read | AccessFs::Execute),
            (&reach.write, read | AccessFs::from_write(abi)),
            (&[PathBuf::from("/dev/null")], read | AccessFs::WriteFile),
            (&[PathBuf::from(LOAD)], AccessFs::ReadFile.into()),
        ],
    );
    match applied.map_err(io::Error::other)? {
        RulesetStatus::NotEnforced => Err(io::Error::other("the kernel has no landlock")),
        RulesetStatus::FullyEnforced | RulesetStatus::PartiallyEnforced => Ok(()),
    }
}

fn apply(
    abi: ABI,
    rules: &[(&[PathBuf], BitFlags<AccessFs>)],
) -> Result<RulesetStatus, landlock::RulesetError> {
    let mut ruleset = Ruleset::default().handle_access(AccessFs::from_all(abi))?;
    if !AccessNet::from_all(abi).is_empty() {
        ruleset = ruleset.handle_access(AccessNet::from_all(abi))?;
    }
    if !Scope::from_all(abi).is_empty() {
        ruleset = ruleset.scope(Scope::from_all(abi))?;
    }
    let mut ruleset = ruleset.create()?;
    for (paths, access) in rules {
        ruleset = ruleset.add_rules(path_beneath_rules(*paths, *access))?;
    }
    Ok(ruleset.restrict_self()?.ruleset)
}

/// The folders in which a dynamically linked program finds its libraries.
pub(crate) fn libraries() -> Vec<PathBuf> {
    let folders = ["/lib", "/lib64", "/usr/lib", "/usr/lib64", "/usr/local/lib", "/nix/store"];
    let files = ["/etc/ld.so.cache", "/etc/ld.so.conf", "/etc/ld.so.conf.d", "/dev/urandom"];
    folders.iter().chain(&files).map(PathBuf::from).collect()
}

/// The programs that load these libraries. The job may execute them and its own program, but no
/// others.
pub(crate) fn loaders() -> Vec<PathBuf> {
    let is_loader = |path: &Path| {
        path.file_name().and_then(|name| name.to_str()).is_some_and(|name| name.starts_with("ld-"))
    };
    let folders = ["/lib", "/lib64", "/usr/lib", "/usr/lib64"].map(Path::new);
    let files = folders.iter().filter_map(|folder| std::fs::read_dir(folder).ok()).flatten();
    files.flatten().map(|file| file.path()).filter(|path| is_loader(path)).collect()
}
