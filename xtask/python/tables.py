"""Makes the tables of a proof, and puts them between their marks in a page."""

import re
import zlib

from verdicts import Proof, Row

BEGIN = "<!-- .ci/prove writes the lines from here, with the checksum {checksum} -->\n"
END = "<!-- to here -->\n"
SECTION = re.compile(
    re.escape(BEGIN).replace(r"\{checksum\}", r"(\w+)") + "(.*?)" + re.escape(END), re.DOTALL
)


def table(head: list[str], rows: list[list[object]]) -> str:
    def line(cells: list[object]) -> str:
        texts = (f"{cell:,}" if isinstance(cell, int) else str(cell) for cell in cells)
        return f"| {' | '.join(texts)} |\n"

    return line(list(head)) + "|---" * len(head) + "|\n" + "".join(map(line, rows))


def of_mutants(name: str, rows: list[Row]) -> list[object]:
    return [
        name,
        len(rows),
        sum(row.is_caught for row in rows),
        sum(row.is_caught and not row.caught for row in rows),
        sum(0 < row.own for row in rows),
        sum(0 < row.accused for row in rows),
    ]


def figures(proof: Proof, version: str) -> str:
    """The section of docs/figures.md."""
    labs = sorted({row.lab for row in proof.mutants if row.lab})
    by_lab = [of_mutants(f"lab {lab}", [row for row in proof.mutants if row.lab == lab]) for lab in labs]
    mutants = table(
        ["rules", "mutants", "caught", "by their own panic", "own rule named", "wrong rule accused"],
        [*by_lab, of_mutants("all", proof.mutants)],
    )
    variants = proof.variants
    lost = sum(row.caught + row.panicked for row in variants)
    exempt = sum(row.failures for row in variants if not row.loses_points)
    correct = table(
        ["correct code", "runs", "failed", "without a verdict"],
        [
            [f"{len(variants)} variants", sum(it.runs for it in variants), lost, sum(it.undecided for it in variants)],
            *([f"`{it.name}`", it.runs, it.failed, it.inconclusive] for it in proof.independent),
        ],
    )
    return (
        f"These tables come from framework {version}.\n\n{mutants}\n{proof.audit.summary()}\n\n{correct}\n"
        f"Each test of correct code had {proof.seeds} seeds. The variants also failed {exempt} runs in tests from which\n"
        "their files exempt them.\n"
    )


def headline(proof: Proof) -> str:
    """The section of README.md."""
    caught = sum(row.is_caught for row in proof.mutants)
    fair = sum(not row.loses_points for row in proof.variants)
    rafts = {raft.name.split(",")[0] for raft in proof.independent}
    failed = {raft.name.split(",")[0] for raft in proof.independent if raft.failed}
    return table(
        ["what", "measured"],
        [
            ["mutants that a grading catches", f"{caught} of {len(proof.mutants)}"],
            ["variants that fail no test, except those from which their design is exempt", f"{fair} of {len(proof.variants)}"],
            ["independent Rafts that fail no run of the proof", f"{len(rafts - failed)} of {len(rafts)}"],
        ],
    )


def checksum(section: str) -> str:
    return f"{zlib.crc32(section.encode()):08x}"


def with_section(page: str, section: str) -> str:
    """The `page` with `section` between its marks."""
    marked = BEGIN.format(checksum=checksum(section)) + section + END
    page, count = SECTION.subn(lambda _: marked, page)
    if count != 1:
        raise ValueError(f"the page must have the marks of .ci/prove once, and has them {count} times")
    return page


def is_as_written(page: str) -> bool:
    """Whether `page` has a section that nobody has edited."""
    found = SECTION.search(page)
    return found is not None and found[1] == checksum(found[2])
