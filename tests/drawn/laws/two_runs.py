"""Laws about a change to a scenario that leaves the run's random numbers as they are, so that two runs can be compared."""
import json
import re
from collections.abc import Iterator

from incident_faults import NEED_TCP
from laws.case import Case, require
from laws.reading import FIGURES, ROUNDING_MS, cell, changed_results, figure, leader_outages, length_or_endless
from laws.runner import law
from scenario_facts import Json, actions_of, is_rolling, ms, parse_ms, waits_for_health


def with_node_names(case: Case) -> Json:
    """Returns the incident with each role, such as "leader", replaced by the nodes that it picked."""
    scenario, actions = case.copy(), {action["id"]: action for action in case.result()["actions"]}
    for fault in scenario["timeline"]:
        for key, field in ("node", "nodes"), ("from", "from"), ("to", "to"):
            nodes = actions.get(fault["id"], {}).get(field)
            if key in fault and nodes and not is_rolling(fault) and fault["do"] != "reassign":
                fault[key] = nodes[0] if len(nodes) == 1 else nodes
    return scenario


def temporary_faults(case: Case, scenario: Json, *actions: str) -> list[Json]:
    """Returns the faults of these actions that have a `for`, and that fired exactly once."""
    fired = [action["id"] for action in case.result()["actions"]]
    return [fault for fault in scenario["timeline"] if fault["do"] in actions and "for" in fault
            and not is_rolling(fault) and fault["id"] in fired]


@law()
def names_equal_roles(case: Case) -> Iterator[str]:
    """Naming the nodes that a role picked changes no result."""
    named = with_node_names(case)
    require(named != case.incident)
    yield from changed_results(case.result(), case.run("named", named))


@law()
def halves_equal_whole(case: Case) -> Iterator[str]:
    """A fault that is written as two overlapping halves gives the same results."""
    scenario = with_node_names(case)
    faults = temporary_faults(case, scenario, "pause", "isolate", "cut", "disk-stall", "crash")
    require(faults)
    whole, fault = case.run("whole", scenario), case.chance.choice(faults)
    half = parse_ms(fault["for"]) // 2
    scenario["timeline"].append(fault | {"id": "second-half", "at": ms(parse_ms(fault["at"]) + half), "for": ms(half)})
    fault["for"] = ms(half + 10)
    yield from changed_results(whole, case.run("halves", scenario))


@law()
def one_by_one_equals_together(case: Case) -> Iterator[str]:
    """A crash or pause of several nodes gives the same results as one for each node at the same time."""
    scenario = with_node_names(case)
    faults = [fault for fault in temporary_faults(case, scenario, "crash", "pause") if isinstance(fault["node"], list)]
    require(faults)
    together, index = case.run("together", scenario), scenario["timeline"].index(faults[0])
    scenario["timeline"][index:index + 1] = [faults[0] | {"id": f"only-{node}", "node": node} for node in faults[0]["node"]]
    yield from changed_results(together, case.run("one-by-one", scenario))


@law()
def longer_fault_keeps_outage(case: Case) -> Iterator[str]:
    """If an outage lasts as long as the only fault, then with a fault of twice the length it lasts at least that long."""
    fault = case.keep_first_fault()
    require("for" in fault)
    start, length = parse_ms(fault["at"]), parse_ms(fault["for"])
    require(any(outage.start_ms <= start and start + length <= outage.end_ms for outage in leader_outages(case.result())))
    failover = figure(case.run("longer", case.incident | {"timeline": [fault | {"for": ms(2 * length)}]}), "failover_ms")
    if failover < length - ROUNDING_MS:
        yield f"failover_ms falls from {figure(case.result(), 'failover_ms'):.0f} to {failover:.0f}"


@law()
def until_failover_measures_the_same(case: Case) -> Iterator[str]:
    """With one fault and one outage, `--until-failover` and `"until": "failover"` measure the same failover and
    convergence as the full run. raftsim refuses both for a scenario with topics."""
    case.keep_first_fault()
    require(not case.has_topics and len(leader_outages(case.result())) == 1)
    row, = case.sweep("incident", case.incident, range(case.seed, case.seed + 1), "--until-failover")
    stopped = case.run("until", case.incident | {"until": "failover"})
    for name in ("failover_ms", "convergence_ms"):
        whole = case.result()["metrics"][name] or 0
        for how, value in ("--until-failover", cell(row, name)), ("until", stopped["metrics"][name] or 0):
            if abs(value - whole) > ROUNDING_MS:
                yield f"{name} is {whole:.0f}, but {value:.0f} with {how}"


@law()
def time_scales(case: Case) -> Iterator[str]:
    """Doubling every time in a Raft scenario doubles every duration and keeps every count. The scenario gets short
    timeouts, and no TCP, redials or held requests, whose timers are fixed or random. So is the interval of a waiting roll.
    docs/reference.md: "raftsim checks every 100 ms."
    """
    require(not case.has_topics and not actions_of(case.incident) & NEED_TCP and not waits_for_health(case.incident))
    scenario: Json = case.copy() | {"network": {"transport": "messages", "latency": "1ms"}, "disk": {"fsync": "2ms"}}
    for client in scenario["clients"]:
        client.pop("reconnect", None)
        client.pop("hold", None)
    if any("timeout" in client for client in scenario["clients"]) or "apply-stall" in actions_of(scenario):
        scenario["clients"] = [{"timeout": "1000ms"} | client for client in scenario["clients"]]  # A default is not doubled.
    scenario["cluster"]["raft"] = {"preset": "paper", "election_timeout": ["400ms", "800ms"], "heartbeat": "100ms",
                                   "timeout_grain": "1ms", "pre_vote": case.chance.random() < 0.5,
                                   "check_quorum": case.chance.random() < 0.5}
    doubled = json.loads(re.sub(r'"(\d+)ms"', lambda time: f'"{2 * int(time[1])}ms"', json.dumps(scenario)))
    normal, slow = case.run("normal", scenario), case.run("doubled", doubled)
    for name in FIGURES:
        expected, found = length_or_endless(normal, name) * (2 if name.endswith("_ms") else 1), length_or_endless(slow, name)
        if expected != found and abs(expected - found) > ROUNDING_MS:
            yield f"{name} changes from {figure(normal, name):g} to {figure(slow, name):g}"
