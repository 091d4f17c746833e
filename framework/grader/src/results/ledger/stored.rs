//! The JSON files of a ledger. Each names its format.

use std::io::ErrorKind;
use std::path::Path;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::error::GradeError;

/// The version of these files. Raise it whenever the meaning of a field changes.
const FORMAT: u32 = 1;

#[derive(Serialize, Deserialize)]
struct Stored<T> {
    format: u32,
    #[serde(flatten)]
    content: T,
}

/// `None` if there is no such file.
pub(super) fn read<T: DeserializeOwned>(path: &Path) -> Result<Option<T>, GradeError> {
    let wrong = |why: String| GradeError::NotRead { path: path.to_owned(), why };
    let bytes = match std::fs::read(path) {
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(None),
        other => other.map_err(|error| wrong(error.to_string()))?,
    };
    let Stored { format, content }: Stored<serde_json::Value> =
        serde_json::from_slice(&bytes).map_err(|error| wrong(error.to_string()))?;
    if format != FORMAT {
        return Err(wrong(format!("it has format {format}, and this release reads {FORMAT}")));
    }
    serde_json::from_value(content).map_err(|error| wrong(error.to_string()))
}

pub(super) fn bytes(content: &impl Serialize) -> Vec<u8> {
    let text = serde_json::to_string_pretty(&Stored { format: FORMAT, content });
    (text.expect("strings and numbers are always JSON") + "\n").into_bytes()
}
