"""The claims that a failure's text can make about a server, each with a check against the ground truth.

The patterns match the printed text, not the harness's data, so they also cover a new sentence with the same wording.
"""

import re
from collections.abc import Callable

from truth import Server, scalars

Match = re.Match[str]
# Returns whether a claim is true, or `None` if the mutant lacks the probe that records the answer.
Check = Callable[[Server, Match], bool | None]

NAME = r"(?P<server>\d+(?: of (?:group \d+|the controller))?)\b"
SERVER = rf"server {NAME}"
TIME = r"(?P<at>\d+\.\d+) s"
TERM = r"term (?P<term>\d+)"
INDEX = r"index (?P<index>\d+)"
VALUE = r'(?P<value>[{"\[].*?)'
SET = r"\{[\d, ]*\}"
VOTERS = rf"{SET}(?: \+ {SET})*"
# Skips to the next line. A failure prints what it observed in the line after what it expected, and
# calls the server "it" there.
THEN = r"[^\n]*\n[^\n]*?"

CLAIMS: list[tuple[re.Pattern[str], Check]] = []


def claim(*patterns: str) -> Callable[[Check], Check]:
    """Registers the decorated function as the check for all text that matches one of `patterns`."""
    def register(check: Check) -> Check:
        CLAIMS.extend((re.compile(pattern, re.MULTILINE), check) for pattern in patterns)
        return check

    return register


def number(match: Match, name: str) -> int | None:
    text = match.groupdict().get(name)
    return None if text is None else int(text)


def time_us(match: Match) -> int | None:
    text = match.groupdict().get("at")
    return None if text is None else round(float(text) * 1e6)


@claim(
    rf"\bleader {NAME}(?: of {TERM})?",
    rf"\bleader {SERVER}",
    rf"{SERVER},? (?:which )?(?:leads|led|has led|became leader)(?: {TERM})?",
)
def leads(server: Server, match: Match) -> bool:
    return server.had("Leader", number(match, "term"))


@claim(rf"{SERVER} (?:is an? )?(?P<role>follower|candidate|leader)\b")
def has_role_now(server: Server, match: Match) -> bool:
    return server.states[-1].role == match["role"].title()


@claim(rf"{SERVER} started an election(?: in {TERM})?")
def has_stood(server: Server, match: Match) -> bool:
    return server.had("Candidate", number(match, "term"))


@claim(rf"{SERVER} (?:has not|has never|never) started an election")
def has_never_stood(server: Server, match: Match) -> bool:
    return not server.had("Candidate")


@claim(
    rf"{SERVER},? (?:which )?(?:is|was|had been) in {TERM}",
    rf"{SERVER} (?:sent AppendEntries|sent a snapshot|asked for votes) in {TERM}",
    rf"{SERVER} (?:claimed to lead|(?:said|told the test) that it is in) {TERM}",
    rf"{SERVER} (?:acts|last acted) as the leader of {TERM}",
    rf"{SERVER} sent \w+ \{{term: (?P<term>\d+)",
)
def had_term(server: Server, match: Match) -> bool:
    return server.had(term=int(match["term"]))


@claim(rf"{SERVER} answered with {TERM}", rf"^expected {SERVER}{THEN}it answered with {TERM}")
def has_answered_with_term(server: Server, match: Match) -> bool:
    return any(scalars(reply)[:1] == [match["term"]] for _, reply in server.messages["reply"])


@claim(rf"{SERVER},? (?:which )?ha[sd] shown {TERM}")
def has_shown_term(server: Server, match: Match) -> bool | None:
    return had_term(server, match) or has_answered_with_term(server, match)


@claim(rf"{SERVER} (?P<answer>accepted|refused) AppendEntries in {TERM}")
def has_answered_leader(server: Server, match: Match) -> bool:
    wanted = ("append", int(match["term"]), match["answer"] == "accepted")
    return any((it.method, it.reply_term, it.is_accepted) == wanted for it in server.exchanges)


@claim(rf"{SERVER} (?P<answer>accepted|refused) AppendEntries of {TERM}")
def has_answered_request(server: Server, match: Match) -> bool:
    wanted = ("append", int(match["term"]), match["answer"] == "accepted")
    return any((it.method, it.term, it.is_accepted) == wanted for it in server.exchanges)


@claim(rf"^{SERVER} [^\n]*, its messages show commit index (?P<index>\d+)")
def knows_of_commit(server: Server, match: Match) -> bool | None:
    told = [min(it.commit, it.last) for it in server.exchanges if it.is_accepted]
    return int(match["index"]) in told or had_commit(server, match)


@claim(rf"^{SERVER} [^\n]*, commit (?P<index>\d+)(?:,|$)", rf"{SERVER} has announced commit {INDEX}")
def had_commit(server: Server, match: Match) -> bool:
    return any(it.commit == int(match["index"]) for it in server.states)


@claim(rf"{SERVER} (?:has )?sent (?:and committed )?{INDEX}", rf"{INDEX}, which {SERVER} first sent")
def had_entry(server: Server, match: Match) -> bool:
    return any(it.base < int(match["index"]) <= it.last for it in server.states)


@claim(rf"{SERVER} had acknowledged {INDEX}", rf"{SERVER} [^\n]*{INDEX} of term \d+, which it acknowledged")
def has_acknowledged(server: Server, match: Match) -> bool:
    held = [it.last for it in server.exchanges if it.method == "append" and it.is_accepted]
    return int(match["index"]) <= max(held + [it.base for it in server.states])


@claim(rf"{SERVER} has refused [^\n]*previous index is (?P<index>\d+)")
def has_refused_index(server: Server, match: Match) -> bool:
    return any(it.first == int(match["index"]) and not it.is_accepted for it in server.exchanges)


@claim(
    rf"one vote of {SERVER} in {TERM}: it (?:gave it to|voted for) server (?P<candidate>\d+)",
    rf"one vote of {SERVER} in {TERM}{THEN}it (?:gave it to|voted for) server (?P<candidate>\d+)",
    rf"{SERVER} to save its vote for server (?P<candidate>\d+) in {TERM}",
    rf"^expected {SERVER}{THEN}it voted in {TERM} for server (?P<candidate>\d+)",
)
def has_voted(server: Server, match: Match) -> bool:
    wanted = ("vote", int(match["term"]), int(match["candidate"]), True)
    return any((it.method, it.term, it.sender, it.is_accepted) == wanted for it in server.exchanges)


@claim(rf"{SERVER} gave no vote in {TERM}", rf"{SERVER} to grant its vote of {TERM}, which no reply")
def has_granted_no_vote(server: Server, match: Match) -> bool:
    return all((it.method, it.term, it.is_accepted) != ("vote", int(match["term"]), True) for it in server.exchanges)


@claim(rf"{SERVER} [^\n]*first candidate of {TERM}")
def had_one_candidate(server: Server, match: Match) -> bool:
    return len({it.sender for it in server.exchanges if (it.method, it.term) == ("vote", int(match["term"]))}) == 1


@claim(rf"^at {TIME}, {SERVER} got \w+ {VALUE} from ", rf" \w+ {VALUE}, sent at [^\n]*\n{SERVER} answered")
def has_got(server: Server, match: Match) -> bool:
    return server.has_message("request", match["value"], time_us(match))


@claim(
    rf"^{SERVER} answered {VALUE} at {TIME}",
    rf"^at {TIME}, {SERVER} answered {VALUE}$",
    rf"got the reply {VALUE} from {SERVER}",
    rf"^ +{SERVER}: \d+ times?, with [^\n{{\"]*(?:reply|last one|each) {VALUE}$",
)
def has_answered(server: Server, match: Match) -> bool:
    return server.has_message("reply", match["value"], time_us(match))


def sets_in(text: str) -> list[set[int]]:
    return [set(map(int, scalars(it))) for it in re.findall(SET, text)]


def is_quorum(servers: str, voters: str) -> bool:
    return all(len(it) < 2 * len(it & sets_in(servers)[0]) for it in sets_in(voters))


@claim(
    rf"(?:at {TIME}, )?{SERVER} named the voters (?P<voters>{VOTERS}) for {INDEX}",
    rf"the voters (?P<voters>{VOTERS}) at {INDEX}, as {SERVER} named them",
    rf"^(?P<voters>{VOTERS}) from {INDEX}, as {SERVER} said at {TIME}",
)
def has_named_voters(server: Server, match: Match) -> bool:
    wanted = (match["index"], sets_in(match["voters"]))
    return any((scalars(it)[0], sets_in(it)) == wanted for it in server.values("voters", time_us(match)))


@claim(rf"{SERVER} (?:accepted|declined) the target configuration (?P<goal>{SET})(?: with (?P<error>\w+))?")
def has_answered_goal(server: Server, match: Match) -> bool:
    answer = f"Err({match['error']})" if match["error"] else "Ok(())"
    return f"({match['goal']}, {answer})" in server.values("goal")


@claim(rf"{SERVER} sent the configuration change at {INDEX} with commit index (?P<commit>\d+)")
def has_sent_step(server: Server, match: Match) -> bool:
    commits = [it.commit for it in server.states if it.role == "Leader" and int(match["index"]) <= it.last]
    return match["index"] in server.values("step") and int(match["commit"]) in commits


@claim(
    rf"{SERVER} got votes in {TERM} from (?P<peers>{SET})",
    rf"{SERVER} got acknowledgements of {INDEX} from (?P<peers>{SET})",
)
def has_support(server: Server, match: Match) -> bool:
    def supports(peer: int) -> bool:
        exchanges = [exchange for it in server.cluster.values() if it.number == peer for exchange in it.exchanges]
        accepted = [it for it in exchanges if it.is_accepted and it.sender == int(match["server"])]
        if (index := number(match, "index")) is None:
            return any((it.method, it.term) == ("vote", int(match["term"])) for it in accepted)
        return any(it.method == "append" and index <= it.last for it in accepted)

    return all(map(supports, sets_in(match["peers"])[0]))


OTHER_QUORUM = rf"the quorum (?P<other>{SET}) of (?P<others>{VOTERS})"


@claim(
    rf"^{SERVER}{THEN}the quorum (?P<one>{SET}) of (?P<ones>{VOTERS}) and {OTHER_QUORUM} share no server",
    rf"^{SERVER}{THEN}so (?P<one>{SET}) has acted as a quorum(?P<ones>), and shares no server with {OTHER_QUORUM}",
)
def are_disjoint_quorums(_: Server, match: Match) -> bool:
    one, other = sets_in(match["one"] + match["other"])
    return not one & other and is_quorum(match["one"], match["ones"]) and is_quorum(match["other"], match["others"])
