"""Laws that compare the verdict of a run with the service that client_reference.py finds in its trace. Times are in ns.

The thresholds are those of reports/methods.md, with a margin of 10 % each way: a symptom must be clear to forbid a PASS,
and a borderline one justifies a harm."""
from bisect import bisect_left, bisect_right
from collections import defaultdict
from collections.abc import Iterator
from itertools import pairwise
from math import inf

from client_reference import OK, SECOND, UNDER_WAY, Flow, Request, Run, Span, overlap
from incidents import with_lossy_node, with_objectives, with_recurring_fault
from laws.case import Case, require
from laws.client_figures import MS, reference_of, windows_of
from laws.reading import ROUNDING_MS, harms
from laws.runner import law
from scenario_facts import (ZONES, Json, actions_of, controller_names, election_timeout_ms, faults_of, ms, node_names,
                            ordinary_failover_ms, parse_ms, workloads)

CLEAR, BORDERLINE = 1.1, 0.9
LONGEST_LIMIT_MS = 60000
REDIAL_MS = 120000
MEMBERSHIP_CHANGES = {"add-node", "remove-node", "replace-node"}
NODE_FAILURES = {"crash", "stop", "restart", "wipe", "destroy", "pause", "isolate", "partition", "disk-stall", "disk-full",
                 "new-address", "apply-stall"}
# Each harm to clients needs one of these symptoms.
SYMPTOMS = {"client-outage": {"long silence", "frequent outages"}, "clients-unserved": {"long silence"}, "backlog": {"backlog"},
            "requests-failed": {"frequent failures"}, "records-dropped": {"dropped record"}}


def when(start: float, end: float) -> str:
    return f"from {start / MS:.0f} to {end / MS:.0f} ms"


def failover(case: Case) -> int:
    return max(SECOND, ordinary_failover_ms(case.incident) * MS)


def interval(case: Case, flow: Flow) -> float:
    """Returns the time between the flow's requests. A consumer's are the records of its topic's slowest producer."""
    clients = reference_of(case).clients
    own = clients[flow.client]
    every = own["read_every_ns"] if flow.kind == "read" else own.get("every_ns") or \
        max(one.get("every_ns", 0) for one in clients.values() if one["topic"] == own["topic"])
    return every * next((topic["partitions"] for topic in case.incident.get("topics", []) if flow.partition and topic["name"] == own["topic"]), 1)


def limit(case: Case, flow: Flow) -> float:
    """A silence's limit "is an ordinary failover plus the client's `timeout`, together at most 60 s, plus its request interval"."""
    timeout = min(reference_of(case).clients[flow.client]["timeout_ns"] or 0, (30 if case.has_topics else 10) * SECOND)
    return min(LONGEST_LIMIT_MS * MS, failover(case) + timeout) + interval(case, flow)


def silences(flow: Flow) -> Iterator[tuple[Span, float]]:
    """Yields each "part of a wait in which no request of the flow succeeded", after the cold start, and its length."""
    successes = sorted(one.ended for one in flow.requests if one.outcome == OK)
    seen_until = flow.warm
    for (start, end), pause in sorted(flow.waits()):
        start = max(start, seen_until)
        if start < end:
            seen_until = end
            for part in pairwise([start, *successes[bisect_right(successes, start):bisect_left(successes, end)], end]):
                yield part, part[1] - part[0] - overlap(pause, part)


def long_silence(case: Case, flow: Flow, scale: float) -> str | None:
    """It is also a harm if "a partition cannot acknowledge for an ordinary failover", which only its next record shows."""
    least = scale * failover(case) - interval(case, flow) if scale == BORDERLINE and case.has_topics else scale * limit(case, flow)
    return next((when(*time) for time, length in silences(flow) if length > least), None)


def frequent_outages(case: Case, flow: Flow, scale: float) -> str | None:
    """Finds where "Four or more outages together exceed the downtime budget", which is a tenth of their period, "plus 10 s or
    ten election timeouts, whichever is less". "A silence counts if it exceeds the request interval by 1 s." A partition's own
    outages count from 100 ms, and may begin just after a record."""
    every, budget = interval(case, flow), min(10000, 10 * election_timeout_ms(case.incident)) * MS * scale
    least, added = (100 * MS, every) if scale == BORDERLINE and case.has_topics else (SECOND + every, -every)
    total, count, first = 0.0, 0, 0.0
    for (start, end), length in silences(flow):
        if length >= least * scale and (start <= reference_of(case).duration or scale == BORDERLINE):
            if total <= (start - first) / 10:
                total, count, first = 0.0, 0, start
            total, count = total + length + added, count + 1
            if count >= 4 and total - (end - first) / 10 > budget:
                return f"{count} {when(first, end)}"
    return None


def round_length(case: Case, flow: Flow) -> float:
    """A round is "half a silence's limit, or the time of 20 requests if that is longer"."""
    return max(limit(case, flow) / 2, 20 * interval(case, flow))


def may_have_fault(result: Json, node: str | None, time: Span) -> bool:
    """Failures at a node are excused "during its fault, and for two minutes of redialling after it". A fault on another node may
    hit their link, but only for twice its length after its end."""
    for action in (action for action in result["actions"] if "at_ms" in action and action["at_ms"] * MS <= time[1]):
        end = action["end_ms"] or inf
        if node in action["nodes"] or not action["nodes"] or action["do"] == "partition":
            end += REDIAL_MS
        else:
            end += 2 * (end - action["at_ms"])
        if time[0] <= end * MS:
            return True
    return False


def is_failing(requests: list[Request], failed: list[Request]) -> bool:
    return 20 * len(failed) > CLEAR * len(requests)


def is_clearly_bad_round(case: Case, flow: Flow, requests: list[Request], time: Span) -> bool:
    """Only failures "while a leader worked" count, and at faulty nodes only if "most of the voters asked fail so". The law
    does not follow membership, so it leaves that open for a cluster with learners or spare nodes."""
    failed = [one for one in requests if one.outcome != OK]
    if len(failed) == len(requests) or not is_failing(requests, failed):
        return False
    if flow.kind == "produce":
        return True
    outages = [(row["start_ms"] * MS, (row["end_ms"] or inf) * MS) for row in case.result()["outages"] if row["subject"] == "leader"]
    failed = [one for one in failed if not any(start <= one.ended and one.sent <= end for start, end in outages)]
    voters, asked = set(controller_names(case.incident)), {one.node for one in requests}
    failing = [node for node in asked
               if is_failing([one for one in requests if one.node == node], [one for one in failed if one.node == node])]
    if asked <= voters and actions_of(case.incident).isdisjoint(MEMBERSHIP_CHANGES) and 2 * len(failing) > len(asked):
        return is_failing(requests, failed)
    healthy = {node for node in voters if not may_have_fault(case.result(), node, time)}
    return is_failing(requests, [one for one in failed if one.node in healthy])


def clearly_frequent_failures(case: Case, flow: Flow, ended: list[Request]) -> str | None:
    """Finds where "Over 5 % of a client's requests fail in three consecutive" rounds. The symptom is clear if it lasts for four
    rounds, wherever in that time a round begins."""
    length, steps = round_length(case, flow), 4
    sent, first = [one.sent for one in ended], 0.0
    for step in range(int(steps * sent[-1] / length) if sent else 0):
        start, end = step * length / steps, (step / steps + 1) * length
        if not is_clearly_bad_round(case, flow, ended[bisect_left(sent, start):bisect_left(sent, end)], (start, end)):
            first = end
        elif end - first >= 4 * length:
            return when(first, end)
    return None


def borderline_frequent_failures(case: Case, flow: Flow, ended: list[Request]) -> str | None:
    """Finds two failures that are nearly a round apart, with nearly 5 % of failures between them."""
    failures, length = [i for i, one in enumerate(ended) if one.outcome != OK], round_length(case, flow)
    for position, first in enumerate(failures):
        for count, last in enumerate(failures[position:], 1):
            if ended[last].sent - ended[first].sent > length * BORDERLINE and 20 * count > (last - first + 1) * BORDERLINE:
                return when(ended[first].sent, ended[last].sent)
    return None


def backlog(case: Case, flow: Flow, ended: list[Request], scale: float) -> str | None:
    """Finds where "Most successes take over 1 s, or 2 s for a consumer, in four consecutive thirds of an ordinary failover that
    have any". A clear backlog has five. A consumer's records of one fetch are one success."""
    length, slow = failover(case) // 3, SECOND * scale * (2 if flow.kind == "consume" else 1)
    successes = [(one.ended, one.sent) for one in ended if one.outcome == OK]
    rounds: dict[float, list[bool]] = defaultdict(list)
    for end, sent in sorted(dict(reversed(successes)).items() if flow.kind == "consume" else successes):
        rounds[end // length].append(end - sent > slow)
    in_a_row = 0
    for number, are_slow in rounds.items():
        in_a_row = in_a_row + 1 if 2 * sum(are_slow) > len(are_slow) else 0
        if in_a_row >= (5 if scale == CLEAR else 4):
            return f"until {(number + 1) * length / MS:.0f} ms"
    return None


def whole_producers(run: Run) -> list[Flow]:
    """Returns each producer's records for all partitions as one flow."""
    flows: dict[int, Flow] = {}
    for flow in (flow for flow in run.flows if flow.kind == "produce"):
        whole = flows.setdefault(flow.client, Flow(flow.client, "produce", None, flow.has_replies, [], flow.warm, flow.end))
        whole.requests, whole.warm = sorted(whole.requests + flow.requests, key=lambda one: one.sent), min(whole.warm, flow.warm)
    return list(flows.values())


def symptoms(case: Case, scale: float) -> dict[str, str]:
    """Returns where the clients of the incident had each symptom."""
    run = reference_of(case)
    found: dict[str, str] = {}
    for flow in run.flows + whole_producers(run):
        ended = [one for one in flow.requests if one.sent >= flow.warm and one.outcome != UNDER_WAY]
        seen = {"long silence": long_silence(case, flow, scale), "frequent outages": frequent_outages(case, flow, scale),
                "backlog": backlog(case, flow, ended, scale)}
        if flow.has_replies and not flow.partition:
            seen["frequent failures"] = (clearly_frequent_failures if scale == CLEAR else borderline_frequent_failures)(case, flow, ended)
        if flow.has_replies and flow.kind == "produce":
            seen["dropped record"] = next((when(one.sent, one.ended) for one in flow.requests if one.outcome not in (OK, UNDER_WAY)), None)
        found |= {symptom: f"client {flow.client} ({flow.partition or flow.kind}), {where}" for symptom, where in seen.items() if where}
    return found


def is_unseen_by_design(scenario: Json, harm: Json) -> bool:
    """Returns whether the harm is about an isolated leader, which still acknowledges records that are not replicated.
    docs/measures.md: "It is lost, whatever the producers' `acks`."
    """
    return "that was cut off acknowledged" in harm["text"] and any(load.get("acks", "all") != "all" for load in workloads(scenario))


def verdict_differs(case: Case) -> Iterator[str]:
    result, clear = case.result(), symptoms(case, CLEAR)
    case.counts.update([*clear, "PASS" if result["judgement"]["word"] == "PASS" else "no PASS"])
    if result["judgement"]["word"] == "PASS":
        yield from (f"the run passes, despite {symptom}: {where}" for symptom, where in clear.items())
    # A trace does not show a group's commits of its offsets.
    reported = [harm for harm in result["harms"] if harm["name"] in SYMPTOMS and "offsets" not in harm["text"]
                and not is_unseen_by_design(case.incident, harm)]
    borderline = symptoms(case, BORDERLINE) if reported else {}
    yield from (f"no client sees {harm['name']}: {harm['text']}" for harm in reported if SYMPTOMS[harm["name"]].isdisjoint(borderline))


@law("PASS", "long silence")
def verdict_matches_service(case: Case) -> Iterator[str]:
    """A run does not pass if a client had a long silence, frequent outages or failures, a backlog, or dropped a record.
    And a run has a harm to clients only if some client had that symptom."""
    yield from verdict_differs(case)


@law("frequent outages", "frequent failures")
def verdict_matches_recurring_trouble(case: Case) -> Iterator[str]:
    """The same holds if the leader fails again and again, or if the client sits beside a node whose links lose packets."""
    require(case.seed % 4 == 1 or case.seed % 8 == 0)
    if case.seed % 8 == 1:
        client = {"propose": {"every": "100ms", "ask": "any"}, "timeout": "300ms", "at": "n1"}
        case.incident = with_lossy_node(case.incident, "n1") | {
            "clients": [client], "duration": ms(parse_ms(case.incident["duration"]) + 4 * ordinary_failover_ms(case.incident))}
    else:
        case.incident = with_recurring_fault(case.incident)
    yield from verdict_differs(case)


@law("crash", "pause", "isolate")
def brief_fault_hides_no_bad_links(case: Case) -> Iterator[str]:
    """If one node's permanently bad links cause `requests-failed`, a crash, pause or isolation of another node for 1 s does
    not remove that harm."""
    require(not case.has_topics)  # A producer does not choose among nodes.
    lossy, other = case.chance.sample(controller_names(case.incident), 2)
    client = {"propose": {"every": "100ms", "ask": "any"}, "timeout": case.chance.choice(["300ms", "1s", "5s"])}
    duration = case.chance.choice([60000, 100000, 200000])
    scenario = with_lossy_node(case.incident, lossy) | {
        "clients": [*case.incident["clients"], client], "timeline": [], "duration": ms(duration)}
    require("requests-failed" in harms(case.run("bad-links", scenario)))
    start = ms(case.chance.uniform(0.05, 0.5) * duration)
    for action in "crash", "pause", "isolate":
        case.counts[action] += 1
        after = case.run(action, scenario | {"timeline": [{"at": start, "do": action, "node": other, "for": "1s"}]})
        if "requests-failed" not in harms(after):
            yield f"{action} of {other} at {start} hides the failures at {lossy}; the harms are {sorted(harms(after))}"


@law()
def prompt_service_has_quorum(case: Case) -> Iterator[str]:
    """If every request of a writing Raft client succeeds within 1 s, the run has no harm that needs a missing leader.
    If that holds for all clients, the cluster also survived."""
    run = reference_of(case)
    prompt = [flow for flow in run.flows if all(one.outcome in (OK, UNDER_WAY) and min(one.ended, flow.end) - one.sent < SECOND
                                                for one in flow.requests if one.sent >= flow.warm)]
    require(any(flow.kind == "propose" for flow in prompt))
    impossible = {"no-leader", "long-outage", *["not-survived"] * (len(prompt) == len(run.flows))}
    for harm in sorted(harms(case.result()) & impossible):
        yield f"every request succeeds promptly, but the run has the harm {harm}"


@law("Raft", "Kafka")
def slow_service_is_no_outage(case: Case) -> Iterator[str]:
    """A lasting delay that fails no request never gives `clients-unserved`."""
    start = parse_ms(case.incident["timeline"][0]["at"])
    slow = f"zone:{case.chance.choice(ZONES[:2])}" if case.chance.random() < 0.6 else case.chance.choice(node_names(case.incident))
    delay = {"at": ms(start), "do": "delay", "from": slow, "both": True,
             "add": ms(election_timeout_ms(case.incident) * case.chance.uniform(0.02, 0.25))}
    case.incident |= {"timeline": [delay], "duration": ms(start + ordinary_failover_ms(case.incident) * case.chance.uniform(0.1, 2))}
    require(not case.result()["metrics"]["client.failed_share"])
    case.count("slow", case.incident)
    yield from (harm["text"] for harm in case.result()["harms"] if harm["name"] == "clients-unserved")


@law("met")
def met_objective_matches_reference(case: Case) -> Iterator[str]:
    """A run meets no objective on waits, failed requests or the highest latency that the reference misses."""
    run = reference_of(case)
    figures = {f"client.wait_ms{name}": run.wait(window) / MS for name, window in windows_of(case).items()}
    figures |= {"client.failed_share": run.failed_share(), "request.latency_ms.max": (run.latency(1) or 0) / MS}
    for objective in case.run("objectives", with_objectives(case.incident))["objectives"]:
        if objective["answer"] == "met" and objective["name"] in figures:
            case.counts["met"] += 1
            if figures[objective["name"]] > objective["limit"] + ROUNDING_MS:
                yield f"{objective['name']} is {figures[objective['name']]:g}, but its limit of {objective['limit']:g} is met"


@law()
def untested_objective_is_no_pass(case: Case) -> Iterator[str]:
    """A run does not pass its objective on waits if every request ended before the first fault."""
    require(case.seed % 10 == 1 and any(item["do"] != "propose" for item in faults_of(case.incident)))
    first_fault = parse_ms(case.incident["timeline"][0]["at"])
    case.incident |= {"clients": [{"propose": {"every": "100ms", "until": ms(first_fault * 0.8)}, "timeout": "200ms"}],
                      "objectives": {"client.wait_ms": "<= 60s"}}
    require(case.records("action_begin") and all(one.ended < first_fault * MS for _, one in reference_of(case).requests(inf)))
    if case.result()["judgement"]["word"] == "PASS":
        yield "the run passes, although no request met a fault"


@law()
def met_objective_needs_no_repair(case: Case) -> Iterator[str]:
    """If a run meets its objective on waits although its fault lasts until it is repaired, a later repair prolongs no wait
    beyond that limit."""
    fault = case.keep_first_fault()
    require(case.seed % 4 == 3 and "for" in fault and fault["do"] in NODE_FAILURES)
    most = 2 * LONGEST_LIMIT_MS
    case.incident |= {"timeline": [fault | {"until_repaired": True}], "objectives": {"client.wait_ms": f"<= {ms(most)}"}}
    require(case.result()["objectives"][0]["answer"] == "met")
    case.incident |= {"timeline": [fault | {"for": ms(parse_ms(fault["for"]) + most)}],
                      "duration": ms(parse_ms(case.incident["duration"]) + most)}
    if (wait := reference_of(case).wait() / MS) > most:
        yield f"the objective is met, but a later repair gives a wait of {wait:.0f} ms"
