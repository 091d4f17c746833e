//! The disk writes, the warning and the log limit of a server whose data keeps growing.

use crate::common::{Running, Single, eventually};

fn status(server: &Running) -> serde_json::Value {
    serde_json::from_str(&server.ask("GET /status", "").1).expect("JSON")
}

#[test]
fn growing_data_is_written_only_a_few_times_and_gets_a_warning() {
    let single = Single::new();
    let server = single.start();
    let value = "v".repeat(65_536);
    let put = |keys: std::ops::Range<usize>| {
        keys.for_each(|key| assert_eq!(server.ask(&format!("PUT /kv/{key}"), &value).0, 204));
    };
    let written_bytes = || status(&server)["disk"]["written_bytes"].as_u64().expect("a number");
    put(0..80);
    let before = written_bytes();
    put(80..176);
    // If the log size limit stayed at 64 KiB, a whole snapshot would follow each of these writes.
    let added = 96 * value.len() as u64;
    let written = written_bytes() - before;
    assert!(written < 40 * added, "{written} bytes were written for {added} new ones");
    assert!(!status(&server)["warnings"].to_string().contains("12 MiB"), "11 MiB get no alert");

    put(176..256);
    eventually("a warning", || status(&server)["warnings"].to_string().contains("12 MiB"));
    drop(server);
    let server = single.start();
    assert!((0..256).all(|key| server.ask(&format!("GET /kv/{key}"), "").1 == value));
}

#[test]
fn a_chosen_limit_stays_and_causes_no_restart() {
    let single = Single::new();
    let server = Running::start(single.command().args(["--snapshot-above", "1000"]));
    for key in 0..32 {
        assert_eq!(server.ask(&format!("PUT /kv/{key}"), "v".repeat(65_536)).0, 204);
    }
    std::thread::sleep(std::time::Duration::from_millis(300)); // three checks of the size
    assert_eq!(server.ask("PUT /kv/a", "1").0, 204);
    assert_eq!(status(&server)["term"], 1);
}
