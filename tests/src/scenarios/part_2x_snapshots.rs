//! Part 2X: snapshots that are old, that arrive again, that cover only a part of the log, or that
//! are made while another one is sent.
//!
//! In the scripted tests, only the *subject* is a real server. The test impersonates its peers.

use std::sync::Arc;

use super::*;

/// Half of all locks are taken late, and half of all threads begin late. The delay is about as
/// long as a few commands take.
const STALLS: Stalls = Stalls { one_in: 2, longest: Duration::from_millis(20) };

/// Starts a cluster with snapshots. Returns it, a wiretap that records its messages, and a
/// follower.
fn with_follower(lab: &Lab) -> (Cluster, Wiretap, usize) {
    let cluster = lab.snapshotting_cluster(3, Net::Reliable);
    let wiretap = Wiretap::on(&cluster);
    cluster.agree(3);
    let follower = cluster.after(cluster.check_one_leader(), 1);
    (cluster, wiretap, follower)
}

/// Goal: acknowledged entries after a snapshot stay in the log. The entries in a snapshot are
/// applied once and in order. An older snapshot changes nothing. All this is also true after a
/// crash.
pub(crate) fn partial_snapshot(lab: &Lab) {
    let (cluster, wiretap, away) = with_follower(lab);
    let (index, can_copy) = cluster.sample_snapshots(&wiretap, away, 20);
    if !can_copy {
        return repeat_own_snapshots(&cluster, &wiretap, away);
    }
    let script = Arc::new(ScriptedPeers::of(cluster, wiretap, away, index));
    if !script.fits_design() {
        return part_2x_old_requests::old_snapshots(lab);
    }
    for crash in [false, true] {
        script.play(|term| run_partial_snapshot(&script, term, crash));
        // The replaced entries are older than the snapshot's last one, and then newer (Figure 8).
        script.play(|term| snapshot_of_another_history(&script, term, term + 1, crash));
        script.play(|term| snapshot_of_another_history(&script, term, term - 1, crash));
    }
    script.play(|term| conflict_after_snapshot(&script, term));
    script.suspect("N8");
    script.stall(away, Some(STALLS));
    for _ in 0..20 {
        script.play(|term| snapshots_at_once(&script, term));
    }
    script.stall(away, None);
    let last = script.base();
    let data = script.applied().snapshot(last.index);
    let limit = script.patience();
    script.must_stand(limit, "snapshots from the leader of a lower term", |_| {
        let _ = script.install(1, last, &data);
    });
    // The snapshots of its own leader do restart the timer. Paper §7.
    script.play(|term| {
        let begin = Instant::now();
        while begin.elapsed() < limit / 4 {
            script.install_up_to(term, next(script.base(), term))?;
            script.sleep_ms(50);
        }
        Ok(())
    });
}

/// Replaces `partial_snapshot` if the test cannot write snapshots in the submission's form. Real
/// snapshots arrive again, when only `follower` and its leader have the entries after them.
fn repeat_own_snapshots(cluster: &Cluster, wiretap: &Wiretap, follower: usize) {
    cluster.make_extra_end("repeater", follower);
    for crash in [false, true] {
        let [leader, other] = cluster.next_servers(follower);
        cluster.make_leader(leader);
        cluster.catch_up_by_snapshot(wiretap, follower, 20);
        cluster.disconnect(other);
        let committed = cluster.agree_times(3, 2);
        cluster.disconnect(leader);
        for request in wiretap.requests(|it| it.kind == Kind::InstallSnapshot && it.to == follower)
        {
            cluster.repeat_request("repeater", request.method, request.bytes);
        }
        if crash {
            cluster.restart(follower);
        }
        cluster.connect(other);
        cluster.check_follows(cluster.agree(2), committed);
        cluster.connect(leader);
        cluster.agree(3);
    }
}

/// Three snapshots arrive while the subject installs or applies another one, or makes its own.
fn snapshots_at_once(script: &Arc<ScriptedPeers>, term: u64) -> PlayResult {
    // The service makes a snapshot of the entry after this one, while the next round begins.
    let last = EntryId { index: script.base().index.next_multiple_of(10) + 8, term };
    script.committed_entry(last);
    let send = |index| {
        let script = script.clone();
        thread::spawn(move || {
            script.sleep_ms(script.random(0..20));
            script.install_up_to(term, EntryId { index, term })
        })
    };
    let sent = join_all((last.index - 2..=last.index).map(send).collect());
    sent.into_iter().collect::<PlayResult>()?;
    must_continue(script, term, last)
}

/// Goal: a peer that has the snapshot does not get it again.
pub(crate) fn snapshot_once(lab: &Lab) {
    let (cluster, wiretap, away) = with_follower(lab);
    let index = cluster.catch_up_by_snapshot(&wiretap, away, 20);
    cluster.sleep_ms(500);

    let sent = |request: &RecordedMessage| request.kind == Kind::InstallSnapshot;
    let before = wiretap.requests(sent).len();
    cluster.sleep_ms(2000);
    let requests = wiretap.requests(sent);
    let more = requests.len() - before;
    if more > 0
        && let Some(last) = requests.last()
        && let Some(sender) = last.from
    {
        let violation = Violation::new(
            Breach::SNAPSHOT_SENT_AGAIN,
            format!("no snapshot sent: all servers have applied index {index}"),
            format!("{} sent within two seconds", counted(more, "was", "were")),
        );
        let index = last.number(Field::LastIncludedIndex).unwrap_or(0);
        cluster.report(violation.by(Act::Sent { server: sender, index }));
    }
}

/// Goal: the service may call `snapshot` again with the same index or an older one. No entry is
/// lost, and the snapshot does not go back.
pub(crate) fn snapshot_again(lab: &Lab) {
    let cluster = lab.snapshotting_cluster(3, Net::Reliable);
    let mut last = 0;
    for round in 0..3 {
        // The service has just made a snapshot of all applied entries.
        last = cluster.agree(3);
        while last % 10 != 9 {
            last = cluster.agree(3);
        }
        cluster.sleep_ms(20);
        for server in cluster.all() {
            for index in [last, 9, 5, 1] {
                cluster.snapshot(server, index);
            }
        }
        if round > 0 {
            last = cluster.agree(3); // An old snapshot kept in memory shows only in the next save.
        }
        cluster.check_saved_state_bytes();
        cluster.crash_and_restart_all();
        let next = cluster.agree(3);
        cluster.check_follows(next, last);
    }
    let next = cluster.agree(3);
    cluster.check_follows(next, last);
}

/// Goal: a leader sends the snapshot that belongs to its index, although its service makes another
/// one at the same moment.
pub(crate) fn stalled_snapshots(lab: &Lab) {
    const ROUNDS: usize = 8;
    let cluster = lab.cluster_with(3, Net::Reliable, Some(Interval { entries: 1, only: None }));
    cluster.agree(3);
    for _ in 0..ROUNDS {
        let leader = cluster.check_one_leader();
        let away = cluster.after(leader, cluster.random(1..=2));
        // The server only misses the last entry of the snapshot, and there are no new entries.
        cluster.disconnect(away);
        let last = cluster.agree(2);
        cluster.connect(away);
        cluster.wait(last, 3, None);

        cluster.disconnect(away);
        cluster.agree(2);
        cluster.agree(2);
        cluster.stall(leader, Some(STALLS));
        cluster.connect(away);
        for _ in 0..20 {
            cluster.start(leader, &cluster.random_command());
            cluster.sleep_ms(10);
        }
        cluster.stall(leader, None);
        cluster.agree(3);
    }
}

/// Goal: a follower has entries that its leader thinks it misses, because the acknowledgements were
/// lost. A snapshot covers these entries, first only on the follower, then only on the leader. The
/// follower must accept new entries.
pub(crate) fn lost_acknowledgements(lab: &Lab) {
    const MAKES_SNAPSHOTS: usize = 0;
    let interval = Interval { entries: 1, only: Some(MAKES_SNAPSHOTS) };
    let cluster = lab.cluster_with(3, Net::Reliable, Some(interval));
    cluster.agree(3);
    for [follower, leader, other] in [[MAKES_SNAPSHOTS, 1, 2], [1, MAKES_SNAPSHOTS, 2]] {
        cluster.make_leader(leader);
        cluster.agree(3);
        cluster.cut(follower, leader);
        cluster.agree_times(10, 2);
        cluster.sleep_ms(300);
        // One heartbeat is late. Forty entries overtake it, more than the reference sends at once.
        let is_held = Flag::default();
        let heartbeat = cluster.hold(move |message| {
            message.is_request() && message.called() == Some(follower) && !is_held.set()
        });
        cluster.sleep_ms(300);
        for _ in 0..40 {
            cluster.start_many(leader, 1);
            cluster.sleep_ms(3); // The follower would refuse entries that arrive out of order.
        }
        cluster.sleep_ms(300);
        cluster.network().mend_all();
        drop(heartbeat);
        cluster.sleep_ms(10);

        // Now the leader needs this follower.
        cluster.disconnect(other);
        cluster.agree(2);
        cluster.connect(other);
        cluster.agree(3);
    }
    acknowledge_snapshot_late(&cluster, MAKES_SNAPSHOTS);
    refuse_snapshot_late(&cluster, MAKES_SNAPSHOTS);
    overtake_snapshot(&cluster, MAKES_SNAPSHOTS);
}

/// A follower gets a snapshot that is newer than its own, but older than the entries that it has
/// applied. If its service goes back to that snapshot, the next entry shows whether commands are
/// lost.
fn overtake_snapshot(cluster: &Cluster, leader: usize) {
    cluster.agree(3);
    cluster.make_leader(leader);
    cluster.agree(3);
    let follower = cluster.after(leader, 1);
    let is_committed = Flag::default();
    let passes = is_committed.clone();
    let entries = cluster.hold(move |message| {
        message.is_of(Direction::Request, Kind::AppendEntries, leader)
            && message.called() == Some(follower)
            && !passes.is_set()
    });
    let snapshots = cluster.hold(move |message| {
        message.is_of(Direction::Request, Kind::InstallSnapshot, leader)
            && message.called() == Some(follower)
    });
    cluster.agree(2);
    is_committed.set();
    // A leader that keeps some entries of its snapshot sends these instead.
    let early = snapshots.wait(1, Duration::from_millis(500)).unwrap_or_default();
    drop(entries);
    cluster.sleep_ms(5);
    // A leader may send nothing until the snapshot's call ends. So the test lets the call fail, and
    // delivers a copy later.
    discard(snapshots);
    cluster.agree_times(3, 3);
    cluster.make_extra_end("repeater", follower);
    for snapshot in early {
        let request = snapshot.request_value().bytes().to_vec();
        cluster.repeat_request("repeater", snapshot.method(), request);
    }
    cluster.agree(3);
}

/// A follower's reply to a snapshot arrives when `leader` has a newer one.
fn acknowledge_snapshot_late(cluster: &Cluster, leader: usize) {
    if cluster.leader_now(&[leader]).is_none() {
        cluster.make_leader(leader);
    }
    let follower = cluster.after(leader, 1);
    let replies = cluster.hold(move |message| {
        message.is_of(Direction::Reply, Kind::InstallSnapshot, leader)
            && message.called() == Some(follower)
    });
    cluster.disconnect(follower);
    cluster.agree(2);
    cluster.connect(follower);
    // A leader that keeps some entries of its snapshot sends these instead.
    let _ = replies.wait(1, Duration::from_secs(1));
    let started = cluster.start(leader, &cluster.random_command());
    let started =
        cluster.reached(started, "a leader that keeps its leadership while a follower catches up");
    cluster.sleep_ms(20);
    drop(replies);
    cluster.wait(started.index, 3, Some(started.term));
}

/// A snapshot arrives when `leader` leads a later term. The follower refuses it, and needs another.
fn refuse_snapshot_late(cluster: &Cluster, leader: usize) {
    let [follower, other] = cluster.next_servers(leader);
    let term = cluster.make_leader(leader);
    let rivals = cluster.only_candidate(leader);
    let snapshots = cluster
        .hold(move |message| message.is_of(Direction::Request, Kind::InstallSnapshot, leader));
    cluster.disconnect(follower);
    cluster.agree(2);
    cluster.connect(follower);
    // A leader that keeps some entries of its snapshot sends these instead.
    let early = snapshots.wait(1, Duration::from_secs(1)).unwrap_or_default();

    // The other server begins a term, which deposes the leader. With pre-votes it does not, and the
    // snapshot is only late.
    let has_later_term = |server| cluster.state(server).is_some_and(|state| term < state.term);
    cluster.disconnect(other);
    let is_deposed = cluster.wait_until(Duration::from_secs(3), 50, || has_later_term(other));
    cluster.connect(other);
    let leads_again = || has_later_term(leader) && cluster.leader_now(&[leader]).is_some();
    if is_deposed && !cluster.wait_until(Duration::from_secs(15), 50, leads_again) {
        cluster.not_reached(format!("server {leader} to lead a second time"));
    }
    cluster.sleep_ms(200);

    for snapshot in early {
        snapshots.release(snapshot.call());
    }
    cluster.sleep_ms(20);
    [snapshots, rivals].into_iter().for_each(discard);
    cluster.check_catches_up_in_silence(Duration::from_secs(10));
}

/// The entry of `term` after `last`.
fn next(last: EntryId, term: u64) -> EntryId {
    EntryId { index: last.index + 1, term }
}

/// A leader's log conflicts with the subject's last entries. The leader sends its own entries as a
/// snapshot that ends in `last_term`. The subject must then drop its whole log.
fn snapshot_of_another_history(
    script: &ScriptedPeers,
    term: u64,
    last_term: u64,
    crash: bool,
) -> PlayResult {
    let base = script.base();
    let lost: Vec<_> = (0..6).map(|_| script.entry(term)).collect();
    script.must_match(term, base, &lost, base.index)?;

    let end = EntryId { index: base.index + 4, term: last_term };
    script.install_up_to(term + 1, end)?;
    script.must_not_be_below(term + 1);
    script.must_apply_snapshot(end.index);
    let old = EntryId { index: base.index + 6, term };
    let why = "it has acknowledged a snapshot that conflicts with its log";
    script.restart_if(crash);
    let breach = if crash { Breach::OTHER_HISTORY_SAVED } else { Breach::OTHER_HISTORY_KEPT };
    script.must_differ(term + 2, old, &[], (breach, why))?;
    let older = EntryId { term: last_term - 1, ..old };
    if script.ask_vote(term + 3, script.peer(2), older).is_some_and(|answer| answer.yes) {
        script.fail(
            Breach::SNAPSHOT_TERM,
            format!("server {} to vote only for a log that reaches {end}", script.subject),
            format!("it has a snapshot up to there, and voted for a log that ends at {older}"),
        );
    }
    must_continue(script, term + 4, end)
}

/// A message begins inside the subject's snapshot, and conflicts with the entry after it. The
/// subject may ignore this message, but must not mistake its own entry for the committed one.
fn conflict_after_snapshot(script: &ScriptedPeers, term: u64) -> PlayResult {
    let base = script.base();
    let end = EntryId { index: base.index + 1, term };
    script.install_up_to(term, end)?;
    script.must_match(term, end, &[script.entry(term)], end.index)?;
    script.must_apply_with_heartbeats(end.index)?;

    let entries = [script.committed_entry(end), script.committed_entry(next(end, term + 1))];
    script.suspect("A2");
    script.append(term + 1, base, &entries, end.index + 1)?;
    script.sleep_ms(30);
    must_continue(script, term + 1, end)
}

/// The subject must accept and apply a committed entry after `last`.
fn must_continue(script: &ScriptedPeers, term: u64, last: EntryId) -> PlayResult {
    let next = next(last, term);
    script.must_match(term, last, &[script.committed_entry(next)], next.index)?;
    script.must_apply_with_heartbeats(next.index)?;
    Ok(())
}

fn run_partial_snapshot(script: &ScriptedPeers, term: u64, crash: bool) -> PlayResult {
    // The run with crashes begins right after a snapshot of the service (at index 9, 19, ...), so
    // that the service makes none meanwhile.
    while crash && script.base().index % 10 != 9 {
        must_continue(script, term, script.base())?;
    }
    // The subject acknowledges eight entries, and knows that two of them are committed.
    let base = script.base();
    let at = |steps| EntryId { index: base.index + steps, term };
    let entries: Vec<_> = (1..=8).map(|steps| script.committed_entry(at(steps))).collect();
    script.must_match(term, base, &entries, base.index + 2)?;
    script.must_apply_with_heartbeats(base.index + 2)?;
    script.must_match(term, at(6), &[], base.index + 2)?;

    // A snapshot of the first four entries arrives. So two more are committed, and four stay in
    // the log.
    script.install_up_to(term, at(4))?;
    // A server that has these entries may wait for their commit index (Figure 13, step 6).
    script.must_match(term, at(6), &[], base.index + 4)?;
    script.must_apply_snapshot(base.index + 4);
    script.restart_if(crash);
    script.must_match(term, at(6), &[], base.index + 4)?;

    // An older snapshot arrives, and changes nothing.
    script.install_up_to(term, at(3))?;
    script.must_match(term, at(6), &[], base.index + 5)?;
    script.must_apply_with_heartbeats(base.index + 5)?;
    script.install_up_to(term, at(4))?;
    script.restart_if(crash);
    script.must_match(term, at(6), &[], base.index + 6)?;
    script.must_apply_with_heartbeats(base.index + 6)?;

    script.must_match(term, at(8), &[], base.index + 8)?;
    script.must_apply_with_heartbeats(base.index + 8)?;

    // This snapshot is newer than the last one, but older than the applied entries. It changes
    // nothing either.
    script.install_up_to(term, at(5))?;
    script.sleep_ms(20);
    script.must_match(term, at(8), &[], base.index + 8)
}
