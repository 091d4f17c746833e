//! The port of MIT's `TestBasicAgree` for Go. The battery's port accepts no-op entries, as the paper
//! does. But a Go solution must also pass MIT's own tests, which do not.

use lab_cluster::{Lab, Net, command};
use lab_rules::{Breach, shown};
use lab_tests::Test;

/// Returns `test`, with the scenario below if it is the battery's port.
pub(crate) fn with_exact_indexes(test: &Test) -> Test {
    match test.name {
        "2B::basic_agree" => Test { scenario: basic_agree, ..*test },
        _ => *test,
    }
}

/// Goal: three commands are committed one after the other, at the indexes 1, 2 and 3.
fn basic_agree(lab: &Lab) {
    let cluster = lab.cluster(3, Net::Reliable);
    for number in 1..=3 {
        cluster.check_not_committed(number, "no command was given for it");
        let command = command(100 * number);
        let index = cluster.one_at(number, &command, 3);
        if index != number {
            cluster.fail(
                Breach::WRONG_INDEX,
                format!("command {} at index {number}, as MIT's tests require", shown(&command)),
                format!("it was applied at index {index}, after a no-op entry"),
            );
        }
    }
}
