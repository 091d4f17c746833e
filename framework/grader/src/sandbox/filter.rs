//! The seccomp filter of a run. It forbids what landlock cannot: changes of the attributes of a
//! file, and all sockets except connected pairs.

use std::collections::BTreeMap;
use std::io;

use libc::c_long;
use seccompiler::{
    BackendError, BpfProgram, SeccompAction, SeccompCmpArgLen, SeccompCmpOp, SeccompCondition,
    SeccompFilter, SeccompRule,
};

/// `fchmodat2`, `setxattrat`, `removexattrat` and `file_setattr`. New calls have the same number on
/// all architectures, and libc does not name them on each.
const NEW_CALLS: [c_long; 4] = [452, 463, 466, 469];

const FORBIDDEN: &[c_long] = &[
    libc::SYS_fchmod,
    libc::SYS_fchmodat,
    libc::SYS_fchown,
    libc::SYS_fchownat,
    libc::SYS_utimensat,
    libc::SYS_setxattr,
    libc::SYS_lsetxattr,
    libc::SYS_fsetxattr,
    libc::SYS_removexattr,
    libc::SYS_lremovexattr,
    libc::SYS_fremovexattr,
    // Landlock restricts `truncate` only from Linux 6.2.
    libc::SYS_truncate,
    libc::SYS_socket,
    // A filter cannot see the arguments of these two.
    libc::SYS_openat2,
    libc::SYS_io_uring_setup,
];

/// Older forms of the same calls.
#[cfg(target_arch = "x86_64")]
const OLD_CALLS: &[c_long] = &[
    libc::SYS_chmod,
    libc::SYS_chown,
    libc::SYS_lchown,
    libc::SYS_utime,
    libc::SYS_utimes,
    libc::SYS_futimesat,
];
#[cfg(not(target_arch = "x86_64"))]
const OLD_CALLS: &[c_long] = &[];

/// On x86-64, each call has a second number with this bit set, for the x32 ABI.
#[cfg(target_arch = "x86_64")]
const X32: i64 = 0x4000_0000;

/// Applies the filter to this process and to all its future children.
pub(super) fn restrict() -> io::Result<()> {
    let program = program().map_err(io::Error::other)?;
    seccompiler::apply_filter(&program).map_err(io::Error::other)
}

#[allow(clippy::useless_conversion, reason = "`c_long` has 32 bits on some machines")]
fn program() -> Result<BpfProgram, BackendError> {
    let always = FORBIDDEN.iter().chain(OLD_CALLS).chain(&NEW_CALLS);
    let mut rules: BTreeMap<i64, _> = always.map(|call| ((*call).into(), Vec::new())).collect();
    rules.insert(libc::SYS_socketpair.into(), datagram_pairs()?);
    rules.insert(libc::SYS_openat.into(), truncates_without_writing(2)?);
    #[cfg(target_arch = "x86_64")]
    {
        rules.insert(libc::SYS_open, truncates_without_writing(1)?);
        rules.extend(rules.clone().into_iter().map(|(call, rules)| (call | X32, rules)));
    }
    let refuse = SeccompAction::Errno(libc::EPERM.unsigned_abs());
    let architecture = std::env::consts::ARCH.try_into()?;
    SeccompFilter::new(rules, SeccompAction::Allow, refuse, architecture)?.try_into()
}

/// The rules that forbid datagram socket pairs. A datagram socket can send to any path, even if it
/// is one of a pair. Other pairs reach only each other, and std needs them to start a process.
fn datagram_pairs() -> Result<Vec<SeccompRule>, BackendError> {
    /// The other bits of the argument are flags.
    const TYPE_BITS: u64 = 0xf;
    let rule = |kind: libc::c_int| {
        let width = SeccompCmpArgLen::Dword;
        let is_kind = SeccompCmpOp::MaskedEq(TYPE_BITS);
        SeccompRule::new(vec![SeccompCondition::new(
            1,
            width,
            is_kind,
            kind.unsigned_abs().into(),
        )?])
    };
    // For Unix sockets, Linux treats `SOCK_RAW` as `SOCK_DGRAM`.
    [libc::SOCK_DGRAM, libc::SOCK_RAW].into_iter().map(rule).collect()
}

/// The rules that forbid `O_TRUNC` without write access; `argument` is the position of the flags.
/// Linux truncates the file even then, and older landlock checks only the right to write.
fn truncates_without_writing(argument: u8) -> Result<Vec<SeccompRule>, BackendError> {
    let bits = |flags: libc::c_int| u64::from(flags.unsigned_abs());
    let rule = |mode| {
        let mask = SeccompCmpOp::MaskedEq(bits(libc::O_TRUNC | libc::O_WRONLY | libc::O_RDWR));
        let value = bits(libc::O_TRUNC | mode);
        SeccompRule::new(vec![SeccompCondition::new(
            argument,
            SeccompCmpArgLen::Dword,
            mask,
            value,
        )?])
    };
    [libc::O_RDONLY, libc::O_WRONLY | libc::O_RDWR].into_iter().map(rule).collect()
}

#[cfg(test)]
mod tests {
    use std::os::unix::net::{UnixDatagram, UnixStream};

    #[test]
    fn only_a_pair_of_sockets_that_cannot_send_elsewhere_is_allowed() {
        // The filter holds for this thread alone.
        let restricted = std::thread::spawn(|| {
            super::restrict().expect("the kernel has seccomp");
            (UnixStream::pair().is_ok(), UnixDatagram::pair().is_ok())
        });
        assert_eq!(restricted.join().ok(), Some((true, false)));
        assert!(UnixDatagram::pair().is_ok(), "without the filter");
    }
}
