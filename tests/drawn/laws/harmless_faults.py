"""Laws about a fault that is too small to matter: only what happened may change a result, not what is listed."""
import json
from collections.abc import Iterator

from incidents import with_lossy_node
from laws.case import Case, require
from laws.reading import changed_results, figure, leader_outages, partition_episodes
from laws.runner import law
from scenario_facts import Json, actions_of, broker_names, election_timeout_ms, ms, node_names, parse_ms

# A harmless fault may move an event by this much: a drift of 50 ppm adds up to 5 ms in 100 s.
SHIFT_MS = 5
TINY_DRIFT: Json = {"do": "clock-drift", "ppm": 1}


def run_with_fault(case: Case, scenario: Json, fault: Json, name: str = "harmless") -> Json:
    harmless = {"id": "harmless", "optional": True, "at": "1000ms"} | fault
    return case.run(name, scenario | {"timeline": [*scenario["timeline"], harmless]})


def election_times(result: Json) -> list[float]:
    """Returns when each election ended, and how long it took to tell the brokers."""
    episodes = [episode for episode in result["episodes"] + partition_episodes(result) if episode.get("total_ms") is not None]
    return sorted(episode["at_ms"] + episode["total_ms"] for episode in episodes) + \
        sorted(episode.get("publish_ms") or 0 for episode in episodes)


def late_ends(result: Json) -> list[float]:
    return sorted(outage["end_ms"] for outage in result["outages"] if (outage["end_ms"] or 0) > result["simulated_ms"])


def behaves_alike(before: Json, after: Json) -> bool:
    """Returns whether the nodes and clients did the same in both runs, so that any difference lies in the measuring.
    Even a tiny fault can swap two events, and from then on the runs draw different random numbers. Counts of traffic
    show that up to the duration, and the times at which elections and outages end also afterwards.
    reports/methods.md: "Even a tiny change can swap two events, and the run then continues like that of another seed."
    """
    if any(figure(before, name) != figure(after, name) for name in ("messages.sent", "messages.lost", "entries.applied")):
        return False
    old, new = ([*election_times(result), figure(result, "client.slowest_ms"), *late_ends(result)]
                for result in (before, after))
    return len(old) == len(new) and all(abs(a - b) <= SHIFT_MS for a, b in zip(old, new))


def changes(case: Case, scenario: Json, fault: Json) -> Iterator[str]:
    """Yields each result, harm and cause that the fault changes."""
    before, after = case.run("before", scenario), run_with_fault(case, scenario, fault)
    require(behaves_alike(before, after))
    yield from changed_results(before, after, SHIFT_MS)
    causes = [sorted((str(outage.name), outage.cause) for outage in leader_outages(result)) for result in (before, after)]
    if causes[0] != causes[1]:
        yield f"the causes change from {causes[0]} to {causes[1]}"


def random_server(case: Case) -> str:
    return case.chance.choice(broker_names(case.incident) or node_names(case.incident))


@law("all clocks", "one clock", "lossy node")
def tiny_drift_changes_nothing(case: Case) -> Iterator[str]:
    """A drift of 1 ppm changes no result, no harm and no cause. It hits every clock, one node, or a node with lossy links."""
    kind = ["all clocks", "one clock", "lossy node"][case.seed % 3]
    node = {"all clocks": "all", "one clock": case.chance.choice(node_names(case.incident)), "lossy node": random_server(case)}[kind]
    scenario = with_lossy_node(case.incident, node) if kind == "lossy node" else case.incident
    yield from changes(case, scenario, TINY_DRIFT | {"node": node})
    case.counts[kind] += 1


@law()
def harmless_fault_during_outage(case: Case) -> Iterator[str]:
    """A harmless fault that begins late in an outage changes no result, no harm and no cause."""
    outages = leader_outages(case.result())
    require(outages)
    longest = max(outages, key=lambda outage: outage.length_ms)
    start = longest.start_ms + 0.8 * longest.length_ms
    require(start < parse_ms(case.incident["duration"]) - 1)
    fault: Json = case.chance.choice([TINY_DRIFT, {"do": "slow", "add": "1ns"}, {"do": "clock-jump", "by": "1us"}])
    yield from changes(case, case.incident, fault | {"node": "all", "at": ms(start)})


@law()
def harmless_fault_takes_no_blame(case: Case) -> Iterator[str]:
    """A drift of 50 ppm or a disk sync of 2 ms is never the cause of an outage, even where bad hardware deposes leaders.
    A partition's failover that ends at the same time without that fault does not begin a timeout earlier or later.
    Both hold even if the runs diverge.

    The outage also keeps its cause, if the runs behave alike."""
    node = random_server(case)
    scenario = with_lossy_node(case.incident, node) if case.chance.random() < 0.6 else case.incident
    faults: dict[str, Json] = {}  # A cause names only the kind of fault, so the scenario must have no other of that kind.
    if not any(action.startswith("clock-") for action in actions_of(scenario)):
        faults["clock"] = {"do": "clock-drift", "node": case.chance.choice([node, "all"]), "ppm": 50}
    if not any(action.startswith("disk-") for action in actions_of(scenario)):
        scenario = scenario | {"disk": {"fsync": "2ms"}}
        faults["disk"] = {"do": "disk-slow", "node": "all", "fsync": "2ms"}
    before = case.run("before", scenario)
    require(faults and leader_outages(before))
    timeout = election_timeout_ms(scenario) / 3  # No preset has a shorter election timeout or session.
    for cause, fault in faults.items():
        after = run_with_fault(case, scenario, fault, cause)
        for new in leader_outages(after):
            twins = [old for old in leader_outages(before)
                     if (old.name, old.ended) == (new.name, new.ended) and abs(old.end_ms - new.end_ms) <= SHIFT_MS]
            if new.cause == cause:
                yield f"{fault['do']} is blamed for {new}"
            elif twins and ((new.name and new.ended == "replaced" and all(abs(old.start_ms - new.start_ms) >= timeout for old in twins))
                            or (behaves_alike(before, after) and all(old.cause != new.cause for old in twins))):
                yield f"{fault['do']} turns {twins[0]} into {new}"


@law()
def delay_changes_nothing_earlier(case: Case) -> Iterator[str]:
    """Adding a delay changes no record of the trace before the delay begins."""
    start_ms = case.chance.randrange(parse_ms(case.incident["duration"]) // 4, parse_ms(case.incident["duration"]))
    delay = {"id": "spike", "at": ms(start_ms), "do": "delay", "add": "300ms", "for": "2s"}
    traces = (case.trace("incident", case.incident),
              case.trace("delayed", case.incident | {"timeline": [*case.incident["timeline"], delay]}))
    for old, new in zip(*(trace.splitlines() for trace in traces)):
        if old == new:
            continue
        times_ns = [record["at_ns"] for record in map(json.loads, (old, new)) if "at_ns" in record]
        if times_ns and min(times_ns) < start_ms * 1_000_000:
            yield f"a delay at {start_ms} ms turns {old} into {new}"
        if times_ns:
            return
