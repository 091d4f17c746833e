//! Shortens a value for a reader. The result has no control characters.

use lab_report::counted;

use super::syntax::{Bracket, Compound, Item};

/// The most characters for an element of a list, or for a key.
const ELEMENT_CHARS: usize = 20;
/// A list with more numbers than this is longer than any cluster, so it most likely holds bytes.
const NUMBERS_MAX: usize = 12;

/// Shortens `text` to about `room` characters.
pub fn brief(text: &str, room: usize) -> String {
    if text.len() <= room {
        return escaped(text);
    }
    let Some(compound) = Compound::parse(text) else { return without_middle(text, room) };
    if let Some(inner) = compound.wrapped() {
        let room = room.saturating_sub(compound.name.len() + 2);
        let inner = if room == 0 { "..".to_owned() } else { brief(inner, room) };
        return format!("{}({inner})", compound.name);
    }
    let (open, close) = compound.bracket.symbols();
    let inner = match compound.bracket {
        Bracket::Square if is_opaque(&compound.items) => count(&compound.items),
        Bracket::Square => last_elements(&compound.items, room),
        Bracket::Curly | Bracket::Round => first_items(&compound.items, room),
    };
    format!("{}{open}{inner}{close}", compound.name)
}

/// Whether the items look like raw bytes, which mean nothing to a reader.
pub(super) fn is_opaque(items: &[Item<'_>]) -> bool {
    items.len() > NUMBERS_MAX && items.iter().all(|item| item.value.parse::<u8>().is_ok())
}

fn count(items: &[Item<'_>]) -> String {
    counted(items.len(), "item", "items")
}

/// Formats the last elements of a list, because a log changes at its end. A run of elements that
/// look alike is shown once, with a count.
pub(super) fn last_elements(items: &[Item<'_>], room: usize) -> String {
    let mut runs: Vec<(String, usize)> = Vec::new();
    let mut used = 0;
    let mut earlier = items.len();
    for item in items.iter().rev() {
        let element = element(item.value, room.saturating_sub(4).min(ELEMENT_CHARS));
        match runs.last_mut() {
            Some((last, count)) if *last == element => *count += 1,
            Some(_) if room < used + element.len() => break,
            _ => {
                used += element.len() + 2;
                runs.push((element, 1));
            }
        }
        earlier -= 1;
    }
    let mut parts = Vec::new();
    if earlier > 0 {
        parts.push(format!("{earlier} earlier"));
    }
    for (element, count) in runs.into_iter().rev() {
        parts.push(if count == 1 { element } else { format!("{count} × {element}") });
    }
    parts.join(", ")
}

/// Shortens an element of a list. A struct loses its name, since all elements have one type. It
/// keeps only its simple fields, so that the log entries of one term look alike.
fn element(text: &str, room: usize) -> String {
    const FIELDS_MAX: usize = 3;
    if room == 0 {
        return "..".to_owned();
    }
    let Some(fields) = Compound::parse(text).filter(Compound::is_struct) else {
        return brief(text, room);
    };
    let is_simple = |item: &&Item<'_>| item.value.len() <= 12 && !item.value.contains(['[', '"']);
    let simple = fields.items.iter().filter(is_simple).take(FIELDS_MAX);
    let mut parts: Vec<_> = simple.map(|item| keyed(item, ELEMENT_CHARS)).collect();
    if parts.len() < fields.items.len() {
        parts.push("..".to_owned());
    }
    format!("{{{}}}", parts.join(", "))
}

/// Formats as many of the first items of a struct, a map, a set or a tuple as fit in `room`.
pub(super) fn first_items(items: &[Item<'_>], room: usize) -> String {
    const ITEM_CHARS_MIN: usize = 12;
    let mut parts = Vec::new();
    let mut left = room.saturating_sub(2);
    for (shown, item) in items.iter().enumerate() {
        if left < ITEM_CHARS_MIN {
            parts.push(if shown == 0 {
                count(items)
            } else {
                format!("{} more", items.len() - shown)
            });
            break;
        }
        // The last items may be short, so the first ones get more than an equal share.
        let share = (2 * left / (items.len() - shown + 1)).max(ITEM_CHARS_MIN);
        let part = keyed(item, share.min(left - 2));
        left = left.saturating_sub(part.len() + 2);
        parts.push(part);
    }
    parts.join(", ")
}

fn keyed(item: &Item<'_>, room: usize) -> String {
    match item.key {
        Some(key) => format!("{}: {}", without_middle(key, ELEMENT_CHARS), brief(item.value, room)),
        None => brief(item.value, room),
    }
}

/// Shortens `text` by cutting out its middle. The end stays, because an append changes it.
pub(super) fn without_middle(text: &str, room: usize) -> String {
    let count = text.chars().count();
    if count <= room {
        return escaped(text);
    }
    let head: String = text.chars().take(room / 3).collect();
    let tail: String = text.chars().skip(count - room * 2 / 3).collect();
    format!("{}...{}", escaped(&head), escaped(&tail))
}

fn escaped(text: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    for symbol in text.chars() {
        if symbol.is_control() {
            escaped.extend(symbol.escape_default());
        } else {
            escaped.push(symbol);
        }
    }
    escaped
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_short_value_stays_whole() {
        assert_eq!(brief("[1, 1, 2]", 9), "[1, 1, 2]");
    }

    #[test]
    fn a_log_shows_its_last_terms() {
        let entry = |term| format!("Entry {{ term: {term}, command: [{term}, 7] }}");
        let log = format!("[{}]", [1, 2, 2, 2, 3].map(entry).join(", "));
        assert_eq!(brief(&log, 60), "[{term: 1, ..}, 3 × {term: 2, ..}, {term: 3, ..}]");
        assert_eq!(brief(&log, 30), "[1 earlier, 3 × {term: 2, ..}, {term: 3, ..}]");
    }

    #[test]
    fn bytes_are_counted() {
        assert_eq!(brief(&format!("Some({:?})", [7; 100]), 40), "Some([100 items])");
    }

    #[test]
    fn no_value_can_move_the_cursor_or_begin_a_line() {
        assert_eq!(brief("a\u{1b}[2J\nb", 40), "a\\u{1b}[2J\\nb");
        assert!(!brief(&"é\n".repeat(100), 40).contains('\n'));
    }

    #[test]
    fn any_value_is_short_in_the_end() {
        let nested = |open: &str, close: &str| open.repeat(2000) + &close.repeat(2000);
        let map = format!("{{{}}}", "\"key\": \"value\", ".repeat(500));
        for text in [nested("Some(", ")"), nested("S { a: ", " }"), nested("[", "]"), map] {
            let shown = brief(&text, 60);
            assert!(shown.len() < 200, "{shown}");
        }
    }
}
