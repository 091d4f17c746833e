//! Tests that the grader accepts the commands in the manual.

use clap::CommandFactory;

use super::*;

/// Pages with commands that people copy.
const PAGES: [&str; 9] = [
    "README.md",
    "docs/student-guide.md",
    "docs/stress.md",
    "docs/failures.md",
    "docs/handing-in.md",
    "docs/instructor-guide.md",
    "docs/autograders.md",
    "docs/mutants.md",
    "handout/README.md",
];

/// The commands in a page's code blocks. A command ends at two blanks, `#` or `:::`.
fn commands(page: &str) -> Vec<Vec<String>> {
    let blocks = page.split("```").skip(1).step_by(2);
    let text: Vec<&str> =
        blocks.flat_map(|block| block.split("\\\n")).map(str::trim_start).collect();
    let text = text.join(" ");
    let grader = text.lines().filter_map(|line| Some(line.split_once("./grade.sh ")?.1));
    let grader = grader.map(|rest| {
        let end = ["  ", "#", ":::"].iter().filter_map(|mark| rest.find(mark)).min();
        rest[..end.unwrap_or(rest.len())].replace("{}", "1")
    });
    grader.map(|line| line.split_whitespace().map(str::to_owned).collect()).collect()
}

#[test]
fn the_flags_do_not_contradict_each_other() {
    Cli::command().debug_assert();
}

#[test]
fn every_command_in_the_pages_is_one() {
    let project = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    for name in PAGES {
        let page = std::fs::read_to_string(project.join(name)).expect("a page of the project");
        let commands = commands(&page);
        assert!(!commands.is_empty(), "{name} shows no command");
        for command in commands {
            let words = ["grade.sh".to_owned()].into_iter().chain(command.clone());
            if let Err(error) = Cli::try_parse_from(words)
                && error.use_stderr()
            {
                panic!("{name}: ./grade.sh {}\n{error}", command.join(" "));
            }
        }
    }
}
