//! Builds and runs the battery for other platforms. `docs/platforms.md` has the results.

use std::path::PathBuf;

use anyhow::{Result, ensure};
use xshell::{Cmd, Shell, cmd};

use crate::cargo::{self, JSON};
use crate::setup::{FOR_AARCH64, FOR_MACOS, FOR_WINDOWS, MSVC, Tool, Toolset};
use crate::shell::find;

const APPLE: &str = "aarch64-apple-darwin";

/// Wine 8 lacks `bcryptprimitives.dll`, from which Rust's standard library needs one function.
const PROCESS_PRNG: &str = "#include <windows.h>
BOOLEAN NTAPI SystemFunction036(PVOID, ULONG);
__declspec(dllexport) BOOL ProcessPrng(PBYTE bytes, SIZE_T count) {
    return SystemFunction036(bytes, (ULONG)count);
}
";

/// Builds for another platform, in a target folder of its own.
struct Cross {
    sh: Shell,
    target_dir: PathBuf,
}

impl Cross {
    fn new(sh: &Shell, tools: &[Tool]) -> Result<Self> {
        Toolset::Platforms.require_only(sh, tools)?;
        let sh = sh.clone();
        let target_dir = sh.create_dir("target/platforms")?;
        sh.set_var("CARGO_TARGET_DIR", &target_dir);
        sh.set_var("RUSTFLAGS", "-D warnings");
        Ok(Cross { sh, target_dir })
    }

    fn cargo(&self, arguments: &str) -> Cmd<'_> {
        self.sh.cmd("cargo").args(arguments.split(' '))
    }

    /// Runs the battery with the cargo command in `test`. Each test must print the same figures and
    /// event hash as it does on this machine.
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
    let cross = Cross::new(sh, FOR_AARCH64)?;
    cross.sh.set_var("CARGO_TARGET_AARCH64_UNKNOWN_LINUX_GNU_LINKER", "aarch64-linux-gnu-gcc");
    let test = "test --target aarch64-unknown-linux-gnu";
    cross.compare_battery(sh, test)?;
    let runtime = cross.cargo(&format!("{test} -p labrt --test it -- --test-threads 1"));
    // This test needs a limit of address space, which the emulator ignores.
    Ok(runtime.args(["--skip", "a_thread_that_the_system_refuses_for_a_moment"]).run()?)
}

pub(crate) fn windows(sh: &Shell) -> Result<()> {
    let cross = Cross::new(sh, FOR_WINDOWS)?;
    let dlls = sh.create_dir(cross.target_dir.join("wine"))?;
    cmd!(sh, "x86_64-w64-mingw32-gcc -shared -o {dlls}/bcryptprimitives.dll -x c - -ladvapi32")
        .stdin(PROCESS_PRNG)
        .run()?;
    cross.sh.set_var("WINEPATH", dlls);
    cross.sh.set_var("WINEDEBUG", "-all");
    cross.sh.set_var("CARGO_TARGET_X86_64_PC_WINDOWS_GNU_RUNNER", "wine");
    let test = "test --target x86_64-pc-windows-gnu";
    // Run the tests of the watchdog, of the seed of `HashMap`, and of the warnings about sources.
    let beginners = cross.cargo(&format!("{test} -p labrt -p lab-bans --test it --test warnings"));
    beginners.args(["--", "without_net", "warning", "manifest", "import", "named"]).run()?;
    cross.compare_battery(sh, test)
}

pub(crate) fn msvc(sh: &Shell) -> Result<()> {
    let check = "check --target x86_64-pc-windows-msvc --workspace --all-targets";
    Ok(Cross::new(sh, &[MSVC])?.cargo(check).arg("--keep-going").run()?)
}

pub(crate) fn macos(sh: &Shell) -> Result<()> {
    let cross = Cross::new(sh, FOR_MACOS)?;
    cross.cargo("check --workspace --all-targets --keep-going --target").arg(APPLE).run()?;
    let runner = "check --manifest-path framework/go/Cargo.toml --locked --all-targets --target";
    // wasmtime has a file in C. A check links nothing, so this machine's compiler will do.
    cross.cargo(runner).arg(APPLE).env("CRATE_CC_NO_DEFAULTS", "1").run()?;
    link_for_macos(sh, &cross)?;
    // These tests are built as usual, and compile their examples for macOS.
    let tests = cmd!(sh, "cargo test -p raftlab --lib -- build::bans build::shared");
    Ok(tests.env("LAB_TEST_TARGET", APPLE).run()?)
}

/// Links a program with empty libraries in place of Apple's. The program must define, and not
/// import, the function from which std takes the random keys of a `HashMap`.
fn link_for_macos(sh: &Shell, cross: &Cross) -> Result<()> {
    let sdk = cross.target_dir.join("sdk");
    for name in ["System", "c", "m", "iconv"] {
        let stub = format!(
            "--- !tapi-tbd\ntbd-version: 4\ntargets: [ arm64-macos ]\n\
             install-name: /usr/lib/lib{name}.dylib\n...\n"
        );
        sh.write_file(sdk.join(format!("lib{name}.tbd")), stub)?;
    }
    let link = cross
        .cargo(&format!("rustc --target {APPLE} -p labrt --test it {JSON} -- -Clinker=rust-lld"))
        .args(["-Clink-arg=-undefined", "-Clink-arg=dynamic_lookup", "-Awarnings", "-L"])
        .arg(&sdk)
        .env("SDKROOT", &sdk);
    let program = cargo::executable(link)?;
    let symbols = cmd!(sh, "llvm-nm {program}").read()?;
    find(" [Tt] _CCRandomGenerateBytes$", &symbols)?;
    ensure!(!symbols.contains(" U _CCRandomGenerateBytes\n"), "the program imports Apple's keys");
    Ok(())
}
