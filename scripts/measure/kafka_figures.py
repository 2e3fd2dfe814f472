"""Compares real Kafka 3.9 and 4.3 clusters with the presets, for the section "Kafka" of scripts/measure/figures.

The real samples are in reports/data/kafka. The simulated values are read from the SQLite file that
`raftsim sweep --store` writes. reports/figures.md defines what is measured. An event that never happened counts as an
infinite time."""
import csv
import json
import math
import statistics
from typing import Any, Callable, Iterator, NamedTuple

# A Sweep is a function that runs (scenario, number of seeds, settings), and returns the rows of an SQL query on the
# results.
Sweep = Callable[[str, int, dict[str, str], str], list[Any]]
Action = dict[str, Any]

VERSIONS = ("3.9", "4.3")
CONTROLLER_SEEDS, PARTITION_SEEDS, FENCING_SEEDS = 1000, 100, 500
RECORD_GAP_MS = 50  # The producer's send interval. Simulated stalls add it, as real ones begin at the last ack.
FAULTS_FROM_MS = 20000  # Faults start after this time, when the cluster has settled.
SPLIT_PERCENT = {"3.9": (85, 100), "4.3": (10, 50)}

# Each key is a row of the printed table. Its value maps the real faults that the row combines to the scenario actions
# that simulate them.
CONTROLLER_LOST: dict[str, dict[str, Action]] = {
    "silent": {"paused": {"do": "pause", "for": "6s"}, "cut": {"do": "isolate", "for": "6s"}},
    "killed": {"killed": {"do": "crash", "for": "8s"}},
    "stopped": {"stopped": {"do": "stop", "for": "5s"}},
}
# The real clusters suffered one fault after another, about 20 s apart, so the measured fault follows these. Earlier
# failovers decide which controllers are still connected, and with that how often Kafka 4.3 splits a vote.
EARLIER_FAULTS: list[Action] = [{"do": action, "for": "10s"} for action in ("pause", "isolate", "pause")]
FAULT_PERIOD_MS = 20000
# Maps each real fault to the action that simulates it. Without "for", the action lasts the real fault's median length.
PARTITION_FAULTS: dict[str, Action] = {
    "killed": {"do": "crash", "node": "b1"},
    "restarted": {"do": "crash", "node": "b1", "for": "3s"},  # A JVM takes about 3 s to start.
    "stopped": {"do": "stop", "node": "b1"},
    "paused": {"do": "pause", "node": "b1"},
    "paused-long": {"do": "pause", "node": "b1"},
    "cut": {"do": "isolate", "node": "b1"},
    "cut-nodes": {"do": "isolate", "node": "b1"},
    "cut-controllers": {"do": "cut", "from": "b1", "to": ["c1", "c2", "c3"], "both": True},
    "cut-followers": {"do": "cut", "from": "b1", "to": ["b2", "b3"], "both": True},
    "follower-killed": {"do": "crash", "node": "b2"},
}


class Cell(NamedTuple):
    """Compares one real value with its simulated value, for one line of the printed table. `limit` is the tolerance as
    text, and `held` says whether it is met."""
    what: str
    real: float
    simulated: float
    limit: str
    held: bool
    theirs: list[float]  # The real samples in ascending order. `ours` holds the simulated samples.
    ours: list[float]

    def shown(self) -> tuple[str, str, str]:
        """Returns three texts to print: the real value, the simulated value and their difference."""
        real, simulated = (f"{value:.0f}" if value < math.inf else "none" for value in (self.real, self.simulated))
        apart = self.simulated - self.real
        return real, simulated, f"{apart:+.0f}" if math.isfinite(apart) else ""


def read_real_samples(name: str, version: str, *faults: str) -> list[dict[str, str]]:
    with open(f"reports/data/kafka/{name}.csv", encoding="ascii") as file:
        return [row for row in csv.DictReader(file) if row["version"] == version and row["fault"] in faults]


def sorted_times(values: list[Any]) -> list[float]:
    """Returns the values as sorted numbers. A missing value (None or "") becomes infinity."""
    return sorted(math.inf if value in (None, "") else float(value) for value in values)


def compare_times(what: str, theirs: list[float], ours: list[float], share: float = .5) -> Cell:
    """Compares the quantile `share` of the real and the simulated times. The comparison passes if they differ by at
    most 10 % or 0.25 s, whichever is more."""
    wanted, got = (values[math.ceil(share * len(values)) - 1] for values in (theirs, ours))
    if wanted == math.inf:
        return Cell(what, wanted, got, "none", got == wanted, theirs, ours)
    limit = max(250, wanted / 10)
    return Cell(what, wanted, got, f"{limit:.0f}", abs(got - wanted) <= limit, theirs, ours)


def compare_to_range(what: str, wanted: float, got: float, low: int, high: int) -> Cell:
    """Pairs a real value, `wanted`, with a simulated one, `got`. Passes if `got` is between `low` and `high`."""
    return Cell(what, wanted, got, f"{low}-{high}" if low < high else f"{low}", low <= got <= high, [], [])


def scenario_settings(version: str, *actions: Action) -> dict[str, str]:
    """Returns the --set values that select this Kafka version's preset and make the actions the timeline."""
    return {"cluster.raft.preset": f"kraft-{version}", "timeline": json.dumps(actions)}


def random_start(seconds: int, from_ms: int = FAULTS_FROM_MS) -> Action:
    """Returns an "at" key that starts a fault at a random time within a window of `seconds`. Different seeds then hit
    the periodic timers at different phases."""
    return {"at": {"uniform": [f"{from_ms}ms", f"{from_ms + 1000 * seconds}ms"]}}


def compare_controller_failover(sweep: Sweep, version: str, row: str) -> Iterator[Cell]:
    """Simulates losing the active controller to the faults in CONTROLLER_LOST[row]. Yields comparisons with real Kafka:
    the median time until a new controller is elected, and for "silent" also its p90 and the share of split votes."""
    samples = read_real_samples("controllers", version, *CONTROLLER_LOST[row])
    last_ms = FAULTS_FROM_MS + FAULT_PERIOD_MS * len(EARLIER_FAULTS)
    sql = ("SELECT elected_ms, lost.split_votes FROM run LEFT JOIN (SELECT seed, min(number), elected_ms, split_votes "
           f"FROM episode WHERE at_ms >= {last_ms} GROUP BY seed) AS lost USING (seed)")
    runs = []
    for fault in sorted({sample["fault"] for sample in samples}):
        actions = [{**random_start(2, FAULTS_FROM_MS + FAULT_PERIOD_MS * i), "node": "leader", **action}
                   for i, action in enumerate([*EARLIER_FAULTS, CONTROLLER_LOST[row][fault]])]
        runs += sweep("kafka-controllers", CONTROLLER_SEEDS,
                      {**scenario_settings(version, *actions), "duration": f"{last_ms + 12000}ms"}, sql)
    theirs, ours = sorted_times([sample["elected_ms"]
                                 for sample in samples]), sorted_times([elected for elected, _ in runs])
    yield compare_times(f"{version} {row}: elected", theirs, ours)
    if row == "silent":
        yield compare_times(f"{version} {row}: p90", theirs, ours, .9)
        yield compare_to_range(f"{version} {row}: split votes, %",
                               100 * statistics.mean(int(sample["epochs"]) > 1 for sample in samples),
                               100 * statistics.mean(bool(splits) for _, splits in runs), *SPLIT_PERCENT[version])


def compare_follower_faults(sweep: Sweep, version: str) -> Iterator[Cell]:
    """Yields comparisons of the real and the simulated number of elections when a follower (standby) controller is
    isolated, and when it cannot open connections."""
    cut = scenario_settings(version, {**random_start(2), "do": "isolate", "node": "follower", "for": "10s"})
    links = {"at": f"{FAULTS_FROM_MS}ms", "from": "n3"}
    no_dial = {"network.transport": "tcp",
               **scenario_settings(version, {"at": "10s", "do": "transfer", "to": "n1", "optional": True},
                                   {**links, "do": "block-dial", "by": "port", "for": "20s"}, {**links, "do": "reset-connection"})}
    sql = ("SELECT (SELECT count(*) FROM episode WHERE episode.seed = run.seed AND outcome = 'elected' "
           f"AND at_ms >= {FAULTS_FROM_MS}) FROM run")
    for fault, changes in (("standby-cut", cut), ("no-dial", no_dial)):
        wanted = statistics.median_low(int(sample["elections"])
                                       for sample in read_real_samples("controllers", version, fault))
        got = statistics.median_low(count for (count,) in sweep("kafka-controllers", PARTITION_SEEDS, changes, sql))
        slack = 1 if wanted > 1 else 0
        yield compare_to_range(f"{version} {fault}: elections", wanted, got, wanted - slack, wanted + slack)


def compare_controller_faults(sweep: Sweep) -> Iterator[Cell]:
    """Yields all real-versus-simulated comparisons for faults of controllers, in each Kafka version."""
    for version in VERSIONS:
        for row in CONTROLLER_LOST:
            yield from compare_controller_failover(sweep, version, row)
        yield from compare_follower_faults(sweep, version)


def compare_broker_faults(sweep: Sweep) -> Iterator[Cell]:
    """Yields real-versus-simulated comparisons for each fault in PARTITION_FAULTS: the time until the partition has a
    new leader, and how long the producer stalls."""
    sql = (f'SELECT total_ms, "produce.stall_ms" + {RECORD_GAP_MS} FROM run LEFT JOIN (SELECT seed, min(number), total_ms '
           f"FROM partition_episode WHERE at_ms >= {FAULTS_FROM_MS} AND outcome = 'elected' GROUP BY seed) USING (seed)")
    for fault, action in PARTITION_FAULTS.items():
        samples = read_real_samples("partitions", "4.3", fault)
        length_ms = statistics.median_low(int(sample["length_ms"]) for sample in samples)
        changes = scenario_settings("4.3", {**random_start(15), "for": f"{length_ms}ms", **action})
        changes["duration"] = f"{FAULTS_FROM_MS + length_ms + 30000}ms"
        if fault == "cut":  # Place the producer at c1, or it would still reach every broker.
            changes["clients[0].at"] = "c1"
        runs = sweep("kafka-partition", PARTITION_SEEDS, changes, sql)
        leads, stalls = (sorted_times([sample[column] for sample in samples]) for column in ("leads_ms", "stall_ms"))
        yield compare_times(f"{fault}: new leader", leads, sorted_times([total for total, _ in runs]))
        yield compare_times(f"{fault}: stall", stalls, sorted_times([stall for _, stall in runs]))
        if fault == "killed":
            yield compare_times(f"{fault}: stall after that",
                                sorted_times([int(sample["stall_ms"]) - int(sample["leads_ms"]) for sample in samples]),
                                sorted_times([stall - total for total, stall in runs]))


def fencing(sweep: Sweep, version: str) -> tuple[list[float], list[float]]:
    """Returns two sorted lists of times in ms from a fault until the controller fences the broker: real, then
    simulated."""
    theirs = [sample["fenced_ms"] for sample in read_real_samples("partitions", version, *PARTITION_FAULTS)
              if sample["fenced_ms"]]
    changes = {**scenario_settings(version, {**random_start(15), **PARTITION_FAULTS["killed"]}), "clients": "[]",
               "duration": "50s"}
    sql = "SELECT detect_ms FROM partition_episode WHERE cause = 'crash'"
    return sorted_times(theirs), sorted_times([ms for (ms,) in sweep("kafka-partition", FENCING_SEEDS, changes, sql)])


def critical_distance(n: int, m: int) -> float:
    """Returns the Kolmogorov-Smirnov distance that two samples of one distribution exceed with probability 1 %."""
    return math.sqrt(-math.log(.01 / 2) / 2 * (n + m) / (n * m))


TABLES = (("three controllers: medians, ms", compare_controller_faults),
          ("the leader of a partition (4.3): medians, ms", compare_broker_faults))
