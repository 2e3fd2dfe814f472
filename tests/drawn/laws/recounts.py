"""Laws that recount terms, convergence and the ends of outages from the trace."""
from collections.abc import Iterator

from incidents import random_incident
from laws.case import Case, require
from laws.reading import ROUNDING_MS, Outage, figure, leader_outages, partition_episodes, partition_outages, row_end_ms
from laws.runner import law
from laws.variants import exact, with_steps
from laws.writes import success_times
from scenario_facts import controller_names, parse_ms


@law()
def terms_are_counted(case: Case) -> Iterator[str]:
    """`terms.begun` counts the terms in which a node asked for votes, and `leaders.count` the elections that were won."""
    terms = {record["term"] for record in case.records("campaign") if not record["prevote"]}
    for name, count in ("terms.begun", len(terms)), ("leaders.count", len(case.records("became_leader"))):
        if figure(case.result(), name) != count:
            yield f"{name} is {figure(case.result(), name)}, but the trace has {count}"


def voters_at(case: Case, at_ms: float) -> set[str]:
    """Returns the voters of a scenario that changes no members. Only an autopilot removes any, and only while they are down."""
    everyone = set(controller_names(case.incident))
    voters, index = set(everyone), 0
    down: set[str] = set()
    for record in case.records("started", "crashed", "members"):
        if record["at_ms"] > at_ms:
            break
        if record["record"] != "members":
            down = down | {record["node"]} if record["record"] == "crashed" else down - {record["node"]}
        elif record["index"] > index:
            index = record["index"]
            voters = everyone if record["voters"] == len(everyone) else voters - down if record["voters"] < len(voters) else voters
    return voters


def converged_ms(case: Case, outage: Outage) -> float:
    """Returns when all running voters first followed the leader that ended the outage, in its term, or when it failed."""
    winner = [record for record in case.records("became_leader") if record["at_ms"] <= outage.end_ms][-1]
    voters, goal = voters_at(case, outage.end_ms), (winner["node"], winner["term"])
    following: dict[str, tuple[str | None, int]] = {}  # This has the leader and the term of each running node.
    for record in case.records("started", "crashed", "follows", "term"):
        node = record["node"]
        if record["record"] == "crashed":
            following.pop(node, None)
        else:  # A node keeps its leader in a new term, until a `follows` record names another.
            following[node] = record.get("leader", following.get(node, (None, 0))[0]), record["term"]
        if winner["node"] in following and all(following.get(node, goal) == goal for node in voters):
            return max(record["at_ms"], outage.end_ms)
        if record["record"] == "crashed" and node == winner["node"] and record["at_ms"] >= outage.end_ms:
            return record["at_ms"]
    return float("inf")


@law()
def convergence_is_recounted(case: Case) -> Iterator[str]:
    """After crashes and stops, Raft's convergence lasts until the new leader works and every running voter follows it."""
    require(not case.has_topics)
    case.incident = random_incident(case.seed, ["crash", "stop", "zone", "majority"])
    outages = [outage for outage in leader_outages(case.result()) if outage.ended == "replaced"]
    require(outages and not figure(case.result(), "not_converged"))
    longest = max(converged_ms(case, outage) - outage.start_ms for outage in outages)
    if abs(longest - figure(case.result(), "convergence_ms")) > ROUNDING_MS:
        yield f"convergence_ms is {figure(case.result(), 'convergence_ms'):g}, but the trace has {longest:g}"


@law("Raft", "Kafka")
def unserved_stalls_are_one(case: Case) -> Iterator[str]:
    """If a leader hangs twice in quick succession, and its waiting clients are not served in between, there is one outage.
    reports/methods.md: "and has served no waiting request, that is the same failover."
    """
    name, start = "t/0" if case.has_topics else None, parse_ms(case.incident["timeline"][0]["at"])
    length, gap = case.chance.uniform(200, 900), 10 ** case.chance.uniform(-2, 1)
    pause = {"do": "pause", "for": exact(length)}
    case.incident = with_steps(case.incident | {"timeline": [], "duration": exact(start + 20000)},
                               pause | {"id": "first", "at": exact(start), "node": f"partition-leader:{name}" if name else "leader"},
                               pause | {"at": exact(start + length + gap), "node": "same-as:first"})
    waits = [row for row in case.result()["outages"] if row["subject"] == "client" and row["start_ms"] < start + length
             and row_end_ms(row) > start + 2 * length and (not name or row["name"] == name)]
    require(waits and not any(start + length <= time <= start + 2 * length for time in success_times(case, name)))
    case.count("stalls", case.incident)
    outages = sorted(outage for outage in leader_outages(case.result()) if outage.name == name)
    for first, second in zip(outages, outages[1:]):
        if first.ended == "resumed" and second.start_ms <= start + length + gap + ROUNDING_MS:
            yield f"{second} continues {first}"


@law()
def resumed_leader_has_worked(case: Case) -> Iterator[str]:
    """If a partition's leader comes back while it is being replaced, and acknowledges nothing, there is one outage."""
    require(case.seed % 4 == 2)
    leader = {"node": "partition-leader:t/0", "at": case.incident["timeline"][0]["at"]}
    unheard = with_steps(case.incident | {"timeline": [], "duration": exact(parse_ms(leader["at"]) + 20000)},
                         leader | {"do": "heartbeat-stop", "for": "15000ms"})
    episodes = [one for one in partition_episodes(case.run("unheard", unheard)) if one["cause"] != "start" and one["elect_ms"]]
    require(episodes)
    decided = episodes[0]["at_ms"] + episodes[0]["detect_ms"]
    case.incident = with_steps(unheard, leader | {"do": case.chance.choice(["pause", "isolate"]), "at": exact(decided - 500),
                                                  "for": exact(500 + case.chance.uniform(0, episodes[0]["elect_ms"]))})
    outages = sorted(outage for outage in partition_outages(case.result()) if outage.name == "t/0")
    require(outages)
    for first, second in zip(outages, outages[1:]):
        if first.ended == "resumed" and second.start_ms - first.end_ms < ROUNDING_MS and not any(
                one["partition"] == 0 and first.end_ms < one["at_ms"] < second.end_ms for one in case.records("acked")):
            yield f"{second} continues {first}"
