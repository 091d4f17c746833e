//! Finds the step that last wrote the state which a later step shows to be wrong.

use lab_messages::{Party, Rpc};
use lab_rules::Breach;
use lab_trace::{Action, Call, Deed, Stimulus, Trace};
use labapi::SaveChange;

/// A part of the state of a server.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum State {
    TermAndVote,
    Log,
    Snapshot,
    /// The index of the last entry that it has applied.
    Applied,
}

impl State {
    /// `None` if the wrong step depends on variables that no save or message shows, such as the match index.
    pub(super) fn behind(breach: Breach) -> Option<Self> {
        let is_about_term = breach.rules.contains(&"E5") || breach.rules.contains(&"E10");
        Some(match *breach.rules.first()? {
            "C3" | "N4" | "N8" if breach.rules.contains(&"N8") => Self::Applied,
            "N1" | "N2" | "N3" | "N4" | "N7" | "N9" => Self::Snapshot,
            "E6" if breach == Breach::VOTE_WITHHELD => Self::TermAndVote,
            "E3" | "E5" | "E10" | "P1" if is_about_term => Self::TermAndVote,
            "A1" | "A2" | "A3" | "A4" | "A6" | "C7" | "E6" | "N5" | "P1" | "P2" => Self::Log,
            _ => return None,
        })
    }
}

/// A step that changed a [`State`], or that should have changed it.
#[derive(Clone, Copy)]
pub(super) struct Write<'a> {
    pub(super) deed: &'a Deed,
    pub(super) trigger: Option<Stimulus>,
    /// The trigger, if it is a request.
    pub(super) request: Option<&'a Call>,
    is_saved: bool,
}

impl Write<'_> {
    pub(super) fn is_of_snapshot(&self) -> bool {
        self.deed.action == Action::Saves(SaveChange::Snapshot)
            || self.request.is_some_and(|it| it.rpc.is_snapshot())
    }
}

/// How a [`State`] has got its value.
#[derive(Clone, Copy, Default)]
pub(super) struct LastWrite<'a> {
    pub(super) write: Option<Write<'a>>,
    /// The last restart since then.
    pub(super) restart: Option<&'a Deed>,
}

impl<'a> LastWrite<'a> {
    /// `deeds` are those of one server, in their order.
    pub(super) fn of(
        state: State,
        trace: &'a Trace,
        deeds: impl Iterator<Item = &'a Deed>,
    ) -> Self {
        let (mut last, mut seen) = (Self::default(), Seen::default());
        for deed in deeds {
            let trigger = trigger_of(deed, trace);
            let request = match trigger {
                Some(Stimulus::Request(call)) => Some(&trace.calls[call]),
                _ => None,
            };
            let step = Write {
                deed,
                trigger,
                request,
                is_saved: matches!(deed.action, Action::DeliversSnapshot(_)),
            };
            if deed.action == Action::Restarts {
                last.restart = Some(deed);
            } else if seen.is_write(state, &step, trace) && !last.goes_on_with(&step) {
                last = Self { write: Some(step), restart: None };
            }
            if let (Some(write), None, Action::Saves(change)) =
                (&mut last.write, last.restart, deed.action)
            {
                write.is_saved |= change == SaveChange::Snapshot || !write.is_of_snapshot();
            }
            seen.add(&step, trace);
            // One entry may have been on its way. After a second, the applier has taken over again.
            if state == State::Applied && 1 < seen.applied_count {
                last = Self::default();
            }
        }
        last
    }

    /// Whether the server has crashed before it saved the write.
    pub(super) fn is_lost(&self) -> bool {
        self.restart.is_some() && self.write.is_some_and(|it| !it.is_saved)
    }

    /// Whether `step` only saves the last write, or tells others of it.
    fn goes_on_with(&self, step: &Write<'_>) -> bool {
        let Some(write) = self.write else { return false };
        match (write.deed.action, step.deed.action) {
            (Action::DeliversSnapshot(_), Action::Saves(_)) if step.trigger.is_none() => true,
            (_, Action::Sends(_) | Action::Answers(_) | Action::Saves(SaveChange::RaftState)) => {
                write.trigger == step.trigger
            }
            _ => false,
        }
    }
}

/// The event that has led to `deed`.
pub(super) fn trigger_of(deed: &Deed, trace: &Trace) -> Option<Stimulus> {
    let inherited = deed.context.map(|it| it.stimulus);
    match deed.action {
        Action::Answers(call) => Some(Stimulus::Request(call)),
        Action::DeliversSnapshot(index) => {
            let brings_it = |call: &Call| {
                (call.to, call.rpc.last()) == (deed.by, Some(index))
                    && call.rpc.is_snapshot()
                    && call.arrived.is_some_and(|at| at <= deed.at)
            };
            let recorded_at =
                |call: &Call| if call.is_copy() { call.arrived } else { Some(call.sent) };
            let end = trace.calls.partition_point(|call| recorded_at(call) <= Some(deed.at));
            trace.calls[..end].iter().rposition(brings_it).map(Stimulus::Request)
        }
        // A service makes its own snapshots, whichever message has woken it.
        Action::Saves(SaveChange::Snapshot) => inherited.filter(
            |it| matches!(it, Stimulus::Request(call) if trace.calls[*call].rpc.is_snapshot()),
        ),
        _ => inherited,
    }
}

/// The things that a server has seen so far. A request with nothing new need not change it.
#[derive(Default)]
struct Seen {
    term: Option<u64>,
    /// The term of its latest leader, and the last index that it has acknowledged to that one.
    acknowledged: (Option<u64>, Option<u64>),
    /// The entries that it has applied since its last snapshot or restart.
    applied_count: usize,
}

impl Seen {
    fn is_write(&self, state: State, step: &Write<'_>, trace: &Trace) -> bool {
        let rpc = step.request.map_or(Rpc::Other, |call| call.rpc);
        let is_accepted = step.request.is_some_and(Call::is_accepted);
        let has_entries = rpc.last().is_some() && !rpc.is_heartbeat();
        let is_news = has_entries && is_accepted && self.acknowledged < (rpc.term(), rpc.last());
        let is_command = matches!(step.trigger, Some(Stimulus::Test(_)))
            || step.request.is_some_and(|call| matches!(call.from, Party::Client(_)));
        match (state, step.deed.action) {
            (State::TermAndVote, Action::Sends(call)) => trace.calls[call].rpc.is_vote(),
            (State::TermAndVote, Action::Answers(_)) => {
                self.term < rpc.term() || rpc.is_vote() && is_accepted
            }
            (State::TermAndVote, Action::Saves(_)) if has_entries => self.term != rpc.term(),
            (State::TermAndVote, Action::Saves(change)) => {
                change == SaveChange::RaftState && !is_command
            }
            (State::Log, Action::Saves(_)) if rpc.is_heartbeat() => rpc.term() <= self.term,
            (State::Log, Action::Saves(_)) if has_entries || is_command => true,
            (State::Log, Action::Answers(_)) => is_news,
            (State::Applied, Action::DeliversSnapshot(_)) => true,
            (_, Action::Saves(_)) => step.is_of_snapshot(),
            (_, Action::Answers(_)) => is_news && rpc.is_snapshot(),
            _ => false,
        }
    }

    fn add(&mut self, step: &Write<'_>, trace: &Trace) {
        match step.deed.action {
            Action::Sends(call) => self.term = self.term.max(trace.calls[call].rpc.term()),
            Action::Answers(call) => {
                let call = &trace.calls[call];
                self.term = self.term.max(call.rpc.term());
                if call.is_accepted() && call.rpc.last().is_some() {
                    self.acknowledged = self.acknowledged.max((call.rpc.term(), call.rpc.last()));
                }
            }
            Action::Delivers(_) => self.applied_count += 1,
            Action::Restarts | Action::DeliversSnapshot(_) => self.applied_count = 0,
            Action::Saves(_) if step.is_of_snapshot() => self.applied_count = 0,
            _ => {}
        }
    }
}
