"""Runs the steps of a GitHub workflow that use raftsim's action: workflow.py FILE EVENT

FILE holds steps as the examples write them. The action's scripts and defaults are read from
$GITHUB_ACTION_PATH/action.yml. Exits with the status of the first script that fails, or with 99 if
the event skips every such step."""
import os
import pathlib
import re
import subprocess
import sys
import textwrap

# The field of each event that gets the value of $BASE_SHA.
BASE_FIELDS = {"pull_request": "github.event.pull_request.base.sha", "push": "github.event.before",
               "merge_group": "github.event.merge_group.base_sha"}


def event_value(expression):
    """Evaluates an expression such as "github.event.a || github.event.b". The default branch is main."""
    event = {BASE_FIELDS[sys.argv[2]]: os.environ.get("BASE_SHA", ""), "github.event.repository.default_branch": "main"}
    return next((event[field] for field in expression.split(" || ") if field in event), "")


def yaml_list_items(text, first_key):
    """Splits a YAML list into its items, each of which begins with first_key."""
    return re.split(rf"^ *- (?={first_key}:)", text, flags=re.M)[1:]


def run_action(given):
    """Runs the shell steps of the GitHub action with the inputs `given`. Returns the first non-zero exit status, or
    0."""
    action = pathlib.Path(os.environ["GITHUB_ACTION_PATH"], "action.yml").read_text()
    head, steps = action.split("\nruns:\n")
    inputs = {}
    for name, body in re.findall(r"^  ([\w-]+):\n((?:    .*\n?)+)", head, re.M):
        default = re.search(r"^    default: (.*)", body, re.M)
        inputs[name] = default[1].strip('"') if default else ""
    assert given.keys() <= inputs.keys(), f"the action has no input {given.keys() - inputs.keys()}"
    inputs |= given
    for step in yaml_list_items(steps, "run"):
        script = textwrap.dedent(re.findall(r"^run: \|\n((?: {8}.*\n)+)", step)[0])
        env = {name: inputs[key] for name, key in re.findall(r"(\w+): \$\{\{ inputs\.([\w-]+) \}\}", step)}
        env |= {name: os.environ["RUNNER_TEMP"] + path
                for name, path in re.findall(r"([A-Z_]+): \$\{\{ runner\.temp \}\}(\S+)", step)}
        env |= {name: event_value(fields) for name, fields in re.findall(r"(\w+): \$\{\{ (github\.event\..*) \}\}", step)}
        shell = ["bash", "--noprofile", "--norc", "-eo", "pipefail", "-c", script]
        status = subprocess.run(shell, env=os.environ | env, check=False).returncode
        if status:
            return status
    return 0


def main():
    status = 99
    for step in yaml_list_items(re.sub(r" *#.*", "", pathlib.Path(sys.argv[1]).read_text()), "uses"):
        condition = re.search(r"if: github.event_name == '(\w+)'", step)
        if "/raftsim@" not in step or (condition and condition[1] != sys.argv[2]):
            continue
        status = run_action(dict(re.findall(r"([\w-]+): ([^\n,}]+)", step.partition("with:")[2])))
        if status:
            break
    return status


if __name__ == "__main__":
    sys.exit(main())
