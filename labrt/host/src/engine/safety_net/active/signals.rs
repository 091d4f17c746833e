//! The safety net's two signal handlers. One answers the watchdog's question where a thread is, and
//! the other catches the fault of a stack overflow.
//!
//! The question is `SIGURG`. The system ignores it by default, so a stray one does no harm;
//! debuggers let it pass; and Go's runtime uses it for the same purpose. A fault counts as a stack
//! overflow if a coroutine is running and the fault is close to its stack pointer, because only the
//! guard page there is unmapped. All other faults go to the previous handler, usually std's.

use std::ffi::{c_int, c_void};
use std::mem::MaybeUninit;

use super::heartbeat::Heartbeat;
use super::mailbox::{OVERFLOWED, STANDS_STILL};
use super::{report, watched};
use crate::engine::own_work::in_framework;
use crate::engine::stack;

/// The signal that carries the question.
pub(super) const ASK: c_int = libc::SIGURG;
const FAULTS: [c_int; 2] = [libc::SIGSEGV, libc::SIGBUS];

/// A fault within this distance of the stack pointer is a stack overflow. A function that needs
/// more than a page for its frame touches each page in turn, so its fault is never further away.
const NEAR_BYTES: usize = 16 << 10;

/// The stack size of the handlers. The unwinder needs about 10 KiB.
const STACK_BYTES: usize = 64 << 10;

/// Gives the signal handlers of the calling OS thread a stack of their own, until the returned
/// guard is dropped. After an overflow, the thread's stack has no room for them.
pub(super) fn use_own_stack() -> impl Sized {
    let mut memory = vec![0_u8; STACK_BYTES];
    let ours =
        libc::stack_t { ss_sp: memory.as_mut_ptr().cast(), ss_flags: 0, ss_size: STACK_BYTES };
    // SAFETY: a `stack_t` is a pointer and two numbers, and the guard stops using the memory before
    // it frees it. If the system refuses, the thread keeps the stack that std gave it.
    let before = unsafe {
        let mut before = std::mem::zeroed();
        libc::sigaltstack(&ours, &mut before);
        before
    };
    scopeguard::guard(memory, move |_memory| {
        // SAFETY: no handler runs now.
        unsafe { libc::sigaltstack(&before, std::ptr::null_mut()) };
    })
}

/// The previous handlers, for faults that are not a stack overflow. Written once, before our
/// handler is installed.
static mut BEFORE: [MaybeUninit<libc::sigaction>; 2] = [const { MaybeUninit::uninit() }; 2];

type Handler = extern "C" fn(c_int, *mut libc::siginfo_t, *mut c_void);

pub(super) fn install() {
    // SAFETY: the handlers have the signature that SA_SIGINFO needs. `install` is called once, so
    // nothing else writes to `BEFORE`.
    unsafe {
        handle(ASK, on_question, libc::SA_RESTART);
        for (index, signal) in FAULTS.into_iter().enumerate() {
            let before = (&raw mut BEFORE).cast::<libc::sigaction>().add(index);
            libc::sigaction(signal, std::ptr::null(), before);
            handle(signal, on_fault, 0);
        }
    }
}

/// # Safety
/// The handler may only do what is allowed in a handler of this signal.
unsafe fn handle(signal: c_int, handler: Handler, flags: c_int) {
    // SAFETY: zeroes are a valid `sigaction`; the caller promises the rest.
    unsafe {
        let mut action: libc::sigaction = std::mem::zeroed();
        action.sa_sigaction = handler as *const () as usize;
        action.sa_flags = libc::SA_SIGINFO | libc::SA_ONSTACK | flags;
        libc::sigaction(signal, &action, std::ptr::null_mut());
    }
}

extern "C" fn on_question(_signal: c_int, _info: *mut libc::siginfo_t, context: *mut c_void) {
    let Some(watched) = watched::get() else { return };
    let mailbox = &watched.heartbeat.mailbox;
    if !mailbox.is_asked() {
        return;
    }
    if in_framework() {
        return mailbox.go_on();
    }
    // SAFETY: `errno` belongs to this thread, and the interrupted code may be about to read it, so
    // it is restored. The context comes from the kernel.
    unsafe {
        let errno = *libc::__errno_location();
        pause(STANDS_STILL, &watched.heartbeat, registers(context).instruction);
        *libc::__errno_location() = errno;
    }
}

extern "C" fn on_fault(signal: c_int, info: *mut libc::siginfo_t, context: *mut c_void) {
    // SAFETY: the kernel calls this, with the arguments that SA_SIGINFO promises.
    let (address, registers) = unsafe { ((*info).si_addr() as usize, registers(context)) };
    let is_overflow =
        stack::is_on_a_coroutine() && address.abs_diff(registers.stack_pointer) < NEAR_BYTES;
    match watched::get() {
        Some(watched) if is_overflow => {
            pause(OVERFLOWED, &watched.heartbeat, registers.instruction);
        }
        _ => {
            // The instruction runs again, and its fault goes to the previous handler.
            let index = usize::from(signal != FAULTS[0]);
            // SAFETY: `install` has written it.
            unsafe {
                let before = (&raw const BEFORE).cast::<libc::sigaction>().add(index);
                libc::sigaction(signal, before, std::ptr::null_mut());
            }
        }
    }
}

fn pause(state: u32, heartbeat: &Heartbeat, struck_at: usize) {
    if !heartbeat.mailbox.pause(state, struck_at) {
        report::end_process_unnamed(heartbeat, state == OVERFLOWED);
    }
}

/// Two registers of the interrupted thread.
struct Registers {
    instruction: usize,
    stack_pointer: usize,
}

/// # Safety
/// `context` is the third argument of a `SA_SIGINFO` handler.
unsafe fn registers(context: *mut c_void) -> Registers {
    // SAFETY: the kernel passes a `ucontext_t`.
    let machine = unsafe { &(*context.cast::<libc::ucontext_t>()).uc_mcontext };
    #[cfg(target_arch = "x86_64")]
    return Registers {
        instruction: machine.gregs[libc::REG_RIP as usize] as usize,
        stack_pointer: machine.gregs[libc::REG_RSP as usize] as usize,
    };
    #[cfg(target_arch = "aarch64")]
    return Registers { instruction: machine.pc as usize, stack_pointer: machine.sp as usize };
}
