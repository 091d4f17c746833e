//! Rules G1, G2, G3, G4 and G5: the shard controller. The checks here judge one configuration, and
//! `g_history` finds the change that made it.

use std::fmt;

use labapi::{Config, GroupId, Groups, NO_GROUP, SHARD_COUNT};

use crate::breach::{Rule, breaches, r};
use crate::{Breach, Check, Violation};

#[rustfmt::skip]
pub(crate) const RULES: &[Rule] = &[
    r("G1", "each join, leave and move makes exactly one configuration",
        "filter repeated requests when you apply them, start every retry again, and answer only \
         for your own request"),
    r("G2", "all servers compute the same configuration",
        "the order of a `HashMap` differs between servers: sort the groups, and break ties by \
         their IDs"),
    r("G3", "a query returns the latest or the named configuration, which never changes",
        "put queries into the log too, and copy a configuration before you change it"),
    r("G4", "join and leave spread the shards evenly over all groups",
        "count groups without shards too, and expect no groups, or more groups than shards"),
    r("G5", "join and leave move as few shards as possible, and a move moves one",
        "let each group keep its shards up to its quota, and give the larger quotas to the groups \
         that own most"),
];

breaches! {
    EXTRA_CONFIG: Harm, proves ["G1", "K3", "K7"], follows Actor,
        "the number of a configuration is higher than the number of changes";
    CHANGE_MISSING: Harm, suggests ["G3", "G1", "K1", "K2", "K9"], follows Actor,
        "a query misses a change that had finished before it";
    OTHER_CONFIG: Harm, proves ["G3"], follows Actor,
        "a query returns a later configuration than the named one",
        hint "return the latest configuration only if the query names none, or one that does not \
              exist yet";
    CONFIG_DIFFERS: Harm, suggests ["G2", "G3", "G1"], follows Actor,
        "two queries return different configurations with the same number";
    CONFIG_UNEXPLAINED: Harm, suggests ["G1", "G3", "G5", "G2"], follows Change,
        "no change explains a configuration";
    WRONG_OWNER: Harm, proves ["G4"], follows Change,
        "a shard has an owner that is no group of its configuration",
        hint "give all shards of a group that leaves to the others";
    OWNER_WITHOUT_GROUPS: Deviation + cost, proves ["G4"], follows Change,
        "a shard has an owner, although the last group has left",
        hint "if no group is left, give every shard the owner 0";
    UNBALANCED: Deviation + cost, proves ["G4"], follows Change,
        "the shards are not spread evenly";
    TOO_MANY_MOVES: Deviation + cost, proves ["G5"], follows Change,
        "a change moves more shards than necessary";
    MOVE_BALANCES: Deviation + cost, proves ["G5"], follows Change,
        "a move changes other owners too, or is undone at once", lab_only(SingleMove),
        hint "a move changes one owner, and does not balance";
    MOVE_LOST: Harm, proves ["G5"], follows Nothing,
        "a shard does not stay with the group to which it was moved",
        hint "a move changes one owner, and does not balance";
    CONTROLLER_HANGS: Limit, fits ["G1", "K2", "K7", "C4"], follows Actor,
        "a request to the controller does not end";

    // In MIT's present edition, controllers are clients, and keep the configurations in a store.
    CHANGE_ABANDONED: Harm, proves ["G1"], follows Nothing,
        "a controller returns without its change, although it has no rival";
    OLD_CONFIG_PUBLISHED: Harm, proves ["G3"], follows Nothing,
        "a query returns an older configuration than an earlier query";
    TWO_WINNERS: Harm, proves ["G1"], follows Nothing,
        "two different configurations are published with one number";
    CONFIG_NOT_PROPOSED: Harm, suggests ["G3", "G1"], follows Actor,
        "a query returns none of the configurations that the controllers were given";
}

/// A request that makes a configuration.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Change {
    /// Adds these groups.
    Join(Groups),
    /// Removes these groups.
    Leave(Vec<GroupId>),
    /// Gives a shard to a group.
    Move {
        /// The shard.
        shard: usize,
        /// Its new owner.
        group: GroupId,
    },
}

impl Change {
    /// Whether this change can turn `before` into `after`. The balance is judged afterwards.
    pub(crate) fn explains(&self, before: &Config, after: &Config) -> bool {
        let mut groups = before.groups.clone();
        match self {
            Self::Join(new) => groups.extend(new.clone()),
            Self::Leave(gone) => groups.retain(|group, _| !gone.contains(group)),
            Self::Move { shard, group } => {
                // A controller that balances after each change may give the shard back.
                if after.shards[*shard] != *group && unevenness(after).is_some() {
                    return false;
                }
            }
        }
        groups == after.groups
    }

    /// Checks G4 and G5: this change has turned `before` into `after`.
    pub(crate) fn check_balance(&self, before: &Config, after: &Config) -> Check {
        let found = match self {
            Self::Move { shard, group } => flaw_of_move(*shard, *group, before, after),
            Self::Join(_) | Self::Leave(_) => flaw(before, after),
        };
        let Some((breach, expected, seen)) = found else { return Ok(()) };
        let seen = format!("{seen}\n{}\n{}", describe_config(before), describe_config(after));
        Err(Violation::new(breach, format!("{expected} after {self}"), seen))
    }
}

impl fmt::Display for Change {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Join(groups) => write!(f, "join {:?}", groups.keys().collect::<Vec<_>>()),
            Self::Leave(groups) => write!(f, "leave {groups:?}"),
            Self::Move { shard, group } => write!(f, "move shard {shard} to {group}"),
        }
    }
}

/// A kind of violation, with the expected fact and the observed one.
type Flaw = (Breach, String, String);

fn flaw_of_move(moved: usize, group: GroupId, before: &Config, after: &Config) -> Option<Flaw> {
    let mut owners = before.shards;
    owners[moved] = group;
    let shard = (0..SHARD_COUNT).find(|shard| after.shards[*shard] != owners[*shard])?;
    let expected = format!("the owner {} for shard {shard}", owners[shard]);
    let seen = format!("it has the owner {}", after.shards[shard]);
    wrong_owner(after).or(Some((Breach::MOVE_BALANCES, expected, seen)))
}

fn unevenness(config: &Config) -> Option<Flaw> {
    let counts = || config.groups.keys().map(|group| (owned_count(config, *group), *group));
    let (least, poorest) = counts().min()?;
    let (most, richest) = counts().max()?;
    let expected = "numbers of shards that differ by at most one".to_owned();
    let seen = format!("group {richest} has {most}, and group {poorest} has {least}");
    (least + 1 < most).then_some((Breach::UNBALANCED, expected, seen))
}

fn wrong_owner(config: &Config) -> Option<Flaw> {
    let is_owner = |owner: &GroupId| {
        config.groups.contains_key(owner) || config.groups.is_empty() && *owner == NO_GROUP
    };
    let shard = config.shards.iter().position(|owner| !is_owner(owner))?;
    let seen = format!("shard {shard} has the owner {}", config.shards[shard]);
    // Without groups, a wrong owner is only a deviation: a clerk finds no server for the shard
    // anyway.
    Some(if config.groups.is_empty() {
        (Breach::OWNER_WITHOUT_GROUPS, "the owner 0 for each shard".to_owned(), seen)
    } else {
        (Breach::WRONG_OWNER, "one of the groups for each shard".to_owned(), seen)
    })
}

/// The flaw in the result of a join or a leave.
fn flaw(before: &Config, after: &Config) -> Option<Flaw> {
    if let Some(flaw) = wrong_owner(after).or_else(|| unevenness(after)) {
        return Some(flaw);
    }
    if after.groups.is_empty() {
        return None;
    }
    let moved = before.shards.iter().zip(after.shards).filter(|(old, new)| *old != new).count();
    let fewest = fewest_moves(before, &after.groups);
    (fewest < moved).then(|| {
        let expected = format!("new owners for only {fewest} of the shards");
        (Breach::TOO_MANY_MOVES, expected, format!("{moved} have one"))
    })
}

fn owned_count(config: &Config, group: GroupId) -> usize {
    config.shards.iter().filter(|owner| **owner == group).count()
}

/// The smallest number of shards that must move for an even spread over `groups`.
fn fewest_moves(before: &Config, groups: &Groups) -> usize {
    let share = SHARD_COUNT / groups.len();
    let rest = SHARD_COUNT % groups.len();
    let owned = || groups.keys().map(|group| owned_count(before, *group));
    let within_share: usize = owned().map(|count| count.min(share)).sum();
    let beyond_share = owned().filter(|count| share < *count).count().min(rest);
    SHARD_COUNT - within_share - beyond_share
}

/// Describes a configuration for a failure message, without the names of its servers.
pub(crate) fn describe_config(config: &Config) -> String {
    let Config { number, shards, .. } = config;
    let groups: Vec<_> = config.groups.keys().collect();
    format!("configuration {number}: owners {shards:?}, groups {groups:?}")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn config(shards: [GroupId; SHARD_COUNT], groups: &[GroupId]) -> Config {
        Config { number: 1, shards, groups: groups.iter().map(|it| (*it, Vec::new())).collect() }
    }

    #[test]
    fn each_flaw_of_a_balance_has_its_own_breach() {
        let before = config([1, 1, 1, 1, 1, 1, 1, 2, 2, 2], &[1, 2]);
        let breach = |shards, groups| flaw(&before, &config(shards, groups)).map(|it| it.0);
        assert_eq!(breach([1, 1, 1, 1, 3, 3, 3, 2, 2, 2], &[1, 2, 3]), None);
        assert_eq!(breach([3, 3, 3, 1, 1, 1, 1, 2, 2, 2], &[1, 2, 3]), None, "just as good");
        assert_eq!(breach([NO_GROUP; SHARD_COUNT], &[]), None);
        assert_eq!(breach(before.shards, &[]), Some(Breach::OWNER_WITHOUT_GROUPS));
        assert_eq!(breach([NO_GROUP; SHARD_COUNT], &[1]), Some(Breach::WRONG_OWNER));
        assert_eq!(breach([1, 1, 1, 1, 3, 3, 2, 2, 2, 2], &[1, 2, 3]), Some(Breach::UNBALANCED));
        let one_more = [1, 1, 1, 3, 3, 3, 3, 2, 2, 2];
        assert_eq!(breach(one_more, &[1, 2, 3]), Some(Breach::TOO_MANY_MOVES));
    }

    #[test]
    fn a_move_may_change_only_its_own_shard() {
        let before = config([1, 1, 1, 1, 1, 2, 2, 2, 2, 2], &[1, 2]);
        let change = Change::Move { shard: 0, group: 2 };
        let breach = |shards| {
            let after = config(shards, &[1, 2]);
            assert!(change.explains(&before, &after));
            change.check_balance(&before, &after).err().map(|violation| violation.breach)
        };
        assert_eq!(breach([2, 1, 1, 1, 1, 2, 2, 2, 2, 2]), None);
        assert_eq!(breach([2, 1, 1, 1, 1, 2, 2, 2, 2, 1]), Some(Breach::MOVE_BALANCES));
        assert_eq!(breach([2, 1, 1, 1, 1, 2, 2, 2, 2, 0]), Some(Breach::WRONG_OWNER));
        assert_eq!(breach(before.shards), Some(Breach::MOVE_BALANCES));
        let uneven = config([1, 1, 1, 1, 1, 1, 2, 2, 2, 2], &[1, 2]);
        assert!(!change.explains(&before, &uneven), "no balancing has given its shard back");
    }

    #[test]
    fn the_fewest_moves_are_those_of_a_search_through_all_even_spreads() {
        let spread = |code: u64| std::array::from_fn(|at| code / 3_u64.pow(at as u32) % 3 + 1);
        let all = (0..3_u64.pow(SHARD_COUNT as u32)).map(|code| config(spread(code), &[1, 2, 3]));
        let is_even = |it: &Config| (1..=3).all(|group| (3..=4).contains(&owned_count(it, group)));
        let even: Vec<Config> = all.filter(is_even).collect();
        for shards in
            [[0; 10], [2; 10], [4, 4, 1, 1, 1, 1, 2, 2, 2, 2], [1, 2, 2, 3, 3, 3, 3, 3, 3, 3]]
        {
            let moved = |it: &Config| shards.iter().zip(it.shards).filter(|(a, b)| *a != b).count();
            let fewest = fewest_moves(&config(shards, &[]), &even[0].groups);
            assert_eq!(even.iter().map(moved).min(), Some(fewest), "from {shards:?}");
        }
    }
}
