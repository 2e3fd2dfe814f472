"""Splits the default text of `raftsim explain` into paragraphs, which have the same form as those of its JSON."""
import re
from itertools import takewhile


def paragraph(label, lines):
    return {"what": label, "text": " ".join(" ".join(lines).split())}


def group_lines(lines, starts_group):
    """Returns the lines in groups. A new group begins at each line for which `starts_group` is true."""
    groups: list = []
    for line in lines:
        if not groups or starts_group(line):
            groups.append([])
        groups[-1].append(line)
    return groups


def head_paragraphs(lines):
    """Yields the clauses of the verdict and of the other findings, and the notes. What was run is no claim about the run."""
    verdict, *rows = group_lines(lines, re.compile(r"\S+: \d+ nodes?,|[a-z]+  | +Note:").match)
    for clause in paragraph("verdict", verdict)["text"].split(" ", 1)[1].split("; "):
        yield {"what": "verdict", "text": clause}
    for row in rows:
        if row[0].startswith("also "):
            for clause in paragraph("title", row)["text"].split(" ", 1)[1].split("; "):
                yield {"what": "title", "text": clause}
        elif row[0].startswith(" "):
            yield paragraph("note", row)


def block_paragraphs(lines):
    """Yields the paragraphs of one block of lines: a section's labelled lines, or plain prose."""
    if lines[0].startswith(" "):
        yield paragraph("findings", lines)
    else:
        for first, *rest in group_lines(lines[1:], lambda line: line[:3].strip()):
            label, text = re.split(r"\s{2,}", first.strip(), maxsplit=1) if "  " in first.strip() else ("", first)
            yield paragraph(label, [text, *rest])


def without_advice(text):
    """Removes everything after the timeline and the sections on a failure: the steps, the reruns and the commands."""
    blocks = text.strip().split("\n\n")
    timeline = next(i for i, block in enumerate(blocks) if block.startswith("TIMELINE"))
    sections = takewhile(lambda block: block.startswith(("HOW THE RULE", "THE STATE OF")), blocks[timeline + 1:])
    return "\n\n".join([*blocks[:timeline + 1], *sections])


def paragraphs_about_the_run(text):
    """Returns the paragraphs that say what happened."""
    head, *blocks = without_advice(text).split("\n\n")
    return [*head_paragraphs(head.splitlines()), *(one for block in blocks for one in block_paragraphs(block.splitlines()))]
