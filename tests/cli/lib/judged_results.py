"""Fails if `compare --format json` printed a result that none of its criteria judges.

Usage: judged_results.py FILE, where FILE holds one or more outputs of that command."""
import json
import re
import sys
from pathlib import Path


def result_names(results, path=""):
    """Yields the dotted name of each top-level result, and of each nested object that holds timing statistics."""
    for key, value in results.items():
        if key != "partitions" and (path in ("", "partitions.") or key == "failed_share" or
                                    isinstance(value, dict) and "p50_ms" in value):
            yield path + key
        if isinstance(value, dict):
            yield from result_names(value, f"{path}{key}.")


pages = [json.loads(text) for text in re.findall(r"^\{.*?^\}", Path(sys.argv[1]).read_text(), re.M | re.S)]
shown = {name for page in pages for name in result_names(page["results"]["A"])}
judged = {name for page in pages for criterion in page["criteria"] for name in criterion["results"]}
assert len(shown) >= 9 and shown == judged, shown ^ judged
