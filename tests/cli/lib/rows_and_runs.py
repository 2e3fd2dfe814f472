"""Checks that a page of standard faults agrees with its CSV and with the runs that it links to.

Usage: rows_and_runs.py FOLDER
"""
import base64
import csv
import html
import json
import re
import sys
import zlib
from pathlib import Path

folder = Path(sys.argv[1])
table = (folder / "index.html").read_text().split('<div class="results">')[1].split("<tbody>")[1].split("</tbody>")[0]


def cells_of(row):
    for cell in re.findall(r"<t[hd][^>]*>(.*?)</t[hd]>", row, re.S):
        link = re.search(r'href="([^"]*)"', cell)
        yield html.unescape(re.sub("<[^>]*>", "", cell)).replace("\xa0", " ").strip(), link and link[1]


def facts_of(link):
    data = re.findall('id="data">([^<]+)', (folder / link).read_text())[0]
    return json.loads(zlib.decompress(base64.b64decode(data)).split(b"\n")[0])


def check_time(shown, number, note):
    if shown in ("-", "until repaired"):
        assert note == shown.strip("-"), (shown, number, note)
        return
    value, unit = re.findall(r"([\d.]+) (\w+)", shown)[0]
    ms = float(value) * {"us": 1e-3, "ms": 1, "s": 1e3, "min": 6e4}[unit]
    assert abs(ms - float(number)) <= ms / 150, (shown, number)
    assert (">=" in shown, "*" in shown) == ("at least" in note, "after the repair" in note), (shown, note)


rows = [list(cells_of(row)) for row in table.split("<tr")[1:]]
lines = [line for line in csv.DictReader((folder / "results.csv").open()) if line["word"]]
assert sum("under A" not in row[0][0] for row in rows) == sum(line.get("side") != "A" for line in lines)
remaining = iter(lines)
for row in rows:
    # The page shows A's row only where it differs.
    line = next(line for line in remaining if (line.get("side") == "A") == ("under A" in row[0][0]))
    (title, _), (verdict, page), (failover, _), (converge, _), _, (wait, wait_page), (failed, failed_page), (data, _) = row
    assert line["title"] in title and (line["word"], line["data"] or "-") == (verdict, data), (row, line)
    check_time(failover, line["failover_ms.p50"], line["failover_note"])
    check_time(converge, line["convergence_ms.p50"], line["convergence_note"])
    check_time(wait, line["wait_ms.max"], line["wait_note"])
    if line.get("side") == "A":
        continue
    facts = facts_of(page)
    lead = facts["linkedResult"]
    assert facts["verdict"] == lead["word"] == verdict, (title, verdict, facts["verdict"], facts["judged"])
    assert not ("cluster survived" in lead["text"] and "did not survive" in facts["judged"]), (title, lead)
    assert "*" not in wait or f"{wait.strip('*')} after the repair" in lead["text"], (title, wait, lead)
    assert line["verdict"] != "weakness" or "as expected" not in facts["judged"], (title, facts["judged"])
    assert page.endswith(f"-seed{line['seed']}.html"), (page, line["seed"])
    assert (folder / page).parent.joinpath(facts["linkedFrom"]["path"]).samefile(folder / "index.html")
    assert verdict != "PASS" or wait_page in (page, None), title
    if wait_page and "*" not in wait:
        shown = facts_of(wait_page)["wait"]["value"]
        assert shown.removeprefix("at least ") == wait.removeprefix(">="), (title, wait, shown)
    if failed_page and "<" not in failed:
        share = re.search(r"([\d.]+) % of \w+ failed", facts_of(failed_page)["wait"]["caption"])
        assert share, title
        assert abs(float(share[1]) - float(failed.split()[0])) <= 0.55, (title, failed, share[0])
    if line["fault"] == "one-way":
        cuts = {(cut[1], to) for cut in facts["cuts"] for to in cut[2:]}
        assert cuts and not cuts & {(to, start) for start, to in cuts}, cuts
assert rows
