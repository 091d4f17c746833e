"""Compares the facts of failures with the real states and messages of their servers.

`audit.py FOLDER [MUTANT...]` reads what `./grade.sh mutants --audit --reports FOLDER` has written.
"""

import argparse
import json
import re
import sys
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import consistency
import reasons  # noqa: F401 (it registers its claims)
from claims import CLAIMS, Match
from figures import publish
from truth import Server, read_servers

# Matches the reasons that state no fact: they only refer to other lines of the failure, or to its
# test.
NO_FACT = re.compile("the (?:facts above|facts under `other`|earlier facts) |this test targets it|the assertion names it|the first step of")
# The audit can judge only sentences that name a server.
ABOUT_SERVER = re.compile(r"\b(?:server|leader) \d")
# The audit fails if it can read less than these shares, so that a rewording cannot switch it off.
SENTENCES_MIN = 0.5
REASONS_MIN = 0.55


@dataclass
class Audit:
    failure_count: int = 0
    # The number of failures with at least one compared fact, and the number of those facts.
    audited_count: int = 0
    fact_count: int = 0
    # The facts that cannot be judged: they may be about the beginning of a long run, whose recorded
    # values were dropped.
    unknown_count: int = 0
    false_facts: list[str] = field(default_factory=list)
    # The sentences of facts and trails that name a server, and those of them with a compared fact.
    sentence_count: int = 0
    read_sentence_count: int = 0
    # The reasons for guesses that state a fact, and those of them that match no pattern in CLAIMS.
    reason_count: int = 0
    unread_reasons: list[str] = field(default_factory=list)

    def add(self, mutant: str, run: dict[str, Any]) -> None:
        self.failure_count += 1
        if run["variables"] is None:
            return
        failure = run["failure"]
        variables = run["variables"]
        servers = read_servers(variables)
        before = self.fact_count
        compared = [
            *sentences(failure, servers),
            *consistency.parameters(failure, servers),
            *consistency.picture(failure, variables.get("drawn", []), servers),
        ]
        known = [it for it in compared if it[1] or not variables["is_cut"]]
        self.unknown_count += len(compared) - len(known)
        for sentence, is_true in [*known, *consistency.times(failure)]:
            self.fact_count += 1
            if not is_true:
                self.false_facts.append(f"{mutant}, {failure['test']}, seed {run['seed']}: {sentence}")
        self.audited_count += before < self.fact_count
        self.count_sentences(failure, servers)
        for reason in {it["reason"] for it in failure["guesses"] if not NO_FACT.match(it["reason"])}:
            self.reason_count += 1
            if not any(pattern.search(reason) for pattern, _ in CLAIMS):
                self.unread_reasons.append(reason)

    def count_sentences(self, failure: dict[str, Any], servers: dict[str, Server]) -> None:
        for group, text in fact_passages(failure):
            spans = [match.span() for match, _ in judge(text, group, failure, servers)]
            for line in re.finditer(r".+", text):
                if ABOUT_SERVER.search(line[0]):
                    self.sentence_count += 1
                    self.read_sentence_count += any(start < line.end() and line.start() < end for start, end in spans)

    def errors(self, has_floor: bool) -> list[str]:
        errors = [f"a failure has a false fact: {fact}" for fact in self.false_facts]
        for what, read_count, count, floor in [
            ("sentences about a server", self.read_sentence_count, self.sentence_count, SENTENCES_MIN),
            ("reasons", self.reason_count - len(self.unread_reasons), self.reason_count, REASONS_MIN),
        ]:
            if has_floor and (count == 0 or read_count < floor * count):
                errors.append(
                    f"the audit can read {read_count} of {count} {what}, and must read {floor:.0%};"
                    " give the new wording a pattern in xtask/python/claims.py or reasons.py"
                )
        return errors

    def summary(self) -> str:
        return (
            f"The audit compared {self.fact_count:,} facts in {self.audited_count:,} of {self.failure_count:,} failures, "
            f"and found {len(self.false_facts)} false. It could not judge {self.unknown_count} more."
        )


def sentences(failure: dict[str, Any], servers: dict[str, Server]) -> consistency.Judged:
    for group, text in passages(failure):
        for match, is_true in judge(text, group, failure, servers):
            yield match[0], is_true


def judge(text: str, group: str, failure: dict[str, Any], servers: dict[str, Server]) -> Iterator[tuple[Match, bool]]:
    for pattern, check in CLAIMS:
        for match in pattern.finditer(text):
            name = f"server {match['server']}"
            server = servers.get(f"{name} of {group}") or servers.get(name)
            if server and not is_scripted(name, failure) and (is_true := check(server, match)) is not None:
                yield match, is_true


def is_scripted(name: str, failure: dict[str, Any]) -> bool:
    """Whether this server is a scripted peer: the test sends requests in its name."""
    subjects = (re.search(r"in their names to (server \d+)", fact["words"]) for fact in failure["facts"])
    return any(subject and subject[1] != name for subject in subjects)


def fact_passages(failure: dict[str, Any]) -> list[tuple[str, str]]:
    """The facts and the trail of a failure, as pairs of a group and a text.

    The group is the one that a bare server number in the text refers to.
    """
    found = []
    for facts in [failure["facts"], failure.get("trail", []), *(it["facts"] for it in failure["earlier"])]:
        text = "\n".join(fact["words"] for fact in facts)
        found.append(("".join(re.findall("these are servers of (.*)", text)), text))
    return found


def passages(failure: dict[str, Any]) -> list[tuple[str, str]]:
    """All texts of a failure, as pairs like those of `fact_passages`."""
    found = fact_passages(failure)
    for line in failure["servers"]:
        group, _, sentence = line.rpartition(": ")
        found.append((group, f"server {sentence}"))
    found += [("", line) for line in failure.get("voters", [])]
    return found + [("", guess["reason"]) for guess in failure["guesses"]]


def audit(files: list[Path]) -> Audit:
    result = Audit()
    for file in files:
        for run in json.loads(file.read_text(encoding="utf-8"))["failures"]:
            result.add(file.stem, run)
    return result


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder", type=Path)
    parser.add_argument("mutants", nargs="*")
    parser.add_argument("--allow-no-facts", action="store_true", help="for a selection: demand no share of facts")
    options = parser.parse_args()
    named = [options.folder / f"{name}.json" for name in options.mutants]
    result = audit(named or sorted(options.folder.glob("*.json")))
    publish(
        f"false facts in reports (the audit read {result.audited_count:,} of {result.failure_count:,} reports)",
        f"{len(result.false_facts)} of {result.fact_count:,}, with {result.unknown_count} undecided",
    )
    publish("sentences about a server that the audit can read", f"{result.read_sentence_count:,} of {result.sentence_count:,}")
    publish("reasons for guesses that the audit cannot check", f"{len(result.unread_reasons)} of {result.reason_count}")
    errors = result.errors(has_floor=not options.allow_no_facts)
    for error in errors:
        print(error, file=sys.stderr)
    return 1 if errors else 0


if __name__ == "__main__":
    sys.exit(main())
