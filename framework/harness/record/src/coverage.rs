//! The coverage points that a randomized test has reached.
//!
//! At each moment, at most one [`CoverageFact`] of each [`Aspect`] holds for a server. A coverage point
//! is a [`CoveragePoint`] of two or three of them, so nobody lists coverage points by hand.

use std::collections::BTreeMap;
use std::fmt;

use serde::{Deserialize, Serialize};

macro_rules! facts {
    ($($(#[$doc:meta])+ $aspect:ident { $($name:ident $(= $bit:literal)? $text:literal,)+ })+) => {
        /// A question about a server. Its answers exclude each other.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Aspect { $($(#[$doc])+ $aspect,)+ }

        /// Part of a coverage point: a fact about a server that any correct design shows.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum CoverageFact { $($(#[doc = $text] $name $(= $bit)?,)+)+ }

        impl CoverageFact {
            /// All facts, grouped by aspect.
            pub const ALL: &[Self] = &[$($(Self::$name,)+)+];

            /// The aspect that this fact belongs to.
            pub fn aspect(self) -> Aspect {
                match self { $($(Self::$name)|+ => Aspect::$aspect,)+ }
            }

            /// The description of the fact, such as "a heartbeat arrives".
            pub fn words(self) -> &'static str {
                match self { $($(Self::$name => $text,)+)+ }
            }
        }
    };
}

// A record stores each fact as a bit, and may come from the battery of an earlier release.
// So the bit of a fact must never change.
facts! {
    /// The event of this moment.
    Event {
        Heartbeat "a heartbeat arrives",
        Entries "entries arrive",
        Snapshot "a snapshot arrives",
        VoteRequest "a vote request arrives",
        OldRequest "a request of an earlier term arrives",
        Reply "a peer's reply arrives",
        OldReply "a reply for an earlier term arrives",
        ClientRequest "a client's request arrives",
        RepeatedRequest "a request from outside the group arrives again",
        GroupRequest "another group's request arrives",
        GroupReply "another group's reply arrives",
        Crash "the server crashes",
        PreVoteReply = 60 "a reply to its pre-vote arrives",
        ReadCall "it is asked to confirm a read",
        TransferCall "it is asked to hand over",
        ChangeCall "it gets a new target configuration",
    }
    /// The role in which the server last acted.
    Role {
        Follows = 12 "it follows",
        Campaigns "it is a candidate",
        LeadsWithoutCommit "it leads, and has announced no commit of its term",
        Leads "it leads, and has announced a commit of its term",
        LeadsInVain "it leads, but a later term has a leader",
    }
    /// The most recent change to the server in the past two seconds.
    Change {
        Unchanged "it has not changed for two seconds",
        Restarted "it has just restarted",
        Deposed "it has just lost its leadership",
        LeadsAgain "it has just won its leadership back",
        Installed "it has just accepted a snapshot",
    }
    /// The server's log, compared with the highest commit index that a leader has announced.
    Log {
        Committed "its log ends at the commit index",
        Uncommitted "its log has uncommitted entries",
        UncommittedOfOldTerm "its log has uncommitted entries of a replaced leader",
        Behind "its log lacks committed entries",
    }
    /// The server's saved snapshot.
    SavedSnapshot {
        NoSnapshot "it has no snapshot",
        RecentSnapshot "it has a snapshot",
        SnapshotBeforeConfig "its snapshot is older than the latest configuration",
    }
    /// The links between the servers of its group.
    Links {
        Connected "all links of its group work",
        OthersCut "a link between two of its peers is cut",
        PeerDown "a peer is down",
        OneWay "one of its links works in only one direction",
        PartlyCut "it is cut off from some of its peers",
        Isolated "it is cut off from all peers",
    }
    /// The client operations that are in progress.
    Clients {
        NoClient "no client waits",
        Readers "only reads wait",
        Writers "only writes wait",
        ReadersAndWriters "reads and writes wait",
    }
    /// The group's oldest shard move for which the two groups have not exchanged a reply yet.
    Move {
        NoMove "its group awaits no move",
        Gives "its group must give a shard away",
        Receives "its group must get a new shard",
        GetsBack "its group must get a shard back",
    }
    /// The configurations after that move.
    Configs {
        LatestConfig "that move belongs to the latest configuration",
        FurtherConfig "a further configuration follows that move",
    }
    /// The server's pre-vote, which lasts until it sends another request or accepts one from a
    /// leader.
    PreVote {
        PreVoting "it has begun a pre-vote",
    }
    /// The server's pending calls of `confirm_read`.
    Read {
        ReadWaits "a read waits for its confirmation",
    }
    /// A leadership transfer of the past second, until the old leader follows another.
    Transfer {
        HandsOver "it is handing over its leadership",
        TakesOver "it is the target of a leadership transfer",
    }
    /// The target configuration that the server has accepted, until it applies that configuration
    /// or follows another leader.
    Target {
        AddsVoter "it has begun to add a voter",
        RemovesPeer "it has begun to remove a peer",
        RemovesItself "it has begun to remove itself",
    }
    /// The server's status in the latest applied configuration, if the voters can change.
    Membership {
        Voter "it is one of several voters",
        OnlyVoter "it is the only voter",
        JointVoter "it votes in a joint configuration",
        NonVoter "it is a non-voter",
        OutdatedVoters "it has not applied the latest change of the voters",
    }
}

const _: () = assert!(CoverageFact::ALL.len() <= u64::BITS as usize, "each needs a bit");

/// A coverage point: facts that hold together.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
#[serde(transparent)]
pub struct CoveragePoint(u64);

impl CoveragePoint {
    /// Its facts, in the order of their aspects.
    pub fn facts(self) -> impl Iterator<Item = CoverageFact> {
        CoverageFact::ALL.iter().copied().filter(move |it| self.0 >> *it as u32 & 1 == 1)
    }

    /// The number of its facts.
    pub fn size(self) -> u32 {
        self.0.count_ones()
    }

    /// Returns this combination with `fact` added.
    #[inline]
    pub fn with(self, fact: CoverageFact) -> Self {
        Self(self.0 | 1 << fact as u32)
    }
}

impl FromIterator<CoverageFact> for CoveragePoint {
    fn from_iter<I: IntoIterator<Item = CoverageFact>>(facts: I) -> Self {
        facts.into_iter().fold(Self::default(), Self::with)
    }
}

impl fmt::Display for CoveragePoint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.facts().map(CoverageFact::words).collect::<Vec<_>>().join("; "))
    }
}

/// The coverage points of some trials.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Coverage {
    /// The number of trials.
    pub trial_count: u64,
    /// Each coverage point, with the number of trials that have reached it.
    pub reached: BTreeMap<CoveragePoint, u64>,
}

impl Coverage {
    /// Adds the trials of `further`. Returns the number of coverage points that they are the first
    /// to reach.
    pub fn add(&mut self, further: &Self) -> usize {
        let known_count = self.reached.len();
        self.trial_count = self.trial_count.saturating_add(further.trial_count);
        for (situation, count) in &further.reached {
            let sum = self.reached.entry(*situation).or_default();
            *sum = sum.saturating_add(*count);
        }
        self.reached.len() - known_count
    }

    /// The pairs that no trial has reached, although trials have reached each of their facts.
    pub fn missed_pairs(&self) -> Vec<CoveragePoint> {
        let all = CoveragePoint(self.reached.keys().fold(0, |all, situation| all | situation.0));
        let pairs = all.facts().flat_map(|first| {
            let later = all.facts().filter(move |it| first.aspect() < it.aspect());
            later.map(move |second| CoveragePoint::from_iter([first, second]))
        });
        pairs.filter(|pair| !self.reached.contains_key(pair)).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_released_bits_keep_their_meaning() {
        let released = [CoverageFact::Crash, CoverageFact::Follows, CoverageFact::FurtherConfig];
        assert_eq!(released.map(|it| it as u32), [11, 12, 44]);
        assert!(CoverageFact::ALL.iter().all(|it| (*it as u32) < u64::BITS));
    }
}
