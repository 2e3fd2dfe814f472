"""Checks that a shortcut in the TCP simulation changes no result.

The subject is the traffic of connections, so the scenarios are not the incidents of incidents.py.

While no fault affects the connections between two nodes, raftsim normally delivers whole messages (the fast path)
instead of simulating packets (the slow path). A negligible bandwidth limit and duplication rate force the slow path
everywhere. Random TCP scenarios must give the same mean metrics with and without these settings.

With a constant latency, many messages arrive at the same instant, and any order among them is right. Even the negligible
bandwidth limit changes that order, by delaying packets for a few nanoseconds. A metric that depends on the order has no
single right value: Nomad's reads on seed 7 take from 76 to 98 ms. So if one microsecond of jitter moves a metric on the
slow path, the two paths are compared with that jitter.

Seeds from 1000 on are latency spikes of about half of hashicorp/raft's lease, which a leader survives only if its replies
are spread out. They need a few hundred runs.

usage: calm_routes.py PROGRAM FOLDER FIRST_SEED LAST_SEED [RUNS]
Fails if a metric differs, and prints its mean on the fast path ("calm") and on the slow path ("awake").
The scenarios stay in FOLDER."""
import csv
import json
import math
import random
import statistics
import subprocess
import sys
from pathlib import Path
from typing import Any

FORCE_SLOW_PATH = ["--set", "network.bandwidth=100Gbit/s", "--set", "network.duplicate=0.000000001"]
PRESETS = ["etcd-3.6", "nomad", "kraft-4.3", "hashicorp-1.6", "paper", "etcd-3.4", "vault", "nomad"]
CONSTANT_LATENCY = "1ms"
BREAK_TIES = ["--set", 'network.latency={"uniform": ["1000us", "1001us"]}']
LATENCIES = [CONSTANT_LATENCY, {"uniform": ["500us", "2ms"]}, {"uniform": ["4ms", "6ms"]}, {"uniform": ["20ms", "24ms"]},
             {"uniform": ["60ms", "70ms"]}, {"exponential": "10ms"}]
METRICS = ["leaders.count", "terms.begun", "campaigns", "outage.total_ms", "commit_gap_ms", "entries.committed",
           "failover.elected_ms.max", "startup.total_ms", "client.outage_ms", "command.latency_ms",
           "read.latency_ms", "produce.acked", "produce.latency_ms"]
# A difference counts only if it exceeds both this many standard errors and this share of the larger mean.
STANDARD_ERRORS, SHARE = 4, 0.05
FIRST_SPIKE_SEED = 1000

Json = dict[str, Any]


def random_fault(chance: random.Random, at_ms: int, scale: int) -> Json:
    def random_duration(low_ms: int, high_ms: int) -> str:
        return f"{chance.randint(low_ms, high_ms) * scale}ms"
    node = chance.choice(["leader", "leader", "follower"])
    links: Json = {"from": node, "to": "others", "both": chance.random() < 0.7}
    flap: Json = {"do": "flap", **links, "down": random_duration(100, 800), "up": random_duration(300, 900),
                  "for": random_duration(3000, 4000)}
    faults: list[Json] = [
        flap, flap, flap,
        {"do": "isolate", "node": node, "for": random_duration(200, 1500)},
        {"do": "cut", **links, "reset": chance.random() < 0.5, "for": random_duration(200, 3000)},
        {"do": "loss", **links, "probability": chance.choice([0.05, 0.3]), "for": random_duration(500, 2000)},
        {"do": "delay", **links, "add": random_duration(50, 900), "for": random_duration(500, 2000)},
        {"do": "reset-connection", **links},
        {"do": "block-dial", "from": node, "to": "others", "by": "firewall", "for": random_duration(1000, 4000)},
        {"do": chance.choice(["crash", "stop", "pause"]), "node": node, "for": random_duration(200, 3000)},
        {"do": "crash", "node": node, "power": True, "for": random_duration(200, 3000)},
        {"do": chance.choice(["pause", "disk-stall"]), "node": node, "for": random_duration(200, 3000)},
        {"do": "disk-slow", "node": node, "fsync": random_duration(20, 700), "for": random_duration(1000, 3000)},
        {"do": "slow", "node": node, "add": random_duration(5, 60), "for": random_duration(1000, 3000)}]
    return {"at": {"uniform": [f"{at_ms * scale}ms", f"{(at_ms + 500) * scale}ms"]}, "optional": True,
            **chance.choice(faults)}


def random_scenario(seed: int) -> Json:
    chance = random.Random(seed)
    preset = PRESETS[seed % len(PRESETS)]
    scale = {"vault": 4, "kraft-4.3": 2}.get(preset, 1)
    load: Json = {"every": f"{chance.choice([40, 100, 400]) * scale}ms", "from": f"{3 * scale}s"}
    place: Json = {"at": "n1"} if chance.random() < 0.3 else {}
    clients = chance.choice([[], [{"propose": load}], [{"propose": load, "timeout": "1s", **place}],
                             [{"propose": load, "timeout": "3s", **place}, {"read": load, "timeout": "1s"}]])
    brokers: Json = {}
    if preset.startswith("kraft") and chance.random() < 0.5:
        brokers = {"topics": [{"name": "t", "partitions": 1}], "elector": {"rules": "kraft"}}
        clients = [{"produce": {"topic": "t", "acks": "all", **load}, **place}]
    return {"duration": f"{13 * scale}s", "cluster": {"nodes": chance.choice([3, 3, 5]), "raft": {"preset": preset}},
            "network": {"transport": "tcp", "latency": chance.choice(LATENCIES), "loss": chance.choice([0, 0, 0, 0.004])},
            "disk": {"fsync": chance.choice(["0s", "2ms", "30ms"])}, "clients": clients, **brokers,
            "timeline": [random_fault(chance, at_ms, scale) for at_ms in [4000, 6500][:chance.randint(1, 2)]]}


def random_spike(seed: int) -> Json:
    chance = random.Random(seed)
    preset, scale = chance.choice([("nomad", 1), ("nomad", 1), ("hashicorp-1.6", 1), ("consul", 5)])
    latency_ms = chance.choice([1, 5, 20, 20, 30])
    directions: list[tuple[Json, int]] = [({}, 2), ({}, 2), ({"from": "leader", "to": "others"}, 1),
                                          ({"from": "others", "to": "leader"}, 1)]
    links, ways = chance.choice(directions)
    round_trip_ms = 500 * scale + chance.randint(-60, 8 * latency_ms)
    clients = chance.choice([[], [], [{"propose": {"every": "100ms", "from": f"{4 * scale}s"}, "timeout": "1s"}]])
    return {"duration": f"{7 * scale}s", "cluster": {"nodes": chance.choice([3, 3, 5]), "raft": {"preset": preset}},
            "network": {"transport": "tcp", "latency": {"uniform": [f"{latency_ms}ms", f"{latency_ms * 1250}us"]}},
            "disk": {"fsync": chance.choice(["0s", "2ms"])}, "clients": clients,
            "timeline": [{"at": {"uniform": [f"{5000 * scale}ms", f"{5500 * scale}ms"]}, "do": "delay", **links,
                          "add": f"{round_trip_ms // ways}ms", "for": f"{1200 * scale}ms", "optional": True}]}


def sweep_metric_values(program: str, file: Path, runs: str, flags: list[str]) -> dict[str, list[float]]:
    """Sweeps the scenario, and returns the per-run values of each metric in METRICS. Exits if a run is missing."""
    ran = subprocess.run([program, "sweep", str(file), "--runs", runs, "--jobs", "1", "--format", "csv", *flags],
                         capture_output=True, text=True, check=False)
    rows = list(csv.DictReader(ran.stdout.splitlines()))
    if len(rows) != int(runs):
        sys.exit(f"{file}: {ran.stderr}")
    return {metric: [float(row[metric]) for row in rows if row.get(metric)] for metric in METRICS}


def means_differ(fast: list[float], slow: list[float]) -> bool:
    """Returns whether one metric has significantly different means in two sets of runs: with raftsim's shortcut for
    fault-free TCP connections (`fast`), and with every packet simulated (`slow`)."""
    if min(len(fast), len(slow)) < 20:
        return False
    means = statistics.fmean(fast), statistics.fmean(slow)
    error = math.sqrt(statistics.variance(fast) / len(fast) + statistics.variance(slow) / len(slow))
    return abs(means[0] - means[1]) > max(STANDARD_ERRORS * error, SHARE * max(means))


def sweep_both_paths(program: str, file: Path, runs: str, flags: list[str]) -> dict[str, tuple[list[float], list[float]]]:
    """Returns each metric's values on the fast path and on the slow path."""
    fast = sweep_metric_values(program, file, runs, flags)
    slow = sweep_metric_values(program, file, runs, flags + FORCE_SLOW_PATH)
    return {metric: (fast[metric], slow[metric]) for metric in METRICS}


def differing_metrics(program: str, file: Path, runs: str) -> dict[str, tuple[list[float], list[float]]]:
    """Returns both paths' values of the metrics that differ between them."""
    differing = {metric: values for metric, values in sweep_both_paths(program, file, runs, []).items() if means_differ(*values)}
    if not differing or json.loads(file.read_text())["network"]["latency"] != CONSTANT_LATENCY:
        return differing
    jittered = sweep_both_paths(program, file, runs, BREAK_TIES)
    return {metric: (fast, slow) for metric, (fast, slow) in differing.items()
            if not means_differ(slow, jittered[metric][1]) or means_differ(*jittered[metric])}


def main() -> None:
    program, folder, first, last = sys.argv[1:5]
    runs = sys.argv[5] if len(sys.argv) > 5 else "60"
    differences = 0
    for seed in range(int(first), int(last) + 1):
        file = Path(folder) / f"calm-{seed}.json"
        file.write_text(json.dumps(random_spike(seed) if seed >= FIRST_SPIKE_SEED else random_scenario(seed)))
        for metric, (fast, slow) in differing_metrics(program, file, runs).items():
            differences += 1
            print(f"{file}: mean of {metric} is {statistics.fmean(fast):.2f} calm, {statistics.fmean(slow):.2f} awake")
    sys.exit(differences > 0)


if __name__ == "__main__":
    main()
