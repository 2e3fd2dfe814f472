"""Reconstructs what happened in a run from its scenario and trace, to check `explain`'s sentences against."""
import json
from bisect import bisect_left, bisect_right
from collections import defaultdict
from dataclasses import dataclass, replace
from functools import cached_property
from operator import itemgetter

from draw import MS

TIME = itemgetter("at_ns")
NEVER = 1 << 62
CHANGES = {"action_begin", "action_end", "links", "started", "crashed", "paused", "resumed", "disk_hung"}
FROM_LEADER = {"append", "heartbeat", "snapshot", "metadata_fetch_reply"}
FROM_FOLLOWER = {"append_reply", "heartbeat_reply", "metadata_fetch"}


@dataclass(frozen=True)
class State:
    """Holds the state of the nodes and links from `since` until the next record that changes it."""
    since: int = 0
    up: frozenset = frozenset()
    blocked: frozenset = frozenset()
    hung: frozenset = frozenset()  # These nodes have a disk write that outlasts the election timeout.
    cut: frozenset = frozenset()  # Each cut link is a (from, to) pair.

    def running(self):
        return self.up - self.blocked

    def reachable_from(self, node):
        """Returns the running nodes that can exchange messages with this node, including itself."""
        return {peer for peer in self.running()
                if node in self.running() and not {(node, peer), (peer, node)} & self.cut}


@dataclass
class Fault:
    item: int  # This is the index of the entry, which may act several times.
    entry: dict  # This is the fault's entry in the scenario's timeline.
    nodes: set
    links: set
    begin: int
    end: int = NEVER
    healed: frozenset = frozenset()  # A heal has restored the links among these nodes.
    reconnected: frozenset = frozenset()  # All links of these nodes have been restored.

    def cut_links(self, at):
        """Returns the links that this fault keeps down once all events at time `at` have happened."""
        down = self.entry["do"] in ("cut", "isolate", "partition")
        if self.entry["do"] == "flap":
            down_ns, up_ns = (int(self.entry[key].removesuffix("ms")) * MS for key in ("down", "up"))
            down = (at - self.begin) % (down_ns + up_ns) < down_ns
        return {link for link in self.links
                if down and at < self.end and not set(link) <= self.healed and not set(link) & self.reconnected}


@dataclass
class Outage:
    begin: int
    end: int = NEVER
    leader: str = ""  # This node ended the outage. It is empty if the run ended first.
    term: int = 0


class Unknown(Exception):
    """Signals that the trace does not show enough to verify a sentence, which therefore stays unchecked."""


class Facts:
    def __init__(self, scenario, setting, trace, splits=()):
        self.scenario, self.setting, self.splits = scenario, setting, splits
        self.names = [f"n{number + 1}" for number in range(scenario["cluster"]["nodes"])]
        self.records = defaultdict(list)
        self.faults = {}
        self.states = [State()]
        for position, record in enumerate(json.loads("[" + ",".join(trace) + "]")):
            record["position"] = position
            self.records[record["record"]].append(record)
            if record["record"] in CHANGES:
                self.apply_record(record)
        self.end = self.records["end"][0]["at_ns"]

    @property
    def voters(self):
        """Returns the voters. Raises Unknown if the membership changes, because nodes may then disagree on it and the
        trace records only the number of voters."""
        if any(one["index"] for one in self.records["members"]):
            raise Unknown
        return set(self.names)

    @property
    def quorum(self):
        return len(self.voters) // 2 + 1

    @cached_property
    def outages(self):
        """Returns the periods without a working leader, beginning with the startup election. If the lost leader resumes
        only while a client waits, one outage and two both fit the trace. They count as two if the later is in `splits`."""
        outages = [Outage(0)]
        for record in self.records["serving"]:
            last, at = outages[-1], record["at_ns"] - record["ago_ns"]
            resumed = len(outages) > 1 and last.term == outages[-2].term
            if record["node"] and last.end == NEVER:
                last.end, last.leader, last.term = at, record["node"], record["term"]
                if last.begin == last.end and len(outages) > 1 and last.term == outages[-2].term:
                    outages.pop()
            elif record["node"]:  # One working leader directly followed another.
                outages.append(Outage(at, at, record["node"], record["term"]))
            elif resumed and at not in self.splits and (at <= last.end or self.client_waited(last, at)):
                outages[-1] = Outage(last.begin)
            else:
                outages.append(Outage(at))
        outages[-1].end = min(outages[-1].end, self.end)
        return outages

    def client_waited(self, outage, until):
        """Returns whether a client sent a request before the outage ended, and had no success from then to `until`."""
        succeeded = {one["call"] for one in self.records["answered"] if one["outcome"] == "ok" and one["at_ns"] < until}
        # This has the first request of each kind that a client has sent since its last success.
        waiting: dict[tuple[int, str], int] = {}
        for one in self.records["called"]:
            if one["call"] in succeeded:
                waiting.pop((one["client"], one["kind"]), None)
            else:
                waiting.setdefault((one["client"], one["kind"]), one["at_ns"])
        return any(at < outage.end for at in waiting.values())

    def reuses_a_term(self):
        """Returns whether two leaders were elected in one term, which happens only if a quorum has lost its disks."""
        terms = [one["term"] for one in self.records["became_leader"]]
        return len(set(terms)) < len(terms)

    def begin_fault(self, record):
        """Stores the timeline entry that this trace event starts as a Fault, with the nodes and links that it affects.
        A heal or reconnect also marks its nodes as repaired in all earlier faults."""
        entry = self.scenario["timeline"][record["item"]]
        nodes = set(entry["node"]) if isinstance(entry.get("node"), list) else {record["node"]}
        if str(entry.get("node")).startswith("zone:"):
            nodes = set(self.scenario["cluster"]["zones"][entry["node"].removeprefix("zone:")])
        if entry["do"] in ("isolate", "partition"):
            side = set(entry["sides"][0]) if "sides" in entry else nodes
            links = {(a, b) for a in self.names for b in self.names if (a in side) != (b in side)}
        elif entry["do"] == "new-address":
            links = {(a, b) for a in self.names for b in nodes if a != b}
        else:
            links = {(a, b) for a in entry.get("from", []) for b in entry["to"] if a != b}
            links |= {(b, a) for a, b in links if entry["both"]}
        if entry["do"] == "heal":
            for fault in self.faults.values():
                fault.healed |= set(entry.get("node", self.names))
        if entry["do"] == "reconnect":
            for fault in self.faults.values():
                fault.reconnected |= nodes & fault.nodes if fault.nodes else nodes
        self.faults[record["deed"]] = Fault(record["item"], entry, nodes if "node" in entry else set(), links, record["at_ns"])

    def links_without_connection(self, at):
        """Returns the links that cannot be dialed, and whose older connections a restart has closed. In KRaft, a node
        that can dial still gets its replies, so both directions must be blocked."""
        blocked = {link for fault in self.faults_between(at + 1, at, "block-dial", "new-address") for link in fault.links
                   if any(self.find("started", fault.begin, node=node) for node in link)}
        return {(a, b) for a, b in blocked if (b, a) in blocked or not self.setting.raft["preset"].startswith("kraft")}

    def apply_record(self, record):
        """Updates the faults and the state of nodes and links from one trace event."""
        kind, node, state = record["record"], {record.get("node")}, self.states[-1]
        if kind == "action_begin":
            self.begin_fault(record)
        elif kind == "action_end":
            self.faults[record["deed"]].end = record["at_ns"]
        elif kind == "started":
            state = replace(state, up=state.up | node)
        elif kind == "crashed":
            state = replace(state, up=state.up - node, blocked=state.blocked - node, hung=state.hung - node)
        elif kind in ("paused", "resumed"):
            state = replace(state, blocked=state.blocked | node if kind == "paused" else state.blocked - node)
        elif kind == "disk_hung":
            state = replace(state, hung=state.hung | node if record["for_ns"] else state.hung - node)
        if kind in ("action_begin", "action_end", "links", "started"):
            cut = {link for fault in self.faults.values() for link in fault.cut_links(record["at_ns"])}
            state = replace(state, cut=frozenset(cut | self.links_without_connection(record["at_ns"])))
        if state != self.states[-1]:
            self.states.append(replace(state, since=record["at_ns"]))

    def find(self, record, begin=0, end=NEVER, **fields):
        """Returns the trace events of one kind from `begin` to `end`, inclusive, that have the given field values."""
        records = self.records[record]
        within = records[bisect_left(records, begin, key=TIME):bisect_right(records, end, key=TIME)]
        return [one for one in within if fields.items() <= one.items()]

    def state_spans(self, begin, end):
        """Returns (state, duration) for each state that is in effect at some time from `begin` to `end`."""
        ends = [state.since for state in self.states[1:]] + [NEVER]
        return [(state, min(end, until) - max(begin, state.since))
                for state, until in zip(self.states, ends) if state.since <= end and until >= begin]

    def state(self, at):
        """Returns the state once all events at time `at` have happened."""
        return self.states[bisect_right([state.since for state in self.states], at) - 1]

    def has_connected_quorum(self, state):
        return any(len(state.reachable_from(node)) >= self.quorum for node in self.names)

    def blocked_periods(self):
        """Yields (node, from, to) for each period in which a node was blocked. A slow write blocks from its start,
        which is before its `paused` record."""
        for record in self.records["paused"]:
            ends = [one["at_ns"] for kind in ("resumed", "crashed")
                    for one in self.find(kind, record["at_ns"] + 1, node=record["node"])]
            yield record["node"], record["at_ns"] - record["held_ns"], min(ends, default=NEVER)

    def time_without_quorum(self, begin, end, hindsight):
        """Returns how long no quorum was connected. With `hindsight`, a slow disk write blocks its node from the
        moment it starts, not only from its `paused` trace event."""
        blocks = list(self.blocked_periods()) if hindsight else []
        marks = {state.since for state in self.states} | {block[1] for block in blocks}
        times = [begin] + sorted(mark for mark in marks if begin < mark < end) + [end]
        total = 0
        for at, until in zip(times, times[1:]):
            state = self.state(at)
            early = {node for node, first, last in blocks if first <= at < last}
            total += 0 if self.has_connected_quorum(replace(state, blocked=state.blocked | early)) else until - at
        return total

    def writes(self, node):
        """Returns (from, to) for each disk write of the node. A write ends when it is durable or the node goes down."""
        ends = sorted(self.find("durable", node=node) + self.find("crashed", node=node), key=itemgetter("position"))
        positions = [one["position"] for one in ends]
        return [(write["at_ns"], next((one["at_ns"] for one in ends[bisect_left(positions, write["position"]):]
                                       if one.get("write", NEVER) >= write["write"]), NEVER))
                for write in self.find("write", node=node)]

    def term(self, node, at):
        """Returns the node's term at time `at`."""
        records = self.find("started", 0, at, node=node) + self.find("term", 0, at, node=node)
        return max((one["at_ns"], one["term"]) for one in records)[1]

    def received_messages(self, node, begin, end, kinds=FROM_LEADER):
        """Returns the messages of these kinds that the node received, except those of an outdated term. With the
        default kinds, the result shows when the node heard from a leader. A reply that rejects the node's fetch is then
        skipped too, because its sender may not be the leader."""
        return [one for one in self.find("delivered", begin, end, node=node)
                if one["kind"] in kinds and not (one["reject"] and kinds == FROM_LEADER)
                and one["term"] >= self.term(node, one["at_ns"] - 1)]

    def faults_between(self, begin, end, *actions):
        """Returns the faults with one of these actions that are in effect at some time from `begin` to `end`."""
        return [fault for fault in self.faults.values()
                if fault.begin <= end and fault.end >= begin and fault.entry["do"] in actions]
