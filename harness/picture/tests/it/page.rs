//! The page shows its data only as text, and its scripts pass their own tests.

use std::process::Command;

use lab_picture::{Event, FORMAT, Picture, page};

#[test]
fn text_of_a_submission_never_becomes_markup() {
    let hostile = "</script><script>alert(1)</script> {{nonce}} {{data}}";
    let event = Event { words: hostile.to_owned(), ..Event::default() };
    let picture = Picture {
        format: FORMAT,
        failure: hostile.to_owned(),
        events: vec![event],
        ..Picture::default()
    };
    let page = page(&picture);
    assert!(!page.contains("<script>alert"), "the browser would run it: {page}");
    assert_eq!(Picture::of_page(&page), Some(picture), "the page still has all of it");
    assert_eq!(
        page.matches("</script>").count(),
        2,
        "only the page's data and script are scripts: {page}"
    );
    assert!(
        page.contains(r"\u003cscript>alert(1)\u003c/script> {{nonce}}"),
        "the text is complete: {page}"
    );
}

#[test]
fn the_scripts_pass_their_tests() {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/page");
    let Ok(ran) = Command::new("node").arg("--test").arg(folder).output() else {
        assert!(std::env::var_os("CI").is_none(), "install node: this test needs it in CI");
        return eprintln!("skipped: there is no `node`");
    };
    assert!(ran.status.success(), "{}", String::from_utf8_lossy(&ran.stdout));
}
