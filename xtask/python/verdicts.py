"""Reads the results that .ci/prove has collected, and finds what is wrong with them."""

import json
import re
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from audit import Audit, audit

# The Rafts that must have results: each has a folder here.
INDEPENDENT = Path(__file__).parents[2] / "selftest/independent"


@dataclass(frozen=True)
class Row:
    """A mutant or a variant. docs/mutants.md describes these fields of the matrix."""

    name: str
    lab: int | None = None
    panics: bool = False
    caught: int = 0
    panicked: int = 0
    undecided: int = 0
    accused: int = 0
    own: int = 0
    runs: int = 0
    # The failures in all tests, also in those that may fail a variant.
    failures: int = 0

    @property
    def is_caught(self) -> bool:
        """A panic counts only if it is the mistake itself."""
        return 0 < self.caught or (self.panics and 0 < self.panicked)

    @property
    def loses_points(self) -> bool:
        return 0 < self.caught + self.panicked


@dataclass(frozen=True)
class Stress:
    """The runs of an independent Raft with some features."""

    name: str
    runs: int
    passed: int
    inconclusive: int

    @property
    def failed(self) -> int:
        return self.runs - self.passed - self.inconclusive


@dataclass(frozen=True)
class Proof:
    mutants: list[Row]
    variants: list[Row]
    independent: list[Stress]
    # The seeds for each test of correct code.
    seeds: int
    audit: Audit

    def mistakes(self) -> list[str]:
        """A sentence for each wrong verdict or fact, and for each run of correct code that has none."""
        found = [f"a failure has a false fact: {fact}" for fact in self.audit.false_facts]
        if not self.audit.fact_count:
            found.append("the audit has compared no fact")
        for row in self.mutants:
            if not row.is_caught:
                found.append(f"the mutant {row.name} survives")
            if row.accused:
                found.append(f"a first line accuses a rule that the mutant {row.name} keeps")
        for row in self.variants:
            if row.loses_points:
                found.append(f"the variant {row.name} loses points")
            if row.undecided or not row.runs:
                found.append(f"the variant {row.name} has tests without a verdict")
        for raft in self.independent:
            if raft.failed:
                found.append(f"the independent Raft {raft.name} loses points")
            if raft.inconclusive or not raft.runs:
                found.append(f"the independent Raft {raft.name} has tests without a verdict")
        return found


class Incomplete(Exception):
    """Some results are missing, so there is nothing to judge."""


def read(folder: Path) -> Proof:
    mutants, variants = (read_matrix(folder / name) for name in ["mutants.json", "variants.json"])
    files = sorted((folder / "independent").glob("*.txt"))
    independent = [parse_stress(file.stem, file.read_text()) for file in files]
    measured = {raft.name.split(",")[0] for raft in independent}
    for manifest in sorted(INDEPENDENT.glob("*/Cargo.toml")):
        if manifest.parent.name not in measured:
            raise Incomplete(f"the independent Raft {manifest.parent.name} has no results")
    try:
        facts = audit([folder / "reports" / f"{row['name']}.json" for row in mutants["rows"]])
    except OSError as error:
        raise Incomplete(f"a report cannot be read: {error}") from error
    return Proof(parse_rows(mutants), parse_rows(variants), independent, variants["seeds"], facts)


def read_matrix(file: Path) -> dict[str, Any]:
    try:
        matrix: dict[str, Any] = json.loads(file.read_text())
    except (OSError, ValueError) as error:
        raise Incomplete(f"{file} cannot be read: {error}") from error
    if matrix["interrupted"] or not matrix["rows"]:
        raise Incomplete(f"{file} does not have all rows")
    return matrix


def parse_rows(matrix: dict[str, Any]) -> list[Row]:
    copied = ["name", "lab", "panics", "caught", "panicked", "undecided", "accused", "own"]
    return [
        Row(
            **{field: row[field] for field in copied},
            runs=sum(test["runs"] for test in row["tests"].values()),
            failures=sum(test["caught"] for test in row["tests"].values()),
        )
        for row in matrix["rows"]
    ]


def parse_stress(name: str, table: str) -> Stress:
    """`table` has a line like `total 1,618 runs: 1,585 passed, 33 failed; 12 runs a second`."""
    line = re.search(r"^total (\d+) runs?: ([^;\n]*)", table.replace(",", ""), re.MULTILINE)
    if line is None:
        raise Incomplete(f"the independent Raft {name} was not run")
    counts = {verdict: int(count) for count, verdict in re.findall(r"(\d+) (\w+)", line[2])}
    return Stress(name, int(line[1]), counts.get("passed", 0), counts.get("inconclusive", 0))
