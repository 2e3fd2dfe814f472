"""Laws that relate the figures of one run to each other."""
from collections.abc import Iterator
from itertools import pairwise

from laws.case import Case, require
from laws.reading import (ORDINARY_REQUEST_MS, ROUNDING_MS, figure, leader_outages, lists_all_outages, partition_episodes,
                          partition_outages, row_end_ms, run_length_ms)
from laws.runner import law
from laws.writes import writable_until_ms
from scenario_facts import parse_ms, workloads


@law()
def phases_add_up(case: Case) -> Iterator[str]:
    """No phase is negative. Raft's phases add up to its failover, and a partition's failover includes the detection and
    the election. No failover is longer than the run."""
    result = case.result()
    for episode in result["episodes"]:
        phases = [episode.get(f"{name}_ms") for name in ("no_quorum", "detect", "prevote", "vote", "commit")]
        total = episode.get("total_ms")
        if total is not None and (None in phases or min(phases) < 0 or abs(sum(phases) - total) > ROUNDING_MS):
            yield f"the phases {phases} do not add up to {total}"
    for episode in partition_episodes(result):
        phases = [episode.get(f"{name}_ms") or 0 for name in ("detect", "elect", "publish", "produce")]
        total = episode.get("total_ms")
        if min(phases) < 0 or (total is not None and phases[0] + phases[1] > total + ROUNDING_MS):
            yield f"the phases do not fit in {episode}"
    if (result["metrics"]["failover_ms"] or 0) > run_length_ms(result):
        yield "the failover is longer than the run"


@law()
def availability_adds_up(case: Case) -> Iterator[str]:
    """`availability` is 1 less the Raft leader's listed outages as a share of the written duration without the cold start,
    and at least 0. It is 0 if the cold start lasts the whole time. Outages count up to the duration, as lengthened by waiting for a healthy cluster.
    reports/methods.md: "Waits for a healthy cluster postpone the end of `duration`, but shares and rates divide by the
    written one."
    """
    result = case.result()
    duration = min(parse_ms(case.incident["duration"]), result["simulated_ms"])  # A broken safety rule stops the run.
    require(lists_all_outages(result))
    end = duration + result.get("lengthened_ms", 0)
    lengths = [(row["cause"] == "start", min(end, row_end_ms(row)) - min(end, row["start_ms"]))
               for row in result["outages"] if row["subject"] == "leader"]
    warm = duration - sum(length for is_cold, length in lengths if is_cold)
    down = sum(length for is_cold, length in lengths if not is_cold)
    wanted = max(0, 1 - down / warm) if warm > 0 else 0
    if abs(wanted - figure(result, "availability")) > 1e-6:  # JSON has six decimals.
        yield f"availability is {figure(result, 'availability')}, but the outages leave {wanted:.6f}"


@law()
def downtime_adds_up(case: Case) -> Iterator[str]:
    """`partition.unavailable_ms` is the sum of the partitions' listed outages, and `partition.longest_outage_ms`
    is at least each of them. Both leave out the time that `writable_until_ms` allows."""
    require(case.has_topics and lists_all_outages(case.result()))
    outages, downtime = partition_outages(case.result()), figure(case.result(), "partition.unavailable_ms")
    least = sum(outage.end_ms - writable_until_ms(case, outage) for outage in outages)
    most = sum(outage.length_ms for outage in outages)
    if not least - ROUNDING_MS <= downtime <= most + ROUNDING_MS:
        yield f"partition.unavailable_ms is {downtime:.0f}, but the outages add up to between {least:.0f} and {most:.0f}"
    longest = figure(case.result(), "partition.longest_outage_ms")
    for outage in outages:
        if outage.end_ms - writable_until_ms(case, outage) > longest + ROUNDING_MS:
            yield f"partition.longest_outage_ms is {longest:.0f}, less than {outage}"


@law()
def outages_do_not_overlap(case: Case) -> Iterator[str]:
    """Raft and each partition have at most one outage at a time."""
    outages = sorted(leader_outages(case.result()), key=lambda outage: (str(outage.name), outage.start_ms))
    for first, second in pairwise(outages):
        if first.name == second.name and second.start_ms < first.end_ms - ROUNDING_MS:
            yield f"{first} overlaps {second}"


@law()
def cause_comes_first(case: Case) -> Iterator[str]:
    """An outage that begins before the first fault is `unplanned`, unless the fault held up a commit that was under way.
    reports/methods.md: "A stall is an outage from the start of the wait."
    """
    first_fault = parse_ms(case.incident["timeline"][0]["at"])
    for outage in leader_outages(case.result()):
        may_stall = not outage.name and outage.cause in ("link", "disk", "pause")
        if outage.start_ms < first_fault - (ORDINARY_REQUEST_MS if may_stall else ROUNDING_MS) and outage.cause != "unplanned":
            yield f"{outage} begins before the first fault, at {first_fault} ms"


@law()
def convergence_includes_failover(case: Case) -> Iterator[str]:
    """Convergence takes at least as long as each failover that ended with another leader."""
    result = case.result()
    replaced = [outage for outage in leader_outages(result) if outage.ended == "replaced"]
    require(replaced and result["metrics"]["convergence_ms"] is not None)
    for outage in replaced:
        if outage.length_ms > figure(result, "convergence_ms") + ROUNDING_MS:
            yield f"convergence_ms is {figure(result, 'convergence_ms'):.0f}, less than {outage}"


@law()
def terms_add_up(case: Case) -> Iterator[str]:
    """Each term has a winner, has failed, or is still being voted on when the run ends. Each leader change needs a
    winner besides the first."""
    begun, failed, won, changes = (figure(case.result(), name) for name in
                                   ("terms.begun", "terms.failed", "leaders.count", "leader_changes"))
    roles = case.records("became_[a-z]+", "crashed") if begun > failed + won else []
    candidates = list({record["node"]: record["record"] for record in roles}.values()).count("became_candidate")
    if not 0 <= begun - failed - won <= candidates or changes > max(0, won - 1):
        yield f"{begun} terms began, {failed} failed and {won} were won, with {changes} leader changes"


@law()
def election_needs_controller(case: Case) -> Iterator[str]:
    """No partition election is both decided and committed while there is no working controller."""
    outages = [outage for outage in leader_outages(case.result()) if outage.name is None]
    require(case.has_topics and outages)
    for episode in partition_episodes(case.result()):
        if episode.get("detect_ms") is not None and episode.get("elect_ms") is not None:
            decided = episode["at_ms"] + episode["detect_ms"]
            for outage in outages:
                if outage.start_ms < decided and decided + episode["elect_ms"] < outage.end_ms - ROUNDING_MS:
                    yield f"an election is decided at {decided:.0f} ms and committed within {outage}"


@law()
def safe_settings_lose_nothing(case: Case) -> Iterator[str]:
    """Raft loses no data. Nor does Kafka with acks=all, clean elections, no power failure, and more in-sync replicas than
    erased disks.
    docs/lost-data.md: "A power failure of the last ISR member can lose acknowledged records."
    docs/reference.md: "Acknowledged writes that existed only on erased disks are reported as `data-lost`."
    """
    erased = sum(fault["do"] in ("wipe", "destroy") for fault in case.incident["timeline"])
    if case.has_topics:
        require(all(load.get("acks", "all") == "all" for load in workloads(case.incident)))
        require(not figure(case.result(), "partition.unclean") and not any(fault.get("power") for fault in case.incident["timeline"]))
        require(all(erased < topic["min_insync_replicas"] for topic in case.incident["topics"]))
    if lost := figure(case.result(), "data.lost"):
        yield f"data.lost is {lost}"
