"""Fails if the outputs of `compare --format json` in a file have a result that no criterion judges."""
import json
import re
import sys
from pathlib import Path


def printed(results, path=""):
    """The results themselves, and each set of times inside one."""
    for key, value in results.items():
        if key != "partitions" and (path in ("", "partitions.") or isinstance(value, dict) and "p50_ms" in value):
            yield path + key
        if isinstance(value, dict):
            yield from printed(value, f"{path}{key}.")


pages = [json.loads(text) for text in re.findall(r"^\{.*?^\}", Path(sys.argv[1]).read_text(), re.M | re.S)]
shown = {name for page in pages for name in printed(page["results"]["A"])}
judged = {name for page in pages for criterion in page["criteria"] for name in criterion["results"]}
assert len(shown) >= 9 and shown == judged, shown ^ judged
