"""Checks that no output contains a password from a settings file.

usage: secrets_law.py PROGRAM FOLDER FIRST_SEED LAST_SEED
Each seed writes an old and a new version of a settings file, with made-up passwords in several places. Some passwords
have characters that make the file invalid, so that error messages are checked too."""
import base64
import json
import random
import string
import subprocess
import sys
import zlib
from collections.abc import Callable, Iterator
from pathlib import Path

from laws.case import ENVIRONMENT, Case
from laws.runner import law, main

# In these templates, @@ is a password, and %% is a harmless word that may change.
WORDS = ["-p@@", "-p@@ %%", "-p @@", "-p@@=%%", "-D@@ %%", "--password @@", "--password=@@", "--password -@@ %%",
         "--password --@@ --verbose", "--url=https://root:@@@db/%%", "root:@@@db", "@@", "@@==", "-p @@=",
         "-Dpassword=@@", "--options=password=@@", "--options=@@=%%", "-p @@=%%"]
VARIABLES = ["PASSWORD=@@", "OPTIONS=-p@@", "URL=https://root:@@@db/%%", "USERS=@@=%%", "@@", "@@=", "KEY=@@=="]
KEYS = ["password: @@", "@@:", "-p@@: %%", "login: -p@@ %%", "users: [@@, %%]", "users: [-p@@, %%]", "url: root:@@@db",
        "options: '@@=%%'", "options: '{\"@@\": \"%%\"}'", "users: {@@}", "users: [@@=%%]"]
PROPERTIES = ["ssl.key.password=@@", "@@", "@@==", "-p@@ %%", "ssl.key.password=first\\\n  @@",
              'sasl.jaas.config=Module required username="%%" password="@@";']
# These passwords are written like a setting with a value. If both files have one, nothing tells it from a setting.
LIKE_SETTINGS = {"words": ["--password --@@ %%"], "variables": ["@@=%%"], "keys": ["@@: %%", "@@: {role: %%}"],
                 "properties": ["@@=%%"]}
PLACES = {"words": WORDS, "variables": VARIABLES, "keys": KEYS, "properties": PROPERTIES}
AWKWARD = ["*@@", "!@@", "&@@ &a", "{@@", "[@@", "'@@", '"@@', '"\\@@"', "${@@", "$(@@", "`@@", "(@@", "a)@@", "a;(b)@@", "%@@", "@@: a: b",
           "<@@>", "<<@@", "{{@@", "@@\\"]

Secrets = Callable[[str], list[str]]


def members(size: int, secrets: Secrets) -> str:
    login = "".join(f"root:{password}@" for password in secrets("login"))
    return ",".join(f"n{i}=http://{login}n{0 if login else i}:2380" for i in range(size))


def lines(prefix: str, items: list[str]) -> str:
    return "".join(f"{prefix}{item}\n" for item in items)


def compose(size: int, secrets: Secrets) -> str:
    return "services:\n" + "".join(
        f"  etcd{i}:\n    image: quay.io/coreos/etcd:v3.6.0\n"
        f"    command: etcd --initial-cluster={members(size, secrets)} {' '.join(secrets('words'))}\n"
        f"    environment:\n      - TZ=UTC\n{lines('      - ', secrets('variables'))}{lines('    ', secrets('keys'))}"
        for i in range(size))


def script(size: int, secrets: Secrets) -> str:
    hosts = ", ".join(f'{{_id: {i}, host: "n{i}"}}' for i in range(size))
    return (f"#!/bin/sh\n{lines('export ', secrets('variables'))}{lines('', secrets('words'))}"
            f"mongosh {' '.join(secrets('words'))} --eval 'rs.initiate({{_id: \"r\", members: [{hosts}]}})'\n")


def unit(size: int, secrets: Secrets) -> str:
    return (f"[Service]\n{lines('Environment=', secrets('variables'))}{lines('ExecStartPre=/bin/login ', secrets('words'))}"
            f"ExecStart=/usr/bin/consul agent -server -bootstrap-expect={size} {' '.join(secrets('words'))}\n")


def manifest(size: int, secrets: Secrets) -> str:
    words = " ".join(secrets("words")).split()
    variables = [f"{{name: {name}, value: '{value}'}}" for name, _, value in (one.partition("=") for one in secrets("variables"))]
    return (f"apiVersion: apps/v1\nkind: StatefulSet\nmetadata: {{name: etcd}}\nspec:\n  replicas: {size}\n  template:\n"
            f"    spec:\n      containers:\n      - name: etcd\n        image: quay.io/coreos/etcd:v3.6.0\n"
            f"        args:\n        - --election-timeout=1000\n{lines('        - ', words)}"
            f"        env:\n        - {{name: TZ, value: UTC}}\n{lines('        - ', variables)}"
            f"---\napiVersion: v1\nkind: Secret\nmetadata: {{name: login}}\nstringData:\n  user: root\n{lines('  ', secrets('keys'))}")


def helm_values(size: int, secrets: Secrets) -> str:
    return (f"server:\n  ha: {{enabled: true, replicas: {size}, raft: {{enabled: true}}}}\n"
            f"  extraArgs: {' '.join(secrets('words'))}\n  auth:\n    user: root\n{lines('    ', secrets('keys'))}")


def unsized(size: int, secrets: Secrets) -> str:
    """raftsim cannot read the number of servers here, so any key may give it."""
    return "#!/bin/sh\n" + lines("etcd --election-timeout=1000 ", [" ".join(secrets("words"))] * size)


def properties(size: int, secrets: Secrets) -> str:
    voters = ",".join(f"{i}@n{i}:9093" for i in range(size))
    return f"process.roles=broker,controller\ncontroller.quorum.voters={voters}\n{lines('', secrets('properties'))}"


def xml(size: int, secrets: Secrets) -> str:
    servers = "".join(f"<server><id>{i}</id><hostname>n{i}</hostname><port>9234</port></server>" for i in range(size))
    return (f"<clickhouse>\n<keeper_server><raft_configuration>{servers}</raft_configuration></keeper_server>\n"
            f"<password>{' '.join(secrets('words'))}</password>\n</clickhouse>\n")


FILES = [("etcd", "compose.yaml", compose), ("mongodb", "init.sh", script), ("consul", "consul.service", unit),
         ("etcd", "etcd.yaml", manifest), ("vault", "values.yaml", helm_values), ("etcd", "start.sh", unsized),
         ("kraft", "server.properties", properties), ("keeper", "keeper.xml", xml)]


class Planter:
    """Chooses the places of a seed's passwords, and whether each is kept, replaced, added or removed."""

    def __init__(self, chance: random.Random, is_awkward: bool) -> None:
        self.chance = chance
        self.passwords: list[str] = []
        self.versions: list[dict[str, list[str]]] = [{kind: [] for kind in [*PLACES, "login"]} for _ in range(2)]
        for kind, templates in PLACES.items():
            for template in chance.sample(templates + LIKE_SETTINGS[kind], 4):
                self.plant(kind, template, may_stay=template in templates)
            if is_awkward:
                self.plant(kind, templates[0].replace("-p", "-p ").replace("@@", chance.choice(AWKWARD)), may_stay=True)
        if is_awkward and chance.random() < 0.3:
            self.plant("login", "@@", may_stay=True)

    def new_password(self) -> str:
        letters = self.chance.choice([string.ascii_lowercase, string.ascii_uppercase, string.ascii_letters])
        self.passwords.append("".join(self.chance.choices(letters, k=12)))
        return self.passwords[-1]

    def plant(self, kind: str, template: str, may_stay: bool) -> None:
        old, new = self.new_password(), self.new_password()
        pair = self.chance.choice([(old, new), (old, ""), ("", new)] + [(old, old)] * may_stay)
        for version, password in zip(self.versions, pair):
            if password:
                version[kind].append(template.replace("@@", password).replace("%%", self.chance.choice(["red", "blue"])))


def text_of(file: Path) -> str:
    text = file.read_text(errors="replace")
    if file.suffix == ".baseline":
        text += zlib.decompress(base64.b64decode(json.loads(text)["values"])).decode(errors="replace")
    return text


def outputs(case: Case, preset: str, name: str) -> Iterator[tuple[str, str]]:
    """Yields each command or file, and its text."""
    old, new = (["--settings", f"{side}/{name}"] for side in ("old", "new"))
    runs = ["--runs", "1", "--jobs", "1"]
    standard = ["--preset", preset, "--only", "crash", *runs]
    case.save("own", {"duration": "1s", "cluster": {"nodes": 3, "raft": {"preset": preset}}})
    for words in (["compare", *standard, *old, *new, "--summary", "a.md", "--junit", "a.xml", "--out", "page"],
                  ["compare", "own.json", *runs, *old, *new, "--format", "json"],
                  ["compare", "own.json", *runs, "--settings", "new", "--settings", "old", "--format", "csv"],
                  ["test", *standard, *new, "--summary", "b.md", "--junit", "b.xml", "-v"],
                  ["new", "--preset", preset, *new],
                  ["sweep", "own.json", *runs, *new, "--store", "own.db"],
                  ["baseline", "save", "own.json", *runs, *old],
                  ["baseline", "check", "own.json", "--jobs", "1", *new],
                  ["baseline", "save", "own.json", *runs, *new]):
        ran = subprocess.run([case.program, *words], cwd=case.folder, env=ENVIRONMENT, capture_output=True, text=True,
                             errors="replace", check=False)
        case.counts["refused" if ran.returncode == 2 else words[0]] += 1
        yield " ".join(words[:2]), ran.stdout + ran.stderr
    for file in case.folder.rglob("*"):
        if file.is_file() and file.parent.name not in ("old", "new"):
            yield file.name, text_of(file)


@law("compare", "test", "new", "sweep", "baseline", "refused")
def no_password_is_printed(case: Case) -> Iterator[str]:
    """No command prints or stores a password, wherever a settings file has it."""
    preset, name, write = FILES[case.seed % len(FILES)]
    planter = Planter(case.chance, is_awkward=case.seed // len(FILES) % 2 == 1)
    for side, version in zip(("old", "new"), planter.versions):
        (case.folder / side).mkdir()
        (case.folder / side / name).write_text(write(case.chance.choice([3, 3, 5]), version.__getitem__))
    for source, text in outputs(case, preset, name):
        for password in planter.passwords:
            if (at := text.lower().find(password[1:].lower())) >= 0:
                yield f"{source} has {text[max(at - 60, 0):at + 40]!r}"
                break


if __name__ == "__main__":
    sys.exit(main(__doc__))
