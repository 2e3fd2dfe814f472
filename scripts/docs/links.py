"""Finds dead links and dead heading anchors in the project's Markdown files, for scripts/docs/readme.

Addresses on the web are not fetched."""
import functools
import os
import pathlib
import re
import urllib.parse

# These folders are not in the repository, so links into them are dead.
UNTRACKED = re.compile(r"(\.\.|\.git|build|reports/out)(/|$)|(.*/)?(node_modules|target)(/|$)")
FENCED = re.compile(r"^ *(```+|~~~+).*?^ *\1 *$", re.S | re.M)
SPAN = re.compile(r"(`+)((?:(?!\n\n).)+?)\1", re.S)
LINK = re.compile(r"\]\(\s*<?([^\s)>]*)|\b(?:src|href)=\"([^\"]*)|^\[[^\]^]+\]: +(\S+)", re.M)


def blank(match: re.Match[str]) -> str:
    """Replaces the match with spaces, so that offsets and line numbers do not change."""
    return re.sub(r"[^\n]", " ", match.group())


def markdown_files() -> list[pathlib.Path]:
    files = []
    for folder, folders, names in os.walk("."):
        folders[:] = [name for name in folders if not UNTRACKED.match(os.path.relpath(f"{folder}/{name}"))]
        files += [pathlib.Path(folder, name) for name in names if name.endswith(".md")]
    return sorted(files)


@functools.cache
def heading_anchors(path: str) -> set[str]:
    """Returns the anchors that GitHub gives the file's headings. Repeated headings get -1, -2 and so on."""
    text = FENCED.sub(blank, pathlib.Path(path).read_text())
    found = set(re.findall(r"<a (?:id|name)=\"([^\"]+)", text))
    for heading in re.findall(r"^#{1,6} +(.*?) *$", text, re.M):
        words = re.sub(r"\]\([^)]*\)", "", heading).lower()
        name = anchor = re.sub(r"[^\w -]", "", words).replace(" ", "-")
        repeats = 0
        while anchor in found:
            repeats += 1
            anchor = f"{name}-{repeats}"
        found.add(anchor)
    return found


def why_link_is_dead(page: pathlib.Path, link: str) -> str | None:
    """Returns the reason, or None if the link works. A link with a scheme, such as https:, is not checked."""
    if re.match(r"[a-z]+:", link):
        return None
    file, _, anchor = urllib.parse.unquote(link).partition("#")
    path = os.path.normpath(page.parent / file if file else page)
    if not link or os.path.isabs(path) or UNTRACKED.match(path) or not os.path.exists(path):
        return "no such file in the project"
    if os.path.isdir(path):
        path = f"{path}/README.md"
    if anchor and path.endswith(".md") and not (os.path.exists(path) and anchor in heading_anchors(path)):
        return f"no such heading in {path}"
    return None


def dead_links() -> list[str]:
    """Returns a message with the file, line and reason for each dead link in the Markdown files. Code is skipped."""
    found = []
    for page in markdown_files():
        text = SPAN.sub(blank, FENCED.sub(blank, page.read_text()))
        for match in LINK.finditer(text):
            link = "".join(match.groups(""))
            if why := why_link_is_dead(page, link):
                line = text.count("\n", 0, match.start()) + 1
                found.append(f"{page}:{line}: dead link {link}: {why}")
    return found
