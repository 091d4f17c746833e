"""Compares the facts of failures with the real states and messages of their servers.

`audit.py FOLDER [MUTANT...]` reads what `./grade.sh mutants --audit --reports FOLDER` has written.
"""

import argparse
import json
import re
import sys
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import consistency
import reasons  # noqa: F401 (it registers its claims)
from claims import CLAIMS
from figures import publish
from truth import Server, read_servers

# These reasons only refer to other lines of the failure, or to its test.
NO_FACT = re.compile("the (?:facts above|earlier facts) |this test targets it|the assertion names it")


@dataclass
class Audit:
    failure_count: int = 0
    # The failures with at least one compared fact, and these facts.
    audited_count: int = 0
    fact_count: int = 0
    # The facts that may be about the beginning of a long run, whose truth is not kept.
    unknown_count: int = 0
    false_facts: list[str] = field(default_factory=list)
    # The reasons that state a fact, and those of them that no claim reads.
    reason_count: int = 0
    unread_reasons: list[str] = field(default_factory=list)

    def add(self, mutant: str, run: dict[str, Any]) -> None:
        self.failure_count += 1
        if run["variables"] is None:
            return
        failure, variables = run["failure"], run["variables"]
        servers, before = read_servers(variables), self.fact_count
        compared = [
            *sentences(failure, servers),
            *consistency.parameters(failure, servers),
            *consistency.picture(failure, variables.get("drawn", []), servers),
        ]
        known = [it for it in compared if it[1] or not variables["is_cut"]]
        self.unknown_count += len(compared) - len(known)
        for words, is_true in [*known, *consistency.times(failure)]:
            self.fact_count += 1
            if not is_true:
                self.false_facts.append(f"{mutant}, {failure['test']}, seed {run['seed']}: {words}")
        self.audited_count += before < self.fact_count
        for reason in {it["reason"] for it in failure["guesses"] if not NO_FACT.match(it["reason"])}:
            self.reason_count += 1
            if not any(pattern.search(reason) for pattern, _ in CLAIMS):
                self.unread_reasons.append(reason)

    def errors(self, needs_facts: bool) -> list[str]:
        if needs_facts and not self.fact_count:
            return ["the audit has compared no fact"]
        return [f"a failure has a false fact: {fact}" for fact in self.false_facts]

    def summary(self) -> str:
        return (
            f"The audit compared {self.fact_count:,} facts in {self.audited_count:,} of {self.failure_count:,} failures, "
            f"and found {len(self.false_facts)} false. It could not judge {self.unknown_count} more."
        )


def sentences(failure: dict[str, Any], servers: dict[str, Server]) -> consistency.Judged:
    for group, text in passages(failure):
        for pattern, check in CLAIMS:
            for match in pattern.finditer(text):
                name = f"server {match['server']}"
                server = servers.get(f"{name} of {group}") or servers.get(name)
                if server and not is_played(name, failure) and (is_true := check(server, match)) is not None:
                    yield match[0], is_true


def is_played(name: str, failure: dict[str, Any]) -> bool:
    """Whether the test sends the requests of this server."""
    subjects = (re.search(r"in their names to (server \d+)", fact["words"]) for fact in failure["facts"])
    return any(subject and subject[1] != name for subject in subjects)


def passages(failure: dict[str, Any]) -> list[tuple[str, str]]:
    """The texts of a failure, each with the group whose servers it names only by their numbers."""
    found = []
    for facts in [failure["facts"], failure.get("trail", []), *(it["facts"] for it in failure["earlier"])]:
        text = "\n".join(fact["words"] for fact in facts)
        found.append(("".join(re.findall("these are servers of (.*)", text)), text))
    for line in failure["servers"]:
        group, _, words = line.rpartition(": ")
        found.append((group, f"server {words}"))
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
    parser.add_argument("--allow-no-facts", action="store_true")
    options = parser.parse_args()
    named = [options.folder / f"{name}.json" for name in options.mutants]
    result = audit(named or sorted(options.folder.glob("*.json")))
    publish(
        f"false facts in the {result.audited_count:,} of {result.failure_count:,} failures that the audit can read",
        f"{len(result.false_facts)} of {result.fact_count:,}; it could not judge {result.unknown_count} more",
    )
    publish("reasons whose facts the audit cannot read", f"{len(result.unread_reasons)} of {result.reason_count}")
    errors = result.errors(needs_facts=not options.allow_no_facts)
    for error in errors:
        print(error, file=sys.stderr)
    return 1 if errors else 0


if __name__ == "__main__":
    sys.exit(main())
