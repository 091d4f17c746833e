//! An *act* is one test of the manual. It records the commands and samples that it has tested.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::fs;
use std::ops::Deref;
use std::path::{Path, PathBuf};

use crate::pages::{Block, blocks};
use crate::shell::Output;

/// A line of a sample that stands for any number of lines.
const GAP: &str = "...";

pub(crate) struct Act {
    name: &'static str,
    /// The act's working folder, which is empty at first.
    pub(crate) folder: PathBuf,
    blocks: Vec<Block>,
    /// The items that the act has tested, each with the place of its block.
    tested: RefCell<BTreeSet<(String, String)>>,
}

/// Text from a page.
#[derive(Clone)]
pub(crate) struct Quote(String);

impl Deref for Quote {
    type Target = str;

    fn deref(&self) -> &str {
        &self.0
    }
}

impl Quote {
    /// This quote with `new` in place of `old`, for example to run another part, or fewer runs.
    #[track_caller]
    pub(crate) fn with(&self, old: &str, new: &str) -> Self {
        assert!(self.contains(old), "the page no longer has `{old}` in `{}`", self.0);
        Quote(self.replace(old, new))
    }

    /// The same command with further arguments.
    pub(crate) fn and(&self, more: &str) -> Self {
        Quote(format!("{} {more}", self.0))
    }
}

impl Act {
    pub(crate) fn begin(name: &'static str) -> Self {
        let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("manual").join(name);
        let _ = fs::remove_dir_all(&folder); // it may not exist
        fs::create_dir_all(&folder).expect("a folder");
        Act { name, folder, blocks: blocks(), tested: RefCell::default() }
    }

    /// Finds the item of `page` that equals `beginning`, or else starts with it, and records it as
    /// tested. An item is a shell command, or the whole text of any other code block.
    #[track_caller]
    pub(crate) fn quote(&self, page: &str, beginning: &str) -> Quote {
        let mut found = self.items(page, beginning);
        if found.iter().any(|(_, item)| item == beginning) {
            found.retain(|(_, item)| item == beginning);
        }
        let different: BTreeSet<_> = found.iter().map(|(_, item)| item).collect();
        assert_eq!(different.len(), 1, "{page} must have one `{beginning}`: {different:?}");
        let quote = Quote(found[0].1.clone());
        self.tested
            .borrow_mut()
            .extend(found.into_iter().map(|(block, item)| (block.place(), item)));
        quote
    }

    /// The whole block of `page` that has a command with this `beginning`.
    #[track_caller]
    pub(crate) fn script(&self, page: &str, beginning: &str) -> Quote {
        let found = self.items(page, beginning);
        assert_eq!(found.len(), 1, "{page} must have one `{beginning}`");
        let block = found[0].0;
        let commands = found[0].0.items();
        self.tested.borrow_mut().extend(commands.iter().map(|it| (block.place(), it.clone())));
        Quote(commands.join("\n"))
    }

    fn items(&self, page: &str, beginning: &str) -> Vec<(&Block, String)> {
        let blocks = self.blocks.iter().filter(|block| block.page == page);
        let items = blocks.flat_map(|block| block.items().into_iter().map(move |it| (block, it)));
        items.filter(|(_, item)| item.trim_start().starts_with(beginning)).collect()
    }

    /// The sample of `page` with this `beginning` must be a part of the real output.
    #[track_caller]
    pub(crate) fn compare(&self, page: &str, beginning: &str, output: &Output) {
        let sample = self.quote(page, beginning);
        assert!(shows(&sample, &output.text), "the sample of {page} is not in\n{output}");
    }

    /// Like `compare`, for output whose numbers differ each time.
    #[track_caller]
    pub(crate) fn compare_without_digits(&self, page: &str, beginning: &str, output: &Output) {
        let describe = |text: &str| text.replace(|it: char| it.is_ascii_digit(), "");
        let sample = self.quote(page, beginning);
        assert!(
            shows(&describe(&sample), &describe(&output.text)),
            "the sample of {page} is not in\n{output}"
        );
    }

    /// Checks that the act has tested every code block that is marked with its name.
    pub(crate) fn end(self) {
        let mut missed = String::new();
        for block in self.blocks.iter().filter(|block| block.act() == Some(self.name)) {
            for item in block.items() {
                if !self.tested.borrow().contains(&(block.place(), item.clone())) {
                    missed.push_str(&format!("{}: {item}\n", block.place()));
                }
            }
        }
        assert!(missed.is_empty(), "the act `{}` has not run\n{missed}", self.name);
    }
}

/// Whether `output` has the lines of `sample` in their order, with others only at a [`GAP`].
fn shows(sample: &str, output: &str) -> bool {
    let [sample, output] =
        [sample, output].map(|it| it.lines().map(str::trim_end).collect::<Vec<_>>());
    let mut rest = output.as_slice();
    for piece in sample.split(|line| line.trim() == GAP).filter(|piece| !piece.is_empty()) {
        let Some(at) = rest.windows(piece.len()).position(|lines| lines == piece) else {
            return false;
        };
        rest = &rest[at + piece.len()..];
    }
    true
}

#[test]
fn a_sample_may_leave_out_lines_only_where_it_says_so() {
    let output = "build\nFAIL\ntrail\nreplay\nhint\n";
    assert!(shows("FAIL\ntrail\n", output));
    assert!(shows("FAIL\n  ...\nreplay\nhint\n", output));
    assert!(!shows("FAIL\nreplay\n", output), "it hides the trail");
    assert!(!shows("replay\n...\nFAIL\n", output), "it has another order");
    assert!(!shows("FAI\n", output), "it has a part of a line");
}
