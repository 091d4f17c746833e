//! Splits Rust code into tokens.

use rustc_lexer::TokenKind;

/// The tokens of `text` with their kinds, without white space and comments.
pub(crate) fn tokens(text: &str) -> impl Iterator<Item = (TokenKind, &str)> {
    let mut rest = text;
    rustc_lexer::tokenize(text).filter_map(move |token| {
        let (word, after) = rest.split_at(token.len);
        rest = after;
        let is_layout = matches!(
            token.kind,
            TokenKind::Whitespace | TokenKind::LineComment | TokenKind::BlockComment { .. }
        );
        (!is_layout).then_some((token.kind, word))
    })
}
