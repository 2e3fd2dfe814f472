#!/usr/bin/env python3
"""Records the outcomes of scenarios on real Kafka:
scripts/real/kafka_outcomes.py PROGRAM SERVERS LOGS FILE ...

Runs each scenario once, on the Kafka of its preset, and writes NAME.outcome beside it. The servers' logs
go to LOGS/NAME. A scenario that has an outcome is skipped. See tests/live/kafka/README.md."""
import json
import pathlib
import random
import subprocess
import sys
from typing import Any

sys.dont_write_bytecode = True
import exit_status

Json = dict[str, Any]
ATTEMPTS, LATE_MAX_MS = 3, 1000
BROKERS = ["n1", "n2", "n3"]


def random_fault(draw: random.Random, node: str, controllers: list[str]) -> Json:
    kind = draw.choice(["crash", "stop", "restart", "pause", "isolate", "cut", "cut"])
    if kind != "cut":
        return {"do": kind, "node": node}
    others = [one for one in BROKERS if one != node]
    ends = [[draw.choice(others)], others] + ([controllers] if controllers and node in BROKERS else [])
    return {"do": "cut", "from": node, "to": draw.choice(ends), "both": True}


def random_scenario(draw: random.Random, version: str) -> Json:
    """Returns a scenario with two or three faults on different nodes. Each begins at most 8 s after the one before,
    which is then still in effect or, after a restart, still has its session."""
    controllers = ["n4", "n5", "n6"][:draw.choice([0, 1, 1, 3])]
    factor = draw.choice([2, 3, 3])
    timeline: list[Json] = []
    at_ms = draw.randrange(8000, 10000, 100)
    for node in draw.sample(BROKERS + (["controller"] if controllers else []), draw.choice([2, 3])):
        fault = {"at": f"{at_ms}ms"} | random_fault(draw, node, controllers)
        if fault["do"] != "restart" and draw.random() < 0.75:
            fault["for"] = f"{draw.randrange(9, 26)}s"
        timeline.append(fault)
        at_ms += draw.randrange(1000, 8000, 100)
    return {
        "duration": "70s",
        "cluster": {"nodes": 3 + len(controllers), **({"controllers": len(controllers)} if controllers else {}),
                    "raft": {"preset": f"kraft-{version}"}, "startup": {"uniform": ["2s", "9s"]}, "warm_start": True},
        "network": {"transport": "tcp", "latency": "1ms"},
        "elector": {"replica_lag": "10s"},
        "topics": [{"name": "orders", "partitions": draw.choice([1, 1, 3]), "replication_factor": factor,
                    "min_insync_replicas": draw.choice([1, factor - 1]),
                    "unclean_leader_election": draw.random() < 0.3}],
        "clients": [{"produce": {"topic": "orders", "every": "200ms", "timeout": draw.choice(["8s", "8s", "30s"])}}],
        "timeline": timeline}


def format_json(value: Json) -> str:
    """Formats an object with one line for each member, and for each item of a list."""
    def format_member(member: Any) -> str:
        if not isinstance(member, list) or len(member) < 2:
            return json.dumps(member)
        return "[\n" + ",\n".join(f"    {json.dumps(item)}" for item in member) + "\n  ]"
    return "{\n" + ",\n".join(f'  "{key}": {format_member(member)}' for key, member in value.items()) + "\n}\n"


def record(program: str, servers: pathlib.Path, logs: pathlib.Path, file: pathlib.Path) -> Json | None:
    """Runs the scenario, writes its .outcome file, and returns its comparison with the simulation. A run is repeated
    only if it was aborted or the machine stalled. Returns None if that happens every time, or if raftsim dies
    from a signal."""
    version = json.loads(file.read_text())["cluster"]["raft"]["preset"].removeprefix("kraft-")
    for _ in range(ATTEMPTS):
        done = subprocess.run([program, "live", file, "--server", f"kafka={servers}/kafka-{version}", "--format",
                               "json", "--keep", logs / file.stem], stdout=subprocess.PIPE, text=True, check=False)
        if done.returncode < 0:
            print(f"{file}: {exit_status.describe(done.returncode)}", file=sys.stderr)
            return None
        live = json.loads(done.stdout)["live"] if done.stdout else None
        if not live or live["late_max_ms"] > LATE_MAX_MS:
            print(f"{file}: {'the machine stalled' if live else 'the run was aborted'}", file=sys.stderr)
            continue
        if done.returncode == 3:
            sys.exit(f"{file}: the real run violated a safety rule; its logs are in {logs / file.stem}")
        periods = [{key: value for key, value in period.items() if key != "unmatched" and value is not False}
                   for period in live["outcome"]["real"]]
        file.with_suffix(".outcome").write_text(format_json({
            "kafka": live["server"]["version"], "late_max_ms": round(live["late_max_ms"]), "changed": live["changed"],
            "real": periods}))
        return dict(live["outcome"])
    return None


def main() -> int:
    if len(sys.argv) < 5:
        print(__doc__, file=sys.stderr)
        return 2
    servers, logs, *files = map(pathlib.Path, sys.argv[2:])
    status = 0
    for file in files:
        if not file.with_suffix(".outcome").exists():
            outcome = record(sys.argv[1], servers, logs, file)
            print(f"{file}: {outcome['verdict'] if outcome else 'not run'}", flush=True)
            status |= outcome is None
    return status


if __name__ == "__main__":
    sys.exit(main())
