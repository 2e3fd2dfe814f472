"""Chooses operands and flag values for the random command lines of flag_pairs.py.

Each test case runs one command, with two flags under test, in a folder of its own. Paths are relative to that folder.
`Case.values` needs an entry for each flag that takes an argument."""
import json
import random
import re
import shutil
import subprocess
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
EVENTS = 10000  # This limits the events per run, to bound its cost.
CRASH = {"when": {"record": "serving"}, "after": "300ms", "do": "crash", "node": "leader"}
# These are values for --set, in several spellings. Some make a run fail or leave a chart empty.
CHANGES = ["network.loss=1%", "network.loss=0.45", "$.network.loss=1", "strict=true", '["strict"]=false', "seed=7",
           "timeline=[]", "clients=null", "expect=null", 'disk={"fsync": "300ms"}', 'network["rtt"]="80ms"',
           "expect.failover_ms=<= 10ms", "max_events=300", "continue_after=until-loss", "name=a b",
           "network.rtt=2s", 'network.rtt={"empirical": "../shared/rtt.txt"}']
FORMATS = {"run": ["trace", "perfetto", "golden"], "sweep": ["csv"], "merge": ["csv"], "test": ["table", "csv"]}
# The flags in RUNS limit the number of runs, and those in JOBS the number of worker processes.
RUNS, JOBS = ["--runs", "--seeds", "--advice-seeds", "--schedule", "--quick"], ["--jobs"]
# Maps each command to groups of alternative flags. A command line needs one flag of each group, to be valid or to
# finish quickly. If no flag under test is in a group, the group's first flag is added.
NEEDED = {"explain": [RUNS, JOBS], "sweep": [RUNS, JOBS], "report": [RUNS, JOBS], "test": [RUNS, JOBS],
          "compare": [RUNS, JOBS, ["--set", "--with", "--matrix", "--settings", "--with-backend", "--with-elector"]],
          "tune": [RUNS, JOBS, ["--budget"]], "explore": [RUNS, JOBS, ["--max-events"]], "diagnose": [RUNS],
          "shrink": [JOBS, ["--out"], ["--budget"]], "bench": [["--trials"], ["--seconds"], ["--partitions"]]}
PRESET_FLAGS = {"--preset", "--nodes", "--zones", "--rtt", "--metrics", "--client", "--client-timeout", "--only", "--skip",
                "--storage", "--together", "--arbiters"}
USER_CODE = {"--backend": "../shared/libminimal.so", "--elector": "../shared/elector.py"}


def make_shared_files(folder):
    """Creates the files that all cases read."""
    folder.mkdir(parents=True, exist_ok=True)
    subprocess.run(["cc", "-shared", "-fPIC", "-o", folder / "libminimal.so", ROOT / "examples/own-raft/minimal.c"], check=True)
    shutil.copy(ROOT / "examples/own-elector/elector.py", folder)
    for file in "libminimal.so", "elector.py":
        shutil.copy(folder / file, folder / f"other-{file}")
    for system in "etcd", "kafka", "nomad":
        subprocess.run(["tar", "xf", ROOT / f"tests/logs/{system}.tar.xz", "-C", folder, "history"], check=True)
    (folder / "etcd.yaml").write_text("election-timeout: 700\n")
    (folder / "kafka.properties").write_text("controller.quorum.fetch.timeout.ms=1500\n")
    (folder / "rtt.txt").write_text("1ms\n2ms\n40ms\n")
    (folder / "metrics.txt").write_text("".join(
        f'etcd_{name}_seconds_bucket{{le="{bound}"}} {count}\n'
        for name in ("disk_wal_fsync_duration", "network_peer_round_trip_time")
        for bound, count in (("0.001", 10), ("0.002", 90), ("0.004", 100), ("+Inf", 100))))


class Case:
    """Builds one random command line. Its `run(words)` callback runs raftsim and returns the exit status."""

    def __init__(self, generator, seed, command, tested_flags, folder, run):
        self.generator, self.command, self.tested_flags, self.folder, self.run = (
            generator, command, set(tested_flags), folder, run)
        self.chance = random.Random(seed)
        self.scenario = {}
        self.times, self.rules = ["00:00"], generator.rules

    def values(self, flag, argument):
        """Returns the values to choose from for a flag, or None if this table does not have the flag yet."""
        kraft = "kraft" in str(self.scenario.get("cluster"))
        return {
            "--objective LIMIT": ["client.wait_ms.p99<=5s", "failover_ms<=1ms", "availability>=50%"],
            "--accept RULE": self.rules, "--accept CAUSE": self.rules,
            "--advice-seeds N": [1, 2], "--arbiters N": [0, 1], "--at TIME": ["1ms", "1.5s", "3s"],
            "--backend FILE": [USER_CODE["--backend"]], "--both PATH=VALUE": CHANGES, "--brokers N": [3, 6],
            "--replicas N": [2, 3], "--min-isr N": [1, 2], "--title TEXT": ["Three <b>sites</b>"],
            "--curves FILE": ["curves.json"],
            "--budget TIME": ["1ms", "30ms"], "--color WHEN": ["always", "never", "auto"],
            "--elector FILE": [USER_CODE["--elector"]], "--events N": [1, 1000],
            "--fault NAME": ["crash", "partition", "loss", "slow-disk", "zone", "rolling-restart", "power", "pause",
                             "one-way", "hung-disk"],
            "--client KIND": ["rotate", "one", "leader"], "--client-timeout TIME": ["1ms", "2s"],
            "--only NAMES": ["crash", "pause,full-restart"], "--skip NAMES": ["*-disk"],
            "--storage KIND": ["persistent", "ephemeral"], "--together N": [1, 2],
            "--accept-change NAME": ["force-new-cluster"], "--also-for FILE": ["../shared/etcd.yaml"],
            "--format NAME": ["text", "json", "json", *FORMATS.get(self.command, [])],
            "--jobs N": [2, 3] if "--jobs" in self.tested_flags else [1], "--junit FILE": ["junit.xml"], "--changes-since DIR": ["."],
            "--matrix PATH=VALUES": ["network.loss=0%,100%", "network.rtt=1ms,90ms", "disk.fsync=1ms,2s", "strict=true,false"],
            "--max-events N": [1, 200, 3000, EVENTS] if "--max-events" in self.tested_flags else [EVENTS],
            "--metric NAME": ["failover_ms", "campaigns", "outage.total_ms"],
            "--metrics FILE": ["../shared/metrics.txt"], "--name NAME": ["mine", "a.b"], "--nodes LIST": ["3", "3,5"],
            "--nodes N": [3, 4, 7], "--out DIR": ["out", "out/a b", "."], "--out FILE": ["out.txt"],
            "--out MIN.json": ["min.json"], "--page FILE": ["page.html"], "--partitions N": [1],
            "--preset NAME": self.generator.presets, "--rtt TIMES": ["1ms", "200ms"], "--rule NAME": self.rules,
            "--runs N": [1, 2, 3, 6], "--scenario FILE": ["a.json"], "--schedule N": range(1, 200),
            "--schedule NAME": range(1, 20), "--seconds N": [1, 5], "--seed N": [0, 2, 2**53 - 1, "6651becf"],
            "--seeds A..B": ["1..2", "5..8", "9"], "--seeds N": [1, 2], "--set PATH=VALUE": CHANGES,
            "--settings FILE": ["../shared/kafka.properties" if kraft else "../shared/etcd.yaml"],
            "--shard I/N": ["1/1", "1/2", "3/3"], "--since TIME": self.times[:len(self.times) // 2 + 1],
            "--spurious TIME": ["1s", "24h"], "--stall TIME": ["1ms", "3s"], "--store F.db": ["all.db"],
            "--summary FILE": ["summary.md"], "--tolerance SHARE": ["0%", "50%"], "--trace FILE": ["trace.jsonl"],
            "--trials N": [1, 3], "--until TIME": self.times[len(self.times) // 2:], "--with FILE": ["b.json"],
            "--with OTHER.db": ["b.db"], "--with-backend FILE": ["../shared/other-libminimal.so"],
            "--with-elector FILE": ["../shared/other-elector.py"], "--zones N|NAMES": ["2", "us,eu,ap"],
        }.get(f"{flag} {argument}")

    def flip_coin(self, probability):
        """Returns True with the given probability."""
        return self.chance.random() < probability

    def user_code_flags(self):
        """Returns --backend or --elector with its file, which loads a user's Raft library or elector. Each is included
        only if that flag or its --with- form, such as --with-backend, is under test."""
        return [word for flag, file in USER_CODE.items() if {flag, "--with" + flag[1:]} & self.tested_flags
                for word in (flag, file)]

    def write_random_scenario(self, file, until_failover=False):
        """Writes a random scenario to the file, trying up to 100 until raftsim accepts one with the case's flags."""
        until_failover |= "--until-failover" in self.tested_flags and "--elector" not in self.user_code_flags()
        for _ in range(100):
            scenario = self.scenario = self.generator.random_scenario(self.chance.randrange(10**9))
            if ("--settings" in self.tested_flags
                    and not scenario["cluster"]["raft"]["preset"].startswith(("etcd", "kraft"))):
                continue
            if ("--elector" in self.user_code_flags() and "topics" not in scenario) or (
                    until_failover and "topics" in scenario):
                continue
            if self.command == "tune" and scenario["cluster"]["nodes"] in (1, 2):
                continue
            scenario.setdefault("max_events", EVENTS // 5 if "--elector" in self.user_code_flags() else EVENTS)
            if until_failover or self.flip_coin(0.2):
                scenario["timeline"] = [CRASH]
                for key in "chaos", "until", "expect", "sweep":
                    scenario.pop(key, None)
            if self.command == "shrink" and self.flip_coin(0.7):
                scenario["expect"] = {self.chance.choice(["failover_ms", "convergence_ms"]): "<= 10ms"}
            (self.folder / file).write_text(json.dumps(scenario))
            if self.run(["run", file, "--max-events", "1", *self.user_code_flags(),
                         *["--set", "until=failover"] * until_failover]) != 2:
                break
        return file

    def write_unsafe_scenario(self, file):
        """Random scenarios seldom break a safety rule, so this writes a shipped one that does."""
        texts = [path.read_text() for path in sorted(ROOT.glob("scenarios/**/*.json"))]
        self.scenario = json.loads(self.chance.choice([text for text in texts if '"safety": "broken:' in text]))
        self.rules = [self.scenario.pop("expect")["safety"].removeprefix("broken:")]
        (self.folder / file).write_text(json.dumps(self.scenario | {"max_events": 10 * EVENTS}))

    def write_random_stores(self, *stores):
        """Runs one random sweep in shards, writes each shard to one of the result databases `stores`, and returns their
        names."""
        until_failover = "--elector" not in self.tested_flags and self.flip_coin(0.3)
        file = self.write_random_scenario("swept.json", until_failover)
        flags = self.user_code_flags() + ["--until-failover"] * until_failover + ["--strict"] * self.flip_coin(0.2)
        for shard, store in enumerate(stores, 1):
            self.run(["sweep", file, "--runs", "4", "--jobs", "1", "--shard", f"{shard}/{len(stores)}", "--store", store, *flags])
        return list(stores)

    def choose_logs(self):
        """Returns one or all log files of a random recorded cluster, and stores the first file's times as values for
        --since and --until."""
        logs = sorted(self.chance.choice(sorted((self.folder / "../shared/history").iterdir())).glob("*.log"))
        self.times = re.findall(r"\d{4}-\d\d-\d\d[T ](\d\d:\d\d:\d\d)", logs[0].read_text(errors="replace")) or self.times
        return [str(log) for log in logs[:self.chance.choice([1, len(logs), len(logs)])]]

    def prepare_baseline_operands(self):
        """Writes a random scenario, and returns the operands that make `baseline` either save or check it. For a check,
        first runs `baseline save`."""
        save = ["save", self.write_random_scenario("a.json")] + ["--runs", "3"] * (not self.tested_flags & set(RUNS))
        if self.tested_flags & {*RUNS, "--metric"} or ("--tolerance" not in self.tested_flags and self.flip_coin(0.3)):
            return save
        self.run(["baseline", *save])
        return ["check", "a.json"]

    def prepare_operands(self):
        """Returns the command's operands, and writes the files that they and the flags name."""
        command, tested_flags = self.command, self.tested_flags
        if "--with" in tested_flags:
            self.write_random_stores("b.db") if command == "report" else self.write_random_scenario("b.json")
        if command == "bench" and tested_flags & {"--scenario", "--max-events"}:
            return ["--scenario", self.write_random_scenario("a.json")]
        if "--follow" in tested_flags and not tested_flags & {"--settings", "--brokers", "--replicas", "--min-isr"}:
            return ["--settings", "../shared/etcd.yaml"]
        if command in ("new", "test") and tested_flags & {"--brokers", "--replicas", "--min-isr"}:
            return ["--preset", "kraft"]
        if command in ("new", "test") and "--arbiters" in tested_flags:
            return ["--preset", "mongodb"]
        if command == "test" and tested_flags & PRESET_FLAGS:
            return ["--preset", "etcd"]
        if command == "compare" and tested_flags & {*PRESET_FLAGS, "--quick", "--junit", "--accept-change"}:
            tested_flags.add("--settings")
            return ["--preset", "etcd", "--settings", "../shared/etcd.yaml"]
        if command in ("new", "schema", "bench") or "--swarm" in tested_flags or (
                command == "test" and "--schedule" in tested_flags):
            return []
        if command == "test" and self.flip_coin(0.1):
            return ["swarm"]
        if command == "list":
            return [self.chance.choice(["actions", "metrics", "presets", "harms"])]
        if command == "diagnose":
            return self.choose_logs()
        if command == "baseline":
            return self.prepare_baseline_operands()
        if command == "merge":
            return self.write_random_stores("1.db", "2.db")
        if command == "report" and tested_flags <= {*RUNS, *JOBS, "--with", "--out"} and self.flip_coin(0.5):
            return self.write_random_stores("a.db")
        if "--rule" in tested_flags or (not self.user_code_flags() and self.flip_coin(0.05)):
            self.write_unsafe_scenario("a.json")
        else:
            self.write_random_scenario("a.json")
        return [self.chance.choice(["-", "/dev/stdin"]) if self.flip_coin(0.2) else "a.json"]

    def command_line(self, table):
        """Returns the whole command line. `table` maps each of the command's flags to the name of its argument."""
        words = [self.command, *self.prepare_operands()]
        flags = sorted(self.tested_flags) + [group[0] for group in NEEDED.get(self.command, [])
                                             if not self.tested_flags & set(group)]
        self.chance.shuffle(flags)
        for flag in flags:
            words += [flag, str(self.chance.choice(self.values(flag, table[flag])))] if table[flag] else [flag]
        return words
