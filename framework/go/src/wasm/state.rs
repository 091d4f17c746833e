//! The host's side of an instance, which the imported functions work on.

use std::collections::BTreeMap;
use std::sync::Arc;

use labrt_host::Place;
use parking_lot::Mutex;
use rand::rngs::ChaCha8Rng;
use wasmtime::{Error, Memory, Result};

use super::protocol::{Goroutine, Step, Values};
use super::sampler::Word;

/// The monotonic time at which a run begins. Go's runtime refuses a clock that begins at 0.
pub(super) const BOOT_NANOS: u64 = 1_000_000_000;

/// Everything that a program can learn about its machine.
pub(crate) struct Environment {
    /// The environment variables, as `NAME=value`.
    pub(crate) variables: &'static [String],
    /// The Unix time at which the run began.
    pub(crate) date_nanos: u64,
    pub(crate) random: ChaCha8Rng,
    /// Converts a file and a line of the program to a place. Returns `None` if reports should name
    /// the caller instead.
    pub(crate) place: fn(&str, u32) -> Option<Place>,
    /// The lines of each statement. Only the replay of a failure needs them.
    pub(crate) statements: fn() -> &'static [Vec<Place>],
}

/// The state that the imports share with the caller of a step. The caller cannot reach the rest of
/// `State`, because the running program borrows the store.
#[derive(Default)]
pub(super) struct Exchange {
    pub(super) next: Goroutine,
    pub(super) input: Values,
    pub(super) now_nanos: u64,
    pub(super) step: Step,
    pub(super) sampled: Option<Word>,
}

pub(super) struct State {
    pub(super) environment: Environment,
    pub(super) exchange: Arc<Mutex<Exchange>>,
    pub(super) memory: Option<Memory>,
    /// The source lines that the guest has looked up. The guest numbers them from 1.
    pub(super) places: Vec<Place>,
    /// The address of the statements' marks, if the run has an inspector.
    pub(super) marks: Option<u32>,
    /// The inspector's number for each state that the guest shows: Raft's, and the service's.
    pub(super) state_numbers: BTreeMap<u32, usize>,
    pub(super) unread_hosts: &'static [u8],
}

impl State {
    pub(super) fn place(&self, number: u32) -> Option<Place> {
        self.places.get(number.checked_sub(1)? as usize).copied()
    }
}

pub(super) type Caller<'a> = wasmtime::Caller<'a, State>;

/// The memory of the guest. A wrong address ends the program.
pub(super) struct GuestMemory<'a>(&'a mut [u8]);

impl<'a> GuestMemory<'a> {
    pub(super) fn with_state(caller: &'a mut Caller<'_>) -> (Self, &'a mut State) {
        let Some(memory) = caller.data().memory else { return (Self(&mut []), caller.data_mut()) };
        let (bytes, state) = memory.data_and_store_mut(caller);
        (Self(bytes), state)
    }

    pub(super) fn slice(&mut self, address: u32, length: u32) -> Result<&mut [u8]> {
        let range = address as usize..address as usize + length as usize;
        self.0.get_mut(range).ok_or_else(|| Error::msg("an address is outside the memory"))
    }

    pub(super) fn write(&mut self, address: u32, bytes: &[u8]) -> Result<()> {
        self.slice(address, bytes.len() as u32)?.copy_from_slice(bytes);
        Ok(())
    }

    /// Reads the address and the length from the WASI `iovec` at this address.
    pub(super) fn buffer(&mut self, iovec: u32) -> Result<(u32, u32)> {
        let (address, length) = self.slice(iovec, 8)?.split_at(4);
        Ok((u32::from_le_bytes(address.try_into()?), u32::from_le_bytes(length.try_into()?)))
    }
}
