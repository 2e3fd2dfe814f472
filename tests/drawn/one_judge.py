"""Checks that `compare`, `baseline check`, `explain` and `tune` judge a random change of an incident alike.

usage: one_judge.py PROGRAM FOLDER FIRST_SEED LAST_SEED [LAW...]"""
import random
import shlex
import sys
from collections.abc import Iterator

from commands import can_be_tuned, json_output, set_flags
from incident_edits import small_incident, with_raft, with_scaled_timeout
from laws.case import Case, require
from laws.reading import changes_without_warning
from laws.runner import law, main
from scenario_facts import Json

SEEDS = ["--seeds", "1..21"]  # `explain` uses these seeds to judge its advice for seed 1.
KINDS = ("crash", "stop", "pause", "isolate", "cut", "disk-stall", "controller", "destroy")
OPPOSITE = {"better": "worse", "worse": "better"}


def incident_and_change(seed: int) -> tuple[Json, Json]:
    """Returns an incident, and the same with other hardware or settings."""
    scenario: Json = small_incident(seed, KINDS) | {"seed": 1}
    networks: list[Json] = [{"loss": 0.03}, {"loss": 0.2}, {"latency": "40ms"}]
    return scenario, random.Random(f"change {seed}").choice([
        *(scenario | {"disk": {"fsync": fsync}} for fsync in ("5ms", "60ms")),
        *(scenario | {"network": scenario["network"] | keys} for keys in networks),
        *(with_raft(scenario, {option: False}) for option in ("pre_vote", "check_quorum")),
        *(with_scaled_timeout(scenario, factor) for factor in (0.7, 1.5, 2))])


@law("worse", "same")
def gates_judge_alike(case: Case) -> Iterator[str]:
    """`compare --strict` and `baseline check` exit with the same status. If `compare` rates a change as better, it rates
    the reverse change as worse, and the other way round."""
    before, after = incident_and_change(case.seed)
    a, b = case.save("a", before), case.save("b", after)
    there = json_output(case, "compare", a, "--with", b, "--strict", "--tolerance", "5%", *SEEDS)["verdict"]
    status = case.last_status
    case.count(there, before)
    back = json_output(case, "compare", b, "--with", a, "--tolerance", "5%", *SEEDS)["verdict"]
    if (there in OPPOSITE or back in OPPOSITE) and OPPOSITE.get(there) != back:
        yield f"the change is {there}, and the way back is {back}"
    gated = case.save("gated", before)
    require(json_output(case, "baseline", "save", gated, *SEEDS)["saved"])
    json_output(case, "baseline", "check", case.save("gated", after), *SEEDS)
    if case.last_status != status:
        yield f"compare exits with {status}, and baseline check with {case.last_status}"


@law()
def advice_is_not_worse(case: Case) -> Iterator[str]:
    """`compare` rates neither the first change without a warning in `explain` nor the choice of `tune` as worse than no change."""
    scenario = incident_and_change(case.seed)[1]
    require(can_be_tuned(scenario))
    file = case.save("b", scenario)
    fixes = [set_flags(one["set"]) for one in changes_without_warning(json_output(case, "explain", file))]
    tuned = json_output(case, "tune", file, "--budget", "200ms")
    advised = {"explain": fixes[0] if fixes else [],
               "tune": shlex.split(tuned["recommended"]["flags"]) if tuned["verdict"] == "change" else []}
    require(any(advised.values()))
    for command, flags in advised.items():
        case.counts[command] += bool(flags)
        if flags and json_output(case, "compare", file, *flags, *SEEDS)["verdict"] == "worse":
            yield f"{command} advises {shlex.join(flags)}, which is worse"


if __name__ == "__main__":
    sys.exit(main(__doc__))
