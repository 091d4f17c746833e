//! Builds the files that a release distributes. It publishes nothing.

pub(crate) mod archive;
mod notices;
pub(crate) mod packages;

const LICENCES: [&str; 2] = ["LICENSE-APACHE", "LICENSE-MIT"];
