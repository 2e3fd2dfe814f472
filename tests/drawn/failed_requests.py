"""Checks on random changes that no gate passes a share of failed requests that rose beyond the tolerance.

A rise by over 5 percentage points never exits with 0. A rise by over 5 % of the old share is never a PASS, unless
it is less than 100 ms of requests. The shares come from separate sweeps. Even seeds have topics.

usage: failed_requests.py PROGRAM FOLDER FIRST_SEED LAST_SEED
Prints each failure, and keeps its scenario in FOLDER. The last line has the counts."""
import csv
import json
import random
import shutil
import subprocess
import sys
from collections import Counter
from pathlib import Path
from statistics import mean
from typing import Any

TOLERANCE = 0.05
DURATION_S = 20
Case = tuple[dict[str, Any], str]  # a scenario, and a change for --set


def raft_case(chance: random.Random) -> Case:
    client = {"propose": {"every": "250ms", "from": "4s", "ask": chance.choice(["leader", "any", "same"])},
              "timeout": chance.choice(["2s", "5s", "10s"]), "reconnect": "0s"}
    changes = [f"clients[0].timeout={chance.randint(100, 1000)}ms"] * 3 + [
        "clients[0].propose.ask=any", "clients[0].reconnect=null", "cluster.nodes=7"]
    if chance.random() < 0.75:
        client["retry_after"] = "100ms"
        changes += ["clients[0].retry_after=null", f"clients[0].retries={chance.randint(1, 4)}"]
    preset = chance.choice(["etcd-3.6", "nomad", "raft-rs-0.7"])
    return {"cluster": {"nodes": chance.choice([3, 5]), "raft": {"preset": preset}},
            "clients": [client]}, chance.choice(changes)


def kafka_case(chance: random.Random) -> Case:
    producer = {"topic": "t", "every": "500ms", "from": "5s", "timeout": "500ms",
                "give_up": chance.choice(["2s", "4s", "30s"])}
    changes = [f"clients[0].produce.give_up={chance.randint(600, 4000)}ms"] * 2 + [
        "clients[0].produce.timeout=1500ms", "topics[0].min_insync_replicas=3"]
    return {"cluster": {"nodes": 3, "raft": {"preset": "kraft-4.3"}},
            "topics": [{"name": "t", "partitions": chance.randint(1, 3), "replication_factor": 3,
                        "min_insync_replicas": 2}],
            "clients": [{"produce": producer}]}, chance.choice(changes)


def raftsim(*words: str) -> subprocess.CompletedProcess[str]:
    ran = subprocess.run([sys.argv[1], *words, "--seeds", "1..20", "--jobs", "1"],
                         capture_output=True, text=True, check=False)
    assert ran.returncode in (0, 1, 3, 4, 6), (words, ran.stderr)
    return ran


def failed_share(*words: str) -> float:
    rows = csv.DictReader(raftsim("sweep", *words, "--format", "csv").stdout.splitlines())
    return mean(float(row["client.failed_share"]) for row in rows)


def check_seed(seed: int) -> str:
    """Tests one change, and returns "no rise", "held" or "wrong"."""
    chance = random.Random(seed)
    scenario, change = (raft_case if seed % 2 else kafka_case)(chance)
    leader = "leader" if seed % 2 else "partition-leader:t/0"
    fault = {"at": {"uniform": ["7s", "8s"]}, "do": chance.choice(["crash", "pause", "isolate"]),
             "node": chance.choice([leader, leader, "random"]), "for": f"{chance.randint(2, 7)}s"}
    scenario.update(duration=f"{DURATION_S}s", network={"latency": "1ms", "transport": "tcp"}, timeline=[fault])
    folder = Path(sys.argv[2], str(seed))
    folder.mkdir(parents=True, exist_ok=True)
    file = str(folder / "a.json")
    Path(file).write_text(json.dumps(scenario))
    before, after = failed_share(file), failed_share(file, "--set", change)
    rise = after - before - 1e-6  # baselines round shares to a millionth
    rose = rise > max(TOLERANCE * before, 0.1 / DURATION_S)
    if rose:
        gate = chance.choice([["compare", "--strict"], ["baseline", "check"], ["test"]])
        if gate[0] != "compare":
            raftsim("baseline", "save", file)
        ran = raftsim(*gate, file, "--set", change)
        if ran.returncode == 0 and (rise > TOLERANCE or not ran.stdout.startswith("WARN")):
            print(f"{' '.join(gate)} {file} --set '{change}' passes a rise from {before:.1%} to {after:.1%}")
            return "wrong"
    shutil.rmtree(folder)
    return "held" if rose else "no rise"


def main() -> None:
    counts = Counter(check_seed(seed) for seed in range(int(sys.argv[3]), int(sys.argv[4]) + 1))
    print(dict(counts))
    sys.exit(bool(counts["wrong"]) or not counts["held"])


main()
