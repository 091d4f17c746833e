//! Makes the seed of a run decide the order of its `HashMap`s.
//!
//! std asks the system for their keys, and has no setting for that. So the program intercepts that
//! call, and answers it from [`source`]:
//!
//! | system | std calls | the answer comes from |
//! |---|---|---|
//! | Linux with glibc | `getrandom` | `safety_net/active/interposed/random.rs`, also if the net is off |
//! | macOS | `CCRandomGenerateBytes` | `macos.rs` |
//! | Windows | `ProcessPrng` | `windows.rs` |
//!
//! If a later std calls another function, its maps get the system's numbers again. Each run notices
//! that ([`source::seeds_hash_maps`]).

#[cfg(target_os = "macos")]
mod macos;
pub(crate) mod source;
#[cfg(windows)]
mod windows;

/// Intercepts std's call on macOS and Windows. On Linux, `safety_net::install` does that.
pub(crate) fn install() {
    #[cfg(target_os = "macos")]
    macos::install();
    #[cfg(windows)]
    windows::install();
}
