//! Helpers for the tests of the network: the `JunkServer` of the tests from Go, and a macro that
//! runs one test under both clocks.

use std::sync::Arc;
use std::time::Duration;

use labrpc::ClientEnd;
use labrpc_host::{Network, Server};
use labrt::sync::Mutex;
use labrt_host::{Clock, Machine, RunConfig, RunError};
use serde::{Deserialize, Serialize};

/// The seed of tests that need no special one.
pub const SEED: u64 = 6824;

/// Makes two tests from one function, one for each clock.
macro_rules! both_clocks {
    ($($(#[$attribute:meta])* fn $name:ident() $body:block)+) => {
        $(
            mod $name {
                use super::*;

                $(#[$attribute])*
                fn body() $body

                #[test]
                fn under_the_virtual_clock() {
                    for seed in $crate::common::SEED..$crate::common::SEED + 20 {
                        $crate::common::passes(&::labrt_host::RunConfig::virtual_time(seed), body);
                    }
                }

                #[test]
                fn under_the_real_clock() {
                    $crate::common::passes(&::labrt_host::RunConfig::real_time($crate::common::SEED), body);
                }
            }
        )+
    };
}
pub(crate) use both_clocks;

/// Runs `main` and returns its result. If the run fails, the test fails with the run's message.
pub fn passes<T: Send + 'static>(
    config: &RunConfig,
    main: impl FnOnce() -> T + Send + 'static,
) -> T {
    labrt_host::run(config, main)
        .result
        .unwrap_or_else(|failure| panic!("the run failed: {failure}"))
}

/// Runs `main` under the virtual clock, where it must fail, and returns the failure.
pub fn fails(main: impl FnOnce() + Send + 'static) -> RunError {
    labrt_host::run(&RunConfig::virtual_time(SEED), main).result.expect_err("the run must fail")
}

fn is_virtual() -> bool {
    labrt_host::clock() == Some(Clock::Virtual)
}

/// An upper limit that is exact under the virtual clock. Under the real clock, on a busy machine,
/// the limit is much longer.
pub fn limit(exact: Duration) -> Duration {
    if is_virtual() { exact } else { Duration::from_secs(10) }
}

/// A lower limit that is exact under the virtual clock. Under the real clock threads begin late.
pub fn at_least(exact: Duration, surely: Duration) -> Duration {
    if is_virtual() { exact } else { surely }
}

/// Waits until `is_true`: for at most `exact` under the virtual clock, and longer under the real
/// one.
#[track_caller]
pub fn eventually(exact: Duration, what: &str, mut is_true: impl FnMut() -> bool) {
    let begun = labrt_host::now();
    while !is_true() {
        assert!(labrt_host::now() - begun <= limit(exact), "not within {exact:?}: {what}");
        labrt::thread::sleep(ms(1));
    }
}

pub const fn ms(millis: u64) -> Duration {
    Duration::from_millis(millis)
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct JunkArgs {
    pub x: i64,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct JunkReply {
    pub x: String,
}

labrpc::service! {
    /// The handlers of the classic labrpc tests.
    pub trait Junk {
        /// Parses and logs a number.
        fn handler1(&self, args: String) -> i64;
        /// Logs a number and gives it a name.
        fn handler2(&self, args: i64) -> String;
        /// Sleeps 20 s under its lock.
        fn handler3(&self, args: i64) -> i64;
        /// Takes its arguments behind a pointer.
        fn handler4(&self, args: Box<JunkArgs>) -> JunkReply;
        /// Takes its arguments without a pointer.
        fn handler5(&self, args: JunkArgs) -> JunkReply;
        /// Returns the length of a string.
        fn handler6(&self, args: String) -> usize;
        /// Returns a string of this length.
        fn handler7(&self, args: usize) -> String;
    }
    /// Calls a [`Junk`] server.
    pub client JunkClient;
}

/// The server of the classic tests.
#[derive(Default)]
pub struct JunkServer {
    pub log1: Mutex<Vec<String>>,
    pub log2: Mutex<Vec<i64>>,
}

impl Junk for JunkServer {
    fn handler1(&self, args: String) -> i64 {
        let mut log = self.log1.lock();
        log.push(args.clone());
        args.parse().unwrap_or(0)
    }

    fn handler2(&self, args: i64) -> String {
        self.log2.lock().push(args);
        format!("handler2-{args}")
    }

    fn handler3(&self, args: i64) -> i64 {
        let _lock = self.log2.lock();
        labrt::thread::sleep(Duration::from_secs(20));
        -args
    }

    fn handler4(&self, _args: Box<JunkArgs>) -> JunkReply {
        JunkReply { x: "pointer".to_owned() }
    }

    fn handler5(&self, _args: JunkArgs) -> JunkReply {
        JunkReply { x: "no pointer".to_owned() }
    }

    fn handler6(&self, args: String) -> usize {
        args.len()
    }

    fn handler7(&self, args: usize) -> String {
        "y".repeat(args)
    }
}

/// A network with one junk server, `server99`, on a machine of its own.
pub struct Lab {
    pub network: Network,
    pub machine: Machine,
    pub server: Arc<JunkServer>,
}

impl Lab {
    pub fn new() -> Self {
        let network = Network::new();
        let machine = Machine::new("server99");
        let lab = Self { network, machine, server: Arc::default() };
        lab.serve();
        lab
    }

    /// Adds the server, or another incarnation of it, on the current machine.
    pub fn serve(&self) {
        let service = Arc::clone(&self.server).into_service();
        self.network.add_server("server99", Server::new(&self.machine, [service]));
    }

    /// Starts a new incarnation of the server on a new machine.
    pub fn restart(&mut self) {
        self.machine = Machine::new("server99");
        self.server = Arc::default();
        self.serve();
    }

    /// Waits until `count` calls were made.
    pub fn await_calls(&self, count: u64) {
        eventually(ms(100), "the calls were made", || self.network.total_count() == count);
    }

    /// An enabled end to the server.
    pub fn client(&self, name: &str) -> JunkClient {
        let client = self.disabled_client(name);
        self.network.enable(name, true);
        client
    }

    /// An end to the server, not enabled yet.
    pub fn disabled_client(&self, name: &str) -> JunkClient {
        JunkClient::new(self.end(name))
    }

    fn end(&self, name: &str) -> ClientEnd {
        self.network.make_end(name, "server99")
    }
}
