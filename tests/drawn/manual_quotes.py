"""Checks that each quotation of the manual in this folder is in its page, and exits with 1 if one is not.

A quotation is the page's path, a colon, and the words in double quotes. Line breaks and the targets of links do not count."""
import re
import sys
from pathlib import Path

TOP = Path(__file__).resolve().parents[2]
QUOTATION = re.compile(r'\b((?:docs|reports)/[\w-]+\.md):[\s#]+"([^"]+)"')


def plain(text: str) -> str:
    return " ".join(re.sub(r"\[([^\[\]]+)\]\([^)]+\)", r"\1", text).split())


def main() -> int:
    quotations = [(file, page, plain(re.sub(r"\n *#", " ", words))) for file in sorted((TOP / "tests/drawn").rglob("*.py"))
                  for page, words in QUOTATION.findall(file.read_text(encoding="utf-8"))]
    pages = {page: plain((TOP / page).read_text(encoding="utf-8")) for page in {page for _, page, _ in quotations}}
    missing = [(file, page, words) for file, page, words in quotations if words not in pages[page]]
    for file, page, words in missing:
        print(f"{file.relative_to(TOP)}: {page} does not say: {words}")
    return 1 if missing or not quotations else 0


if __name__ == "__main__":
    sys.exit(main())
