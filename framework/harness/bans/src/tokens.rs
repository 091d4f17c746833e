//! Splits a source into tokens, and leaves out comments and unit tests.

use rustc_lexer::TokenKind;

#[derive(Clone, Copy, Debug)]
pub(crate) struct Token<'a> {
    pub(crate) text: &'a str,
    /// The line number, from 1.
    pub(crate) line: usize,
    /// Whether it is a name or a keyword.
    pub(crate) is_word: bool,
}

/// The tokens of one file, without its unit tests.
pub(crate) struct Code<'a> {
    pub(crate) name: &'a str,
    pub(crate) tokens: Vec<Token<'a>>,
    /// The modules in other files that only unit tests compile.
    test_modules: Vec<&'a str>,
}

pub(crate) const CFG_TEST: [&str; 7] = ["#", "[", "cfg", "(", "test", ")", "]"];
pub(crate) const TEST: [&str; 4] = ["#", "[", "test", "]"];
const FILE_CFG_TEST: [&str; 8] = ["#", "!", "[", "cfg", "(", "test", ")", "]"];

impl<'a> Code<'a> {
    /// The code of one crate's files, each given as its name and its text.
    pub(crate) fn read_crate(files: impl Iterator<Item = (&'a str, &'a str)>) -> Vec<Self> {
        let mut all: Vec<Self> = files.map(|(name, text)| Self::new(name, text)).collect();
        let test_modules: Vec<&str> = all.iter().flat_map(|it| it.test_modules.clone()).collect();
        all.retain(|code| {
            let mut modules = code.name.trim_end_matches(".rs").split('/').skip(2);
            !modules.any(|module| test_modules.contains(&module))
        });
        all
    }

    fn new(name: &'a str, text: &'a str) -> Self {
        let all = tokenize(text);
        let mut code = Self { name, tokens: Vec::new(), test_modules: Vec::new() };
        let mut rest = all.as_slice();
        while let Some(first) = rest.first()
            && !starts_with(rest, &FILE_CFG_TEST)
        {
            if starts_with(rest, &CFG_TEST) || starts_with(rest, &TEST) {
                let (item, after) = rest.split_at(item_length(rest));
                if let [.., keyword, module, end] = item
                    && (keyword.text, end.text) == ("mod", ";")
                {
                    code.test_modules.push(module.text);
                }
                rest = after;
            } else {
                code.tokens.push(*first);
                rest = &rest[1..];
            }
        }
        code
    }

    /// The text of a token. Empty beyond the end.
    pub(crate) fn text(&self, at: usize) -> &'a str {
        self.tokens.get(at).map_or("", |token| token.text)
    }
}

pub(crate) fn tokenize(text: &str) -> Vec<Token<'_>> {
    let mut tokens = Vec::new();
    let mut rest = text;
    let mut line = 1;
    while !rest.is_empty() {
        let token = rustc_lexer::first_token(rest);
        // The lexer takes `::` for two tokens.
        let (text, after) = rest.split_at(if rest.starts_with("::") { 2 } else { token.len });
        match token.kind {
            TokenKind::Whitespace | TokenKind::LineComment | TokenKind::BlockComment { .. } => {}
            kind => tokens.push(Token { text, line, is_word: kind == TokenKind::Ident }),
        }
        if token.kind != TokenKind::Ident {
            line += text.matches('\n').count();
        }
        rest = after;
    }
    tokens
}

pub(crate) fn starts_with(tokens: &[Token<'_>], texts: &[&str]) -> bool {
    match (tokens, texts) {
        (_, []) => true,
        ([token, tokens @ ..], [text, texts @ ..]) => {
            token.text == *text && starts_with(tokens, texts)
        }
        ([], _) => false,
    }
}

/// The number of tokens in the first item. An item ends with a `;`, with its own block, or with the
/// enclosing block.
pub(crate) fn item_length(tokens: &[Token<'_>]) -> usize {
    let mut depth = 0_usize;
    for (at, token) in tokens.iter().enumerate() {
        match (token.text, depth) {
            (";", 0) | ("}", 1) => return at + 1,
            (")" | "]" | "}", 0) => return at,
            ("(" | "[" | "{", _) => depth += 1,
            (")" | "]" | "}", _) => depth -= 1,
            _ => {}
        }
    }
    tokens.len()
}
