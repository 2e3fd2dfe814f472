"""Checks that the state of a cluster without a leader accuses a correct library of nothing.

usage: end_state_law.py PROGRAM FOLDER FIRST_SEED LAST_SEED
The library is examples/own-raft/minimal.c. Its clusters fail to elect because of slow disks, pauses, loss and restarts."""
import functools
import os
import random
import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

from laws.case import Case, require
from laws.runner import law, main
from scenario_facts import Json

EXAMPLE = Path(__file__).resolve().parents[2] / "examples/own-raft"
ACCUSATIONS = ("but sent term", "claiming last entry", r"repeated \S+ request", "none was sent", "although",
               "instead of its own", "did not adopt", "in reply to term", "that is a quorum", "still held its vote",
               "never heard", "has sent no append", "answered no append", "no timer running", "but not since",
               "granted no vote since", "restarted its timer")
BLAMELESS_KINDS = {"no-quorum", "no-commit", "deposed", "slow-disk", "split-vote", "other"}
DURATION_MS = 12000


@functools.cache
def minimal_library(folder: Path) -> str:
    library = str(folder.resolve() / "libminimal.so")
    subprocess.run([os.environ.get("CC", "cc"), "-shared", "-fPIC", "-o", library, str(EXAMPLE / "minimal.c")], check=True)
    return library


def write_time(chance: random.Random) -> Json | str:
    """Returns a write time near or above the election timeout of 150 to 300 ms."""
    typical_ms = chance.choice([120, 200, 300, 400, 700, 1500])
    forms: list[Json | str] = [f"{typical_ms}ms", {"uniform": [f"{typical_ms // 2}ms", f"{2 * typical_ms}ms"]},
                               {"lognormal": [f"{typical_ms}ms", 0.4]}]
    return chance.choice(forms)


def random_scenario(chance: random.Random, seed: int) -> Json:
    """Returns a scenario whose faults last until its end, and whose check fails if it ends without a leader."""
    nodes = chance.choice([2, 3, 3, 4, 5])
    raft = {"preset": "paper", "pre_vote": chance.random() < 0.4, "check_quorum": chance.random() < 0.5}
    begin = f"{chance.choice([0, 2000])}ms"
    timeline: list[Json] = [{"at": begin, "do": "disk-slow", "node": "all", "fsync": write_time(chance),
                             "blocks": chance.choice(["writes", "writes", "node"])},
                            {"at": begin, "do": "loss", "probability": chance.choice([0.02, 0.2, 0.5, 0.7])}]
    for _ in range(chance.randint(1, 8)):
        length_ms = chance.randint(50, 2000)
        end_ms = DURATION_MS - int(chance.expovariate(1 / 800)) % 8000
        timeline.append({"at": f"{end_ms - length_ms}ms", "do": chance.choice(["pause", "pause", "pause", "crash"]),
                         "node": f"n{chance.randint(1, nodes)}", "for": f"{length_ms}ms"})
    return {"seed": seed, "duration": f"{DURATION_MS}ms", "cluster": {"nodes": nodes, "raft": raft},
            "network": {"latency": {"uniform": ["1ms", f"{chance.choice([2, 20, 100])}ms"]}},
            "timeline": timeline, "windows": {"end": [f"{DURATION_MS - 100}ms", f"{DURATION_MS}ms"]},
            "expect": {"availability@end": ">= 100%"}}


@law("end states", "slow-disk")
def correct_code_is_not_accused(case: Case) -> Iterator[str]:
    """The end state of a correct library names no mistake, neither in its text nor by its kind."""
    file = case.save("slow", random_scenario(case.chance, case.seed))
    output = " ".join(case.command("test", file, "--backend", minimal_library(case.folder.parent), "--jobs", "1").split())
    state = output.partition(" all have the voters ")[2].partition(" again ")[0]
    require(state)
    for accusation in re.finditer("|".join(ACCUSATIONS), state):
        yield state[max(accusation.start() - 60, 0):accusation.end() + 60]
    for kind in re.findall(r"no-leader=([a-z-]+)", output):
        case.counts[kind] += 1
        if kind not in BLAMELESS_KINDS:
            yield f"the kind is {kind}"
    case.counts["end states"] += 1


if __name__ == "__main__":
    sys.exit(main(__doc__))
