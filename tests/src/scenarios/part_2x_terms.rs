//! Part 2X: a deposed leader that gets no requests, and learns the new term only from replies.

use super::part_2x_waits::at_once;
use super::*;
use lab_harness::rules::seconds;

/// The time limit for a server without a leader to send a vote or pre-vote request (E9).
const TIMEOUT: Duration = Duration::from_secs(5);

/// Goal: when a leader is refused because of a later term, it adopts that term and steps down. If
/// it hears from no leader then, it starts another election. A server that adopts a leader's term
/// also uses it in its answer.
pub(crate) fn told_by_a_reply(lab: &Lab) {
    let cluster = lab.cluster(3, Net::Reliable);
    let wiretap = Wiretap::on(&cluster);
    cluster.one(&command(100), 3);
    let old = cluster.check_one_leader();
    let state = cluster.reached(cluster.state(old), "the leader to tell its term");

    // The others elect a new leader, and commit.
    let apart = cluster.hold(move |message| {
        message.is_request() && (message.caller() == Some(old) || message.called() == Some(old))
    });
    let others = cluster.next_servers::<2>(old);
    let leads = || {
        let states = others.iter().filter_map(|server| Some((*server, cluster.state(*server)?)));
        let mut leaders = states.filter(|(_, state)| state.is_leader);
        leaders.next().map(|(server, state)| (server, state.term))
    };
    let Some((leader, later)) = cluster.wait_for(2 * TIMEOUT, 20, leads) else {
        cluster.fail_after(
            2 * TIMEOUT,
            Breach::NO_LEADER,
            format!("servers {others:?} to elect one of themselves within 10 s"),
            "neither claims to lead",
        )
    };
    cluster.sleep_ms(300);

    // From now on, the old leader can send requests, but gets none.
    let since = now();
    // The servers that answered its requests, and the terms in their replies.
    let told = || -> Vec<(usize, u64)> {
        let is_known = |it: &RecordedMessage| {
            it.from == Some(old) && it.kind != Kind::PreVote && since <= it.at
        };
        let asked: Vec<_> = wiretap.requests(is_known).iter().map(|request| request.call).collect();
        let is_new = |it: &RecordedMessage| is_known(it) && asked.contains(&it.call);
        let replies = wiretap.all(Stage::ReplyDelivered, is_new);
        replies.iter().filter_map(|reply| Some((reply.to, reply.number(Field::Term)?))).collect()
    };
    let deaf = cluster.hold(move |message| message.is_request() && message.called() == Some(old));
    discard(apart);

    cluster.wait_until(TIMEOUT, 10, || !told().is_empty());
    cluster.sleep_ms(20);
    let told = told();
    if let Some((_, hidden)) = told.iter().find(|(from, term)| *from == leader && *term < later) {
        cluster.report(Violation::new(
            Breach::TERM_HIDDEN,
            format!("replies of server {leader} with term {later}, which it leads, or a later one"),
            format!(
                "it answered server {old}, which leads term {}, with {}",
                state.term,
                term_in_reply(*hidden)
            ),
        ));
    }
    // A leader may notice by itself that nobody answers. With pre-votes, it then sends nothing else.
    if told.is_empty() && cluster.state(old).is_some_and(|now| now.is_leader) {
        cluster.not_reached(format!("a request of server {old}, which still says that it leads"));
    }
    let highest = told.iter().map(|(_, term)| *term).max().unwrap_or_default();
    let is_behind = || cluster.state(old).filter(|now| now.term < highest);
    cluster.wait_until(at_once(), 5, || is_behind().is_none());
    if let Some(now) = is_behind() {
        let leads = if now.is_leader { ", and that it leads it" } else { "" };
        let violation = Violation::new(
            Breach::HIGHER_TERM_IGNORED,
            format!("server {old} in term {highest}, which it learned from a reply"),
            format!("it says that it is in term {}{leads}", now.term),
        );
        cluster.report(violation.within(at_once()));
    }

    let asks = Flag::default();
    let asked = asks.clone();
    cluster.watch(move |message| {
        if message.caller() == Some(old) {
            asked.set();
        }
    });
    if !cluster.wait_until(TIMEOUT, 20, || asks.is_set()) {
        let late = Violation::new(
            Breach::NEVER_STANDS_AGAIN,
            format!(
                "server {old}, which hears from no leader, to start an election within {}",
                seconds(TIMEOUT)
            ),
            "it led before, stepped down, and has sent no request in that time",
        );
        cluster.report(late.within(TIMEOUT).by(Act::Nothing(old)));
    }
    discard(deaf);
    let last = cluster.one_with_retry(&command(101), 3);

    let script = ScriptedPeers::of(cluster, wiretap, old, last);
    if !script.takes_copies_of(&[Kind::AppendEntries]) {
        return;
    }
    // The old leader, now among scripted peers, gets a request of the leader of a later `term`.
    script.play(|term| {
        let leader = script.peer(1);
        let base = script.base();
        let answer = script.ask_append(term, leader, base, &[], base.index).ok_or(Overtaken)?;
        if answer.term < term {
            script.fail(
                Breach::TERM_NOT_ADOPTED,
                format!("server {old} to answer its new leader in term {term}"),
                format!("it answered in term {}", answer.term),
            );
        }
        Ok(())
    });
}
