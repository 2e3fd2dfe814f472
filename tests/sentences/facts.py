"""What happened in a run, from its scenario and the records of its trace."""
import json
from bisect import bisect_left, bisect_right
from collections import defaultdict
from dataclasses import dataclass, replace
from operator import itemgetter

from draw import MS

TIME = itemgetter("at_ns")
NEVER = 1 << 62
CHANGES = {"action_begin", "action_end", "links", "started", "crashed", "paused", "resumed", "disk_hung"}
FROM_LEADER = {"append", "heartbeat", "snapshot", "metadata_fetch_reply"}
FROM_FOLLOWER = {"append_reply", "heartbeat_reply", "metadata_fetch"}


@dataclass(frozen=True)
class State:
    """The nodes and links from one record to the next that changes them."""
    since: int = 0
    up: frozenset = frozenset()
    blocked: frozenset = frozenset()
    hung: frozenset = frozenset()  # a disk write outlasts the election timeout
    cut: frozenset = frozenset()  # (from, to)

    def running(self):
        return self.up - self.blocked

    def reached(self, node):
        """The running nodes with which this one exchanges messages, itself included."""
        return {peer for peer in self.running()
                if node in self.running() and not {(node, peer), (peer, node)} & self.cut}


@dataclass
class Fault:
    item: dict
    nodes: set
    links: set
    begin: int
    end: int = NEVER
    healed: frozenset = frozenset()  # links among these nodes work again

    def cut_links(self, at):
        """The links that it keeps down after all that happens at that instant."""
        down = self.item["do"] in ("cut", "isolate", "partition")
        if self.item["do"] == "flap":
            down_ns, up_ns = (int(self.item[key].removesuffix("ms")) * MS for key in ("down", "up"))
            down = (at - self.begin) % (down_ns + up_ns) < down_ns
        return {link for link in self.links if down and at < self.end and not set(link) <= self.healed}


class Unknown(Exception):
    """The trace does not show what a claim needs, so its sentence stays unchecked."""


class Facts:
    def __init__(self, scenario, setting, trace):
        self.scenario, self.setting = scenario, setting
        self.names = [f"n{number + 1}" for number in range(scenario["cluster"]["nodes"])]
        self.records = defaultdict(list)
        self.faults = {}
        self.states = [State()]
        for record in json.loads("[" + ",".join(trace) + "]"):
            self.records[record["record"]].append(record)
            if record["record"] in CHANGES:
                self.follow(record)
        self.end = self.records["end"][0]["at_ns"]

    @property
    def voters(self):
        """While members change, each node counts by its own, and the trace has only their number."""
        if any(one["index"] for one in self.records["members"]):
            raise Unknown
        return set(self.names)

    @property
    def quorum(self):
        return len(self.voters) // 2 + 1

    def reuses_a_term(self):
        """Only if a quorum has lost its disks. A term then no longer names one leader."""
        terms = [one["term"] for one in self.records["became_leader"]]
        return len(set(terms)) < len(terms)

    def begin_fault(self, record):
        item = self.scenario["timeline"][record["item"]]
        nodes = set(item["node"]) if isinstance(item.get("node"), list) else {record["node"]}
        if item["do"] in ("isolate", "partition"):
            side = set(item["sides"][0]) if "sides" in item else nodes
            links = {(a, b) for a in self.names for b in self.names if (a in side) != (b in side)}
        elif item["do"] == "new-address":
            links = {(a, b) for a in self.names for b in nodes if a != b}
        else:
            links = {(a, b) for a in item.get("from", []) for b in item["to"] if a != b}
            links |= {(b, a) for a, b in links if item["both"]}
        if item["do"] == "heal":
            for fault in self.faults.values():
                fault.healed |= set(item.get("node", self.names))
        self.faults[record["item"]] = Fault(item, nodes if "node" in item else set(), links, record["at_ns"])

    def follow(self, record):
        kind, node, state = record["record"], {record.get("node")}, self.states[-1]
        if kind == "action_begin":
            self.begin_fault(record)
        elif kind == "action_end":
            self.faults[record["item"]].end = record["at_ns"]
        if kind in ("action_begin", "action_end", "links"):
            state = replace(state, cut=frozenset(link for fault in self.faults.values()
                                                 for link in fault.cut_links(record["at_ns"])))
        elif kind == "started":
            state = replace(state, up=state.up | node)
        elif kind == "crashed":
            state = replace(state, up=state.up - node, blocked=state.blocked - node, hung=state.hung - node)
        elif kind in ("paused", "resumed"):
            state = replace(state, blocked=state.blocked | node if kind == "paused" else state.blocked - node)
        elif kind == "disk_hung":
            state = replace(state, hung=state.hung | node if record["for_ns"] else state.hung - node)
        if state != self.states[-1]:
            self.states.append(replace(state, since=record["at_ns"]))

    def find(self, record, begin=0, end=NEVER, **fields):
        """The records of a kind from one time to another, both included, that have these fields."""
        records = self.records[record]
        within = records[bisect_left(records, begin, key=TIME):bisect_right(records, end, key=TIME)]
        return [one for one in within if fields.items() <= one.items()]

    def spans(self, begin, end):
        """Each state that holds at some instant from begin to end, and for how long."""
        ends = [state.since for state in self.states[1:]] + [NEVER]
        return [(state, min(end, until) - max(begin, state.since))
                for state, until in zip(self.states, ends) if state.since <= end and until >= begin]

    def state(self, at):
        """After all that happens at that instant."""
        return self.states[bisect_right([state.since for state in self.states], at) - 1]

    def connected(self, state):
        return any(len(state.reached(node)) >= self.quorum for node in self.names)

    def blocks(self):
        """(node, from, to) of each block. A write blocks from its beginning, before the record."""
        for record in self.records["paused"]:
            ends = [one["at_ns"] for kind in ("resumed", "crashed")
                    for one in self.find(kind, record["at_ns"] + 1, node=record["node"])]
            yield record["node"], record["at_ns"] - record["held_ns"], min(ends, default=NEVER)

    def without_quorum(self, begin, end, hindsight):
        """How long no quorum was connected; with hindsight, blocks count from their beginning."""
        blocks = list(self.blocks()) if hindsight else []
        marks = {state.since for state in self.states} | {block[1] for block in blocks}
        times = [begin] + sorted(mark for mark in marks if begin < mark < end) + [end]
        total = 0
        for at, until in zip(times, times[1:]):
            state = self.state(at)
            early = {node for node, first, last in blocks if first <= at < last}
            total += 0 if self.connected(replace(state, blocked=state.blocked | early)) else until - at
        return total

    def term(self, node, at):
        records = self.find("started", 0, at, node=node) + self.find("term", 0, at, node=node)
        return max((one["at_ns"], one["term"]) for one in records)[1]

    def heard(self, node, begin, end, kinds=FROM_LEADER):
        """The messages of these kinds that the node got, but for refusals and older terms."""
        return [one for one in self.find("delivered", begin, end, node=node)
                if one["kind"] in kinds and not (one["reject"] and kinds == FROM_LEADER)
                and one["term"] >= self.term(node, one["at_ns"] - 1)]

    def faults_between(self, begin, end, *actions):
        return [fault for fault in self.faults.values()
                if fault.begin <= end and fault.end >= begin and fault.item["do"] in actions]
