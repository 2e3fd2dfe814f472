"""Reads the trace of a run with topics, and the figures that `explain` prints. All times are in nanoseconds."""
import json
import re
from collections import defaultdict
from typing import NamedTuple

MS = 1_000_000
SECOND = 1000 * MS
UNITS = {"ns": 1, "us": 1000, "ms": MS, "s": SECOND, "min": 60 * SECOND}


class Range(NamedTuple):
    """The values that a rounded figure may stand for."""
    low: float
    high: float

    def has(self, value):
        return self.low <= value <= self.high


def instant(text):
    """Instants are rounded down to milliseconds."""
    low = int(text.removesuffix(" s").replace(".", "")) * MS
    return Range(low, low + MS - 1)


def length(text):
    """Lengths are rounded to two decimals below 10, to one below 100, and else to none."""
    number, unit = text.split()
    value = float(number)
    half = 0.005 if value < 10 else 0.05 if value < 100 else 0.5
    return Range((value - half) * UNITS[unit] - 1, (value + half) * UNITS[unit] + 1)


def names(text):
    return set(re.split(", | and ", text))


def count(text):
    return {"once": 1, "twice": 2}.get(text) or int(text.removesuffix(" times").replace(",", ""))


class Trace:
    """`result` is the JSON of `run`. Its `outages` are recomputed from the trace by tests/drawn/outages_from_trace.py."""

    def __init__(self, scenario, lines, result):
        self.scenario, self.result = scenario, result
        self.topic = scenario["topics"][0]
        self.records = defaultdict(list)
        for line in lines:
            if '"metadata_fetch' not in line:
                record = json.loads(line)
                self.records[record["record"], record.get("kind")].append(record)
        self.end = self.find("end")[-1]["at_ns"]

    def find(self, record, low=0, high=float("inf"), kind=None, **fields):
        """Returns the matching records from `low` to `high`. The field `sender` stands for "from"."""
        wanted = [("from" if key == "sender" else key, value) for key, value in fields.items()]
        return [one for one in self.records[record, kind]
                if low <= one["at_ns"] <= high and all(one.get(key) == value for key, value in wanted)]

    def number(self, name):
        """Partitions are numbered across the topics."""
        topic, _, index = name.rpartition("/")
        position = [one["name"] for one in self.scenario["topics"]].index(topic)
        return sum(one["partitions"] for one in self.scenario["topics"][:position]) + int(index)

    def changes(self, partition, when):
        """Returns (state before, state after) for each instant of `when` at which the partition's metadata changed."""
        states = list({one["at_ns"]: one for one in self.find("partition_changed", partition=partition)}.values())
        return [(before, after) for before, after in zip([{"leader": None, "isr": []}, *states], states)
                if when.has(after["at_ns"])]

    def is_down(self, node, at):
        events = self.find("crashed", 0, at, node=node) + self.find("started", 0, at, node=node)
        return max(events, key=lambda one: one["at_ns"])["record"] == "crashed"

    def producer_waits(self, partition):
        """Returns (from, to) for each period in which a record was outstanding and none was acknowledged."""
        events = [one for kind in ("produced", "acked", "produce_given_up") for one in self.find(kind, partition=partition)]
        waits, since, pending = [], None, 0
        for one in sorted(events, key=lambda one: one["at_ns"]):
            pending += 1 if one["record"] == "produced" else -1
            if one["record"] == "produced" and since is None:
                since = one["at_ns"]
            elif one["record"] == "acked":
                waits.append((since, one["at_ns"]))
                since = one["at_ns"] if pending else None
        return waits if since is None else [*waits, (since, self.end)]

    def request_waits(self, partition):
        """Returns (from, to) for each wait: from producing a record until it or a later one is acknowledged."""
        waiting, waits = {one["produced"]: one["at_ns"] for one in self.find("produced", partition=partition)}, []
        for ack in self.find("acked", partition=partition):
            if ended := [waiting.pop(number) for number in list(waiting) if number <= ack["produced"]]:
                waits.append((ended[0], ack["at_ns"]))
        return waits

    def outages(self, subject, name=None):
        """Returns (name, from, to) for the rows of `run`'s list, without the startup."""
        if subject == "writes" and name and name.startswith("__consumer_offsets/"):  # The list has these as "coordinator".
            subject = "coordinator"
        return [(one["name"], round(one["start_ms"] * MS), self.end if one["end_ms"] is None else round(one["end_ms"] * MS))
                for one in self.result["outages"]
                if one["subject"] == subject and name in (None, one["name"]) and one["start_ms"]]

    def controller_outages(self):
        """Returns (old controller, from, new controller, to) for each time without a working controller."""
        serving = [(one["node"], one["at_ns"] - one["ago_ns"]) for one in self.find("serving")]
        outages = []
        for (old, _), (node, since), (new, until) in zip(serving, serving[1:], [*serving[2:], (None, self.end)]):
            if old and old != node:
                outages.append((old, since, node or new, since if node else until))
        return outages
