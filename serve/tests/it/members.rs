//! Servers of two clusters that meet, and a server that has lost its folder.

use std::fs::{self, File};
use std::path::PathBuf;

use tempfile::TempDir;

use crate::common::{Running, eventually, free_port, serve};

/// The folders of a cluster of three, and the files with the warnings of its servers.
struct Folders(TempDir);

impl Folders {
    fn new() -> Self {
        Self(tempfile::tempdir().expect("a folder"))
    }

    fn data(&self, me: u8) -> PathBuf {
        self.0.path().join(me.to_string())
    }

    fn start(&self, me: u8, peers: &str) -> Running {
        let log = File::create(self.data(me).with_extension("log")).expect("a file");
        Running::start(serve(me, peers, &self.data(me)).args(["--timeout", "60"]).stderr(log))
    }

    fn output(&self, me: u8) -> String {
        fs::read_to_string(self.data(me).with_extension("log")).expect("its log")
    }

    fn says(&self, me: u8, text: &str) {
        eventually(&format!("server {me} says `{text}`"), || self.output(me).contains(text));
    }
}

fn peers() -> String {
    format!("{},{},{}", free_port(), free_port(), free_port())
}

#[test]
fn one_address_of_another_cluster_mixes_no_data_and_both_say_so() {
    let ours = Folders::new();
    let theirs = Folders::new();
    let their_peers = peers();
    let their_servers = [0, 1, 2].map(|me| theirs.start(me, &their_peers));
    let foreign = their_peers.rsplit(',').next().expect("a port");
    let our_peers = format!("{},{},{foreign}", free_port(), free_port());
    let our_servers = [0, 1].map(|me| ours.start(me, &our_peers));

    assert_eq!(their_servers[2].ask("POST /kv/k", "theirs").0, 204);
    assert_eq!(our_servers[0].ask("POST /kv/k", "ours").0, 204);
    theirs.says(2, "belong to different clusters");
    let has_warned = |me| ours.output(me).contains("belong to different clusters");
    eventually("one of ours says so", || [0, 1].into_iter().any(has_warned));
    assert!(their_servers.iter().all(|server| server.ask("GET /kv/k", "").1 == "theirs"));
    assert!(our_servers.iter().all(|server| server.ask("GET /kv/k", "").1 == "ours"));
}

#[test]
fn a_folder_of_another_cluster_with_the_same_addresses_is_refused() {
    let ours = Folders::new();
    let theirs = Folders::new();
    let peers = peers();
    let their_servers = [1, 2].map(|me| theirs.start(me, &peers));
    assert_eq!(their_servers[0].ask("PUT /kv/k", "theirs").0, 204);
    drop(their_servers);

    let our_servers = [0, 1].map(|me| ours.start(me, &peers));
    assert_eq!(our_servers[0].ask("PUT /kv/k", "ours").0, 204);
    let _stranger = theirs.start(2, &peers);
    theirs.says(2, "belong to different clusters, as their folders show");
    ours.says(0, "belong to different clusters, as their folders show");
    assert_eq!(our_servers[0].ask("GET /kv/k", "").1, "ours");
}

#[test]
fn only_a_server_that_has_lost_its_data_gets_the_loud_warning() {
    let folders = Folders::new();
    let peers = peers();
    // One cluster may spell its addresses in several ways.
    let spelled = format!("localhost:{peers}");
    let first = folders.start(0, &peers);
    for is_first_start in [true, false] {
        let second = folders.start(1, &spelled);
        assert_eq!(
            second.output.contains("the folder is empty"),
            is_first_start,
            "{}",
            second.output
        );
        assert_eq!(second.ask("PUT /kv/k", "v").0, 204);
        assert!([0, 1].into_iter().all(|me| !folders.output(me).contains("WARNING")));
    }

    let kept = folders.data(1).with_extension("kept");
    fs::rename(folders.data(1), &kept).expect("its folder");
    let second = folders.start(1, &spelled);
    assert!(second.output.contains("the folder is empty"), "{}", second.output);
    folders.says(1, "WARNING the other servers know server 1 with another folder");
    folders.says(0, "WARNING server 1 has come back with another folder");
    assert!(first.ask("GET /status", "").1.contains("LOSE ACKNOWLEDGED WRITES"));

    drop(second);
    fs::remove_dir_all(folders.data(1))
        .and_then(|()| fs::rename(kept, folders.data(1)))
        .expect("back");
    let _second = folders.start(1, &spelled);
    folders.says(1, "WARNING server 1 has also run with another folder");
}

#[test]
fn a_server_that_listens_at_another_address_is_told_of_the_flag() {
    let folders = Folders::new();
    let own_port = free_port();
    let peers = format!("{},{own_port}", free_port());
    let first = folders.start(0, &peers);
    let listening_at = |port: u16| {
        Running::start(serve(1, &peers, &folders.data(1)).args(["--listen", &port.to_string()]))
    };
    let second = listening_at(free_port());
    folders.says(0, "--listen of server 1");
    eventually("its own warning", || second.ask("GET /status", "").1.contains("--listen"));
    drop(second);
    let _second = listening_at(own_port);
    assert_eq!(first.ask("PUT /kv/k", "v").0, 204);
}
