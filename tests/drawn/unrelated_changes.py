"""Checks on random scenarios that an unrelated change removes no long-outage, client-outage or term-churn.

usage: unrelated_changes.py PROGRAM FOLDER FIRST_SEED LAST_SEED
The changes are an idle topic, quiet time after the last fault, and a percentile objective that the run exceeds.
The first two may remove a harm only if an outage got shorter or vanished. Even seeds have topics.
Prints each violation and keeps its files in FOLDER. Also fails if some change or harm was never tested."""
import os
import random
import shutil
import sys
from collections import Counter, defaultdict
from collections.abc import Iterator
from pathlib import Path

from outage_laws import ROUNDING_MS, Case
from outage_scenarios import ALL_FAULTS, TOTAL_FAULTS, ordinary_failover, random_scenario
from outside_judge import Json, election_and_failover_limits, format_ms, parse_seconds

HARMS = {"long-outage", "client-outage", "term-churn"}
CHANGES = ["idle-topic", "quiet-time", "percentile"]


def harmful_scenario(case: Case) -> Json:
    """Returns a scenario with a few long faults, or with many short ones."""
    scenario, chance = random_scenario(case.seed, ALL_FAULTS), case.chance
    if "topics" in scenario and chance.random() < 0.4:
        scenario["clients"] = []
        del scenario["topics"][1:]
    if chance.random() < 0.5:
        return scenario
    timeout, start = election_and_failover_limits(scenario)[0], ordinary_failover(scenario)
    every = timeout * chance.uniform(0.7, 3)
    end = start + every * chance.randint(8, 24)
    node = chance.choice(["leader", "partition-leader:t/0"]) if "topics" in scenario else "leader"
    fault = {"id": "loop", "do": chance.choice(TOTAL_FAULTS), "node": node, "every": format_ms(every),
             "from": format_ms(start), "until": format_ms(end), "for": format_ms(every * chance.uniform(0.3, 0.7))}
    return scenario | {"timeline": [], "chaos": [fault], "duration": format_ms(end + every)}


def harms_of(result: Json) -> set[str]:
    return {harm["name"] for harm in result["harms"]} & HARMS


def outage_lengths(result: Json) -> dict[tuple[str, str], list[float]]:
    """Returns the lengths of each subject's outages after the cold start, longest first."""
    lengths = defaultdict(list)
    for row in result["outages"]:
        if row["cause"] != "start" or row["ended"] == "never":
            length = float("inf") if row["ended"] == "never" else row["end_ms"] - row["start_ms"]
            lengths[row["subject"], row["name"]].append(length)
    return {subject: sorted(own, reverse=True) for subject, own in lengths.items()}


def has_shorter_outage(before: Json, after: Json) -> bool:
    new = outage_lengths(after)
    return any(len(new.get(subject, [])) < len(old) or any(b < a - ROUNDING_MS for a, b in zip(old, new[subject]))
               for subject, old in outage_lengths(before).items())


def changed_scenarios(case: Case, scenario: Json, result: Json) -> Iterator[tuple[str, Json]]:
    yield "quiet-time", scenario | {"duration": format_ms(parse_seconds(scenario["duration"]) + 60)}
    idle = {"name": "idle", "partitions": 2, "replication_factor": case.chance.choice([1, 3])}
    yield "idle-topic", scenario | {"topics": [*scenario.get("topics", []), idle], "elector": {"rules": "kraft"}}
    measured = [name for name in ("client.wait_ms", "failover_ms") if (result["metrics"].get(name) or 0) > 10]
    if measured:
        metric = case.chance.choice(measured)
        limit = format_ms(result["metrics"][metric] / 1000 * case.chance.uniform(0.1, 0.9))
        yield "percentile", scenario | {"objectives": {f"{metric}.p{case.chance.choice([50, 90, 99])}": f"<= {limit}"}}


def violations(case: Case) -> Iterator[str]:
    scenario = harmful_scenario(case)
    before = case.run("scenario", scenario)
    if not harms_of(before):
        return
    case.counts.update(harms_of(before))
    for change, changed in changed_scenarios(case, scenario, before):
        after = case.run(change, changed)
        case.counts[change] += 1
        removed = harms_of(before) - harms_of(after)
        if removed and change != "percentile" and has_shorter_outage(before, after):
            case.counts["removed with a shorter outage"] += 1
        elif removed:
            yield f"{change} removes {' and '.join(sorted(removed))}"


def main() -> int:
    if len(sys.argv) != 5:
        sys.exit(__doc__)
    counts = Counter({"failed seeds": 0})
    for seed in range(int(sys.argv[3]), int(sys.argv[4]) + 1):
        folder = Path(sys.argv[2]) / f"unrelated-{seed}"
        folder.mkdir(parents=True, exist_ok=True)
        found = list(violations(Case(os.path.abspath(sys.argv[1]), folder, seed, random.Random(f"unrelated {seed}"), counts)))
        if found:
            print(f"seed {seed}: {'; '.join(found)} (see {folder})", flush=True)
            counts["failed seeds"] += 1
        else:
            shutil.rmtree(folder)
    untested = [name for name in CHANGES + sorted(HARMS) if not counts[name]]
    print(dict(counts), *(f"never tested: {name}" for name in untested))
    return 1 if counts["failed seeds"] or untested else 0


if __name__ == "__main__":
    sys.exit(main())
