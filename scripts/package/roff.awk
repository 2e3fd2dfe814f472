# Converts the Markdown of docs/ into the body of a manual page: awk -f scripts/package/roff.awk PAGE...
# A table becomes a list, because its rows are too wide for a terminal.

function replace_all(text, old, new,    at, done) {
    while ((at = index(text, old)) > 0) {
        done = done substr(text, 1, at - 1) new
        text = substr(text, at + length(old))
    }
    return done text
}

# Escapes text so that roff prints it unchanged.
function escape_roff(text) {
    text = replace_all(replace_all(text, "\\", "\\e"), "-", "\\-")
    text = replace_all(replace_all(text, "'", "\\(aq"), "\"", "\\(dq")
    return text ~ /^\./ ? "\\&" text : text
}

# Returns the position of the "[" that matches the "]" at position `end`.
function find_opening_bracket(text, end,    depth, letter) {
    for (; end > 1; end--) {
        letter = substr(text, end, 1)
        depth += (letter == "]") - (letter == "[")
        if (depth == 0)
            break
    }
    return end
}

# Converts inline Markdown. Code becomes bold, and the text of a link or image is followed by its target.
function convert_inline(text,    begin, before, target, parts, count, i, done) {
    while (match(text, /\]\([^)]*\)/)) {
        begin = find_opening_bracket(text, RSTART)
        before = substr(text, 1, begin - 1)
        target = substr(text, RSTART + 2, RLENGTH - 3)
        sub(/!$/, "", before)
        if (target !~ /:/)
            sub(/#.*/, "", target)
        target = target == "" || target in included ? "" : " (" target ")"
        text = before substr(text, begin + 1, RSTART - begin - 1) target substr(text, RSTART + RLENGTH)
    }
    count = split(text, parts, "`")
    for (i = 1; i <= count; i++)
        if (i % 2 == 0)
            done = done "\\fB" escape_roff(parts[i]) "\\fR"
        else
            done = done escape_roff(replace_all(replace_all(replace_all(parts[i], "\\*", "*"), "\\<", "<"), "**", ""))
    return done
}

function end_paragraph() {
    if (paragraph != "")
        print start "\n" convert_inline(paragraph)
    paragraph = ""
    start = ".PP"
}

# Adds a line to the current code block. A line wider than 80 columns is wrapped at a space, preferably after a comma.
function add_code_line(line,    start, cut, command) {
    command = line ~ /^\$ /
    while (length(line) > 80) {
        start = substr(line, 1, 78)
        if (!(!command && match(start, /^.*, /)) && !match(start, /^ *[^ ].* /))
            break
        cut = RLENGTH
        block = block escape_roff(substr(line, 1, cut - 1)) (command ? " \\e" : "") "\n"
        match(line, /^ */)
        line = substr(line, 1, RLENGTH) "  " substr(line, cut + 1)
        wide = 1
    }
    wide = wide || length(line) > 73
    block = block escape_roff(line) "\n"
}

# Prints the code block. A wide block is printed without the page's indent, so that it fits.
function print_code_block() {
    printf ".PP\n%s.nf\n%s.fi\n%s", wide ? ".in 0\n" : "", block, wide ? ".in\n" : ""
    block = ""
    wide = 0
}

function split_cells(line, into) {
    line = replace_all(line, "\\|", "\001")
    gsub(/^\| *| *\|$/, "", line)
    return split(line, into, / *\| */)
}

function print_table_row(line,    cell, count, i, rest) {
    count = split_cells(line, cell)
    for (i = 2; i <= count; i++)
        if (cell[i] != "")
            rest = rest (rest == "" ? "" : "\n.br\n") convert_inline((count > 3 || i < count ? head[i] ": " : "") cell[i])
    print replace_all(".TP\n\\&" convert_inline(cell[1]) "\n" (rest == "" ? "\\&" : rest), "\001", "|")
}

BEGIN {
    for (i = 1; i < ARGC; i++) {
        name = ARGV[i]
        sub(/.*\//, "", name)
        included[name] = 1
    }
}
/^ *```/ { end_paragraph(); if (fenced) print_code_block(); fenced = !fenced; next }
fenced { add_code_line($0); next }
/^ *$/ || /^<.*>$/ { end_paragraph(); rows = 0; next }
/^#+ / {
    end_paragraph()
    title = $0
    gsub(/^#+ |`/, "", title)
    print (/^###/ ? ".SS \"" escape_roff(title) : ".SH \"" escape_roff(toupper(title))) "\""
    next
}
/^\|/ {
    if (++rows == 1)
        split_cells($0, head)
    else if (rows > 2)
        print_table_row($0)
    next
}
/^(-|[0-9]+\.) / {
    end_paragraph()
    start = ".IP " (/^-/ ? "\\(bu 2" : $1 " 4")
    sub(/^[^ ]+ /, "")
}
{
    sub(/^ +/, "")
    paragraph = paragraph (paragraph == "" ? "" : " ") $0
}
END { end_paragraph() }
