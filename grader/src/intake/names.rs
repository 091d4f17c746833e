//! Shows names that strangers have chosen.

/// The longest name that is shown completely.
const SHOWN_MAX: usize = 80;

/// `name` on one line, not too long, and without characters that move the cursor, change colours,
/// or change the direction of writing.
pub(crate) fn shown(name: &str) -> String {
    let symbols: Vec<char> = name.chars().collect();
    let escaped = |symbols: &[char]| -> String {
        let shown = |symbol: &char| {
            if symbol.is_control() || is_invisible(*symbol) {
                symbol.escape_unicode().to_string()
            } else {
                symbol.to_string()
            }
        };
        symbols.iter().map(shown).collect()
    };
    match symbols.len() {
        ..=SHOWN_MAX => escaped(&symbols),
        count => {
            let (front, back) = (&symbols[..SHOWN_MAX / 2], &symbols[count - SHOWN_MAX / 4..]);
            format!("{}...{} ({} bytes)", escaped(front), escaped(back), name.len())
        }
    }
}

/// A name as text. Bytes that are not UTF-8, as in names of old systems, become `%9A`.
pub(super) fn readable(name: &[u8]) -> String {
    let mut text = String::new();
    for chunk in name.utf8_chunks() {
        text.push_str(chunk.valid());
        text.extend(chunk.invalid().iter().map(|byte| format!("%{byte:02X}")));
    }
    text
}

/// Whether a character only controls how others are shown: it ends a line, or changes the
/// direction.
pub(crate) fn is_invisible(symbol: char) -> bool {
    matches!(symbol, '\u{200b}'..='\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2060}'..='\u{206f}' | '\u{feff}')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_that_are_not_utf_8_stay_different() {
        assert_eq!(readable("Übung".as_bytes()), "Übung");
        assert_eq!(readable(b"\x9abung"), "%9Abung");
        assert_ne!(readable(b"\x9a"), readable(b"\x9b"));
    }

    #[test]
    fn a_name_is_shown_on_one_line_and_does_nothing_to_it() {
        assert_eq!(shown("src/Übung 1.rs"), "src/Übung 1.rs", "an honest name");
        assert_eq!(shown("a\n\u{1b}[2Jb"), "a\\u{a}\\u{1b}[2Jb");
        assert_eq!(shown("a\u{202e}sr.b"), "a\\u{202e}sr.b");
        assert_eq!(
            shown(&"x".repeat(300)),
            format!("{}...{} (300 bytes)", "x".repeat(40), "x".repeat(20))
        );
    }
}
