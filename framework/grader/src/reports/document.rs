//! A document with headings, tables and links, which can be written as Markdown or as HTML. All its
//! strings are escaped, because a submission controls many of them.

use std::fmt::Write;

use html_escape::encode_text;

const PAGE: &str = include_str!("document.html");

pub(super) enum Block {
    /// Its level, from 1, and its text.
    Heading(usize, String),
    Paragraph(String),
    Code(String),
    Link(Link),
    /// Each item can end with a link.
    List(Vec<(String, Option<Link>)>),
    /// The first row has the headings.
    Table(Vec<Vec<String>>),
}

pub(super) struct Link {
    pub(super) text: &'static str,
    pub(super) path: String,
}

impl Link {
    fn markdown(&self) -> String {
        format!("[{}]({})", self.text, self.address())
    }

    fn html(&self) -> String {
        format!("<a href=\"{}\">{}</a>", self.address(), self.text)
    }

    fn address(&self) -> String {
        let encoded = |byte: u8| {
            if byte.is_ascii_alphanumeric() || b"/-_.".contains(&byte) {
                char::from(byte).to_string()
            } else {
                format!("%{byte:02X}")
            }
        };
        self.path.bytes().map(encoded).collect()
    }
}

pub(super) fn markdown(blocks: &[Block]) -> String {
    let block = |block: &Block| match block {
        Block::Heading(level, text) => format!("{} {}\n", "#".repeat(*level), in_markdown(text)),
        Block::Paragraph(text) => in_markdown(text) + "\n",
        Block::Code(text) => {
            let longest = text.split(|symbol| symbol != '`').map(str::len).max().unwrap_or(0);
            let fence = "`".repeat(3.max(longest + 1));
            format!("{fence}text\n{}\n{fence}\n", text.trim_end())
        }
        Block::Link(link) => link.markdown() + "\n",
        Block::List(items) => {
            let mut list = String::new();
            for (text, link) in items {
                let link = link.as_ref().map_or(String::new(), |it| format!(" {}", it.markdown()));
                let _ = writeln!(list, "* {}{link}", in_markdown(text));
            }
            list
        }
        Block::Table(rows) => {
            let mut table = String::new();
            for (number, row) in rows.iter().enumerate() {
                let cells: Vec<String> = row.iter().map(|cell| in_markdown(cell)).collect();
                let _ = writeln!(table, "| {} |", cells.join(" | "));
                if number == 0 {
                    let _ = writeln!(table, "{}|", "|---".repeat(row.len()));
                }
            }
            table
        }
    };
    blocks.iter().map(block).collect::<Vec<_>>().join("\n")
}

/// A page without scripts, which needs no other file.
pub(super) fn html(title: &str, blocks: &[Block]) -> String {
    let element = |name: &str, text: &str| format!("<{name}>{}</{name}>", encode_text(text));
    let block = |block: &Block| match block {
        Block::Heading(level, text) => element(&format!("h{level}"), text),
        Block::Paragraph(text) => element("p", text),
        Block::Code(text) => element("pre", text.trim_end()),
        Block::Link(link) => format!("<p>{}</p>", link.html()),
        Block::List(items) => {
            let mut list = "<ul>\n".to_owned();
            for (text, link) in items {
                let link = link.as_ref().map_or(String::new(), |link| format!(" {}", link.html()));
                let _ = writeln!(list, "<li>{}{link}</li>", encode_text(text));
            }
            list + "</ul>"
        }
        Block::Table(rows) => {
            let mut table = "<table>\n".to_owned();
            for (number, row) in rows.iter().enumerate() {
                let name = if number == 0 { "th" } else { "td" };
                let cells: String = row.iter().map(|cell| element(name, cell)).collect();
                let _ = writeln!(table, "<tr>{cells}</tr>");
            }
            table + "</table>"
        }
    };
    let body = blocks.iter().map(block).collect::<Vec<_>>().join("\n");
    format!("{PAGE}{}\n</head>\n<body>\n{body}\n</body>\n</html>\n", element("title", title))
}

/// Escapes `text` for Markdown, on one line. An underscore inside a word needs no escape.
fn in_markdown(text: &str) -> String {
    let mut escaped = String::new();
    for (at, symbol) in text.char_indices() {
        let is_in_word = || {
            text[..at].ends_with(char::is_alphanumeric)
                && text[at + 1..].starts_with(char::is_alphanumeric)
        };
        if "\\`*[]<>|&#~".contains(symbol) || (symbol == '_' && !is_in_word()) {
            escaped.push('\\');
        }
        escaped.push(if symbol == '\n' { ' ' } else { symbol });
    }
    escaped
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_stays_text_in_both_forms() {
        let text = "_a_ b_c <script>\n# [x](y) ```";
        let link = Link { text: "picture", path: "a \"b\"/c).html".to_owned() };
        let blocks = [Block::List(vec![(text.into(), Some(link))]), Block::Code(text.into())];
        let expected = "* \\_a\\_ b_c \\<script\\> \\# \\[x\\](y) \\`\\`\\` \
                        [picture](a%20%22b%22/c%29.html)\n\n````text\n";
        assert_eq!(markdown(&blocks), format!("{expected}{text}\n````\n"));
        let page = html(text, &blocks);
        assert!(!page.contains("<script") && page.contains("&lt;script&gt;"), "{page}");
    }
}
