//! The last line of a test that has passed, with the same numbers as in MIT's tests.

use lab_cluster::Findings;
use lab_record::Figures;

const MARK: &str = "  ... Passed --";

pub(crate) fn closing_line(findings: &Findings) -> String {
    let Figures { time, peer_count, rpc_count, byte_count, command_count } = findings.figures;
    let head = format!("{MARK}  {:4.1}  {peer_count}", time.as_secs_f64());
    if findings.setup.has_clients {
        format!("{head} {rpc_count:5} {command_count:4}\n")
    } else {
        format!("{head} {rpc_count:4} {byte_count:7} {command_count:4}\n")
    }
}

/// The numbers of the closing line in `text`.
pub(crate) fn numbers_in(text: &str) -> Option<&str> {
    text.rsplit_once(MARK).map(|(_, numbers)| numbers)
}

/// Explains the numbers, once for each form of the closing line.
#[derive(Default)]
pub(crate) struct Legend {
    printed: Vec<&'static str>,
}

impl Legend {
    /// The legend for the closing line in `text`. Empty unless it is new.
    pub(crate) fn before(&mut self, text: &str) -> String {
        let names = match numbers_in(text).map(|numbers| numbers.split_whitespace().count()) {
            None => return String::new(),
            Some(4) => "four numbers are seconds, servers, RPCs and client operations",
            Some(_) => "five numbers are seconds, servers, RPCs, bytes and committed commands",
        };
        if self.printed.contains(&names) {
            return String::new();
        }
        self.printed.push(names);
        format!("after a pass, {names}\n")
    }
}
