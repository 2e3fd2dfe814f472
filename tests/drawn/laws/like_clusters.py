"""Laws about clusters that should fail over alike, although they draw other random numbers. distributions.py says when
two sweeps differ. Sweeps are slow, so most of these laws take only a few of every 8 or 16 seeds."""
from collections.abc import Iterator

from incidents import random_incident, with_calm_end
from laws.case import Case, require
from laws.distributions import differences, is_above
from laws.outage_harms import OUTAGE_HARMS
from laws.reading import cell, harms
from laws.runner import law
from laws.variants import with_cluster, with_outsiders, with_slow_links, with_steps
from scenario_facts import Json, controller_names, election_timeout_ms, ms, node_names, pace_ms, parse_ms, workload

# These hit the leader or any follower, so it does not matter which node is which.
BY_ROLE = ["crash", "stop", "pause", "isolate", "disk-stall", "cut", "majority"]
WAIT = "client.wait_ms"


def incident_by_role(case: Case) -> Json:
    """Returns a Raft incident with a single fault, which begins long after the cold start."""
    require(not case.has_topics)
    scenario = random_incident(case.seed, BY_ROLE)
    fault, delay = scenario["timeline"][0], 3 * election_timeout_ms(scenario) + 10 * pace_ms(scenario)
    require(fault.get("node") != "random")
    return scenario | {"timeline": [fault | {"at": ms(parse_ms(fault["at"]) + delay)}],
                       "duration": ms(parse_ms(fault["at"]) + delay + parse_ms(fault["for"]) + 8 * pace_ms(scenario))}


@law()
def order_of_lists_is_arbitrary(case: Case) -> Iterator[str]:
    """The order of the clients changes no failover and no wait. Nor does that of Raft's nodes, if faults name only roles."""
    require(case.seed % 8 in (1, 6))
    scenario = case.incident if case.has_topics else incident_by_role(case)
    other = scenario | {"clients": scenario["clients"][::-1]}
    if not case.has_topics:
        other = with_cluster(other, nodes=node_names(scenario)[::-1], voters=controller_names(scenario))
    require(other != scenario)
    yield from differences(case, {"listed": scenario, "reversed": other}, ["failover_ms", WAIT])


@law("grown", "shrunk")
def earlier_members_do_not_matter(case: Case) -> Iterator[str]:
    """A cluster that got its voters by adding or removing one, before the fault, fails over like one that always had them."""
    require(case.seed % 8 in (3, 7))
    scenario = with_outsiders(incident_by_role(case), "x1")
    voters, when = controller_names(scenario), parse_ms(scenario["timeline"][0]["at"]) - 8 * pace_ms(scenario)
    if case.seed % 8 == 3:
        case.counts["grown"] += 1
        changed = with_steps(with_cluster(scenario, voters=voters[:-1]), {"do": "add-node", "node": voters[-1], "at": ms(when)})
    else:
        case.counts["shrunk"] += 1
        scenario = with_steps(scenario, {"do": "campaign", "node": voters[0], "at": "1ms"},
                              {"do": "crash", "node": "x1", "at": ms(when - pace_ms(scenario))})
        changed = with_steps(with_cluster(scenario, voters=[*voters, "x1"]), {"do": "remove-node", "node": "x1", "at": ms(when)})
    yield from differences(case, {"always": scenario, "changed": changed}, ["failover_ms"])


@law()
def distant_learner_changes_no_failover(case: Case) -> Iterator[str]:
    """One more learner, 150 ms away, changes no failover."""
    require(case.seed % 8 == 5)
    scenario = with_outsiders(incident_by_role(case), "x1")
    distant = with_slow_links(with_cluster(scenario, learners=[*scenario["cluster"].get("learners", []), "x1"]), "x1")
    yield from differences(case, {"without": scenario, "distant": distant}, ["failover_ms"])


@law()
def departed_client_changes_no_failover(case: Case) -> Iterator[str]:
    """A client that sent two requests, and left before the first fault, changes no failover."""
    require(case.seed % 16 in (2, 7))
    end = parse_ms(case.incident["timeline"][0]["at"]) - pace_ms(case.incident)
    twice = {"every": "100ms", "from": ms(end - 150), "until": ms(end)}
    client = {"produce": twice | {"topic": "t", "acks": case.chance.choice(["all", "1"])}} if case.has_topics else {"read": twice}
    visited = case.incident | {"clients": [*case.incident["clients"], client]}
    yield from differences(case, {"incident": case.incident, "visited": visited}, ["failover_ms"])


def hidden(case: Case, before: Json, after: Json, seeds: range) -> set[str]:
    """Returns what the second scenario lacks on every seed: much of the longest wait, or all harms of outages."""
    pairs = list(zip(case.sweep("before", before, seeds), case.sweep("after", after, seeds)))
    lacks = {"the longest wait": all(new[WAIT] and is_above(WAIT, cell(old, WAIT), cell(new, WAIT)) for old, new in pairs),
             "every harm of outages": all(harms(old) & OUTAGE_HARMS and not harms(new) & OUTAGE_HARMS for old, new in pairs)}
    return {what for what in lacks if lacks[what]}


def consistently_hidden(case: Case, before: Json, after: Json) -> list[str]:
    """Tries one seed first, to save time."""
    suspects = hidden(case, before, after, range(case.seed, case.seed + 1))
    return sorted(suspects and suspects & hidden(case, before, after, range(1001, 1009)))


@law()
def second_client_hides_nothing(case: Case) -> Iterator[str]:
    """A second client, with acks=1 or with a long timeout, hides neither the first one's longest wait nor its harms."""
    require(case.seed % 4 != 2)
    scenario = case.incident
    first = scenario["clients"][0]
    require(case.has_topics or "timeout" in first)  # Otherwise the second client's timeout would apply to the first.
    if case.seed % 8 == 0:  # Replication is slow, but the leaders answer at once.
        slow = {"do": "delay", "from": "b1", "to": "b2", "both": True, "add": "1000ms", "at": "15000ms", "for": "30000ms"}
        scenario = with_calm_end(scenario | {"timeline": [slow]})
    second: Json = {"propose": {"every": "500ms"}, "timeout": "10000ms"}
    if case.has_topics:
        second = {"produce": workload(scenario) | {"acks": "1"}}
    for what in consistently_hidden(case, scenario | {"clients": [first]}, scenario | {"clients": [first, second]}):
        yield f"it hides {what}"


@law()
def patient_roll_is_no_worse(case: Case) -> Iterator[str]:
    """A roll that waits longer for a healthy cluster causes no clearly longer wait. It has a harm of outages only if a
    hasty roll has one."""
    require(case.seed % 16 in (9, 10))
    scenario = random_incident(case.seed, ["rolling"])
    patient, hasty = (scenario | {"timeline": [scenario["timeline"][0] | {"healthy_for": ms(pause)}]}
                      for pause in (10 * pace_ms(scenario), 0))
    for what in consistently_hidden(case, patient, hasty):
        yield f"only the patient roll has {what}"
