"""Checks that the members' timelines in the HTML page of `raftsim diagnose` agree with its JSON output.

Usage: lanes.py PROGRAM PAGE, where PAGE is the HTML file to write. Runs diagnose once for each line
on stdin, with that line as its arguments. Prints each disagreement, and exits 1 if there is one."""
import base64
import json
import re
import subprocess
import sys
import zlib
from datetime import datetime

CAMPAIGNS = {"precandidate", "candidate"}
# Maps a member's final state in the JSON to the styles in which its drawn timeline may end. The leader is
# checked separately.
ENDS = {
    "unknown": {"unknown"},
    "running": {"follower", "unknown"},
    "follower": {"follower"},
    "leader": {"leader, not effective", "unknown"},
    "leaderless": CAMPAIGNS | {"has no leader"},
    "no-voter": CAMPAIGNS | {"has no leader"},
    "down": {"down"},
}


def read_page_data(path):
    """Unpacks and returns the JSON data that is embedded in a raftsim HTML page."""
    with open(path, encoding="utf-8") as file:
        packed = re.findall(r'id="data"[^>]*>([^<]*)<', file.read())[0]
    return json.loads(zlib.decompress(base64.b64decode(packed)).split(b"\n")[0])


def disagreements(told, drawn):
    """Yields a sentence for each difference between diagnose's JSON (`told`) and its HTML page's data (`drawn`)."""
    names = [member["name"] for member in told["members"]]

    def timeline_style_at(name, at_us):
        lane = drawn["nodes"][names.index(name)]["lane"]
        return drawn["lookNames"][([0] + [item[1] for item in lane if item[0] <= at_us])[-1]]

    for member in told["end"]["members"]:
        name, state = member["name"], member["state"]
        last = timeline_style_at(name, drawn["end"])
        if last not in ({"leader"} if name == told["end"]["leader"] else ENDS[state]):
            yield f"at the end {name} is {state}, but drawn as {last}"
    for loss in told["losses"]:
        at = datetime.strptime(loss["at_latest"], "%Y-%m-%dT%H:%M:%S.%f%z")
        at_us = (round(at.timestamp() * 1000) + 1 - drawn["origin"]) * 1000
        if not loss["leader"]:
            continue
        lane = drawn["nodes"][names.index(loss["leader"])]["lane"]
        _, number, term, _ = [item for item in lane if item[0] <= at_us][-1]
        if drawn["lookNames"][number] == "leader" and term == loss["term"]:
            yield f"{loss['leader']} is lost at {loss['at_latest']}, but drawn as the leader"
        at = datetime.strptime(loss["at_earliest"], "%Y-%m-%dT%H:%M:%S.%f%z")
        at_us = (round(at.timestamp() * 1000) - 1 - drawn["origin"]) * 1000
        if loss["cause"] == "exit" and at_us > 0 and timeline_style_at(loss["leader"], at_us) == "down":
            yield f"{loss['leader']} crashed at {loss['at_earliest']}, but is drawn as down before"


def main(program, page):
    command = [program, "diagnose", "--advice-seeds", "1", "--format", "json", "--page", page]
    cases = sys.stdin.read().splitlines()
    found = [] if cases else ["no logs were given"]
    for case in cases:
        told = subprocess.run(command + case.split(), stdout=subprocess.PIPE, check=False).stdout
        found += [f"{case}: {what}" for what in disagreements(json.loads(told), read_page_data(page))]
    return "\n".join(found) or 0


sys.exit(main(*sys.argv[1:]))
