"""Checks that every judging command begins with one verdict and its reason, and gives the same ones in every format.

usage: verdict_laws.py PROGRAM FOLDER FIRST_SEED LAST_SEED
Prints each violation, and keeps its files in FOLDER. The last lines list the words that each command reached.
Consecutive seeds go through SITUATIONS and TIMEOUTS, so eight seeds reach every word."""
import html
import json
import os
import random
import re
import shlex
import shutil
import subprocess
import sys
from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from typing import Any
from xml.etree import ElementTree

Json = dict[str, Any]

PROGRAM = os.path.abspath(sys.argv[1])
SITUATIONS = ["healthy", "met", "harm", "missed", "check", "rule", "strict", "open"]
TIMEOUTS = [1000, 4000, 2000]  # B's election timeout, in ms. A's is the last one.
FAILING_CHECKS = ["leaders.count", "terms.begun"]  # metrics that are never 0
# The lights that go with each word, and the released "verdict" values that go with some words only.
LIGHTS = {"PASS": "green", "WARN": "amber", "FAIL": "red", "UNDECIDED": "amber red",
          "BETTER": "green amber red", "SAME": "green amber red", "WORSE": "amber red"}
GATE_WORDS = {"pass": "PASS WARN", "expectation": "FAIL", "safety": "FAIL", "liveness": "FAIL", "missed": "FAIL",
              "worse": "FAIL", "undecided": "UNDECIDED", "unsure": "UNDECIDED FAIL"}
COMPARISON_WORDS = {"better": "BETTER", "worse": "WORSE", "same": "SAME", "identical": "SAME"}
OLD_PHRASES = re.compile(
    r"\b(PASSED|FAILED|PASS,|B IS \w+|B DIFFERS|B HAS HARM|BOTH SIDES|THE SAME|WITHIN TOLERANCE|THE LIMIT|KEEP|"
    r"RECOMMENDED|FOUND|NOT ADVISED|ASSUMED DELAYS|CONFLICT WITH|MISSED|UNEXPECTED HARM|THAN BASELINE|"
    r"BEHAVIOUR CHANGED|NOTHING MEETS|CANNOT TELL|SAFETY BROKEN|DATA LOST|LIVENESS ABSENT|NO LEADER|TWO RUNS FROM|"
    r"OBJECTIVE (IS )?UNDECIDED|TOO FEW RUNS|MIXED|NOT JUDGED|SCENARIO ERROR|FAULT OF RAFTSIM|INCOMPLETE|not ok)(?!\w)")
MARKDOWN, JUNIT, PAGE = " --summary out.md", " --junit out.xml", " --out out"


@dataclass
class Command:
    name: str
    line: str
    files: str = ""  # flags that write other formats
    is_gate: bool = True
    json_line: str = ""  # for a command without JSON: another one that judges the same runs


def random_case(seed: int) -> tuple[Json, str]:
    """Returns a scenario, and the flags that bring the standard faults into a similar situation."""
    chance, situation = random.Random(seed), SITUATIONS[seed % len(SITUATIONS)]
    raft: Json = {"preset": chance.choice(["etcd-3.5", "etcd-3.6"]), "election_ticks": TIMEOUTS[-1] // 100}
    fault = {"at": "9s", "do": chance.choice(["crash", "isolate", "pause"]), "node": "leader"}
    scenario: Json = {"name": "case", "seed": 1, "duration": "20s", "timeline": [fault], "sweep": {"seeds": "1..16"},
                      "cluster": {"nodes": chance.choice([3, 5]), "raft": raft},
                      "network": {"latency": {"lognormal": [chance.choice(["1ms", "10ms"]), 0.3]}},
                      "disk": {"fsync": {"uniform": ["1ms", "4ms"]}}}
    flags = f"--preset {raft['preset']} --nodes 3 --only crash"
    metric, bystander = chance.sample(["failover_ms", "convergence_ms", "outage.longest_ms"], 2)
    if situation in ("met", "missed", "open"):
        name = "failover.total_ms.p99" if situation == "open" else metric
        limit = f"<={chance.randint(100, 400)}ms" if situation == "missed" else "<=30s"
        scenario["objectives"] = {bystander: "<=60s", name: limit}
        flags += f" --objective '{name}{limit}'"
    elif situation == "check":
        scenario["expect"] = {"campaigns": ">= 1", chance.choice(FAILING_CHECKS): "== 0"}
    elif situation == "rule":
        raft["persist_after_send"] = True
        flags += " --set cluster.raft.persist_after_send=true"
    elif situation in ("harm", "strict"):
        fault.update({"do": "crash", "node": "all"})
        scenario["strict"] = situation == "strict"
        flags = "--preset etcd-3.4 --nodes 3 --only rejoin" + " --strict" * (situation == "strict")
    return scenario, flags


def commands(cluster: str, timeout: int) -> list[Command]:
    change, ticks = f"--set cluster.raft.election_ticks={timeout // 100}", "cluster.raft.election_ticks=20,40"
    return [
        Command("run", "run a.json"),
        Command("sweep", "sweep a.json --jobs 1 --store runs.db"),
        Command("merge", "merge runs.db"),
        Command("report", "report runs.db", PAGE, json_line="merge runs.db"),
        Command("test", f"test a.json {change} --jobs 1", MARKDOWN + JUNIT + PAGE),
        Command("test --preset", f"test {cluster} --runs 2 --jobs 1", MARKDOWN + JUNIT + PAGE),
        Command("compare", f"compare a.json {change} --jobs 1", MARKDOWN + PAGE, is_gate=False),
        Command("compare --strict", f"compare a.json {change} --strict --jobs 1", MARKDOWN + PAGE),
        Command("compare --preset", f"compare {cluster} --settings a.yaml --settings b.yaml --runs 8 --jobs 1",
                MARKDOWN + JUNIT + PAGE),
        Command("study", f"compare a.json --matrix {ticks} --runs 10 --jobs 1", MARKDOWN + PAGE, is_gate=False),
        Command("study --strict", f"compare a.json --matrix {ticks} --runs 10 --strict --jobs 1"),
        Command("baseline check", f"baseline check a.json {change} --jobs 1"),
        Command("tune", "tune a.json --runs 5 --budget 1ms --stall 2s --jobs 1"),
        Command("explore", "explore a.json --runs 2 --jobs 1"),
    ]


def call(line: str, folder: Path) -> subprocess.CompletedProcess[str]:
    """PATH is unusable, because gnuplot would take most of the time."""
    return subprocess.run([PROGRAM, *shlex.split(line)], cwd=folder, capture_output=True, text=True, check=False,
                          env={"PATH": "/nonexistent"})


def one_line(text: str) -> str:
    return " ".join(text.split())


def first_paragraph(output: str) -> str:
    """Returns the first line, and the lines that continue it under the start of the reason."""
    margin = len(output.partition(" ")[0]) + 2
    return one_line(re.split(rf"\n(?! {{{margin}}}\S)", output)[0])


def allowed_words(status: int, is_gate: bool) -> list[str]:
    if status == 0:
        return ["PASS", "WARN"] if is_gate else ["BETTER", "SAME", "WORSE", "UNDECIDED"]
    return ["UNDECIDED" if status == 6 else "FAIL"]


def members(value: Any, key: str) -> Iterator[Any]:
    """Yields the values of `key` at any depth. For a list, it yields the items."""
    if isinstance(value, dict):
        if value.get(key):
            yield from value[key] if isinstance(value[key], list) else [value[key]]
        value = list(value.values())
    if isinstance(value, list):
        for inner in value:
            yield from members(inner, key)


@cache
def harm_texts() -> dict[str, list[list[str]]]:
    """Returns the ways to name each harm, the most serious harm first."""
    texts = {harm["name"]: [[harm["title"]], [harm["predicate"]]]
             for harm in json.loads(call("list harms --format json", Path()).stdout)}
    texts["no-leader"].append(["no working leader for the last"])  # A single run gives the time.
    return texts


def possible_reasons(result: Json, word: str, status: int) -> list[list[str]]:
    """Returns what the JSON shows can have decided. The reason must contain all the texts of one item."""
    def objectives(answer: str) -> list[list[str]]:
        return [[each["name"], each["limit_text"]] + [each["value_text"]] * (answer == "missed")
                for each in members(result, "objectives") if each["answer"] == answer]

    def changes(direction: str) -> list[list[str]]:
        metrics = [each["metric"] for each in members(result, "criteria") if each["verdict"] == direction]
        metrics += [each["metric"] for check in result.get("checks", []) for each in check.get("changes", [])
                    if each.get(direction)]
        return [[name] for name in ("failover", "convergence", "wait", "outage") if name in " ".join(metrics)]

    if status == 3:
        return [[rule] for rule in members(result, "rule")]
    found = {harm["name"] for harm in members(result, "harms")}
    harms: list[list[str]] = next((texts for name, texts in harm_texts().items() if name in found), [])
    checks = [[check["metric"], check["want"]] for check in members(result, "expectations") if not check["held"]]
    # The JSON of many runs shows that a check failed, but has no field for its name.
    if any(members(result, "missed")) or {"expectation", "expectation missed"} & set(members(result, "verdict")):
        checks += [[metric] for metric in FAILING_CHECKS]
    if word == "FAIL":
        baseline = [["worse than the baseline"]] if "worse" in members(result, "change") else []
        return objectives("missed") + checks + harms + (changes("worse") or baseline)
    if word == "WARN":
        budget = [["budget ran out"]] if "raftsim test decides" in members(result, "reason") else []  # in tune
        return harms + checks + objectives("undecided") + budget
    if word in ("BETTER", "WORSE"):
        return changes(word.lower()) + harms + objectives("missed")
    return objectives("undecided") if status == 6 else []


def check_json(result: Json, verdict: str, status: int) -> Iterator[str]:
    word, _, reason = verdict.partition(" ")
    judgement = result.get("judgement", {})
    # The head moves further findings below the verdict, but the JSON has them in its reason.
    if judgement.get("word") != word or reason not in one_line(judgement["reason"]):
        yield f"the JSON's judgement is {judgement}"
    released = result.get("checks", [result])[0]
    headline = result.get("study", result).get("headline", verdict)
    if not headline.startswith(word) or reason not in one_line(headline):
        yield f"the JSON's headline is {headline}"
    if result.get("exit_status", status) != status:
        yield f"the JSON's exit status is {result['exit_status']}"
    if released["light"] not in LIGHTS.get(word, ""):
        yield f"the JSON's light is {released['light']}"
    words = GATE_WORDS if status or word in ("PASS", "WARN") else COMPARISON_WORDS
    if word not in words.get(released.get("verdict"), word):
        yield f"the JSON's verdict is {released['verdict']}"
    reasons = possible_reasons(result, word, status)
    if reasons and not any(all(text.lower() in judgement["reason"].lower() for text in texts) for texts in reasons):
        yield f"the reason names none of {reasons}"


def check_wording(where: str, text: str) -> Iterator[str]:
    if old := OLD_PHRASES.search(text):
        yield f"{where} has the old phrase {old[0]}"


def check_markdown(text: str, verdict: str) -> Iterator[str]:
    first = next(line for line in text.splitlines() if line and not line.startswith(("#", "<!--")))
    if one_line(html.unescape(re.sub(r"\*\*|\\(.)", r"\1", first))) != verdict:
        yield f"the Markdown begins: {first}"


def check_page(text: str, verdict: str) -> Iterator[str]:
    banner = re.search(r'<p class="verdict.*?</p>', text, re.S)
    if not banner or one_line(html.unescape(re.sub("<.*?>", "", banner[0]))) != verdict:
        yield f"the page's banner is {banner and banner[0]}"


def check_junit(text: str, verdict: str) -> Iterator[str]:
    """JUnit has a message for each case that did not pass, and none for the whole."""
    messages = [each.attrib["message"] for each in ElementTree.fromstring(text).iter()
                if each.tag in ("failure", "error")]
    words, word = {message.split()[0] for message in messages}, verdict.split()[0]
    agrees = not words if word in ("PASS", "WARN") else word in words and words <= {word, "UNDECIDED"}
    if not agrees:
        yield f"JUnit's messages are {messages}"


def check_command(command: Command, ran: subprocess.CompletedProcess[str], folder: Path) -> Iterator[str]:
    verdict = first_paragraph(ran.stdout)
    word, _, reason = verdict.partition(" ")
    if not reason:
        yield f"there is no judgement: {ran.stderr}"
        return
    if word not in allowed_words(ran.returncode, command.is_gate):
        yield "the first word does not go with the exit status"
    yield from check_wording("the output", ran.stdout)
    as_json = call(f"{command.json_line or command.line} --format json", folder)
    if as_json.returncode != ran.returncode:
        yield f"with JSON, the exit status is {as_json.returncode}"
    yield from check_json(json.loads(as_json.stdout), verdict, ran.returncode)
    yield from check_wording("the JSON", as_json.stdout)
    for flag, name, check in ((MARKDOWN, "out.md", check_markdown), (JUNIT, "out.xml", check_junit),
                              (PAGE, "out/index.html", check_page)):
        if flag in command.files:
            text = (folder / name).read_text()
            (folder / name).unlink()
            yield from check(text, verdict)
            yield from check_wording(name, re.sub(r' type="[^"]*"', "", text))  # JUnit's types are released


def check_seed(seed: int, folder: Path, reached: dict[str, set[str]]) -> int:
    """Adds each command's word to `reached`, and returns the number of violations."""
    (scenario, cluster), timeout = random_case(seed), TIMEOUTS[seed % len(TIMEOUTS)]
    (folder / "a.yaml").write_text(f"election-timeout: {TIMEOUTS[-1]}\n")
    (folder / "b.yaml").write_text(f"election-timeout: {timeout}\n")
    (folder / "a.json").write_text(json.dumps(scenario))
    call("baseline save a.json --jobs 1 --set cluster.raft.persist_after_send=false --set expect={}", folder)
    count = 0
    for command in commands(cluster, timeout):
        shutil.rmtree(folder / "out", ignore_errors=True)
        ran = call(command.line + command.files, folder)
        if command.name == "report":  # Its standard output is only the page's path, which scripts read.
            ran.stdout = ran.stderr
        reached[command.name].update(ran.stdout.split()[:1])
        if wrong := list(check_command(command, ran, folder)):
            print(f"{folder}: {command.line}", f"exit status {ran.returncode}: {first_paragraph(ran.stdout)}", *wrong,
                  sep="\n    ", flush=True)
        count += len(wrong)
    return count


def main() -> None:
    reached: dict[str, set[str]] = defaultdict(set)
    violations = 0
    for seed in range(int(sys.argv[3]), int(sys.argv[4]) + 1):
        folder = Path(sys.argv[2], str(seed))
        folder.mkdir(parents=True)
        count = check_seed(seed, folder, reached)
        violations += count
        if not count:
            shutil.rmtree(folder)
    for name, words in reached.items():
        print(f"{name}:", *sorted(words))
    missing = set(LIGHTS).difference(*reached.values())
    print(f"{violations} violations; words never reached: {sorted(missing)}")
    sys.exit(bool(violations or missing))


main()
