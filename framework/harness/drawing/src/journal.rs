//! The events that the submission adds itself: the lines that it logs, and its watched variables.

use lab_picture::Kind;
use lab_trace::line_of;
use labrt_host::watch::{Action, JournalEntry, name_of_row};

use crate::events::Drawing;
use crate::text::Happening;

const TEXT_CHARS_MAX: usize = 400;

impl Drawing<'_> {
    pub(crate) fn on_journal(&mut self, JournalEntry { by, action, .. }: &JournalEntry) {
        let party = by.and_then(|by| self.trace.party_on(by.machine?));
        let lane = party.map_or(self.others(), |party| self.lane_of(party));
        let client = party.and_then(|party| party.client());
        let subject = client.map_or(String::new(), |client| format!("client {client}: "));
        let shortened = |text: &str| text.chars().take(TEXT_CHARS_MAX).collect::<String>();
        let (place, source) = match action {
            Action::Logs { text: message, source } => {
                (self.say_aside(lane, subject + &shortened(message), Kind::Print), source.clone())
            }
            Action::Watches(name, value) => {
                let name = subject + name_of_row(name);
                let value = shortened(value);
                if self.lanes[lane].watched.insert(name.clone(), value.clone()).as_ref()
                    == Some(&value)
                {
                    return;
                }
                let place = self.say_aside(lane, format!("{name} = {value}"), Kind::Quiet);
                self.events[place].now.watched.insert(name, value);
                (place, by.and_then(|by| line_of(by.place)))
            }
            _ => return,
        };
        self.events[place].source = source.unwrap_or_default();
        self.events[place].client = client;
    }

    /// Adds an event that is never blamed for a violation. If it is quiet, the events before and
    /// after it can still be merged.
    pub(crate) fn say_aside(&mut self, lane: usize, text: impl Into<String>, kind: Kind) -> usize {
        let latest = self.lanes[lane].latest;
        let last_event = self.lanes[lane].last_event;
        let place = self.push(lane, Happening::Message(text.into()), kind);
        self.lanes[lane].latest = latest;
        // A visible line stays the last event, so that no later event is merged across it.
        if kind == Kind::Quiet {
            self.lanes[lane].last_event = last_event;
        }
        place
    }
}
