//! The shortest grading command protects the instructor's machine and the students' data.

use crate::canvas_class::{Class, FLAGS, assert_says, points};
use crate::common::{GraderOutput, run};

fn without_landlock(mut command: std::process::Command) -> GraderOutput {
    command.env("LAB_LANDLOCK_VERSION", "0");
    run(command)
}

#[test]
fn a_submission_runs_without_a_sandbox_only_on_request() {
    let class = Class::new();
    let output = without_landlock(class.grading(&format!("download {FLAGS}")));
    assert_says(&output, &["--sandbox only-watched"]);
    assert!(output.code == 122 && !class.path("results").exists(), "{}", output.err);

    without_landlock(class.grading(&format!("download {FLAGS} --sandbox only-watched")));
    let column = class.lab.columns("results/scores.csv", &["grader_sandbox"]);
    assert_eq!(column, ["only watched", "only watched", "only watched", ""]);

    let replay = "replay results/ada_4101 2A::passes --seed 1";
    let output = without_landlock(class.command(replay));
    assert_eq!(output.code, 122, "the folder cannot allow it\n{}", output.err);
    let output = without_landlock(class.command(&format!("{replay} --sandbox only-watched")));
    assert_eq!(output.code, 0, "{}", output.err);

    class.grade("download --sandbox contained");
    assert!(!class.lab.read("scores.csv").contains("grader_sandbox"));
}

#[test]
fn a_folder_keeps_its_points_until_a_flag_names_others() {
    let class = Class::new();
    class.grade("download 2A");
    class.lab.write("lab/tests/grading.toml", points(20));
    assert_says(&class.grade("download"), &["add --grading", "saved   nothing"]);
    assert_eq!(class.finals("results"), ["10", "0", "10"]);
    class.grade("download --grading lab/tests/grading.toml");
    assert_eq!(class.finals("results"), ["20", "0", "20"]);
}

#[test]
fn reports_name_the_course_and_the_parts() {
    let class = Class::new();
    class.lab.write("own.toml", format!("course = \"<DS> 2027\"\n{}", points(10)));
    class.grade("download 2A --grading own.toml");
    assert!(class.lab.read("ada_4101/report.html").contains("&lt;DS&gt; 2027: 2A"));
    assert!(class.lab.read("class.html").contains("2027: 2A"));
}
