"""Generates random incidents with objectives that they often miss, for the laws about what `explain` chooses to explain.

usage: objective_incidents.py SEED
Prints the scenario. Odd seeds have a Raft client, and even seeds have the Kafka topic "t". Most incidents include a fault
that leaves its nodes running: a slow or stalled disk, packet loss, a delay or a one-way cut. The objectives limit times,
counts and shares, from above and from below. Some have a statistic or a window, and some are written as checks."""
import json
import random
import sys

from incident_faults import random_fault
from incidents import random_incident, with_calm_end, with_objectives
from scenario_facts import Json, has_topics, ms, pace_ms, parse_ms, workload

PARTIAL_FAULTS = ("disk-slow", "disk-stall", "loss", "delay", "cut")


def with_partial_fault(chance: random.Random, scenario: Json) -> Json:
    """Returns the scenario with one more fault, which begins soon after the first."""
    start = parse_ms(scenario["timeline"][0]["at"]) + pace_ms(scenario) * chance.uniform(0.5, 12)
    fault = random_fault(chance, scenario, PARTIAL_FAULTS) | {"id": "partial", "at": ms(start), "optional": True}
    return with_calm_end(scenario | {"timeline": sorted([*scenario["timeline"], fault], key=lambda step: parse_ms(step["at"]))})


def objective_incident(seed: int) -> Json:
    chance = random.Random(f"objective incident {seed}")
    only_partial = chance.random() < 0.3
    scenario: Json = random_incident(seed, PARTIAL_FAULTS if only_partial else ()) | {"strict": False}
    if not only_partial and chance.random() < 0.5:
        scenario = with_partial_fault(chance, scenario)
    if not has_topics(scenario):  # Only a client with a timeout waits for replies.
        scenario["clients"][0].setdefault("timeout", "5000ms")
    workload(scenario)["every"] = "250ms"
    scenario = with_objectives(scenario)
    if chance.random() < 0.15:
        scenario["expect"] = scenario.pop("objectives")
    return scenario


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    print(json.dumps(objective_incident(int(sys.argv[1])), indent=1))
