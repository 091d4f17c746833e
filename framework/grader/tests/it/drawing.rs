//! A battery for the small lab that sends a picture of its failure.

/// A battery whose runs fail. Its record has the text from `raft::make` as the picture.
pub(crate) const DRAWING: &str = r##"
pub fn main(make: fn() -> &'static str) {
    if std::env::args().any(|arg| arg == "--list") {
        return println!("2A::passes: test");
    }
    // It takes no series of orders, so each run gets a sandbox of its own.
    if std::env::var("LAB_RECORD").as_deref() == Ok("series") { return }
    let lines: Vec<String> = std::io::stdin().lines().map_while(Result::ok).collect();
    let [order, nonce] = lines.as_slice() else { return };
    let picture = if order.contains("\"picture\":true") { make() } else { "" };
    let picture = picture.replace('"', "\\\"");
    println!(
        "{{\"nonce\":\"{nonce}\",\"finding\":{{\"outcome\":\"fail\",\"failure\":null,\
         \"panicked\":false,\"notes\":[],\"figures\":{{\"time\":{{\
         \"secs\":1,\"nanos\":0}},\"peer_count\":3,\"rpc_count\":1,\"byte_count\":1,\
         \"command_count\":1}},\"event_hash\":7,\"lateness\":null,\"picture\":\"{picture}\"}}}}"
    );
}
"##;

/// The source of a submission that sends this picture of its failure.
pub(crate) fn with(picture: &str) -> String {
    format!("pub fn make() -> &'static str {{\n    r#\"{picture}\"#\n}}\n")
}
