"""Finds out from the trace of a seed's incident who led, and when writes succeeded."""
import math
from collections.abc import Iterable
from itertools import pairwise

from laws.case import Case
from laws.reading import ROUNDING_MS, Outage
from scenario_facts import OFFSETS, Json, broker_names

# These can keep a broker's heartbeats from the controller while it goes on writing.
SILENCING = {"cut", "isolate", "partition", "flap", "loss", "drop", "delay", "hold", "slow", "block-dial", "new-address",
             "heartbeat-stop"}


def partition_topics(case: Case) -> list[Json]:
    """Returns the topic of each partition, by its number in the trace."""
    return [topic for topic in case.incident.get("topics", []) for _ in range(topic["partitions"])]


def partition_number(case: Case, name: str) -> int:
    topic, index = name.split("/")
    return [one["name"] for one in partition_topics(case)].index(topic) + int(index)


def is_measured(case: Case, partition: int) -> bool:
    """reports/methods.md: "Partition figures, including `failover_ms`, exclude `__consumer_offsets`"
    """
    return partition_topics(case)[partition]["name"] != OFFSETS


def leader_before(case: Case, name: str, time_ms: float) -> str | None:
    """Returns the broker that last took over the partition before that time."""
    leaders = [record["node"] for record in case.records("partition_led")
               if record["partition"] == partition_number(case, name) and record["at_ms"] < time_ms]
    return leaders[-1] if leaders else None


def had_followers_in_sync(case: Case, name: str, time_ms: float) -> bool:
    changes = [record for record in case.records("partition_changed")
               if record["partition"] == partition_number(case, name) and record["at_ms"] < time_ms]
    return bool(changes) and len(changes[-1]["isr"]) > 1


def success_times(case: Case, name: str | None, since_ms: float = 0) -> list[float]:
    """Returns when writes that were made after `since_ms` were acknowledged by a partition, or committed by Raft."""
    if name:
        new = {record["produced"] for record in case.records("produced")
               if record["partition"] == partition_number(case, name) and record["at_ms"] > since_ms}
        return [record["at_ms"] for record in case.records("acked") if record["produced"] in new]
    times, index = [], max((record["last"] for record in case.records("log") if record["at_ms"] <= since_ms), default=0)
    empty = {record["index"] for record in case.records("became_leader")}  # A new leader's first entry is no write.
    for record in case.records("committed"):
        if record["index"] > index:
            index = record["index"]
            times += [record["at_ms"]] * (index not in empty)
    return times


def longest_gap_ms(times: Iterable[float], start_ms: float, end_ms: float) -> float:
    return max(b - a for a, b in pairwise([start_ms, *(time for time in times if start_ms < time < end_ms), end_ms]))


def actions_during(case: Case, outage: Outage, names: set[str]) -> list[Json]:
    return [action for action in case.result()["actions"] if action["do"] in names
            and action["at_ms"] <= outage.end_ms and outage.start_ms <= (action["end_ms"] or math.inf)]


def may_lose_only_controllers(case: Case, leader: str | None, outage: Outage) -> bool:
    """Returns whether a fault during the outage can hide the leader from the controllers, but not from all brokers.
    The only replica of a partition has no followers to lose."""
    others = set(broker_names(case.incident)) - {leader}
    separated: set[str] = set()
    active = actions_during(case, outage, SILENCING)
    for action in (action for action in active if (action["end_ms"] or math.inf) > outage.start_ms):
        if action["at_ms"] <= outage.start_ms and action["do"] == "isolate" and leader in action["nodes"]:
            separated |= others - set(action["nodes"])
        elif action["at_ms"] <= outage.start_ms and action["do"] == "cut" and leader in action["from"]:
            separated |= others & set(action["to"])
    replicas = partition_topics(case)[partition_number(case, str(outage.name))]["replication_factor"]
    return bool(active) and (separated != others or replicas == 1)


def writable_until_ms(case: Case, outage: Outage) -> float:
    """Returns the time until which the old leader may have gone on writing. That is usually the outage's start.

    A partition's leader that is replaced although it works is the exception, in a planned handover or if it has lost only
    the controllers.
    docs/partitions.md: "If the controller replaces a working leader, the outage counts from that decision. The old leader
    may acknowledge writes until it finds out."
    docs/measures.md: "It works until it is replaced. If it is replaced, the failover counts from the fault"
    """
    if not outage.name:
        return outage.start_ms
    leader = leader_before(case, outage.name, outage.start_ms)
    during = [record for record in case.records("partition_decided", "partition_changed", "partition_left", "broker_fenced")
              if outage.start_ms - ROUNDING_MS <= record["at_ms"] <= outage.end_ms + ROUNDING_MS]
    own = [record for record in during if record.get("partition") == partition_number(case, outage.name)]
    if any(record["record"] == "partition_decided" and record["at_ms"] <= outage.start_ms + ROUNDING_MS for record in own):
        return next((record["at_ms"] for record in own if record["record"] == "partition_left"), outage.end_ms)
    if any(record.get("broker") == leader for record in during) and may_lose_only_controllers(case, leader, outage):
        return next((record["at_ms"] for record in own if record.get("leader", leader) != leader), outage.end_ms)
    return outage.start_ms
