"""Finds the places in C files where a one-line bug fits, draws some, and rewrites a file to hold them.

The rewritten code calls `planted(NUMBER)` exactly when that bug would change a value, and changes the
value if the call returns true. A dropped condition is still evaluated, but its result is ignored, so
a run that never makes the call is the same with and without the bug."""
import collections
import dataclasses
import hashlib
import pathlib
import re
from typing import Iterator

TOKEN = re.compile(r"""(?P<skipped> /\*.*?\*/ | //[^\n]* | ^[ \t]*\#(?:/\*.*?\*/|\\\n|[^\n])* )
                       | "(?:\\.|[^"\\])*" | '(?:\\.|[^'\\])*' | \w+
                       | -> | \+\+ | -- | && | \|\| | (?:<<|>>|[-+*/%&|^<>=!])=? | \S""", re.S | re.M | re.X)
MOVED = {"<": "<=", "<=": "<", ">": ">=", ">=": ">"}
# The tokens that end an operand of each operator, because they bind less tightly.
ENDS_CONDITION = set("; , ? : = += -= *= /= %= &= |= ^= <<= >>= return else do".split())
ENDS_OR = ENDS_CONDITION | {"||"}
ENDS_AND = ENDS_OR | {"&&"}
ENDS_COMPARISON = ENDS_AND | {"|", "^", "&", "==", "!=", *MOVED}
CONTROLS = {"if", "for", "while", "switch"}
# Assertions decide nothing, and the others need constants. Each word maps to the token that ends it.
LEFT_ALONE = {"assert": ";", "static_assert": ";", "_Static_assert": ";", "static": ";", "enum": ";", "case": ":"}
# Nearly any test that reaches the code notices the last two kinds, so they are scored apart.
KINDS = DROPPED, BOUNDARY, LOOP_BOUND, NEGATED = "dropped condition", "moved boundary", "moved loop bound", "negated condition"


@dataclasses.dataclass(frozen=True)
class Bug:
    path: str
    line: int
    kind: str  # One of KINDS.
    change: str
    start: int  # The expression is text[start:end].
    end: int
    before: str  # Code to put around the expression; @ stands for the call of planted().
    after: str
    operator: tuple[int, int] | None = None  # The span of a comparison's operator.


class Source:
    """The tokens of a C file, without comments and preprocessor lines."""

    def __init__(self, path: str) -> None:
        self.path, self.text = path, pathlib.Path(path).read_text()
        self.tokens = [token for token in TOKEN.finditer(self.text) if not token["skipped"]]
        self.words = [token[0] for token in self.tokens]
        self.partner: dict[int, int] = {}  # Maps each bracket to the one that matches it.
        unclosed = []
        for i, word in enumerate(self.words):
            if word in ("(", "[", "{"):
                unclosed.append(i)
            elif word in (")", "]", "}"):
                self.partner[i] = unclosed.pop()
                self.partner[self.partner[i]] = i

    def opens_block(self, i: int) -> bool:
        """Tells the brace of a block of statements from that of an initializer or a compound literal."""
        if self.words[i] != "{":
            return False
        if self.words[i - 1] == ")":
            return self.words[self.partner[i - 1] - 1].isidentifier() and \
                self.words[self.partner[i - 1] - 1] != "return"
        return self.words[i - 1] in (";", "{", "}", ":", "else", "do")

    def executable(self) -> Iterator[int]:
        """Yields the index of each token in the body of a function, except for LEFT_ALONE."""
        i, body_end = 0, -1
        while i < len(self.words):
            word = self.words[i]
            if i > body_end:
                if self.opens_block(i):
                    body_end = self.partner[i]
                else:
                    i = self.partner.get(i, i)
            elif word in LEFT_ALONE and (word != "enum" or "{" in self.words[i + 1:i + 3]):
                i = self.words.index(LEFT_ALONE[word], i)
            else:
                yield i
            i += 1

    def ends_operand(self, i: int, ends: set[str]) -> bool:
        # clang-format puts a space after a binary &, and none after the & of an address.
        return self.words[i] in ends and (self.words[i] != "&" or self.text[self.tokens[i].end()].isspace())

    def first_of_left(self, operator: int, ends: set[str]) -> int:
        """Returns the first token of an operator's left operand."""
        i = operator - 1
        while not self.ends_operand(i, ends):
            opener = self.partner.get(i, i)
            if opener > i or self.opens_block(opener) or (opener < i and self.words[opener - 1] in CONTROLS):
                break
            i = opener - 1
        return i + 1

    def last_of_right(self, operator: int, ends: set[str]) -> int:
        """Returns the last token of an operator's right operand."""
        i = operator + 1
        while not self.ends_operand(i, ends) and self.partner.get(i, i) >= i:
            i = self.partner.get(i, i) + 1
        return i - 1

    def is_in_loop_head(self, i: int) -> bool:
        """Returns true if the innermost bracket around token i is that of a for or while."""
        while self.partner.get(i, i) <= i:
            i = self.partner.get(i, i) - 1
        return self.words[i - 1] in ("for", "while")

    def bug(self, first: int, last: int, kind: str, change: str, around: tuple[str, str]) -> Bug:
        """Returns a bug in the tokens from first to last. In `change`, {} stands for their text."""
        start, end = self.tokens[first].start(), self.tokens[last].end()
        code = " ".join(self.text[start:end].split())
        return Bug(self.path, self.text.count("\n", 0, start) + 1, kind, change.format(code), start, end, *around)


def bugs_at(source: Source, i: int) -> Iterator[Bug]:
    """Yields the bugs that fit at token i."""
    word = source.words[i]
    if word in ("&&", "||"):
        ends, after = (ENDS_AND, ") || @)") if word == "&&" else (ENDS_OR, ") && !@)")
        first = source.first_of_left(i, ends)
        if source.words[first - 1] != word:  # Otherwise it is the right operand of the previous operator.
            yield source.bug(first, i - 1, DROPPED, f"drop `{{}} {word}`", ("((", after))
        yield source.bug(i + 1, source.last_of_right(i, ends), DROPPED, f"drop `{word} {{}}`", ("((", after))
    elif word in MOVED:
        # A moved boundary gives the opposite result exactly when both sides are equal.
        bug = source.bug(source.first_of_left(i, ENDS_COMPARISON), source.last_of_right(i, ENDS_COMPARISON),
                         LOOP_BOUND if source.is_in_loop_head(i) else BOUNDARY, f"{MOVED[word]} for {word} in `{{}}`",
                         ("({ __auto_type left_ = 0 + (", f"); (left_ {word} right_) != (left_ == right_ && @); }})"))
        yield dataclasses.replace(bug, operator=source.tokens[i].span())
    elif word == "if":
        yield source.bug(i + 2, source.partner[i + 1] - 1, NEGATED, "negate `{}`", ("(!(", ") == @)"))
    elif word == "?":
        yield source.bug(source.first_of_left(i, ENDS_CONDITION), i - 1, NEGATED, "negate `{}`", ("(!(", ") == @)"))


def find_bugs(path: str) -> list[Bug]:
    source = Source(path)
    return [bug for i in source.executable() for bug in bugs_at(source, i)]


def bugs_on_lines(path: str, lines: set[int]) -> list[Bug]:
    """Returns the bugs whose expression touches one of the lines."""
    text = pathlib.Path(path).read_text()
    return [bug for bug in find_bugs(path)
            if not lines.isdisjoint(range(bug.line, bug.line + text.count("\n", bug.start, bug.end) + 1))]


def score_by_kind(caught: dict[Bug, bool]) -> list[str]:
    results = {kind: [found for bug, found in caught.items() if bug.kind == kind] for kind in KINDS}
    return [f"{kind}: {sum(found)} of {len(found)} caught" for kind, found in results.items() if found]


def shuffled(bugs: list[Bug], seed: int) -> list[Bug]:
    """Orders the bugs by a hash of the seed and the change, so that an edit elsewhere keeps their order."""
    repeats: collections.Counter[str] = collections.Counter()
    rank = {}
    for bug in bugs:
        name = f"{seed} {bug.path} {bug.change}"
        repeats[name] += 1
        rank[bug] = hashlib.sha256(f"{name} {repeats[name]}".encode()).digest()
    return sorted(bugs, key=rank.__getitem__)


def rewritten(path: str, bugs: dict[int, Bug]) -> str:
    """Returns the text of a file with those of the numbered bugs that are in it. Bugs may be nested."""
    edits = []  # (start, order among the edits at that place, end, new text)
    for number, bug in bugs.items():
        if bug.path != path:
            continue
        depth = (bug.start - bug.end, bug.operator is not None, number)  # The innermost is the largest.
        edits.append((bug.start, depth, bug.start, bug.before))
        edits.append((bug.end, (-depth[0], not depth[1], -number), bug.end,
                      bug.after.replace("@", f"planted({number})")))
        if bug.operator:
            edits.append((bug.operator[0], (0, False, 0), bug.operator[1], "); __auto_type right_ = 0 + ("))
    text, pieces, done = pathlib.Path(path).read_text(), [], 0
    for start, _, end, new in sorted(edits, key=lambda edit: (edit[0], edit[2], edit[1])):
        pieces += [text[done:start], new]
        done = end
    return f'int planted(int bug);\n#line 1 "{path}"\n' + "".join(pieces) + text[done:]
