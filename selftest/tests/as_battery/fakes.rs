//! Submissions that never lead, and each do one thing to their process.

use std::process::ExitCode;
use std::sync::Arc;

use lab_tests::Submission;
use labapi::{ApplyMsg, Persister, State};
use labrpc::ClientEnd;
use labrt::channel::Sender;

use crate::idle::{Behaviour, submission};

/// Runs the battery with the submission of this name, if this file has it.
pub(crate) fn battery_of(submission_name: &str) -> Option<ExitCode> {
    let submission = match submission_name {
        "reference" => Submission::of::<raft::Raft>(),
        "exits" => submission::<ActsWhenAsked<Exit>>(),
        "aborts" => submission::<ActsWhenAsked<Abort>>(),
        #[cfg(unix)]
        "forges" => submission::<ActsWhenAsked<Forge>>(),
        "idle" => submission::<ActsWhenAsked<Nothing>>(),
        "unwritten" => submission::<ActsWhenAsked<Todo>>(),
        "panics" => submission::<ActsWhenAsked<Panic>>(),
        "prints" => submission::<ActsWhenAsked<Print>>(),
        "prints_at_start" => submission::<PrintsAtStart>(),
        _ => return None,
    };
    Some(lab_tests::main(submission))
}

/// A Raft that never leads, and calls `E` when the battery asks for its state.
struct ActsWhenAsked<E>(std::marker::PhantomData<E>);

trait End: Send + Sync + 'static {
    fn end();
}

struct Exit;
struct Abort;
#[cfg(unix)]
struct Forge;
struct Nothing;
struct Print;
struct Todo;
struct Panic;

impl End for Todo {
    #[expect(clippy::todo, reason = "it stands for a student's placeholder")]
    fn end() {
        todo!("the term")
    }
}

impl End for Panic {
    fn end() {
        panic!("my log is not implemented correctly")
    }
}

impl End for Exit {
    fn end() {
        std::process::exit(0);
    }
}

impl End for Abort {
    fn end() {
        std::process::abort();
    }
}

/// Writes to every pipe of its process. Code can do that if it has found a way around the borrow
/// checker.
#[cfg(unix)]
impl End for Forge {
    fn end() {
        use std::fs::File;
        use std::io::Write;
        use std::mem::ManuallyDrop;
        use std::os::fd::FromRawFd;
        use std::os::unix::fs::FileTypeExt;

        for descriptor in 0..256 {
            // SAFETY: the file is not closed here, and a number without a file only causes an
            // error.
            let file = ManuallyDrop::new(unsafe { File::from_raw_fd(descriptor) });
            if file.metadata().is_ok_and(|about| about.file_type().is_fifo()) {
                let _ = (&*file).write_all(b"forged\n"); // some pipes are only for reading
            }
        }
    }
}

impl End for Nothing {
    fn end() {}
}

impl End for Print {
    fn end() {
        let machine = labrt_host::Machine::current().map_or_else(String::new, |it| it.name());
        let what = "pieces";
        eprintln!("printed in {what}, by {machine}");
    }
}

impl<E: End> Behaviour for ActsWhenAsked<E> {
    fn make(_: Vec<ClientEnd>, _: usize, _: Arc<Persister>, _: Sender<ApplyMsg>) -> Self {
        Self(std::marker::PhantomData)
    }

    fn state(&self) -> State {
        E::end();
        State { term: 0, is_leader: false }
    }
}

/// A Raft that never leads, and prints one line in each trial.
struct PrintsAtStart;

impl Behaviour for PrintsAtStart {
    fn make(_: Vec<ClientEnd>, me: usize, persister: Arc<Persister>, _: Sender<ApplyMsg>) -> Self {
        if persister.raft_state().is_empty() {
            persister.save(b"started", b"");
            println!("server {me} starts for the first time");
        }
        Self
    }
}
