//! Checks that a server has one vote in each term.

use super::observations::{Observations, ServerIncarnation, Vote};
use super::{Breach, Check, Moment, Violation, before_crash, seconds};

impl Observations {
    /// Checks E5 and E8 when `who` votes for `candidate` in `term`. A candidate votes for itself.
    pub(super) fn check_one_vote(
        &mut self,
        term: u64,
        who: ServerIncarnation,
        candidate: usize,
    ) -> Check {
        let ServerIncarnation { server, incarnation } = who;
        let vote = Vote { candidate, incarnation, at: self.at };
        let first = *self.elections.of(term).votes.entry(server).or_insert(vote);
        if first.candidate == candidate {
            return Ok(());
        }
        let has_crashed = first.incarnation != incarnation;
        let receiver = |candidate: usize| {
            if candidate == server {
                "itself, as a candidate".to_owned()
            } else {
                format!("server {candidate}")
            }
        };
        // A server that remembers a term stands for election in a later one.
        let has_forgotten_term = has_crashed && candidate == server;
        let saves = self.servers[server].saved.count;
        // A second leader needs a vote from the winner's majority, and this server is not in it.
        let knows_of_defeat = term <= self.servers[server].log_end.last_leader
            && self.elections.has_won_without(term, server, first.candidate);
        let (breach, why) = if knows_of_defeat && !has_forgotten_term {
            (Breach::SPARE_VOTE, "")
        } else if has_forgotten_term && 0 < saves {
            let why = "; so it has also forgotten the term, although it does save";
            (Breach::STATE_FORGOTTEN, why)
        } else if has_crashed {
            (Breach::VOTE_FORGOTTEN, "")
        } else {
            (Breach::TWO_VOTES, "")
        };
        let violation = Violation::new(
            breach,
            format!(
                "one vote of server {server} in term {term}: it gave it to {} at {}{}",
                receiver(first.candidate),
                seconds(first.at),
                before_crash(has_crashed)
            ),
            format!("it gave it to {} too{why}", receiver(candidate)),
        )
        .recalling([Moment::Server(server, first.at)]);
        self.unless_letter(violation)
    }
}
