"""Computes the clients' figures from nothing but the trace of a run, by the definitions in reports/methods.md.

It shares no code with raftsim, and prefers plainness to speed. Times are in ns."""
import json
import re
from collections import Counter, defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, field
from itertools import count
from math import ceil, inf

SECOND = 10**9
COLD_START, JOINING = 3 * SECOND, 5 * SECOND
OK, UNDER_WAY, LOST = "ok", "under way", "lost"
ALWAYS = (0.0, inf)
RECORDS = re.compile(r'\{"at_ns":\d+,"record":"(?:(?:client|serving|partition_led|called|answered|command_sent|produced|acked'
                     r'|appended|consumed|request_failed|end)".*|committed".*"commands":\[\d.*)')
Span = tuple[float, float]


def overlap(a: Span, b: Span) -> float:
    return max(0, min(a[1], b[1]) - max(a[0], b[0]))


@dataclass
class Request:
    sent: int
    node: str | None = None  # A Raft client asked this node first.
    ended: float = inf
    outcome: str = UNDER_WAY
    rank: float = inf  # Successes are numbered in the order of the trace.


@dataclass
class Flow:
    """One client's commands or its reads, or one producer's or consumer's records of one partition."""
    client: int
    kind: str  # This is "propose", "read", "produce" or "consume".
    partition: str | None
    has_replies: bool
    requests: list[Request] = field(default_factory=list)
    warm: float = 0  # The cold start ends at this time.
    end: float = inf  # The run ends at this time, or the consumer stops.

    def busy_until(self, requests: list[Request], rank: float) -> float:
        """Returns when the last of these requests ended. One without replies ends at its sending, unless it has succeeded."""
        return max(one.ended if self.has_replies or one.rank < rank else one.sent for one in requests)

    def waits(self) -> Iterator[tuple[Span, Span]]:
        """Yields each request's wait, until it or a later one succeeds, and the pause before that one."""
        success: Request | None = None
        pause: Span = (0, 0)
        last_end = min(self.end, self.busy_until(self.requests, inf))
        for i, request in reversed(list(enumerate(self.requests))):
            if request.rank < (success.rank if success else inf):
                success, pause = request, (0, 0)
            elif success is not None and success is self.requests[i + 1]:
                pause = (self.busy_until(self.requests[:i + 1], success.rank), success.sent)
            yield (request.sent, success.ended if success else last_end), pause

    def longest_wait(self, within: Span) -> float:
        return max(overlap(wait, within) - overlap(pause, within) for wait, pause in self.waits())


class Run:
    """The flows of a run's clients, and the figures about them."""

    def __init__(self, trace: str) -> None:
        self.clients: dict[int, dict] = {}
        self.by_name: dict[tuple[int, str, str | None], Flow] = {}
        self.sent: dict[tuple[bool, int], tuple[Flow, Request]] = {}  # The key is (is a record, number).
        self.first_led: dict[str | None, int] = {}  # The key is a partition, or None for Raft.
        self.logs: dict[str, dict[int, int]] = defaultdict(dict)  # The newest leader has these records at these offsets.
        self.epochs: dict[str, int] = defaultdict(int)
        self.received: dict[tuple[int, str | None], dict[int, Request]] = defaultdict(dict)
        self.ranks = count()
        for record in json.loads(f"[{','.join(RECORDS.findall(trace))}]"):
            self.now = record["at_ns"]
            self.read(record["record"], record)
        self.duration = record["duration_ns"]
        self.written_duration = self.duration - record["lengthened_ns"]
        self.add_consumers()
        self.flows = [flow for flow in self.by_name.values() if flow.requests]
        for flow in self.flows:
            self.finish(flow)

    def flow(self, client: int, kind: str, partition: str | None) -> Flow:
        return self.by_name.setdefault((client, kind, partition), Flow(client, kind, partition, self.clients[client]["replies"]))

    def send(self, number: int, flow: Flow, node: str | None = None) -> None:
        flow.requests.append(Request(self.now, node))
        self.sent[flow.kind == "produce", number] = flow, flow.requests[-1]

    def settle(self, key: tuple[bool, int], outcome: str, by_reply: bool) -> None:
        flow, request = self.sent.get(key, (None, None))  # The action `propose` is no client.
        if flow and request and flow.has_replies == by_reply and request.outcome == UNDER_WAY:
            request.ended, request.outcome, request.rank = self.now, outcome, next(self.ranks) if outcome == OK else inf

    def read(self, kind: str, record: dict) -> None:
        client, partition = self.clients.get(record.get("client", 0)), record.get("partition_name", "")
        if kind == "client":
            self.clients[record["client"]] = record
        elif kind == "serving" and record["node"]:
            self.first_led.setdefault(None, self.now)
        elif kind == "partition_led" and record["term"] >= self.epochs[partition]:
            self.first_led.setdefault(partition, self.now)
            self.epochs[partition] = record["term"]
            self.logs[partition] = {offset: number for offset, number in self.logs[partition].items() if offset < record["end"]}
        elif kind == "command_sent" or kind == "called" and client and client["replies"]:
            flow = self.flow(record["client"], "read" if record.get("kind") == "read" else "propose", None)
            self.send(record.get("call") or record["command"], flow, record["to"])
        elif kind == "produced":
            self.send(record["produced"], self.flow(record["client"], "produce", partition))
        elif kind == "answered" and record["outcome"] == OK or kind == "acked":
            self.settle((kind == "acked", record.get("call") or record["produced"]), OK, by_reply=True)
        elif kind == "request_failed" and client:
            self.settle((client["kind"] == "produce", record["request"]), record["why"], by_reply=True)
        elif kind == "committed":
            for command in record["commands"]:
                self.settle((False, command), OK, by_reply=False)
        elif kind == "appended":
            self.settle((True, record["produced"]), OK, by_reply=False)
            if record["term"] >= self.epochs[partition]:
                self.logs[partition][record["offset"]] = record["produced"]
        elif kind == "consumed" and client and self.now <= (client["until_ns"] or inf):
            self.receive(record["client"], record["produced"])

    def receive(self, client: int, last: int) -> None:
        """A consumer has now received the log up to this record. One that a later record overtook is only its producer's wait."""
        partition = self.sent[True, last][0].partition
        log, received = list(self.logs[partition or ""].values()), self.received[client, partition]
        newest = max(received, default=0)
        for number in sorted(number for number in {last, *log[:log.index(last) if last in log else 0]} if number > newest):
            received[number] = Request(self.sent[True, number][1].sent, None, self.now, OK, next(self.ranks))

    def add_consumers(self) -> None:
        """A consumer's requests are the records that it received, or that are stored or await a reply at the end."""
        stored = {number for log in self.logs.values() for number in log.values()}
        for client, plan in self.clients.items():
            for (_, number), (source, record) in self.sent.items():
                if plan["kind"] == "consume" and plan["topic"] == self.clients[source.client].get("topic"):
                    received = self.received[client, source.partition]
                    is_due = number in stored or source.has_replies and record.outcome == UNDER_WAY
                    if number in received or is_due and number > next(reversed(received), 0):
                        self.flow(client, "consume", source.partition).requests.append(received.get(number) or Request(record.sent))

    def finish(self, flow: Flow) -> None:
        """Finds the ends of the flow and of its cold start, and its lost requests."""
        plan, limit = self.clients[flow.client], self.first_led.get(flow.partition, inf) + COLD_START
        flow.end = self.now
        if flow.kind == "consume":
            flow.end, limit = min(self.now, plan["until_ns"] or inf), max(limit, plan["from_ns"]) + JOINING
        successes = [one for one in flow.requests if one.outcome == OK]
        warm = min([limit, *(one.ended for one in successes)])
        flow.warm = warm if warm < inf else 0  # Without any leader, there is no cold start.
        for one in flow.requests:
            if not flow.has_replies and one.outcome == UNDER_WAY and successes and one.sent < successes[-1].sent:
                one.ended, one.outcome = one.sent, LOST

    def requests(self, until: float) -> Iterator[tuple[Flow, Request]]:
        """Yields the commands, reads and produced records from the end of each cold start on."""
        return ((flow, one) for flow in self.flows if flow.kind != "consume" for one in flow.requests if flow.warm <= one.sent <= until)

    def wait(self, window: Span = ALWAYS) -> float:
        return max((flow.longest_wait((max(flow.warm, window[0]), window[1])) for flow in self.flows), default=0)

    def cold_start_wait(self) -> float:
        return max((flow.longest_wait((0, flow.warm)) for flow in self.flows), default=0)

    def slowest(self) -> float:
        return max((one.ended - one.sent for _, one in self.requests(inf) if one.outcome == OK), default=0)

    def counts(self) -> Counter[str]:
        return Counter(one.outcome for _, one in self.requests(self.duration) if one.outcome != UNDER_WAY)

    def failed_share(self) -> float:
        """Returns the share of the worst client. Waits for a healthy cluster lengthen a run, but add nothing to the divisor."""
        ended: dict[tuple[int, str], list[Request]] = defaultdict(list)
        for flow, one in self.requests(self.duration):
            ended[flow.client, flow.kind] += [one] * (one.outcome != UNDER_WAY)
        return max((min(1, sum(one.outcome != OK for one in own) / max(1, sum(one.sent <= self.written_duration for one in own)))
                    for own in ended.values()), default=0)

    def latency(self, share: float, window: Span = ALWAYS) -> float | None:
        """Returns a percentile. A failed request is infinitely slow, and one that is under way counts if it is older than 1 s."""
        sent = [one for _, one in self.requests(self.duration) if window[0] <= one.sent < window[1]]
        times = sorted(min(one.ended, self.now) - one.sent if one.outcome in (OK, UNDER_WAY) else inf
                       for one in sent if one.outcome != UNDER_WAY or self.now - one.sent > SECOND)
        if window == ALWAYS:  # A lengthened run keeps as many of the slowest requests as its written duration has.
            times = times[min(len(times) - 1, sum(one.sent > self.written_duration and one.outcome != UNDER_WAY for one in sent)):]
        return times[ceil(share * len(times) - 1e-9) - 1] if times else None
