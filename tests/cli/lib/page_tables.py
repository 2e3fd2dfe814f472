"""Checks that the tables of a written page agree with its CSV and with the runs that it links to.

Usage: page_tables.py report|compare|changes|tune|rows|links FOLDER

`rows` is for a study or a test of scenarios. `links` follows every link of a copy of the folder.
rows_and_runs.py and design_page.py check the pages of standard faults and of designs.
"""
import base64
import csv
import html
import json
import re
import shutil
import sys
import tempfile
import zlib
from pathlib import Path
from typing import NamedTuple
from urllib.parse import unquote

folder = Path(sys.argv[2])
page = (folder / "index.html").read_text()
MS = {"": 1.0, "us": 1e-3, "ms": 1.0, "s": 1e3, "min": 6e4}
PHASES = {"no quorum": "no_quorum_ms", "TOTAL": "total_ms"}


class Cell(NamedTuple):
    text: str
    below: str
    link: str


def plain(markup):
    return html.unescape(re.sub("<[^>]*>", "", markup)).replace("\xa0", " ").replace("\xad", "").strip()


def cell_of(markup):
    text, _, below = markup.partition("<small>")
    return Cell(plain(text), plain(below), "".join(re.findall('href="([^"]*)"', markup)))


def tables():
    """Yields each table's caption, and its rows as dictionaries by the columns' titles."""
    for table in re.findall("<table.*?</table>", page, re.S):
        head, *rows = [[cell_of(cell) for cell in re.findall(r"<t[hd](?: [^>]*)?>(.*?)</t[hd]>", row, re.S)] for row in table.split("<tr")[1:]]
        yield plain("".join(re.findall("<caption>(.*?)</caption>", table))), [dict(zip([title.text for title in head], row)) for row in rows]


def csv_rows():
    assert 'href="results.csv"' in page
    with (folder / "results.csv").open(newline="") as file:
        return list(csv.DictReader(file))


def is_rounded(shown, number):
    """A figure may differ from the CSV's by half of its last digit."""
    if shown == "-":
        return number == ""
    digits, unit = re.findall(r"([-+]?[\d,.]+) ?(us|ms|s|min|)", shown)[0]
    error = abs(float(digits.replace(",", "")) - float(number) / MS[unit])
    return error <= 0.5001 * 10 ** -len(digits.partition(".")[2])


def run_at(link):
    data = re.findall('id="data">([^<]+)', (folder / link).read_text())[0]
    return json.loads(zlib.decompress(base64.b64decode(data)).split(b"\n")[0])


def failover_of(run):
    return next(result["value"] for result in run["results"] if result["what"].startswith("Failover"))


def check_report():
    lines = {line["metric"]: line for line in csv_rows()}
    groups = [metric.removesuffix("total_ms") for metric in lines if re.fullmatch(r"\w+\[\w+\]\.total_ms", metric)]

    def agrees(rows, group):
        for row in rows:
            line = lines.get(group + PHASES.get(row[""].text, row[""].text + "_ms"))
            for title, cell in list(row.items())[1:]:
                column = title.replace(".", "")
                if not line or not is_rounded(cell.text, line[column]):
                    return False
                if not all(is_rounded(end, line[f"{column}_{side}"]) for end, side in zip(re.findall(r"[\d.]+", cell.below), ("low", "high"))):
                    return False
        return True

    phases = [(caption, rows) for caption, rows in tables() if any(cell.text == "TOTAL" for row in rows for cell in row.values())]
    assert phases or "for the new leader to take over" in page
    for caption, rows in phases:
        assert any(agrees(rows, group) and f"n = {lines[group + 'total_ms']['samples']} " in caption.replace(",", " ") + " " for group in groups), caption
    listed = re.findall(r'<li><a href="(runs/[^"]*)">seed \d+</a>: ([\d.]+ m?s) ', page)
    assert listed
    for link, length in listed:
        assert length in json.dumps(run_at(link)["results"]), (link, length)
    assert is_rounded(failover_of(run_at(listed[0][0])), lines["failover_ms"]["max"])


def check_changes():
    lines = {(line["metric"], line["statistic"]): line for line in csv_rows()}
    changes = [(caption, rows) for caption, rows in tables() if caption.startswith("Change in ")]
    assert changes

    def agrees(row, line):
        significant = row["significant"].text.replace("too few runs ended", "").replace("too few runs", "")
        return line and significant == line["significant"] and all(
            bool(line[column]) == (row[title].text not in ("", "-")) and is_rounded(row[title].text or "-", line[column])
            for title, column in (("A", "a"), ("B", "b"), ("B - A", "difference")))

    for caption, rows in changes:
        assert any(all(agrees(row, lines.get((metric, row[""].text))) for row in rows) for metric, _ in lines), caption


def check_compare():
    """The verdict must be about failover."""
    check_changes()
    quoted = re.findall(r"from ([\d.]+ m?s) to ([\d.]+ m?s)", plain(re.findall('<p class="verdict.*?</p>', page)[0]))[0]
    card = re.findall('<section class="tile.*?</section>', page)[0]
    assert re.findall("<dd>[AB]: (.*?)</dd>", card) == list(quoted), (quoted, card)
    seed, *links = re.findall(r'Play seed (\d+) <a href="(.*?)">under A</a> or <a href="(.*?)">under B', page)[0]
    moved = re.findall(rf"Seed {seed} has the largest \w+, from (.*? m?s) to (.*? m?s)\.", page)[0]
    assert [failover_of(run_at(link)) for link in links] == list(moved), moved


def check_tune():
    rows = next(rows for _, rows in tables() if "timeout (ms)" in rows[0])
    for row, line in zip(rows, csv_rows(), strict=True):
        timeouts, _, marks = row["timeout (ms)"].text.partition(": ")
        ends = timeouts.split("-")
        assert is_rounded(ends[0], line["timeout_ms"]) and is_rounded(ends[-1], line["timeout_max_ms"]), (row, line)
        assert is_rounded(row["heartbeat (ms)"].text, line["heartbeat_ms"]), (row, line)
        assert is_rounded(row["split votes (%)"].text, 100 * float(line["split_vote_share"])), (row, line)
        assert row["needless per month"].text == line["needless_note"], (row, line)
        assert "recommended" not in marks or line["chosen"] == "1", (row, line)
        assert ("now" in marks) == (line["present"] == "1"), (row, line)
        for title, cell in row.items():
            if title.startswith("failover"):
                assert is_rounded(cell.text, line[f"failover_ms.{title.split()[1]}"]), (row, line)


def check_rows():
    columns = {"failover": "failover_ms.p50", "p99": "failover_ms.p99", "convergence": "convergence_ms.p50",
               "churn": "term_churn.mean", "wait": "client_wait.p50_ms"}
    rows = next(rows for _, rows in tables() if "verdict" in rows[0])
    for row, line in zip(rows, csv_rows(), strict=True):
        assert next(iter(row.values())).text == next(iter(line.values())).removeprefix("'"), (row, line)
        assert line["light"] == {"PASS": "green", "WARN": "amber"}.get(row["verdict"].text, "red"), (row, line)
        assert all(is_rounded(row[title].text, line[column]) for title, column in columns.items() if title in row), (row, line)
        assert "details" not in row or row["details"].text == line["details"], (row, line)
        if row["verdict"].link:
            run = run_at(row["verdict"].link)
            assert run.get("linkedResult", {}).get("word", run["verdict"]) == row["verdict"].text, (row, run["judged"])
            digits, unit = failover_of(run).split()
            assert float(digits) * MS[unit] * 1.005 >= float(line["failover_ms.p50"]), (row, digits, unit)
    assert any(row["verdict"].link for row in rows)


def check_links():
    """The manual says to share the folder, and that runs.db may be left out."""
    with tempfile.TemporaryDirectory() as elsewhere:
        copy = Path(shutil.copytree(folder, Path(elsewhere, "copy"), ignore=shutil.ignore_patterns("runs.db*")))
        links = re.findall('<a href="([^"]*)"', page)
        assert links
        for link in links:
            target = (copy / unquote(html.unescape(link))).resolve()
            assert target.is_relative_to(copy.resolve()) and target.stat().st_size, link
            assert not link.endswith(".html") or not re.search("(^|[ '])/", run_at(link)["replay"]), f"{link} reveals a folder"
            if link.endswith(".html") and (origin := run_at(link).get("linkedFrom")):
                assert (target.parent / origin["path"]).samefile(copy / "index.html"), link
        assert {copy / link for link in links} >= set(copy.glob("runs/*.html")), "a run's page has no link"


{"report": check_report, "compare": check_compare, "changes": check_changes,
 "tune": check_tune, "rows": check_rows, "links": check_links}[sys.argv[1]]()
