"""Checks that every starter runs as it is written: a fault that is added by hand lasts as long as it says, and the run
lasts its duration. Tries every fault for Raft and for Kafka, and a random one for some other presets.

Usage: starter_laws.py PROGRAM FOLDER SEED"""
import json
import random
import re
import subprocess
import sys
from pathlib import Path

RAFT_ONLY = ["rejoin", "replace"]
KAFKA_ONLY = ["second-failure", "controller-crash", "controller-partition", "controller-hung-disk"]
SHARED = ["crash", "power", "pause", "partition", "one-way", "loss", "slow-disk", "hung-disk", "zone", "zone:b", "rolling-restart",
          "follower-hung-disk", "full-restart"]
program, trace, chance = sys.argv[1], Path(sys.argv[2]) / "trace.jsonl", random.Random(int(sys.argv[3]))


def raftsim(*words, text=None):
    return subprocess.run([program, *words], input=text, capture_output=True, text=True, check=False).stdout


def broken_laws(preset, fault):
    """Yields a sentence for each law that this starter breaks."""
    text = raftsim("new", "--preset", preset, "--nodes", "3", "--fault", fault)
    for word in re.findall(r'"(heal|until|when|expect|\$schema)"', text):
        yield f"it has {word}"
    starter = json.loads(text)
    duration_ms = sum(int(count) * {"m": 60000, "s": 1000}[unit] for count, unit in re.findall(r"(\d+)([ms])", starter["duration"]))
    at_ms = chance.randrange(1, 500)
    for_ms = chance.randrange(duration_ms // 2, duration_ms - at_ms)
    added = len(starter["timeline"])
    starter["timeline"].append({"at": f"{at_ms}ms", "do": "delay", "add": "100us", "for": f"{for_ms}ms"})
    run = json.loads(raftsim("run", "-", "--seed", str(chance.randrange(1, 10**6)), "--format", "json", "--trace", trace,
                             text=json.dumps(starter)))
    actions = map(json.loads, (line for line in trace.read_text().splitlines() if '"record":"action_' in line))
    times_ms = [record["at_ns"] / 1e6 for record in actions if record["item"] == added]
    trace.unlink()
    if times_ms != [at_ms, at_ms + for_ms]:
        yield f"a fault at {at_ms} ms for {for_ms} ms began and ended at {times_ms}"
    if run["simulated_ms"] < duration_ms:
        yield f"the run lasted {run['simulated_ms']} of {duration_ms} ms"


starters = [("etcd", fault) for fault in SHARED + RAFT_ONLY] + [("kraft", fault) for fault in SHARED + KAFKA_ONLY]
presets = json.loads(raftsim("list", "presets", "--format", "json"))
starters += [(preset["name"], chance.choice(SHARED)) for preset in chance.sample(presets, 8)]
broken = [f"{preset} {fault}: {law}" for preset, fault in starters for law in broken_laws(preset, fault)]
sys.exit("\n".join(broken) or None)
