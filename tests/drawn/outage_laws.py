"""Checks four laws about outages on random scenarios. Each law is stated in the docstring of its function.

usage: outage_laws.py PROGRAM FOLDER FIRST_SEED LAST_SEED [LAW]
LAW is one-value, stays-missed, shorter-fault or trace. Prints each violation, and keeps its files in FOLDER/LAW-SEED.
Then prints how often each situation occurred. A law also fails if a situation that it needs never occurred."""
import copy
import csv
import json
import math
import os
import random
import re
import shutil
import sqlite3
import subprocess
import sys
from collections import Counter
from collections.abc import Iterator
from contextlib import closing
from dataclasses import dataclass
from pathlib import Path

from no_crash import SECONDS, VERDICTS
from outage_scenarios import (ALL_FAULTS, TOTAL_FAULTS, latest_change, latest_start, ordinary_failover, random_fault,
                              random_scenario, starting_at)
from outages_from_trace import Outage, find_outages
from outside_judge import LONG_HARMS, Json, election_and_failover_limits, format_ms, parse_seconds

OUTAGE_HARMS = LONG_HARMS | {"not-survived"}
ROUNDING_MS = 0.001
CHART_SHARE = 0.25  # Charts are slow, so only this share of the scenarios gets them.


class CommandFailed(Exception):
    """raftsim crashed or refused its input."""


@dataclass
class Case:
    """One law on one seed."""
    program: str
    folder: Path
    seed: int
    chance: random.Random
    counts: Counter[str]

    def command(self, *words: str) -> str:
        """Runs raftsim and returns its output. PATH is unusable, because gnuplot would take most of the time."""
        ran = subprocess.run([self.program, *words], cwd=self.folder, env=os.environ | {"PATH": "/nonexistent"},
                             capture_output=True, text=True, check=False, timeout=SECONDS)
        if ran.returncode not in VERDICTS:
            raise CommandFailed(f"{' '.join(words)} exited with {ran.returncode}: {ran.stderr.strip()}")
        return ran.stdout

    def run(self, name: str, scenario: Json, *flags: str) -> Json:
        (self.folder / f"{name}.json").write_text(json.dumps(scenario))
        return json.loads(self.command("run", f"{name}.json", "--format", "json", *flags))

    def count(self, situation: str, scenario: Json) -> None:
        """Counts a situation to which the law applied, and the features of its scenario."""
        self.counts.update([situation, "Kafka" if "topics" in scenario else "Raft"])
        self.counts.update(consumers=sum("consume" in client for client in scenario["clients"]),
                           chaos=len(scenario["chaos"]))


def end_ms(row: Json) -> float:
    return math.inf if row["end_ms"] is None else row["end_ms"]


def length_ms(row: Json) -> float:
    return end_ms(row) - row["start_ms"]


def leader_outages(result: Json) -> list[Json]:
    return [row for row in result["outages"] if row["subject"] in ("leader", "partition") and row["cause"] != "start"]


def same(a: float | None, b: float | None) -> bool:
    return a is b if a is None or b is None else math.isclose(a, b, abs_tol=ROUNDING_MS)


def outage_metrics(scenario: Json) -> list[str]:
    return ["failover_ms", "outage.longest_ms"] + ["partition.longest_outage_ms"] * ("topics" in scenario)


def wait_metrics(scenario: Json) -> list[str]:
    names = {"propose": ["client.wait_ms"], "produce": ["client.wait_ms", "produce.stall_ms"],
             "consume": ["consume.stall_ms"]}
    return [name for client in scenario["clients"] for key in client for name in names.get(key, [])]


def cut_short(chance: random.Random, scenario: Json) -> Json:
    """Returns the scenario with the same faults, and a duration that ends soon after the last one begins."""
    last_start = max(map(latest_start, scenario["timeline"] + scenario["chaos"]))
    remaining = ordinary_failover(scenario) * chance.choice([0.005, 0.05, 0.4])
    return scenario | {"duration": format_ms(last_start + remaining)}


def charted_values(case: Case, names: list[str]) -> Json:
    """Returns the median that a study of the single run plots for each metric, or None if it plots none."""
    case.command("report", "scenario.json", "--seeds", f"{case.seed}..{case.seed}", "--jobs", "1", "--out", "charts",
                 "--matrix", f"seed={case.seed}", *(f"--metric={name}" for name in names))
    values = dict.fromkeys(names)
    for file in (case.folder / "charts").glob("*.dat"):
        point = re.match(r'# (\S+) by seed\n.*\n# "p50".*\n(\d\S*)', file.read_text())
        if point and point[1] in names:
            values[point[1]] = float(point[2])
    return values


def one_value(case: Case) -> Iterator[str]:
    """A name has the same value in objectives, checks, JSON, CSV, stores and charts. `failover_ms` also equals the
    longest outage of a leader in the run's list. An objective may differ only by saying that it left out the cold start.

    All commands get the same limits, because a larger limit lets a wait that never ends grow for longer."""
    scenario = random_scenario(case.seed, ALL_FAULTS)
    if case.chance.random() < 0.5:
        scenario = cut_short(case.chance, scenario)
    names = [*outage_metrics(scenario), *wait_metrics(scenario), "convergence_ms"]
    limits = {name: case.chance.choice(["<= 500ms", "<= 3s", "<= 20s"]) for name in names}
    result = case.run("scenario", scenario | {"objectives": limits, "expect": limits})
    table = case.command("sweep", "scenario.json", "--seeds", f"{case.seed}..{case.seed}", "--jobs", "1",
                         "--store", "runs.db", "--format", "csv")
    cells = next(csv.DictReader(table.splitlines()))
    with closing(sqlite3.connect(case.folder / "runs.db")) as store:
        store.row_factory = sqlite3.Row
        stored = dict(store.execute("SELECT * FROM run").fetchone())
    objectives = {one["name"]: one["value"] for one in result["objectives"]}
    checks = {one["metric"]: one["got"] for one in result["expectations"]}
    values = {name: {"JSON": result["metrics"][name], "objective": objectives[name], "check": checks[name],
                     "CSV": float(cells[name]) if cells[name] else None, "store": stored[name]} for name in names}
    if any(one.get("without_cold_start") for one in result["objectives"]):
        del values["convergence_ms"]["objective"]
        values["convergence_ms"]["cold start"] = result["metrics"]["cold_start_ms"]
    longest = max(map(length_ms, leader_outages(result)), default=math.inf)
    values["failover_ms"]["outages"] = longest if longest < math.inf else None
    if case.chance.random() < CHART_SHARE:
        for name, value in charted_values(case, case.chance.sample(names, 3)).items():
            values[name]["chart"] = value
            case.counts["charted"] += value is not None
    if leader_outages(result):
        late = max(map(end_ms, leader_outages(result))) > result["simulated_ms"]
        case.count("outage past the duration" if late else "outage within the duration", scenario)
    for name, found in values.items():
        if not all(same(value, found["JSON"]) for value in found.values()):
            yield f"{name} is {found}"


def tight_limits(scenario: Json, metrics: Json) -> Json:
    """Returns limits that the run only just misses. Waits get at least 1 s: a shorter one need not be an outage."""
    least_ms = dict.fromkeys(outage_metrics(scenario), 1) | dict.fromkeys(wait_metrics(scenario), 1000)
    return {name: f"<= {max(least, int(0.95 * (metrics[name] or 0)))}ms" for name, least in least_ms.items()}


def stays_missed(case: Case) -> Iterator[str]:
    """With the same faults, a shorter duration never turns a missed limit on the longest outage or wait into met,
    provided that every outage begins within an ordinary failover of the timeline's last change. Nor does a fault that
    is added after all earlier faults and outages have ended.

    Counterexample without the proviso: permanent packet loss can depose a leader at any later time, so a long enough
    run has an outage that a short run cannot see. The proviso does not depend on when raftsim ends the short run."""
    scenario = random_scenario(case.seed, ALL_FAULTS)
    scenario["objectives"] = tight_limits(scenario, case.run("unlimited", scenario)["metrics"])
    result = case.run("scenario", scenario)
    missed = {one["name"]: one["value_text"] for one in result["objectives"] if one["answer"] == "missed"}
    if not missed:
        return
    variants = {}
    settled = max(map(latest_change, scenario["timeline"])) + ordinary_failover(scenario)
    if all(row["start_ms"] / 1000 < settled for row in result["outages"]):
        variants["shorter-duration"] = cut_short(case.chance, scenario)
    faults, duration = scenario["timeline"] + scenario["chaos"], parse_seconds(scenario["duration"])
    all_ended = max([*map(latest_change, faults), *(end_ms(row) / 1000 for row in result["outages"])])
    if all("for" in fault for fault in faults) and all_ended + 0.1 < duration:
        added = starting_at(case.chance.uniform(all_ended + 0.01, duration - 0.01))
        added |= random_fault(case.chance, scenario, ALL_FAULTS) | {"for": case.chance.choice(["20ms", "2000ms"])}
        variants["added-fault"] = scenario | {"timeline": [*scenario["timeline"], added]}
    for name, variant in variants.items():
        case.count(name, scenario)
        for one in case.run(name, variant)["objectives"]:
            if one["name"] in missed and one["answer"] == "met":
                yield (f"{one['name']} {one['limit_text']} is missed ({missed[one['name']]}), "
                       f"but met in {name}.json ({one['value_text']})")


def has_longer_or_new_outage(before: list[Json], after: list[Json]) -> bool:
    """Returns False if each row of `after` overlaps its own row of `before`, of the same subject and no shorter."""
    unmatched = list(before)
    for row in after:
        matches = [old for old in unmatched if (old["subject"], old["name"]) == (row["subject"], row["name"])
                   and old["start_ms"] <= end_ms(row) and row["start_ms"] <= end_ms(old)
                   and length_ms(row) <= length_ms(old) + ROUNDING_MS]
        if not matches:
            return True
        unmatched.remove(matches[0])
    return False


def shorter_fault(case: Case) -> Iterator[str]:
    """Making a temporary fault shorter never adds a harm of outages, unless an outage got longer or a new one appeared.

    Counterexample for a permanent fault: ending it turns `clients-unserved` into the milder `client-outage`.

    `client-outage` is not new after `long-outage`, because it omits the time that `long-outage` already reports.
    Counterexample: writes stop for 36 s, of which 24 s without a leader, which is only `long-outage`. After a shorter
    crash they stop for 28 s, of which an ordinary 15 s without a leader, which is only `client-outage`."""
    scenario = random_scenario(case.seed, ALL_FAULTS)
    shorter = copy.deepcopy(scenario)
    temporary = [fault for fault in shorter["timeline"] + shorter["chaos"] if "for" in fault]
    if not temporary:
        return
    fault = case.chance.choice(temporary)
    fault["for"] = format_ms(parse_seconds(fault["for"]) * case.chance.uniform(0.25, 0.85))
    before, after = case.run("scenario", scenario), case.run("shorter-fault", shorter)
    if has_longer_or_new_outage(before["outages"], after["outages"]):
        case.counts["longer or new outage"] += 1
        return
    case.count("same outages" if before["outages"] == after["outages"] else "shorter outages", scenario)
    had = [harm["name"] for harm in before["harms"]]
    reported = had + ["client-outage"] * ("long-outage" in had)
    for harm in after["harms"]:
        if harm["name"] in OUTAGE_HARMS and harm["name"] not in reported:
            yield f"shortening {fault['do']} to {fault['for']} adds {harm['name']} to {had}: {harm['text']}"


def within(time_ms: float, first_ms: float, last_ms: float) -> bool:
    return first_ms - ROUNDING_MS <= time_ms <= last_ms + ROUNDING_MS


def covers(row: Json, outage: Outage) -> bool:
    """Returns whether the row contains the whole outage and, if another node took over, says so at the same time."""
    if outage.ended == "replaced" and not (row["ended"] == "replaced" and same(row["end_ms"], outage.end_ms)):
        return False
    return row["name"] == outage.name and all(within(time, row["start_ms"], end_ms(row))
                                              for time in (outage.start_ms, outage.end_ms))


def agrees_with_trace(case: Case) -> Iterator[str]:
    """Each outage that outages_from_trace.py finds lies within one listed outage. Conversely, a listed outage of a
    crashed or paused leader, or of an isolated Raft leader, begins and ends with outages that the script finds.

    After a crash, those times are equal; otherwise the listed outage may extend an election timeout further each way.
    Counterexamples to equal lists: a reconnected leader cannot commit until TCP retransmits; a deposed leader's outage
    begins with the higher term, before it steps down; and a leader that resumes but never commits has one outage, where
    the script sees two."""
    scenario = random_scenario(case.seed, TOTAL_FAULTS)
    rows = leader_outages(case.run("scenario", scenario, "--trace", "trace.jsonl"))
    found = find_outages(scenario, (case.folder / "trace.jsonl").read_text())
    for outage in found:
        case.count(outage.ended, scenario)
        if not any(covers(row, outage) for row in rows):
            yield f"the trace has {outage}, but the list has {[row for row in rows if row['name'] == outage.name]}"
    for row in rows:
        if row["cause"] in (TOTAL_FAULTS if row["subject"] == "leader" else ["crash", "pause"]):
            case.counts.update([row["cause"], row["subject"]])
            own = [outage for outage in found if outage.name == row["name"]]
            slack_ms = 0 if row["cause"] == "crash" else 1000 * election_and_failover_limits(scenario)[0]
            if not (any(within(row["start_ms"], outage.start_ms - slack_ms, outage.start_ms) for outage in own)
                    and any(within(end_ms(row), outage.end_ms, outage.end_ms + slack_ms) for outage in own)):
                yield f"the list has {row}, but the trace has {own}"


# This maps each law to its check, and to the situations that must occur besides FEATURES.
LAWS = {"one-value": (one_value, ["outage within the duration", "outage past the duration", "charted"]),
        "stays-missed": (stays_missed, ["shorter-duration", "added-fault"]),
        "shorter-fault": (shorter_fault, ["shorter outages"]),
        "trace": (agrees_with_trace, ["replaced", "resumed", "never", "leader", "partition", *TOTAL_FAULTS])}
FEATURES = ["Raft", "Kafka", "consumers", "chaos"]


def law_holds(law: str, program: str, folder: Path, seeds: range) -> bool:
    check, situations = LAWS[law]
    counts = Counter({"failed seeds": 0})
    for seed in seeds:
        case = Case(program, folder / f"{law}-{seed}", seed, random.Random(f"{law} {seed}"), counts)
        shutil.rmtree(case.folder, ignore_errors=True)  # A sweep would reuse the store of an earlier failure.
        case.folder.mkdir(parents=True)
        try:
            violations = list(check(case))
        except (CommandFailed, subprocess.TimeoutExpired) as error:
            violations = [str(error)]
        for violation in violations:
            print(f"seed {seed}, {law}: {violation} (see {case.folder})", flush=True)
        if violations:
            counts["failed seeds"] += 1
        else:
            shutil.rmtree(case.folder)
    untested = [situation for situation in situations + FEATURES if not counts[situation]]
    if untested:
        print(f"{law}: never occurred: {', '.join(untested)}")
    print(f"{law}: {dict(counts)}")
    return not counts["failed seeds"] and not untested


def main() -> int:
    laws = sys.argv[5:] or list(LAWS)
    if len(sys.argv) not in (5, 6) or laws[0] not in LAWS:
        sys.exit(__doc__)
    seeds = range(int(sys.argv[3]), int(sys.argv[4]) + 1)
    held = [law_holds(law, os.path.abspath(sys.argv[1]), Path(sys.argv[2]), seeds) for law in laws]
    return 0 if all(held) else 1


if __name__ == "__main__":
    sys.exit(main())
