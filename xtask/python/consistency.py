"""The checks of the audit that concern a whole run: the order of its times, its parameters, and its picture."""

import re
from collections import Counter
from collections.abc import Iterator
from itertools import pairwise
from typing import Any

from truth import TOLERANCE_US, Server, scalars

# Pairs of a statement and whether it is true.
Judged = Iterator[tuple[str, bool]]
SECONDS = r"(\d+\.\d+) s"
# In each of these patterns, the second time cannot come before the first.
SEQUENCES = [
    rf"since {SECONDS}[^\n]*\n(?:[^\n]* )?since then[^\n]*? at {SECONDS}",
    rf"sent at {SECONDS}\n[^\n]* answered [^\n]* at {SECONDS}",
    rf"began `[^\n]*` at {SECONDS}[^\n]*it ended at {SECONDS}",
]
LATE_COMMIT = rf"it ended at {SECONDS}\n(?:[^\n]*\n)*?(?:it|the write) is committed at [^\n]*first sent at {SECONDS}"


def times(failure: dict[str, Any]) -> Judged:
    trail = failure.get("trail", [])
    for one, other in pairwise(fact for fact in trail if "at_us" in fact):
        yield f"`{one['words']}` comes before `{other['words']}`", one["at_us"] <= other["at_us"]
    text = "\n".join(fact["words"] for fact in trail)
    for pattern in SEQUENCES:
        for match in re.finditer(pattern, text):
            yield match[0], float(match[1]) <= float(match[2])
    if text.count("it ended at") == 1 and (commit := re.search(LATE_COMMIT, text)):
        yield commit[0], float(commit[2]) <= float(commit[1])


def parameters(failure: dict[str, Any], servers: dict[str, Server]) -> Judged:
    sizes = Counter(it.group for it in servers.values())
    groups = [count for name, count in sizes.items() if name.startswith("group")]
    real = {"servers": len(servers), "groups": len(groups), "servers in each group": min(groups, default=0)}
    for fact in failure["facts"]:
        pattern = r"(?:only with|this run has) (\d+) (servers in each group|servers|groups)(?:$|[:,])"
        if match := re.match(pattern, fact["words"]):
            yield fact["words"], int(match[1]) == real[match[2]]


def picture(failure: dict[str, Any], drawn: list[dict[str, Any]], servers: dict[str, Server]) -> Judged:
    for name, server in servers.items():
        own = [it for it in drawn if it["server"] == name]
        for label in (it for it in own if it["name"] == "label" and server.states):
            if (is_true := is_true_label(label["value"], label["at_us"], server)) is not None:
                yield f"the picture of {name}: {label['value']}", is_true
        # Check the roles only in labs 2 and 5. In the others, a service also asks its Raft for the
        # role, and the test does not see that answer.
        if failure["test"].startswith(("2", "5")):
            yield from roles(name, [(it["at_us"], it["value"]) for it in own if it["name"] == "role"], server)


def roles(name: str, drawn: list[tuple[int, str]], server: Server) -> Judged:
    """A picture infers the roles. It must not show a leader when the server told the test that it is none."""
    for at, answer in server.messages["told"]:
        before = [role for since, role in drawn if since < at]
        around = before[-1:] + [role for since, role in drawn if at <= since <= at + TOLERANCE_US]
        if before and answer.endswith("false)"):
            yield f"the picture has {name} as a leader at {at} us", set(around) != {"Leader"}


def is_true_label(label: str, at_us: int, server: Server) -> bool | None:
    """Whether a label in the picture is true, or `None` if the probes cannot judge it."""
    if match := re.match(r"leads term (\d+): (\d+) of (\d+) votes", label):
        term, votes, voters = map(int, match.groups())
        answers = [value for at, value in server.messages["voters"] if at <= at_us]
        real = len(set(scalars(answers[-1])[1:])) if answers else 1 + len(server.peers())
        return voters == real and votes <= 1 + server.vote_count(term)
    if match := re.match(r"(?:candidate in|leads|says: .*|refuses:|refuses, and stays in) term (\d+)", label):
        return server.had(term=int(match[1]))
    if match := re.match(r"(votes|no vote) for (\d+)", label):
        wanted = ("vote", int(match[2]), match[1] == "votes")
        return any((it.method, it.sender, it.is_accepted) == wanted for it in server.exchanges)
    return None
