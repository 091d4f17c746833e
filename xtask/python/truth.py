"""The audit's ground truth: the real states and messages of the servers in one run.

The probes in selftest/reports/probes.toml patch each mutant so that it records these values.
"""

import re
from collections import defaultdict
from dataclasses import dataclass
from typing import Any

# A printed time is rounded to the millisecond, and a handler begins some steps after its request has arrived.
TOLERANCE_US = 1500
SCALAR = r"\d+|\btrue\b|\bfalse\b"


@dataclass(frozen=True)
class State:
    at_us: int
    role: str
    term: int
    vote: int | None
    commit: int
    base: int
    last: int


@dataclass(frozen=True)
class Exchange:
    """A request for a vote or AppendEntries, and its reply."""

    method: str
    term: int
    sender: int
    # For AppendEntries, the previous index and the index of the last entry. For a vote, both are
    # the candidate's last index.
    first: int
    last: int
    commit: int
    reply_term: int
    is_accepted: bool


@dataclass(frozen=True)
class Request:
    """A request for a vote or AppendEntries that a server has sent. Its repetitions are left out."""

    at_us: int
    method: str
    term: int
    last: int
    commit: int


def scalars(value: str) -> list[str]:
    return re.findall(SCALAR, value)


def parse_state(at_us: int, value: str) -> State:
    role, term, vote, *indexes = value[1:-1].split(", ")
    return State(at_us, role, int(term), None if vote == "None" else int(vote[5:-1]), *map(int, indexes))


def parse_exchange(value: str) -> Exchange:
    *numbers, is_accepted = scalars(value)
    term, sender, first, last, commit, reply_term = map(int, numbers)
    return Exchange(value.split('"')[1], term, sender, first, last, commit, reply_term, is_accepted == "true")


def is_printed_as(real: str, printed: str) -> bool:
    """Whether both values have the same numbers and booleans, apart from parts that either one elides."""
    printed = re.sub(r"entries: (?:<(\d+) items?>|\[\])", lambda it: it[1] or "0", printed)
    pieces = re.split(r"<\d+ \w+>|\w*\.\.\.", printed)
    known = ["".join(f"{it} " for it in scalars(piece)) for piece in pieces]
    real_text = "".join(f"{it} " for it in scalars(re.sub(r"\w*\.\.\.$", "", real)))
    if real.endswith("..."):
        return real_text.startswith(known[0]) or known[0].startswith(real_text)
    if real.count("{}") < printed.count("{}"):
        return False
    # A variant without data has only its name.
    if name := re.fullmatch(r'"(\w+)"', printed):
        return real == name[1]
    return re.fullmatch(r"(?:\w+ )*".join(known), real_text) is not None


class Server:
    def __init__(self, name: str) -> None:
        self.number = int(name.split()[1])
        self.group = name.partition(" of ")[2]
        self.requests: list[Request] = []
        self.states: list[State] = []
        self.exchanges: list[Exchange] = []
        # Each new value of the other probes, such as `request` and `reply`, with its time.
        self.messages: dict[str, list[tuple[int, str]]] = defaultdict(list)
        # All servers of its run, by their names.
        self.cluster: dict[str, Server] = {}

    def had(self, role: str | None = None, term: int | None = None) -> bool:
        return any(role in (None, it.role) and term in (None, it.term) for it in self.states)

    def peers(self) -> "list[Server]":
        return [it for it in self.cluster.values() if it is not self and it.group == self.group]

    def last_led_term(self) -> int:
        return max((it.term for it in self.states if it.role == "Leader"), default=0)

    def vote_count(self, term: int) -> int:
        """The number of peers that have granted this server their vote in `term`."""
        wanted = ("vote", term, self.number, True)
        return sum(any((it.method, it.term, it.sender, it.is_accepted) == wanted for it in peer.exchanges) for peer in self.peers())

    def values(self, name: str, at_us: int | None = None) -> list[str]:
        values = self.messages[name]
        if at_us is not None:
            # A probe records only changes, so a repeated message has no entry. The last earlier
            # value therefore counts too.
            earlier = [it for it in values if it[0] < at_us - TOLERANCE_US]
            values = earlier[-1:] + [it for it in values if abs(it[0] - at_us) <= TOLERANCE_US]
        return [value for _, value in values]

    def has_message(self, name: str, printed: str, at_us: int | None = None) -> bool:
        return any(is_printed_as(value, printed) for value in reversed(self.values(name, at_us)))


def read_servers(variables: dict[str, Any]) -> dict[str, Server]:
    """Each server that has probes, by its name."""
    servers = {name: Server(name) for name in sorted({it["server"] for it in variables["changes"]})}
    for change in variables["changes"]:
        server = servers[change["server"]]
        server.cluster = servers
        if change["name"] == "state":
            server.states.append(parse_state(change["at_us"], change["value"]))
        elif change["name"] == "exchange":
            server.exchanges.append(parse_exchange(change["value"]))
        elif change["name"] == "sent":
            method = change["value"].split('"')[1]
            server.requests.append(Request(change["at_us"], method, *map(int, scalars(change["value"]))))
        else:
            server.messages[change["name"]].append((change["at_us"], change["value"]))
    return servers
