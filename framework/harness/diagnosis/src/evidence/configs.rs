//! The trail of a wrong configuration: the step in which the controller's history first went wrong, or
//! else the step that applied the change.
//!
//! A state's history is the list whose items each have the owners of all shards.

use lab_cluster::ClientRequest;
use lab_messages::Party;
use lab_report::SectionId;
use lab_rules::{Violation, counted, seconds};
use lab_trace::{Bracket, Call, Compound, Fields, WaitEnd};
use labapi::SHARD_COUNT;

use super::failed_run::{FailedRun, Strength};
use super::service_states::ServiceSections;
use crate::rule_id::RuleId::*;

/// The history may be in structs within the state, up to this depth.
const DEPTH_MAX: usize = 3;

/// The text of each configuration in a state.
fn configs_in(fields: &Fields) -> Vec<&str> {
    fields.iter().find_map(|(_, text)| history_in(text, DEPTH_MAX)).unwrap_or_default()
}

fn history_in(text: &str, depth: usize) -> Option<Vec<&str>> {
    let is_owners = |text: &str| {
        Compound::parse(text)
            .is_some_and(|list| list.items.len() == SHARD_COUNT && text.starts_with('['))
    };
    let is_config = |text| {
        Compound::parse(text).is_some_and(|it| it.items.iter().any(|it| is_owners(it.value)))
    };
    let compound = Compound::parse_unwrapped(text)?;
    if compound.bracket == Bracket::Square && is_config(compound.items.first()?.value) {
        return Some(compound.items.iter().map(|item| item.value).collect());
    }
    let depth = depth.checked_sub(1).filter(|_| compound.is_struct())?;
    compound.items.iter().find_map(|item| history_in(item.value, depth))
}

/// The first sign that a history is wrong.
enum Flaw<'a> {
    /// The configuration with this number is not the one that this other server has made.
    Differs(usize, Party),
    /// The configuration with this number no longer has this text.
    Changed(usize, &'a str),
    /// The history has this number, although clients have asked for fewer changes.
    Surplus(usize),
}

impl<'a> FailedRun<'a> {
    pub(super) fn follow_change(&mut self, violation: &Violation) {
        let Some(operation) = self.wrong_answer(violation) else { return };
        // A history is judged when the test is over, and later events explain nothing.
        self.at = operation.returned.unwrap_or(self.at);
        // The later copies of a request change nothing.
        let Some(call) = self.calls_of(operation).into_iter().find(|call| self.was_woken(call))
        else {
            return self.explain_answer(operation, violation);
        };
        if self.explain_history(call.to).is_some() {
            return;
        }
        let text = format!(
            "client {} asked {} for `{}` at {}",
            operation.client,
            self.name(call.to),
            operation.request,
            seconds(call.sent)
        );
        self.add_event(call.from, call.events.sent, text, None);
        self.add_application(call);
    }

    fn was_woken(&self, call: &Call) -> bool {
        let handler = call.handler.and_then(|number| self.trace.threads.all.get(&number));
        handler.is_some_and(|thread| matches!(thread.wait_end, Some(WaitEnd::Woken(..))))
    }

    /// Adds the step in which the history first went wrong in the group of `server`. `None` if no state
    /// shows a flaw.
    pub(super) fn explain_history(&mut self, server: Party) -> Option<()> {
        let all = self.service_sections(server, |text| history_in(text, DEPTH_MAX).is_some())?;
        let history = self.trace.states.as_ref()?;
        for sections in all.values() {
            // This asks for a sample of the states that the budget has left out.
            self.search.turns(history, sections, (), |_| ());
        }
        let (server, flaw) = self.first_flaw(&all)?;
        let name = self.name(server);
        match flaw {
            Flaw::Differs(number, other) => {
                self.add_config_step(&all, other, number, |it| it.is_some(), "made")?;
                self.add_config_step(&all, server, number, |it| it.is_some(), "made a different")?;
                let reason = format!(
                    "{name} and {} first differ in configuration {number}",
                    self.name(other)
                );
                self.clue(&[G2], Strength::Sign, &reason);
            }
            Flaw::Changed(number, old) => {
                let differs = |it: Option<&str>| it.is_some_and(|it| !Compound::are_equal(it, old));
                self.add_config_step(&all, server, number, differs, "changed its old")?;
                self.clue(
                    &[G3],
                    Strength::Strong,
                    &format!("{name} changed configuration {number}"),
                );
            }
            Flaw::Surplus(number) => {
                self.add_config_step(&all, server, number, |it| it.is_some(), "made")?;
                let changes = counted(number - 1, "change", "changes");
                let text = format!("clients had asked for no more than {changes} by then");
                self.add_timeless_sentence(server, text, None);
            }
        }
        Some(())
    }

    fn first_flaw(&self, all: &ServiceSections) -> Option<(Party, Flaw<'a>)> {
        let mut sections: Vec<(SectionId, Party)> =
            all.iter().flat_map(|(server, own)| own.iter().map(|id| (*id, *server))).collect();
        sections.sort_unstable();
        // The first text of each configuration, and the servers that have had it.
        let mut known: Vec<(&str, Vec<Party>)> = Vec::new();
        for (id, server) in sections {
            let section = self.section(id);
            let Some(fields) = section.after().filter(|_| section.has_changes()) else { continue };
            let configs = configs_in(fields);
            for (number, text) in configs.iter().enumerate() {
                let Some((first, holders)) = known.get_mut(number) else {
                    known.push((text, vec![server]));
                    continue;
                };
                match (Compound::are_equal(first, text), holders.contains(&server)) {
                    (true, true) => {}
                    (true, false) => holders.push(server),
                    (false, true) if self.last_restart(server).is_none() => {
                        return Some((server, Flaw::Changed(number, first)));
                    }
                    (false, _) => return Some((server, Flaw::Differs(number, holders[0]))),
                }
            }
            let changes = self.trace.operations.iter().filter(|it| {
                it.called < section.began && matches!(it.request, ClientRequest::Other(_))
            });
            let count = changes.count();
            if configs.len() > count + 1 {
                return Some((server, Flaw::Surplus(count + 1)));
            }
        }
        None
    }

    /// Adds the section after which the configuration `number` of `server` last began to satisfy `is_it`.
    fn add_config_step(
        &mut self,
        all: &ServiceSections,
        server: Party,
        number: usize,
        is_it: impl Fn(Option<&str>) -> bool,
        verb: &str,
    ) -> Option<()> {
        let holds = |fields: &Fields| is_it(configs_in(fields).get(number).copied());
        let turns = self.search.turns(self.trace.states.as_ref()?, &all[&server], false, holds)?;
        let id = self.search.locate(turns.iter().rfind(|turn| turn.after)?)?;
        let section = self.section(id);
        let (field, _) =
            section.after()?.iter().find(|(_, it)| history_in(it, DEPTH_MAX).is_some())?;
        let line = self.line_of_change(id, |change| change.overlaps(field));
        let name = self.name(server);
        let text = format!("at {}, {name} {verb} configuration {number}", seconds(section.began));
        self.add_sentence(server, section.began, text, line);
        Some(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_history_is_found_by_its_shape() {
        let config = format!("Config {{ number: 0, shards: {:?} }}", [0; SHARD_COUNT]);
        let count = |text: String| configs_in(&Fields::default().updated(&text)).len();
        assert_eq!(count(format!("S {{ a: [1], b: H {{ all: [{config}, {config}] }} }}")), 2);
        assert_eq!(count(format!("S {{ last_reply: {config}, waiting: [W {{ id: 1 }}] }}")), 0);
    }
}
