"""Laws that compare the listed outages with those that outages_from_trace.py recomputes."""
import json
from collections.abc import Iterator
from pathlib import Path

from incidents import random_incident, with_loose_ends
from laws.case import FEATURES, Case, require
from laws.reading import ROUNDING_MS, leader_rows, row_end_ms, same
from laws.runner import law
from outages_from_trace import Outage, find_outages
from scenario_facts import Json, actions_of, election_timeout_ms

ACTIONS = ["crash", "pause", "isolate"]  # outages_from_trace.py knows only these.
KINDS = [*ACTIONS, "majority", "controller"]


def within(time_ms: float, first_ms: float, last_ms: float) -> bool:
    return first_ms - ROUNDING_MS <= time_ms <= last_ms + ROUNDING_MS


def covers(row: Json, outage: Outage) -> bool:
    """Returns whether the row contains the whole outage and, if another node took over, says so at the same time."""
    if outage.ended == "replaced" and not (row["ended"] == "replaced" and same(row["end_ms"], outage.end_ms)):
        return False
    return row["name"] == outage.name and all(within(time, row["start_ms"], row_end_ms(row))
                                              for time in (outage.start_ms, outage.end_ms))


def disagreements(case: Case, scenario: Json) -> Iterator[str]:
    rows, found = leader_rows(case.run("scenario", scenario)), find_outages(scenario, case.trace("scenario", scenario))
    for outage in found:
        case.count(outage.ended, scenario)
        if not any(covers(row, outage) for row in rows):
            yield f"the trace has {outage}, but the list has {[row for row in rows if row['name'] == outage.name]}"
    for row in rows:
        if row["cause"] in (ACTIONS if row["subject"] == "leader" else ["crash", "pause"]):
            case.counts.update([row["cause"], row["subject"]])
            own = [outage for outage in found if outage.name == row["name"]]
            slack_ms = 0 if row["cause"] == "crash" else election_timeout_ms(scenario)
            if not (any(within(row["start_ms"], outage.start_ms - slack_ms, outage.start_ms) for outage in own)
                    and any(within(row_end_ms(row), outage.end_ms, outage.end_ms + slack_ms) for outage in own)):
                yield f"the list has {row}, but the trace has {own}"


@law("replaced", "resumed", "never", "leader", "partition", *ACTIONS, *FEATURES)
def outages_match_trace(case: Case) -> Iterator[str]:
    """Each outage that outages_from_trace.py finds lies within one listed outage. Conversely, a listed outage of a
    crashed or paused leader, or of an isolated Raft leader, begins and ends with outages that the script finds.

    After a crash, those times are equal; otherwise the listed outage may extend an election timeout further each way.
    The script sees neither a reconnected leader that waits for TCP to retransmit, nor a leader that resumes in vain.
    reports/methods.md: "A stall is an outage from the start of the wait."
    docs/reference.md: "The old leader has resumed, but has neither committed a new entry nor lasted an election timeout.
    If it is deposed now, its outage has not ended."
    """
    scenario = with_loose_ends(random_incident(case.seed, KINDS), KINDS)
    require(actions_of(scenario) <= set(ACTIONS))
    yield from disagreements(case, scenario)


@law()
def rare_outages_match_trace(case: Case) -> Iterator[str]:
    """`outages_match_trace` also holds in situations that few seeds reach. Each seed takes the next saved scenario."""
    saved = Path(__file__).with_name("rare_outages.jsonl").read_text().splitlines()
    yield from disagreements(case, json.loads(saved[case.seed % len(saved)]))
