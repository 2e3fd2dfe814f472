"""Specifies the clients' waits, failed requests and latencies, from the trace of a run. Times are in ms.

Each figure is a range. It is a single value unless the trace cannot decide a rule of the manual, and that rule is then
quoted. The scenario gives only what a trace does not repeat: `acks`, `until`, `until_repaired` and what consumers read."""
import json
import re
from bisect import insort
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from math import ceil, inf
from typing import NamedTuple

from scenario_facts import Json, faults_of, parse_ms

COLD_START_MS, JOIN_MS, HEALTHY_MS = 3000, 5000, 1000
# These faults hold something up only if they are strong enough.
SLOWDOWNS = {"slow", "disk-slow", "delay", "reorder", "hold", "loss", "drop", "duplicate", "clock-drift", "disk-lie"}


class Range(NamedTuple):
    low: float
    high: float


class Span(NamedTuple):
    start: float = 0
    end: float = inf

    def within(self, other: "Span") -> "Span":
        start = max(self.start, other.start)
        return Span(start, max(start, min(self.end, other.end)))

    @property
    def length(self) -> float:
        return self.end - self.start


NEVER = Span(0, 0)


@dataclass
class Request:
    sent: float
    led_since: float = inf  # When it was sent, a leader had been working since this time.
    node: str | None = None  # A Raft client sent it to this node.
    ended: float = inf
    ok: bool = False
    # "A slow reply is no wait if another node answered a later request first, during the slow node's allowance
    # for a fault." The trace does not show which nodes a fault affected.
    maybe_overtaken: bool = False
    maybe_repaired: bool = False  # "A request counts as failed if it fails in the rerun."
    is_timed: bool = True  # This is false with acks=0, and if a default client's later command succeeded first.


class Wait(NamedTuple):
    """A time without a success. "A Raft client's idle time is no wait": that is the pause before the request that ended
    the wait. While no leader worked, the client may have been spared a failure, so that part may count."""
    time: Span
    pause: Span = NEVER
    idle: Span = NEVER  # This is the part of the pause in which a leader worked.
    is_sure: bool = True


@dataclass
class Flow:
    """One client's commands or reads, or the records that it produces to one partition or consumes from it."""
    client: int
    kind: str  # This is "propose", "read", "produce" or "consume".
    partition: str | None
    has_replies: bool
    requests: list[Request] = field(default_factory=list)
    withdrawn: list[Request] = field(default_factory=list)  # The default client sent these to a node that did not run.
    stops: float = inf  # This is the client's `until`.

    def __str__(self) -> str:
        return f"client {self.client} ({self.kind}{f' {self.partition}' if self.partition else ''})"

    def ends_pause(self, request: Request, since: float, pause: Span) -> bool:
        """Idle time "is the pause before the request that ends the wait". The default client may have had none: an earlier
        command was still under way, or a later one was committed at the same time."""
        return self.has_replies or request.sent == pause.end and not any(
            one.ok and one is not request and (since <= one.sent < request.sent or one.ended == request.ended)
            for one in self.requests + self.withdrawn)

    def waits(self, end: float) -> Iterator[Wait]:
        """A wait "starts when a client sends a request, and ends when that request or another one succeeds". A partition's
        records queue, so those that remain begin the next wait."""
        end, is_raft = min(end, self.stops) if self.kind == "consume" else end, self.kind in ("propose", "read")
        events = [(one.sent, i, False) for i, one in enumerate(self.requests) if one.sent <= end]
        events += [(one.ended, i, True) for i, one in enumerate(self.requests) if one.ended <= end]
        since, last, pending, pause, idle = inf, 0.0, 0, NEVER, NEVER
        for now, i, ends in sorted(events):
            request = self.requests[i]
            if not ends and is_raft and since < inf and not pending:
                pause = Span(last, now)
                idle = pause.within(Span(min(now, request.led_since)))
            if ends and request.ok and since < inf:
                yield Wait(Span(since, now), pause, idle if idle == NEVER or self.ends_pause(request, since, pause) else NEVER)
            pending, last = pending + (-1 if ends else 1), now
            if not ends:
                since = min(since, now)
            else:
                pause = idle = NEVER
                since = since if not request.ok else now if pending and self.partition else inf
        if since < end:  # After its last failure, a client is idle until it stops, but has not been served either.
            yield Wait(Span(since, end if pending else last), pause)
            yield Wait(Span(since, end if pending else min(end, max(last, self.stops))), is_sure=False)


@dataclass
class Model:
    flows: list[Flow]
    elected: float  # Raft and every partition had their first leader, or 0.
    first_action: float
    first_sure_fault: float  # This is the first action that is no slowdown.
    end: float
    leaders: dict[str, set[str]]  # These brokers have led a partition of each topic.
    last_repair: float  # The last fault with `until_repaired` ended, or 0.

    def warm(self, flow: Flow) -> Range:
        """Returns when the flow's cold start ended. "A client's or partition's first wait belongs to the cold start [...] if it
        succeeds within 3 s of the first election and before any fault, or at its next attempt". A trace does not show
        whether this applies: "A slowdown that held nothing up, such as a small clock drift, is no fault here."
        """
        first = min((one.ended for one in flow.requests if one.ok), default=inf)
        if first <= self.elected + COLD_START_MS and first < self.first_sure_fault:
            return Range(first if first < self.first_action else min(first, self.elected), first)
        attempt = next((one.sent for one in flow.requests if one.sent >= self.elected), self.elected)
        is_next = flow.requests[0].sent < self.elected and first <= attempt + HEALTHY_MS
        return Range(self.elected, first if is_next else self.elected)

    def waits(self, flow: Flow, window: Span = Span()) -> Iterator[tuple[Span, Range]]:
        """Yields each of the flow's waits within the window and after the cold start, with its length."""
        early, late = (window.within(Span(time)) for time in self.warm(flow))
        for wait in flow.waits(self.end):
            low = wait.time.within(late).length - wait.pause.within(late).length
            yield wait.time.within(late), Range(low * wait.is_sure, wait.time.within(early).length - wait.idle.within(early).length)

    def slow_replies(self, flow: Flow, window: Span) -> Iterator[tuple[Span, Range]]:
        """Yields the time of each "successful request or unanswered record" within the window."""
        warm, served = self.warm(flow), min((one.ended for one in flow.requests if one.ok), default=inf)
        for one in flow.requests:
            if one.sent >= warm.low and (one.ok and one.is_timed or one.ended == inf and flow.kind == "produce"):
                time = Span(one.sent, min(one.ended, self.end)).within(window)
                # A consumer "waits per partition, until it next receives a record", however old that record is.
                is_sure = one.sent >= served and not one.maybe_overtaken and flow.kind != "consume"
                yield time, Range(time.length * is_sure, time.length)

    def longest_wait(self, window: Span = Span()) -> tuple[Range, str]:
        """Returns `client.wait_ms`, and which wait gives its lower bound."""
        low, high, where = 0.0, 0.0, "no wait"
        for flow in self.flows:
            for name, parts in ("wait", self.waits(flow, window)), ("request", self.slow_replies(flow, window)):
                for time, length in parts:
                    # A wait that a repair shortened has the length that it has in the rerun, which no trace shows.
                    high = max(high, inf if time.start <= self.last_repair > 0 else length.high)
                    if length.low > low:
                        low, where = length.low, f"a {name} of {flow} from {time.start:.0f} to {time.end:.0f} ms"
        return Range(low, high), where

    def failed_share(self, duration: float, lengthened: float) -> Range:
        """Returns `client.failed_share`: of the worst client's commands, reads or records that were sent by `lengthened`.
        If waits for a healthy cluster lengthened the run, shares still divide "by the requests sent within" `duration`.
        Requests that fail in the cold start count "not in `client.failed_share` or in any harm"."""
        ended: dict[tuple[int, str], list[Request]] = defaultdict(list)
        surely_cold: Counter[tuple[int, str]] = Counter()
        maybe_cold: Counter[tuple[int, str]] = Counter()
        for flow in (flow for flow in self.flows if flow.has_replies):
            requests, warm = [one for one in flow.requests if one.sent <= lengthened and one.ended < inf], self.warm(flow)
            ended[flow.client, flow.kind] += requests
            cold = sum(not one.ok and one.sent < warm.high for one in requests)
            maybe_cold[flow.client, flow.kind] += cold
            surely_cold[flow.client, flow.kind] += cold * (warm.low == warm.high > self.elected)
        shares = [Range(0, 0)]
        for who, requests in ended.items():
            count, failed = sum(one.sent <= duration for one in requests), sum(not one.ok for one in requests)
            repaired = sum(one.ok and one.maybe_repaired for one in requests)
            shares.append(Range(*(min(1, (failed + more - cold) / max(1, count - cold))
                                  for more, cold in ((0, maybe_cold[who]), (repaired, surely_cold[who])))))
        return Range(max(share.low for share in shares), max(share.high for share in shares))

    def latency(self, share: float, window: Span, duration: float, lengthened: float) -> Range | None:
        """Returns a percentile of `request.latency_ms`, for the requests sent in the window. It is None without any."""
        sure: list[Range] = []
        unsure: list[Range] = []
        added = 0
        for flow in (flow for flow in self.flows if flow.has_replies):
            warm = self.warm(flow)
            # It counts "each client's next request if it is slow", and a request that has just been sent shows nothing yet.
            requests = [one for one in flow.requests if one.sent <= lengthened]
            for one in flow.requests[:len(requests) + 1]:
                # "A Raft client's request from the cold start counts there if it succeeds only after that time."
                ends_late = one.ok and not flow.partition and one.ended > min(self.elected + COLD_START_MS, self.first_action)
                if window.start <= one.sent < window.end and (one.sent >= warm.low or warm.low < warm.high or ends_late):
                    took = min(one.ended, self.end) - one.sent
                    is_sure = warm.high <= one.sent <= lengthened and (one.ended < inf or took > HEALTHY_MS)
                    low = took if one.ok or one.ended == inf else inf  # "A failed or unanswered request exceeds every limit."
                    (sure if is_sure else unsure).append(Range(low, took if one.ok and not one.maybe_repaired else inf))
                    added += duration < one.sent <= lengthened and window == Span()
        if not sure:
            return None
        # A lengthened run "keeps that many of the slowest requests" as were sent within `duration`.
        return Range(min(percentiles(share, sorted(one.low for one in sure)[added:], sorted(one.low for one in unsure))),
                     max(percentiles(share, sorted(one.high for one in sure)[added:], sorted(one.high for one in unsure)[::-1])))


def percentiles(share: float, times: list[float], others: Iterable[float]) -> Iterator[float]:
    """Yields the percentile of the sorted times, and again after adding each of the others."""
    yield times[ceil(share * len(times) - 1e-9) - 1]
    for other in others:
        insort(times, other)
        yield times[ceil(share * len(times) - 1e-9) - 1]


class Reader:
    """Turns the records of a trace into requests. It has a method for each kind of record that it needs."""

    def __init__(self, scenario: Json) -> None:
        self.clients: dict[int, Json] = dict(enumerate(scenario["clients"], 1))
        self.faults = faults_of(scenario)
        self.flows: dict[tuple[int, str, str | None], Flow] = {}
        self.requests: dict[tuple[str, int], tuple[Flow, Request]] = {}
        self.now = self.last_repair = 0.0
        self.first_action = self.first_sure_fault = self.led_since = inf
        self.leader: str | None = None
        self.elections: dict[str, float] = {}  # The first one of Raft and of each partition.
        self.newest_answered: dict[tuple[int, str], dict[str | None, int]] = defaultdict(dict)  # Of each flow, by node.
        self.newest_commit: dict[int, int] = defaultdict(int)  # Of each default client.
        self.logs: dict[str, list[int]] = defaultdict(list)  # The records that each partition's latest leader has.
        self.partitions: dict[int, str] = {}  # Of each stored record.
        self.epochs: dict[str, int] = {}
        self.leaders: dict[str, set[str]] = defaultdict(set)
        self.first_stored: dict[str, float] = {}
        self.read_up_to: dict[tuple[int, str], int] = defaultdict(int)

    def flow(self, client: int, kind: str, partition: str | None, has_replies: bool) -> Flow:
        if (client, kind, partition) not in self.flows:
            until = self.clients[client][kind].get("until")
            self.flows[client, kind, partition] = Flow(client, kind, partition, has_replies, stops=parse_ms(until) if until else inf)
        return self.flows[client, kind, partition]

    def send(self, key: tuple[str, int], flow: Flow, node: str | None = None) -> Request:
        flow.requests.append(Request(self.now, self.led_since, node))
        self.requests[key] = flow, flow.requests[-1]
        return flow.requests[-1]

    def finish(self, request: Request, ok: bool) -> None:
        request.ended, request.ok, request.maybe_repaired = self.now, ok, request.sent <= self.last_repair

    def action_begin(self, record: Json) -> None:
        self.first_action = min(self.first_action, self.now)
        if record["item"] >= len(self.faults) or self.faults[record["item"]]["do"] not in SLOWDOWNS:
            self.first_sure_fault = min(self.first_sure_fault, self.now)

    def action_end(self, record: Json) -> None:
        if record["item"] < len(self.faults) and self.faults[record["item"]].get("until_repaired"):
            self.last_repair = self.now

    def serving(self, record: Json) -> None:
        self.leader, self.led_since = record["node"], self.now if record["node"] else inf
        self.elections.setdefault("", self.now)

    def called(self, record: Json) -> None:
        # Client 0 is the action `propose`. A client that needs no replies ignores those that the checks ask for.
        if record["client"] and ("command", record["call"]) not in self.requests:
            flow = self.flow(record["client"], "read" if record["kind"] == "read" else "propose", None, True)
            self.send(("call", record["call"]), flow, record["to"])

    def answered(self, record: Json) -> None:
        if ("call", record["call"]) in self.requests:
            flow, request = self.requests["call", record["call"]]
            self.finish(request, record["outcome"] == "ok")
            if request.ok:
                newest = self.newest_answered[flow.client, flow.kind]
                request.maybe_overtaken = self.first_action < inf and any(
                    call > record["call"] for node, call in newest.items() if node != request.node)
                newest[request.node] = max(record["call"], newest.get(request.node, 0))

    def command_sent(self, record: Json) -> None:
        """A command that is never committed leaves its client nothing to wait for, so it fails at once."""
        flow = self.flow(record["client"], "propose", None, False)
        self.send(("command", record["command"]), flow, record["to"]).ended = self.now

    def not_received(self, record: Json) -> None:
        """A client that needs no replies "always knows the leader", so a command for another node that is down does not count."""
        flow, request = self.requests["command", record["command"]]
        if self.leader:
            flow.requests[:] = [one for one in flow.requests if one is not request]
            flow.withdrawn.append(request)

    def committed(self, record: Json) -> None:
        for command in record["commands"]:
            flow, request = self.requests.get(("command", command), (None, None))
            if flow and request and not request.ok:
                self.finish(request, True)
                request.is_timed = command > self.newest_commit[flow.client]
                self.newest_commit[flow.client] = max(command, self.newest_commit[flow.client])

    def produced(self, record: Json) -> None:
        """With acks=0, nothing queues for a partition, and a record that is never stored fails at once."""
        has_replies = str(self.clients[record["client"]]["produce"].get("acks")) != "0"
        flow = self.flow(record["client"], "produce", record["partition_name"] if has_replies else None, has_replies)
        self.send(("record", record["produced"]), flow).ended = inf if has_replies else self.now

    def acked(self, record: Json) -> None:
        flow, request = self.requests["record", record["produced"]]
        if flow.has_replies:
            self.finish(request, record["record"] == "acked")

    produce_given_up = acked

    def partition_led(self, record: Json) -> None:
        name = record["partition_name"]
        self.elections.setdefault(name, self.now)
        self.leaders[name.rpartition("/")[0]].add(record["node"])
        if record["term"] >= self.epochs.get(name, 0):
            self.epochs[name] = record["term"]
            del self.logs[name][record["end"]:]
            for client in self.clients:
                self.read_up_to[client, name] = min(self.read_up_to[client, name], record["end"])

    def appended(self, record: Json) -> None:
        name, (flow, request) = record["partition_name"], self.requests["record", record["produced"]]
        self.first_stored.setdefault(name, self.now)
        self.partitions[record["produced"]] = name
        if not flow.has_replies:
            self.finish(request, True)
            request.is_timed = False
        if record["term"] >= self.epochs[name]:
            log = self.logs[name]
            log[record["offset"]:] = [0] * (record["offset"] - len(log)) + [record["produced"]]

    def ask_for(self, client: int, name: str, records: Iterable[int]) -> list[Request]:
        """A consumer's wait "starts when an unread record was produced". "Lost records, dropped records and the first 5 s
        of joining the group cause no wait"."""
        plan, flow = self.clients[client]["consume"], self.flow(client, "consume", name, False)
        joined = max(parse_ms(plan.get("from", "0ms")), self.first_stored.get(name, inf)) + JOIN_MS
        joined = min(joined, flow.requests[0].ended if flow.requests else self.now)
        requests = [Request(max(joined, self.requests["record", number][1].sent)) for number in records if number]
        flow.requests += requests
        return requests

    def consumed(self, record: Json) -> None:
        client, number = record["client"], record["produced"]
        name = self.partitions[number]
        log, start = self.logs[name], self.read_up_to[client, name]
        end = next((offset + 1 for offset in range(len(log) - 1, -1, -1) if log[offset] == number), 0)
        self.read_up_to[client, name] = end or start
        for request in self.ask_for(client, name, log[start:end] or [number]):
            request.ended, request.ok = self.now, True

    def end(self, _: Json) -> None:
        """Makes each consumer wait for the records that are stored or still being sent."""
        unanswered: dict[str, list[int]] = defaultdict(list)
        for (_kind, number), (flow, request) in self.requests.items():
            if flow.partition and request.ended == inf:
                unanswered[flow.partition].append(number)
        for client, plan in self.clients.items():
            for name in self.first_stored:
                if plan.get("consume", {}).get("topic") == name.rpartition("/")[0]:
                    read = self.logs[name][:self.read_up_to[client, name]]
                    self.ask_for(client, name, {*self.logs[name], *unanswered[name]}.difference(read))


def read_model(scenario: Json, trace: str) -> Model:
    kinds = "action_begin action_end serving called answered command_sent not_received produced acked produce_given_up " \
            "partition_led consumed end".split()
    if any("consume" in client or str(client.get("produce", {}).get("acks")) == "0" for client in scenario["clients"]):
        kinds.append("appended")
    pattern = rf'\{{"at_ns":\d+,"record":"(?:(?:{"|".join(kinds)})".*|committed".*"commands":\[\d.*)'
    reader = Reader(scenario)
    for record in json.loads(f"[{','.join(re.findall(pattern, trace))}]"):
        reader.now = record["at_ns"] / 1e6
        getattr(reader, record["record"])(record)
    return Model([flow for flow in reader.flows.values() if flow.requests], max(reader.elections.values(), default=0),
                 reader.first_action, reader.first_sure_fault, reader.now, reader.leaders, reader.last_repair)
