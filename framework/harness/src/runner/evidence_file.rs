//! The file of `--evidence`: a history that is not linearizable, in the format of release 0.1.0.

use std::path::Path;
use std::{fs, io};

use lab_history::Evidence;
use lab_record::evidence::{Fit, Operation};
use serde_json::{Value, json};

/// Writes `evidence` to `file` as JSON. Without evidence, it removes the file that an earlier run
/// may have left.
pub(super) fn write(file: &Path, evidence: Option<&Evidence>) -> io::Result<()> {
    let Some(Evidence { key, operations, order, blocked, values, answer }) = evidence else {
        return if file.is_file() { fs::remove_file(file) } else { Ok(()) };
    };
    let history = json!({
        "key": key,
        "operations": Vec::from_iter(operations.iter().map(operation)),
        "order": order,
        "blocked": blocked,
        "values": values,
        "answer": answer,
    });
    fs::write(file, format!("{history:#}\n"))?;
    // Cargo runs a test in the folder of its package, so a relative path would mislead.
    println!("note    the evidence is in {}", std::path::absolute(file)?.display());
    Ok(())
}

fn operation(operation: &Operation) -> Value {
    let nanos = |micros: u64| micros * 1000;
    let place = match operation.fits {
        Fit::Place(place) => Some(place - 1),
        Fit::Open | Fit::Nowhere => None,
    };
    json!({
        "client": operation.client,
        "call_ns": nanos(operation.from),
        "return_ns": operation.to.map(nanos),
        "text": operation.words,
        "place": place,
    })
}
