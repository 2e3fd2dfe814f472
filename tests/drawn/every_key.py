"""Fails and prints the schema keys that no random scenario uses, if there are any: every_key.py PROGRAM"""
import sys

from generator import NEVER_GENERATED, Generator

SEEDS = 1000


def used_keys(value):
    """Yields every key in a JSON value. A key of a timeline or chaos entry is also yielded as (action, key)."""
    if isinstance(value, dict):
        yield from value
        yield from ((value["do"], key) for key in value if "do" in value)
    for part in value.values() if isinstance(value, dict) else value if isinstance(value, list) else []:
        yield from used_keys(part)


def schema_keys(generator):
    """Yields every key that the scenario schema defines. A key that only some actions have is yielded as (action,
    key)."""
    for schema in [generator.schema, *generator.definitions.values()]:
        yield from schema.get("properties", [])
    for part in generator.actions.values():
        common = set.intersection(*(set(schema["properties"]) for schema in part.values()))
        yield from common
        yield from ((action, key) for action, schema in part.items() for key in schema["properties"].keys() - common)


def main(program):
    generator = Generator(program)
    missing = set(schema_keys(generator)) - NEVER_GENERATED
    for seed in range(1, SEEDS + 1):
        missing -= set(used_keys(generator.random_scenario(seed)))
        if not missing:
            return 0
    print(f"never drawn in {SEEDS} scenarios:", *sorted(map(str, missing)))
    return 1


if __name__ == "__main__":
    sys.exit(main(sys.argv[1]))
