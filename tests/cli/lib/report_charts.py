"""Compares the data files of a report's charts with the JSON of the same sweep.

usage: report_charts.py JSON FOLDER"""

import json
import math
import pathlib
import re
import shlex
import sys

REASONS = {
    "split vote": "split_votes",
    "voters still in lease": "terms.failed.lease",
    "log older": "terms.failed.log",
    "too few answered in time": "terms.failed.unreachable",
    "overtaken by a higher term": "terms.failed.overtaken",
    "candidate stopped": "terms.failed.stopped",
    "priority lower": "terms.failed.priority",
}


def read_chart(chart):
    """Reads a chart's data file and returns a list of (series name, rows). Each cell is a number or a string."""
    blocks = (folder / f"{chart}.dat").read_text().split("\n\n\n")
    cell = lambda text: float(text) if re.fullmatch(r"[-+.e\d]+", text) else text
    return [
        (
            re.findall(r'^# "(.*)": ', block, re.M)[-1],
            [[cell(text) for text in shlex.split(line)] for line in block.splitlines() if line and line[0] != "#"],
        )
        for block in blocks
    ]


def assert_close(drawn, wanted):
    """Asserts that a plotted number equals the expected one, apart from rounding."""
    assert math.isclose(drawn, wanted, rel_tol=1e-6), (drawn, wanted)


def sum_over_runs(metric):
    return round(metrics[metric]["mean"] * metrics[metric]["count"])


def main_curve_statistics():
    """Returns the name of the report's main curve, and its timing statistics from the JSON."""
    lost_leader = results.get("partitions", results)["failover"]["causes"]
    name, metric = ("longest failover per run", metrics["failover_ms"]) if lost_leader else ("cold start", metrics["startup.total_ms"])
    return name, {"count": sweep["runs"], "not_ended": sweep["runs"] - metric["count"], "p50_ms": metric["p50"],
                  "p99_ms": metric["p99"] if sweep["runs"] >= 100 else None, "longest_ms": metric["max"]}


def check_curve(rows, times):
    """Checks that a cumulative curve is sorted, ends at the share of cases that ended, and passes through the p50, p99
    and longest time in `times`."""
    assert rows == sorted(rows)
    assert_close(rows[-1][1], 100 * (times["count"] - times["not_ended"]) / times["count"])
    for name, percent in ("p50", 50), ("p99", 99), ("longest", 100):
        if times[f"{name}_ms"] is not None and not times.get(f"{name}_at_least"):
            assert_close(next(x for x, y in rows if y >= percent - 1e-6), times[f"{name}_ms"])


def check_distribution_chart():
    series, (cause, times) = dict(read_chart("distribution")), main_curve_statistics()
    check_curve(series.pop(cause), times)
    for name in "p50", "p99", "longest":
        marks = [(label, rows[0][0]) for label, rows in series.items() if label.startswith(f"{name} ")]
        assert len(marks) == (times[f"{name}_ms"] is not None and not times.get(f"{name}_at_least")), (name, marks)
        for label, at in marks:
            assert_close(at, times[f"{name}_ms"])
            number, unit = label.split()[1:]
            assert math.isclose(float(number) * {"ms": 1, "s": 1000}[unit], at, rel_tol=0.006), label
    if "partitions" in results:
        check_curve(series["producer wait"], results["failover"]["client_wait"])
    if "controller" in series:
        check_curve(series["controller"], results["failover"]["causes"][0])


def check_histogram_chart():
    cause, times = main_curve_statistics()
    bins = dict(read_chart("histogram"))[cause]
    assert sum(row[3] for row in bins) == times["count"] - times["not_ended"]
    if not times.get("p50_at_least"):
        below = sum(row[3] for row in bins if row[1] <= times["p50_ms"])
        up_to = sum(row[3] for row in bins if row[0] <= times["p50_ms"])
        assert below < math.ceil(times["count"] / 2) <= up_to, (below, up_to)


def check_failed_terms_chart():
    wanted = {reason: sum_over_runs(metric) for reason, metric in REASONS.items()}
    assert sum(wanted.values()) == results["term_churn"]["failed_terms"]["total"]
    assert (folder / "failed-terms.dat").exists() == any(wanted.values())
    if any(wanted.values()):
        (_, bars), (_, labels) = read_chart("failed-terms")
        assert sorted(row[2] for row in labels) == sorted(f"{reason}: {count:,}" for reason, count in wanted.items() if count)
        assert [row[1] for row in bars] == sorted(filter(None, wanted.values()), reverse=True)


def check_runs_chart():
    """Checks that the chart has one dot per seed, that the dots agree with the sweep's verdicts and times, and that it
    marks the runs that have a timeline picture."""
    series = dict(read_chart("runs"))
    dots = series.get("passed", []) + series.get("did not pass", [])
    assert sorted(seed for seed, _ in dots) == list(range(1, sweep["runs"] + 1))
    assert len(series.get("passed", [])) == sweep["verdicts"]["pass"]
    name = "outage.longest_ms" if sweep["outages"]["count"] else "startup.total_ms"
    wanted = metrics["produce.stall_ms" if "partitions" in results else name]
    assert_close(max(ms for _, ms in dots), wanted["max"])
    assert_close(sum(ms for _, ms in dots) / len(dots), wanted["mean"])
    pictures = sorted(int(re.findall(r"seed(\d+)", path.name)[0]) for path in (folder / "runs").iterdir())
    assert [seed for seed, _ in series["has a timeline"]] == pictures


def check_terms_chart():
    """Checks that the chart has a line for each of up to 40 runs, and that their last terms agree with the metrics."""
    last = [rows[-1][1] for name, rows in read_chart("terms") if name in ("one run", "")]
    wanted = metrics["term.last"]
    assert len(last) == min(sweep["runs"], 40) and wanted["min"] <= min(last) <= max(last) <= wanted["max"], last
    assert len(last) < sweep["runs"] or sum(last) == sum_over_runs("term.last")


def check_phases_chart():
    """Checks that each phase's bars, weighted by their share of the failovers, add up to the phase's mean."""
    if main_curve_statistics()[1]["count"] != 400:  # With other counts, the shares below are not exact.
        return
    for name, rows in read_chart("phases"):
        mean = sum(share * (row[3] - row[2]) for share, row in zip([0.25, 0.25, 0.25, 0.15, 0.1], rows, strict=True))
        assert_close(mean, metrics[f"failover[crash].{name.replace('-', '')}_ms"]["mean"])


def check_brokers_chart():
    """Checks the chart of how many partitions each broker leads, for the scenario kraft-zone-lost.

    Two of the six partitions lose their leader during the run. At the end, all six have a leader again."""
    assert (folder / "brokers.dat").exists() == ("partitions" in results)
    if "partitions" in results:
        boxes = dict(read_chart("brokers"))["leads partitions"]
        unit = min(top - bottom for _, _, bottom, top in boxes)
        led = lambda ms: round(sum(top - bottom for start, end, bottom, top in boxes if start <= ms < end) / unit)
        lost = results["partitions"]["failover"]["causes"][0]["count"] // sweep["runs"]
        assert [led(11000), led(15000), led(69000)] == [6, 6 - lost, 6]


sweep, folder = json.load(open(sys.argv[1])), pathlib.Path(sys.argv[2])
metrics, results = sweep["metrics"], sweep["results"]
for check in (check_distribution_chart, check_histogram_chart, check_failed_terms_chart, check_runs_chart,
              check_terms_chart, check_phases_chart, check_brokers_chart):
    check()
