"""Counts how often a gate stops an equivalent scenario, and one whose failover is 15 % slower.

Usage: gate_rates.py PROGRAM DIR FIRST LAST [SEEDS]

Each trial takes the next of five starters and a new range of seeds, as long as the starter's own unless SEEDS is given.
The equivalent scenario renames the fault, which redraws its time. Every trial is repeated with short pauses on both sides.
At most 1 % of the equivalent scenarios may be stopped, and at most 2.5 % of the slower ones may pass.
"""
import collections
import json
import pathlib
import resource
import subprocess
import sys

SLOWER = {
    "etcd-3.6": ["election-timeout=1150", "heartbeat-interval=115"],
    "nomad": ['cluster.raft.election_timeout=["1150ms", "2300ms"]'],
    "etcd-3.4": ["election-timeout=1150", "heartbeat-interval=115"],
    "nuraft": ['cluster.raft.election_timeout=["312ms", "562ms"]'],
    "kraft-4.3": ["broker.session.timeout.ms=10300"],
}
# The pauses end before the crash, which would find no leader during one.
PAUSES = [{"when": {"record": "serving"}, "after": f"{ms}ms", "do": "pause", "node": "leader", "for": "3ms"} for ms in (20, 50, 80)]


def main():
    program, folder = sys.argv[1], pathlib.Path(sys.argv[2])
    trials = range(int(sys.argv[3]), int(sys.argv[4]) + 1)
    stopped: dict[str, int] = collections.defaultdict(int)
    cpu_s: dict[str, float] = collections.defaultdict(float)
    folder.mkdir(exist_ok=True)
    for trial in trials:
        preset = list(SLOWER)[trial % len(SLOWER)]
        starter = json.loads(subprocess.check_output([program, "new", "--preset", preset, "--nodes", "3"]))
        seeds = int(sys.argv[5] if sys.argv[5:] else starter["sweep"]["seeds"].split("..")[1])
        starter["sweep"]["seeds"] = f"{trial * 100000 + 1}..{trial * 100000 + seeds}"
        path = folder / f"{trial}.json"
        path.write_text(json.dumps(starter))
        for kind, changes in ("equivalent", ["timeline[0].id=redrawn"]), ("slower", SLOWER[preset]):
            for name, timeline in (kind, starter["timeline"]), (f"{kind} with pauses", starter["timeline"] + PAUSES):
                before_s = resource.getrusage(resource.RUSAGE_CHILDREN).ru_utime
                done = subprocess.run([program, "compare", path, "--strict", "--jobs", "1", f"--both=timeline={json.dumps(timeline)}",
                                       *(f"--set={change}" for change in changes)], capture_output=True, text=True, check=False)
                assert done.returncode in (0, 1, 6), done.stderr + done.stdout
                cpu_s[name] += resource.getrusage(resource.RUSAGE_CHILDREN).ru_utime - before_s
                stopped[name] += done.returncode != 0
                if bool(done.returncode) != (kind == "slower"):
                    print(f"trial {trial}, {preset}, {name}:", *done.stdout.splitlines()[:3], flush=True)
    for name, count in stopped.items():
        print(f"{name}: stopped {count} of {len(trials)}, {cpu_s[name] / len(trials):.2f} CPU s each")
    return any(count < .975 * len(trials) if name.startswith("slower") else count > .01 * len(trials)
               for name, count in stopped.items())


if __name__ == "__main__":
    sys.exit(main())
