//! Tracks the shard moves that cannot have finished yet. The end of a move is invisible from
//! outside, but in any design its two groups must first exchange a request and a reply.

use std::collections::BTreeSet;

use lab_record::coverage::{CoverageFact, CoveragePoint};
use labapi::{Config, GroupId, NO_GROUP};

#[derive(Default)]
pub(crate) struct Moves {
    latest: Config,
    /// Each shard with each of its owners so far.
    owners: BTreeSet<(usize, GroupId)>,
    /// The unfinished moves, oldest first.
    open: Vec<Move>,
}

struct Move {
    config_number: u64,
    giver: GroupId,
    receiver: GroupId,
    is_return: bool,
}

impl Moves {
    pub(crate) fn add(&mut self, config: &Config) {
        let changes = self.latest.shards.into_iter().zip(config.shards).enumerate();
        for (shard, (giver, receiver)) in changes {
            let is_return = !self.owners.insert((shard, receiver));
            if giver != receiver && giver != NO_GROUP && receiver != NO_GROUP {
                self.open.push(Move { config_number: config.number, giver, receiver, is_return });
            }
        }
        self.latest = config.clone();
    }

    pub(crate) fn see_reply(&mut self, one: GroupId, other: GroupId) {
        self.open.retain(|it| ![(one, other), (other, one)].contains(&(it.giver, it.receiver)));
    }

    pub(crate) fn add_facts(&self, group: GroupId, moment: CoveragePoint) -> CoveragePoint {
        let Some(oldest) = self.open.iter().find(|it| [it.giver, it.receiver].contains(&group))
        else {
            return moment.with(CoverageFact::NoMove);
        };
        let side = match (oldest.giver == group, oldest.is_return) {
            (true, _) => CoverageFact::Gives,
            (false, false) => CoverageFact::Receives,
            (false, true) => CoverageFact::GetsBack,
        };
        let is_latest = oldest.config_number == self.latest.number;
        let configs =
            if is_latest { CoverageFact::LatestConfig } else { CoverageFact::FurtherConfig };
        moment.with(side).with(configs)
    }
}
