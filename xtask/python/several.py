"""Measures whether a report lists a cause for each bug, if a solution has several bugs at once."""

import random
from itertools import combinations, islice
from statistics import mean

from figures import publish
from gradings import Case, Failure, Report, grade, named_rules
from solutions import Bug, DoesNotFit, catalogue

# Each plan has the crates to grade, and the numbers of mutants, pairs and triples to draw from
# them. Each mutant is reused in several combinations, because it must also be graded alone.
PLANS = [
    ({"raft"}, 20, 24, 6),
    ({"kvraft"}, 7, 8, 2),
    ({"raft", "kvraft"}, 6, 6, 1),
    ({"shardctrler"}, 5, 4, 1),
    ({"shardkv"}, 4, 3, 1),
    ({"kvsrv"}, 5, 3, 1),
]


def draw_mutants(crates: set[str], count: int, dice: random.Random) -> list[Bug]:
    """Draws the same number of mutants for each crate, all of different rules."""
    drawn: list[Bug] = []
    for crate in sorted(crates):
        own = [it for it in catalogue() if it.crates == {crate}]
        dice.shuffle(own)
        drawn += list({it.rules[0]: it for it in own}.values())[: count // len(crates)]
    return drawn


def combine(mutants: list[Bug], crates: set[str], size: int, count: int, dice: random.Random) -> list[Case]:
    """Up to `count` combinations of `size` mutants that change all these crates, compile, and fail."""
    cases = [Case(list(it), crates) for it in combinations(mutants, size)]
    dice.shuffle(cases)
    fitting = filter(fits, cases)
    found: list[Case] = []
    while more := list(islice(fitting, count - len(found))):
        grade(more)
        found += filter(has_failed, more)
    return found


def fits(case: Case) -> bool:
    try:
        case.sources()
    except DoesNotFit:
        return False
    return {crate for it in case.bugs for crate in it.crates} == case.crates


def has_failed(case: Case) -> bool:
    report = case.report()
    return report is not None and bool(report["causes"])


def report_of(case: Case) -> Report:
    report = case.report()
    if report is None:
        raise SystemExit(f"{case.name} does not compile")
    return report


def likeness(example: Failure, alone: Report, rules: list[str]) -> tuple[bool, bool, bool]:
    """Scores how well a mutant explains the failure `example`. `alone` is the mutant's own report.

    The strongest evidence comes first: the mutant has the same symptom in the same test; the
    failure names one of its rules; it has the same symptom in any test.
    """
    tests = [it["failure"]["test"] for it in alone["failures"] if it["failure"]["symptom"] == example["symptom"]]
    return example["test"] in tests, bool(named_rules(example) & set(rules)), bool(tests)


def behind(example: Failure, case: Case) -> Bug | None:
    """The bug of `case` that best explains the failure, or `None` if none does."""
    found = [(likeness(example, report_of(Case([it], case.crates)), it.rules), it) for it in case.bugs]
    best, bug = max(found, key=lambda it: it[0])
    return bug if any(best) else None


def shows_all(case: Case) -> bool:
    shown = [behind(cause["example"], case) for cause in report_of(case)["causes"]]
    return all(bug in shown for bug in case.bugs)


def hides_one(case: Case) -> bool:
    shown = [behind(run["failure"], case) for run in report_of(case)["failures"]]
    return any(bug not in shown for bug in case.bugs)


def print_share(what: str, cases: list[Case], results: list[bool]) -> None:
    publish(what, f"{sum(results)} of {len(results)}")
    print("    not", *(case.name for case, is_good in zip(cases, results) if not is_good))


def draw(seed: int) -> tuple[list[Case], list[Case], list[Case]]:
    """Draws and grades single mutants, pairs and triples."""
    dice = random.Random(seed)
    singles = []
    pairs = []
    triples = []
    for crates, mutant_count, pair_count, triple_count in PLANS:
        alone = [Case([it], crates) for it in draw_mutants(crates, mutant_count, dice)]
        grade(alone)
        alone = list(filter(has_failed, alone))
        mutants = [case.bugs[0] for case in alone]
        singles += alone
        pairs += combine(mutants, crates, 2, pair_count, dice)
        triples += combine(mutants, crates, 3, triple_count, dice)
    return singles, pairs, triples


def measure(seed: int) -> None:
    singles, pairs, triples = draw(seed)
    print_share("solutions with two bugs whose report lists both", pairs, [shows_all(case) for case in pairs])
    print(f"    in {sum(map(hides_one, pairs))} pairs, no failure at all shows one of the two")
    print_share("solutions with three bugs whose report lists all", triples, [shows_all(case) for case in triples])
    count = mean(len(report_of(case)["causes"]) for case in singles)
    publish(f"causes that a report lists for one bug (mean of {len(singles)} mutants)", f"{count:.2f}")
