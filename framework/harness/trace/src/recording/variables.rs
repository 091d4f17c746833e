//! Keeps the last changes of the variables that the servers show with `labrt::watch!`.

use std::collections::{BTreeMap, VecDeque};

use lab_messages::cut;
use lab_record::{VariableChange, Variables};
use lab_report::evidence::micros;
use labrt_host::watch::{Action, JournalEntry};

/// These limits keep the variables small enough for a record.
const CHANGES_MAX: usize = 30_000;
const VALUE_CHARS_MAX: usize = 300;

#[derive(Default)]
pub(crate) struct Watched {
    /// The present values, by machine and name.
    values: BTreeMap<(u32, &'static str), String>,
    /// The time, the machine, the name and the value of each change.
    changes: VecDeque<(u64, u32, &'static str, String)>,
    is_cut: bool,
}

impl Watched {
    pub(super) fn read(&mut self, entry: &JournalEntry) {
        let Action::Watches(name, value) = &entry.action else { return };
        let Some(machine) = entry.by.and_then(|by| by.machine) else { return };
        if self.values.insert((machine, name), value.clone()).as_ref() == Some(value) {
            return;
        }
        let value = cut(value.clone(), VALUE_CHARS_MAX);
        self.changes.push_back((micros(entry.at), machine, name, value));
        if self.changes.len() > CHANGES_MAX {
            self.changes.pop_front();
            self.is_cut = true;
        }
    }

    /// Converts the changes for a record. `server_on` returns the name of the server on a machine.
    pub(super) fn into_variables(self, server_on: impl Fn(u32) -> Option<String>) -> Variables {
        let changes = self.changes.into_iter().filter_map(|(at_us, machine, name, value)| {
            Some(VariableChange {
                at_us,
                server: server_on(machine)?,
                name: name.to_owned(),
                value,
            })
        });
        Variables { is_cut: self.is_cut, changes: changes.collect(), drawn: Vec::new() }
    }
}
