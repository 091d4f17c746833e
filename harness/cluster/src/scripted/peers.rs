//! Tests one server alone: the scenario plays its peers.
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

use lab_messages::{EntryId, Field, Kind, Reply, sample_entry, unreadable_value};
use lab_rules::{Act, Breach, Violation, servers};
use labrpc::MethodName;
use labrpc_host::Delay;
use labrt::thread;
use labrt::time::Duration;
use parking_lot::Mutex;

use super::reelection::Reelection;
use super::samples::{PlayedEntry, Samples};
use crate::raft::aim::drop_all;
use crate::raft::calls::command;
use crate::raft::cluster::Cluster;
use crate::raft::wiretap::{RecordedMessage, Wiretap};

const END: &str = "scripted peers";
/// Each new play begins in a much higher term, so elections of the subject cannot reach it.
const TERM_STEP: u64 = 1000;
/// How often a play is repeated if the subject stood for election meanwhile. Under the virtual
/// clock, a play is shorter than an election timeout.
const TRIES: u64 = 8;
/// The time for a snapshot to reach the service. It is shorter than an election timeout.
pub(crate) const INSTALL_PATIENCE: Duration = Duration::from_millis(100);

/// The reply of the subject to a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Answer {
    /// The term of the subject.
    pub term: u64,
    /// The term in the reply. It differs from `term` only if it is 0.
    pub told_term: u64,
    /// Whether the subject granted its vote or accepted the entries.
    pub yes: bool,
}

/// The subject is in a later term than the scripted leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Overtaken;

/// The result of a part of the play.
pub type PlayResult = Result<(), Overtaken>;

/// The entries that the subject has committed. Later leaders must have them too.
struct History {
    terms: BTreeMap<u64, u64>,
    committed: u64,
}

/// A heartbeat that tells the subject only what it has accepted already.
#[derive(Clone, Copy, Default)]
pub(crate) struct Reminder {
    pub(crate) term: u64,
    pub(crate) leader: usize,
    pub(crate) prev: EntryId,
    pub(crate) commit: u64,
}

/// A cluster in which the scenario plays all servers but one.
pub struct ScriptedPeers {
    cluster: Cluster,
    /// The server under test.
    pub subject: usize,
    /// All messages since the cluster started.
    pub wiretap: Wiretap,
    history: Mutex<History>,
    pub(crate) reminder: Mutex<Reminder>,
    pub(super) reelection: Mutex<Reelection>,
    pub(crate) samples: Samples,
    /// The number of blank entries that the subject's deliveries leave out.
    hidden_count: u64,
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
        // A leader would continue to lead when it is cut off, and never stand for election.
        let steps = cluster.random(1..cluster.len());
        let subject = cluster.after(cluster.check_one_leader(), steps);
        Self::of(cluster, wiretap, subject, index)
    }

    /// Cuts off `subject`. All servers have applied `index`, and `wiretap` has recorded all messages.
    pub fn of(cluster: Cluster, wiretap: Wiretap, subject: usize, mut index: u64) -> Self {
        // An additional field may name the receiver, and so far the subject may have only snapshots.
        let brings_entry =
            |it: &RecordedMessage| it.to == subject && sample_entry(&it.bytes).is_some();
        if wiretap.requests(brings_entry).is_empty() {
            index = cluster.agree(cluster.len());
        }
        let mut samples = Samples::of(&cluster, &wiretap, subject);
        if samples.is_none() {
            // A request about an empty log may lack some fields, so the cluster elects again.
            cluster.make_leader(cluster.after(subject, 1));
            cluster.restart(cluster.after(subject, 1));
            cluster.make_leader(cluster.after(subject, 1));
            index = cluster.agree(cluster.len());
            samples = Samples::of(&cluster, &wiretap, subject);
        }
        if samples.as_ref().is_some_and(|samples| !samples.entry_extras().is_empty()) {
            // Two commands in a row show which of these fields count the entries.
            index = cluster.agree_times(2, cluster.len());
            samples = Samples::of(&cluster, &wiretap, subject);
        }
        let Some(samples) = samples else {
            cluster.fail(
                Breach::UNREADABLE_MESSAGE,
                "RequestVote and AppendEntries with the field names of Figure 2, in snake case",
                "a leader was elected and replicated without them",
            )
        };
        if samples.has_extras_in(Kind::AppendEntries) {
            // If such a field is a timestamp, the sample must not have the newest. A server could take
            // all its copies, and then be blamed for their order.
            cluster.sleep_ms(500);
        }
        let base = cluster.settle_after(index, &wiretap);
        let hidden_count = base.index.saturating_sub(cluster.applied().max_index());
        cluster.connect_only(&[]);
        // The checkers would take the scripted peers for servers. So the scenario checks by itself.
        cluster.checkers().close();

        cluster.referee().note(|notes| {
            notes.is_scripted = true;
            notes.stage = Some(format!(
                "the test plays {}: it sends requests in their names to server {subject}, which is \
                 cut off from them",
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

    /// The scripted peers that follow the subject.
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

    /// Plays `play` in a much higher term. Repeats it if the subject stood for election meanwhile.
    pub fn play(&self, play: impl Fn(u64) -> PlayResult) {
        let over = (1..=TRIES).any(|attempt| {
            let above = self.state(self.subject).map_or(0, |state| state.term);
            self.reelection.lock().is_needed = 1 < attempt;
            let result = play((above / TERM_STEP + attempt) * TERM_STEP);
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

    /// Asks the subject for its vote. `None` if there is no answer.
    pub fn ask_vote(&self, term: u64, candidate: usize, last: EntryId) -> Option<Answer> {
        let reply =
            self.send(self.samples.vote(self.reelection().term_in_message(term), candidate, last))?;
        Some(self.read(&reply, Field::VoteGranted))
    }

    /// Sends entries with these terms, as the `leader` of `term`. `None` if there is no answer.
    pub fn ask_append(
        &self,
        term: u64,
        leader: usize,
        prev: EntryId,
        entries: &[PlayedEntry],
        commit: u64,
    ) -> Option<Answer> {
        let request = self.samples.append(
            self.reelection().term_in_message(term),
            leader,
            prev,
            entries,
            commit,
        );
        let reply = self.send(request?)?;
        let answer = self.read(&reply, Field::Success);
        if answer.yes {
            let index = prev.index + entries.len() as u64;
            let last = entries.last().map_or(prev, |(term, _)| EntryId { index, term: *term });
            self.keep_reminder(Reminder { term, leader, prev: last, commit: commit.min(index) });
        }
        Some(answer)
    }

    /// Like [`ScriptedPeers::ask_append`], but a leader that is refused and not deposed tries again. A
    /// server may use the first request only to adopt the term, or to cut its log.
    pub fn replicate(
        &self,
        term: u64,
        leader: usize,
        prev: EntryId,
        entries: &[PlayedEntry],
        commit: u64,
    ) -> Option<Answer> {
        const RETRIES: usize = 2;
        let mut answer = self.ask_append(term, leader, prev, entries, commit)?;
        for _ in 0..RETRIES {
            if answer.yes || term < answer.term {
                break;
            }
            answer = self.ask_append(term, leader, prev, entries, commit)?;
        }
        Some(answer)
    }

    /// A copy, so that no lock is held while a request waits.
    fn reelection(&self) -> Reelection {
        *self.reelection.lock()
    }

    fn keep_reminder(&self, new: Reminder) {
        let mut kept = self.reminder.lock();
        if (kept.term, kept.commit) < (new.term, new.commit) {
            *kept = new;
        }
    }

    /// Like [`ScriptedPeers::replicate`], but the subject must not refuse the term. Returns whether it
    /// accepts.
    pub fn append(
        &self,
        term: u64,
        prev: EntryId,
        entries: &[PlayedEntry],
        commit: u64,
    ) -> Result<bool, Overtaken> {
        let leader = self.peer(1);
        let answer = self.replicate(term, leader, prev, entries, commit).ok_or(Overtaken)?;
        if term < answer.term {
            return Err(Overtaken);
        }
        if answer.yes {
            let history = &mut *self.history.lock();
            for (index, (term, _)) in (prev.index + 1..).zip(entries) {
                history.terms.insert(index, *term);
            }
            let vouched = prev.index + entries.len() as u64;
            history.committed = history.committed.max(commit.min(vouched));
        }
        Ok(answer.yes)
    }

    /// Sends a snapshot as the `leader` of `term`. `None` if there is no answer. The subject accepts
    /// unless its term is later, or its reply says otherwise.
    pub fn ask_install(
        &self,
        term: u64,
        leader: usize,
        last: EntryId,
        data: &[u8],
    ) -> Option<Answer> {
        let is_new = self.last_applied() < last.index;
        let request =
            self.samples.snapshot(self.reelection().term_in_message(term), leader, last, data)?;
        let mut reply = Reply::read(&self.send(request.clone())?);
        // A reply of an older term acknowledges nothing: the server may only have adopted the new one.
        if reply.term.is_some_and(|told| 0 < told && told < self.reelection().term_in_message(term))
        {
            reply = Reply::read(&self.send(request)?);
        }
        let told_term = self.reelection().term_in_script(reply.term.unwrap_or_default());
        let own = self.true_term(told_term);
        let yes = own <= term && reply.success != Some(false);
        if yes && is_new {
            self.let_install(data)?;
            self.keep_reminder(Reminder { term, leader, prev: last, commit: last.index });
        }
        Some(Answer { term: own, told_term, yes })
    }

    /// Gives the subject time to save a snapshot that it has acknowledged: it may wait until its service
    /// has taken it. `None` if the subject crashes first.
    fn let_install(&self, data: &[u8]) -> Option<()> {
        let persister = self.incarnation(self.subject)?.persister.clone();
        // The snapshots of the battery's service grow with their index.
        let is_saved = || data.len() <= persister.snapshot_bytes();
        self.wait_until(INSTALL_PATIENCE, 2, || is_saved() || !self.is_running(self.subject));
        (is_saved() || self.is_running(self.subject)).then_some(())
    }

    /// Sends the service's snapshot of `last` as the leader of `term`, which is not to be refused.
    pub fn install(&self, term: u64, last: EntryId, data: &[u8]) -> PlayResult {
        let is_installed = || {
            let Some(answer) = self.ask_install(term, self.peer(1), last, data) else {
                return Some(false);
            };
            let is_in_term = answer.term <= term;
            // A server may refuse an old snapshot, and a new one while it is busy with another.
            let is_new = is_in_term && self.base().index < last.index;
            let is_busy = is_new && !answer.yes;
            (!is_busy).then_some(is_in_term)
        };
        if self.wait_for(Duration::from_secs(1), 20, is_installed) != Some(true) {
            return Err(Overtaken);
        }
        let history = &mut *self.history.lock();
        if history.committed < last.index {
            history.terms.insert(last.index, last.term);
            history.committed = last.index;
        }
        Ok(())
    }

    /// The scripted leader of `term` applies all entries up to `last`, and sends its snapshot.
    pub fn install_up_to(&self, term: u64, last: EntryId) -> PlayResult {
        self.committed_entry(last);
        self.install(term, last, &self.applied().snapshot(last.index))
    }

    /// The scripted leader applies all entries up to `id`. Returns the last one. Its command depends
    /// only on the index, so a play can be repeated.
    pub fn committed_entry(&self, id: EntryId) -> PlayedEntry {
        let at = |index| command(format!("entry {index}"));
        for index in self.applied().max_index() + self.hidden_count + 1..=id.index {
            self.applied().commit_scripted(self.peer(1), at(index));
        }
        (id.term, at(id.index))
    }

    fn send(&self, (method, bytes): (MethodName, Vec<u8>)) -> Option<Vec<u8>> {
        self.is_running(self.subject).then(|| self.network().call(END, method, bytes))?
    }

    fn read(&self, bytes: &[u8], yes: Field) -> Answer {
        let reply = Reply::read(bytes);
        let (name, yes) = match yes {
            Field::VoteGranted => ("vote_granted", reply.vote_granted),
            _ => ("success", reply.success),
        };
        let (Some(told_term), Some(yes)) = (reply.term, yes) else {
            if let Some(words) = unreadable_value(bytes) {
                self.fail_with(Violation::of_unreadable_value(&words));
            }
            self.fail(
                Breach::UNREADABLE_MESSAGE,
                format!("a reply with the fields `term` and `{name}` of Figure 2"),
                format!("server {} replied without them", self.subject),
            )
        };
        let told_term = self.reelection().term_in_script(told_term);
        Answer { term: self.true_term(told_term), told_term, yes }
    }

    /// A reply with term 0 hides the subject's term. Only one test is about that.
    fn true_term(&self, told: u64) -> u64 {
        if 0 < told {
            return told;
        }
        self.state(self.subject).map_or(0, |state| self.reelection().term_in_script(state.term))
    }

    /// A random command that no client has submitted.
    pub fn entry(&self, term: u64) -> PlayedEntry {
        (term, command(format!("{term}-{}", self.random(0..1_u64 << 32))))
    }
}

impl Cluster {
    /// The last entry of the log, once all servers have applied it. The command that they applied at
    /// `index` is the last one; only blank entries of new leaders can follow it.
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

    /// Lets only the pre-votes of `subject` reach its real peers, so that it can stand for election.
    /// They restart first, because a server that follows a leader refuses pre-votes.
    fn answer_pre_votes_of(&self, subject: usize) {
        let peers = self.all_but(subject);
        peers.iter().for_each(|peer| self.start_server(*peer));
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
