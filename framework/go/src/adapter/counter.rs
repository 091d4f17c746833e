//! A Go `rsm` under the lab's own state machine, a counter; `guest/lab/counter.go` is the other side.

use std::panic::Location;
use std::sync::Arc;

use labapi::Persister;
use labrpc::{ClientEnd, MethodName};
use labrt_host::{Place, guest};
use serde::{Deserialize, Serialize};

use super::goroutine::IN_LIBRARY;
use super::handle::{Handle, Setup};
use super::raft::Server;
use crate::wasm::protocol::{Call, Values};

const SUBMIT: MethodName = MethodName { service: "RSM", method: "Submit" };

/// A method of the counter that the solution has called.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CounterCall {
    /// `DoOp`, for the operation with this ID.
    Execute(u64),
    Snapshot,
    Restore,
}

/// Sees each call of a server's counter, with the count after it and the calling line.
pub(super) type Watcher = Arc<dyn Fn(CounterCall, u64, Place) + Send + Sync>;

pub(super) fn report(watcher: &Watcher, request: &Values) {
    let call = match request.number(0) {
        0 => CounterCall::Execute(request.number(2).cast_unsigned()),
        1 => CounterCall::Snapshot,
        _ => CounterCall::Restore,
    };
    watcher(call, request.number(1).cast_unsigned(), guest::place_of(Location::caller()));
}

impl Server {
    pub(crate) fn rsm(
        peers: Vec<ClientEnd>,
        me: usize,
        persister: Arc<Persister>,
        snapshot_above: Option<usize>,
        watcher: impl Fn(CounterCall, u64, Place) + Send + Sync + 'static,
    ) -> Self {
        let handles = vec![Handle::Counter(Arc::new(watcher))];
        let setup = Setup { peers, me, snapshot_above, handles, ..Setup::default() };
        Self::new(Call::MakeServer, setup, persister)
    }
}

#[derive(Serialize, Deserialize)]
struct Inc {
    #[serde(rename = "ID")]
    id: u64,
}

/// The result of `DoOp`. Both numbers are 0 for any other value.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct IncResult {
    #[serde(rename = "ID")]
    pub(crate) id: u64,
    #[serde(rename = "N")]
    pub(crate) count: u64,
}

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "PascalCase")]
struct SubmitReply {
    err: String,
    result: IncResult,
}

/// Calls `Submit` with operation `id`, through the network. Returns its result or its error, and `None`
/// without a reply.
pub(crate) fn submit(end: &ClientEnd, id: u64) -> Option<Result<IncResult, String>> {
    // No line of the solution makes this call.
    let reply = guest::at(Place::Guest(&IN_LIBRARY), || end.call(SUBMIT, &Inc { id }));
    let SubmitReply { err, result } = reply.ok()?;
    Some(if err == "OK" { Ok(result) } else { Err(err) })
}
