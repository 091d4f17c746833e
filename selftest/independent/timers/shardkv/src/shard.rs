//! The contents of one shard. Rules K3, M6.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::rpc::{Operation, Request, RequestId};

/// The keys of a shard. It has a request table of its own, so the two always move together (M6).
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Shard {
    values: BTreeMap<String, String>,
    /// The number of each clerk's last write to this shard.
    last_writes: BTreeMap<u64, u64>,
}

impl Shard {
    /// Does a committed request. Returns the value for a get, and an empty string for a write.
    pub(crate) fn apply(&mut self, request: Request) -> String {
        match request.operation {
            Operation::Get { key } => return self.values.get(&key).cloned().unwrap_or_default(),
            Operation::Put { key, value } => {
                if self.record_write(request.id) {
                    self.values.insert(key, value);
                }
            }
            Operation::Append { key, value } => {
                if self.record_write(request.id) {
                    self.values.entry(key).or_default().push_str(&value);
                }
            }
        }
        String::new()
    }

    /// Puts a write into the request table. Returns whether it is new.
    fn record_write(&mut self, id: RequestId) -> bool {
        let last = self.last_writes.entry(id.clerk).or_default();
        let is_new = id.number > *last;
        *last = id.number.max(*last);
        is_new
    }
}
