"""Generates random incidents with objectives that they often miss, for the laws about what `explain` chooses to explain.

usage: objective_incidents.py SEED
Prints the scenario. Odd seeds have a Raft client, and even seeds have the Kafka topic "t". Most incidents include a fault
that leaves its nodes running: a slow or stalled disk, packet loss, a delay or a one-way cut. The objectives limit times,
counts and shares, from above and from below. Some have a statistic or a window, and some are written as checks."""
import json
import random
import sys

from incidents import (Json, has_topics, ms, pace_ms, parse_ms, random_fault, random_incident, with_calm_end, workload)

PARTIAL_FAULTS = ("disk-slow", "disk-stall", "loss", "delay", "cut")
WINDOW = "incident"


def with_partial_fault(chance: random.Random, scenario: Json) -> Json:
    """Returns the scenario with one more fault, which begins soon after the first."""
    start = parse_ms(scenario["timeline"][0]["at"]) + pace_ms(scenario) * chance.uniform(0.5, 12)
    fault = random_fault(chance, scenario, PARTIAL_FAULTS) | {"id": "partial", "at": ms(start), "optional": True}
    return with_calm_end(scenario | {"timeline": sorted([*scenario["timeline"], fault], key=lambda step: parse_ms(step["at"]))})


def random_limits(chance: random.Random, scenario: Json) -> dict[str, str]:
    """Returns one or two limits. Half of all scenarios limit the clients' longest wait."""
    time = f"<= {ms(pace_ms(scenario) * chance.choice([4, 8, 12] if has_topics(scenario) else [1, 2, 4]))}"
    others = {"failover_ms": time, f"client.wait_ms@{WINDOW}": time, "request.latency_ms.max": time,
              "client.unserved_ms": time}
    if has_topics(scenario):
        others |= {"partition.longest_outage_ms": time, "produce.stall_ms": time, "partition.leader_changes": "<= 1",
                   "partition.isr_shrinks": "== 0", "data.lost": "== 0"}
    else:
        others |= {"outage.total_ms": time, "terms.begun": "<= 2", "availability": ">= 97 %",
                   "client.failed_share": "<= 2 %"}
    chosen = dict(chance.sample(sorted(others.items()), chance.choice([1, 1, 2])))
    return {"client.wait_ms": time} | dict(list(chosen.items())[1:]) if chance.random() < 0.5 else chosen


def objective_incident(seed: int) -> Json:
    chance = random.Random(f"objective incident {seed}")
    only_partial = chance.random() < 0.3
    scenario: Json = random_incident(seed, PARTIAL_FAULTS if only_partial else ()) | {"strict": False}
    if not only_partial and chance.random() < 0.5:
        scenario = with_partial_fault(chance, scenario)
    if not has_topics(scenario):  # Only a client with a timeout waits for replies.
        scenario["clients"][0].setdefault("timeout", "5000ms")
    workload(scenario)["every"] = "250ms"
    limits = random_limits(chance, scenario)
    if any(WINDOW in name for name in limits):
        scenario["windows"] = {WINDOW: [scenario["timeline"][-1]["at"], scenario["duration"]]}
    return scenario | {"expect" if chance.random() < 0.15 else "objectives": limits}


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    print(json.dumps(objective_incident(int(sys.argv[1])), indent=1))
