"""Runs explain on random scenarios in which a running leader is deposed.

Fails if any advice lengthens the outage. Only a missed limit may get a shorter election timeout, and that must add no harm.
Usage: harmless_advice.py PROGRAM FOLDER SCENARIOS"""

import json
import random
import re
import subprocess
import sys
from typing import Any

SCENARIOS = int(sys.argv[3])
# This maps each preset to its minimum election timeout, as (milliseconds per tick, ticks).
PRESETS = {"etcd-3.4": (100, 10), "etcd-3.6": (100, 10), "raft-rs-0.7": (100, 20),
           "nomad": (1000, 1), "hashicorp-1.6": (1000, 1), "kraft-3.9": (2000, 1)}


def parse_milliseconds(text: str) -> float:
    found = re.search(r"([\d.]+)(ms|s)", text)
    assert found, text
    return float(found[1]) * (1 if found[2] == "ms" else 1000)


def shortens_election_timeout(preset: str, sets: list[str]) -> bool:
    """Returns whether these --set values make the election timeout shorter than the preset's."""
    tick, ticks = PRESETS[preset]
    options = dict(one.removeprefix("cluster.raft.").split("=", 1) for one in sets)
    unit = parse_milliseconds(options.get("tick", options.get("election_timeout", f"{tick}ms")))
    return unit * int(options.get("election_ticks", ticks)) < tick * ticks


def random_leader_fault(chance: random.Random) -> dict[str, Any]:
    long = f"{chance.randint(4000, 6000)}ms"
    faults: list[dict[str, Any]] = [
        {"do": "pause", "node": "leader"},
        {"do": "isolate", "node": "leader"},
        {"do": "disk-stall", "node": "leader", "blocks": "node"},
        {"do": "disk-slow", "node": "leader", "fsync": long, "blocks": "node"},
        {"do": "slow", "node": "leader", "add": long},
        {"do": "hold", "from": "leader"},
        {"do": "cut", "from": "leader"},
        {"do": "flap", "node": "leader", "down": long, "up": "1s"},
    ]
    return {"at": f"{chance.randint(9, 11)}s", "for": "7s", **chance.choice(faults)}


def helpful_advice_for(preset: str, nodes: int, seed: int, timeline: list[dict[str, Any]], limit: bool = True) -> list[Any]:
    """Runs `explain` on these settings and faults, and returns the fixes that help. With `limit`, every outage misses a check."""
    path = f"{sys.argv[2]}/drawn.json"
    with open(path, "w", encoding="utf-8") as file:
        json.dump({"seed": seed, "duration": "30s", "network": {"rtt": "2ms"},
                   "expect": {"outage.total_ms": "<= 1ms"} if limit else {},
                   "cluster": {"nodes": nodes, "raft": {"preset": preset}},
                   "clients": [{"propose": {"every": "500ms"}}], "timeline": timeline}, file)
    page = subprocess.run([sys.argv[1], "explain", path, "--seeds", "2", "--jobs", "1",
                           "--format", "json"], capture_output=True, check=False).stdout
    return [one for one in json.loads(page)["advice"] if one["helps"]]


def main() -> None:
    chance = random.Random(25)
    crash = {"at": "22s", "do": "crash", "node": "leader", "optional": True}
    for preset in ("etcd-3.6", "hashicorp-1.6"):
        assert any(shortens_election_timeout(preset, one["set"]) for one in helpful_advice_for(preset, 3, 1, [crash])), \
            f"{preset}: a crash that is too slow gets no shorter timeout, so this test would see none"
    advised = advised_without_limit = 0
    for seed in range(SCENARIOS):
        preset = chance.choice(sorted(PRESETS))
        timeline = [random_leader_fault(chance)] + [crash] * chance.randint(0, 1)
        nodes = chance.choice([3, 5])
        advice = helpful_advice_for(preset, nodes, seed, timeline)
        without_limit = helpful_advice_for(preset, nodes, seed, timeline, limit=False)
        advised += bool(advice)
        advised_without_limit += bool(without_limit)
        for one in advice + without_limit:
            if shortens_election_timeout(preset, one["set"]):
                assert one in advice and not one["adds"], (preset, seed, timeline, one)
            unit = "count" if one["without_ms"] is None else "ms"
            assert one[f"without_{unit}"] <= one[f"without_before_{unit}"], (preset, seed, timeline, one)
    assert advised * 4 >= SCENARIOS * 3, f"only {advised} scenarios got any advice"
    assert advised_without_limit * 4 >= SCENARIOS, f"only {advised_without_limit} scenarios got any advice without a limit"


main()
