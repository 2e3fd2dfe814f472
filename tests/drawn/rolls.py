"""Checks the laws of a roll that waits for a healthy cluster, on random clusters that are already running.

usage: rolls.py PROGRAM FOLDER FIRST_SEED LAST_SEED [LAW...]
Each cluster has at least three voters and three replicas, and its processes take up to two minutes to start."""
import random
import sys
from collections.abc import Iterator

from incident_clusters import hardware, kafka_cluster, raft_cluster
from laws.case import Case, require
from laws.reading import figure, harms
from laws.runner import law, main
from scenario_facts import Json, has_topics, ms, node_names, workload

RUNS = 3
# Each of these is worse if it is higher. A longer run would dilute all but the first.
LIMITED = ["client.wait_ms", "client.failed_share", "leaderless_share", "terms.per_minute", "request.latency_ms.p99"]
# Each of these is worse if it is lower. A longer run would raise all of them.
COUNTED = ["produce.acked", "command.acked", "entries.committed", "entries.applied"]


def redundant_cluster(chance: random.Random, seed: int) -> Json:
    if seed % 2:
        return raft_cluster(chance)
    while len((scenario := kafka_cluster(chance))["cluster"]["controllers"]) < 3:
        pass
    for topic in scenario["topics"]:
        topic.update(replication_factor=3, min_insync_replicas=2)
    return scenario


def random_roll(seed: int) -> Json:
    """Returns a scenario that restarts every node, and waits for a healthy cluster before each."""
    chance = random.Random(f"roll {seed}")
    scenario = redundant_cluster(chance, seed) | hardware(chance)
    scenario["cluster"] |= {"warm_start": True, "startup": ms(chance.choice([0, 1000, 10000, 120000]) * chance.uniform(0.5, 1))}
    workload(scenario)["every"] = "500ms"
    roll = {"at": "40s", "do": chance.choice(["stop", "stop", "crash"]), "node": "each:node",
            "for": ms(chance.choice([100, 3000, 20000])), "healthy_for": chance.choice(["0s", "0s", "3s"])}
    return scenario | {"seed": seed, "duration": "80s", "timeline": [roll]}


def broken_promises(scenario: Json, result: Json) -> Iterator[str]:
    turns = sorted(node for action in result["actions"] for node in action["nodes"])
    if turns != sorted(node_names(scenario)) or "step-unfinished" in harms(result):
        yield f"the roll is unfinished after the turns of {turns}"
    if lost := [episode["at_ms"] for episode in result["episodes"][1:] if episode.get("no_quorum_ms") != 0]:
        yield f"the quorum is lost at {lost} ms"
    if below := figure(result, "partition.under_min_isr_ms"):
        yield f"partitions are below their minimum ISR for {below:.0f} ms"


@law("Raft", "Kafka", "fixed pauses fail Raft", "fixed pauses fail Kafka")
def waiting_roll_keeps_redundancy(case: Case) -> Iterator[str]:
    """A roll that waits gives every node its turn, never loses the quorum, and never takes a partition below a minimum
    ISR of two. In some clusters, the same roll with short fixed pauses does."""
    scenario = random_roll(case.seed)
    case.count("waiting", scenario)
    yield from broken_promises(scenario, case.run("waiting", scenario))
    hasty = {key: value for key, value in scenario["timeline"][0].items() if key != "healthy_for"} | {"every": "4s"}
    if any(broken_promises(scenario, case.run("hasty", scenario | {"timeline": [hasty]}))):
        case.counts[f"fixed pauses fail {'Kafka' if has_topics(scenario) else 'Raft'}"] += 1


def objective_results(case: Case, startup: str, limits: dict[str, float]) -> list[dict[str, Json]]:
    """Returns the result of each objective, by its name, for each of a few seeds."""
    scenario = random_roll(case.seed)
    scenario["cluster"]["startup"] = startup
    scenario["objectives"] = {name: f"{'>=' if name in COUNTED else '<='} {limit:.6f}{'ms' * ('_ms' in name)}"
                              for name, limit in limits.items()}
    results = [case.run(f"start-{startup}-{seed}", scenario | {"seed": seed}) for seed in range(1, RUNS + 1)]
    return [{objective["name"]: objective for objective in result["objectives"]} for result in results]


@law(*LIMITED)
def slower_start_meets_no_more(case: Case) -> Iterator[str]:
    """With a start of 2 minutes, most seeds still exceed a limit that they exceed with a start of 20 s. The limit is half
    of the least value, because the runs draw different random numbers."""
    require(case.seed % 5 == 0)
    fast = objective_results(case, "20s", dict.fromkeys(LIMITED, 1))
    least = {name: min(run[name]["value"] or 0 for run in fast) for name in LIMITED}
    limits = {name: value / 2 for name, value in least.items() if value > 0}
    case.counts.update(limits.keys())
    slow = objective_results(case, "120s", limits)
    for name, limit in limits.items():
        values = [run[name]["value"] for run in slow]
        if 2 * sum(value is not None and value <= limit for value in values) > RUNS:
            yield f"{name} falls from at least {least[name]:g} to {values}"


@law(*COUNTED)
def slower_start_meets_no_lower_bound(case: Case) -> Iterator[str]:
    """With a start of 2 minutes, most seeds do not meet a lower bound on a count that they miss with a start of 1 s. The
    bound is a tenth above the highest value."""
    require(case.seed % 5 == 1)
    fast = objective_results(case, "1s", dict.fromkeys(COUNTED, 1))
    most = {name: max(run[name]["value"] or 0 for run in fast) for name in COUNTED}
    limits = {name: value * 1.1 for name, value in most.items() if value > 0}
    case.counts.update(limits.keys())
    slow = objective_results(case, "120s", limits)
    for name, limit in limits.items():
        if 2 * sum(run[name]["answer"] == "met" for run in slow) > RUNS:
            yield f"{name} >= {limit:g} is met only with the slower start"


if __name__ == "__main__":
    sys.exit(main(__doc__))
