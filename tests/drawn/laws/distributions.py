"""Laws about a change to a scenario that draws other random numbers, so that only sweeps can be compared.

A figure differs if 10 of 12 runs of one side lie clearly above 10 of 12 runs of the other, and again on 12 fresh seeds.
To save time, the sweeps stop after three seeds if those agree, which overlooks at most 2 % of such differences."""
from collections import Counter
from collections.abc import Iterator

from laws.case import Case, require
from laws.reading import ELECTION_FIGURES, cell, figure, harms, partition_episodes
from laws.runner import law
from laws.two_runs import temporary_faults, with_node_names
from scenario_facts import Json, actions_of, broker_names, controller_names, is_rolling, ms, parse_ms, workload, workloads

RUNS, FIRST_RUNS, OUTLIERS, MOST_RUNS = 12, 3, 2, 8
# Times differ clearly if they differ by more than this share plus this time. Smaller shifts come from where a fault
# falls between heartbeats, fetches and requests, which are up to 1 s apart.
CLEAR_SHARE, CLEAR_MS = 0.15, 1000
ANY_HARM = "runs with a harm"
NEED_LOAD = {"disk-stall", "disk-slow", "disk-full", "slow", "drop"}

Rows = list[dict[str, str]]


def values(rows: Rows, name: str) -> list[float]:
    return [bool(harms(row)) if name == ANY_HARM else cell(row, name) for row in rows]


def is_above(name: str, high: float, low: float) -> bool:
    return high > (1 + CLEAR_SHARE) * low + CLEAR_MS * name.endswith("_ms")


def sweeps(case: Case, sides: dict[str, Json], seeds: range) -> list[Rows]:
    return [case.sweep(name, scenario, seeds) for name, scenario in sides.items()]


def differs(name: str, a: list[float], b: list[float]) -> bool:
    if name == ANY_HARM:
        return abs(sum(a) - sum(b)) >= MOST_RUNS
    return any(is_above(name, sorted(high)[OUTLIERS], sorted(low)[-1 - OUTLIERS]) for high, low in ((a, b), (b, a)))


def differences(case: Case, sides: dict[str, Json], names: list[str]) -> Iterator[str]:
    """Yields each of the named figures that differs between two scenarios."""
    a, b = sweeps(case, sides, range(1, 1 + FIRST_RUNS))
    names = [name for name in names
             if any(is_above(name, max(pair), min(pair)) for pair in zip(values(a, name), values(b, name)))]
    if names:
        a, b = (first + rest for first, rest in zip((a, b), sweeps(case, sides, range(1 + FIRST_RUNS, 1 + RUNS))))
        names = [name for name in names if differs(name, values(a, name), values(b, name))]
    if names:
        a, b = sweeps(case, sides, range(101, 101 + RUNS))
    for name in names:
        old, new = values(a, name), values(b, name)
        if differs(name, old, new) and name == ANY_HARM:
            yield f"{sum(old)} and {sum(new)} of {RUNS} runs have a harm: {sorted(set().union(*map(harms, a + b)))}"
        elif differs(name, old, new):
            yield f"the median of {name} changes from {sorted(old)[RUNS // 2]:g} to {sorted(new)[RUNS // 2]:g}"


def changes(case: Case, changed: Json, names: list[str]) -> Iterator[str]:
    return differences(case, {"incident": case.incident, "changed": changed}, names)


@law()
def later_incident_is_alike(case: Case) -> Iterator[str]:
    """The same incident 24 s later gives the same elections, waits and harms. That time is whole rounds of the producers,
    which send to the partitions in turn."""
    later: Json = case.copy() | {"duration": ms(parse_ms(case.incident["duration"]) + 24000)}
    for fault in later["timeline"]:
        fault["at"] = ms(parse_ms(fault["at"]) + 24000)
    names = [*ELECTION_FIGURES, "client.wait_ms", ANY_HARM]
    if any(changes(case, later, names)):  # Other laws share the incident's sweep, but a fair comparison needs equal durations.
        yield from differences(case, {"longer": case.incident | {"duration": later["duration"]}, "changed": later}, names)


@law()
def repeated_fault_is_alike(case: Case) -> Iterator[str]:
    """The only fault, repeated long after it ended, gives the same longest failover, longest wait and harms.

    The harms may differ if one fault causes two outages or unnecessary elections.
    docs/measures.md: "Four or more short outages in quick succession are a harm too"
    reports/methods.md: "Raft or one partition has four unnecessary elections in an hour"
    """
    fault, *others = case.incident["timeline"]
    require(not others and "for" in fault and not is_rolling(fault))
    duration = parse_ms(case.incident["duration"])
    again = fault | {"id": "again", "at": ms(parse_ms(fault["at"]) + duration + 30000)}
    twice = case.incident | {"timeline": [fault, again], "duration": ms(2 * duration + 30000)}
    outages = Counter((row["subject"], row["name"]) for row in case.result()["outages"]
                      if row["start_ms"] >= parse_ms(fault["at"]))
    may_add_up = max([*outages.values(), figure(case.result(), "elections.unnecessary")]) >= 2
    yield from changes(case, twice, ["failover_ms", "client.wait_ms"] + [ANY_HARM] * (not may_add_up))


@law()
def slower_client_keeps_elections(case: Case) -> Iterator[str]:
    """Clients that send only once per second see the same elections."""
    slow = case.copy()
    for load in workloads(slow):
        if "every" in load:
            load["every"] = "1000ms"
    yield from changes(case, slow, ELECTION_FIGURES)


@law()
def slower_client_adds_no_harm(case: Case) -> Iterator[str]:
    """If the first client sends only once per second, no harm is added on 8 or more of 12 seeds. Each harm is
    counted by itself, because several harms that come and go by chance can add up to 8."""
    sides = {"incident": case.incident, "slow": case.copy()}
    workload(sides["slow"])["every"] = "1000ms"
    added: list[set[str]] = []
    for seeds in range(1, 1 + FIRST_RUNS), range(1 + FIRST_RUNS, 1 + RUNS):
        if not added or any(added):
            added += [harms(slow) - harms(fast) for fast, slow in zip(*sweeps(case, sides, seeds))]
    for harm, count in Counter(harm for gained in added for harm in sorted(gained)).items():
        if count >= MOST_RUNS:
            yield f"{count} of {RUNS} seeds gain {harm}"


@law()
def second_client_keeps_elections(case: Case) -> Iterator[str]:
    """An added reader, or a second producer with acks=1, changes no election."""
    client: Json = {"read": {"every": "1000ms", "ask": "any"}, "timeout": "2000ms"}
    if case.has_topics:
        client = {"produce": {"topic": "t", "every": "1000ms", "from": "8000ms", "acks": "1"}}
    yield from changes(case, case.incident | {"clients": [*case.incident["clients"], client]}, ELECTION_FIGURES)


def may_lose_only_followers(scenario: Json) -> bool:
    """Returns whether a fault can separate a broker from its followers while it still reaches the controllers."""
    controllers = set(controller_names(scenario))
    quorum_zones = [f"zone:{name}" for name, nodes in scenario["cluster"]["zones"].items()
                    if 2 * len(controllers.intersection(nodes)) > len(controllers)]
    return any((fault["do"] == "cut" and fault["to"] in broker_names(scenario))
               or (fault["do"] == "isolate" and fault["node"] in quorum_zones) for fault in scenario["timeline"])


def figures_without_acks(scenario: Json) -> list[str]:
    """Returns the election figures that do not depend on the acks. The failover does, if a leader loses only its followers.
    docs/measures.md: "It is lost if it needs them to acknowledge writes. With `acks` 0 or 1 it does not."
    """
    return [name for name in ELECTION_FIGURES if name != "failover_ms" or not may_lose_only_followers(scenario)]


@law()
def acks_keep_elections(case: Case) -> Iterator[str]:
    """A producer's acks change no election, except as `figures_without_acks` says."""
    require(case.has_topics)
    other = case.copy()
    workload(other)["acks"] = "1" if workload(other)["acks"] == "all" else "all"
    yield from changes(case, other, figures_without_acks(case.incident))


@law()
def no_client_keeps_elections(case: Case) -> Iterator[str]:
    """Without clients, the elections are the same. For Kafka, that may also change the acks.
    reports/methods.md: "A topic without a producer is judged as if one used `acks=all`."

    Some faults need a load to show. With those, only the failover is compared, and it may be shorter.
    docs/measures.md: "A hung, slow or full disk, a slow processor and lost appends may not stop a leader that has nothing
    to write."
    """
    idle: Json = case.incident | {"clients": []}
    if actions_of(case.incident) & NEED_LOAD:
        sides = sweeps(case, {"incident": case.incident, "changed": idle}, range(1, 1 + FIRST_RUNS))
        require(sum(values(sides[1], "failover_ms")) > sum(values(sides[0], "failover_ms")))
    changes_acks = any(load.get("acks") == "1" for load in workloads(case.incident))
    names = figures_without_acks(case.incident) if changes_acks else ELECTION_FIGURES
    yield from changes(case, idle, [name for name in names if name == "failover_ms" or not actions_of(case.incident) & NEED_LOAD])


@law()
def topics_equal_partitions(case: Case) -> Iterator[str]:
    """Three topics of 6 partitions have the same failover and terms as one topic of 18, if the same brokers lead them
    and the only fault names no topic."""
    require(case.has_topics and "topic" not in case.keep_first_fault())
    topic, client = case.incident["topics"][0], case.incident["clients"][0]
    every = ms(3 * parse_ms(client["produce"]["every"]))
    one = {"topics": [topic | {"partitions": 18}], "clients": [client]}
    three = {"topics": [topic | {"name": name, "partitions": 6} for name in "tuv"],
             "clients": [client | {"produce": client["produce"] | {"topic": name, "every": every}} for name in "tuv"]}
    sides = {"one-topic": case.incident | one, "three-topics": case.incident | three}
    first_leaders = [{episode["leader"] for episode in partition_episodes(case.run(name, scenario)) if episode["cause"] == "start"}
                     for name, scenario in sides.items()]
    require(first_leaders[0] == first_leaders[1])
    yield from differences(case, sides, ["failover_ms", "terms.begun"])


@law()
def isolating_dead_node_is_alike(case: Case) -> Iterator[str]:
    """Isolating nodes while they have no power changes no failover."""
    dead = with_node_names(case)
    faults = [fault for fault in temporary_faults(case, dead, "crash") if fault.get("power")]
    require(faults)
    start, length = parse_ms(faults[0]["at"]), parse_ms(faults[0]["for"])
    isolation = {"id": "idle", "optional": True, "do": "isolate", "node": faults[0]["node"],
                 "at": ms(start + 0.1 * length), "for": ms(0.8 * length)}
    yield from differences(case, {"dead": dead, "isolated": dead | {"timeline": [*dead["timeline"], isolation]}}, ["failover_ms"])
