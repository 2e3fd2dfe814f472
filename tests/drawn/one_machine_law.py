"""Checks that a cluster with three or more copies of its data survives the loss of any one machine.

usage: one_machine_law.py PROGRAM FOLDER FIRST_SEED LAST_SEED
Each seed draws a cluster with round trips of up to 300 ms, and destroys one machine while clients write."""
import itertools
import random
import sys
from collections.abc import Iterator

from laws.case import Case
from laws.runner import law, main
from scenario_facts import Json

SAFETY_VIOLATED = 3
RAFT_TARGETS = ("leader", "follower")
KAFKA_TARGETS = ("controller", "standby controller", "partition leader", "partition follower")
RAFT_PRESETS = ("paper", "etcd-3.4", "etcd-3.6", "k3s", "cockroachdb-25.2", "raft-rs-0.7", "hashicorp", "consul-1.19", "vault",
                "cowsql", "dqlite", "logcabin", "nats", "rabbitmq", "nacos", "openraft", "keeper", "mongodb", "ratis", "redpanda",
                "scylladb", "kudu")
KAFKA_PRESETS = ("kraft-3.9", "kraft-4.0", "kraft-4.1", "kraft-4.3")
SELECTORS = {"controller": "leader", "standby controller": "follower", "partition leader": "partition-leader:orders/0",
             "partition follower": "partition-follower:orders/0"}


def random_network(chance: random.Random, zones: list[str]) -> Json:
    links = [{"from": f"zone:{one}", "to": f"zone:{other}", "rtt": f"{chance.randint(1, 300)}ms"}
             for one, other in itertools.combinations(zones, 2)]
    return {"transport": chance.choice(["messages", "tcp"]), "links": links}


def raft_cluster(chance: random.Random, every: str) -> Json:
    return {"cluster": {"nodes": chance.choice([3, 3, 4, 5, 7]), "raft": {"preset": chance.choice(RAFT_PRESETS)}},
            "clients": [{"propose": {"every": every}}]}


def kafka_cluster(chance: random.Random, every: str) -> Json:
    brokers = chance.randint(3, 5)
    machines = chance.choice([{"nodes": brokers}, {"nodes": 3 + brokers, "controllers": 3}])
    topic = {"name": "orders", "partitions": chance.randint(1, 3), "replication_factor": chance.randint(3, brokers),
             "min_insync_replicas": 2}
    return {"cluster": machines | {"raft": {"preset": chance.choice(KAFKA_PRESETS)}}, "topics": [topic],
            "clients": [{"produce": {"topic": "orders", "every": every, "acks": "all"}}]}


def random_scenario(chance: random.Random, target: str) -> Json:
    """The machine is destroyed some time after the first write, so that slow presets need no long run."""
    scenario = (raft_cluster if target in RAFT_TARGETS else kafka_cluster)(chance, chance.choice(["10ms", "30ms", "100ms"]))
    zones = ["a", "b", "c"][:chance.randint(2, 3)]
    scenario["cluster"]["zones"] = zones
    fault = {"when": {"record": "serving" if target in RAFT_TARGETS else "acked"}, "after": f"{chance.randint(0, 4000)}ms",
             "do": "destroy", "node": SELECTORS.get(target, target)}
    return scenario | {"duration": "25s", "network": random_network(chance, zones), "timeline": [fault]}


@law(*RAFT_TARGETS, *KAFKA_TARGETS)
def one_destroyed_machine_loses_nothing(case: Case) -> Iterator[str]:
    """Correct Raft, or Kafka with acks=all and a minimum ISR of two, breaks no rule and loses no data."""
    targets = 2 * RAFT_TARGETS + KAFKA_TARGETS
    target = targets[case.seed % len(targets)]
    run = case.run("cluster", random_scenario(case.chance, target))
    case.counts["not fired" if run["metrics"]["timeline.not_fired"] else target] += 1
    if case.last_status == SAFETY_VIOLATED or run["metrics"]["rules.broken"] or run["metrics"]["data.lost"]:
        yield f"without its {target}: {run['judgement']['reason']}"


if __name__ == "__main__":
    sys.exit(main(__doc__))
