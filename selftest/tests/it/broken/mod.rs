//! Small Rafts that break one rule each.

mod lagging;
mod reference;
mod shown;
mod votes;

use std::sync::Arc;

use labapi::{ApplyMsg, NotLeader, Persister, Started, State};
use labrpc::{ClientEnd, Service};
use labrt::channel::{Receiver, Sender, bounded, unbounded};
use labrt::sync::Mutex;
use labrt::thread::{self, Builder};
use labrt::time::Duration;

pub(crate) use crate::idle::{Behaviour, submission};
pub(crate) use lagging::Lags;
pub(crate) use reference::{DeliversNothing, ForgetsTheTerm, NeverReturns, end_of};
pub(crate) use shown::{Extra, Shows};
pub(crate) use votes::VotesForAll;

/// No server ever starts an election (E2).
pub(crate) struct NeverElects;

impl Behaviour for NeverElects {
    fn make(_: Vec<ClientEnd>, _: usize, _: Arc<Persister>, _: Sender<ApplyMsg>) -> Self {
        Self
    }
}

/// Every server leads term 1 from the beginning (E5).
pub(crate) struct AllLead;

impl Behaviour for AllLead {
    fn make(_: Vec<ClientEnd>, _: usize, _: Arc<Persister>, _: Sender<ApplyMsg>) -> Self {
        Self
    }

    fn state(&self) -> State {
        State { term: 1, is_leader: true }
    }
}

/// A thread fails an assertion that names a rule (C2).
pub(crate) struct BreaksAnAssertion;

impl Behaviour for BreaksAnAssertion {
    fn make(_: Vec<ClientEnd>, me: usize, _: Arc<Persister>, _: Sender<ApplyMsg>) -> Self {
        let breaks = move || {
            thread::sleep(Duration::from_millis(100));
            assert_eq!(me, 3, "C2: only a leader counts replicas");
        };
        Builder::new().name("ticker".to_owned()).spawn(breaks).expect("a run gives threads");
        Self
    }
}

/// Its ticker needs a lock that another thread holds while it sleeps (L4).
pub(crate) struct SleepsUnderTheLock;

impl Behaviour for SleepsUnderTheLock {
    fn make(_: Vec<ClientEnd>, _: usize, _: Arc<Persister>, _: Sender<ApplyMsg>) -> Self {
        let lock = Arc::new(Mutex::new(()));
        let needed = Arc::clone(&lock);
        thread::spawn(move || {
            let _held = lock.lock();
            thread::sleep(Duration::from_secs(3600));
        });
        thread::spawn(move || {
            thread::sleep(Duration::from_millis(100));
            drop(needed.lock());
        });
        Self
    }
}

/// No server starts an election (E2). A thread sleeps while it holds a lock that only it needs.
pub(crate) struct SleepsUnderALockOfItsOwn;

impl Behaviour for SleepsUnderALockOfItsOwn {
    fn make(_: Vec<ClientEnd>, _: usize, _: Arc<Persister>, _: Sender<ApplyMsg>) -> Self {
        thread::spawn(|| {
            let lock = Mutex::new(());
            let _held = lock.lock();
            thread::sleep(Duration::from_secs(3600));
        });
        Self
    }
}

/// A thread sleeps under the lock that `start` needs (L4).
pub(crate) struct SleepsUnderTheMainLock(Arc<Mutex<()>>);

impl Behaviour for SleepsUnderTheMainLock {
    fn make(_: Vec<ClientEnd>, _: usize, _: Arc<Persister>, _: Sender<ApplyMsg>) -> Self {
        let lock = Arc::new(Mutex::new(()));
        let main = Arc::clone(&lock);
        let sleeps = move || {
            let _held = main.lock();
            thread::sleep(Duration::from_millis(100));
        };
        Builder::new().name("ticker".to_owned()).spawn(sleeps).expect("a run gives threads");
        Self(lock)
    }

    fn start(&self, _: Vec<u8>) -> Result<Started, NotLeader> {
        let _held = self.0.lock();
        Err(NotLeader)
    }
}

/// Sends under a lock that the receiver needs (L4, L7).
pub(crate) struct SendsUnderTheLock;

impl Behaviour for SendsUnderTheLock {
    fn make(_: Vec<ClientEnd>, _: usize, _: Arc<Persister>, _: Sender<ApplyMsg>) -> Self {
        let lock = Arc::new(Mutex::new(()));
        let needed = Arc::clone(&lock);
        let (sender, receiver) = bounded(0);
        thread::spawn(move || receiver.iter().for_each(|()| drop(needed.lock())));
        thread::spawn(move || {
            let _held = lock.lock();
            while sender.send(()).is_ok() {}
        });
        Self
    }
}

/// Two threads take two locks, each in its own order (L7).
pub(crate) struct TakesLocksInBothOrders;

impl Behaviour for TakesLocksInBothOrders {
    fn make(_: Vec<ClientEnd>, _: usize, _: Arc<Persister>, _: Sender<ApplyMsg>) -> Self {
        let locks: Arc<[Mutex<()>; 2]> = Arc::default();
        for first in [0, 1] {
            let locks = Arc::clone(&locks);
            thread::spawn(move || {
                let _first = locks[first].lock();
                thread::sleep(Duration::from_millis(100));
                drop(locks[1 - first].lock());
            });
        }
        Self
    }
}

/// `start` waits forever (C7).
pub(crate) struct StartsForEver;

impl Behaviour for StartsForEver {
    fn make(_: Vec<ClientEnd>, _: usize, _: Arc<Persister>, _: Sender<ApplyMsg>) -> Self {
        Self
    }

    fn start(&self, _: Vec<u8>) -> Result<Started, NotLeader> {
        thread::sleep(Duration::from_secs(3600));
        Err(NotLeader)
    }
}

/// Server 0 leads term 1 from the beginning, and accepts all commands.
struct ServerZero {
    me: usize,
    given: Sender<Vec<u8>>,
    count: Mutex<u64>,
}

impl ServerZero {
    /// The view of server `me`, and the commands that it receives.
    fn of(me: usize) -> (Self, Receiver<Vec<u8>>) {
        let (given, taken) = unbounded();
        (Self { me, given, count: Mutex::new(0) }, taken)
    }

    fn start(&self, command: Vec<u8>) -> Result<Started, NotLeader> {
        if self.me != 0 {
            return Err(NotLeader);
        }
        let mut count = self.count.lock();
        *count += 1;
        let _ = self.given.send(command);
        Ok(Started { index: *count, term: 1 })
    }

    fn state(&self) -> State {
        State { term: 1, is_leader: self.me == 0 }
    }
}

/// Server 0 leads term 1, and applies each command at once. The others never learn of it (C4).
pub(crate) struct AppliesAlone {
    leader: ServerZero,
}

impl Behaviour for AppliesAlone {
    fn make(_: Vec<ClientEnd>, me: usize, _: Arc<Persister>, apply: Sender<ApplyMsg>) -> Self {
        let (leader, taken) = ServerZero::of(me);
        thread::spawn(move || {
            for (index, command) in (1..).zip(&taken) {
                let _ = apply.send(ApplyMsg::Command { index, command });
            }
        });
        Self { leader }
    }

    fn start(&self, command: Vec<u8>) -> Result<Started, NotLeader> {
        self.leader.start(command)
    }

    fn state(&self) -> State {
        self.leader.state()
    }
}

labrpc::service! {
    /// Receives entries from server 0, several in one message.
    pub(crate) trait Follower {
        /// The next entries.
        fn deliver(&self, args: Vec<(u64, Vec<u8>)>) -> ();
    }
    /// Sends entries.
    pub(crate) client FollowerClient;
}

/// Server 0 leads term 1 and sends every command to all servers, also to itself. Each server
/// applies it while it holds its lock (L4).
pub(crate) struct DeliversUnderTheLock {
    leader: ServerZero,
    log: Arc<LockedLog>,
}

struct LockedLog {
    last: Mutex<u64>,
    apply: Sender<ApplyMsg>,
}

impl Follower for LockedLog {
    fn deliver(&self, entries: Vec<(u64, Vec<u8>)>) {
        let mut last = self.last.lock();
        for (index, command) in entries {
            let _ = self.apply.send(ApplyMsg::Command { index, command });
            *last = index;
        }
    }
}

impl Behaviour for DeliversUnderTheLock {
    fn make(peers: Vec<ClientEnd>, me: usize, _: Arc<Persister>, apply: Sender<ApplyMsg>) -> Self {
        let (leader, taken) = ServerZero::of(me);
        let peers: Vec<_> = peers.into_iter().map(FollowerClient::new).collect();
        thread::spawn(move || {
            let mut indexes = 1..;
            while let Ok(first) = taken.recv() {
                // Commands that arrive in the next moment travel in the same message.
                thread::sleep(Duration::from_millis(5));
                let commands = std::iter::once(first).chain(taken.try_iter());
                let entries: Vec<_> = commands.zip(indexes.by_ref()).map(|(c, i)| (i, c)).collect();
                for peer in &peers {
                    while peer.deliver(&entries).is_err() {}
                }
            }
        });
        let log = Arc::new(LockedLog { last: Mutex::new(0), apply });
        Self { leader, log }
    }

    fn services(&self) -> Vec<Service> {
        vec![self.log.clone().into_service()]
    }

    fn start(&self, command: Vec<u8>) -> Result<Started, NotLeader> {
        self.leader.start(command)
    }

    fn state(&self) -> State {
        self.leader.state()
    }

    fn snapshot(&self, index: u64, _: Vec<u8>) {
        let last = self.log.last.lock();
        assert!(index <= *last, "N9: a snapshot of what was delivered");
    }
}
