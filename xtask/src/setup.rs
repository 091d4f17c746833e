//! Installs the programs that the checks start. Debian packages go into the system, and most other tools
//! into `target/tools`.

use std::env;
use std::path::PathBuf;

use anyhow::{Result, ensure};
use clap::ValueEnum;
use xshell::{Cmd, Shell, cmd};

use crate::shell::root;

/// The tools for one purpose.
#[derive(Clone, Copy, Debug, ValueEnum)]
pub(crate) enum Toolset {
    /// For `check`: the linters. Needs node and Python 3.11
    Check,
    /// For `ci`: also Chromium and archivers, and with micromamba actionlint, nextest, Go, mdBook and lychee
    Ci,
    /// For `book`: mdBook and lychee. Needs micromamba, or use `cargo install mdbook lychee`
    Book,
    /// For `bench`: perf, wrk and etcd. Needs micromamba
    Bench,
    /// For `reports` and `release generated`: cargo-mutants
    Mutants,
    /// For `release platforms`: other targets, qemu and Wine. Needs Debian 12 and rustup
    Platforms,
    /// For `release nightly`: the nightly toolchain
    Nightly,
    /// For `release`: all of these
    Release,
}

#[derive(Clone, Copy)]
pub(crate) enum Tool {
    /// A program, and the Debian package that has it.
    Program(&'static str, &'static str),
    /// Debian packages without a program to look for.
    Packages(&'static str),
    /// A Python program and its version.
    Python(&'static str, &'static str),
    /// A program from conda-forge.
    Conda(&'static str),
    /// Rust's standard library for another platform.
    Target(&'static str),
    /// A release of Go from conda-forge. It stays off the PATH, so that no other check can need it.
    Go(&'static str),
    NodeModules,
    CargoMutants,
    Nightly,
    /// The binfmt entry that makes the kernel run AArch64 programs in qemu, even when a program
    /// starts itself again.
    Binfmt,
}

pub(crate) const ACTIONLINT: Tool = Tool::Conda("actionlint");
pub(crate) const NEXTEST: Tool = Tool::Conda("cargo-nextest");
pub(crate) const OLDEST_GO: Tool = Tool::Go("1.22");
/// The newest Go on conda-forge, which may be older than the newest that the runner supports.
pub(crate) const NEWEST_GO: Tool = Tool::Go("1.26");
pub(crate) const PERF: Tool = Tool::Program("perf", "linux-perf");
pub(crate) const TIME: Tool = Tool::Program("time", "time");
pub(crate) const CURL: Tool = Tool::Program("curl", "curl");
pub(crate) const WRK: Tool = Tool::Program("wrk", "wrk");
pub(crate) const MSVC: Tool = Tool::Target("x86_64-pc-windows-msvc");

const LINTERS: &[Tool] = &[
    Tool::Program("shellcheck", "shellcheck"),
    Tool::Python("ruff", "0.17.8"),
    Tool::Python("mypy", "2.5.0"),
    Tool::NodeModules,
];
const FOR_TESTS: &[Tool] = &[
    Tool::Program("7z", "p7zip-full"),
    Tool::Program("bsdtar", "libarchive-tools"),
    Tool::Program("chromium", "chromium"),
    Tool::Program("curl", "curl"),
    Tool::Program("jar", "default-jdk-headless"),
    Tool::Program("parallel", "parallel"),
    Tool::Program("unshare", "util-linux"),
    Tool::Program("unzip", "unzip"),
    Tool::Program("zip", "zip"),
];
const FOR_BOOK: &[Tool] = &[Tool::Conda("mdbook"), Tool::Conda("lychee")];
const FOR_BENCHMARKS: &[Tool] = &[PERF, TIME, CURL, WRK, Tool::Conda("etcd")];
pub(crate) const FOR_AARCH64: &[Tool] = &[
    Tool::Target("aarch64-unknown-linux-gnu"),
    // Programs need the libc of the arm64 packages. With the cross compiler's, every thread hangs.
    Tool::Packages("libc6:arm64 libgcc-s1:arm64 gcc-aarch64-linux-gnu libc6-dev-arm64-cross"),
    Tool::Packages("qemu-user-static"),
    Tool::Binfmt,
];
pub(crate) const FOR_WINDOWS: &[Tool] =
    &[Tool::Target("x86_64-pc-windows-gnu"), Tool::Packages("gcc-mingw-w64-x86-64 wine wine64")];
pub(crate) const FOR_MACOS: &[Tool] =
    &[Tool::Target("aarch64-apple-darwin"), Tool::Program("llvm-nm", "llvm")];

/// The pinned version of cargo-mutants. Another version would generate different mutants, for which
/// `selftest/reports/labels.toml` has no labels.
const CARGO_MUTANTS: &str = "27.1.0";
const BINFMT: &str = "/proc/sys/fs/binfmt_misc";
const NPM_LOCK: &str = "xtask/js/package-lock.json";
/// A copy of the lock file from which the modules were installed.
const NPM_STAMP: &str = "xtask/js/node_modules/.installed-lock.json";

impl Toolset {
    fn tools(self) -> Vec<Tool> {
        match self {
            Self::Check => LINTERS.to_vec(),
            Self::Ci => [LINTERS, FOR_TESTS].concat(),
            Self::Book => FOR_BOOK.to_vec(),
            Self::Bench => FOR_BENCHMARKS.to_vec(),
            Self::Mutants => vec![Tool::CargoMutants],
            Self::Platforms => [FOR_AARCH64, FOR_WINDOWS, FOR_MACOS, &[MSVC]].concat(),
            Self::Nightly => vec![Tool::Nightly],
            Self::Release => [Self::Ci, Self::Bench, Self::Mutants, Self::Platforms, Self::Nightly]
                .map(Self::tools)
                .concat(),
        }
    }

    pub(crate) fn install(self, sh: &Shell) -> Result<()> {
        let mut missing = self.tools();
        if matches!(self, Self::Ci | Self::Release) && is_on_path(sh, "micromamba") {
            missing.extend([ACTIONLINT, NEXTEST, OLDEST_GO, NEWEST_GO]);
            missing.extend(FOR_BOOK);
        }
        missing.retain(|tool| !tool.is_installed(sh));
        install_packages(sh, &missing)?;
        missing.iter().try_for_each(|tool| tool.install(sh))?;
        self.require(sh)?;
        println!("the tools for `{}` are installed", self.name());
        Ok(())
    }

    /// Fails with the command that installs the missing tools, if there are any.
    pub(crate) fn require(self, sh: &Shell) -> Result<()> {
        self.require_only(sh, &self.tools())
    }

    pub(crate) fn require_only(self, sh: &Shell, tools: &[Tool]) -> Result<()> {
        let missing: Vec<_> =
            tools.iter().filter(|it| !it.is_installed(sh)).map(Tool::name).collect();
        let missing = missing.join(", ");
        let name = self.name();
        ensure!(missing.is_empty(), "not installed: {missing}; run `cargo xtask setup {name}`");
        Ok(())
    }

    fn name(self) -> String {
        format!("{self:?}").to_lowercase()
    }
}

impl Tool {
    fn name(&self) -> String {
        match *self {
            Tool::Program(name, _) | Tool::Packages(name) | Tool::Conda(name) => name.to_owned(),
            Tool::Python(name, version) => format!("{name}-{version}"),
            Tool::Target(target) => format!("the target {target}"),
            Tool::Go(version) => format!("go-{version}"),
            Tool::NodeModules => "xtask/js/node_modules".to_owned(),
            Tool::CargoMutants => format!("cargo-mutants {CARGO_MUTANTS}"),
            Tool::Nightly => "the nightly toolchain".to_owned(),
            Tool::Binfmt => "the binfmt entry of qemu".to_owned(),
        }
    }

    /// The folder of a tool that has an environment of its own.
    pub(crate) fn prefix(&self) -> PathBuf {
        root().join("target/tools").join(self.name())
    }

    pub(crate) fn is_installed(&self, sh: &Shell) -> bool {
        let succeeds = |command: Cmd<'_>| command.output().is_ok();
        match *self {
            Tool::Program(..) | Tool::Conda(_) => is_on_path(sh, &self.name()),
            Tool::CargoMutants => has_version(cmd!(sh, "cargo mutants"), CARGO_MUTANTS),
            Tool::Packages(names) => succeeds(cmd!(sh, "dpkg -s").args(names.split(' '))),
            Tool::Python(name, version) => has_version(sh.cmd(name), version),
            Tool::Target(target) => {
                let folder = cmd!(sh, "rustc --print target-libdir --target {target}").read();
                folder.is_ok_and(|it| sh.path_exists(it))
            }
            Tool::Go(_) => self.prefix().join("bin/go").exists(),
            Tool::NodeModules => succeeds(cmd!(sh, "cmp {NPM_LOCK} {NPM_STAMP}")),
            Tool::Nightly => {
                let version = cmd!(sh, "rustup run nightly rustc --version").ignore_stderr().read();
                version.is_ok_and(|it| can_build_the_lab(&it))
            }
            Tool::Binfmt => sh.path_exists(format!("{BINFMT}/qemu-aarch64")),
        }
    }

    fn install(&self, sh: &Shell) -> Result<()> {
        let prefix = self.prefix();
        let bin = sh.create_dir("target/tools/bin")?;
        let link = |name: &str| cmd!(sh, "ln -sf {prefix}/bin/{name} {bin}").run();
        match *self {
            Tool::Program(..) | Tool::Packages(_) => {} // `install_packages` takes them all at once
            Tool::Python(name, version) => {
                cmd!(sh, "python3 -m venv --clear {prefix}").run()?;
                cmd!(
                    sh,
                    "{prefix}/bin/pip install -q --disable-pip-version-check {name}=={version}"
                )
                .run()?;
                link(name)?;
            }
            Tool::Conda(name) => {
                self.create_environment(sh, name)?;
                link(name)?;
            }
            Tool::Target(target) => cmd!(sh, "rustup target add {target}").run()?,
            Tool::Go(version) => self.create_environment(sh, &format!("go-nocgo={version}"))?,
            Tool::NodeModules => {
                cmd!(sh, "npm ci --no-audit --no-fund --prefix xtask/js").run()?;
                sh.copy_file(NPM_LOCK, NPM_STAMP)?;
            }
            Tool::CargoMutants => {
                cmd!(sh, "cargo install cargo-mutants@{CARGO_MUTANTS} --force --locked --root target/tools")
                    .run()?;
            }
            Tool::Nightly => {
                cmd!(sh, "rustup toolchain install nightly --profile minimal").run()?
            }
            Tool::Binfmt => {
                let sudo = sudo(sh)?;
                if !sh.path_exists(format!("{BINFMT}/register")) {
                    cmd!(sh, "{sudo} mount -t binfmt_misc binfmt_misc {BINFMT}").run()?;
                }
                // Check again: under systemd, installing qemu's package has already registered it.
                if !self.is_installed(sh) {
                    let entry = sh.read_file("/usr/lib/binfmt.d/qemu-aarch64.conf")?;
                    cmd!(sh, "{sudo} tee {BINFMT}/register").stdin(entry).run()?;
                }
            }
        }
        Ok(())
    }

    fn create_environment(&self, sh: &Shell, package: &str) -> Result<()> {
        ensure!(is_on_path(sh, "micromamba"), "install micromamba first; {} needs it", self.name());
        let prefix = self.prefix();
        sh.remove_path(&prefix)?;
        Ok(cmd!(sh, "micromamba create -y -q -p {prefix} -c conda-forge {package}").run()?)
    }
}

fn install_packages(sh: &Shell, tools: &[Tool]) -> Result<()> {
    let mut packages = Vec::new();
    for tool in tools {
        if let Tool::Program(_, names) | Tool::Packages(names) = tool {
            packages.extend(names.split(' '));
        }
    }
    if packages.is_empty() {
        return Ok(());
    }
    let list = packages.join(" ");
    ensure!(is_on_path(sh, "apt-get"), "install the equivalents of these Debian packages: {list}");
    let sudo = sudo(sh)?;
    if list.contains(":arm64") {
        cmd!(sh, "{sudo} dpkg --add-architecture arm64").run()?;
    }
    cmd!(sh, "{sudo} apt-get update -qq").run()?;
    let apt = cmd!(sh, "{sudo} env DEBIAN_FRONTEND=noninteractive apt-get install -qq -y");
    Ok(apt.arg("--no-install-recommends").args(packages).ignore_stdout().run()?)
}

/// The program that runs its arguments as root.
fn sudo(sh: &Shell) -> Result<&'static str> {
    Ok(if cmd!(sh, "id -u").read()? == "0" { "env" } else { "sudo" })
}

fn has_version(program: Cmd<'_>, version: &str) -> bool {
    let output = program.arg("--version").ignore_stderr().read();
    output.is_ok_and(|it| it.split(' ').any(|word| word == version))
}

/// Whether the Rust with this output of `rustc --version` is new enough.
fn can_build_the_lab(version: &str) -> bool {
    let minor = |text: &str| text.split('.').nth(1).and_then(|it| it.parse::<u32>().ok());
    minor(version) >= minor(env!("CARGO_PKG_RUST_VERSION"))
}

fn is_on_path(sh: &Shell, program: &str) -> bool {
    let path = sh.var_os("PATH").unwrap_or_default();
    env::split_paths(&path).any(|folder| folder.join(program).is_file())
}

#[cfg(all(test, unix))]
mod tests {
    use super::*;

    #[test]
    fn a_nightly_toolchain_counts_unless_it_is_older_than_the_lab_needs() {
        let nightly = |version| format!("rustc {version}.0-nightly (e50aa6fba 2026-05-19)");
        assert!(can_build_the_lab(&nightly(env!("CARGO_PKG_RUST_VERSION"))));
        assert!(can_build_the_lab(&nightly("1.1000")));
        assert!(!can_build_the_lab(&nightly("1.97")));
    }

    #[test]
    fn a_missing_tool_is_named_with_the_command_that_installs_it() -> Result<()> {
        let sh = Shell::new()?;
        let present = Tool::Program("sh", "dash");
        Toolset::Bench.require_only(&sh, &[present])?;
        let error = Toolset::Bench.require_only(&sh, &[present, Tool::Conda("no-such-tool")]);
        assert_eq!(
            error.expect_err("a tool is missing").to_string(),
            "not installed: no-such-tool; run `cargo xtask setup bench`"
        );
        Ok(())
    }
}
