//! Finds the mutable statics in a source file.
//!
//! The source reveals only those whose type names a lock, an atomic or a cell. The grader searches
//! the compiled code, and finds the others too.

use crate::tokens::{Code, item_length};

const MUTABLE_TYPES: [&str; 9] =
    ["Mutex", "RwLock", "Condvar", "Once", "OnceLock", "LazyLock", "Cell", "RefCell", "OnceCell"];

/// A message for each mutable static. Those in `thread_local!` count whatever their type is.
pub(crate) fn mutable_statics(code: &Code<'_>) -> Vec<String> {
    let mut found = Vec::new();
    let mut thread_local_end = 0;
    for (at, token) in code.tokens.iter().enumerate() {
        if (token.text, code.text(at + 1)) == ("thread_local", "!") {
            thread_local_end = at + item_length(&code.tokens[at..]);
        }
        if token.text != "static" {
            continue;
        }
        let is_mut = code.text(at + 1) == "mut";
        let name = code.text(at + 1 + usize::from(is_mut));
        let mut declaration =
            code.tokens[at..].iter().take_while(|token| token.text != "=").skip(2);
        let is_mutable = |name: &str| name.starts_with("Atomic") || MUTABLE_TYPES.contains(&name);
        if is_mut || at < thread_local_end || declaration.any(|token| is_mutable(token.text)) {
            found.push(format!(
                "{}:{} has the static `{name}`, which can change: all servers share it; keep the \
                 state in the server's own struct",
                code.name, token.line
            ));
        }
    }
    found
}
