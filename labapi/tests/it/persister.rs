//! The persister: it saves both values at the same time, even in a crash, and saves nothing after a
//! crash.

use std::sync::Arc;

use labapi::extensions::save_raft_state;
use labapi::{Persister, SaveChange, SaveObserver};
use labrt_host::{Machine, RunConfig};
use parking_lot::Mutex;

#[test]
fn a_fresh_persister_is_empty() {
    let persister = Persister::default();
    assert!(persister.raft_state().is_empty() && persister.snapshot().is_empty());
    assert_eq!((persister.raft_state_bytes(), persister.snapshot_bytes()), (0, 0));
}

#[test]
fn a_save_replaces_both_and_keeps_copies() {
    let persister = Persister::with(b"old state", b"old snapshot");
    let mut state = b"state".to_vec();
    persister.save(&state, b"");
    state.clear();
    assert_eq!(persister.raft_state(), b"state");
    assert!(persister.snapshot().is_empty(), "an empty snapshot replaces the saved one");
    assert_eq!((persister.raft_state_bytes(), persister.snapshot_bytes()), (5, 0));
}

#[test]
fn the_next_incarnation_has_its_own_persister() {
    let first = Persister::with(b"1", b"1");
    let second = first.hand_over();
    second.save(b"2", b"2");
    assert_eq!((first.raft_state(), second.raft_state()), (b"1".to_vec(), b"2".to_vec()));
    assert_eq!(format!("{second:?}"), "Persister { raft_state_bytes: 1, snapshot_bytes: 1, .. }");
}

/// Records all saves.
#[derive(Default)]
struct Log(Mutex<Vec<(Vec<u8>, Vec<u8>)>>);

impl SaveObserver for Log {
    fn saved(&self, raft_state: &[u8], snapshot: &[u8]) {
        self.0.lock().push((raft_state.to_vec(), snapshot.to_vec()));
    }
}

#[test]
fn an_observer_sees_every_save_of_one_incarnation() {
    let log = Arc::new(Log::default());
    let persister = Persister::with(b"0", b"").observed_by(log.clone());
    persister.save(b"1", b"a");
    persister.save(b"2", b"b");
    persister.hand_over().save(b"unseen", b"");
    assert_eq!(*log.0.lock(), [(b"1".to_vec(), b"a".to_vec()), (b"2".to_vec(), b"b".to_vec())]);
}

/// Under the real clock, a crash can hit a thread that is just about to save.
#[test]
fn a_save_after_the_hand_over_has_no_effect() {
    let log = Arc::new(Log::default());
    let first = Persister::with(b"0", b"").observed_by(log.clone());
    let second = first.hand_over();
    first.save(b"1", b"late");
    save_raft_state(&first, b"2");
    assert_eq!(*log.0.lock(), [], "the observer does not see a late save");
    assert_eq!(second.raft_state(), b"0", "the next incarnation does not see a late save");
    assert_eq!(first.raft_state(), b"0", "the old persister ignores a late save");
}

/// Both values must be the same number. Returns it.
fn number(persister: &Persister) -> u8 {
    let state = persister.raft_state();
    let snapshot = persister.snapshot();
    assert_eq!(state, snapshot, "the state and the snapshot are from two saves");
    state[0]
}

#[test]
fn a_crash_at_any_step_leaves_both_old_or_both_new_values() {
    let mut found = std::collections::BTreeSet::new();
    for step in 1..40 {
        let config = RunConfig::virtual_time(step);
        let number = labrt_host::run(&config, move || {
            let persister = Arc::new(Persister::with(&[0], &[0]));
            let machine = Machine::new("server");
            machine.crash_at_step(step);
            let theirs = persister.clone();
            let saver =
                machine.spawn("saver", move || (1..=10).for_each(|i| theirs.save(&[i], &[i])));
            let _ = saver.join();
            number(&persister)
        });
        found.insert(number.unwrap());
    }
    let all: Vec<u8> = (0..=10).collect();
    assert_eq!(
        found.into_iter().collect::<Vec<_>>(),
        all,
        "crashes before the first save, between any two, and after the last"
    );
}

/// Saves when it is dropped, as the clean-up code of a killed thread might.
struct SavesInDrop(Arc<Persister>);

impl Drop for SavesInDrop {
    fn drop(&mut self) {
        self.0.save(&[66], &[66]);
        save_raft_state(&self.0, &[67]);
    }
}

fn nothing_is_saved_after_a_crash(config: &RunConfig) {
    let number = labrt_host::run(config, || {
        let persister = Arc::new(Persister::with(&[0], &[0]));
        let machine = Machine::new("server");
        let theirs = persister.clone();
        machine.spawn("saver", move || {
            let _saves = SavesInDrop(theirs.clone());
            theirs.save(&[1], &[1]);
            labrt::thread::sleep(std::time::Duration::from_secs(3600));
        });
        labrt::thread::sleep(std::time::Duration::from_millis(200));
        machine.crash();
        labrt::thread::sleep(std::time::Duration::from_millis(200));
        number(&persister)
    });
    assert_eq!(number.unwrap(), 1, "only saves before the crash count");
}

#[test]
fn nothing_is_saved_after_a_crash_under_the_virtual_clock() {
    nothing_is_saved_after_a_crash(&RunConfig::virtual_time(1));
}

#[test]
fn nothing_is_saved_after_a_crash_under_the_real_clock() {
    nothing_is_saved_after_a_crash(&RunConfig::real_time(1));
}

#[test]
fn a_save_under_a_lock_is_allowed() {
    let outcome = labrt_host::run(&RunConfig::virtual_time(1), || {
        let persister = Persister::default();
        let state = labrt::sync::Mutex::new(());
        let _guard = state.lock();
        persister.save(b"1", b"");
    });
    assert_eq!(outcome.warnings, [], "rule L4 allows a save under a lock");
    outcome.unwrap();
}

#[derive(Default)]
struct Changes(parking_lot::Mutex<Vec<SaveChange>>);

impl SaveObserver for Changes {
    fn saved(&self, _: &[u8], _: &[u8]) {}

    fn changed(&self, change: SaveChange) {
        self.0.lock().push(change);
    }
}

#[test]
fn an_observer_learns_which_saves_change_something() {
    let changes = Arc::new(Changes::default());
    let persister = Persister::with(b"ab", b"").observed_by(changes.clone());
    for (state, snapshot) in [("ab", ""), ("ac", ""), ("a", ""), ("a", "x"), ("a", "x"), ("b", "y")]
    {
        persister.save(state.as_bytes(), snapshot.as_bytes());
    }
    let state = SaveChange::RaftState;
    let snapshot = SaveChange::Snapshot;
    assert_eq!(*changes.0.lock(), [state, state, snapshot, snapshot]);
}

#[test]
fn an_observer_sees_a_save_of_the_raft_state_with_the_kept_snapshot() {
    let log = Arc::new(Log::default());
    let changes = Arc::new(Changes::default());
    for observer in [log.clone() as Arc<dyn SaveObserver>, changes.clone()] {
        let persister = Persister::with(b"0", b"a").observed_by(observer);
        save_raft_state(&persister, b"0");
        save_raft_state(&persister, b"1");
    }
    assert_eq!(*log.0.lock(), [(b"0".to_vec(), b"a".to_vec()), (b"1".to_vec(), b"a".to_vec())]);
    assert_eq!(*changes.0.lock(), [SaveChange::RaftState]);
}

#[test]
fn both_saves_have_the_same_crash_points() {
    let after_crash = |step, save: fn(&Persister, &[u8])| {
        let outcome = labrt_host::run(&RunConfig::virtual_time(step), move || {
            let persister = Arc::new(Persister::with(&[0], b"a"));
            let machine = Machine::new("server");
            let theirs = persister.clone();
            machine.crash_at_step(step);
            let _ =
                machine.spawn("saver", move || (1..=3).for_each(|i| save(&theirs, &[i]))).join();
            (persister.raft_state(), persister.snapshot())
        });
        outcome.unwrap()
    };
    for step in 1..10 {
        let expected = after_crash(step, |persister, state| persister.save(state, b"a"));
        assert_eq!(after_crash(step, save_raft_state), expected, "step {step}");
    }
}

/// An inherent method would take this call, and a method of a trait would make it ambiguous.
#[test]
fn a_submission_keeps_its_own_method_save_raft_state() {
    use labapi::extensions::*;

    trait Own {
        fn save_raft_state(&self, state: &[u8]);
    }
    impl Own for Persister {
        fn save_raft_state(&self, state: &[u8]) {
            save_raft_state(self, &[b"own ", state].concat());
        }
    }
    let persister = Persister::default();
    persister.save_raft_state(b"state");
    assert_eq!(persister.raft_state(), b"own state");
}
