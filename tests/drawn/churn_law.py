"""Checks on random scenarios that a gate never passes new term churn.

usage: churn_law.py PROGRAM FOLDER FIRST_SEED LAST_SEED
Each scenario gets a change that may depose healthy leaders. Churn is new if, on every seed, some leader has four
unplanned elections after the change, and there was no churn before it. Neither `compare` nor a baseline may then pass.
The elections are read from the metrics, so the law also fails if the harm overlooks them.

The law needs two provisos. Gates use a sign test, so churn on a few seeds may be chance. And a cluster that ended
without a leader could not show its churn, so a change that gives it one may pass."""
import csv
import random
import sys
from collections.abc import Iterator

from laws.case import Case, require
from laws.runner import law, main
from scenario_facts import Json

KRAFT = ["kraft-3.9", "kraft-4.0", "kraft-4.3"]
RUNS = ["--runs", "10", "--jobs", "1"]  # the fewest seeds on which the sign test can reject
LIMIT = 4
EXCLUDING_HARMS = {"term-churn", "safety", "no-leader", "partitions-down"}


def raft_change(chance: random.Random) -> tuple[Json, str]:
    """Returns a cluster, and a setting that makes its heartbeats late."""
    raft = {"preset": "paper", "pre_vote": False, "check_quorum": chance.random() < 0.5}
    return ({"cluster": {"nodes": chance.choice([3, 4, 5]), "raft": raft}},
            f'network.latency={{"exponential": "{chance.randint(50, 110)}ms"}}')


def partition_change(chance: random.Random) -> tuple[Json, str]:
    """Returns a cluster with a topic, and a setting that makes its elector suspect healthy leaders."""
    topics = [{"name": "t", "partitions": chance.randint(1, 3), "replication_factor": chance.randint(1, 3)}]
    if chance.random() < 0.5:
        return ({"cluster": {"nodes": 3, "raft": {"preset": "chronik-2.2.3"}}, "topics": topics,
                 "elector": {"rules": "fixed"}}, "elector.rules=chronik-2.2.3")
    cluster = {"nodes": ["b1", "b2", "b3", "c1"], "controllers": ["c1"], "raft": {"preset": chance.choice(list(KRAFT))}}
    return ({"cluster": cluster, "topics": topics, "elector": {"rules": "kraft"},
             "network": {"latency": {"uniform": ["1ms", "300ms"]}}}, f"elector.timeout={chance.randint(2010, 2100)}ms")


def sweep(case: Case, *flags: str) -> list[dict[str, str]]:
    return list(csv.DictReader(case.command("sweep", "s.json", *RUNS, "--format", "csv", *flags).splitlines()))


def has_churn(run: dict[str, str], partitions: int) -> bool:
    """If the partitions average more than three elections, one of them has four."""
    return int(run["elections.unplanned"]) >= LIMIT or int(run.get("partition.spurious", 0)) > (LIMIT - 1) * partitions


@law("Raft", "partition", "compare", "baseline")
def gate_stops_new_churn(case: Case) -> Iterator[str]:
    """Neither `compare` nor a baseline passes a change that adds term churn on every seed."""
    chance, kind = case.chance, "Raft" if case.seed % 2 else "partition"
    scenario, setting = (raft_change if kind == "Raft" else partition_change)(chance)
    seconds = chance.randint(12, 20) if kind == "Raft" else chance.randint(80, 110)
    scenario["duration"] = f"{seconds}s"
    if chance.random() < 0.6:
        scenario["timeline"] = [{"at": f"{seconds // 2}s", "do": chance.choice(["crash", "pause", "isolate"]),
                                 "node": "random", "for": f"{seconds * chance.randint(10, 200)}ms"}]
    if chance.random() < 0.3:
        scenario["expected_harms"] = ["term-churn"]
    case.save("s", scenario)
    partitions = sum(topic["partitions"] for topic in scenario.get("topics", []))
    require(all(has_churn(run, partitions) for run in sweep(case, "--set", setting)))
    require(not any(has_churn(run, partitions) or EXCLUDING_HARMS & set(run["harms"].split()) for run in sweep(case)))
    gate = chance.choice([["compare", "s.json", "--strict", *RUNS], ["baseline", "check", "s.json", "--jobs", "1"]])
    if gate[0] == "baseline":
        case.command("baseline", "save", "s.json", *RUNS)
    case.counts.update([kind, gate[0]])
    verdict = case.command(*gate, "--set", setting).splitlines()[0]
    if not verdict.startswith("FAIL"):
        yield f"{' '.join(gate)} --set '{setting}' says: {verdict}"


if __name__ == "__main__":
    sys.exit(main(__doc__))
