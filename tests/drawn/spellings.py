"""Checks that two ways of writing the same scenario get the same verdict and advice from every command.

usage: spellings.py PROGRAM FOLDER FIRST_SEED LAST_SEED
Consecutive seeds go through all pairs in equivalent_pairs, such as a cut link and a link with 100 % loss. Prints each
difference, and the counts last. The scenarios stay in FOLDER."""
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
# Not all JSON fields can be compared: sentences may name the action, which is "cut" in one scenario and "isolate" in
# its equivalent, for example. These fields must be equal.
COMPARED_BY_VALUE = {"verdict", "light", "harm", "flaw", "change", "state", "best", "options", "flags", "set", "method"}
# These fields say why a shorter timeout is too risky. They must be empty for both scenarios or for neither.
COMPARED_BY_PRESENCE = {"veto", "vetoes"}


def make_fault(action, **parameters):
    """Returns a timeline entry. Trailing underscores are removed from parameter names, so from_ becomes "from"."""
    return {"do": action, **{name.rstrip("_"): value for name, value in parameters.items()}}


def equivalent_pairs(chance):
    """Returns {name: [fragment, fragment]}. The two scenario fragments of a pair describe the same fault in different
    ways, and build_scenario completes them."""
    node, *rest = chance.sample(["n1", "n2", "n3"], 3)
    ms = chance.choice([200, 600, 700, 900, 3000])
    once, lasting = {"at": "5s", "for": f"{ms}ms"}, {"at": "5s"}
    recurring = {"id": "blip", "every": {"exponential": "10m"}, "for": f"{ms}ms"}
    cut, isolate = make_fault("cut", from_=node, both=True), make_fault("isolate", node=node)
    loss, pause = {**cut, "do": "loss", "probability": 1}, make_fault("pause", node=node)
    slow = make_fault("slow", node=node, factor=ms), make_fault("slow", node=node, add=f"{ms - 1}ms")
    delay = make_fault("delay", from_=node, add=f"{ms}ms")
    healed = chance.choice([pause, isolate, cut])

    def one_fragment_per_fault(when, *faults):
        """Returns a scenario fragment for each fault, with the timing `when`. Recurring faults go under "chaos"."""
        return [{"chaos" if "every" in when else "timeline": [{**when, **one}]} for one in faults]

    return {"factor or add": one_fragment_per_fault({**once, "for": "3s"}, *slow),
            "total loss or cut": one_fragment_per_fault(once, loss, cut),
            "for or heal": [*one_fragment_per_fault(once, healed), {"timeline": [{**lasting, **healed},
                                                                                 make_fault("heal", at=f"{5000 + ms}ms")]}],
            "isolate or partition": one_fragment_per_fault(once, isolate, make_fault("partition", sides=[[node], rest])),
            "isolate or cut": one_fragment_per_fault(once, isolate, cut),
            "units": one_fragment_per_fault(once, pause, {**pause, "at": "5000ms", "for": f"{ms / 1000}s"}),
            "node names": [*one_fragment_per_fault(once, pause),
                           {**one_fragment_per_fault(once, {**pause, "node": "host-" + node[1]})[0],
                            "nodes": ["host-1", "host-2", "host-3"]}],
            "a default written out": one_fragment_per_fault(once, delay, {**delay, "probability": 1}),
            "a lasting cut": one_fragment_per_fault(lasting, cut, chance.choice([loss, isolate])),
            "a recurring cut": one_fragment_per_fault(recurring, cut, chance.choice([loss, isolate])),
            "a recurring slowdown": one_fragment_per_fault({**recurring, "for": "1s"}, *slow)}


def build_scenario(fragment, preset):
    """Returns a complete scenario with the fragment's nodes and faults, plus a leader crash at 13 s."""
    return {"duration": "20s", "disk": {"fsync": "2ms"}, "network": {"latency": "1ms"},
            "cluster": {"nodes": fragment.get("nodes", 3), "step": "1ms", "raft": {"preset": preset}},
            "timeline": [make_fault("crash", at="13s", node="leader", for_="4s"), *fragment.get("timeline", [])],
            "chaos": fragment.get("chaos", [])}


def normalize_settings(settings):
    """Returns advised --set values without the details that depend on how the scenario is written. A list of node names
    becomes a node count. A setting that changes one side of a network partition to "others" is dropped, because only a
    scenario with a "partition" action needs it."""
    return [f"cluster.nodes={one.count(',') + 1}" if one.startswith("cluster.nodes=[") else one
            for one in settings if not one.endswith('=["others"]')]


def compared_fields(tree, path=""):
    """Yields (path, value) for each field of a command's JSON output that must be equal for equivalent scenarios."""
    for key, value in tree.items() if isinstance(tree, dict) else enumerate(tree):
        if key == "set" and isinstance(value, list):
            value = normalize_settings(value)
        if key in COMPARED_BY_VALUE | COMPARED_BY_PRESENCE:
            yield f"{path}/{key}", json.dumps(value if key in COMPARED_BY_VALUE else bool(value)).replace("host-", "n")
        elif isinstance(value, (dict, list)):
            yield from compared_fields(value, f"{path}/{key}")


def run_json(folder, *words):
    """Runs raftsim on the folder's s.json. Returns its JSON output as "page", and its exit status as "verdict"."""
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
    for folder, fragment in zip(folders, pair):
        folder.mkdir(parents=True)
        (folder / "s.json").write_text(json.dumps(build_scenario(fragment, preset)))
        run_json(folder, "baseline", "save", *FEW)
    differences = 0
    for name, words in COMMANDS.items():
        a, b = (dict(compared_fields(run_json(folder, *words))) for folder in folders)
        assert len(a) > 1, f"{name} has none of the compared fields"
        for key in sorted(key for key in a.keys() | b.keys() if a.get(key) != b.get(key))[:1]:
            print(f"seed {seed}, {kind}: {name} has {key} = {a.get(key)} or {b.get(key)}")
            differences += 1
    # Equivalent scenarios may have different trace hashes: the hash covers actions, such as a heal, that only one of
    # them has.
    return differences, len({run_json(folder, "run")["page"]["trace_hash"] for folder in folders}) == 1


results = [check_seed(seed) for seed in range(int(sys.argv[3]), int(sys.argv[4]) + 1)]
failures, equal = map(sum, zip(*results))
print(f"{len(results)} pairs, {equal} with equal trace hashes, {failures} differences")
sys.exit(failures > 0 or not equal)
