"""Checks on random incidents that a gate never passes new term churn.

usage: churn_law.py PROGRAM FOLDER FIRST_SEED LAST_SEED
Each incident gets a change that may depose healthy leaders. Churn is new if, on every seed, some leader has four
unplanned elections after the change, and there was no churn before it. Neither `compare` nor a baseline may then pass.
The elections are read from the metrics, so the law also fails if the harm overlooks them.

The law needs two provisos. Gates use a sign test, so churn on a few seeds may be chance. And a cluster that ended
without a leader could not show its churn, so a change that gives it one may pass."""
import random
import sys
from collections.abc import Iterator

from incident_edits import LOST_NODE, small_incident, with_raft
from laws.case import Case, require
from laws.runner import law, main
from scenario_facts import Json, broker_names, ms, parse_ms

SEEDS = range(1, 11)  # the fewest seeds on which the sign test can reject
LIMIT = 4
EXCLUDING_HARMS = {"term-churn", "safety", "no-leader", "partitions-down"}


def raft_change(chance: random.Random, scenario: Json) -> tuple[Json, str]:
    """Returns the incident without pre-vote, and a setting that makes its heartbeats late."""
    scenario = with_raft(scenario, {"preset": "paper", "pre_vote": False, "check_quorum": chance.random() < 0.5})
    return (scenario | {"network": {"transport": "messages"}, "duration": ms(max(parse_ms(scenario["duration"]), 15000))},
            f'network.latency={{"exponential": "{chance.randint(50, 110)}ms"}}')


def partition_change(chance: random.Random, scenario: Json) -> tuple[Json, str]:
    """Returns the incident without clients, and a setting that makes its elector suspect healthy leaders."""
    scenario = scenario | {"clients": [], "topics": scenario["topics"][:1], "network": {"transport": "messages"},
                           "duration": ms(max(parse_ms(scenario["duration"]), 80000))}
    if chance.random() < 0.5:
        return (scenario | {"cluster": {"nodes": broker_names(scenario), "raft": {"preset": "chronik-2.2.3"}},
                            "elector": {"rules": "fixed"}}, "elector.rules=chronik-2.2.3")
    return scenario | {"network": {"latency": {"uniform": ["1ms", "300ms"]}}}, f"elector.timeout={chance.randint(2010, 2100)}ms"


def has_churn(run: dict[str, str], partitions: int) -> bool:
    """If the partitions average more than three elections, one of them has four."""
    return int(run["elections.unplanned"]) >= LIMIT or int(run.get("partition.spurious", 0)) > (LIMIT - 1) * partitions


@law("Raft", "Kafka", "compare", "baseline")
def gate_stops_new_churn(case: Case) -> Iterator[str]:
    """Neither `compare` nor a baseline passes a change that adds term churn on every seed."""
    chance, runs = case.chance, ["--runs", str(len(SEEDS)), "--jobs", "1"]
    scenario, setting = (partition_change if case.has_topics else raft_change)(chance, small_incident(case.seed, LOST_NODE))
    if chance.random() < 0.4:
        scenario["timeline"] = []
    if chance.random() < 0.3:
        scenario["expected_harms"] = ["term-churn"]
    partitions = sum(topic["partitions"] for topic in scenario.get("topics", []))
    require(all(has_churn(run, partitions) for run in case.sweep("s", scenario, SEEDS, "--set", setting)))
    require(not any(has_churn(run, partitions) or EXCLUDING_HARMS & set(run["harms"].split())
                    for run in case.sweep("s", scenario, SEEDS)))
    gate = chance.choice([["compare", "s.json", "--strict", *runs], ["baseline", "check", "s.json", "--jobs", "1"]])
    if gate[0] == "baseline":
        case.command("baseline", "save", "s.json", *runs)
    case.count(gate[0], scenario)
    verdict = case.command(*gate, "--set", setting).splitlines()[0]
    if not verdict.startswith("FAIL"):
        yield f"{' '.join(gate)} --set '{setting}' says: {verdict}"


if __name__ == "__main__":
    sys.exit(main(__doc__))
