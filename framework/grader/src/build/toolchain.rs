//! The toolchain that builds submissions, and the settings that it gets.
//!
//! The user's cargo settings still say where crates come from. The settings that decide what the
//! compiler does, and where its output goes, are fixed here. So a submission is built in the same
//! way on every machine, and its build finds the shared parts up to date.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use super::base::Base;
use super::settings::Settings;
use crate::error::GradeError;
use crate::sandbox::{AllowedPaths, Job, Limits, how_it_ended};
use crate::support::environment::variables;

/// The folders in which a build finds the linker.
const SYSTEM_PROGRAMS: [&str; 3] = ["/usr/local/bin", "/usr/bin", "/bin"];
/// The prefixes of the environment variables that are passed to every build.
const KEPT_EVERYWHERE: [&str; 2] = ["CARGO_PROFILE_", "CARGO_UNSTABLE_"];
/// The prefixes of the environment variables that only affect how cargo downloads crates.
const KEPT_FOR_DOWNLOADS: [&str; 4] = ["CARGO_HOME", "CARGO_HTTP_", "CARGO_NET_", "CARGO_REGISTR"];

#[derive(Debug)]
pub(super) struct Toolchain {
    sysroot: PathBuf,
    cargo: PathBuf,
    pub(super) rustc: PathBuf,
    cargo_home: PathBuf,
    /// The target of this machine, such as `x86_64-unknown-linux-gnu`.
    pub(super) host: String,
    /// For example `rustc 1.100.1 (20ddd0171 2026-11-25)`.
    pub(super) version: String,
    pub(super) settings: Settings,
    /// The build of the framework that its cargo commands must be able to reuse.
    pub(super) base: Base,
}

impl Toolchain {
    /// Finds the toolchain that cargo uses in the folder `root`.
    pub(super) fn find(root: &Path) -> Result<Self, GradeError> {
        let output = ask_rustc(root, "--print=host-tuple --print=sysroot")?;
        let (host, sysroot) = output.split_once('\n').unwrap_or_default();
        let sysroot = PathBuf::from(sysroot);
        let in_sysroot = |name| Some(sysroot.join("bin").join(name)).filter(|it| it.exists());
        let cargo = in_sysroot("cargo").or_else(|| std::env::var_os("CARGO").map(PathBuf::from));
        let home = std::env::home_dir().unwrap_or_default();
        let cargo_home = std::env::var_os("CARGO_HOME").map_or(home.join(".cargo"), PathBuf::from);
        let cargo_home = std::path::absolute(&cargo_home).unwrap_or(cargo_home);
        Ok(Toolchain {
            cargo: cargo.unwrap_or_else(|| "cargo".into()),
            rustc: in_sysroot("rustc").unwrap_or_else(|| "rustc".into()),
            settings: Settings::find(root, &cargo_home, variables().map(|(name, _)| name)),
            base: Base::Optimised,
            cargo_home,
            host: host.to_owned(),
            version: ask_rustc(root, "--version")?,
            sysroot,
        })
    }

    /// The environment variables that override the user's cargo configuration, for a build into
    /// `target`.
    fn fixed(&self, target: &Path) -> Vec<(String, String)> {
        let mut fixed = vec![
            // Not `RUSTC`: a build script that watches it would have to run again in the sandbox.
            ("CARGO_BUILD_RUSTC", text(&self.rustc)),
            ("CARGO_HOME", text(&self.cargo_home)),
            ("CARGO_TARGET_DIR", text(target)),
            ("CARGO_BUILD_BUILD_DIR", text(target)),
            ("CARGO_BUILD_WARNINGS", "warn".to_owned()),
            ("CARGO_ENCODED_RUSTFLAGS", String::new()),
        ];
        // A wrapper would compile outside the sandbox. An empty value switches it off, but also
        // keeps cargo from caching its six queries to the compiler. So set it only if necessary.
        if self.settings.name_a_wrapper {
            fixed
                .extend(["RUSTC_WRAPPER", "RUSTC_WORKSPACE_WRAPPER"].map(|it| (it, String::new())));
        }
        let fixed = fixed.into_iter().map(|(name, value)| (name.to_owned(), value));
        let kept = variables().filter(|(name, _)| begins_with_any(name, &KEPT_EVERYWHERE));
        fixed.chain(self.base_variables()).chain(kept).collect()
    }

    fn base_variables(&self) -> Vec<(String, String)> {
        // Keep the user's values. With different ones, cargo would build the framework again.
        // `CI` switches incremental builds off.
        if self.base == Base::WorkingTree {
            let is_kept = |name: &str| name.ends_with("_INCREMENTAL") || name == "CI";
            return variables().filter(|(name, _)| is_kept(name)).collect();
        }
        let mut fixed = vec![
            ("CARGO_BUILD_TARGET".to_owned(), self.host.clone()),
            ("CARGO_INCREMENTAL".to_owned(), "0".to_owned()),
        ];
        // The user's own linker may be in a folder that the sandbox hides.
        if SYSTEM_PROGRAMS.iter().any(|folder| Path::new(folder).join("cc").exists()) {
            let host = self.host.to_uppercase().replace(['-', '.'], "_");
            fixed.push((format!("CARGO_TARGET_{host}_LINKER"), "cc".to_owned()));
        }
        // With packed debug information, the compiler keeps no objects next to the libraries.
        if self.host.contains("-apple-") {
            fixed.push(("CARGO_PROFILE_GRADE_SPLIT_DEBUGINFO".to_owned(), "packed".to_owned()));
        }
        fixed
    }

    /// A cargo command for the framework's own workspace in `root`. It runs outside the sandbox.
    pub(super) fn command(&self, root: &Path, target: &Path) -> Command {
        let mut cargo = Command::new(&self.cargo);
        cargo.current_dir(root).stdin(Stdio::null());
        // The builds in the copies do not get this shell's variables. If this build used them,
        // cargo would build everything again in each copy.
        for (name, _) in variables() {
            let is_setting = begins_with_any(&name, &["CARGO", "RUSTC", "RUSTFLAGS"]);
            if is_setting && !begins_with_any(&name, &KEPT_FOR_DOWNLOADS) {
                cargo.env_remove(name);
            }
        }
        // The sandboxed jobs do not have this variable, and it is part of the key under which cargo
        // caches its queries to the compiler.
        if self.rustc.is_absolute() {
            cargo.env_remove("RUSTUP_TOOLCHAIN");
        }
        cargo.envs(self.fixed(target));
        cargo
    }

    /// A job in which cargo builds in the workspace in `folder`, offline, into `target`.
    pub(super) fn job(
        &self,
        folder: &Path,
        target: &Path,
        args: Vec<String>,
        limits: Limits,
    ) -> io::Result<Job> {
        let temporary = target.join("tmp");
        fs::create_dir_all(&temporary)?;
        let path = format!("{}:{}", text(&self.sysroot.join("bin")), SYSTEM_PROGRAMS.join(":"));
        let job_variables = [
            ("PATH", path),
            ("HOME", text(&temporary)),
            ("TMPDIR", text(&temporary)),
            ("CARGO_NET_OFFLINE", "true".to_owned()),
            ("CARGO_TERM_COLOR", "never".to_owned()),
            // A build uses at most two cores, because several run at the same time.
            ("CARGO_BUILD_JOBS", "2".to_owned()),
        ];
        let mut env = self.fixed(target);
        env.extend(job_variables.map(|(name, value)| (name.to_owned(), value)));

        let mut read = vec![self.cargo_home.join("registry"), self.cargo_home.join("git")];
        read.extend(self.settings.paths.iter().cloned());
        let mut execute = ["/usr", "/bin", "/opt", "/nix/store"].map(PathBuf::from).to_vec();
        execute.push(self.sysroot.clone());
        Ok(Job {
            program: Some(self.cargo.clone()),
            args,
            env,
            folder: folder.to_owned(),
            reach: AllowedPaths { read, execute, write: vec![target.to_owned()] },
            limits,
            ..Job::default()
        })
    }
}

fn ask_rustc(root: &Path, question: &str) -> Result<String, GradeError> {
    let mut rustc = Command::new("rustc");
    rustc.args(question.split(' ')).current_dir(root).stderr(Stdio::inherit());
    let output = rustc.output().map_err(|source| GradeError::NoToolchain { source })?;
    if !output.status.success() {
        let why = format!("`rustc {question}` ended with {}", how_it_ended(output.status));
        return Err(GradeError::NoToolchain { source: io::Error::other(why) });
    }
    Ok(String::from_utf8_lossy(&output.stdout).trim().to_owned())
}

fn begins_with_any(name: &str, beginnings: &[&str]) -> bool {
    beginnings.iter().any(|beginning| name.starts_with(beginning))
}

fn text(path: &Path) -> String {
    path.to_string_lossy().into_owned()
}

/// The target for which unit tests compile their examples. `cargo xtask release platforms` sets it
/// to macOS.
#[cfg(test)]
pub(super) fn target_of_tests() -> String {
    let host = |_| ask_rustc(Path::new("."), "--print=host-tuple").expect("the compiler runs");
    std::env::var("LAB_TEST_TARGET").unwrap_or_else(host)
}
