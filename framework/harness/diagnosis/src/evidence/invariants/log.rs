//! The invariants about entries: what a leader may count, what a server may commit, and what it must keep.

use std::collections::BTreeMap;
use std::time::Duration;

use lab_messages::{GroupIndex, Party, Rpc};
use lab_rules::counted;
use lab_trace::{Call, Trigger};

use super::step::{Broken, Damage, Step};
use crate::evidence::acts::RECENTLY;
use crate::evidence::failed_run::FailedRun;
use crate::rule_id::RuleId::{self, *};

/// The requests of leaders, by their receiver and their term.
struct Requests<'a>(BTreeMap<(Party, u64), Vec<&'a Call>>);

impl<'a> Requests<'a> {
    fn to(&self, server: Party, term: u64) -> impl Iterator<Item = &'a Call> {
        self.0.get(&(server, term)).into_iter().flatten().copied()
    }

    /// The highest index for which `leader` had an acknowledgement of `follower` by this time.
    fn acknowledged(&self, leader: Party, follower: Party, term: u64, at: Duration) -> u64 {
        let has_arrived = |call: &&Call| {
            call.from == leader && call.is_accepted() && call.delivered.is_some_and(|it| it <= at)
        };
        self.to(follower, term)
            .filter(has_arrived)
            .filter_map(|it| it.rpc.last())
            .max()
            .unwrap_or(0)
    }

    /// The highest index that the leader of `term` had let `follower` commit by this time.
    fn confirmed(&self, follower: Party, term: u64, at: Duration) -> u64 {
        let mut held = 0;
        let mut committed = 0;
        for call in
            self.to(follower, term).filter(|call| call.arrived.is_some_and(|arrived| arrived <= at))
        {
            if let Rpc::Append { commit, .. } = call.rpc {
                committed = committed.max(commit);
            }
            if call.is_accepted() || call.reply.is_none() {
                held = held.max(call.rpc.last().unwrap_or(0));
                committed = committed.max(call.rpc.confirmed());
            }
        }
        held.min(committed)
    }
}

impl<'a> FailedRun<'a> {
    pub(super) fn check_log(&self, group: GroupIndex, steps: &[Step<'_>]) -> Vec<Broken> {
        let mut requests = Requests(BTreeMap::new());
        for call in self.calls().filter(|call| call.to.group() == Some(group)) {
            if let (Some(term), Some(_)) = (call.rpc.term(), call.rpc.last()) {
                requests.0.entry((call.to, term)).or_default().push(call);
            }
        }
        let is_unreadable =
            |call: &Call| call.rpc == Rpc::Other && call.method.to_lowercase().contains("snapshot");
        if requests.0.is_empty() || self.calls().any(is_unreadable) {
            // Some of a leader's requests lack the paper's fields, so the messages prove nothing.
            return Vec::new();
        }
        let servers = self.servers(group);
        let mut all = Vec::new();
        // The match indexes that are currently too high, by leader and follower, each with its
        // term.
        let mut too_high = BTreeMap::<(Party, usize), (u64, Broken)>::new();
        for step in steps {
            too_high.retain(|(leader, _), (term, _)| *leader != step.server || *term == step.term);
            for (follower, broken) in self.check_match_indexes(step, &servers, &requests) {
                let key = (step.server, follower);
                if let Some(broken) = broken {
                    too_high.entry(key).or_insert((step.term, broken));
                } else {
                    too_high.remove(&key);
                }
            }
            if let Some(commit) = self.check_commit(step, &servers, &requests) {
                let own = too_high.iter().filter(|((leader, _), _)| *leader == step.server);
                let first = own.map(|(_, (_, broken))| broken).min_by_key(|broken| broken.at);
                all.push(Broken { cause: first.cloned().map(Box::new), ..commit });
            }
            all.extend(self.check_kept_entries(step, &requests));
            all.extend(check_rising(step));
        }
        let is_current = |leader: Party, term: u64| self.leader(group) == Some((leader, term));
        let lasting = too_high.into_iter().filter(|((leader, follower), (term, broken))| {
            let acknowledged = requests.acknowledged(*leader, servers[*follower], *term, self.at);
            is_current(*leader, *term)
                && self.is_connected(servers[*follower])
                && matches!(broken.damage, Damage::MatchIndex(value) if acknowledged < value)
        });
        all.extend(lasting.map(|(_, (_, broken))| broken));
        all
    }

    /// Checks each match index that `step` has set. Returns the follower's number, and the
    /// violation if the index is too high.
    fn check_match_indexes(
        &self,
        step: &Step<'_>,
        servers: &[Party],
        requests: &Requests<'_>,
    ) -> Vec<(usize, Option<Broken>)> {
        let before = step.before.match_indexes(servers.len());
        let is_election = self.has_won_in(step, servers.len());
        let mut set = step.after.match_indexes(servers.len());
        set.retain(|it| servers[it.0] != step.server && (is_election || !before.contains(it)));
        let check = |follower: Party, path: &str, value: u64| {
            let at = step.section.began;
            let acknowledged = requests.acknowledged(step.server, follower, step.term, at);
            if value <= acknowledged {
                return None;
            }
            let what = match acknowledged {
                0 => "nothing".to_owned(),
                index => format!("only index {index}"),
            };
            let name = self.name(follower);
            let text =
                format!("{path} is {value}, but {name} has acknowledged {what} in this term");
            let write = step.last_write(|state| {
                let all = state.match_indexes(servers.len());
                all.into_iter().find(|(_, field)| field.path == path)
            });
            let rule = if is_election { Some(E12) } else { self.rule_of_reply(step) };
            Some(Broken { write, rule, ..step.broken(path, text, Damage::MatchIndex(value)) })
        };
        set.iter().map(|(it, field)| (*it, check(servers[*it], &field.path, field.value))).collect()
    }

    /// The rule that a step breaks if it takes too high a match index from its reply.
    fn rule_of_reply(&self, step: &Step<'_>) -> Option<RuleId> {
        let Some(Trigger::Reply(call)) = step.section.trigger else { return None };
        let call = &self.trace.calls[call];
        Some(if call.rpc.term()? < step.term {
            R1
        } else if call.is_accepted() {
            C6
        } else {
            C5
        })
    }

    /// Whether `step` has counted the vote that completes a majority. Such a step must reset all
    /// match indexes.
    fn has_won_in(&self, step: &Step<'_>, server_count: usize) -> bool {
        let Some(Trigger::Reply(vote)) = step.section.trigger else { return false };
        let vote = &self.trace.calls[vote];
        if vote.rpc != (Rpc::Vote { term: step.term }) || !vote.is_accepted() {
            return false;
        }
        let votes = self.votes_for(step.server, step.term);
        let so_far = votes.iter().filter(|it| it.delivered <= vote.delivered).count();
        so_far == server_count / 2
    }

    fn check_commit(
        &self,
        step: &Step<'_>,
        servers: &[Party],
        requests: &Requests<'_>,
    ) -> Option<Broken> {
        let old = step.before.commit_index()?.value;
        let new = step.after.commit_index()?;
        let group = step.server.group()?;
        if new.value <= old || !self.has_fixed_voters(group) {
            return None;
        }
        let at = step.section.began;
        // A handler that fails to adopt the term of a request may still commit what that allows.
        let term = match step.section.trigger {
            Some(Trigger::Request(call)) => {
                self.trace.calls[call].rpc.term().max(Some(step.term))?
            }
            _ => step.term,
        };
        let name = self.name(step.server);
        let followers = servers.iter().filter(|it| **it != step.server);
        let acknowledged =
            followers.map(|it| requests.acknowledged(step.server, *it, step.term, at));
        let mut held: Vec<_> = acknowledged.chain([u64::MAX]).collect();
        held.sort_unstable();
        let by_majority = held[(held.len() - 1) / 2];
        let confirmed = requests.confirmed(step.server, term, at);
        let allowed = by_majority.max(confirmed).max(old);
        if new.value <= allowed {
            return None;
        }
        let is_follower = requests.to(step.server, term).next().is_some();
        let text = if is_follower {
            format!("the requests of this term let {name} commit only up to index {confirmed}")
        } else {
            let holders = held.iter().filter(|index| new.value <= **index).count() - 1;
            let peers = counted(servers.len() - 1, "peer", "peers");
            format!(
                "{name} has acknowledgements for that index from {holders} of its {peers} in this term"
            )
        };
        let text = format!("{} is {}, but {text}", new.path, new.value);
        let broken = step.broken(&new.path, text, Damage::Entries(allowed + 1..=new.value));
        let rule = if is_follower { None } else { Some(C2) };
        Some(Broken { until: at + RECENTLY, rule, ..broken })
    }

    /// Checks that a follower keeps the entries that it has acknowledged. Only a conflict may
    /// shorten a log, and the requests of one leader never conflict with each other.
    fn check_kept_entries(&self, step: &Step<'_>, requests: &Requests<'_>) -> Option<Broken> {
        let Some(Trigger::Request(request)) = step.section.trigger else { return None };
        let Rpc::Append { last, .. } = self.trace.calls[request].rpc else { return None };
        let old = step.before.entries()?.value;
        let new = step.after.entries()?;
        if old.len() <= new.value.len() || !old.starts_with(&new.value) {
            return None;
        }
        let at = step.section.began;
        let accepted = || requests.to(step.server, step.term).filter(|call| call.is_accepted());
        let earlier = accepted().filter(|call| call.answered() < Some(at));
        let held = earlier.filter_map(|call| call.rpc.last()).max().filter(|held| last < *held)?;
        let text = format!(
            "{} has lost its last {}, but {} has acknowledged index {held} to this leader",
            new.path,
            counted(old.len() - new.value.len(), "entry", "entries"),
            self.name(step.server)
        );
        let again = accepted().filter(|call| Some(held) <= call.rpc.last());
        let repaired = again.filter_map(Call::answered).filter(|answered| at < *answered).min();
        let broken = step.broken(&new.path, text, Damage::Entries(last + 1..=held));
        Some(Broken { until: repaired.unwrap_or(Duration::MAX), rule: Some(A2), ..broken })
    }
}

fn check_rising(step: &Step<'_>) -> Option<Broken> {
    let Step { before, after, .. } = step;
    let pairs = [
        before.commit_index().zip(after.commit_index()),
        before.last_applied().zip(after.last_applied()),
    ];
    let (old, new) = pairs.into_iter().flatten().find(|(old, new)| new.value < old.value)?;
    let text = format!("{} has fallen without a restart", new.path);
    Some(step.broken(&new.path, text, Damage::Applied(new.value + 1..=old.value)))
}
