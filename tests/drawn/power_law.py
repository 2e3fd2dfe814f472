"""Checks that clients wait as long for a machine without power on both transports.

usage: power_law.py PROGRAM FOLDER FIRST_SEED LAST_SEED
Each seed draws a cluster, a client, and a power failure or a destroyed machine that may return."""
import random
import statistics
import sys
from collections.abc import Iterator

from laws.case import Case
from laws.runner import law, main
from scenario_facts import Json

FEW_RUNS, MANY_RUNS = 5, 200
CLIENTS = ("propose", "read", "acks=all", "acks=1", "acks=0", "consume")


def raft_scenario(chance: random.Random, kind: str) -> Json:
    workload: Json = {"every": chance.choice(["100ms", "500ms"]), "ask": chance.choice(["leader", "same", "any"])}
    client: Json = {kind: workload, "timeout": chance.choice(["1s", "5s", "15s"])}
    client |= chance.choice([{}, {"reconnect": "1s"}, {"reconnect": "0s", "retry_after": "100ms"}])
    if kind == "propose":
        workload["one_at_a_time"] = chance.random() < 0.3
    return {"cluster": {"nodes": 3, "raft": {"preset": chance.choice(["etcd-3.6", "vault", "nomad"])}}, "clients": [client]}


def kafka_scenario(chance: random.Random, kind: str) -> Json:
    producer = {"topic": "orders", "every": chance.choice(["100ms", "500ms"])}
    if kind != "consume":
        producer["acks"] = kind.removeprefix("acks=")
    consumers = [{"consume": {"topic": "orders", "group": "billing"}}] if kind in ("consume", "acks=0") else []
    return {"cluster": {"nodes": 4, "controllers": 1, "raft": {"preset": chance.choice(["kraft-3.9", "kraft-4.3"])}},
            "topics": [{"name": "orders", "partitions": 1}],
            "clients": [{"produce": producer}] + consumers}


def random_scenario(chance: random.Random, kind: str) -> Json:
    raft = kind in ("propose", "read")
    fault: Json = {"at": "20s", "node": "leader" if raft else "partition-leader:orders/0"}
    if kind == "consume":  # A fixed time would meet the heartbeats and commits in one phase, which the transport shifts.
        fault["at"] = {"uniform": ["20s", "35s"]}
    power_failure: Json = {"do": "crash", "power": True}
    fault |= chance.choice([power_failure, power_failure, {"do": "destroy"}])
    if chance.random() < 0.75:
        fault["for"] = f"{chance.choice([1, 2, 4, 9, 15, 40])}s"
    return (raft_scenario if raft else kafka_scenario)(chance, kind) | {"duration": "100s", "timeline": [fault]}


def mean_wait_ms(case: Case, scenario: Json, transport: str, count: int) -> float:
    runs = case.sweep(transport, scenario | {"network": {"transport": transport}}, range(1, count + 1))
    return statistics.mean(float(run["client.wait_ms"]) for run in runs)


@law(*CLIENTS)
def waits_agree_on_both_transports(case: Case) -> Iterator[str]:
    """The mean of the clients' longest wait differs by at most 2 s or a third.

    A wait is often either a failover or a whole timeout, so a difference in a few runs is checked on many."""
    kind = CLIENTS[case.seed % len(CLIENTS)]
    scenario = random_scenario(case.chance, kind)
    case.counts[kind] += 1
    for count in (FEW_RUNS, MANY_RUNS):
        messages_ms, tcp_ms = (mean_wait_ms(case, scenario, transport, count) for transport in ("messages", "tcp"))
        if abs(messages_ms - tcp_ms) <= max(2000, tcp_ms / 3):
            return
    yield f"{kind}: clients wait {messages_ms:.0f} ms with messages, but {tcp_ms:.0f} ms with tcp"


if __name__ == "__main__":
    sys.exit(main(__doc__))
