"""Laws that compare the figures of a run with the events in its trace."""
from collections import Counter, defaultdict
from collections.abc import Iterator

from laws.case import Case, require
from laws.reading import ORDINARY_REQUEST_MS, ROUNDING_MS, Outage, figure, leader_outages, partition_outages
from laws.runner import law
from laws.writes import (actions_during, had_followers_in_sync, is_measured, leader_before, longest_gap_ms, success_times,
                         writable_until_ms)
from scenario_facts import parse_ms, workload, workloads

STALL_MARGIN_MS = 1000


def must_stop_writes(case: Case, outage: Outage) -> bool:
    if not outage.name:
        return not actions_during(case, outage, {"disk-slow", "disk-stall"})
    acks = {load["acks"] for load in workloads(case.incident) if "acks" in load and outage.name.startswith(f"{load['topic']}/")}
    return acks == {"all"} and had_followers_in_sync(case, outage.name, outage.start_ms) and \
        writable_until_ms(case, outage) == outage.start_ms


def unawaited_commits(case: Case, outage: Outage, end_ms: float) -> set[float]:
    """Returns when Raft's leader resumed with a commit, if every client had given up on what it committed until `end_ms`."""
    commands = {record["call"] for record in case.records("called") if record["kind"] != "read" and record["at_ms"] > outage.start_ms}
    served = any(record["call"] in commands and record["outcome"] == "ok" and record["at_ms"] < end_ms
                 for record in case.records("answered"))
    if outage.name or served or case.records("command_sent"):  # The default client never gives up.
        return set()
    return {record["at_ms"] for record in case.records("serving") if record["node"]}


@law()
def outage_stops_writes(case: Case) -> Iterator[str]:
    """No write that is made during an outage succeeds within it. A leader may still write in the time that
    `writable_until_ms` allows, and in these cases:

    A Raft leader that waits for its disk may commit through its followers, although it cannot reply.
    docs/measures.md: "A leader that stops applying entries, as on a slow disk, counts as lost until it resumes."

    A Raft leader that resumes for a moment may commit a command whose client has given up.
    reports/methods.md: "and has served no waiting request, that is the same failover."

    A lost partition leader acknowledges by itself with acks=1, or if it is alone in its ISR.
    docs/measures.md: "It is lost, whatever the producers' `acks`."
    """
    outages = [outage for outage in leader_outages(case.result()) if must_stop_writes(case, outage)]
    require(outages)
    for outage in outages:
        end = outage.end_ms - ORDINARY_REQUEST_MS  # The outage lasts until the leader has also stored and applied the write.
        early = [time for time in success_times(case, outage.name, outage.start_ms) if time < end]
        if early := early and sorted(set(early) - unawaited_commits(case, outage, end)):
            yield f"{len(early)} writes succeed from {early[0]:.0f} ms on, within {outage}"


@law()
def commit_gap_is_failover(case: Case) -> Iterator[str]:
    """If Raft commits nothing although its client always knows the leader, `failover_ms` covers that time. A client that
    writes to a replaced leader does not know the new one. A short stall need not count.
    reports/methods.md: "It is *stalled* once its wait exceeds twice the normal commit latency by a margin, usually 1 s"
    """
    require(not case.has_topics and not any("timeout" in client for client in case.incident["clients"]))
    commits = success_times(case, None)
    require(commits)
    term = 0
    for record in case.records("became_leader", "proposed"):
        if record["record"] == "became_leader":
            term = max(term, record["term"])
        elif record["term"] < term:
            commits.append(record["at_ms"])
    commits.sort()
    gap, failover = longest_gap_ms(commits, commits[0], case.result()["simulated_ms"]), figure(case.result(), "failover_ms")
    interval = parse_ms(workload(case.incident)["every"])
    if gap > failover + 2 * interval + STALL_MARGIN_MS:  # The client is idle on both sides.
        yield f"nothing is committed for {gap:.0f} ms, but failover_ms is {failover:.0f}"


@law()
def leaderless_time_is_failover(case: Case) -> Iterator[str]:
    """`failover_ms` covers each time in which no running broker leads a partition. A broker that waits for its disk, which
    the trace shows as a pause with `held_ns`, is running.
    docs/partitions.md: "Records wait. Heartbeats continue, so the broker stays leader."
    """
    require(case.has_topics)
    leaders: dict[int, set[str]] = defaultdict(set)
    paused: set[str] = set()
    leaderless_since: dict[int, float] = {}
    longest, failover = 0.0, figure(case.result(), "failover_ms")
    for record in case.records("partition_led", "partition_left", "paused", "resumed", "crashed"):
        if "partition" not in record:
            (paused.add if record["record"] == "paused" and not record["held_ns"] else paused.discard)(record["node"])
        elif is_measured(case, record["partition"]):
            nodes = leaders[record["partition"]]
            (nodes.add if record["record"] == "partition_led" else nodes.discard)(record["node"])
        for partition, nodes in leaders.items():
            if nodes <= paused:
                leaderless_since.setdefault(partition, record["at_ms"])
            elif partition in leaderless_since:
                longest = max(longest, record["at_ms"] - leaderless_since.pop(partition))
    if longest > failover + ROUNDING_MS:
        yield f"a partition has no leader for {longest:.0f} ms, but failover_ms is {failover:.0f}"


@law()
def follower_fault_is_no_failover(case: Case) -> Iterator[str]:
    """A fault that hits other nodes than a partition's leader causes no outage of that leader."""
    fault = case.keep_first_fault()
    require(case.has_topics and "node" in fault and case.result()["actions"])
    hit = case.result()["actions"][0]["nodes"]
    for outage in partition_outages(case.result()):
        leader = leader_before(case, str(outage.name), parse_ms(fault["at"]))
        if leader not in hit:
            yield f"{leader} led and the fault hit {' '.join(hit)}, but the list has {outage}"


def leader_changes(case: Case, skips_contested: bool) -> Counter[str]:
    """Counts how often another node took over. A contested Raft leader has committed only its first entry, and some node is
    in a higher term."""
    elected: dict[str, tuple[int, int]] = {}  # This maps a new Raft leader to its term and first index.
    leaders: dict[int | None, str] = {}
    changes: Counter[str] = Counter()
    highest_term = 0
    for record in case.records("term", "became_leader", "committed", "partition_led"):
        kind, node, partition = record["record"], record["node"], record.get("partition")
        takes_over = partition is not None and is_measured(case, partition)
        if kind == "term":
            highest_term = max(highest_term, record["term"])
        elif kind == "became_leader":
            elected[node] = record["term"], record["index"]
        elif kind == "committed" and node in elected and elected[node][0] == record["term"]:
            takes_over = record["index"] >= elected[node][1] + (skips_contested and highest_term > record["term"])
            if takes_over:
                del elected[node]
        if takes_over:
            changes["leader_changes" if partition is None else "partition.leader_changes"] += leaders.get(partition, node) != node
            leaders[partition] = node
    return changes


@law()
def leader_changes_are_counted(case: Case) -> Iterator[str]:
    """`leader_changes` and `partition.leader_changes` count how often another node took over. A Raft leader takes over
    when it first commits an entry of its term. A contested one may not count.
    reports/methods.md: "A new leader that can reach a voter in a higher term works only once it commits a command or
    survives an election timeout."
    """
    most = leader_changes(case, skips_contested=False)
    for name in ("leader_changes", "partition.leader_changes"):
        found = figure(case.result(), name)
        if found != most[name] and not leader_changes(case, skips_contested=True)[name] <= found <= most[name]:
            yield f"{name} is {found}, but the trace has {most[name]}"
