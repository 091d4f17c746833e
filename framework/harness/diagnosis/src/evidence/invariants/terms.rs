//! Checks that the term never falls, and that a vote lasts for its term, also across a restart.

use std::time::Duration;

use lab_messages::{GroupIndex, Party, Rpc};
use lab_trace::{ActionKind, Call};

use super::step::{Broken, Damage, Origin, Step};
use crate::evidence::failed_run::FailedRun;
use crate::evidence::paper_state::PaperState;
use crate::evidence::restarts::Restored;
use crate::rule_id::RuleId::P1;

/// The path of a wrong field, the sentence about it, and its damage.
type BrokenInvariant = (String, String, Damage);

impl FailedRun<'_> {
    pub(super) fn check_terms(&self, group: GroupIndex, steps: &[Step<'_>]) -> Vec<Broken> {
        let mut all = Vec::new();
        for step in steps {
            let old_term = step.before.term().map_or(0, |term| term.value);
            let has_other_vote = old_term == step.term && step.before.vote() != step.after.vote();
            if (step.term < old_term || has_other_vote)
                && let Some((path, text, damage)) =
                    self.contradiction(step.server, step.section.began, &step.after)
            {
                all.push(step.broken(&path, text, damage));
            }
        }
        for server in self.servers(group) {
            for restart in self.actions(server).filter(|it| it.kind == ActionKind::Restarts) {
                let states = self.restored(server, restart.at);
                all.extend(
                    states.iter().filter_map(|it| self.check_restart(server, restart.at, it)),
                );
            }
        }
        all
    }

    fn check_restart(
        &self,
        server: Party,
        at: Duration,
        restored: &Restored<'_>,
    ) -> Option<Broken> {
        let (_, make) = restored.after?;
        let state = PaperState::new(make.after()?);
        let (path, text, damage) = self.contradiction(server, at, &state)?;
        let last_save = self.last_save(server, at).map(|save| save.at);
        let last_write = restored.before.iter().rev().find_map(|(place, section)| {
            let has_written = |pair: &&[lab_trace::Version]| {
                pair[0].fields.changes_to(&pair[1].fields).iter().any(|it| it.overlaps(&path))
            };
            Some((*place, section.versions.windows(2).rfind(has_written)?[1].at))
        });
        let origin = match last_write {
            Some((place, written)) if last_save < Some(written) => Origin::Unsaved(place),
            _ => Origin::Restart,
        };
        Some(Broken {
            server,
            at,
            term: state.term()?.value,
            origin,
            path,
            write: None,
            words: text,
            damage,
            rule: matches!(origin, Origin::Unsaved(_)).then_some(P1),
            until: Duration::MAX,
            cause: None,
        })
    }

    /// Compares a state with the messages that `server` had sent before this time.
    fn contradiction(
        &self,
        server: Party,
        at: Duration,
        state: &PaperState<'_>,
    ) -> Option<BrokenInvariant> {
        let name = self.name(server);
        let term = state.term()?;
        let shown = self.term_before(server, at);
        if term.value < shown {
            let text = format!("{} is {}, but {name} has sent term {shown}", term.path, term.value);
            return Some((term.path, text, Damage::Terms(term.value..=shown)));
        }
        let vote = state.vote()?;
        let term = term.value;
        let given =
            |until| self.calls().filter_map(move |it| candidate_of(server, term, it, until));
        let candidate = given(at).next()?;
        if vote.value == Some(candidate as u64) {
            return None;
        }
        // Forgetting a vote is harmless unless the server votes for another candidate in that term.
        // A server that has won may never do so.
        given(Duration::MAX).find(|other| *other != candidate)?;
        let text = format!(
            "{} has lost the vote that {name} gave to server {candidate} in term {term}",
            vote.path
        );
        Some((vote.path, text, Damage::Terms(term..=term)))
    }
}

/// The server for which `voter` had voted in `term` by this time, if `call` shows that.
fn candidate_of(voter: Party, term: u64, call: &Call, at: Duration) -> Option<usize> {
    let is_own = call.from == voter && call.sent < at;
    let is_granted = call.to == voter && call.is_accepted() && call.answered() < Some(at);
    if call.rpc != (Rpc::Vote { term }) || !(is_own || is_granted) {
        return None;
    }
    call.scripted_peer.or(call.from.number_in(voter.group()?))
}
