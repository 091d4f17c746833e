//! The operations of clients, and their answers. They are in the lane after the servers.

use lab_picture::Kind;

use super::events::Trace;
use crate::linearizability::{Action, KvInput};

/// Shows at most this many characters of a value. It grows at its end, so the end is shown.
const VALUE_CHARS_MAX: usize = 12;

impl Trace {
    pub(crate) fn operation_called(&mut self, client: usize, input: &KvInput) {
        let KvInput { key, action } = input;
        let words = match action {
            Action::Get => format!("client {client}: get {key}"),
            Action::Put(value) => format!("client {client}: put {key} = {}", end_of(value)),
            Action::Append(value) => format!("client {client}: append {key} + {}", end_of(value)),
        };
        let place = self.say(self.others(), words, Kind::Step);
        self.events[place].client = Some(client);
        self.operations.insert(client, place);
    }

    pub(crate) fn operation_returned(&mut self, client: usize, answer: Option<&str>) {
        let words = match answer {
            Some(value) => format!("client {client}: got {}", end_of(value)),
            None => format!("client {client}: done"),
        };
        let place = self.say(self.others(), words, Kind::Step);
        self.events[place].client = Some(client);
        let answer = self.answers.remove(&client);
        self.events[place].cause = answer.or(self.operations.get(&client).copied());
    }
}

fn end_of(value: &str) -> String {
    let left_out = value.chars().count().saturating_sub(VALUE_CHARS_MAX);
    let end: String = value.chars().skip(left_out).collect();
    if left_out == 0 { format!("`{end}`") } else { format!("`...{end}`") }
}
