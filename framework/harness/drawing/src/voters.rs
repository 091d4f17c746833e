//! The events of part 5C: target configurations, and the voters that each server names.

use lab_messages::{GroupIndex, Party, ServerId};
use lab_picture::Kind;
use lab_rules::VotersAnswer;
use lab_rules::voters::{ServerSet, in_words, members};
use labapi::extensions::{Declined, Voters};

use crate::events::Drawing;

impl Drawing<'_> {
    pub(crate) fn founded(&mut self, group: GroupIndex, initial_voters: &ServerSet) {
        for number in 0..self.trace.groups[group.0].len() {
            let lane = self.lane_of(Party::Server(ServerId { group, number }));
            let text = if initial_voters.contains(&number) {
                "is an initial voter"
            } else {
                "is a non-voter"
            };
            let place = self.say(lane, text, Kind::Step);
            self.events[place].now.voters = Some(format!("{initial_voters:?}"));
            self.events[place].now.is_spare = Some(!initial_voters.contains(&number));
            self.lanes[lane].voters = Some(initial_voters.clone().into());
        }
        self.latest_voters.insert(group, (0, initial_voters.clone()));
    }

    /// Adds an event for a call of `change_voters`. A test repeats that call constantly, so only a
    /// new target or a new term gets an event.
    pub(crate) fn gets_target(&mut self, server: usize, target: &ServerSet) {
        let lane = &mut self.lanes[server];
        let given = Some((lane.shown.term, target.clone()));
        if lane.target != given {
            lane.target = given;
            lane.target_declined = None;
            self.say(server, format!("gets the target {target:?}"), Kind::Step);
        }
    }

    pub(crate) fn answers_target(
        &mut self,
        server: usize,
        answer: Result<(), Declined>,
        source: String,
    ) {
        if self.lanes[server].target_declined == answer.err() {
            return;
        }
        self.lanes[server].target_declined = answer.err();
        let text = match answer {
            Ok(()) => "accepts the target".to_owned(),
            Err(why) => format!("declines the target: {why:?}"),
        };
        let place = self.say(server, text, Kind::Step);
        self.events[place].source = source;
    }

    pub(crate) fn names_voters(&mut self, id: ServerId, answer: &VotersAnswer, source: String) {
        let lane = self.lane_of(Party::Server(id));
        let index = answer.index;
        self.move_voters(id.group, index, &answer.voters);
        if self.lanes[lane].voters.as_ref() == Some(&answer.voters) {
            return;
        }
        self.lanes[lane].voters = Some(answer.voters.clone());
        let voters = in_words(&answer.voters);
        let place = self.say(lane, format!("voters at {index}: {voters}"), Kind::Step);
        let event = &mut self.events[place];
        event.index = Some((index, index));
        event.source = source;
        event.now.voters = Some(voters);
    }

    /// Adds an event for each server that `voters` adds or removes. This happens when any server
    /// first applies the configuration, because a removed server may never learn of it.
    fn move_voters(&mut self, group: GroupIndex, index: u64, voters: &Voters) {
        let Some((_, before)) = self.latest_voters.get(&group).filter(|it| it.0 < index) else {
            return;
        };
        let after = members(voters);
        let count = self.trace.groups[group.0].len();
        for number in (before ^ &after).into_iter().filter(|number| *number < count) {
            let is_spare = !after.contains(&number);
            let text =
                format!("is {} by entry {index}", if is_spare { "removed" } else { "added" });
            let lane = self.lane_of(Party::Server(ServerId { group, number }));
            let place = self.say(lane, text, Kind::Step);
            self.events[place].now.is_spare = Some(is_spare);
        }
        self.latest_voters.insert(group, (index, after));
    }
}
