"""Checks the causes, the recovery steps and the table of reruns in the default text of `raftsim explain`.

The facts come from the scenario file, and from `raftsim run` with the flags that each row prints. The JSON of `explain`
only separates a row's words and notes from its cells."""
import json
import re
import shlex
import subprocess
from collections.abc import Callable, Iterator
from functools import cached_property
from pathlib import Path
from typing import Any

Json = dict[str, Any]
Sets = tuple[str, ...]
Result = tuple[str, bool | None]

UNITS = {"": 1, "ms": 1, "s": 1000, "min": 60_000, "h": 3_600_000}
# The start of an instruction, and what its --set values must contain.
INSTRUCTIONS = {
    "turn unclean elections off": r"unclean_leader_election=false", "turn unclean elections on": r"election=true",
    "give each partition more replicas": r"replication_factor=", "give the offsets topic more": r"replication_factor=",
    "require one (more|fewer) in-sync": r"min_insync_replicas=", "flush each record": r"flush_each_record=true",
    "make producers wait for all": r"acks=all", "turn eligible leader replicas on": r"elr=true",
    "turn automatic preferred": r"rebalance=0s", "(halve|lengthen) the session": r"elector\.timeout=",
    "send broker heartbeats": r"elector\.heartbeat=", "(remove|keep) a lagging follower": r"replica_lag=",
    "(shorten|lengthen) the clients' request|give the clients a request": r"clients\[\d+\]\S*timeout=",
    r"restart \S+.* before the next fault|start .* together with": r"\.for=|\.start=", "move leadership away": r"transfer|reassign",
    "stop the faulty node.*SIGKILL": r'"do": "crash"', "stop the faulty node.*SIGTERM": r'"do": "stop"',
    "take one step at a time": r'\.(at|every|healthy_for)=|"at"', "stop servers with SIGTERM": r"\.do=stop",
    "transfer leadership": r"transfer|hands_over|\.to=", "turn pre-vote on": r"pre_vote=true",
    "turn check-quorum on": r"check_quorum=true", "upgrade to": r"cluster\.raft\.", r"run \d+ ": r"cluster\.nodes=",
    "(halve|lengthen|shorten) the election timeout": r"cluster\.raft\.", "promote the non-voting": r"cluster\.voters=|\.as=voter",
    "move a voter": r"cluster\.zones", "let systemd or Kubernetes restart": r"cluster\.restart_after=",
    "if the brokers that failed together": r"zones\.rack", "remove each voter|retire servers": r"remove-node"}
# A real setting in an instruction, and the scenario key that must get the same value.
SETTINGS = {r"replication factor (\d+)": "replication_factor", r"min\.insync\.replicas = (\d+)": "min_insync_replicas",
            r"unclean\.leader\.election\.enable = (\w+)": "unclean_leader_election", r"acks = (\w+)": "acks",
            r"pre-vote = (\w+)": "pre_vote"}


def agrees(figure: str, value: float | None) -> bool:
    """Returns whether a printed figure is `value`, a count or milliseconds, after rounding."""
    number, _, unit = figure.removeprefix("at least ").removeprefix("just over ").replace(",", "").partition(" ")
    slack = 0.501 * 10 ** -len(number.partition(".")[2]) * UNITS[unit] if unit else 0
    printed = float(number) * UNITS[unit]
    return abs(printed - (value or 0)) <= min(slack, max(printed * 0.006, 0.006)) or (
        figure.startswith("at least") and printed < (value or 0))


def metric(run: Json, name: str) -> float:
    return float(run["metrics"].get(name) or 0)


def values_of(words: list[str], *flags: str) -> Sets:
    return tuple(value for flag, value in zip(words, words[1:]) if flag in flags)


def section(text: str, title: str) -> list[list[str]]:
    """Returns the section's paragraphs, each as its lines. A paragraph begins with an indent of two."""
    found = re.search(rf"^{title}.*\n((?: .*\n?)*)", text.replace("\\\n", " "), re.M)
    return [one.splitlines() for one in re.split(r"^(?=  \S)", found[1], flags=re.M) if one] if found else []


class Case:
    """A scenario, its explanation, and the runs that have been made of it."""

    def __init__(self, program: str, scenario: Path, flags: list[str]) -> None:
        self.program, self.scenario, self.flags = program, scenario, flags
        self.tree: Json = json.loads(scenario.read_text(encoding="utf-8"))
        self.runs: dict[Sets, Json] = {}

    def output(self, command: str, *words: str) -> Json:
        printed = subprocess.run([self.program, command, str(self.scenario), "--format", "json", *words],
                                 capture_output=True, check=False, timeout=600).stdout
        tree: Json = json.loads(printed)
        return tree

    @cached_property
    def rows(self) -> list[Json]:
        reruns = self.output("explain", *self.flags)["reruns"]
        return [row for row in reruns["rows"] if row["shown"]] if reruns else []

    @property
    def base(self) -> Sets:
        """The --set values of the run as written."""
        return tuple(self.rows[0]["set"]) if self.rows else ()

    def run(self, sets: Sets) -> Json:
        if sets not in self.runs:
            self.runs[sets] = self.output("run", *(word for one in sets for word in ("--set", one)))
        return self.runs[sets]


# ---- the table ----

def has_cells(run: Json, titles: str, cells: str) -> bool:
    """Returns whether this seed's wait and counts in the printed cells are those of the run. They are the last cells."""
    failed = float(round(metric(run, "request.count") * metric(run, "request.failed_share")))
    waits = [metric(run, "client.wait_ms"), metric(run, "client.cold_start_wait_ms")]
    figures = {"longest wait": waits, "failed": [failed], "lost": [metric(run, "data.lost")]}
    for title, cell in zip(reversed(re.split(r"  +", titles)[1:]), reversed(re.split(r"  +", cells))):
        here, _, there = cell.removeprefix(">=").partition("/")
        if title in figures and here != "no end":
            here += "" if " " in here or " " not in there or there == "no end" else " " + there.split()[-1]
            if not any(agrees(here, value) for value in figures[title]):
                return False
    return True


def does_what_it_says(row: Json) -> bool:
    sets = " ".join(row["set"])
    if row["entry"]:
        return f"{row['entry']}.skip=true" in sets
    return (all(re.search(change, sets) for start, change in INSTRUCTIONS.items()
                if re.search(rf"(?i)(^|, and )({start})", row["text"]))
            and all(f"{key}={value}" in sets for name, key in SETTINGS.items() for value in re.findall(name, row["text"])))


def without_spaces(sets: Sets) -> list[str]:
    return [one.replace(" ", "") for one in sets]


def check_table(case: Case, text: str) -> Iterator[Result]:
    head = re.search(r"^RERUNS.*(?:\n   .*)?", text, re.M)
    if not head:
        return
    titles = head[0].splitlines()[-1]
    printed = re.findall(r"^- ((?:.*\n  )*?.*?\S)  +(\S.*)\n((?:    .*\n)*)", text[head.end():].replace("\\\n", " "), re.M)
    yield "The table has a row for each rerun that is shown.", len(printed) == len(case.rows)
    for row, (words, cells, below) in zip(case.rows, printed):
        flags = values_of(shlex.split("".join(re.findall(r" --set .*", below))), "--set")
        run = case.run(tuple(row["set"]))
        yield words, (row["text"] == " ".join(words.split()) and without_spaces(case.base * bool(row["kind"] != "as-written") + flags) ==
                         without_spaces(row["set"]) and does_what_it_says(row)
                         and has_cells(run, titles, cells))
        if row["is_cause"] and re.search(r"^(Cause|Likely cause)", text, re.M):
            yield f"Cause: {row['cause']}", row["cause"] in " ".join(text.split()) and run["trace_hash"] != case.run(case.base)["trace_hash"]
        for note in row["notes"]:
            if re.match(r"(New harm|Harm left): ", note["text"]) and not re.search(r" in \d+ of", note["text"]):
                yield note["text"], bool(run["harms"])


# ---- recovery steps ----

# A checker gets the case and the groups of its pattern. It returns None if it cannot decide.
Checker = Callable[..., bool | None]
CHECKERS: list[tuple[re.Pattern[str], Checker]] = []


def claim(pattern: str) -> Callable[[Checker], Checker]:
    def register(checker: Checker) -> Checker:
        CHECKERS.append((re.compile(pattern), checker))
        return checker
    return register


def faulty_nodes(case: Case, kinds: set[str]) -> set[str]:
    """Returns the nodes that such faults hit, or whose links they hit."""
    ends = [one.get(key) for one in case.tree.get("timeline", []) if one["do"] in kinds for key in ("from", "to", "sides")]
    return {*re.findall(r"[\w-]+", json.dumps(ends))} - {"null"} | {
        node for action in case.run(case.base)["actions"] if action["do"] in kinds for node in action.get("nodes") or []}


@claim(r"^(?:For .*, first )?([Ss]tart|Reconnect|Bring back) (?:at least \w+ of )?(\S+(?:, \S+)*(?: and \S+)?)"
       r"(?: again| with (?:its|their) disks? intact)?\.$")
def nodes_to_bring_back(case: Case, verb: str, names: str) -> bool | None:
    down = {"crash", "stop", "destroy", "disk-full"}
    apart = {"isolate", "cut", "flap", "partition", "new-address", "block-dial"}
    kinds = {"Reconnect": apart, "Bring back": {"pause", "slow", *apart, *down}}.get(verb, down)
    faulty = faulty_nodes(case, kinds)
    return set(re.split(r", | and ", names)) <= faulty if faulty else None


@claim(r"^(?:If that is not possible,|Then) (?:use|start) (.*), which (?:was|were) not in sync.* --topic (\S+) "
       r"--partition (\d+)")
def unclean_step(case: Case, names: str, topic: str, partition: str) -> bool:
    """The partition never got a leader again, and the replicas to use are not the leader that it lost."""
    run = case.run(case.base)
    failovers = [one for one in run["partitions"]["episodes"]
                 if (one["topic"], one["partition"]) == (topic, int(partition))]
    return bool(failovers) and not failovers[-1]["leader"] and failovers[-1]["lost"] not in re.split(r", | and ", names)


@claim(r"^A quorum is (\d+) of the (\d+) voters\.$")
def quorum(_case: Case, needed: str, voters: str) -> bool:
    return int(needed) == int(voters) // 2 + 1


def check_steps(case: Case, text: str) -> Iterator[Result]:
    for first, *rest in section(text, "HOW TO GET"):
        words = " ".join([first[13:], *(line.strip() for line in rest if not re.match(r" +\S*raftsim\S* +run ", line))])
        for sentence in re.split(r"(?<=\.) (?=[A-Z]|raftsim )", words):
            results = [checker(case, *found.groups()) for pattern, checker in CHECKERS if (found := pattern.search(sentence))]
            if results and None not in results:
                yield sentence, all(results)
            elif re.search(r"(?<![:\d])\d", sentence):  # Without a node or number, it is the same procedure for every run.
                yield sentence, None


def check(program: str, scenario: Path, text: str, flags: list[str]) -> Iterator[Result]:
    """Yields each sentence or row about this run, and whether it is true. The result is None if no checker can decide."""
    case = Case(program, scenario, flags)
    yield from check_steps(case, text)
    yield from check_table(case, text)
