"""Recomputes the leaders' outages from the trace of a run whose faults are crashes, pauses and isolations of one node.

usage: outages_from_trace.py SCENARIO TRACE
Prints the outages of the Raft leader and of each partition's leader, without the cold start. Only direct events are
read. raftsim's own conclusions, the "serving" and "effective" records, are ignored."""
import json
import math
import re
import sys
from collections import defaultdict
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from scenario_facts import controller_names

RECORD = re.compile(r'\{"at_ns":\d+,"record":"(?:started|crashed|paused|resumed|action_begin|action_end|term|'
                    r'became_\w+|committed|partition_led|partition_left|partition_changed)".*')


@dataclass
class Outage:
    name: str | None  # This is a partition, such as "t/0", or None for the Raft leader.
    start_ms: float
    end_ms: float = math.inf
    ended: str = "never"  # Otherwise, it is "replaced" by another node, or the same node "resumed".


class Cluster:
    """Tracks which nodes are running, isolated and leading."""

    def __init__(self, scenario: dict[str, Any]):
        self.voters = controller_names(scenario)
        self.faults = scenario["timeline"] + scenario["chaos"]
        self.partitions = [f"{topic['name']}/{i}" for topic in scenario.get("topics", []) for i in range(topic["partitions"])]
        self.replicas: dict[str, set[str]] = {}  # A partition's first ISR has all its replicas.
        self.running: set[str] = set()
        self.isolated: dict[int, str] = {}  # This maps each active isolation to its node.
        self.terms: dict[str, int] = defaultdict(int)
        self.first_index: dict[str, int] = {}  # A Raft leader must commit this index before it counts.
        self.leaders: dict[str | None, tuple[str, int] | None] = {}  # Each is a node and its term or epoch.

    def apply(self, record: dict[str, Any]) -> None:
        kind, node, term = record["record"], record["node"], record["term"]
        if kind in ("started", "resumed"):
            self.running.add(node)
        elif kind in ("crashed", "paused"):
            self.running.discard(node)
        elif kind == "action_begin" and self.faults[record["item"]]["do"] == "isolate":
            self.isolated[record["deed"]] = node
        elif kind == "action_end":
            self.isolated.pop(record["deed"], None)
        elif kind == "became_leader":
            self.first_index[node] = record["index"]
        elif kind == "committed" and record["index"] >= self.first_index.get(node, math.inf):
            # reports/methods.md: "A new leader that can reach a voter in a higher term works only once it commits a command"
            contested = any(self.terms[voter] > term for voter in self.reachable() & set(self.voters))
            if not contested or record["index"] > self.first_index[node] or record["index"] > record["before"] + 1:
                self.leaders[None] = node, term
                del self.first_index[node]
        elif kind == "partition_led":
            self.leaders[self.partitions[record["partition"]]] = node, term
        elif kind == "partition_left":
            self.resign(self.partitions[record["partition"]], node)
        elif kind == "partition_changed":
            self.replicas.setdefault(self.partitions[record["partition"]], set(record["isr"]))
        if kind in ("started", "term"):
            self.terms[node] = term
        if kind == "crashed" or record.get("was") == "leader":
            self.first_index.pop(node, None)
            self.resign(None, node)

    def resign(self, name: str | None, node: str) -> None:
        if (leader := self.leaders.get(name)) and leader[0] == node:
            self.leaders[name] = None

    def reachable(self) -> set[str]:
        return self.running - set(self.isolated.values())

    def is_working(self, name: str | None, node: str, term: int) -> bool:
        reachable = self.reachable()
        peers = reachable if node in reachable else self.running & {node}
        if name:  # A leader is lost if it reaches no follower, and an isolation keeps it from the controllers' quorum.
            replicas, voters = self.replicas[name], set(self.voters)
            alone = len(replicas) > 1 and replicas & peers == {node}
            cut_off = voters & self.running - peers and 2 * len(voters & peers) <= len(voters)
            return node in self.running and not (alone and cut_off)
        return 2 * sum(voter in peers and self.terms[voter] <= term for voter in self.voters) > len(self.voters)


def find_outages(scenario: dict[str, Any], trace: str) -> list[Outage]:
    cluster, outages = Cluster(scenario), []
    ongoing: dict[str | None, Outage] = {}
    last_working: dict[str | None, str] = {}
    for record in map(json.loads, RECORD.findall(trace)):
        cluster.apply(record)
        now = record["at_ns"] / 1e6
        for name, leader in cluster.leaders.items():
            works = leader and cluster.is_working(name, *leader)
            # Replies in flight let a leader commit after it has lost its quorum. That commit separates two outages.
            commits = not name and record["record"] == "committed" and leader == (record["node"], record["term"])
            if leader and (works or commits):
                if outage := ongoing.pop(name, None):
                    outage.end_ms, outage.ended = now, "resumed" if leader[0] == last_working[name] else "replaced"
                last_working[name] = leader[0]
            if not works and name in last_working and name not in ongoing:
                ongoing[name] = Outage(name, now)
                outages.append(ongoing[name])
    return [outage for outage in outages if not str(outage.name).startswith("__consumer_offsets/")]


if __name__ == "__main__":
    print(*find_outages(json.loads(Path(sys.argv[1]).read_text()), Path(sys.argv[2]).read_text()), sep="\n")
