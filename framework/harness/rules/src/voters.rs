//! Quorums for a cluster whose voters can change. In joint consensus, `Voters` has several sets. A
//! cluster has few servers, so this file tries all subsets.

use std::collections::BTreeSet;

use labapi::extensions::Voters;

use crate::quorum::Quorum;

/// Some servers of one cluster.
pub type ServerSet = BTreeSet<usize>;

/// Whether `servers` have a majority of each set.
pub fn is_quorum(servers: &ServerSet, voters: &Voters) -> bool {
    let has_majority =
        |set: &ServerSet| Quorum::new(set.len()).is_reached_by(set.intersection(servers).count());
    voters.sets.iter().all(has_majority)
}

/// The servers of all sets.
pub fn members(voters: &Voters) -> ServerSet {
    voters.sets.iter().flatten().copied().collect()
}

/// A quorum of `one` and a quorum of `other` without a common server, if there are such.
pub(crate) fn disjoint_quorums(one: &Voters, other: &Voters) -> Option<[ServerSet; 2]> {
    let mut quorums = subsets(&members(one)).into_iter().filter(|it| is_quorum(it, one));
    quorums.find_map(|quorum| {
        let rest = &members(other) - &quorum;
        is_quorum(&rest, other).then_some([quorum, rest])
    })
}

/// Whether `set` has all servers that `start` and `target` share, and no server that is in neither.
pub(crate) fn is_between(set: &ServerSet, start: &ServerSet, target: &ServerSet) -> bool {
    set.is_superset(&(start & target)) && set.is_subset(&(start | target))
}

/// Whether some correct design lets `side` commit alone, if it gets `target` while the voters are
/// `start`.
///
/// Even without a majority, it can if one safe change gives it one. For example, two of four voters
/// are a majority once a third is removed.
pub fn can_commit_alone(side: &ServerSet, start: &ServerSet, target: &ServerSet) -> bool {
    let steps = subsets(&(start | target)).into_iter().filter(|it| is_between(it, start, target));
    let before = Voters::from(start.clone());
    steps
        .map(Voters::from)
        .any(|it| is_quorum(side, &it) && disjoint_quorums(&before, &it).is_none())
}

/// Describes the voters: "{0, 1, 2}", or "{0, 1, 2} + {2, 3}" for a joint configuration.
pub fn in_words(voters: &Voters) -> String {
    if voters.sets.is_empty() {
        return "no set".to_owned();
    }
    voters.sets.iter().map(|set| format!("{set:?}")).collect::<Vec<_>>().join(" + ")
}

/// All subsets of `servers`. Each subset comes before the sets that contain it.
fn subsets(servers: &ServerSet) -> Vec<ServerSet> {
    let mut all = vec![ServerSet::new()];
    for server in servers {
        let larger: Vec<_> = all.iter().map(|it| it | &ServerSet::from([*server])).collect();
        all.extend(larger);
    }
    all
}
