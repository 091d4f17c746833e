//! The RPCs with openraft's own messages, and their handlers.

use std::sync::Arc;

use openraft::raft::{
    AppendEntriesRequest, AppendEntriesResponse, SnapshotResponse, TransferLeaderRequest,
    TransferLeaderResponse, VoteRequest, VoteResponse,
};

use crate::server::Server;
use crate::types::{LogId, Node, ServiceSnapshot, Types, Vote};

/// The leader's vote, and its snapshot.
pub(crate) type InstallRequest = (Vote, ServiceSnapshot);

labrpc::service! {
    /// Carries the messages of openraft. A server that was killed answers `None`.
    pub(crate) trait NativeRpc {
        /// A candidate asks for a vote.
        fn vote(&self, request: VoteRequest<Types>) -> Option<VoteResponse<Types>>;
        /// A server asks whether it would get a vote.
        fn pre_vote(&self, request: VoteRequest<Types>) -> Option<VoteResponse<Types>>;
        /// A leader sends entries, or none as a heartbeat.
        fn append(
            &self,
            request: AppendEntriesRequest<Types>,
        ) -> Option<AppendEntriesResponse<Types>>;
        /// A leader sends a snapshot.
        fn install(&self, request: InstallRequest) -> Option<SnapshotResponse<Types>>;
        /// A leader names its successor to every peer.
        fn transfer(
            &self,
            request: TransferLeaderRequest<Types>,
        ) -> Option<TransferLeaderResponse<Types>>;
    }
    /// Sends to one peer.
    pub(crate) client NativeClient;
}

impl NativeRpc for Server {
    fn vote(&self, request: VoteRequest<Types>) -> Option<VoteResponse<Types>> {
        self.call(|node| async move { node.vote(request).await.ok() })
    }

    fn pre_vote(&self, request: VoteRequest<Types>) -> Option<VoteResponse<Types>> {
        self.call(|node| async move { node.pre_vote(request).await.ok() })
    }

    fn append(&self, request: AppendEntriesRequest<Types>) -> Option<AppendEntriesResponse<Types>> {
        let log_access = Arc::clone(&self.log_access);
        self.call(|node| async move {
            let _shared = log_access.read().await;
            node.append_entries(request).await.ok()
        })
    }

    fn install(&self, request: InstallRequest) -> Option<SnapshotResponse<Types>> {
        let (vote, snapshot) = request;
        let last_included = snapshot.last_included;
        let log_access = Arc::clone(&self.log_access);
        let log_store = self.log_store.clone();
        self.call(|node| async move {
            let _alone = log_access.write().await;
            let ends_inside_log = log_store.id_at(last_included.index) == Some(last_included);
            if ends_inside_log && !cfg!(feature = "all-snapshots") {
                commit_up_to(&node, vote, last_included).await
            } else {
                node.install_full_snapshot(vote, snapshot.into_native()).await.ok()
            }
        })
    }

    fn transfer(
        &self,
        request: TransferLeaderRequest<Types>,
    ) -> Option<TransferLeaderResponse<Types>> {
        self.call(|node| async move { node.handle_transfer_leader(request).await.ok() })
    }
}

/// A snapshot that ends inside the log only shows that its entries are committed, and a heartbeat can
/// say the same. After the snapshot itself, this version of openraft would stop applying entries.
async fn commit_up_to(node: &Node, vote: Vote, last: LogId) -> Option<SnapshotResponse<Types>> {
    let heartbeat = AppendEntriesRequest {
        vote,
        prev_log_id: Some(last),
        entries: Vec::new(),
        leader_commit: Some(last),
    };
    match node.append_entries(heartbeat).await.ok()? {
        AppendEntriesResponse::HigherVote(higher) => Some(SnapshotResponse::new(higher)),
        response => {
            assert!(response.is_success(), "openraft refuses {last}, which is in its log");
            Some(SnapshotResponse::new(vote))
        }
    }
}
