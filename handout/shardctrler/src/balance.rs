//! Which shards move after a join or a leave (part 4A). Rules G2, G4, G5.

use labapi::Config;

/// Spreads the shards evenly over the groups of `config` (G4), and moves as few as possible (G5).
/// There may be no groups, or more groups than shards.
///
/// Every server must compute the same result (G2). A `HashMap` has another order on each server.
pub(crate) fn balance(_config: &mut Config) {
    panic!("not implemented yet: balance, part 4A")
}
