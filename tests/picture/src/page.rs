//! Writes the HTML file.

use std::hash::{BuildHasher, RandomState};

use crate::Picture;

const PAGE: &str = include_str!("../page/page.html");
const STYLE: &str = include_str!("../page/page.css");
const SCRIPTS: [&str; 3] = [
    include_str!("../page/story.js"),
    include_str!("../page/evidence.js"),
    include_str!("../page/page.js"),
];

/// The whole page: one file, which needs no other file and no network.
///
/// A browser only runs the scripts that have the random number drawn here. The events are older
/// than this number, so nothing in them can become a script.
pub fn page(picture: &Picture) -> String {
    let data = picture.to_json();
    let title = picture.failure.lines().next().unwrap_or_default();
    let escaped_title = title.replace('&', "&amp;").replace('<', "&lt;").replace('{', "&#123;");
    let nonce =
        format!("{:016x}{:016x}", RandomState::new().hash_one(0), RandomState::new().hash_one(1));
    let parts = [
        ("{{title}}", escaped_title),
        ("{{style}}", STYLE.to_owned()),
        ("{{script}}", SCRIPTS.concat()),
        ("{{nonce}}", nonce),
        // This is the last replacement, so nothing in the events is replaced.
        ("{{events}}", data.replace('<', "\\u003c")),
    ];
    parts.iter().fold(PAGE.to_owned(), |page, (mark, content)| page.replace(mark, content))
}

impl Picture {
    /// The picture that [`page`] has written into this page.
    pub fn of_page(page: &str) -> Option<Self> {
        let (_, data) = page.split_once("<script type=\"application/json\" id=\"picture\">")?;
        Self::parse(data.split_once("</script>")?.0).ok()
    }
}
