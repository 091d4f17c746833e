//! Stalls the threads of a group's servers.

use labrt_host::Stalls;

use super::events::ServerEvent;
use super::findings::Stalling;
use super::group::{Group, GroupKind};

impl<K: GroupKind> Group<K> {
    /// Stalls the threads of `server` from now on, until its incarnation ends; `None` lets them run freely
    /// again. Does nothing under the real clock. If a call seems to hang, the lab ends all stalls for good.
    pub fn stall(&self, server: usize, stalls: Option<Stalls>) {
        if stalls.is_some() {
            if self.referee.with_findings(|findings| findings.setup.stalling == Stalling::Ended) {
                return;
            }
            self.referee.with_findings(|findings| findings.setup.stalling = Stalling::Begun);
        }
        if let Some(incarnation) = self.incarnation(server) {
            self.emit(server, || ServerEvent::Stalls(stalls.is_some()));
            incarnation.machine.stall(stalls);
        }
    }

    /// Calls [`stall`](Self::stall) for every server.
    pub fn stall_all(&self, stalls: Option<Stalls>) {
        self.all().for_each(|server| self.stall(server, stalls));
    }
}
