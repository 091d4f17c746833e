//! Rules J1, J2, J3, J4, J5, J6 and J7: membership changes, which change the set of voters.
//!
//! Messages do not show which voters a server counts. So these checks use only the answers of `voters_at`,
//! and the scenarios of part 5C probe the real quorums with partitions.

use std::collections::BTreeSet;
use std::time::Duration;

use labapi::extensions::Voters;

use crate::breach::{Rule, breaches, r};
use crate::voters::{ServerSet, disjoint_quorums, in_words, is_between};
use crate::{Breach, Check, Violation, seconds};

#[rustfmt::skip]
pub(crate) const RULES: &[Rule] = &[
    r("J1", "consecutive configurations have intersecting quorums, and move toward the target",
        "add or remove one server at a time, or use joint consensus; begin the next change when the \
         last one is committed, and drop the target configuration when you stop leading"),
    r("J2", "before a single-server change, a leader commits an entry of its term",
        "append no configuration change until your no-op entry is committed; before that, an earlier \
         leader with a different change can still be elected"),
    r("J3", "a server uses the latest configuration in its log, also after truncation, restarts and leader changes",
        "count only the voters of the latest configuration in your log; look it up again after each \
         append, truncation and restart"),
    r("J4", "a snapshot includes the configuration as of its last entry",
        "save and send the voters at the snapshot's last entry, not the latest or the initial configuration"),
    r("J5", "a new server catches up as a learner before it votes",
        "send the learner the log first, add it when it has acknowledged that, and count it only from then on"),
    r("J6", "a server answers requests, even if it or the sender is not in its configuration",
        "your log may lack the change that added you or the sender, so no handler looks at the voters"),
    r("J7", "a removed server never counts itself; it may lead and start elections until its removal is committed",
        "a removed server may have the only log that can win, so let it start elections without \
         counting its own vote; step down once the removal is committed"),
];

breaches! {
    VOTERS_UNKNOWN: Harm, suggests ["J3", "J4"], follows Voters,
        "a server names no possible voters for an entry that it applies",
        hint "return the latest configuration up to that index, or else that of your snapshot, or else \
              the initial configuration";
    VOTERS_DIFFER: Harm, fits ["J3", "J4", "J2", "J1"], follows Voters,
        "one index has two different sets of voters";
    STEP_WITH_COMMAND: Harm, suggests ["J3", "J4"], follows Voters,
        "the voters change at an entry that has a command",
        hint "apply a configuration change as an empty command, and let `voters_at` ignore the changes after its index";
    UNSAFE_STEP: Harm, suggests ["J1", "J3", "J4"], follows Voters,
        "the quorums before and after a configuration change do not intersect";
    STEP_WITHOUT_GOAL: Harm, suggests ["J1", "J3", "J4"], follows Voters,
        "the voters change in a way that no current target configuration asks for";
    NO_QUORUM_COMMITS: Harm, fits ["J1", "J3", "J5", "J7", "J4"], follows Voters,
        "servers without a quorum commit a command";
    NO_QUORUM_ELECTS: Harm, fits ["J3", "J7", "J4"], follows Voters,
        "servers without a quorum elect a leader";
    QUORUM_STUCK: Limit, fits ["J3", "J5", "J6", "J7", "J4"], follows Majority,
        "a connected quorum does not apply new commands";
    GOAL_NOT_SETTLED: Limit, fits ["J1", "J3", "J5", "J6", "J7", "J4"], follows Majority,
        "a membership change does not finish";
    REMOVED_LEADER_STAYS: Limit, suggests ["J7"], follows Nothing,
        "a leader does not step down after its removal",
        hint "become a follower when the change that removes you is committed";
}

/// A failure lists only this many of the last changes.
const LINES_MAX: usize = 8;

/// An answer of `voters_at`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct VotersAnswer {
    /// The server that gave it.
    pub server: usize,
    /// The index that this server had just applied.
    pub index: u64,
    /// The answer itself.
    pub voters: Voters,
    /// The time of the answer.
    pub at: Duration,
}

/// The voters at each applied index of one cluster.
#[derive(Clone, Debug)]
pub struct VoterHistory {
    server_count: usize,
    initial_voters: Voters,
    /// The first answer for each index at which the voters change.
    steps: Vec<VotersAnswer>,
    /// The server that answered first for each index, from 1.
    witnesses: Vec<usize>,
    /// The last target configuration that has settled, and all targets that servers have been given
    /// since.
    targets: BTreeSet<ServerSet>,
    /// The answer that has broken a rule.
    wrong_answer: Option<VotersAnswer>,
}

impl VoterHistory {
    /// The history of a cluster that has applied nothing yet.
    pub fn new(server_count: usize, initial_voters: ServerSet) -> Self {
        let (steps, witnesses, targets, wrong_answer) = Default::default();
        Self {
            server_count,
            initial_voters: initial_voters.into(),
            steps,
            witnesses,
            targets,
            wrong_answer,
        }
    }

    /// The voters after the entry at `index`, as far as the applied entries show them.
    pub fn at(&self, index: u64) -> &Voters {
        let step = self.steps.iter().rfind(|step| step.index <= index);
        step.map_or(&self.initial_voters, |step| &step.voters)
    }

    /// The voters after the last entry that any server has applied.
    pub fn latest(&self) -> &Voters {
        self.at(u64::MAX)
    }

    /// The first answer for each index at which the voters change.
    pub fn steps(&self) -> &[VotersAnswer] {
        &self.steps
    }

    /// The answer that has broken a rule.
    pub fn wrong_answer(&self) -> Option<&VotersAnswer> {
        self.wrong_answer.as_ref()
    }

    /// Whether any server has named voters.
    pub fn has_answers(&self) -> bool {
        !self.witnesses.is_empty()
    }

    /// Records that a server is about to get `target`.
    pub fn add_target(&mut self, target: &ServerSet) {
        self.targets.insert(target.clone());
    }

    /// Records that `target` has replaced all earlier targets for good.
    pub fn settle(&mut self, target: &ServerSet) {
        self.targets = BTreeSet::from([target.clone()]);
    }

    /// Checks J1, J3 and J4 with the answer for an entry that is applied in order.
    pub fn record(&mut self, answer: &VotersAnswer, has_command: bool) -> Check {
        let is_new = (self.witnesses.len() as u64) < answer.index;
        if answer.voters != *self.at(answer.index) {
            let check = self.check_form(answer).and_then(|()| {
                if is_new {
                    self.check_step(answer, has_command)
                } else {
                    Err(self.conflict(answer))
                }
            });
            if check.is_err() {
                self.wrong_answer.get_or_insert_with(|| answer.clone());
                return check;
            }
            self.steps.push(answer.clone());
        }
        if is_new {
            self.witnesses.resize(answer.index as usize, answer.server);
        }
        Ok(())
    }

    fn check_form(&self, answer: &VotersAnswer) -> Check {
        let is_possible = |set: &ServerSet| set.last().is_some_and(|it| *it < self.server_count);
        if !answer.voters.sets.is_empty() && answer.voters.sets.iter().all(is_possible) {
            return Ok(());
        }
        let expected = format!("sets of servers below {}, and no empty one", self.server_count);
        Err(Violation::new(Breach::VOTERS_UNKNOWN, expected, answer.describe()))
    }

    fn check_step(&self, answer: &VotersAnswer, has_command: bool) -> Check {
        let before = self.latest();
        let after = &answer.voters;
        let is_wanted = |new: &ServerSet| {
            before
                .sets
                .iter()
                .any(|old| self.targets.iter().any(|target| is_between(new, old, target)))
        };
        let old = in_words(before);
        let mut seen = answer.describe();
        let split = describe_split(before, after);
        let (breach, expected) = if has_command {
            let expected = format!("the voters to stay {old} at an entry with a command");
            (Breach::STEP_WITH_COMMAND, expected)
        } else if split.is_some() {
            (
                Breach::UNSAFE_STEP,
                format!("each quorum of the next voters to meet each quorum of {old}"),
            )
        } else if after.sets.difference(&before.sets).all(is_wanted) {
            return Ok(());
        } else if self.targets.iter().all(|target| Voters::from(target.clone()) == *before) {
            (
                Breach::STEP_WITHOUT_GOAL,
                format!("the voters to stay {old} until there is a new target configuration"),
            )
        } else {
            let targets: Vec<_> = self.targets.iter().map(|target| format!("{target:?}")).collect();
            (
                Breach::STEP_WITHOUT_GOAL,
                format!("a change from {old} toward {}", targets.join(" or ")),
            )
        };
        seen.extend(split.map(|text| format!("\n{text}")));
        Err(Violation::new(breach, expected, seen))
    }

    /// The violation when `answer` contradicts an earlier answer. If the logs have forked, the next
    /// change on the other branch may show how: its quorums do not intersect those of `answer`.
    fn conflict(&self, answer: &VotersAnswer) -> Violation {
        let index = answer.index;
        let known = self.at(answer.index);
        let witness = index.checked_sub(1).map(|place| self.witnesses[place as usize]);
        let source = witness.map_or("the test".to_owned(), |server| format!("server {server}"));
        let expected =
            format!("the voters {} at index {index}, as {source} named them", in_words(known));
        let next = self.steps.iter().find(|step| index < step.index).map(|step| &step.voters);
        let split =
            [known].into_iter().chain(next).find_map(|it| describe_split(it, &answer.voters));
        let mut seen = answer.describe();
        seen.extend(split.map(|text| format!("\n{text}")));
        Violation::new(Breach::VOTERS_DIFFER, expected, seen)
    }

    /// One line for the initial configuration, and one for each recent change.
    pub fn lines(&self) -> Vec<String> {
        let mut lines = vec![format!("{} at the start", in_words(&self.initial_voters))];
        let left_out = self.steps.len().saturating_sub(LINES_MAX);
        if left_out > 0 {
            lines.push(format!("({left_out} more)"));
        }
        lines.extend(self.steps[left_out..].iter().map(
            |VotersAnswer { server, index, voters, at }| {
                let voters = in_words(voters);
                let at = seconds(*at);
                format!("{voters} from index {index}, as server {server} said at {at}")
            },
        ));
        lines
    }
}

impl VotersAnswer {
    /// The answer as a sentence.
    pub fn describe(&self) -> String {
        let Self { server, index, voters, .. } = self;
        format!("server {server} named the voters {} for index {index}", in_words(voters))
    }
}

fn describe_split(one: &Voters, other: &Voters) -> Option<String> {
    let [first, second] = disjoint_quorums(one, other)?;
    let [one, other] = [one, other].map(in_words);
    Some(format!(
        "the quorum {first:?} of {one} and the quorum {second:?} of {other} share no server"
    ))
}
