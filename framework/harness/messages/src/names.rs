//! Recognises a pre-vote by the names in a request.

use labgob::{Value, from_bytes};

use crate::fields::{Fields, number};

/// Whether the method, a variant, or a flag that is set names this request a pre-vote.
pub(crate) fn is_named_pre_vote(method: &str, fields: &Fields<'_>) -> bool {
    let marks_it = |(name, value): &(&[u8], Value<'_>)| {
        let is_set = value.as_bool() == Some(true) || number(*value).is_some_and(|it| it > 0);
        let variant = from_bytes::<&str>(value.bytes());
        is_set && is_pre_vote_name(name) || variant.is_ok_and(|it| is_pre_vote_name(it.as_bytes()))
    };
    is_pre_vote_name(method.as_bytes())
        || fields.wrappers.iter().any(|name| is_pre_vote_name(name))
        || fields.extras.iter().any(marks_it)
}

pub(crate) fn is_pre_vote_name(name: &[u8]) -> bool {
    const WORDS: [&[u8]; 3] = [b"pre", b"canvass", b"poll"];
    let is_word = |word: &[u8]| WORDS.iter().any(|known| known.eq_ignore_ascii_case(word));
    name.windows(7).any(|part| part.eq_ignore_ascii_case(b"prevote"))
        || name.split(|letter| *letter == b'_').any(is_word)
}
