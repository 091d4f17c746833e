//! The page shows its data only as text.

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
    assert_eq!(Picture::from_page(&page), Some(picture), "the page still has all of it");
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
