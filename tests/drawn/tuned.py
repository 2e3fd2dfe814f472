"""Checks the election timeout that `tune` recommends for a random scenario. The timeout must not be too short for the
scenario's delays, and must add no harm on seeds that `tune` did not use.

The subject is hardware with rare delays of known sizes, which incidents.py does not draw.

usage: tuned.py PROGRAM FOLDER FIRST_SEED LAST_SEED
The shortest acceptable timeout is calculated here from the scenario. Prints each violation, and keeps its scenario in
FOLDER. The last line has the counts."""
import json
import random
import subprocess
import sys
from collections import Counter
from dataclasses import dataclass
from pathlib import Path
from typing import Any

PRESETS = ["etcd-3.4", "etcd-3.6", "k3s", "paper", "hashicorp", "consul", "raft-rs-0.7", "kraft-4.3"]
ETCD = ("etcd", "k3s")  # These presets need a timeout of ten round trips, and an fsync delays their heartbeats.
FAULTS: list[dict[str, Any]] = [
    {"do": "crash", "node": "leader", "for": "5s"}, {"do": "isolate", "node": "follower", "for": "6s"},
    {"do": "stop", "node": "leader"}, {"do": "loss", "probability": 0.3, "for": "6s"},
    {"do": "cut", "from": "leader", "to": "follower", "for": "8s"}]


@dataclass
class Case:
    scenario: dict[str, Any]
    floor_ms: int  # No recommended timeout may be shorter than this.
    delay_ms: int  # If tune shortens the timeout, it must stay above this pause or fsync time.
    placeholders: bool  # The scenario's delays are marked as invented, so tune must not shorten the timeout.


def random_case(seed: int) -> Case:
    """Returns a random scenario for `tune`, with the lower limits that the recommended election timeout must
    respect."""
    chance = random.Random(seed)
    preset = PRESETS[seed % len(PRESETS)]
    is_etcd = preset.startswith(ETCD)
    one_way = chance.choice([1, 1, 10, 40])
    spike, pause = chance.choice([0, 0, 300]), chance.choice([0, 0, 250])
    placeholders = chance.random() < 0.2
    scenario = {
        "duration": "40s", "invented_delays": placeholders,
        "cluster": {"nodes": chance.choice([3, 5]), "raft": {"preset": preset}},
        "network": {"latency": {"uniform": [f"{one_way}ms", f"{one_way + 2}ms"]},
                    "transport": chance.choice(["messages", "tcp"])},
        "disk": {"fsync": {"mixture": [[99999, "2ms"], [1, f"{spike or 5}ms"]]}},
        "clients": [{"propose": {"every": "1s"}}],
        "timeline": [{"at": "20s", **chance.choice(FAULTS)}],
        "chaos": [{"every": "1h", "do": "pause", "node": "random", "for": f"{pause}ms"}] if pause else []}
    return Case(scenario, 10 * 2 * (one_way + 1) if is_etcd else 0, max(pause, spike if is_etcd else 0), placeholders)


def run_json(program: str, *words: str) -> dict[str, Any]:
    done = subprocess.run([program, *words, "--jobs", "1", "--format", "json"], capture_output=True, text=True, check=False)
    assert done.stdout, done.stderr
    return dict(json.loads(done.stdout))


def violations(program: str, file: Path, case: Case, counts: Counter[str]) -> list[str]:
    """Runs `tune` and returns a sentence for each rule that its recommendation breaks."""
    page = run_json(program, "tune", str(file), "--runs", "10", "--budget", "30ms")
    (best,) = [one for one in page["candidates"] if one["recommended"]]
    (now,) = [one for one in page["candidates"] if one["present"]]
    shorter = best["timeout_ms"] < now["timeout_ms"]
    counts["shorter" if shorter else page["verdict"]] += 1
    found = []
    if best["veto"] or best["adds_harms"] or (shorter and case.placeholders):
        found.append("it is vetoed")
    if page["verdict"] != "missed" and best["timeout_ms"] < case.floor_ms:
        found.append(f"{best['timeout_ms']} ms is below the floor of {case.floor_ms} ms")
    if shorter and best["timeout_ms"] <= case.delay_ms:
        found.append(f"{best['timeout_ms']} ms does not outlast {case.delay_ms} ms")
    if not best["present"]:
        sets = [word for key, value in best["raft"].items() for word in ("--set", f"cluster.raft.{key}={json.dumps(value)}")]
        compared = run_json(program, "compare", str(file), *sets, "--seeds", "1001..1012")
        # With so few seeds, a small difference may be chance.
        found += [f"it adds {harm['name']}" for harm in compared["harms"] if harm["b_worse"] > 2 * harm["a_worse"] + 1]
        if compared["comparisons"][0]["rates"]["never_elected"]["b"]["alone"]:
            found.append("no leader is elected")
    return found


def main(program: str, folder: Path, first: int, last: int) -> int:
    folder.mkdir(parents=True, exist_ok=True)
    counts: Counter[str] = Counter()
    for seed in range(first, last + 1):
        case, file = random_case(seed), folder / f"{seed}.json"
        file.write_text(json.dumps(case.scenario))
        found = violations(program, file, case, counts)
        counts["violations"] += len(found)
        if found:
            print(f"{file}: {'; '.join(found)}")
        else:
            file.unlink()
    print(dict(counts))
    return 1 if counts["violations"] or not counts["shorter"] else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1], Path(sys.argv[2]), int(sys.argv[3]), int(sys.argv[4])))
