//! Follows a written value through the real states of a service, to the step that lost or doubled it.
//!
//! The values of the tests are unique strings, so this needs no field name: a state has a value if its
//! `Debug` text has it after the key.

use std::collections::BTreeMap;
use std::time::Duration;

use lab_messages::Party;
use lab_report::{FieldChange, SectionId};
use lab_rules::seconds;
use lab_trace::{ActionKind, Call, Fields, Operation, Turn};

use super::failed_run::{FailedRun, Strength};
use super::service_states::{Reset, ServiceSections};
use super::writes::contains;
use crate::rule_id::RuleId::{self, *};

/// A written value, and its way through the states of all servers.
pub(super) struct Journey<'a> {
    text: &'a str,
    /// Its key, in quotes.
    key: String,
    /// The text that comes before the value in a state.
    label: String,
    since: Duration,
    sections: ServiceSections,
    /// The changes in how often each server has the value: 0, 1 or 2 times.
    turns: BTreeMap<Party, Vec<Turn<usize>>>,
    resets: Vec<Reset<'a>>,
}

impl Journey<'_> {
    fn is_about(&self, change: &FieldChange) -> bool {
        [&change.name, &change.before, &change.after].iter().any(|it| it.contains(&self.key))
    }

    /// The turns of all servers after which the state has the value `count` times.
    fn turns_to(&self, count: usize) -> impl Iterator<Item = (Party, &Turn<usize>)> {
        let all = self.turns.iter().flat_map(|(server, all)| all.iter().map(|it| (*server, it)));
        all.filter(move |(_, turn)| turn.after == count)
    }
}

/// How often the first string after `label` has `text`, at most twice. A state may have several copies of
/// a key, and the one with the most counts.
fn count_in(fields: &Fields, label: &str, text: &str) -> usize {
    let after_labels = fields.iter().flat_map(|(_, field)| field.split(label).skip(1));
    let strings = after_labels.filter_map(|rest| rest.split('"').nth(1));
    strings.map(|string| string.matches(text).take(2).count()).max().unwrap_or(0)
}

impl<'a> FailedRun<'a> {
    /// The journey of `write` up to the answer of `read`. `None` if the states do not show it.
    pub(super) fn trace_value(&mut self, write: &'a Operation, read: &Call) -> Option<Journey<'a>> {
        let (key, text) = write.written().filter(|(_, text)| !text.is_empty())?;
        let key = format!("{key:?}");
        let history = self.trace.states.as_ref()?;
        let sections = self.service_sections(read.to, |field| field.contains(&key))?;
        // A cache of requests has the key too, so prefer the entries of a map.
        let entry = format!("{key}: ");
        let mut states = sections.values().flatten().filter_map(|it| self.section(*it).after());
        let has_map = states.any(|fields| fields.iter().any(|(_, it)| it.contains(&entry)));
        let label = if has_map { entry } else { key.clone() };

        let time = write.called..=read.answered()?;
        let mut turns = BTreeMap::new();
        for (server, all) in &sections {
            let mut own = all.clone();
            own.retain(|it| time.contains(&self.section(*it).began));
            let count = |fields: &Fields| count_in(fields, &label, text);
            turns.insert(*server, self.search.turns(history, &own, 0, count));
        }
        let turns =
            turns.into_iter().map(|(server, it)| Some((server, it?))).collect::<Option<_>>()?;
        let resets = self.resets(&sections);
        let journey = Journey { text, key, label, since: write.called, sections, turns, resets };
        let has_arrived = journey.turns.values().any(|turns| !turns.is_empty());
        has_arrived.then_some(journey)
    }

    /// Adds the section of `turn` to the trail. `None` if only another replay can show it.
    fn add_turn(&mut self, journey: &Journey<'_>, turn: &Turn<usize>) -> Option<SectionId> {
        let id = self.search.locate(turn)?;
        let server = self.server_of(id)?;
        let at = self.section(id).began;
        let name = self.name(server);
        // The search assumes that no state has the value before the write, but a put may have left it there.
        let before = self.section(id).before().map(|it| count_in(it, &journey.label, journey.text));
        if turn.after > 0 && before == Some(turn.after) {
            let text =
                format!("at {}, the state of {name} already had `{}`", seconds(at), journey.text);
            self.add_sentence(server, at, text, None);
            return Some(id);
        }
        let what = match turn.after {
            0 => "left",
            1 => "entered",
            _ => "entered, a second time,",
        };
        let text = format!("at {}, `{}` {what} the state of {name}", seconds(at), journey.text);
        self.add_sentence(server, at, text, self.line_of_change(id, |it| journey.is_about(it)));
        Some(id)
    }

    fn began(&self, turn: &Turn<usize>) -> Duration {
        self.section(turn.seen).began
    }

    /// The last call between two groups that took the value to the group of `server` by this time.
    fn carrier(&self, journey: &Journey<'_>, server: Party, until: Duration) -> Option<&'a Call> {
        let text = journey.text.as_bytes();
        self.calls().rfind(|call| {
            let is_in_time = |at: Option<Duration>| at.is_some_and(|at| at <= until);
            let is_pushed = call.to.group() == server.group()
                && is_in_time(call.arrived)
                && contains(&call.request, text);
            let is_pulled = call.from.group() == server.group()
                && is_in_time(call.delivered)
                && call.reply.as_ref().is_some_and(|(_, reply)| contains(reply, text));
            is_between_groups(call) && (is_pushed || is_pulled)
        })
    }

    /// Adds a call that moves a shard, and focuses on the side that has sent the shard.
    fn add_move(&mut self, opening: &str, call: &Call, journey: &Journey<'_>) {
        self.add_exchange(opening, call);
        if contains(&call.request, journey.key.trim_matches('"').as_bytes()) {
            self.timeline.acquit(self.answering_line(call).source.as_deref());
        }
    }

    fn rule_of_snapshots(&self) -> RuleId {
        if self.trace.configs.is_empty() { K8 } else { M9 }
    }

    /// Explains why the state of some server has the value twice. Returns the rule that this points to,
    /// unless the log must decide it. `None` if no state has it twice.
    pub(super) fn explain_doubling(&mut self, journey: &Journey<'a>) -> Option<Option<RuleId>> {
        let (_, first) = journey.turns_to(1).min_by_key(|(_, turn)| turn.seen)?;
        let between = |server: Party, turn: &Turn<usize>| {
            let time = self.began(first)..=self.began(turn);
            let reset = Self::last_reset(&journey.resets, server, time);
            (reset, self.carrier(journey, server, self.began(turn)))
        };
        // A server that doubles the value without a reset or a move shows that these are not to blame.
        let (server, second) = journey.turns_to(2).min_by_key(|(server, turn)| {
            (!matches!(between(*server, turn), (None, None)), turn.seen)
        })?;
        let (reset, carrier) = between(server, second);
        let first_id = self.add_turn(journey, first);
        let (first_id, second_id) = first_id.zip(self.search.locate(second))?;

        // If both steps note the request in the same way, the server had lost its first note.
        let notes = self.section(first_id).changes();
        let lost = self.section(second_id).changes().into_iter().find(|change| {
            let is_note = !journey.is_about(change) && change.after.contains(char::is_numeric);
            is_note && notes.iter().any(|it| (&it.name, &it.after) == (&change.name, &change.after))
        });
        let is_lost =
            |change: &FieldChange| lost.as_ref().is_some_and(|it| change.overlaps(&it.name));
        if lost.is_some() {
            self.add_turn(journey, second);
        }
        let mut rule = None;
        if let Some(reset) = reset {
            self.add_origin(reset, "");
            self.add_reset(reset, &journey.sections[&server], is_lost);
            rule = Some(self.rule_of_snapshots());
        }
        if let Some(call) = carrier.filter(|it| reset.is_none_or(|reset| reset.action.at < it.sent))
        {
            self.add_move("the value moved with", call, journey);
            let arrival =
                journey.turns[&server].iter().rfind(|it| it.after == 1 && it.seen < second.seen);
            arrival.and_then(|turn| self.add_turn(journey, turn));
            rule = Some(M6);
        }
        if lost.is_none() {
            self.add_turn(journey, second);
        }
        Some(rule.filter(|_| lost.is_some()))
    }

    /// Explains why the server that answered `read` lacked the value. `None` if it had the value.
    pub(super) fn explain_loss(&mut self, journey: &Journey<'a>, read: &'a Call) -> Option<()> {
        let server = read.to;
        let own = journey.turns.get(&server)?.last();
        if own.is_some_and(|turn| turn.after > 0) {
            return None;
        }
        // The value was last in the group of the server that it has entered last.
        let (holder, _) = journey.turns_to(1).max_by_key(|(_, turn)| turn.seen)?;
        let in_its_group = journey.turns_to(1).filter(|(it, _)| it.group() == holder.group());
        let (_, arrival) = in_its_group.min_by_key(|(_, turn)| turn.seen)?;
        let (_, first) = journey.turns_to(1).min_by_key(|(_, turn)| turn.seen)?;
        self.add_turn(journey, first);
        if holder.group() != server.group() {
            return self.explain_missed_move(journey, holder, arrival, read);
        }
        let until = own.map_or(self.at, |turn| self.began(turn));
        let reset = Self::last_reset(&journey.resets, server, journey.since..=until);
        let Some(left) = own else {
            self.add_exchange("the read is", read);
            let text = format!("the state of {} has never had that value", self.name(server));
            self.add_timeless_sentence(server, text, None);
            match reset {
                Some(reset) => self.explain_reset(journey, reset, false),
                None => drop(self.add_turn(journey, first)),
            }
            return Some(());
        };
        let id = self.search.locate(left)?;
        let is_cause = |reset: &Reset<'_>| {
            let own = &journey.sections[&server];
            let next = own.iter().find(|it| reset.action.at <= self.section(**it).began);
            reset.restore == Some(id)
                || reset.action.kind == ActionKind::Restarts && next == Some(&id)
        };
        match reset.filter(is_cause) {
            Some(reset) => self.explain_reset(journey, reset, true),
            None => drop(self.add_turn(journey, left)),
        }
        Some(())
    }

    /// Explains a reset after which its server lacked the value. Either the snapshot or its use is wrong.
    fn explain_reset(&mut self, journey: &Journey<'a>, reset: Reset<'a>, had_value: bool) {
        let bytes = reset.snapshot.and_then(|it| it.bytes.as_deref());
        let has_value = bytes.map(|bytes| contains(bytes, journey.text.as_bytes()));
        let remark = match has_value {
            Some(true) => ", which has that value",
            Some(false) => ", which lacks that value",
            None => "",
        };
        // A server that installs a snapshot without a value that it has goes back in the log.
        let goes_back = had_value && reset.action.kind != ActionKind::Restarts;
        let is_use_wrong = has_value != Some(false) || goes_back;
        if is_use_wrong {
            self.add_origin(reset, remark);
        }
        self.add_reset(reset, &journey.sections[&reset.action.by], |it| journey.is_about(it));
        if !is_use_wrong {
            self.add_origin(reset, remark);
        }
        if reset.snapshot.is_none() {
            return;
        }
        let rule = self.rule_of_snapshots();
        let reason =
            format!("{} has lacked the value since its last snapshot", self.name(reset.action.by));
        self.clue(&[rule], Strength::Strong, &reason);
        let hint = match (has_value, goes_back) {
            (Some(true), _) => {
                "restore the whole state from the snapshot, both in `make` and from the apply channel"
            }
            (_, true) => "ignore a snapshot that ends before the last index that you have applied",
            _ => {
                "a snapshot must have the effect of every entry up to its index, and every later entry must be applied"
            }
        };
        self.advise(rule, hint);
    }

    /// Explains a value that `holder` had, and that never reached the state of the group that was read.
    fn explain_missed_move(
        &mut self,
        journey: &Journey<'a>,
        holder: Party,
        arrival: &Turn<usize>,
        read: &'a Call,
    ) -> Option<()> {
        let left = journey.turns[&holder].last().filter(|turn| turn.after == 0);
        let is_move = |call: &&Call| {
            let groups = [call.from.group(), call.to.group()];
            groups.contains(&holder.group()) && groups.contains(&read.to.group())
        };
        let key = journey.key.trim_matches('"').as_bytes();
        let has_key = |call: &&Call| {
            contains(&call.request, key) || call.reply.iter().any(|(_, reply)| contains(reply, key))
        };
        if let Some(call) = self.carrier(journey, read.to, self.at) {
            self.add_exchange("the value was sent to the other group with", call);
            self.add_exchange("the read is", read);
        } else if let Some(left) = left {
            self.add_exchange("the read is", read);
            self.add_turn(journey, left)?;
        } else if let Some(call) = self.calls().filter(is_move).rfind(has_key) {
            self.add_move("the key moved without that value, with", call, journey);
            if call.sent < self.began(arrival) {
                self.add_turn(journey, arrival)?;
            }
        } else {
            self.add_exchange("the read is", read);
        }
        let text = format!("the state of {} lacked that value at the read", self.name(read.to));
        self.add_final_sentence(read.to, text, None);
        Some(())
    }
}

fn is_between_groups(call: &Call) -> bool {
    call.from.group().is_some_and(|group| Some(group) != call.to.group())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_value_counts_only_in_the_string_of_its_key() {
        let count = |text| count_in(&Fields::default().updated(text), r#""k": "#, "x 1 y");
        assert_eq!(count(r#"S { map: {"k": "x 0 yx 1 y"}, last: "x 1 y" }"#), 1);
        assert_eq!(count(r#"S { map: {"k": Entry { version: 1, value: "x 1 yx 1 y" }} }"#), 2);
        assert_eq!(count(r#"S { live: {"k": "x 1 y"}, frozen: {"k": "x 1 y"} }"#), 1);
        assert_eq!(count(r#"S { map: {"k": "x 0 y", "l": "x 1 y"} }"#), 0);
    }
}
