"""Varies the incidents of incidents.py for the laws that compare commands, or that change a timeout."""
from collections.abc import Collection

from incidents import random_incident, with_calm_end
from scenario_facts import Json, election_timeout_ms, has_topics, ms, workload

LOST_NODE = ("crash", "pause", "isolate")
SESSION_TIMEOUT_MS = 9000


def small_incident(seed: int, kinds: Collection[str] = ()) -> Json:
    """Returns an incident that is cheap enough for hundreds of runs: it has one step, and one slow client. It is not strict."""
    scenario = random_incident(seed, kinds)
    workload(scenario)["every"] = "500ms"
    return with_calm_end(scenario | {"strict": False, "timeline": scenario["timeline"][:1], "clients": scenario["clients"][:1]})


def raft_seed(seed: int) -> int:
    """Maps any seed to one whose incident has no topics."""
    return 2 * seed + 1


def with_raft(scenario: Json, options: Json) -> Json:
    cluster = scenario["cluster"]
    return scenario | {"cluster": cluster | {"raft": cluster["raft"] | options}}


def with_scaled_timeout(scenario: Json, factor: float) -> Json:
    """Returns the scenario with about `factor` times its election timeout, or its session timeout if it has topics."""
    if has_topics(scenario):
        return scenario | {"elector": {"timeout": ms(SESSION_TIMEOUT_MS * factor)}}
    longest = election_timeout_ms(scenario) * factor
    return with_raft(scenario, {"election_timeout": [ms(longest / 2), ms(longest)], "heartbeat": ms(longest / 20)})
