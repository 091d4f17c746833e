//! Part 2X: Figure 8 of the paper, step by step.

use super::*;

/// Goal: a leader does not commit an entry of an older term because a majority has it. A later
/// leader can still replace the entry. Paper §5.4.2, Figure 8 (a) to (d).
pub(crate) fn figure8_steps(lab: &Lab) {
    let cluster = lab.cluster(5, Net::Reliable);
    let index = cluster.one(&command(100), 5);

    // (a) A leader sends an entry to one follower, and crashes.
    let first = cluster.check_one_leader();
    let second = cluster.after(first, 1);
    cluster.connect_only(&[first, second]);
    let started =
        cluster.reached(cluster.start(first, &command(101)), "the leader to accept a command");
    cluster.sleep_ms(300);
    cluster.crash(first);
    cluster.disconnect(second);

    // (b) Another server is elected. It accepts a different command, but is disconnected before it
    // can send it.
    let others = [2, 3, 4].map(|steps| cluster.after(first, steps));
    let entries =
        cluster.hold(|message| message.is_request() && message.kind() == Some(Kind::AppendEntries));
    let sent = Wiretap::on(&cluster);
    others.iter().for_each(|server| cluster.connect(*server));
    let fifth = cluster.winner_within(Duration::from_secs(5), &others);
    // Some leaders refuse commands until a majority has answered. Their no-op entry serves the same
    // purpose.
    let sends_no_op_entry = || {
        let is_own = |(entry, _): &(EntryId, &[u8])| started.term < entry.term;
        let has_own =
            |it: &RecordedMessage| it.from == Some(fifth) && it.entries().iter().any(is_own);
        !sent.requests(has_own).is_empty()
    };
    let has_entry = cluster.start(fifth, &command(102)).is_some()
        || cluster.wait_until(Duration::from_millis(200), 5, sends_no_op_entry);
    cluster.crash(fifth);
    discard(entries);
    if !has_entry {
        cluster.not_reached("the second leader to accept a command, or to send a no-op entry");
    }

    // (c) The first server returns. It or the second is elected, and sends the entry to a majority.
    let rest: Vec<usize> = others.into_iter().filter(|server| *server != fifth).collect();
    cluster.disconnect(rest[1]);
    let wiretap = Wiretap::on(&cluster);
    cluster.restart(first);
    cluster.connect(second);
    cluster.check_one_leader();
    cluster.sleep_ms(1000);
    // The test submits no command in this term, but some leaders begin with a no-op entry. That
    // entry rightly commits the old one.
    let is_later = |(entry, _): &(EntryId, &[u8])| started.term < entry.term;
    let followed =
        !wiretap.requests(|request| request.entries().last().is_some_and(is_later)).is_empty();
    let committed = cluster.committed(started.index);
    if !followed && let Some(by) = committed.servers.first() {
        let violation = Violation::new(
            Breach::OLD_ENTRY_APPLIED,
            format!(
                "index {} of term {} not to be committed before an entry of a later term",
                started.index, started.term
            ),
            format!("server {by} applied it"),
        );
        cluster.report(violation.by(Act::Applied { server: *by, index: started.index }));
    }

    // (d) The fifth server returns, and its log wins against logs without the entry.
    cluster.disconnect(first);
    cluster.disconnect(second);
    cluster.restart(fifth);
    cluster.connect(rest[1]);
    let later = cluster.one_with_retry(&command(103), 3);
    cluster.check_follows(later, index);

    cluster.all().for_each(|server| cluster.connect(server));
    cluster.one_with_retry(&command(104), 5);
}
