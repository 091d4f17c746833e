//! The groups of a run, and the calls between them.

use lab_messages::{GroupIndex, Label, Party};
use lab_picture::{Group, Kind};
use lab_rules::Role;
use lab_trace::Call;

use crate::events::Drawing;
use crate::text::Happening;

/// A longer reply is shown only by its size, because it probably contains a shard.
const REPLY_BYTES_MAX: usize = 40;

impl<'a> Drawing<'a> {
    /// The groups for the picture. Empty if there is only one.
    pub(crate) fn named_groups(&self) -> Vec<Group> {
        if self.trace.groups.len() < 2 {
            return Vec::new();
        }
        let groups = self.trace.groups.iter();
        groups
            .map(|it| Group { name: self.label(it.group).to_string(), servers: it.len() })
            .collect()
    }

    fn label(&self, group: GroupIndex) -> Label {
        self.trace.groups[group.0].label.unwrap_or(Label::Place(group))
    }

    /// The name of the called group, if a server of another group has made this call.
    fn called_group(&self, call: &Call) -> Option<Label> {
        let caller = call.from.group()?;
        let called = call.to.group()?;
        (caller != called).then(|| self.label(called))
    }

    /// Whether this call goes from one group to another.
    pub(crate) fn is_between_groups(&self, call: &Call) -> bool {
        self.called_group(call).is_some()
    }

    /// The called server, as its caller would name it.
    pub(crate) fn peer_name(&self, call: &Call) -> String {
        let group = self.called_group(call).map_or(String::new(), |group| format!(" of {group}"));
        format!("{}{group}", number(call.to))
    }

    /// Whether the caller's group has not sent this request to the called group before. The queries
    /// to the controller do not count.
    pub(crate) fn is_first_call(&mut self, call: &'a Call) -> bool {
        let groups = [call.from, call.to].map(Party::group);
        self.called_group(call).is_some_and(|group| group != Label::Controller)
            && self.sent_between_groups.insert((groups, &call.request))
    }

    /// The event of a request to another group.
    pub(crate) fn call_to_group(&self, call: &Call) -> Option<Happening> {
        let group = self.called_group(call)?;
        let method = call.method;
        Some(Happening::Message(format!("calls {method} of {group}")))
    }

    /// The event for an answer to another group. Answers from the controller and short answers from
    /// a follower are quiet, because groups get them all the time.
    pub(crate) fn answer_to_group(&self, call: &Call) -> Option<(Happening, Kind)> {
        let group = self.called_group(call)?;
        let (_, body) = call.reply.as_ref()?;
        let bytes = body.byte_count;
        let is_long = bytes > REPLY_BYTES_MAX;
        let reply = if is_long { format!("{bytes} bytes") } else { body.detail() };
        let matters = group != Label::Controller
            && (is_long || self.lanes[self.lane_of(call.to)].shown.role == Role::Leader);
        let text = format!("answers {}: {reply}", call.method);
        Some((Happening::Message(text), if matters { Kind::Step } else { Kind::Quiet }))
    }
}

/// The number of a server in its group. 0 for other parties.
pub(crate) fn number(party: Party) -> usize {
    if let Party::Server(server) = party { server.number } else { 0 }
}
