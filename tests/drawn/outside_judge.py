"""Checks raftsim's verdicts against an independent judge, which sees only the clients' requests and replies.

usage: outside_judge.py PROGRAM FOLDER FIRST_SEED LAST_SEED
Prints one line per test and each disagreement; those scenarios stay in FOLDER. The last line has the counts.

The limits come from docs/measures.md and the scenario, never from raftsim's output. The margin is 10 % each way:
a green run must stay below 1.1 times each limit, and a run with a client harm must exceed 0.9 times that harm's limit.
Every partition has a producer. All times are in seconds."""
import json
import random
import re
import subprocess
import sys
from collections import Counter, defaultdict
from dataclasses import dataclass, field
from itertools import accumulate
from pathlib import Path
from typing import Any

# Limits are multiplied by these factors, to find only clear symptoms or to find borderline ones too.
CLEAR, BORDERLINE = 1.1, 0.9
JOIN = 5  # A consumer may take this many seconds to join its group.
# RAFT and KRAFT give each preset's longest election timeout, which in KRaft is the fetch timeout. A hashicorp
# follower checks every 1 to 2 s whether the leader has been silent for 1 s, so it may take 3 s.
RAFT = {"paper": 0.3, "logcabin": 1.0, "etcd-3.4": 1.9, "etcd-3.6": 1.9, "hashicorp": 3.0, "raft-rs-0.7": 3.9}
KRAFT = {"kraft-3.9": 2.0, "kraft-4.0": 2.0, "kraft-4.3": 2.0}
SESSION = {"kraft-3.9": 9.0, "kraft-4.0": 10.125, "kraft-4.3": 10.125}  # Kafka 4 may fence 1/8 of a session late.
# When raftsim reports one of these harms, this script must see at least one of the listed symptoms.
SYMPTOMS = {"client-outage": {"wait", "many waits"}, "clients-unserved": {"wait"},
            "requests-failed": {"failures"}, "backlog": {"backlog"}}
LONG_HARMS = {"no-leader", "partitions-down", "clients-unserved", "long-outage", "client-outage"}
CLIENT_RECORD = re.compile(r'^.*?"record":"(?:action_begin|called|answered|produced|acked|produce_given_up|consumed)".*', re.MULTILINE)

Json = dict[str, Any]


def format_ms(time: float) -> str:
    return f"{round(time * 1000)}ms"


def parse_seconds(time: str) -> float:
    return int(time.removesuffix("ms")) / 1000


def election_and_failover_limits(scenario: Json) -> tuple[float, float]:
    """Returns the preset's election timeout and the time that an ordinary failover may take."""
    preset = scenario["cluster"]["raft"]["preset"]
    election = (RAFT | KRAFT)[preset]
    return election, 3 * election + SESSION.get(preset, 0)


def random_fault(chance: random.Random, scenario: Json) -> Json:
    kafka = "topics" in scenario
    node = chance.choice(["leader", "leader", "follower", "n1", "majority"] + ["partition-leader:t0/0"] * 2 * kafka)
    kinds = ["produce", "produce_reply", "fetch", "metadata"] if kafka else ["append", "call", "call_reply", "propose"]
    return chance.choice([
        {"do": "crash", "node": node}, {"do": "stop", "node": node}, {"do": "isolate", "node": node},
        {"do": "pause", "node": node}, {"do": "cut", "from": node, "to": "others", "both": chance.random() < 0.5},
        {"do": "drop", "kinds": [chance.choice(kinds)], "probability": chance.choice([0.3, 1, 1])},
        {"do": "loss", "probability": chance.choice([0.05, 0.2, 0.5])},
        {"do": "disk-slow", "node": chance.choice([node, "all"]), "fsync": format_ms(chance.choice([0.1, 0.4, 1.5]))}])


def random_scenario(seed: int) -> Json:
    chance, kafka = random.Random(seed), seed % 2 == 0
    scenario: Json = {
        "seed": seed, "clients": [], "timeline": [],
        "cluster": {"nodes": chance.choice([3, 3, 5]), "raft": {"preset": chance.choice(list(KRAFT if kafka else RAFT))}},
        "network": {"latency": {"uniform": ["1ms", format_ms(chance.choice([0.002, 0.01]))]},
                    "transport": chance.choice(["messages", "tcp"])}}
    size = {}
    if chance.random() < 0.2:  # Limit the bandwidth to about what the clients need.
        scenario["network"]["bandwidth"], size = f"{chance.choice([50, 100, 200, 400])}kbit/s", {"size": "4kB"}
    acks = chance.choice(["all", "all", "1"])
    for number in range(chance.randint(1, 2)):
        if kafka:  # Use one topic per producer, because the trace does not name a record's producer.
            scenario.setdefault("topics", []).append({"name": f"t{number}", "partitions": chance.randint(1, 2),
                                                      "min_insync_replicas": chance.randint(1, 2)})
            timeout, give_up = chance.choice([(30, 120), (30, 120), (5, 120), (2, 4)])
            client: Json = {"produce": {"topic": f"t{number}", "every": format_ms(chance.choice([0.25, 0.5])),
                                        "acks": acks,
                                        "timeout": format_ms(timeout), "give_up": format_ms(give_up), **size}}
        else:
            pace = {"every": format_ms(chance.choice([0.1, 0.2, 0.4])), "ask": chance.choice(["leader", "any", "same"])}
            client = {"propose": {**pace, **size, "one_at_a_time": chance.random() < 0.2},
                      "timeout": format_ms(chance.choice([0.5, 1, 3, 8]))}
            client |= {"read": pace} if chance.random() < 0.4 else {}
            client |= {"at": f"n{chance.randint(1, 3)}"} if chance.random() < 0.4 else {}
        scenario["clients"].append(client)
    if kafka:
        scenario["elector"] = {"rules": "kraft"}
    unit = max(election_and_failover_limits(scenario)[1], 2)
    duration = unit * (chance.uniform(3, 5) if kafka else chance.uniform(4, 8))
    scenario["duration"] = format_ms(duration)
    for _ in range(chance.choice([1, 1, 2])):
        start = duration * chance.uniform(0.2, chance.choice([0.4, 0.4, 0.98]))
        length = unit * chance.uniform(0.1, chance.choice([1, 3.5]))
        healing = {"for": format_ms(length)} if chance.random() < 0.8 and start + length < duration - 0.01 else {}
        scenario["timeline"].append({"at": format_ms(start), "optional": True, **healing,
                                     **random_fault(chance, scenario)})
    if chance.random() < 0.2:  # End chaos at the duration, so that a longer rerun has the same faults.
        scenario["chaos"] = [{"every": {"exponential": format_ms(unit * chance.uniform(0.3, 1.5))},
                              "from": format_ms(unit),
                              "until": format_ms(duration), "for": format_ms(unit * chance.uniform(0.1, 0.6)),
                              **random_fault(chance, scenario)}]
    if kafka and acks == "all" and chance.random() < 0.5:
        scenario["clients"].append({"consume": {"topic": "t0", "group": "g"}})
        scenario["topics"].append({"name": "__consumer_offsets", "partitions": 1, "replication_factor": chance.choice([1, 3, 3])})
    return scenario


@dataclass
class RequestHistory:
    """Tracks the requests, replies and waits of one client (its commands, reads or Kafka records) or one partition."""
    limit: float
    is_partition: bool = False
    gap: float = 0  # This is the time between two records of a partition.
    pending: dict[int, float] = field(default_factory=dict)
    replies: list[tuple[float, float, bool]] = field(default_factory=list)  # Each is (time, latency, success).
    waits: list[tuple[float, float]] = field(default_factory=list)  # Each is (start, end).
    since: float | None = None  # The current wait began at this time.
    skips_idle: bool = False  # The pause between the last failure and a request that succeeds is left out.
    idle: tuple[float, float] | None = None

    def record_request(self, now: float, number: int) -> None:
        """Marks the request as pending, and begins a wait unless one is under way."""
        if self.skips_idle and self.since is not None and not self.pending:
            self.idle = (self.replies[-1][0], now)
        self.pending[number] = now
        self.since = now if self.since is None else self.since

    def record_reply(self, now: float, number: int, success: bool) -> None:
        """Stores the reply and its latency. A success ends the current wait; for a partition, so does a failure that
        leaves nothing pending. A partition with pending records then begins a new wait."""
        self.replies.append((now, now - self.pending.pop(number), success))
        if success and self.idle:
            self.end_wait(self.idle[0])
            self.since = self.idle[1]
        self.idle = None
        if success or (self.is_partition and not self.pending):
            self.end_wait(now)
            self.since = now if self.is_partition and self.pending else None

    def end_wait(self, now: float) -> None:
        """Records the current wait, if any, as lasting until `now`. Leaves self.since unchanged."""
        if self.since is not None:
            self.waits.append((self.since, now))


def consumer_histories(scenario: Json, records: list[Json], limit: float) -> dict[str, RequestHistory]:
    """Returns the consumer's waits and latencies for each partition of the first topic, the only topic that it reads.
    The consumer waits while a Kafka record has been produced but not yet consumed. Kafka records that are never
    acknowledged or consumed are ignored."""
    histories = {}
    for partition in range(scenario["topics"][0]["partitions"]):
        history = histories[f"the consumer of partition {partition}"] = RequestHistory(limit)
        produced = {each["produced"]: each["at_ns"] / 1e9 for each in records
                    if each["record"] == "produced" and each["partition"] == partition}
        own = [each for each in records if each.get("produced") in produced and each["record"] in ("acked", "consumed")]
        unconsumed = {each["produced"] for each in own}
        receipts = [(each["at_ns"] / 1e9, each["produced"]) for each in own if each["record"] == "consumed"]
        previous = own[0]["at_ns"] / 1e9 + JOIN if own else 0
        # Halve the lag, because a consumer is allowed twice the latency of a request.
        history.replies = [(now, (now - produced[last]) / 2, True) for now, last in receipts if produced[last] >= previous]
        for now, last in [*receipts, (parse_seconds(scenario["duration"]), 0)]:
            if unconsumed:
                history.waits.append((max(previous, produced[min(unconsumed)]), now))
            previous, unconsumed = now, {number for number in unconsumed if number > last}
    return histories


def read_histories(scenario: Json, trace: str, lenient: bool = False) -> dict[str, RequestHistory]:
    """Reads the trace and returns the requests, replies and waits of each client and partition.
    With `lenient`, leaves out what may be no harm: a Raft client's idle time, and a rotating one's failed calls to a faulty node."""
    failover = max(election_and_failover_limits(scenario)[1], 1)
    histories: dict[str, RequestHistory] = {}
    partitions: list[list[RequestHistory]] = []  # Each entry holds a partition's history and its producer's.
    records = [json.loads(line) for line in CLIENT_RECORD.findall(trace)]
    for number, client in enumerate(scenario["clients"], 1):
        if "consume" in client:
            histories |= consumer_histories(scenario, records, failover + 30)
            continue
        sends = client.get("produce") or client["propose"]
        every = parse_seconds(sends["every"])
        limit = failover + every + min(parse_seconds(sends.get("timeout") or client["timeout"]), 30
                                       if "produce" in client else 10)
        histories |= {f"{kind}s of client {number}": RequestHistory(limit, skips_idle=lenient and kind != "record")
                      for kind in ("command", "read", "record")}
        count = scenario["topics"][number - 1]["partitions"] if "produce" in client else 0
        for _ in range(count):
            partition = histories[f"partition {len(partitions)}"] = RequestHistory(limit, True, every * count)
            partitions.append([partition, histories[f"records of client {number}"]])
    calls: dict[int, RequestHistory] = {}
    hit: set[str] = set()
    faults = scenario["timeline"] + scenario.get("chaos", [])
    excusable = {each["call"] for each in records if lenient and each["record"] == "called" and
                 scenario["clients"][each["client"] - 1]["read" if each["kind"] == "read" else "propose"].get("ask") == "any"}
    excusable -= {each["call"] for each in records if each.get("outcome") == "ok"}
    for record in records:
        now, kind = record["at_ns"] / 1e9, record["record"]
        if kind == "action_begin":
            # The trace does not name the nodes of a cut.
            hit |= {f"n{i}" for i in range(1, 6)} if faults[record["item"]]["do"] == "cut" else {record["node"]}
        elif (kind == "called" and record["call"] in excusable and
              record["to"] in hit - {scenario["clients"][record["client"] - 1].get("at")}):
            calls[record["call"]] = RequestHistory(0, pending={record["call"]: now})  # Nobody judges this history.
        elif kind == "called":
            calls[record["call"]] = histories[f"{record['kind']}s of client {record['client']}"]
            calls[record["call"]].record_request(now, record["call"])
        elif kind == "answered":
            calls[record["call"]].record_reply(now, record["call"], record["outcome"] == "ok")
        elif kind == "produced":
            for each in partitions[record["partition"]]:
                each.record_request(now, record["produced"])
        elif kind != "consumed":
            for each in partitions[record["partition"]]:
                each.record_reply(now, record["produced"], kind == "acked")
    for each in histories.values():
        each.end_wait(parse_seconds(scenario["duration"]))
    return histories


def frequent_failures(outcomes: list[tuple[float, bool]], limit: float, scale: float) -> str:
    """Describes the first long period with frequent request failures, or returns "" if there is none."""
    bursts = [i for i, (_, success) in enumerate(outcomes) if not success and (i == 0 or outcomes[i - 1][1])]
    failed = [0, *accumulate(not success for _, success in outcomes)]
    for position, first in enumerate(bursts):
        for count, last in enumerate(bursts[position:], 1):
            if failed[last + 1] - failed[first] <= (last - first + 1) * scale / 20:
                break
            start, end = outcomes[first][0], outcomes[last][0]
            if count >= round(15 * scale) and end - start > limit:
                return f"{count} bursts of failures in {last - first + 1} requests from {start:.2f} s to {end:.2f} s"
    return ""


def find_symptoms(history: RequestHistory, timeout: float, failover: float, scale: float) -> dict[str, str]:
    """Compares the requests of one client or partition with the limits in docs/measures.md. Returns a symptom and its
    details for each limit that they exceed. The limits are first multiplied by `scale`. A scale above 1 finds only
    clear symptoms; a scale below 1 also finds borderline ones."""
    found, limit = {}, history.limit * scale
    # Choose the longest acceptable wait. raftsim adds the client's timeout to it only during a failover, and replies do
    # not show whether there was one. So include the timeout for clear symptoms, and leave it out for borderline ones.
    # For borderline ones, also subtract the time between a partition's records: only the next record reveals a stall.
    longest = limit if scale > 1 else failover * scale - history.gap * history.is_partition
    total, count, first = 0.0, 0, 0.0
    for start, end in history.waits:
        if end - start > longest:
            found["wait"] = f"unserved from {start:.2f} s to {end:.2f} s, limit {history.limit:.2f} s"
        if end - start >= scale:  # Find the period in which waits exceed a tenth of the time by the most.
            if total <= (start - first) / 10:
                total, count, first = 0.0, 0, start
            total, count = total + end - start, count + 1
            excess = total - (end - first) / 10
            if count >= 4 and excess > min(10, 10 * timeout) * scale:
                found["many waits"] = f"waits exceed a tenth of the time by {excess:.2f} s at {end:.2f} s"
    # Timeouts arrive later than refusals, so look for frequent failures in both request order and reply order. A clear
    # symptom (scale > 1) must show in both orders, a borderline one in either.
    by_reply = [(now, success) for now, _, success in history.replies]
    by_request = sorted((round(now - latency, 6), success) for now, latency, success in history.replies)
    failures = [frequent_failures(outcomes, limit, scale) for outcomes in (by_request, by_reply)]
    if (all if scale > 1 else any)(failures):
        found["failures"] = failures[0] or failures[1]
    # When looking for clear symptoms (scale > 1), one quick success ends a backlog. Otherwise it takes four in a row.
    since, quick = None, 0
    for now, latency, _ in (reply for reply in history.replies if reply[2]):
        quick = quick + 1 if latency <= scale else 0
        if quick:
            since = None if quick >= (1 if scale > 1 else 4) else since
        elif since is None:
            since = now
        elif now - since > failover * scale:
            found["backlog"] = f"successes were slow from {since:.2f} s to {now:.2f} s"
    return found


def find_all_symptoms(scenario: Json, histories: dict[str, RequestHistory], scale: float) -> dict[str, str]:
    return {symptom: f"{name}: {details}" for name, history in histories.items()
            for symptom, details in find_symptoms(history, *election_and_failover_limits(scenario), scale).items()}


def worse_variants(scenario: Json, exceeded_at: float) -> dict[str, Json]:
    """Returns variants of the scenario in which the run is longer or faults heal later. `exceeded_at` is a time by
    which an outage of the original run had already become too long. No variant differs before that time, so each has
    that outage too."""
    duration, failover = parse_seconds(scenario["duration"]), election_and_failover_limits(scenario)[1]
    variants = {"longer": scenario | {"duration": format_ms(duration * 2)}}
    timeline = []
    for fault in scenario["timeline"]:
        length = parse_seconds(fault["for"]) if "for" in fault else duration - parse_seconds(fault["at"])
        timeline.append(fault | {"for": format_ms(length + failover)}
                        if parse_seconds(fault["at"]) + length >= exceeded_at else fault)
    if timeline != scenario["timeline"]:
        variants["healed-later"] = scenario | {"timeline": timeline, "duration": format_ms(duration + 3 * failover)}
    return variants


def check_seed(program: str, folder: Path, seed: int, counts: Counter[str], problems: dict[str, list[str]]) -> None:
    """Runs the seed's scenario, and compares raftsim's harms with the client symptoms in its trace. For some long
    outages, also checks that worse variants are not green. Adds to `counts` and `problems`, and deletes the scenario
    files if nothing failed."""
    def run(scenario: Json, output: str, name: str = "") -> str:
        path = folder / f"{seed}{name and '-'}{name}.json"
        path.write_text(json.dumps(scenario))
        ran = subprocess.run([program, "run", str(path), "--format", output], capture_output=True, text=True, timeout=120)
        if ran.returncode not in (0, 1, 3, 4, 6):
            sys.exit(f"not ok {program} run {path}: exit status {ran.returncode}\n    {ran.stderr}")
        return ran.stdout

    scenario = random_scenario(seed)
    result, trace = json.loads(run(scenario, "json")), run(scenario, "trace")
    histories = read_histories(scenario, trace, lenient=True)
    harms = {harm["name"]: harm["text"] for harm in result["harms"]}
    clear = find_all_symptoms(scenario, histories, CLEAR)
    borderline = find_all_symptoms(scenario, read_histories(scenario, trace), BORDERLINE)
    kind, duration = "Kafka" if "topics" in scenario else "Raft", parse_seconds(scenario["duration"])
    counts.update([result["light"], *(harms.keys() & SYMPTOMS)] + [f"{kind} green"] * (result["light"] == "green") +
                  [f"{kind} outage"] * bool(clear) + [f"{kind} client harm"] * bool(harms.keys() & SYMPTOMS))
    found = [("missed", "", f"green, but {details}") for details in clear.values() if result["light"] == "green"]
    # List the harms that raftsim reports but for which this script sees no symptom. Skip a consumer group's failure to
    # commit its offsets, because this script does not read offset commits from the trace.
    unseen = [name for name in SYMPTOMS if name in harms and "offsets" not in harms[name] and not SYMPTOMS[name] & borderline.keys()]
    if unseen and result.get("ran_on_ms"):  # raftsim ran past the end of the trace, so trace a longer run.
        counts["extended"] += 1
        extended = scenario | {"duration": format_ms(duration + result["ran_on_ms"] / 1000)}
        borderline = find_all_symptoms(extended, read_histories(extended, run(extended, "trace", "extended")), BORDERLINE)
    found += [("unseen", "", f"{name}: {harms[name]}") for name in unseen if not SYMPTOMS[name] & borderline.keys()]
    exceeded_at = [start + history.limit * CLEAR for history in histories.values() for start, end in history.waits
                   if end - start > history.limit * CLEAR]
    if (result["metrics"].get("outage.longest_ms") or 0) > election_and_failover_limits(scenario)[1] * CLEAR * 1000:
        exceeded_at.append(duration)
    if seed % 3 == 0 and exceeded_at and harms.keys() & LONG_HARMS:
        for name, variant in worse_variants(scenario, min(exceeded_at)).items():
            counts[name] += 1
            if json.loads(run(variant, "json", name))["light"] == "green":
                found.append(("forgotten", f"-{name}", f"green, but {seed}.json has {', '.join(harms)}"))
    for test, suffix, details in found:
        problems[test].append(f"{program} run {folder}/{seed}{suffix}.json: {details}")
    for path in [] if found else [folder / f"{seed}.json", *folder.glob(f"{seed}-*.json")]:
        path.unlink()


def main(program: str, folder: Path, seeds: range) -> int:
    folder.mkdir(parents=True, exist_ok=True)
    counts: Counter[str] = Counter()
    problems: dict[str, list[str]] = defaultdict(list)
    for seed in seeds:
        check_seed(program, folder, seed, counts, problems)
    shares = {"Kafka green": 8, "Raft green": 8, "Kafka outage": 30, "Raft outage": 30, "Kafka client harm": 30,
              # A value of N means that the case must occur in at least 1 of N scenarios.
              "Raft client harm": 30, "longer": 50, "healed-later": 50}
    problems["rare"] = [f"{name}: {counts[name]}, wanted at least {max(1, len(seeds) // share)}"
                        for name, share in shares.items() if counts[name] < max(1, len(seeds) // share)]
    test_names = {"missed": "no green run has a client outage that the outside judge sees",
                  "unseen": "the outside judge sees every client harm",
                  "rare": "green runs and client outages are both common, with and without topics",
                  "forgotten": "a long outage never turns green when the fault heals later or the run is longer"}
    for test, name in test_names.items():
        print(f"{'not ok' if problems[test] else 'ok'} {name}", *problems[test], sep="\n    ")
    print(f"{len(seeds)} scenarios:", ", ".join(f"{count} {name}" for name, count in sorted(counts.items())))
    return int(any(problems.values()))


if __name__ == "__main__":
    if len(sys.argv) != 5:
        sys.exit(__doc__)
    sys.exit(main(sys.argv[1], Path(sys.argv[2]), range(int(sys.argv[3]), int(sys.argv[4]) + 1)))
