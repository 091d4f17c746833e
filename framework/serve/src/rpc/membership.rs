//! Decides whether a caller belongs to this server's cluster, and remembers those that do.

use parking_lot::Mutex;

use super::connection::Connection;
use super::message::{self, Opening};
use crate::address::Address;
use crate::error::Error;
use crate::members::{FolderId, Members, WrongFolder};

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
    #[error(
        "server {} has another folder than before, so it lacks its votes and entries; its own \
         output says what to do",
        .0.server
    )]
    WrongFolder(WrongFolder),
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

    pub(super) fn revision(&self) -> usize {
        self.members.lock().revision()
    }

    /// Confirms that server `caller`, which knows the members `theirs`, belongs to this cluster.
    /// If its folder is unknown, this server calls back its address in `--peers`, and that folder must
    /// answer.
    pub(super) fn confirm(&self, caller: u8, theirs: &Members) -> Result<(), Stranger> {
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
        Ok(())
    }

    /// Checks the folders of this server and of `peer`, and adds the members that `peer` knows. Both
    /// ends of a connection call this before its first request.
    ///
    /// If this server has the wrong folder, its process ends. Otherwise it could still form a
    /// majority with peers that have never heard of its earlier folder.
    pub(super) fn admit(&self, peer: u8, theirs: &Members) -> Result<(), Stranger> {
        let mut members = self.members.lock();
        let all = members.joined_with(theirs);
        if let Err(wrong) = all.check(self.me.into(), all.own) {
            Error::WrongFolder(wrong).exit();
        }
        // A refused folder is not recorded, so the right one can return without a flag.
        all.check(peer.into(), theirs.own).map_err(Stranger::WrongFolder)?;
        if all != *members {
            (self.keep)(&all);
            *members = all;
        }
        Ok(())
    }

    /// Checks an admitted peer again. A third server may have told of its earlier folder since.
    pub(super) fn check(&self, peer: u8, folder: FolderId) -> Result<(), Stranger> {
        self.members.lock().check(peer.into(), folder).map_err(Stranger::WrongFolder)
    }
}

/// Asks the server at `address` for the ID of its folder.
fn folder_at(address: &Address) -> Option<FolderId> {
    let mut connection = Connection::open(address).ok()??;
    connection.send(|to| Opening::FolderIdRequest.write(to)).ok()?;
    let answer = message::decode_answer(connection.receive(Opening::BYTES_MAX).ok()?).ok()?;
    Some(FolderId::from_le_bytes(answer.try_into().ok()?))
}
