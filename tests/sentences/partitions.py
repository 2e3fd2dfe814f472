"""Generates random Kafka scenarios, and defines checkers for them. Each checker verifies against the trace one kind of
sentence that `raftsim explain` prints about a partition's outage. check.py runs them.

n1 to n3 are brokers, and n4 is the controller. The producer runs on n4 or n1, so faults on that node's network links
also affect the producer."""
import random
from functools import partial

import claims
from draw import MS, random_ms

CHECKERS: list = []
checks_sentence = partial(claims.checks_sentence, table=CHECKERS)
BROKERS = ["n1", "n2", "n3"]
KINDS = ["produce", "produce_reply", "fetch", "fetch_reply", "metadata", "broker_heartbeat", "alter_partition"]
FAULTS = [*KINDS[:4], "cut", "disk-stall", "pause", "isolate", "crash", "hold", "blackout"]
SETTLE = 50 * MS  # Messages already in flight arrive within this time.


def random_scenario(seed):
    """Returns a scenario with one fault chosen by the seed, and two random message drops that may or may not matter."""
    chance = random.Random(seed)

    def timeline_entries(fault):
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
        "timeline": [entry for fault in faults for entry in timeline_entries(fault)]}


class Outage:
    """Holds what `explain` has said so far about one partition's outage, because its later sentences refer to that: the
    partition, the period and the leader. `brokers` are the brokers that it has blamed, and `kinds` the kinds of message
    that must have been missing if it is right."""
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
        """Returns the brokers that act as the partition's leader at time `at`: they took over, and have neither stepped
        down nor crashed since."""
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


@checks_sentence("^For {d}, ")
def nothing_acknowledged(ctx, length):
    """Checks that no write to the partition was acknowledged in the stated period, and stores the period for the next
    sentences."""
    ctx.begin, ctx.length = claims.parse_instant(ctx.label).high, length.low
    ctx.end = ctx.begin + length.low - MS
    ctx.kinds, ctx.brokers = set(), set()
    return not ctx.facts.find("acked", ctx.begin + 1, ctx.end, partition=ctx.partition)


@checks_sentence("for {d} of that time")
def is_part_of_outage(ctx, length):
    """Checks that the stated time is shorter than the outage, and makes the next checks use that shorter length."""
    whole, ctx.length = ctx.length, length.low
    return length.low < whole


@checks_sentence(r"{n} was the leader(?: of orders/\d)?, but")
def was_leader(ctx, node):
    """Checks that the node led the partition at the start and at the end of the outage, and stores the node for the
    next sentences."""
    ctx.leader, ctx.brokers = node, {node}
    return node in ctx.leaders_at(ctx.begin) & ctx.leaders_at(ctx.end)


@checks_sentence("there was no leader")
def had_no_leader(ctx):
    """Checks that the broker named as leader in the metadata, if any, was not leading when the outage began."""
    named = ctx.facts.find("partition_changed", 0, ctx.begin, partition=ctx.partition)
    return not named or named[-1]["leader"] not in ctx.leaders_at(ctx.begin)


@checks_sentence("the producer's requests did not reach it")
def requests_did_not_arrive(ctx):
    """Checks that a produce request to the leader was in flight for more than half of the outage, and stores that kind
    of message as the one to blame."""
    ctx.kinds = {"produce"}
    return ctx.was_long_in_flight("produce", None, ctx.leader)


@checks_sentence("its replies did not reach the producer")
def replies_did_not_arrive(ctx):
    """Checks that a produce reply from the leader was in flight for more than half of the outage, and stores that kind
    of message as the one to blame."""
    ctx.kinds = {"produce_reply"}
    return ctx.was_long_in_flight("produce_reply", ctx.leader, None)


@checks_sentence("waited for {ns}, which (?:(?:was|were) still in the ISR|it counted as in sync)")
def waited_for_isr(ctx, followers):
    """Checks that these followers delayed a commit: each fetched nothing for half of the wait, or had stale metadata.
    A healthy follower fetches every 0.5 s."""
    ctx.kinds, ctx.brokers = {"fetch", "fetch_reply"}, followers

    def went_long_without_reply(node):
        replies = ctx.facts.find("delivered", ctx.begin, ctx.end, node=node, kind="fetch_reply", **{"from": ctx.leader})
        times = [ctx.begin, *(one["at_ns"] for one in replies), ctx.end]
        return max(after - before for before, after in zip(times, times[1:])) > ctx.length / 2

    def lacks_metadata(node):
        applied = [ctx.facts.find("metadata_applied", 0, ctx.begin, node=one)[-1]["index"] for one in (node, ctx.leader)]
        return applied[0] < applied[1]

    return (ctx.facts.scenario["clients"][0]["produce"]["acks"] == "all" and ctx.held_uncommitted_record()
            and all(went_long_without_reply(node) or lacks_metadata(node) for node in followers))


@checks_sentence("the producer was still waiting for a reply from {n}", "the producer had not yet switched over from {n}")
def used_old_leader(ctx, old):
    """Checks that `old` is not the leader, but was sent the last produce request before the outage or one during it.
    Stores all brokers, and the producer's kinds of message, as the ones to blame."""
    ctx.kinds, ctx.brokers = {"produce", "produce_reply", "metadata"}, set(BROKERS)
    sent = ctx.messages("sent", "produce")
    earlier = [one for one in sent if one["at_ns"] <= ctx.begin]
    return old != ctx.leader and any(one["to"] == old for one in sent[max(len(earlier) - 1, 0):])


@checks_sentence("could not store records")
def leader_disk_stalled(ctx):
    return any(ctx.leader in fault.nodes for fault in ctx.facts.faults_between(ctx.begin, ctx.end, "disk-stall"))


@checks_sentence("but (?:for .* of that time )?it was paused")
def was_paused(ctx):
    return ctx.leader in ctx.facts.state(ctx.begin).blocked


@checks_sentence("only {ns} (?:was|were) in the ISR, and min.insync.replicas is {i}")
def isr_below_minimum(ctx, isr, least):
    """Checks that the stated ISR is smaller than `least`, that `least` is the topic's min.insync.replicas, and that the
    leader refused a write or held a record uncommitted for more than half of the outage."""
    refused = ctx.messages("delivered", "produce_reply", reject=True, **{"from": ctx.leader})
    return len(isr) < least == ctx.facts.scenario["topics"][0]["min_insync_replicas"] and (
        refused or ctx.held_uncommitted_record())


@checks_sentence("^{n} left the ISR at {t} because {w}\\.$")
def left_isr(ctx, node, at, why):
    """Checks only that the partition's metadata changed at the stated time. Unless the paragraph has already blamed
    followers, stores the node as the broker to blame."""
    if "waited for" not in ctx.paragraph:
        ctx.kinds, ctx.brokers = {"broker_heartbeat"} if "session" in why else {"fetch", "fetch_reply"}, {node}
    return ctx.facts.find("partition_changed", *at, partition=ctx.partition)


@checks_sentence(r"^All replicas \({ns}\) had been in sync since {t}")
def were_all_in_sync(ctx, replicas, since):
    """Checks that the partition's ISR became these replicas at the stated time."""
    return any(set(one["isr"]) == replicas
               for one in ctx.facts.find("partition_changed", *since, partition=ctx.partition))


@checks_sentence("^{n} had been the leader since {t}")
def was_leader_since(ctx, node, since):
    """Checks that the node led the partition at the stated time, and stores the node as the broker to blame."""
    ctx.kinds, ctx.brokers = {"broker_heartbeat"}, {node}
    return node in ctx.leaders_at(since.high)


@checks_sentence("^The likely cause was the {w} .line {i}", "^At .* n. {w}ed .line {i}")
def cited_fault_fits(ctx, words, line):
    """Checks the fault that the sentence cites as the cause. The fault must hit a broker that earlier sentences blamed
    (`ctx.brokers`). If the fault drops messages, it must have dropped one of a kind whose loss would explain those
    sentences (`ctx.kinds`)."""
    fault = claims.fault_on_line(ctx, line)
    if not claims.describes_fault(fault, words):
        return False
    if fault.entry["do"] == "drop":
        return any(one["kind"] in ctx.kinds & set(fault.entry["kinds"]) and {one["node"], one["to"]} & ctx.brokers
                   for one in ctx.facts.find("lost", fault.begin, fault.end, reason="dropped by the scenario"))
    return ctx.brokers & fault.nodes.union(*fault.links)


@checks_sentence("^All replicas were down(?::| until {n} restarted at {t})")
def all_replicas_down(ctx, node, at):
    """Checks that `node` was the first to restart, at time `at`, and that no broker was up just before. If the sentence
    names no node, checks that no node restarted."""
    starts = ctx.facts.find("started", 1)
    if not starts or not node:
        return not starts and not node
    first = starts[0]
    return (first["node"] == node and at.contains(first["at_ns"])
            and not ctx.facts.state(first["at_ns"] - 1).up & set(BROKERS))


@checks_sentence("^The .* that {n} sent to {n} at {t} was held up")
def delayed_message_was_sent(ctx, sender, receiver, at):
    """Checks that the sender sent the receiver some message at the stated time. Does not check the delay."""
    return ctx.facts.find("sent", *at, node=sender, to=receiver)


@checks_sentence("^{n} was elected at {t}")
def was_elected(ctx, node, at):
    return ctx.facts.find("partition_changed", *at, partition=ctx.partition, leader=node)


@checks_sentence("^The controller {n} last received a heartbeat from {n} at {t}")
def heartbeat_arrived_at(ctx, controller, broker, at):
    return ctx.facts.find("delivered", *at, node=controller, kind="broker_heartbeat", **{"from": broker})


@checks_sentence("^The controller fenced {n} at {t}")
def broker_was_fenced(ctx, broker, at):
    """Checks that a metadata change was proposed at the stated time, and that the broker was fenced then or later."""
    return ctx.facts.find("metadata_proposed", *at) and ctx.facts.find("broker_fenced", at.low, broker=broker)


@checks_sentence("^{n} took over at {t}")
def took_over(ctx, node, at):
    return ctx.facts.find("partition_led", *at, node=node, partition=ctx.partition)


@checks_sentence("^At {t} n. (?=crashed|was paused)(?:was )?{w}[ .]")
def leader_stopped(ctx, at, how):
    """Checks that a broker blamed by earlier sentences crashed or was paused, as `how` says, at the stated time."""
    return any(one["node"] in ctx.brokers for one in ctx.facts.find(how, *at))


@checks_sentence("^A broker session expires after {d}")
def session_timeout_matches(ctx, length):
    return length.contains(int(ctx.facts.scenario["elector"]["timeout"].removesuffix("s")) * 1000 * MS)
