"""Measures the cost and the yield of the random runs, in the working tree and in a release. See .ci/search."""

import argparse
import json
import os
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path
from statistics import geometric_mean, mean

from solutions import ROOT

PARTS = ["1R", "2R", "3R", "4R"]
# The mutants that the random runs of release 0.6.0 catch most rarely, without those that no random run catches.
RARE = {
    "2R": ["B3a", "C6c", "E3f", "E12a", "E12a2", "L3f", "L5a", "N2a", "N2c", "N5b2", "N5b3", "N7c", "P1g2", "P1g3"],
    "3R": ["K8e"],
    "4R": ["M5a2", "M8b2", "M8e", "M9b", "M9c"],
}
GRADING_RUNS = 10
# The speed of the machine drifts, so the trees take turns in this many rounds.
COST_ROUNDS = 3
# Each mutant is searched this many times, each time with seeds of its own and until the first catch.
SEARCHES, SEEDS_MAX = 3, 8


@dataclass(frozen=True)
class Yield:
    """The seeds that all searches for one mutant have used, and how many searches have caught it."""

    seeds: int
    catches: int

    def cpu_s(self, seed_cpu_s: float) -> float:
        """Without a catch this is only a lower bound: the next seed might have caught the mutant."""
        return seed_cpu_s * self.seeds / max(self.catches, 1)

    def words(self, seed_cpu_s: float) -> str:
        return f"{'' if self.catches else '> '}{self.cpu_s(seed_cpu_s):.1f}"


def run(command: list[str], tree: Path, codes: tuple[int, ...] = (0,)) -> None:
    done = subprocess.run(command, cwd=tree, capture_output=True, text=True, env={**os.environ, "LC_ALL": "C"})
    if done.returncode not in codes:
        print(f"`{' '.join(command)}` has failed in {tree}:\n{done.stdout[-3000:]}{done.stderr[-3000:]}", file=sys.stderr)
        sys.exit(120)


def unpack(release: str) -> Path:
    tree = ROOT / "target/search" / release
    if not (tree / "grade.sh").exists():
        tree.mkdir(parents=True, exist_ok=True)
        run(["git", "archive", "--output", f"{tree}.tar", release], ROOT)
        run(["tar", "-x", "-f", f"{tree}.tar"], tree)
    return tree


def grading_cpu_s(tree: Path, part: str, runs: int) -> float:
    # A release without this flag always uses the optimised build.
    has_profiles = "--profile" in (tree / "grader/help/grade.txt").read_text(encoding="utf-8")
    grade = ["./grade.sh", part, "--clock", "virtual", "--runs", str(runs), *(["--profile", "release"] * has_profiles)]
    with tempfile.NamedTemporaryFile("r") as output:
        run(["perf", "stat", "--event", "task-clock", "--field-separator", ",", "--output", output.name, *grade], tree)
        amount, unit = next(line for line in output if "task-clock" in line).split(",")[:2]
    return float(amount) / (1e3 if unit == "msec" else 1e9)


def seed_cpu_s(tree: Path, part: str) -> float:
    """The CPU time of one run of each test. The difference leaves out the start of a grading."""
    return (grading_cpu_s(tree, part, 1 + GRADING_RUNS) - grading_cpu_s(tree, part, 1)) / GRADING_RUNS


def mean_seed_cpu_s(trees: list[Path], part: str) -> list[float]:
    for tree in trees:
        grading_cpu_s(tree, part, 1)  # It builds the battery.
    rounds = [[seed_cpu_s(tree, part) for tree in trees] for _ in range(COST_ROUNDS)]
    return [mean(column) for column in zip(*rounds)]


def search(tree: Path, part: str) -> dict[str, Yield]:
    with tempfile.TemporaryDirectory() as folder:
        file = Path(folder) / "rows.json"
        flags = ["--tests", f"{part}::", "--gradings", str(SEARCHES), "--seeds", str(SEEDS_MAX), "--json", str(file)]
        run(["./grade.sh", "mutants", *RARE[part], *flags], tree, codes=(0, 1))
        rows = json.loads(file.read_text(encoding="utf-8"))["rows"]
    return {row["name"]: Yield(row["seeds"], row["caught"] + row["panicked"]) for row in rows}


def print_row(name: str, old: str, new: str, ratio: float) -> None:
    print(f"{name:<28} {old:>8} {new:>8} {ratio:>6.2f}", flush=True)


def main() -> int:
    parser = argparse.ArgumentParser(prog=".ci/search")
    parser.add_argument("--release", default="dc24abcd")
    parser.add_argument("--only-cost", action="store_true")
    args = parser.parse_args()
    trees = [unpack(args.release), ROOT]

    print(f"{'CPU seconds of a grading':<28} {args.release[:8]:>8} {'now':>8} {'ratio':>6}", flush=True)
    costs = {}
    for part in PARTS:
        old, new = costs[part] = mean_seed_cpu_s(trees, part)
        print_row(part, f"{GRADING_RUNS * old:.1f}", f"{GRADING_RUNS * new:.1f}", new / old)
    old_sum, new_sum = (GRADING_RUNS * sum(column) for column in zip(*costs.values()))
    print_row("all R parts", f"{old_sum:.1f}", f"{new_sum:.1f}", new_sum / old_sum)

    if not args.only_cost:
        print("\nCPU seconds to a catch", flush=True)
        ratios = []
        for part, names in RARE.items():
            (old, new), (old_rows, new_rows) = costs[part], [search(tree, part) for tree in trees]
            for name in names:
                ratios.append(new_rows[name].cpu_s(new) / old_rows[name].cpu_s(old))
                print_row(name, old_rows[name].words(old), new_rows[name].words(new), ratios[-1])
        print_row("geometric mean", "", "", geometric_mean(ratios))
    return int(old_sum < new_sum)


if __name__ == "__main__":
    sys.exit(main())
