//! Measures the memory that clerks leave behind (rule V7).

use std::ops::Range;

use lab_history::versions::{Request, describe_found};
use lab_rules::{Breach, v_versions};
use labapi::{PutOutcome, Versioned};
use labrpc::ClientEnd;
use labrpc_host::{Network, Server};
use labrt::thread;
use labrt::time::Duration;
use labrt_host::heap::{HeapMeter, Threads};
use labrt_host::{Clock, clock};

use super::cluster::SingleServer;
use crate::core::events::{ClientRequest, Event};

const KEY: &str = "many";
/// The pause after a round of clerks, in which their threads end and the runtime drops their
/// timers.
const PAUSE: Duration = Duration::from_secs(10);

impl SingleServer {
    /// Lets `count` clerks read and write one key, one after another, and checks that the heap is
    /// about as large as before. A warm-up round with as many clerks comes first, so that the
    /// runtime's queues and pools have reached their full size.
    ///
    /// These clerks have a network of their own. No history, checker or picture records it, so the
    /// harness itself keeps nothing for them.
    pub fn check_memory_after(&self, count: usize) {
        let incarnation = self.incarnation(0).expect("the server runs");
        let services = incarnation.ask("services", |server| server.services());
        let network = Network::new();
        let (client, machine) = self.add_client();
        network
            .add_server("server", Server::new(&incarnation.machine, services.unwrap_or_default()));
        let end = network.make_end_on(&machine, "clerks", "server");
        network.enable("clerks", true);

        let text = format!("twice {count} clerks use {KEY:?}; their messages are not shown");
        self.referee().emit(|| Event::Calls(client, ClientRequest::Other(text)));
        let server = self.clone();
        let growth = machine.call("clerks", move || {
            let round = |numbers: Range<usize>| {
                numbers.for_each(|number| server.visit(&end, number));
                thread::sleep(PAUSE);
            };
            round(0..count);
            let meter = start_meter();
            round(count..2 * count);
            meter.growth_bytes()
        });
        self.shared.kind.clients.log.lock().answered_count += 4 * count as u64;
        self.check(v_versions::check_memory(count, growth.expect("nobody crashes a client")));
    }

    /// Makes a new clerk, which reads the key and writes it. `number` clerks came before it.
    fn visit(&self, end: &ClientEnd, number: usize) {
        let mut clerk = self.shared.kind.make_clerk(end.clone());
        let value_of = |version| format!("{version:06}");
        let version = number as u64;
        let expected = (version > 0).then(|| Versioned { value: value_of(version), version });
        let found = clerk.get(KEY);
        if found != expected {
            let get = Request::Get.describe(KEY);
            let expected = describe_found(expected.as_ref());
            let seen = format!("it returned {}", describe_found(found.as_ref()));
            self.fail(
                Breach::WRONG_READ,
                format!("{get} of a new clerk to return {expected}"),
                seen,
            );
        }
        let value = value_of(version + 1);
        let outcome = clerk.put(KEY, &value, version);
        if outcome != PutOutcome::Done {
            let put = Request::Put { value, version }.describe(KEY);
            let expected = format!("{put} to return `Done`: it names the right version");
            self.fail(Breach::WRONG_OUTCOME, expected, format!("it returned `{outcome:?}`"));
        }
    }
}

fn start_meter() -> HeapMeter {
    let threads = if clock() == Some(Clock::Virtual) { Threads::Own } else { Threads::All };
    HeapMeter::start(threads).unwrap_or_else(|| {
        labrt_host::fail(
            "this battery cannot measure memory\n\
             make `lab_tests::CountingAllocator` its global allocator, as tests/tests/battery.rs does",
        )
    })
}
