//! Which shards move after a join or a leave (part 4A). Rules G2, G4, G5.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use labapi::{Config, GroupId, NO_GROUP, SHARD_COUNT};

/// Spreads the shards evenly over the groups of `config` (G4), and moves as few as possible (G5).
///
/// Every server must compute the same result (G2). So nothing here depends on the order of a
/// `HashMap`, and the IDs of the groups break all ties.
pub(crate) fn balance(config: &mut Config) {
    if config.groups.is_empty() {
        config.shards = [NO_GROUP; SHARD_COUNT]; // G4
        return;
    }
    let mut room = quotas(config);

    // G5: each group keeps its shards, up to its quota. A group that has left has no quota.
    let mut homeless = Vec::new();
    for (shard, owner) in config.shards.iter().enumerate() {
        match room.get_mut(owner) {
            Some(free) if *free > 0 => *free -= 1,
            _ => homeless.push(shard),
        }
    }

    // The quotas add up to the number of shards, so the homeless ones fill the room exactly.
    let places = room.into_iter().flat_map(|(group, free)| vec![group; free]);
    for (shard, group) in homeless.into_iter().zip(places) {
        config.shards[shard] = group;
    }
}

/// How many shards each group gets. The quotas differ by at most one; with more groups than shards,
/// some are 0 (G4). The larger quotas go to the groups that own most, because each of them then
/// keeps one more shard (G5).
fn quotas(config: &Config) -> BTreeMap<GroupId, usize> {
    let owned_count = |group: GroupId| config.shards.iter().filter(|it| **it == group).count();
    let mut groups: Vec<GroupId> = config.groups.keys().copied().collect();
    groups.sort_by_key(|&group| (Reverse(owned_count(group)), group)); // G2

    let smaller = SHARD_COUNT / groups.len();
    let larger_count = SHARD_COUNT % groups.len();
    let quota = |rank| if rank < larger_count { smaller + 1 } else { smaller };
    groups.into_iter().enumerate().map(|(rank, group)| (group, quota(rank))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    type Owners = [GroupId; SHARD_COUNT];

    fn balanced(shards: Owners, groups: impl IntoIterator<Item = GroupId>) -> Owners {
        let groups = groups.into_iter().map(|group| (group, Vec::new())).collect();
        let mut config = Config { number: 1, shards, groups };
        balance(&mut config);
        config.shards
    }

    /// Whether the groups 1 to `group_count` own all shards, in even shares.
    fn is_even(shards: &Owners, group_count: u64) -> bool {
        let count = |group| shards.iter().filter(|owner| **owner == group).count();
        let least = SHARD_COUNT / group_count as usize;
        shards.iter().all(|owner| (1..=group_count).contains(owner))
            && (1..=group_count).all(|group| (least..=least + 1).contains(&count(group)))
    }

    fn moved_count(before: &Owners, after: &Owners) -> usize {
        before.iter().zip(after).filter(|(before, after)| before != after).count()
    }

    #[test]
    fn groups_join_and_leave_one_by_one() {
        let mut shards = [NO_GROUP; SHARD_COUNT];
        for group_count in (1..=13).chain((1..13).rev()) {
            shards = balanced(shards, 1..=group_count);
            assert!(is_even(&shards, group_count), "G4: {shards:?} with {group_count} groups");
        }
        assert_eq!(balanced(shards, []), [NO_GROUP; SHARD_COUNT], "G4: no group is left");
    }

    #[test]
    fn a_group_without_shards_takes_over_from_one_that_leaves() {
        let shards = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10];
        assert_eq!(balanced(shards, 2..=12), [11, 2, 3, 4, 5, 6, 7, 8, 9, 10], "G4, G5");
    }

    #[test]
    fn the_lower_id_wins_a_tie() {
        let shards = [2, 2, 2, 2, 2, 1, 1, 1, 1, 1];
        assert_eq!(balanced(shards, 1..=3), [2, 2, 2, 3, 3, 1, 1, 1, 1, 3], "G2");
    }

    /// Compares with a search through all even assignments to three groups.
    #[test]
    fn no_even_assignment_moves_fewer_shards() {
        let assignment = |code: u64| -> Owners {
            std::array::from_fn(|shard| code / 3_u64.pow(shard as u32) % 3 + 1)
        };
        let all = (0..3_u64.pow(SHARD_COUNT as u32)).map(assignment);
        let even: Vec<Owners> = all.filter(|shards| is_even(shards, 3)).collect();
        for before in [
            [NO_GROUP; SHARD_COUNT],
            [3; SHARD_COUNT],
            [1, 1, 1, 2, 2, 2, 3, 3, 3, 3],
            [4, 4, 4, 1, 2, 2, 2, 2, 3, 3],
            [1, 3, 3, 3, 3, 3, 2, 2, 2, 2],
            [5, 4, 3, 2, 1, 5, 4, 3, 2, 1],
        ] {
            let after = balanced(before, 1..=3);
            let fewest = even.iter().map(|other| moved_count(&before, other)).min();
            assert!(is_even(&after, 3), "G4: {before:?} became {after:?}");
            assert_eq!(
                Some(moved_count(&before, &after)),
                fewest,
                "G5: {before:?} became {after:?}"
            );
        }
    }
}
