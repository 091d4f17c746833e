//! Finds the step that last wrote the state which a later step shows to be wrong.

use lab_messages::{Party, Rpc};
use lab_rules::Breach;
use lab_trace::{ActionKind, Call, ServerAction, Trace, Trigger};
use labapi::SaveChange;

use crate::rule_id::RuleId::{self, *};

/// A part of the state of a server.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum State {
    TermAndVote,
    Log,
    Snapshot,
    /// The index of the last entry that the server has applied.
    Applied,
}

impl State {
    /// The part of the state that `breach` depends on. `None` if no save or message shows that
    /// part, as for the match index.
    pub(super) fn behind(breach: Breach) -> Option<Self> {
        let is_about_term = E5.is_among(breach.rules) || E10.is_among(breach.rules);
        Some(match RuleId::first_of(breach.rules)? {
            C3 | N4 | N8 if N8.is_among(breach.rules) => Self::Applied,
            N1 | N2 | N3 | N4 | N7 | N9 => Self::Snapshot,
            E6 if breach == Breach::VOTE_WITHHELD => Self::TermAndVote,
            E3 | E5 | E10 | P1 if is_about_term => Self::TermAndVote,
            A1 | A2 | A3 | A4 | A6 | C7 | E6 | N5 | P1 | P2 => Self::Log,
            _ => return None,
        })
    }
}

/// A step that changed a [`State`], or that should have changed it.
#[derive(Clone, Copy)]
pub(super) struct Write<'a> {
    pub(super) action: &'a ServerAction,
    pub(super) trigger: Option<Trigger>,
    /// The trigger, if it is a request.
    pub(super) request: Option<&'a Call>,
    is_saved: bool,
}

impl Write<'_> {
    pub(super) fn is_of_snapshot(&self) -> bool {
        self.action.kind == ActionKind::Saves(SaveChange::Snapshot)
            || self.request.is_some_and(|it| it.rpc.is_snapshot())
    }
}

/// The last write to a `State`, and any restart since.
#[derive(Clone, Copy, Default)]
pub(super) struct LastWrite<'a> {
    pub(super) write: Option<Write<'a>>,
    /// The last restart since then.
    pub(super) restart: Option<&'a ServerAction>,
}

impl<'a> LastWrite<'a> {
    /// Finds the last write to `state` among `actions`, which are those of one server, in order.
    pub(super) fn new(
        state: State,
        trace: &'a Trace,
        actions: impl Iterator<Item = &'a ServerAction>,
    ) -> Self {
        let mut last = Self::default();
        let mut seen = Seen::default();
        let mut last_save = None;
        for action in actions {
            let trigger = trigger_of(action, trace);
            let request = match trigger {
                Some(Trigger::Request(call)) => Some(&trace.calls[call]),
                _ => None,
            };
            let step = Write {
                action,
                trigger,
                request,
                is_saved: matches!(action.kind, ActionKind::DeliversSnapshot(_)),
            };
            if action.kind == ActionKind::Restarts {
                last.restart = Some(action);
                // If no save has changed the snapshot, the last one may have left it out.
                last.write = last.write.or(last_save);
            } else if seen.is_write(state, &step, trace) && !last.goes_on_with(&step) {
                last = Self { write: Some(step), restart: None };
            }
            if let (Some(write), None, ActionKind::Saves(change)) =
                (&mut last.write, last.restart, action.kind)
            {
                write.is_saved |= change == SaveChange::Snapshot || !write.is_of_snapshot();
            }
            if state == State::Snapshot && matches!(action.kind, ActionKind::Saves(_)) {
                // The trigger of a service's thread is only the last request before its snapshot.
                last_save = Some(Write { action, trigger: None, request: None, is_saved: true });
            }
            seen.add(&step, trace);
            // After a snapshot, one entry may still have been in flight. A second entry shows that
            // the applier has resumed, so the snapshot is no longer the last write.
            if state == State::Applied && seen.applied_count > 1 {
                last = Self::default();
            }
        }
        last
    }

    /// Whether the server has crashed before it saved the write.
    pub(super) fn is_lost(&self) -> bool {
        self.restart.is_some() && self.write.is_some_and(|it| !it.is_saved)
    }

    /// Whether `step` only saves the last write, or sends a message about it.
    fn goes_on_with(&self, step: &Write<'_>) -> bool {
        let Some(write) = self.write else { return false };
        match (write.action.kind, step.action.kind) {
            (ActionKind::DeliversSnapshot(_), ActionKind::Saves(_)) if step.trigger.is_none() => {
                true
            }
            (
                _,
                ActionKind::Sends(_)
                | ActionKind::Answers(_)
                | ActionKind::Saves(SaveChange::RaftState),
            ) => write.trigger == step.trigger,
            _ => false,
        }
    }
}

/// The event that has led to `action`.
pub(super) fn trigger_of(action: &ServerAction, trace: &Trace) -> Option<Trigger> {
    let inherited = action.context.map(|it| it.trigger);
    match action.kind {
        ActionKind::Answers(call) => Some(Trigger::Request(call)),
        ActionKind::DeliversSnapshot(index) => {
            let brings_it = |call: &Call| {
                (call.to, call.rpc.last()) == (action.by, Some(index))
                    && call.rpc.is_snapshot()
                    && call.arrived.is_some_and(|at| at <= action.at)
            };
            let recorded_at =
                |call: &Call| if call.is_copy() { call.arrived } else { Some(call.sent) };
            let end = trace.calls.partition_point(|call| recorded_at(call) <= Some(action.at));
            trace.calls[..end].iter().rposition(brings_it).map(Trigger::Request)
        }
        // A service makes its own snapshots, whichever message has woken it.
        ActionKind::Saves(SaveChange::Snapshot) => inherited.filter(
            |it| matches!(it, Trigger::Request(call) if trace.calls[*call].rpc.is_snapshot()),
        ),
        _ => inherited,
    }
}

/// The state that a server has seen so far. A request that brings nothing new does not count as a write.
#[derive(Default)]
struct Seen {
    term: Option<u64>,
    /// The term of its latest leader, and the last index that it has accepted from that one.
    accepted: (Option<u64>, Option<u64>),
    /// The entries that it has applied since its last snapshot or restart.
    applied_count: usize,
}

impl Seen {
    fn is_write(&self, state: State, step: &Write<'_>, trace: &Trace) -> bool {
        let rpc = step.request.map_or(Rpc::Other, |call| call.rpc);
        let is_accepted = step.request.is_some_and(Call::is_accepted);
        let has_entries = rpc.last().is_some() && !rpc.is_heartbeat();
        let is_news = has_entries && is_accepted && self.accepted < (rpc.term(), rpc.last());
        let is_command = matches!(step.trigger, Some(Trigger::Test(_)))
            || step.request.is_some_and(|call| matches!(call.from, Party::Client(_)));
        match (state, step.action.kind) {
            (State::TermAndVote, ActionKind::Sends(call)) => trace.calls[call].rpc.is_vote(),
            (State::TermAndVote, ActionKind::Answers(_)) => {
                self.term < rpc.term() || rpc.is_vote() && is_accepted
            }
            (State::TermAndVote, ActionKind::Saves(_)) if has_entries => self.term != rpc.term(),
            (State::TermAndVote, ActionKind::Saves(change)) => {
                change == SaveChange::RaftState && !is_command
            }
            (State::Log, ActionKind::Saves(_)) if rpc.is_heartbeat() => rpc.term() <= self.term,
            (State::Log, ActionKind::Saves(_)) if has_entries || is_command => true,
            (State::Log, ActionKind::Answers(_)) => is_news,
            (State::Applied, ActionKind::DeliversSnapshot(_)) => true,
            (_, ActionKind::Saves(_)) => step.is_of_snapshot(),
            (_, ActionKind::Answers(_)) => is_news && rpc.is_snapshot(),
            _ => false,
        }
    }

    fn add(&mut self, step: &Write<'_>, trace: &Trace) {
        match step.action.kind {
            ActionKind::Sends(call) => self.term = self.term.max(trace.calls[call].rpc.term()),
            ActionKind::Answers(call) => {
                let call = &trace.calls[call];
                self.term = self.term.max(call.rpc.term());
                if call.is_accepted() {
                    self.accept(call.rpc);
                }
            }
            ActionKind::Delivers(_) => self.applied_count += 1,
            ActionKind::Restarts | ActionKind::DeliversSnapshot(_) => self.applied_count = 0,
            ActionKind::Saves(change) if step.is_of_snapshot() => {
                self.applied_count = 0;
                // A handler can wait so long after its save that a repetition is answered first.
                if let (SaveChange::Snapshot, Some(request)) = (change, step.request) {
                    self.accept(request.rpc);
                }
            }
            _ => {}
        }
    }

    fn accept(&mut self, request: Rpc) {
        if request.last().is_some() {
            self.accepted = self.accepted.max((request.term(), request.last()));
        }
    }
}
