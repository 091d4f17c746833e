//! Tests one server alone, against scripted peers.
//!
//! The cluster first elects a leader and agrees on a command. Then one server, the *subject*, is
//! cut off, and the scenario sends it requests in the names of the others. These are recorded
//! requests of the submission with changed fields of Figure 2 and Figure 13, so additional fields
//! stay valid.
//!
//! The requests must be a possible history: a majority could have elected the leaders, and their
//! logs have all committed entries.

use std::collections::BTreeMap;
use std::ops::Deref;

use lab_messages::{EntryId, Kind, sample_entry};
use lab_rules::{Act, Breach, Violation, servers};
use labrpc_host::Delay;
use labrt::thread;
use labrt::time::Duration;
use parking_lot::Mutex;

use super::reelection::Reelection;
use super::samples::{PlayedEntry, Samples};
use crate::raft::calls::command;
use crate::raft::cluster::Cluster;
use crate::raft::targeting::drop_all;
use crate::raft::wiretap::{RecordedMessage, Wiretap};

pub(super) const END: &str = "scripted peers";
/// Each new script begins in a much higher term, so elections of the subject cannot reach it.
const TERM_STEP: u64 = 1000;
/// How often a script is repeated if the subject started an election meanwhile. Under the virtual
/// clock, a script is shorter than an election timeout.
const TRIES: u64 = 8;

/// The error that interrupts a script: the subject is in a later term than the scripted leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Overtaken;

/// The result of a part of the script.
pub type PlayResult = Result<(), Overtaken>;

/// The entries that the subject has committed. Later leaders must have them too.
pub(super) struct History {
    pub(super) terms: BTreeMap<u64, u64>,
    pub(super) committed: u64,
}

/// A heartbeat that only repeats what the subject has already accepted.
#[derive(Clone, Copy, Default)]
pub(crate) struct Reminder {
    pub(crate) term: u64,
    pub(crate) leader: usize,
    pub(crate) prev: EntryId,
    pub(crate) commit: u64,
}

/// A cluster in which all servers but one are scripted peers.
pub struct ScriptedPeers {
    cluster: Cluster,
    /// The server under test.
    pub subject: usize,
    /// All messages since the cluster started.
    pub wiretap: Wiretap,
    pub(super) history: Mutex<History>,
    pub(crate) reminder: Mutex<Reminder>,
    pub(super) reelection: Mutex<Reelection>,
    pub(crate) samples: Samples,
    /// The number of no-op entries that the subject does not apply.
    pub(super) hidden_count: u64,
}

impl Deref for ScriptedPeers {
    type Target = Cluster;

    fn deref(&self) -> &Cluster {
        &self.cluster
    }
}

impl ScriptedPeers {
    /// Lets the cluster elect a leader and agree on a command, and then cuts off a follower.
    pub fn take_over(cluster: Cluster) -> Self {
        let wiretap = Wiretap::on(&cluster);
        let index = cluster.one(&cluster.random_command(), cluster.len());
        // The subject must be a follower: a leader would keep leading when it is cut off, and never
        // start an election.
        let steps = cluster.random(1..cluster.len());
        let subject = cluster.after(cluster.check_one_leader(), steps);
        Self::of(cluster, wiretap, subject, index)
    }

    /// Cuts off `subject`. All servers have applied `index`, and `wiretap` has recorded all messages.
    pub fn of(cluster: Cluster, wiretap: Wiretap, subject: usize, mut index: u64) -> Self {
        // The samples need an AppendEntries with an entry for the subject, because an additional
        // field may name the receiver. So far the subject may have received only snapshots.
        let brings_entry =
            |it: &RecordedMessage| it.to == subject && sample_entry(&it.bytes).is_some();
        if wiretap.requests(brings_entry).is_empty() {
            index = cluster.agree(cluster.len());
        }
        let mut samples = Samples::collect(&cluster, &wiretap, subject);
        if samples.is_none() {
            // A request about an empty log may lack some fields, so the cluster elects again.
            cluster.make_leader(cluster.after(subject, 1));
            cluster.restart(cluster.after(subject, 1));
            cluster.make_leader(cluster.after(subject, 1));
            index = cluster.agree(cluster.len());
            samples = Samples::collect(&cluster, &wiretap, subject);
        }
        if samples.as_ref().is_some_and(|samples| !samples.entry_extras().is_empty()) {
            // Two commands in a row show which additional fields of an entry are counters.
            index = cluster.agree_times(2, cluster.len());
            samples = Samples::collect(&cluster, &wiretap, subject);
        }
        let Some(samples) = samples else {
            cluster.fail(
                Breach::UNREADABLE_MESSAGE,
                "RequestVote and AppendEntries with the field names of Figure 2, in snake case",
                "a leader was elected and replicated without them",
            )
        };
        if samples.has_extras_in(Kind::AppendEntries) {
            // An additional field may be a timestamp, so let newer requests follow the sample.
            // Otherwise a server could accept all copies of the sample, and then be blamed for
            // their order.
            cluster.sleep_ms(500);
        }
        let base = cluster.settle_after(index, &wiretap);
        let hidden_count = base.index.saturating_sub(cluster.applied().max_index());
        cluster.connect_only(&[]);
        // The checkers would mistake the scripted peers for real servers, so the scenario does its
        // own checks.
        cluster.checkers().close();

        cluster.referee().with_findings(|findings| {
            findings.setup.is_scripted = true;
            let numbering = if hidden_count == 0 { "" } else { "; its log also counts no-op entries, which its apply channel does not" };
            findings.setup.description = Some(format!(
                "the test scripts {}: it sends requests in their names to server {subject}, which is \
                 cut off from them{numbering}",
                servers(&cluster.all_but(subject))
            ));
        });
        if cluster.uses_pre_votes() {
            cluster.answer_pre_votes_of(subject);
        }
        cluster.make_extra_end(END, subject);
        cluster.set_latency(END, cluster.name(subject), Delay::NONE);
        let terms = BTreeMap::from([(base.index, base.term)]);
        let history = Mutex::new(History { terms, committed: base.index });
        Self {
            cluster,
            subject,
            wiretap,
            history,
            reminder: Mutex::default(),
            reelection: Mutex::default(),
            samples,
            hidden_count,
        }
    }

    /// Starts the subject again with its saved state. If it still runs, it crashes first.
    pub fn restart_subject(&self) {
        self.start_server(self.subject);
        if self.uses_pre_votes() {
            self.link(&[self.subject], &self.all_but(self.subject), true);
        }
    }

    /// The last index of its log that the subject has applied in this incarnation.
    pub fn last_applied(&self) -> u64 {
        self.applied().last_applied(self.subject) + self.hidden_count
    }

    /// Ends the test, because the subject broke a rule with its last answer, or because it did not
    /// do something in time.
    pub fn fail(&self, breach: Breach, expected: impl Into<String>, seen: impl Into<String>) -> ! {
        let is_act = breach.is_safety();
        let act = if is_act { Act::Now(self.subject) } else { Act::Nothing(self.subject) };
        // After a restart, a wrong answer about the log may come from the saved state.
        let is_about_log = breach.rules.first().is_some_and(|rule| rule.starts_with('A'));
        let is_doubtful = is_about_log && self.has_restarted(self.subject);
        self.fail_with(Violation::new(breach, expected, seen).by(act).unproven_if(is_doubtful))
    }

    /// The scripted peer that comes `steps` after the subject.
    pub fn peer(&self, steps: usize) -> usize {
        self.after(self.subject, steps)
    }

    /// The next `COUNT` scripted peers after the subject.
    pub fn peers<const COUNT: usize>(&self) -> [usize; COUNT] {
        self.next_servers(self.subject)
    }

    /// The last entry that the subject knows to be committed.
    pub fn base(&self) -> EntryId {
        let history = self.history.lock();
        let term = history.terms.get(&history.committed).copied().unwrap_or_default();
        EntryId { index: history.committed, term }
    }

    /// The entries that the real cluster has committed, from index 1. Call this before any request.
    #[doc(hidden)]
    pub fn base_entries(&self) -> Vec<PlayedEntry> {
        let sent = self.wiretap.requests(|request| request.kind == Kind::AppendEntries);
        let mut log: Vec<PlayedEntry> = vec![(0, command("")); self.base().index as usize];
        for (id, bytes) in sent.iter().flat_map(RecordedMessage::entries) {
            // If an entry was replaced, the later term has won.
            if let Some(entry) =
                log.get_mut(id.index as usize - 1).filter(|(term, _)| *term < id.term)
            {
                *entry = (id.term, bytes.into());
            }
        }
        log
    }

    /// Runs `script` in a much higher term. Repeats it if the subject started an election
    /// meanwhile.
    pub fn play(&self, script: impl Fn(u64) -> PlayResult) {
        let over = (1..=TRIES).any(|attempt| {
            let term = self.term_above_subject(attempt);
            self.reelection.lock().is_needed = attempt > 1;
            let result = script(term);
            *self.reelection.lock() = Reelection::default();
            result.is_ok()
        });
        if !over {
            self.fail(
                Breach::TERM_CHANGES_TOO_OFTEN,
                "a server that follows while it hears from its leader",
                "in each of several tries, it went to a later term or did not take a request",
            );
        }
    }

    /// The multiple of `TERM_STEP` that is `steps` steps above the subject's term, out of reach of
    /// the subject's own elections.
    pub(super) fn term_above_subject(&self, steps: u64) -> u64 {
        let own = self.state(self.subject).map_or(0, |state| state.term);
        (own / TERM_STEP + steps) * TERM_STEP
    }

    /// Commits all entries up to `id` in the name of the scripted leader, and returns the last one.
    /// A command depends only on its index, so a script can be repeated.
    pub fn committed_entry(&self, id: EntryId) -> PlayedEntry {
        let at = |index| command(format!("entry {index}"));
        for index in self.applied().max_index() + self.hidden_count + 1..=id.index {
            self.applied().commit_scripted(self.peer(1), at(index));
        }
        (id.term, at(id.index))
    }

    /// A random command that no client has submitted.
    pub fn entry(&self, term: u64) -> PlayedEntry {
        (term, command(format!("{term}-{}", self.random(0..1_u64 << 32))))
    }
}

impl Cluster {
    /// Waits until all servers have applied the last entry of the log, and returns that entry. The
    /// last command is at `index`; only no-op entries of new leaders can follow it.
    fn settle_after(&self, index: u64, wiretap: &Wiretap) -> EntryId {
        let last_sent = || {
            let sent = wiretap.requests(|request| request.kind == Kind::AppendEntries);
            let last = |request: &RecordedMessage| Some(request.entries().last()?.0);
            sent.iter()
                .filter_map(last)
                .max_by_key(|entry| (entry.term, entry.index))
                .unwrap_or_default()
        };
        let delivers_blanks =
            self.checkers().look_up(|known| known.coverage.delivers_blank_entries);
        if index < last_sent().index && delivers_blanks {
            self.wait(last_sent().index, self.len(), None);
        }
        last_sent()
    }

    /// Lets only the pre-votes of `subject` reach its real peers, so that it can start an election.
    /// They restart first, because a server that follows a leader refuses pre-votes.
    fn answer_pre_votes_of(&self, subject: usize) {
        let peers = self.all_but(subject);
        if self.allows_restarts() {
            peers.iter().for_each(|peer| self.start_server(*peer));
        }
        let others = self.hold(move |message| {
            let is_own_pre_vote =
                message.caller() == Some(subject) && message.kind() == Some(Kind::PreVote);
            message.is_request() && message.caller().is_some() && !is_own_pre_vote
        });
        self.link(&[subject], &peers, true);
        thread::spawn(move || {
            loop {
                thread::sleep(Duration::from_millis(50));
                drop_all(&others);
            }
        });
    }
}
