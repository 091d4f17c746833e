//! openraft's log store. A change is visible at once, and a task writes it to the disk later.

use std::io;
use std::ops::RangeBounds;
use std::sync::{Arc, Mutex, MutexGuard};

use openraft::storage::{IOFlushed, RaftLogStorage};
use openraft::{EntryPayload, LogState, RaftLogReader};
use tokio::sync::{mpsc, oneshot};

use crate::disk::Disk;
use crate::executor::Executor;
use crate::log::Log;
use crate::types::{Command, Entry, LogId, Types, Vote};

/// Runs when the disk has all changes that were made before it was queued.
type OnWritten = Box<dyn FnOnce() + Send>;

#[derive(Clone)]
pub(crate) struct LogStore {
    log: Arc<Mutex<Log>>,
    writes: mpsc::UnboundedSender<OnWritten>,
}

impl LogStore {
    /// Creates the store, and starts the task that writes `log` to `disk`.
    pub(crate) fn start(log: Log, disk: Arc<Disk>, executor: &Executor) -> Self {
        let (writes, queue) = mpsc::unbounded_channel();
        let store = Self { log: Arc::new(Mutex::new(log)), writes };
        drop(executor.spawn(store.clone().run_writer(disk, queue)));
        store
    }

    /// The ID of the entry at `index`, if the log has that entry.
    pub(crate) fn id_at(&self, index: u64) -> Option<LogId> {
        self.log().id_at(index)
    }

    /// This is a lock of std: never hold it during a call to `labrt`.
    pub(crate) fn log(&self) -> MutexGuard<'_, Log> {
        self.log.lock().expect("an earlier panic has ended the test")
    }

    /// The writer. One write serves all requests that came during the previous one.
    async fn run_writer(self, disk: Arc<Disk>, mut queue: mpsc::UnboundedReceiver<OnWritten>) {
        let mut batch = Vec::new();
        while 0 < queue.recv_many(&mut batch, usize::MAX).await {
            let bytes = self.log().to_bytes();
            disk.write_log(bytes).await;
            for on_written in batch.drain(..) {
                on_written();
            }
        }
    }

    fn write_then(&self, on_written: impl FnOnce() + Send + 'static) -> io::Result<()> {
        self.writes.send(Box::new(on_written)).map_err(|_| io::Error::other("the writer has ended"))
    }

    /// Waits until the disk has all changes.
    async fn flush(&self) -> io::Result<()> {
        let (done, written) = oneshot::channel();
        self.write_then(move || {
            let _ = done.send(());
        })?;
        written.await.map_err(io::Error::other)
    }
}

impl RaftLogReader<Types> for LogStore {
    async fn try_get_log_entries<B: RangeBounds<u64> + Send>(
        &mut self,
        range: B,
    ) -> io::Result<Vec<Entry>> {
        Ok(self.log().entries(range))
    }

    async fn read_vote(&mut self) -> io::Result<Option<Vote>> {
        Ok(self.log().vote())
    }
}

impl RaftLogStorage<Types> for LogStore {
    type LogReader = Self;

    async fn get_log_state(&mut self) -> io::Result<LogState<Types>> {
        let log = self.log();
        Ok(LogState { last_purged_log_id: log.purged(), last_log_id: log.last() })
    }

    async fn get_log_reader(&mut self) -> Self {
        self.clone()
    }

    async fn save_vote(&mut self, vote: &Vote) -> io::Result<()> {
        self.log().set_vote(*vote);
        self.flush().await
    }

    /// Returns before the disk has the entries, as openraft allows. A leader sends them meanwhile.
    async fn append<I: IntoIterator<Item = Entry> + Send>(
        &mut self,
        entries: I,
        callback: IOFlushed<Types>,
    ) -> io::Result<()> {
        for entry in entries {
            if let EntryPayload::Normal(Command { on_append: Some(start), .. }) = &entry.payload {
                let _ = start.send(entry.log_id);
            }
            self.log().append(entry);
        }
        self.write_then(move || callback.io_completed(Ok(())))
    }

    async fn truncate_after(&mut self, last: Option<LogId>) -> io::Result<()> {
        self.log().truncate_after(last);
        self.flush().await
    }

    async fn purge(&mut self, last: LogId) -> io::Result<()> {
        self.log().purge(last);
        self.flush().await
    }
}
