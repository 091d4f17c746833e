//! Checks that scripted leaders can write entries in the form of a submission.

use lab_messages::EntryId;
use lab_rules::{Breach, Violation};

use super::expect_log::DELIVERY_LIMIT;
use super::peers::{Overtaken, ScriptedPeers};

impl ScriptedPeers {
    /// Whether the subject takes the entries of a scripted leader. A script copies additional fields,
    /// so one that depends on the entry, such as a checksum, is wrong.
    ///
    /// If it does not, all servers are down afterwards. The scenario must then judge with real peers.
    pub fn fits_design(&self) -> bool {
        if !self.samples.has_extras() || self.applies_plain_entries() {
            return true;
        }
        let fields = match self.samples.entry_extras()[..] {
            [] => "the additional fields of AppendEntries".to_owned(),
            ref names => format!("the additional fields of an entry (`{}`)", names.join("`, `")),
        };
        self.check(Err(Violation::new(
            Breach::SCRIPT_MISFIT,
            format!("server {} to apply two committed entries of a scripted leader", self.subject),
            format!("it did not apply both; the test had copied {fields}"),
        )
        .within(DELIVERY_LIMIT)));
        self.all().for_each(|server| self.crash(server));
        self.referee().note(|notes| (notes.is_scripted, notes.stage) = (false, None));
        false
    }

    /// The simplest history: a new leader appends two entries one by one, and commits each.
    fn applies_plain_entries(&self) -> bool {
        const TRIES: usize = 8;
        let applies_next = |term| -> Result<bool, Overtaken> {
            let base = self.base();
            let next = EntryId { index: base.index + 1, term };
            Ok(self.append(term, base, &[self.committed_entry(next)], base.index)?
                && self.append(term, next, &[], next.index)?
                && self.applies_with_heartbeats(next.index)?)
        };
        let applies_both = |_| {
            // The terms of the scenario's own leaders are much higher.
            let term = self.state(self.subject)?.term + 10;
            Some(applies_next(term).ok()? && applies_next(term).ok()?)
        };
        self.reached((0..TRIES).find_map(applies_both), "a server that follows a scripted leader")
    }
}
