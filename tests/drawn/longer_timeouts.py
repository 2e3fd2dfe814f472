"""Checks that longer timeouts never hide a lost quorum or too few replicas. If a run has the harm `not-survived`
for such a reason, the same run with longer timeouts must not pass without a warning (which raftsim calls green).

usage: longer_timeouts.py PROGRAM FOLDER FIRST_SEED LAST_SEED
Prints each violation, and keeps its scenario in FOLDER. The last line has the counts.

Other timeouts may elect another Raft leader, but the fault must be equally serious in both runs. A fault on Raft nodes
therefore hits either "leader" or at least half of the nodes. All faults begin after the first election."""
import json
import random
import subprocess
import sys
from collections import Counter
from pathlib import Path
from typing import Any

# This maps each preset to the setting that lengthens its election timeout, and the smallest value to test.
TIMEOUTS = {"etcd-3.4": ("election-timeout", 1000), "etcd-3.6": ("election-timeout", 1000),
            "k3s": ("election-timeout", 2500), "consul": ("raft_multiplier", 1), "nomad": ("raft_multiplier", 1)}
NODE_FAULTS = ["crash", "stop", "pause", "isolate", "disk-stall"]


def random_raft_case(chance: random.Random) -> tuple[dict[str, Any], list[dict[str, Any]], str, int]:
    """Returns a partial Raft scenario, its faults, the name of its timeout setting, and the least value to try for
    it."""
    preset, count = chance.choice(list(TIMEOUTS)), chance.choice([2, 3, 3, 4, 5])
    most = chance.sample([f"n{i + 1}" for i in range(count)], chance.randint((count + 1) // 2, count))
    faults: Any
    faults = chance.choice([[{"do": chance.choice(NODE_FAULTS), "node": "leader"}],
                            [{"do": chance.choice(NODE_FAULTS), "node": node} for node in most],
                            [{"do": chance.choice(["hold", "drop"]), "kinds": ["append"]}]])
    plan = {"cluster": {"nodes": count, "raft": {"preset": preset}},
            "clients": [{"propose": {"every": "250ms"}, "timeout": "2s"}]}
    return plan, faults, TIMEOUTS[preset][0], TIMEOUTS[preset][1]


def random_kafka_case(chance: random.Random) -> tuple[dict[str, Any], list[dict[str, Any]], str, int]:
    """Returns a partial Kafka scenario, its faults, the name of its timeout setting, and the least value to try for
    it."""
    brokers, factor = ["b1", "b2", "b3"], chance.randint(1, 3)
    faults = [{"do": chance.choice(NODE_FAULTS), "node": node} for node in chance.sample(brokers, chance.randint(1, 2))]
    plan = {"cluster": {"nodes": [*brokers, "c1"], "controllers": ["c1"], "raft": {"preset": "kraft-4.3"}},
            "topics": [{"name": "t", "partitions": 3, "replication_factor": factor,
                        "min_insync_replicas": chance.randint(1, factor)}],
            "clients": [{"produce": {"topic": "t", "every": "250ms", "acks": "all", "from": "8s"}}]}
    return plan, faults, "broker.session.timeout.ms", 6000


def run_with_setting(program: str, file: Path, setting: str) -> dict[str, Any]:
    done = subprocess.run([program, "run", str(file), "--set", setting, "--format", "json"],
                          capture_output=True, text=True, check=False)
    assert done.stdout, done.stderr
    return dict(json.loads(done.stdout))


def main(program: str, folder: Path, first: int, last: int) -> int:
    folder.mkdir(parents=True, exist_ok=True)
    counts: Counter[str] = Counter()
    for seed in range(first, last + 1):
        chance = random.Random(seed)
        plan, faults, setting, least = chance.choice([random_raft_case, random_raft_case, random_kafka_case])(chance)
        span_ms = chance.choice([500, 4000, 8000, 20000, 40000])
        plan |= {"seed": seed, "duration": f"{60000 + span_ms + chance.choice([1000, 40000])}ms",
                 "network": {"transport": "tcp", "latency": "1ms"}, "disk": {"fsync": "2ms"},
                 "timeline": [{"at": f"{60000 + chance.randrange(500)}ms", "for": f"{span_ms}ms"} | one for one in faults]}
        file = folder / f"{seed}.json"
        file.write_text(json.dumps(plan))
        short, long = (f"{setting}={least * factor}" for factor in sorted(chance.sample([1, 2, 5, 10], 2)))
        if not any(harm["name"] == "not-survived" and ("quorum" in harm["text"] or "too few" in harm["text"])
                   for harm in run_with_setting(program, file, short)["harms"]):
            counts["survived"] += 1
        elif run_with_setting(program, file, long)["light"] != "green":
            counts["still harmed"] += 1
        else:
            counts["hidden"] += 1
            print(f"{file}: not survived with {short}, but green with {long}")
            continue
        file.unlink()
    print(dict(counts))
    return 1 if counts["hidden"] or not counts["still harmed"] or not counts["survived"] else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1], Path(sys.argv[2]), int(sys.argv[3]), int(sys.argv[4])))
