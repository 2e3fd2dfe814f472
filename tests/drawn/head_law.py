"""Checks on random scenarios with a bad verdict that each head states the deciding measure once.

usage: head_law.py PROGRAM FOLDER FIRST_SEED LAST_SEED
Even seeds have topics. The heads are those of run, sweep, test and explain, and of their pages and Markdown.
Prints each violation, keeps its files in FOLDER, and counts the situations that occurred."""
import html
import re
import sys
from collections.abc import Iterator
from pathlib import Path

from incidents import with_loose_ends
from laws.case import FEATURES, Case, require
from laws.reading import outage_metrics, page_data, wait_metrics
from laws.runner import law, main

SUBJECT = re.compile(r"\b\d+ nodes\b")
UNITS_MS = {"ms": 1, "s": 1e3, "min": 6e4}


def terminal_rows(text: str) -> list[str]:
    """Returns the paragraphs before the first empty line. A line that is indented by over 4 continues one."""
    return re.split(r"\n(?! {5})", text.split("\n\n")[0])


def page_rows(page: Path) -> list[str]:
    head = page.read_text().split("<main>")[1].split("<div")[0]
    return html.unescape(re.sub("<.*?>", "", head)).strip().splitlines()


def heads(case: Case) -> Iterator[tuple[str, list[str]]]:
    """Yields each head as a list of rows. The first row is the verdict."""
    few = ["--runs", "2", "--jobs", "1"]
    for words in (["run"], ["sweep", *few], ["test", "--quick"], ["explain", "--runs", "1"],
                  ["test", *few, "--out", "test", "--summary", "test.md"]):
        yield " ".join(words), terminal_rows(case.command(*words, "scenario.json"))
    yield "the page of test", page_rows(case.folder / "test/index.html")
    markdown = (case.folder / "test.md").read_text().split("\n|")[0]
    yield "Markdown", [html.unescape(re.sub(r"^- |\*\*", "", row)) for row in markdown.splitlines()[2:]]
    case.command("report", "scenario.json", *few, "--out", "report")
    yield "the report", page_rows(case.folder / "report/index.html")
    facts = page_data(case.folder / case.command("plot", "scenario.json", "--out", "plot").splitlines()[0])
    yield "the picture", [f"{facts['verdict']} {facts['judged']}",
                          *(f"{row['what']} {row['text']}" for row in facts.get("head", facts["objectives"]))]


def figures(text: str) -> set[tuple[str, bool]]:
    """Returns each number to three digits, and whether it is a time. Counts of runs and seeds are no measures."""
    text = re.sub(r"(\d+ of )?\d+ (runs?|seeds?)|seed \d+", "", text)
    return {(f"{float(number.replace(',', '')) * UNITS_MS.get(unit, 1):.3g}", bool(unit))
            for number, unit in re.findall(r"(?<![\w/.:])(\d[\d,]*(?:\.\d+)?)(?: (ms|s|min)\b)?", text)}


def repetitions(rows: list[str]) -> Iterator[str]:
    verdict, *others = (" ".join(row.split()) for row in rows)
    reason = re.sub(r"^\w+ (\S+ \(.*?\): )?", "", verdict).split("; ")[0]
    limit = re.fullmatch(r"(\S+) was (.*)", reason)
    for row in others:
        if SUBJECT.search(row) or row.startswith("faults ") or "raftsim " in row:
            continue  # A fault's size, a duration or a seed may equal the measure.
        # Small counts are often equal by chance.
        measures = {one for one in figures(limit[2]) if one[1] or float(one[0]) > 9} if limit else set()
        if limit and limit[1].startswith("client.") and re.search("no working (leader|controller)", row):
            measures = set()  # That is another measure, even if clients waited just as long.
        if reason in row or measures & figures(row) or (limit and re.search(rf"{re.escape(limit[1])}(: | wanted)", row)):
            yield f"'{row}' repeats '{verdict}'"


@law("objectives", "expect", "harm", *FEATURES)
def measure_is_stated_once(case: Case) -> Iterator[str]:
    """Each head of a bad verdict says what was run, has a verdict of at most three lines, and repeats no measure."""
    scenario = with_loose_ends(case.incident)
    situation = ["objectives", "expect", "harm"][case.seed % 3]
    if situation == "harm":
        scenario["strict"] = case.chance.random() < 0.5
    else:
        name = case.chance.choice([*outage_metrics(scenario), *wait_metrics(scenario), "terms.begun"])
        scenario[situation] = {name: "<= 100ms" if "_ms" in name else "== 0"}
    require(case.run("scenario", scenario)["judgement"]["word"] != "PASS")
    case.count(situation, scenario)
    for name, rows in heads(case):
        yield from (f"{name}: {one}" for one in repetitions(rows))
        if rows[0].count("\n") > 2:
            yield f"{name}: the verdict has over three lines"
        if not any(SUBJECT.search(row) for row in rows):
            yield f"{name}: the head does not say what was run"


if __name__ == "__main__":
    sys.exit(main(__doc__))
