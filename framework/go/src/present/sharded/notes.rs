//! Records the calls of clerks and controllers, for the reports. These notes decide no verdict, so they may
//! guess the meaning of a field from its name.

use std::collections::{BTreeMap, VecDeque};
use std::panic::Location;
use std::sync::Arc;
use std::time::Duration;

use lab_cluster::{Lab, ShardNotes};
use lab_messages::in_brief;
use labapi::GroupId;
use labgob::Value;
use labrpc_host::{CallId, Event, Stage};
use labrt_host::{Place, guest, now};
use parking_lot::{Mutex, MutexGuard};

use super::keys::{SHARD_COUNT, shard_of};
use super::links::{Roster, STORE};
use crate::adapter::ShardConfig;

/// Enough for a clerk's round over a group, or for a controller's parallel moves.
const RECENT_CALLS: usize = 24;

/// The notes of a run. Clones share them.
#[derive(Clone)]
pub(super) struct Notes {
    /// The owners and the path of each shard, which the picture shows.
    pub(super) shards: ShardNotes,
    record: Arc<Mutex<Record>>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Role {
    Clerk,
    Controller,
}

/// A request of a client, and its reply.
#[derive(Clone)]
pub(super) struct Call {
    id: CallId,
    pub(super) client: usize,
    pub(super) group: GroupId,
    pub(super) server: usize,
    pub(super) method: &'static str,
    pub(super) request: Vec<u8>,
    pub(super) place: Place,
    pub(super) sent: Duration,
    /// The time at which the reply left the server, and its contents.
    pub(super) reply: Option<(Duration, Vec<u8>)>,
    pub(super) is_delivered: bool,
}

/// A get or a put that has ended with the reply of a group that may no longer have its key.
pub(super) struct ForeignAnswer {
    /// The time at which the operation was called.
    pub(super) called: Duration,
    pub(super) call: Call,
}

#[derive(Default)]
pub(super) struct Record {
    /// The number and the role of each client, by the ID of its machine.
    clients: BTreeMap<u32, (usize, Role)>,
    /// Each configuration, with the time at which a query first returned it.
    pub(super) configs: Vec<(Duration, ShardConfig)>,
    /// The last calls of each client, the oldest first.
    pub(super) calls: BTreeMap<usize, VecDeque<Call>>,
    /// The time of each controller's last request to a group.
    pub(super) last_moves: BTreeMap<usize, Duration>,
    /// The calls of controllers that a leader has answered, by their shard and their group.
    pub(super) moves: BTreeMap<(usize, GroupId), Vec<Call>>,
    /// The last call that has brought each configuration to the store, by its number.
    pub(super) stored: BTreeMap<u64, Call>,
    /// The number of the controllers' requests that the store has answered.
    pub(super) store_request_count: u64,
    /// The times at which each server has started, by its group and its number.
    pub(super) starts: BTreeMap<(GroupId, usize), Vec<Duration>>,
    /// The calls of `Restore`, by the group and the number of their server.
    pub(super) restores: BTreeMap<(GroupId, usize), Vec<(Duration, Place)>>,
    pub(super) foreign_answers: Vec<ForeignAnswer>,
}

impl Call {
    /// The time of the reply, or else that of the request.
    pub(super) fn at(&self) -> Duration {
        self.reply.as_ref().map_or(self.sent, |(at, _)| *at)
    }

    /// The error in the reply, or else the whole reply.
    pub(super) fn outcome(&self) -> Option<String> {
        let reply = Value::new(&self.reply.as_ref()?.1);
        Some(in_brief(reply.field("Err").unwrap_or(reply)))
    }

    pub(super) fn is_answered_by_leader(&self) -> bool {
        self.outcome().is_some_and(|outcome| !outcome.contains("WrongLeader"))
    }

    /// The first integer field of the request whose name has one of these words.
    fn number_named(&self, words: &[&str]) -> Option<u64> {
        let is_named = |name: &str| words.iter().any(|word| name.to_lowercase().contains(word));
        let fields = Value::new(&self.request).as_map()?.into_iter();
        fields.filter(|(name, _)| name.as_str().is_some_and(is_named)).find_map(|it| it.1.as_u64())
    }

    pub(super) fn shard(&self) -> Option<usize> {
        let shard = self.number_named(&["shard", "shid", "sid"])? as usize;
        (shard < SHARD_COUNT).then_some(shard)
    }

    /// The number of the configuration in the request, if that has the text of `ShardConfig.String`.
    fn config_number(&self) -> Option<u64> {
        let number = |(_, field): (_, Value<'_>)| {
            serde_json::from_str::<serde_json::Value>(field.as_str()?).ok()?["Num"].as_u64()
        };
        Value::new(&self.request).as_map()?.into_iter().find_map(number)
    }
}

impl Record {
    pub(super) fn owner_of(&self, key: &str) -> Option<GroupId> {
        self.configs.last()?.1.owners.get(shard_of(key)).copied()
    }

    pub(super) fn calls_of(&self, client: usize) -> impl DoubleEndedIterator<Item = &Call> {
        self.calls.get(&client).into_iter().flatten()
    }

    /// The last call of a controller about `shard` that the group of `call` had answered by then.
    pub(super) fn last_move(&self, shard: usize, call: &Call) -> Option<&Call> {
        self.moves.get(&(shard, call.group))?.iter().rfind(|it| it.at() <= call.at())
    }

    /// The same call, if it has deleted the shard in a change that was not yet published.
    pub(super) fn deletion(&self, shard: usize, call: &Call) -> Option<&Call> {
        let is_done = |it: &&Call| it.outcome().is_some_and(|outcome| outcome.contains("OK"));
        let (published, _) = self.configs.iter().rfind(|(at, _)| *at <= call.at())?;
        let is_delete = |it: &&Call| it.method.contains("Delete") && *published < it.at();
        self.last_move(shard, call).filter(is_delete).filter(is_done)
    }

    /// Notes the end of an operation on `key`, which `client` began at the time `called`.
    pub(super) fn end_operation(&mut self, client: usize, key: &str, called: Duration) {
        let owner = self.owner_of(key);
        let is_own = |call: &&Call| called <= call.sent && call.is_delivered && call.group != STORE;
        // A clerk that asks all servers at once may get a follower's reply last.
        let is_last = |call: &&Call| Some(call.group) == owner || call.is_answered_by_leader();
        let last = self.calls_of(client).filter(is_own).rfind(is_last);
        // A group deletes a shard before the configuration says so.
        let is_foreign = |call: &&Call| {
            Some(call.group) != owner || self.deletion(shard_of(key), call).is_some()
        };
        if let Some(call) = last.filter(is_foreign).cloned() {
            self.foreign_answers.push(ForeignAnswer { called, call });
        }
    }

    fn call_mut(&mut self, client: usize, id: CallId) -> Option<&mut Call> {
        self.calls.get_mut(&client)?.iter_mut().rfind(|call| call.id == id)
    }

    fn add_request(&mut self, call: Call, role: Role) {
        if role == Role::Controller && call.group != STORE {
            self.last_moves.insert(call.client, call.sent);
        }
        let calls = self.calls.entry(call.client).or_default();
        if calls.len() == RECENT_CALLS {
            calls.pop_front();
        }
        calls.push_back(call);
    }
}

impl Notes {
    pub(super) fn attach(lab: &Lab, roster: Roster) -> Self {
        let notes = Self { shards: lab.note_shards(shard_of), record: Arc::default() };
        let tapped = notes.clone();
        lab.network().tap(move |event| tapped.see(event, &roster));
        notes
    }

    /// No thread may wait while it has the record.
    pub(super) fn record(&self) -> MutexGuard<'_, Record> {
        self.record.lock()
    }

    pub(super) fn add_client(&self, number: usize, machine: u32, role: Role) {
        self.record().clients.insert(machine, (number, role));
    }

    pub(super) fn add_config(&self, config: &ShardConfig) {
        self.shards.add_config(config.number, &config.owners);
        self.record().configs.push((now(), config.clone()));
    }

    pub(super) fn add_start(&self, group: GroupId, server: usize) {
        self.record().starts.entry((group, server)).or_default().push(now());
    }

    pub(super) fn add_restore(&self, group: GroupId, server: usize, place: Place) {
        self.record().restores.entry((group, server)).or_default().push((now(), place));
    }

    fn see(&self, Event { stage, message, at }: &Event<'_>, roster: &Roster) {
        let record = &mut *self.record();
        let caller = message.caller_machine().and_then(|machine| record.clients.get(&machine));
        let Some(&(client, role)) = caller else { return };
        let Some((group, server)) = roster.server(message.called()) else { return };
        let id = message.call();
        let is_operation = role == Role::Clerk && group != STORE;
        match stage {
            Stage::RequestSent => {
                let call = Call {
                    id,
                    client,
                    group,
                    server,
                    method: message.method().method,
                    request: message.bytes().to_vec(),
                    place: guest::place_of(Location::caller()),
                    sent: *at,
                    reply: None,
                    is_delivered: false,
                };
                record.add_request(call, role);
            }
            Stage::RequestDispatched if is_operation => self.shards.add_request(client, group),
            Stage::ReplySent => {
                record.store_request_count += u64::from(role == Role::Controller && group == STORE);
                let Some(call) = record.call_mut(client, id) else { return };
                call.reply = Some((*at, message.bytes().to_vec()));
                if role == Role::Controller {
                    let call = call.clone();
                    self.add_answer_to_controller(record, call, *at);
                }
            }
            Stage::ReplyDelivered => {
                if is_operation {
                    self.shards.add_reply(client, group);
                }
                if let Some(call) = record.call_mut(client, id) {
                    call.is_delivered = true;
                }
            }
            _ => {}
        }
    }

    fn add_answer_to_controller(&self, record: &mut Record, call: Call, at: Duration) {
        let Call { client, group, method, .. } = call;
        if !call.is_answered_by_leader() {
            return;
        }
        let outcome = call.outcome().unwrap_or_default();
        if group == STORE {
            if let Some(number) = call.config_number().filter(|_| !outcome.contains("ErrVersion")) {
                record.stored.insert(number, call);
            }
        } else if let Some(shard) = call.shard() {
            let number = call.number_named(&["num"]).map(|it| format!(" with Num {it}"));
            let number = number.unwrap_or_default();
            let text =
                format!("group {group} answers {method}{number} of client {client}: {outcome}");
            self.shards.add_step(shard, at, text);
            record.moves.entry((shard, group)).or_default().push(call);
        }
    }
}
