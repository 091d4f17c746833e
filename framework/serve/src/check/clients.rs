//! The clients of the check, and the history that they record.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::time::Duration;

use hyper::Method;
use lab_history::{Action, History, KvInput};
use parking_lot::Mutex;
use tokio::time::{Instant, sleep, timeout};

use crate::http::Client;

/// The clients move on to new keys after this many operations. That keeps the values short, and the
/// linearizability check cheap.
const OPERATIONS_PER_KEY_PAIR: usize = 200;
/// After this long, a client leaves its operation pending, and begins the next.
const TIMEOUT: Duration = Duration::from_secs(3);

/// The history of all clients.
#[derive(Debug)]
pub(super) struct ClientHistory {
    began: Instant,
    pub(super) history: Mutex<History>,
    answer_count: AtomicUsize,
}

impl ClientHistory {
    pub(super) fn new() -> Self {
        Self { began: Instant::now(), history: Mutex::default(), answer_count: 0.into() }
    }

    pub(super) fn now(&self) -> Duration {
        self.began.elapsed()
    }

    pub(super) fn answer_count(&self) -> usize {
        self.answer_count.load(Relaxed)
    }

    pub(super) fn keys(&self) -> BTreeSet<String> {
        self.history.lock().operations().iter().map(|it| it.input.key.clone()).collect()
    }
}

/// One client. It sends each operation to a random server, which may be cut off.
#[derive(Debug)]
pub(super) struct CheckClient {
    number: usize,
    record: Arc<ClientHistory>,
    ports: Vec<u16>,
    connections: BTreeMap<u16, Client>,
}

impl CheckClient {
    pub(super) fn new(number: usize, record: &Arc<ClientHistory>, ports: &[u16]) -> Self {
        let record = Arc::clone(record);
        let ports = ports.to_vec();
        Self { number, record, ports, connections: BTreeMap::new() }
    }

    /// Runs operations until the task is aborted. An operation in flight then stays pending.
    pub(super) async fn work(mut self) {
        for count in 0..u64::MAX {
            let input = self.draw(count);
            self.operate(input).await;
            sleep(Duration::from_millis(rand::random_range(0..20))).await;
        }
    }

    /// Draws an operation. The keys `appends-N` get no puts, so their last values reveal every lost
    /// write.
    fn draw(&self, count: u64) -> KvInput {
        let pair = self.record.history.lock().operations().len() / OPERATIONS_PER_KEY_PAIR;
        let appends = format!("appends-{pair}");
        let mixed = format!("mixed-{pair}");
        let value = format!("({}.{count})", self.number);
        match rand::random_range(0..10) {
            0..5 => KvInput::append(appends, value),
            5 => KvInput::get(appends),
            6 => KvInput::append(mixed, value),
            7 => KvInput::put(mixed, value),
            _ => KvInput::get(mixed),
        }
    }

    /// Tries an operation once. Returns whether it got an answer.
    pub(super) async fn operate(&mut self, input: KvInput) -> bool {
        let port = self.ports[rand::random_range(0..self.ports.len())];
        // Without a connection nothing is sent, so the history needs no pending operation.
        let Ok(Some(mut connection)) = timeout(TIMEOUT, self.connection(port)).await else {
            return false;
        };
        let path = format!("/kv/{}", input.key);
        let (method, value) = match &input.action {
            Action::Get => (Method::GET, String::new()),
            Action::Put(value) => (Method::PUT, value.clone()),
            Action::Append(value) => (Method::POST, value.clone()),
        };
        let is_get = input.action == Action::Get;
        let operation = self.record.history.lock().call(self.number, input, self.record.now());
        match timeout(TIMEOUT, connection.send(method, &path, value)).await {
            Ok(Ok((status, text))) if status.is_success() => {
                let read = is_get.then_some(text);
                self.record.history.lock().end(operation, read, self.record.now());
                self.record.answer_count.fetch_add(1, Relaxed);
                self.connections.insert(port, connection);
                true
            }
            _ => false,
        }
    }

    async fn connection(&mut self, port: u16) -> Option<Client> {
        if let Some(mut connection) = self.connections.remove(&port)
            && connection.is_ready().await
        {
            return Some(connection);
        }
        Client::connect(port).await.ok()
    }
}
