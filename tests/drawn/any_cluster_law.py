"""Checks that every valid cluster gets the standard faults: `test --standard-faults` refuses none, and each fault that
applies makes a valid scenario. The runs are cut short, because only their start matters.

Usage: any_cluster_law.py PROGRAM FOLDER SEEDS"""
import json
import subprocess
import sys
from pathlib import Path

from generator import Generator

program, file, seeds = sys.argv[1], Path(sys.argv[2]) / "any-cluster.json", int(sys.argv[3])
generator, broken, tested = Generator(program), [], 0


def raftsim(*words):
    return subprocess.run([program, *words, "--max-events", "100"], capture_output=True, text=True, check=False)


for seed in range(seeds):
    file.write_text(json.dumps(generator.random_scenario(seed)))
    if raftsim("run", file).returncode == 2:
        continue
    tested += 1
    # Some presets cover only one of these two faults.
    result = raftsim("test", file, "--standard-faults", "--only", "crash", "--only", "pause", "--runs", "1", "--jobs", "1", "--format", "json")
    if result.returncode not in (0, 1, 3, 4, 6):
        broken.append(f"seed {seed}: exit {result.returncode}: {result.stderr}")
    # A fault may lie beyond the end of time if the cluster's own times are extreme.
    broken += [f"seed {seed}: {line}" for line in result.stdout.splitlines() if "cannot simulate" in line and "146 years" not in line]
assert tested > seeds / 2, f"only {tested} scenarios were valid"
sys.exit("\n".join(broken) or None)
