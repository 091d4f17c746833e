//! Takes one call through the network, from its request to its reply.
//!
//! `send` plans the call. `travel` and `dispatch` bring the request to the destination's machine.
//! `returned` runs when the handler is done, and checks whether the call is still alive. `deliver`
//! wakes the caller. Without delays each step calls the next one directly: the caller's thread
//! starts the handler's thread, the handler's thread wakes the caller, and no third thread is
//! involved.

use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use labrpc::{MethodName, Place};
use labrt_host::oneshot::Completer;
use labrt_host::{Clock, event, is_alive};

use crate::faults::Plan;
use crate::in_flight::{Entry, remove};
use crate::message::{CallId, Direction, Packet};
use crate::registry::{EndId, PartyId};
use crate::server::Server;
use crate::state::{Shared, State};
use crate::tap::{Cause, Stage};

/// A call to a server that can be reached. `plan` says whether a message of it is lost.
pub(crate) struct Call {
    pub(crate) packet: Box<Packet>,
    server: Arc<Server>,
    completer: Completer<Vec<u8>>,
    plan: Plan,
}

impl State {
    /// The server that the call reaches, and what happens on the way. If it reaches nobody, `Err`
    /// is the time after which it fails.
    fn route(&mut self, packet: &Packet) -> Result<(Arc<Server>, Plan), Duration> {
        let Self { registry, faults, random, .. } = self;
        let source = packet.source;
        let to = packet.destination;
        let is_open = registry.get_end(packet.end).enabled && !faults.is_cut(source, to);
        if is_open && let Some(server) = registry.server(to) {
            return Ok((Arc::clone(server), faults.plan(source, to, random)));
        }
        Err(self.no_answer_after(source))
    }

    /// How long a call from `source` waits if it reaches no server.
    ///
    /// Under the real clock each waiting call needs an OS thread. A leader that is cut off from six
    /// peers makes sixty calls a second, so with long delays two hundred would wait at the same
    /// time. Therefore only one call from each source waits that long. The others fail after the
    /// usual short delay.
    fn no_answer_after(&mut self, source: PartyId) -> Duration {
        let Self { registry, faults, random, .. } = self;
        let now = labrt_host::now();
        let waits_until = registry.waits_until(source);
        let another_waits = labrt_host::clock() == Some(Clock::Real) && now < *waits_until;
        let after = faults.no_answer_after(!another_waits, random);
        if !another_waits {
            *waits_until = now + after;
        }
        after
    }
}

impl Shared {
    /// Begins a call. The call ends when `completer` gets a reply or is dropped; dropping it means
    /// "no reply".
    pub(crate) fn send(
        self: &Arc<Self>,
        end: EndId,
        method: MethodName,
        request: Vec<u8>,
        completer: Completer<Vec<u8>>,
        place: Place,
    ) {
        let mut state = self.state.lock();
        if state.registry.get_end(end).revoked {
            return;
        }
        let packet = Box::new(state.packet(end, method, request, place));
        let route = state.route(&packet);
        drop(state);

        self.show(Stage::RequestSent, &packet);
        let (server, plan) = match route {
            Ok(reached) => reached,
            Err(after) => {
                self.show(Stage::RequestDropped(Cause::Unreachable), &packet);
                return no_reply(after, completer);
            }
        };
        if !server.offers(packet.method) {
            let place = labrt_host::guest::place_of(place);
            let advice = match place {
                labrt_host::Place::Rust(_) => {
                    "a server must register every service that others call"
                }
                labrt_host::Place::Guest(_) => {
                    "a handler is an exported method with two arguments, of which the second is a pointer"
                }
            };
            labrt_host::fail(format!(
                "RPC {} was called at {place}, and server `{}` has no such method\n\
                 it offers {}\n\
                 means   {advice}",
                packet.method,
                packet.names.called,
                server.describe_methods(),
            ));
        }
        if let Some(call) = self.unless_held(Call { packet, server, completer, plan }) {
            self.travel(call);
        }
    }

    /// Carries the request to the server after the planned delay, or loses it.
    fn travel(self: &Arc<Self>, call: Call) {
        let delay = call.plan.request_delay;
        if call.plan.request_lost {
            self.show_dropped(Cause::Lost, &call.packet);
            no_reply(delay, call.completer);
        } else if delay.is_zero() {
            self.dispatch(call);
        } else {
            let shared = Arc::clone(self);
            event::after(delay, move || {
                if shared.has_sender(&call.packet) {
                    shared.dispatch(call)
                } else {
                    shared.show_dropped(Cause::Crashed, &call.packet)
                }
            });
        }
    }

    /// Whether the request may still arrive. If its sender has crashed, the setting
    /// `crashed_traffic_arrives` decides.
    fn has_sender(&self, packet: &Packet) -> bool {
        let state = self.state.lock();
        !state.registry.get_end(packet.end).revoked || state.faults.crashed_traffic_arrives
    }

    /// The request has arrived: starts its handler on the server's machine.
    fn dispatch(self: &Arc<Self>, call: Call) {
        let Call { packet, server, completer, plan } = call;
        let mut state = self.state.lock();
        if server.machine.is_crashed() {
            drop(state);
            return self.show_dropped(Cause::Crashed, &packet);
        }
        state.copies.see(&packet);
        state.in_flight.push(Entry {
            call: packet.id,
            completer,
            end: packet.end,
            server: Arc::clone(&server),
            began: labrt_host::now(),
        });
        drop(state);

        let duplicate = plan.duplicate_after.map(|after| (after, packet.clone()));
        let shared = Arc::clone(self);
        self.handle(Stage::RequestDispatched, packet, server, move |packet, server| {
            shared.returned(packet, server, plan);
        });
        if let Some((after, packet)) = duplicate {
            self.duplicate(after, packet);
        }
    }

    /// Runs the server's handler on its machine, and then calls `then` with the reply.
    fn handle(
        self: &Arc<Self>,
        stage: Stage,
        mut packet: Box<Packet>,
        server: Arc<Server>,
        then: impl FnOnce(Box<Packet>, Arc<Server>) + Send + 'static,
    ) {
        server.dispatched.fetch_add(1, Relaxed);
        packet.reached = Some(server.machine.id());
        self.show(stage, &packet);
        let machine = server.machine.clone();
        machine.dispatch(packet.method.method, move || {
            packet.reply = Some(answer(&server, &packet));
            // If the machine crashed during a call that the handler made, the handler may still
            // return.
            if is_alive() {
                then(packet, server);
            }
        });
    }

    /// Sends the reply back after the handler has returned, unless the call has failed meanwhile.
    /// Runs on the server's machine.
    fn returned(self: &Arc<Self>, packet: Box<Packet>, server: Arc<Server>, plan: Plan) {
        let mut state = self.state.lock();
        let entry = remove(&mut state.in_flight, |entry| entry.call == packet.id);
        let entry = entry.filter(|entry| !entry.is_dead(&state.registry));
        let is_cut = state.faults.is_cut(packet.destination, packet.source);
        let given_up_after =
            (is_cut && entry.is_some()).then(|| state.no_answer_after(packet.source));
        drop(state);

        if server.machine.is_crashed() {
            return; // The machine crashed before the reply left.
        }
        self.show(Stage::ReplySent, &packet);
        let Some(Entry { completer, .. }) = entry else {
            return self.show_dropped(Cause::Lost, &packet);
        };
        if let Some(after) = given_up_after {
            self.show_dropped(Cause::Lost, &packet);
            return no_reply(after, completer);
        }
        let Some(call) = self.unless_held(Call { packet, server, completer, plan }) else { return };
        if call.plan.reply_lost {
            self.show_dropped(Cause::Lost, &call.packet);
        } else if call.plan.reply_delay.is_zero() {
            self.deliver(call);
        } else {
            let shared = Arc::clone(self);
            event::after(call.plan.reply_delay, move || {
                let arrives = shared.state.lock().faults.crashed_traffic_arrives;
                if arrives || !call.server.machine.is_crashed() {
                    shared.deliver(call)
                } else {
                    shared.show_dropped(Cause::Crashed, &call.packet)
                }
            });
        }
    }

    /// The reply has arrived: wakes the caller.
    fn deliver(&self, call: Call) {
        self.show(Stage::ReplyDelivered, &call.packet);
        if let Some(reply) = call.packet.reply {
            self.state.lock().bytes += reply.len() as u64;
            call.completer.complete(reply);
        }
    }

    /// Delivers the request a second time, after the delay `after`. Nobody waits for the second
    /// reply.
    pub(crate) fn duplicate(self: &Arc<Self>, after: Duration, packet: Box<Packet>) {
        let shared = Arc::clone(self);
        let arrive = move || {
            let is_sent = shared.has_sender(&packet);
            let state = shared.state.lock();
            let end = state.registry.get_end(packet.end);
            let to = packet.destination;
            let is_open = (end.enabled || end.revoked) && !state.faults.is_cut(packet.source, to);
            let arrives = |it: &&Arc<Server>| is_sent && is_open && it.offers(packet.method);
            let Some(server) = state.registry.server(to).filter(arrives).cloned() else { return };
            drop(state);
            let taps = Arc::clone(&shared);
            shared.handle(Stage::DuplicateDispatched, packet, server, move |packet, server| {
                if !server.machine.is_crashed() {
                    taps.show(Stage::ReplySent, &packet);
                    taps.show_dropped(Cause::Duplicate, &packet);
                }
            });
        };
        if after.is_zero() { arrive() } else { event::after(after, arrive) }
    }

    /// Fails a call whose handler is running, if its reply can no longer arrive. See `in_flight.rs`
    /// for the time of this check.
    pub(crate) fn fail_if_unanswerable(&self, call: CallId) {
        let dead = {
            let State { in_flight, registry, .. } = &mut *self.state.lock();
            remove(in_flight, |entry| entry.call == call && entry.is_dead(registry))
        };
        drop(dead); // The caller goes on without a reply.
    }

    /// Releases a held message.
    pub(crate) fn release(self: &Arc<Self>, mut call: Call) {
        if call.packet.reply.is_some() {
            return self.deliver(call);
        }
        let server = self.state.lock().registry.server(call.packet.destination).cloned();
        match server.filter(|server| server.offers(call.packet.method)) {
            None => self.show_dropped(Cause::Unreachable, &call.packet),
            Some(server) => {
                call.server = server;
                self.dispatch(call);
            }
        }
    }

    /// Gives the call to the first hold that matches its message. Returns the call if none does.
    fn unless_held(&self, call: Call) -> Option<Call> {
        if !self.has_held.load(Relaxed) {
            return Some(call);
        }
        // The list stays locked, so that the hold cannot end before it has the message.
        let filters = self.filters.read();
        let filter = filters.iter().find(|it| (it.predicate)(&call.packet.message()));
        let Some(filter) = filter else { return Some(call) };
        filter.held.lock().insert(call.packet.id, call);
        None
    }

    /// Reports to the taps that the message will never arrive.
    pub(crate) fn show_dropped(&self, cause: Cause, packet: &Packet) {
        let stage = match packet.message().direction() {
            Direction::Request => Stage::RequestDropped(cause),
            Direction::Reply => Stage::ReplyDropped(cause),
        };
        self.show(stage, packet);
    }
}

/// Runs the handler, and returns its encoded reply. If the request cannot be decoded or the reply
/// cannot be encoded, the program has a bug, and the run ends.
fn answer(server: &Server, packet: &Packet) -> Vec<u8> {
    let method = packet.method;
    let service = server.service(method).expect("only calls that the server offers reach it");
    service.dispatch(method.method, &packet.request).unwrap_or_else(|error| {
        labrt_host::fail(format!("RPC {method} could not be handled: {error}"))
    })
}

/// Ends the call without a reply after the delay `after`, by dropping its completer.
pub(crate) fn no_reply(after: Duration, completer: Completer<Vec<u8>>) {
    if !after.is_zero() {
        event::after(after, move || drop(completer));
    }
}
