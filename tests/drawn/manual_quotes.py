"""Checks that the manual has each quotation in this folder's docstrings and comments, and exits with 1 if it lacks one.

A quotation is three or more words in double quotes, or any words after a page's path and a colon. That page must then have
them. Line breaks and the targets of links do not count, and [...] stands for omitted words."""
import re
import sys
from collections.abc import Iterator
from pathlib import Path

TOP = Path(__file__).resolve().parents[2]
PROSE = re.compile(r'"{3}(.*?)"{3}(?!")|(?<!\S)# (.*?)$(?!\n *# )', re.DOTALL | re.MULTILINE)
QUOTATION = re.compile(r'(?:\b((?:docs|reports)/[\w-]+\.md):[\s#]+)?"([^"]*)"')


def plain(text: str) -> str:
    return " ".join(re.sub(r"\[([^\[\]]+)\]\([^)]+\)", r"\1", text).split())


def quotations(file: Path) -> Iterator[tuple[str, str]]:
    """Yields the page, which may be empty, and the words."""
    for docstring, comment in PROSE.findall(file.read_text(encoding="utf-8")):
        for page, words in QUOTATION.findall(docstring or re.sub(r"\n *#", " ", comment)):
            if page or len(words.split()) >= 3:
                yield page, plain(words)


def main() -> int:
    pages = {f"{folder}/{page.name}": plain(page.read_text(encoding="utf-8"))
             for folder in ("docs", "reports") for page in (TOP / folder).glob("*.md")}
    pages[""] = "\n".join(pages.values())
    found = [(file, page, words) for file in sorted((TOP / "tests/drawn").rglob("*.py")) for page, words in quotations(file)]
    missing = [(file, page, words) for file, page, words in found
               if not all(part.strip() in pages.get(page, "") for part in words.split("[...]"))]
    for file, page, words in missing:
        print(f"{file.relative_to(TOP)}: {page or 'the manual'} does not say: {words}")
    return 1 if missing or not found else 0


if __name__ == "__main__":
    sys.exit(main())
