//! Checks the applied commands against the answers of `start` (rules C3, C7). This needs no
//! message, so it also works for a Raft whose messages cannot be read.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::applied::Command;
use crate::{Breach, Check, Violation, shown};

/// The commands that the scenario has given to `start`, except the refused ones.
#[derive(Default)]
pub struct Proposals {
    /// The commands of the calls without an answer. If a server crashes in such a call, its command
    /// stays here, and may get any index.
    unanswered: Vec<Command>,
    /// The accepted commands, by the index that `start` has returned.
    accepted: BTreeMap<u64, Vec<Command>>,
}

impl Proposals {
    /// Records that the scenario is about to call `start`.
    pub fn begin(&mut self, command: &Command) {
        self.unanswered.push(command.clone());
    }

    /// Records the answer of that call: the index of the command, or `None` for a refusal.
    pub fn end(&mut self, command: &Command, index: Option<u64>) {
        if let Some(place) = self.unanswered.iter().rposition(|it| Arc::ptr_eq(it, command)) {
            self.unanswered.swap_remove(place);
        }
        if let Some(index) = index {
            self.accepted.entry(index).or_default().push(command.clone());
        }
    }

    /// Checks that a server has accepted `command` for the `index` at which `server` applies it. A
    /// no-op entry needs no `start`.
    pub fn check_applied(&self, server: usize, index: u64, command: &[u8]) -> Check {
        let has_it = |commands: &Vec<Command>| commands.iter().any(|it| **it == *command);
        if command.is_empty()
            || self.accepted.get(&index).is_some_and(has_it)
            || has_it(&self.unanswered)
        {
            return Ok(());
        }
        let seen = format!("server {server} applied {} at index {index}", shown(command));
        Err(match self.accepted.iter().rfind(|(_, commands)| has_it(commands)) {
            Some((promised, _)) => Violation::new(
                Breach::APPLIED_AT_OTHER_INDEX,
                format!("{} only at index {promised}, which `start` returned", shown(command)),
                seen,
            ),
            None => Violation::new(
                Breach::APPLIED_UNACCEPTED,
                "only commands that `start` of some server has accepted",
                seen,
            ),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn applied_at_7(answers: &[Option<u64>]) -> Option<Breach> {
        let command = Command::from(*b"x");
        let mut proposals = Proposals::default();
        for answer in answers {
            proposals.begin(&command);
            proposals.end(&command, *answer);
        }
        proposals.check_applied(0, 7, b"x").err().map(|it| it.breach)
    }

    #[test]
    fn a_command_may_be_applied_only_at_an_index_that_start_has_returned() {
        assert_eq!(applied_at_7(&[None, Some(7), Some(8)]), None);
        assert_eq!(applied_at_7(&[Some(6)]), Some(Breach::APPLIED_AT_OTHER_INDEX));
        assert_eq!(applied_at_7(&[None]), Some(Breach::APPLIED_UNACCEPTED));
        assert_eq!(applied_at_7(&[]), Some(Breach::APPLIED_UNACCEPTED));
    }

    #[test]
    fn a_no_op_and_the_command_of_an_open_call_may_have_any_index() {
        let mut proposals = Proposals::default();
        proposals.begin(&Command::from(*b"x"));
        assert!(proposals.check_applied(0, 7, b"x").is_ok(), "`start` may return later");
        assert!(proposals.check_applied(0, 8, b"").is_ok(), "a leader adds a no-op by itself");
    }
}
