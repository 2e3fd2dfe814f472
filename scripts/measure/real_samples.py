"""Reads the recorded faults in reports/data, and pairs each series with the scenarios that simulate it.

reports/data/README.md says how each file was measured. scripts/measure/presets does the comparing."""
import collections
import csv
import json
import math
import pathlib
from typing import Any, Iterator, NamedTuple

ROOT = pathlib.Path(__file__).resolve().parents[2]
DATA = ROOT / "reports/data"
Scenario = dict[str, Any]

LOST, STOPPED, SPLIT = "leader lost", "leader stopped", "split vote"
PAUSED, RESTARTED = "follower paused", "follower restarted"
# Kills and pauses of a leader form one series. They are simulated in the recorded proportion.
SERIES_OF_FAULT = {"kill-leader": LOST, "pause-leader": LOST, "stop-leader": STOPPED, "pause-follower": PAUSED,
                   "restart-follower": RESTARTED}
ACTIONS = {"kill": "crash", "pause": "pause", "stop": "stop", "restart": "crash"}
# Each system's longest election timeout. It sets when a fault begins, and how long a pause and a run last.
TIMEOUT_MS = {"etcd-3.4": 2000, "etcd-3.5": 2000, "swarm": 20000, "hashicorp": 2000, "hashicorp-1.6": 2000,
              "consul-1.19": 10000, "vault": 10000, "dqlite": 6000, "nats": 9000, "rabbitmq": 600,
              "rabbitmq-silent": 11000, "nacos": 10000, "keeper": 2000, "mongodb": 11500, "ozone-om": 10400,
              "kubespray": 10000, "openshift-slower": 5000, "kudu": 2250}
# These were recorded while a client wrote every 100 ms. Each write restarts the followers' timers.
UNDER_WRITES = ("kubespray", "openshift-slower", "kudu")
LIVE_CASES = ("etcd-3.4-kill", "etcd-3.6-kill", "nomad-kill", "kafka-3.9-pause", "kafka-4.0-pause", "kafka-4.1-pause",
              "kafka-4.3-pause")


class Outcome(NamedTuple):
    """What followed one fault, real or simulated."""
    elected_ms: float  # The time until a new leader was elected; infinite if none was.
    terms: int | None = None  # The terms that this took; None if they were not recorded.


class Setup(NamedTuple):
    scenario: Scenario
    weight: int = 1  # Its part of the series' simulated runs.
    since_ms: float | None = None  # Times count from this instant of the run; None: from the loss of the leader.
    faults: int = 1  # per run


class Series(NamedTuple):
    """The recorded faults of one kind on one system."""
    preset: str
    ran: str
    fault: str
    detail: str  # How the setup differs from three idle nodes with default settings.
    setups: list[Setup]
    outcomes: list[Outcome]
    summary: tuple[int, float, float] | None = None  # count, median and p90, if the outcomes were not kept
    faults: int | None = None  # the number of faults, if each gave an outcome for several Raft groups

    @property
    def name(self) -> str:
        return ", ".join(filter(None, (self.preset, self.ran, self.fault, self.detail)))


class ManyGroups(NamedTuple):
    """Faults of a server that led several Raft groups."""
    series: Series  # Each outcome is the time of a fault's slowest group.
    led: int  # the median number of leaders lost


def read_rows(name: str) -> list[dict[str, str]]:
    with open(DATA / name, encoding="utf-8") as file:
        return list(csv.DictReader(file))


def quantile(values: list[float], share: float) -> float:
    return sorted(values)[math.ceil(share * len(values)) - 1]


def loopback(preset: str, fault: str, weight: int = 1, nodes: int = 3) -> Setup:
    """Simulates a fault of scripts/real/record-faults on a cluster whose data is in memory."""
    how, whom = fault.split("-")
    timeout = TIMEOUT_MS[preset]
    action: dict[str, Any] = {"do": ACTIONS[how], "node": whom, "at": f"{5 * timeout}ms"}
    scenario = {"name": fault, "duration": f"{12 * timeout}ms", "cluster": {"nodes": nodes, "raft": {"preset": preset}},
                "network": {"transport": "tcp", "latency": {"lognormal": ["300us", 0.8]}}, "disk": {"fsync": "100us"},
                "timeline": [action]}
    if preset in UNDER_WRITES:
        scenario["clients"] = [{"propose": {"every": "100ms"}}]
    if whom == "follower":
        length = round(1.3 * timeout) if how == "pause" else 1000
        action["for"], scenario["duration"] = f"{length}ms", f"{8 * timeout + length}ms"
        return Setup(scenario, weight, 5 * timeout + length)
    scenario["until"] = "failover"
    if how == "stop":  # A server may wait before it gives up its leadership, so count from the signal.
        return Setup(scenario, weight, 5 * timeout)
    action |= {"at": {"uniform": [f"{3 * timeout}ms", f"{4 * timeout}ms"]}, "wait_for_leader": True}
    return Setup(scenario, weight)


def series_on_loopback(faults: list[tuple[str, str, str, Outcome]]) -> Iterator[Series]:
    """Sorts faults, each (preset, what ran, fault, outcome), into series."""
    found = collections.defaultdict(list)
    for preset, ran, fault, outcome in faults:
        found[preset, ran, SERIES_OF_FAULT[fault]].append((fault, outcome))
    for (preset, ran, kind), members in found.items():
        counts = collections.Counter(fault for fault, _ in members)
        yield Series(preset, ran, kind, "under writes" if preset in UNDER_WRITES else "",
                     [loopback(preset, fault, count) for fault, count in sorted(counts.items())],
                     [outcome for _, outcome in members])


def single_groups() -> Iterator[Series]:
    faults = [(row["preset"], row["ran"], row["fault"], Outcome(float(row["elected_ms"] or "inf"), int(row["terms"])))
              for row in read_rows("faults.csv")]
    yield from series_on_loopback(faults)


def libraries() -> Iterator[Series]:
    for row in read_rows("failovers.csv"):
        nodes = int(row["nodes"])
        yield Series(row["preset"], row["ran"], LOST, "5 nodes" if nodes == 5 else "",
                     [loopback(row["preset"], "kill-leader", nodes=nodes)], [],
                     (int(row["n"]), float(row["median_ms"]), float(row["p90_ms"])))
    for what, preset, fault, detail in (("node halted", "rabbitmq", "kill-leader", ""),
                                        ("node killed by a command", "rabbitmq", "kill-leader", "killed by a command"),
                                        ("node stopped", "rabbitmq-silent", "pause-leader", "")):
        yield Series(preset, "ra 2.2.0", LOST, detail, [loopback(preset, fault)],
                     [Outcome(float(row["ms"])) for row in read_rows("rabbitmq.csv") if row["what"] == what])


def etcd_on_a_busy_machine() -> Iterator[Series]:
    for name, preset, detail in (("kill-3-1000", "etcd-3.4", "busy machine"),
                                 ("kill-5-1000", "etcd-3.4", "busy machine, 5 nodes"),
                                 ("slow-3-5000", "etcd-3.4", "busy machine, timeouts of k3s"),
                                 ("kill-3-1000-pv", "etcd-3.5", "busy machine"),
                                 ("kill-5-1000-pv", "etcd-3.5", "busy machine, 5 nodes")):
        rows = [row for row in read_rows(f"etcd/{name}.csv") if row["kill_to_leader_ms"]]
        tick = int(rows[0]["hb_ms"])
        scenario = json.loads((ROOT / "scenarios/figures/etcd-leader-lost.json").read_text())
        scenario |= {"cluster": {"nodes": int(rows[0]["nodes"]), "raft": {"preset": preset, "tick": f"{tick}ms"}},
                     "until": "failover", "expect": {}}
        scenario["timeline"][0] |= {"at": {"uniform": [f"{60 * tick}ms", f"{62 * tick}ms"]}, "wait_for_leader": True}
        yield Series(preset, "etcd 3.4.23", LOST, detail, [Setup(scenario)],
                     [Outcome(float(row["kill_to_leader_ms"]), int(row["terms"])) for row in rows])


def live_runs() -> Iterator[Series]:
    results = json.loads((DATA / "reality.json").read_text())
    for case in LIVE_CASES:
        result = results[case]
        scenario = json.loads(next((ROOT / "scenarios").rglob(f"{result['scenario']}.json")).read_text())
        scenario["cluster"]["raft"]["preset"] = result["preset"]
        server = result["server"]["name"]
        ran = f"{server if server == 'etcd' else server.capitalize()} {result['server']['version']}"
        # `live` sorts each figure's samples separately. That does no harm, as times and terms are compared separately.
        times, splits = (result["figures"][f"failover.{name}"]["real"]["samples"]
                         for name in ("elected_ms", "split_votes"))
        yield Series(result["preset"], ran, LOST, "`live`", [Setup(scenario, faults=10)],
                     [Outcome(ms, 1 + round(split)) for ms, split in zip(times, splits, strict=True)])


def preset_of_groups(row: dict[str, str]) -> str:
    if row["ran"].startswith("NATS"):
        return "nats"
    return "rabbitmq" if row["fault"] == "kill-leader" else "rabbitmq-silent"


def outcomes_of_groups(row: dict[str, str]) -> list[Outcome]:
    terms = [int(count) for count in row["terms"].split()]
    return [Outcome(float(ms), terms[i] if terms else None) for i, ms in enumerate(row["elected_ms"].split())]


def groups_one_by_one() -> Iterator[Series]:
    """A NATS stream has its own timer, so each stream that loses its leader is a sample. RabbitMQ's queues share a
    failure detector, and a stopping server hands over all its groups in one burst, so these give one per fault."""
    rows = read_rows("groups.csv")
    faults = []
    for row in rows:
        preset, outcomes = preset_of_groups(row), outcomes_of_groups(row)
        if SERIES_OF_FAULT[row["fault"]] == LOST:
            independent = outcomes if preset == "nats" else outcomes[:1]
            faults += [(preset, row["ran"], row["fault"], outcome) for outcome in independent]
        elif row["groups"] == "1":
            faults.append((preset, row["ran"], row["fault"], outcomes[0]))
    for series in series_on_loopback(faults):
        if (series.preset, series.fault) == ("nats", LOST):
            series = series._replace(faults=sum(row["ran"] == series.ran and SERIES_OF_FAULT[row["fault"]] == LOST
                                                for row in rows))
        yield series

    returns = [row for row in rows if row["fault"] == "pause-follower"]
    behind = loopback("nats", "pause-follower")
    behind.scenario["clients"] = [{"propose": {"every": "500ms", "ask": "leader"}}]
    yield Series("nats", returns[0]["ran"], PAUSED, "under writes", [behind],
                 [outcome for row in returns for outcome in outcomes_of_groups(row)] + [Outcome(math.inf)] *
                 sum(int(row["groups"]) - int(row["led"]) - int(row["deposed_on_return"]) for row in returns),
                 faults=len(returns))

    kills = [row for row in rows if preset_of_groups(row) == "rabbitmq"]
    # An overloaded CPU split the real votes. Long delays split the simulated ones.
    slow = loopback("rabbitmq", "kill-leader")
    slow.scenario["network"] = {"latency": {"lognormal": ["30ms", 0.5]}}
    yield Series("rabbitmq", kills[0]["ran"], SPLIT, "", [slow],
                 [outcome for row in kills for outcome in outcomes_of_groups(row) if outcome.terms != 1],
                 faults=len(kills))
    # Only the number of deposed leaders was recorded, so their elections have no time (NaN).
    yield Series("rabbitmq", kills[0]["ran"], RESTARTED, "", [loopback("rabbitmq", "restart-follower")],
                 [Outcome(math.nan if queue < int(row["deposed_on_return"]) else math.inf)
                  for row in kills for queue in range(int(row["groups"]))], faults=len(kills))


def all_series() -> list[Series]:
    return [*live_runs(), *etcd_on_a_busy_machine(), *libraries(), *single_groups(), *groups_one_by_one()]


def many_groups() -> Iterator[ManyGroups]:
    """Pools the faults in which a server lost about equally many leaders: 1, up to 10, or more."""
    found = collections.defaultdict(list)
    for row in read_rows("groups.csv"):
        if SERIES_OF_FAULT[row["fault"]] == LOST:
            found[preset_of_groups(row), row["ran"], math.ceil(math.log10(int(row["led"])))].append(row)
    for (preset, ran, _), rows in sorted(found.items()):
        slowest = [Outcome(max(outcome.elected_ms for outcome in outcomes_of_groups(row))) for row in rows]
        setups = [loopback(preset, fault) for fault in sorted({row["fault"] for row in rows})]
        yield ManyGroups(Series(preset, ran, LOST, "", setups, slowest),
                         int(quantile([int(row["led"]) for row in rows], .5)))
