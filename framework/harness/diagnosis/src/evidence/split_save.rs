//! A crash between the two saves of one snapshot.

use lab_messages::Party;
use lab_trace::{ActionKind, ServerAction, line_of};

use super::failed_run::FailedRun;
use super::text::AT_ONCE;

impl FailedRun<'_> {
    /// Reports a crash between two saves, if the submission always saves a snapshot and its Raft
    /// state separately.
    pub(super) fn add_split_save(&mut self, server: Party) {
        let before_restart =
            self.actions(server).rev().skip_while(|it| it.kind != ActionKind::Restarts);
        let mut saves = before_restart.filter(|it| matches!(it.kind, ActionKind::Saves(_)));
        let (Some(group), Some(last)) = (server.group(), saves.next()) else { return };
        let place = |save: &ServerAction| (save.kind, save.context.map(|it| it.place));
        let thread = |save: &ServerAction| save.context.map(|it| it.thread);
        // The other saves of this kind and line, each with the next action of its server.
        let mut pairs = Vec::new();
        for other in self.servers(group) {
            let actions = Vec::from_iter(self.actions(other));
            let alike = actions.windows(2).filter(|it| place(it[0]) == place(last));
            let finished =
                alike.filter(|it| !std::ptr::eq(it[0], last) && it[1].kind != ActionKind::Restarts);
            pairs.extend(finished.map(|it| (it[0], it[1])));
        }
        let is_split = |(first, second): &(&ServerAction, &ServerAction)| {
            matches!(second.kind, ActionKind::Saves(_))
                && second.kind != first.kind
                && thread(first) == thread(second)
                && second.at < first.at + AT_ONCE
        };
        if !pairs.iter().all(is_split) {
            return;
        }
        let Some((_, second)) = pairs.first() else { return };
        self.add_action(last);
        let text = format!(
            "this code saves a snapshot and its state one after the other, and {} crashed in between",
            self.name(server)
        );
        self.add_timeless_sentence(server, text, second.context.and_then(|it| line_of(it.place)));
        self.timeline.settle();
    }
}
