//! Keeps the last changes of the variables that the servers show with `labrt::watch!`.

use std::collections::{BTreeMap, VecDeque};

use lab_messages::{Party, cut};
use lab_picture::micros;
use lab_record::{VariableChange, Variables};
use labrt_host::watch::{Action, JournalEntry};

use super::record::RunRecord;

/// With these limits, they fit into the record of a process.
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
        if CHANGES_MAX < self.changes.len() {
            self.changes.pop_front();
            self.is_cut = true;
        }
    }
}

impl RunRecord {
    /// `None` unless the run was recorded for them.
    pub fn into_variables(mut self) -> Option<Variables> {
        let Watched { changes, is_cut, .. } = self.watched.take()?;
        let changes = changes.into_iter().filter_map(|(at_us, machine, name, value)| {
            let Party::Server(id) = self.party_on(machine)? else { return None };
            let server = self.groups[id.group.0].names[id.number].clone();
            Some(VariableChange { at_us, server, name: name.to_owned(), value })
        });
        Some(Variables { is_cut, changes: changes.collect() })
    }
}
