//! The trail of a wrong step or a panic: the event that made its thread run, and the step that last
//! wrote the state on which it depends.

use std::time::Duration;

use lab_messages::{GroupIndex, Party, Rpc};
use lab_rules::{Act, Breach, Violation};
use lab_trace::{ActionKind, Call, ServerAction, Thread, Trigger, line_of};
use labapi::SaveChange;

use super::failed_run::{FailedRun, Strength};
use super::last_write::{self, LastWrite, trigger_of};
use crate::rule_id::RuleId::{self, *};

/// How long before a violation an event can still be its cause. Threads can be stalled for a long
/// time.
pub(super) const RECENTLY: Duration = Duration::from_secs(1);

impl<'a> FailedRun<'a> {
    pub(super) fn explain_act(&mut self, server: Party, act: Act, violation: &Violation) {
        if [N1, N2, N3].iter().any(|rule| rule.is_among(violation.breach.rules)) {
            self.add_split_save(server);
        }
        let action = self.action_of(server, act);
        let context = action.and_then(|action| action.context);
        let trigger = self.trigger(server, action);
        let term = action.and_then(|action| self.term_of(action));
        let is_about_term =
            [Breach::LEADS_OTHER_TERM, Breach::CLAIMS_OTHER_TERM, Breach::TWO_LEADERS]
                .contains(&violation.breach);
        let earlier = match term {
            Some(term) if is_about_term => self.first_message_of_term(server, term),
            _ => None,
        };
        if let Some(earlier) = earlier.filter(|earlier| Some(*earlier) != trigger) {
            self.add_trigger(server, earlier);
        }
        let last = self.relevant_write(server, action, trigger, violation.breach);
        if last.is_lost() && last.write.is_some_and(|it| it.is_of_snapshot()) {
            self.clue(&[N2], Strength::Strong, "the server crashed before it saved that snapshot");
        }
        // The saves before the restart have kept the snapshot, so `make` has not read it.
        if let Some(restart) = last.restart
            && action.is_some_and(|it| it.kind == ActionKind::Saves(SaveChange::Snapshot))
            && self.trace.snapshots.is_erased(server, self.at)
        {
            self.blame_restart(server, restart.at);
            self.timeline.settle();
        }
        let is_write_suspect = last.is_lost() || !is_wrong_decision(violation.breach);
        let suspect = if is_write_suspect { last.write } else { None };
        self.add_write_and_restart(last);
        // Any request can wake the applier, so its trigger explains less than the snapshot's write.
        let is_applier = action.is_some_and(|it| matches!(it.kind, ActionKind::Delivers(_)));
        let is_snapshot_suspect = suspect.is_some_and(|it| it.is_of_snapshot());
        let trigger = if is_applier && is_snapshot_suspect { None } else { trigger };
        if let Some(ServerAction { kind: ActionKind::Tells(_), at, .. }) = action {
            self.add_call_of_test(server, *at);
        }
        self.add_step(server, trigger, action);
        // The applier only carries out what the handler of a message has committed.
        let is_of_message = matches!(trigger, Some(Trigger::Request(_) | Trigger::Reply(_)));
        if is_applier && is_of_message && !C3.is_among(violation.breach.rules) {
            self.timeline.acquit(action.and_then(|it| line_of(it.context?.place)).as_deref());
        }
        if let Some(write) = suspect {
            self.add_step(server, write.trigger, Some(write.action));
        }
        if suspect.is_some_and(|it| it.request.is_some() && it.is_of_snapshot())
            || violation.breach == Breach::VOTE_WITH_WRONG_LOG && self.has_only_appended(server)
        {
            self.evidence.obeyed.push(A2);
        }
        self.add_delivery_clues(server, violation);
        if violation.breach == Breach::TWO_LEADERS
            && let (Some(group), Some(term)) = (server.group(), term)
            && !self.has_fixed_voters(group)
        {
            self.explain_won_election(server, term);
        }
        let saved = last.write.and_then(|it| it.trigger);
        let triggers = earlier.into_iter().chain(saved).chain(trigger);
        let handlers = triggers.filter_map(|trigger| self.receiver_of(trigger));
        let threads: Vec<u64> = handlers.chain(context.map(|context| context.thread)).collect();
        self.add_race(server, self.at, &threads);
    }

    fn trigger(&self, server: Party, action: Option<&ServerAction>) -> Option<Trigger> {
        match action.and_then(|action| trigger_of(action, self.trace)) {
            None if action.is_some_and(|it| it.context.is_some()) => None,
            // A thread that polls acts on the messages that came while it slept.
            timer @ (None | Some(Trigger::Timer(..))) => {
                let message = self.last_message(server, action.map_or(self.at, |action| action.at));
                // A client's request decides no term or role.
                let is_of_client = |trigger: &Trigger| match trigger {
                    Trigger::Request(call) => self.trace.calls[*call].from.client().is_some(),
                    _ => false,
                };
                let shows_term = action.is_some_and(|it| self.term_of(it).is_some());
                message.filter(|it| !(shows_term && is_of_client(it))).or(timer)
            }
            known => known,
        }
    }

    /// Adds an action and its trigger to the trail. The focus goes to the line that handled the
    /// trigger, because that code made the decision, and other threads only carry it out.
    pub(super) fn add_step(
        &mut self,
        server: Party,
        trigger: Option<Trigger>,
        action: Option<&ServerAction>,
    ) {
        trigger.into_iter().for_each(|it| self.add_trigger(server, it));
        let Some(action) = action else { return };
        self.add_action(action);
        let Some(trigger) = trigger else { return };
        if let Trigger::Request(call) = trigger {
            self.add_request_clues(&self.trace.calls[call], action);
        }
        // A save of that handler shows which of its helpers has changed the state.
        let saves =
            self.actions(server).filter(|it| it.kind == ActionKind::Saves(SaveChange::RaftState));
        let save =
            saves.filter_map(|save| save.context).rfind(|context| context.trigger == trigger);
        if let (Some(save), ActionKind::Delivers(_), false) =
            (save, action.kind, self.saves_at_one_line())
        {
            self.timeline.focus_on(line_of(save.place));
        }
        self.timeline.focus_on(match trigger {
            Trigger::Request(call) => self.handling_line(&self.trace.calls[call]).source,
            Trigger::Reply(call) => self.resuming_line(&self.trace.calls[call]).source,
            Trigger::Test(thread) => self.trace.line_of_thread(thread),
            Trigger::Timer(..) => None,
        });
    }

    /// Adds the test's last call to `server` up to `until`. A server claims to lead through
    /// `state`, or through a `start` that accepts a command.
    fn add_call_of_test(&mut self, server: Party, until: Duration) {
        let is_it = |(number, thread): &(&u64, &Thread)| {
            thread.trigger == Trigger::Test(**number)
                && thread.machine.and_then(|it| self.trace.party_on(it)) == Some(server)
                && thread.first_lock.is_some_and(|at| at <= until)
        };
        if let Some((number, _)) = self.trace.threads.all.iter().rfind(is_it) {
            self.add_trigger(server, Trigger::Test(*number));
        }
    }

    /// Explains a violation that names no server, by attributing it to the last server that acted.
    pub(super) fn explain_last_act(&mut self, group: GroupIndex, violation: &Violation) {
        let is_it =
            |action: &&ServerAction| action.at <= self.at && action.by.group() == Some(group);
        let Some(last) = self.trace.actions.iter().rfind(is_it) else { return };
        if let Party::Server(id) = last.by
            && (self.findings.setup.is_scripted || last.at == self.at)
        {
            self.explain_act(last.by, Act::Now(id.number), violation);
        }
    }

    /// Explains a server that got a reply with a later term, and stayed in its own term.
    pub(super) fn explain_ignored_reply(&mut self) {
        let tells_later_term = |(_, call): &(usize, &Call)| {
            call.from.group().is_some()
                && call.delivered.is_some()
                && call.raft_reply().is_some_and(|reply| call.rpc.term() < reply.term)
        };
        let Some((place, call)) = self.trace.calls.iter().enumerate().rfind(tells_later_term)
        else {
            return;
        };
        self.add_trigger(call.from, Trigger::Reply(place));
    }

    pub(super) fn explain_panic(&mut self) {
        let failure = self.failure;
        let is_running = |it: &&labrt_host::watch::ThreadReport| {
            Some(&it.name) == failure.thread.as_ref()
                && it.machine == failure.machine
                && it.waits.is_none()
        };
        // Several runnable threads may have this name. Then it is not known which one panicked.
        let running: Vec<_> = failure.threads.iter().filter(is_running).collect();
        let [report] = running[..] else { return };
        let Some(thread) = self.trace.threads.all.get(&report.number) else { return };
        let Some(party) = thread.machine.and_then(|it| self.trace.party_on(it)) else { return };
        if party.client().is_some_and(|client| self.add_store_operations(client)) {
            return;
        }
        self.add_split_save(party);
        // A snapshot or a restart moves the indexes of a log, which is the usual way to a panic.
        let mut last = LastWrite::new(last_write::State::Log, self.trace, self.actions(party));
        last.write.take_if(|it| !it.is_of_snapshot());
        if !lab_report::Failure::is_placeholder(&failure.message) {
            self.add_write_and_restart(last);
        }
        if let Trigger::Timer(..) = thread.trigger
            && let Some(message) = self.last_message(party, self.at)
        {
            self.add_trigger(party, message);
        }
        self.add_trigger(party, thread.trigger);
        if let Some(group) = party.group() {
            self.add_early_steps(group);
        }
    }

    pub(super) fn action_of(&self, server: Party, act: Act) -> Option<&'a ServerAction> {
        let rpc = |action: &ServerAction| match action.kind {
            ActionKind::Sends(call) => Some(self.trace.calls[call].rpc),
            _ => None,
        };
        let mut actions = self.actions(server);
        match act {
            // A scenario judges a scripted server some time after its last answer.
            Act::Now(_) => actions
                .rfind(|action| {
                    !matches!(action.kind, ActionKind::Restarts | ActionKind::NamesVoters(..))
                })
                .filter(|action| self.findings.setup.is_scripted || self.at < action.at + RECENTLY),
            Act::Request(_) => actions.rfind(|action| rpc(action).is_some()),
            Act::Sent { index, .. } => actions.rfind(|action| match rpc(action) {
                Some(Rpc::Append { prev, last, .. }) => prev < index && index <= last,
                Some(Rpc::Snapshot { last, .. }) => index == last,
                _ => false,
            }),
            Act::Election(_) => {
                let leading =
                    actions.filter(|action| rpc(action).is_some_and(|it| it.last().is_some()));
                leading.rev().max_by_key(|action| rpc(action).and_then(Rpc::term))
            }
            Act::Applied { index, .. } => {
                actions.rfind(|action| action.kind == ActionKind::Delivers(index))
            }
            Act::Snapshot(_) => {
                actions.rfind(|action| action.kind == ActionKind::Saves(SaveChange::Snapshot))
            }
            Act::Answer { .. } | Act::Nothing(_) => None,
        }
    }

    fn term_of(&self, action: &ServerAction) -> Option<u64> {
        match action.kind {
            ActionKind::Sends(call) => self.trace.calls[call].rpc.term(),
            ActionKind::Tells(state) => Some(state.term),
            _ => None,
        }
    }

    /// The requests and replies that `server` has got, each with its time.
    fn messages_to(
        &self,
        server: Party,
    ) -> impl Iterator<Item = (Duration, Trigger, &'a Call)> + use<'a> {
        self.trace.calls.iter().enumerate().filter_map(move |(place, call)| match server {
            _ if call.to == server => Some((call.arrived?, Trigger::Request(place), call)),
            _ if call.from == server => Some((call.delivered?, Trigger::Reply(place), call)),
            _ => None,
        })
    }

    fn last_message(&self, server: Party, until: Duration) -> Option<Trigger> {
        /// How far back to look. Few threads sleep longer than this between two polls.
        const PAUSE_MAX: Duration = Duration::from_millis(250);
        let since =
            self.last_restart(server).unwrap_or_default().max(until.saturating_sub(PAUSE_MAX));
        let messages = self.messages_to(server).filter(|(at, ..)| (since..=until).contains(at));
        Some(messages.max_by_key(|(at, ..)| *at)?.1)
    }

    /// The message from which `server` learned of `term`. `None` if it began that term itself.
    fn first_message_of_term(&self, server: Party, term: u64) -> Option<Trigger> {
        let has_term = |(at, trigger, call): &(Duration, Trigger, &Call)| {
            let told = match trigger {
                Trigger::Reply(_) => call.raft_reply().and_then(|reply| reply.term),
                _ => call.rpc.term(),
            };
            *at <= self.at && told == Some(term)
        };
        let (at, first, _) =
            self.messages_to(server).filter(has_term).min_by_key(|(at, ..)| *at)?;
        (self.term_before(server, at) < term).then_some(first)
    }

    /// The write before `action` and its `trigger`, if that can explain the violation.
    fn relevant_write(
        &self,
        server: Party,
        action: Option<&ServerAction>,
        trigger: Option<Trigger>,
        breach: Breach,
    ) -> LastWrite<'a> {
        if breach.is_missing_save && breach != Breach::SNAPSHOT_LOST {
            return LastWrite::default();
        }
        let Some(state) = last_write::State::behind(breach) else {
            return LastWrite::default();
        };
        let is_applier = action.is_some_and(|it| matches!(it.kind, ActionKind::Delivers(_)));
        let earlier = self
            .actions(server)
            .take_while(|it| !action.is_some_and(|action| std::ptr::eq(*it, action)));
        let from_other_steps = earlier
            .filter(|it| is_applier || trigger.is_none() || trigger_of(it, self.trace) != trigger);
        let mut last = LastWrite::new(state, self.trace, from_other_steps);
        if is_wrong_decision(breach) && state == last_write::State::Log && last.restart.is_none() {
            // The facts already say what the log holds.
            last.write.take_if(|it| !it.is_of_snapshot());
        }
        last
    }

    /// Whether the last request that `server` accepted or sent reaches as far as any earlier one.
    /// If so, the server had nothing to truncate.
    fn has_only_appended(&self, server: Party) -> bool {
        let held =
            self.calls().filter(|it| it.from == server || it.to == server && it.is_accepted());
        let mut ends = held.filter_map(|call| call.rpc.last());
        ends.clone().max() == ends.next_back()
    }

    fn add_write_and_restart(&mut self, last: LastWrite<'_>) {
        if let Some(write) = last.write {
            self.add_step(write.action.by, write.trigger, Some(write.action));
        }
        last.restart.into_iter().for_each(|it| self.add_action(it));
    }
}

/// Whether the violating step most likely made a wrong decision on a correct state, so that no
/// earlier write is to blame.
fn is_wrong_decision(breach: Breach) -> bool {
    match RuleId::first_of(breach.rules) {
        Some(A1 | A3 | A4 | E5 | E6) => true,
        Some(E10 | N1 | N2) => breach.is_proof,
        Some(N4 | N9) => {
            ![Breach::APPLIED_SET_BACK, Breach::COMMANDS_LOST_TO_SNAPSHOT].contains(&breach)
        }
        _ => [Breach::VOTE_WITH_WRONG_LOG, Breach::VOTE_AFTER_CRASH].contains(&breach),
    }
}
