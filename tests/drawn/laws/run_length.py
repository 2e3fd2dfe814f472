"""Laws about the length of a run: where it ends, and what happens afterwards, changes nothing that came before."""
from collections.abc import Iterator

from incident_faults import random_fault
from incidents import cut_short, random_incident, with_loose_ends
from laws.case import FEATURES, Case, require
from laws.outage_harms import HARMS, harmful_incident, removed_harms
from laws.reading import (ORDINARY_REQUEST_MS, ROUNDING_MS, changed_figures, changed_results, figure, harms, leader_outages,
                          lists_all_outages, outage_metrics, row_end_ms, row_length_ms, run_length_ms, wait_metrics)
from laws.runner import law
from scenario_facts import SPORADIC, Json, actions_of, faults_of, last_change_ms, ms, ordinary_failover_ms, parse_ms


def is_temporary(scenario: Json) -> bool:
    """Returns whether every fault ends. An operator's step, such as a reassignment, is no fault."""
    return all("for" in fault or fault["do"] in ("reassign", "add-node", "remove-node") for fault in faults_of(scenario))


def removed_node_disrupts(scenario: Json, result: Json) -> bool:
    """Returns whether a removed node may go on deposing leaders. Without pre-vote it does so for ever, like a fault
    that is never repaired.
    docs/reference.md: "Its process keeps running and may not learn of the removal."
    """
    dead = [fault["node"] for fault in scenario["timeline"] if fault["do"] == "crash" and "for" not in fault]
    return figure(result, "leaders.disrupted") > 0 and \
        any(fault["do"] == "remove-node" and fault["node"] not in dead for fault in scenario["timeline"])


def with_tight_limits(case: Case, scenario: Json) -> Json:
    """Returns the scenario with objectives that its run only just misses. Waits get at least 1 s.
    A silence's limit is never less.
    """
    metrics = case.run("unlimited", scenario)["metrics"]
    least_ms = dict.fromkeys(outage_metrics(scenario), 1) | dict.fromkeys(wait_metrics(scenario), 1000)
    limits = {name: f"<= {max(least, int(0.95 * (metrics[name] or 0)))}ms" for name, least in least_ms.items()}
    return scenario | {"objectives": limits}


def misses_limit(result: Json) -> bool:
    return any(objective["answer"] == "missed" for objective in result["objectives"])


def newly_met(before: Json, after: Json) -> Iterator[str]:
    for old, new in zip(before["objectives"], after["objectives"]):
        if (old["answer"], new["answer"]) == ("missed", "met"):
            yield f"{old['name']} {old['limit_text']} was missed ({old['value_text']}), but is now met ({new['value_text']})"


def has_absent_node(scenario: Json) -> bool:
    """Returns whether a node is gone at the end, or is no member. A client that asks it waits again and again.
    reports/methods.md: "or if the node stays down after its repair"
    """
    return bool(actions_of(scenario) & {"destroy", "remove-node", "replace-node"})


def absent_node_blocks_client(scenario: Json) -> bool:
    """Returns whether a client with one request at a time goes on asking an absent node. It is then not served for most of
    every further minute."""
    loads = [load for client in scenario["clients"] for load in client.values() if isinstance(load, dict)]
    return has_absent_node(scenario) and any(load.get("one_at_a_time") and load.get("ask") == "any" for load in loads)


@law(*HARMS)
def quiet_time_changes_nothing(case: Case) -> Iterator[str]:
    """A quiet minute at the end changes no result and no harm, although the slowest of more ordinary requests may be a
    little slower. The minute is not quiet if a fault or an outage never ends. Then it still removes no harm of outages or
    churn, unless an outage got shorter."""
    for name, scenario in ("incident", case.incident), ("harmful", harmful_incident(case)):
        before = case.run(name, scenario)
        after = case.run(f"{name}-longer", scenario | {"duration": ms(parse_ms(scenario["duration"]) + 60000)})
        case.counts.update(harms(before) & set(HARMS))
        waits = [figure(result, "client.wait_ms") for result in (before, after)]
        if max(waits) < ORDINARY_REQUEST_MS or (has_absent_node(scenario) and 0 <= waits[1] - waits[0] < ORDINARY_REQUEST_MS):
            after["metrics"]["client.wait_ms"] = before["metrics"].get("client.wait_ms")
        is_quiet = (name == "incident" or is_temporary(scenario)) and not removed_node_disrupts(scenario, before) \
            and not absent_node_blocks_client(scenario) \
            and not all(any(row["ended"] == "never" for row in result["outages"]) for result in (before, after))
        yield from changed_results(before, after) if is_quiet else removed_harms(before, after)


@law("same failover", "missed limit", *FEATURES)
def early_end_hides_nothing(case: Case) -> Iterator[str]:
    """A duration that ends just after the last fault begins hides nothing, because the run continues until it settles.
    If all faults end, the failover and the lost data are the same. A missed limit on the longest outage or wait stays missed.

    A fault that is never repaired can strike at any later time, as packet loss and slow disks do. The short run need not
    see an outage that begins more than an ordinary failover after the timeline's last change, nor a later slow reply.
    reports/methods.md: "The run continues at least until recent faults have had the time of an ordinary failover to show."
    """
    if not removed_node_disrupts(case.incident, case.result()):
        case.counts["same failover"] += 1
        shorter = case.run("incident-shorter", cut_short(case.chance, case.incident))
        yield from changed_figures(case.result(), shorter, ["failover_ms", "data.lost"])
    scenario = with_tight_limits(case, with_loose_ends(case.incident))
    before = case.run("limited", scenario)
    settled = max(last_change_ms(scenario, fault) for fault in scenario["timeline"]) + ordinary_failover_ms(scenario)
    if any(fault["do"] in SPORADIC and "for" not in fault for fault in scenario["timeline"]):
        longest_wait = max((row_length_ms(row) for row in before["outages"] if row["subject"] == "client"), default=0)
        require(figure(before, "client.wait_ms") <= longest_wait + ROUNDING_MS)
    if misses_limit(before) and all(row["start_ms"] < settled for row in before["outages"]):
        case.count("missed limit", scenario)
        yield from newly_met(before, case.run("limited-shorter", cut_short(case.chance, scenario)))


@law("ended early", "Raft", "Kafka")
def late_restart_hides_nothing(case: Case) -> Iterator[str]:
    """A run that ends less than an ordinary failover after its last restart has the results of one that lasts that long,
    although the slowest of more ordinary requests may be a little slower. Some nodes lack pre-vote, to disrupt when they return.
    reports/methods.md: "gets only an election timeout if the cluster has fully recovered by then"
    """
    scenario = random_incident(case.seed, ["crash", "stop", "majority"])
    if not case.has_topics and case.chance.random() < 0.5:
        scenario["cluster"]["raft"] |= {"pre_vote": False, "peer_backoff": ["10ms", "10240ms"]}
    restart = max(last_change_ms(scenario, fault) for fault in faults_of(scenario))
    short, long = (case.run(name, scenario | {"duration": ms(restart + time)})
                   for name, time in (("at-restart", 1), ("longer", ordinary_failover_ms(scenario))))
    require(run_length_ms(short) < long["simulated_ms"])
    case.count("ended early", scenario)
    if figure(long, "client.wait_ms") < ORDINARY_REQUEST_MS:
        long["metrics"]["client.wait_ms"] = short["metrics"].get("client.wait_ms")
    yield from changed_results(short, long)


@law("missed limit", *FEATURES)
def later_fault_hides_nothing(case: Case) -> Iterator[str]:
    """A fault that begins after all faults and outages have ended changes no earlier outage, removes no harm, and turns
    no missed limit into met."""
    scenario = with_loose_ends(case.incident)
    scenario = with_tight_limits(case, scenario if is_temporary(scenario) else case.incident)
    before, duration = case.run("before", scenario), parse_ms(scenario["duration"])
    calm = max([*(last_change_ms(scenario, fault) for fault in faults_of(scenario)), *map(row_end_ms, before["outages"])])
    require(lists_all_outages(before) and calm + 100 < duration)
    start = round(case.chance.uniform(calm + 10, duration - 10))
    fault = random_fault(case.chance, scenario) | {"id": "later", "optional": True, "at": ms(start),
                                                   "for": case.chance.choice(["20ms", "3000ms"])}
    after = case.run("after", scenario | {"timeline": [*scenario["timeline"], fault]})
    if misses_limit(before):
        case.count("missed limit", scenario)
    yield from newly_met(before, after)
    for outage in set(leader_outages(before)) ^ {outage for outage in leader_outages(after) if outage.end_ms < start}:
        yield f"only one run has {outage}"
    if removed := harms(before) - harms(after):
        yield f"the later {fault['do']} removes {sorted(removed)}"
