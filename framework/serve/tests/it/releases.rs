//! This release can open the data that a cluster of an earlier release has written.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::process::Command;

use tempfile::TempDir;

use crate::common::{PROGRAM, Running};

fn unpack(archive: &Path) -> TempDir {
    let folder = tempfile::tempdir().expect("a folder");
    let status = Command::new("tar").arg("-xzf").arg(archive).current_dir(&folder).status();
    assert!(status.expect("tar runs").success(), "{} is unpacked", archive.display());
    folder
}

fn percent_encoded(key: &str) -> String {
    key.bytes().map(|byte| format!("%{byte:02X}")).collect()
}

#[test]
fn a_cluster_of_0_6_0_returns_all_its_keys() {
    assert_returns_all_keys("0.6.0");
}

#[test]
fn a_cluster_of_0_7_0_returns_all_its_keys() {
    assert_returns_all_keys("0.7.0");
}

fn assert_returns_all_keys(version: &str) {
    let releases = Path::new(env!("CARGO_MANIFEST_DIR")).join("../grader/tests/releases");
    let release = unpack(&releases.join(format!("{version}.tar.gz")));
    let data = unpack(&release.path().join("cluster/data.tar.gz"));
    let keys = fs::read_to_string(release.path().join("cluster/keys.json")).expect("the keys");
    let keys: BTreeMap<String, String> = serde_json::from_str(&keys).expect("JSON");
    assert!(!keys.is_empty(), "there is something to read");

    let mut command = Command::new(PROGRAM);
    command.args(["cluster", "3", "--http", "0", "--timeout", "60", "--data"]).arg(data.path());
    let cluster = Running::start(&mut command);
    for (server, (key, value)) in (0..3).cycle().zip(keys) {
        let line = format!("GET /servers/{server}/kv?{}", percent_encoded(&key));
        assert_eq!(cluster.ask(&line, ""), (200, value), "the key {key:?}");
    }
}
