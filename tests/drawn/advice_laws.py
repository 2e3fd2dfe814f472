"""Checks that the causes and fixes of `explain` concern its subject, on random incidents with objectives.

usage: advice_laws.py PROGRAM FOLDER FIRST_SEED LAST_SEED [LAW...]
The JSON of `explain` only says what to change. Each effect is measured by `raftsim run`."""
import json
import math
import re
import shlex
import sys
from collections.abc import Iterator

from laws.case import Case, require
from laws.reading import figure, harms
from laws.runner import law, main
from objective_incidents import objective_incident
from scenario_facts import Json, has_topics

RUNS = 6  # This is the fewest that can confirm a fix.
OTHER_SEEDS = 7
FAILURES = ("command.refused", "command.unknown", "read.refused", "read.unknown", "produce.unknown")
UNITS_MS = {None: 1, "ms": 1, "s": 1000, "min": 60_000, "h": 3_600_000}


def explanation(case: Case) -> tuple[Json, Json]:
    """Returns the seed's incident and its explanation."""
    scenario = objective_incident(case.seed)
    return scenario, json.loads(case.shared_output("explain", "incident", scenario, "-v", "--format", "json",
                                                   "--runs", str(RUNS), "--jobs", "1"))


def explained_incident(case: Case) -> tuple[Json, Json]:
    """Like `explanation`, but skips the law unless the incident has a subject to measure."""
    result = case.run("incident", objective_incident(case.seed))
    require(result["verdict"] != "pass" or harms(result))
    scenario, explained = explanation(case)
    require(explained["subject"] and explained["subject"]["measure"])
    return scenario, explained


def rerun(case: Case, scenario: Json, explained: Json, sets: list[str], offset: int = 0) -> Json:
    """Runs the incident that the advice is about. A check becomes an objective, so that both are read alike."""
    subject = explained["subject"]
    if subject["kind"] == "check":
        scenario = scenario | {"objectives": scenario["expect"], "expect": {}}
    flags = [word for one in explained["advice_about"] + sets for word in ("--set", one)]
    return json.loads(case.shared_output("run", "rerun", scenario, "--format", "json", "--seed", str(case.seed + offset), *flags))


def badness(result: Json, subject: Json) -> float:
    """Returns the limited measure, negated for a lower limit. A value that would grow for ever is infinite."""
    objective = next(one for one in result["objectives"] if one["name"] == subject["measure"])
    if objective["value"] is None:
        return math.inf if objective["beyond_limit"] else -math.inf
    if subject["limit"].startswith(">"):
        return -objective["value"]
    return math.inf if objective["value_text"].startswith("at least") else objective["value"]


def is_lower(before: Json, after: Json, subject: Json, claimed: Json) -> bool:
    """A harm other than lost data has no single metric. It must be gone, or the figure in `claimed` must be lower."""
    if subject["limit"]:
        return badness(after, subject) < badness(before, subject)
    if subject["harm"] == "data-lost":
        return any(figure(after, name) < figure(before, name) for name in ("data.lost", "produce.lost"))
    return subject["harm"] in harms(before) - harms(after) or any(
        claimed.get(name, math.inf) < claimed.get(f"{name}_before", 0) for name in ("value", "median"))


@law("Raft", "Kafka", "objective")
def necessary_cause_matters(case: Case) -> Iterator[str]:
    """Removing a cause that is called necessary lowers the subject's measure."""
    scenario, explained = explained_incident(case)
    subject = explained["subject"]
    if {cause["text"] for cause in explained["causes"]} != set(explained["necessary"]) - {"the faults"}:
        yield "`causes` and `necessary` differ"
    for cause in explained["causes"]:
        case.count(subject["kind"], scenario)
        removal = [f"{cause['entry']}=null"] if cause["entry"] else cause["set"]
        if not is_lower(rerun(case, scenario, explained, []), rerun(case, scenario, explained, removal), subject, cause["subject"]):
            yield f"{subject['measure']} does not fall without {cause['text']}"


@law("Raft", "Kafka", "objective")
def numbered_fix_matters(case: Case) -> Iterator[str]:
    """Every numbered fix lowers the subject's measure, on the explained seed or on most others."""
    scenario, explained = explained_incident(case)
    subject = explained["subject"]
    fixes = [fix for fix in explained["advice"] if fix["helps"] and fix["actionable"]]
    if len(fixes) != sum(line["what"].isdigit() for line in explained["advice_words"]):
        yield "the numbered fixes are not those that help and are actionable"

    def helps(fix: Json, offset: int) -> bool:
        return is_lower(rerun(case, scenario, explained, [], offset), rerun(case, scenario, explained, fix["set"], offset),
                        subject, fix["subject"])
    for fix in fixes:
        case.count(subject["kind"], scenario)
        if not helps(fix, 0) and 2 * sum(helps(fix, offset + 1) for offset in range(OTHER_SEEDS)) < OTHER_SEEDS:
            yield f"{subject['measure']} does not fall with {' '.join(fix['set'])}"


def table_of_reruns(explained: Json) -> tuple[list[dict[str, str]], str]:
    """Returns the rows of the table as it is printed, and the notes below it. A row maps each title to its cell."""
    items = next(section["items"] for section in explained["page"] if section.get("title") == "RERUNS")
    titles, *rows = ([cell.get("text", "") for cell in row] for row in items[0]["rows"])
    return ([dict(zip(["label", *titles[1:]], row)) for row in rows], " ".join(item.get("text") or "" for item in items[1:]))


def is_shown(row: dict[str, str], title: str, value: float) -> bool:
    """A column may be left out only if it is all zero, or repeats the subject's."""
    cell = row.get(title, list(row.values())[1]).removeprefix("at least ").removeprefix("just over ").split(" (")[0]
    printed = re.fullmatch(r"([\d.,]+)(?: (ms|s|min|h))?", cell)
    if title not in row and not value:
        return True
    if not printed or bool(printed[2]) != (title == "longest wait"):
        return False
    rounding = 0.501 * 10 ** -len(printed[1].partition(".")[2]) if printed[2] else 0
    return abs(float(printed[1].replace(",", "")) - value / UNITS_MS[printed[2]]) <= rounding


@law("Raft", "Kafka", "failed requests")
def row_equals_run(case: Case) -> Iterator[str]:
    """A numbered fix's wait and counts are those of `raftsim run` with its --set, unless a note says that the run stops."""
    scenario, explained = explanation(case)
    lines = explained["advice_words"]
    commands = {line["what"]: after["text"] for line, after in zip(lines, lines[1:]) if line["what"].isdigit()}
    require(commands)
    rows, notes = table_of_reruns(explained)
    for number, command in commands.items():
        words = shlex.split(command)
        row = next(row for row in rows if re.search(rf"\bfix {number}\b", row["label"]))
        result = json.loads(case.command("run", case.save("incident", scenario), "--format", "json", *words[words.index("--seed"):]))
        if re.search(rf"fix {number}\b[^.]*a fault finds no target", notes):
            case.count("stops", scenario)
            if "matched no target" not in json.dumps(result):
                yield f"the run with fix {number} does not stop"
            continue
        failed = sum(figure(result, name) for name in FAILURES)
        case.count("failed requests" if failed else "no failed request", scenario)
        measured = {"longest wait": figure(result, "client.wait_ms"), "failed requests": failed,
                    "lost records" if has_topics(scenario) else "lost writes": figure(result, "data.lost")}
        for title, value in measured.items():
            if not is_shown(row, title, value):
                yield f"`run` gives {title} {value:g}, but the row is {row}"


if __name__ == "__main__":
    sys.exit(main(__doc__))
