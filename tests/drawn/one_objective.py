"""Checks on random incidents that all commands agree on whether an objective is met, and on its measured value.

usage: one_objective.py PROGRAM FOLDER FIRST_SEED LAST_SEED
tune, explain and report are slow, so each of them runs for only one seed in eleven."""
import json
import shlex
import sys
from collections.abc import Iterator

from commands import can_be_tuned, json_output, set_flags
from incident_edits import small_incident
from incidents import cut_short, with_objectives
from laws.case import Case
from laws.reading import changes_without_warning
from laws.runner import law, main
from scenario_facts import Json

RUNS = 6
TURNS = 11  # This is odd, so that each turn comes to incidents with and without topics.
TUNE, REPORT, EXPLAIN, UNDECIDED = 1, 2, 3, 5
# `compare` compares each incident with this scenario. This one has much shorter election timeouts, and `compare` uses
# the shorter timeouts to decide what counts as an outage. That must not change whether the objective is met.
OTHER = {"duration": "1s", "cluster": {"nodes": 3, "raft": {"preset": "paper"}}}

Answer = tuple[str, float | None]


def incident_with_one_objective(case: Case) -> Json:
    chance, scenario = case.chance, small_incident(case.seed)
    if chance.random() < 0.25:
        scenario = cut_short(chance, scenario)
    elif chance.random() < 0.3 and not case.has_topics:
        scenario["until"] = {"recovered": "1s"}
    scenario = with_objectives(scenario)
    name, limit = next(iter(scenario["objectives"].items()))
    if "@" not in name and not name.endswith(".max"):
        name += chance.choice(["", ".max", ".min", ".mean", ".p50", ".p10" if limit.startswith(">") else ".p90"])
    if case.seed % TURNS == UNDECIDED:  # Six seeds are too few for a p99.
        name, limit = "outage.longest_ms.p99", "<= 10m"
    return scenario | {"seed": 1, "sweep": {"seeds": f"1..{RUNS}"}, "objectives": {name: limit}}


def answer(result: Json) -> Answer:
    return result["objectives"][0]["answer"], result["objectives"][0]["value"]


def results_of_commands(case: Case, scenario: Json) -> dict[str, Json]:
    """Saves the scenario as b.json, and returns the part of each command's JSON that has its objective."""
    objective_is_new = case.chance.random() < 0.5
    saved = json_output(case, "baseline", "save", case.save("b", scenario | {"objectives": {}} if objective_is_new else scenario))["saved"]
    file, metric = case.save("b", scenario), ["--metric", "terms.begun"]
    compared = json_output(case, "compare", case.save("a", OTHER), "--with", file, "--seeds", f"1..{RUNS}", *metric)
    results = {"sweep": json_output(case, "sweep", file), "test": json_output(case, "test", file)["rows"][0],
               "compare": {**compared["sides"][1], "light": compared["light"]},
               "study": json_output(case, "compare", file, "--matrix", "seed=1", *metric)["study"]["rows"][0]}
    if saved:
        results["baseline check"] = json_output(case, "baseline", "check", file)["checks"][0]
    if saved and not objective_is_new:
        results["baseline save"] = saved[0]
    if case.seed % TURNS == REPORT:
        case.command("report", file, "--matrix", "seed=1", "--out", "study", "--jobs", "1")
        results["report"] = json.loads((case.folder / "study/results.json").read_text())["rows"][0]
    return results


def disagreements(case: Case, results: dict[str, Json]) -> Iterator[str]:
    if "baseline check" in results and not results["baseline check"]["same_runs"]:
        yield "the baseline is no longer identical"
    wanted = answer(results["sweep"])
    if results["sweep"]["objectives"][0].get("too_close"):
        # These commands add seeds. They must decide, and agree with each other and with a sweep of as many seeds.
        added = {answer(results.pop(name)) for name in ("test", "baseline check", "baseline save") if name in results}
        longer = (answer(json_output(case, "sweep", "b.json", "--runs", str(RUNS << look))) for look in range(1, 7))
        if not any(added == {one} and one[0] != "undecided" for one in longer):
            yield f"the answers with added seeds are {added}"
    for name, result in results.items():
        if answer(result) != wanted:
            yield f"{name} says {answer(result)}, and sweep says {wanted}"
        if wanted[0] != "met" and result.get("light") == "green":
            yield f"{name} is green"


@law("met", "missed", "undecided", "Raft", "Kafka")
def objective_has_one_answer(case: Case) -> Iterator[str]:
    """On the same seeds, all commands give an objective the same answer and value. No advice misses the objective."""
    scenario = incident_with_one_objective(case)
    results, advice = results_of_commands(case, scenario), []
    case.count(answer(results["sweep"])[0], scenario)
    if case.seed % TURNS == TUNE and can_be_tuned(scenario):
        tuned = json_output(case, "tune", "b.json", "--budget", "10ms", "--runs", "5")
        results["tune"] = next(one for one in tuned["candidates"] if one["present"])
        if tuned["verdict"] in ("keep", "change"):
            advice = [shlex.split(tuned["recommended"]["flags"])]
    elif case.seed % TURNS == EXPLAIN:
        explained = json_output(case, "explain", "b.json", "--runs", "2")
        advice = [set_flags(one["set"]) for one in changes_without_warning(explained) if one["removes_problem"]]
        if answer(explained) != answer(case.run("b", scenario)):
            yield "run and explain disagree"
    yield from disagreements(case, results)
    for flags in advice:
        if answer(json_output(case, "sweep", "b.json", *flags))[0] == "missed":
            yield f"the advice {shlex.join(flags)} misses the objective"


if __name__ == "__main__":
    sys.exit(main(__doc__))
