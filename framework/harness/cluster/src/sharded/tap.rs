//! Fills the [`ShardNotes`] of a run from its messages.

use labrpc_host::{Event, Stage};

use super::roster::Roster;
use crate::core::shard_notes::ShardNotes;
use crate::core::world::World;

/// Creates the shard notes of a run, and taps the network to fill them.
pub(super) fn attach(world: &World, roster: Roster) -> ShardNotes {
    let shard_notes = world.note_shards(labapi::shard_of);
    let tapped = shard_notes.clone();
    world.network().tap(move |event| see(&tapped, event, &roster));
    shard_notes
}

fn see(notes: &ShardNotes, event: &Event<'_>, roster: &Roster) {
    let Event { stage, message, at } = event;
    if !matches!(stage, Stage::RequestDispatched | Stage::ReplyDelivered) {
        return;
    }
    let Some(client) = roster.directory.party(message.caller()).client() else {
        if *stage == Stage::RequestDispatched && roster.crossing(message).is_some() {
            notes.add_crossing(*at);
        }
        return;
    };
    let Some((group, _)) = roster.server(message.called()) else { return };
    if *stage == Stage::ReplyDelivered {
        notes.add_reply(client, group);
    } else {
        notes.add_request(client, group);
    }
}
