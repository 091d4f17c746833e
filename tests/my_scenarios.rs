//! Your own scenarios. They earn no points, and an update of the hand-out keeps this file.
//!
//! ```text
//! cargo test my::
//! ./grade.sh stress my --runs 1000
//! ./grade.sh replay my::leader_comes_back --seed 7
//! ```
//!
//! The battery checks all rules while a scenario runs, and makes a picture if it fails. `src/scenarios/`
//! has more examples, and `cargo doc --open --no-deps -p lab-harness` shows everything that you can call.

use lab_harness::Test;
use lab_harness::cluster::{Lab, Net};

/// Your tests. Each has a name that begins with `my::`, a title, the rules that it is about, and
/// its function.
pub(crate) const TESTS: &[Test] =
    &[Test::new("my::leader_comes_back", "a former leader comes back", &["E3"], leader_comes_back)];

/// Goal: a leader that was cut off learns of the later term.
fn leader_comes_back(lab: &Lab) {
    let cluster = lab.cluster(3, Net::Reliable);
    let first = cluster.check_one_leader();
    cluster.disconnect(first);
    cluster.check_one_leader();
    cluster.connect(first);
    cluster.sleep_ms(1000);
    cluster.check_terms();
}
