"""Checks the table of standard faults for every preset, on a random cluster and seed:

- a fault's length is never reported as a failover, and is the same for all clusters;
- `compare --preset` shows for B what `test` shows for B;
- the objective that the table suggests passes.

Usage: table_laws.py PROGRAM FOLDER SEED [N]; with N, only every Nth preset is checked"""
import json
import random
import re
import shlex
import subprocess
import sys
from pathlib import Path

program, folder, chance = sys.argv[1], Path(sys.argv[2]), random.Random(int(sys.argv[3]))
SETTINGS = {"etcd": ("yaml", "election-timeout: %d000"), "consul": ("hcl", "performance { raft_multiplier = %d }"),
            "nomad": ("hcl", "server { raft_multiplier = %d }"), "kraft": ("properties", "broker.session.timeout.ms=%d5000")}
lengths: dict = {}


def raftsim(*words):
    return subprocess.run([program, *map(str, words)], capture_output=True, text=True, check=False)


def settings_file(preset, side):
    suffix, line = SETTINGS.get(preset.split("-")[0], ("yaml", None))
    path = folder / f"{side}.{suffix}"
    path.write_text((line % chance.randint(1, 8) if line else "# raftsim: defaults") + "\n")
    return path


def length_ms(cluster, fault):
    length = json.loads(raftsim("new", *cluster, "--fault", fault).stdout)["timeline"][-1].get("for", "")
    return sum(int(count) * {"m": 60000, "s": 1000}[unit] for count, unit in re.findall(r"(\d+)([ms])", length))


def session_ms(cluster):
    """Returns the broker's session timeout if the cluster's settings make it nearly as long as a fault, or else 0."""
    found = isinstance(cluster[-1], Path) and re.search(r"session.timeout.ms=(\d+)", cluster[-1].read_text())
    return int(found[1]) if found and int(found[1]) > 60000 else 0


def check_lengths(cluster, nodes, rows):
    for row in rows:
        fault, failover = row["keys"]["fault"], row["failover"]
        if failover["p50_ms"] is None:
            continue
        length = length_ms(cluster, fault)
        if lengths.setdefault(fault, length) != length:
            yield f"{fault} lasts {length} ms, but {lengths[fault]} ms elsewhere"
        # An election may outlast a restart that it does not wait for, or begin after the repair.
        independent = failover["cause"] == "unplanned" or (fault == "rolling-restart" and nodes > 2)
        # The failover is measured in a rerun without the repair, so a session timeout may make it longer than the fault.
        waits_for_session = failover["p50_ms"] >= session_ms(cluster) - 2000 > 0
        if length and not independent and not waits_for_session and failover["p50_ms"] > length - 150 \
                and not failover.get("p50_at_least"):
            yield f"{fault} lasts {length} ms, and has a failover of {failover['p50_ms']} ms"


def broken_laws(preset):
    nodes, seed = chance.choice([2, 3, 3, 3]), chance.randrange(1, 10**6)
    size, seeds = ["--preset", preset, "--nodes", nodes], ["--seeds", f"{seed}..{seed}", "--jobs", 1]
    old, new = (["--settings", settings_file(preset, side)] for side in "ab")
    if raftsim("new", *size, *new).returncode:  # the system has no settings file
        old = new = []
    rows = json.loads(raftsim("test", *size, *new, *seeds, "--format", "json").stdout)["rows"]
    yield from check_lengths(size + new, nodes, rows)
    if new:
        compared = json.loads(raftsim("compare", *size, *old, *new, *seeds, "--format", "json").stdout)["faults"]
        yield from (f"compare differs under {one['fault']}" for one, row in zip(compared, rows) if one.get("b") != row)
    if all(row["light"] != "red" for row in rows):
        said = re.sub(r"\\\n *", "", raftsim("test", *size, *new, *seeds, "-v").stdout)
        suggested = re.findall(r"--objective '.*?'(?: --skip \S+)?", said)[0]
        if raftsim("test", *size, *new, *seeds, *shlex.split(suggested)).returncode:
            yield f"it does not pass {suggested}"


presets = json.loads(raftsim("list", "presets", "--format", "json").stdout)[::int(sys.argv[4]) if sys.argv[4:] else 1]
broken = [f"{preset['name']}: {law}" for preset in presets for law in broken_laws(preset["name"])]
sys.exit("\n".join(broken) or None)
