//! One Raft under test, with scripted peers. Start at `peers`.

mod expect_log;
mod expect_votes;
mod fit;
pub(crate) mod peers;
mod reelection;
pub(crate) mod requests;
pub(crate) mod samples;
