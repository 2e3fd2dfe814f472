"""Compares the data file of a chart of `tune` or `compare` with the JSON of the same command.

usage: charted.py CHART JSON DATA    CHART: failover, unplanned, curves or tails"""

import json
import math
import re
import sys


def read_series(path):
    """Returns {series name: rows}. Unnamed points belong to the series before them; confidence bands are skipped."""
    series: dict[str, list[list[float]]] = {}
    last = ""
    for block in open(path).read().split("\n\n\n"):
        name, columns = re.findall(r'^# "(.*)": (.*)$', block, re.M)[-1]
        rows = [line.split() for line in block.splitlines() if line and line[0] != "#"]
        last = name or last
        if name or "high" in columns:
            series.setdefault(last, []).extend([float(cell) for cell in row] for row in rows)
    return series


def assert_rows_close(drawn, wanted):
    assert len(drawn) == len(wanted), (drawn, wanted)
    for one, other in zip(drawn, wanted):
        assert all(math.isclose(a, b, rel_tol=1e-4, abs_tol=1e-6) for a, b in zip(one, other)), (one, other)


def check_failover_chart(page, series):
    """Checks that tune's failover chart shows each candidate timeout's p50 and p99 from the JSON."""
    def expected_points(candidates, quantile):
        """Returns [election timeout, quantile, lower bound, upper bound] for each candidate that has the quantile."""
        estimates = [(c["timeout_ms"], c["failover_ms"][quantile]) for c in candidates]
        return [[x, e["at"], e["low"] or e["at"], e["high"] or e["at"]] for x, e in estimates if e["at"]]

    tried = [c for c in page["candidates"] if not c["present"]]
    now = [c for c in page["candidates"] if c["present"]]
    tail = "longest"  # The test has too few crashes for a p99.
    assert_rows_close(series.pop("p50"), expected_points(page["candidates"], "p50"))
    assert_rows_close(series.pop(tail), expected_points(page["candidates"], "p99"))
    assert_rows_close(series.pop(f"{tail} now"), expected_points(now, "p99"))
    chosen = [c for c in tried if c["recommended"]]
    assert_rows_close(series.pop(f"{tail} recommended", []), expected_points(chosen, "p99"))
    assert not series, series


def check_needless_chart(page, series):
    """Checks that tune's chart of needless elections shows the allowed rate, measured rates and upper bounds."""
    limit = page["allowed_a_day"] * 30
    rates = [(c["failover_ms"]["p99"]["at"], c["needless"]) for c in page["candidates"]]

    def clamp_to_chart_floor(*numbers):
        """Raises each rate to the lowest value that the chart plots."""
        return [max(number, limit / 1000) for number in numbers]

    assert_rows_close([row[1:] for row in series.pop("limit (--spurious)")], [[limit], [limit]])
    assert_rows_close(series.pop("measured"), [[x, *clamp_to_chart_floor(n["per_month"], n["low"], n["high"])] for x, n in rates if n["per_month"]])
    assert_rows_close(series.pop("at most"), [[x, *clamp_to_chart_floor(n["high"])] for x, n in rates if n["method"].endswith("bound")])
    assert sorted(name.partition(":")[0] for name in series) == ["now", "recommended"], series


def check_tails_chart(page, series):
    """Checks compare's chart of the slowest failovers, which has a curve for A (the original scenario) and B (the
    changed one). Each curve must pass through its p50 and p90, to within one plotted point."""
    changes = page["comparisons"][0]["changes"]
    for side in "ab":
        (rows,) = [rows for name, rows in series.items() if name.startswith(side.upper() + ": ")]
        for quantile, place in ("p50", math.log10(2)), ("p90", 1):
            before = max(x for x, y in rows if y < place - 0.01)
            after = min(x for x, y in rows if y > place + 0.01)
            assert before <= changes[quantile][side] <= after < 1.2 * before, (side, quantile, before, after)


def check_curves_chart(page, series):
    """Checks that compare's curves for both scenarios have the p50, p90, p99 and longest failover from the JSON."""
    changes = page["comparisons"][0]["changes"]
    for side in "ab":
        (rows,) = [rows for name, rows in series.items() if name.startswith(side.upper() + ": ")]
        (mark,) = [rows for name, rows in series.items() if name.startswith(side.upper() + " p90 ")]  # as in the verdict
        wanted = [[changes[f"p{percent}"][side], percent] for percent in (50, 90, 99)]
        assert_rows_close([row for row in rows if row[1] in (50, 90, 99)], wanted)
        assert_rows_close(mark, wanted[1:2])
        assert_rows_close(rows[-1:], [[page["results"][side.upper()]["failover"]["causes"][0]["longest_ms"], 100]])


chart, page, data = sys.argv[1:]
check = {"failover": check_failover_chart, "unplanned": check_needless_chart, "tails": check_tails_chart,
         "curves": check_curves_chart}[chart]
check(json.load(open(page)), read_series(data))
