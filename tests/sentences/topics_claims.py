"""Verifies each kind of sentence that `explain` prints by default about a run with topics.

A check gets a Context and the parts of the sentence. Its pattern must match the whole sentence."""
import re
from dataclasses import dataclass
from typing import Any

from topics_trace import MS, SECOND, Range, Trace, count, instant, length, names

PARTS: dict = {"n": (r"[bcn]\d", str), "ns": (r"[bcn]\d(?:(?:, | and )[bcn]\d)*", names), "t": (r"\d+\.\d{3} s", instant),
               "d": (r"[\d.]+ (?:ns|us|ms|s|min)", length), "p": (r"[\w-]+/\d+", str), "w": (r".+?", str),
               "i": (r"once|twice|[\d,]+(?: times)?", count)}
CHECKS: list = []
REQUEST_TIMEOUT = 30 * SECOND
SETTLE = 50 * MS  # Messages that are already in flight arrive within this time.


@dataclass
class Context:
    trace: Trace
    name: str = ""  # the partition that the timeline is about
    at: Any = None  # the Range of the timeline's current row

    @property
    def partition(self):
        return self.trace.number(self.name)

    def now(self, record, **fields):
        return self.trace.find(record, *self.at, **fields)

    def changes(self):
        return self.trace.changes(self.partition, self.at)


def checks(*patterns):
    """Registers a check. In a pattern, <x> is a part from PARTS."""
    def register(check):
        for pattern in patterns:
            readers = [PARTS[part][1] for part in re.findall(r"<(\w+)>", pattern)]
            CHECKS.append((re.compile(re.sub(r"<(\w+)>", lambda part: f"({PARTS[part[1]][0]})", pattern)), readers, check))
        return check
    return register


def judge(ctx, sentence):
    """Returns whether the sentence, without its full stop, is true. Returns None if no check matches it."""
    for pattern, readers, check in CHECKS:
        if found := pattern.fullmatch(sentence):
            result = check(ctx, *(text and read(text) for read, text in zip(readers, found.groups())))
            return None if result is NotImplemented else bool(result)
    return None


def judge_part(ctx, clause):
    result = judge(ctx, clause)
    return NotImplemented if result is None else result


def elector_setting(ctx, key, default):
    return int(ctx.trace.scenario.get("elector", {}).get(key, default).removesuffix("s")) * SECOND


def session_timeout(ctx):
    return elector_setting(ctx, "timeout", "9s")


# ---- timeline: repetitions and faults ----

@checks(r"<w> \(<i> up to <t>\)")
def repeated(ctx, event, times, last):
    instants = {one["at_ns"] // MS * MS for (_, kind), records in list(ctx.trace.records.items()) if not kind
                for one in records if ctx.at.low <= one["at_ns"] <= last.high}
    holds = [at for at in instants if judge(Context(ctx.trace, ctx.name, Range(at, at + MS - 1)), event)]
    return len(holds) >= times and ctx.at.low in holds and last.low in holds


@checks("<i> rows are left out")
def rows_left_out(ctx, rows):
    return ctx.at is None and rows > 1


def action_on_line(ctx, line, record="action_begin"):
    """Returns the timeline entry on that line, if it began or ended now."""
    return ctx.now(record, item=line - 2) and ctx.trace.scenario["timeline"][line - 2]


@checks(r"<ns> (?=crashed|lost power|got SIGTERM)<w> \(line <i>\)")
def process_was_ended(ctx, nodes, how, line):
    entry = action_on_line(ctx, line)
    if how == "got SIGTERM":
        return entry and entry["do"] == "stop" and nodes & {one["node"] for one in ctx.now("action_begin")}
    return (entry and entry["do"] == "crash" and entry.get("power", False) == (how == "lost power")
            and all(ctx.trace.is_down(node, ctx.at.high) for node in nodes))


NOUNS = {"pause": "process pause", "isolate": "network isolation", "cut": "link failure", "drop": "message loss",
         "disk-stall": "disk stall", "hold": "stalled traffic", "reassign": "reassignment"}


def fault_matches(ctx, noun, nodes, end, line):
    entry = action_on_line(ctx, line)
    hit = {one["node"] for one in ctx.now("action_begin", item=line - 2)} - {None}
    return (entry and noun.replace("network partition", "network isolation").startswith(NOUNS[entry["do"]])
            and (not hit or not nodes or hit & nodes) and (not end or ctx.trace.find("action_end", *end, item=line - 2)))


@checks(r"There was (?:an? )?<w>(?: until <t>)? \(line <i>\)")
def fault_began(ctx, fault, end, line):
    return fault_matches(ctx, fault, set(re.findall(r"\b[bc]\d\b", fault)), end, line)


@checks(r"The <w> \(line <i>\) was requested")
def action_was_requested(ctx, action, line):
    return fault_began(ctx, action, None, line)


@checks(r"(?:The controller |The disks of )?<ns>(?:'s disk)? (?:was|were) (?=paused|isolated|stalled)<w>(?: until <t>)? \(line <i>\)")
def condition_began(ctx, nodes, condition, end, line):
    action = {"paused": "pause", "isolated": "isolate", "stalled": "disk-stall"}[condition]
    return fault_matches(ctx, NOUNS[action], nodes, end, line)


@checks("<n> restarted")
def started(ctx, node):
    return ctx.now("started", node=node, how="again")


@checks("<n> exited", r"<n> could not register in time \(initial.broker.registration.timeout.ms\), and exited")
def exited(ctx, node):
    return [one for one in ctx.now("crashed", node=node) if "scenario" not in one["why"]]


@checks("<n> lost <i> records? from its page cache")
def cache_lost(ctx, node, records):
    return ctx.now("cache_lost", node=node, partition=ctx.partition, records=records)


@checks("The run ended")
def run_ended(ctx):
    return ctx.at.has(ctx.trace.end)


# ---- timeline: the controller ----

@checks("The cluster lost its controller, <n>", "The controller <n> lost its quorum")
def controller_lost(ctx, node):
    return any(old == node and ctx.at.has(since) for old, since, _, _ in ctx.trace.controller_outages())


@checks("<n> (?:became the|resumed as) controller")
def controller_began(ctx, node):
    return any(new == node and ctx.at.has(until) for _, _, new, until in ctx.trace.controller_outages())


@checks("The controller approved <n>'s shutdown")
def shutdown_approved(ctx, broker):
    return ctx.now("broker_fenced", broker=broker) and ctx.trace.find("metadata_proposed", 0, ctx.at.high, why="broker stops")


@checks(r"<n>'s session expired, <d> after (?:its last heartbeat|<n> was elected controller)"
        r"(?: \(broker.session.timeout.ms is <d>\))?")
def session_expired(ctx, broker, silence, elected, setting):
    """Heartbeats of a restarted process do not renew the old session."""
    def renewals(proposal):
        controller, at = proposal["node"], proposal["at_ns"]
        if elected:
            return ctx.trace.find("became_leader", 0, at, node=elected)[-1:] if elected == controller else []
        restarts = [one["at_ns"] for one in ctx.trace.find("started", at - silence.low, at, node=broker)]
        return ctx.trace.find("delivered", 0, min([at - 1, *restarts]), "broker_heartbeat", node=controller, sender=broker)[-1:]

    return (silence.high >= session_timeout(ctx) and (not setting or setting.has(session_timeout(ctx))) and
            ctx.trace.find("broker_fenced", ctx.at.low, broker=broker) and
            any(silence.has(proposal["at_ns"] - one["at_ns"])
                for proposal in ctx.now("metadata_proposed", why="session lost") for one in renewals(proposal)))


@checks("The controller fenced <n>")
def fenced(ctx, broker):
    return ctx.now("broker_fenced", broker=broker)


@checks("<n>'s heartbeat unfenced it")
def unfenced(ctx, broker):
    return any(not ctx.trace.is_down(broker, one["at_ns"]) for one in ctx.now("broker_unfenced", broker=broker))


@checks("A heartbeat from before <n> went down unfenced it")
def unfenced_while_down(ctx, broker):
    return any(ctx.trace.is_down(broker, one["at_ns"]) for one in ctx.now("broker_unfenced", broker=broker))


@checks("<n>'s heartbeat was still waiting for the old controller <n>")
def heartbeat_went_to_old_controller(ctx, broker, old):
    sent = [one for kind in ("broker_heartbeat", "broker_versions")
            for one in ctx.trace.find("sent", ctx.at.low - 2 * session_timeout(ctx), ctx.at.high, kind, node=broker, to=old)]
    return sent and ctx.trace.find("became_leader", 0, ctx.at.high)[-1]["node"] != old


@checks("<n>'s request to change an ISR waited <d> for the old controller <n>")
def isr_change_went_to_old_controller(ctx, broker, wait, old):
    until = ctx.at.low + wait.low
    return (ctx.trace.find("became_leader", 0, ctx.at.high)[-1]["node"] != old
            and not ctx.trace.find("delivered", ctx.at.high, until, "alter_partition_reply", node=broker))


@checks(r"The controller refused to register <n> until its old session had expired \(broker.session.timeout.ms is <d>\)")
def registration_refused(ctx, broker, setting):
    return ctx.now("registration_refused", broker=broker) and setting.has(session_timeout(ctx))


@checks("<n> refused a change of the ISR")
def isr_change_refused(ctx, node):
    return any("isr refused" in one.values() for one in ctx.now("elector_note", node=node, partition=ctx.partition))


# ---- timeline: the leader and the ISR ----

@checks("<n> was the leader, and the ISR was <ns>")
def first_state(ctx, leader, isr):
    earlier = ctx.trace.find("partition_changed", 0, ctx.at.low - 1, partition=ctx.partition)[-1:]
    return any(one["leader"] == leader and set(one["isr"]) == isr for one in earlier + [one for one, _ in ctx.changes()])


@checks("<n> was elected(?:,? <w>)?")
def elected(ctx, node, how):
    def is_true(before, after):
        was_in_isr, reassigned = node in before["isr"], after["why"] in ("reassigned", "isr expands")
        return {None: (was_in_isr or after["why"] == "initial") and not ctx.trace.is_down(node, after["at_ns"]),
                "although it was down": ctx.trace.is_down(node, after["at_ns"]),
                "although it was paused": len(ctx.trace.find("paused", 0, after["at_ns"], node=node))
                                          > len(ctx.trace.find("resumed", 0, after["at_ns"], node=node)),
                "although it was not in the ISR": not was_in_isr and after["isr"] == [node] and not reassigned,
                "to complete the reassignment": reassigned,
                "from the eligible leader replicas (ELR)": not was_in_isr and after["why"] != "unclean",
                "as the preferred replica": after["why"] == "preferred"}[how]

    if how == "although it was not in sync":
        return any(after["leader"] == node and node not in before["isr"] and after["isr"] == [node]
                   for number in range(ctx.trace.topic["partitions"])
                   for before, after in ctx.trace.changes(number, Range(0, ctx.trace.end)) if after["why"] != "initial")
    return any(before["leader"] != node == after["leader"] and is_true(before, after) for before, after in ctx.changes())


@checks(r"No replica could be elected(?: \(<w>\))?")
def nobody_elected(ctx, why):
    topic = ctx.trace.topic
    is_true = {None: True, "the replication factor is 1": topic["replication_factor"] == 1,
               "unclean.leader.election.enable is false": not topic.get("unclean_leader_election") and any(
                   one["broker"] not in after["isr"] and not ctx.trace.is_down(one["broker"], ctx.at.high)
                   and len(ctx.trace.find("broker_fenced", 0, ctx.at.high, broker=one["broker"]))
                   < len(ctx.trace.find("broker_unfenced", 0, ctx.at.high, broker=one["broker"]))
                   for _, after in ctx.changes() for one in ctx.trace.find("broker_unfenced", 0, ctx.at.high))}[why]
    return is_true and any(before["leader"] and not after["leader"] for before, after in ctx.changes())


def next_clean_leader(ctx):
    """Returns the next leader after the current row, unless there is none or its election is unclean."""
    later = [one for one in ctx.trace.find("partition_changed", ctx.at.high, partition=ctx.partition) if one["leader"]]
    return later[0]["leader"] if later and later[0]["why"] not in ("unclean", "forced") else None


@checks(r"Only <ns> (?:was|were) eligible to lead")
def only_eligible(ctx, brokers):
    """The trace has no ELR. So checks that these include the last ISR, and the next leader of a clean election."""
    return next_clean_leader(ctx) in {None, *brokers} and any(
        before["leader"] and not after["leader"] and set(after["isr"] or before["isr"]) <= brokers
        for before, after in ctx.changes())


@checks(r"<ns> left the eligible leader replicas \(ELR\)(?: after <w>)?")
def left_elr(ctx, brokers, why):
    return any(not before["leader"] and not after["leader"] and not brokers & set(after["isr"])
               for before, after in ctx.changes()) and (
        why is None or all(ctx.trace.find("crashed", 0, ctx.at.high, node=broker) for broker in brokers))


@checks("The ISR became empty")
def isr_emptied(ctx):
    return any(before["isr"] and not after["isr"] for before, after in ctx.changes())


@checks(r"The ISR (?=shrank|grew|became)<w> <ns>(?:, below min.insync.replicas \(<i>\))?")
def isr_changed(ctx, verb, isr, least):
    def verb_fits(old):
        return verb == ("shrank to" if isr < old else "grew to" if isr > old else "became")

    minimum = ctx.trace.topic["min_insync_replicas"]
    return (least == (minimum if len(isr) < minimum else None)
            and any(set(after["isr"]) == isr and verb_fits(set(before["isr"])) for before, after in ctx.changes()))


@checks(r"<ns> lagged \(replica.lag.time.max.ms is <d>\), so the <w>")
def lagged(ctx, nodes, setting, result):
    return setting.has(elector_setting(ctx, "replica_lag", "30s")) and judge(ctx, f"The {result}") and any(
        after["why"] == "isr shrinks" and set(before["isr"]) - set(after["isr"]) == nodes for before, after in ctx.changes())


def reassigned_at(ctx, target):
    """The trace lists only the ISR. It holds exactly the target when a reassignment to these brokers completes."""
    requested = [one for one in ctx.trace.find("action_begin", 0, ctx.at.high)
                 if (entry := ctx.trace.scenario["timeline"][one["item"]])["do"] == "reassign" and set(entry["to"]) == target]
    return requested and [one["at_ns"] for one in ctx.trace.find("partition_changed", requested[0]["at_ns"], partition=ctx.partition)
                          if one["why"] in ("reassigned", "isr expands") and set(one["isr"]) <= target]


@checks("The replicas became <ns>", "The replicas did not become <ns> until <t>")
def replicas_became(ctx, target, until=None):
    return any(map((until or ctx.at).has, reassigned_at(ctx, target)))


@checks("The replicas never became <ns>")
def replicas_never_became(ctx, target):
    return not any(ctx.trace.find("action_end", item=one["item"]) for one in ctx.now("action_begin")
                   if set(ctx.trace.scenario["timeline"][one["item"]].get("to", [])) == target)


@checks("<n> learned that it was no longer the leader")
def stepped_down(ctx, node):
    return ctx.now("partition_left", node=node, partition=ctx.partition)


@checks("<n> took over as leader")
def took_over(ctx, node):
    return ctx.now("partition_led", node=node, partition=ctx.partition)


@checks("<n>'s log lacked <i> acknowledged records?(?: in all)?")
def records_missing(ctx, node, records):
    """Old leaders must by now have acknowledged that many records, and stored as many beyond the end of the new leader's log.
    Or the new leader must have lost as many from its own page cache."""
    led = ctx.trace.find("partition_led", 0, ctx.at.high, node=node, partition=ctx.partition)[-1]
    beyond = [one for one in ctx.trace.find("appended", 0, ctx.at.high, partition=ctx.partition)
              if one["node"] != node and one["offset"] >= led["end"] and one["term"] < led["term"]]
    acked = [one for one in ctx.trace.find("acked", 0, ctx.at.high, partition=ctx.partition) if one["node"] != node]
    in_all = ctx.trace.result["metrics"]["data.lost"]
    cached = sum(one["records"] for one in ctx.trace.find("cache_lost", 0, ctx.at.high, node=node, partition=ctx.partition))
    return records <= min(max(min(len(beyond), len(acked)), cached), in_all)


@checks("<n>'s log was truncated")
def log_truncated(ctx, node):
    return ctx.now("truncated", node=node, partition=ctx.partition)


def late_acks(ctx, node, until, deposed):
    """Returns the broker's acknowledgements since the metadata deposed it, or else since the ISR became too small."""
    partition, since = ctx.trace.number(ctx.name), None
    led = ctx.trace.find("partition_led", 0, until.low, node=node, partition=partition)[-1]
    for state in ctx.trace.find("partition_changed", 0, until.high, partition=partition):
        if deposed and state["term"] > led["term"] and state["leader"] != node:
            since = since or max(state["at_ns"], led["at_ns"])
        elif not deposed:
            since = (since or state["at_ns"]) if len(state["isr"]) < ctx.trace.topic["min_insync_replicas"] else None
    return ctx.trace.find("acked", since, until.high, node=node, partition=partition) if since else []


@checks("<n> still acknowledged <i> writes? until <t>")
def acknowledged_late(ctx, node, writes, until, deposed=False):
    acks = late_acks(ctx, node, until, deposed)
    return len(acks) == writes and until.has(acks[-1]["at_ns"])


@checks("<n> still acted as the leader, and acknowledged <i> writes? until <t>")
def deposed_leader_acknowledged(ctx, node, writes, until):
    return acknowledged_late(ctx, node, writes, until, deposed=True)


# ---- timeline: waits ----

@checks(r"For <d>, group billing waited for a reply from <n>(?: \(request.timeout.ms is <d>\))?")
def fetch_was_slow(ctx, wait, broker, timeout):
    return (ctx.now("sent", kind="consume", to=broker) and (not timeout or timeout.has(REQUEST_TIMEOUT))
            and not ctx.trace.find("delivered", ctx.at.high, ctx.at.low + wait.low - 1, "consume_reply", sender=broker))


@checks(r"For <d>, <p> (?=had|was)<w>")
def partition_outage(ctx, wait, name, how):
    """Checks the row like the verdict's sentence on that outage."""
    if how == "was unavailable for writes":
        return has_period(ctx, ctx.trace.outages("writes", name), wait)
    if how == "had a leader that reached no follower":
        return had_lone_leader(ctx, name, wait)
    return {"": had_no_leader, ", apart from a deposed one": had_only_deposed_leader,
            ", apart from one that was cut off": had_only_cut_off_leader}[how.removeprefix("had no working leader")](ctx, name, wait)


@checks("For <d>, the leader of <p> was being replaced")
def leader_was_replaced(ctx, wait, name):
    return has_period(ctx, ctx.trace.outages("partition", name), wait)


@checks("For <d>, most requests were slow")
def backlog_is_dated(ctx, wait):
    return wait.high >= SECOND and any(harm["name"] == "backlog" for harm in ctx.trace.result["harms"])


@checks("(?:The producers of <p>|Client 1|Group billing) had not been served for <d>")
def was_not_served(ctx, name, wait):
    return not (name and ctx.trace.find("acked", ctx.at.high - wait.low + 1, ctx.at.low - 1, partition=ctx.partition))


@checks("Requests of client 1 failed from here until <t>")
def failures_are_dated(ctx, until):
    return ctx.trace.find("produce_given_up", ctx.at.low, until.high)


@checks("In all, <w> <i> up to <t>(?:, for <d>)?")
def repeats_add_up(ctx, what, times, last, total):
    """Checks the count of expired sessions and stalled writes, and that other waits fit into the run."""
    if what.endswith("session expired"):
        return times <= len(ctx.trace.find("broker_fenced", ctx.at.low, broker=what[:2]))
    if what == "writes stalled":
        waits = [until - since for since, until in ctx.trace.producer_waits(ctx.partition)
                 if ctx.at.low <= until <= last.high and until - since >= SECOND]
        return len(waits) == times and total.has(sum(waits))
    return ctx.at.low <= last.low and (not total or times * SECOND <= total.high and total.low <= ctx.trace.end - ctx.at.low)


@checks("For <d>, <w>")
def record_was_stuck(ctx, wait, place):
    """Nothing may be acknowledged meanwhile. The place is checked with that period as the row's time."""
    period = Range(ctx.at.high + SETTLE, ctx.at.low + wait.low - SETTLE)
    if not any(since <= period.low and period.high <= until for since, until in ctx.trace.producer_waits(ctx.partition)):
        return False
    return judge_part(Context(ctx.trace, ctx.name, period), place)


def in_flight(ctx, kind, **ends):
    """Returns whether a request or reply that the producer still awaited had not arrived by the period's end. It may be of
    any partition, because they share a connection."""
    arrived = {(one["message"], one["node"], one["from"]): one["at_ns"] for one in ctx.trace.find("delivered", 0, ctx.at.high, kind)}
    return any(arrived.get((one["message"], one["to"], one["node"]), -1) < one["at_ns"]
               for one in ctx.trace.find("sent", ctx.at.low - REQUEST_TIMEOUT, ctx.at.high, kind, **ends))


@checks("the producer's requests did not reach <n>")
def requests_did_not_arrive(ctx, broker):
    paused = ctx.trace.find("paused", 0, ctx.at.low, node=broker)[-1:]
    if paused and not ctx.trace.find("resumed", paused[0]["at_ns"], ctx.at.high, node=broker):
        return False  # The network is not at fault.
    return in_flight(ctx, "produce", to=broker) and not ctx.now("appended", node=broker, partition=ctx.partition)


@checks(r"the producer still waited for the old leader <n>(?: \(request.timeout.ms is <d>\))?")
def waited_for_old_leader(ctx, broker, timeout):
    leader = ctx.trace.find("partition_changed", 0, ctx.at.low, partition=ctx.partition)[-1]["leader"]
    return (leader not in (None, broker) and (not timeout or timeout.has(REQUEST_TIMEOUT))
            and all(one["node"] == broker for one in ctx.now("appended", partition=ctx.partition))
            and ctx.trace.find("sent", 0, ctx.at.high, "produce", to=broker))


@checks("<n>'s replies did not reach the producer")
def replies_did_not_arrive(ctx, broker):
    return in_flight(ctx, "produce_reply", node=broker)


@checks("<n> did not answer the producer")
def did_not_answer(ctx, broker):
    return (ctx.trace.find("sent", 0, ctx.at.low, "produce", to=broker)
            and (ctx.trace.find("delivered", 0, ctx.at.low, "produce", node=broker) or ctx.trace.find("paused", 0, ctx.at.low, node=broker))
            and not ctx.now("sent", kind="produce_reply", node=broker, index=ctx.partition, reject=False))


@checks("<n> rejected the producer's writes")
def rejected(ctx, broker):
    """The producer backs off for about a second between attempts."""
    return ctx.trace.find("delivered", ctx.at.high - 3 * SECOND, ctx.at.high + SETTLE, "produce_reply", sender=broker,
                          index=ctx.partition, reject=True)


def disk_stalled(ctx, broker):
    return any(ctx.trace.scenario["timeline"][one["item"]]["do"] == "disk-stall"
               and not ctx.trace.find("action_end", 0, ctx.at.high, deed=one["deed"])
               for one in ctx.trace.find("action_begin", 0, ctx.at.high, node=broker))


@checks("writes waited for <n>'s disk")
def waited_for_disk(ctx, broker):
    return disk_stalled(ctx, broker)


def held_uncommitted(ctx, broker, partition):
    """Returns whether the broker stored a record before the period's end that it had not committed by then."""
    stored = ctx.trace.find("appended", 0, ctx.at.high, node=broker, partition=partition)
    marks = ctx.trace.find("high_watermark", 0, ctx.at.high, node=broker, partition=partition)
    return stored and (not marks or marks[-1]["offset"] <= stored[-1]["offset"])


@checks("writes waited behind <p> on the producer's connection to <n>")
def waited_behind(ctx, ahead, broker):
    return held_uncommitted(ctx, broker, ctx.trace.number(ahead)) or disk_stalled(ctx, broker)


@checks("<n> waited for <ns> to replicate a write")
def waited_for_followers(ctx, leader, followers):
    """A healthy follower sends a fetch every 0.5 s. One that kept fetching must have had other metadata than the leader."""
    def was_silent(node):
        fetches = ctx.now("delivered", kind="fetch", node=leader, sender=node)
        replies = ctx.now("delivered", kind="fetch_reply", node=node, sender=leader)
        return min(len(fetches), len(replies)) * SECOND <= ctx.at.high - ctx.at.low

    def has_other_metadata(node):
        return len({ctx.trace.find("metadata_applied", 0, ctx.at.low, node=one)[-1]["index"] for one in (node, leader)}) > 1

    requests = ctx.trace.find("delivered", 0, ctx.at.low, "produce", node=leader)  # A retry stores nothing new.
    return (requests and not ctx.now("paused", node=leader) and not ctx.now("sent", kind="produce_reply", node=leader, index=ctx.partition, reject=False)
            and all(was_silent(node) or has_other_metadata(node) for node in followers))


STALLS = {"a TCP packet was lost": "packet lost", "a connection attempt got no answer": "dial lost",
          "the receiver's TCP acknowledgements were lost": "acknowledgement lost",
          "an earlier RPC was still unanswered": "earlier call unanswered",
          "the next connection attempt was not yet due": "back-off"}


@checks(r"The <w> that <n> sent to <n> at <t> was held up for <d>(?:, partly)? because <w>(?: <i>)?"
        r"(?: \(<n> was down when it was sent\))?")
def message_was_held_up(ctx, kind, sender, receiver, sent, wait, reason, losses, down):
    return (not down or ctx.trace.is_down(down, sent.high)) and any(
        sent.has(one["at_ns"] - one["waited_ns"]) and wait.has(one["waited_ns"]) and losses in (None, one["losses"])
        for one in ctx.now("stalled", kind=kind.replace(" ", "_"), node=sender, to=receiver, why=STALLS[reason]))


@checks(r"The producer asked <n> for the leader, and got no reply (?:within|for) <d>(?: \(request.timeout.ms\))?")
def lookup_timed_out(ctx, broker, timeout):
    return any(not ctx.trace.find("delivered", ctx.at.low, ctx.at.low + timeout.low, "metadata_reply", index=one["index"])
               for one in ctx.now("sent", kind="metadata", to=broker))


@checks(r"A write was acknowledged, after a wait of <d>(?: that began at <t>)?")
def acknowledged(ctx, wait, began):
    return ctx.now("acked", partition=ctx.partition) and any(
        ctx.at.has(until) and wait.has(until - since) and (not began or began.has(since))
        for since, until in ctx.trace.request_waits(ctx.partition))


@checks("The producer had given up on <i> records?")
def gave_up_in_wait(ctx, given_up):
    return any(ctx.at.has(until) and len(ctx.trace.find("produce_given_up", since + 1, until, partition=ctx.partition)) == given_up
               for since, until in ctx.trace.producer_waits(ctx.partition))


@checks("Group billing waited <d> for its coordinator, the leader of <p>")
def waited_for_coordinator(ctx, wait, name):
    found = ctx.trace.find("coordinator", why="found")[0]
    leaders = {one["leader"] for one in ctx.trace.find("partition_changed", 0, found["at_ns"], partition=ctx.trace.number(name))}
    return found["broker"] in leaders and any(
        wait.has(min((one["at_ns"] for one in ctx.trace.find("coordinator", began["at_ns"] + 1, why="wait ended")),
                     default=ctx.trace.end) - began["at_ns"]) for began in ctx.now("coordinator", why="wait began"))


@checks("Group billing received records, after a wait of <d>(?: that began at <t>)?")
def consumed(ctx, wait, began):
    if began:
        return ctx.now("consumed") and ctx.trace.find("produced", began.low, began.high, partition=ctx.partition)
    return ctx.now("consumed") and received_nothing(ctx, ctx.name, wait)


# ---- the verdict, and the rows with its figure ----

def has_period(ctx, periods, wait):
    """Looks for a period of that length, which begins at the row's time if there is one."""
    return any(wait.has(end - begin) and (not ctx.at or ctx.at.has(begin)) for *_, begin, end in periods)


def has_leaderless_period(ctx, name, wait, counts):
    """The outage may begin after the failover. No new record whose append `counts` may be committed during it."""
    partition = ctx.trace.number(name)

    def was_served(since, until):
        new = {one["produced"] for one in ctx.trace.find("produced", since, until, partition=partition)}
        return any(new & {ack["produced"] for ack in ctx.trace.find("acked", one["at_ns"], until - SETTLE, node=one["node"])} and
                   counts(one)
                   for one in ctx.trace.find("appended", since + SETTLE, until, partition=partition))

    failovers = ctx.trace.outages("partition", name)
    periods = [*failovers, *((name, begin, until) for _, since, until in failovers
                             for _, begin, _ in ctx.trace.outages("writes", name) if since < begin < until)]
    return has_period(ctx, [one for one in periods if not was_served(*one[1:])], wait)


@checks("<p> had no (?:working )?leader for (?:the last )?<d>")
def had_no_leader(ctx, name, wait):
    return has_leaderless_period(ctx, name, wait, lambda append: True)


def reached_no_follower(ctx, name, at_ns):
    leader = leader_at(ctx, name, at_ns)
    return not ctx.trace.is_down(leader, at_ns) and not ctx.trace.find("delivered", at_ns, at_ns + SETTLE, "fetch", node=leader,
                                                                       index=ctx.trace.number(name))


@checks("<p> had a leader that reached no follower for (?:the last )?<d>")
def had_lone_leader(ctx, name, wait):
    return had_no_leader(ctx, name, wait) and any(
        reached_no_follower(ctx, name, (since + until) // 2) for _, since, until in ctx.trace.outages("partition", name))


@checks("<p> had no working leader for (?:the last )?<d>, apart from a deposed one")
def had_only_deposed_leader(ctx, name, wait):
    def is_in_latest_epoch(append):
        return append["term"] == ctx.trace.find("partition_changed", 0, append["at_ns"], partition=append["partition"])[-1]["term"]

    return has_leaderless_period(ctx, name, wait, is_in_latest_epoch) and has_late_ack(ctx, name)


def leader_at(ctx, name, at_ns):
    return ctx.trace.find("partition_led", 0, at_ns, partition=ctx.trace.number(name))[-1]["node"]


@checks("<p> had no working leader for (?:the last )?<d>, apart from one that was cut off")
def had_only_cut_off_leader(ctx, name, wait):
    """Only a broker that the outage had taken the partition from may have served it."""
    lost = {leader_at(ctx, name, since) for _, since, _ in ctx.trace.outages("partition", name)}
    return has_leaderless_period(ctx, name, wait, lambda append: append["node"] not in lost) and has_late_ack(ctx, name)


@checks("<p> (?:was unavailable for|could not acknowledge) writes for (?:the last )?<d>, "
        "apart from some that a leader that was cut off acknowledged")
def was_unavailable_but_for_cut_off_leader(ctx, name, wait):
    return has_period(ctx, ctx.trace.outages("writes", name), wait) and has_late_ack(ctx, name)


def has_late_ack(ctx, name):
    return any(ctx.trace.find("acked", since, until, partition=ctx.trace.number(name))
               for _, since, until in ctx.trace.outages("writes", name))


@checks("<p> (?:was unavailable for|could not acknowledge) writes for (?:the last )?<d>, "
        "apart from some that a leader with stale metadata acknowledged")
def was_unavailable_but_for_stale_leader(ctx, name, wait):
    partition = ctx.trace.number(name)

    def is_late(ack):
        state = ctx.trace.find("partition_changed", 0, ack["at_ns"], partition=partition)[-1]
        return state["leader"] != ack["node"] or len(state["isr"]) < ctx.trace.topic["min_insync_replicas"]

    return has_period(ctx, [one for one in ctx.trace.outages("writes", name)
                            if any(map(is_late, ctx.trace.find("acked", *one[1:], partition=partition)))], wait)


@checks("<p> acknowledged no writes for (?:the last )?<d>")
def acknowledged_nothing(ctx, name, wait):
    return has_period(ctx, ctx.trace.producer_waits(ctx.trace.number(name)), wait)


@checks("<p> (?:was unavailable for|could not acknowledge) writes for (?:the last )?<d>")
def was_unavailable(ctx, name, wait):
    """A write that already waited may still complete, but none may succeed as quickly as usual."""
    partition = ctx.trace.number(name)

    def served_promptly(since, until):
        produced = {one["produced"]: one["at_ns"] for one in ctx.trace.find("produced", since, until, partition=partition)}
        return any(one["at_ns"] - produced.get(one["produced"], 0) < SETTLE
                   for one in ctx.trace.find("acked", since, until - SETTLE, partition=partition))

    return has_period(ctx, [one for one in ctx.trace.outages("writes", name) if not served_promptly(*one[1:])], wait)


@checks("the client was not served for <d>(?: across <i> outages between [0-9.]+ s and [0-9.]+ s)?")
def client_was_not_served(ctx, total, outages):
    waits = [until - since for name, since, until in ctx.trace.outages("client") if "/" not in name]
    return any(total.has(sum(waits[i:i + (outages or 1)])) for i in range(len(waits)))


@checks("<p> (?:kept writes waiting|was unavailable for writes) for <d> across <i> (?:waits|outages) between [0-9.]+ s and [0-9.]+ s")
def acknowledged_nothing_repeatedly(ctx, name, total, outages):
    waits = [one for one in ctx.trace.producer_waits(ctx.trace.number(name)) if one[1] - one[0] >= SECOND]
    return any(total.has(sum(one[-1] - one[-2] for one in periods[i:i + outages]))
               for periods in (waits, ctx.trace.outages("writes", name)) for i in range(len(periods)))


@checks("group billing received nothing from <p> for (?:the last )?<d>")
def received_nothing(ctx, name, wait):
    mine = {one["produced"] for one in ctx.trace.find("produced", partition=ctx.trace.number(name))}
    periods = [one for one in ctx.trace.outages("client", f"group billing on {name}")
               if not any(record["produced"] in mine for record in ctx.trace.find("consumed", one[1] + MS, one[2] - MS))]
    return has_period(ctx if not ctx.name else Context(ctx.trace), periods, wait)


@checks("group billing received nothing for <d>(?: across <i> outages between [0-9.]+ s and [0-9.]+ s)?")
def group_received_nothing(ctx, total, outages):
    lists = [ctx.trace.outages("client", f"group billing on orders/{i}") for i in range(ctx.trace.topic["partitions"])]
    return any(total.has(sum(until - since for _, since, until in periods[i:i + (outages or 1)]))
               for periods in lists for i in range(len(periods)))


@checks("group billing could not commit offsets for (?:the last )?<d>(?: across <i> outages between [0-9.]+ s and [0-9.]+ s)?")
def could_not_commit(ctx, total, outages):
    """A wait lasts from a request to the group's coordinator until a coordinator next accepts one. Waits under a second apart are one."""
    events = [*ctx.trace.find("sent", kind="group"), *ctx.trace.find("coordinator", why="found"),
              *ctx.trace.find("coordinator", why="lost"), *ctx.trace.find("delivered", kind="group_reply", reject=False)]
    periods: list = []
    since, found = None, False
    for one in sorted(events, key=lambda one: (one["at_ns"], one["record"] != "delivered")):
        if one["record"] == "coordinator":
            found = one["why"] == "found"
        elif one["record"] == "sent":
            since = since or one["at_ns"]
        elif found and since:
            if one["at_ns"] - since >= SECOND:
                periods.append((periods.pop()[0] if periods and since - periods[-1][1] < SECOND else since, one["at_ns"]))
            since = None
    waits = [*(until - begin for begin, until in periods), ctx.trace.end - (since or ctx.trace.end)]
    return any(total.has(sum(waits[i:i + (outages or 1)])) for i in range(len(waits)))


@checks(r"group billing lagged behind <p> for <d> \(records arrived up to <d> late\)")
def group_lagged(ctx, name, total, delay):
    """Checks that records took at least that long from the producer to the group, over at least that period."""
    partition = ctx.trace.number(name)
    produced = {one["produced"]: one["at_ns"] for one in ctx.trace.find("produced", partition=partition)}
    late = [(produced[one["produced"]], one["at_ns"]) for one in ctx.trace.find("consumed")
            if one["at_ns"] - produced.get(one["produced"], one["at_ns"]) >= SECOND]
    return late and delay.low <= max(until - since for since, until in late) and total.low <= late[-1][1] - late[0][0]


@checks(r"(?:Also, )?there was a backlog of requests (?:to <p>|from client 1|from the client) for <d> \(they took up to <d>\)")
def had_backlog(ctx, name, total, slowest):
    partition = {"partition": ctx.trace.number(name)} if name else {}
    produced = {one["produced"]: one["at_ns"] for one in ctx.trace.find("produced", **partition)}
    late = [(produced[one["produced"]], one["at_ns"]) for one in ctx.trace.find("acked", **partition)
            if one["at_ns"] - produced[one["produced"]] >= SECOND]
    return any(slowest.has(until - since) for since, until in late) and total.low <= late[-1][1] - late[0][0]


NO_RECOVERY = r", and was still down after [\d.]+ (?:s|min) without the repair"
STILL_DOWN = ", and was still down after 60 s without the repair"  # One clause that matches it.


@checks("<w>, while <n> was still starting(?:: .*)?")
def waited_for_start(ctx: Context, outage: str, node: str) -> Any:
    restarts = ctx.trace.find("started", node=node, how="again")
    return bool(restarts) and judge_part(ctx, outage + STILL_DOWN)


@checks("the cluster did not survive the <w> at <t>: <w>")
def named_fault_was_not_survived(ctx: Context, fault: str, at: Range, reason: str) -> Any:
    return began_then(ctx, fault, at) and judge_part(ctx, f"the cluster did not survive the fault: {reason}")


@checks("<p> was stalled for <d> by the <w> at <t>" + NO_RECOVERY)
def stalled_by_fault(ctx: Context, name: str, wait: Range, fault: str, at: Range) -> bool:
    return began_then(ctx, fault, at) and not_survived(ctx, name, wait)


@checks("group <w> was stalled for <d> by the <w> at <t>" + NO_RECOVERY)
def group_stalled_by_fault(ctx: Context, group: str, wait: Range, fault: str, at: Range) -> bool:
    return began_then(ctx, fault, at) and group_stalled(ctx, group, wait)


@checks("<w>, and was still down after <d> in a rerun that kept <w> from <t> on(?:, with no later faults)?(?:: .*)?")
def rerun_kept_faults(ctx: Context, stall: str, _length: Range, faults: str, at: Range) -> Any:
    return all(began_then(ctx, fault, Range(0, at.high)) for fault in re.split(r"(?:^|, | and )the ", faults)[1:]) and judge_part(
        ctx, stall + STILL_DOWN)


@checks("group <w> was stalled for <d>" + NO_RECOVERY)
def group_stalled(ctx: Context, group: str, wait: Range) -> bool:
    return any(name.startswith(f"group {group} ") and until - since >= wait.low for name, since, until in ctx.trace.outages("client"))


@checks("the cluster was stalled for <d> by the <w> at <t>" + NO_RECOVERY,
        "the cluster was stalled for <d> by the <w> at <t>" + NO_RECOVERY + ": <w> stayed controller although it was stuck")
def controller_stalled_by_fault(ctx: Context, wait: Range, fault: str, at: Range, *_: str) -> bool:
    return bool(began_then(ctx, fault, at) and had_no_controller(ctx, wait))


def began_then(ctx: Context, fault: str, at: Range) -> bool:
    """Returns whether a fault of that kind began at that time."""
    nouns: dict = {**NOUNS, "crash": ("crash", "power loss"), "stop": "shutdown", "restart": "restart"}
    entries = [ctx.trace.scenario["timeline"][one["item"]] for one in ctx.trace.find("action_begin", *at)]
    return any(fault.replace("network partition", "network isolation").startswith(nouns.get(entry["do"], ()))
               for entry in entries)


@checks("the cluster did not survive the fault: <p> had too few replicas to accept writes for <d>" + NO_RECOVERY,
        "<p> had too few replicas to accept writes for <d>" + NO_RECOVERY, "<p> was stalled for <d>" + NO_RECOVERY)
def not_survived(ctx, name, wait):
    return any(until - since >= wait.low for _, since, until in ctx.trace.outages("writes", name) + ctx.trace.outages("client", name))


@checks("the cluster did not survive the fault: it had no working quorum for <d>" + NO_RECOVERY,
        "it had no working quorum for <d>" + NO_RECOVERY, "the cluster was stalled for <d>" + NO_RECOVERY, "no controller for <d>")
def had_no_controller(ctx, wait):
    return sum(until - since for _, since, _, until in ctx.trace.controller_outages()) >= wait.low


@checks("the cluster did not survive the fault: part of the offsets topic had too few replicas, so any group stored there "
        "could not commit for <d>" + NO_RECOVERY)
def offsets_unavailable(ctx, wait):
    return any(until - since >= wait.low for _, since, until in ctx.trace.outages("coordinator"))


@checks("the longest (?:failover|outage) took <d>")
def longest_failover(ctx, wait):
    rows = [one for one in ctx.trace.result["outages"]
            if one["subject"] in ("leader", "partition") and one["end_ms"] and one["start_ms"]]
    return wait.has(max(one["end_ms"] - one["start_ms"] for one in rows) * MS)


@checks("safety and liveness held")
def safe_and_live(ctx):
    return ctx.trace.find("serving")[-1]["node"] and not ctx.trace.scenario.get("expect")


@checks("A record that was produced for <p> at <t> (?=was ack|reached)<w> <d> later")
def record_was_slow(ctx, name, at, fate, took):
    ends = ctx.trace.find("acked" if fate == "was acknowledged" else "consumed", at.low + took.low, at.high + took.high)
    return ends and ctx.trace.find("produced", *at, partition=ctx.trace.number(name))


@checks("A record that was produced for <p> at <t> was still unacknowledged when the run ended, <d> later")
def record_was_pending(ctx, name, at, age):
    return any(age.has(ctx.trace.end - one["at_ns"]) and not ctx.trace.find("acked", produced=one["produced"])
               for one in ctx.trace.find("produced", *at, partition=ctx.trace.number(name)))


@checks("there was no working controller for <d> of <d>")
def time_without_controller(ctx, total, run):
    return run.has(ctx.trace.end) and total.has(sum(one[3] - one[1] for one in ctx.trace.controller_outages()))


@checks("there was no working controller for <d>")
def longest_time_without_controller(ctx, length):
    startup = ctx.trace.find("serving")[0]["at_ns"]
    return length.has(max([startup, *(one[3] - one[1] for one in ctx.trace.controller_outages())]))


@checks("<i> acknowledged records? (?:was|were) lost")
def records_lost(ctx, records):
    return records == ctx.trace.result["metrics"]["data.lost"] <= len(ctx.trace.find("acked"))


@checks("<n> lost records from its page cache when it lost power at <t>")
def lost_page_cache(ctx, node, at):
    return ctx.trace.find("cache_lost", *at, node=node)


@checks("Kafka acknowledges a record before it is on disk")
def acknowledged_from_cache(ctx):
    return ctx.trace.find("cache_lost")


@checks("With acks=1, a leader acknowledges a record before any follower has it")
def written_with_acks_1(ctx):
    return str(ctx.trace.scenario["clients"][0]["produce"].get("acks")) == "1"
