//! The scripted controller: its configurations, and its faults.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use labapi::{Config, Controller};
use labrt::thread;
use parking_lot::Mutex;

/// The duration of a query. It is about that of a query to a real controller.
const QUERY_TIME: Duration = Duration::from_millis(4);
/// A party that is cut off from the controller tries again after this time.
const RETRY_PAUSE: Duration = Duration::from_millis(20);

/// The state of the scripted controller. It knows servers and clients by the names of their machines.
#[derive(Default)]
pub(super) struct Script {
    /// All configurations after number 0.
    pub(super) configs: Vec<Config>,
    pub(super) faults: ScriptFaults,
    pub(super) query_counts: BTreeMap<String, u64>,
}

#[derive(Default)]
pub(super) struct ScriptFaults {
    /// The queries of these parties wait.
    pub(super) cut_off: BTreeSet<String>,
    /// These clients learn of no configuration after the one with this number.
    pub(super) pinned: BTreeMap<String, u64>,
    /// Each answer takes this much longer, so it may be out of date when it arrives.
    pub(super) delay: Duration,
}

impl Script {
    pub(super) fn latest(&self) -> Config {
        self.configs.last().cloned().unwrap_or_default()
    }

    /// The answer to a query of `party`, and its delay. `None` while the party is cut off.
    fn answer(&mut self, party: &str, number: Option<u64>) -> Option<(Config, Duration)> {
        if self.faults.cut_off.contains(party) {
            return None;
        }
        *self.query_counts.entry(party.to_owned()).or_default() += 1;
        let known = self.faults.pinned.get(party).copied().unwrap_or(self.configs.len() as u64);
        let number = number.map_or(known, |number| number.min(known)) as usize;
        let config = self.configs[..number].last().cloned().unwrap_or_default();
        Some((config, QUERY_TIME + self.faults.delay))
    }
}

/// The handle through which one server or client asks the scripted controller.
pub(super) struct ScriptedController {
    pub(super) script: Arc<Mutex<Script>>,
    pub(super) party: String,
}

impl Controller for ScriptedController {
    fn query(&self, number: Option<u64>) -> Config {
        loop {
            let answer = self.script.lock().answer(&self.party, number);
            if let Some((config, delay)) = answer {
                thread::sleep(delay);
                return config;
            }
            thread::sleep(RETRY_PAUSE);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_fault_changes_only_the_answers_of_its_party() {
        let configs = (1..=3).map(|number| Config { number, ..Config::default() }).collect();
        let mut script = Script { configs, ..Script::default() };
        script.faults.pinned.insert("pinned".to_owned(), 1);
        script.faults.cut_off.insert("cut off".to_owned());
        let mut numbers = |party| {
            [Some(0), Some(2), Some(u64::MAX), None]
                .map(|asked| script.answer(party, asked).map(|(config, _)| config.number))
        };
        assert_eq!(numbers("other"), [0, 2, 3, 3].map(Some));
        assert_eq!(numbers("pinned"), [0, 1, 1, 1].map(Some));
        assert_eq!(numbers("cut off"), [None; 4]);
    }
}
