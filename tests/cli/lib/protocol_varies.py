#!/usr/bin/env python3
"""Checks that raftsim sent an elector every kind of call in the elector protocol, and that each field of each kind
took more than one value.

Usage: protocol_varies.py GUIDE CALLS
GUIDE is docs/own-elector.md, which has a table of the calls. CALLS holds the JSON lines that the elector received."""
import collections
import json
import re
import sys

guide, calls = sys.argv[1:]
table = open(guide).read().split("| `call` | fields | when |")[1].split("\n\n")[0]
rows = re.findall(r"^\| `(\w+)` \|(.*?)\| ", table, re.M)
values = collections.defaultdict(set)
partition_counts: set[int] = set()
replica_counts: set[int] = set()
for line in open(calls):
    call = json.loads(line)
    values[call["call"], "now"].add(call.get("now"))
    items = [item for value in call.values() if isinstance(value, list) for item in value if isinstance(item, dict)]
    for fields in (call, *items):
        for key, value in fields.items():
            values[call["call"], key].add(repr(value))
    if call["call"] == "start":
        partition_counts.add(len(call["partitions"]))
        replica_counts.update(len(one["replicas"]) for one in call["partitions"])

assert len(rows) >= 8, rows
for name, cell in rows:
    for field in ["now", *re.findall(r"\w+", " ".join(re.findall(r"`(?!\[\[)([^`]*)`", re.sub(r"`\[\[.*?`", "", cell))))]:
        assert len(values[name, field]) > 1, f"{field} of {name} has only {values[name, field]}"
assert max(partition_counts) >= 24 and len(replica_counts) >= 3, (partition_counts, replica_counts)
