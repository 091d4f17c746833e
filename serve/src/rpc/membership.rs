//! Decides whether a caller belongs to this server's cluster, and remembers those that do.

use parking_lot::Mutex;

use super::connection::Connection;
use super::message::{self, Opening};
use crate::address::Address;
use crate::members::{FolderId, Members};
use crate::output::alert;

pub(crate) struct Membership {
    me: u8,
    /// The addresses in `--peers`.
    pub(super) addresses: Vec<Address>,
    members: Mutex<Members>,
    /// Stores the members, and returns once they are on the disk.
    keep: Box<dyn Fn(&Members) + Send + Sync>,
}

/// Why a caller is not a member. Both servers print the text, so it names them by their numbers.
#[derive(Debug, thiserror::Error)]
pub(super) enum Stranger {
    #[error(
        "server {caller} and server {me} belong to different clusters, as their folders show. \
         Check --peers and --data of both. If folders were deleted, their servers have begun a new \
         cluster WITHOUT THE OLD DATA"
    )]
    OtherFolders { caller: u8, me: u8 },
    #[error(
        "server {caller} and server {me} belong to different clusters, or an address in --peers is \
         wrong: server {me} has {address} for server {caller}, and another server answers there; \
         check --listen of server {caller} too"
    )]
    OtherAddress { caller: u8, me: u8, address: Address },
    #[error(
        "server {caller} and server {me} may belong to different clusters: server {me} has \
         {address} for server {caller}, and no server answers there; check --peers of both, and \
         that --listen of server {caller} accepts calls to that address"
    )]
    Unconfirmed { caller: u8, me: u8, address: Address },
}

impl Membership {
    pub(crate) fn new(
        me: u8,
        addresses: Vec<Address>,
        members: Members,
        keep: impl Fn(&Members) + Send + Sync + 'static,
    ) -> Self {
        Self { me, addresses, members: Mutex::new(members), keep: Box::new(keep) }
    }

    pub(super) fn members(&self) -> Members {
        self.members.lock().clone()
    }

    /// Admits server `caller`, which knows the members `theirs`. If its folder is unknown, this
    /// server calls back its address in `--peers`, and that folder must answer.
    pub(super) fn admit(&self, caller: u8, theirs: &Members) -> Result<(), Stranger> {
        let me = self.me;
        let ours = self.members();
        if ours.are_strangers_to(theirs) {
            return Err(Stranger::OtherFolders { caller, me });
        }
        if !ours.knows(caller.into(), theirs.own) {
            let address = self.addresses[usize::from(caller)].clone();
            match folder_at(&address) {
                Some(folder) if folder == theirs.own => {}
                Some(_) => return Err(Stranger::OtherAddress { caller, me, address }),
                None => return Err(Stranger::Unconfirmed { caller, me, address }),
            }
        }
        self.learn(theirs);
        Ok(())
    }

    /// Adds the members that a peer knows, after one of the two has admitted the other.
    pub(super) fn learn(&self, theirs: &Members) {
        let mut members = self.members.lock();
        let before = members.clone();
        let replaced = members.learn(theirs);
        if *members != before {
            (self.keep)(&members);
        }
        drop(members);
        for server in replaced {
            alert(self.describe_replacement(server, &before));
        }
    }

    fn describe_replacement(&self, server: usize, before: &Members) -> String {
        let what = if server == usize::from(self.me) && !before.has_met_others() {
            format!(
                "the other servers know server {server} with another folder. Either its data is \
                 gone, or --peers names somebody else's cluster"
            )
        } else if server == usize::from(self.me) {
            format!(
                "server {server} has also run with another folder, and this one lacks its saves"
            )
        } else {
            format!("server {server} has come back with another folder")
        };
        format!(
            "{what}.\n        A server that forgets its votes and entries can make its cluster \
             LOSE ACKNOWLEDGED WRITES. See docs/real-cluster.md"
        )
    }
}

/// Asks the server at `address` for the ID of its folder.
fn folder_at(address: &Address) -> Option<FolderId> {
    let mut connection = Connection::open(address).ok()??;
    connection.send(|to| Opening::FolderIdRequest.write(to)).ok()?;
    let answer = message::decode_answer(connection.receive(Opening::BYTES_MAX).ok()?).ok()?;
    Some(FolderId::from_le_bytes(answer.try_into().ok()?))
}
