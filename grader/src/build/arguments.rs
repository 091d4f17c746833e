//! Cargo's arguments for a battery.

use super::base::Base;
use crate::lab::optional::Features;
use crate::lab::student_crates;
use crate::students::intake::Sources;

/// The battery's own object, from the root of a workspace. Cargo starts the compiler there.
pub(super) const OBJECT: &str = "target/battery.o";

/// How much the compiler optimises the students' crates.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Optimisation {
    None = 0,
    Little = 1,
    Full = 3,
}

/// The settings of the profile `grade`. With them, student code means the same on every base.
const AS_GRADED: [&str; 5] = [
    "debug-assertions=false",
    "overflow-checks=false",
    "incremental=false",
    "codegen-units=1",
    "debug=\"line-tables-only\"",
];
/// The same for the battery's own object, which has generic student code.
const WITHOUT_ASSERTIONS: [&str; 2] = ["-Cdebug-assertions=off", "-Coverflow-checks=off"];

fn battery(command: &str, base: Base, features: Features) -> Vec<String> {
    let target = ["--package=lab-tests", "--test=battery", "--message-format=json"];
    let words = [command, "--locked", "--profile", base.profile()].into_iter().chain(target);
    words.chain(features.iter().copied()).map(str::to_owned).collect()
}

fn setting(base: Base, krate: &str, setting: &str) -> String {
    format!("--config=profile.{}.package.{krate}.{setting}", base.profile())
}

/// For the optimised framework. Its own battery only lists the tests, so `crates` are not optimised.
pub(super) fn of_framework<'a>(
    crates: impl Iterator<Item = &'a str>,
    features: Features,
) -> Vec<String> {
    let mut args = battery("build", Base::Optimised, features);
    args.extend(crates.map(|krate| setting(Base::Optimised, krate, "opt-level=0")));
    args
}

/// For the battery of a submission, on a machine with the target `host`.
pub(super) fn of_submission(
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
    // The rest is for the battery's own object, which has generic student code. The compiler keeps
    // it, for the search for forbidden calls.
    args.extend(["--".to_owned(), format!("-C{level}"), format!("--emit=obj={OBJECT}")]);
    args.push("-Ccodegen-units=1".to_owned());
    args.extend(WITHOUT_ASSERTIONS.map(str::to_owned));
    args.extend(of_binary(sources, host));
    args
}

/// For the battery of a mutant, whose build reuses what is unchanged since the last one.
pub(super) fn of_mutant(
    sources: &Sources,
    base: Base,
    features: Features,
    optimisation: Optimisation,
    host: &str,
) -> Vec<String> {
    let level = format!("opt-level={}", optimisation as u8);
    // A change compiles its whole codegen unit again, so the units are small.
    let settings = [level.as_str(), "incremental=true", "codegen-units=256"];
    let mut args = battery("rustc", base, features);
    for krate in student_crates::names().filter(|krate| sources.has_crate(krate)) {
        if base == Base::WorkingTree {
            args.extend(AS_GRADED.map(|it| setting(base, krate, it)));
        }
        // The later of two settings counts.
        args.extend(settings.map(|it| setting(base, krate, it)));
    }
    args.extend(["--".to_owned(), format!("-C{level}")]);
    args.extend(["-Cincremental=target/battery", "-Ccodegen-units=256"].map(str::to_owned));
    args.extend(WITHOUT_ASSERTIONS.map(str::to_owned));
    args.extend(of_binary(sources, host));
    args
}

/// The compiler's flags for the binary of every battery with `sources`.
fn of_binary(sources: &Sources, host: &str) -> Vec<String> {
    let mut flags = Vec::new();
    // By default, a binary for macOS only points to the line tables in the objects, and those are
    // removed with the copy in which it was built.
    if host.contains("-apple-") {
        flags.push("-Csplit-debuginfo=packed".to_owned());
    }
    flags.extend(sources.missing_crates().map(|krate| format!("--cfg=without=\"{krate}\"")));
    flags
}
