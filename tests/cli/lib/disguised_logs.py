"""Tests that diagnose gives the same causes when the names, times or addresses in recorded logs change.

Fails if a cause changes or a score gets worse. Usage: disguised_logs.py PROGRAM DISGUISE HISTORY..."""
import datetime
import json
import pathlib
import re
import runpy
import sys
import tempfile

sys.dont_write_bytecode = True
sys.path.insert(0, "scripts/diagnose")
from recorded import diagnose

score_history = runpy.run_path("scripts/diagnose/score-diagnose")["score_history"]
STAMP = re.compile(r"(20\d\d)([-/])(\d\d)[-/](\d\d)([T ])(\d\d):(\d\d):(\d\d)")
HOST = r"ip-10-0-140-\1-control-plane-of-the-payments-cluster.eu-central-1.compute.internal"


def parse_timestamp(stamp):
    return datetime.datetime.fromisoformat("{}-{}-{} {}:{}:{}".format(*stamp.group(1, 3, 4, 6, 7, 8)))


def change_timestamps(logs, change):
    """Returns the logs with each timestamp replaced by change(its time), in the timestamp's original format."""
    return {name: STAMP.sub(lambda s: change(parse_timestamp(s)).strftime(f"%Y{s[2]}%m{s[2]}%d{s[5]}%H:%M:%S"), text)
            for name, text in logs.items()}


def sorted_timestamps(logs):
    return sorted({parse_timestamp(stamp) for text in logs.values() for stamp in STAMP.finditer(text)})


def shift_across_midnight(logs, _):
    """Shifts all timestamps so that the logs cross midnight."""
    times = sorted_timestamps(logs)
    return change_timestamps(logs, lambda at: datetime.datetime(2026, 1, 1) + (at - times[len(times) // 2]))


def spread_over_days(logs, folder):
    """Shifts the timestamps to insert two days into each quiet period between outages."""
    answer = diagnose(program, sorted(folder.glob("*.log")))
    busy = sorted_timestamps({"": json.dumps(answer)})
    cuts = [a + (b - a) / 2 for a, b in zip(busy, busy[1:]) if (b - a).total_seconds() >= 8]
    for loss in answer["losses"]:
        times = sorted_timestamps({"": json.dumps(loss)})
        length = datetime.timedelta(milliseconds=loss.get("without_leader_ms", 1e9))
        cuts = [cut for cut in cuts if not times[0] <= cut <= times[-1] + length]
    print(f"{folder.name}: {len(cuts)} gaps")
    return change_timestamps(logs, lambda at: at + datetime.timedelta(days=2 * sum(cut < at for cut in cuts)))


def lengthen_node_names(logs, _):
    """Replaces the node names n1, n2, ... with long host names."""
    return {re.sub(r"n(\d)", HOST, name): re.sub(r"\bn(\d)\b", HOST, text) for name, text in logs.items()}


def replace_ips_with_host_names(logs, _):
    """Replaces some IP addresses with host names that spell out the same address."""
    own = r'(Node at |dial tcp |node )10\.77\.0\.(\d):'
    return {name: re.sub(own, r"\1IP-10-77-0-\2.internal:", text) for name, text in logs.items()}


def terms_and_causes(answer):
    """Returns (term, cause) for each leader loss and leadership handover in diagnose's JSON output."""
    return [(told.get("term"), told["cause"]) for told in answer["losses"] + answer.get("handovers", [])]


def score_diagnosis(answer, folder):
    """Scores an existing diagnosis against the recorded truth, by making the scorer use it instead of raftsim."""
    score_history.__globals__["diagnose"] = lambda *_: answer
    return sum(finding.verdict for finding in score_history(program, folder))


def diagnosis_is_unchanged(folder):
    """Returns whether a disguised copy of the folder's logs is diagnosed with the same terms and causes, and scores no
    worse against the recorded truth. If not, prints the terms and causes of both."""
    paths = sorted(folder.glob("*.log"))
    before = diagnose(program, paths)
    with tempfile.TemporaryDirectory() as copy:
        for name, text in disguise({path.name: path.read_text() for path in paths}, folder).items():
            pathlib.Path(copy, name).write_text(text)
        told = json.dumps(diagnose(program, sorted(pathlib.Path(copy).iterdir())))
    after = json.loads(re.sub(HOST.replace(r"\1", r"(\d)"), r"n\1", told))
    if terms_and_causes(before) == terms_and_causes(after) and score_diagnosis(after, folder) <= score_diagnosis(before, folder):
        return True
    print(f"{folder.name} differs: {terms_and_causes(before)} became {terms_and_causes(after)}")
    return False


program = str(pathlib.Path(sys.argv[1]).resolve())
disguise = {"names": lengthen_node_names, "midnight": shift_across_midnight, "days": spread_over_days,
            "addresses": replace_ips_with_host_names}[sys.argv[2]]
sys.exit(not all([diagnosis_is_unchanged(pathlib.Path(folder)) for folder in sys.argv[3:]]))
