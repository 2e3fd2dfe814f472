"""Checks that a parameter study's charts agree with its JSON, its CSV, and a separate sweep of each combination
of parameter values.

Usage: studied.py FOLDER SWEEP_COMMAND..."""
import csv
import json
import math
import re
import subprocess
import sys
from pathlib import Path

folder = Path(sys.argv[1])
study = json.loads((folder / "results.json").read_text())
rows, main_result = study["rows"], study["main_result"]
STATISTICS = [("convergence", "p50"), ("convergence", "p99"), ("term_churn", "mean"), ("failover", "p50"),
              ("failover", "p99"), ("client_wait", "p50"), ("client_wait", "p99")]


def statistic_with_bounds(group, name):
    """Returns a statistic and its confidence bounds, rounded to the precision that all the output files share."""
    numbers = [group.get(name + "_ms", group.get(name)), *(group.get(name + "_interval") or [None, None])]
    return round_to_3_places(numbers)


def round_to_3_places(numbers):
    """Returns the numbers rounded, as a tuple. Missing and non-finite values become None."""
    return tuple(round(float(one), 3) if one not in (None, "") and math.isfinite(float(one)) else None for one in numbers)


def sweep_one_combination(row):
    """Sweeps one of the study's parameter combinations on its own, and returns the results."""
    sets = [word for key, value in row["keys"].items() for word in ("--set", f"{key}={value}")]
    results = json.loads(subprocess.run([*sys.argv[2:], *sets, "--format", "json"], capture_output=True).stdout)["results"]
    main = results.get("partitions", results)
    (failover,) = [one for one in main["failover"]["causes"] if one["cause"] == row["failover"]["cause"]]
    return {"convergence": main["convergence"], "failover": failover, "client_wait": results["failover"]["client_wait"],
            "term_churn": main["term_churn"].get("terms") or main["term_churn"]["leader_changes"]}


def read_data_blocks(path):
    """Yields (series name, column names, rows) for each block of a chart's data file."""
    for block in path.read_text().split("\n\n\n"):
        name, columns = re.findall(r'^# "(.*)": (.*)$', block, re.M)[-1]
        yield name, columns, [line.split() for line in block.splitlines() if line and line[0] != "#"]


def shown(row: dict, result: str) -> dict:
    """Returns the statistics that tables and charts show: for failover and convergence, those of each run's longest."""
    return row.get(f"{result}_ms", row[result])


def check_chart(path, result, names):
    """Checks that the chart's points and bands equal the study's statistics and confidence intervals."""
    points, corners = [], set()
    for name, columns, data in read_data_blocks(path):
        if "high" in columns:
            points += [round_to_3_places([line["bar" not in columns], *line[2:4]]) for line in data]
        elif not name and columns == "x, y":
            corners |= {round_to_3_places(line[1:])[0] for line in data}
    wanted = [statistic_with_bounds(shown(row, result), name) for name in names for row in rows]
    wanted = [one for one in wanted if one[0] is not None]
    assert wanted and sorted(points, key=str) == sorted(wanted, key=str), (path, points, wanted)
    assert "bar" in path.read_text() or corners == {end for one in wanted for end in one[1:] if end is not None}, path


for row, line in zip(rows, csv.DictReader((folder / "results.csv").open()), strict=True):
    alone = sweep_one_combination(row)
    assert all(line[key] == value for key, value in row["keys"].items()), line
    for result, name in STATISTICS:
        column = f"{result}.{name}{'' if name == 'mean' else '_ms'}"
        in_csv = round_to_3_places(line[column + end] for end in ("", "_low", "_high"))
        assert statistic_with_bounds(row[result], name) == statistic_with_bounds(alone[result], name) == in_csv, (row["keys"], result, name)
    assert round_to_3_places(row["percentiles_ms"][50::50]) == round_to_3_places([alone["failover"]["p50_ms"], alone["failover"]["longest_ms"]])

(curves,) = folder.glob("*-curves.dat")
stem = curves.name.removesuffix("-curves.dat")
for name, _, data in read_data_blocks(curves):
    values = [re.sub(r"^.* = | (ms|nodes)\b", "", part) for part in name.split(" and ")]
    (row,) = [row for row in rows if list(row["keys"].values()) == values]
    assert round_to_3_places(line[0] for line in data) == round_to_3_places(row["failover_ms_percentiles"]), name
    assert round_to_3_places([data[50][0]]) == round_to_3_places([row["failover_ms"]["p50"]]), name
is_grid = (folder / f"{stem}-map.dat").exists()
for result in dict(STATISTICS):
    names = [name for one, name in STATISTICS if one == result and any(statistic_with_bounds(shown(row, result), name)[0] for row in rows)]
    base = stem if result == "failover" else f"{stem}-{result}"
    for some in [[name] for name in names] if is_grid else [names] * bool(names):
        check_chart(folder / f"{base}{'-p99' * (some == ['p99'])}.dat", result, some)
if is_grid:
    cells = next(read_data_blocks(folder / f"{stem}-map.dat"))[2]
    assert round_to_3_places(line[2] for line in cells) == tuple(statistic_with_bounds(shown(row, main_result), "p50")[0] for row in rows)
