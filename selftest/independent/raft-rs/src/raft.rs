//! The handle, and the threads of a server.

use std::collections::BTreeSet;
use std::fmt;

use labapi::extensions::{Declined, Voters};
use labapi::{ApplyMsg, NotLeader, Persister, Started, State};
use labrpc::{ClientEnd, Service};
use labrt::channel::{Receiver, SendTimeoutError, Sender, unbounded};
use labrt::sync::{Arc, Condvar, Mutex};
use labrt::thread;
use labrt::time::{Duration, Instant};
use tikv_raft::eraftpb::{Message, MessageType};

use crate::codec::{decode, encode};
use crate::node::{FIGURE2, Node};
use crate::rpc::{RaftClient, RaftRpc};

labrpc::service! {
    /// Carries the messages of `raft-rs`.
    pub trait StepRpc {
        /// Passes on messages, and returns the answers to them.
        fn step(&self, messages: Vec<Vec<u8>>) -> Vec<Vec<u8>>;
    }
    /// Sends to one peer.
    pub client StepClient;
}

const TICK: Duration = Duration::from_millis(20);
const DELIVERY_PATIENCE: Duration = Duration::from_millis(100);
/// The library drops a read without a word: before the first commit of a term, or with its leader.
const READ_PATIENCE: Duration = Duration::from_secs(1);

/// A server of TiKV's Raft.
#[derive(Clone)]
pub struct Raft {
    server: Arc<Server>,
}

pub(crate) struct Server {
    pub(crate) me: usize,
    peers: Vec<StepClient>,
    /// The same peers, for messages in the form of Figure 2.
    pub(crate) raft_peers: Vec<RaftClient>,
    pub(crate) node: Mutex<Node>,
    /// Notified when `settle` has work to do, and by `kill`.
    pub(crate) driver: Condvar,
}

impl Raft {
    fn new(
        peers: Vec<ClientEnd>,
        me: usize,
        founders: &BTreeSet<usize>,
        persister: Arc<Persister>,
        apply: Sender<ApplyMsg>,
    ) -> Self {
        let (deliveries, delivered) = unbounded();
        let node = Node::new(me, peers.len(), founders, persister, deliveries);
        let server = Arc::new(Server {
            me,
            raft_peers: peers.iter().cloned().map(RaftClient::new).collect(),
            peers: peers.into_iter().map(StepClient::new).collect(),
            node: Mutex::new(node),
            driver: Condvar::new(),
        });
        let driver = server.clone();
        let applier = server.clone();
        spawn("driver", move || driver.drive());
        spawn("applier", move || applier.apply(&delivered, &apply));
        Self { server }
    }
}

impl labapi::Raft for Raft {
    fn make(
        peers: Vec<ClientEnd>,
        me: usize,
        persister: Arc<Persister>,
        apply: Sender<ApplyMsg>,
    ) -> Self {
        let founders = (0..peers.len()).collect();
        Self::new(peers, me, &founders, persister, apply)
    }

    fn make_with_voters(
        peers: Vec<ClientEnd>,
        me: usize,
        founders: BTreeSet<usize>,
        persister: Arc<Persister>,
        apply: Sender<ApplyMsg>,
    ) -> Option<Self> {
        Some(Self::new(peers, me, &founders, persister, apply))
    }

    fn services(&self) -> Vec<Service> {
        vec![
            StepRpc::into_service(Arc::clone(&self.server)),
            RaftRpc::into_service(Arc::clone(&self.server)),
        ]
    }

    fn start(&self, command: Vec<u8>) -> Result<Started, NotLeader> {
        let mut node = self.server.node.lock();
        let index = node.propose(command).ok_or(NotLeader)?;
        self.server.driver.notify_one();
        Ok(Started { index, term: node.state().term })
    }

    fn state(&self) -> State {
        self.server.node.lock().state()
    }

    fn snapshot(&self, index: u64, data: Vec<u8>) {
        self.server.node.lock().snapshot(index, data);
    }

    fn kill(&self) {
        self.server.node.lock().kill();
        self.server.driver.notify_all();
    }

    fn transfer_leadership(&self, to: usize) -> Result<(), Declined> {
        self.server.node.lock().transfer(to)?;
        self.server.driver.notify_one();
        Ok(())
    }

    fn confirm_read(&self) -> Result<u64, Declined> {
        let (context, index) = self.server.node.lock().begin_read()?;
        self.server.driver.notify_one();
        index.recv_timeout(READ_PATIENCE).map_err(|_| {
            self.server.node.lock().reads.forget(&context);
            Declined::Busy
        })
    }

    fn change_voters(&self, goal: BTreeSet<usize>) -> Result<(), Declined> {
        self.server.node.lock().change_voters(&goal)?;
        self.server.driver.notify_one();
        Ok(())
    }

    fn voters_at(&self, index: u64) -> Option<Voters> {
        self.server.node.lock().voters_at(index)
    }
}

impl Server {
    /// The driver: calls `tick` regularly, and finishes the work that the handle begins.
    fn drive(self: Arc<Self>) {
        let mut next_tick = Instant::now() + TICK;
        let mut node = self.node.lock();
        while !node.is_killed() {
            if next_tick <= Instant::now() {
                next_tick = Instant::now() + TICK;
                node.tick();
            }
            let messages = node.settle();
            if messages.is_empty() {
                self.driver.wait_until(&mut node, next_tick);
            } else {
                drop(node);
                self.send(messages);
                node = self.node.lock();
            }
        }
    }

    /// The applier: sends each message, even if the service is slow.
    fn apply(self: Arc<Self>, delivered: &Receiver<ApplyMsg>, apply: &Sender<ApplyMsg>) {
        while let Ok(mut message) = delivered.recv() {
            loop {
                if self.node.lock().is_killed() {
                    return;
                }
                match apply.send_timeout(message, DELIVERY_PATIENCE) {
                    Ok(()) => break,
                    Err(SendTimeoutError::Disconnected(_)) => return,
                    Err(SendTimeoutError::Timeout(not_taken)) => message = not_taken,
                }
            }
        }
    }

    /// Passes answers to the library, and sends the messages that follow from them.
    pub(crate) fn take(self: &Arc<Self>, answers: Vec<Message>) {
        let mut node = self.node.lock();
        if node.is_killed() {
            return;
        }
        answers.into_iter().for_each(|answer| node.step(answer));
        let messages = node.settle();
        drop(node);
        self.send(messages);
    }

    /// Sends messages. Those for one peer travel together, in a thread of their own.
    fn send(self: &Arc<Self>, messages: Vec<Message>) {
        if FIGURE2 {
            for message in messages {
                let server = Arc::clone(self);
                thread::spawn(move || {
                    let peer = message.to as usize - 1;
                    if !server.call(peer, message) {
                        server.node.lock().unreachable(peer);
                    }
                });
            }
            return;
        }
        let mut by_peer: Vec<Vec<Vec<u8>>> = vec![Vec::new(); self.peers.len()];
        for message in messages {
            by_peer[message.to as usize - 1].push(encode(&message));
        }
        for (peer, messages) in by_peer.into_iter().enumerate().filter(|(_, m)| !m.is_empty()) {
            let server = Arc::clone(self);
            thread::spawn(move || {
                let reply = server.peers[peer].step(&messages);
                let mut node = server.node.lock();
                if node.is_killed() {
                    return;
                }
                match reply {
                    Ok(answers) => answers.iter().for_each(|answer| node.step(decode(answer))),
                    Err(_) => node.unreachable(peer),
                }
                let messages = node.settle();
                drop(node);
                server.send(messages);
            });
        }
    }
}

impl StepRpc for Server {
    fn step(&self, messages: Vec<Vec<u8>>) -> Vec<Vec<u8>> {
        let mut node = self.node.lock();
        let mut from = 0;
        if node.is_killed() {
            return Vec::new();
        }
        for message in &messages {
            let message: Message = decode(message);
            // A read names the server where it began, which need not be the caller.
            if message.get_msg_type() != MessageType::MsgReadIndex {
                from = message.from;
            }
            node.step(message);
        }
        let (answers, others): (Vec<_>, Vec<_>) =
            node.settle().into_iter().partition(|message| message.to == from);
        node.postpone(others);
        drop(node);
        self.driver.notify_one();
        answers.iter().map(encode).collect()
    }
}

/// Starts a thread with a name, which reports then show.
#[track_caller]
fn spawn(name: &str, body: impl FnOnce() + Send + 'static) {
    let started = thread::Builder::new().name(name.to_owned()).spawn(body);
    started.expect("a server needs its threads");
}

impl fmt::Debug for Raft {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Raft").finish_non_exhaustive()
    }
}
