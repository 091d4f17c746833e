//! Builds and runs the battery for other platforms and compilers. `docs/platforms.md` has the results.

use std::path::{Path, PathBuf};

use anyhow::{Result, ensure};
use xshell::{Cmd, Shell, cmd};

use crate::cargo::{self, JSON};
use crate::setup::{CROSS_RUST, OLDEST_RUST, Toolset};
use crate::shell::{self, find};

const APPLE: &str = "aarch64-apple-darwin";

/// Wine 8 lacks `bcryptprimitives.dll`, from which Rust's standard library needs one function.
const PROCESS_PRNG: &str = "#include <windows.h>
BOOLEAN NTAPI SystemFunction036(PVOID, ULONG);
__declspec(dllexport) BOOL ProcessPrng(PBYTE bytes, SIZE_T count) {
    return SystemFunction036(bytes, (ULONG)count);
}
";

/// A compiler other than the user's, with its own target folder.
struct Compiler {
    sh: Shell,
    bin: PathBuf,
    target_dir: PathBuf,
}

impl Compiler {
    fn new(sh: &Shell, prefix: &Path, name: &str) -> Result<Self> {
        let sh = sh.clone();
        let bin = prefix.join("bin");
        let target_dir = sh.create_dir(format!("target/platforms/{name}"))?;
        for program in ["cargo", "rustc", "rustdoc"] {
            sh.set_var(program.to_uppercase(), bin.join(program));
        }
        sh.set_var("CARGO_TARGET_DIR", &target_dir);
        sh.set_var("RUSTFLAGS", "-D warnings");
        Ok(Compiler { sh, bin, target_dir })
    }

    fn from_debian(sh: &Shell) -> Result<Self> {
        Toolset::Platforms.require(sh)?;
        Compiler::new(sh, Path::new("/usr"), "debian")
    }

    /// The compiler from conda-forge, which has prebuilt standard libraries for macOS and MSVC.
    fn from_conda(sh: &Shell) -> Result<Self> {
        Toolset::Platforms.require_only(sh, &[CROSS_RUST])?;
        let compiler = Compiler::new(sh, &CROSS_RUST.prefix(), "conda")?;
        compiler.sh.set_var("CARGO_TARGET_X86_64_UNKNOWN_LINUX_GNU_LINKER", "cc");
        Ok(compiler)
    }

    fn cargo(&self, arguments: &str) -> Cmd<'_> {
        self.sh.cmd(self.bin.join("cargo")).args(arguments.split(' '))
    }

    /// Runs the battery with the cargo command in `test`. Each test must print the same figures and
    /// event hash as it does with the user's compiler on this machine.
    fn compare_battery(&self, native: &Shell, test: &str) -> Result<()> {
        let battery = ["--quiet", "-p", "lab-tests", "--test", "battery", "--", "--seed", "1"];
        // One part is enough to show that the default mode, a process for each test, works there.
        self.cargo(test).args(battery).arg("2A").run()?;
        let in_process = ["--in-process", "--show-output"];
        let there = self.cargo(test).args(battery).args(in_process).read()?.replace('\r', "");
        let here = self.target_dir.join("native.log");
        native
            .write_file(&here, cmd!(native, "cargo test {battery...} {in_process...}").read()?)?;
        cmd!(native, "diff {here} -").stdin(&there).run()?;
        let count = there.matches("event hash").count();
        ensure!(count > 0, "the battery printed no event hash");
        println!("{count} tests have the same figures and event hash as on this machine");
        Ok(())
    }
}

pub(crate) fn aarch64(sh: &Shell) -> Result<()> {
    let compiler = Compiler::from_debian(sh)?;
    compiler.sh.set_var("CARGO_TARGET_AARCH64_UNKNOWN_LINUX_GNU_LINKER", "aarch64-linux-gnu-gcc");
    let test = "test --target aarch64-unknown-linux-gnu";
    compiler.compare_battery(sh, test)?;
    let runtime = compiler.cargo(&format!("{test} -p labrt --test it -- --test-threads 1"));
    // This test needs a limit of address space, which the emulator ignores.
    Ok(runtime.args(["--skip", "a_thread_that_the_system_refuses_for_a_moment"]).run()?)
}

pub(crate) fn windows(sh: &Shell) -> Result<()> {
    let compiler = Compiler::from_debian(sh)?;
    let dlls = sh.create_dir(compiler.target_dir.join("wine"))?;
    cmd!(sh, "x86_64-w64-mingw32-gcc -shared -o {dlls}/bcryptprimitives.dll -x c - -ladvapi32")
        .stdin(PROCESS_PRNG)
        .run()?;
    compiler.sh.set_var("WINEPATH", dlls);
    compiler.sh.set_var("WINEDEBUG", "-all");
    compiler.sh.set_var("CARGO_TARGET_X86_64_PC_WINDOWS_GNU_RUNNER", "wine");
    // Debian has no built standard library for Windows, so cargo builds it.
    compiler.sh.set_var("RUSTC_BOOTSTRAP", "1");
    let test = "test -Z build-std=std,panic_unwind,test --target x86_64-pc-windows-gnu";
    // Run the tests of the watchdog, of the seed of `HashMap`, and of the warnings about sources.
    let beginners =
        compiler.cargo(&format!("{test} -p labrt -p lab-bans --test it --test warnings"));
    beginners.args(["--", "without_net", "warning", "manifest", "import", "named"]).run()?;
    compiler.compare_battery(sh, test)
}

pub(crate) fn msvc(sh: &Shell) -> Result<()> {
    let check = "check --target x86_64-pc-windows-msvc -p lab-tests -p labrt --all-targets";
    Ok(Compiler::from_conda(sh)?.cargo(check).arg("--keep-going").run()?)
}

pub(crate) fn macos(sh: &Shell) -> Result<()> {
    let compiler = Compiler::from_conda(sh)?;
    compiler.cargo("check --workspace --all-targets --keep-going --target").arg(APPLE).run()?;
    link_for_macos(sh, &compiler)?;
    // These tests are built as usual, and compile their examples for macOS.
    let runner =
        format!("env PATH={}:/usr/bin:/bin LAB_TEST_TARGET={APPLE}", compiler.bin.display());
    let tests = cmd!(sh, "cargo test -p grader --lib -- build::bans build::shared");
    Ok(tests.env("CARGO_TARGET_X86_64_UNKNOWN_LINUX_GNU_RUNNER", runner).run()?)
}

/// Links a program with empty libraries in place of Apple's. The program must define, and not
/// import, the function from which std takes the random keys of a `HashMap`.
fn link_for_macos(sh: &Shell, compiler: &Compiler) -> Result<()> {
    let sdk = compiler.target_dir.join("sdk");
    for name in ["System", "c", "m", "iconv"] {
        let stub = format!(
            "--- !tapi-tbd\ntbd-version: 4\ntargets: [ arm64-macos ]\n\
             install-name: /usr/lib/lib{name}.dylib\n...\n"
        );
        sh.write_file(sdk.join(format!("lib{name}.tbd")), stub)?;
    }
    let link = compiler
        .cargo(&format!("rustc --target {APPLE} -p labrt --test it {JSON} -- -Clinker=rust-lld"))
        .args(["-Clink-arg=-undefined", "-Clink-arg=dynamic_lookup", "-Awarnings", "-L"])
        .arg(&sdk)
        .env("SDKROOT", &sdk);
    let program = cargo::executable(link)?;
    let nm = CROSS_RUST.prefix().join("lib/rustlib/x86_64-unknown-linux-gnu/bin/llvm-nm");
    let symbols = cmd!(sh, "{nm} {program}").read()?;
    find(" [Tt] _CCRandomGenerateBytes$", &symbols)?;
    ensure!(!symbols.contains(" U _CCRandomGenerateBytes\n"), "the program imports Apple's keys");
    Ok(())
}

/// Checks that the oldest Rust that `Cargo.toml` promises can compile the workspace, and can grade
/// a submission in a hand-out.
pub(crate) fn oldest(sh: &Shell) -> Result<()> {
    Toolset::Platforms.require_only(sh, &[OLDEST_RUST])?;
    let scratch = tempfile::tempdir()?;
    let folder = scratch.path();
    cmd!(sh, "./grade.sh handout {folder}/lab").run()?;
    cmd!(sh, "tar cf {folder}/ann.tar raft/src").run()?;

    let sh = sh.clone();
    let bin = OLDEST_RUST.prefix().join("bin");
    shell::prepend_path(&sh, &bin)?;
    sh.set_var("CARGO", bin.join("cargo"));
    cmd!(sh, "cargo --version").run()?;
    cmd!(sh, "cargo check --quiet --workspace --all-targets --target-dir target/platforms/oldest")
        .run()?;
    sh.change_dir(folder.join("lab"));
    Ok(cmd!(sh, "./grade.sh ../ann.tar 2A --clock virtual --out ../results").run()?)
}
