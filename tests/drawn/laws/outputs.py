"""Laws that require all commands and formats to show the same figures."""
import csv
import math
import re
import sqlite3
from collections.abc import Iterator
from contextlib import closing

from incidents import cut_short, with_loose_ends
from laws.case import FEATURES, Case, require
from laws.reading import FIGURES, figure, leader_rows, outage_metrics, row_end_ms, row_length_ms, same, wait_metrics
from laws.runner import law
from scenario_facts import Json

UNDECIDED = 6
SLOW_SHARE = 0.25  # Charts and explanations of Kafka are slow, so only this share of the scenarios gets them.


@law()
def text_shows_the_metrics(case: Case) -> Iterator[str]:
    """The text of `run` shows `failover_ms` and `convergence_ms`, to three digits."""
    text = case.command("run", case.save("incident", case.incident))
    for label, name in ("Failover", "failover_ms"), ("Convergence", "convergence_ms"):
        block = " ".join("".join(re.findall(rf"^{label} .*(?:\n +.*)*", text, re.MULTILINE)).split())
        shown = [float(number) * {"ms": 1, "s": 1e3, "min": 6e4}[unit]
                 for number, unit in re.findall(r"([\d.]+) (ms|s|min)\b", block)]
        value = case.result()["metrics"][name]
        if value and not any(abs(time - value) <= 0.005 * value for time in shown):
            yield f"{name} is {value:g}, but the text says: {block}"


@law("explained")
def missed_objective_has_one_value(case: Case) -> Iterator[str]:
    """`run`, `explain`, JUnit's XML and the picture quote the same value for a missed objective."""
    require(figure(case.result(), "failover_ms") > 2 and not case.result()["harms"])
    file = case.save("limited", case.incident | {"objectives": {"failover_ms": "<= 1ms"}, "sweep": {"seeds": f"{case.seed}..{case.seed}"}})
    texts = {"run": case.command("run", file)}
    if not case.has_topics or case.chance.random() < SLOW_SHARE:
        texts["explain"] = case.command("explain", file, "--runs", "1", "--jobs", "1")
        case.counts["explained"] += 1
    case.command("test", file, "--quick", "--jobs", "1", "--junit", "junit.xml")
    case.command("plot", file, "--out", "plot")
    texts |= {"JUnit": (case.folder / "junit.xml").read_text(),
              "picture": "".join(script.read_text() for script in (case.folder / "plot").glob("*.gp"))}
    quoted = {where: {" ".join(value.split()) for value in re.findall(r"failover\\*_ms\s+was\s+([\d.]+\s+m?s)", text)}
              for where, text in texts.items()}
    if not quoted["run"] or any(found != quoted["run"] for found in quoted.values()):
        yield f"the quoted values are {quoted}"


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


def swept_values(case: Case) -> tuple[dict[str, str], Json]:
    """Returns the CSV row and the stored row of a sweep of the single run."""
    table = case.command("sweep", "scenario.json", "--seeds", f"{case.seed}..{case.seed}", "--jobs", "1",
                         "--store", "runs.db", "--format", "csv")
    with closing(sqlite3.connect(case.folder / "runs.db")) as store:
        store.row_factory = sqlite3.Row
        return next(csv.DictReader(table.splitlines())), dict(store.execute("SELECT * FROM run").fetchone())


@law("outage within the duration", "outage past the duration", "charted", *FEATURES)
def name_has_one_value(case: Case) -> Iterator[str]:
    """A name has the same value in objectives, checks, JSON, CSV, stores and charts, and a sweep of one run exits like
    that run. `failover_ms` also equals the longest outage of a leader in the run's list. An objective may differ only by
    saying that it left out the cold start.

    All commands get the same limits, because a larger limit lets a wait that never ends grow for longer. A sweep may be
    undecided where its run is not, if a random fault missed.
    reports/methods.md: "So does a `chaos` item that missed by chance, but if it misses in every run, no objective is met."
    """
    scenario = with_loose_ends(case.incident) | {"strict": case.chance.random() < 0.5}
    if case.chance.random() < 0.5:
        scenario = cut_short(case.chance, scenario)
    limited = [*outage_metrics(scenario), *wait_metrics(scenario), "convergence_ms"]
    limits = {name: case.chance.choice(["<= 500ms", "<= 3s", "<= 20s", "<= 60s"]) for name in limited}
    result = case.run("scenario", scenario | {"objectives": limits, "expect": limits})
    cells, stored = swept_values(case)
    if case.last_status != result["exit_status"] and not (scenario["chaos"] and case.last_status == UNDECIDED):
        yield f"the run exits with {result['exit_status']}, but its sweep with {case.last_status}"
    values = {name: {"JSON": result["metrics"].get(name), "CSV": float(cells[name]) if cells.get(name) else None,
                     "store": stored.get(name)} for name in [*limited, *FIGURES]}
    for objective in result["objectives"]:
        if objective.get("without_cold_start"):
            values[objective["name"]]["cold start"] = result["metrics"]["cold_start_ms"]
        else:
            values[objective["name"]]["objective"] = objective["value"]
    for check in result["expectations"]:
        if check["metric"] != "strict":
            values[check["metric"]]["check"] = check["got"]
    outages = leader_rows(result)
    longest = max(map(row_length_ms, outages), default=math.inf)
    values["failover_ms"]["outages"] = longest if longest < math.inf else None
    if case.chance.random() < SLOW_SHARE:
        for name, value in charted_values(case, case.chance.sample(limited, 3)).items():
            values[name]["chart"] = value
            case.counts["charted"] += value is not None
    if outages:
        late = max(map(row_end_ms, outages)) > result["simulated_ms"]
        case.count("outage past the duration" if late else "outage within the duration", scenario)
    for name, found in values.items():
        if not all(same(value, found["JSON"]) for value in found.values()):
            yield f"{name} is {found}"
