"""Laws about objectives in windows. They share their runs, in which one incident has all their windows."""
import math
from collections.abc import Iterator

from laws.case import Case, require
from laws.reading import ROUNDING_MS, figure, leader_outages, row_end_ms
from laws.runner import law
from laws.variants import exact
from scenario_facts import Json, parse_ms

MOST_OBJECTIVES = 16  # This is raftsim's limit for one scenario.
LONGEST = ["failover_ms", "convergence_ms", "client.wait_ms", "outage.longest_ms", "partition.longest_outage_ms"]
TOTALS = ["terms.begun", "leader_changes", "leaderless_ms", "partition.leader_changes", "partition.unavailable_ms"]
CALM_MS = 900


def names(case: Case, metrics: list[str]) -> list[str]:
    """Returns the metrics for the seed's system. With topics, a partition's longest outage replaces the controller's."""
    return [name for name in metrics if not name.startswith("outage." if case.has_topics else "partition.")]


def windows(case: Case) -> dict[str, tuple[float, float]]:
    """Returns the whole run, its parts before and after a moment in the longest outage, the inside of that outage,
    and the time just before the first fault."""
    end, first_fault = parse_ms(case.incident["duration"]), parse_ms(case.incident["timeline"][0]["at"])
    found = {"whole": (0.0, float(end)), "calm": (first_fault - CALM_MS, first_fault - 1.0)}
    outages = [one for one in leader_outages(case.result()) if one.length_ms > 100 and one.end_ms < end]
    middle = end / 2
    if outages:
        longest = max(outages, key=lambda one: one.length_ms)
        middle = longest.start_ms + longest.length_ms / 3
        found["inside"] = longest.start_ms + 1, longest.end_ms - 1
    return found | {"early": (0, middle), "late": (middle, end)}


def objectives(case: Case) -> dict[str, Json]:
    """Returns the judged objectives by their names. Skips the law if a roll had to wait, because a window then no longer
    covers what it was written for."""
    require(not case.result().get("lengthened_ms"))
    spans = windows(case)
    wanted = [f"{name}@{window}" for window in ("whole", "early", "late") for name in names(case, LONGEST + TOTALS)]
    wanted += [f"{name}@calm" for name in ("failover_ms", "terms.begun", "leader_changes")]
    wanted += ["failover_ms@inside"] * ("inside" in spans)
    scenario = case.incident | {"windows": {name: [exact(start), exact(end)] for name, (start, end) in spans.items()}}
    judged: dict[str, Json] = {}
    for first in range(0, len(wanted), MOST_OBJECTIVES):
        limits = {name: "<= 1ms" if "_ms@" in name else "<= 0" for name in wanted[first:first + MOST_OBJECTIVES]}
        judged |= {one["name"]: one for one in case.run(f"windows-{first}", scenario | {"objectives": limits})["objectives"]}
    return judged


def value(objective: Json) -> float:
    """Returns 0 if there was nothing to measure, and infinity for an outage that never ended."""
    if objective["value"] is not None:
        return objective["value"]
    return math.inf if objective["answer"] == "missed" else 0


@law()
def whole_window_hides_nothing(case: Case) -> Iterator[str]:
    """If every outage ends within the duration, a window over all of it shows the run's longest outages and waits, and
    its counts. That includes `convergence_ms` if a leader was replaced."""
    result = case.result()
    require(all(row_end_ms(row) < parse_ms(case.incident["duration"]) for row in result["outages"]))
    judged = objectives(case)
    elected = any(outage.ended == "replaced" for outage in leader_outages(result))
    for name in names(case, LONGEST + TOTALS):
        whole, in_window = figure(result, name), value(judged[f"{name}@whole"])
        if in_window < whole - ROUNDING_MS and (elected or name != "convergence_ms"):
            yield f"{name} is {whole:g}, but {in_window:g} in a window over the whole run"


@law()
def parts_of_window_add_up(case: Case) -> Iterator[str]:
    """If a window is cut in two, its counts and totals are the sums of the parts', and no part has a longer outage or wait."""
    judged = objectives(case)
    for name in names(case, LONGEST + TOTALS):
        whole, early, late = (value(judged[f"{name}@{window}"]) for window in ("whole", "early", "late"))
        if abs(early + late - whole) > 2 * ROUNDING_MS if name in TOTALS else max(early, late) > whole + ROUNDING_MS:
            yield f"{name} is {early:g} and {late:g} in the parts, but {whole:g} in the whole"


@law()
def window_inside_outage_sees_it(case: Case) -> Iterator[str]:
    """If Raft or a partition has no leader throughout a window, `failover_ms` is at least as long as the window."""
    require("inside" in windows(case))
    (start, end), objective = windows(case)["inside"], objectives(case)["failover_ms@inside"]
    if value(objective) < end - start - ROUNDING_MS:
        yield f"there is no leader from {start:.0f} to {end:.0f} ms, but failover_ms is {value(objective):g} in that window"


@law()
def calm_window_is_calm(case: Case) -> Iterator[str]:
    """A window between the cold start and the first fault has no failover and no election."""
    start, end = windows(case)["calm"]
    require(all(row_end_ms(row) < start or row["start_ms"] > end for row in case.result()["outages"]))
    for name, objective in objectives(case).items():
        if name.endswith("@calm") and value(objective) > 0:
            yield f"{name} is {value(objective):g}"
