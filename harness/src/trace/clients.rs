//! The operations of clients, and their answers. They are in the lane after the servers.

use lab_picture::Kind;
use labapi::Config;

use super::events::Trace;
use crate::linearizability::{Action, KvInput};

/// Shows at most this many characters of a value. It grows at its end, so the end is shown.
const VALUE_CHARS_MAX: usize = 12;

impl Trace {
    pub(crate) fn operation_called(&mut self, client: usize, input: &KvInput) {
        let KvInput { key, action } = input;
        let words = match action {
            Action::Get => format!("get {key}"),
            Action::Put(value) => format!("put {key} = {}", end_of(value)),
            Action::Append(value) => format!("append {key} + {}", end_of(value)),
        };
        self.begins_operation(client, &words, Some(input));
    }

    pub(crate) fn operation_returned(&mut self, client: usize, answer: Option<&str>) {
        let words = answer.map_or("done".to_owned(), |value| format!("got {}", end_of(value)));
        self.client_hears(client, &words);
    }

    /// A client begins a request to any service.
    pub(crate) fn client_asks(&mut self, client: usize, words: &str) {
        self.begins_operation(client, words, None);
    }

    fn begins_operation(&mut self, client: usize, words: &str, input: Option<&KvInput>) {
        self.record.begins_operation(client, words, input);
        let place = self.say(self.others(), format!("client {client}: {words}"), Kind::Step);
        self.events[place].client = Some(client);
        self.operations.insert(client, place);
    }

    /// The request of a client has ended.
    pub(crate) fn client_hears(&mut self, client: usize, words: &str) {
        self.record.ends_operation(client);
        let place = self.say(self.others(), format!("client {client}: {words}"), Kind::Step);
        self.events[place].client = Some(client);
        let answer = self.answers.remove(&client);
        self.events[place].cause = answer.or(self.operations.get(&client).copied());
    }

    /// The party with this name has got a configuration from the controller.
    pub(crate) fn queried(&mut self, party: &str, asked: Option<u64>, got: u64) {
        self.record.queried(self.directory.party(party), asked, got);
    }

    /// The controller has a new configuration.
    pub(crate) fn configured(&mut self, config: &Config) {
        self.record.configured(config);
        let place =
            self.say(self.others(), format!("configuration {}", config.number), Kind::Fault);
        self.events[place].detail = format!("owners {:?}", config.shards);
    }
}

fn end_of(value: &str) -> String {
    let left_out = value.chars().count().saturating_sub(VALUE_CHARS_MAX);
    let end: String = value.chars().skip(left_out).collect();
    if left_out == 0 { format!("`{end}`") } else { format!("`...{end}`") }
}
