//! The network's interface for the host: ends, servers and settings.

use std::panic::Location;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, Weak};
use std::time::Duration;

use labrpc::{ClientEnd, MethodName, Place, Transport};
use labrt_host::oneshot::oneshot;
use labrt_host::{Machine, Operation};

use crate::delivery::no_reply;
use crate::faults::{Delay, Duplicates};
use crate::hold::Hold;
use crate::message::Message;
use crate::registry::{EndId, MachineId};
use crate::server::Server;
use crate::state::{Shared, State};
use crate::tap::Event;

/// A network inside one run: ends, servers, and the messages between them.
///
/// This is a handle; a clone is another handle to the same network. The network ends with its last
/// handle. Ends do not keep it alive, and calls on them then get no reply.
///
/// A new network is reliable and adds no delay. All random decisions come from the run's stream
/// `network`, in the order of the calls.
///
/// Its methods do not wait. Any lab thread and any event may call them. They panic if they get the
/// name of an end, or of one side of a link, that does not exist.
#[derive(Clone)]
pub struct Network {
    pub(crate) shared: Arc<Shared>,
}

impl Network {
    /// A network without ends and servers.
    ///
    /// # Panics
    /// Outside a run.
    #[allow(clippy::new_without_default)] // `new` needs a run.
    pub fn new() -> Self {
        Self { shared: Arc::default() }
    }

    /// Creates an end that leads to `server`, which may be added later. The end is disabled at
    /// first. Its name is also the sender of its messages.
    ///
    /// # Panics
    /// If another end has this name.
    pub fn make_end(&self, name: &str, server: &str) -> ClientEnd {
        self.add_end(name, name, server, None)
    }

    /// Like [`make_end`](Self::make_end), for an end that belongs to `machine`: when that crashes,
    /// the end sends nothing any more. The machine's name is the sender of its messages.
    pub fn make_end_on(&self, machine: &Machine, name: &str, server: &str) -> ClientEnd {
        let end = self.add_end(name, &machine.name(), server, Some(machine.id()));
        self.revoke_at_crash(machine);
        end
    }

    fn add_end(&self, name: &str, from: &str, to: &str, machine: Option<MachineId>) -> ClientEnd {
        let id = self.shared.switch(|state| state.registry.add_end(name, from, to, machine));
        self.drop_unused();
        ClientEnd::new(Arc::new(End { network: Arc::downgrade(&self.shared), id }))
    }

    /// Enables or disables an end. A call on a disabled end gets no reply, even if the end is
    /// enabled later. If an end is disabled while a handler runs for it, the call can lose its
    /// reply in two ways. The network checks the call every 100 ms after the handler began, and the
    /// call fails if the end is disabled at that time. When the handler returns, the reply is also
    /// lost if the end is disabled then.
    pub fn enable(&self, end: &str, enabled: bool) {
        self.shared.switch(|state| state.registry.enable(end, enabled));
    }

    /// Adds a server under this name, and removes the previous one. Calls that the previous server
    /// is handling lose their replies, as with [`enable`](Self::enable). When the machine crashes,
    /// the server is removed, before any thread of the machine unwinds: calls to the name reach
    /// nobody until another server is added. If the machine has already crashed, the server is
    /// never reachable.
    pub fn add_server(&self, name: &str, server: Server) {
        let machine = server.machine.clone();
        self.shared.switch(|state| state.registry.install(name, Arc::new(server)));
        self.revoke_at_crash(&machine);
        self.drop_unused();
    }

    /// How many requests have reached the server that has this name now. Lost requests and requests
    /// on disabled ends do not count; duplicates do. 0 if the server is gone.
    pub fn server_count(&self, name: &str) -> u64 {
        let state = self.shared.state.lock();
        let id = state.registry.party(name);
        state.registry.server(id).map_or(0, |server| server.dispatched.load(Relaxed))
    }

    /// How many calls were made so far, including failed ones.
    pub fn total_count(&self) -> u64 {
        self.shared.state.lock().calls
    }

    /// How many bytes of arguments and replies the network has carried so far. Arguments count for
    /// every call; a reply counts when it arrives.
    pub fn total_bytes(&self) -> u64 {
        self.shared.state.lock().bytes
    }

    /// With `false`, requests are delayed by up to 26 ms, a tenth of the requests are lost, and
    /// then a tenth of the replies. The network decides this when the call is made. The same
    /// holds for long reordering, latency and duplicates.
    pub fn set_reliable(&self, reliable: bool) {
        self.set(|state| state.faults.unreliable = !reliable);
    }

    /// With `true`, a call that reaches nobody fails after up to 7 s instead of up to 100 ms. Under
    /// the real clock only one call at a time from each source waits that long, because each needs
    /// a thread.
    pub fn set_long_delays(&self, long_delays: bool) {
        self.set(|state| state.faults.long_delays = long_delays);
    }

    /// With `true`, a call that reaches nobody fails after a millisecond, like a refused connection.
    pub fn set_refuses_at_once(&self, at_once: bool) {
        self.set(|state| state.faults.refuses_at_once = at_once);
    }

    /// With `true`, two thirds of the replies arrive 200 to 2199 ms late, most of them in the
    /// earlier half of that range. This does not delay requests.
    pub fn set_long_reordering(&self, long_reordering: bool) {
        self.set(|state| state.faults.long_reordering = long_reordering);
    }

    /// Sets whether messages still arrive after their sender's machine has crashed. With `false`,
    /// the default, they are lost with the machine. With `true` they arrive, as on a real wire. A
    /// message that a [hold](Self::hold) releases always arrives.
    pub fn set_crashed_traffic_arrives(&self, arrives: bool) {
        self.set(|state| state.faults.crashed_traffic_arrives = arrives);
    }

    /// Sets how long every request and reply travels, in addition to the delays of the classic
    /// settings. At first this is [`Delay::NONE`]. Messages on one link can overtake each other.
    pub fn set_latency(&self, latency: Delay) {
        self.set(|state| state.faults.latency = latency);
    }

    /// Sets whether requests arrive twice. At first none do.
    pub fn set_duplicates(&self, duplicates: Option<Duplicates>) {
        self.set(|state| state.faults.duplicates = duplicates);
    }

    /// Sets how long messages from `source` to `destination` travel, instead of the network's
    /// latency. Both are names of servers, or senders of messages. A server keeps its links when it
    /// restarts. With `None`, the link has the network's latency again.
    pub fn set_link_latency(
        &self,
        source: &str,
        destination: &str,
        latency: impl Into<Option<Delay>>,
    ) {
        self.set(|State { registry, faults, .. }| {
            let link = (registry.party(source), registry.party(destination));
            faults.links.entry(link).or_default().latency = latency.into();
        });
    }

    /// Adds `delay` to each reply of `server` to `caller`. Requests stay as fast as they are.
    pub fn set_reply_delay(&self, server: &str, caller: &str, delay: Delay) {
        self.set(|State { registry, faults, .. }| {
            let link = (registry.party(server), registry.party(caller));
            faults.links.entry(link).or_default().reply_delay = delay;
        });
    }

    /// Stops all messages from `source` to `destination`. The other direction stays open. So
    /// requests from `source` do not arrive, and requests from `destination` are handled but never
    /// answered. Replies that are already on their way still arrive.
    pub fn cut(&self, source: &str, destination: &str) {
        self.set(|State { registry, faults, .. }| {
            let link = (registry.party(source), registry.party(destination));
            faults.links.entry(link).or_default().is_cut = true;
        });
        if let Some(watcher) = self.shared.cut_watcher.get() {
            watcher(Some((source, destination)));
        }
    }

    /// Ends all [cuts](Self::cut) and delays of single links.
    pub fn mend_all(&self) {
        self.set(|state| state.faults.links.clear());
        if let Some(watcher) = self.shared.cut_watcher.get() {
            watcher(None);
        }
    }

    /// From now on, calls `watcher` with the source and the destination of each [cut](Self::cut),
    /// and with `None` when all end. A network keeps only its first watcher.
    pub fn watch_cuts(&self, watcher: impl Fn(Option<(&str, &str)>) + Send + Sync + 'static) {
        self.shared.cut_watcher.get_or_init(|| Box::new(watcher));
    }

    /// From now on, shows every message to `tap`, at each stage of its life, as long as the network
    /// exists.
    ///
    /// The thread that moves the message calls the tap, before the stage has any effect. A request
    /// is shown as sent before it can arrive, and its reply before the caller goes on. So the tap
    /// always sees a message before anything that depends on it. Under the real clock several
    /// threads may call the tap at the same time.
    ///
    /// A tap must not wait, must not use labrt, and must not use the network.
    pub fn tap(&self, tap: impl Fn(&Event<'_>) + Send + Sync + 'static) {
        self.shared.taps.push(Box::new(tap));
    }

    /// From now on, holds back every message for which `predicate` returns true. The predicate does
    /// not see duplicates, or requests that reach nobody.
    ///
    /// The thread that moves the message runs the predicate. So the predicate must not wait, must
    /// not use labrt, and must not use the network.
    ///
    /// ```no_run
    /// # let network = labrpc_host::Network::new();
    /// use labrpc_host::Direction;
    /// use std::time::Duration;
    /// let votes = network.hold(|message| {
    ///     message.direction() == Direction::Reply && message.field("vote_granted").is_some()
    /// });
    /// let held = votes.wait(1, Duration::from_secs(5)).expect("somebody votes");
    /// votes.release(held[0].call());
    /// ```
    #[must_use = "dropping the hold ends it"]
    pub fn hold(&self, predicate: impl Fn(&Message<'_>) -> bool + Send + Sync + 'static) -> Hold {
        Hold::new(&self.shared, Box::new(predicate))
    }

    /// Copies of the messages that all holds have now.
    pub fn held(&self) -> Vec<Message<'static>> {
        self.shared.filters.read().iter().flat_map(|filter| filter.list()).collect()
    }

    /// Makes a call on an end with encoded arguments, and waits for the encoded reply. With this
    /// the host can repeat a message that it has seen, or send one of its own. `None` if no reply
    /// came. Only for lab threads.
    #[track_caller]
    pub fn call(&self, end: &str, method: MethodName, request: Vec<u8>) -> Option<Vec<u8>> {
        let id = self.shared.state.lock().registry.end(end);
        let end = End { network: Arc::downgrade(&self.shared), id };
        end.call(method, request, Location::caller())
    }

    /// Changes the state under its lock. A change that can fail a running call needs
    /// `Shared::switch` instead.
    pub(crate) fn set<T>(&self, change: impl FnOnce(&mut State) -> T) -> T {
        change(&mut self.shared.state.lock())
    }

    /// Makes a crash of `machine` revoke its ends and remove its servers.
    fn revoke_at_crash(&self, machine: &Machine) {
        let network = Arc::downgrade(&self.shared);
        let id = machine.id();
        machine.on_crash(move || {
            if let Some(shared) = network.upgrade() {
                shared.switch(|state| state.registry.revoke(id));
            }
        });
    }

    /// Drops the servers that have crashed or were replaced. Adding an end or a server does that too.
    pub fn drop_unused(&self) {
        // Drop them outside the lock, because a `Drop` of a submission may use the network. Let the
        // machine drop them, because living threads must not notice the `Drop` of a crashed server.
        for server in self.set(|state| state.registry.take_unused()) {
            let machine = server.machine.clone();
            machine.discard(server);
        }
    }
}

/// The network's part of a `ClientEnd`.
struct End {
    /// Weak, because the network owns its servers, and servers own their ends.
    network: Weak<Shared>,
    id: EndId,
}

impl Transport for End {
    fn call(&self, method: MethodName, args: Vec<u8>, place: Place) -> Option<Vec<u8>> {
        let (completer, completion) = oneshot();
        match self.network.upgrade() {
            // The caller is being ended, and sends nothing any more.
            _ if !labrt_host::is_alive() => drop(completer),
            Some(network) => network.send(self.id, method, args, completer, place),
            // The network is gone. The call still takes some time, because a client that retries in
            // a loop must let other threads run.
            None => no_reply(Duration::from_micros(100), completer),
        }
        completion.wait(Operation::Rpc, labrt_host::guest::place_of(place))
    }
}
