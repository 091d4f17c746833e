//! The replicated state of a group: its configuration, its shards, and the request table (part 4B).
//! Rules M2, M3, M4, M5, M6, M7, M12, M13.

use std::collections::BTreeMap;
use std::mem;

use labapi::{Config, GroupId, SHARD_COUNT};
use serde::{Deserialize, Serialize};

use crate::rpc::{MoveId, Operation, Reply, Request, Transfer};
use crate::shard::Shard;

/// The state of a group after a number of log entries. It is the same on every server of the group
/// that has applied these entries. A snapshot contains all of it (M9).
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Store {
    /// The last configuration that the group has adopted. All pending moves belong to it.
    config: Config,
    /// Each shard has a state of its own, so a move delays only that shard (M13).
    shards: [Shard; SHARD_COUNT],
    /// The request table: the number of each client's last write that this group knows of (M6).
    last_writes: BTreeMap<u64, u64>,
}

impl Store {
    pub(crate) fn config(&self) -> &Config {
        &self.config
    }

    /// Whether the group owns the shard and has it (M3).
    pub(crate) fn serves(&self, shard: usize) -> bool {
        matches!(self.shards[shard], Shard::Served(_))
    }

    /// Does the operation of a request, if the group serves its shard at this place in the log (M3).
    /// A repeated write changes nothing, and a repeated get simply reads again.
    pub(crate) fn operate(&mut self, request: Request) -> Reply {
        let Request { id, operation } = request;
        let Shard::Served(values) = &mut self.shards[operation.shard()] else {
            return Reply::WrongGroup; // M7: the request table does not change
        };
        let is_repeated =
            id.number <= self.last_writes.get(&id.client).copied().unwrap_or_default();
        let mut read = String::new();
        match operation {
            Operation::Get { key } => read = values.get(&key).cloned().unwrap_or_default(),
            Operation::Put { .. } | Operation::Append { .. } if is_repeated => {}
            Operation::Put { key, value } => {
                self.last_writes.insert(id.client, id.number);
                values.insert(key, value);
            }
            Operation::Append { key, value } => {
                self.last_writes.insert(id.client, id.number);
                values.entry(key).or_default().push_str(&value);
            }
        }
        Reply::Applied { value: read }
    }

    /// The number of the configuration that the group can adopt now: the next one, when all moves of
    /// the present one are finished (M2).
    pub(crate) fn wanted_config(&self) -> Option<u64> {
        if self.shards.iter().any(Shard::is_moving) { None } else { Some(self.config.number + 1) }
    }

    /// Adopts a configuration, if it is the wanted one (M2). A group also does that before it joins
    /// and after it leaves. From here on in the log, it serves no shard that it has lost (M3).
    pub(crate) fn adopt(&mut self, config: Config, group: GroupId) {
        if self.wanted_config() != Some(config.number) {
            return;
        }
        for (shard, owner) in self.shards.iter_mut().zip(config.shards) {
            *shard = mem::take(shard).given_to(owner, group);
        }
        self.config = config;
    }

    /// The message that hands a shard over, if the shard is leaving. Its values are final, because
    /// the configuration that stopped the writes is committed (M4).
    pub(crate) fn transfer(&self, shard: usize) -> Option<Transfer> {
        let Shard::Leaving(values) = &self.shards[shard] else { return None };
        Some(Transfer {
            id: MoveId { config_number: self.config.number, shard },
            values: values.clone(),
            last_writes: self.last_writes.clone(), // M6
        })
    }

    /// Stores a shard, if the group waits for exactly this move. A second or a late copy would undo
    /// the writes since the first one (M5).
    pub(crate) fn install(&mut self, transfer: Transfer) {
        let Transfer { id, values, last_writes } = transfer;
        if id.config_number != self.config.number || self.shards[id.shard] != Shard::Awaited {
            return;
        }
        self.shards[id.shard] = Shard::Served(values);
        for (client, number) in last_writes {
            let known = self.last_writes.entry(client).or_default();
            *known = number.max(*known); // M6: the higher number wins
        }
    }

    /// Deletes a shard that its new owner has stored (M12). Ignores a late command, because the
    /// shard may be back, or leaving in another move (M5).
    pub(crate) fn forget(&mut self, id: MoveId) {
        let shard = &mut self.shards[id.shard];
        if id.config_number == self.config.number && matches!(shard, Shard::Leaving(_)) {
            *shard = Shard::Elsewhere;
        }
    }

    /// Whether the group has finished its part of a move. It has if it is in a later configuration,
    /// because it adopts none while a move is pending (M2).
    pub(crate) fn has_finished(&self, id: MoveId) -> bool {
        id.config_number < self.config.number
            || id.config_number == self.config.number && !self.shards[id.shard].is_moving()
    }
}

#[cfg(test)]
mod tests {
    use labapi::NO_GROUP;

    use super::*;
    use crate::rpc::RequestId;

    const A: GroupId = 100;
    const B: GroupId = 101;

    /// The key "2" is in shard 0. Group A owns all other shards.
    fn config(number: u64, owner: GroupId) -> Config {
        let mut shards = [A; SHARD_COUNT];
        shards[0] = owner;
        Config { number, shards, ..Config::default() }
    }

    fn operate(store: &mut Store, number: u64, operation: Operation) -> Option<String> {
        match store.operate(Request { id: RequestId { client: 1, number }, operation }) {
            Reply::Applied { value } => Some(value),
            Reply::WrongGroup | Reply::Retry => None,
        }
    }

    fn append(store: &mut Store, number: u64, value: &str) -> Option<String> {
        operate(store, number, Operation::Append { key: "2".to_owned(), value: value.to_owned() })
    }

    fn get(store: &mut Store) -> Option<String> {
        operate(store, 99, Operation::Get { key: "2".to_owned() })
    }

    fn both_adopt(a: &mut Store, b: &mut Store, number: u64, owner: GroupId) {
        a.adopt(config(number, owner), A);
        b.adopt(config(number, owner), B);
    }

    fn hand_over(from: &mut Store, to: &mut Store) -> Transfer {
        let transfer = from.transfer(0).expect("shard 0 is leaving");
        to.install(transfer.clone());
        from.forget(transfer.id);
        transfer
    }

    /// Two groups, just after A has taken a write and then lost shard 0 to B.
    fn moving() -> (Store, Store) {
        let mut a = Store::default();
        let mut b = Store::default();
        both_adopt(&mut a, &mut b, 1, A);
        append(&mut a, 1, "a");
        both_adopt(&mut a, &mut b, 2, B);
        (a, b)
    }

    #[test]
    fn nobody_serves_a_moving_shard_and_a_refusal_uses_no_number() {
        let (mut a, mut b) = moving();
        assert_eq!([append(&mut a, 2, "b"), append(&mut b, 2, "b")], [None, None], "M3");
        assert!(a.serves(1), "M13");
        hand_over(&mut a, &mut b);
        append(&mut b, 1, "a");
        append(&mut b, 2, "b");
        assert_eq!(get(&mut b).as_deref(), Some("ab"), "M6, M7");
        assert_eq!(a.shards[0], Shard::Elsewhere, "M12");
    }

    #[test]
    fn a_group_adopts_only_the_next_configuration_and_only_after_its_moves() {
        let (mut a, mut b) = moving();
        both_adopt(&mut a, &mut b, 3, A);
        hand_over(&mut a, &mut b);
        both_adopt(&mut a, &mut b, 4, A);
        assert_eq!([a.config.number, b.config.number], [2, 2], "M2");
    }

    #[test]
    fn late_commands_of_an_earlier_move_change_nothing() {
        let (mut a, mut b) = moving();
        let first = hand_over(&mut a, &mut b);
        append(&mut b, 2, "b");
        b.install(first.clone());
        both_adopt(&mut a, &mut b, 3, A);
        hand_over(&mut b, &mut a);
        both_adopt(&mut a, &mut b, 4, B);
        b.install(first.clone());
        a.forget(first.id);
        assert!(b.has_finished(first.id), "the source gets its confirmation again");
        hand_over(&mut a, &mut b);
        assert_eq!(get(&mut b).as_deref(), Some("ab"), "M5");
    }

    #[test]
    fn a_shard_keeps_its_values_while_it_has_no_owner() {
        let (mut a, mut b) = moving();
        hand_over(&mut a, &mut b);
        both_adopt(&mut a, &mut b, 3, NO_GROUP);
        assert_eq!(get(&mut b), None, "M3");
        both_adopt(&mut a, &mut b, 4, A);
        hand_over(&mut b, &mut a);
        assert_eq!(get(&mut a).as_deref(), Some("a"), "M10");
    }
}
