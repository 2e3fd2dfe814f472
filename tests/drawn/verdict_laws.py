"""Checks that every judging command begins with one verdict and its reason, and gives the same ones in every format.

usage: verdict_laws.py PROGRAM FOLDER FIRST_SEED LAST_SEED
Consecutive seeds go through SITUATIONS and FACTORS. The words that the commands reach are counted."""
import html
import json
import re
import shlex
import shutil
import subprocess
import sys
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from typing import Any
from xml.etree import ElementTree

from commands import can_be_tuned
from incident_edits import LOST_NODE, small_incident, with_raft, with_scaled_timeout
from laws.case import ENVIRONMENT, Case
from laws.runner import law, main
from scenario_facts import Json, has_topics

SITUATIONS = ["healthy", "met", "harm", "missed", "check", "rule", "strict", "open"]
FACTORS = [0.5, 2, 1]  # B's timeout is this multiple of A's.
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


def incident_in_situation(case: Case) -> tuple[Json, str]:
    """Returns a scenario, and the flags that bring the standard faults into a similar situation."""
    chance = case.chance
    situation = SITUATIONS[(case.seed + case.seed // len(SITUATIONS)) % len(SITUATIONS)]  # Each comes to odd and even seeds.
    scenario: Json = with_scaled_timeout(small_incident(case.seed, LOST_NODE), 1) | {"seed": 1, "sweep": {"seeds": "1..10"}}
    fault = scenario["timeline"][0]
    fault["node"] = "partition-leader:t/0" if case.has_topics else "leader"
    flags = f"--preset {chance.choice(['etcd-3.5', 'etcd-3.6'])} --nodes 3 --only crash"
    metric, bystander = chance.sample(["failover_ms", "convergence_ms", "outage.longest_ms"], 2)
    if situation in ("met", "missed", "open"):
        name = "failover.total_ms.p99" if situation == "open" else metric
        limit = f"<={chance.randint(100, 400)}ms" if situation == "missed" else "<=30s"
        scenario["objectives"] = {bystander: "<=60s", name: limit}
        flags += f" --objective '{name}{limit}'"
    elif situation == "check":
        scenario["expect"] = {"campaigns": ">= 1", chance.choice(FAILING_CHECKS): "== 0"}
    elif situation == "rule":
        scenario = with_raft(scenario, {"persist_after_send": True})
        flags += " --set cluster.raft.persist_after_send=true"
    elif situation in ("harm", "strict"):
        scenario["timeline"] = [{"at": fault["at"], "do": "crash", "node": "all"}]
        scenario["strict"] = situation == "strict"
        flags = "--preset etcd-3.4 --nodes 3 --only rejoin" + " --strict" * (situation == "strict")
    return scenario, flags


def timeout_setting(scenario: Json, *factors: float) -> str:
    """Returns a word for --set, or for --matrix if there are several factors."""
    scaled = [with_scaled_timeout(scenario, factor) for factor in factors]
    if has_topics(scenario):
        return "elector.timeout=" + ",".join(one["elector"]["timeout"] for one in scaled)
    ranges = (json.dumps(one["cluster"]["raft"]["election_timeout"]) for one in scaled)
    return shlex.quote("cluster.raft.election_timeout=" + ",".join(ranges))


def commands(scenario: Json, cluster: str, factor: float) -> list[Command]:
    change, timeouts = f"--set {timeout_setting(scenario, factor)}", timeout_setting(scenario, 1, 2)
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
        Command("study", f"compare a.json --matrix {timeouts} --runs 10 --jobs 1", MARKDOWN + PAGE, is_gate=False),
        Command("study --strict", f"compare a.json --matrix {timeouts} --runs 10 --strict --jobs 1"),
        Command("baseline check", f"baseline check a.json {change} --jobs 1"),
        *[Command("tune", "tune a.json --runs 5 --budget 1ms --stall 2s --jobs 1")] * can_be_tuned(scenario),
        Command("explore", "explore a.json --runs 2 --jobs 1"),
    ]


def call(program: str, line: str, folder: Path) -> subprocess.CompletedProcess[str]:
    return subprocess.run([program, *shlex.split(line)], cwd=folder, capture_output=True, text=True, check=False, env=ENVIRONMENT)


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
def harm_texts(program: str) -> dict[str, list[list[str]]]:
    """Returns the ways to name each harm, the most serious harm first."""
    texts = {harm["name"]: [[harm["title"]], [harm["predicate"]]]
             for harm in json.loads(call(program, "list harms --format json", Path()).stdout)}
    texts["no-leader"].append(["no working leader for the last"])  # A single run gives the time.
    texts["not-survived"] += [["did not survive the "], ["was stalled", "without the repair"],
                              ["was stalled", "was still starting"]]  # These name the fault.
    texts["data-lost"] += [["only on", "never return"], ["only on", "stay down"]]  # The data may still exist.
    return texts


def possible_reasons(program: str, result: Json, word: str, status: int) -> list[list[str]]:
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
    # The rows of the standard faults have harms of their own, which decide nothing unless a row is worse.
    found = {harm["name"] for harm in members(result | {"standard_faults": None}, "harms")}
    harms: list[list[str]] = next((texts for name, texts in harm_texts(program).items() if name in found), [])
    checks = [[check["metric"], check["want"]] for check in members(result, "expectations") if not check["held"]]
    # The JSON of many runs shows that a check failed, but has no field for its name.
    if any(members(result, "missed")) or {"expectation", "expectation missed"} & set(members(result, "verdict")):
        checks += [[metric] for metric in FAILING_CHECKS]
    if word == "FAIL":
        baseline = [["worse than the baseline"]] if "worse" in members(result, "change") else []
        clusters = [["worse than its baseline under", "standard fault"]
                    for each in result.get("standard_faults") or [] if each["result"] == "worse"]
        return objectives("missed") + checks + harms + clusters + (changes("worse") or baseline)
    if word == "WARN":
        return harms + checks + objectives("undecided")
    if word in ("BETTER", "WORSE"):
        return changes(word.lower()) + harms + objectives("missed")
    return objectives("undecided") if status == 6 else []


def check_json(program: str, result: Json, verdict: str, status: int) -> Iterator[str]:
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
    reasons = possible_reasons(program, result, word, status)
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


def check_command(case: Case, command: Command, ran: subprocess.CompletedProcess[str]) -> Iterator[str]:
    verdict = first_paragraph(ran.stdout)
    word, _, reason = verdict.partition(" ")
    if not reason:
        yield f"there is no judgement: {ran.stderr}"
        return
    if word not in allowed_words(ran.returncode, command.is_gate):
        yield "the first word does not go with the exit status"
    yield from check_wording("the output", ran.stdout)
    as_json = call(case.program, f"{command.json_line or command.line} --format json", case.folder)
    if as_json.returncode != ran.returncode:
        yield f"with JSON, the exit status is {as_json.returncode}"
    yield from check_json(case.program, json.loads(as_json.stdout), verdict, ran.returncode)
    yield from check_wording("the JSON", as_json.stdout)
    for flag, name, check in ((MARKDOWN, "out.md", check_markdown), (JUNIT, "out.xml", check_junit),
                              (PAGE, "out/index.html", check_page)):
        if flag in command.files:
            text = (case.folder / name).read_text()
            (case.folder / name).unlink()
            yield from check(text, verdict)
            yield from check_wording(name, re.sub(r' type="[^"]*"', "", text))  # JUnit's types are released


@law(*LIGHTS, "Raft", "Kafka")
def verdict_comes_first_in_all_formats(case: Case) -> Iterator[str]:
    """Every judgement begins with a verdict and its reason, which agree with the exit status and with all formats."""
    (scenario, cluster), factor = incident_in_situation(case), FACTORS[case.seed % len(FACTORS)]
    case.counts["Kafka" if case.has_topics else "Raft"] += 1
    (case.folder / "a.yaml").write_text("election-timeout: 2000\n")
    (case.folder / "b.yaml").write_text(f"election-timeout: {2000 * factor:.0f}\n")
    case.command("baseline", "save", case.save("a", scenario), "--jobs", "1",
                 "--set", "cluster.raft.persist_after_send=false", "--set", "expect={}")
    for command in commands(scenario, cluster, factor):
        shutil.rmtree(case.folder / "out", ignore_errors=True)
        ran = call(case.program, command.line + command.files, case.folder)
        if command.name == "report":  # Its standard output is only the page's path, which scripts read.
            ran.stdout = ran.stderr
        case.counts.update(ran.stdout.split()[:1])
        for wrong in check_command(case, command, ran):
            yield f"`{command.line}` exits with {ran.returncode} and says '{first_paragraph(ran.stdout)}', but {wrong}"


if __name__ == "__main__":
    sys.exit(main(__doc__))
