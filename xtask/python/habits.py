"""Measures whether a harmless habit hides a harmful bug in the same solution.

A habit is a variant from selftest/variants/harmless.toml: it bends a rule, but does no harm.
"""

from gradings import Case, Failure, grade
from several import print_share, report_of
from solutions import ROOT, Bug, catalogue, read_toml

HABITS = ["asks-then-saves", "own-snapshot-again", "commit-up-to-own-end"]
# Each mutant does harm in selftest/witnesses.toml. None breaks a rule that the habits bend: P1, N4, A5.
MUTANTS = ["A2a", "C1a", "E5a", "N7a"]


def pairs() -> list[Case]:
    """Each mutant with each habit. The mutant comes first."""
    mutants = {it.name: it for it in catalogue()}
    variants = {it["name"]: it for it in read_toml(ROOT / "selftest/variants/harmless.toml")["variant"]}
    habits = [Bug(name, "reference", [], variants[name]["change"]) for name in HABITS]
    return [Case([mutants[name], habit], {"raft"}) for name in MUTANTS for habit in habits]


def alone(pair: Case) -> Case:
    return Case(pair.bugs[:1], pair.crates)


def points_lost(case: Case) -> float:
    report = report_of(case)
    return float(report["points_max"] - report["points"])


def first_example(case: Case) -> Failure | None:
    causes = report_of(case)["causes"]
    return causes[0]["example"] if causes else None


def main_rule(failure: Failure) -> str | None:
    """The rule that a failure names in its first line, or else as its first guess."""
    return next((rule["id"] for rule in [failure["broken"], *failure["guesses"][:1]] if rule), None)


def shows_mutant_first(pair: Case) -> bool:
    """Whether the report lists the mutant's cause first.

    That cause must not be minor. It must name one of the mutant's rules, or the rule that comes
    first when the mutant is graded alone.
    """
    example = first_example(pair)
    own = first_example(alone(pair))
    if example is None or "minor" in example or (rule := main_rule(example)) is None:
        return False
    return rule in pair.bugs[0].rules or (own is not None and rule == main_rule(own))


def measure() -> None:
    cases = pairs()
    singles = {it.name: it for it in map(alone, cases)}
    # A habit changes the run of each seed, so one seed would mostly measure luck.
    grade([*singles.values(), *cases], ("--seeds", "10"))
    results = [shows_mutant_first(case) for case in cases]
    print(f"{'mutant':<8}{'habit':<22}{'lost alone':>10}{'lost together':>15}  first cause is the mutant's")
    for case, is_first in zip(cases, results):
        mutant, habit = case.bugs
        lost = f"{points_lost(alone(case)):>10.2f}{points_lost(case):>15.2f}"
        print(f"{mutant.name:<8}{habit.name:<22}{lost}  {'yes' if is_first else 'no'}")
    print_share("pairs of a mutant and a harmless habit in which the first cause is the mutant's", cases, results)
    losses = [points_lost(alone(case)) <= points_lost(case) for case in cases]
    print_share("those pairs that lose at least as much as the mutant alone", cases, losses)
