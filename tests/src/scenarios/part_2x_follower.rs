//! Part 2X: how a follower handles the requests of a leader.
//!
//! Only the *subject* is a real server. The test impersonates its peers, and writes their requests.

use super::*;

/// Goal: a follower cuts its log only where it differs from the leader's. Acknowledged entries
/// stay, even after a crash.
pub(crate) fn conflicts(lab: &Lab) {
    let script = ScriptedPeers::take_over(lab.cluster(3, Net::Reliable));
    if !script.fits_design() {
        return part_2x_crashes::with_real_peers(lab);
    }
    script.play(|term| run_conflicts(&script, term, false));
    if !lab.allows_restarts() {
        return;
    }
    // The same requests have just passed without restarts, so a failure now points to persistence.
    lab.suspect("P1");
    script.play(|term| run_conflicts(&script, term, true));
}

/// Goal: a follower commits only entries that the message confirms, and applies them immediately.
/// It ignores a smaller commit index.
pub(crate) fn vouched(lab: &Lab) {
    let script = ScriptedPeers::take_over(lab.cluster(3, Net::Reliable));
    if !script.fits_design() {
        return part_2x_crashes::with_real_peers(lab);
    }
    for _ in 0..5 {
        script.play(|term| run_vouched(&script, term));
    }
}

/// Goal: a request with a lower term is refused. It is answered with the server's term, and changes
/// nothing.
pub(crate) fn stale_leader(lab: &Lab) {
    let script = ScriptedPeers::take_over(lab.cluster(3, Net::Reliable));
    if !script.fits_design() {
        return part_2x_crashes::with_real_peers(lab);
    }
    script.play(|term| run_stale_leader(&script, term));
}

/// The reason why the server under test cannot have an entry, and the violation if it claims to have
/// it.
type Reason = (Breach, &'static str);
const TOO_SHORT: Reason = (Breach::SUCCESS_BEYOND_END, "its log ends before that");
const OTHER_TERM: Reason = (Breach::SUCCESS_AT_OTHER_TERM, "it has another term there");
const REPLACED: Reason = (Breach::REPLACED_ENTRY_KEPT, "another leader has replaced it");

/// The entry `steps` after `id`, in the same term.
fn on(id: EntryId, steps: u64) -> EntryId {
    EntryId { index: id.index + steps, ..id }
}

fn run_conflicts(script: &ScriptedPeers, term: u64, crash: bool) -> PlayResult {
    // The subject gets four entries of one term.
    let base = script.base();
    let first: Vec<_> = (0..4).map(|_| script.entry(term)).collect();
    let old = EntryId { index: base.index, term };
    script.must_match(term, base, &first, base.index)?;
    script.restart_if(crash);
    script.must_match(term, on(old, 4), &[], base.index)?;

    // An older message of the same leader arrives, and then a heartbeat after it.
    script.must_match(term, base, &first[..2], base.index)?;
    script.restart_if(crash);
    script.must_match(term, base, &[], base.index)?;
    script.restart_if(crash);
    script.must_match(term, on(old, 4), &[], base.index)?;

    // An entry before the new ones is missing. Then comes a leader whose log has only the same
    // beginning.
    script.must_differ(term, on(old, 5), &[], TOO_SHORT)?;
    let other = EntryId { index: base.index, term: term + 1 };
    script.must_differ(term + 1, on(other, 3), &[], OTHER_TERM)?;
    let stray = [script.entry(term + 1)];
    script.must_differ(term + 1, on(other, 9), &stray, TOO_SHORT)?;

    // The next leader replaces the third entry and has no fourth.
    let new = EntryId { index: base.index, term: term + 2 };
    script.must_match(term + 2, on(old, 2), &[script.entry(term + 2)], base.index)?;
    script.restart_if(crash);
    script.must_differ(term + 3, on(old, 4), &[], REPLACED)?;
    script.restart_if(crash);
    script.must_match(term + 4, on(new, 3), &[], base.index)?;

    // Two messages begin with known entries, and then differ: one within the log, and one after
    // its end.
    for (term, known, new) in [(term + 5, 1, 1), (term + 6, 1, 3)] {
        let new_entries = (0..new).map(|_| script.entry(term));
        let entries: Vec<_> = first[..known].iter().cloned().chain(new_entries).collect();
        script.must_match(term, base, &entries, base.index)?;
        script.restart_if(crash);
        for steps in known + 1..=known + new {
            let sent = EntryId { index: base.index + steps as u64, term };
            let why = "it accepted a message with an entry that it had, and then this new one";
            if !script.append(term, sent, &[], script.base().index)? {
                script.fail(
                    Breach::NEW_ENTRY_LOST,
                    format!("server {} to hold {sent}: {why}", script.subject),
                    "it refused a heartbeat after that entry",
                );
            }
        }
    }

    // The last leader replaces all entries.
    let last = EntryId { index: base.index, term: term + 7 };
    let all: Vec<_> = (0..3).map(|_| script.entry(term + 7)).collect();
    script.must_match(term + 7, base, &all, base.index)?;
    script.restart_if(crash);
    script.must_match(term + 7, on(last, 3), &[], base.index + 3)?;
    script.must_apply_with_heartbeats(base.index + 3)?;
    Ok(())
}

fn run_vouched(script: &ScriptedPeers, term: u64) -> PlayResult {
    let base = script.base();
    let entries: Vec<_> = (0..4).map(|_| script.entry(term)).collect();
    let own = EntryId { index: base.index, term };
    script.must_match(term, base, &entries, base.index)?;

    // The next leader has the first two entries, and has committed a third on other servers.
    script.must_match(term + 1, on(own, 2), &[], base.index + 3)?;
    let why = "the heartbeat confirmed two of four entries";
    script.must_not_apply_beyond(base.index + 2, Breach::APPLIED_UNVERIFIED, why);
    script.must_apply(base.index + 2);

    let mismatch = EntryId { index: base.index + 3, term: term + 1 };
    if script.append(term + 1, mismatch, &[], base.index + 3)? {
        let expected = format!("server {} to refuse entries after {mismatch}", script.subject);
        script.fail(Breach::SUCCESS_AT_OTHER_TERM, expected, "it accepted a heartbeat");
    }
    // A slow applier may still be acting on the first heartbeat.
    let why = "one heartbeat confirmed two of four entries, and the next did not match";
    script.must_not_apply_beyond(base.index + 2, Breach::APPLIED_UNVERIFIED, why);

    // An old message has a smaller commit index. A new one continues.
    script.must_match(term + 1, base, &[], base.index)?;
    let third = [script.entry(term + 1)];
    script.must_match(term + 1, on(own, 2), &third, base.index + 3)?;
    script.must_apply(base.index + 3);
    Ok(())
}

fn run_stale_leader(script: &ScriptedPeers, term: u64) -> PlayResult {
    let [leader, other] = script.peers();
    let base = script.base();
    let entries = [script.entry(term), script.entry(term)];
    script.must_match(term, base, &entries, base.index)?;
    let last = EntryId { index: base.index + 2, term };

    for behind in [1, 7] {
        let old_term = term - behind;
        let log = on(last, 5);
        let what = |request: &str| format!("{request} of term {old_term}");
        let answer = script.ask_vote(old_term, other, log);
        must_refuse_stale(script, term, answer, &what("RequestVote"));

        // These requests would cut the log, append to it, and commit.
        let stale: Vec<_> = (0..3).map(|_| script.entry(old_term)).collect();
        let from = if behind == 1 { leader } else { other };
        let answer = script.ask_append(old_term, from, base, &stale[..1], base.index + 1);
        must_refuse_stale(script, term, answer, &what("AppendEntries"));
        let answer = script.ask_append(old_term, from, base, &stale, base.index + 3);
        must_refuse_stale(script, term, answer, &what("AppendEntries"));
        let answer = script.ask_append(old_term, from, base, &[], base.index + 2);
        must_refuse_stale(script, term, answer, &what("a heartbeat"));
    }
    let why = "only leaders of lower terms said that more is committed";
    script.must_not_apply_beyond(base.index, Breach::STALE_LEADER_OBEYED, why);

    if !script.append(term, last, &[], base.index)? {
        script.fail(
            Breach::STALE_LEADER_OBEYED,
            format!(
                "index {} of term {term} to stay in the log, because it was acknowledged",
                last.index
            ),
            "it got requests of lower terms, and then refused a heartbeat after that entry",
        );
    }
    for (above, behind) in [(1, 1), (2, 7)] {
        let stray = EntryId { index: base.index + 3, term: term - behind };
        if script.append(term + above, stray, &[], base.index)? {
            script.fail(
                Breach::STALE_LEADER_OBEYED,
                format!("no entry of term {} at index {}", stray.term, stray.index),
                "only a request of a lower term had it, and the server accepted a heartbeat after it",
            );
        }
    }
    script.must_match(term + 3, base, &entries, base.index + 2)?;
    script.must_apply_with_heartbeats(base.index + 2)?;
    Ok(())
}

/// Checks the answer to a request with a lower term. The subject is in `term` or a later one.
fn must_refuse_stale(script: &ScriptedPeers, term: u64, answer: Option<Answer>, what: &str) {
    let answer = script.reached(answer, "an answer to a request of a lower term");
    if answer.yes {
        script.fail(
            Breach::STALE_TERM_ACCEPTED,
            format!("server {}, which is in term {term}, to refuse {what}", script.subject),
            "it accepted the request",
        );
    }
    if answer.told_term < term {
        script.fail(
            Breach::TERM_HIDDEN,
            format!("an answer with term {term} or a later one to {what}"),
            format!("server {} answered with {}", script.subject, term_in_reply(answer.told_term)),
        );
    }
}
