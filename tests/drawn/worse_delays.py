"""Checks that a clearly worse disk, link or host never gets a shorter timeout from `tune`.

The subject is hardware with rare delays of known sizes, which incidents.py does not draw.

usage: worse_delays.py PROGRAM FOLDER FIRST_SEED LAST_SEED
Prints each violation, and keeps its scenarios in FOLDER. The last line has the counts."""
import json
import random
import subprocess
import sys
from collections import Counter
from pathlib import Path
from typing import Any

PRESETS = ["etcd-3.5", "etcd-3.4", "nomad", "paper", "raft-rs-0.7"]
KINDS = ["disk", "link", "host", "snapshot"]


def random_scenario(seed: int, worse: bool) -> dict[str, Any]:
    """Returns the seed's random scenario. With `worse`, its delays are 4 or 20 times as long."""
    chance = random.Random(seed)
    kind, factor = KINDS[seed % len(KINDS)], chance.choice([4, 20])
    preset = "etcd-3.5" if kind == "snapshot" else chance.choice(PRESETS)
    ms = chance.choice([40, 150, 500]) * (factor if worse else 1)
    rare = {"mixture": [[chance.choice([10**3, 10**5]), "2ms"], [1, {"uniform": [f"{ms // 2}ms", f"{ms}ms"]}]]}
    usual = {"uniform": ["1ms", "2ms"]}
    pause = {"every": {"exponential": "10m"}, "do": "pause", "node": "random", "for": {"lognormal": [f"{ms // 4}ms", 0.5]}}
    raft: dict[str, Any] = {"preset": preset}
    if kind == "snapshot":
        raft["snapshot"] = {"every": 1000, "make": "20s", "delays_syncs": f"{ms}ms"}
    return {"duration": "3m", "cluster": {"nodes": 3, "raft": raft},
            "network": {"transport": "tcp", "latency": rare if kind == "link" else usual},
            "disk": {"fsync": rare if kind == "disk" else usual},
            "clients": [{"propose": {"every": "1s"}}], "chaos": [pause] if kind == "host" else []}


def recommended_timeout_ms(program: str, file: Path) -> float:
    done = subprocess.run([program, "tune", str(file), "--runs", "10", "--budget", "30ms", "--format", "json"],
                          capture_output=True, text=True, check=False)
    assert done.stdout, done.stderr
    (best,) = [one for one in json.loads(done.stdout)["candidates"] if one["recommended"]]
    return float(best["timeout_ms"])


def main(program: str, folder: Path, first: int, last: int) -> int:
    folder.mkdir(parents=True, exist_ok=True)
    counts: Counter[str] = Counter()
    for seed in range(first, last + 1):
        files = [folder / f"{seed}-{name}.json" for name in ("better", "worse")]
        for worse, file in enumerate(files):
            file.write_text(json.dumps(random_scenario(seed, bool(worse))))
        before, after = (recommended_timeout_ms(program, file) for file in files)
        counts["longer" if after > before else "same" if after == before else "shorter"] += 1
        if after < before:
            print(f"{files[1]}: {after} ms, but {before} ms for {files[0].name}")
            continue
        for file in files:
            file.unlink()
    print(dict(counts))
    return 1 if counts["shorter"] or not counts["longer"] else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1], Path(sys.argv[2]), int(sys.argv[3]), int(sys.argv[4])))
