"""Checks that the story of `explain` covers its subject's interval, client and partition, on random incidents.

usage: story_law.py PROGRAM FOLDER FIRST_SEED LAST_SEED
The scenarios that break the law stay in FOLDER. Also fails if fewer than a third of the incidents have such an interval."""
import json
import re
import subprocess
import sys
from pathlib import Path
from typing import Iterator

from objective_incidents import objective_incident
from scenario_facts import Json


def instants_ms(text: str) -> list[float]:
    return [1000 * float(seconds) for seconds in re.findall(r"\b(\d+\.\d{3}) s\b", text)]


def is_among(at_ms: float, printed: list[float]) -> bool:
    """Printed instants are rounded down to milliseconds."""
    return any(-0.01 < at_ms - one < 1.01 for one in printed)


def breaches(explained: Json) -> Iterator[str]:
    subject, story, gist = explained["subject"], explained["story"], explained["gist"]
    if story["from_ms"] > subject["from_ms"] or story["to_ms"] < subject["to_ms"]:
        yield "the story does not cover the subject's interval"
    for key in ("client", "partition"):
        if subject[key] not in (None, story[key]):
            yield f"the story is about another {key}"
    if story["partition"] not in (None, (explained["timeline"] or {}).get("partition")):
        yield "the timeline is about another partition"
    if subject["kind"] == "rule":
        return
    # The fields must describe the words. A loss is dated by the timeline, and a failover may be dated by its end.
    dated = instants_ms(gist)
    if subject["harm"] == "data-lost" and story["partition"]:
        dated += instants_ms(" ".join(row["what"] for row in explained["timeline"]["words"]))
    bounds = (subject["from_ms"], subject["to_ms"], story["from_ms"], story["to_ms"])
    if story["from_ms"] > 0 and not any(is_among(at_ms, dated) for at_ms in bounds):
        yield "the summary does not date the story"


def main(program: str, folder: Path, seeds: range) -> int:
    checked = broken = 0
    for seed in seeds:
        path = folder / f"story-{seed}.json"
        path.write_text(json.dumps(objective_incident(seed)))
        explained = json.loads(subprocess.check_output([program, "explain", path, "--format", "json", "--runs", "1", "--jobs", "1"]))
        found: list[str] = []
        if explained["subject"] and explained["subject"]["from_ms"] is not None:
            checked += 1
            found = list(breaches(explained))
        for breach in found:
            print(f"{path}: {breach}: {explained['subject']}, {explained['story']}", flush=True)
        broken += bool(found)
        if not found:
            path.unlink()
    print(f"{checked} of {len(seeds)} incidents have a subject with an interval; the story misses it in {broken}")
    return int(broken > 0 or 3 * checked < len(seeds))


if __name__ == "__main__":
    sys.exit(main(sys.argv[1], Path(sys.argv[2]), range(int(sys.argv[3]), int(sys.argv[4]) + 1)))
