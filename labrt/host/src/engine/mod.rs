//! The virtual-time engine: the lab threads of a run take turns on one OS thread, and one seed
//! decides which is next.
//!
//! A *task* is a lab thread. Its *turn* lasts from the moment the scheduler loop enters its stack
//! until it leaves again. A task that can neither go on nor be unwound is *frozen*: it never runs
//! again, and its values leak. A machine is the simulated computer of one server, not the real
//! computer. A `Domain` is the threads of one machine, or those that belong to no machine.
//!
//! One step: a labrt operation calls [`Engine::point`] or [`Engine::block`], which leaves the
//! task's stack ([`stack`]) and returns to the loop in [`turns`]. The loop fires the [`timers`]
//! that are due, asks the [`policy`] for one of the runnable [`task`]s, and enters its stack.
//!
//! The plain data types are the lowest layer: [`task`], [`lock_cell`], [`timers`] and [`stack`]
//! know nothing of the [`state`] that holds them. The other files add operations to that state. The
//! [`watchdog`] and the [`safety_net`] only watch.
//!
//! Two rules keep this sound, and every file here obeys them:
//! * Only code inside [`Engine::with`] touches the state. Its closure never switches stacks, and
//!   never runs code from outside the engine (no user closure, no drop of a user's value).
//! * Nothing switches stacks while its OS thread is unwinding, because std counts panics per OS
//!   thread, not per coroutine.

mod busy_loop;
mod condition;
mod crash;
pub(crate) mod current;
pub mod deadlock;
pub(crate) mod entropy;
mod guest_lock;
mod inspection;
mod journal;
mod last_step;
pub(crate) mod lifecycle;
pub mod lock;
mod lock_cell;
mod own_work;
mod panics;
pub(crate) mod policy;
mod pulse;
mod receivers;
mod report;
pub(crate) mod run;
pub(crate) mod safety_net;
mod shown_state;
pub(crate) mod stack;
#[cfg(target_os = "linux")]
mod stack_memory;
#[cfg(not(target_os = "linux"))]
#[path = "stack_memory_elsewhere.rs"]
mod stack_memory;
mod stall;
mod state;
mod step;
pub(crate) mod task;
pub(crate) mod task_id;
mod task_queue;
mod timers;
mod turns;
mod watchdog;

pub use state::Engine;
