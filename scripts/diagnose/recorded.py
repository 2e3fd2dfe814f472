"""Reads what really happened in the clusters that record-histories and record-miswired recorded.

score-diagnose and excerpt_scores.py compare the output of `raftsim diagnose` with those events."""
import csv
import json
import math
import pathlib
import re
import subprocess
from typing import Any, NamedTuple

Json = dict[str, Any]

AT_ONCE_S = 0.05  # Closer times count as equal: faults.tsv is rounded to ms, and signals are delayed.
RESTART_S = 1.0  # A wiped member takes this long to restart.
START_S = 4.0  # A member that campaigns within this time of starting has not yet heard from a leader.


def diagnose(program: str, logs: list[pathlib.Path]) -> Json:
    """Runs `raftsim diagnose` and returns its JSON, or {} if it refused the logs. To save time, its advice is simulated
    with only one seed; that advice is not scored."""
    run = subprocess.run([program, "diagnose", "--format", "json", "--advice-seeds", "1", *(log.name for log in logs)],
                         cwd=logs[0].parent, capture_output=True, text=True, check=False, timeout=300)
    if run.returncode not in (0, 2, 6):
        raise RuntimeError(f"diagnose ended with status {run.returncode} on {logs[0]}: {run.stderr}")
    return json.loads(run.stdout) if run.stdout else {}


def member_name(name: str | None) -> str | None:
    """Normalises a member's name in the logs (n2.global, 2, 10.77.0.2:4647 or a Nomad id) to the form n2."""
    found = re.fullmatch(r"(?:n|node |10\.77\.0\.|0{8}-[-048]+)?(\d)(?:\.global|:\d+)?", name or "")
    return f"n{found[1]}" if found else name


def has_fault_history(folder: pathlib.Path) -> bool:
    """Returns whether the folder holds a run with injected faults, rather than a misconfigured cluster."""
    return (folder / "faults.tsv").exists()


# ---- what really happened in a recorded run with faults ----

class Fault(NamedTuple):
    action: str
    nodes: frozenset[str]
    begin: float
    end: float


class Loss(NamedTuple):
    leader: str
    term: int
    causes: set[str]  # Each of these counts as a correct cause.
    successor: str | None
    seconds: float | None  # This is how long the cluster had no leader.
    at: float


def read_faults(folder: pathlib.Path) -> list[Fault]:
    """Reads faults.tsv. A fault without a recorded end lasts forever, except a wipe, which lasts RESTART_S."""
    with open(folder / "faults.tsv", newline="") as file:
        rows = list(csv.DictReader(file, delimiter="\t"))
    faults = []
    for i, row in enumerate(rows):
        if row["event"] == "begin":
            ends = (float(later["run_time"]) for later in rows[i:] if later["event"] == "end"
                    and all(later[key] == row[key] for key in ("action", "nodes", "links")))
            begin = float(row["run_time"])
            faults.append(Fault(row["action"], frozenset(row["nodes"].split()), begin,
                                next(ends, begin + RESTART_S if row["action"] == "wipe" else math.inf)))
    return faults


def read_trace(folder: pathlib.Path) -> list[Json]:
    """Reads the events in trace.jsonl, and adds each event's time in seconds under the key "at"."""
    records = map(json.loads, (folder / "trace.jsonl").read_text().splitlines())
    return [{**record, "at": record["at_ns"] / 1e9} for record in records]


def true_causes(leader: str, at: float, faults: list[Fault], trace: list[Json]) -> set[str]:
    """Returns why the leader stopped working at this time, using the cause names of diagnose's JSON."""
    size = len({record["node"] for record in trace if record["record"] == "started"})
    active = [fault for fault in faults if fault.begin - AT_ONCE_S <= at <= fault.end]
    down = [fault for fault in active if fault.action in ("crash", "stop")]
    no_quorum = 2 * len({node for fault in down for node in fault.nodes}) >= size
    for fault in active:
        if leader in fault.nodes:
            if fault.action == "crash" and no_quorum and fault.end < math.inf:
                return {"exit", "restart"}
            return {"exit" if fault.action in ("crash", "wipe") else fault.action}
    if no_quorum:
        return {"quorum"}
    # No fault hit the leader. Either the machine was overloaded ("late", "pause"), or a returning member deposed the
    # leader with a higher term ("rejoin").
    own = [record["record"] for record in trace if record["node"] == leader and abs(record["at"] - at) < AT_ONCE_S]
    if "became_follower" not in own or "stepped_down" in own or not any(fault.begin < at for fault in faults):
        return {"late", "pause"}
    started = any(record.get("how", "first start") != "first start" and 0 <= at - record["at"] < START_S
                  for record in trace)
    return {"rejoin", "starter"} if started else {"rejoin"}


def true_losses(faults: list[Fault], trace: list[Json]) -> list[Loss]:
    """Returns each loss of a leader that really happened, according to the trace.

    An `effective` event marks each change of the working leader. A leader counts as lost from the time when it stops
    working and does not resume, or at the latest when its successor is elected."""
    elections = [i for i, record in enumerate(trace) if record["record"] == "became_leader"]
    losses = []
    for first, last in zip(elections, [*elections[1:], len(trace)]):
        leader, successor = trace[first], trace[last] if last < len(trace) else None
        stopped = None
        for record in trace[first:last]:
            if record["record"] == "effective" and record["node"] == leader["node"]:
                stopped = None
            elif record["record"] == "effective" or (record["record"] == "became_follower"
                                                     and record["node"] == leader["node"]):
                stopped = stopped or record
        if stopped := stopped or successor:
            causes = true_causes(leader["node"], stopped["at"], faults, trace)
            losses.append(Loss(leader["node"], leader["term"], causes, successor["node"] if successor else None,
                               successor["at"] - stopped["at"] if successor else None, stopped["at"]))
    return losses


def true_leader_at_end(losses: list[Loss], trace: list[Json]) -> str | None:
    """Returns the member that really led at the end of the run, or None."""
    leaders = [record["node"] for record in trace if record["record"] == "became_leader"]
    return None if not leaders or (losses and not losses[-1].successor) else leaders[-1]


# ---- configuration mistakes that prevent any election ----

class Mistake(NamedTuple):
    logged: str  # This pattern matches a log that shows the mistake.
    named: str  # This pattern matches a sentence that names the mistake.


BAD_CERTIFICATE = "x509|SSL handshake|SSLHandshakeException|PKIX path|CertificateException|bad.certificate"
MISTAKES = {
    "name": Mistake("no such host|UnknownHost", r"\bresolve"),
    "port": Mistake("connection refused|could not be established",
                    r"connections? (\w+ )?refused|refuses? (\w+ )?connections|\blistens?\b"),
    "certificate": Mistake(BAD_CERTIFICATE, "certificate"),
    "expired": Mistake(BAD_CERTIFICATE, "certificate|expired"),
    "subject": Mistake(BAD_CERTIFICATE, "certificate"),
    "allowed": Mistake("certificate authentication failed|bad certificate", r"certificate|allowed-cn|authori[sz]\w+"),
    "plaintext": Mistake("does not look like a TLS handshake", "uses TLS and|without TLS"),
    "authorizer": Mistake("Authoriz(er|ation)(NotReady)?Exception|AUTHORIZATION_FAILED", r"authori[sz]|super\.users"),
    "password": Mistake("Authentication failed|SaslAuthentication", "credentials|password|SASL"),
    "cluster": Mistake("(?i)cluster.id|could decrypt", "cluster id|(other|different) clusters?|(gossip|encryption) key"),
    "dead": Mistake("no route|i/o timeout", "no route|time[ds]? out|unreachable"),
    "stranger": Mistake("(?!)", "not a member of"),  # no recorded cluster has this mistake
}
# Kafka logs the same line for a closed port and a dead machine, so this vaguer wording is accepted for dead peers.
KAFKA_DEAD = "(cannot|could not|can) (connect|reach)|no connection"
DIALED_PORTS = {"etcd": "2380", "nomad": "4658", "kafka": "9093"}


def blamed_mistakes(sentence: str, system: str, cause: str) -> set[str]:
    """Returns the keys of MISTAKES that `sentence`, from the output of `raftsim diagnose`, blames.

    `cause` is the mistake that was really made, or "". Words that match `cause` count only for `cause`. For example, if
    `cause` is "expired", the word "certificate" does not also blame "subject"."""
    rest = re.sub(MISTAKES[cause].named, "", sentence, flags=re.I) if cause else sentence
    named = {name for name, mistake in MISTAKES.items() if re.search(mistake.named, rest, re.I)}
    is_true = rest != sentence or ((system, cause) == ("kafka", "dead") and re.search(KAFKA_DEAD, sentence))
    return named | {cause} if is_true else named


def without_quotes(text: str) -> str:
    """Removes the quoted log lines from a text that diagnose printed."""
    return re.sub(r'"[^"]*"', "", text)


def first_sentence(answer: Json) -> str:
    """Returns the first sentence of diagnose's summary, without quoted log lines."""
    return re.split(r"(?<=\.) ", without_quotes(answer.get("answer", "The logs were not read.")))[0]
