//! The picture of a run and the text of its failure agree.

use lab_harness::{Battery, Submission, Test, run_with_picture};
use lab_picture::{Picture, Role, Standing};
use lab_tests::TESTS;
use labrt_host::RunConfig;

/// The lines about the servers in the text of a failure, from the events of its picture.
fn servers(picture: &Picture) -> Vec<String> {
    let state = |lane: usize| {
        let (mut role, mut standing, mut numbers) = ("follower", "", [0; 3]);
        for now in picture.events.iter().filter(|it| it.lane == lane).map(|it| &it.now) {
            role = match now.role {
                Some(Role::Follower) => "follower",
                Some(Role::Candidate) => "candidate",
                Some(Role::Leader) => "leader",
                None => role,
            };
            standing = match now.standing {
                Some(Standing::Connected) => "",
                Some(Standing::CutOff) => ", cut off",
                Some(Standing::Crashed) => ", crashed",
                None => standing,
            };
            for (number, now) in numbers.iter_mut().zip([now.term, now.commit, now.applied]) {
                *number = now.unwrap_or(*number);
            }
        }
        let [term, commit, applied] = numbers;
        let term = if term == 0 { "?".to_owned() } else { term.to_string() };
        format!("{lane} {role}, term {term}, commit {commit}, applied {applied}{standing}")
    };
    (0..picture.servers).map(state).collect()
}

#[test]
fn the_text_and_the_picture_show_the_same_servers() {
    for name in ["2X::one_vote", "2B::rejoin", "2C::persist2", "2D::snapshot_install"] {
        let test = TESTS.iter().find(|test| test.name == name).expect("a test of the table");
        let test = Test { is_control: true, ..*test };
        let submission = Submission::of::<::raft::Raft>();
        let config = RunConfig::virtual_time(7);
        let (run, picture) = run_with_picture(Battery::of(TESTS), &test, submission, &config);
        for server in servers(&picture) {
            assert!(run.text.contains(&server), "the picture shows {server}:\n{}", run.text);
        }
    }
}
