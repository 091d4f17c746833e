//! The picture only shows lines of code from the project.

use lab_picture::{Picture, Place, Thread};

fn source_at(line: &str) -> String {
    let place = Place { line: line.to_owned(), source: String::new() };
    let threads = vec![Thread { waits_at: Some(place), ..Thread::default() }];
    let mut picture = Picture { threads, ..Picture::default() };
    picture.add_sources(|_| Some("first\n  let state = self.lock();\n".to_owned()));
    picture.threads.remove(0).waits_at.expect("it is still there").source
}

#[test]
fn a_line_of_the_project_is_shown() {
    assert_eq!(source_at("raft/src/raft.rs:2"), "let state = self.lock();");
}

#[test]
fn no_other_line_is_shown() {
    for place in
        ["/etc/shadow.rs:1", "../secret.rs:1", "raft/key:1", "raft/src/raft.rs:0", "raft.rs:9"]
    {
        assert_eq!(source_at(place), "", "{place}");
    }
}

/// Reading `/dev/zero` would never end.
#[test]
fn no_other_file_is_opened() {
    let place = Place { line: "/dev/zero:1".to_owned(), source: String::new() };
    let threads = vec![Thread { waits_at: Some(place), ..Thread::default() }];
    Picture { threads, ..Picture::default() }.add_sources(|file| panic!("{file} was opened"));
}
