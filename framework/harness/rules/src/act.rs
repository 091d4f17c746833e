//! The acts by which a server breaks a rule.

use std::time::Duration;

/// An act that broke a rule. The picture of a failure marks its event, if the record has one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Act {
    /// The act of this server at the moment when the violation is found.
    Now(usize),
    /// The last request that this server sent to others.
    Request(usize),
    /// This server last sent this entry, or the snapshot that ends with it.
    Sent {
        /// The server.
        server: usize,
        /// The index of the entry.
        index: u64,
    },
    /// This server became leader.
    Election(usize),
    /// This server applied the entry at this index.
    Applied {
        /// The server.
        server: usize,
        /// The index of the entry.
        index: u64,
    },
    /// This server got or made its last snapshot.
    Snapshot(usize),
    /// The last answer that this client had got by this time.
    Answer {
        /// The number of the client.
        client: usize,
        /// The time.
        until: Duration,
    },
    /// This server did not do what it should.
    Nothing(usize),
}

impl Act {
    /// The same act, with this `offset` added to the number of its server.
    pub(crate) fn shifted(mut self, offset: usize) -> Self {
        match &mut self {
            Self::Now(server)
            | Self::Request(server)
            | Self::Election(server)
            | Self::Sent { server, .. }
            | Self::Applied { server, .. }
            | Self::Snapshot(server)
            | Self::Nothing(server) => *server += offset,
            Self::Answer { .. } => {}
        }
        self
    }

    /// The server that did it. `None` if only its effect on a client is known.
    #[doc(hidden)]
    pub fn server(self) -> Option<usize> {
        match self {
            Self::Now(server)
            | Self::Request(server)
            | Self::Election(server)
            | Self::Sent { server, .. }
            | Self::Applied { server, .. }
            | Self::Snapshot(server)
            | Self::Nothing(server) => Some(server),
            Self::Answer { .. } => None,
        }
    }

    /// The index of the entry that it is about.
    pub(crate) fn index(self) -> Option<u64> {
        match self {
            Self::Sent { index, .. } | Self::Applied { index, .. } => Some(index),
            _ => None,
        }
    }
}
