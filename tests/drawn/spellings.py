"""Checks that two ways of writing the same scenario get the same verdict and advice from every command.

usage: spellings.py PROGRAM FOLDER FIRST_SEED LAST_SEED
Consecutive seeds go through all kinds of spelling. Prints each difference, and the counts last.
The scenarios stay in FOLDER."""
import json
import os
import random
import subprocess
import sys
from pathlib import Path

PROGRAM = os.path.abspath(sys.argv[1])
SHORTER = ["--set", "election-timeout=500"]
FEW = ["--runs", "12", "--jobs", "1"]
COMMANDS = {"run": ["run", "--strict"],
            "sweep": ["sweep", *FEW, "--objective", "needless_per_month<=1"],
            "test": ["test", "--strict", *FEW, *SHORTER],
            "compare": ["compare", "--strict", *FEW, *SHORTER],
            "study": ["compare", *FEW, "--matrix", "election-timeout=500,2000"],
            "tune": ["tune", "--budget", "50ms", *FEW],
            "explain": ["explain", "--seeds", "3", "--jobs", "1"]}
# Only these fields are compared, because sentences may name the fault and so differ.
FACTS = {"verdict", "light", "harm", "flaw", "change", "state", "best", "options", "flags", "set", "method"}
PRESENT = {"veto", "vetoes"}


def make_fault(action, **parameters):
    return {"do": action, **{name.rstrip("_"): value for name, value in parameters.items()}}


def equivalent_pairs(chance):
    """Returns the two spellings of each kind, as parts of a scenario."""
    node, *rest = chance.sample(["n1", "n2", "n3"], 3)
    ms = chance.choice([200, 600, 700, 900, 3000])
    once, lasting = {"at": "5s", "for": f"{ms}ms"}, {"at": "5s"}
    recurring = {"id": "blip", "every": {"exponential": "10m"}, "for": f"{ms}ms"}
    cut, isolate = make_fault("cut", from_=node, both=True), make_fault("isolate", node=node)
    loss, pause = {**cut, "do": "loss", "probability": 1}, make_fault("pause", node=node)
    slow = make_fault("slow", node=node, factor=ms), make_fault("slow", node=node, add=f"{ms - 1}ms")
    delay = make_fault("delay", from_=node, add=f"{ms}ms")
    healed = chance.choice([pause, isolate, cut])

    def scenario_parts(when, *faults):
        return [{"chaos" if "every" in when else "timeline": [{**when, **one}]} for one in faults]

    return {"factor or add": scenario_parts({**once, "for": "3s"}, *slow),
            "total loss or cut": scenario_parts(once, loss, cut),
            "for or heal": [*scenario_parts(once, healed), {"timeline": [{**lasting, **healed},
                                                                         make_fault("heal", at=f"{5000 + ms}ms")]}],
            "isolate or partition": scenario_parts(once, isolate, make_fault("partition", sides=[[node], rest])),
            "isolate or cut": scenario_parts(once, isolate, cut),
            "units": scenario_parts(once, pause, {**pause, "at": "5000ms", "for": f"{ms / 1000}s"}),
            "node names": [*scenario_parts(once, pause),
                           {**scenario_parts(once, {**pause, "node": "host-" + node[1]})[0],
                            "nodes": ["host-1", "host-2", "host-3"]}],
            "a default written out": scenario_parts(once, delay, {**delay, "probability": 1}),
            "a lasting cut": scenario_parts(lasting, cut, chance.choice([loss, isolate])),
            "a recurring cut": scenario_parts(recurring, cut, chance.choice([loss, isolate])),
            "a recurring slowdown": scenario_parts({**recurring, "for": "1s"}, *slow)}


def build_scenario(parts, preset):
    return {"duration": "20s", "disk": {"fsync": "2ms"}, "network": {"latency": "1ms"},
            "cluster": {"nodes": parts.get("nodes", 3), "step": "1ms", "raft": {"preset": preset}},
            "timeline": [make_fault("crash", at="13s", node="leader", for_="4s"), *parts.get("timeline", [])],
            "chaos": parts.get("chaos", [])}


def normalize_settings(settings):
    """Normalises advice to add nodes, whose wording depends on the file's node names and partition sides."""
    return [f"cluster.nodes={one.count(',') + 1}" if one.startswith("cluster.nodes=[") else one
            for one in settings if not one.endswith('=["others"]')]


def compared_fields(tree, path=""):
    """Yields each field of a command's JSON on which the two spellings must agree."""
    for key, value in tree.items() if isinstance(tree, dict) else enumerate(tree):
        if key == "set" and isinstance(value, list):
            value = normalize_settings(value)
        if key in FACTS | PRESENT:
            yield f"{path}/{key}", json.dumps(value if key in FACTS else bool(value)).replace("host-", "n")
        elif isinstance(value, (dict, list)):
            yield from compared_fields(value, f"{path}/{key}")


def run_json(folder, *words):
    ran = subprocess.run([PROGRAM, *words, "s.json", "--format", "json"], cwd=folder, capture_output=True, check=False)
    assert ran.stdout, (folder, words, ran.stderr)
    return {"page": json.loads(ran.stdout), "verdict": ran.returncode}


def check_seed(seed):
    """Returns the number of differences, and whether the two trace hashes are equal."""
    chance = random.Random(seed)
    kinds = list(equivalent_pairs(chance).items())
    kind, pair = kinds[(seed - 1) % len(kinds)]
    preset = chance.choice(["etcd-3.4", "etcd-3.6"])
    folders = [Path(sys.argv[2], f"{seed}{side}") for side in "ab"]
    for folder, parts in zip(folders, pair):
        folder.mkdir(parents=True)
        (folder / "s.json").write_text(json.dumps(build_scenario(parts, preset)))
        run_json(folder, "baseline", "save", *FEW)
    differences = 0
    for name, words in COMMANDS.items():
        a, b = (dict(compared_fields(run_json(folder, *words))) for folder in folders)
        assert len(a) > 1, f"{name} has none of the compared fields"
        for key in sorted(key for key in a.keys() | b.keys() if a.get(key) != b.get(key))[:1]:
            print(f"seed {seed}, {kind}: {name} has {key} = {a.get(key)} or {b.get(key)}")
            differences += 1
    # Unequal hashes are not a failure: the hash covers timeline actions, such as a heal, that only one spelling has.
    return differences, len({run_json(folder, "run")["page"]["trace_hash"] for folder in folders}) == 1


results = [check_seed(seed) for seed in range(int(sys.argv[3]), int(sys.argv[4]) + 1)]
failures, equal = map(sum, zip(*results))
print(f"{len(results)} pairs, {equal} with equal trace hashes, {failures} differences")
sys.exit(failures > 0 or not equal)
