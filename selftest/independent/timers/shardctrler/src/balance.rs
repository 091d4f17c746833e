//! Which shards move after a join or a leave (part 4A). Rules G2, G4, G5.

use std::cmp::Reverse;
use std::iter;

use labapi::{Config, GroupId, NO_GROUP, SHARD_COUNT};

/// Spreads the shards evenly over the groups of `config` (G4), and moves as few as possible (G5).
/// There may be no groups, or more groups than shards.
pub(crate) fn balance(config: &mut Config) {
    // The groups that own most get the larger shares, because then they give away least. The ID
    // breaks ties, so that all servers agree (G2).
    let mut groups: Vec<GroupId> = config.groups.keys().copied().collect();
    groups.sort_by_key(|&group| (Reverse(shards_of(config, group).count()), group));

    let mut owners = [NO_GROUP; SHARD_COUNT];
    let mut vacancies = Vec::new();
    for (rank, &group) in groups.iter().enumerate() {
        let share = SHARD_COUNT / groups.len() + usize::from(rank < SHARD_COUNT % groups.len());
        let kept: Vec<usize> = shards_of(config, group).take(share).collect();
        vacancies.extend(iter::repeat_n(group, share - kept.len()));
        for shard in kept {
            owners[shard] = group;
        }
    }
    for (owner, group) in owners.iter_mut().filter(|owner| **owner == NO_GROUP).zip(vacancies) {
        *owner = group;
    }
    config.shards = owners;
}

/// The shards that `group` owns, in ascending order.
fn shards_of(config: &Config, group: GroupId) -> impl Iterator<Item = usize> {
    (0..SHARD_COUNT).filter(move |&shard| config.shards[shard] == group)
}
