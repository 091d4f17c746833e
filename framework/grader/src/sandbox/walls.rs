//! The protections of a contained run, and what a run can do if one of them is missing.

use serde::{Deserialize, Serialize};

/// The first landlock version that lets a job move a file to another folder (Linux 5.19).
const LANDLOCK_MOVES: u8 = 2;
/// The first landlock version that restricts TCP (Linux 6.7).
const LANDLOCK_TCP: u8 = 4;
/// The first landlock version that restricts signals (Linux 6.12).
const LANDLOCK_SIGNALS: u8 = 6;

/// The protections that work on this machine.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Walls {
    pub(super) landlock_version: u8,
    /// Whether there are user, PID, network and IPC namespaces.
    pub(super) has_namespaces: bool,
    /// Whether runs have the seccomp filter.
    pub(super) has_filter: bool,
    pub(super) user: User,
}

/// The user of a run. Only root can give it another one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum User {
    /// A UID that no other process has.
    Own,
    /// The user `nobody`, as a fallback: many containers have only the UIDs up to 65535.
    Nobody,
    /// The grader's own user.
    Same,
}

impl Walls {
    pub(super) const NONE: Walls =
        Walls { landlock_version: 0, has_namespaces: false, has_filter: false, user: User::Same };

    /// Whether builds can run under landlock. The compiler must be able to move files between
    /// folders.
    pub(super) fn confines_builds(self) -> bool {
        self.landlock_version >= LANDLOCK_MOVES
    }

    /// The gaps that these walls leave for runs and builds, each with its cause.
    pub(super) fn gaps(self, is_root: bool) -> Vec<&'static str> {
        let is_same_user = self.user == User::Same;
        let has_network = !self.has_filter && !self.has_namespaces;
        let mut gaps = Vec::new();
        if !self.confines_builds() {
            gaps.push(
                "the compiler can reach your files, though a submission that reads one is refused: \
                 Landlock is too old (Linux 5.19 is needed)",
            );
        }
        if is_same_user && is_root {
            gaps.push("runs are root, without its capabilities: they can get no other user");
        }
        if is_same_user && !self.has_filter {
            gaps.push("runs can change the mode and the times of your files: no seccomp");
        }
        if !self.has_filter {
            gaps.push("runs can connect to Unix sockets: no seccomp");
        }
        if has_network && self.landlock_version < LANDLOCK_TCP {
            gaps.push("runs can use TCP and UDP: no seccomp, no namespaces, Linux before 6.7");
        } else if has_network {
            gaps.push("runs can use UDP: no seccomp, no namespaces");
        }
        let shares_user = self.user != User::Own;
        if shares_user && !self.has_namespaces && self.landlock_version < LANDLOCK_SIGNALS {
            gaps.push(
                "runs can send signals to the processes of their user: no namespaces, Linux before \
                 6.12",
            );
        }
        gaps
    }
}
