"""Laws that compare the verdict of a run with the service that client_model.py finds in its trace.

The thresholds are those of reports/methods.md, with a margin of 10 % each way: a symptom must be clear to forbid a PASS,
and a borderline one justifies a harm."""
from bisect import bisect_left
from collections import defaultdict
from collections.abc import Iterator
from itertools import chain, pairwise
from math import inf

from client_model import HEALTHY_MS, Flow, Model, Request, Span
from incidents import with_lossy_node, with_objectives, with_recurring_fault
from laws.case import Case, require
from laws.client_figures import durations, model_of, windows_of
from laws.reading import ROUNDING_MS, harms, row_end_ms
from laws.runner import law
from scenario_facts import (Json, actions_of, controller_names, election_timeout_ms, faults_of, has_topics, ms, node_names,
                            ordinary_failover_ms, parse_ms, workloads)

CLEAR, BORDERLINE = 1.1, 0.9
LONGEST_LIMIT_MS = 60000
REDIAL_MS = 120000
MEMBERSHIP_CHANGES = {"add-node", "remove-node", "replace-node"}
BURST_MS = 50  # Replies that are closer together arrive in one burst.
NODE_FAILURES = {"crash", "stop", "restart", "wipe", "destroy", "pause", "isolate", "partition", "disk-stall", "disk-full",
                 "new-address", "apply-stall"}
# Each harm to clients needs one of these symptoms.
SYMPTOMS = {"client-outage": {"long wait", "frequent outages"}, "clients-unserved": {"long wait"}, "backlog": {"backlog"},
            "requests-failed": {"frequent failures"}, "records-dropped": {"dropped record"}}


def interval_ms(scenario: Json, flow: Flow) -> float:
    """Returns the time between the flow's requests. For a consumer, that is the time between one partition's records."""
    load = scenario["clients"][flow.client - 1][flow.kind]
    every = parse_ms(load["every"]) if "every" in load else max(parse_ms(one.get("every", "0ms")) for one in workloads(scenario))
    return every * next((topic["partitions"] for topic in scenario.get("topics", []) if topic["name"] == load.get("topic")), 1)


def limit_ms(scenario: Json, flow: Flow, after_failure: bool) -> float:
    """A wait's limit "is an ordinary failover plus the request interval. If a leader, or a node that the client asked,
    failed meanwhile, the client's `timeout` is added." It "adds up to 10 s, or 30 s for Kafka, and at most 60 s with the failover"."""
    client, most = scenario["clients"][flow.client - 1], 30000 if has_topics(scenario) else 10000
    timeout = min(most, parse_ms((client[flow.kind] if has_topics(scenario) else client).get("timeout", ms(most))))
    failover = min(LONGEST_LIMIT_MS, ordinary_failover_ms(scenario) + after_failure * timeout)
    return max(HEALTHY_MS, failover + interval_ms(scenario, flow))


def node_failed(scenario: Json, result: Json, model: Model, flow: Flow, time: Span) -> bool:
    """Returns whether "a leader, or a node that the client asked, failed meanwhile". That is Raft's leader, or one of the
    client's topic. A consumer also asks its group's coordinator."""
    topics = {scenario["clients"][flow.client - 1][flow.kind].get("topic"), *["__consumer_offsets"] * (flow.kind == "consume")}
    asked = {one.node for one in flow.requests if time.start <= one.sent <= time.end}
    asked |= {broker for topic in topics for broker in model.leaders.get(topic, ())}
    failures = [(row["start_ms"], row_end_ms(row)) for row in result["outages"]
                if row["subject"] == "leader" or row["subject"] != "client" and row["name"].rpartition("/")[0] in topics]
    failures += [(one["at_ms"], one["end_ms"] or inf) for one in result["actions"]
                 if one["do"] in NODE_FAILURES and "at_ms" in one and (one["do"] == "partition" or asked & set(one["nodes"]))]
    return any(start < time.end and time.start <= end for start, end in failures)


def long_wait(scenario: Json, result: Json, model: Model, flow: Flow, scale: float) -> str | None:
    """A slow record can also justify a harm: "A slow reply counts as a wait too." An acknowledgement of an earlier record
    ends the wait, but does not show that the partition accepts writes."""
    slow_records = model.slow_replies(flow, Span()) if scale == BORDERLINE and flow.kind == "produce" else ()
    for time, length in chain(model.waits(flow), slow_records):
        if scale == BORDERLINE:  # Only its next record shows a client that a partition has stalled.
            is_long = length.high + interval_ms(scenario, flow) > scale * ordinary_failover_ms(scenario)
        else:  # A consumer's fetch is sent before its record exists, so an earlier failure may hold it up.
            asked = Span(time.start - (30000 if flow.kind == "consume" else interval_ms(scenario, flow)), time.end)
            is_long = length.low > ordinary_failover_ms(scenario) and \
                length.low > scale * limit_ms(scenario, flow, node_failed(scenario, result, model, flow, asked))
        if is_long:
            return f"from {time.start:.0f} to {time.end:.0f} ms"
    return None


def frequent_outages(case: Case, model: Model, flow: Flow, scale: float) -> str | None:
    """Finds where "Four or more outages together exceed the downtime budget", which is a tenth of their period, "plus 10 s or
    ten election timeouts, whichever is less". It ignores "outages under 100 ms". Verdicts include the extra time, but
    "shares of time [...] do not". The time in which a producer or rotating client "has yet to try a partition or node that
    works [...] never counts against the downtime budget"."""
    load, interval = case.incident["clients"][flow.client - 1][flow.kind], interval_ms(case.incident, flow)
    untried = interval * (len(node_names(case.incident)) - 1) if load.get("ask") == "any" else \
        interval if flow.kind == "produce" and not flow.partition else 0
    # A partition's outage may begin just after one record, and only its next record shows it.
    unseen = interval if flow.partition else 0
    total, count, first, duration = 0.0, 0, 0.0, durations(case)[1]
    for time, length in model.waits(flow):
        if time.start <= duration and length.low - untried >= HEALTHY_MS * scale if scale == CLEAR else length.high >= 100 * scale:
            if total <= (time.start - first) / 10:
                total, count, first = 0.0, 0, time.start
            total, count = total + (length.low - untried if scale == CLEAR else length.high + unseen), count + 1
            if count >= 4 and total - (time.end - first) / 10 > min(10000, 10 * election_timeout_ms(case.incident)) * scale:
                return f"{count} from {first:.0f} to {time.end:.0f} ms"
    return None


def round_ms(scenario: Json, flow: Flow) -> float:
    """A round is "half a wait's limit, or the time of 20 requests if that is longer"."""
    load = scenario["clients"][flow.client - 1][flow.kind]
    return max(limit_ms(scenario, flow, True) / 2, 20 * parse_ms(load["every"]))


def may_have_fault(result: Json, node: str | None, time: Span) -> bool:
    """Failures at a node do not count "during a fault on it, and for up to two minutes after". A fault on another node may
    hit their link, but only for twice its length after its end."""
    for action in (action for action in result["actions"] if "at_ms" in action and action["at_ms"] <= time.end):
        end = action["end_ms"] or inf
        if node in action["nodes"] or not action["nodes"] or action["do"] == "partition":
            end += REDIAL_MS
        else:
            end += 2 * (end - action["at_ms"])
        if time.start <= end:
            return True
    return False


def is_failing(requests: list[Request], failed: list[Request]) -> bool:
    return 20 * len(failed) > CLEAR * len(requests)


def is_clearly_bad_round(case: Case, flow: Flow, requests: list[Request], time: Span) -> bool:
    """Requests to faulty nodes count only if "most of the voters that the client asked fail so". The model does not
    follow membership, so it leaves that open for a cluster with learners or spare nodes."""
    failed = [one for one in requests if not one.ok and (one.led_since < inf or flow.kind == "produce")]
    if not any(one.ok for one in requests) or not is_failing(requests, failed):
        return False
    if flow.kind == "produce":
        return True
    voters, asked = set(controller_names(case.incident)), {one.node for one in requests}
    failing = [node for node in asked
               if is_failing([one for one in requests if one.node == node], [one for one in failed if one.node == node])]
    if asked <= voters and actions_of(case.incident).isdisjoint(MEMBERSHIP_CHANGES) and 2 * len(failing) > len(asked):
        return True
    healthy = {node for node in voters if not may_have_fault(case.result(), node, time)}
    return is_failing(requests, [one for one in failed if one.node in healthy])


def clearly_frequent_failures(case: Case, flow: Flow, ended: list[Request]) -> str | None:
    """Finds where "Over 5 % of a client's requests fail in consecutive rounds, for longer than two rounds". The symptom is
    clear if it lasts for four rounds, wherever in that time a round begins."""
    length, steps = round_ms(case.incident, flow), 4
    sent, first = [one.sent for one in ended], 0.0
    for step in range(int(steps * sent[-1] / length) if sent else 0):
        time = Span(step * length / steps, (step / steps + 1) * length)
        if not is_clearly_bad_round(case, flow, ended[bisect_left(sent, time.start):bisect_left(sent, time.end)], time):
            first = time.end
        elif time.end - first >= 4 * length:
            return f"from {first:.0f} to {time.end:.0f} ms"
    return None


def borderline_frequent_failures(scenario: Json, flow: Flow, ended: list[Request]) -> str | None:
    """Finds two failures that are nearly two rounds apart, with nearly 5 % of failures between them."""
    failures, length = [i for i, one in enumerate(ended) if not one.ok], round_ms(scenario, flow)
    for position, first in enumerate(failures):
        for count, last in enumerate(failures[position:], 1):
            if ended[last].sent - ended[first].sent > 2 * length * BORDERLINE and 20 * count > (last - first + 1) * BORDERLINE:
                return f"from {ended[first].sent:.0f} to {ended[last].sent:.0f} ms"
    return None


def backlog(scenario: Json, flow: Flow, ended: list[Request], scale: float) -> str | None:
    """Finds where "Most successful requests take over 1 s, for longer than an ordinary failover". Replies in one burst "count
    as at most one slow reply for `backlog`, which needs three". A consumed record needs a write and a fetch, so it may take
    twice as long. One quick success ends a clear backlog. A borderline one ends at four in a row, once most were quick."""
    slow_ms = HEALTHY_MS * scale * (2 if flow.kind == "consume" else 1)
    slow: list[float] = []  # These are the times of the period's slow replies.
    quick = in_a_row = 0
    for one in sorted((one for one in ended if one.ok), key=lambda one: one.ended):
        if one.ended - one.sent <= slow_ms:
            quick, in_a_row = quick + bool(slow), in_a_row + 1
            if scale == CLEAR or in_a_row >= 4 and quick >= len(slow):
                slow, quick = [], 0
            continue
        slow.append(one.ended)
        in_a_row = 0
        if one.ended - slow[0] > ordinary_failover_ms(scenario) * scale and \
                (scale == BORDERLINE or sum(later - earlier > BURST_MS for earlier, later in pairwise(slow)) >= 2):
            return f"from {slow[0]:.0f} to {one.ended:.0f} ms"
    return None


def whole_producers(model: Model) -> list[Flow]:
    """Returns each producer's records for all partitions as one flow."""
    records: dict[int, list[Request]] = defaultdict(list)
    for flow in model.flows:
        if flow.kind == "produce" and flow.has_replies:
            records[flow.client] += flow.requests
    return [Flow(client, "produce", None, True, sorted(own, key=lambda one: one.sent)) for client, own in records.items()]


def symptoms(case: Case, scale: float) -> dict[str, str]:
    """Returns where the clients of the incident had each symptom."""
    scenario, model = case.incident, model_of(case)
    found: dict[str, str] = {}
    for flow in model.flows + whole_producers(model):
        warm = model.warm(flow).high if scale == CLEAR else model.warm(flow).low
        ended = [one for one in flow.requests if one.sent >= warm and one.ended < inf]
        seen = {"long wait": long_wait(scenario, case.result(), model, flow, scale),
                "frequent outages": frequent_outages(case, model, flow, scale),
                "backlog": backlog(scenario, flow, ended, scale)}
        if flow.has_replies and not flow.partition:
            seen["frequent failures"] = clearly_frequent_failures(case, flow, ended) if scale == CLEAR else \
                borderline_frequent_failures(scenario, flow, ended)
        if flow.has_replies and flow.kind == "produce":
            seen["dropped record"] = next((f"at {one.ended:.0f} ms" for one in flow.requests if not one.ok and one.ended < inf), None)
        found |= {symptom: f"{flow}, {where}" for symptom, where in seen.items() if where}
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


@law("PASS", "long wait")
def verdict_matches_service(case: Case) -> Iterator[str]:
    """A run does not pass if a client had a long wait, frequent outages or failures, a backlog, or dropped a record.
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
    model = model_of(case)
    prompt = [flow for flow in model.flows if all(one.ok and one.ended - one.sent < HEALTHY_MS or model.end - one.sent < HEALTHY_MS
                                                  for one in flow.requests if one.sent >= model.warm(flow).high)]
    require(any(flow.kind == "propose" for flow in prompt))
    impossible = {"no-leader", "long-outage", *["not-survived"] * (len(prompt) == len(model.flows))}
    for harm in sorted(harms(case.result()) & impossible):
        yield f"every request succeeds promptly, but the run has the harm {harm}"


@law("met")
def met_objective_matches_model(case: Case) -> Iterator[str]:
    """A run meets no objective on waits, failed requests or the highest latency that the model misses."""
    model, windows = model_of(case), windows_of(case)
    for objective in case.run("objectives", with_objectives(case.incident))["objectives"]:
        metric, _, window = objective["name"].partition("@")
        if objective["answer"] != "met":
            continue
        right = model.longest_wait(windows.get(window, Span()))[0] if metric == "client.wait_ms" else \
            model.failed_share(*durations(case)) if metric == "client.failed_share" else \
            model.latency(1, Span(), *durations(case)) if metric == "request.latency_ms.max" else None
        case.counts["met"] += right is not None
        if right and right.low > objective["limit"] + ROUNDING_MS:
            yield f"{objective['name']} is at least {right.low:g}, but its limit of {objective['limit']:g} is met"


@law()
def untested_objective_is_no_pass(case: Case) -> Iterator[str]:
    """A run does not pass its objective on waits if every request ended before the first fault."""
    require(case.seed % 10 == 1 and any(item["do"] != "propose" for item in faults_of(case.incident)))
    first_fault = parse_ms(case.incident["timeline"][0]["at"])
    case.incident |= {"clients": [{"propose": {"every": "100ms", "until": ms(first_fault * 0.8)}, "timeout": "200ms"}],
                      "objectives": {"client.wait_ms": "<= 60s"}}
    model = model_of(case)
    require(all(one.ended < model.first_action < inf for flow in model.flows for one in flow.requests))
    if case.result()["judgement"]["word"] == "PASS":
        yield "the run passes, although no request met a fault"


@law()
def met_objective_needs_no_repair(case: Case) -> Iterator[str]:
    """If a run meets its objective on waits although its fault lasts until it is repaired, a later repair prolongs no wait
    beyond that limit."""
    fault = case.keep_first_fault()
    require(case.seed % 4 == 3 and "for" in fault and fault["do"] in NODE_FAILURES)
    limit = 2 * LONGEST_LIMIT_MS
    case.incident |= {"timeline": [fault | {"until_repaired": True}], "objectives": {"client.wait_ms": f"<= {ms(limit)}"}}
    require(case.result()["objectives"][0]["answer"] == "met")
    case.incident |= {"timeline": [fault | {"for": ms(parse_ms(fault["for"]) + limit)}],
                      "duration": ms(parse_ms(case.incident["duration"]) + limit)}
    wait, where = model_of(case).longest_wait()
    if wait.low > limit:
        yield f"the objective is met, but a later repair gives {where}"
