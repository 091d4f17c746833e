//! Part 2X: replies that arrive late, when the state of the sender has changed.

use lab_harness::messages::Zeros;
use lab_harness::rules::seconds;
use labrpc_host::Message;

use super::*;

/// The time limit for elections and messages that must happen.
const TIMEOUT: Duration = Duration::from_secs(15);

/// Goal: votes for one candidacy do not count in the next one.
pub(crate) fn late_votes(lab: &Lab) {
    let cluster = lab.cluster(3, Net::Reliable);
    cluster.agree(3);
    let candidate = cluster.random(cluster.all());
    let others = cluster.only_candidate(candidate);
    let votes = hold_votes_after_getting_ahead(&cluster, candidate);

    // Both other servers vote for the candidate, but the network holds their votes.
    let held = expect_held(&cluster, &votes, 2, "votes for the only candidate");
    let term = held.iter().filter_map(request_term).max();
    let term = term.unwrap_or_default();

    // The candidate starts another election, and reaches no server. Then the old votes arrive.
    let again = cluster.hold(move |message| {
        message.is_of(Direction::Request, Kind::RequestVote, candidate)
            && message.request_term().is_some_and(|later| term < later)
    });
    expect_held(&cluster, &again, 1, "vote request of a later term: nobody was elected");
    votes.release_all();
    cluster.sleep_ms(20);

    check_leads_no_term_after(&cluster, candidate, term);
    [others, votes, again].into_iter().for_each(discard);
    cluster.one_with_retry(&command(100), 3);
}

/// Goal: a candidate that sees a later term just as its deciding vote arrives does not lead that
/// later term.
pub(crate) fn last_vote(lab: &Lab) {
    let rounds = if clock() == Some(Clock::Virtual) { 12 } else { 4 };
    let cluster = lab.cluster(3, Net::Reliable);
    cluster.agree(3);
    let candidate = cluster.random(cluster.all());
    let other = cluster.after(candidate, 1);
    let others = cluster.only_candidate(candidate);
    cluster.make_extra_end("outsider", candidate);
    cluster.set_latency("outsider", cluster.name(candidate), Delay::NONE);

    for _ in 0..rounds {
        let votes = hold_votes_after_getting_ahead(&cluster, candidate);
        let held = expect_held(&cluster, &votes, 2, "votes for the only candidate");
        let message = cluster.reached(held.last(), "a vote");
        let term = cluster.reached(request_term(message), "a vote request with a term");
        // A rival of the next term asks for a vote. Its log is too short to get one, but the
        // request still reveals its term.
        let numbers = [
            (Field::Term, term + 1),
            (Field::CandidateId, other as u64),
            (Field::LastLogIndex, 1),
            (Field::LastLogTerm, 1),
        ];
        let request = Zeros::default().rewrite(message.request_value().bytes(), &numbers, None);
        let network = cluster.network().clone();
        let method = message.method();
        let asks = thread::spawn(move || network.call("outsider", method, request));
        for vote in &held {
            votes.release(vote.call());
        }
        let _ = asks.join();
        cluster.sleep_ms(5);

        let leads = check_leads_no_term_after(&cluster, candidate, term);
        discard(votes);
        if leads && lab.allows_restarts() {
            cluster.restart(candidate);
        }
    }
    discard(others);
    cluster.one_with_retry(&command(100), 3);
}

/// Goal: an acknowledgement covers the entries of its request, not the entries that the leader has
/// now.
pub(crate) fn sent_then(lab: &Lab) {
    let cluster = lab.cluster(3, Net::Reliable);
    let index = cluster.one(&command(100), 3);
    let leader = cluster.check_one_leader();

    // Both followers receive one command, but their acknowledgements are held.
    let acks = hold_acknowledgements(&cluster, leader, None);
    let first = cluster.start(leader, &command(101));
    if first.is_none_or(|first| first.index != index + 1) {
        cluster.not_reached("a leader that keeps its leadership while nothing disturbs it");
    }
    if acks.wait(2, TIMEOUT).is_none() {
        // The failure names no time limit: after one late heartbeat, another leader may have
        // replaced this one.
        cluster.fail(
            Breach::NEVER_COMMITTED,
            "2 acknowledgements of one command",
            format!("{} came within {}", acks.list().len(), seconds(TIMEOUT)),
        );
    }
    cluster.sleep_ms(5);

    // No server receives the next commands.
    let requests =
        cluster.hold(move |message| message.is_of(Direction::Request, Kind::AppendEntries, leader));
    for number in 102..110 {
        cluster.start(leader, &command(number));
    }
    acks.release_all();
    cluster.sleep_ms(100);
    for lost in 2..=9 {
        cluster.check_not_committed(index + lost, "it has reached no follower");
    }
    discard(requests);
    drop(acks);
    cluster.one_with_retry(&command(200), 3);
}

/// Goal: acknowledgements for an earlier leadership do not count in a later one.
pub(crate) fn leads_again(lab: &Lab) {
    lead_twice(&lab.cluster(5, Net::Reliable), false);
}

/// Goal: the same if they arrive when the server leads again.
pub(crate) fn late_acknowledgements(lab: &Lab) {
    lead_twice(&lab.cluster(5, Net::Reliable), true);
}

/// Makes one server lead twice, with its entries overwritten in between. With `late`, the
/// acknowledgements of its first term arrive two terms later.
fn lead_twice(cluster: &Cluster, late: bool) {
    let index = cluster.one(&command(100), 5);
    let leader = cluster.check_one_leader();
    let [follower, helper, third, fourth] = cluster.next_servers(leader);

    // One follower receives eight commands from a leader that cannot commit them.
    let acks = late.then(|| hold_acknowledgements(cluster, leader, Some(follower)));
    cluster.connect_only(&[leader, follower]);
    for number in 0..8 {
        cluster.start(leader, &command(1000 + number));
        cluster.sleep_ms(10); // The follower would refuse an entry that arrives before the previous one.
    }
    cluster.sleep_ms(300);

    // The other three elect a leader and commit another entry, which replaces the commands on two
    // of them.
    cluster.connect_only(&[helper, third, fourth]);
    let committed = cluster.one_with_retry(&command(2000), 3);
    cluster.connect(follower);
    cluster.wait(committed, 4, None);
    cluster.connect(leader);
    cluster.wait(committed, 5, None);

    // The first server leads again, and reaches one of four followers.
    let term = cluster.make_leader(leader);
    cluster.connect_only(&[leader, helper]);
    let accepted: Vec<u64> = (0..8)
        .filter_map(|number| cluster.start(leader, &command(3000 + number)))
        .map(|started| started.index)
        .collect();
    if let Some(acks) = &acks {
        acks.release_all();
    }
    cluster.sleep_ms(300);
    let still_leads = cluster.state(leader).is_some_and(|state| state.term == term);
    if accepted.is_empty() || !still_leads {
        cluster
            .not_reached(format!("server {leader} to lead a second time, and to accept commands"));
    }
    for index in accepted.iter().filter(|given| committed < **given) {
        cluster.check_not_committed(*index, "its leader reaches only one of four followers");
    }
    drop(acks);

    cluster.all().for_each(|server| cluster.connect(server));
    let last = cluster.one_with_retry(&command(4000), 5);
    cluster.check_follows(last, index);
}

/// Reports a violation if `candidate` leads a term after `term`, the last in which it got votes.
/// Returns whether it leads.
fn check_leads_no_term_after(cluster: &Cluster, candidate: usize, term: u64) -> bool {
    let leads = cluster.state(candidate).filter(|state| state.is_leader);
    if let Some(state) = leads.filter(|state| term < state.term) {
        let violation = Violation::new(
            Breach::LEADER_WITHOUT_VOTES,
            format!(
                "no leader of term {}: no vote of that term has reached a candidate",
                state.term
            ),
            format!("server {candidate} says that it leads it, but has votes of term {term}"),
        );
        cluster.report(violation.by(Act::Election(candidate)));
    }
    leads.is_some()
}

/// Lets the term of `candidate` rise above the others', and returns a hold on the votes for it. The
/// hold begins first, so the candidate cannot win meanwhile.
fn hold_votes_after_getting_ahead(cluster: &Cluster, candidate: usize) -> Hold {
    let votes = cluster.hold(move |message| {
        message.is_of(Direction::Reply, Kind::RequestVote, candidate)
            && message.says(Field::VoteGranted) == Some(true)
    });
    cluster.get_ahead(candidate);
    drop_all(&votes); // The others may have voted for it before.
    votes
}

/// Holds replies to AppendEntries of `leader`, from one follower or from all.
fn hold_acknowledgements(cluster: &Cluster, leader: usize, follower: Option<usize>) -> Hold {
    cluster.hold(move |message| {
        message.is_of(Direction::Reply, Kind::AppendEntries, leader)
            && (follower.is_none() || message.called() == follower)
    })
}

/// Waits until `hold` has `count` messages, and returns them. Fails the test after `TIMEOUT`.
fn expect_held(cluster: &Cluster, hold: &Hold, count: usize, what: &str) -> Vec<Message<'static>> {
    hold.wait(count, TIMEOUT).unwrap_or_else(|| {
        let seen = format!("{} came within {}", hold.list().len(), seconds(TIMEOUT));
        cluster.fail_after(TIMEOUT, Breach::NO_LEADER, format!("{count} {what}"), seen)
    })
}
