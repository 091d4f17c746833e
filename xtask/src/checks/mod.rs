//! The steps of `ci` and `release` that need more than one command.

pub(crate) mod bans;
pub(crate) mod course;
pub(crate) mod go;
pub(crate) mod hand_out;
pub(crate) mod install;
pub(crate) mod killed;
pub(crate) mod lab5;
pub(crate) mod last_release;
pub(crate) mod lint;
pub(crate) mod mutants;
pub(crate) mod nightly;
pub(crate) mod pictures;
pub(crate) mod platforms;
pub(crate) mod serve;
