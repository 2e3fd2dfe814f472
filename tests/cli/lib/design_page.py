"""Checks that the page of a design review agrees with its JSON, its CSV and the runs that it links to.

Usage: design_page.py FOLDER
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
page = (folder / "index.html").read_text()
table = page.split('<div class="designs">')[1].split("</table>")[0]
title = html.unescape(re.findall("<h1>(.*)</h1>", page)[0])


def cells_of(row):
    for cell in re.findall(r"<t[hd](?: [^>]*)?>(.*?)</t[hd]>", row, re.S):
        link = re.search(r'href="([^"]*)"', cell)
        yield html.unescape(re.sub("<small>.*</small>|<[^>]*>", "", cell)), link and link[1]


def facts_of(link):
    data = re.findall('id="data">([^<]+)', (folder / link).read_text())[0]
    return json.loads(zlib.decompress(base64.b64decode(data)).split(b"\n")[0])


def milliseconds(pattern, text):
    value, unit = re.findall(pattern + r"([\d.]+) (ms|s)", text)[0]
    return float(value) * (1000 if unit == "s" else 1)


head, *rows = [list(cells_of(row)) for row in table.split("<tr")[1:]]
names = [name for name, _ in head[1:]]
lines = {line[2]: line[3:] for line in csv.reader((folder / "results.csv").open())}
assert lines["title"] == names, (lines["title"], names)
links = set()
for (row, _), *cells in rows:
    if row in lines:
        assert [re.sub(r" \[\d+\]$", "", words).strip("-") for words, _ in cells] == lines[row], (row, cells, lines[row])
    for name, (words, link) in zip(names, cells):
        assert bool(link) == bool(re.search(r" s\*?$|DOWN|LOSES DATA", words)), (row, words, link)
        if not link:
            continue
        links.add(folder / link)
        facts = facts_of(link)
        result = facts["linkedResult"]
        assert result["word"] == words, (row, words, result)
        assert f"<h1>{name}: " in html.unescape((folder / link).read_text()), link
        assert facts["linkedFrom"]["title"] == title, facts["linkedFrom"]
        assert (folder / link).parent.joinpath(facts["linkedFrom"]["path"]).samefile(folder / "index.html")
        assert "strict mode" not in facts["judged"], facts["judged"]
        if "DOWN" in words:
            assert facts["verdict"] != "PASS", (row, name, facts["judged"])
        elif "DATA" not in words:
            median, worst = milliseconds("", words), milliseconds("waited up to ", result["text"])
            assert worst >= median * 0.95 - 100, (row, words, result)
assert links and links == set(folder.glob("runs/*.html")), "a picture has no cell"
