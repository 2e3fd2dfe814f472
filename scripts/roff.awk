# The Markdown of docs/ as the body of a manual page: awk -f scripts/roff.awk PAGE...
# A table becomes a list, because its rows are too wide for a terminal.

function replaced(text, old, new,    at, done) {
    while ((at = index(text, old)) > 0) {
        done = done substr(text, 1, at - 1) new
        text = substr(text, at + length(old))
    }
    return done text
}

# Text that roff prints as it stands.
function literal(text) {
    text = replaced(replaced(text, "\\", "\\e"), "-", "\\-")
    text = replaced(replaced(text, "'", "\\(aq"), "\"", "\\(dq")
    return text ~ /^\./ ? "\\&" text : text
}

# Code and strong words are bold. A link to another page is followed by that page's name.
function inline(text,    target, parts, count, i, done) {
    gsub(/!\[[^]]*\]\([^)]*\)/, "", text)
    while (match(text, /\]\([^)]*\)/)) {
        target = substr(text, RSTART + 2, RLENGTH - 3)
        if (target !~ /:/)
            sub(/#.*/, "", target)
        target = target == "" || target in included ? "" : " (" target ")"
        text = substr(text, 1, RSTART - 1) target substr(text, RSTART + RLENGTH)
    }
    count = split(text, parts, "`")
    for (i = 1; i <= count; i++) {
        if (code) {
            done = done "\\fB" literal(parts[i]) "\\fR"
        } else {
            text = replaced(replaced(replaced(parts[i], "\\*", "*"), "\\<", "<"), "**", "")
            done = done literal(without_brackets(text))
        }
        if (i < count)
            code = !code
    }
    return done
}

# The bracket that opens a link has lost its partner by now.
function without_brackets(text,    done) {
    while (match(text, /\[[^][]*\]|\[/)) {
        done = done substr(text, 1, RSTART - 1) (RLENGTH > 1 ? substr(text, RSTART, RLENGTH) : "")
        text = substr(text, RSTART + RLENGTH)
    }
    return done text
}

function cells(line, into) {
    line = replaced(line, "\\|", "\001")
    gsub(/^\| *| *\|$/, "", line)
    return split(line, into, / *\| */)
}

function row(line,    cell, count, i, rest) {
    count = cells(line, cell)
    for (i = 2; i <= count; i++)
        if (cell[i] != "")
            rest = rest (rest == "" ? "" : "\n.br\n") inline((count > 2 && i < count ? head[i] ": " : "") cell[i])
    print replaced(".TP\n\\&" inline(cell[1]) "\n" (rest == "" ? "\\&" : rest), "\001", "|")
}

BEGIN {
    for (i = 1; i < ARGC; i++) {
        name = ARGV[i]
        sub(/.*\//, "", name)
        included[name] = 1
    }
}
/^ *```/ { fenced = !fenced; print fenced ? ".PP\n.nf" : ".fi"; blank = !fenced; next }
fenced { print literal($0); next }
/^<.*>$/ { next }
/^ *$/ { blank = 1; rows = code = 0; next }
/^#+ / {
    title = $0
    sub(/^#+ /, "", title)
    title = replaced(title, "`", "")
    print (/^###/ ? ".SS \"" literal(title) : ".SH \"" literal(toupper(title))) "\""
    blank = 0
    next
}
/^\|/ {
    if (++rows == 1)
        cells($0, head)
    else if (rows > 2)
        row($0)
    next
}
/^(-|[0-9]+\.) / {
    print ".IP " (/^-/ ? "\\(bu 2" : $1 " 4")
    sub(/^[^ ]+ /, "")
    blank = 0
}
{
    if (blank)
        print ".PP"
    blank = 0
    sub(/^ +/, "")
    print inline($0)
}
