"""Draws what goes wrong in an incident. A kind of incident is a list of steps, whose `at` counts from its start.

To add a kind, add a row to one of the tables. every_action.py fails if no row uses an action of raftsim."""
import random
from collections.abc import Collection
from typing import NamedTuple

from scenario_facts import ZONES, Json, broker_names, controller_names, has_topics, is_rolling, ms, pace_ms, spare_name

Incidents = dict[str, list[Json]]

# An operator does only one of these at a time.
JOBS = {"rolling", "replace-dead", "replace-node", "resize", "reassign"}
NEED_TCP = {"block-dial", "new-address", "reset-connection"}
# These cause most real outages, so they are drawn more often.
COMMON = {"crash", "zone", "majority", "two-nodes", "stop", "pause", "isolate", "isolate-zone", "disk-stall", "disk-slow",
          "loss", "delay", "cut", "controller", "rolling"}


class Aim(NamedTuple):
    """What a fault hits, and for how long."""
    node: str  # This is often a leader.
    follower: str
    two_nodes: list[str]
    links: Json
    message_kind: str
    length: str


def raft_aim(chance: random.Random, scenario: Json) -> Aim:
    node = chance.choice(["leader", "leader", "leader", "leader", "follower", "follower", "random"])
    links: Json = chance.choice([{"from": "leader", "to": "follower"}, {"from": "follower", "to": "leader"}, {"to": "leader"},
                                 {"from": "leader"}, {"from": node, "to": "others", "both": True}])
    return Aim(node, "follower", chance.sample(controller_names(scenario), 2), links,
               chance.choice(["append", "append_reply", "heartbeat", "vote"]),
               ms(pace_ms(scenario) * chance.choice([0.1, 0.6, 2, 4, 4, 8, 8, 14, 14, 30])))


def kafka_aim(chance: random.Random, scenario: Json) -> Aim:
    one, other = chance.sample(broker_names(scenario), 2)
    return Aim(chance.choice([one, "partition-leader:t/0"]), other, [one, other],
               {"from": one, "to": chance.choice([other, other, "others"])},
               chance.choice(["fetch", "broker_heartbeat", "metadata_fetch", "alter_partition"]),
               ms(1000 * chance.choice([0.5, 3, 6, 6, 14, 14, 25, 25, 45, 60])))


def temporary(aim: Aim, faults: dict[str, Json]) -> Incidents:
    return {kind: [{"for": aim.length} | fault] for kind, fault in faults.items()}


def node_faults(chance: random.Random, aim: Aim) -> Incidents:
    node = aim.node
    fsync = chance.choice(["50ms", {"lognormal": ["150ms", 0.6]}, {"lognormal": ["700ms", 0.6]}, "1500ms"])
    return temporary(aim, {
        "crash": {"do": "crash", "node": node, "power": chance.random() < 0.4},
        "majority": {"do": "crash", "node": "majority"},
        "two-nodes": {"do": chance.choice(["crash", "pause", "disk-stall"]), "node": aim.two_nodes},
        **{action: {"do": action, "node": node}
           for action in ("stop", "pause", "isolate", "disk-stall", "disk-full", "apply-stall", "new-address")},
        "disk-slow": {"do": "disk-slow", "node": chance.choice([node, node, aim.two_nodes, "all"]), "fsync": fsync},
        "slow": {"do": "slow", "node": node, "add": chance.choice(["5ms", "30ms", "100ms"])},
        "clock-drift": {"do": "clock-drift", "node": node, "ppm": chance.choice([-100000, 1000, 200000])}})


def link_faults(chance: random.Random, aim: Aim) -> Incidents:
    lossy: Json = chance.choice([{"from": aim.node, "both": True}] * 3 + [{}])
    delay = chance.choice(["150ms", "600ms", "2000ms", {"uniform": ["100ms", "400ms"]}, {"uniform": ["100ms", "1500ms"]}])
    return temporary(aim, {
        **{action: {"do": action, **aim.links} for action in ("cut", "hold", "block-dial")},
        "partition": {"do": "partition", "sides": [chance.choice([[aim.node], aim.two_nodes]), ["others"]],
                      "one_way": chance.random() < 0.3},
        "loss": {"do": "loss", **lossy, "probability": chance.choice([0.05, 0.15, 0.3, 0.45])},
        "drop": {"do": "drop", **aim.links, "kinds": [aim.message_kind]},
        "delay": {"do": "delay", "from": chance.choice(["zone:a", aim.node]), "both": True, "add": delay},
        "duplicate": {"do": "duplicate", **lossy, "probability": 0.3},
        "reorder": {"do": "reorder", **lossy, "probability": 0.3, "add": "50ms"},
        "flap": {"do": "flap", "node": aim.node, "down": ms(chance.choice([2000, 4000, 8000])),
                 "up": ms(chance.choice([1000, 3000]))}})


def single_events(chance: random.Random, aim: Aim) -> Incidents:
    events: list[Json] = [
        {"do": "restart", "node": aim.node}, {"do": "wipe", "node": aim.follower}, {"do": "destroy", "node": aim.node},
        {"do": "clock-jump", "node": aim.node, "by": chance.choice(["2000ms", "-2000ms", "30000ms"])},
        {"do": "reset-connection", **aim.links}, {"do": "campaign", "node": "follower"},
        {"do": "set-timeout", "node": "follower", "to": "50ms"}, {"do": "transfer", "to": "follower"}]
    return {event["do"]: [event] for event in events}


def paired_steps(chance: random.Random, aim: Aim) -> Incidents:
    """Returns faults that a later step repairs, and faults of a disk that only a power failure shows."""
    named = aim.two_nodes[0]
    later, power_failure = {"at": aim.length}, {"do": "crash", "at": "500ms", "node": named, "power": True, "for": aim.length}
    return {"resume": [{"do": "pause", "node": aim.node}, {"do": "resume"} | later],
            "reconnect": [{"do": "isolate", "node": aim.node}, {"do": "reconnect"} | later],
            "heal": [chance.choice([{"do": "cut", **aim.links}, {"do": "disk-stall", "node": aim.node}]), {"do": "heal"} | later],
            "start-again": [{"do": "crash", "node": named}, {"do": "restart", "node": named} | later],
            "disk-lie": [{"do": "disk-lie", "node": named, "for": "1000ms"}, power_failure],
            **{action: [{"do": action, "node": named}, power_failure] for action in ("disk-lose", "disk-tear")}}


def membership_changes(chance: random.Random, scenario: Json) -> Incidents:
    pace, old = pace_ms(scenario), chance.choice(controller_names(scenario))
    add, remove = {"do": "add-node", "node": spare_name(scenario)}, {"do": "remove-node", "node": old}
    first, second = chance.sample([add, remove], 2)
    if len(controller_names(scenario)) == 1:  # The only voter must be replaced while it runs.
        return {"replace-dead": [add, remove | {"at": ms(5 * pace)}], "resize": [add]}
    return {"replace-dead": [{"do": "crash", "node": old, "power": True},
                             first | {"at": ms(6 * pace)}, second | {"at": ms(12 * pace)}],
            "resize": chance.choice([[add], [remove], [first, second | {"at": ms(5 * pace)}]])}


def raft_incidents(chance: random.Random, scenario: Json, aim: Aim) -> Incidents:
    pace = pace_ms(scenario)
    return temporary(aim, {
        "zone": {"do": "crash", "node": "zone:leader", "power": True},
        "rolling": {"do": chance.choice(["stop", "stop", "crash"]), "node": "each:node",
                    "every": ms(pace * chance.choice([6, 10, 15])), "for": ms(pace * chance.choice([2, 5, 8]))}}) | {
        "propose": [{"do": "propose", "count": chance.choice([10, 100])}],
        "replace-node": [{"do": "replace-node", "node": aim.two_nodes[0], "by": spare_name(scenario)}]}


def kafka_incidents(chance: random.Random, scenario: Json, aim: Aim) -> Incidents:
    zone, broker = f"zone:{chance.choice(ZONES)}", aim.two_nodes[0]
    controllers = [name for name in controller_names(scenario) if name != broker]
    replicas = chance.sample(broker_names(scenario), max(scenario["topics"][0]["replication_factor"], chance.choice([1, 3])))
    return temporary(aim, {
        "zone": {"do": "crash", "node": zone, "power": True},
        "isolate-zone": {"do": "isolate", "node": zone},
        "cut-controllers": {"do": "cut", "from": broker, "to": controllers, "both": chance.random() < 0.5},
        "controller": {"do": chance.choice(["crash", "pause", "isolate", "disk-stall"]), "node": "controller"},
        "heartbeat-stop": {"do": "heartbeat-stop", "node": aim.node},
        "produce-stop": {"do": "produce-stop", "topic": "t", "partition": 0},
        "rolling": {"do": "stop", "node": "each:broker", "every": ms(chance.choice([15000, 20000, 30000])),
                    "for": ms(chance.choice([8000, 12000, 18000]))}}) | {
        "reassign": [{"do": "reassign", "topic": "t", "to": replicas}],
        "elect": [{"do": "stop", "node": "partition-leader:t/0", "for": "3000ms"}, {"do": "elect", "topic": "t", "at": "20000ms"}]}


def incidents(chance: random.Random, scenario: Json) -> Incidents:
    """Returns one incident of each kind that the scenario's system has."""
    aim = (kafka_aim if has_topics(scenario) else raft_aim)(chance, scenario)
    return (node_faults(chance, aim) | link_faults(chance, aim) | single_events(chance, aim) | paired_steps(chance, aim)
            | membership_changes(chance, scenario)
            | (kafka_incidents if has_topics(scenario) else raft_incidents)(chance, scenario, aim))


def random_kind(chance: random.Random, kinds: list[str]) -> str:
    return chance.choices(kinds, [4 if kind in COMMON else 1 for kind in kinds])[0]


def random_fault(chance: random.Random, scenario: Json, kinds: Collection[str] = ()) -> Json:
    """Returns a temporary fault that happens once, without its `at`."""
    impossible = set() if scenario["network"]["transport"] == "tcp" else NEED_TCP
    faults = {kind: steps[0] for kind, steps in incidents(chance, scenario).items()
              if (kind in kinds or not kinds) and kind not in impossible
              and len(steps) == 1 and "for" in steps[0] and not is_rolling(steps[0])}
    return faults[random_kind(chance, list(faults))]
