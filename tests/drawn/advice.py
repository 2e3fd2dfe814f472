"""Checks the fixes that `explain` advises for random scenarios with faults.

On seeds that `explain` did not use, every advised fix must shrink the most serious harm that `run` reports, without
adding another harm. `explain` must not say that nothing is wrong with a run that has a harm. An equivalent scenario,
with other node names and time units for example, must get the same advice; --no-rewrite skips that check.

usage: advice.py PROGRAM FOLDER FIRST_SEED COUNT [--no-rewrite]
Draws scenarios until COUNT of them have a harm.
Prints each failure, and the counts in the last line. The scenarios stay in FOLDER."""
import json
import random
import re
import subprocess
import sys
from collections import Counter
from pathlib import Path
from typing import Any

Json = dict[str, Any]

PRESETS = ["etcd-3.4", "etcd-3.6", "nomad-1.8", "nomad", "raft-rs-0.7", "kraft-3.9", "kraft-4.3"]
NAMES = ["oak", "elm", "fir", "ash", "yew", "box"]
FRESH = range(1001, 1021)
# The metrics that measure each harm, independently of its limit. Other harms are measured by the runs that have them.
SIZES = {"data-lost": ["data.lost"], "term-churn": ["terms.begun"], "partitions-down": ["partition.leaderless"],
         "followers-behind": ["followers.behind"], "requests-failed": ["client.failed_share"],
         "backlog": ["client.slowest_ms"], "long-outage": ["outage.total_ms"],
         "client-outage": ["client.unserved_ms", "partition.longest_outage_ms"]}
SIDE_EFFECTS = {"requests-failed", "backlog", "not-survived", "records-dropped"}
# Maps a harm to the harms that it implies. An implied harm does not count as new (see docs/measures.md).
IMPLIED = {"no-leader": {"clients-unserved", "followers-behind", "long-outage", "step-unfinished"} | SIDE_EFFECTS,
           "partitions-down": {"clients-unserved", "long-outage", "step-unfinished"} | SIDE_EFFECTS,
           "clients-unserved": {"client-outage"} | SIDE_EFFECTS,  # the same outage, but it ends
           "long-outage": SIDE_EFFECTS, "client-outage": SIDE_EFFECTS}


def random_fault(chance: random.Random, nodes: list[str]) -> Json:
    one, other = chance.sample(nodes, 2)
    most = sorted(chance.sample(nodes, len(nodes) // 2 + 1))
    length = f"{chance.randint(12, 18)}s"
    faults: list[Json] = [
        {"do": "crash", "node": one}, {"do": "crash", "node": most}, {"do": "stop", "node": one},
        {"do": "stop", "node": most, "for": length}, {"do": "isolate", "node": one, "for": length},
        {"do": "cut", "from": one, "to": other}, {"do": "cut", "to": one},
        {"do": "pause", "node": most, "for": length}, {"do": "disk-stall", "node": most},
        {"do": "flap", "node": one, "down": "4s", "up": "1s"}, {"do": "loss", "probability": 0.6},
        {"do": "crash", "node": "leader"}, {"do": "disk-stall", "node": "leader"},
        {"do": "pause", "node": "follower"}, {"do": "disk-slow", "node": most, "fsync": "900ms"},
        {"do": "drop", "kinds": chance.choice(["prevote", "append"]), "optional": False}]
    return chance.choice(faults)


def random_scenario(seed: int) -> Json:
    chance = random.Random(seed)
    preset, count = chance.choice(PRESETS[-2:] if seed % 2 else PRESETS), chance.choice([2, 3, 3, 4, 5])
    nodes = [f"n{number + 1}" for number in range(count)]
    times = sorted(chance.sample(range(8, 22), chance.randint(1, 3)))
    scenario: Json = {
        "seed": seed, "duration": "45s", "cluster": {"nodes": count, "raft": {"preset": preset}},
        "network": {"latency": "2ms", "transport": "messages"}, "disk": {"fsync": "2ms"},
        "clients": [chance.choice([{"propose": {"every": "500ms"}}, {"propose": {"every": "500ms"}, "timeout": "2s"},
                                   {"propose": {"every": "1s", "ask": "any"}, "timeout": "3s"}])],
        "timeline": [{"at": "1ms", "do": "campaign", "node": "n1"}] +
                    [{"at": f"{at}s", "optional": True, **random_fault(chance, nodes)} for at in times]}
    if seed % 2:
        scenario["topics"] = [{"name": "t", "partitions": 2, "replication_factor": chance.randint(1, 2)}]
        scenario["elector"] = {"rules": "kraft"}
        scenario["clients"] = [{"produce": {"topic": "t", "every": "500ms"}}]
    return scenario


def equivalent_scenario(scenario: Json) -> Json:
    """Returns an equivalent scenario with other node names and units, a reversed timeline and explicit voters."""
    names = NAMES[:scenario["cluster"]["nodes"]]
    other: Json = json.loads(re.sub(r'"n(\d)"', lambda found: f'"{names[int(found[1]) - 1]}"', json.dumps(scenario)))
    other["cluster"] |= {"nodes": names, "voters": names}
    other["network"] = {"rtt": "4ms", "transport": "messages"}
    other["timeline"].reverse()
    for entry in other["timeline"]:
        entry["at"] = re.sub(r"^(\d+)s", r"\g<1>000ms", entry["at"])
        if isinstance(entry.get("node"), str):
            entry["node"] = [entry["node"]]
    return other


def run_json(path: Path, command: str, *flags: str) -> Json:
    printed = subprocess.run([sys.argv[1], command, path, "--format", "json", *flags], capture_output=True,
                             check=False).stdout
    tree: Json = json.loads(printed)
    return tree


def explain_scenario(path: Path, scenario: Json) -> Json:
    """Writes the scenario to `path`, and returns the JSON output of `explain` for it."""
    path.write_text(json.dumps(scenario))
    return run_json(path, "explain", "--seeds", "8", "--jobs", "1")


def helpful_advice(explained: Json) -> list[str]:
    """Returns the text of each advised fix that helps, with node names replaced by NODE."""
    return [re.sub(rf"\b(n\d|{'|'.join(NAMES)})\b", "NODE", one["does"]) for one in explained["advice"] if one["helps"]]


def harms_on_fresh_seeds(path: Path, sets: list[str], worst: Json,
                         seeds: range = FRESH) -> tuple[Counter[str], Counter[str], float, float]:
    """Runs the scenario, changed by the --set values `sets`, on seeds that `explain` did not use. Returns four values.
    The first counts the runs that have each harm. The second counts the runs that have or imply each harm. The third is
    the size of the harm `worst`, such as the outage time, summed over all runs. The fourth is the outage time of the
    Raft leader and the partitions together."""
    flags = [word for one in sets for word in ("--set", one)]
    had: Counter[str] = Counter()
    covered: Counter[str] = Counter()
    size = outages = 0.0
    of_partition = worst["name"] == "long-outage" and "t/" in worst["text"]
    metrics = ["partition.longest_outage_ms"] if of_partition else SIZES.get(worst["name"], [])
    for seed in seeds:
        run = run_json(path, "run", "--seed", str(seed), *flags)
        names = {harm["name"] for harm in run["harms"]}
        had.update(names)
        covered.update(names.union(*(IMPLIED.get(name, set()) for name in names)))
        # A run with the harm counts at least once: a partition whose leader hangs is down, but not leaderless.
        size += max(sum(run["metrics"].get(name) or 0 for name in metrics), worst["name"] in names)
        outages += sum(run["metrics"].get(name) or 0 for name in ("outage.total_ms", "partition.longest_outage_ms"))
    return had, covered, size, outages


def adds_harm(after: Counter[str], covered: Counter[str]) -> bool:
    return any(after[name] > covered[name] * 1.25 + 1 for name in after)


def adds_harm_on_more_seeds(path: Path, sets: list[str], worst: Json) -> bool:
    """A rare harm can double by chance on a few seeds."""
    seeds = range(FRESH.start, FRESH.start + 5 * len(FRESH))
    return adds_harm(harms_on_fresh_seeds(path, sets, worst, seeds)[0], harms_on_fresh_seeds(path, [], worst, seeds)[1])


def check_equivalent(path: Path, scenario: Json, explained: Json) -> list[str]:
    """Returns a sentence if an equivalent scenario gets other advice."""
    again = explain_scenario(path.with_suffix(".rewritten.json"), equivalent_scenario(scenario))
    # The equivalent scenario lists its faults in reverse order. A loss fault then drops other packets, because its
    # random choices depend on its position in the list. If the two runs may differ, compare only the top-ranked fix.
    same_run = explained["headline"].split()[:3] == again["headline"].split()[:3] and not any(
        entry["do"] == "loss" for entry in scenario["timeline"])
    compared = slice(None) if same_run else slice(1)
    same = helpful_advice(explained)[compared] == helpful_advice(again)[compared]
    return [] if same else [f"{helpful_advice(explained)} became {helpful_advice(again)}"]


def check_seed(folder: Path, seed: int, counts: Counter[str]) -> list[str]:
    """Checks the advice for one random scenario, and returns a sentence for each failure."""
    path, scenario = folder / f"advice-{seed}.json", random_scenario(seed)
    path.write_text(json.dumps(scenario))
    harms, rewrites = run_json(path, "run")["harms"], "--no-rewrite" not in sys.argv
    if not harms and not rewrites:
        return []
    counts["harmed"] += bool(harms)
    explained = explain_scenario(path, scenario)
    wrong = check_equivalent(path, scenario, explained) if rewrites else []
    if harms and "had no harm" in json.dumps(explained):
        wrong.append(f"nothing is wrong, despite {harms[0]['name']}")
    fixes = [one for one in explained["advice"] if one["helps"]]
    if fixes and harms and harms[0]["name"] != "fault-not-fired":  # that harm needs another scenario, not a fix
        counts["judged"] += 1
        counts["fixes"] += len(fixes)
        worst = harms[0]["name"]
        before, covered, size_before, outages_before = harms_on_fresh_seeds(path, [], harms[0])
        for fix in fixes:
            after, _, size, outages = harms_on_fresh_seeds(path, fix["set"], harms[0])
            if before[worst] and size > 0.9 * size_before:
                wrong.append(f"{fix['does']} leaves {size:g} of {size_before:g} {worst}: {after} instead of {before}")
            if worst == "long-outage" and before[worst] and outages > outages_before:
                wrong.append(f"{fix['does']} only moves the outage: {outages:g} ms instead of {outages_before:g}")
            if adds_harm(after, covered) and adds_harm_on_more_seeds(path, fix["set"], harms[0]):
                wrong.append(f"{fix['does']} adds a harm: {after} instead of {before}")
    return [f"{path}: {one}" for one in wrong]


def main() -> None:
    counts: Counter[str] = Counter()
    seed = int(sys.argv[3])
    while counts["harmed"] < int(sys.argv[4]):
        wrong = check_seed(Path(sys.argv[2]), seed, counts)
        for line in wrong:
            print(line, flush=True)
        counts["wrong"] += bool(wrong)
        seed += 1
    print(f"{counts['harmed']} with a harm, {counts['fixes']} fixes judged, {counts['wrong']} wrong")
    sys.exit(counts["wrong"] > 0 or counts["judged"] * 2 < counts["harmed"])


main()
