//! Which shards move after a join or a leave (part 4A). Rules G2, G4, G5.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::iter;

use labapi::{Config, GroupId, NO_GROUP, SHARD_COUNT};

/// Spreads the shards evenly over the groups of `config` (G4), and moves as few as possible (G5).
/// There may be no groups, or more groups than shards.
pub(crate) fn balance(config: &mut Config) {
    let mut room = shares(config);
    let mut homeless = Vec::new();
    for owner in &mut config.shards {
        match room.get_mut(owner) {
            Some(room) if *room > 0 => *room -= 1,
            _ => homeless.push(owner),
        }
    }
    let mut places = room.into_iter().flat_map(|(group, room)| iter::repeat_n(group, room));
    for owner in homeless {
        *owner = places.next().unwrap_or(NO_GROUP);
    }
}

/// How many shards each group should own. The larger shares go to the groups that own most now,
/// because then more shards can stay (G5). The ID breaks ties (G2).
fn shares(config: &Config) -> BTreeMap<GroupId, usize> {
    let owned = |group| config.shards.iter().filter(|&&owner| owner == group).count();
    let mut groups: Vec<GroupId> = config.groups.keys().copied().collect();
    groups.sort_by_key(|&group| (Reverse(owned(group)), group));
    let count = groups.len();
    let share = |rank| SHARD_COUNT / count + usize::from(rank < SHARD_COUNT % count);
    groups.into_iter().enumerate().map(|(rank, group)| (group, share(rank))).collect()
}
