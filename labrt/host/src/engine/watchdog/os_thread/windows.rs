//! Asks Windows about another thread of the process.

use std::os::windows::io::{AsRawHandle, HandleOrNull, OwnedHandle};
use std::time::Duration;

use parking_lot::Mutex;
use windows_sys::Win32::Foundation::FILETIME;
use windows_sys::Win32::System::Threading::{
    GetCurrentThreadId, GetThreadTimes, OpenThread, THREAD_QUERY_INFORMATION,
};

pub(super) struct OsThread {
    handle: OwnedHandle,
    /// Its CPU time at the last call of `is_asleep`.
    cpu_before: Mutex<Option<Duration>>,
}

impl OsThread {
    pub(super) fn current() -> Option<Self> {
        // SAFETY: the call returns null or a new handle.
        let handle = unsafe {
            HandleOrNull::from_raw_handle(OpenThread(
                THREAD_QUERY_INFORMATION,
                0,
                GetCurrentThreadId(),
            ))
        };
        Some(Self { handle: handle.try_into().ok()?, cpu_before: Mutex::new(None) })
    }

    pub(super) fn cpu_time(&self) -> Option<Duration> {
        let mut times = [FILETIME { dwLowDateTime: 0, dwHighDateTime: 0 }; 4];
        let [created, ended, kernel, user] = &mut times;
        // SAFETY: the handle is open, and the call only fills the four times.
        let is_known =
            unsafe { GetThreadTimes(self.handle.as_raw_handle(), created, ended, kernel, user) }
                != 0;
        let ticks =
            |it: &FILETIME| u64::from(it.dwHighDateTime) << 32 | u64::from(it.dwLowDateTime);
        is_known.then(|| Duration::from_nanos(100 * (ticks(kernel) + ticks(user))))
    }

    /// Whether the thread has used no CPU time since the last call. No documented call tells a
    /// thread that waits for an event from one that waits for a processor. But the latter soon gets
    /// enough CPU time to count as working.
    pub(super) fn is_asleep(&self) -> bool {
        let now = self.cpu_time();
        std::mem::replace(&mut *self.cpu_before.lock(), now) == now
    }
}
