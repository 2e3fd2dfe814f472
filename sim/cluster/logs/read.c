/* From bytes to facts: files, lines, members. */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include <zlib.h>

#include "sim/base/escape.h"
#include "sim/base/input.h"
#include "sim/base/map.h"
#include "sim/base/quantity.h"
#include "sim/base/stopwatch.h"
#include "sim/cluster/logs/logs.h"
#include "sim/cluster/logs/match.h"
#include "sim/cluster/logs/stamp.h"

enum {
    BLOCK = 1 << 20,      /* bytes read at once; a longer line is cut there */
    LINE_SIZE = 16384,    /* what is looked at of a line */
    TEXT_SIZE = 320,      /* what is kept of it */
    FACTS_MAX = 200000,   /* kept in memory */
    FIRST_LINE_SIZE = 120 /* quoted when nothing in a file is known */
};

struct log_reader {
    struct logs *logs;
    struct matcher *matcher;
    struct date today;

    /* Of the file that is being read. */
    const char *path;
    uint32_t file;
    uint64_t line, known, forwards, backwards;
    struct stamp stamp, first, last;
    bool stamped, any_stamp;
    bool replays; /* see learn_voters */
    size_t source;
    char text[LINE_SIZE], tail[LINE_SIZE], first_line[FIRST_LINE_SIZE];
};

struct log_reader *log_reader_new(struct logs *logs)
{
    struct log_reader *reader = allocate(1, sizeof *reader);
    reader->logs = logs;
    reader->matcher = matcher_new();
    return reader;
}

/* ---- members ---- */

struct member *logs_member(const struct logs *logs, uint64_t id)
{
    for (size_t i = 0; i < logs->member_count; i++)
        if (logs->members[i].id == id)
            return &logs->members[i];
    return NULL;
}

/* NULL: there are too many, so that most cannot be members of one cluster. */
static struct member *add_member(struct logs *logs, uint64_t id)
{
    enum { MEMBERS_MAX = 200 };
    struct member *member = id ? logs_member(logs, id) : NULL;
    if (member || !id || logs->member_count == MEMBERS_MAX)
        return member;
    logs->members =
        make_room(logs->members, &logs->member_room, logs->member_count + 1, sizeof *logs->members);
    logs->members[logs->member_count] = (struct member){.id = id};
    return &logs->members[logs->member_count++];
}

static void copy_name(char name[NAME_SIZE], const char *word)
{
    if (*word)
        escape_into(name, NAME_SIZE, word);
}

/* "http://10.0.0.2:2380" -> "10.0.0.2", "vault-1.vault-internal:8201" -> "vault-1". Members of one
 * machine differ by their ports. */
static void copy_address(char address[NAME_SIZE], const char *url)
{
    const char *host = strstr(url, "://");
    host = host ? host + 3 : url;
    const char *port = strrchr(host, ':');
    char word[NAME_SIZE];
    bool local = strncmp(host, "127.", 4) == 0 || strncmp(host, "localhost", 9) == 0;
    size_t size = port && !local ? (size_t)(port - host) : strlen(host);
    size_t label = strcspn(host, ".:");
    if (strspn(host, "0123456789") < label && host[label] == '.')
        size = label;
    snprintf(word, sizeof word, "%.*s", (int)size, host);
    escape_into(address, NAME_SIZE, word);
}

/* ---- whose lines ---- */

/* "etcd1  | ", "[pod/etcd-0/etcd] ", "Dec 17 20:24:08 HOST etcd[1167]: ": what tells members apart
 * whose lines are in one file. */
static void label_of(const char *line, char label[NAME_SIZE])
{
    label[0] = '\0';
    size_t size = strspn(line, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.");
    if (size && size < NAME_SIZE && line[size + strspn(line + size, " ")] == '|') {
        snprintf(label, NAME_SIZE, "%.*s", (int)size, line);
        return;
    }
    if (strncmp(line, "[pod/", 5) == 0) {
        snprintf(label, NAME_SIZE, "%.*s", (int)strcspn(line + 5, "/] "), line + 5);
        return;
    }
    const char *end = strstr(line, "]: ");
    if (!end || end - line > 120)
        return;
    const char *program = end;
    while (program > line && program[-1] != ' ')
        program--;
    const char *host = program > line ? program - 1 : line;
    while (host > line && host[-1] != ' ')
        host--;
    /* The word before it must be the time, and this one PROGRAM[NUMBER]. */
    if (host > line + 8 && memchr(program, '[', (size_t)(end - program)) && host[-2] >= '0' &&
        host[-2] <= '9')
        snprintf(label, NAME_SIZE, "%.*s", (int)(program - 1 - host), host);
}

static size_t source_of(struct logs *logs, const struct log_reader *reader, const char *label,
                        uint64_t node)
{
    for (size_t i = logs->source_count; i-- > 0;)
        if (logs->sources[i].file == reader->file && logs->sources[i].node == node &&
            strcmp(logs->sources[i].label, label) == 0)
            return i;
    logs->sources =
        make_room(logs->sources, &logs->source_room, logs->source_count + 1, sizeof *logs->sources);
    logs->sources[logs->source_count] = (struct source){.path = copy_text(reader->path),
                                                        .label = copy_text(label),
                                                        .file = reader->file,
                                                        .node = node,
                                                        .has_year = reader->stamp.has_year};
    return logs->source_count++;
}

/* ---- facts ---- */

static bool is_weak(const struct fact *fact)
{
    return fact->kind == FACT_DISCONNECTED || fact->kind == FACT_CONNECTED ||
           fact->kind == FACT_HEARTBEAT_LATE || fact->kind == FACT_SYNC_SLOW ||
           fact->kind == FACT_UNANSWERED;
}

static bool is_campaign(const struct fact *fact)
{
    return is_election(fact) || fact->kind == FACT_FOLLOWS || fact->kind == FACT_QUORUM_LOST;
}

/* Of what happens all the time only what is near an election can have caused it. */
static void forget_weak(struct logs *logs)
{
    enum { NEAR_S = 60 };
    uint64_t next_ns = NS_MAX, before_ns = 0;
    bool *keeps = allocate(logs->count, sizeof *keeps);
    for (size_t i = logs->count; i-- > 0;) {
        if (is_campaign(&logs->facts[i]))
            next_ns = logs->facts[i].at_ns;
        keeps[i] =
            !is_weak(&logs->facts[i]) ||
            (next_ns >= logs->facts[i].at_ns && next_ns - logs->facts[i].at_ns < NEAR_S * NS_PER_S);
    }
    size_t kept = 0;
    for (size_t i = 0; i < logs->count; i++) {
        const struct fact *fact = &logs->facts[i];
        if (is_campaign(fact))
            before_ns = fact->at_ns;
        if (keeps[i] ||
            (before_ns && fact->at_ns >= before_ns && fact->at_ns - before_ns < NEAR_S * NS_PER_S))
            logs->facts[kept++] = *fact;
        else
            free(fact->text);
    }
    logs->count = kept;
    free(keeps);
}

static void make_place(struct logs *logs)
{
    if (logs->count < FACTS_MAX) {
        logs->facts = make_room(logs->facts, &logs->room, logs->count + 1, sizeof *logs->facts);
        return;
    }
    forget_weak(logs);
    if (logs->count < (size_t)FACTS_MAX / 4 * 3)
        return;
    size_t dropped = logs->count / 2;
    for (size_t i = 0; i < dropped; i++)
        free(logs->facts[i].text);
    if (logs->facts[dropped].at_ns > logs->forgotten_ns)
        logs->forgotten_ns = logs->facts[dropped].at_ns;
    logs->count -= dropped;
    memmove(logs->facts, logs->facts + dropped, logs->count * sizeof *logs->facts);
}

/* Connections to a dead peer fail many times a second: the first of each second tells as much, of
 * stalls the longest. */
static bool is_repeated(struct logs *logs, struct fact *fact)
{
    for (size_t i = logs->count, least = i > 8 ? i - 8 : 0; i-- > least;) {
        struct fact *before = &logs->facts[i];
        if (before->kind != fact->kind || before->peer != fact->peer ||
            before->reason != fact->reason || before->source != fact->source ||
            before->at_ns / NS_PER_S != fact->at_ns / NS_PER_S)
            continue;
        if (fact->took_ns > before->took_ns && fact->kind != FACT_UNANSWERED) {
            free(before->text);
            *before = *fact;
        } else {
            free(fact->text);
        }
        return true;
    }
    return false;
}

/* What a line says of members and settings is no event. True: that was all. */
static bool take_setting_of(struct logs *logs, const struct match *match)
{
    const struct fact *fact = &match->fact;
    switch ((int)fact->kind) {
    case FACT_VERSION:
        copy_name(logs->version, match->word);
        return true;
    case FACT_HEARTBEAT:
        logs->heartbeat_ns = fact->took_ns;
        return true;
    case FACT_ELECTION:
        logs->election_ns = fact->took_ns;
        return true;
    case FACT_PREVOTE:
        logs->prevote |= strcmp(match->word, "true") == 0;
        logs->prevote_known = true;
        return true;
    default:
        return false;
    }
}

static void label_member(struct logs *logs, uint64_t id, const char *label)
{
    struct member *member = add_member(logs, id);
    if (member && *label)
        copy_address(member->address, label);
}

/* A process that has started applies its log again, so it names the members one after the other:
 * until it knows as many as before, that is no news. */
static void learn_voters(struct log_reader *reader, const struct match *match)
{
    struct logs *logs = reader->logs;
    uint64_t known = 0;
    for (size_t i = 0; i < logs->member_count; i++)
        known += logs->members[i].is_voter;
    if (reader->replays && match->fact.count < known)
        return;
    reader->replays &= known == 0;
    for (size_t i = 0; i < logs->member_count; i++)
        logs->members[i].is_voter = false;
    for (uint64_t i = 0; i < match->fact.count; i++) {
        struct member *voter = add_member(logs, match->voters[i]);
        if (voter)
            voter->is_voter = true;
    }
}

static void learn_members(struct log_reader *reader, const struct match *match)
{
    struct logs *logs = reader->logs;
    const struct fact *fact = &match->fact;
    label_member(logs, fact->node, match->node);
    label_member(logs, fact->peer, match->peer);
    label_member(logs, fact->old, match->old);
    struct member *peer = logs_member(logs, fact->peer);
    if (fact->kind == FACT_VOTER && peer)
        peer->is_voter = true;
    if ((fact->kind == FACT_ADDED || fact->kind == FACT_ADDRESS) && peer)
        copy_address(peer->address, match->word);
    if (fact->kind == FACT_START)
        reader->replays = true;
    if (fact->kind == FACT_VOTERS && (fact->count > 0 || logs->format->many_texts))
        learn_voters(reader, match);
}

/* hashicorp/raft first warns of a silent follower when its lease is over. The lease is half of the
 * election timeout, and that is a whole number of seconds: the multiplier. */
static void learn_timeout(struct logs *logs, uint64_t silent_ns)
{
    enum { LATE_MS = 20, MULTIPLIER_MAX = 10 };
    uint64_t multiplier = silent_ns / (NS_PER_S / 2);
    if (multiplier == 0 || multiplier > MULTIPLIER_MAX ||
        silent_ns % (NS_PER_S / 2) > LATE_MS * NS_PER_MS)
        return;
    if (!logs->election_ns || multiplier * NS_PER_S < logs->election_ns)
        logs->election_ns = multiplier * NS_PER_S;
}

static void take_match(void *context, const struct log_format *format, struct match *match)
{
    struct log_reader *reader = context;
    struct logs *logs = reader->logs;
    struct fact *fact = &match->fact;
    if (format->ids == IDS_HEXADECIMAL && strstr(reader->text, "[region ")) {
        free(fact->text); /* TiKV before 3.0 wrote etcd's texts, for thousands of groups */
        return;
    }
    logs->format = format;
    if (!logs->program || !logs->program->mark) {
        logs->program = format->programs;
        while (logs->program->mark && !strstr(reader->text, logs->program->mark))
            logs->program++;
    }
    reader->known++;
    if (fact->kind == FACT_FOLLOWS && !fact->peer)
        fact->kind = FACT_FOLLOWER;
    if (take_setting_of(logs, match) || !reader->stamped ||
        (fact->kind == FACT_LEADER_LOST && !fact->old)) {
        free(fact->text);
        return;
    }
    learn_members(reader, match);
    if (fact->kind == FACT_UNANSWERED)
        learn_timeout(logs, fact->took_ns);
    fact->line = reader->line;
    fact->source = (uint32_t)reader->source;
    fact->at_ns = reader->stamp.at_ns;
    fact->coarse = reader->stamp.grain_ns >= NS_PER_S;
    fact->high_ns = fact->at_ns + reader->stamp.grain_ns - 1;
    logs->prevote |= fact->kind == FACT_PRECANDIDATE;
    if (fact->kind == FACT_NAME) { /* kept for whose line it is: see log_reader_end */
        free(fact->text);
        fact->text = copy_text(match->word);
    } else if (strlen(fact->text) > TEXT_SIZE) {
        char *shorter = allocate(TEXT_SIZE + 1, 1);
        memcpy(shorter, fact->text, TEXT_SIZE);
        free(fact->text);
        fact->text = shorter;
    }
    if (is_weak(fact) && is_repeated(logs, fact))
        return;
    make_place(logs);
    logs->facts[logs->count++] = *fact;
}

/* ---- lines ---- */

/* Without colours, and with \" as " where JSON is in JSON. */
static void copy_line(char line[LINE_SIZE], const char *from, size_t size)
{
    size_t count = 0;
    for (size_t i = 0; i < size && count + 1 < LINE_SIZE; i++) {
        if (from[i] == '\033' && i + 1 < size && from[i + 1] == '[') {
            for (i += 2; i < size && (from[i] == ';' || (from[i] >= '0' && from[i] <= '9')); i++)
                ;
            continue;
        }
        if (from[i] == '\\' && i + 1 < size && from[i + 1] == '"')
            i++;
        line[count++] = from[i] ? from[i] : ' ';
    }
    line[count] = '\0';
}

static void take_stamp(struct log_reader *reader, const char *line)
{
    struct stamp stamp;
    if (!stamp_find(line, &reader->today, &stamp))
        return;
    if (reader->stamped && stamp.at_ns + NS_PER_S < reader->stamp.at_ns)
        reader->backwards++;
    else if (reader->stamped && stamp.at_ns > reader->stamp.at_ns + NS_PER_S)
        reader->forwards++;
    reader->stamp = stamp;
    reader->stamped = true;
    reader->logs->has_zone |= stamp.has_zone;
}

static void read_line(struct log_reader *reader, const char *from, size_t size)
{
    struct matched matched = {reader->logs->format, take_match, reader};
    char label[NAME_SIZE];
    copy_line(reader->text, from, size);
    const char *at = reader->text;
    for (const char *object = at; object;) {
        /* Objects that share a line have a time each. */
        const char *next = strstr(object, "}{\"");
        take_stamp(reader, object);
        label_of(reader->text, label);
        reader->source = source_of(reader->logs, reader, label, 0);
        at = at > object ? at : object;
        while (matcher_read(reader->matcher, object, &at, &matched) && reader->logs->format &&
               reader->logs->format->many_texts)
            ;
        object = next && at ? next + 1 : NULL;
    }
}

static uint64_t count_lines(const char *from, const char *to)
{
    uint64_t count = 0;
    for (; from < to; from++)
        count += *from == '\n';
    return count;
}

/* Whole lines; the last one may lack its newline only at the end of the file. */
static void read_lines(struct log_reader *reader, const char *begin, const char *end)
{
    const char *at = begin, *counted = begin;
    while ((at = matcher_next(reader->matcher, at, end)) != NULL) {
        const char *line = at;
        while (line > begin && line[-1] != '\n')
            line--;
        const char *after = memchr(at, '\n', (size_t)(end - at));
        reader->line += count_lines(counted, line);
        counted = line;
        read_line(reader, line, (size_t)((after ? after : end) - line));
        if (!after)
            break;
        at = after + 1;
    }
    reader->line += count_lines(counted, end);
}

/* The first and the last time in a file say what it covers. */
static void cover(struct log_reader *reader, const char *begin, const char *end, bool from_end)
{
    enum { LINES = 50 };
    const char *line = begin;
    struct stamp *stamp = from_end ? &reader->last : &reader->first;
    if (from_end && end - begin > LINE_SIZE / 2)
        line = end - LINE_SIZE / 2;
    for (int i = 0; line < end && (from_end || i < LINES); i++) {
        const char *after = memchr(line, '\n', (size_t)(end - line));
        struct stamp here;
        copy_line(reader->tail, line, (size_t)((after ? after : end) - line));
        if (stamp_find(reader->tail, &reader->today, &here)) {
            *stamp = here;
            reader->any_stamp = true;
            if (!from_end)
                return;
        }
        line = after ? after + 1 : end;
    }
}

/* ---- files ---- */

static void keep_first_line(struct log_reader *reader, const char *begin, const char *end)
{
    const char *after = memchr(begin, '\n', (size_t)(end - begin));
    size_t size = (size_t)((after ? after : end) - begin);
    size = size < FIRST_LINE_SIZE - 1 ? size : FIRST_LINE_SIZE - 1;
    copy_line(reader->tail, begin, size);
    snprintf(reader->first_line, FIRST_LINE_SIZE, "%.*s", FIRST_LINE_SIZE - 1, reader->tail);
}

/* The first such time after the logs begin, or what is left of the hour in which they do. */
static void add_date(struct stamp *limit, uint64_t first_ns)
{
    const uint64_t hour_ns = 3600 * NS_PER_S, day_ns = 24 * hour_ns;
    if (limit->has_year || !limit->grain_ns)
        return;
    limit->at_ns += first_ns / day_ns * day_ns;
    limit->at_ns += limit->at_ns + hour_ns < first_ns ? day_ns : 0;
    limit->has_year = true;
}

static bool read_blocks(struct log_reader *reader, gzFile file, char *block, struct error *error)
{
    size_t kept = 0;
    bool begun = false;
    for (;;) {
        int got = gzread(file, block + kept, (unsigned)(BLOCK - kept));
        int problem = Z_OK;
        const char *why = gzerror(file, &problem);
        if (got < 0 || (got == 0 && problem == Z_BUF_ERROR))
            return refuse(error,
                          problem == Z_ERRNO ? "cannot read %.300s: %s"
                                             : "%.300s: damaged or cut off gzip file (%s)",
                          reader->path, problem == Z_ERRNO ? strerror(errno) : why);
        const char *begin = block, *end = block + kept + got;
        if (!begun && is_utf16(begin, (size_t)(end - begin)))
            return refuse(error, "%.300s: this file is UTF-16: save it as UTF-8", reader->path);
        if (!begun && end > begin) {
            keep_first_line(reader, begin, end);
            cover(reader, begin, end, false);
            if (reader->any_stamp) {
                struct logs *logs = reader->logs;
                add_date(&logs->since, reader->first.at_ns);
                add_date(&logs->until, logs->since.at_ns ? logs->since.at_ns : reader->first.at_ns);
            }
        }
        begun |= end > begin;
        const char *whole = end;
        while (got > 0 && whole > begin && whole[-1] != '\n')
            whole--;
        if (whole == begin && end - begin == BLOCK)
            whole = end;
        read_lines(reader, begin, whole);
        if (whole > begin)
            cover(reader, begin, whole, true);
        kept = (size_t)(end - whole);
        memmove(block, whole, kept);
        if (got == 0)
            return begun || refuse(error, "%.300s: this file is empty", reader->path);
    }
}

static void formats_text(struct text *text)
{
    for (size_t i = 0; i < log_format_count(); i++)
        text_add(text, "%s%s", i ? ", " : "", log_format_at(i)->help);
}

/* Files that were read, and yet are of no use. */
static bool check_file(const struct log_reader *reader, struct error *error)
{
    struct text formats = {0};
    formats_text(&formats);
    if (!reader->known)
        refuse(error,
               "%.100s: raftsim knows no line of this file; the first is '%.120s'. It reads the "
               "logs of %s",
               reader->path, reader->first_line, text_of(&formats));
    text_close(&formats);
    if (!reader->known)
        return false;
    if (!reader->any_stamp)
        return refuse(error,
                      "%.300s: raftsim finds no time in its lines, such as 2026-03-04T02:10:00 or "
                      "Mar 04 02:10:00; from a journal, fetch them with journalctl -o "
                      "short-iso-precise",
                      reader->path);
    if (reader->backwards > reader->forwards)
        return refuse(error,
                      "%.200s: the newest line comes first; turn it round: tac %.200s | "
                      "raftsim diagnose -",
                      reader->path, reader->path);
    return true;
}

static void begin_file(struct log_reader *reader, const char *path)
{
    struct stat status;
    bool dated = strcmp(path, "-") != 0 && stat(path, &status) == 0;
    reader->path = strcmp(path, "-") == 0 ? "standard input" : path;
    reader->today = date_of((uint64_t)(dated ? status.st_mtime : date_s()) * NS_PER_S);
    reader->file = (uint32_t)reader->logs->file_count++;
    reader->line = 1;
    reader->known = reader->forwards = reader->backwards = 0;
    reader->stamped = reader->any_stamp = reader->replays = false;
}

bool log_reader_read(struct log_reader *reader, const char *path, struct error *error)
{
    begin_file(reader, path);
    errno = 0;
    gzFile file = strcmp(path, "-") == 0 ? gzdopen(dup(STDIN_FILENO), "rb") : gzopen(path, "rb");
    if (!file)
        return refuse(error, "cannot read %.300s: %s", path,
                      errno == ENOENT ? "no such file"
                      : errno         ? strerror(errno)
                                      : "out of memory");
    gzbuffer(file, BLOCK / 4);
    char *block = allocate(BLOCK, 1);
    bool read = read_blocks(reader, file, block, error) && check_file(reader, error);
    free(block);
    gzclose(file);
    struct logs *logs = reader->logs;
    for (size_t i = 0; i < logs->source_count; i++)
        if (logs->sources[i].file == reader->file) {
            logs->sources[i].first_ns = reader->first.at_ns;
            logs->sources[i].last_ns = reader->last.at_ns;
        }
    return read;
}

/* ---- the end ---- */

/* Lines that do not name their member belong to the one that the lines around them name. */
static void find_nodes(struct logs *logs)
{
    uint64_t *latest = allocate(logs->source_count + 1, sizeof *latest);
    for (int pass = 0; pass < 2; pass++) {
        for (size_t i = 0; i < logs->count; i++) {
            struct fact *fact = &logs->facts[pass ? logs->count - 1 - i : i];
            if (fact->kind == FACT_SELF && !fact->node)
                fact->node = fact->peer;
            if (fact->node)
                latest[fact->source] = fact->node;
            else
                fact->node = latest[fact->source];
        }
        memset(latest, 0, logs->source_count * sizeof *latest);
    }
    free(latest);
}

/* ---- groups ---- */

/* Members that no fact names any more. */
static void forget_strangers(struct logs *logs)
{
    size_t kept = 0;
    for (size_t i = 0; i < logs->member_count; i++) {
        uint64_t id = logs->members[i].id;
        bool known = logs->members[i].is_voter;
        for (size_t j = 0; j < logs->count && !known; j++)
            known = logs->facts[j].node == id || logs->facts[j].peer == id;
        if (known)
            logs->members[kept++] = logs->members[i];
    }
    logs->member_count = kept;
}

/* Servers such as TiKV's are in thousands of Raft groups, whose lines are mixed. */
static void choose_group(struct logs *logs)
{
    struct map elections = {0};
    uint64_t most = 0;
    for (size_t i = 0; i < logs->count; i++) {
        const struct fact *fact = &logs->facts[i];
        if (!fact->group || !is_election(fact))
            continue;
        uint64_t *count = map_put(&elections, fact->group, 0, 0);
        logs->group_count += *count == 0;
        if (++*count > most) {
            most = *count;
            logs->group = fact->group;
        }
    }
    map_close(&elections);
    size_t kept = 0;
    for (size_t i = 0; i < logs->count; i++)
        if (!logs->facts[i].group || logs->facts[i].group == logs->group)
            logs->facts[kept++] = logs->facts[i];
        else
            free(logs->facts[i].text);
    logs->count = kept;
    if (logs->group_count > 1)
        forget_strangers(logs);
}

/* Vault has an entry in its log when it first starts, and `vault operator init` runs a Raft of one
 * node before that. Neither is a restart. */
static void find_first_starts(struct logs *logs)
{
    struct later {
        struct fact *start;
        bool initialized;
    } *all = allocate(logs->source_count + 1, sizeof *all);
    size_t first = logs->count;
    for (size_t i = logs->count; i-- > 0;) {
        const struct fact fact = logs->facts[i];
        struct later *later = &all[fact.source];
        if (later->initialized) {
            free(fact.text);
            continue;
        }
        logs->facts[--first] = fact;
        later->initialized = fact.kind == FACT_INITIALIZED;
        if (later->start && (later->initialized || fact.kind == FACT_JOINS))
            later->start->count = 0;
        later->start = fact.kind == FACT_START ? &logs->facts[first] : NULL;
    }
    free(all);
    if (first == 0)
        return;
    logs->count -= first;
    memmove(logs->facts, logs->facts + first, logs->count * sizeof *logs->facts);
    forget_strangers(logs);
}

/* A member that no line names is called after its file. */
static uint64_t nameless(struct logs *logs, const struct source *source)
{
    const char *file = strrchr(source->path, '/');
    const char *name = *source->label ? source->label : file ? file + 1 : source->path;
    uint64_t id = name_hash(name);
    struct member *member = add_member(logs, id);
    if (member) {
        char stem[NAME_SIZE];
        snprintf(stem, sizeof stem, "%.*s", (int)strcspn(name, "."), name);
        copy_name(member->name, stem);
    }
    return id;
}

static void free_source(struct source *source)
{
    free(source->path);
    free(source->label);
}

/* One source a member: a file may hold the lines of several. */
static void split_sources(struct log_reader *reader)
{
    struct logs *logs = reader->logs;
    size_t whole_count = logs->source_count;
    for (size_t i = 0; i < logs->count; i++) {
        struct fact *fact = &logs->facts[i];
        struct source whole = logs->sources[fact->source];
        if (!fact->node)
            fact->node = nameless(logs, &whole);
        reader->file = whole.file;
        reader->path = whole.path;
        reader->stamp.has_year = whole.has_year;
        fact->source = (uint32_t)source_of(logs, reader, whole.label, fact->node);
        logs->sources[fact->source].first_ns = whole.first_ns;
        logs->sources[fact->source].last_ns = whole.last_ns;
    }
    for (size_t i = 0; i < whole_count; i++)
        free_source(&logs->sources[i]);
    logs->source_count -= whole_count;
    memmove(logs->sources, logs->sources + whole_count, logs->source_count * sizeof *logs->sources);
    for (size_t i = 0; i < logs->count; i++)
        logs->facts[i].source -= (uint32_t)whole_count;
}

/* A member whose log does not name it is called as its lines begin, or as its file among others. */
static void name_by_source(struct logs *logs, const struct source *source)
{
    struct member *member = logs_member(logs, source->node);
    const char *slash = strrchr(source->path, '/'), *name = slash ? slash + 1 : source->path;
    char stem[NAME_SIZE];
    if (!member || *member->name || (!*source->label && logs->file_count == 1))
        return;
    snprintf(stem, sizeof stem, "%.*s", (int)strcspn(name, "."), name);
    copy_name(member->name, *source->label ? source->label : stem);
}

/* As people list them; those without a name last, by their addresses. */
static int by_name(const void *a, const void *b)
{
    const struct member *one = a, *other = b;
    if (!*one->name != !*other->name)
        return !*one->name - !*other->name;
    int order =
        strcmp(*one->name ? one->name : one->address, *other->name ? other->name : other->address);
    return order ? order : (one->id > other->id) - (one->id < other->id);
}

/* Says which member each fact is about, and what members are called. */
static void join_facts(struct log_reader *reader)
{
    struct logs *logs = reader->logs;
    choose_group(logs);
    find_first_starts(logs);
    find_nodes(logs);
    if (logs->format && logs->format->terms_before)
        logs_find_terms(logs);
    split_sources(reader);
    for (size_t i = 0; i < logs->count; i++) {
        const struct fact *fact = &logs->facts[i];
        struct member *member = add_member(logs, fact->node);
        if (member && fact->kind == FACT_NAME)
            copy_name(member->name, fact->text);
        if (member)
            member->has_log = true;
    }
    for (size_t i = 0; i < logs->source_count; i++)
        name_by_source(logs, &logs->sources[i]);
    qsort(logs->members, logs->member_count, sizeof *logs->members, by_name);
}

void log_reader_end(struct log_reader *reader)
{
    struct logs *logs = reader->logs;
    if (logs->count)
        join_facts(reader);
    matcher_free(reader->matcher);
    free(reader);
}

void logs_close(struct logs *logs)
{
    for (size_t i = 0; i < logs->count; i++)
        free(logs->facts[i].text);
    for (size_t i = 0; i < logs->source_count; i++)
        free_source(&logs->sources[i]);
    free(logs->facts);
    free(logs->index.entries);
    free(logs->index.earliest_ns);
    free(logs->sources);
    free(logs->members);
    *logs = (struct logs){0};
}

struct short_text member_name(const struct logs *logs, uint64_t id)
{
    const struct member *member = logs_member(logs, id);
    struct short_text text = {{0}};
    if (member && (*member->name || *member->address))
        return short_name(*member->name ? member->name : member->address, 9);
    snprintf(text.text, sizeof text.text, "%.6" PRIx64, id);
    text.text[6] = '\0';
    return text;
}

bool logs_cover(const struct logs *logs, uint64_t id, uint64_t from_ns, uint64_t to_ns)
{
    for (size_t i = 0; i < logs->source_count; i++) {
        const struct source *source = &logs->sources[i];
        uint64_t ahead_ns = (uint64_t)source->ahead_ns;
        if (source->node == id && source->first_ns - ahead_ns <= from_ns &&
            source->last_ns - ahead_ns >= to_ns)
            return true;
    }
    return false;
}
