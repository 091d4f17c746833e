//! Which shards move after a join or a leave (part 4A). Rules G2, G4, G5.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::iter;

use labapi::{Config, GroupId, NO_GROUP, SHARD_COUNT};

/// Spreads the shards evenly over the groups of `config` (G4), and moves as few as possible (G5).
pub(crate) fn balance(config: &mut Config) {
    if config.groups.is_empty() {
        config.shards = [NO_GROUP; SHARD_COUNT];
        return;
    }
    let mut room = shares(config);
    let mut moving = Vec::new();
    for (shard, owner) in config.shards.iter().enumerate() {
        match room.get_mut(owner) {
            Some(left) if *left > 0 => *left -= 1,
            _ => moving.push(shard),
        }
    }
    let receivers = room.into_iter().flat_map(|(id, left)| iter::repeat_n(id, left));
    for (shard, id) in moving.into_iter().zip(receivers) {
        config.shards[shard] = id;
    }
}

/// The larger shares go to the groups that own most, because these then give up less (G5).
fn shares(config: &Config) -> BTreeMap<GroupId, usize> {
    let mut ids: Vec<GroupId> = config.groups.keys().copied().collect();
    ids.sort_by_key(|&id| (Reverse(owned_by(config, id)), id));
    let share = SHARD_COUNT / ids.len();
    let larger = SHARD_COUNT % ids.len();
    ids.into_iter().enumerate().map(|(rank, id)| (id, share + usize::from(rank < larger))).collect()
}

fn owned_by(config: &Config, id: GroupId) -> usize {
    config.shards.iter().filter(|&&owner| owner == id).count()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn balanced(shards: [GroupId; SHARD_COUNT], group_count: u64) -> [GroupId; SHARD_COUNT] {
        let groups = (1..=group_count).map(|id| (id, Vec::new())).collect();
        let mut config = Config { number: 1, shards, groups };
        balance(&mut config);
        config.shards
    }

    #[test]
    fn without_groups_no_shard_has_an_owner() {
        assert_eq!(balanced([1; SHARD_COUNT], 0), [NO_GROUP; SHARD_COUNT]);
    }

    #[test]
    fn of_three_groups_the_largest_keeps_four() {
        assert_eq!(balanced([3; SHARD_COUNT], 3), [3, 3, 3, 3, 1, 1, 1, 2, 2, 2]);
    }

    #[test]
    fn of_thirteen_groups_three_own_nothing() {
        assert_eq!(balanced([13; SHARD_COUNT], 13), [13, 1, 2, 3, 4, 5, 6, 7, 8, 9]);
    }
}
