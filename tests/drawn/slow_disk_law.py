"""Checks on the Raft clusters of random incidents that a slow disk is judged alike as hardware and as a fault.

usage: slow_disk_law.py PROGRAM FOLDER FIRST_SEED LAST_SEED
Each cluster's disk is written as `disk.fsync`, as a `disk-slow` fault that lasts for the whole run, and as that fault in
pieces. If one form has term-churn or backlog on all of ten seeds, the others must have it on some. Other harms may differ,
because the forms do not mean quite the same. Half of the clusters with stalls also have a harmless flap, in all forms."""
import random
import sys
from collections import Counter
from collections.abc import Iterator

from incident_edits import raft_seed, small_incident
from laws.case import Case
from laws.runner import law, main
from scenario_facts import Json, election_timeout_ms, ms, workload

RUNS = 10
HARMS = ("term-churn", "backlog")


def random_disk(chance: random.Random, timeout_ms: int, stalls: bool) -> Json:
    """Returns the write time of a disk that stalls now and then, or of one that is always slow."""
    if not stalls:
        return {"lognormal": [f"{chance.randint(300, 1200)}ms", chance.choice([0.1, 0.3, 0.6])]}
    share, stall_ms = chance.randint(2, 10) / 100, int(timeout_ms * chance.uniform(0.5, 1.5))
    return {"mixture": [[round(1 - share, 2), "3ms"], [share, {"uniform": [f"{stall_ms}ms", f"{2 * stall_ms}ms"]}]]}


def in_pieces(chance: random.Random, fault: Json, duration_ms: int) -> Json:
    """Returns the keys of a scenario that repeats the fault, with brief breaks or overlaps."""
    every_ms = duration_ms // chance.randint(50, 200)
    piece = fault | {"for": f"{every_ms + chance.choice([-5, -1, 0, 100])}ms"}
    if chance.random() < 0.5:
        return {"chaos": [piece | {"every": f"{every_ms}ms"}], "timeline": [piece | {"at": "0s"}]}
    return {"timeline": [piece | {"at": f"{at_ms}ms"} for at_ms in range(0, duration_ms, every_ms)]}


def all_forms(case: Case) -> dict[str, Json]:
    chance, stalls = case.chance, case.seed % 2 == 1
    common = small_incident(raft_seed(case.seed), ["crash"])
    timeout_ms = election_timeout_ms(common)
    fsync = random_disk(chance, timeout_ms, stalls)
    duration_ms = timeout_ms * (chance.randint(60, 100) if stalls else chance.randint(12, 25))
    del common["disk"]
    common["duration"] = ms(duration_ms)
    common["clients"][0]["timeout"] = chance.choice(["5s", "10s"])
    workload(common)["every"] = ms(timeout_ms / chance.randint(3, 8))
    flaps = [{"at": "0s", "do": "flap", "node": "n3", "down": "20ms", "up": f"{timeout_ms}ms"}] if case.seed % 4 == 1 else []
    fault = {"do": "disk-slow", "node": "all", "fsync": fsync}
    pieces = in_pieces(chance, fault, duration_ms)
    return {"hardware": common | {"disk": {"fsync": fsync}, "timeline": flaps},
            "fault": common | {"timeline": [fault | {"at": "0s"}, *flaps]},
            "pieces": common | pieces | {"timeline": pieces["timeline"] + flaps}}


def count_harms(case: Case, form: str, scenario: Json) -> Counter[str]:
    """Returns how many of the runs had each harm."""
    return Counter(harm for run in case.sweep(form, scenario, range(1, RUNS + 1)) for harm in run["harms"].split())


@law(*HARMS)
def forms_are_judged_alike(case: Case) -> Iterator[str]:
    """A harm that one form of a slow disk has on all seeds, the other forms have on some.

    The exception is a cluster that never elects a leader. Its run goes on after `duration`, when the pieces have ended,
    and so counts more terms. The pieces must then show a long outage."""
    runs = {form: count_harms(case, form, scenario) for form, scenario in all_forms(case).items()}
    if runs["hardware"]["no-leader"] == RUNS:
        pieces = runs.pop("pieces")
        if not pieces["long-outage"] + pieces["no-leader"]:
            yield "no leader is elected on the hardware, but the pieces cause no long outage"
    for harm in HARMS:
        fewest, *_, most = sorted(counts[harm] for counts in runs.values())
        case.counts[harm] += most == RUNS
        if most == RUNS and not fewest:
            yield f"runs with {harm}: " + ", ".join(f"{counts[harm]} as {form}" for form, counts in runs.items())


if __name__ == "__main__":
    sys.exit(main(__doc__))
