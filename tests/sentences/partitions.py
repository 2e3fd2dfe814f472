"""Generates random Kafka scenarios, and defines the claims that check.py applies to sentences on partition outages.

n1 to n3 are brokers, n4 is the controller, and the producer uses the links of n4 or of a broker."""
import random
from functools import partial

import claims
from draw import MS, random_ms

CLAIMS: list = []
claim = partial(claims.claim, table=CLAIMS)
BROKERS = ["n1", "n2", "n3"]
KINDS = ["produce", "produce_reply", "fetch", "fetch_reply", "metadata", "broker_heartbeat", "alter_partition"]
FAULTS = [*KINDS[:4], "cut", "disk-stall", "pause", "isolate", "crash", "hold", "blackout"]
SETTLE = 50 * MS  # Messages already in flight arrive within this time.


def draw(seed):
    """Returns a scenario with one fault chosen by the seed, and two random message drops that may or may not matter."""
    chance = random.Random(seed)

    def fault_items(fault):
        node = chance.choice(BROKERS)
        times = {"at": random_ms(chance, 5000, 8000), "for": random_ms(chance, 2000, 9000)}
        links = {"from": chance.choice([["n4"], [*BROKERS, "n4"], [*BROKERS, "n4"]]), "to": [node], "both": True}
        if fault == "blackout":
            return [{"at": "5s", "do": "crash", "node": [one], "for": random_ms(chance, 6000, 11000)} for one in BROKERS]
        if fault in KINDS:
            return [{**times, "do": "drop", "kinds": [fault], **links}]
        return [{**times, "do": fault, **(links if fault in ("cut", "hold") else {"node": [node]})}]

    faults = [FAULTS[seed % len(FAULTS)], *chance.sample(KINDS, 2)]
    return {
        "seed": seed, "duration": "20s",
        "cluster": {"nodes": 4, "controllers": ["n4"], "raft": {"preset": "kraft-4.3"}},
        "network": {"latency": "2ms", "transport": "tcp" if seed % 2 else "messages"},
        "topics": [{"name": "orders", "partitions": 3, "replication_factor": 3,
                    "min_insync_replicas": chance.randint(1, 3)}],
        "elector": {"rules": "kraft", "timeout": "5s", "replica_lag": "6s"},
        "clients": [{"at": chance.choice(["n4", "n4", "n4", "n1"]),
                     "produce": {"topic": "orders", "every": "150ms", "from": "4s",
                                 "acks": chance.choice(["all", "all", "all", "1"])}}],
        "timeline": [item for fault in faults for item in fault_items(fault)]}


class Outage:
    """Holds the context of the sentences being checked: partition, period, leader and messages reported missing."""
    node = None

    def __init__(self, facts, title):
        self.facts = facts
        self.partition = int(title.removeprefix("orders/")[0])
        self.begin = self.end = self.length = 0
        self.leader = None
        self.kinds, self.brokers = set(), set()
        self.label, self.paragraph, self.sentences = "", "", []

    def messages(self, record, kind, **fields):
        """Returns this partition's trace events for one message kind, up to shortly before the outage ends."""
        return self.facts.find(record, 0, self.end - SETTLE, kind=kind, index=self.partition, **fields)

    def was_long_in_flight(self, kind, sender, receiver):
        """Returns whether such a message was in flight for more than half of the outage."""
        arrivals = self.messages("delivered", kind, node=receiver, **{"from": sender})
        for sent in self.messages("sent", kind, node=sender, to=receiver):
            arrived = min((one["at_ns"] for one in arrivals
                           if one["message"] == sent["message"] and one["at_ns"] >= sent["at_ns"]), default=self.end)
            if arrived - max(sent["at_ns"], self.begin) > self.length / 2:
                return True
        return False

    def leaders_at(self, at):
        def last_record_time(record, node, **fields):
            return max((one["at_ns"] for one in self.facts.find(record, 0, at, node=node, **fields)), default=0)
        return {node for node in BROKERS if last_record_time("partition_led", node, partition=self.partition) >=
                max(1, last_record_time("partition_left", node, partition=self.partition),
                    last_record_time("crashed", node))}

    def held_uncommitted_record(self):
        """Returns whether the leader held an uncommitted record for more than half of the outage."""
        marks = self.facts.find("high_watermark", 0, self.end, node=self.leader, partition=self.partition)
        for record in self.facts.find("appended", 0, self.end, partition=self.partition):
            committed = next((one["at_ns"] for one in marks if one["offset"] > record["offset"]), self.end)
            if committed - max(record["at_ns"], self.begin) > self.length / 2:
                return True
        return False


@claim("^For {d}, ")
def nothing_acknowledged(page, length):
    page.begin, page.length = claims.parse_instant(page.label).high, length.low
    page.end = page.begin + length.low - MS
    page.kinds, page.brokers = set(), set()
    return not page.facts.find("acked", page.begin + 1, page.end, partition=page.partition)


@claim("for {d} of that time")
def is_part_of_outage(page, length):
    whole, page.length = page.length, length.low
    return length.low < whole


@claim(r"{n} was the leader(?: of orders/\d)?, but")
def was_leader(page, node):
    page.leader, page.brokers = node, {node}
    return node in page.leaders_at(page.begin) & page.leaders_at(page.end)


@claim("there was no leader")
def had_no_leader(page):
    named = page.facts.find("partition_changed", 0, page.begin, partition=page.partition)
    return not named or named[-1]["leader"] not in page.leaders_at(page.begin)


@claim("the producer's requests did not reach it")
def requests_did_not_arrive(page):
    page.kinds = {"produce"}
    return page.was_long_in_flight("produce", None, page.leader)


@claim("its replies did not reach the producer")
def replies_did_not_arrive(page):
    page.kinds = {"produce_reply"}
    return page.was_long_in_flight("produce_reply", page.leader, None)


@claim("waited for {ns}, which (?:(?:was|were) still in the ISR|it counted as in sync)")
def waited_for_isr(page, followers):
    """Checks that these followers delayed a commit: each fetched nothing for half of the wait, or had stale metadata.
    A healthy follower fetches every 0.5 s."""
    page.kinds, page.brokers = {"fetch", "fetch_reply"}, followers

    def is_silent(node):
        replies = page.facts.find("delivered", page.begin, page.end, node=node, kind="fetch_reply", **{"from": page.leader})
        times = [page.begin, *(one["at_ns"] for one in replies), page.end]
        return max(after - before for before, after in zip(times, times[1:])) > page.length / 2

    def lacks_metadata(node):
        applied = [page.facts.find("metadata_applied", 0, page.begin, node=one)[-1]["index"] for one in (node, page.leader)]
        return applied[0] < applied[1]

    return (page.facts.scenario["clients"][0]["produce"]["acks"] == "all" and page.held_uncommitted_record()
            and all(is_silent(node) or lacks_metadata(node) for node in followers))


@claim("the producer was still waiting for a reply from {n}", "the producer had not yet switched over from {n}")
def used_old_leader(page, old):
    page.kinds, page.brokers = {"produce", "produce_reply", "metadata"}, set(BROKERS)
    sent = page.messages("sent", "produce")
    earlier = [one for one in sent if one["at_ns"] <= page.begin]
    return old != page.leader and any(one["to"] == old for one in sent[max(len(earlier) - 1, 0):])


@claim("could not store records")
def leader_disk_stalled(page):
    return any(page.leader in fault.nodes for fault in page.facts.faults_between(page.begin, page.end, "disk-stall"))


@claim("but (?:for .* of that time )?it was paused")
def was_paused(page):
    return page.leader in page.facts.state(page.begin).blocked


@claim("only {ns} (?:was|were) in the ISR, and min.insync.replicas is {i}")
def isr_below_minimum(page, isr, least):
    refused = page.messages("delivered", "produce_reply", reject=True, **{"from": page.leader})
    return len(isr) < least == page.facts.scenario["topics"][0]["min_insync_replicas"] and (
        refused or page.held_uncommitted_record())


@claim("^{n} left the ISR at {t} because {w}\\.$")
def left_isr(page, node, at, why):
    if "waited for" not in page.paragraph:
        page.kinds, page.brokers = {"broker_heartbeat"} if "session" in why else {"fetch", "fetch_reply"}, {node}
    return page.facts.find("partition_changed", *at, partition=page.partition)


@claim("^{n} had been the leader since {t}")
def was_leader_since(page, node, since):
    page.kinds, page.brokers = {"broker_heartbeat"}, {node}
    return node in page.leaders_at(since.high)


@claim("^The likely cause was the {w} .line {i}", "^At .* n. {w}ed .line {i}")
def cited_fault_fits(page, words, line):
    """Checks that the fault hit a named broker and, if it drops messages, that it dropped one of the missing kind."""
    fault = claims.fault_on_line(page, line)
    if not claims.describes_fault(fault, words):
        return False
    if fault.item["do"] == "drop":
        return any(one["kind"] in page.kinds & set(fault.item["kinds"]) and {one["node"], one["to"]} & page.brokers
                   for one in page.facts.find("lost", fault.begin, fault.end, reason="dropped by the scenario"))
    return page.brokers & fault.nodes.union(*fault.links)


@claim("^All replicas were down(?::| until {n} restarted at {t})")
def all_replicas_down(page, node, at):
    starts = page.facts.find("started", 1)
    if not starts or not node:
        return not starts and not node
    first = starts[0]
    return (first["node"] == node and at.contains(first["at_ns"])
            and not page.facts.state(first["at_ns"] - 1).up & set(BROKERS))


@claim("^The .* that {n} sent to {n} at {t} was held up")
def delayed_message_was_sent(page, sender, receiver, at):
    return page.facts.find("sent", *at, node=sender, to=receiver)


@claim("^{n} was elected at {t}")
def was_elected(page, node, at):
    return page.facts.find("partition_changed", *at, partition=page.partition, leader=node)


@claim("^The controller {n} last received a heartbeat from {n} at {t}")
def heartbeat_arrived_at(page, controller, broker, at):
    return page.facts.find("delivered", *at, node=controller, kind="broker_heartbeat", **{"from": broker})


@claim("^The controller fenced {n} at {t}")
def broker_was_fenced(page, broker, at):
    return page.facts.find("metadata_proposed", *at) and page.facts.find("broker_fenced", at.low, broker=broker)


@claim("^{n} took over at {t}")
def took_over(page, node, at):
    return page.facts.find("partition_led", *at, node=node, partition=page.partition)


@claim("^At {t} n. (?=crashed|was paused)(?:was )?{w}[ .]")
def leader_stopped(page, at, how):
    return any(one["node"] in page.brokers for one in page.facts.find(how, *at))


@claim("^A broker session expires after {d}")
def session_timeout_matches(page, length):
    return length.contains(int(page.facts.scenario["elector"]["timeout"].removesuffix("s")) * 1000 * MS)
