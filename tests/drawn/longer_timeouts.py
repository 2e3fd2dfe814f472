"""Checks on random incidents that longer timeouts never hide a lost quorum or too few replicas.

usage: longer_timeouts.py PROGRAM FOLDER FIRST_SEED LAST_SEED
Other timeouts may elect another leader, but the fault must be equally serious in both runs. So each incident has only one
fault, which hits several nodes and begins after the first election."""
import sys
from collections.abc import Iterator

from incident_edits import small_incident, with_raft, with_scaled_timeout
from incidents import with_calm_end
from laws.case import Case, require
from laws.runner import law, main
from scenario_facts import controller_names, election_timeout_ms, ms, parse_ms

RAFT_KINDS = ("majority", "two-nodes")
KAFKA_KINDS = (*RAFT_KINDS, "zone", "isolate-zone")
ELECTED_AFTER = 3  # This many timeouts are enough for the first election.


@law("Raft", "Kafka")
def longer_timeouts_hide_no_lost_quorum(case: Case) -> Iterator[str]:
    """If a run did not survive for lack of a quorum or of replicas, it does not pass without a warning with longer timeouts."""
    chance, factor = case.chance, case.chance.choice([2, 5, 10])
    scenario = small_incident(case.seed, KAFKA_KINDS if case.has_topics else RAFT_KINDS)
    fault = scenario["timeline"][0]
    if not case.has_topics:
        # A stopped leader would stay in the quorum while it hands over, which may take a whole timeout.
        scenario = with_raft(scenario, {"stop_hands_over": False})
        fault["at"] = ms(parse_ms(fault["at"]) + ELECTED_AFTER * factor * election_timeout_ms(scenario))
        if fault["node"] == "majority":
            voters = controller_names(scenario)
            fault |= {"do": chance.choice(["crash", "stop", "pause", "isolate", "disk-stall"]),
                      "node": chance.sample(voters, chance.randint((len(voters) + 1) // 2, len(voters)))}
    scenario = with_calm_end(scenario)
    require(any(harm["name"] == "not-survived" and ("quorum" in harm["text"] or "too few" in harm["text"])
                for harm in case.run("short", scenario)["harms"]))
    case.count(fault["do"], scenario)
    if case.run("long", with_scaled_timeout(scenario, factor))["light"] == "green":
        yield f"the fault is not survived, but the run is green with {factor} times the timeout"


if __name__ == "__main__":
    sys.exit(main(__doc__))
