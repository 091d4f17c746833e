//! Phrases that the facts of several rules share.

/// Quotes a command for a failure message. Shows only the beginning of a long one.
pub fn shown(command: &[u8]) -> String {
    const MOST: usize = 24;
    let text = String::from_utf8_lossy(&command[..command.len().min(MOST)]);
    match command.len() {
        0..=MOST => format!("`{text}`"),
        bytes => format!("`{text}...` ({bytes} bytes)"),
    }
}

/// Describes the term in a reply. The harness reads 0, `None` and negative numbers alike.
pub fn term_in_reply(term: u64) -> String {
    if term == 0 { "no term (0, `None` or negative)".to_owned() } else { format!("term {term}") }
}

/// Lists servers for a message, such as "servers 0, 1 and 2" or "no server".
pub fn servers(numbers: &[usize]) -> String {
    match numbers {
        [] => "no server".to_owned(),
        [one] => format!("server {one}"),
        [most @ .., last] => {
            let most: Vec<_> = most.iter().map(ToString::to_string).collect();
            format!("servers {} and {last}", most.join(", "))
        }
    }
}

/// The suffix for a fact that a server may have forgotten in a crash. Empty if it has not crashed.
pub(crate) fn before_crash(has_crashed: bool) -> &'static str {
    if has_crashed { ", before it crashed" } else { "" }
}
