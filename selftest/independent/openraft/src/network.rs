//! openraft's network on `labrpc`.

use std::pin::pin;

use futures_util::future::{Either, select};
use labrpc::{ClientEnd, RpcError};
use labrt::time::Duration;
use openraft::errors::{NetworkError, RPCError, ReplicationClosed, StreamingError, Unreachable};
use openraft::network::RPCOption;
use openraft::raft::{
    AppendEntriesRequest, AppendEntriesResponse, SnapshotResponse, TransferLeaderRequest,
    TransferLeaderResponse, VoteRequest, VoteResponse,
};
use openraft::{RaftNetworkFactory, RaftNetworkV2};

use crate::native::NativeClient;
use crate::rpc::RaftClient;
use crate::silence::Silence;
use crate::types::{ServiceSnapshot, Snapshot, Types, Vote};
use crate::{executor, figure2};

/// Whether the messages travel in the form of Figure 2.
pub(crate) const FIGURE2: bool = cfg!(feature = "figure2");

/// The result of an RPC. It is `Ok(None)` if the peer was killed.
pub(crate) type Outcome<Reply> = Result<Option<Reply>, RpcError>;

pub(crate) struct Network {
    pub(crate) peers: Vec<ClientEnd>,
    pub(crate) silence: Silence,
}

impl RaftNetworkFactory<Types> for Network {
    type Network = Peer;

    async fn new_client(&mut self, target: u64, _: &()) -> Peer {
        Peer { end: self.peers[target as usize].clone(), silence: self.silence.clone() }
    }
}

pub(crate) struct Peer {
    end: ClientEnd,
    silence: Silence,
}

impl RaftNetworkV2<Types> for Peer {
    type SnapshotData = Vec<u8>;

    async fn vote(
        &mut self,
        request: VoteRequest<Types>,
        option: RPCOption,
    ) -> Result<VoteResponse<Types>, RPCError<Types>> {
        let end = self.end.clone();
        let send = move || {
            if FIGURE2 {
                figure2::send_request_vote(end, &request)
            } else {
                NativeClient::new(end).vote(&request)
            }
        };
        call(option.hard_ttl(), send).await
    }

    /// Without this method, openraft counts every pre-vote as granted.
    async fn pre_vote(
        &mut self,
        request: VoteRequest<Types>,
        option: RPCOption,
    ) -> Result<VoteResponse<Types>, RPCError<Types>> {
        let end = self.end.clone();
        let send = move || {
            if FIGURE2 {
                figure2::send_request_pre_vote(end, &request)
            } else {
                NativeClient::new(end).pre_vote(&request)
            }
        };
        call(option.hard_ttl(), send).await
    }

    async fn append_entries(
        &mut self,
        request: AppendEntriesRequest<Types>,
        option: RPCOption,
    ) -> Result<AppendEntriesResponse<Types>, RPCError<Types>> {
        self.silence.check_may_send()?;
        let end = self.end.clone();
        let send = move || {
            if FIGURE2 {
                figure2::send_append_entries(end, request)
            } else {
                NativeClient::new(end).append(&request)
            }
        };
        call(option.hard_ttl(), send).await
    }

    async fn full_snapshot(
        &mut self,
        vote: Vote,
        snapshot: Snapshot,
        cancel: impl Future<Output = ReplicationClosed> + Send + 'static,
        option: RPCOption,
    ) -> Result<SnapshotResponse<Types>, StreamingError<Types>> {
        self.silence.check_may_send()?;
        let end = self.end.clone();
        let request = (vote, ServiceSnapshot::new(&snapshot.meta, snapshot.snapshot));
        let send = move || {
            if FIGURE2 {
                figure2::send_install_snapshot(end, request)
            } else {
                NativeClient::new(end).install(&request)
            }
        };
        // `cancel` comes first. Otherwise a former leader could send a new snapshot with its old vote,
        // and the receiver would panic.
        let outcome = match select(pin!(cancel), pin!(call(option.hard_ttl(), send))).await {
            Either::Left((closed, _)) => return Err(StreamingError::Closed(closed)),
            Either::Right((outcome, _)) => outcome,
        };
        outcome.map_err(|error| match error {
            RPCError::Unreachable(error) => StreamingError::Unreachable(error),
            other => StreamingError::Network(NetworkError::from_string(other)),
        })
    }

    async fn transfer_leader(
        &mut self,
        request: TransferLeaderRequest<Types>,
        option: RPCOption,
    ) -> Result<TransferLeaderResponse<Types>, RPCError<Types>> {
        let end = self.end.clone();
        let send = move || {
            if FIGURE2 {
                RaftClient::new(end).transfer_leader(&request)
            } else {
                NativeClient::new(end).transfer(&request)
            }
        };
        call(option.hard_ttl(), send).await
    }
}

/// Runs `send` in a lab thread, because it blocks, and waits for at most `patience`.
async fn call<Reply: Send + 'static>(
    patience: Duration,
    send: impl FnOnce() -> Outcome<Reply> + Send + 'static,
) -> Result<Reply, RPCError<Types>> {
    let limit = executor::sleep(patience);
    let Ok(Ok(outcome)) = executor::timeout(limit, executor::spawn_blocking(send)).await else {
        return Err(RPCError::Network(NetworkError::from_string("timed out")));
    };
    match outcome {
        Ok(Some(reply)) => Ok(reply),
        // openraft repeats a call at once after a network error. A killed peer answers quickly, so
        // it gets the error after which openraft pauses.
        Ok(None) => Err(RPCError::Unreachable(Unreachable::from_string("killed"))),
        Err(RpcError::NoReply) => Err(RPCError::Network(NetworkError::from_string("no reply"))),
        Err(mistake) => panic!("{mistake}"),
    }
}
