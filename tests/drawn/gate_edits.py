"""Checks on random incidents that a harmless edit never hides a regression from `test`, and that the standard faults
never stop one.

usage: gate_edits.py PROGRAM FOLDER FIRST_SEED LAST_SEED [LIBRARY [LAW...]]
Each incident gets a baseline, and then a doubled timeout: Raft's election timeout, or Kafka's session timeout.
With LIBRARY, a build of examples/own-raft/minimal.c, some incidents run on that library."""
import json
import re
import shutil
import sys
from collections.abc import Callable, Iterator
from typing import Any

from commands import exit_status, json_output
from incident_edits import raft_seed, small_incident, with_raft, with_scaled_timeout
from laws.case import Case, require
from laws.runner import law, main
from scenario_facts import Json, has_topics, ms, parse_ms

SEEDS = "1..12"  # The sign test needs 10.
UNSAFE = 3
LIBRARY = sys.argv.pop(5) if len(sys.argv) > 5 else ""


def in_microseconds(value: Any) -> Any:
    return json.loads(re.sub(r'"(\d+)ms"', lambda time: f'"{int(time[1]) * 1000}us"', json.dumps(value)))


def with_defaults(scenario: Json) -> Json:
    defaults = {"optional": False, "wait_for_leader": False, "until_repaired": False}
    return scenario | {"chaos": [], "timeline": [defaults | item for item in scenario["timeline"]]}


EDITS: dict[str, Callable[[Json], Json]] = {
    "sorted keys": lambda s: json.loads(json.dumps(s, sort_keys=True)),
    "other units": lambda s: s | {key: in_microseconds(s[key]) for key in ("duration", "timeline")},
    "defaults": with_defaults,
    "longer duration": lambda s: s | {"duration": ms(parse_ms(s["duration"]) * 1.25)},
    "description": lambda s: s | {"description": "Edited."},
}


def names_unsafe_seed(case: Case, output: str, code: list[str]) -> bool:
    """Returns whether the output of `test` names a seed on which `run` violates a safety rule too."""
    seed = re.search(r"again .*?--seed\D+(\d+)", output, re.S)
    if seed:
        case.command("run", "s.json", "--seed", seed[1], *code)
    return bool(seed) and case.last_status == UNSAFE


@law("Raft", "Kafka", "longer duration")
def harmless_edit_hides_no_regression(case: Case) -> Iterator[str]:
    """If `test` exits with 1, it still does after a harmless edit in the same commit. Further seeds may also find a
    more serious failure, such as a second vote after a wipe."""
    scenario = case.incident | {"strict": False, "sweep": {"seeds": SEEDS}}
    code: list[str] = []
    if LIBRARY and not case.has_topics and case.seed % 3 == 0:
        code = ["--backend", str(shutil.copy(LIBRARY, case.folder.resolve() / "libmine.so"))]
    file = case.save("s", scenario)
    require(exit_status(case, "baseline", "save", file, *code) == 0)
    slower = with_scaled_timeout(scenario, 2)
    skip = ["--skip", "standard-faults"]  # The scenario's own baseline must find the regression.
    require(exit_status(case, "test", case.save("s", slower), *code, *skip) == 1)
    names = ["longer duration", case.chance.choice([name for name in EDITS if name != "longer duration"])]
    case.count("regression", scenario)
    case.counts.update(names + ["other path"] * bool(code))
    for name in names:
        moved = code[:1] + ["./libmine.so"] * bool(code)
        output = case.command("test", case.save("s", EDITS[name](slower)), *moved, *skip, "--jobs", "1")
        got = case.last_status
        if got != 1 and not (got == UNSAFE and names_unsafe_seed(case, output, moved)):
            yield f"after the edit '{name}', test exits with {got}"


def results_under_standard_faults(case: Case, scenario: Json) -> list[tuple[str, str]]:
    """Returns what `test` says about each changed cluster. The list is empty if it compared none."""
    tested = json_output(case, "test", case.save("s", scenario))
    return [(change["result"], change["reason"]) for change in tested.get("standard_faults") or []]


def save_baseline_of_real_system(case: Case, seed: int) -> Json:
    """Returns the seed's incident with the preset of a real system, because only those meet the standard faults."""
    scenario = small_incident(seed) | {"sweep": {"seeds": SEEDS}}
    if not has_topics(scenario):
        scenario = with_raft(scenario, {"preset": "etcd-3.6"})
    require(exit_status(case, "baseline", "save", case.save("s", scenario)) == 0)
    return scenario


@law("Raft", "Kafka")
def harmless_edit_changes_no_cluster(case: Case) -> Iterator[str]:
    """A harmless edit alone is no change of the cluster, so the standard faults cannot stop it.
    A longer duration alone is left out: `test` then asks for a new baseline."""
    scenario = save_baseline_of_real_system(case, case.seed)
    case.count("edited", scenario)
    for name in case.chance.sample([name for name in EDITS if name != "longer duration"], 2):
        if results := results_under_standard_faults(case, EDITS[name](scenario)):
            yield f"after the edit '{name}', the standard faults give {results}"


@law("worse")
def harmless_edit_hides_no_worse_cluster(case: Case) -> Iterator[str]:
    """If the standard faults find a doubled timeout worse, they say the same with all harmless edits in that commit.
    Each comparison takes seconds, and a minute with topics, so this tries only Raft."""
    edited = with_scaled_timeout(save_baseline_of_real_system(case, raft_seed(case.seed)), 2)
    before = results_under_standard_faults(case, edited)
    require([result for result, _ in before] == ["worse"])
    case.counts.update(["worse"])
    for edit in reversed(EDITS.values()):  # The units change after the duration is read.
        edited = edit(edited)
    after = results_under_standard_faults(case, edited)
    if after != before or case.last_status != 1:
        yield f"after the edits, test exits with {case.last_status}, and the standard faults give {after}, not {before}"


if __name__ == "__main__":
    sys.exit(main(__doc__))
