"""The claims that trails and the reasons for guesses make about a server's past, each with its check."""

from claims import (
    INDEX,
    SERVER,
    SET,
    TERM,
    TIME,
    VOTERS,
    Match,
    claim,
    is_quorum,
    number,
    sets_in,
    time_us,
)
from truth import TOLERANCE_US, Request, Server, scalars

AT = rf"^at {TIME}, {SERVER}"


def is_near(at_us: int, match: Match) -> bool:
    return abs(at_us - (time_us(match) or 0)) <= TOLERANCE_US


def sent(server: Server, method: str) -> list[Request]:
    return [it for it in server.requests if it.method == method]


def is_snapshot(request: str) -> bool:
    return request.startswith("(") and len(scalars(request.split("{")[0])) == 4


@claim(rf"{AT} restarted")
def has_restarted(server: Server, match: Match) -> bool | None:
    starts = server.messages["start"]
    return any(is_near(at, match) for at, _ in starts) if starts else None


@claim(rf"{AT} applied (?:a snapshot up to )?{INDEX}")
def has_applied(server: Server, match: Match) -> bool:
    held = any(int(match["index"]) <= max(it.commit, it.last) for it in server.states)
    return held or match["index"] in server.values("applied")


@claim(rf"{SERVER} [^\n]*has not applied {INDEX}")
def has_not_applied(server: Server, match: Match) -> bool:
    return all(int(it) <= int(match["index"]) for it in server.values("applied")[-1:])


@claim(rf"{AT} accepted a command for {INDEX}")
def has_accepted_command(server: Server, match: Match) -> bool:
    return any(it.role == "Leader" and int(match["index"]) <= it.last for it in server.states)


@claim(rf"{SERVER} has shown no later term than (?P<term>\d+)")
def has_shown_no_later_term(server: Server, match: Match) -> bool:
    terms = [it.term for it in server.requests] + [it.reply_term for it in server.exchanges]
    return max(terms, default=0) <= int(match["term"])


@claim(rf"{SERVER} got a reply of {TERM}, and has not shown that term")
def has_ignored_term(server: Server, match: Match) -> bool:
    term = int(match["term"])
    return any(it.had(term=term) for it in server.peers()) and all(it.term < term for it in server.requests)


@claim(rf"{SERVER} asked for votes at {TIME}, and has sent no request since")
def is_silent_since(server: Server, match: Match) -> bool:
    return all(it.at_us <= (time_us(match) or 0) + TOLERANCE_US for it in server.requests)


@claim(rf"{SERVER} has never sent a request")
def has_never_sent(server: Server, _: Match) -> bool:
    return not server.requests


@claim(rf"{SERVER} first sent as the leader of {TERM}")
def has_sent_as_leader(server: Server, match: Match) -> bool:
    return server.had(term=int(match["term"]))


@claim(
    rf"{SERVER} asked for votes(?: in {TERM})?",
    rf"{SERVER} sent \d+ requests? for {TERM}",
)
def has_asked_for_votes(server: Server, match: Match) -> bool | None:
    if not any(sent(it, "vote") for it in server.cluster.values()):
        return None
    return any(number(match, "term") in (None, it.term) for it in sent(server, "vote"))


@claim(rf"{SERVER} sent \d+ requests? for {TERM}, and got (?P<count>\d+) vote")
def has_got_votes(server: Server, match: Match) -> bool:
    return int(match["count"]) <= server.vote_count(int(match["term"]))


@claim(rf"{SERVER} has refused at least", rf"{SERVER} refused a request", rf"that {SERVER} refused")
def has_refused(server: Server, _: Match) -> bool:
    return any(not it.is_accepted for it in server.exchanges)


@claim(rf"^expected {SERVER} to start an election[^\n]*\n[^\n]*candidates with older logs")
def has_refused_last_candidate(server: Server, _: Match) -> bool:
    """This failure's hint claims that the server refused a vote."""
    return not server.exchanges[-1].is_accepted


@claim(rf"{SERVER} refuses previous {INDEX}")
def has_refused_previous_index(server: Server, match: Match) -> bool:
    return any(it.first == int(match["index"]) and not it.is_accepted for it in server.exchanges)


@claim(rf"{SERVER} tries previous {INDEX} again")
def was_refused(server: Server, match: Match) -> bool:
    return any(has_refused_previous_index(it, match) for it in server.peers())


@claim(rf"{SERVER} goes back one index for each refusal")
def goes_back_by_one(server: Server, _: Match) -> bool:
    tried = {it.first for peer in server.peers() for it in peer.exchanges if it.sender == server.number and not it.is_accepted}
    return any({it + 1, it + 2} <= tried for it in tried)


@claim(rf"{AT} got a heartbeat")
def has_got_heartbeat(server: Server, match: Match) -> bool:
    return any(len(it) == 6 and it[4] == "0" for it in map(scalars, server.values("request", time_us(match))))


@claim(rf"{AT} got (?:an entry for|entries up to) {INDEX}")
def has_got_entry(server: Server, match: Match) -> bool:
    requests = [list(map(int, it)) for it in map(scalars, server.values("request", time_us(match))) if len(it) == 6]
    return any(it[2] <= int(match["index"]) <= it[2] + it[4] for it in requests)


@claim(
    rf"{AT} got a snapshot from",
    rf"{SERVER} (?:installed a snapshot|got a snapshot after that write)",
)
def has_got_snapshot(server: Server, match: Match) -> bool:
    return any(map(is_snapshot, server.values("request", time_us(match))))


@claim(rf"{SERVER} has received no snapshot from a leader since its restart")
def has_got_no_snapshot_since_restart(server: Server, _: Match) -> bool | None:
    if not (starts := server.messages["start"]):
        return None
    restart_us, _value = starts[-1]
    return not any(restart_us < at and is_snapshot(it) for at, it in server.messages["request"])


@claim(rf"{AT} [^\n]*?(?:got|refused|accepted|answered) a (?:request|leader) of (?:the earlier )?{TERM}")
def has_got_term(server: Server, match: Match) -> bool:
    return any(scalars(it)[:1] == [match["term"]] for it in server.values("request", time_us(match)))


@claim(rf"{SERVER} has acted as the leader since [^\n]*no entry of its own")
def has_sent_no_own_entry(server: Server, _: Match) -> bool:
    term = server.last_led_term()
    ends = [it.last for it in server.states if it.term == term]
    return bool(ends) and all(it.last <= ends[0] for it in sent(server, "append") if it.term == term)


@claim(rf"{SERVER} has no peers")
def is_alone(server: Server, _: Match) -> bool:
    return not server.peers()


@claim(rf"the voters at {INDEX} lack {SERVER}")
def is_no_voter(server: Server, match: Match) -> bool:
    answers = [(int(scalars(it)[0]), it) for other in server.cluster.values() for it in other.values("voters")]
    index = number(match, "index")
    _, voters = max((it for it in answers if index is None or it[0] <= index), default=(0, ""))
    return all(server.number not in it for it in sets_in(voters))


@claim(rf"{SERVER} and those that said yes are (?P<peers>{SET}), a quorum of (?P<voters>{VOTERS})")
def has_quorum(_: Server, match: Match) -> bool:
    return is_quorum(match["peers"], match["voters"])


@claim(rf"{SERVER} named these voters for a snapshot", rf"the answer of {SERVER} changed when its service made a snapshot")
def has_named_voters_of_snapshot(server: Server, _: Match) -> bool:
    return any(state.base == int(scalars(it)[0]) for it in server.values("voters")[-1:] for state in server.states)


@claim(rf"{SERVER} named these voters for an entry")
def has_named_voters_of_entry(server: Server, _: Match) -> bool:
    return any(state.base < int(scalars(it)[0]) <= state.last for it in server.values("voters")[-1:] for state in server.states)
