//! The tests of the battery itself and of the reference, in one binary.
#![allow(unreachable_pub)]

mod arbitrary;
mod broken;
mod broken_kv;
mod capabilities;
mod catalogue;
mod common;
mod coverage_points;
mod crates;
mod evidence;
mod extensions;
mod extreme_parameters;
mod failures;
mod features;
mod guide;
mod idle;
mod kv_failures;
mod kvsrv;
mod laptop;
mod linearizability;
mod log_limits;
#[cfg(unix)]
mod membership;
mod minor;
mod no_groups;
mod picture;
mod random;
mod reference;
mod requirements;
#[cfg(all(target_os = "linux", target_env = "gnu"))]
mod safety_net;
mod sharding;
mod stakes;
mod state;
mod table;
mod tidy;
mod time_limits;
mod two_references;
mod walls;
