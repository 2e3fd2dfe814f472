"""Checks that the laws' generator covers raftsim's actions: every_action.py PROGRAM LAST_SEED

Each action of `raftsim list actions` must take effect in one of the incidents up to that seed, unless EXCLUDED has it.
Prints what is missing, and then exits with 1."""
import json
import subprocess
import sys

from incidents import random_incident, with_objectives
from scenario_facts import Json, actions_of, has_topics

EXCLUDED: dict[str, str] = {}  # This maps an action that the generator must not draw to the reason.


def features(scenario: Json) -> set[str]:
    system = "Kafka" if has_topics(scenario) else "Raft"
    writers = sum("propose" in client or "produce" in client for client in scenario["clients"])
    found = {f"over {scenario['network']['transport']}": True, "with several writers": writers > 1,
             "with a reader": writers < len(scenario["clients"]),
             "with an objective on a window": any("@" in name for name in scenario["objectives"])}
    return {f"{system} {feature}" for feature, is_there in found.items() if is_there}


def main(program: str, last_seed: int) -> int:
    listed = json.loads(subprocess.check_output([program, "list", "actions", "--format", "json"]))
    missing = {row["name"] for row in listed} - set(EXCLUDED)
    missing |= {f"{system} {feature}" for system in ("Raft", "Kafka") for feature in
                ("over tcp", "over messages", "with several writers", "with a reader", "with an objective on a window")}
    for seed in range(1, last_seed + 1):
        scenario = with_objectives(random_incident(seed))
        missing -= features(scenario)
        if actions_of(scenario) & missing:
            ran = subprocess.run([program, "run", "-", "--format", "json"], input=json.dumps(scenario), text=True,
                                 stdout=subprocess.PIPE, check=False)
            missing -= {action["do"] for action in json.loads(ran.stdout)["actions"] if action.get("at_ms") is not None}
    for name in sorted(missing):
        print(f"no incident has: {name}")
    return 1 if missing else 0


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    sys.exit(main(sys.argv[1], int(sys.argv[2])))
