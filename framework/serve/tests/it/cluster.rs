//! The `cluster` command: its check, the HTTP paths behind its page's buttons, and its shutdown.

use std::fs;
use std::process::Command;

use rustix::process::{Pid, Signal, kill_process};
use serde_json::Value;
use tempfile::TempDir;

use crate::common::{PROGRAM, Running, eventually, free_port, run};

/// A cluster of three, and the place of its temporary folder.
fn start() -> (Running, TempDir) {
    let temporary = tempfile::tempdir().expect("a folder");
    let mut command = Command::new(PROGRAM);
    command.args(["cluster", "3", "--http", "0", "--timeout", "60"]);
    (Running::start(command.env("TMPDIR", temporary.path())), temporary)
}

fn servers(cluster: &Running) -> Vec<Value> {
    serde_json::from_str(&cluster.ask("GET /servers", "").1).expect("a list")
}

#[test]
fn the_reference_passes_the_check() {
    let file = tempfile::NamedTempFile::new().expect("a file");
    let flags = ["cluster", "--check", "--kills", "4", "--seed", "1", "--json"];
    let (code, output) = run(Command::new(PROGRAM).args(flags).arg(file.path()));
    assert!(code == Some(0) && output.contains("PASS    the history is linearizable"), "{output}");
    let counts: Value = serde_json::from_reader(file).expect("the counts");
    let total = format!("total   kills: {}, cuts: {}, ", counts["kills"], counts["cuts"]);
    assert!(output.contains(&total) && counts["lost_appends"] == 0, "{counts}\n{output}");
}

#[test]
fn each_server_has_the_fields_that_the_page_reads() {
    let types = include_str!("../../page/types.d.ts");
    let (_, interface) = types.split_once("interface Server {").expect("the page's type");
    let lines = interface.lines().take_while(|line| *line != "}");
    let mut declared: Vec<_> =
        lines.filter_map(|line| Some(line.split_once(':')?.0.trim())).collect();
    declared.sort_unstable();

    let (cluster, _temporary) = start();
    let servers = servers(&cluster);
    let mut sent: Vec<_> = servers[0].as_object().expect("a server").keys().collect();
    sent.sort_unstable();
    assert_eq!(sent, declared, "`/servers` on the left, page/types.d.ts on the right");
}

#[test]
fn only_a_post_of_the_own_page_kills_a_server() {
    let (cluster, _temporary) = start();
    for (line, headers, status) in [
        ("POST /servers/0/kill", "Host: localhost\r\nOrigin: http://site.invalid\r\n", 403),
        ("POST /servers/0/kill", "Host: site.invalid\r\nOrigin: http://site.invalid\r\n", 403),
        ("GET /servers/0/kill", "Host: localhost\r\n", 405),
        ("POST /servers/3/kill", "Host: localhost\r\n", 404),
    ] {
        assert_eq!(cluster.ask_with(line, headers, b"").0, status, "{line} {headers}");
    }
    assert!(servers(&cluster)[0]["process"].is_u64(), "server 0 still runs");

    let own = "Host: localhost\r\nOrigin: http://localhost\r\n";
    assert_eq!(cluster.ask_with("POST /servers/0/kill", own, b"").0, 204);
    assert!(servers(&cluster)[0]["process"].is_null(), "server 0 is down");
    assert_eq!(cluster.ask("PUT /servers/1/kv?..", "two are a majority").0, 204);

    // The read below needs server 0 for a majority, so its connections must have come back.
    cluster.ask("POST /servers/0/restart", "");
    cluster.ask("POST /servers/1/cut-off", "");
    assert_eq!(cluster.ask("GET /servers/2/kv?..", ""), (200, "two are a majority".to_owned()));
}

#[test]
fn server_n_answers_at_the_port_of_the_page_plus_n_unless_that_is_taken() {
    let mut triples = std::iter::repeat_with(|| [(); 3].map(|()| free_port())).take(100);
    let [page, second, third] = triples.find(|it| it[0] + 2 == it[2]).expect("ports");
    let _taken = std::net::TcpListener::bind(("127.0.0.1", third)).expect("a port");
    let temporary = tempfile::tempdir().expect("a folder");
    let mut command = Command::new(PROGRAM);
    command.args(["cluster", "--http", &page.to_string(), "--timeout", "60"]);
    let mut cluster = Running::start(command.env("TMPDIR", temporary.path()));
    assert_ne!(servers(&cluster)[2]["port"], third);
    assert_eq!(cluster.ask("PUT /kv/k", "v").0, 204);
    assert!(cluster.ask("GET /status", "").1.starts_with("{\"me\":0,"));
    cluster.port = second;
    assert_eq!(cluster.ask("GET /kv/k", "").1, "v");
    assert!(cluster.ask("GET /status", "").1.starts_with("{\"me\":1,"));
}

#[test]
fn the_error_for_a_taken_port_names_its_cluster_and_a_free_port() {
    let (cluster, temporary) = start();
    let second_at = |address: &str| {
        let mut command = Command::new(PROGRAM);
        command.args(["cluster", "1", "--http", address]).env("TMPDIR", temporary.path());
        command
    };
    let page = cluster.port;
    let process = cluster.child.id();
    let name = format!("the cluster at http://127.0.0.1:{page}/ (process {process})");
    let other = std::net::TcpListener::bind("127.0.0.1:0").expect("a port");
    let cases = [
        (other.local_addr().expect("an address").to_string(), "another program".to_owned()),
        (page.to_string(), name.clone()),
        (servers(&cluster)[1]["port"].to_string(), format!("server 1 of {name}")),
    ];
    let [.., output] = cases.map(|(address, owner)| {
        let (code, output) = run(&mut second_at(&address));
        assert!(code == Some(3) && output.contains(&format!("in use by {owner}")), "{output}");
        output
    });
    let (_, free) = output.trim().split_once("in --http, such as ").expect("a free port");
    assert_eq!(Running::start(&mut second_at(free)).ask("GET /status", "").0, 200);
}

#[test]
fn a_split_of_two_against_three_lasts_through_restarts_until_it_is_healed() {
    let temporary = tempfile::tempdir().expect("a folder");
    let mut command = Command::new(PROGRAM);
    command.args(["cluster", "5", "--http", "0", "--timeout", "2"]);
    let cluster = Running::start(command.env("TMPDIR", temporary.path()));
    for (side, status) in [("", 400), ("0,5", 400), ("0,1,2,3,4", 400), ("0,1", 204)] {
        assert_eq!(cluster.ask("POST /split", side).0, status, "`{side}`");
    }
    assert_eq!(cluster.ask("GET /heal", "").0, 405);
    for server in 0..5 {
        cluster.ask(&format!("POST /servers/{server}/restart"), "");
    }
    eventually("the three write", || cluster.ask("PUT /servers/4/kv?k", "v").0 == 204);
    eventually("the two get no answer", || cluster.ask("GET /servers/0/kv?k", "").0 == 504);
    cluster.ask("POST /heal", "");
    eventually("the two read", || cluster.ask("GET /servers/0/kv?k", "").1 == "v");
}

#[test]
fn no_server_outlives_its_cluster() {
    for signal in [Signal::INT, Signal::TERM, Signal::KILL] {
        let (mut cluster, temporary) = start();
        let port_of = |server: &Value| server["port"].as_u64().expect("a port") as u16;
        let ports: Vec<u16> = servers(&cluster).iter().map(port_of).collect();
        kill_process(Pid::from_child(&cluster.child), signal).expect("a signal");
        let code = cluster.child.wait().expect("its end").code();
        let is_free = |port: &u16| std::net::TcpListener::bind(("127.0.0.1", *port)).is_ok();
        eventually("all ports are free", || ports.iter().all(is_free));
        if signal != Signal::KILL {
            assert_eq!(code, Some(130));
            assert_eq!(fs::read_dir(&temporary).expect("a folder").count(), 0, "no data is left");
        }
    }
}

#[test]
fn a_cluster_under_nohup_outlives_its_terminal() {
    let temporary = tempfile::tempdir().expect("a folder");
    let mut nohup = Command::new("nohup");
    nohup.args([PROGRAM, "cluster", "1", "--http", "0", "--timeout", "60"]);
    let cluster = Running::start(nohup.env("TMPDIR", temporary.path()));
    kill_process(Pid::from_child(&cluster.child), Signal::HUP).expect("a signal");
    assert_eq!(cluster.ask("PUT /servers/0/kv?a", "1").0, 204);
}
