"""Checks that all commands agree on whether an objective is met, and on its measured value, for the same seeds.

usage: one_objective.py PROGRAM FOLDER FIRST_SEED LAST_SEED
Prints each failure, and keeps its scenarios in FOLDER. The last line has the counts.
tune, explain and report are slow, so each of them runs for only one seed in twelve."""
import json
import os
import random
import shlex
import shutil
import subprocess
import sys
from collections import Counter
from pathlib import Path

PROGRAM = os.path.abspath(sys.argv[1])
PRESETS = ["etcd-3.4", "etcd-3.6", "nomad", "raft-rs-0.7", "kraft-4.3"]
FAULTS = [{"do": "crash", "node": "leader"}, {"do": "crash", "node": "follower"}, {"do": "crash", "node": "all"},
          {"do": "crash", "node": "all", "for": "5s"}, {"do": "isolate", "node": "leader", "for": "4s"},
          {"do": "pause", "node": "leader", "for": "700ms"}, {"do": "disk-stall", "node": "leader", "for": "3s"},
          {"do": "cut", "to": "leader"}]
TIMES = ["<= 500ms", "<= 2s", "< 4s", "<= 20s"]
LIMITS = {"client.wait_ms": TIMES, "failover.total_ms": TIMES, "failover.convergence_ms": TIMES,
          "outage.longest_ms": TIMES, "terms.begun": ["<= 2", "== 1"], "availability": [">= 60%", ">= 0.85"]}
# `compare` compares each random scenario with this one. This one has much shorter election timeouts, and `compare` uses
# the shorter timeouts to decide what counts as an outage. That must not change whether the objective is met.
OTHER = {"duration": "1s", "cluster": {"nodes": 3, "raft": {"preset": "paper"}}}
TURNS = 12


def random_scenario(chance):
    metric = chance.choice(list(LIMITS))
    tail = ".p10" if metric == "availability" else ".p90"
    statistic = chance.choice(["", ".max", ".min", ".mean", ".p50", tail])
    scenario = {"seed": 1, "duration": chance.choice(["7s", "12s"]),
                "cluster": {"nodes": chance.choice([3, 5]), "raft": {"preset": chance.choice(PRESETS)}},
                "network": {"latency": {"lognormal": [chance.choice(["1ms", "30ms"]), 0.3]},
                            "transport": chance.choice(["messages", "tcp"])},
                "timeline": [{"at": "6s", **chance.choice(FAULTS)}], "sweep": {"seeds": "1..6"},
                "objectives": {metric + statistic: chance.choice(LIMITS[metric])}}
    if "for" in scenario["timeline"][0]:
        scenario["duration"] = "12s"
    if chance.random() < 0.85:
        scenario["clients"] = [{"propose": {"every": "500ms"}}]
    if chance.random() < 0.3:
        scenario["until"] = {"recovered": "1s"}
    return scenario


def run_json(*words, flags=("--jobs", "1", "--format", "json")):
    """Runs raftsim and returns its JSON, if any. PATH is unusable, because gnuplot would take most of the time."""
    ran = subprocess.run([PROGRAM, *words, *flags], capture_output=True, check=False, env={"PATH": "/nonexistent"})
    assert ran.returncode in (0, 1, 4, 6) or words[0] == "report", (words, ran.returncode, ran.stderr)
    return json.loads(ran.stdout) if "json" in flags and ran.stdout else None


def objective_answer(result):
    """Returns the answer for the result's first objective, such as "met", and the measured value."""
    return result["objectives"][0]["answer"], result["objectives"][0]["value"]


def check_seed(seed, folder):
    """Tests one random objective, and returns the sweep's answer and a list of failures."""
    file, other = folder / "b.json", folder / "a.json"
    scenario = random_scenario(random.Random(seed))
    if seed % TURNS == 3:  # Cover the "undecided" answer: six seeds are too few for a p99.
        scenario["objectives"] = {"outage.longest_ms.p99": "<= 20s"}
    other.write_text(json.dumps(OTHER))
    # For even seeds, save the baseline before adding the objective.
    file.write_text(json.dumps({key: value for key, value in scenario.items() if seed % 2 or key != "objectives"}))
    saved = run_json("baseline", "save", file)["saved"]
    file.write_text(json.dumps(scenario))
    compared = run_json("compare", other, "--with", file, "--seeds", "1..6", "--metric", "terms.begun")
    results = {"sweep": run_json("sweep", file), "test": run_json("test", file)["rows"][0],
               "compare": {**compared["sides"][1], "light": compared["light"]},
               "study": run_json("compare", file, "--matrix", "seed=1", "--metric", "terms.begun")["study"]["rows"][0]}
    if saved:
        results["baseline check"] = run_json("baseline", "check", file)["checks"][0]
    if saved and seed % 2:
        results["baseline save"] = saved[0]
    wrong, advice = [], []
    if seed % TURNS == 0:
        tuned = run_json("tune", file, "--budget", "10ms", "--runs", "5")
        results["tune"] = next(one for one in tuned["candidates"] if one["present"])
        if tuned["verdict"] in ("keep", "change"):
            advice = [shlex.split(tuned["recommended"]["flags"])]
    elif seed % TURNS == 1:
        explained = run_json("explain", file, "--runs", "2")
        advice = [[f"--set={change}" for change in one["set"]] for one in explained["advice"]
                  if one["helps"] and ("clients" in scenario or "clients" not in str(one["set"]))]
        if objective_answer(explained) != objective_answer(run_json("run", file, flags=("--format", "json"))):
            wrong.append("run and explain disagree")
    elif seed % TURNS == 2:
        run_json("report", file, "--matrix", "seed=1", flags=("--out", folder / "study"))
        results["report"] = json.loads((folder / "study/results.json").read_text())["rows"][0]
    if saved and not results["baseline check"]["same_runs"]:
        wrong.append("the baseline is no longer identical")
    wanted = objective_answer(results["sweep"])
    if results["sweep"]["objectives"][0].get("too_close"):
        # These commands add seeds. They must decide, and agree with each other and with a sweep of as many seeds.
        added = {objective_answer(results.pop(name)) for name in ("test", "baseline check", "baseline save") if name in results}
        longer = (objective_answer(run_json("sweep", file, "--runs", str(6 << look))) for look in range(1, 7))
        if not any(added == {answer} and answer[0] != "undecided" for answer in longer):
            wrong.append(f"the answers with added seeds are {added}")
    for name, result in results.items():
        if objective_answer(result) != wanted:
            wrong.append(f"{name} says {objective_answer(result)}, and sweep says {wanted}")
        if wanted[0] != "met" and result.get("light") == "green":
            wrong.append(f"{name} is green")
    wrong += [f"the advice {flags} misses" for flags in advice
              if objective_answer(run_json("sweep", file, *flags))[0] == "missed"]
    return wanted[0], wrong


def main():
    counts: Counter = Counter()
    for seed in range(int(sys.argv[3]), int(sys.argv[4]) + 1):
        folder = Path(sys.argv[2], str(seed))
        folder.mkdir(parents=True, exist_ok=True)
        state, wrong = check_seed(seed, folder)
        counts.update({state: 1, "wrong": len(wrong)})
        for line in wrong:
            print(f"{folder}: {line}", flush=True)
        if not wrong:
            shutil.rmtree(folder)
    print(dict(counts))
    sys.exit(bool(counts["wrong"]) or not all(counts[state] for state in ("met", "missed", "undecided")))


main()
