//! The key/value service answers early, and saves rarely.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use kvraft::{Clerk, KvServer};
use lab_harness::cluster::KvSetup;
use labapi::{KvClerk as _, KvServer as _, Persister, SaveObserver};
use labrpc_host::{Network, Server};
use labrt::thread;
use labrt::time::Instant;
use labrt_host::Machine;

use super::{ms, passes, passes_without_cluster};

#[test]
fn a_log_of_large_commands_shrinks() {
    passes(|lab| {
        let cluster = lab.kv_cluster(KvSetup { snapshot_above: Some(1000), ..KvSetup::THREE });
        let mut client = cluster.client(&cluster.everyone());
        (0..10).for_each(|_| client.put("k", &"x".repeat(3000)));
        cluster.check_log_bytes(1000);
    });
}

#[test]
fn an_operation_takes_a_fraction_of_a_heartbeat_interval() {
    passes(|lab| {
        let cluster = lab.kv_cluster(KvSetup::THREE);
        let mut client = cluster.client(&cluster.everyone());
        client.put("k", "");
        let begin = Instant::now();
        (0..100).for_each(|_| client.append("k", "x"));
        // In this cluster, a client's request and its reply travel for 10 ms on average.
        let took = begin.elapsed();
        let travels = 100 * ms(10);
        assert!(took < travels + ms(1000), "K10: 100 took {took:?}");
    });
}

#[test]
fn a_request_at_a_leader_returns_at_once_when_it_steps_down() {
    passes(|lab| {
        let cluster = lab.kv_cluster(KvSetup::THREE);
        cluster.client(&cluster.everyone()).put("k", "a");
        let old = cluster.leader();
        cluster.isolate(old);

        let mut client = cluster.client(&[old]);
        let number = client.number;
        let requests = cluster
            .hold(move |it| it.is_request() && it.client().is_some() && it.called() == Some(old));
        let answers = cluster.hold(|it| !it.is_request() && it.client().is_some());
        let appending = thread::spawn(move || client.append("k", "b"));
        let held = requests.wait(1, ms(5000)).expect("the clerk tries each server");
        requests.release(held[0].call());
        drop(requests);
        cluster.sleep_ms(20);
        assert!(answers.list().is_empty(), "the old leader cannot commit the request");

        cluster.connect_all();
        while cluster.state(old).is_some_and(|state| state.is_leader) {
            cluster.sleep_ms(1);
        }
        // An answer to a client travels for up to 8 ms.
        let answer = answers.wait(1, ms(10)).expect("K2: the request gets an answer at once");
        let value = String::from_utf8_lossy(answer[0].value().bytes());
        assert!(value.contains("Retry"), "K2: the old leader cannot apply the request: {value}");

        drop(answers);
        cluster.connect_client(number, &cluster.everyone());
        appending.join().expect("the new leader answers");
    });
}

#[derive(Default)]
struct SaveCount(AtomicUsize);

impl SaveObserver for SaveCount {
    fn saved(&self, _raft_state: &[u8], _snapshot: &[u8]) {
        self.0.fetch_add(1, Ordering::Relaxed);
    }
}

/// Starts a service of one server, and makes a clerk for it.
fn start_single(
    network: &Network,
    name: &str,
    persister: &Arc<Persister>,
    snapshot_above: Option<usize>,
) -> (Machine, Clerk) {
    let machine = Machine::new(name.to_owned());
    let peers = vec![network.make_end(&format!("{name} to itself"), name)];
    let persister = Arc::clone(persister);
    let server = machine.call("make", move || KvServer::make(peers, 0, persister, snapshot_above));
    let server = server.expect("nobody crashes it");
    network.add_server(name, Server::new(&machine, server.services()));
    let end_name = format!("clerk to {name}");
    let end = network.make_end(&end_name, name);
    network.enable(&end_name, true);
    (machine, Clerk::make(vec![end]))
}

#[test]
fn a_server_far_behind_catches_up_without_a_snapshot_per_command() {
    const COMMANDS: usize = 400;
    const SNAPSHOT_ABOVE: usize = 1000;
    passes_without_cluster(|| {
        let network = Network::new();
        let persister = Arc::new(Persister::default());
        let (machine, mut clerk) = start_single(&network, "first", &persister, None);
        (0..COMMANDS).for_each(|number| clerk.put("k", &number.to_string()));
        assert!(8 * SNAPSHOT_ABOVE < persister.raft_state_bytes(), "the log is long");
        machine.crash();

        // The restarted server has applied nothing, and its saved state is larger than the limit.
        let saves = Arc::new(SaveCount::default());
        let persister = Arc::new(persister.hand_over().observed_by(saves.clone()));
        let (_machine, mut clerk) =
            start_single(&network, "second", &persister, Some(SNAPSHOT_ABOVE));
        assert_eq!(clerk.get("k"), (COMMANDS - 1).to_string(), "all commands were applied");
        thread::sleep(ms(500));
        let bytes = persister.raft_state_bytes();
        let saves = saves.0.load(Ordering::Relaxed);
        assert!(bytes < 2 * SNAPSHOT_ABOVE, "K8: it has saved {bytes} bytes");
        assert!(saves < COMMANDS / 4, "K8: it has saved {saves} times");
    });
}
