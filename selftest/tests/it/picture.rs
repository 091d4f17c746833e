//! The picture of a run and the text of its failure agree.

use lab_harness::Submission;
use lab_picture::{Picture, Standing};
use lab_tests::TESTS;
use labrt_host::RunConfig;

use crate::common::control;

/// Derives from the picture each server's term, and how the server's line in the failure's text
/// must end.
fn servers(picture: &Picture) -> Vec<(u64, String)> {
    let state = |lane: usize| {
        let mut standing = "";
        let mut term = 0;
        let mut applied = 0;
        for now in picture.events.iter().filter(|event| event.lane == lane).map(|event| &event.now)
        {
            standing = match now.standing {
                Some(Standing::Connected) => "",
                Some(Standing::CutOff) => ", cut off",
                Some(Standing::Crashed) => ", crashed",
                None => standing,
            };
            term = now.term.unwrap_or(term);
            applied = now.applied.unwrap_or(applied);
        }
        (term, format!(", applied {applied}{standing}"))
    };
    (0..picture.servers).map(state).collect()
}

#[test]
fn the_text_and_the_picture_show_the_same_servers() {
    for name in ["2X::one_vote", "2B::rejoin", "2C::persist2", "2D::snapshot_install"] {
        let test = TESTS.iter().find(|test| test.name == name).expect("a test of the table");
        let submission = Submission::of::<::raft::Raft>();
        let config = RunConfig::virtual_time(7);
        let (run, picture) = control(test, submission, &config).run_with_picture();
        let lines = &run.failure().expect("a control fails").servers;
        assert_eq!(lines.len(), picture.servers, "{}", run.text());
        for (line, (term, end)) in lines.iter().zip(servers(&picture)) {
            let is_same = line.contains(&format!(" term {term},")) && line.ends_with(&end);
            assert!(is_same, "the picture shows term {term}{end}:\n{}", run.text());
        }
    }
}
