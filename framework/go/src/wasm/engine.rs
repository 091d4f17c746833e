//! The settings of wasmtime, and the loaded program.

use std::path::Path;

use serde::{Deserialize, Serialize};
use wasmtime::{Config, Engine, InstancePre, Linker, PoolingAllocationConfig, Result, Strategy};

use super::address_space::tight_limit;
use super::state::State;
use super::{imports, inspection, wasi};

/// The memory limit of each server.
const MEMORY_BYTES_MAX: usize = 1 << 30;
/// The same if the address space is tight.
const TIGHT_MEMORY_BYTES_MAX: u64 = 128 << 20;
/// The number of instances in the pool. The largest test has eleven groups of five or seven
/// servers.
const INSTANCES_MAX: u32 = 80;
/// The stack limit of wasmtime. A goroutine must reach Go's own limit first, because only that one
/// gives a traceback.
const STACK_BYTES: usize = 32 << 20;
/// A restart zeroes and reuses this much of the old memory, which is faster than new page faults.
const RESIDENT_BYTES: usize = 8 << 20;

/// A compiler of wasmtime. The choice changes the speed of a run, but not its events.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Compiler {
    /// Compiles several times faster, and its code runs half as fast.
    Baseline,
    Optimising,
}

impl Compiler {
    fn config(self) -> Config {
        let mut config = Config::new();
        config.max_wasm_stack(STACK_BYTES).async_stack_size(STACK_BYTES + (1 << 20));
        // Go prints its own tracebacks.
        config
            .wasm_backtrace_max_frames(None)
            .native_unwind_info(false)
            .generate_address_map(false);
        if tight_limit().is_some() {
            // Code without bounds checks needs 4 GiB of addresses for each memory, however small.
            config.memory_reservation(TIGHT_MEMORY_BYTES_MAX).memory_guard_size(1 << 16);
            // The sampler keeps an address in the memory.
            config.memory_may_move(false);
        }
        if self == Self::Baseline && cfg!(target_arch = "x86_64") {
            config.strategy(Strategy::Winch);
        }
        config
    }

    /// Returns an engine for compiling only, without a pool of instances.
    pub(crate) fn engine(self) -> Result<Engine> {
        Engine::new(&self.config())
    }
}

fn pool() -> PoolingAllocationConfig {
    let mut pool = PoolingAllocationConfig::new();
    pool.total_memories(INSTANCES_MAX).total_tables(INSTANCES_MAX).total_stacks(INSTANCES_MAX);
    pool.max_memory_size(MEMORY_BYTES_MAX).linear_memory_keep_resident(RESIDENT_BYTES);
    // Each Go function has an entry in the table, and one in the instance.
    pool.table_elements(1 << 18).max_core_instance_size(16 << 20);
    pool
}

/// A program that is ready to start.
pub(crate) struct Module(pub(super) InstancePre<State>);

impl Module {
    /// Loads the machine code that the engine of `compiler` has made.
    pub(crate) fn load(code: &Path, compiler: Compiler) -> Result<Self> {
        let mut config = compiler.config();
        if tight_limit().is_none() {
            config.allocation_strategy(pool());
        }
        let engine = Engine::new(&config)?;
        // SAFETY: this program has written the file into its own build folder, and never changes it.
        let module = unsafe { wasmtime::Module::deserialize_file(&engine, code) }?;
        let mut linker = Linker::new(&engine);
        wasi::add_to(&mut linker, &module)?;
        imports::add_to(&mut linker)?;
        inspection::add_to(&mut linker)?;
        Ok(Self(linker.instantiate_pre(&module)?))
    }
}
