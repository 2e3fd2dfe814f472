"""Checks on random incidents that an action which reports no change can be left out.

usage: action_laws.py PROGRAM FOLDER FIRST_SEED LAST_SEED
Each incident gets further steps that often have nothing to do: it repeats its own, and repairs a node."""
import random
import re
import sys
from collections.abc import Iterator

from incident_faults import random_fault
from laws.case import Case, require
from laws.runner import law, main
from scenario_facts import Json, controller_names, is_rolling, ms, pace_ms, parse_ms

# These records show what the nodes do. The others also describe the actions themselves.
COMPARED = re.compile(r'^\{"at_ns":(\d+),("record":"(?:sent|delivered|term|became_leader|started|crashed|committed|applied)".*)',
                      re.MULTILINE)


def with_overlapping_steps(chance: random.Random, scenario: Json) -> Json:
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


if __name__ == "__main__":
    sys.exit(main(__doc__))
