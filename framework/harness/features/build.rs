//! Cargo warns about a build dependency unless a build script names it.

use syn as _;

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
}
