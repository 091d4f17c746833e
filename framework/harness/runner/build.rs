//! Tells the harness which profile it is built with, for the commands that repeat a run.

fn main() {
    // Cargo says `release` for the release profile and those that inherit from it, and else `debug`.
    let profile = std::env::var("PROFILE").unwrap_or_default();
    println!("cargo::rustc-env=LAB_PROFILE={profile}");
    println!("cargo::rerun-if-changed=build.rs");
}
