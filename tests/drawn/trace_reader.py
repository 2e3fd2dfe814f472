"""Reads a run's trace to find out whether the cluster works at the end. one_account.py imports this module.

Only direct events are read, such as role changes, commits and replies. raftsim's own conclusions, such as its
"serving" events, are ignored, because they are what is being tested."""
import json
from collections import Counter

ROLES = {"became_follower", "became_precandidate", "became_candidate", "became_leader"}
MANY = 20  # A client counts as unserved if it got at least this many replies and no success.


def find_problems_at_end(trace, partitions):
    """Returns a sentence for each thing that is broken at the end of the run, or [] if the cluster works."""
    up, working, served, calls = set(), set(), set(), {}
    leaders: set = set()
    led: dict = {}  # This maps each partition to the brokers that lead it.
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
