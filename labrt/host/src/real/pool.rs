//! The pool of OS threads that carries every lab thread of the process under the real clock.
//!
//! A job never waits for a free worker: if none is idle, the pool starts a new OS thread. The
//! worker that became idle last gets the next job, because its stack and caches are warm. The
//! workers that have been idle longest get no job and leave, because a machine with hundreds of
//! runs has few threads to spare.

use std::io;
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::{Condvar, Mutex};

/// One piece of work for a worker.
pub(super) type Job = Box<dyn FnOnce() + Send>;

/// A worker leaves after this long without a job.
const IDLE_MAX: Duration = Duration::from_secs(1);

/// When many runs hold an election at the same time, the system may refuse threads. Some threads
/// end soon after, so a refusal is final only if it lasts this long.
const REFUSED_MAX: Duration = Duration::from_secs(5);
const REFUSED_PAUSE: Duration = Duration::from_millis(10);

/// The name of pooled threads in the system's tools. A worker runs many lab threads, so it cannot
/// have their names.
const WORKER_NAME: &str = "lab";

struct Worker {
    job: Mutex<Option<Job>>,
    given: Condvar,
    stack_bytes: usize,
}

/// The workers without a job. The last in the list became idle last.
static IDLE: Mutex<Vec<Arc<Worker>>> = Mutex::new(Vec::new());

/// Runs `job` now, on a thread with at least `stack_bytes` of stack.
///
/// Waits while the system refuses a new thread. If that lasts for `REFUSED_MAX`, drops the job here
/// and returns the error.
pub(super) fn submit(stack_bytes: usize, job: Job) -> io::Result<()> {
    let begin = Instant::now();
    let new = Arc::new(Worker { job: Mutex::new(Some(job)), given: Condvar::new(), stack_bytes });
    loop {
        if let Some(worker) = take_idle(|worker| stack_bytes <= worker.stack_bytes) {
            *worker.job.lock() = new.job.lock().take();
            worker.given.notify_one();
            return Ok(());
        }
        let worker = new.clone();
        let builder = std::thread::Builder::new().name(WORKER_NAME.into()).stack_size(stack_bytes);
        match builder.spawn(move || work(&worker)) {
            Ok(_) => return Ok(()),
            Err(refusal) if begin.elapsed() > REFUSED_MAX => return Err(refusal),
            Err(_) => std::thread::sleep(REFUSED_PAUSE),
        }
    }
}

fn take_idle(suits: impl Fn(&Arc<Worker>) -> bool) -> Option<Arc<Worker>> {
    let mut idle = IDLE.lock();
    idle.iter().rposition(suits).map(|position| idle.remove(position))
}

fn work(worker: &Arc<Worker>) {
    while let Some(job) = next_job(worker) {
        job();
        IDLE.lock().push(worker.clone());
    }
}

/// Waits for a job; `None` if none came.
fn next_job(worker: &Arc<Worker>) -> Option<Job> {
    let mut job = worker.job.lock();
    loop {
        if job.is_some() {
            return job.take();
        }
        let timed_out = worker.given.wait_for(&mut job, IDLE_MAX).timed_out();
        // If another thread has already taken this worker from the list, it is about to give it a
        // job.
        if timed_out && job.is_none() && take_idle(|idle| Arc::ptr_eq(idle, worker)).is_some() {
            return None;
        }
    }
}
