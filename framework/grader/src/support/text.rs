//! Decodes and normalises text from editors and spreadsheets, and names that people have typed.

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use unicode_normalization::UnicodeNormalization;
use unicode_normalization::char::is_combining_mark;

/// A country that uses Windows-1252. The detector then prefers that encoding to similar ones, which
/// a few names cannot tell apart.
const WESTERN_DOMAIN: &[u8] = b"fr";

/// Decodes a file, and drops its byte order mark. UTF-16 needs that mark.
pub(crate) fn decode(bytes: &[u8]) -> String {
    let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
    detector.feed(bytes, true);
    let (text, ..) = detector.guess(Some(WESTERN_DOMAIN), Utf8Detection::Allow).decode(bytes);
    text.into_owned()
}

/// Whether decoded text has control characters that no editor writes.
pub(crate) fn is_binary(text: &str) -> bool {
    text.contains(|symbol: char| symbol.is_ascii_control() && !"\t\n\r\x0c\x1b".contains(symbol))
}

/// Normalises text to Unicode NFC. macOS writes `ë` as two characters, and other systems as one.
pub(crate) fn composed(text: &str) -> String {
    // Most text is ASCII, which is normalised already.
    if text.is_ascii() { text.to_owned() } else { text.nfc().collect() }
}

/// Normalises a name for comparisons that ignore the letter case and the encoding of accents.
pub(crate) fn folded(name: &str) -> String {
    composed(&name.trim().to_lowercase())
}

/// Whether a character belongs to a word. Many scripts write vowels as marks.
pub(crate) fn is_of_word(symbol: char) -> bool {
    symbol.is_alphanumeric() || is_combining_mark(symbol)
}

/// Whether a character only controls how others are shown, such as a line separator or a change of
/// the writing direction.
pub(crate) fn is_invisible(symbol: char) -> bool {
    matches!(symbol, '\u{200b}'..='\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2060}'..='\u{206f}' | '\u{feff}')
}

/// `text` without the characters that control a terminal or the direction of writing. A line break
/// or a tab becomes a blank.
pub(crate) fn printable(text: &str) -> String {
    let is_override = |symbol| matches!(symbol, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    let text = text.replace(['\n', '\t'], " ");
    text.replace(|symbol: char| symbol.is_control() || is_override(symbol), "")
}

/// Only the letters and digits of a name, folded.
pub(crate) fn letters(name: &str) -> String {
    let mut letters = folded(name);
    letters.retain(is_of_word);
    letters
}

/// Parses a number with a decimal point or a decimal comma.
pub(crate) fn decimal(text: &str) -> Option<f64> {
    text.trim().replace(',', ".").parse().ok().filter(|number: &f64| number.is_finite())
}

/// Formats a number with at most two decimals, and without trailing zeros.
pub(crate) fn number(points: f64) -> String {
    // Most points are whole, and an integer is formatted several times as fast.
    let whole = points as u32;
    if f64::from(whole).to_bits() == points.to_bits() {
        return whole.to_string();
    }
    let text = format!("{points:.2}");
    text.trim_end_matches('0').trim_end_matches('.').to_owned()
}

/// Normalises a number: `7,50` becomes `7.5`. Any other text stays as it is.
pub(crate) fn plain_number(text: &str) -> String {
    decimal(text).map_or_else(|| text.to_owned(), number)
}

/// Quotes an argument for a shell, if it needs quotes. An invisible character becomes `?`.
pub(crate) fn quoted(word: &str) -> String {
    let visible = word.replace(|symbol: char| symbol.is_control() || is_invisible(symbol), "?");
    shlex::try_quote(&visible).expect("only a control character cannot be quoted").into_owned()
}

/// Prefixes the cell with a quote if a spreadsheet would read it as a formula.
pub(crate) fn without_formula(cell: &str) -> String {
    let is_formula = cell.starts_with(['=', '+', '-', '@', '\t']) && cell.parse::<f64>().is_err();
    if is_formula { format!("'{cell}") } else { cell.to_owned() }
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
        ] {
            assert_eq!(decode(&bytes), "Zoë", "{bytes:?}");
        }
        assert!(is_binary(&decode(b"\x7fELF\xff")) && !is_binary("a\r\n\tb"));
    }

    #[test]
    fn a_single_name_in_windows_1252_keeps_its_letters() {
        let names = "Zoë Müller Muñoz Øyvind Åsa François João Þóra Guðrún Šimon Žofia O’Neil \
                     Émile Íñigo Weiß Jääskeläinen Loïc Niccolò Œuvray Çelik Sørensen";
        for name in names.split(' ') {
            let table = format!("file,name\r\nann.zip,{name}\r\n");
            assert_eq!(decode(&encoding_rs::WINDOWS_1252.encode(&table).0), table);
        }
    }
}
