"""Generates cheap random scenarios with outages. outage_laws.py imports this module.

Unlike those of generator.py, the faults begin and end at known times, so a test can change one time and keep the rest.
All times are in seconds."""
import random

from outside_judge import KRAFT, RAFT, Json, election_and_failover_limits, format_ms, parse_seconds

TOTAL_FAULTS = ["crash", "pause", "isolate"]
ALL_FAULTS = [*TOTAL_FAULTS, "pause", "stop", "disk-stall", "disk-slow", "cut", "loss"]


def ordinary_failover(scenario: Json) -> float:
    return election_and_failover_limits(scenario)[1]


def starting_at(time: float) -> Json:
    """Returns the trigger of a timeline item. Unlike "at", it stays valid if the duration is shortened."""
    return {"when": {"record": "started"}, "after": format_ms(time), "optional": True}


def latest_start(fault: Json) -> float:
    return parse_seconds(fault.get("after") or fault["until"])


def latest_change(fault: Json) -> float:
    """Returns the time by which a timeline or chaos item has ended, or has begun if it is permanent."""
    return latest_start(fault) + parse_seconds(fault.get("for", "0ms"))


def random_fault(chance: random.Random, scenario: Json, actions: list[str]) -> Json:
    action = chance.choice(actions)
    brokers = ["partition-leader:t/0"] * 4 if "topics" in scenario else []
    node = chance.choice(["leader", "leader", "follower", "random", *brokers])
    parameters: dict[str, Json] = {
        "crash": {"node": chance.choice([node, node, node, "majority"]), "power": chance.random() < 0.3},
        "disk-slow": {"node": node, "fsync": chance.choice(["100ms", "1500ms"])},
        "cut": {"from": node, "to": "others", "both": chance.random() < 0.5},
        "loss": {"probability": chance.choice([0.05, 0.3])}}
    return {"do": action, **parameters.get(action, {"node": node})}


def random_raft_cluster(chance: random.Random) -> Json:
    preset = chance.choice(list(RAFT))
    client = {"propose": {"every": format_ms(RAFT[preset] / 3)}, "timeout": chance.choice(["1s", "3s"])}
    return {"cluster": {"nodes": chance.choice([3, 3, 3, 4, 5]), "raft": {"preset": preset}},
            "clients": [client] if chance.random() < 0.8 else []}


def random_kafka_cluster(chance: random.Random) -> Json:
    controllers = chance.choice([["c1"], ["c1", "c2", "c3"], ["b1", "b2", "b3"]])
    factor = chance.choice([1, 2, 3, 3, 3])
    topics = [{"name": "t", "partitions": chance.randint(1, 2), "replication_factor": factor,
               "min_insync_replicas": min(factor, chance.randint(1, 2))}]
    clients = [{"produce": {"topic": "t", "every": "700ms", "from": "4s", "acks": chance.choice(["all", "all", "1"])}}]
    if chance.random() < 0.5:
        topics.append({"name": "__consumer_offsets", "partitions": 1, "replication_factor": 3})
        clients.append({"consume": {"topic": "t", "group": "g"}})
    return {"cluster": {"nodes": sorted({"b1", "b2", "b3", *controllers}), "controllers": controllers,
                        "raft": {"preset": chance.choice(list(KRAFT))}},
            "elector": {"rules": "kraft"}, "topics": topics, "clients": clients}


def random_scenario(seed: int, actions: list[str]) -> Json:
    """Returns a scenario with faults from `actions`. Odd seeds have Raft clients, and even seeds have Kafka's."""
    chance = random.Random(seed)
    scenario = (random_raft_cluster if seed % 2 else random_kafka_cluster)(chance)
    scenario |= {"name": "law", "seed": seed, "timeline": [], "chaos": [], "disk": {"fsync": "2ms"},
                 "network": {"latency": {"uniform": ["1ms", "3ms"]}, "transport": chance.choice(["messages", "tcp"])}}
    unit = ordinary_failover(scenario)
    for _ in range(chance.choice([1, 1, 2, 3])):
        fault = starting_at(unit * chance.uniform(0.7, 1.8)) | random_fault(chance, scenario, actions)
        if chance.random() < 0.85:
            fault["for"] = format_ms(unit * chance.uniform(0.02, chance.choice([0.5, 1, 2])))
        scenario["timeline"].append(fault)
    if chance.random() < 0.3:
        # Without an id, the item's random choices would change when the timeline grows.
        scenario["chaos"].append({"id": "chaos", "every": {"exponential": format_ms(unit / 3)},
                                  "from": format_ms(unit * 0.6), "until": format_ms(unit * 1.6),
                                  "for": format_ms(unit * chance.choice([0.005, 0.1, 0.4])),
                                  **random_fault(chance, scenario, actions)})
    last_change = max(map(latest_change, scenario["timeline"] + scenario["chaos"]))
    return scenario | {"duration": format_ms(last_change + unit * chance.uniform(0.5, 1.5))}
