//! `FailedRun` holds a failed run and the trail that is being built. This file chooses the kind of
//! trail to follow, and has the helpers that all kinds share.

use std::collections::BTreeSet;
use std::time::Duration;

use lab_cluster::Findings;
use lab_messages::{GroupIndex, Party, ServerId};
use lab_report::Fact;
use lab_report::evidence::Standing;
use lab_report::places::is_submission_file;
use lab_rules::{Act, Quorum, Severity, Trail, Violation};
use lab_trace::{ActionKind, Call, Search, Selection, ServerAction, Trace};
use labrt_host::watch::ThreadReport;
use labrt_host::{RunError, RunErrorKind, RuntimeWarning};

use super::timeline::Timeline;
use crate::hints::Advice;
use crate::link::Harm;
use crate::rule_id::RuleId;
use crate::run::Run;

/// The trail of a failure, and the clues that were found on it.
#[derive(Clone, Debug, Default)]
pub(crate) struct Explanation {
    /// The events that led to the failure, in their order.
    pub(crate) trail: Vec<Fact>,
    /// The source lines of those events. The one that is closest to the bug comes first.
    pub(crate) focus: Vec<String>,
    /// The line of the first step that has violated an invariant.
    pub(crate) wrong_write: Option<String>,
    /// The rules that this step can have broken. A guess at any other rule would distract from it.
    pub(crate) fitting_rules: Option<Vec<RuleId>>,
    /// The likeliest of those rules, if the kind of step suggests one.
    pub(crate) rule_of_write: Option<RuleId>,
    pub(crate) state_gaps: Vec<String>,
    pub(crate) state_to_record: Option<Selection>,
    /// Whether the trail needs that state to find where a value went wrong.
    pub(crate) is_searching: bool,
    pub(crate) clues: Vec<Clue>,
    /// The rules that the trail shows to be obeyed. Their hints would ask for what the code already
    /// does.
    pub(crate) obeyed: Vec<RuleId>,
    /// Whether the trail ends at a running thread that does the wrong thing. Idle threads then
    /// explain nothing.
    pub(super) has_wrong_step: bool,
    /// The hint if the trail ends at a line that explains the failure without any rule.
    pub(crate) blame: Option<Advice>,
    /// A rule, and a hint for it that fits this trail better than its usual one.
    pub(crate) advice: Option<(RuleId, &'static str)>,
}

/// A fact of this run that points to a rule.
#[derive(Clone, Debug)]
pub(crate) struct Clue {
    pub(crate) rule: RuleId,
    pub(crate) strength: Strength,
    pub(crate) reason: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Strength {
    /// The rule's precondition occurs on the trail.
    Sign,
    /// The trail looks like a violation of this rule. The symptom need not suggest the rule.
    Strong,
}

pub(super) struct FailedRun<'a> {
    pub(super) trace: &'a Trace,
    pub(super) findings: &'a Findings,
    pub(super) failure: &'a RunError,
    pub(super) runtime_warnings: &'a [RuntimeWarning],
    /// The time of the violation.
    pub(super) at: Duration,

    pub(super) timeline: Timeline,
    /// The indexes of the critical sections whose effects the trail already shows.
    pub(super) told_sections: BTreeSet<usize>,
    pub(super) search: Search,
    pub(super) evidence: Explanation,
}

impl Explanation {
    /// Explains `violation`, or else a failure that the runtime has found. `None` if the run was too
    /// long for its trace.
    pub(crate) fn new(run: &Run<'_>, trace: &Trace, violation: Option<&Violation>) -> Option<Self> {
        let Run { findings, failure, runtime_warnings, .. } = *run;
        let at = violation.and_then(Violation::found_at).unwrap_or(failure.at);
        // A trace that filled up later is still used: an early bug often causes the flood of
        // messages that fills it.
        if !trace.is_whole_until(at) {
            return None;
        }
        let harm = Harm::new(run, violation);
        let mut run = FailedRun {
            trace,
            findings,
            failure,
            runtime_warnings,
            at,
            timeline: Timeline::default(),
            told_sections: BTreeSet::new(),
            search: Search::default(),
            evidence: Self::default(),
        };
        run.add_broken_invariant(violation, &harm);
        match violation {
            Some(violation) => run.explain(violation),
            None if failure.kind == RunErrorKind::Panic => run.explain_panic(),
            None if failure.kind == RunErrorKind::StepLimit => run.explain_traffic(),
            None if failure.kind == RunErrorKind::DeadlockCycle => run.focus_on_holder(),
            None => {}
        }
        run.add_steps_between();
        run.record_state_gaps(&harm);
        run.suggest_names(violation);
        let (trail, focus) = run.timeline.finish();
        Some(Self { trail, focus, ..run.evidence })
    }
}

impl<'a> FailedRun<'a> {
    fn explain(&mut self, violation: &Violation) {
        let breach = violation.breach;
        let group = violation.group.as_ref().map_or(GroupIndex(0), |members| members.group);
        let act = violation.act.as_deref().copied();
        let actor = act
            .and_then(Act::server)
            .filter(|number| self.findings.groups.get(group.0).is_some_and(|it| *number < it.len()))
            .map(|number| Party::Server(ServerId { group, number }));
        if self.findings.groups.len() <= group.0 {
            return;
        }
        for step in violation.steps() {
            let server = Party::Server(ServerId { group, number: step.server });
            self.add_sentence(server, step.at, step.text.clone(), step.source.clone());
        }
        match breach.trail {
            // The usual trails for a lack of progress count a majority of all servers, which is
            // wrong if the voters can change.
            Trail::Election | Trail::Entry | Trail::Majority if !self.has_fixed_voters(group) => {
                self.explain_stuck_voters(group)
            }
            Trail::Voters => self.explain_wrong_voters(group, act),
            Trail::Actor => self.follow_actor(group, actor, violation),
            Trail::Election => self.follow_election(group, actor),
            Trail::Candidacy => self.explain_candidacy(group),
            Trail::Reply => self.explain_ignored_reply(),
            Trail::Entry => self.follow_entry(group),
            Trail::Traffic => self.explain_traffic(),
            Trail::Disruption => self.explain_disruption(group, actor),
            Trail::Majority => self.explain_stuck_majority(group),
            Trail::Transfer => self.follow_transfer(),
            Trail::Read => self.explain_read(group, actor, breach),
            Trail::Change => self.follow_change(violation),
            Trail::Lock => self.follow_lock(violation),
            Trail::StuckCall => self.explain_stuck_call(),
            Trail::Nothing => return,
        }
        if breach.is_safety() {
            self.add_early_steps(group);
        }
        self.add_exceeded_timeouts();
        if breach.severity == Severity::Limit
            && violation.proven_rule().is_none()
            && !self.evidence.has_wrong_step
        {
            self.add_runtime_warnings();
            self.add_ended_thread(actor);
            self.add_lost_lock();
        }
    }

    fn follow_actor(&mut self, group: GroupIndex, actor: Option<Party>, violation: &Violation) {
        if let Some(answer) = self.wrong_answer(violation) {
            self.explain_answer(answer, violation);
        } else if let (Some(actor), Some(act)) = (actor, violation.act.as_deref()) {
            self.explain_act(actor, *act, violation);
        } else if let Some(waiting) = self.waiting_operation(violation) {
            self.follow_operation(waiting);
        } else if violation.breach.is_safety() && !self.findings.setup.has_clients {
            self.explain_last_act(group, violation);
        } else if !violation.breach.is_safety() {
            self.explain_stuck_call();
        }
    }

    pub(super) fn clue(&mut self, rules: &[RuleId], strength: Strength, reason: &str) {
        let clue = |rule: &RuleId| Clue { rule: *rule, strength, reason: reason.to_owned() };
        self.evidence.clues.extend(rules.iter().map(clue));
    }

    pub(super) fn advise(&mut self, rule: RuleId, hint: &'static str) {
        self.evidence.advice = Some((rule, hint));
    }

    pub(super) fn blame_line(&mut self, id: &'static str, text: &'static str) {
        // A thread may end on purpose, so a strong clue takes priority over this hint.
        if self.evidence.clues.iter().all(|clue| clue.strength < Strength::Strong) {
            self.evidence.blame = Some(Advice { id: Some(id), text });
        }
    }

    pub(super) fn lane(&self, party: Party) -> Option<usize> {
        let Party::Server(id) = party else { return None };
        Some(self.findings.groups.get(id.group.0)?.offset + id.number)
    }

    pub(super) fn servers(&self, group: GroupIndex) -> Vec<Party> {
        let numbers = 0..self.findings.groups[group.0].len();
        numbers.map(|number| Party::Server(ServerId { group, number })).collect()
    }

    pub(super) fn has_fixed_voters(&self, group: GroupIndex) -> bool {
        !self.findings.voters.contains_key(&group)
    }

    /// The quorum of `group`, which must have fixed voters.
    pub(super) fn quorum(&self, group: GroupIndex) -> Quorum {
        Quorum::new(self.findings.groups[group.0].len())
    }

    /// Whether `server` was up and connected when the run failed.
    pub(super) fn is_connected(&self, server: Party) -> bool {
        let status = self.lane(server).and_then(|lane| self.findings.servers.get(lane));
        status.is_some_and(|status| status.standing == Standing::Connected)
    }

    /// Whether `server` was up, and the test had not called its `kill`, when the run failed.
    pub(super) fn is_serving(&self, server: Party) -> bool {
        let status = self.lane(server).and_then(|lane| self.findings.servers.get(lane));
        status.is_some_and(|status| status.standing != Standing::Crashed && !status.is_killed)
    }

    /// The calls up to the violation.
    pub(super) fn calls(&self) -> impl DoubleEndedIterator<Item = &'a Call> + Clone + use<'a> {
        let at = self.at;
        self.trace.calls.iter().filter(move |call| call.sent <= at)
    }

    /// The actions of `server` up to the violation.
    pub(super) fn actions(
        &self,
        server: Party,
    ) -> impl DoubleEndedIterator<Item = &'a ServerAction> + use<'a> {
        let at = self.at;
        self.trace.actions.iter().filter(move |action| action.by == server && action.at <= at)
    }

    pub(super) fn last_restart(&self, server: Party) -> Option<Duration> {
        Some(self.actions(server).rfind(|action| action.kind == ActionKind::Restarts)?.at)
    }

    /// The highest term in the messages that `server` had sent before this time.
    pub(super) fn term_before(&self, server: Party, at: Duration) -> u64 {
        let term = |action: &ServerAction| match action.kind {
            ActionKind::Sends(call) => self.trace.calls[call].rpc.term(),
            ActionKind::Answers(call) => self.trace.calls[call].raft_reply()?.term,
            _ => None,
        };
        self.actions(server).take_while(|action| action.at < at).filter_map(term).max().unwrap_or(0)
    }

    /// The connected server that led the latest term, and that term. `None` if that server has
    /// since reached a later term, or has restarted.
    pub(super) fn leader(&self, group: GroupIndex) -> Option<(Party, u64)> {
        let is_of_leader = |call: &&Call| {
            call.from.group() == Some(group)
                && call.rpc.last().is_some()
                && self.is_connected(call.from)
        };
        let last = self.calls().filter(is_of_leader).max_by_key(|call| call.rpc.term())?;
        let term = last.rpc.term()?;
        let is_over = term < self.term_before(last.from, self.at)
            || Some(last.sent) < self.last_restart(last.from);
        (!is_over).then_some((last.from, term))
    }

    /// The threads of `party` that waited in the submission's code when the run failed.
    pub(super) fn waiting_threads(&self, party: Party) -> Vec<&'a ThreadReport> {
        let name = self.name(party);
        let waits = |thread: &&ThreadReport| {
            thread.machine.as_ref() == Some(&name)
                && thread.waits.as_ref().is_some_and(|wait| is_submission_file(wait.place.file()))
        };
        self.failure.threads.iter().filter(waits).collect()
    }
}
