//! Checks a few invariants of Figure 2 on the real state, against what the messages prove.
//!
//! Some correct designs violate them. So they never fail a run, and a violation is only reported if
//! the run links it to the failure. The earliest such violation begins the trail.
//!
//! | file | invariants |
//! |---|---|
//! | `log` | A match index and a commit need acknowledgements. A follower keeps the entries that it has acknowledged. The commit index and the last applied index never fall. |
//! | `saves` | An entry that a server has acknowledged or committed survives its restart. |
//! | `terms` | The term never falls, and a vote lasts for its term, also across a restart. |

mod log;
mod saves;
mod step;
mod terms;

use std::ops::RangeInclusive;

use lab_messages::GroupIndex;
use lab_rules::{Trail, Violation};
use lab_trace::{ActionKind, line_of};
use labrt_host::RunErrorKind;

use self::step::{Broken, Damage, Origin};
use super::acts::RECENTLY;
use super::failed_run::{FailedRun, Strength};
use super::steps::Line;
use crate::link::Harm;
use crate::rule_id::RuleId::{self, *};

/// The rules that a step can break if it leaves a wrong term or vote.
const TERM_RULES: [RuleId; 9] = [E3, E5, E8, E10, L2, L3, P1, P2, P3];
/// The rules that a step can break if it leaves a wrong log, commit index or match index.
const ENTRY_RULES: [RuleId; 18] =
    [A1, A2, A5, A6, A7, C1, C2, C3, C5, C6, E6, E12, L5, N4, N6, R1, R2, S4];
/// The rules that a step can break if the commit index or the last applied index falls.
const APPLY_RULES: [RuleId; 6] = [A7, C3, N3, N4, N8, N9];

impl FailedRun<'_> {
    /// Begins the trail with the first violation that is linked to the harm, if there is one.
    pub(super) fn add_broken_invariant(&mut self, violation: Option<&Violation>, harm: &Harm) {
        let Some(broken) = self.first_linked(violation, harm) else { return };
        let first = broken.cause.as_deref().unwrap_or(&broken);
        let line = self.add_broken(first);
        if broken.cause.is_some() {
            self.add_broken(&broken);
        }
        self.timeline.focus_on(line.clone());
        self.timeline.settle();
        self.evidence.wrong_write = line;
        let fitting: &[RuleId] = match first.damage {
            Damage::Terms(_) => &TERM_RULES,
            Damage::Entries(_) | Damage::MatchIndex(_) => &ENTRY_RULES,
            Damage::Applied(_) => &APPLY_RULES,
        };
        self.evidence.fitting_rules = Some(fitting.iter().copied().chain(first.rule).collect());
        self.evidence.rule_of_write = first.rule;
        self.clue(first.rule.as_slice(), Strength::Strong, "the first step of the trail fits it");
    }

    fn first_linked(&self, violation: Option<&Violation>, harm: &Harm) -> Option<Broken> {
        let is_panic = self.failure.kind == RunErrorKind::Panic;
        if violation.is_none() && !is_panic {
            return None;
        }
        let mut groups = self.findings.groups.iter().filter(|members| members.has_raft);
        let group = match harm.lane {
            Some(lane) => groups.rfind(|members| members.offset <= lane)?.group,
            None => violation?.group.as_ref().map_or(groups.next()?.group, |it| it.group),
        };
        let steps = self.steps(group);
        let mut all = self.check_log(group, &steps);
        all.extend(self.check_terms(group, &steps));
        all.extend(self.check_saves(group, &steps));
        all.retain(|broken| self.is_linked(broken, group, violation, harm));
        all.into_iter().min_by_key(|broken| broken.cause.as_deref().unwrap_or(broken).at)
    }

    fn is_linked(
        &self,
        broken: &Broken,
        group: GroupIndex,
        violation: Option<&Violation>,
        harm: &Harm,
    ) -> bool {
        // A panic has no rules, and may follow from any wrong state of its own server.
        let has_any = |rules: &[RuleId]| {
            violation.is_none_or(|it| rules.iter().any(|rule| rule.is_among(it.breach.rules)))
        };
        let is_safety = violation.is_none_or(|it| it.breach.is_safety());
        let is_own = self.lane(broken.server) == harm.lane;
        if violation.is_none() && !is_own {
            return false;
        }
        let is_lasting = self.at <= broken.until;
        let lacks_entry = violation.is_some_and(|it| it.breach.trail == Trail::Entry);
        match &broken.damage {
            Damage::Terms(terms) => {
                is_safety
                    && violation.is_some()
                    && has_any(&TERM_RULES)
                    && terms.contains(&harm.term)
            }
            Damage::Entries(indexes) if is_safety => match harm.index {
                Some(index) => indexes.contains(&index),
                None => {
                    has_any(&ENTRY_RULES)
                        && (is_own && is_lasting || self.has_replaced(group, indexes))
                }
            },
            // The leader believes that the follower still has the lost entries.
            Damage::Entries(_) => lacks_entry && is_lasting && broken.term == harm.term,
            Damage::Applied(_) if violation.is_none() => self.at <= broken.at + RECENTLY,
            Damage::Applied(indexes) => {
                let is_harmed = harm.index.is_some_and(|index| indexes.contains(&index));
                is_safety && is_own && (is_harmed || self.has_applied_again(broken, indexes))
            }
            // A leader does not send the entries that it believes a follower to have.
            Damage::MatchIndex(_) => lacks_entry || violation.is_none(),
        }
    }

    /// Whether the server has applied the first of `indexes` again since `broken`, and nothing
    /// after it.
    fn has_applied_again(&self, broken: &Broken, indexes: &RangeInclusive<u64>) -> bool {
        let mut deliveries = self.actions(broken.server).filter_map(|action| match action.kind {
            ActionKind::Delivers(index) if broken.at <= action.at => Some(index),
            _ => None,
        });
        deliveries.next_back() == Some(*indexes.start())
    }

    /// Whether leaders have sent two different entries for one of these indexes.
    fn has_replaced(&self, group: GroupIndex, indexes: &RangeInclusive<u64>) -> bool {
        let range = (group, *indexes.start(), 0)..=(group, *indexes.end(), u64::MAX);
        let sent: Vec<_> =
            self.trace.entries.range(range).map(|((_, index, _), _)| index).collect();
        sent.windows(2).any(|pair| pair[0] == pair[1])
    }

    /// Adds the step of `broken` and its description to the trail. Returns the line of that step.
    fn add_broken(&mut self, broken: &Broken) -> Option<String> {
        let line = match broken.origin {
            Origin::Section(place) => self.add_write_of(broken, place),
            Origin::Unsaved(place) => {
                let line = self.add_write_of(broken, place);
                // The same step may have saved before that write, and the trail then shows that save too.
                let name = self.name(broken.server);
                let text = format!(
                    "{name} saved nothing between its change of {} and its crash",
                    broken.path
                );
                self.add_timeless_sentence(broken.server, text, None);
                self.add_restart(broken.server, broken.at, None);
                line
            }
            Origin::Restart => self.blame_restart(broken.server, broken.at),
        };
        self.add_timeless_sentence(broken.server, broken.words.clone(), None);
        line
    }

    /// Adds the section with the index `place` to the trail. Returns the line that wrote the wrong
    /// field.
    fn add_write_of(&mut self, broken: &Broken, place: usize) -> Option<String> {
        let section = &self.trace.states.as_ref()?.sections[place];
        if !self.has_shown_state() {
            // Only the line of the save is known, which all steps may share.
            let source = self.trace.line_of_thread(self.receiver_of(section.trigger?)?);
            let line = self.line_in(Some(place), Line::passed(source.clone()));
            self.add_trigger_at(broken.server, section.trigger?, Some(line));
            return source;
        }
        let changes = section.changes();
        let change = changes.iter().find(|change| change.overlaps(&broken.path));
        // If the step should have written the field and has not, its last write is the nearest line.
        let last = section.versions.iter().rev().find_map(|version| line_of(version.place?));
        let write = broken.write.and_then(line_of);
        let source = write.or(change.and_then(|change| change.source.clone())).or(last);
        let line = Line { path: Some(broken.path.clone()), ..source.clone().into() };
        let line = self.line_in(Some(place), line);
        self.add_trigger_at(broken.server, section.trigger?, Some(line));
        source
    }
}
