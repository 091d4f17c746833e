//! The samples of output in the pages. Each is compared with the real output for a real bug.

use std::collections::BTreeMap;

use lab_mutants::{Catalogue, apply};

use crate::act::Act;
use crate::course;
use crate::pages::project;
use crate::shell::{Output, Shell};

pub(super) const NAME: &str = "samples";

#[test]
fn each_sample_is_real_output() {
    let act = Act::begin(NAME);
    let course = course::checkout(&act);
    // This hand-out has no Raft-based service, so a change of Raft recompiles less.
    course.run("./grade.sh handout ../lab 1A 2A 2B 2X").succeeds();
    course
        .run("for it in kvsrv raft; do rm -r ../lab/$it/src; cp -r $it/src ../lab/$it; done")
        .succeeds();
    let lab = Shell::at(act.folder.join("lab"));
    course::share_build(&lab);

    let figure8 = "2X::figure8_steps FAIL";
    // Disable an assertion of the reference, so that the battery's check fails first, as in the
    // README's picture.
    let assertion = ("assert!(self.commit_index < index,", "assert!(0 < index,");
    with_change(&lab, "raft/src/append_entries.rs", assertion, || {
        with_mutant(&lab, "C1a", || {
            act.compare(
                "README.md",
                figure8,
                &lab.run("./grade.sh 2X::figure8_steps").exits_with(1),
            );
            act.compare("docs/student-guide.md", figure8, &failure(&lab, "2X::figure8_steps"));
        });
    });
    with_mutant(&lab, "V5a", || {
        act.compare("docs/lab1.md", "1A::lost_messages FAIL", &failure(&lab, "1A::lost_messages"));
    });
    with_mutant(&course, "M7a", || {
        let output = failure(&course, "4X::retry_after_refusal");
        act.compare("docs/lab4.md", "4X::retry_after_refusal FAIL", &output);
    });
    with_mutant(&lab, "E10b", || {
        let output =
            lab.run("cargo test 2A").succeeds().says("\nlook at raft/src/append_entries.rs:");
        act.compare("docs/failures.md", "warning: ", &output);
        lab.run(output.after("\nreplay  ")).exits_with(101).says("(rule E10)").says("\ntrail ");
    });

    let nap = "fn _nap() { std::thread::sleep(Default::default()) }\nimpl ";
    with_change(&lab, "raft/src/election.rs", ("impl ", nap), || {
        let output = lab.run("./grade.sh 2A --clock virtual").succeeds();
        act.compare_without_digits("docs/platforms.md", "warning raft/src", &output);
    });
    with_mutant(&lab, "E4b", || {
        let output = lab.run("./grade.sh stress 2A --runs 100").exits_with(1);
        act.compare_without_digits("docs/stress.md", "test ", &output);
        output.says(" 18  18 % ").says(" 26  26 % ");
    });
    with_change(&lab, "raft/src/timing.rs", ("400..=800", "60000..=80000"), || {
        let output = lab.run("LAB_CLOCK=real cargo test 2A::initial_election").exits_with(101);
        act.compare_without_digits("docs/design/overload.md", "late ", &output);
    });
    act.end();
}

fn failure(lab: &Shell, test: &str) -> Output {
    lab.run(format!("cargo test --test battery {test}")).exits_with(101)
}

/// Calls `look` while the working tree has the bug of this mutant.
fn with_mutant(lab: &Shell, name: &str, look: impl FnOnce()) {
    let catalogue = Catalogue::read(project()).expect("the catalogue");
    let (_, mutant) = catalogue.mutants().find(|(_, mutant)| mutant.name == name).expect(name);
    with_files(lab, apply(&mutant.changes, project()).expect("changes that fit"), look);
}

fn with_change(lab: &Shell, file: &str, (old, new): (&str, &str), look: impl FnOnce()) {
    let text = lab.read(file);
    assert!(text.contains(old), "{file} no longer has `{old}`");
    with_files(lab, [(file.to_owned(), text.replacen(old, new, 1))].into(), look);
}

fn with_files(lab: &Shell, files: BTreeMap<String, String>, look: impl FnOnce()) {
    files.iter().for_each(|(file, text)| lab.write(file, text));
    look();
    files.keys().for_each(|file| lab.write(file, &Shell::at(project()).read(file)));
}
