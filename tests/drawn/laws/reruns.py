"""Laws about raftsim's own reruns without the repair, which measure `not-survived` and `until_repaired`."""
import json
import re
import shlex
from collections.abc import Iterator

from laws.case import Case, require
from laws.reading import harms, row_end_ms
from laws.runner import law
from laws.variants import exact
from scenario_facts import Json, node_names, parse_ms
from twin import omit, with_repairs_marked

UNIT_MS = {"ms": 1, "s": 1000, "min": 60_000}
WALL_TIME = re.compile(r'"wall_ms":\s*[\d.e-]+')
NEVER = "100h"  # A rerun that diverges then is an ordinary run, except that it makes no reruns.


def without_stops(scenario: Json) -> Json:
    """Returns the scenario with clients that never stop, because a rerun withholds their stops too."""
    return scenario | {"clients": [{key: omit(value, "until") if isinstance(value, dict) else value for key, value in client.items()}
                                   for client in scenario["clients"]]}


@law()
def rerun_that_withholds_nothing_repeats_run(case: Case) -> Iterator[str]:
    """A rerun that keeps only the faults with `until_repaired` has the trace of its run if no fault has that flag."""
    scenario = without_stops(case.incident)
    scenario["timeline"] = [omit(item, "until_repaired") for item in scenario["timeline"]]
    run = case.run("run", scenario)
    ends = [action["end_ms"] for action in run["actions"] if action.get("end_ms")]
    from_ms = case.chance.choice(ends) if ends else case.chance.uniform(1, run["simulated_ms"])
    rerun = case.run("rerun", scenario | {"without_repair": {"from": exact(from_ms), "only_until_repaired": True}})
    if rerun["trace_hash"] != run["trace_hash"]:
        yield f"the rerun from {from_ms} ms has another trace"


@law("reruns")
def reruns_change_no_trace(case: Case) -> Iterator[str]:
    """A run has the same trace whether or not it makes reruns. With `until_repaired`, it makes some before it ends."""
    scenario = with_repairs_marked(case.incident)
    run, alone = case.run("run", scenario), case.run("alone", scenario | {"without_repair": {"from": NEVER}})
    case.counts["reruns"] += any("end_without_repair_ms" in row or "until_repaired" in row for row in run["outages"])
    if run["trace_hash"] != alone["trace_hash"]:
        yield "the reruns change the trace"


def with_stops_and_holds(case: Case, scenario: Json) -> Json:
    """Adds what a rerun must not have decided in advance: clients that stop soon after a repair, and held requests."""
    ends = [action["end_ms"] for action in case.result()["actions"] if action.get("end_ms")]
    if ends and case.chance.random() < 0.5:
        until = exact(case.chance.choice(ends) + case.chance.choice([0, 30]))
        scenario["clients"] = [{key: omit(value, "from") | {"until": until} if key in ("propose", "produce", "consume", "read") else value
                                for key, value in client.items()} for client in scenario["clients"]]
    if case.chance.random() < 0.3:
        first = node_names(scenario)[0]
        scenario["clients"] = [client | {"at": first} for client in scenario["clients"]]
        start = parse_ms(scenario["duration"]) * case.chance.uniform(0.3, 0.7)
        scenario["timeline"].append({"at": exact(start), "do": "hold", "kinds": ["produce" if case.has_topics else "call"],
                                     "for": "6s", "optional": True})
    return scenario


@law("reruns")
def branching_equals_replaying(case: Case) -> Iterator[str]:
    """A run, and a sweep that reuses its memory, have the same results whether their reruns branch or replay."""
    scenario = with_stops_and_holds(case, case.copy())
    file = case.save("incident", with_repairs_marked(scenario) if case.seed % 2 else scenario)
    for words in (["run", "--format", "json"], ["sweep", "--runs", "2", "--jobs", "1", "--format", "csv"]):
        modes = ("all" if case.seed % 3 else "if useful", "none")
        branched, replayed = (case.command(*words, file, RAFTSIM_CHECKPOINTS=mode) for mode in modes)
        case.counts["reruns"] += any(sign in replayed for sign in ('without_repair', '"not-survived"'))
        if WALL_TIME.sub("", branched) != WALL_TIME.sub("", replayed):
            yield f"`{words[0]}` prints other results with checkpoints"


@law()
def printed_rerun_does_not_recover(case: Case) -> Iterator[str]:
    """If a run has `not-survived`, the command that `run -v` prints shows an outage that is open at the withheld step
    and lasts over a minute, a client that is served and then waits again, or lost records, which no consumer receives."""
    require("not-survived" in harms(case.result()))
    page = case.command("run", case.save("incident", case.incident), "-v").replace("\\\n", "")
    words = shlex.split(next(line for line in page.splitlines() if line.startswith("no repair")))
    rerun = json.loads(case.command(*words[words.index("run"):], "--format", "json"))
    number, unit = re.findall(r"without_repair\.from=([\d.]+)(\w+)", page)[0]
    from_ms = float(number) * UNIT_MS[unit]
    later = [row for row in rerun["outages"] if row_end_ms(row) > from_ms]
    lasts = any(row_end_ms(row) - row["start_ms"] > 60_000 for row in later)
    relapses = any(row["subject"] == "client" and row["start_ms"] > from_ms for row in later)
    if not (lasts or relapses or "data-lost" in harms(rerun)):
        yield f"all outages end soon after {from_ms} ms"
