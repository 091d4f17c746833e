//! Writes the HTML file.

use std::hash::{BuildHasher, RandomState};

use crate::Picture;

const PAGE: &str = include_str!("../page/page.html");
const STYLE: &str = include_str!("../page/page.css");
const SCRIPTS: [&str; 11] = [
    include_str!("../page/story.js"),
    include_str!("../page/evidence.js"),
    include_str!("../page/groups.js"),
    include_str!("../page/trail.js"),
    include_str!("../page/state.js"),
    include_str!("../page/voters.js"),
    include_str!("../page/report.js"),
    include_str!("../page/lanes.js"),
    include_str!("../page/moment.js"),
    include_str!("../page/address.js"),
    include_str!("../page/page.js"),
];

/// The whole page: one file, which needs no other file and no network.
pub fn page(picture: &Picture) -> String {
    let title = picture.failure.lines().next().unwrap_or_default();
    // Without a brace, the title cannot contain a mark that `fill` replaces.
    let escaped_title = html_escape::encode_text(title).replace('{', "&#123;");
    fill(&PAGE.replace("{{title}}", &escaped_title), STYLE, &SCRIPTS.concat(), &picture.to_json())
}

/// Puts a style, a script and data into the HTML of a page. The data are JSON.
///
/// Students control some strings in the data. Each `<` is escaped, so no tag can begin there, and a
/// browser only runs the script that has the random nonce. So nothing in the data can become a
/// script.
pub fn fill(html: &str, style: &str, script: &str, data: &str) -> String {
    let nonce =
        format!("{:016x}{:016x}", RandomState::new().hash_one(0), RandomState::new().hash_one(1));
    let html = html.replace("{{style}}", style).replace("{{script}}", script);
    // The data come last, so nothing in them is replaced.
    html.replace("{{nonce}}", &nonce).replace("{{data}}", &data.replace('<', "\\u003c"))
}

impl Picture {
    /// The picture that [`page`] has written into this page.
    pub fn from_page(page: &str) -> Option<Self> {
        let (_, data) = page.split_once("<script type=\"application/json\" id=\"picture\">")?;
        Self::parse(data.split_once("</script>")?.0).ok()
    }
}
