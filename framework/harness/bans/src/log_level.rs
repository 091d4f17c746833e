//! Finds the one function of the crate `log` that lab code must not call.
//!
//! The maximum level of `log` is a static that all servers share, so they could signal through it.
//! `set_max_level` is inlined and leaves no symbol, so this searches the tokens. No macro can build
//! its name.

use crate::tokens::Code;

/// A message for each file of a submission that sets the level. Each file is given as its name and
/// its text.
pub fn find_log_level<'a>(files: impl Iterator<Item = (&'a str, &'a str)>) -> Vec<String> {
    Code::read_crate(files).iter().filter_map(log_level_in).collect()
}

pub(crate) fn log_level_in(code: &Code<'_>) -> Option<String> {
    let call = code.tokens.iter().find(|it| it.text.trim_start_matches("r#") == "set_max_level")?;
    Some(format!(
        "{}:{} uses the name `set_max_level`, which code with the crate `log` must not do: all servers \
         share that level; choose the lines with RUST_LOG",
        code.name, call.line
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_code_that_runs_in_the_battery_is_named() {
        let found = |text| find_log_level([("raft/src/raft.rs", text)].into_iter());
        assert!(
            found("\nfn f() { log::set_max_level(OFF) }")[0].starts_with("raft/src/raft.rs:2 uses")
        );
        assert_eq!(found("fn f() { log::debug!(\"set_max_level\") } // set_max_level"), [""; 0]);
        assert_eq!(found("#[test] fn f() { log::set_max_level(OFF) }"), [""; 0]);
    }
}
