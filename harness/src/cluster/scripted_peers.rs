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

use labgob::Value;
use labrpc_host::Delay;
use labrt::time::Duration;
use parking_lot::Mutex;
use serde::Serialize;

use super::applied::Command;
use super::calls::command;
use super::rafts::Cluster;
use super::wiretap::{RecordedMessage, Wiretap};
use crate::messages::{EntryId, Kind, sequence, with_fields};
use crate::rules::{Act, Breach, ServerIncarnation, servers};

const END: &str = "scripted peers";
/// Each new play begins in a much higher term, so elections of the subject cannot reach it.
const TERM_STEP: u64 = 1000;
/// How often a play is repeated if the subject stood for election meanwhile. Under the virtual
/// clock, a play is shorter than an election timeout.
const TRIES: u64 = 8;

/// The reply of the subject to a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Answer {
    /// The term of the subject.
    pub term: u64,
    /// Whether the subject granted its vote or accepted the entries.
    pub yes: bool,
}

/// The subject is in a later term than the scripted leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Overtaken;

/// The result of a part of the play.
pub type PlayResult = Result<(), Overtaken>;

/// The term and the command of an entry from a scripted peer.
pub type PlayedEntry = (u64, Command);

/// The entries that the subject has committed. Later leaders must have them too.
struct History {
    terms: BTreeMap<u64, u64>,
    committed: u64,
}

/// A cluster in which the scenario plays all servers but one.
pub struct ScriptedPeers {
    cluster: Cluster,
    /// The server under test.
    pub subject: usize,
    /// All messages since the cluster started.
    pub wiretap: Wiretap,
    history: Mutex<History>,
    vote: RecordedMessage,
    append: RecordedMessage,
    snapshot: Option<RecordedMessage>,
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

    /// Cuts off `subject`. Its log ends with the committed index `index`.
    pub fn of(cluster: Cluster, wiretap: Wiretap, subject: usize, index: u64) -> Self {
        // An additional field may name the receiver, so a request to the subject is best.
        let best = |all: Vec<RecordedMessage>| all.into_iter().max_by_key(|it| it.to == subject);
        let found = |kind| best(wiretap.requests(|it| it.kind == kind && is_whole(it)));
        // Finds the real vote requests. Requests of a pre-vote look similar, but no server leads in
        // their term yet.
        let place = |request: &RecordedMessage| (request.from, request.term);
        let append = found(Kind::AppendEntries);
        let led = append.as_ref().map(place);
        let won = |request: &RecordedMessage| {
            request.kind == Kind::RequestVote && is_whole(request) && led == Some(place(request))
        };
        let vote = best(wiretap.requests(won)).or_else(|| found(Kind::RequestVote));
        let (Some(vote), Some(append)) = (vote, append) else {
            cluster.fail(
                Breach::UNREADABLE_MESSAGE,
                "RequestVote and AppendEntries with the field names of Figure 2, in snake case",
                "a leader was elected and replicated without them",
            )
        };
        let snapshot = found(Kind::InstallSnapshot);
        let sent = wiretap.requests(|request| request.kind == Kind::AppendEntries);
        let mut entries = sent.iter().rev().flat_map(RecordedMessage::entries);
        let term = entries.find(|entry| entry.index == index).map_or(0, |entry| entry.term);
        cluster.connect_only(&[]);
        // The checkers would take the scripted peers for servers. So the scenario checks by itself.
        cluster.checkers().close();

        let played: Vec<_> = cluster.all().filter(|server| *server != subject).collect();
        cluster.referee().note(|notes| {
            notes.stage = Some(format!(
                "the test plays {}: it sends requests in their names to server {subject}, which is \
                 cut off from them",
                servers(&played)
            ));
        });
        cluster.make_extra_end(END, subject);
        cluster.set_latency(END, cluster.name(subject), Delay::NONE);
        let mut history = History { terms: BTreeMap::new(), committed: index };
        history.terms.insert(index, term);
        let history = Mutex::new(history);
        Self { cluster, subject, wiretap, history, vote, append, snapshot }
    }

    /// Ends the test, because the subject broke a rule with its last answer, or because it did not
    /// do something in time.
    pub fn fail(&self, breach: Breach, expected: impl Into<String>, seen: impl Into<String>) -> ! {
        let is_act = breach.is_safety();
        let act = if is_act { Act::Now(self.subject) } else { Act::Nothing(self.subject) };
        self.fail_by(act, breach, expected, seen)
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

    /// Plays `play` in a much higher term. Repeats it if the subject stood for election meanwhile.
    pub fn play(&self, play: impl Fn(u64) -> PlayResult) {
        let over = (1..=TRIES).any(|attempt| {
            let above = self.state(self.subject).map_or(0, |state| state.term);
            play((above / TERM_STEP + attempt) * TERM_STEP).is_ok()
        });
        if !over {
            self.fail(
                Breach::TERM_CHANGES_TOO_OFTEN,
                "a server that follows while it hears from its leader",
                "it stood for election in each of several tries",
            );
        }
    }

    /// Asks the subject for its vote. `None` if there is no answer.
    pub fn ask_vote(&self, term: u64, candidate: usize, last: EntryId) -> Option<Answer> {
        let reply = self.send(
            &self.vote,
            &[
                ("term", encoded(&term)),
                ("candidate_id", encoded(&candidate)),
                ("last_log_index", encoded(&last.index)),
                // Each entry of a candidate is older than its candidacy.
                ("last_log_term", encoded(&last.term.min(term.saturating_sub(1)))),
            ],
        )?;
        Some(self.read(&reply, "vote_granted"))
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
        let entry = self.append.value().field("entries")?.elements()?.next()?;
        let recorded = entry.field("command")?;
        let entries = (prev.index + 1..).zip(entries).map(|(index, (term, command))| {
            let command = with_command(recorded, command);
            with_fields(
                entry,
                &[("term", encoded(term)), ("index", encoded(&index)), ("command", command)],
            )
        });
        let entries: Vec<_> = entries.collect();
        let reply = self.send(
            &self.append,
            &[
                ("term", encoded(&term)),
                ("leader_id", encoded(&leader)),
                ("prev_log_index", encoded(&prev.index)),
                ("prev_log_term", encoded(&prev.term)),
                ("entries", sequence(&entries)),
                ("leader_commit", encoded(&commit)),
            ],
        )?;
        Some(self.read(&reply, "success"))
    }

    /// Like [`ScriptedPeers::ask_append`], but the subject must not refuse the term. Returns whether it
    /// accepts.
    pub fn append(
        &self,
        term: u64,
        prev: EntryId,
        entries: &[PlayedEntry],
        commit: u64,
    ) -> Result<bool, Overtaken> {
        let leader = self.peer(1);
        let answer = self.ask_append(term, leader, prev, entries, commit).ok_or(Overtaken)?;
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

    /// Sends the service's snapshot of `last` as the leader of `term`, which is not to be refused.
    pub fn install(&self, term: u64, last: EntryId, data: &[u8]) -> PlayResult {
        let fields = [
            ("term", encoded(&term)),
            ("leader_id", encoded(&self.peer(1))),
            ("last_included_index", encoded(&last.index)),
            ("last_included_term", encoded(&last.term)),
            ("data", encoded(data)),
        ];
        let template = self.snapshot.as_ref().ok_or(Overtaken)?;
        let is_installed = || {
            let reply = self.send(template, &fields).unwrap_or_default();
            let field = |name| Value::new(&reply).field(name);
            let is_in_term = field("term").and_then(Value::as_u64).is_some_and(|told| told <= term);
            // A server may refuse an old snapshot, and a new one while it is busy with another.
            let is_new = is_in_term && self.base().index < last.index;
            let is_busy = is_new && field("success").and_then(Value::as_bool) == Some(false);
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
        let leader = ServerIncarnation { server: self.peer(1), incarnation: 1 }; // The leader never crashes here.
        let at = |index| command(format!("entry {index}"));
        for index in self.applied().last_applied(leader.server) + 1..=id.index {
            self.check(self.applied().record(leader, index, at(index).to_vec()));
        }
        (id.term, at(id.index))
    }

    fn send(&self, template: &RecordedMessage, fields: &[(&str, Vec<u8>)]) -> Option<Vec<u8>> {
        let bytes = with_fields(template.value(), fields);
        self.is_running(self.subject).then(|| self.network().call(END, template.method, bytes))?
    }

    fn read(&self, reply: &[u8], yes: &str) -> Answer {
        let field = |name| Value::new(reply).field(name);
        let answer = (field("term").and_then(Value::as_u64), field(yes).and_then(Value::as_bool));
        let (Some(term), Some(yes)) = answer else {
            self.fail(
                Breach::UNREADABLE_MESSAGE,
                format!("a reply with the fields `term` and `{yes}` of Figure 2"),
                format!("server {} replied without them", self.subject),
            )
        };
        Answer { term, yes }
    }

    /// A random command that no client has submitted.
    pub fn entry(&self, term: u64) -> PlayedEntry {
        (term, command(format!("{term}-{}", self.random(0..1_u64 << 32))))
    }

    /// The subject must apply `index` soon, without another message.
    pub fn must_apply(&self, index: u64) {
        let expected =
            format!("server {} to apply index {index} without new messages", self.subject);
        self.must_reach(index, Breach::NOT_APPLIED_IN_SILENCE, expected);
    }

    /// The subject has acknowledged a snapshot up to `index`, so it must soon have applied that much.
    pub fn must_apply_snapshot(&self, index: u64) {
        let expected = format!("server {} to deliver a snapshot up to index {index}", self.subject);
        self.must_reach(index, Breach::SNAPSHOT_IGNORED, expected);
    }

    fn must_reach(&self, index: u64, breach: Breach, expected: String) {
        const LIMIT: Duration = Duration::from_secs(1);
        if !self.applies_within(self.subject, index, LIMIT) {
            let applied = self.applied().last_applied(self.subject);
            let seen = format!("it has applied up to index {applied} {LIMIT:?} later");
            self.fail_after(LIMIT, breach, expected, seen);
        }
    }

    /// The subject must not apply entries after `index`; `why` gives the reason.
    pub fn must_not_apply_beyond(&self, index: u64, broken: Breach, why: &str) {
        self.sleep_ms(30);
        let applied = self.applied().last_applied(self.subject);
        if index < applied {
            self.fail_by(
                Act::Applied { server: self.subject, index: index + 1 },
                broken,
                format!("nothing applied beyond index {index}: {why}"),
                format!("server {} applied up to index {applied}", self.subject),
            );
        }
    }
}

/// Whether a request has all fields that the scripted peers set, and an entry to copy.
fn is_whole(request: &RecordedMessage) -> bool {
    match request.kind {
        Kind::RequestVote => request.number("last_log_term").is_some(),
        Kind::AppendEntries => !request.entries().is_empty() && request.term.is_some(),
        Kind::PreVote | Kind::InstallSnapshot => true,
    }
}

/// Replaces the bytes of a recorded command. They may be inside an enum or a struct.
fn with_command(recorded: Value<'_>, command: &[u8]) -> Vec<u8> {
    if recorded.as_bytes().is_some() {
        return encoded(command);
    }
    let changed = |(name, value)| Some((str::from_utf8(name).ok()?, with_command(value, command)));
    let fields: Vec<_> = recorded.fields().into_iter().flatten().filter_map(changed).collect();
    with_fields(recorded, &fields)
}

/// The bytes of a number or a command, as a field of a message.
pub fn encoded<T: Serialize + ?Sized>(content: &T) -> Vec<u8> {
    labgob::to_bytes(content).expect("numbers and bytes can be encoded")
}
