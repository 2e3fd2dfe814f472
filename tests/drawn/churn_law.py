"""Checks on random scenarios that a gate never passes new term churn.

usage: churn_law.py PROGRAM FOLDER FIRST_SEED LAST_SEED
Each scenario gets a change that may depose healthy leaders. Churn is new if, on every seed, some leader has four
unplanned elections after the change, and there was no churn before it. Neither `compare` nor a baseline may then pass.
The elections are read from the metrics, so the law also fails if the harm overlooks them.

The law needs two provisos. Gates use a sign test, so churn on a few seeds may be chance. And a cluster that ended
without a leader could not show its churn, so a change that gives it one may pass."""
import csv
import json
import os
import random
import shutil
import sys
from collections import Counter
from collections.abc import Iterator
from pathlib import Path

from outage_laws import Case
from outside_judge import KRAFT, Json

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


def gates_that_pass(case: Case) -> Iterator[str]:
    chance, kind = case.chance, "Raft" if case.seed % 2 else "partition"
    scenario, setting = (raft_change if kind == "Raft" else partition_change)(chance)
    seconds = chance.randint(12, 20) if kind == "Raft" else chance.randint(80, 110)
    scenario["duration"] = f"{seconds}s"
    if chance.random() < 0.6:
        scenario["timeline"] = [{"at": f"{seconds // 2}s", "do": chance.choice(["crash", "pause", "isolate"]),
                                 "node": "random", "for": f"{seconds * chance.randint(10, 200)}ms"}]
    if chance.random() < 0.3:
        scenario["expected_harms"] = ["term-churn"]
    (case.folder / "s.json").write_text(json.dumps(scenario))
    partitions = sum(topic["partitions"] for topic in scenario.get("topics", []))
    if (not all(has_churn(run, partitions) for run in sweep(case, "--set", setting))
            or any(has_churn(run, partitions) or EXCLUDING_HARMS & set(run["harms"].split()) for run in sweep(case))):
        case.counts["no new churn"] += 1
        return
    gate = chance.choice([["compare", "s.json", "--strict", *RUNS], ["baseline", "check", "s.json", "--jobs", "1"]])
    if gate[0] == "baseline":
        case.command("baseline", "save", "s.json", *RUNS)
    case.counts.update([kind, gate[0]])
    verdict = case.command(*gate, "--set", setting).splitlines()[0]
    if not verdict.startswith("FAIL"):
        yield f"{' '.join(gate)} --set '{setting}' says: {verdict}"


def main() -> int:
    if len(sys.argv) != 5:
        sys.exit(__doc__)
    counts = Counter({"failed seeds": 0})
    for seed in range(int(sys.argv[3]), int(sys.argv[4]) + 1):
        case = Case(os.path.abspath(sys.argv[1]), Path(sys.argv[2]) / f"churn-{seed}", seed, random.Random(seed), counts)
        shutil.rmtree(case.folder, ignore_errors=True)
        case.folder.mkdir(parents=True)
        if violation := next(gates_that_pass(case), None):
            print(f"seed {seed}: {violation} (see {case.folder})", flush=True)
            counts["failed seeds"] += 1
        else:
            shutil.rmtree(case.folder)
    untested = [situation for situation in ("Raft", "partition", "compare", "baseline") if not counts[situation]]
    print(f"{dict(counts)}; never occurred: {untested}")
    return 1 if counts["failed seeds"] or untested else 0


if __name__ == "__main__":
    sys.exit(main())
