"""Tests how `diagnose` counts and quotes log lines that it does not recognise.

Usage: log_lines.py PROGRAM FOLDER NOMAD-JSON-LOGS"""
import io
import json
import pathlib
import random
import re
import shutil
import struct
import subprocess
import sys
import zipfile
from typing import Any, Callable

PROGRAM, FOLDER, NOMAD = sys.argv[1], pathlib.Path(sys.argv[2]), pathlib.Path(sys.argv[3])
Files = dict[str, list[str] | bytes]


def report_check(name: str, holds: object, shown: object = "") -> None:
    print(f"ok {name}" if holds else f"not ok {name}\n    {str(shown)[:1500]!r}")


def run_diagnose(files: Files, *flags: str) -> "subprocess.CompletedProcess[str]":
    """Replaces the contents of FOLDER with `files`, and runs `diagnose` on them."""
    shutil.rmtree(FOLDER, ignore_errors=True)
    FOLDER.mkdir()
    for name, lines in files.items():
        (FOLDER / name).write_bytes(lines if isinstance(lines, bytes) else "".join(f"{one}\n" for one in lines).encode())
    return subprocess.run([PROGRAM, "diagnose", "--advice-seeds", "1", *flags, *files], cwd=FOLDER,
                          capture_output=True, text=True)


def diagnose_json(files: Files, *flags: str) -> Any:
    """Runs diagnose on the files and returns its parsed JSON output."""
    return json.loads(run_diagnose(files, "--format", "json", *flags).stdout)


def diagnose_text(files: Files, *flags: str) -> str:
    """Runs diagnose on the files and returns its text, joined into one line."""
    return " ".join(run_diagnose(files, *flags).stdout.split())


def format_clock_time(second: float) -> str:
    """Returns the time of day that is `second` seconds after 02:10:00."""
    return f"02:{10 + int(second) // 60}:{second % 60:06.3f}"


def etcd_line(second: float, level: str, words: str) -> str:
    """Returns a log line in etcd's text format."""
    return f"2026-03-04 {format_clock_time(second)} {level} | {words}"


def zap_line(second: float, level: str, words: str, **fields: str) -> str:
    """Returns a log line in etcd's JSON format (the zap logger)."""
    return json.dumps({"level": level, "ts": f"2026-03-04T{format_clock_time(second)}Z", "msg": words, **fields}, separators=(",", ":"))


def kafka_line(second: float, level: str, words: str) -> str:
    """Returns a log line in Kafka's format."""
    return f"[2026-03-04 {format_clock_time(second).replace('.', ',')}] {level} {words}"


LEADS = [etcd_line(0, "I", "raft: a1 became candidate at term 2"), etcd_line(0.1, "I", "raft: a1 became leader at term 2")]
UNREACHED = [line for second in range(1, 9) for line in (
    etcd_line(second, "I", f"raft: a1 became candidate at term {second + 1}"),
    etcd_line(second + 0.1, "W", "rafthttp: health check for peer b2 could not connect: dial tcp 10.0.0.2:2380: i/o timeout"))]


def check_line_grouping() -> None:
    """Checks how diagnose groups and ranks unrecognised warnings and errors, and how it detects a line's level."""
    noise = [etcd_line(1 + i / 10, "W", f"store: shard {i} of 10.0.{i}.1:99 (id {i * 7919:x}f0) lags by {i}ms") for i in range(40)]
    routine = [etcd_line(6, "W", "auth: simple token is not cryptographically signed")] * 99
    files: Files = {"m1.log": LEADS + noise + routine + [etcd_line(7, "E", "store: odd"), etcd_line(8, "C", "store: gives up")]}
    unrecognised = diagnose_json(files)["unread"]
    report_check("lines that differ in numbers, ids and addresses are one group", unrecognised[2:] == [
        {"text": noise[0][28:], "count": 40, "member": "0000a1", "first": "2026-03-04T02:10:01.000Z", "file": "m1.log",
         "line": 3, "level": "warning"}], unrecognised)
    report_check("a fatal line leads, and routine warnings are left out", [one["level"] for one in unrecognised] == ["fatal", "error", "warning"], unrecognised)
    report_check("an all-clear is qualified by unread errors", "The logs also contain 1 fatal line, 1 error and 40 warnings" in diagnose_text(files))
    report_check("routine warnings do not qualify it", "does not recognise" not in diagnose_text({"m1.log": LEADS + routine}))
    failed = [etcd_line(2, "W", "etcdserver: failed to reach the peerURL (dial tcp: connection refused)")] * 30
    unrecognised = diagnose_json({"m1.log": LEADS + failed + noise[:1]})["unread"]
    report_check("a routine warning of a failed connection comes last", [one["count"] for one in unrecognised] == [1, 30], unrecognised)
    late = diagnose_json(files, "--until", "02:10:01.950")["unread"]
    report_check("errors after --until are not quoted", [one["count"] for one in late] == [10], late)
    levels = ["2026-03-04T02:10:01.000Z [ERROR] a: odd", "2026-03-04T02:10:01.000Z\terror\ta/b.go:1\todd",
              'time="2026-03-04T02:10:01Z" level=error msg=odd', "E0304 02:10:01.000000 7 b.go:1] odd",
              '{"@level":"error","@message":"odd","@timestamp":"2026-03-04T02:10:01.000Z"}', zap_line(1, "error", "odd"),
              "[2026/03/04 02:10:01.000 +00:00] [ERROR] [a.rs:1] [odd]", "==> Error starting agent: odd"]
    missed = [line for line in levels if [one["level"] for one in diagnose_json({"m1.log": LEADS + [line]})["unread"]] != ["error"]]
    report_check("an error is found in the form of each logger", not missed, missed)
    quiet = diagnose_json({"m1.log": LEADS + [etcd_line(1, "I", "a: ERROR is only a word here"), zap_line(1, "info", "a", error="WARN")]})
    report_check("a level within a message does not count", not quiet["unread"], quiet["unread"])


def java_stack_trace(second: float, cause: str) -> list[str]:
    return [kafka_line(second, "ERROR", f"Request {second} went wrong (a.b.C)"), "java.lang.IllegalStateException: odd",
            "\tat a.b.C.run(C.java:1)", f"Caused by: a.b.{cause}Exception: deep", "\t... 3 more"]


def check_how_errors_are_quoted() -> None:
    files: Files = {"n1.log": java_stack_trace(1, "One") + java_stack_trace(2, "One") + java_stack_trace(3, "Other")}
    ran, said = run_diagnose(files), diagnose_json(files)
    report_check("a stack trace belongs to its line, and its cause tells groups apart",
          [one["count"] for one in said["unread"]] == [2, 1] and "Caused by: a.b.OneException" in said["unread"][0]["text"]
          and said["lines"]["continued"] == 12, said)
    report_check("errors are quoted even if no line is known, with exit status 2",
          ran.returncode == 2 and "2 errors, first at 02:10:01.000 (n1.log:1)" in ran.stdout and "no line was recognised" in ran.stderr, ran)
    odd: Files = {"m1.log": LEADS + [etcd_line(1, "E", "\x07\u202e</script><b>" + "w" * 500 + "é" * 300)]}
    out = run_diagnose(odd, "--page", "page.html").stdout
    html = (FOLDER / "page.html").read_text()
    report_check("a quote is escaped and fits 80 columns", "\\u0007\\u202e" in out and max(map(len, out.splitlines())) <= 80, out)
    report_check("the page for browsers has it as text", "&lt;b&gt;www" in html and "<b>www" not in html)


def check_errors_cast_doubt() -> None:
    """Checks which unrecognised errors make diagnose mark its conclusion as doubtful."""
    def log_with_errors(words: str, first: float = 9) -> Files:
        """Returns the log of a member that cannot reach its peer, plus five errors with these words."""
        return {"m1.log": sorted(UNREACHED + [etcd_line(first + i / 100, "E", words) for i in range(5)])}

    text = diagnose_text(log_with_errors("gate: the request of b2 is not authorized"))
    report_check("errors about authorisation put 'cannot reach' in doubt", "is in doubt: 5 errors" in text and "about authorisation" in text, text)
    report_check("they come before the causes", text.index("UNRECOGNISED LINES") < text.index("AT THE END"), text)
    report_check("so do errors that name the peer later", diagnose_json(log_with_errors("gate: b2 sent an odd answer"))["end"]["in_doubt"])
    for name, files in {"before the failures": log_with_errors("gate: not authorized", 0), "of the network": log_with_errors("gate: b2: connection refused"),
                        "with TLS in a field": log_with_errors("gate: odd request, securityProtocol=SASL_SSL"),
                        "about another peer": log_with_errors("gate: c3 sent an odd answer")}.items():
        report_check(f"errors {name} do not", not diagnose_json(files)["end"]["in_doubt"])


def check_doubt_about_leader() -> None:
    """Checks which unrecognised lines keep diagnose from reporting a healthy cluster."""
    def failures(*seconds: int, level: str = "E") -> list[str]:
        return [etcd_line(second, level, "gate: cannot forward the write") for second in seconds]

    for name, lines, doubts in [
            ("errors that last until the end", failures(200, 250, 290), True),
            ("warnings that last until the end", failures(200, 230, 260, 290, level="W"), True),
            ("errors in several wordings", failures(298) + [etcd_line(299, "E", "gate: gave up")], True),
            ("a campaign in unknown words", [etcd_line(50, "I", "raft: a1 is now a candidate")], True),
            ("a name that mentions a campaign", [etcd_line(50, "I", "gate: added key=campaign-7")], False),
            ("errors that ended long ago", failures(20, 25, 30), False),
            ("one error", failures(299), False)]:
        ran = run_diagnose({"m1.log": LEADS + lines + [etcd_line(300, "I", "store: compacted")]}, "--format", "json")
        report_check(f"a leader is {'' if doubts else 'not '}in doubt after {name}",
                     (json.loads(ran.stdout)["end"]["in_doubt"], ran.returncode) == (doubts, 6 if doubts else 0), ran)
    follower = [etcd_line(0.2, "I", "raft.node: b2 elected leader a1 at term 2"), etcd_line(50, "C", "gate: out of wits")]
    report_check("a follower's fatal line casts doubt too", diagnose_json({"m1.log": LEADS, "m2.log": follower})["end"]["in_doubt"])


def check_large_files() -> None:
    """Checks that diagnose finds rare errors among thousands of warnings, and counts them all."""
    rng = random.Random(1)
    lines = [zap_line(0, "info", "a1 became leader at term 2")]
    for i in range(40000):
        key = "".join(rng.choices("ghijklmnop", k=9))
        lines.append(zap_line(1 + i / 1000, "warn", "a request was slow " + "and slow " * 9, key=key) if i % 4 else zap_line(1 + i / 1000, "info", "x"))
    lines[39000:39000] = [zap_line(40, "error", "rare"), zap_line(40, "fatal", "the end")]
    said = diagnose_json({"m1.log": lines})
    report_check("in a large file rare lines are found, and frequent ones are all counted",
          [(one["count"], one["line"]) for one in said["unread"]] == [(1, 39002), (1, 39001), (30000, 3)]
          and said["lines"]["given"] == len(lines), (said["unread"], said["lines"]))
    unique = [etcd_line(1, "W", "".join(rng.choices("ghijklmnop", k=12))) for _ in range(6000)]
    said = diagnose_json({"m1.log": LEADS + [etcd_line(1, "E", "rare")] + unique})
    report_check("thousands of shapes do not push an error out", said["unread"][0]["text"] == "rare" and said["lines"]["errors_and_warnings"] == 6001)


def tikv_line(region: int, words: str) -> str:
    """Returns a log line in TiKV's format."""
    return f'[2026/03/04 02:10:10.982 +00:00] [INFO] [raft.rs:1] ["{words}"] [term=7] [raft_id=6] [region_id={region}]'


def check_line_counts() -> None:
    """Checks that diagnose counts each input line in the right category, such as "duplicate". Also checks that it keeps
    a Raft group without an election, and reads JSON records that share a line."""
    ignored = "[logterm: 7, index: 9, vote: 4] ignored vote from 4 [logterm: 7, index: 9]: lease is not expired"
    cases: dict[str, tuple[Files, int]] = {
        "unknown": ({"a": LEADS + [etcd_line(1, "I", "x"), ""]}, 2),
        "no_time": ({"a": ["raft: a1 became follower at term 1"] + LEADS}, 1),
        "other_program": ({"a": LEADS, "b": ["x", "y", "z"]}, 3),
        "other_group": ({"a": [tikv_line(3, ignored), tikv_line(3, ignored), tikv_line(4, ignored)]}, 1),
        "duplicate": ({"a": LEADS, "b": LEADS}, 2),
        "too_long": ({"a": LEADS + ["x" * 20000, "y" * 2500000, etcd_line(1, "I", "x")]}, 2),
        "damaged": ({"a": LEADS + ["x\0\0y", '{"level":"info","ts":"2026-03-04T02:1']}, 2),
    }
    for key, (files, count) in cases.items():
        lines = diagnose_json(files)["lines"]
        given = lines.pop("given")
        report_check(f"lines are counted as {key}, and the counts add up",
              lines[key] == count and given == sum(lines.values()) == sum(map(len, files.values())), lines)
    report_check("the page gives the counts", "2 analysed 3 from another program 5 total" in diagnose_text(cases["other_program"][0], "-v"))
    text = diagnose_text({"a": [tikv_line(3, ignored)]})
    report_check("a Raft group without an election is kept and named", "02:10:10" in text and "(region) 3" in text, text)
    records = [zap_line(0, "info", "a1 became leader at term 2"), zap_line(1, "info", "a1 became leader at term 3"), zap_line(2, "info", "a1 became leader at term 4")]
    for name, line in {"after a cut one": 'x: 4)"}' + "".join(records), "after a label": "m1 | " + "".join(records),
                       "with blanks between them": " ".join(records), "before a cut one": "".join(records) + '{"level":"in'}.items():
        lines = diagnose_json({"a": [line]})["lines"]
        report_check(f"joined records are read {name}", lines["read"] == 3 and lines["damaged"] == ("cut" in name), lines)


def check_collector_formats() -> None:
    """Checks that diagnose reads logs as collectors such as syslog and Docker write them, and warns of unknown
    labels."""
    logs = {path.stem: path.read_text().splitlines() for path in sorted(NOMAD.glob("*.log"))}
    timed = sorted((json.loads(line)["@timestamp"], int(name[1:]), line) for name in logs for line in logs[name] if line.startswith("{"))

    def losses_and_warning(said: Any) -> Any:
        """Returns the cause and term of each leader loss, and any warning that diagnose may have confused the lines of
        different members."""
        return [(loss["cause"], loss["term"]) for loss in said["losses"]], said["mixed_members"]

    def diagnose_merged_log(form: Callable[[str, int], str]) -> Any:
        return diagnose_json({"all.log": [form(at, n) + line for at, n, line in timed]})

    def split_in_half(line: str) -> tuple[str, str]:
        return line[:len(line) // 2], line[len(line) // 2:]

    def docker_line(text: str, stream: str = "stderr") -> str:
        return json.dumps({"log": text, "stream": stream}, separators=(",", ":"))

    wanted = losses_and_warning(diagnose_json(dict(logs)))
    forms: dict[str, Callable[[str, int], str]] = {
        "a stream with a capital": lambda at, n: f"{at} Prod/n{n}/abc ",
        "BusyBox's syslog": lambda at, n: f"{at} n{n} daemon.info nomad[7]: ",
        "an IPv6 address": lambda at, n: f"{at} fd00::{n} nomad[7]: ",
        "RFC 5424 without a time": lambda at, n: f"<14>1 - n{n} nomad 7 - - ",
        "a label with a quote": lambda at, n: f'{at} {{job="a\\"b", pod="n{n}"}} ',
        "services A, B, C": lambda at, n: f"{'-ABCDE'[n]} | ",
    }
    for name, form in forms.items():
        got = losses_and_warning(diagnose_merged_log(form))
        report_check(f"members are told apart by {name}", got == wanted, got)
    turns = [f'{{"@level":"info","@message":"entering {role} state","@timestamp":"2026-03-04T02:10:0{i}.000Z","term":{i + 2}}}'
             for i, role in enumerate(["candidate", "candidate", "leader"])]
    unknown: dict[str, Callable[[str, int], str]] = {"words": lambda at, n: f"{at} <<Server {'-xyzvw'[n]}>> ", "numbers": lambda at, n: f"({n}) "}
    for name, form in unknown.items():
        said = diagnose_json({"all.log": [form(f"2026-03-04T02:10:0{i}Z", 1 + i % 2) + line for i, line in enumerate(turns)]})
        report_check(f"unknown labels of {name} are warned of", said["answer"].startswith("This answer may mix several members"), said["answer"])
    same = diagnose_json({"n1.log": [f"{i + 1}: <<Server>> {line}" for i, line in enumerate(logs["n1"])]})
    report_check("line numbers before one label are not", same["mixed_members"] is None, same["mixed_members"])
    parts: dict[str, Callable[[str, str], list[str]]] = {
        "Docker": lambda at, line: [docker_line(split_in_half(line)[0]), docker_line("x\n", "stdout"), docker_line(split_in_half(line)[1] + "\n")],
        "CRI": lambda at, line: [f"{at} stderr P {split_in_half(line)[0]}", f"{at} stdout F x", f"{at} stderr F {split_in_half(line)[1]}"],
    }
    for name, split in parts.items():
        got = losses_and_warning(diagnose_json({f"{one}.log": [part for at, n, line in timed if f"n{n}" == one for part in split(at, line)] for one in logs}))
        report_check(f"parts of {name} are joined across the other stream", got == wanted, got)
    got = losses_and_warning(diagnose_json({name: b"".join(b"PRIORITY=6\nMESSAGE\n" + struct.pack("<Q", len(line)) + line.encode() + b"\n\n" for line in logs[name]) for name in logs}))
    report_check("the journal's binary messages are read", got == wanted, got)


def check_archives() -> None:
    """Checks that paths in a zip keep non-ASCII letters, and the errors for encrypted zip and unsupported zstd
    files."""
    packed = io.BytesIO()
    with zipfile.ZipFile(packed, "w") as archive:
        archive.writestr("büro/m1.log", "\n".join(LEADS + [etcd_line(1, "E", "odd")]))
    plain = packed.getvalue()
    unrecognised = diagnose_json({"a.zip": plain})["unread"]
    report_check("a path in a zip keeps its letters", unrecognised[0]["file"] == "a.zip/büro/m1.log", unrecognised)
    said = run_diagnose({"a.zip": plain[:6] + bytes([plain[6] | 1]) + plain[7:]}).stderr
    report_check("an encrypted zip is not called damaged", "is encrypted" in said, said)
    said = run_diagnose({"a.zst": b"\x28\xb5\x2f\xfd\x00\xa8\x11\x00\x00x\n"}).stderr
    report_check("nor is zstd with a window of 2 GiB", "cannot read this kind of zstd" in said, said)


def check_known_warnings() -> None:
    """Checks that diagnose summarises the warnings that it recognises, and accounts for each warning in recorded
    logs."""
    late = [etcd_line(i, "W", f"etcdserver: failed to send out heartbeat on time (exceeded the 100ms timeout for {ms}ms)")
            for i, ms in [(1, 31), (1.1, 87), (1.2, 12), (5, 40)]]
    answer = diagnose_json({"m1.log": LEADS + late})["answer"]
    report_check("short delays of heartbeats are counted, with the longest", "4 lines about late heartbeats (up to 87" in answer, answer)
    failed = etcd_line(0, "W", "rafthttp: health check for peer b2 could not connect: dial tcp 10.0.0.2:2380: no route to host")
    text = diagnose_text({"m1.log": [failed, etcd_line(100, "I", "raft: a1 became leader at term 2")]})
    report_check("an old failure is quoted although there is a leader", "2380: no route to host" in text, text)
    level = re.compile(r'\[(WARN|ERROR)\]|\] (WARN|ERROR) |level":"(warn|error)"| [WE] \| ')
    paths, lost = sorted(NOMAD.parent.parent.glob("*/*/n1.log")), []
    for path in paths:
        lines = [line for line in path.read_text().splitlines() if level.search(line)]
        if not lines:
            continue
        said = diagnose_json({"n1.log": lines})
        summarised = sum(one["count"] for one in said["known_warnings"])
        text = diagnose_text({"n1.log": lines})
        if (summarised + said["lines"]["errors_and_warnings"] + said["lines"]["routine_warnings"] != len(lines)
                or any(f"(n1.log:{one['line']})" not in text for one in said["known_warnings"])):
            lost.append((path.parent.name, summarised, said["lines"]))
    report_check("every warning of the recorded logs is summarised, unread or routine", len(paths) > 30 and not lost, lost)


def check_reasons_and_unicode_spaces() -> None:
    """Checks that diagnose finds why a connection failed in various lines, and reads Unicode spaces as plain."""
    filler = [etcd_line(1, "I", "x " * 100)] * 6000
    for words, reason in {"gate: lookup m2: no such host": "does not resolve", "gate: cluster ID mismatch": "cluster ids differ"}.items():
        bare = f"2026-03-04 {format_clock_time(9)} {words}"
        cases = {"without a level": LEADS + [bare], "at the level info": UNREACHED + [etcd_line(9, "I", words)],
                 "after another warning": UNREACHED + [words], "when no line is known": [bare],
                 "in a routine warning": LEADS + [etcd_line(9, "W", f"failed to reach the peer {words}")],
                 "deep in a large file": LEADS + filler + [bare, etcd_line(10, "I", "x")]}
        for name, lines in cases.items():
            report_check(f"'{words}' is recognised {name}", reason in diagnose_text({"m1.log": lines}))
        text = diagnose_text({"m1.log": LEADS + [etcd_line(9, "I", words)]})
        report_check(f"{words!r} at the level info is only quoted while there is a leader", words in text and reason not in text, text)
    report_check("harmless words are not reasons", not diagnose_json({"m1.log": LEADS + [etcd_line(1, "I", "tls: on, lookup table read to EOF")]})["unread"])
    plain = [f"m1  | {line}" for line in UNREACHED]
    for space in "\u00a0", "\u2003", "\u202f", "\u3000", " \u200b":
        report_check(f"{space!a} is read as a space", diagnose_json({"a": [line.replace(" ", space) for line in plain]}) == diagnose_json({"a": plain}))
    said = diagnose_json({"a": filler + [etcd_line(2, "I", "a1 became leader at term 2").replace(" ", "\u00a0"), etcd_line(3, "I", "x")]})
    report_check("odd spaces are folded deep in a large file", said["lines"]["read"] == 1, said["lines"])


def check_kafka_ids() -> None:
    """Checks that diagnose reads Kafka's older spellings of node ids, and that it names bootstrap servers, whose ids
    are negative, by their hosts."""
    logs = {path.name: path.read_text() for path in sorted(NOMAD.with_name("kafka-controllers-6").glob("*.log"))}
    new = diagnose_json({name: text.encode() for name, text in logs.items()})
    old = diagnose_json({name: text.replace("RaftManager id=", "RaftManager nodeId=").replace("QuorumController id=", "Controller ").encode()
                 for name, text in logs.items()})
    report_check("Kafka's older spellings of ids give the same answer", old["answer"] == new["answer"] and old["lines"] == new["lines"], (old["lines"], new["lines"]))
    forms = {"connections fail": "Connection to node -{0} (q{0}/10.1.1.{0}:9093) could not be established.",
             "does not resolve": "Error connecting to node q{0}:9093 (id: -{0} rack: null)\njava.net.UnknownHostException: q{0}"}
    for reason, form in forms.items():
        answer = diagnose_json({"a": [kafka_line(i, "WARN", "[RaftManager id=7] " + form.format(n)) for i in range(4) for n in (2, 3)]})["answer"]
        report_check(f"bootstrap servers are named by their hosts: {reason}", all(one in answer for one in ("q2", "q3", reason)), answer)


for part in (check_known_warnings, check_reasons_and_unicode_spaces, check_kafka_ids, check_line_grouping, check_how_errors_are_quoted,
             check_errors_cast_doubt, check_doubt_about_leader, check_large_files, check_line_counts, check_collector_formats, check_archives):
    part()
