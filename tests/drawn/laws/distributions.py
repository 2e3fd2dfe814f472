"""Laws about a change to a scenario that draws other random numbers, so that only sweeps can be compared.

A figure differs if 10 of 12 runs of one side lie clearly above 10 of 12 runs of the other, and again on 12 fresh seeds.
To save time, the sweeps stop after three seeds if those agree, which overlooks at most 2 % of such differences."""
from collections import Counter
from collections.abc import Iterator

from laws.case import Case, require
from laws.reading import ELECTION_FIGURES, cell, figure, harms, partition_episodes
from laws.runner import law
from laws.two_runs import temporary_faults, with_node_names
from scenario_facts import OFFSETS, Json, actions_of, broker_names, controller_names, is_rolling, ms, parse_ms, workload

RUNS, FIRST_RUNS, OUTLIERS, MOST_RUNS = 12, 3, 2, 8
# Times differ clearly if they differ by more than this share plus this time. Smaller shifts come from where a fault
# falls between heartbeats, fetches and requests, which are up to 1 s apart.
CLEAR_SHARE, CLEAR_MS = 0.15, 1000
ANY_HARM = "runs with a harm"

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


def logs_decide_elections(case: Case) -> bool:
    """Returns whether a candidate loses because its log is behind. With fewer writes, it might have won."""
    return any(cell(row, "terms.failed.log") for row in case.sweep("incident", case.incident, range(1, 1 + FIRST_RUNS)))


def with_workload(case: Case, **keys: str) -> Json:
    scenario = case.copy()
    workload(scenario).update(keys)
    return scenario


@law()
def later_incident_is_alike(case: Case) -> Iterator[str]:
    """The same incident 24 s later gives the same elections, waits and harms. It may lose more data, because more
    records are in the page cache. That time is whole rounds of the producer, which sends to the partitions in turn."""
    later: Json = case.copy() | {"duration": ms(parse_ms(case.incident["duration"]) + 24000)}
    for fault in later["timeline"]:
        fault["at"] = ms(parse_ms(fault["at"]) + 24000)
    yield from changes(case, later, [*ELECTION_FIGURES, "client.wait_ms", ANY_HARM])


@law()
def repeated_fault_is_alike(case: Case) -> Iterator[str]:
    """The only fault, repeated long after it ended, gives the same longest failover, longest wait and harms.

    Four outages or unnecessary elections are a harm of their own, so the harms may differ if one fault causes two."""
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
    """A client that sends only once per second sees the same elections, unless a candidate's log decides them. Slow
    disks and delays are left out. A disk's queue depends on the load, and a stall is a time without any commit, which
    many overlapping slow commands do not leave."""
    require(not {"disk-slow", "delay"} & actions_of(case.incident) and not logs_decide_elections(case))
    yield from changes(case, with_workload(case, every="1000ms"), ELECTION_FIGURES)


@law()
def slower_client_adds_no_harm(case: Case) -> Iterator[str]:
    """A request every second instead of every 200 ms adds no harm that appears on 8 or more of 12 seeds. Each harm is
    counted by itself, because several harms that come and go by chance can add up to 8."""
    sides = {"fast": with_workload(case, every="200ms"), "slow": with_workload(case, every="1000ms")}
    added: list[set[str]] = []
    for seeds in range(1, 1 + FIRST_RUNS), range(1 + FIRST_RUNS, 1 + RUNS):
        if not added or any(added):
            added += [harms(slow) - harms(fast) for fast, slow in zip(*sweeps(case, sides, seeds))]
    for harm, count in Counter(harm for gained in added for harm in sorted(gained)).items():
        if count >= MOST_RUNS:
            yield f"{count} of {RUNS} seeds gain {harm}"


@law()
def second_client_keeps_elections(case: Case) -> Iterator[str]:
    """An added reader, or a second producer with acks=1, changes no election.

    Once a client waits for replies, a commit that a slow disk keeps from being applied counts as an outage."""
    require(case.has_topics or "timeout" in case.incident["clients"][0] or "disk-slow" not in actions_of(case.incident))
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
    """Returns the election figures that do not depend on the acks. A leader that loses only its followers is lost for a
    producer with acks=all, but not for one with acks=1."""
    return [name for name in ELECTION_FIGURES if name != "failover_ms" or not may_lose_only_followers(scenario)]


@law()
def acks_keep_elections(case: Case) -> Iterator[str]:
    """A producer's acks change no election. They change the failover only if a leader loses just its followers."""
    require(case.has_topics)
    other = with_workload(case, acks="1" if workload(case.incident)["acks"] == "all" else "all")
    yield from changes(case, other, figures_without_acks(case.incident))


@law()
def no_client_keeps_elections(case: Case) -> Iterator[str]:
    """Without clients, the elections are the same, unless a candidate's log decides them. Faults whose effect depends
    on the load are left out."""
    require(not actions_of(case.incident) & {"disk-stall", "disk-slow", "disk-full", "flap", "loss"})
    require(not logs_decide_elections(case))
    # A topic without a producer is judged as if one used acks=all.
    names = figures_without_acks(case.incident) if workload(case.incident).get("acks") == "1" else ELECTION_FIGURES
    yield from changes(case, case.incident | {"clients": []}, names)


@law()
def topics_equal_partitions(case: Case) -> Iterator[str]:
    """Three topics of 6 partitions have the same failover and terms as one topic of 18, if the same brokers lead them."""
    require(case.has_topics and len(case.incident["timeline"]) == 1 and "reassign" not in actions_of(case.incident))
    require(all(topic["name"] != OFFSETS for topic in case.incident["topics"]))
    (topic,), (client,) = case.incident["topics"], case.incident["clients"]
    every = ms(3 * parse_ms(client["produce"]["every"]))
    three = {"topics": [topic | {"name": name, "partitions": 6} for name in "tuv"],
             "clients": [client | {"produce": client["produce"] | {"topic": name, "every": every}} for name in "tuv"]}
    sides = {"one-topic": case.incident | {"topics": [topic | {"partitions": 18}]}, "three-topics": case.incident | three}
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
