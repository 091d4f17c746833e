//! Connects and partitions the servers of a group, and holds back or watches their messages.

use lab_messages::Envelope;
use lab_report::evidence::Standing;
use labrpc::MethodName;
use labrpc_host::{Event, Hold, Stage};
use labrt::time::Duration;
use labrt::{channel, thread};
use labrt_host::Stalls;

use super::events::ServerEvent;
use super::group::{Group, GroupKind};

impl<K: GroupKind> Group<K> {
    /// Enables or disables all links between the servers of `group` and `others`, in both
    /// directions.
    pub(crate) fn link(&self, group: &[usize], others: &[usize], enabled: bool) {
        for &one in group {
            for &other in others {
                self.enable(one, other, enabled);
                self.enable(other, one, enabled);
            }
        }
    }

    fn enable(&self, from: usize, to: usize, enabled: bool) {
        let incarnation = {
            let slot = &self.shared.slots.lock()[from];
            slot.incarnation.is_some().then_some(slot.incarnations)
        };
        if let Some(incarnation) = incarnation {
            self.emit(from, || ServerEvent::Link(to, enabled));
            self.network().enable(&self.end_name(from, to, incarnation), enabled);
        }
    }

    /// Restarts `server` on its `side` of a partition. Its links and its `stalls` begin before `make`, so
    /// they apply to its first requests and to the first steps of its threads.
    pub fn restart_on_side(&self, server: usize, side: &[usize], stalls: Stalls) {
        self.shared.slots.lock()[server].at_start = Some((side.to_vec(), stalls));
        self.start_server(server);
        self.stall(server, Some(stalls));
        self.divide(&[side]);
    }

    /// Makes a `ClientEnd` with this `name`, through which the test itself can call `server`.
    pub fn make_extra_end(&self, name: &str, server: usize) {
        self.network().make_end(name, self.name(server));
        self.network().enable(name, true);
    }

    /// Delivers an old `request` through the extra `end`, and waits briefly for the answer. A server
    /// may leave such a request unanswered: to its sender, that is a lost reply.
    pub fn repeat_request(&self, end: &'static str, method: MethodName, request: Vec<u8>) {
        let network = self.network().clone();
        let (answer, answered) = channel::bounded(1);
        thread::spawn(move || answer.send(network.call(end, method, request)));
        let _ = answered.recv_timeout(Duration::from_millis(200));
    }

    /// Stops messages from one server to another.
    pub fn cut(&self, from: usize, to: usize) {
        self.network().cut(self.name(from), self.name(to));
    }

    /// Connects all servers with each other.
    pub fn connect_all(&self) {
        self.divide(&[&self.everyone()]);
    }

    /// Connects the servers of each side only with each other. The connections of clients do not
    /// change.
    pub fn divide(&self, sides: &[&[usize]]) {
        for (number, side) in sides.iter().enumerate() {
            sides[..number].iter().for_each(|other| self.link(side, other, false));
            self.link(side, side, true);
            let majority = self.has_quorum(side);
            let standing = if majority { Standing::Connected } else { Standing::CutOff };
            for server in *side {
                self.update(*server, |status| {
                    if status.standing != Standing::Crashed {
                        status.standing = standing;
                    }
                });
            }
        }
    }

    /// Holds back the messages from or to this group for which `is_held` is true.
    #[must_use = "dropping the hold ends it"]
    pub fn hold(&self, is_held: impl Fn(&Envelope<'_>) -> bool + Send + Sync + 'static) -> Hold {
        let group = self.id();
        let directory = self.directory.clone();
        self.network().hold(move |message| {
            let envelope = Envelope { message, group, directory: &directory };
            envelope.concerns_group() && is_held(&envelope)
        })
    }

    /// Calls `see` at each stage of each message from or to this group, from now on.
    pub(crate) fn tap(&self, see: impl Fn(Stage, &Envelope<'_>) + Send + Sync + 'static) {
        let group = self.id();
        let directory = self.directory.clone();
        self.network().tap(move |event: &Event<'_>| {
            let envelope = Envelope { message: &event.message, group, directory: &directory };
            if envelope.concerns_group() {
                see(event.stage, &envelope);
            }
        });
    }

    /// Calls `see` with every request from or to this group that is sent from now on.
    pub fn watch(&self, see: impl Fn(&Envelope<'_>) + Send + Sync + 'static) {
        self.tap(move |stage, envelope| {
            if stage == Stage::RequestSent {
                see(envelope);
            }
        });
    }
}
