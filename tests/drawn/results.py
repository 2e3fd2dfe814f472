"""Checks properties of the three results that a run prints (convergence, term churn and failover) in random scenarios.

The scenarios come from generator.py, because incidents have no unsafe options, and only Kafka's elector.

usage: results.py PROGRAM FOLDER FIRST_SEED LAST_SEED
Prints "ok" or "not ok" and a test name for each property. Below "not ok", lists the seeds that violate the property."""
import csv
import io
import json
import math
import random
import subprocess
import sys
from collections import Counter
from pathlib import Path

from generator import Generator

EVENTS_MAX = 20000  # Runs with more events are skipped, to save time.
# These are the test names.
PRINTED = "every printed result equals its metric"
SWEPT = "a sweep has the results and the metrics of the single run"
UNTIL = "convergence and failover are the same with and without until"
SHORTER = "and the same if the duration ends in the middle of a failover"
HASH = "a check on convergence changes neither the hash nor another metric"
RESULT_METRICS = ["convergence_ms", "cold_start_ms", "not_converged", "first_term_share", "leader_changes",
                  "failover_ms", "partition.not_converged", "partition.reelections", "partition.leader_changes"]


def run_raftsim(command, scenario, *words, form="json"):
    """Writes the scenario and runs the command on it; a sweep covers just the scenario's seed. Returns the JSON output
    or the first CSV row, or None if nothing was printed."""
    file = folder / "scenario.json"
    file.write_text(json.dumps(scenario))
    seeds = ["--seeds", f"{scenario['seed']}..{scenario['seed']}", "--jobs", "1"] if command == "sweep" else []
    ran = subprocess.run([program, command, str(file), *seeds, *words, "--format", form],
                         capture_output=True, text=True, check=False)
    assert ran.returncode in (0, 1, 2, 3, 4, 6), (scenario["seed"], command, ran.stderr)
    if not ran.stdout:
        return None
    return json.loads(ran.stdout) if form == "json" else next(csv.DictReader(io.StringIO(ran.stdout)))


def nearly_equal(a, b):
    return a == b or None not in (a, b) and math.isclose(a, b, rel_tol=1e-6, abs_tol=1e-5)


def metric_statistic(metrics, name, which):
    return (metrics.get(name) or {}).get(which)


def printed_and_measured(scenario, run):
    """Yields (name, printed value, metric value) for each result of the run."""
    results, metrics = run["results"], run["metrics"]
    convergence, churn = results["convergence"], results["term_churn"]
    yield "cold start", convergence["cold_start"]["longest_ms"], metrics["cold_start_ms"]
    yield "cold start's term", convergence["cold_start"]["first_term_share"], metric_statistic(metrics, "startup.won_in_first_term", "max")
    yield "first term", convergence["first_term_share"], metrics["first_term_share"]
    if scenario.get("until") != "failover":  # A run that ends at the failover stops before its clients recover.
        yield "wait", results["failover"]["client_wait"]["longest_ms"], metrics["client.wait_ms"]
        yield "cold start's wait", convergence["cold_start"]["client_wait"]["longest_ms"], metrics["client.cold_start_wait_ms"]
    yield "terms", churn["terms"]["total"], metrics["terms.begun"]
    yield "failed terms", churn["failed_terms"]["total"], metrics["terms.failed"]
    if churn["terms_per_minute"] is not None:
        yield "terms per minute", churn["terms_per_minute"], metrics["terms.per_minute"]
        yield "leaderless share", results["failover"]["leaderless_share"], metrics["leaderless_share"]
    kinds = [(results, "", "failover", "outage_ms")]
    if partitions := results.get("partitions"):
        kinds.insert(0, (partitions, "partition.", "partition", "failover_ms"))
        counts = {name: count["total"] for name, count in partitions["term_churn"].items()}
        yield "re-elections", counts["elections"] - counts["leader_changes"], metrics["partition.reelections"]
    for leaders, prefix, scope, length in kinds:
        yield "did not converge", leaders["convergence"]["not_converged"], metrics[f"{prefix}not_converged"]
        yield "leader changes", leaders["term_churn"]["leader_changes"]["total"], metrics[f"{prefix}leader_changes"]
        if (longest := metric_statistic(metrics, f"{scope}.convergence_ms", "max")) is not None:
            yield f"{scope} convergence", leaders["convergence"]["longest_ms"], longest
        for cause in leaders["failover"]["causes"]:
            if not cause["not_ended"]:
                yield cause["cause"], cause["longest_ms"], metric_statistic(metrics, f"{scope}[{cause['cause']}].{length}", "max")
    causes = [cause for kind in kinds for cause in kind[0]["failover"]["causes"]]
    ended = causes and not any(row["ended"] == "never" or "until_repaired" in row
                               for row in run["outages"] if row["subject"] in ("leader", "partition"))
    yield "failover", max(cause["longest_ms"] for cause in causes) if ended else None, metrics["failover_ms"]
    if metrics["fault.until_repaired_ms"] is None and not any(kind[0]["convergence"]["not_converged"] for kind in kinds):
        times = [leaders["convergence"]["longest_ms"] for leaders, _, scope, _ in kinds
                 if metric_statistic(metrics, f"{scope}.convergence_ms", "count")]
        yield "convergence", max(times, default=metrics["cold_start_ms"]), metrics["convergence_ms"]


def result_times(run):
    """Returns the run's cold start time, and its longest convergence and failover times, in milliseconds."""
    return {"cold start": run["metrics"]["cold_start_ms"], "convergence": metric_statistic(run["metrics"], "failover.convergence_ms", "max"),
            "failover": metric_statistic(run["metrics"], "failover.outage_ms", "max")}


def check_run(scenario, run):
    """Yields (test name, failures) for two tests. The run's printed results must equal its metrics. A `raftsim sweep`
    over only this run's seed must report the same results and metrics."""
    yield PRINTED, [f"{name}: {a} is printed, the metric is {b}"
                    for name, a, b in printed_and_measured(scenario, run) if not nearly_equal(a, b)]
    row, swept = run_raftsim("sweep", scenario, form="csv"), run_raftsim("sweep", scenario)
    wrong = [name for name in RESULT_METRICS if name in row
             and not nearly_equal(float(row[name]) if row[name] else None, run["metrics"][name])]
    yield SWEPT, wrong + ["results"] * (swept["results"] != run["results"])


def check_shortened_run(test_name, scenario, whole):
    """Checks a scenario that stops early: if it has the same outages as the whole run, their times must match too."""
    run = run_raftsim("run", scenario)
    if not run or run["verdict"] == "safety" or [e["at_ms"] for e in run["episodes"]] != [e["at_ms"] for e in whole["episodes"]]:
        return
    last = whole["episodes"][-1]
    converged_ms = last["at_ms"] + max(last["total_ms"], last["elected_ms"] + last["announce_ms"])
    if any(action["at_ms"] <= converged_ms for action in whole["actions"][len(run["actions"]):]):
        return  # No fault begins in the extra time, so only the whole run's election had this one.
    counts["cut off"] += last["at_ms"] + last["total_ms"] > run["simulated_ms"]
    yield test_name, [f"{name}: {ms}, but {result_times(whole)[name]} in the whole run"
                      for name, ms in result_times(run).items() if not nearly_equal(ms, result_times(whole)[name])]
    yield from check_run(scenario, run)
    checked = run_raftsim("run", {**scenario, "expect": {"convergence_ms": "<= 1000h"}})
    # An election that never converges is awaited for as long as the check allows, which changes other metrics.
    unconverged = run["metrics"]["not_converged"] or run["metrics"].get("partition.not_converged")
    yield HASH, [key for key in (["trace_hash"] if unconverged else ["trace_hash", "metrics", "results"]) if checked[key] != run[key]]


def check_full_and_shortened_runs(scenario):
    """Runs the scenario to its end, and again in variants that stop early. Yields (test name, failures) for each test
    of these runs."""
    whole = run_raftsim("run", scenario, "--max-events", str(EVENTS_MAX))
    if not whole or whole["simulated_ms"] < int(scenario["duration"].removesuffix("ms")):
        return
    yield from check_run(scenario, run_raftsim("run", scenario))
    last = whole["episodes"][-1]
    if last["announce_ms"] is None or last["outcome"] != "elected":
        return
    for until in ({"record": "became_leader", "count": int(whole["metrics"]["leaders.count"])}, "failover"):
        yield from check_shortened_run(UNTIL, {**scenario, "until": until}, whole)
    if "chaos" not in scenario:  # A shorter duration would also stop the random faults earlier.
        end_ms = last["at_ms"] + random.Random(scenario["seed"]).random() * last["total_ms"]
        yield from check_shortened_run(SHORTER, {**scenario, "duration": f"{math.ceil(end_ms)}ms"}, whole)


program, folder = sys.argv[1], Path(sys.argv[2])
folder.mkdir(parents=True, exist_ok=True)
generator = Generator(program)
counts: Counter = Counter()
failures: dict = {test_name: [] for test_name in (PRINTED, SWEPT, UNTIL, SHORTER, HASH)}
for seed in range(int(sys.argv[3]), int(sys.argv[4]) + 1):
    dropped = ("until", "expect", "expected_harms", "sweep", "max_events")
    for test_name, wrong in check_full_and_shortened_runs(
            {key: value for key, value in generator.random_scenario(seed).items() if key not in dropped}):
        counts[test_name] += 1
        failures[test_name] += [f"seed {seed}: {line}" for line in wrong]
for test_name, wrong in failures.items():
    print(f"{'not ok' if wrong or not counts[test_name] else 'ok'} {test_name}", *wrong, sep="\n    ")
print(f"{'ok' if counts['cut off'] >= 5 else 'not ok'} at least five of these runs were cut off before they converged")
