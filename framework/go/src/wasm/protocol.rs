//! The values that host and guest exchange. `overlay/_goroot/runtime/lab_sched.go` and `guest/lab/lab.go`
//! have the same numbers.

use std::time::Duration;

use labrt_host::{Operation, Place};

/// The address of a goroutine in its instance.
pub(crate) type Goroutine = u32;

/// A special `Goroutine` value, which tells the guest to run the timers that are due.
pub(crate) const TIMERS: Goroutine = 0;
/// A special `Goroutine` value, which tells the guest to start a goroutine for a [`Call`].
pub(crate) const NEW_GOROUTINE: Goroutine = 1;

/// A function of the solution that the host calls.
#[derive(Clone, Copy)]
pub(crate) enum Call {
    Handler,
    MakeRaft,
    Start,
    GetState,
    Snapshot,
    Kill,
    Receive,
    MakeServer,
    MakeClerk,
    Get,
    Put,
    Append,
    MakeController,
    MakeControllerClerk,
    Query,
    Join,
    Leave,
    Move,
    MakeSingleServer,
    VersionedGet,
    VersionedPut,
    MakeLock,
    Acquire,
    Release,
    MakeShardServer,
    MakeShardClerk,
    MakeShardCtrler,
    Plan,
    InitConfig,
    ChangeConfig,
    InitController,
}

/// The arguments or the results of a call or a request.
#[derive(Default)]
pub(crate) struct Values {
    pub(crate) numbers: Vec<i64>,
    pub(crate) bytes: Vec<Vec<u8>>,
}

impl Values {
    pub(crate) fn new(numbers: &[i64], bytes: impl IntoIterator<Item = Vec<u8>>) -> Self {
        Self { numbers: numbers.to_vec(), bytes: Vec::from_iter(bytes) }
    }

    pub(crate) fn number(&self, position: usize) -> i64 {
        self.numbers.get(position).copied().unwrap_or_default()
    }

    pub(crate) fn take_bytes(&mut self, position: usize) -> Vec<u8> {
        self.bytes.get_mut(position).map(std::mem::take).unwrap_or_default()
    }

    pub(crate) fn take_text(&mut self, position: usize) -> String {
        String::from_utf8_lossy(&self.take_bytes(position)).into_owned()
    }
}

/// The reason why the guest returns control.
#[derive(Clone, Copy, Default)]
pub(crate) enum Request {
    /// The timers have run.
    #[default]
    Idle,
    /// The goroutine has ended.
    Exit,
    /// The goroutine waits until Go's runtime wakes it.
    Park {
        operation: Operation,
        is_apply: bool,
    },
    Sleep(Duration),
    /// The goroutine is about to send on a channel.
    Send {
        is_apply: bool,
    },
    /// `Lock`, `TryLock` and `Unlock` carry the number of the mutex.
    Lock(usize, Operation),
    TryLock(usize, Operation),
    Unlock(usize, Operation),
    /// A busy loop needs a pause. The number counts the loop's consecutive pauses.
    Spin(u32),
    /// The goroutine calls the handle with this number, such as a `ClientEnd`.
    Rpc(usize),
    Save,
    /// The guest's codec asks for the mapping of a message field.
    Field,
    /// A reply was decoded into a variable that has kept an old value.
    StaleReply,
}

impl Request {
    pub(super) fn decode(op: u32, argument: i64) -> Option<Self> {
        use Operation::{ConditionWait, Join, Lock, Read, Receive, Send};
        let number = usize::try_from(argument).ok()?;
        let is_apply = argument == 2;
        Some(match op {
            0 => Self::Idle,
            1 => Self::Exit,
            2 => Self::Park {
                operation: *[Receive, Send, Send, ConditionWait, Join].get(number)?,
                is_apply,
            },
            3 => Self::Sleep(Duration::from_nanos(number as u64)),
            4 => Self::Send { is_apply },
            5 => Self::Lock(number, Lock),
            6 => Self::Lock(number, Read),
            7 => Self::TryLock(number, Lock),
            8 => Self::TryLock(number, Read),
            9 => Self::Unlock(number, Lock),
            10 => Self::Unlock(number, Read),
            11 => Self::Spin(number as u32),
            12 => Self::Rpc(number),
            13 => Self::Save,
            14 => Self::Field,
            15 => Self::StaleReply,
            _ => return None,
        })
    }
}

/// Go's runtime has started or woken a goroutine.
pub(crate) struct Notification {
    pub(crate) goroutine: Goroutine,
    pub(crate) is_spawn: bool,
    pub(crate) is_by_timer: bool,
    pub(crate) place: Option<Place>,
}

/// Everything that the guest has done in one step.
#[derive(Default)]
pub(crate) struct Step {
    pub(crate) goroutine: Goroutine,
    pub(crate) request: Request,
    /// The line of the request. `None` if no line of the solution is on the stack.
    pub(crate) place: Option<Place>,
    pub(crate) output: Values,
    pub(crate) notifications: Vec<Notification>,
    /// The moment of the run at which the next timer is due.
    pub(crate) next_timer: Option<u64>,
    /// The guest's output to any file in this step. Only the end of a long output is kept.
    pub(crate) printed: Vec<u8>,
    /// Why the program has ended, if it has.
    pub(crate) end: Option<wasmtime::Error>,
}
