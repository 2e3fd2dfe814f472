"""Compares real clusters with simulated TCP, for the section "packet loss and cuts" of scripts/measure/figures.

The real samples are in reports/data/network. Each run's trace is measured the same way as the real logs and client
replies were; reports/figures.md has the definitions."""
import concurrent.futures
import csv
import json
import math
import os
import re
import statistics
import subprocess
from typing import Any, Iterator, NamedTuple

SEEDS = int(os.environ.get("NETWORK_SEEDS", "100"))
SYSTEMS = {"etcd": ["cluster.raft.preset=etcd-3.4"],
           "etcd-pv": ["cluster.raft.preset=etcd-3.4", "cluster.raft.pre_vote=true"],
           "etcd-3.6.18": ["cluster.raft.preset=etcd-3.6"],
           "etcd-3.6.4": ["cluster.raft.preset=etcd-3.6", "network.connections.like=etcd-no-timeout"],
           "nomad": ["cluster.raft.preset=nomad"]}
REJOINS, WRITES, LEADS = ("heal_to_rejoin_s", "rejoins"), ("heal_to_write_s", "writes"), ("new_leader_s", "elects")
CUTS = {  # Each cut has an action, its durations in seconds, and the columns to compare.
    "follower": ({"do": "isolate", "node": "follower"}, (3, 10, 30), [REJOINS]),
    "all": ({"do": "cut"}, (3, 10, 30), [WRITES]),
    "into-leader": ({"do": "cut", "to": "leader"}, (20,), [LEADS, REJOINS]),
    "out-of-leader": ({"do": "cut", "from": "leader"}, (20,), [LEADS, REJOINS, ("terms", "terms")]),
    "into-follower": ({"do": "cut", "to": "follower"}, (20,), [REJOINS]),
}
# These comparisons exceed their tolerance for reasons that reports/figures.md explains. They are printed, but do not
# fail the check.
KNOWN_MISSES = {
    **{("nomad", f"all {cut}: writes"): "Nomad takes writes up to 1 s after it is elected"
       for cut in ("10 s", "30 s", "3 s, reset", "10 s, reset", "30 s, reset")},
    ("nomad", "out-of-leader 20 s: rejoins"): "probably the phase of a handshake that is repeated",
    ("etcd", "follower 3 s: rejoins"): "15 real samples, which spread from 1.7 to 5.9 s",
    ("etcd", "follower 30 s, reset: rejoins"): "few real samples of one or more elections",
    ("etcd-3.6.18", "follower 30 s: rejoins"): "probably etcd's write timeout, on a full socket",
    ("etcd-3.6.4", "40 % loss: elections a minute"): "the real samples hold only 9 elections",
}
RECORD = re.compile(rb'\{"at_ns":(\d+),"record":"(action_begin|action_end|became_leader|term|applied|answered)",'
                    rb'"node":([^,]*),"term":(\d+)(?:,"index":(\d+))?(.*"ok")?')
Sample = dict[str, float]


class Cell(NamedTuple):
    """Compares one real value with its simulated value, for one line of the printed table."""
    system: str
    what: str
    column: str
    real: float
    simulated: float
    limit: str  # The tolerance as text. If it is empty, the values are printed but not checked.
    held: bool  # Whether the tolerance is met.
    percent: int = 0


def measure_trace(trace: bytes) -> Sample:
    """Computes one simulated run's metrics from its trace, named like the columns of the real samples' CSV files."""
    records: dict[bytes, list[tuple[float, bytes, int, int]]] = {}
    for at, kind, node, term, index, ok in RECORD.findall(trace):
        if ok or kind != b"answered":
            records.setdefault(kind, []).append((int(at) / 1e9, node, int(term), int(index or 0)))
    begin, end = records[b"action_begin"][0][0], records[b"action_end"][0][0]
    won = [at for at, *_ in records[b"became_leader"] if begin < at < end]
    writes = [at for at, *_ in records[b"answered"]]
    edges = [begin, *(at for at in writes if begin < at < end), end]
    goal = max(index for at, _, _, index in records[b"applied"] if at <= end)
    back = {node: at for at, node, _, index in reversed(records[b"applied"]) if index >= goal}
    return {"elections": len(won),
            "terms": len({term for at, _, term, _ in records[b"term"] if begin < at < end}),
            "gap_share": sum(b - a for a, b in zip(edges, edges[1:]) if b - a > 1) / (end - begin),
            "new_leader_s": min(won, default=math.inf) - begin,
            "heal_to_write_s": min((at for at in writes if at > end), default=math.inf) - end,
            "heal_to_rejoin_s": max(back.values()) - end if len(back) == 3 else math.inf}


def run_and_measure(words: list[str]) -> Sample:
    return measure_trace(subprocess.run(words, stdout=subprocess.PIPE, check=True).stdout)


def simulate(program: str, system: str, action: dict[str, Any], seconds: int) -> list[Sample]:
    """Simulates the system under the fault `action`, which lasts `seconds`. Returns the metrics of each seed."""
    timeline = [{"at": {"uniform": ["8s", "10s"]}, "for": f"{seconds}s", **action}]
    words = [program, "run", "scenarios/figures/packet-loss.json", "--format", "trace"]
    for setting in (*SYSTEMS[system], f"timeline={json.dumps(timeline)}", f"duration={min(2 * seconds + 18, 72)}s"):
        words += ["--set", setting]
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        return list(pool.map(run_and_measure, ([*words, "--seed", str(seed)] for seed in range(1, SEEDS + 1))))


def read_real_samples(name: str, system: str) -> list[dict[str, str]]:
    with open(f"reports/data/network/{name}.csv", encoding="ascii") as file:
        return [row for row in csv.DictReader(file) if row["system"] == system]


def compare_under_loss(system: str, percent: int, column: str, theirs: float, ours: float) -> tuple[str, bool]:
    """Compares a real and a simulated value under packet loss. Returns the tolerance as text, and whether it is met.
    Moderate loss is not checked, because the real samples have too few elections there."""
    if percent <= 5:
        return ("0", ours == 0) if column == "elections" else ("", True)
    if percent < (30 if system == "nomad" else 20):
        return "", True
    if system != "nomad" and column == "gap_share":
        return "12", abs(ours - theirs) <= 12
    factor = 2 if system == "nomad" else 1.5
    return f"x {factor}", theirs / factor <= ours <= theirs * factor


def loss_cells(program: str, system: str) -> Iterator[Cell]:
    """Yields real-versus-simulated comparisons for each rate of packet loss: the elections per minute, and the share of
    time spent in gaps of over 1 s between acknowledged writes."""
    rows = read_real_samples("loss", system)
    for percent in sorted({int(row["loss_percent"]) for row in rows} - {1}):
        runs = simulate(program, system, {"do": "loss", "probability": f"{percent} %"}, 60)
        for column, words, scale in (("elections", "elections a minute", 1), ("gap_share", "time in gaps, %", 100)):
            theirs = scale * statistics.mean(float(row[column]) for row in rows if int(row["loss_percent"]) == percent)
            ours = scale * statistics.mean(sample[column] for sample in runs)
            yield Cell(system, f"{percent} % loss: {words}", column, theirs, ours,
                       *compare_under_loss(system, percent, column, theirs, ours), percent)


def cut_cells(program: str, system: str) -> Iterator[Cell]:
    """Yields real-versus-simulated comparisons of medians for each network cut in CUTS that has real samples."""
    for fault, (action, lengths, columns) in CUTS.items():
        for mode, seconds in ((mode, seconds) for mode in ("drop", "rst") for seconds in lengths):
            rows = [row for row in read_real_samples("cuts", system)
                    if (row["fault"], row["mode"]) == (fault, mode) and abs(float(row["length_s"]) - seconds) < .2]
            if not rows:
                continue
            runs = simulate(program, system, {**action, "reset": mode == "rst"}, seconds)
            for column, words in columns:
                theirs = statistics.median(float(row[column] or math.inf) for row in rows)
                ours = statistics.median(sample[column] for sample in runs)
                limit = max(.7, .3 * theirs)
                yield Cell(system, f"{fault} {seconds} s{', reset' * (mode == 'rst')}: {words}", column, theirs, ours,
                           f"{limit:.2f}", abs(ours - theirs) <= limit)
