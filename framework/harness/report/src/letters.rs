//! The letters with which rule IDs begin. The battery, the grader and the pages all use this list.

/// The rules whose IDs begin with one letter.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Letter {
    /// The letter.
    pub initial: char,
    /// The number of the lab that introduces these rules.
    pub lab: u32,
    /// Their subject.
    pub title: &'static str,
}

/// All letters, in the order of the guide.
pub const LETTERS: &[Letter] = &[
    Letter { initial: 'V', lab: 1, title: "A single server and its clerk" },
    Letter { initial: 'D', lab: 1, title: "The distributed lock" },
    Letter { initial: 'L', lab: 2, title: "Locks" },
    Letter { initial: 'S', lab: 2, title: "Structure" },
    Letter { initial: 'E', lab: 2, title: "Elections" },
    Letter { initial: 'A', lab: 2, title: "AppendEntries at the follower" },
    Letter { initial: 'C', lab: 2, title: "Commit and apply" },
    Letter { initial: 'R', lab: 2, title: "Replies at the leader" },
    Letter { initial: 'P', lab: 2, title: "Persistence" },
    Letter { initial: 'B', lab: 2, title: "Fast backtracking" },
    Letter { initial: 'N', lab: 2, title: "Snapshots" },
    Letter { initial: 'K', lab: 3, title: "The key/value service" },
    Letter { initial: 'G', lab: 4, title: "The shard controller" },
    Letter { initial: 'M', lab: 4, title: "Moving shards" },
    Letter { initial: 'Q', lab: 5, title: "A stable leader" },
    Letter { initial: 'T', lab: 5, title: "Leadership transfer" },
    Letter { initial: 'F', lab: 5, title: "Reads without the log" },
    Letter { initial: 'J', lab: 5, title: "Membership changes" },
];

impl Letter {
    /// The letter of the rule or the mutant with this ID.
    pub fn of(id: &str) -> Option<Self> {
        LETTERS.iter().copied().find(|letter| id.starts_with(letter.initial))
    }
}

/// The page in `docs/` that explains the rule with this ID. `None` for the rules of part 2A, which are in
/// the student guide.
pub fn lab_page(id: &str) -> Option<String> {
    let is_of_2a = id.starts_with(['E', 'L', 'S']) && !["E6", "E12", "S2", "S4"].contains(&id);
    if is_of_2a {
        return None;
    }
    Letter::of(id).map(|letter| format!("lab{}.md", letter.lab))
}
