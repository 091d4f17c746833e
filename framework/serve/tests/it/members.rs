//! Servers of two clusters that meet, and a server that has lost its folder.

use std::fs::{self, File};
use std::path::PathBuf;
use std::process::Command;

use tempfile::TempDir;

use crate::common::{PROGRAM, Running, eventually, free_port, run, serve};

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

/// Runs a command that must be refused for its folder, and returns the flag that its error offers.
fn refusal(command: &mut Command, reason: &str) -> [String; 2] {
    let (code, output) = run(command);
    assert!(code == Some(3) && output.contains(reason), "{reason}: {code:?} {output}");
    let (_, rest) = output.split_once("--lost-folder ").expect("the flag");
    ["--lost-folder", rest.split_whitespace().next().expect("an ID")].map(str::to_owned)
}

const ANOTHER_FOLDER: &str = "the other servers know server 1 with another folder";

#[test]
fn a_mistyped_folder_is_refused_and_loses_no_write() {
    let folders = Folders::new();
    let peers = peers();
    // Server 1 joins last, so the follower can hear of it only from the leader.
    let [first, third] = [0, 2].map(|me| folders.start(me, &peers));
    assert_eq!(first.ask("PUT /kv/x", "old").0, 204);
    let second = folders.start(1, &peers);
    assert!(second.output.contains("the folder is empty"), "{}", second.output);
    let has_heard_of_all = || {
        let members = fs::read_to_string(folders.data(2).join("raftlab.members"));
        !members.expect("its members").contains("[],")
    };
    eventually("server 2 knows all folders", has_heard_of_all);
    drop(third);
    assert_eq!(first.ask("PUT /kv/x", "new").0, 204);
    drop((first, second));

    let third = folders.start(2, &peers);
    let mistyped = folders.data(1).with_extension("mistyped");
    for _ in ["it is new", "it has been used"] {
        refusal(&mut serve(1, &peers, &mistyped), ANOTHER_FOLDER);
    }
    // One cluster may spell its addresses in several ways.
    let mut right = serve(1, &format!("localhost:{peers}"), &folders.data(1));
    let _second = Running::start(right.arg("--moved"));
    assert_eq!(third.ask("GET /kv/x", "").1, "new");
}

#[test]
fn a_new_folder_replaces_one_that_is_declared_lost() {
    let folders = Folders::new();
    let peers = peers();
    let [first, second] = [0, 1].map(|me| folders.start(me, &peers));
    assert_eq!(first.ask("PUT /kv/k", "v").0, 204);
    drop((first, second));
    let first = folders.start(0, &peers);
    let old = folders.data(1).with_extension("old");
    fs::rename(folders.data(1), &old).expect("its folder");

    let flag = refusal(&mut serve(1, &peers, &folders.data(1)), ANOTHER_FOLDER);
    let second = Running::start(serve(1, &peers, &folders.data(1)).args(&flag));
    assert_eq!(first.ask("GET /kv/k", "").1, "v");
    drop(second);
    let second = folders.start(1, &peers);
    assert_eq!(second.ask("PUT /kv/k", "w").0, 204, "the flag is needed only once");
    drop(second);

    refusal(&mut serve(1, &peers, &old), "was declared lost");
    refusal(serve(1, &peers, &old.with_extension("third")).args(&flag), ANOTHER_FOLDER);
}

#[test]
fn a_cluster_with_missing_folders_starts_only_if_they_are_declared_lost() {
    let folder = tempfile::tempdir().expect("a folder");
    let cluster = || {
        let mut command = Command::new(PROGRAM);
        command.args(["cluster", "3", "--http", "0", "--timeout", "60", "--data"]);
        command.arg(folder.path());
        command
    };
    let running = Running::start(&mut cluster());
    for server in 0..3 {
        assert_eq!(running.ask(&format!("PUT /servers/{server}/kv?k"), "v").0, 204);
    }
    drop(running);
    let [second, third] = ["server-1", "server-2"].map(|name| folder.path().join(name));
    let away = folder.path().join("away");
    fs::remove_dir_all(second).and_then(|()| fs::rename(&third, &away)).expect("the folders");

    let flag = refusal(&mut cluster(), ANOTHER_FOLDER);
    refusal(cluster().args(&flag), "know server 2 with another folder");
    fs::rename(away, third).expect("the folder");
    assert_eq!(Running::start(cluster().args(&flag)).ask("GET /kv/k", "").1, "v");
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
