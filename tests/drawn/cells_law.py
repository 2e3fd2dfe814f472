"""Checks on random tables of every mode that each cell agrees with its run, its CSV row and its JUnit case.

usage: cells_law.py PROGRAM FOLDER FIRST_SEED LAST_SEED
The seeds take the modes in turn. Every table has an objective, whose limit some runs miss."""
import csv
import json
import os
import random
import re
import shlex
import subprocess
import sys
from collections import Counter
from pathlib import Path
from xml.etree import ElementTree

OUTCOMES = {0: "passed", 1: "failure", 3: "failure", 4: "failure", 6: "error"}
WORDS = {"PASS": "passed", "WARN": "passed", "FAIL": "failure", "UNDECIDED": "error"}
program = os.path.abspath(sys.argv[1])


def same(what, *values):
    numbers = all(isinstance(value, (int, float)) for value in values)
    agree = max(values) - min(values) < 1e-3 if numbers else all(value == values[0] for value in values)
    assert agree, f"{what}: {values}"


class Table:
    """One random scenario and cluster, and the outputs of one command on them."""

    def __init__(self, folder, seed):
        chance = self.chance = random.Random(seed)
        self.folder = folder / str(seed)
        self.folder.mkdir()
        self.runs = chance.randint(1, 4)
        self.seeds = f"{seed}..{seed + self.runs - 1}"
        self.fault = chance.choice(["crash", "power", "pause"])
        self.limit = f"--objective 'client.wait_ms<={chance.choice([1500, 2500, 9000])}ms'"
        self.cluster = f"--preset etcd-3.{chance.randint(5, 6)} --only {self.fault} --runs {chance.randint(1, 2)} {self.limit}"
        self.change = chance.choice(["cluster.nodes=4", "network.loss=5%", "cluster.raft.pre_vote=false"])
        fault = {"at": "2s", "do": chance.choice(["crash", "isolate", "pause"]), "node": "leader", "for": "2s"}
        scenario = {"name": "a", "duration": "5s", "cluster": {"nodes": chance.choice([3, 5])}, "timeline": [fault],
                    "sweep": {"seeds": self.seeds},
                    "objectives": {"failover_ms": f"<={chance.choice([160, 220, 900])}ms"}}
        if chance.random() < 0.2:
            scenario["expect"] = {"terms.begun": f"<= {chance.randint(1, 2)}"}
        (self.folder / "a.json").write_text(json.dumps(scenario))
        self.line, self.status, self.json, self.csv, self.cases = "", 0, {}, [], {}

    def call(self, line):
        """Without a PATH there is no gnuplot, which would take longer than the runs."""
        return subprocess.run(["/bin/sh", "-c", line], cwd=self.folder, capture_output=True, text=True, check=False,
                              env=os.environ | {"PATH": "/nonexistent"})

    def make(self, words):
        self.line = f"{shlex.quote(program)} {words}{' --jobs 1' * (not words.startswith('merge'))}"
        done = self.call(f"{self.line} --format json --junit out.xml --summary out.md")
        assert done.returncode in OUTCOMES, done.stderr
        self.status, self.json = done.returncode, json.loads(done.stdout)
        again = self.call(f"{self.line} --format csv")
        same("the exit status with CSV", again.returncode, self.status)
        self.csv = list(csv.DictReader(again.stdout.splitlines()))
        self.cases = {case.get("name"): case[0].tag if len(case) else "passed"
                      for case in ElementTree.parse(self.folder / "out.xml").iter("testcase")}
        worst = next((outcome for outcome in ("failure", "error") if outcome in self.cases.values()), "passed")
        same("the exit status and JUnit", OUTCOMES[self.status], worst)
        word = re.findall(r"^\*\*([A-Z]+)\*\*", (self.folder / "out.md").read_text(), re.M)[0]
        same("the summary's verdict", word, self.json.get("judgement", {"word": word})["word"])
        if self.status:
            same("the summary and the exit status", WORDS[word], worst)

    def run(self, seed, source="a.json", settings=()):
        """`source` is the scenario, or a command that explains one of its runs."""
        line = f"{shlex.quote(program)} run a.json" if source == "a.json" else source.replace(" explain ", " run ")
        flags = "".join(f" --set {shlex.quote(setting)}" for setting in settings)
        return json.loads(self.call(f"{re.sub(r' --seed [0-9]+', '', line)} --seed {seed}{flags} --format json").stdout)

    def check_worst_run(self, cell, source="a.json", settings=()):
        """The run that a cell names as the worst has the value that the cell judged, and its outcome."""
        for objective in cell["objectives"]:
            if objective["worst_seed"] is not None and objective["value"] is not None:
                own = self.run(objective["worst_seed"], source, settings)["objectives"][0]
                same("the worst run's value", own["value"], objective["value"])
                same("the worst run's outcome", own["answer"] == "missed", objective["answer"] == "missed")

    def check_runs(self, rows, cell, settings=()):
        """`rows` is CSV with a row for each run of the cell."""
        same("the number of runs", len(rows), self.runs)
        if cell["objectives"][0]["value"] is not None and "failover_ms" in rows[0]:
            same("the worst run in CSV", max(float(row["failover_ms"] or 0) for row in rows), cell["objectives"][0]["value"])
        self.check_worst_run(cell, settings=settings)


def check_row(row, line):
    """A row of JSON has the verdict and the median of its line of CSV."""
    same("the row in CSV", (row["verdict"], row["light"], row["runs"]), (line["verdict"], line["light"], int(line["runs"])))
    same("the median in CSV", row["failover_ms"]["p50"] or 0, float(line["failover_ms.p50"] or 0))


def sweep(table, words="sweep a.json"):
    table.make(words)
    same("the case", table.cases["a"], WORDS[table.json["judgement"]["word"]])
    table.check_runs(table.csv, table.json)
    same("the verdict in CSV", table.csv[0]["verdict"], table.run(table.csv[0]["seed"])["verdict"])


def merge(table):
    table.call(f"{shlex.quote(program)} sweep a.json --jobs 1 --store a.db")
    sweep(table, "merge a.db")


def report(table):
    table.make("report a.json --out page")
    same("the case", table.cases["a"], WORDS[table.json["judgement"]["word"]])
    for line in table.csv:
        same(f"{line['metric']} in CSV", float(line["max"] or 0), table.json["metrics"][line["metric"]]["max"] or 0)
    table.check_worst_run(table.json)


def pair(table):
    table.make(f"compare a.json --seeds {table.seeds} --set {table.change}{' --strict' * table.chance.randint(0, 1)}")
    same("the cases", table.cases, {"A": "passed", "B": OUTCOMES[table.status]})
    for name, side, settings in zip("AB", table.json["sides"], [[], [table.change]]):
        table.check_runs([row for row in table.csv if row["side"] == name], side, settings)


def study(table):
    table.make("report a.json --matrix cluster.nodes=3,4 --out page")
    for row, line, outcome in zip(table.json["rows"], table.csv, table.cases.values(), strict=True):
        check_row(row, line)
        same("the case", outcome == "passed", row["light"] != "red")
        table.check_worst_run(row, settings=[f"cluster.nodes={line['cluster.nodes']}"])
        if row["objectives"][0]["answer"] == "missed":
            assert list(table.folder.glob(f"page/runs/*-seed{row['objectives'][0]['worst_seed']}.html")), "the worst run has no page"


def matrix(table):
    table.make(f"compare a.json --seeds {table.seeds} --matrix network.loss=1%,5% --strict")
    same("the cases", len(table.cases), 3)
    for row, side, outcome in zip(table.json["study"]["rows"], "12", list(table.cases.values())[1:]):
        rows = [line for line in table.csv if line["side"] == side]
        table.check_runs(rows, row, [rows[0]["settings"]])
        assert outcome == "failure" or row["objectives"][0]["answer"] != "missed", "a missed objective passes"


def designs(table):
    table.make(f"compare {table.cluster} --nodes {table.chance.randint(2, 3)} --nodes {table.chance.randint(4, 5)}")
    lines = {line["section"]: line for line in table.csv if line["row"] == table.fault}
    for design, cell in zip(table.json["designs"], table.json["rows"][0]["cells"]):
        name, answer = design["name"], cell["objectives"][0]["answer"]
        same("the cell in CSV", lines["wait"][name], cell["text"])
        same("the mark in CSV", "missed" in lines["objective"][name], answer == "missed", bool(design["objectives"]["missed_under"]))
        same("the case", table.cases[f"{name}: {table.fault}"] == "passed", answer == "met" and cell["state"] == "serves")
        table.check_worst_run(cell, cell["command"])
        if cell["state"] == "serves":
            same("the worst seed", cell["seed"], cell["objectives"][0]["worst_seed"])


def tune(table):
    table.make("tune a.json --runs 3 --budget 1ms")
    for setting, line, outcome in zip(table.json["candidates"], table.csv, table.cases.values(), strict=True):
        same("the setting in CSV", setting["timeout_ms"], float(line["timeout_ms"]))
        same("its flaw in CSV", setting["flaw"], line["flaw"] or "none")
        same("the case", outcome, OUTCOMES[table.status] if setting["recommended"] else "skipped" if line["flaw"] else "passed")
        if setting["present"]:
            table.check_worst_run(setting)


def test(table):
    table.make("test a.json")
    row = table.json["rows"][0]
    check_row(row, table.csv[0])
    same("the case", table.cases["a"], OUTCOMES[row["exit_status"]], WORDS[row["judgement"]["word"]])
    table.check_worst_run(row)


def test_preset(table):
    table.make(f"test {table.cluster} --nodes {table.chance.choice([3, 5])}")
    row = next(row for row in table.json["rows"] if row["keys"]["fault"] == table.fault)
    check_row(row, next(line for line in table.csv if line["fault"] == table.fault))
    same("the case", table.cases[table.fault], OUTCOMES[row["exit_status"]])
    table.check_worst_run(row, row["replay"])


def compare_preset(table):
    for name, ms in ("old", 1000), ("new", table.chance.choice([1000, 1500, 3000])):
        (table.folder / f"{name}.yaml").write_text(f"election-timeout: {ms}\n")
    table.make(f"compare {table.cluster} --nodes 3 --settings old.yaml --settings new.yaml")
    fault = next(fault for fault in table.json["faults"] if fault["fault"] == table.fault)
    for side in "ab":
        check_row(fault[side], next(line for line in table.csv if (line["fault"], line["side"]) == (table.fault, side.upper())))
    same("the case", table.cases[table.fault] == "passed", fault["light"] != "red")
    table.check_worst_run(fault["b"], fault["b"]["replay"])


def baseline(table):
    table.call(f"{shlex.quote(program)} baseline save a.json --jobs 1")
    table.make(f"baseline check a.json --set {table.change}")
    check = table.json["checks"][0]
    same("the verdict in CSV", check["judgement"]["word"], table.csv[0]["verdict"])
    same("the case", table.cases["a.json"], WORDS[check["judgement"]["word"]], OUTCOMES[int(table.csv[0]["exit_status"])])
    table.check_worst_run(check, settings=[table.change])


MODES: list = [sweep, merge, report, pair, study, matrix, designs, tune, test, test_preset, compare_preset, baseline]


def main():
    folder, failures = Path(sys.argv[2]) / "cells", 0
    seen: Counter = Counter()
    folder.mkdir(exist_ok=True)
    for seed in range(int(sys.argv[3]), int(sys.argv[4]) + 1):
        mode, table = MODES[seed % len(MODES)], Table(folder, seed)
        try:
            mode(table)
        except (AssertionError, KeyError, ValueError) as failure:
            failures += 1
            print(f"seed {seed}, {mode.__name__}: {failure!r}: {table.line}")
        seen[table.status] += 1
    print(f"tables by exit status: {dict(seen)}")
    return failures > 0


sys.exit(main())
