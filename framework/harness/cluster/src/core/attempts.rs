//! Records the requests and replies of slow client operations. If an operation hangs, the failure
//! report uses them to show where it is stuck.

use std::collections::BTreeMap;
use std::time::Duration;

use lab_messages::cut;
use lab_rules::{counted, seconds};
use labgob::Value;
use labrpc_host::{Event, Stage};

/// Recording begins when an operation has taken this long. Most end sooner, and cost no copies.
const LONG: Duration = Duration::from_millis(500);
const SERVERS_MAX: usize = 7;
const REPLY_CHARS_MAX: usize = 80;

/// The current operation of each client, by the number of its machine.
#[derive(Default)]
pub(crate) struct Attempts(BTreeMap<u32, Operation>);

struct Operation {
    client: usize,
    called: Duration,
    /// The requests and replies so far, by the name of the server.
    asked: BTreeMap<String, Exchange>,
}

#[derive(Default)]
struct Exchange {
    request_count: u64,
    reply_count: u64,
    last_reply: Vec<u8>,
    replies_differ: bool,
}

impl Attempts {
    pub(crate) fn begin(&mut self, client: usize, machine: u32, called: Duration) {
        self.0.insert(machine, Operation { client, called, asked: BTreeMap::new() });
    }

    pub(crate) fn see(&mut self, event: &Event<'_>) {
        let message = &event.message;
        let operation = message.caller_machine().and_then(|machine| self.0.get_mut(&machine));
        let Some(operation) = operation.filter(|it| it.called + LONG <= event.at) else { return };
        if event.stage == Stage::RequestSent {
            operation.asked.entry(message.called().to_owned()).or_default().request_count += 1;
        } else if let Some(exchange) = operation.asked.get_mut(message.called()) {
            exchange.replies_differ |=
                exchange.reply_count > 0 && exchange.last_reply != message.bytes();
            exchange.reply_count += 1;
            message.bytes().clone_into(&mut exchange.last_reply);
        }
    }

    /// One line for each server that `client` has asked in its last operation.
    pub(crate) fn describe(&self, client: usize) -> Vec<String> {
        let Some(operation) = self.0.values().find(|it| it.client == client) else {
            return Vec::new();
        };
        let since = seconds(operation.called + LONG);
        let title = match operation.asked.len() {
            0 => return vec![format!("from {since} on, client {client} has sent no request")],
            1 => format!("from {since} on, client {client} has asked only one server:"),
            count => format!("from {since} on, client {client} has asked {count} servers:"),
        };
        let lines = operation.asked.iter().take(SERVERS_MAX).map(|(server, exchange)| {
            let times = counted(exchange.request_count, "time", "times");
            format!("  {server}: {times}, {}", exchange.describe_replies())
        });
        [title].into_iter().chain(lines).collect()
    }
}

impl Exchange {
    fn describe_replies(&self) -> String {
        let reply = cut(Value::new(&self.last_reply).to_string(), REPLY_CHARS_MAX);
        match self.reply_count {
            0 => "with no reply".to_owned(),
            1 => format!("with the one reply {reply}"),
            count if self.replies_differ => format!("with {count} replies, the last one {reply}"),
            count => format!("with {count} replies, each {reply}"),
        }
    }
}
