"""Builds variants of an incident for laws that compare two runs, and tells whether two runs had the same events."""
from collections.abc import Collection

from incidents import random_incident, with_calm_end
from laws.case import Case
from scenario_facts import Json, controller_names, has_topics, node_names

# These count what nodes and clients did. No judgement of an outage goes into them.
EVENT_COUNTS = ["messages.sent", "messages.lost", "entries.applied", "campaigns", "command.latency_ms", "produce.latency_ms"]


def same_events(one: Json, other: Json) -> bool:
    """Returns whether nodes and clients did the same in two runs, so that any difference lies in the measuring."""
    return all(one["metrics"].get(name) == other["metrics"].get(name) for name in EVENT_COUNTS)


def all_outages_end(result: Json) -> bool:
    """An outage that never ends has no length to compare: its figures depend on how long raftsim waits for it."""
    return all(row["end_ms"] is not None for row in result["outages"])


def focused_incident(case: Case, kinds: Collection[str]) -> Json:
    """Returns the seed's incident on half of the seeds of each system, and one of these kinds on the others."""
    return random_incident(case.seed, kinds) if case.seed % 4 < 2 else case.incident


def exact(time_ms: float) -> str:
    return f"{round(time_ms * 1e6)}ns"


def with_steps(scenario: Json, *steps: Json) -> Json:
    added = [{"id": f"added{i}", "optional": True} | step for i, step in enumerate(steps, len(scenario["timeline"]))]
    return scenario | {"timeline": scenario["timeline"] + added}


def with_cluster(scenario: Json, **keys: object) -> Json:
    return scenario | {"cluster": scenario["cluster"] | keys}


def with_slow_links(scenario: Json, node: str) -> Json:
    """Returns the scenario with the node on another continent."""
    return scenario | {"network": scenario["network"] | {"links": [{"from": node, "both": True, "latency": "150ms"}]}}


def with_outsiders(scenario: Json, *names: str) -> Json:
    """Returns the scenario with more machines. They are neither members nor brokers, and no client asks them."""
    nodes, clients = node_names(scenario), scenario["clients"]
    cluster = {key: value for key, value in scenario["cluster"].items() if key != "controllers"}
    if not has_topics(scenario) and any("timeout" in client for client in clients):
        clients = [{"endpoints": nodes} | client for client in clients]
    cluster |= {"nodes": [*nodes, *names], "voters": controller_names(scenario)}
    return with_calm_end(scenario | {"cluster": cluster, "clients": clients})  # A roll now has more turns.
