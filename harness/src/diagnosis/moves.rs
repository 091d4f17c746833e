//! The rules about moves that may explain a symptom of a sharded service.

use crate::rules::Breach;

/// The rules about moves that may cause a symptom of the key/value service. Those of the test come
/// first, in its order.
pub(super) fn causes(breach: Breach, of_test: &[&str]) -> Vec<&'static str> {
    let causes: &[&str] = match breach {
        Breach::APPLIED_TWICE => &["M6", "M7", "M9", "M1"],
        Breach::APPEND_LOST
        | Breach::APPEND_SKIPPED
        | Breach::STATE_DIFFERS
        | Breach::WRONG_VALUE
        | Breach::APPEND_FORGOTTEN
        | Breach::WRITE_MISSING
        | Breach::STALE_READ
        | Breach::NOT_LINEARIZABLE => &["M3", "M4", "M5", "M2", "M1", "M7", "M9", "M12"],
        Breach::OPERATION_HANGS | Breach::TEST_TOO_LONG => {
            &["M8", "M2", "M10", "M11", "M5", "M9", "M1", "M12"]
        }
        Breach::LOG_NOT_TRIMMED | Breach::UNWANTED_SNAPSHOT => &["M9"],
        _ => &[],
    };
    let mut causes = causes.to_vec();
    causes.sort_by_key(|rule| of_test.iter().position(|it| it == rule).unwrap_or(usize::MAX));
    causes
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_rule_of_the_test_comes_first_only_if_it_can_cause_the_symptom() {
        assert_eq!(causes(Breach::APPEND_LOST, &["M9", "M4"])[..5], ["M9", "M4", "M3", "M5", "M2"]);
        assert_eq!(causes(Breach::APPLIED_TWICE, &["M11"]), ["M6", "M7", "M9", "M1"]);
        assert_eq!(causes(Breach::TWO_VOTES, &["M9"]), [""; 0], "it is a mistake of Raft");
    }
}
