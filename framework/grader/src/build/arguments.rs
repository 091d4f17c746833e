//! Cargo's arguments for building a battery.

use super::base::Base;
use crate::lab::optional::Features;
use crate::lab::student_crates;
use crate::students::intake::Sources;

/// The object file of the battery binary, relative to the workspace root, where cargo starts rustc.
pub(super) const OBJECT: &str = "target/battery.o";

/// How much the compiler optimises the students' crates.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Optimisation {
    None = 0,
    Little = 1,
    Full = 3,
}

/// The settings of the profile `grade`. They make student code behave the same with every `Base`.
const AS_GRADED: [&str; 5] = [
    "debug-assertions=false",
    "overflow-checks=false",
    "incremental=false",
    "codegen-units=1",
    "debug=\"line-tables-only\"",
];
/// Switches off the same checks in the battery's object file, which contains generic student code.
const WITHOUT_ASSERTIONS: [&str; 2] = ["-Cdebug-assertions=off", "-Coverflow-checks=off"];

fn battery(command: &str, base: Base, features: Features) -> Vec<String> {
    let target = ["--package=lab-tests", "--test=battery", "--message-format=json"];
    let words = [command, "--locked", "--profile", base.profile()].into_iter().chain(target);
    words.chain(features.iter().copied()).map(str::to_owned).collect()
}

fn setting(base: Base, krate: &str, setting: &str) -> String {
    format!("--config=profile.{}.package.{krate}.{setting}", base.profile())
}

/// The arguments that build the optimised framework. Its battery only lists the tests, so `crates`
/// are not optimised.
pub(super) fn for_framework<'a>(
    crates: impl Iterator<Item = &'a str>,
    features: Features,
) -> Vec<String> {
    let mut args = battery("build", Base::Optimised, features);
    args.extend(crates.map(|krate| setting(Base::Optimised, krate, "opt-level=0")));
    args
}

/// The arguments that build the battery of a submission, on a machine with the target `host`.
pub(super) fn for_submission(
    sources: &Sources,
    base: Base,
    features: Features,
    optimisation: Optimisation,
    host: &str,
) -> Vec<String> {
    let level = format!("opt-level={}", optimisation as u8);
    let mut args = battery("rustc", base, features);
    for krate in student_crates::names().filter(|krate| sources.has_crate(krate)) {
        args.push(setting(base, krate, &level));
        if base == Base::WorkingTree {
            args.extend(AS_GRADED.map(|it| setting(base, krate, it)));
        }
    }
    // The remaining flags apply to the battery's object file, which contains generic student code.
    // The compiler keeps that file, so that the grader can search it for forbidden calls.
    args.extend(["--".to_owned(), format!("-C{level}"), format!("--emit=obj={OBJECT}")]);
    args.push("-Ccodegen-units=1".to_owned());
    args.extend(WITHOUT_ASSERTIONS.map(str::to_owned));
    args.extend(binary_flags(sources, host));
    args
}

/// The arguments that build the battery of a mutant. The build is incremental.
pub(super) fn for_mutant(
    sources: &Sources,
    base: Base,
    features: Features,
    optimisation: Optimisation,
    host: &str,
) -> Vec<String> {
    let level = format!("opt-level={}", optimisation as u8);
    // A change recompiles its whole codegen unit, so use many small units.
    let settings = [level.as_str(), "incremental=true", "codegen-units=256"];
    let mut args = battery("rustc", base, features);
    for krate in student_crates::names().filter(|krate| sources.has_crate(krate)) {
        if base == Base::WorkingTree {
            args.extend(AS_GRADED.map(|it| setting(base, krate, it)));
        }
        // These come last, so that they override those of `AS_GRADED`.
        args.extend(settings.map(|it| setting(base, krate, it)));
    }
    args.extend(["--".to_owned(), format!("-C{level}")]);
    args.extend(["-Cincremental=target/battery", "-Ccodegen-units=256"].map(str::to_owned));
    args.extend(WITHOUT_ASSERTIONS.map(str::to_owned));
    args.extend(binary_flags(sources, host));
    args
}

/// The compiler's flags for the binary of every battery with `sources`.
fn binary_flags(sources: &Sources, host: &str) -> Vec<String> {
    let mut flags = Vec::new();
    // By default, a macOS binary only refers to the line tables in its object files. Those files
    // are removed with the copy of the workspace, so the tables must be packed.
    if host.contains("-apple-") {
        flags.push("-Csplit-debuginfo=packed".to_owned());
    }
    flags.extend(sources.missing_crates().map(|krate| format!("--cfg=without=\"{krate}\"")));
    flags
}
