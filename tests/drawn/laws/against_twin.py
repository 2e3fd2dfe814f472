"""Laws that compare `not-survived` and `until_repaired` with the twin runs of twin.py. Each counts its answers."""
import math
from collections.abc import Iterator
from typing import NamedTuple

from incidents import with_loose_ends
from laws.case import Case, require
from laws.reading import harms, row_end_ms, row_length_ms
from laws.runner import law
from scenario_facts import Json, actions_of, controller_names, election_timeout_ms, has_topics, parse_ms, session_timeout_ms
from twin import FAULTS, Repair, Twins, begun_faults

FLOOR_MS = 2000
SAME_MS = 100  # A repair that moves an outage's end by less than this changed nothing.
REQUEST_AHEAD_MS = 500  # A wait may begin with a request that was sent this long before the fault that holds it up.
KAFKA_TIMEOUT_MS = 30_000
RIGHT_PASS, RIGHT_FAILURE, FALSE_PASS, FALSE_FAILURE = "right pass", "right failure", "false pass", "false failure"
DOCUMENTED_PASS, DOCUMENTED_FAILURE = "documented pass", "documented failure"


class Answer(NamedTuple):
    word: str
    evidence: list[Repair]


def needed(repairs: list[Repair]) -> list[Repair]:
    return [repair for repair in repairs if repair.was_needed]


def all_repairs(twins: Twins, longer_than_ms: float) -> list[Repair]:
    """Returns the repairs during all outages of that length. Skips the law if none of them has a twin."""
    repairs = [repair for row in twins.result["outages"] if row_length_ms(row) > longer_than_ms for repair in twins.repairs(row)]
    require(any(repair.twin_end_ms is not None for repair in repairs))
    return repairs


def expiry_ms(scenario: Json) -> float:
    return max(FLOOR_MS, election_timeout_ms(scenario) + session_timeout_ms(scenario))


def longest_client_timeout_ms(scenario: Json) -> float:
    if has_topics(scenario):
        return KAFKA_TIMEOUT_MS
    return max((parse_ms(client["timeout"]) for client in scenario["clients"] if "timeout" in client), default=0)


def is_tied_to_nodes(scenario: Json, outage: Json) -> bool:
    """Returns whether this is the wait of a client that is placed beside a node, or that may not ask all voters."""
    names = {name for number, client in enumerate(scenario["clients"], 1) for name in (f"client {number}", "the client")
             if "at" in client or len(client.get("endpoints", range(3))) < min(3, len(controller_names(scenario)))}
    return outage["name"] in names


def needed_beyond_thresholds(twins: Twins, outage: Json) -> list[Repair]:
    """Returns the needed repairs that came after the timeouts had expired, or that replacing the leader would not spare."""
    scenario = twins.scenario
    repairs: list[Repair] = []
    if not is_tied_to_nodes(scenario, outage):
        timeout_ms = longest_client_timeout_ms(scenario) if outage["subject"] == "client" else 0
        repairs += twins.repairs(outage, expiry_ms(scenario) + timeout_ms)
    if outage["subject"] in ("leader", "partition") and needed(list(twins.repairs(outage, FLOOR_MS))):
        repairs += twins.repairs(outage, FLOOR_MS, crash_leader=True)
    return needed(repairs)


def judge_survival(twins: Twins) -> Answer:
    repairs, found = all_repairs(twins, FLOOR_MS), harms(twins.result)
    if needed(repairs) and "not-survived" in found:
        return Answer(RIGHT_FAILURE, needed(repairs))
    if needed(repairs):
        missed = [late for repair in needed(repairs) for late in needed_beyond_thresholds(twins, repair.outage)]
        return Answer(FALSE_PASS, missed) if missed else Answer(DOCUMENTED_PASS, needed(repairs))
    if "not-survived" not in found:
        return Answer(RIGHT_PASS, repairs)
    # The harm may be about any long outage, so each of them needs a twin.
    require("flap" not in actions_of(twins.scenario) and all(repair.twin_end_ms is not None for repair in repairs))
    require(all(any(repair.outage == row for repair in repairs) for row in twins.result["outages"]
                if row["cause"] != "start" and row_length_ms(row) > FLOOR_MS
                and (row["subject"] != "client" or row_end_ms(row) == math.inf)))
    hastened = [repair for repair in repairs if (repair.twin_end_ms or 0) > repair.outage["end_ms"] + expiry_ms(twins.scenario)]
    hastened = hastened or needed([rescue for repair in repairs for rescue in twins.rescues(repair.outage, expiry_ms(twins.scenario))])
    return Answer(RIGHT_FAILURE, hastened) if hastened else Answer(FALSE_FAILURE, repairs)


def ends_its_own_fault(result: Json, repair: Repair) -> bool:
    """Returns whether the repair ends the last fault that began before the outage."""
    start_ms = repair.outage["start_ms"] + REQUEST_AHEAD_MS * (repair.outage["subject"] == "client")
    earlier = [fault for fault in begun_faults(result) if fault["at_ms"] <= start_ms]
    return bool(earlier) and earlier[-1]["end_ms"] == repair.at_ms


def judge_marks(twins: Twins) -> Answer:
    """Judges each kind of subject as a whole, because one marked outage fails all limits on it."""
    repairs = all_repairs(twins, 0)
    marked = {row["subject"] for row in twins.result["outages"] if row.get("until_repaired") or row_end_ms(row) == math.inf}
    if missed := [repair for repair in needed(repairs) if repair.outage["subject"] not in marked]:
        return Answer(FALSE_PASS, missed)
    may_depend = {repair.outage["subject"] for repair in repairs
                  if repair.twin_end_ms is None or abs(repair.twin_end_ms - repair.outage["end_ms"]) > SAME_MS}
    idle = [repair for repair in repairs if repair.outage.get("until_repaired") and repair.outage["subject"] not in may_depend]
    own = {repair.outage["subject"] for repair in idle if ends_its_own_fault(twins.result, repair)}
    if unrelated := [repair for repair in idle if repair.outage["subject"] not in own]:
        return Answer(FALSE_FAILURE, unrelated)
    if needed(repairs) and not idle:
        return Answer(RIGHT_FAILURE, needed(repairs))
    return Answer(DOCUMENTED_FAILURE if marked else RIGHT_PASS, repairs)


def twin_incident(case: Case) -> Json:
    """Returns the incident, in half of the seeds with faults that are never repaired or that come at random times."""
    return case.incident if case.seed % 4 < 2 else with_loose_ends(case.incident)


def violations(case: Case, answer: Answer) -> Iterator[str]:
    case.counts[answer.word] += 1
    if answer.word in (FALSE_PASS, FALSE_FAILURE):
        yield f"{answer.word}: {answer.evidence[0]}"


@law(RIGHT_PASS, RIGHT_FAILURE)
def survival_matches_twin(case: Case) -> Iterator[str]:
    """A run has the harm `not-survived` if an outage needed a repair. It lacks the harm if each of its outages would have
    ended anyway, at most the election and session timeouts later, and without a further fault that took down a stuck
    leader. The manual allows these passes:

    - reports/methods.md: "There is no working quorum, or too few replicas, for 2 s." Shorter outages pass.
    - reports/methods.md: "Nobody tries to replace a stuck node, although the election and session timeouts have expired."
      Before then, an outage passes if replacing its leader would have ended it.
    - docs/measures.md: "After a node fails, a client may wait for an ordinary failover plus its own `timeout`."
    - reports/methods.md: "A client may keep asking a removed or faulty node while a healthy node leads a healthy quorum."
    """
    yield from violations(case, judge_survival(Twins(case.run, twin_incident(case))))


@law(RIGHT_PASS, RIGHT_FAILURE)
def repairs_match_twin(case: Case) -> Iterator[str]:
    """If all faults have `until_repaired`, an outage or wait that needed a repair is marked so. One that the repair did not
    change is not marked, unless it began with that fault.

    reports/methods.md: "An outage that lasts until such a fault ends therefore has no failover time, and meets no limit."
    """
    scenario = twin_incident(case)
    timeline = [item | {"until_repaired": True} if item["do"] in FAULTS and "for" in item else item
                for item in scenario["timeline"]]
    require(timeline != scenario["timeline"])
    yield from violations(case, judge_marks(Twins(case.run, scenario | {"timeline": timeline})))
