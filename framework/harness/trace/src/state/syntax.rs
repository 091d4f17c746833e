//! Splits the text of a derived `Debug` into its parts, one level at a time.

/// A struct, a map, a set, a list or a tuple.
#[derive(Debug, PartialEq, Eq)]
pub struct Compound<'a> {
    /// The name of its type or variant. A collection has none.
    pub name: &'a str,
    /// The brackets around its items.
    pub bracket: Bracket,
    /// Its fields or elements.
    pub items: Vec<Item<'a>>,
}

/// The brackets of a [`Compound`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Bracket {
    /// A struct, a map or a set.
    Curly,
    /// A list.
    Square,
    /// A tuple.
    Round,
}

/// A part of a [`Compound`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Item<'a> {
    /// The name of a field, or the key in a map.
    pub key: Option<&'a str>,
    /// The text of its value.
    pub value: &'a str,
}

impl Bracket {
    pub(super) fn symbols(self) -> (char, char) {
        match self {
            Self::Curly => ('{', '}'),
            Self::Square => ('[', ']'),
            Self::Round => ('(', ')'),
        }
    }
}

impl<'a> Compound<'a> {
    /// Splits `text` into its items. Returns `None` for a simple value, and for text in a custom
    /// format.
    pub fn parse(text: &'a str) -> Option<Self> {
        let name_end = text.find(|it: char| !is_in_name(it))?;
        let (name, rest) = text.split_at(name_end);
        let rest = rest.strip_prefix(' ').unwrap_or(rest);
        [Bracket::Curly, Bracket::Square, Bracket::Round].into_iter().find_map(|bracket| {
            let (open, close) = bracket.symbols();
            let inner = rest.strip_prefix(open)?.strip_suffix(close)?;
            Some(Self { name, bracket, items: split(inner, bracket)? })
        })
    }

    /// Like `parse`, but looks through wrappers such as `Some(..)`.
    pub fn parse_unwrapped(text: &'a str) -> Option<Self> {
        Self::parse(unwrapped(text))
    }

    /// Whether two texts are the same value. A map or a set may list its items in any order.
    pub fn are_equal(one: &str, other: &str) -> bool {
        if one == other || one.len() != other.len() {
            return one == other;
        }
        let (Some(mut one), Some(mut other)) = (Compound::parse(one), Compound::parse(other))
        else {
            return false;
        };
        if one.bracket == Bracket::Curly {
            one.items.sort_by_key(|item| (item.key, item.value));
            other.items.sort_by_key(|item| (item.key, item.value));
        }
        let mut pairs = one.items.iter().zip(&other.items);
        (one.name, one.bracket, one.items.len()) == (other.name, other.bracket, other.items.len())
            && pairs
                .all(|(one, other)| one.key == other.key && Self::are_equal(one.value, other.value))
    }

    /// Whether this is a struct. A map has no name, or has keys that are not identifiers.
    pub fn is_struct(&self) -> bool {
        !self.name.is_empty() && self.has_keys() && self.keys().all(is_name)
    }

    /// Whether it is a struct or a map.
    pub(super) fn has_keys(&self) -> bool {
        self.bracket == Bracket::Curly && self.items.iter().all(|item| item.key.is_some())
    }

    fn keys(&self) -> impl Iterator<Item = &'a str> {
        self.items.iter().filter_map(|item| item.key)
    }

    /// The value in `Some(..)`, or in another named tuple with one element.
    pub(super) fn wrapped(&self) -> Option<&'a str> {
        match self.items[..] {
            [only] if self.bracket == Bracket::Round && !self.name.is_empty() => Some(only.value),
            _ => None,
        }
    }
}

impl Item<'_> {
    /// Its value as a number, also in `Some(..)` or in a newtype.
    pub fn number(&self) -> Option<u64> {
        unwrapped(self.value).parse().ok()
    }
}

fn unwrapped(mut text: &str) -> &str {
    const WRAPPERS_MAX: usize = 3;
    for _ in 0..WRAPPERS_MAX {
        // Only a tuple can be a wrapper, and to parse a long list takes time.
        if text.ends_with(')')
            && let Some(inner) = Compound::parse(text).and_then(|it| it.wrapped())
        {
            text = inner;
        }
    }
    text
}

pub(super) fn is_name(text: &str) -> bool {
    text.starts_with(|it: char| !it.is_ascii_digit()) && text.chars().all(is_in_name)
}

fn is_in_name(symbol: char) -> bool {
    symbol.is_alphanumeric() || symbol == '_'
}

/// The items between two brackets. `None` if their own brackets or quotes do not match.
fn split(inner: &str, bracket: Bracket) -> Option<Vec<Item<'_>>> {
    let bytes = inner.as_bytes();
    let mut items = Vec::new();
    let mut depth = 0_usize;
    let mut start = 0;
    let mut key = None;
    let mut at = 0;
    while at < bytes.len() {
        match bytes[at] {
            b'"' => at = end_of_string(bytes, at)?,
            b'\'' => at = end_of_char(inner, at),
            b'{' | b'[' | b'(' => depth += 1,
            b'}' | b']' | b')' => depth = depth.checked_sub(1)?,
            b':' if depth == 0
                && bracket == Bracket::Curly
                && key.is_none()
                && bytes.get(at + 1) == Some(&b' ') =>
            {
                key = Some(inner[start..at].trim());
                start = at + 1;
            }
            b',' if depth == 0 => {
                items.push(Item { key: key.take(), value: inner[start..at].trim() });
                start = at + 1;
            }
            _ => {}
        }
        at += 1;
    }
    // `finish_non_exhaustive` ends with two dots.
    let value = inner[start..].trim();
    if key.is_some() || !["", ".."].contains(&value) {
        items.push(Item { key, value });
    }
    (depth == 0).then_some(items)
}

fn end_of_string(bytes: &[u8], quote: usize) -> Option<usize> {
    let mut at = quote + 1;
    loop {
        match *bytes.get(at)? {
            b'"' => return Some(at),
            b'\\' => at += 2,
            _ => at += 1,
        }
    }
}

/// The index of the closing quote of a character literal such as `'{'`. For a mere apostrophe,
/// returns `quote` itself.
fn end_of_char(text: &str, quote: usize) -> usize {
    match text.as_bytes()[quote + 1..] {
        [b'\\', _, b'\'', ..] => quote + 3,
        [symbol, b'\'', ..] if symbol.is_ascii() => quote + 2,
        _ => quote,
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;

    fn items(text: &str) -> Option<Vec<(Option<&str>, &str)>> {
        Some(Compound::parse(text)?.items.iter().map(|it| (it.key, it.value)).collect())
    }

    #[test]
    fn brackets_and_commas_in_texts_do_not_split_a_value() {
        let value = BTreeMap::from([("a: {", ('}', "\", ")), ("b\\", ('\'', "é"))]);
        let text = format!("{value:?}");
        let expected =
            [(Some(r#""a: {""#), r#"('}', "\", ")"#), (Some(r#""b\\""#), r#"('\'', "é")"#)];
        assert_eq!(items(&text), Some(expected.to_vec()));
    }

    #[test]
    fn the_order_of_a_map_does_not_count_but_that_of_a_list_does() {
        assert!(Compound::are_equal("S { a: {1: 2, 3: 4} }", "S { a: {3: 4, 1: 2} }"));
        assert!(!Compound::are_equal("S { a: {1: 2, 3: 4} }", "S { a: {3: 2, 1: 4} }"));
        assert!(!Compound::are_equal("S { a: [1, 2] }", "S { a: [2, 1] }"));
    }

    #[test]
    fn a_struct_has_a_name_and_fields() {
        let is_struct = |text| Compound::parse(text).is_some_and(|it| it.is_struct());
        assert!(is_struct("State { term: 1, log: [], .. }"));
        for other in ["{term: 1}", "Set {1, 2}", "Map {1: 2}", "Some(1)", "Leader"] {
            assert!(!is_struct(other), "{other}");
        }
    }

    #[test]
    fn text_with_a_form_of_its_own_has_no_parts() {
        for own in ["", "term 3 (leader)", "[1] and [2]", "S { a: \"open }", "S { a: [ }", "é"] {
            assert_eq!(items(own), None, "{own}");
        }
    }

    #[test]
    fn a_number_may_be_wrapped() {
        let numbers = ["7", "Some(Term(7))", "None", "-1", "(7, 8)"]
            .map(|value| Item { key: None, value }.number());
        assert_eq!(numbers, [Some(7), Some(7), None, None, None]);
    }
}
