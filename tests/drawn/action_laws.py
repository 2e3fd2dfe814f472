"""Checks two laws of actions on random timelines, whose faults often overlap or repeat:

idle      Without an action that reports no change, the nodes do exactly the same.
repair    Ending a fault with restart, resume or reconnect does the same as its "for".

usage: action_laws.py PROGRAM FOLDER FIRST_SEED LAST_SEED
Prints each violation, and keeps its scenarios in FOLDER. The last line has the counts."""
import json
import random
import subprocess
import sys
from collections import Counter
from pathlib import Path

DURATION_S = 14
NODES = ["n1", "n2", "n3"]
REPAIRS = {"crash": "restart", "stop": "restart", "pause": "resume", "isolate": "reconnect"}
# These records show what the nodes do. The others also describe the actions themselves.
COMPARED = {"sent", "delivered", "term", "became_leader", "started", "crashed", "committed", "applied"}


def random_action(chance):
    one, other = chance.sample(NODES, 2)
    link = {"from": one, "to": other, "both": chance.random() < 0.5}
    lasting = [*({"do": name, "node": one} for name in
                 [*REPAIRS, *REPAIRS, "disk-stall", "disk-full", "disk-lie", "apply-stall"]),
               {"do": "disk-slow", "node": one, "fsync": "300ms"}, {"do": "slow", "node": one, "add": "20ms"},
               {"do": "partition", "sides": [[one], "others"]}, {"do": "cut", **link},
               {"do": "delay", "add": "80ms", **link}, {"do": "loss", "probability": 1, **link},
               {"do": "drop", "kinds": chance.choice(["vote", "append", "heartbeat"]), **link}]
    instant = [{"do": name, "node": one} for name in ["restart", "resume", "reconnect", "heal"]]
    if chance.random() < 0.25:
        return chance.choice([*instant, {"do": "heal"}])
    return chance.choice(lasting) | ({"for": f"{chance.randint(50, 5000)}ms"} if chance.random() < 0.6 else {})


def random_cluster(chance, seed):
    # A restart kills a leader that is still handing over, while the end of "for" lets it go on.
    raft = {"preset": chance.choice(["paper", "etcd-3.6", "nomad"]), "stop_hands_over": False}
    return {"seed": seed, "duration": f"{DURATION_S}s", "disk": {"fsync": "2ms"},
            "cluster": {"nodes": len(NODES), "raft": raft},
            "network": {"latency": "1ms"},
            "clients": [{"propose": {"every": chance.choice(["200ms", "3s"])}, "timeout": "1s"}]}


def run(program, file, plan, output):
    file.write_text(json.dumps(plan))
    done = subprocess.run([program, "run", str(file), "--format", output], capture_output=True, text=True, check=False)
    assert done.stdout, done.stderr
    return done.stdout


def behaviour(program, file, plan):
    records = map(json.loads, run(program, file, plan, "trace").splitlines())
    return [record for record in records if record["record"] in COMPARED and record["at_ns"] < DURATION_S * 10**9]


def idle_cases(program, file, chance, plan):
    """Yields the timeline, and the same without one action that changed nothing."""
    timeline = [{"id": f"a{i}", "at": f"{chance.randint(3000, 10000)}ms", "optional": True} | random_action(chance)
                for i in range(chance.randint(3, 7))]
    for action in json.loads(run(program, file, plan | {"timeline": timeline}, "json"))["actions"]:
        if not action["changed"]:
            yield timeline, [item for item in timeline if item["id"] != action["id"]]


def repair_cases(chance):
    """Yields a timeline whose fault has a "for", and the same with a repair instead."""
    name, at, length = chance.choice(list(REPAIRS)), chance.randint(3000, 5000), chance.randint(50, 5000)
    fault = {"id": "fault", "at": f"{at}ms", "do": name, "node": chance.choice(NODES)}
    other = {"id": "other", "at": "2s", "do": chance.choice(list(REPAIRS)), "for": "9s",
             "node": chance.choice([node for node in NODES if node != fault["node"]])}
    others = chance.choice([[], [other]])
    yield ([fault | {"for": f"{length}ms"}, *others],
           [fault, {"at": f"{at + length}ms", "do": REPAIRS[name], "node": "same-as:fault"}, *others])


def main(program, folder, first, last):
    folder.mkdir(parents=True, exist_ok=True)
    counts: Counter[str] = Counter()
    for seed in range(first, last + 1):
        chance = random.Random(seed)
        plan = random_cluster(chance, seed)
        for law, cases in ("idle", idle_cases(program, folder / "drawn.json", chance, plan)), \
                          ("repair", repair_cases(chance)):
            for number, timelines in enumerate(cases):
                files = [folder / f"{law}-{seed}-{number}-{side}.json" for side in "ab"]
                a, b = (behaviour(program, file, plan | {"timeline": timeline})
                        for file, timeline in zip(files, timelines))
                assert a, "the trace has none of the compared records"
                counts[law if a == b else "violated"] += 1
                if a != b:
                    print(f"{law}: {files[0]} and {files[1]} differ")
                    continue
                for file in files:
                    file.unlink()
    print(dict(counts))
    return 1 if counts["violated"] or not counts["idle"] or not counts["repair"] else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1], Path(sys.argv[2]), int(sys.argv[3]), int(sys.argv[4])))
