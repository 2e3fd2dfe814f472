"""Reads how a run ends from its trace alone: from what nodes did, not from derived records."""
import json
from collections import Counter

ROLES = {"became_follower", "became_precandidate", "became_candidate", "became_leader"}
MANY = 20  # requests of which not one succeeded


def broken_ends(trace, partitions):
    """Sentences on what is wrong at the end; none if the cluster works."""
    up, working, served, calls = set(), set(), set(), {}
    leaders: set = set()
    led: dict = {}  # the brokers that lead each partition
    answers: Counter = Counter()
    for record in map(json.loads, trace.splitlines()):
        kind, node = record["record"], record["node"]
        if kind in ("started", "resumed"):
            up.add(node)
        elif kind in ("crashed", "paused"):
            up.discard(node)
        if kind in ROLES or kind == "crashed":
            working.discard(node)
            (leaders.add if kind == "became_leader" else leaders.discard)(node)
        elif kind == "committed" and node in leaders:
            working.add(node)
        elif kind == "partition_led":
            led.setdefault(record["partition"], set()).add(node)
        elif kind == "partition_left":
            led.get(record["partition"], set()).discard(node)
        elif kind == "called":
            calls[record["call"]] = record["client"]
        elif kind == "answered" and record["call"] in calls:
            answers[calls[record["call"]]] += 1
            if record["outcome"] == "ok":
                served.add(calls[record["call"]])
    found = [] if working & up else ["no running leader has committed in its term"]
    found += [f"no broker leads partition {number}" for number in range(partitions) if not led.get(number)]
    return found + [f"no request of client {client} succeeded"
                    for client, count in answers.items() if client and count >= MANY and client not in served]
