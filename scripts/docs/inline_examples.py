"""Sweeps the scenarios of a page and runs its inline examples, for scripts/docs/readme.

tests/inline-examples.txt says how to run an example that is not a whole command, and describes its own format."""
import dataclasses
import functools
import json
import os
import pathlib
import re
import shlex
import subprocess
from collections.abc import Callable

from links import FENCED, SPAN, blank

RULES = pathlib.Path("tests/inline-examples.txt")
SEEDS = 1000 if os.environ.get("THOROUGH") else 40
EXAMPLE = re.compile(r"""(?=.*\w)(?:["{[]|--|.*[ =])""")  # Any other code span is a single name.
COMMAND = re.compile(r"(?:(?:build/)?raftsim|make) ")
INDENTED_COMMAND = re.compile(
    r"^(?: {4,}|\t)((?:\$|apt|apt-get|cd|cp|curl|dnf|docker|git|journalctl|kubectl|make|podman|sudo"
    r"|(?:build/)?raftsim|(?:\./|scripts/)\S+) .*)",
    re.M,
)
# A synopsis has a command or flags, and no values except placeholders: `test --out DIR`.
SYNOPSIS = re.compile(r"(?:(?:build/)?raftsim )?(?:([a-z]+) )?((?:(?:--?[a-z][a-z-]*|[A-Z][A-Z.=[\]]*) )*)")
SCENARIO = re.compile(r'"cluster"\s*:|^cluster:', re.M)
Type = Callable[[str], tuple[list[str], int]]  # Runs a command in the page's folder, and returns its output and status.


@dataclasses.dataclass
class Example:
    line: int
    name: str  # The span, or the first line of the block.
    text: str


@dataclasses.dataclass
class Rule:
    names: list[str]
    fields: dict[str, str]

    def name_for(self, example: str) -> str | None:
        """Only a rule that runs its examples may match a prefix, so that none is skipped by accident."""
        for name in self.names:
            if name == example or ("run" in self.fields and name.endswith("*") and example.startswith(name[:-1])):
                return name
        return None


def rules_of(page: pathlib.Path) -> list[Rule]:
    rules: list[Rule] = []
    section = ""
    for number, line in enumerate(RULES.read_text().splitlines(), 1):
        if line.startswith("["):
            section = line.strip("[]")
            if not pathlib.Path(section).is_file():
                raise SystemExit(f"{RULES}:{number}: there is no page {section}")
        elif section != str(page) or not line or line.startswith("#"):
            continue
        elif line.startswith("`"):
            if not rules or rules[-1].fields:
                rules.append(Rule([], {}))
            rules[-1].names += [name for _, name in SPAN.findall(line)]
        elif rules and (field := re.fullmatch(r" +(run|skip|flags|seeds|exits|prints): (.+)", line)):
            rules[-1].fields[field[1]] = field[2]
        else:
            raise SystemExit(f"{RULES}:{number}: expected examples in backticks, or an indented field")
    return rules


def examples_in(text: str) -> list[Example]:
    """Finds the examples of a page from which the `$ ` blocks and the files were blanked out."""
    found = []
    for match in FENCED.finditer(text):
        body = match.group().splitlines()[1:-1] or [""]
        found.append((match.start(), body[0], "\n".join(body)))
    prose = FENCED.sub(blank, text)
    found += [(match.start(), match[1], match[1]) for match in INDENTED_COMMAND.finditer(prose)]
    for match in SPAN.finditer(prose):
        if EXAMPLE.match(span := " ".join(match[2].split())):
            found.append((match.start(), span, span))
    return [Example(text.count("\n", 0, at) + 1, " ".join(name.split()), body) for at, name, body in sorted(found)]


def scenario_files(folder: str) -> set[str]:
    files = [file for pattern in ("*", "scenarios/*") for file in pathlib.Path(folder).glob(pattern)]
    return {
        str(file.relative_to(folder))
        for file in files
        if file.suffix in (".json", ".yaml", ".yml") and SCENARIO.search(file.read_text())
    }


def set_flags(path: str, fragment: str) -> str:
    """Turns the keys of a JSON fragment into flags that set them below the path."""
    keys = json.loads(fragment if fragment.startswith("{") else f"{{{fragment}}}")
    prefix = f"{path}." if path else ""
    return " ".join(f"--set {shlex.quote(f'{prefix}{key}={json.dumps(value)}')}" for key, value in keys.items())


def command_for(template: str, example: str) -> str:
    def replacement(match: re.Match[str]) -> str:
        if match[1] is not None:
            return set_flags(match[1], example)
        return shlex.quote(example) if match.group() == "QUOTED" else example

    return re.sub(r"EXAMPLE|QUOTED|UNDER\((.*?)\)", replacement, template)


@functools.cache
def flags_of_commands(program: str) -> dict[str, set[str]]:
    def listed(pattern: str, *command: str) -> set[str]:
        done = subprocess.run([program, *command, "--help"], capture_output=True, text=True, check=True)
        return set(re.findall(pattern, done.stdout, re.M))

    return {command: listed(r"^  (--?[a-z][a-z-]*)", command) for command in listed(r"^  ([a-z]+)  ")}


class PageCheck:
    """Collects the problems of one page's scenarios and inline examples."""

    def __init__(self, program: str, page: pathlib.Path, type_command: Type) -> None:
        self.program, self.page, self.type = program, page, type_command
        self.rules = rules_of(page)
        self.unused = {name for rule in self.rules for name in rule.names}
        self.problems: list[str] = []
        self.skipped = 0

    def fields_for(self, example: str) -> dict[str, str]:
        for rule in self.rules:
            if name := rule.name_for(example):
                self.unused.discard(name)
                return rule.fields
        return {}

    def expect(self, command: str, fields: dict[str, str]) -> None:
        output, status = self.type(command)
        if status != int(fields.get("exits", 0)):
            problem = f"exits with {status}, not {fields.get('exits', 0)}"
        elif not re.search(fields.get("prints", ""), " ".join(" ".join(output).split())):
            problem = f"does not print {fields['prints']}"
        else:
            return
        self.problems.append("\n    ".join([f"{self.page}: `{command}` {problem}", *output[:5]]))

    def sweep(self, file: str) -> None:
        fields = {"prints": "^PASS"} | self.fields_for(file)
        runs = max(SEEDS, int(fields.get("seeds", 0)))
        self.expect(f"raftsim sweep {shlex.quote(file)} --strict --runs {runs} {fields.get('flags', '')}".strip(), fields)

    def synopsis(self, example: Example, command: str | None, words: list[str]) -> None:
        """The command must exist and have these flags. A flag alone must belong to some command."""
        flags = flags_of_commands(self.program)
        known = flags.get(command, set()) if command else set().union(*flags.values())
        missing = [command] if not known else [word for word in words if word[0] == "-" and word not in known]
        self.problems += [f"{self.page}:{example.line}: `{example.name}`: raftsim has no {word}" for word in missing]

    def example(self, example: Example) -> None:
        fields = self.fields_for(example.name)
        synopsis = SYNOPSIS.fullmatch(f"{example.text} ")
        if "skip" in fields:
            self.skipped += 1
        elif "run" in fields:
            try:
                self.expect(command_for(fields["run"], example.text), fields)
            except json.JSONDecodeError as error:
                self.problems.append(f"{self.page}:{example.line}: `{example.name}` is not JSON: {error.msg}")
        elif synopsis and synopsis[1] != "make" and re.search(r"raftsim |(^| )-", example.text):
            self.synopsis(example, synopsis[1], synopsis[2].split())
        elif COMMAND.match(example.text) and "\n" not in example.text:
            self.expect(example.text, fields)
        else:
            self.problems.append(f"{self.page}:{example.line}: not run: `{example.name}`: give it a rule in {RULES}")

    def check(self, scenarios: set[str], examples: list[Example]) -> list[str]:
        for file in sorted(scenarios):
            self.sweep(file)
        for example in {example.text: example for example in examples}.values():
            self.example(example)
        return self.problems + [f"{RULES}: {self.page} has no example `{name}`" for name in sorted(self.unused)]
