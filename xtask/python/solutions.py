"""The correct solutions of the project as sources, and the bugs that go into them.

`solutions.py FOLDER NAME...` writes solutions as submissions.
"""

import sys
import tomllib
from dataclasses import dataclass
from pathlib import Path
from typing import Any

ROOT = Path(__file__).parents[2]
# The lab of each crate that students write.
LABS = {"kvsrv": 1, "raft": 2, "kvraft": 3, "shardctrler": 4, "shardkv": 4}
IMPLEMENTATIONS = tomllib.loads((ROOT / "selftest/implementations.toml").read_text(encoding="utf-8"))["implementation"]
# The solutions that share no code with the reference. An adapter of a library cannot be built like a submission.
OTHERS = ["deadlines", *(it["name"] for it in IMPLEMENTATIONS if not it.get("library"))]

# The text of each file, by its path in a submission.
Sources = dict[str, str]
# One replacement, with the fields `file`, `find` and `replace`, as in the catalogue of mutants.
Change = dict[str, str]


class DoesNotFit(Exception):
    """The text that a change replaces is not in its file exactly once."""


@dataclass(frozen=True)
class Bug:
    name: str
    solution: str
    # The rules that it breaks, the main one first. Most generated bugs have no label.
    rules: list[str]
    changes: list[Change]

    @property
    def crates(self) -> set[str]:
        return {crate_of(change["file"]) for change in self.changes}


def crate_of(file: str) -> str:
    return file.split("/")[0]


def read_toml(file: Path) -> dict[str, Any]:
    return tomllib.loads(file.read_text(encoding="utf-8"))


def read_crate(crate: str, folder: Path) -> Sources:
    files = sorted(folder.glob("src/**/*.rs"))
    return {f"{crate}/{file.relative_to(folder)}": file.read_text(encoding="utf-8") for file in files}


def read_crates(folder: Path) -> Sources:
    return {name: text for crate in LABS for name, text in read_crate(crate, folder / crate).items()}


def changed(sources: Sources, changes: list[Change]) -> Sources:
    sources = dict(sources)
    for change in changes:
        text = sources.get(change["file"], "")
        if (count := text.count(change["find"])) != 1:
            raise DoesNotFit(f"{change['file']} has this text {count} times:\n{change['find']}")
        sources[change["file"]] = text.replace(change["find"], change["replace"])
    return sources


def after_deadlines(*names: str) -> Sources:
    folder = ROOT / "selftest/deadlines"
    overlays = {it["name"]: it.get("overlays") for it in read_toml(folder / "solutions.toml")["solution"]}
    sources = read_crates(ROOT / "handout")
    for overlay in [overlay for name in names for overlay in overlays[name]]:
        sources |= read_crates(folder / overlay)
        if (edits := folder / overlay / "changes.toml").exists():
            sources = changed(sources, read_toml(edits)["change"])
    return sources


def solution(name: str) -> Sources:
    """The sources of a solution: `reference`, one of OTHERS, or a solution of lab 5.

    The result has only the crates that the solution implements itself.
    """
    if name == "reference":
        return read_crates(ROOT)
    if name == "deadlines":
        return after_deadlines("1B", "4B")
    if name == "extended":
        return read_crates(ROOT) | read_crates(ROOT / "selftest/extended")
    if name == "joint":
        return solution("extended") | read_crate("raft", ROOT / "selftest/extended/joint")
    if name in ["5A", "5B", "5C"]:
        return {file: text for file, text in after_deadlines(name).items() if crate_of(file) == "raft"}
    folder = ROOT / "selftest/independent" / name
    return read_crate("raft", folder) | read_crates(folder)


def with_all_crates(name: str) -> Sources:
    """The sources of a solution, with the reference's crates in place of those that it lacks."""
    own = solution(name)
    crates = {crate_of(file) for file in own}
    return own | {file: text for file, text in solution("reference").items() if crate_of(file) not in crates}


def write(sources: Sources, folder: Path) -> None:
    for name, text in sources.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text, encoding="utf-8")


def write_class(names: list[str], folder: Path) -> None:
    for name in names:
        write(with_all_crates(name), folder / f"solution-{name}")


def read_bugs(file: Path) -> list[Bug]:
    return [Bug(it["name"], it["solution"], it["rules"], it["change"]) for it in read_toml(file)["mistake"]]


def catalogue() -> list[Bug]:
    """The mutants of the reference of labs 1 to 4."""
    return [
        Bug(mutant["name"], "reference", [way["id"][:-1], *mutant.get("beside", [])], mutant["change"])
        for file in sorted((ROOT / "selftest/mutants").glob("*.toml"))
        for way in read_toml(file)["break"]
        for mutant in way.get("mutant", [])
        if "base" not in mutant
    ]


if __name__ == "__main__":
    write_class(sys.argv[2:], Path(sys.argv[1]))
