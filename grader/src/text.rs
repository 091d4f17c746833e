//! Text as editors and spreadsheets save it, and names as people type them.

use encoding_rs::{Encoding, UTF_8, UTF_16BE, UTF_16LE, WINDOWS_1252};

/// The text in `bytes`, without a byte order mark, and its encoding. Bytes that are neither UTF-8 nor
/// UTF-16 count as Windows-1252, in which every byte is a character and ASCII stays ASCII.
pub(crate) fn decode(bytes: &[u8]) -> (String, &'static Encoding) {
    let is_mostly_zero = |first: usize| {
        let zero_count = bytes.iter().skip(first).step_by(2).filter(|byte| **byte == 0).count();
        bytes.len() < 4 * zero_count
    };
    let guess = if is_mostly_zero(1) {
        UTF_16LE
    } else if is_mostly_zero(0) {
        UTF_16BE
    } else if str::from_utf8(bytes).is_ok() {
        UTF_8
    } else {
        WINDOWS_1252
    };
    // A byte order mark overrules the guess.
    let (text, encoding, _) = guess.decode(bytes);
    (text.into_owned(), encoding)
}

/// Whether decoded text has control characters that no editor writes.
pub(crate) fn is_binary(text: &str) -> bool {
    text.contains(|symbol: char| symbol.is_ascii_control() && !"\t\n\r\x0c\x1b".contains(symbol))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_usual_encoding_gives_the_same_text() {
        let wide = |order: fn(u16) -> [u8; 2], text: &str| -> Vec<u8> {
            text.encode_utf16().flat_map(order).collect()
        };
        for bytes in [
            "Zoë".into(),
            "\u{feff}Zoë".into(),
            b"Zo\xeb".to_vec(),
            wide(u16::to_le_bytes, "\u{feff}Zoë"),
            wide(u16::to_be_bytes, "\u{feff}Zoë"),
            wide(u16::to_le_bytes, "Zoë"),
            wide(u16::to_be_bytes, "Zoë"),
        ] {
            assert_eq!(decode(&bytes).0, "Zoë", "{bytes:?}");
        }
        assert!(is_binary(&decode(b"\x7fELF\xff").0) && !is_binary("a\r\n\tb"));
    }
}
