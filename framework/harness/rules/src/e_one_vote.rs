//! Checks that a server votes at most once in each term.

use crate::observations::{Observations, ServerIncarnation, Vote};
use crate::{Breach, Check, Moment, Severity, Violation, before_crash, seconds};

impl Observations {
    /// Checks E5 and E8 when `who` votes for `candidate` in `term`. A candidate votes for itself.
    pub(crate) fn check_one_vote(
        &mut self,
        term: u64,
        who: ServerIncarnation,
        candidate: usize,
    ) -> Check {
        let ServerIncarnation { server, incarnation } = who;
        let known = &self.servers[server];
        let saves = known.saved.count;
        let has_heard_leader = term <= known.log_end.last_leader;
        let is_term_of_others = term <= known.terms.met;
        let vote = Vote { candidate, incarnation, at: self.at, is_term_of_others };
        let first = *self.elections.election_mut(term).votes.entry(server).or_insert(vote);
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
        // A server that had remembered this term would have started its election in a later one.
        let has_forgotten_term = has_crashed && candidate == server;
        // The vote request may be a stray one: a thread that reads the term late asks in the name
        // of a follower, which counts no votes. A save since the first vote does not prove a second
        // vote, because it may belong to the server's next term.
        let may_be_stray = if candidate == server {
            !has_crashed
        } else {
            first.candidate == server && first.is_term_of_others
        };
        // The second vote is harmless if the term was won without this server: a second leader
        // would need a vote from the winner's majority.
        let knows_of_defeat =
            has_heard_leader && self.elections.has_won_without(term, server, first.candidate);
        let (breach, why) = if knows_of_defeat && !has_forgotten_term {
            (Breach::SPARE_VOTE, "")
        } else if may_be_stray && self.elections.leader(term) != Some(server) {
            // If the server does count its own vote, the check of E7 finds that.
            self.elections.withdraw_own_vote(
                term,
                server,
                if candidate == server { first } else { vote },
            );
            (Breach::STRAY_VOTE_REQUEST, "")
        } else if has_forgotten_term && saves > 0 {
            let why = "; so it seems to have forgotten the term too, although it does save";
            (Breach::STATE_FORGOTTEN, why)
        } else if has_crashed {
            (Breach::VOTE_FORGOTTEN, "")
        } else {
            (Breach::TWO_VOTES, "")
        };
        // A stray request does not show that its sender voted for itself, so the message does not
        // claim that.
        if breach.severity == Severity::Deviation && may_be_stray {
            let other = if candidate == server { first.candidate } else { candidate };
            let expected = format!(
                "server {server} either to ask for votes in term {term}, or to vote for server {other}"
            );
            let seen = format!("it did one at {}, and then the other", seconds(first.at));
            let violation = Violation::new(breach, expected, seen);
            return self.unless_deviation(violation.recalling([Moment::Server(server, first.at)]));
        }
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
        self.unless_deviation(violation)
    }
}
