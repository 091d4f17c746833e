"""The audit accepts true sentences about a run, and names false ones."""

import unittest

from audit import REASONS_MIN, SENTENCES_MIN, Audit
from truth import is_printed_as

# Server 0 refuses one candidate of term 2 and votes for another. Then it starts an election itself.
RUN = [
    (1000, "exchange", '(("vote", 2, 1, 0, 0, 0), 2, false)'),
    (5000, "request", "RequestVoteArgs { term: 2, candidate_id: 2 }"),
    (5000, "state", "(Follower, 2, Some(2), 4, 0, 6)"),
    (5000, "exchange", '(("vote", 2, 2, 6, 6, 0), 2, true)'),
    (5000, "reply", "RequestVoteReply { term: 2, vote_granted: true }"),
    (900000, "state", "(Candidate, 3, Some(0), 4, 0, 6)"),
]


def audit_of(sentence, is_cut=False, run=RUN):
    changes = [{"at_us": at, "server": "server 0", "name": name, "value": value} for at, name, value in run]
    failure = {"test": "2A::t", "facts": [{"words": sentence}], "earlier": [], "servers": [], "guesses": []}
    audit = Audit()
    audit.add("E1a", {"seed": 1, "failure": failure, "variables": {"is_cut": is_cut, "changes": changes}})
    return audit


class Facts(unittest.TestCase):
    def test_a_true_sentence_is_accepted_and_its_false_twin_is_named(self):
        for true, false in [
            ("server 0 started an election in term 3", "server 0 has not started an election for 10 s"),
            ("server 0 candidate, term 3", "server 0 follower, term 3"),
            ("server 0 acts as the leader of term 3", "server 0 leads term 3"),
            ("server 0 is in term 3", "server 0 is in term 4"),
            ("server 0 candidate, commit 4", "server 0 candidate, commit 0"),
            ("server 0 sent index 6", "server 0 sent index 7"),
            ("server 0 gave no vote in term 1", "server 0 refused the first candidate of term 2"),
            (
                "one vote of server 0 in term 2: it gave it to server 2",
                "one vote of server 0 in term 2: it gave it to server 1",
            ),
            (
                "at 0.005 s, server 0 got request_vote {term: 2, candidate_id: 2} from server 2",
                "at 0.001 s, server 0 got request_vote {term: 2, candidate_id: 2} from server 2",
            ),
            (
                "server 0 answered {term: 2, vote_granted: true} at 0.005 s",
                "server 0 answered {term: 2, vote_granted: false} at 0.005 s",
            ),
        ]:
            with self.subTest(true):
                self.assertLess(0, audit_of(true).fact_count)
                self.assertEqual(audit_of(true).false_facts, [])
                self.assertEqual(len(audit_of(false).false_facts), 1)

    def test_each_number_and_set_in_a_sentence_about_voters_counts(self):
        run = [
            (1000, "goal", "({1, 2}, Ok(()))"),
            (1000, "step", "5"),
            (1000, "state", "(Leader, 2, Some(0), 3, 0, 5)"),
            (2000, "exchange", '(("append", 2, 0, 4, 5, 3), 2, true)'),
            (9000, "voters", "(5, {{0, 1}, {1, 2}})"),
        ]
        quorums = "server 0 erred\nthe quorum {0, 1} of {0, 1, 2} and the quorum {2, 3} of {1, 2, 3} share no server"
        for true, part, false in [
            ("server 0 named the voters {0, 1} + {1, 2} for index 5", " + {1, 2}", ""),
            ("the voters {0, 1} + {1, 2} at index 5, as server 0 named them", "5", "4"),
            ("{0, 1} + {1, 2} from index 5, as server 0 said at 0.009 s", "0.009", "0.002"),
            ("server 0 accepted the target configuration {1, 2}", "accepted the target configuration {1, 2}", "declined the target configuration {1, 2} with Busy"),
            ("server 0 sent the configuration change at index 5 with commit index 3", "3", "4"),
            ("server 0 got acknowledgements of index 5 from {0}", "{0}", "{0, 1}"),
            ("server 0 accepted AppendEntries of term 2", "accepted", "refused"),
            (quorums, "quorum {0, 1}", "quorum {0}"),
            (quorums, "quorum {2, 3}", "quorum {1, 3}"),
        ]:
            with self.subTest(true):
                self.assertEqual(audit_of(true, run=run).false_facts, [])
                self.assertEqual(len(audit_of(true.replace(part, false), run=run).false_facts), 1)

    def test_only_a_snapshot_after_the_restart_counts(self):
        sentence = "server 0 has received no snapshot from a leader since its restart"
        snapshot, heartbeat = "(2, 1, 9, 2)", "(2, 1, 9, 2, 0, 9)"
        for before, after, false_count in [(snapshot, heartbeat, 0), (heartbeat, snapshot, 1)]:
            audit = audit_of(sentence, run=[(1000, "request", before), (2000, "start", "true"), (3000, "request", after)])
            self.assertEqual((audit.fact_count, len(audit.false_facts)), (1, false_count))

    def test_a_fact_without_its_truth_is_neither_true_nor_false(self):
        audit = audit_of("server 0 leads term 1", is_cut=True)
        self.assertEqual((audit.fact_count, audit.unknown_count, audit.false_facts), (0, 1, []))

    def test_a_value_may_be_shortened_but_not_changed(self):
        real = 'Config { number: 2, shards: [7, 7], groups: {7: ["a"]} }'
        self.assertTrue(is_printed_as(real, '{number: 2, shards: <2 items>, groups: {7 => ["a"]}}'))
        self.assertFalse(is_printed_as(real, "{number: 2, shards: [7, 7], groups: {}}"))
        self.assertFalse(is_printed_as(real, "{number: 2, shards: <2 items>, groups: {}}"))
        self.assertFalse(is_printed_as("WrongGroup", '"Retry"'))


def false_count(failure, drawn=()):
    """Server 0 leads term 1 with one vote, and steps down. Later, server 1 leads term 2 without a message."""
    changes = [
        (1000, 1, "exchange", '(("vote", 1, 0, 0, 0, 0), 1, true)'),
        (2000, 0, "state", "(Leader, 1, Some(0), 0, 0, 0)"),
        (2000, 0, "sent", '("append", 1, 3, 0)'),
        (9000, 0, "told", "(1, false)"),
        (50000, 1, "start", "true"),
        (90000, 1, "state", "(Leader, 2, Some(1), 0, 0, 0)"),
    ]
    variables = {"is_cut": False}
    for key, rows in [("changes", changes), ("drawn", drawn)]:
        variables[key] = [{"at_us": at, "server": f"server {it}", "name": name, "value": value} for at, it, name, value in rows]
    failure = {"test": "5R::t", "facts": [], "earlier": [], "servers": [], "guesses": []} | failure
    audit = Audit()
    audit.add("J1a", {"seed": 1, "failure": failure, "variables": variables})
    return len(audit.false_facts) if audit.fact_count else None


class WholeRuns(unittest.TestCase):
    def test_a_reason_must_hold(self):
        for reason, true, false in [
            ("server 0 asked for votes at {} s, and has sent no request since", 0.002, 0.0),
            ("server 0 sent 2 requests for term 1, and got {} votes", 1, 2),
            ("at {} s, server 1 restarted", 0.05, 0.06),
            ("server 0 has shown no later term than {}", 1, 0),
        ]:
            with self.subTest(reason):
                self.assertEqual([false_count({"guesses": [{"reason": reason.format(it)}]}) for it in (true, false)], [0, 1])

    def test_the_number_of_servers_is_that_of_the_run(self):
        for line in ["only with {} servers: the same run passes with 3 servers", "this run has {} servers"]:
            self.assertEqual([false_count({"facts": [{"words": line.format(it)}]}) for it in (2, 5)], [0, 1])

    def test_a_trail_follows_the_time(self):
        trail = [{"words": "cause", "at_us": 1}, {"words": "remark"}, {"words": "effect", "at_us": 2}]
        self.assertEqual([false_count({"trail": it}) for it in (trail, trail[::-1])], [0, 1])
        for sentence, true, false in [
            ("it leads since 2.0 s\nsince then, they have called, last at {} s", 3.0, 1.0),
            ("it ended at 2.0 s\nthe write is committed at a place, first sent at {} s", 1.0, 3.0),
        ]:
            self.assertEqual([false_count({"trail": [{"words": sentence.format(it)}]}) for it in (true, false)], [0, 1])

    def test_a_picture_has_the_real_votes_and_roles(self):
        labels = [[(2000, 0, "label", f"leads term 1: {it} votes")] for it in ("2 of 2", "2 of 5", "3 of 2")]
        self.assertEqual([false_count({}, it) for it in labels], [0, 1, 1])
        roles = [(2000, 0, "role", "Leader"), (9000, 0, "role", "Follower")]
        self.assertEqual([false_count({}, it) for it in (roles, roles[:1])], [0, 1])


class Errors(unittest.TestCase):
    def audit(self, read_sentences=100, read_reasons=100, **fields):
        unread = ["why"] * (100 - read_reasons)
        return Audit(sentence_count=100, read_sentence_count=read_sentences, reason_count=100, unread_reasons=unread, **fields)

    def test_a_false_fact_is_always_an_error(self):
        self.assertEqual(self.audit().errors(has_floor=True), [])
        [error] = self.audit(false_facts=["leader 0"]).errors(has_floor=False)
        self.assertIn("false fact: leader 0", error)

    def test_it_must_read_its_share_of_the_sentences_and_of_the_reasons(self):
        sentences = round(100 * SENTENCES_MIN)
        reasons = round(100 * REASONS_MIN)
        self.assertEqual(self.audit(sentences + 1, reasons + 1).errors(has_floor=True), [])
        [error] = self.audit(read_sentences=sentences - 1).errors(has_floor=True)
        self.assertIn(f"can read {sentences - 1} of 100 sentences", error)
        [error] = self.audit(read_reasons=reasons - 1).errors(has_floor=True)
        self.assertIn(f"can read {reasons - 1} of 100 reasons", error)

    def test_only_a_selection_may_have_no_facts(self):
        self.assertEqual(Audit().errors(has_floor=False), [])
        self.assertEqual(len(Audit().errors(has_floor=True)), 2)

    def test_a_reworded_sentence_counts_as_unread(self):
        audit = audit_of("server 0 is in term 3\nserver 0 has reached term 3\nnobody has voted")
        self.assertEqual((audit.read_sentence_count, audit.sentence_count), (1, 2))
