"""Checks on random incidents that an action which reports no change can be left out, and that a repair equals `for`.

usage: action_laws.py PROGRAM FOLDER FIRST_SEED LAST_SEED [LAW...]"""
import random
import re
import sys
from collections.abc import Iterator

from incident_edits import small_incident, with_raft
from incident_faults import random_fault
from laws.case import Case, require
from laws.runner import law, main
from laws.variants import with_steps
from scenario_facts import Json, controller_names, is_rolling, ms, node_names, pace_ms, parse_ms

REPAIRS = {"crash": "restart", "stop": "restart", "pause": "resume", "isolate": "reconnect"}
# These records show what the nodes do. The others also describe the actions themselves.
COMPARED = re.compile(r'^\{"at_ns":(\d+),("record":"(?:sent|delivered|term|became_leader|started|crashed|committed|applied)".*)',
                      re.MULTILINE)


def with_overlapping_steps(chance: random.Random, scenario: Json) -> Json:
    """Adds steps that often have nothing to do: repeats of the incident's own, a repair and another fault."""
    steps = [step for step in scenario["timeline"] if not is_rolling(step)]
    require(steps)
    repair = {"do": chance.choice(["restart", "resume", "reconnect", "heal"]), "node": chance.choice(controller_names(scenario))}
    further = [*steps, repair, random_fault(chance, scenario)]
    added = [step | {"id": f"again{i}", "optional": True,
                     "at": ms(parse_ms(step.get("at", steps[0]["at"])) + pace_ms(scenario) * chance.uniform(0.05, 2))}
             for i, step in enumerate(further)]
    return scenario | {"timeline": scenario["timeline"] + added}


def behaviour(case: Case, name: str, scenario: Json) -> list[tuple[str, str]]:
    end_ns = parse_ms(scenario["duration"]) * 10**6
    records = [record for record in COMPARED.findall(case.trace(name, scenario)) if int(record[0]) < end_ns]
    assert records, "the trace has none of the compared records"
    return records


@law("Raft", "Kafka", "fault", "repair")
def idle_action_can_be_left_out(case: Case) -> Iterator[str]:
    """Without an action that reports no change, the nodes do exactly the same."""
    scenario = with_overlapping_steps(case.chance, case.incident)
    actions = case.run("with", scenario)["actions"]
    idle = {action["id"] for action in actions} - {action["id"] for action in actions if action["changed"]}
    require(idle)
    step = case.chance.choice([step for step in scenario["timeline"] if step["id"] in idle])
    case.count("fault" if "for" in step else "repair", scenario)
    without = scenario | {"timeline": [other for other in scenario["timeline"] if other is not step]}
    if behaviour(case, "with", scenario) != behaviour(case, "without", without):
        yield f"{step['do']} ({step['id']}) reports no change, but the nodes behave differently without it"


@law(*REPAIRS)
def repair_equals_for(case: Case) -> Iterator[str]:
    """Ending a fault with restart, resume or reconnect does the same as its `for`, unless a stopped node is still handing
    over. The end of `for` lets it go on, but a restart does not.
    docs/reference.md: "A node that is running is killed first."
    """
    scenario = with_raft(small_incident(case.seed, REPAIRS), {"stop_hands_over": False})
    fault = scenario["timeline"][0]
    repair: Json = {"at": ms(parse_ms(fault["at"]) + parse_ms(fault["for"])), "do": REPAIRS[fault["do"]],
                    "node": f"same-as:{fault['id']}", "optional": True}
    repaired = scenario | {"timeline": [{key: value for key, value in fault.items() if key != "for"}, repair]}
    case.incident = scenario
    hit = case.result()["actions"][0].get("nodes") or []
    if fault["do"] == "stop":
        require({record["node"] for record in case.records("crashed") if record["at_ms"] < parse_ms(repair["at"])} >= set(hit))
    spared = [node for node in node_names(scenario) if node not in hit]
    if spared and case.chance.random() < 0.5:  # The repair must leave another node's fault alone.
        other = {"id": "other", "do": case.chance.choice(list(REPAIRS)), "node": case.chance.choice(spared),
                 "at": ms(parse_ms(fault["at"]) + 1), "for": ms(parse_ms(fault["for"]) + pace_ms(scenario))}
        scenario, repaired = with_steps(scenario, other), with_steps(repaired, other)
    case.count(fault["do"], scenario)
    if behaviour(case, "for", scenario) != behaviour(case, "repaired", repaired):
        yield f"{repair['do']} does not end the {fault['do']} as its `for` does"


if __name__ == "__main__":
    sys.exit(main(__doc__))
