//! The groups of a run, and the calls between them.

use lab_picture::{Group, Kind};
use labrpc_host::Message;

use super::events::{Call, Trace};
use super::words::Happening;
use crate::messages::in_one_line;
use crate::party::{GroupIndex, Label};
use crate::role::Role;

/// A longer reply is given by its size, because it probably has a shard in it.
const REPLY_BYTES_MAX: usize = 40;

impl Trace {
    /// The groups for the picture. Empty if there is only one.
    pub(super) fn named_groups(&self) -> Vec<Group> {
        if self.groups.len() < 2 {
            return Vec::new();
        }
        let group = |id| Group {
            name: self.label(id).to_string(),
            servers: self.lanes.iter().filter(|lane| lane.group == Some(id)).count(),
        };
        (0..self.groups.len()).map(GroupIndex).map(group).collect()
    }

    fn label(&self, group: GroupIndex) -> Label {
        self.labels[group.0].unwrap_or(Label::Place(group))
    }

    /// The name of the called group, if a server of another group has made this call.
    fn called_group(&self, call: &Call) -> Option<Label> {
        let (caller, called) = (self.lanes[call.from].group?, self.lanes[call.to].group?);
        (caller != called).then(|| self.label(called))
    }

    /// Whether this call goes from one group to another.
    pub(super) fn is_between_groups(&self, call: &Call) -> bool {
        self.called_group(call).is_some()
    }

    /// The called server, as its caller would name it.
    pub(super) fn peer_name(&self, call: &Call) -> String {
        let group = self.called_group(call).map_or(String::new(), |group| format!(" of {group}"));
        format!("{}{group}", self.lanes[call.to].number)
    }

    /// Whether the caller's group has not sent this request to the called group before. The queries
    /// to the controller do not count.
    pub(super) fn is_first_call(&mut self, call: &Call, message: &Message<'_>) -> bool {
        let groups = [call.from, call.to].map(|lane| self.lanes[lane].group);
        self.called_group(call).is_some_and(|group| group != Label::Controller)
            && self.sent_between_groups.insert((groups, message.bytes().to_vec()))
    }

    /// The event of a request to another group.
    pub(super) fn call_to_group(&self, call: &Call, message: &Message<'_>) -> Option<Happening> {
        let (group, method) = (self.called_group(call)?, message.method().method);
        Some(Happening::Said(format!("calls {method} of {group}")))
    }

    /// The event of an answer to another group. It is quiet if it is one of the controller, or a
    /// short one of a follower: groups get these all the time.
    pub(super) fn answer_to_group(
        &self,
        call: &Call,
        message: &Message<'_>,
    ) -> Option<(Happening, Kind)> {
        let (group, bytes) = (self.called_group(call)?, message.bytes().len());
        let is_long = REPLY_BYTES_MAX < bytes;
        let reply = if is_long { format!("{bytes} bytes") } else { in_one_line(message.value()) };
        let matters = group != Label::Controller
            && (is_long || self.lanes[call.to].shown.role == Role::Leader);
        let words = format!("answers {}: {reply}", message.method().method);
        Some((Happening::Said(words), if matters { Kind::Step } else { Kind::Quiet }))
    }
}
