//! The text of a panic, for each kind of payload.

use std::panic::panic_any;

use super::common::{assert_text, panics};

#[test]
fn with_a_payload_that_is_no_text() {
    let line = line!() + 2;
    panics(
        || panic_any(42_u32),
        move |_, failure| {
            assert_text(failure, "a panic whose payload is not a string", line);
        },
    );
}

#[test]
fn with_a_text_made_at_run_time() {
    let line = line!() + 3;
    panics(
        || {
            std::panic::panic_any(format!("index {}", 5));
        },
        move |_, failure| assert_text(failure, "index 5", line),
    );
}
