//! Formats a server's saved bytes like a `Debug` text, for a submission that shows no state.

use labgob::Value;

/// The text of a struct with the saved values. `None` unless labgob has encoded them.
pub(super) fn describe(raft_state: &[u8], snapshot_bytes: usize) -> Option<String> {
    let values = Value::parse_all(raft_state).ok()?;
    // Most single bytes decode as numbers, so any other format would look like a row of numbers.
    let has_structure = |value: &Value<'_>| value.elements().is_some() || value.fields().is_some();
    if !values.iter().any(has_structure) {
        return None;
    }
    let texts: Vec<_> = values.iter().map(ToString::to_string).collect();
    let saved = match &texts[..] {
        [only] => only.clone(),
        several => format!("[{}]", several.join(", ")),
    };
    Some(format!("Persister {{ saved: {saved}, saved_snapshot: <{snapshot_bytes} bytes> }}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_bytes_of_labgob_are_read() {
        let bytes = labgob::to_bytes(&(3, Some(1), vec![7])).expect("it can be encoded");
        let expected = "Persister { saved: [3, 1, [7]], saved_snapshot: <9 bytes> }";
        assert_eq!(describe(&bytes, 9).as_deref(), Some(expected));
        assert_eq!(describe(br#"{"term": 3}"#, 0), None);
        assert_eq!(describe(&bytes[..bytes.len() - 1], 0), None);
    }
}
