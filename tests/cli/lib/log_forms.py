"""Tests that diagnose gives the same answer for real logs in every format, and no wrong answer for partial logs.

Usage: log_forms.py PROGRAM FOLDER FORMS HISTORY...
A HISTORY is a folder with one .log file per member. FORMS is how many formats to try per history, in rotation,
or `all`. Prints "ok" or "not ok" for each format."""
import csv
import datetime
import gzip
import io
import json
import lzma
import pathlib
import random
import re
import shutil
import subprocess
import sys
import tarfile
import zipfile
from typing import Any, Callable, NamedTuple

STAMP = re.compile(r"(\d{4})[-/](\d\d)[-/](\d\d)[T ](\d\d):(\d\d):(\d\d)(?:[.,](\d+))?")
EAST = datetime.timedelta(hours=5, minutes=30)


class Line(NamedTuple):
    at: datetime.datetime
    member: str
    text: str


Logs = dict[str, list[Line]]
Files = dict[str, bytes]


def read_log(path: pathlib.Path) -> list[Line]:
    """Reads a log and gives each line a timestamp that never decreases, as a log collector would."""
    texts = path.read_text(errors="replace").splitlines()
    found = [STAMP.search(text[:400 if text.startswith("{") else 40]) for text in texts]
    times = [one and datetime.datetime.fromisoformat("{}-{}-{}T{}:{}:{}.".format(*one.groups())
                                                     + (one[7] or "").ljust(6, "0")[:6]) for one in found]
    at = next(one for one in times if one)
    return [Line(at := max(at, one or at), path.stem, text) for one, text in zip(times, texts)]


def iso_timestamp(line: Line) -> str:
    """Returns the line's time in ISO 8601 format."""
    return line.at.isoformat(timespec="microseconds") + "Z"


def unix_timestamp(line: Line, digits: int) -> int:
    """Returns the line's Unix time as an integer, in units of 10**-digits seconds."""
    return (line.at - datetime.datetime(1970, 1, 1)) // datetime.timedelta(microseconds=1) * int(10**digits) // 10**6


def go_json(value: Any) -> str:
    """Serialises a value as Go does: compactly, and with < and > escaped."""
    return json.dumps(value, separators=(",", ":")).replace("<", "\\u003c").replace(">", "\\u003e")


def join_lines(lines: list[Line], wrap: Callable[[Line], str] = lambda line: line.text) -> bytes:
    return "".join(wrap(line) + "\n" for line in lines).encode()


def lines_by_time(logs: Logs) -> list[Line]:
    return sorted((line for lines in logs.values() for line in lines), key=lambda line: line.at)


def file_per_member(wrap: Callable[[Line], str], name: str = "{}.log") -> Callable[[Logs], Files]:
    """Returns a function that writes one file per member, with `wrap` applied to each line."""
    return lambda logs: {name.format(member): join_lines(lines, wrap) for member, lines in logs.items()}


def merged_file(wrap: Callable[[Line], str], step: int = 1) -> Callable[[Logs], Files]:
    """Returns a function that merges all logs into one file by time; step=-1 puts the newest line first."""
    return lambda logs: {"all.log": join_lines(lines_by_time(logs)[::step], wrap)}


def single_json_file(make: Callable[[list[Line]], Any], indent: int | None = None) -> Callable[[Logs], Files]:
    """Returns a function that merges all logs by time, and stores make(lines) as one JSON file."""
    return lambda logs: {"all.json": json.dumps(make(lines_by_time(logs)), indent=indent).encode()}


def single_csv_file(header: list[str], row: Callable[[Line], list[Any]], step: int = 1) -> Callable[[Logs], Files]:
    """Returns a function that merges all logs by time into one CSV file; step=-1 puts the newest line first."""
    def make(logs: Logs) -> Files:
        out = io.StringIO()
        csv.writer(out).writerows([header, *map(row, lines_by_time(logs)[::step])])
        return {"all.csv": out.getvalue().encode("utf-8-sig")}
    return make


plain = file_per_member(lambda line: line.text)


def pack_tar(files: Files) -> bytes:
    out = io.BytesIO()
    with tarfile.open(fileobj=out, mode="w") as archive:
        for name, content in files.items():
            member = tarfile.TarInfo("logs/" + name)
            member.size = len(content)
            archive.addfile(member, io.BytesIO(content))
    return out.getvalue()


def pack_zip(files: Files) -> bytes:
    out = io.BytesIO()
    with zipfile.ZipFile(out, "w", zipfile.ZIP_DEFLATED) as archive:
        for name, content in files.items():
            archive.writestr(name, content)
    return out.getvalue()


def pack_zstd(content: bytes) -> bytes:
    """Wraps the content in an uncompressed zstd frame (RFC 8878), because Python has no zstd module."""
    size = 1 << 16
    return b"\x28\xb5\x2f\xfd\x00\x38" + b"".join(
        (len(content[at:at + size]) << 3 | (at + size >= len(content))).to_bytes(3, "little") + content[at:at + size]
        for at in range(0, len(content), size))


def loki_result(lines: list[Line]) -> Any:
    """Returns the lines as a Loki query result: one stream per pod, newest line first."""
    streams: dict[str, list[list[str]]] = {}
    for line in reversed(lines):
        streams.setdefault(line.member, []).append([str(unix_timestamp(line, 9)), line.text])
    return {"status": "success", "data": {"resultType": "streams", "result": [
        {"stream": {"container": "server", "pod": pod}, "values": values} for pod, values in streams.items()]}}


def shift_time_zone(line: Line) -> str:
    """Returns the line's text with its first timestamp converted to UTC+05:30."""
    def shift_timestamp(found: re.Match[str]) -> str:
        at = datetime.datetime.fromisoformat(found[1].replace("/", "-")) + EAST
        return at.strftime(f"%Y{found[1][4]}%m{found[1][4]}%d{found[1][10]}%H:%M:%S") + found[2] + "+05:30" * len(found[3])
    return re.sub(r"(\d{4}[-/]\d\d[-/]\d\d[T ]\d\d:\d\d:\d\d)([.,]\d+|)(Z?)", shift_timestamp, line.text, count=1)


def pretty_json(line: Line) -> str:
    """Returns the line as indented JSON. A line that is not JSON is first wrapped in an object with its time."""
    try:
        return json.dumps(json.loads(line.text), indent=2)
    except ValueError:
        return json.dumps({"time": iso_timestamp(line), "log": line.text}, indent=2)


def with_filler_before(make: Callable[[Logs], Files]) -> Callable[[Logs], Files]:
    """Prepends a megabyte of filler to each file, to test how diagnose reads large files.

    After the first megabyte, diagnose saves time by skipping most lines that contain no known Raft message."""
    return lambda logs: {name: (b"#" * 4095 + b"\n") * 257 + content for name, content in make(logs).items()}


def concatenate_logs(logs: Logs) -> Files:
    return {"all.log": b"".join(plain(logs).values())}


compose = merged_file(lambda line: f"\033[36m{line.member}  |\033[0m {line.text}")
docker = file_per_member(lambda line: go_json({"log": line.text + "\n", "stream": "stderr", "time": iso_timestamp(line)}))
FORMS: dict[str, Callable[[Logs], Files]] = {
    "in another order": lambda logs: dict(reversed(plain(logs).items())),
    "given twice": lambda logs: {**plain(logs), "all.tar": pack_tar(plain(logs))},
    "joined": concatenate_logs,
    "joined, in a large file": with_filler_before(concatenate_logs),
    "newest first": lambda logs: {member + ".log": join_lines(lines[::-1]) for member, lines in logs.items()},
    "with CR LF": file_per_member(lambda line: line.text + "\r"),
    "in another time zone": file_per_member(shift_time_zone),
    "from docker compose": compose,
    "from docker compose, in a large file": with_filler_before(compose),
    "from docker compose, newest first": merged_file(lambda line: f"{line.member} | {iso_timestamp(line)} {line.text}", -1),
    "from Docker's json-file": docker,
    "from Docker's json-file, in a large file": with_filler_before(docker),
    "from the kubelet's folders": file_per_member(lambda line: f"{iso_timestamp(line)} stderr F {line.text}",
                                       "pods/default_{}_0f8fad5b-d9cb-469f-a165-70867728950e/server/0.log"),
    "from kubectl --prefix": merged_file(lambda line: f"[pod/{line.member}/server] {line.text}"),
    "from stern": merged_file(lambda line: f"default {line.member} server {line.text}"),
    "from stern as JSON": merged_file(lambda line: go_json({"message": line.text, "nodeName": "node", "namespace": "default",
                                                    "podName": line.member, "containerName": "server"})),
    "from a journal in another time zone": merged_file(
        lambda line: f"{(line.at + EAST).isoformat(timespec='microseconds')}+0530 {line.member} server[7]: {line.text}"),
    "from a journal as JSON": merged_file(lambda line: json.dumps({
        "MESSAGE": line.text, "_HOSTNAME": line.member, "__REALTIME_TIMESTAMP": str(unix_timestamp(line, 6))})),
    "from syslog": merged_file(lambda line: f"{line.at + EAST:%b %e %H:%M:%S} {line.member} server: {line.text}"),
    "from syslog by RFC 5424": merged_file(lambda line: f'<30>1 {iso_timestamp(line)} {line.member} server 7 - [a@1 b="c"] {line.text}'),
    "from Loki": single_json_file(loki_result),
    "from logcli": merged_file(lambda line: f'{line.at:%Y-%m-%dT%H:%M:%S}Z {{job="a", pod="{line.member}"}}  {line.text}', -1),
    "from Grafana as JSON": single_json_file(lambda lines: [
        {"line": line.text, "timestamp": str(unix_timestamp(line, 9)), "fields": {"pod": line.member}} for line in lines[::-1]]),
    "from Grafana as CSV": single_csv_file(["labels", "Time", "Line", "tsNs"], lambda line: [
        json.dumps({"pod": line.member}), f"{line.at:%Y-%m-%d %H:%M:%S}", line.text, unix_timestamp(line, 9)]),
    "from Elasticsearch": single_json_file(lambda lines: {"hits": {"hits": [{"_index": "logs", "_source": {
        "@timestamp": iso_timestamp(line), "message": line.text, "host": {"name": "node"},
        "kubernetes": {"pod": {"name": line.member}}}} for line in lines]}}, 1),
    "from Kibana as CSV": single_csv_file(["@timestamp", "host\\.name", "message"], lambda line: [
        f"{line.at + EAST:%b %-d, %Y @ %H:%M:%S.%f}"[:-3], line.member, line.text], -1),
    "from CloudWatch": single_json_file(lambda lines: {"events": [
        {"logStreamName": line.member, "timestamp": unix_timestamp(line, 3), "message": line.text} for line in lines]}, 4),
    "from Logs Insights": single_json_file(lambda lines: {"results": [[
        {"field": "@timestamp", "value": iso_timestamp(line)[:23].replace("T", " ")}, {"field": "@message", "value": line.text},
        {"field": "@logStream", "value": line.member}] for line in lines[::-1]]}),
    "as pretty JSON": file_per_member(pretty_json, "{}.json"),
    "in a tar.gz": lambda logs: {"all.tar.gz": gzip.compress(pack_tar(plain(logs)), 1)},
    "in a tar.xz": lambda logs: {"all.tar.xz": lzma.compress(pack_tar(plain(logs)), preset=0)},
    "packed by zstd": lambda logs: {name + ".zst": pack_zstd(content) for name, content in plain(logs).items()},
    "in a zip of macOS": lambda logs: {"all.zip": pack_zip(plain(logs) | {
        f"__MACOSX/._{name}": b"\0\5\x16\7\0\2\0\0Mac OS X" for name in plain(logs)})},
    "as gzip in tar in zip": lambda logs: {"all.zip": pack_zip({"README": b"logs\n", "all.tar": pack_tar(
        {name + ".gz": gzip.compress(content, 1) for name, content in plain(logs).items()})})},
}


def drop_start_of_one_log(logs: Logs, rng: random.Random) -> Files:
    """Drops the beginning of one random member's log."""
    member = rng.choice(sorted(logs))
    return plain({**logs, member: logs[member][rng.randrange(len(logs[member])):]})


PARTIAL_LOGS: dict[str, Callable[[Logs, random.Random], Files]] = {
    "without one log": lambda logs, rng: dict(rng.sample(sorted(plain(logs).items()), max(1, len(logs) - 1))),
    "from one log": lambda logs, rng: dict([rng.choice(sorted(plain(logs).items()))]),
    "with a log that begins late": drop_start_of_one_log,
    "without a tenth of the lines": lambda logs, rng: plain(
        {member: [line for line in lines if rng.random() > 0.1] for member, lines in logs.items()}),
    "interleaved without names": lambda logs, rng: merged_file(lambda line: line.text)(logs),
}


def diagnose(program: str, folder: pathlib.Path, files: Files) -> Any:
    """Replaces the folder's contents with `files`, runs `diagnose` on them and returns its JSON. Without JSON output,
    the result has empty lists, and stderr as its answer."""
    shutil.rmtree(folder, ignore_errors=True)
    for name, content in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes(content)
    paths = dict.fromkeys(name.split("/")[0] for name in files)
    ran = subprocess.run([program, "diagnose", "--format", "json", "--advice-seeds", "1", *paths],
                         cwd=folder, capture_output=True)
    assert ran.returncode in (0, 2, 6), (ran.returncode, ran.stderr)
    return {"members": [], "losses": [], "campaigns": [], "answer": ran.stderr} | json.loads(ran.stdout or "{}")


def comparable_parts(said: Any) -> Any:
    """Returns the parts of a diagnosis to compare.

    Identifies members by id instead of by name. A member's name may come from its log's file name, and is then lost
    when all logs are concatenated into one file."""
    ids = {member["name"]: member["id"] for member in said["members"]}
    end = said.get("end") or {}
    return {"end": (end.get("has_leader"), ids.get(end.get("leader")), end.get("reason")),
            "voters": sorted(member["id"] for member in said["members"] if member["voter"]),
            "won": [(ids.get(one["node"]), one["term"]) for one in said["campaigns"] if one["won"] and not one["prevote"]],
            "losses": [(loss["term"], ids.get(loss["leader"]), loss["cause"], loss["sure"], ids.get(loss["next_leader"]))
                       for loss in said["losses"]]}


def list_differences(full: Any, said: Any) -> Any:
    """Lists the differences between two diagnoses.

    Outage lengths may differ by a second, because a collector's timestamps can be more precise than the server's."""
    wanted, got = comparable_parts(full), comparable_parts(said)
    lengths = [[loss.get("without_leader_ms") or 0 for loss in pair] for pair in zip(full["losses"], said["losses"])]
    return ([(key, wanted[key], got[key]) for key in wanted if wanted[key] != got[key]]
            or [pair for pair in lengths if abs(pair[0] - pair[1]) > 1000])


def time_error_seconds(true_loss: Any, loss: Any) -> float:
    """Returns by how many seconds the reported ranges for an outage's start and length miss the true values."""
    wanted, got = ([datetime.datetime.fromisoformat(one[key]).timestamp() for key in ("at_earliest", "at_latest")]
                   for one in (true_loss, loss))
    misses = [0, got[0] - wanted[1], wanted[0] - got[1]]
    if true_loss["next_leader"] and loss["next_leader"]:
        misses += [(loss["without_leader_least_ms"] - true_loss["without_leader_ms"]) / 1000,
                   (true_loss["without_leader_ms"] - loss["without_leader_most_ms"]) / 1000]
    return round(float(max(misses)), 1)


def has_wrong_cause(true_loss: Any, loss: Any) -> bool:
    """Returns whether `loss` is reported with a different cause than `true_loss`, its diagnosis from the full logs.

    To other members a shutdown looks like a transfer or a crash, so any text that mentions a shutdown is accepted."""
    return loss["cause"] not in (None, true_loss["cause"]) and not (true_loss["cause"] == "stop" and "shut down" in loss["text"])


def list_contradictions(full: Any, partial: Any) -> Any:
    """Lists the leader losses for which the diagnosis of partial logs contradicts that of the full logs.

    Checks only losses whose cause the full logs confirm. A contradiction is a different cause, or a time that is off by
    more than 1 s."""
    known = {loss["term"]: loss for loss in full["losses"] if loss["sure"]}
    pairs = [(known[loss["term"]], loss) for loss in partial["losses"] if loss["term"] in known]
    return [(true_loss["term"], true_loss["cause"], loss["cause"], loss["sure"], time_error_seconds(true_loss, loss))
            for true_loss, loss in pairs
            if has_wrong_cause(true_loss, loss) or time_error_seconds(true_loss, loss) > 1]


def main() -> None:
    program, folder = sys.argv[1], pathlib.Path(sys.argv[2])
    count = len(FORMS) if sys.argv[3] == "all" else int(sys.argv[3])
    faults: dict[str, list[str]] = {}
    for number, history in enumerate(map(pathlib.Path, sys.argv[4:])):
        logs = {path.stem: read_log(path) for path in sorted(history.glob("*.log"))}
        full = diagnose(program, folder, plain(logs))
        assert full["members"], history
        for turn in range(number * count, (number + 1) * count):
            name = list(FORMS)[turn % len(FORMS)]
            said = diagnose(program, folder, FORMS[name](logs))
            found = list_differences(full, said)
            if found and any(line.text.startswith("raft2") for line in lines_by_time(logs)):
                # etcd 3.4 logs Raft lines in whole seconds, but a log collector's timestamp adds a fraction. So
                # compare with plain logs that have the same fractions.
                found = list_differences(diagnose(program, folder, file_per_member(lambda line: f"{iso_timestamp(line)} {line.text}")(logs)), said)
            faults.setdefault(f"real logs give the same answer {name}", []).extend(f"{history.name}: {one}" for one in found)
            name = list(PARTIAL_LOGS)[turn % len(PARTIAL_LOGS)]
            if turn - number * count < (count + 1) // 2:
                said = diagnose(program, folder, PARTIAL_LOGS[name](logs, random.Random(turn)))
                # diagnose cannot notice lines missing from the middle of a log, so check only confirmed losses there.
                kind = "sure loss" if "tenth" in name else "loss"
                said["losses"] = [loss for loss in said["losses"] if loss["sure"] or kind == "loss"]
                faults.setdefault(f"a {kind} keeps its cause and time, or becomes open, {name}", []).extend(
                    f"{history.name}: {one}" for one in list_contradictions(full, said))
    for test_name, found in faults.items():
        print(("not ok " if found else "ok ") + test_name + "".join(f"\n    {one}" for one in found))


main()
