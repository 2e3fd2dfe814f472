"""Generates random incidents: a cluster that people deploy, a steady client, and one to three things that go wrong.

usage: incidents.py SEED
Prints the scenario. Odd seeds have a Raft client, and even seeds have the Kafka topic "t".

Unlike in generator.py, every fault begins and ends at a known time, so a law can change one time and keep the rest.
The exception is a roll that waits for a healthy cluster. Its written times are the earliest, and waiting lengthens the run.
Each part of a scenario has its own random stream: a new key that uses a new stream leaves the other parts as they are.
To add a kind of incident, add a row to `raft_incidents` or `kafka_incidents`. Times are written in whole ms."""
import json
import random
import sys
from collections.abc import Collection
from typing import Any

Json = dict[str, Any]

# These give each preset's longest election timeout in ms. A hashicorp follower may need three timeouts to notice.
RAFT_PRESETS = {"etcd-3.4": 1900, "etcd-3.5": 1900, "etcd-3.6": 1900, "kubeadm": 1900, "openshift": 1900, "k3s": 9500,
                "consul": 15000, "vault": 15000, "nomad": 3000, "nomad-1.8": 3000, "rqlite": 3000, "hashicorp": 3000,
                "raft-rs-0.7": 3900, "logcabin": 1000, "paper": 300}
KAFKA_PRESETS = {"kraft-3.9": 2000, "kraft-4.0": 2000, "kraft-4.1": 2000, "kraft-4.3": 2000}
OFFSETS = "__consumer_offsets"
ZONES = ["a", "b", "c"]
# Faults of these actions strike at random moments for as long as they last.
SPORADIC = {"loss", "disk-slow", "delay"}


def ms(time_ms: float) -> str:
    return f"{round(time_ms)}ms"


def parse_ms(time: str) -> int:
    return int(time.removesuffix("ms"))


def has_topics(scenario: Json) -> bool:
    return "topics" in scenario


def node_names(scenario: Json) -> list[str]:
    nodes = scenario["cluster"]["nodes"]
    return nodes if isinstance(nodes, list) else [f"n{i + 1}" for i in range(nodes)]


def broker_names(scenario: Json) -> list[str]:
    return [node for node in node_names(scenario) if node.startswith("b")]


def controller_names(scenario: Json) -> list[str]:
    return scenario["cluster"].get("controllers") or node_names(scenario)


def workload(scenario: Json) -> Json:
    """Returns the `propose` or `produce` object of the first client."""
    return scenario["clients"][0]["produce" if has_topics(scenario) else "propose"]


def election_timeout_ms(scenario: Json) -> int:
    return (RAFT_PRESETS | KAFKA_PRESETS)[scenario["cluster"]["raft"]["preset"]]


def session_timeout_ms(scenario: Json) -> int:
    """Returns the longest time until a silent broker is fenced. Kafka 4 may be an eighth of a session late."""
    return 0 if not has_topics(scenario) else 9000 if scenario["cluster"]["raft"]["preset"] == "kraft-3.9" else 10125


def ordinary_failover_ms(scenario: Json) -> int:
    return 3 * election_timeout_ms(scenario) + session_timeout_ms(scenario)


def faults_of(scenario: Json) -> list[Json]:
    return scenario["timeline"] + scenario.get("chaos", [])


def actions_of(scenario: Json) -> set[str]:
    return {fault["do"] for fault in faults_of(scenario)}


def is_rolling(fault: Json) -> bool:
    return str(fault.get("node")).startswith("each:")


def waits_for_health(scenario: Json) -> bool:
    return any("healthy_for" in fault for fault in scenario["timeline"])


def last_start_ms(scenario: Json, fault: Json) -> int:
    """Returns the latest time at which a timeline or chaos item, or a turn of it, can begin, unless it has to wait."""
    if "until" in fault:
        return parse_ms(fault["until"])
    if is_rolling(fault):
        turns = len(broker_names(scenario) if fault["node"] == "each:broker" else node_names(scenario))
        return parse_ms(fault["at"]) + (turns - 1) * parse_ms(fault["every"])
    return parse_ms(fault["at"])


def last_change_ms(scenario: Json, fault: Json) -> int:
    """Returns the time by which an item has ended, or has begun if it is permanent."""
    return last_start_ms(scenario, fault) + parse_ms(fault.get("for", "0ms"))


def raft_cluster(chance: random.Random) -> Json:
    preset = chance.choice([*RAFT_PRESETS, "etcd-3.6", "etcd-3.6", "k3s", "vault"])
    client: Json = {"propose": {"every": chance.choice(["100ms", "200ms", "200ms"])}}
    if chance.random() < 0.75:
        client["propose"]["ask"] = chance.choice(["any", "same", "leader"])
        client["timeout"] = ms(chance.choice([1000, 2000, 5000, 5000, 10000]))
    return {"cluster": {"nodes": chance.choice([3, 3, 3, 3, 4, 5, 5]), "zones": ZONES[:chance.choice([2, 3, 3, 3])],
                        "raft": {"preset": preset}},
            "clients": [client]}


def kafka_cluster(chance: random.Random) -> Json:
    brokers = [f"b{i + 1}" for i in range(chance.choice([3, 3, 3, 4, 6]))]
    dedicated = [f"c{i + 1}" for i in range(chance.choice([0, 0, 1, 3, 3, 3, 3, 3]))]
    factor, min_insync = chance.choice([(3, 2)] * 7 + [(3, 1), (3, 3), (2, 1), (2, 2), (1, 1)])
    topics: list[Json] = [{"name": "t", "partitions": chance.choice([1, 1, 2, 3, 4, 6]), "replication_factor": factor,
                           "min_insync_replicas": min_insync}]
    if chance.random() < 0.15:
        topics[0]["unclean_leader_election"] = True
    produce = {"topic": "t", "every": chance.choice(["100ms", "200ms", "200ms", "250ms"]), "from": "8000ms",
               "acks": chance.choice(["all"] * 4 + ["1"])}
    if chance.random() < 0.35:
        produce["timeout"] = ms(chance.choice([3000, 10000, 15000]))
    clients: list[Json] = [{"produce": produce}]
    if chance.random() < 0.2:
        clients[0]["at"] = f"zone:{chance.choice(ZONES)}"
    if chance.random() < 0.3:
        clients.append({"consume": {"topic": "t", "group": "g", "from": "8000ms"}})
        topics.append({"name": OFFSETS, "partitions": chance.randint(1, 3), "replication_factor": 3, "min_insync_replicas": 2})
    return {"cluster": {"nodes": brokers + dedicated, "controllers": dedicated or brokers[:3], "brokers": brokers,
                        "zones": {zone: brokers[i::3] + dedicated[i::3] for i, zone in enumerate(ZONES)},
                        "raft": {"preset": chance.choice([*KAFKA_PRESETS, "kraft-3.9"])}},
            "topics": topics, "clients": clients}


def hardware(chance: random.Random) -> Json:
    return {"network": {"transport": chance.choice(["tcp"] * 4 + ["messages"]),
                        "latency": {"lognormal": [chance.choice(["400us", "1ms", "2ms"]), 0.25]}},
            "disk": {"fsync": {"lognormal": chance.choice([["2ms", 0.4], ["3ms", 0.5]])}}}


def pace_ms(scenario: Json) -> int:
    """Returns the unit of an incident's times. It is longer for presets that react slowly."""
    timeout = election_timeout_ms(scenario)
    return 3000 if timeout > 5000 else 1000 if timeout >= 1000 else 300


def raft_incidents(chance: random.Random, scenario: Json) -> dict[str, list[Json]]:
    """Returns one incident of each kind, as a list of steps. A step's `at` counts from the start of its incident."""
    pace = pace_ms(scenario)
    node = chance.choice(["leader", "leader", "leader", "leader", "follower", "follower", "random"])
    length = {"for": ms(pace * chance.choice([0.1, 0.6, 2, 4, 4, 8, 8, 14, 14, 30]))}
    links: Json = chance.choice([{"from": "leader", "to": "follower"}, {"from": "follower", "to": "leader"}, {"to": "leader"},
                                 {"from": "leader"}, {"from": node, "to": "others", "both": True}])
    lossy: Json = chance.choice([{"from": node, "both": True}] * 3 + [{}])
    delay = chance.choice(["150ms", "600ms", {"uniform": ["100ms", "400ms"]}, {"uniform": ["100ms", "1500ms"]}])
    fsync = chance.choice([{"lognormal": ["150ms", 0.6]}, {"lognormal": ["700ms", 0.6]}, "1500ms"])
    faults: dict[str, Json] = {
        "crash": {"do": "crash", "node": node, "power": chance.random() < 0.3},
        "zone": {"do": "crash", "node": "zone:leader", "power": True},
        "majority": {"do": "crash", "node": "majority"},
        **{action: {"do": action, "node": node} for action in ("stop", "pause", "isolate", "disk-stall")},
        "disk-slow": {"do": "disk-slow", "node": chance.choice([node, "all"]), "fsync": fsync},
        "loss": {"do": "loss", **lossy, "probability": chance.choice([0.1, 0.25, 0.4])},
        "delay": {"do": "delay", "from": "zone:a", "both": True, "add": delay},
        "cut": {"do": "cut", **links},
        "flap": {"do": "flap", "node": node, "down": ms(chance.choice([2000, 4000, 8000])),
                 "up": ms(chance.choice([1000, 3000]))},
        "rolling": {"do": chance.choice(["stop", "stop", "crash"]), "node": "each:node",
                    "every": ms(pace * chance.choice([6, 10, 15])), "for": ms(pace * chance.choice([2, 5, 8]))}}
    voters = node_names(scenario)[:scenario["cluster"].get("voters")]
    old, spare = chance.choice(voters), f"n{len(voters) + 1}"
    add, remove = {"do": "add-node", "node": spare}, {"do": "remove-node", "node": old}
    first, second = chance.sample([add, remove], 2)
    return {kind: [length | fault] for kind, fault in faults.items()} | {
        "replace-dead": [{"do": "crash", "node": old, "power": True},
                         first | {"at": ms(6 * pace)}, second | {"at": ms(12 * pace)}],
        "resize": chance.choice([[add], [remove], [first, second | {"at": ms(5 * pace)}]])}


def kafka_incidents(chance: random.Random, scenario: Json) -> dict[str, list[Json]]:
    """Returns one incident of each kind, like `raft_incidents`."""
    brokers, zone = broker_names(scenario), f"zone:{chance.choice(ZONES)}"
    node = chance.choice([chance.choice(brokers), "partition-leader:t/0"])
    one, other = chance.sample(brokers, 2)
    lossy: Json = chance.choice([{"from": one, "both": True}] * 3 + [{}])
    controllers = [name for name in controller_names(scenario) if name != one]
    length = {"for": ms(1000 * chance.choice([0.5, 3, 6, 6, 14, 14, 25, 25, 45, 60]))}
    faults: dict[str, Json] = {
        "crash": {"do": "crash", "node": node, "power": chance.random() < 0.5},
        "zone": {"do": "crash", "node": zone, "power": True},
        "majority": {"do": "crash", "node": "majority"},
        **{action: {"do": action, "node": node} for action in ("stop", "pause", "isolate", "disk-stall", "disk-full")},
        "isolate-zone": {"do": "isolate", "node": zone},
        "disk-slow": {"do": "disk-slow", "node": node, "fsync": chance.choice(["100ms", "400ms", "1500ms"])},
        "loss": {"do": "loss", **lossy, "probability": chance.choice([0.05, 0.15, 0.3, 0.5])},
        "delay": {"do": "delay", "from": zone, "both": True, "add": chance.choice(["150ms", "600ms"])},
        "cut": {"do": "cut", "from": one, "to": chance.choice([other, other, "others"])},
        "cut-controllers": {"do": "cut", "from": one, "to": controllers, "both": chance.random() < 0.5},
        "controller": {"do": chance.choice(["crash", "pause", "isolate", "disk-stall"]), "node": "controller"},
        "rolling": {"do": "stop", "node": "each:broker", "every": ms(chance.choice([15000, 20000, 30000])),
                    "for": ms(chance.choice([8000, 12000, 18000]))}}
    replicas = chance.sample(brokers, max(scenario["topics"][0]["replication_factor"], chance.choice([1, 3])))
    return {kind: [length | fault] for kind, fault in faults.items()} | {
        "reassign": [{"do": "reassign", "topic": "t", "to": replicas}]}


def incidents(chance: random.Random, scenario: Json) -> dict[str, list[Json]]:
    return (kafka_incidents if has_topics(scenario) else raft_incidents)(chance, scenario)


def random_fault(chance: random.Random, scenario: Json, kinds: Collection[str] = ()) -> Json:
    """Returns a temporary fault that happens once, without its `at`."""
    return chance.choice([steps[0] for kind, steps in incidents(chance, scenario).items()
                          if (kind in kinds or not kinds) and "for" in steps[0] and not is_rolling(steps[0])])


def random_timeline(chance: random.Random, scenario: Json, kinds: Collection[str]) -> list[Json]:
    pace, timeline = pace_ms(scenario), []
    start = chance.uniform(18000, 24000) if has_topics(scenario) else pace * chance.uniform(7, 9)
    choices = [kind for kind in incidents(chance, scenario) if kind in kinds or not kinds]
    for _ in range(chance.choice([1, 1, 2, 2, 3])):
        kind = chance.choice(choices)
        if kind in ("rolling", "replace-dead", "resize", "reassign"):  # An operator does one such job at a time.
            choices = [other for other in choices if other not in ("rolling", "replace-dead", "resize", "reassign")] or choices
        timeline += [step | {"at": ms(start + parse_ms(step.get("at", "0ms")))} for step in incidents(chance, scenario)[kind]]
        start += chance.uniform(1000, 20000) if has_topics(scenario) else pace * chance.uniform(0.5, 10)
    # Without an id, an item's random choices would change when a law inserts another item. Without `optional`, a later
    # item would end the run if it found no leader to hit.
    timeline.sort(key=lambda step: parse_ms(step["at"]))
    return [{"id": f"f{i}"} | step | {"optional": i > 0} for i, step in enumerate(timeline)]


def with_calm_end(scenario: Json) -> Json:
    """Returns the scenario with a duration that leaves the cluster time to recover from its last fault."""
    calm = 20000 if has_topics(scenario) else 8 * pace_ms(scenario)
    return scenario | {"duration": ms(max(last_change_ms(scenario, fault) for fault in faults_of(scenario)) + calm)}


def with_automation(chance: random.Random, scenario: Json) -> Json:
    """Returns the scenario, perhaps with a supervisor, and with a roll that waits for a healthy cluster."""
    supervisor = {"restart_after": ms(chance.choice([100, 10000, 40000]))} if chance.random() < 0.3 else {}
    wait = {"healthy_for": ms(pace_ms(scenario) * chance.choice([0, 0, 2, 5]))} if chance.random() < 0.6 else {}
    return scenario | {"cluster": scenario["cluster"] | supervisor,
                       "timeline": [fault | wait if is_rolling(fault) else fault for fault in scenario["timeline"]]}


def random_incident(seed: int, kinds: Collection[str] = ()) -> Json:
    """Returns a scenario without objectives. `kinds` limits it to those kinds of incident."""
    scenario: Json = {"name": "incident", "seed": seed, "strict": True,
                **(raft_cluster if seed % 2 else kafka_cluster)(random.Random(f"cluster {seed}")),
                **hardware(random.Random(f"hardware {seed}"))}
    scenario["timeline"] = random_timeline(random.Random(f"timeline {seed}"), scenario, kinds)
    if "add-node" in actions_of(scenario):
        voters = scenario["cluster"]["nodes"]
        scenario["cluster"] |= {"nodes": voters + 1, "voters": voters}
    return with_calm_end(with_automation(random.Random(f"automation {seed}"), scenario))


def with_objectives(scenario: Json) -> Json:
    """Returns the scenario with objectives that an operator might set."""
    chance, pace = random.Random(f"objectives {scenario['seed']}"), pace_ms(scenario)
    if has_topics(scenario):
        objectives = {"client.wait_ms": f"<= {chance.choice([5, 10, 15, 20])}s"}
        return scenario | {"objectives": objectives | ({"data.lost": "== 0"} if chance.random() < 0.6 else {})}
    if chance.random() < 0.75:
        return scenario | {"objectives": {"client.wait_ms": f"<= {ms(pace * chance.choice([2, 3, 5]))}"}}
    return scenario | {"objectives": {"failover_ms": f"<= {ms(4 * pace)}", "terms.begun": "<= 4"}}


def with_lossy_node(scenario: Json, node: str) -> Json:
    """Returns the scenario with bad hardware, which is no fault: the node's links always lose packets."""
    loss = random.Random(f"lossy {scenario['seed']}").choice([0.2, 0.3, 0.45])
    return scenario | {"network": scenario["network"] | {"links": [{"from": node, "both": True, "loss": loss}]}}


def with_recurring_fault(scenario: Json) -> Json:
    """Returns the scenario with many short faults of a leader instead of its timeline."""
    chance, start = random.Random(f"recurring {scenario['seed']}"), parse_ms(scenario["timeline"][0]["at"])
    every = election_timeout_ms(scenario) * chance.uniform(0.7, 3)
    fault = {"id": "recurring", "do": chance.choice(["crash", "pause", "isolate"]),
             "node": chance.choice(["leader", "partition-leader:t/0"]) if has_topics(scenario) else "leader",
             "every": ms(every), "from": ms(start), "until": ms(start + every * chance.randint(8, 24)),
             "for": ms(every * chance.uniform(0.3, 0.7))}
    return with_calm_end(scenario | {"timeline": [], "chaos": [fault]})


def cut_short(chance: random.Random, scenario: Json) -> Json:
    """Returns the scenario with the same faults, and a duration that ends soon after the last one begins."""
    last_start = max(last_start_ms(scenario, fault) for fault in faults_of(scenario))
    return scenario | {"duration": ms(last_start + ordinary_failover_ms(scenario) * chance.choice([0.005, 0.05, 0.4]))}


def with_loose_ends(scenario: Json, kinds: Collection[str] = ()) -> Json:
    """Returns the scenario with features that most laws cannot allow: faults that are never repaired, faults at random
    times, and a Raft cluster without clients."""
    chance, unit = random.Random(f"loose ends {scenario['seed']}"), ordinary_failover_ms(scenario)
    timeline: list[Json] = []
    for fault in scenario["timeline"]:
        permanent = chance.random() < 0.15 and not is_rolling(fault)
        timeline.append({key: value for key, value in fault.items() if not (permanent and key == "for")} | {"optional": True})
    chaos, start = [], parse_ms(timeline[0]["at"])
    if chance.random() < 0.3:
        chaos.append(random_fault(chance, scenario, kinds) | {
            "id": "chaos", "every": {"exponential": ms(unit / 3)}, "from": ms(start), "until": ms(start + unit),
            "for": ms(unit * chance.choice([0.005, 0.1, 0.4]))})
    clients = [] if not has_topics(scenario) and chance.random() < 0.2 else scenario["clients"]
    return with_calm_end(scenario | {"strict": False, "timeline": timeline, "chaos": chaos, "clients": clients})


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    print(json.dumps(random_incident(int(sys.argv[1])), indent=1))
