//! Tells harm from minor violations, and describes what a minor violation could lead to.

use lab_report::MinorKind;

use crate::{Breach, Severity, Violation};

impl Violation {
    /// The kind of minor failure that this violation is. `None` for harm, and if the test could not
    /// judge.
    #[doc(hidden)]
    pub fn minor_kind(&self) -> Option<MinorKind> {
        if self.is_while_idle() { Some(MinorKind::Limit) } else { self.breach.minor_kind() }
    }

    /// Describes what the violation could lead to in another run, or with other peers.
    #[doc(hidden)]
    pub fn risk(&self) -> &'static str {
        if self.is_while_idle() {
            "a server could stay behind until the next command"
        } else {
            self.breach.risk()
        }
    }
}

impl Breach {
    fn minor_kind(self) -> Option<MinorKind> {
        match self.severity {
            _ if self.is_unreadable() => None,
            _ if self.is_cost || self.is_own_limit => Some(MinorKind::Limit),
            Severity::Latent => Some(MinorKind::Latent),
            Severity::Deviation => Some(MinorKind::Deviation),
            Severity::Harm | Severity::Limit => None,
        }
    }

    /// Whether the violation could hurt a client, by a wrong answer or by one that does not come in
    /// time.
    #[doc(hidden)]
    pub fn is_harm(self) -> bool {
        self.minor_kind().is_none() && !self.is_unreadable() && self != Self::NOT_REACHED
    }

    /// Whether the test could not read the messages that it needs.
    #[doc(hidden)]
    pub fn is_unreadable(self) -> bool {
        [Self::UNREADABLE_MESSAGE, Self::UNREADABLE_VALUE].contains(&self)
    }

    fn risk(self) -> &'static str {
        let Some(rule) = self.rules.first() else {
            return "the test could not finish its checks, so it could miss a bug";
        };
        if self == Self::STALE_SNAPSHOT {
            return "a service that goes back to this snapshot could return stale values";
        }
        match (self.minor_kind(), self.severity, *rule) {
            (_, Severity::Limit, "E1" | "E4" | "E11") => {
                "elections could take longer, or depose a working leader"
            }
            (Some(MinorKind::Limit), ..) => {
                "a real cluster could waste time, messages, memory or disk space"
            }
            (_, Severity::Limit, _) => "with such peers, the cluster could stop making progress",
            (_, Severity::Deviation, _) => {
                "peers or services that rely on the rule could be misled"
            }
            (_, _, "P1" | "P2" | "N2") => {
                "after a crash, the server could forget a term, a vote or entries that others rely on"
            }
            (_, _, "E5" | "E7") => "one term could get two leaders",
            (_, _, "E6") => "a leader could lack committed entries, or no server could be elected",
            _ => "a committed entry could be lost, or two servers could apply different commands",
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_wrong_election_timer_risks_elections_and_not_resources() {
        assert!(Breach::ELECTION_TIMER_RESTARTED.risk().starts_with("elections"));
        assert!(Breach::LEADER_NOT_FOLLOWED.risk().starts_with("elections"));
        assert!(Breach::THREADS_LEFT.risk().contains("waste"));
    }
}
