"""Checks that long names are never cut, on random scenarios with topics.

usage: long_names.py PROGRAM FOLDER FIRST_SEED LAST_SEED
Each scenario runs twice: with short names of topics, and with the longest names that Kafka allows, which share their
first 200 characters. The JSON of run, explain and sweep must differ in nothing but those names. Its text must show each long name
whole, or with a mark where letters are missing.

A group's name picks its coordinator, so both runs use the same long one. They also share long names of the scenario,
its nodes and its actions."""
import json
import random
import re
import sys
from collections.abc import Iterator

from incidents import random_incident, with_loose_ends
from laws.case import Case
from laws.runner import law, main

PREFIX = ".".join(["production.inventory"] * 10)[:200]
SHORT = {"t": "qqa", "u": "qqb"}  # No other word of the output contains these.
LONG = {"t": f"{PREFIX}.orders".ljust(249, "x"), "u": f"{PREFIX}.refunds".ljust(249, "x")}
GROUP, TITLE, ACTION = (f"{PREFIX}.{kind}".ljust(249, "x") for kind in ("group", "scenario", "action"))
NODE = "production.inventory.node.{}-00"  # 31 characters, the limit
FLAGS: dict = {"run": [], "explain": ["--runs", "1", "--jobs", "1"], "sweep": ["--seeds", "1..2", "--jobs", "1"]}
MUST_APPEAR = {"first topic": LONG["t"], "second topic": LONG["u"], "group": GROUP, "broken rule": "read-never-lost"}
VARYING = {"elapsed_s"}  # real time


def scenario_with_two_topics(seed):
    """Returns a scenario with the topics "t" and "u". Every third one has a bug that breaks a safety rule."""
    scenario, chance = with_loose_ends(random_incident(2 * seed)), random.Random(seed)
    if all(topic["name"] != "u" for topic in scenario["topics"]):
        scenario["topics"].append({"name": "u", "partitions": 1, "replication_factor": chance.choice([1, 2])})
    scenario["clients"].append({"produce": {"topic": "u", "every": "900ms", "from": "4s"}})
    scenario["timeline"].append({"at": "9s", "do": chance.choice(["crash", "wipe"]), "node": "partition-leader:u/0",
                                 "optional": True})
    if seed % 3 == 0:
        scenario |= {"cluster": {"nodes": ["b1", "b2", "b3"], "raft": {"preset": "chronik-2.2.3", "no_loop": True}},
                     "elector": {"rules": "chronik-2.2.0"}, "chaos": [],
                     "topics": [{"name": topic, "partitions": 1} for topic in "tu"],
                     "clients": [{"produce": {"topic": topic, "every": "200ms", "acks": 1}} for topic in "tu"],
                     "timeline": [{"at": "30s", "do": "crash", "node": "partition-leader:u/0"}], "duration": "60s"}
    for number, item in enumerate(scenario["timeline"]):
        item["id"] = f"{ACTION}{number}"
    return scenario | {"name": TITLE}


def with_names(scenario, topics):
    """Writes one value per line, so that the lengths of names move no fault to another column."""
    text = re.sub(r'(?<=[":])[tu](?=["/])', lambda found: topics[found[0]], json.dumps(scenario, indent=0))
    return re.sub(r'(?<=")[bc]\d(?=")', lambda found: NODE.format(found[0]), text).replace('"g"', f'"{GROUP}"')


def output_of(case: Case, command: str, text: str, form: str) -> str:
    (case.folder / "names.json").write_text(text)
    return case.command(command, "names.json", *FLAGS[command], "--format", form)


def differences(a, b, path):
    if isinstance(a, dict) and isinstance(b, dict) and list(a) == list(b):
        for key in a.keys() - VARYING:
            yield from differences(a[key], b[key], f"{path}.{key}")
    elif isinstance(a, list) and isinstance(b, list) and len(a) == len(b):
        for index, pair in enumerate(zip(a, b)):
            yield from differences(*pair, f"{path}[{index}]")
    elif a != b:
        yield f"{path} is {a!r} with short names, but {b!r} with long ones"


def replaced(text, names):
    for name, word in names.items():
        text = text.replace(name, word)
    return text


def cut_names(output, may_shorten):
    """Yields the words that begin like a long name, and are none."""
    nodes = [NODE.format(f"{kind}{number}") for kind in "bc" for number in "123456789"]
    output = re.sub(r"\S+\.(?:jsonl|html)", "", output)  # Names of files have at most 100 characters.
    rest = replaced(output, dict.fromkeys([*LONG.values(), GROUP, TITLE, ACTION, *nodes], " "))
    for word in re.findall(r"(?<![\w./~-])prod(?!uc(?:e|ing))[\w.~-]*|[\w.-]*~[\w.~-]*[x0]\b", rest):
        if not (may_shorten and re.search(r"~|\.\.", word)):
            yield f"a name is cut to {word}"


def problems(case, scenario, command):
    short, long = with_names(scenario, SHORT), with_names(scenario, LONG)
    output = output_of(case, command, long, "json")
    case.counts.update(what for what, name in MUST_APPEAR.items() if name in output)
    renamed = replaced(output, {LONG[topic]: SHORT[topic] for topic in LONG})
    yield from differences(json.loads(output_of(case, command, short, "json")), json.loads(renamed), "$")
    yield from cut_names(output, may_shorten=False)
    if command != "sweep":
        yield from cut_names(output_of(case, command, long, "text"), may_shorten=True)


@law(*MUST_APPEAR)
def long_names_are_never_cut(case: Case) -> Iterator[str]:
    """Long names of topics change nothing else in the JSON, and the text shows each whole or with a mark."""
    scenario = scenario_with_two_topics(case.seed)
    for command in FLAGS:
        for problem in dict.fromkeys(problems(case, scenario, command)):
            yield f"{command}: {problem}".replace(PREFIX, "PREFIX")


if __name__ == "__main__":
    sys.exit(main(__doc__))
