"""Checks that all commands judge a random change of a scenario alike:
- `compare --strict` and `baseline check` exit with the same status;
- if `compare` rates the change as better, it rates the reverse change as worse, and the other way round;
- `compare` rates neither the top fix of `explain` nor the choice of `tune` as worse than leaving the scenario as it is.

usage: one_judge.py PROGRAM FOLDER FIRST_SEED LAST_SEED
Prints each failure, and keeps its scenarios in FOLDER. The last line has the counts."""
import json
import os
import random
import shlex
import shutil
import subprocess
import sys
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

PROGRAM = os.path.abspath(sys.argv[1])
SEEDS = ["--seeds", "1..21"]  # `explain` uses these seeds to judge its advice for seed 1.
PRESETS = ["etcd-3.4", "etcd-3.6", "nomad", "raft-rs-0.7", "kraft-4.3"]
FAULTS = [{"do": "crash", "node": "leader"}, {"do": "crash", "node": "leader", "for": "8s"},
          {"do": "isolate", "node": "leader", "for": "10s"}, {"do": "isolate", "node": "follower", "for": "10s"},
          {"do": "pause", "node": "leader", "for": "5s"}, {"do": "cut", "to": "leader", "for": "15s"}]
CHANGES = ["disk.fsync=5ms", "disk.fsync=60ms", "network.loss=0.03", "network.loss=0.2", "network.latency=40ms",
           "cluster.nodes=7", "cluster.raft.pre_vote=false", "cluster.raft.pre_vote=true",
           "cluster.raft.check_quorum=false", "cluster.raft.election_ticks=15", "cluster.raft.election_ticks=7"]
OPPOSITE = {"better": "worse", "worse": "better"}


def random_scenario(chance):
    return {"seed": 1, "duration": "40s",
            "cluster": {"nodes": chance.choice([3, 5]), "raft": {"preset": chance.choice(PRESETS)}},
            "network": {"latency": {"lognormal": [chance.choice(["1ms", "10ms", "60ms"]), 0.3]},
                        "transport": "messages"},
            "disk": {"fsync": "2ms"}, "clients": [{"propose": {"every": "500ms"}}],
            "timeline": [{"at": "15s", **chance.choice(FAULTS)}]}


def run_json(*words):
    ran = subprocess.run([PROGRAM, *words, "--jobs", "1", "--format", "json"], capture_output=True, check=False)
    return ran.returncode, json.loads(ran.stdout) if ran.stdout else None


def as_set_flags(changes):
    return [word for change in changes for word in ("--set", change)]


def with_change(scenario, change):
    """Returns a copy of the scenario with one change of the form "dotted.path=value" applied."""
    other = json.loads(json.dumps(scenario))
    path, value = change.split("=")
    *parents, key = path.split(".")
    part = other
    for name in parents:
        part = part[name]
    part[key] = value if value.endswith("ms") else json.loads(value)
    return other


def check_seed(seed):
    """Tests one random change, and returns its verdict and a list of failures."""
    chance = random.Random(seed)
    folder = Path(sys.argv[2], str(seed))
    folder.mkdir(parents=True, exist_ok=True)
    a, b = str(folder / "a.json"), str(folder / "b.json")
    scenario = random_scenario(chance)
    Path(a).write_text(json.dumps(scenario))
    status = 2
    while status == 2:  # Status 2 means that the preset lacks the option, so try another change.
        change = chance.choice(CHANGES)
        Path(b).write_text(json.dumps(with_change(scenario, change)))
        status, there = run_json("compare", a, "--with", b, "--strict", "--tolerance", "5%", *SEEDS)
    back = run_json("compare", b, "--with", a, "--tolerance", "5%", *SEEDS)[1]["verdict"]
    wrong = []
    if (there["verdict"] in OPPOSITE or back in OPPOSITE) and OPPOSITE.get(there["verdict"]) != back:
        wrong.append(f"{change} is {there['verdict']}, and the way back is {back}")
    run_json("baseline", "save", a, *SEEDS)
    gate = run_json("baseline", "check", a, "--set", change, *SEEDS)[0]
    if gate != status:
        wrong.append(f"{change}: compare exits with {status}, and baseline check with {gate}")
    advice = [one["set"] for one in run_json("explain", b)[1]["advice"] if one["helps"]]
    if advice and run_json("compare", b, *as_set_flags(advice[0]), *SEEDS)[1]["verdict"] == "worse":
        wrong.append(f"the advice {advice[0]} is worse")
    tuned = run_json("tune", b, "--budget", "200ms")[1]
    if tuned["verdict"] == "change":
        flags = shlex.split(tuned["recommended"]["flags"])
        if run_json("compare", b, *flags, *SEEDS)[1]["verdict"] == "worse":
            wrong.append(f"tune's choice {flags} is worse")
    if not wrong:
        shutil.rmtree(folder)
    return there["verdict"], [f"{folder}: {one}" for one in wrong]


def main():
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        results = list(pool.map(check_seed, range(int(sys.argv[3]), int(sys.argv[4]) + 1)))
    verdicts = Counter(verdict for verdict, _ in results)
    wrong = [line for _, lines in results for line in lines]
    print(*wrong, f"{len(wrong)} wrong of {dict(verdicts)}", sep="\n")
    sys.exit(bool(wrong) or not verdicts["worse"] or not verdicts["same"])


main()
