"""Runs the commands that take many seeds for a law, on one core."""
import json

from laws.case import Case, CommandFailed
from scenario_facts import Json, controller_names

REFUSED = 2


def exit_status(case: Case, *words: str) -> int:
    """Returns the command's exit status, which may also be REFUSED."""
    try:
        case.command(*words, "--jobs", "1")
    except CommandFailed as error:
        if f"exited with {REFUSED}:" not in str(error):
            raise
        return REFUSED
    return case.last_status


def json_output(case: Case, *words: str) -> Json:
    return json.loads(case.command(*words, "--jobs", "1", "--format", "json"))


def can_be_tuned(scenario: Json) -> bool:
    """`tune` refuses a cluster whose quorum would not survive a crash."""
    return len(controller_names(scenario)) >= 3


def set_flags(changes: list[str]) -> list[str]:
    return [word for change in changes for word in ("--set", change)]
