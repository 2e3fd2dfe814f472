"""Laws about commands that run several seeds. Each takes a quarter of the seeds, because its runs cannot be shared."""
import csv
import json
from collections.abc import Iterator

from laws.case import Case, require
from laws.reading import cell, harms, same
from laws.runner import law


def two_seeds(case: Case) -> list[str]:
    """Returns the flags that run the case's seed after another one, in one process."""
    return ["--seeds", f"{case.seed - 1}..{case.seed}", "--jobs", "1"]


@law()
def sweep_is_its_runs(case: Case) -> Iterator[str]:
    """A sweep's row has the metrics and harms of `run`, also after another seed. Its summary adds up its rows."""
    require(case.seed % 8 in (1, 2))
    rows = case.sweep("incident", case.incident, range(case.seed - 1, case.seed + 1))
    for name, text in rows[-1].items():
        value = case.result()["metrics"].get(name, {})
        if not isinstance(value, dict) and not same(value, float(text) if text else None):
            yield f"{name} is {value}, but the sweep has {text!r}"
    if harms(rows[-1]) != harms(case.result()):
        yield f"the run has {sorted(harms(case.result()))}, but its row {sorted(harms(rows[-1]))}"
    summary = json.loads(case.command("sweep", "incident.json", *two_seeds(case), "--format", "json"))
    for field, name in ("terms", "terms.begun"), ("failed_terms", "terms.failed"), ("leader_changes", "leader_changes"):
        if summary["results"]["term_churn"][field]["total"] != sum(cell(row, name) for row in rows):
            yield f"the summary's {field} are not the sum of {name}"
    for harm in summary["harms"]:
        if harm["runs"] != sum(harm["name"] in row["harms"].split() for row in rows):
            yield f"the summary has {harm['name']} in {harm['runs']} runs, but the rows do not"


@law()
def stored_runs_are_judged_alike(case: Case) -> Iterator[str]:
    """`merge` gives an objective the same answer on stored runs as `sweep` gives it on new ones, and if it is met,
    the same value. An objective on convergence is tried if every run has replaced a leader."""
    require(case.seed % 8 in (3, 4))
    sweep = ["sweep", case.save("incident", case.incident | {"strict": False}), *two_seeds(case)]
    rows = csv.DictReader(case.command(*sweep, "--store", "runs.db", "--format", "csv").splitlines())
    replaced = all(cell(row, "leader_changes") or cell(row, "partition.leader_changes") for row in rows)
    name = case.chance.choice(["failover_ms", "client.wait_ms"] + ["convergence_ms"] * replaced)
    limit = round((case.result()["metrics"].get(name) or 1000) * case.chance.choice([0.8, 1.2, 3]))
    judge = ["--objective", f"{name}<={limit}ms", "--format", "json"]
    new, stored = (json.loads(case.command(*words, *judge))["objectives"][0] for words in (sweep, ["merge", "runs.db"]))
    if new["answer"] != stored["answer"] or (new["answer"] == "met" and not same(new["value"], stored["value"])):
        yield f"{judge[1]} is {new['answer']} ({new['value_text']}), but {stored['answer']} ({stored['value_text']}) in the store"


@law()
def copy_compares_as_equal(case: Case) -> Iterator[str]:
    """`compare` finds no difference between a scenario and a copy with another name."""
    require(case.seed % 8 in (5, 6))
    files = case.save("incident", case.incident), "--with", case.save("copy", case.incident | {"name": "copy"})
    verdict = json.loads(case.command("compare", *files, *two_seeds(case), "--format", "json"))["verdict"]
    if verdict in ("better", "worse", "mixed", "differs"):
        yield f"the verdict is {verdict}"
