"""Checks that the facts about a cluster depend only on what the real tools read in its files.

usage: facts_law.py PROGRAM FOLDER FIRST_SEED LAST_SEED [SETS]
Each seed edits one set of files, in turn. SETS is a folder with a subfolder PRESET@NAME for each set; by default, the sets
of facts_sets.txt are used."""
import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

from laws.case import ENVIRONMENT, Case, require
from laws.runner import law, main

Files = dict[str, str]
SETS: list[tuple[str, Files]] = []  # Each name begins with "PRESET@".

COMMENTS = ["see `{{ if .Values.enabled }}`", "{{- range .Values.nodes }}", "{% for host in hosts %}", "%{ for n in nodes ~}",
            "{{ .Release.Name }}", "raft", "envFrom:", "env_file: .env", "extends server.properties", "replicas: 1",
            "replicaCount: 7", "election-timeout: 9000", "bootstrap_expect = 1", "default.replication.factor=2",
            "apiVersion: v1", "kind: StatefulSet", "patches:", "include other.conf", 'rs.addArb("x:1")', "don't use \"this",
            "image: etcd:v3.3.1", "etcd consul vault kafka nats", "<!DOCTYPE x>", "ansible_host", "{ ( [",
            "ALTER RANGE default CONFIGURE ZONE USING num_replicas = 1;", "nats stream add s --replicas 1"]
STYLES = {"yaml yml toml sh env": ["# @"], "properties": ["# @", "! @"], "hcl tf nomad": ["# @", "// @", "/* @ */"],
          "js": ["// @", "/* @ */"], "conf": ["# @"], "xml": ["<!-- @ -->"], "sql": ["-- @", "/* @ */"], "service": ["# @", "; @"]}
NAMES = ["secrets", "backup", "consul", "gateway", "raft", "blue-client"]
KEY_LINE = re.compile(r" *(- +)?[\w./-]+:( |$)")
SIZE_LINE = re.compile(r"(?i)replicas|replica_?count|bootstrap.?expect|initial.cluster\b(?![-_])|quorum.voters|\bsize:")


def parse_sets(text: str) -> None:
    for name, body in re.findall(r"(?ms)^=== (\S+)\n(.*?)(?=^=== |\Z)", text):
        SETS.append((name, dict(re.findall(r"(?ms)^==> (\S+)\n(.*?)(?=^==> |\Z)", body))))


def read_sets(folder: Path) -> None:
    for one in sorted(folder.iterdir()):
        files = {str(file.relative_to(one)): file.read_text(errors="surrogateescape") for file in one.rglob("*") if file.is_file()}
        SETS.append((one.name, files))


def run(case: Case, side: str, files: Files, *words: str) -> subprocess.CompletedProcess[str]:
    for name, text in files.items():
        (case.folder / side / name).parent.mkdir(parents=True, exist_ok=True)
        (case.folder / side / name).write_text(text, errors="surrogateescape")
    preset = SETS[case.seed % len(SETS)][0].split("@")[0]
    path = f"{side}/{next(iter(files))}" if len(files) == 1 else side
    return subprocess.run([case.program, *words, "--preset", preset, "--settings", path], cwd=case.folder, env=ENVIRONMENT,
                          capture_output=True, text=True, errors="replace", check=False)


def facts(case: Case, side: str, files: Files) -> list[str]:
    """Returns the lines of the scenario for the files, and the flags of the facts that it assumes."""
    ran = run(case, side, files, "new")
    return [f"status {ran.returncode}", *ran.stdout.splitlines(), *sorted(set(re.findall(r"--(?:nodes|brokers|replicas)", ran.stderr)))]


def chosen_files(case: Case) -> Files:
    files = SETS[case.seed % len(SETS)][1]
    require(files)
    return files


def differences(case: Case, edited: Files) -> Iterator[str]:
    require(edited != chosen_files(case))
    before = facts(case, "before", chosen_files(case))
    require(before[0] == "status 0" or edited.keys() == chosen_files(case).keys())  # A folder may skip a file that is refused.
    if changed := [line.strip()[:80] for line in sorted(set(before) ^ set(facts(case, "after", edited)))]:
        yield f"{SETS[case.seed % len(SETS)][0]}: {changed[:4]}"


def places_for_comments(ending: str, lines: list[str]) -> Iterator[int]:
    """Yields the lines before which a comment is surely one. Of YAML's strings, only a file in a literal block has comments."""
    block, is_file = -1, False
    for i, line in enumerate(lines):
        above, indent = "".join(lines[:i]), len(line) - len(line.lstrip())
        if not line.strip():
            continue
        block = block if indent > block else -1
        is_open = above.count('"') % 2 or above.count("'") % 2 or above.endswith("\\\n") or above.count("/*") > above.count("*/")
        if ending in ("yaml", "yml"):
            is_place = bool(is_file if block >= 0 else KEY_LINE.match(line))
            if block < 0 and re.search(r"[|>][-+]?$", line):
                block = indent
                is_file = bool(re.search(r"(config|\.(hcl|properties|toml|sh|conf)): \|", line)) and not re.search(r"<|{\s*\"", "".join(lines[i:]))
        elif ending == "xml":
            is_place = i > 0 and line.lstrip().startswith("<") and above.rstrip().endswith(">") and not re.search(r"<[!?]", line)
            is_open = above.count("<!--") > above.count("-->")
        else:
            is_place = "<<" not in above and not line.startswith("#!") and not lines[0].startswith("{")
        if is_place and not is_open and not line.startswith("\ufeff"):
            yield i


def with_comments(case: Case, name: str, text: str) -> str:
    ending, lines = name.rpartition(".")[2], text.splitlines(keepends=True)
    styles = next((styles for endings, styles in STYLES.items() if ending in endings.split()), None)
    places = list(places_for_comments(ending, lines)) if styles else []
    for i in places:
        comments = [case.chance.choice(styles or []).replace("@", words.replace("--", "") if ending == "xml" else words)
                    for words in case.chance.sample(COMMENTS, 4)]
        line = lines[i]
        if ending not in ("properties", "service", "env", "conf") and re.fullmatch(r" *\w+(:| =) \w+\n|.*[>;]\n", line) and i + 1 in places:
            line = f"{line[:-1]} {comments.pop()}\n"
        lines[i] = "".join(f"{line[:len(line) - len(line.lstrip())]}{comment}\n" for comment in comments) + line
        case.counts[ending] += 1
    return "".join(lines)


@law("yaml", "properties", "hcl", "toml", "xml", "sh", "js", "sql", "service")
def comments_change_no_fact(case: Case) -> Iterator[str]:
    """Adding comments changes no fact."""
    yield from differences(case, {name: with_comments(case, name, text) for name, text in chosen_files(case).items()})


def renamed(case: Case, document: str) -> str:
    """Renames a release that names its chart, a workload, or the services that start a server from an image without a script."""
    name = case.chance.choice(NAMES)
    if re.search(r"(?m)^kind: (StatefulSet|(HelmRelease|HelmChart|Application)(?s:.*)\bchart: *\w)", document):
        case.counts["object"] += 1
        return re.sub(r"(?m)^(metadata:\s+{?name: *)[\w-]+", rf"\g<1>{name}", document)
    service = r"(?m)^  [\w-]+(:\s+{?image: \"?(?:\S+/)?(?:etcd|nats|kafka|redpanda):\S+\s+command: \[?\"?(?:-|etcd |redpanda start))"
    numbers = iter(range(1000))
    document, count = re.subn(service, lambda match: f"  {name}{next(numbers)}" + str(match[1]), document)
    case.counts["service"] += count
    return document


@law("object", "service")
def names_change_no_fact(case: Case) -> Iterator[str]:
    """Renaming a release, a workload or a service changes no fact."""
    files = chosen_files(case)
    require(len(files) == 1)  # Other files may refer to the name.
    yield from differences(case, {name: "---\n".join(renamed(case, part) for part in text.split("---\n")) for name, text in files.items()})


@law()
def splitting_changes_no_fact(case: Case) -> Iterator[str]:
    """A folder with one file for each document gives the same facts as the file with all documents."""
    (name, text), *others = chosen_files(case).items()
    documents = [part for part in re.split(r"(?m)^---\n", text) if part.strip()]
    require(not others and name.endswith((".yaml", ".yml")) and len(documents) > 1 and all("kind:" in part for part in documents))
    folder = case.chance.choice(["", "manifests/"])
    yield from differences(case, {f"{folder}part{i}.yaml": part for i, part in enumerate(documents)})


@law("unknown")
def missing_size_never_passes(case: Case) -> Iterator[str]:
    """Without the lines that give the size, a test passes only if another line or a default gives the size."""
    files = chosen_files(case)
    edited = {name: "".join(line for line in text.splitlines(keepends=True) if not SIZE_LINE.search(line)) for name, text in files.items()}
    require(edited != files)
    if "--nodes" not in facts(case, "after", edited):
        case.counts["refused, or given otherwise"] += 1
        return
    case.counts["unknown"] += 1
    ran = run(case, "after", edited, "test", "--only", "crash", "--seeds", "1..1", "--jobs", "1")
    if ran.returncode == 0 and "PASS" in ran.stdout:
        yield f"{SETS[case.seed % len(SETS)][0]} passes without a size"


if __name__ == "__main__":
    if len(sys.argv) > 5:
        read_sets(Path(sys.argv.pop()))
    else:
        parse_sets(Path(__file__).with_name("facts_sets.txt").read_text())
    sys.exit(main(__doc__))
