#include "sim/logs/match.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/quantity.h"
#include "sim/logs/alias.h"
#include "sim/logs/reason.h"

/* A pattern's "needle" is its longest literal part. The search looks for the first HEAD bytes of
 * each needle. */
enum { HEAD = 8, NEEDLES_MAX = 512, BUCKETS = 256 };
/* How many bytes before its longest literal part a match may begin. This leaves room for a Kafka
 * topic name of up to 249 characters. */
enum { REACH = 400 };

struct needle {
    const char *begin; /* points into the pattern, which is a string literal */
    size_t size;
    const struct log_format *format;
    const struct log_text *text;
    uint16_t next; /* the next needle in the bucket, or 0; needles count from 1 */
};

struct matcher {
    /* How many bytes the search may skip ahead, given the last two of the HEAD bytes at the current
     * position. 0 means that a needle may begin at this position. */
    uint8_t shift[1 << 16];
    uint16_t buckets[BUCKETS];
    uint16_t count;
    struct needle needles[NEEDLES_MAX + 1];
};

static size_t byte_pair_at(const char *at)
{
    return (size_t)(unsigned char)at[0] << 8 | (unsigned char)at[1];
}

static size_t bucket_of(const char *head)
{
    uint64_t word;
    memcpy(&word, head, sizeof word);
    return (size_t)(word * UINT64_C(0x9e3779b97f4a7c15) >> 56);
}

static bool is_alphanumeric(char c)
{
    return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

/* Returns true if a pattern's field, such as {term}, begins here. "{Name:" is literal text. */
static bool starts_field(const char *at)
{
    return at[0] == '{' && (at[1] == '}' || (at[1] >= 'a' && at[1] <= 'z'));
}

/* Returns the length of a pattern's literal text up to its next {field} or its end. */
static size_t literal_size(const char *at)
{
    size_t size = 0;
    while (at[size] && !starts_field(at + size))
        size++;
    return size;
}

static void find_longest_literal(const char *text, struct needle *needle)
{
    needle->size = 0;
    while (*text) {
        size_t size = literal_size(text);
        if (size > needle->size) {
            needle->size = size;
            needle->begin = text;
        }
        text += size;
        if (*text)
            text = strchr(text, '}') + 1;
    }
}

/* Trims spaces and punctuation from both ends, so that users can search for the phrase. */
static void trim_literal(struct needle *needle)
{
    while (needle->size && strchr(" ]", *needle->begin)) {
        needle->begin++;
        needle->size--;
    }
    while (needle->size && strchr(" ([:", needle->begin[needle->size - 1]))
        needle->size--;
}

struct short_text log_search_phrase(const struct log_format *format, enum fact_kind kind)
{
    struct short_text phrase = {{0}};
    const struct log_text *text = format->texts;
    while (text->text && text->kind != kind)
        text++;
    struct needle longest = {0};
    for (const char *at = text->text; at && *at;) {
        struct needle here = {.begin = at, .size = literal_size(at)};
        at += here.size;
        if (*at)
            at = strchr(at, '}') + 1;
        trim_literal(&here);
        if (here.size > longest.size && is_alphanumeric(*here.begin))
            longest = here;
    }
    /* Copy as many whole words as fit. */
    size_t size = longest.size;
    if (size >= sizeof phrase.text)
        for (size = sizeof phrase.text - 1; size && longest.begin[size] != ' '; size--)
            ;
    if (size)
        memcpy(phrase.text, longest.begin, size);
    return phrase;
}

static void add_pattern(struct matcher *matcher, const struct log_format *format,
                        const struct log_text *text)
{
    struct needle needle = {.format = format, .text = text};
    find_longest_literal(text->text, &needle);
    must(needle.size >= HEAD && matcher->count < NEEDLES_MAX);
    for (size_t i = 0; i + 1 < HEAD; i++) {
        uint8_t *shift = &matcher->shift[byte_pair_at(needle.begin + i)];
        uint8_t least = (uint8_t)(HEAD - 2 - i);
        *shift = *shift < least ? *shift : least;
    }
    /* Append to the bucket, so that patterns are tried in table order. */
    uint16_t *last = &matcher->buckets[bucket_of(needle.begin)];
    while (*last)
        last = &matcher->needles[*last].next;
    *last = ++matcher->count;
    matcher->needles[matcher->count] = needle;
}

static void add_patterns(struct matcher *matcher, const struct log_format *format,
                         const struct log_text *texts)
{
    for (const struct log_text *text = texts; text && text->text; text++)
        add_pattern(matcher, format, text);
}

static struct matcher *empty_matcher(void)
{
    struct matcher *matcher = allocate(1, sizeof *matcher);
    memset(matcher->shift, HEAD - 1, sizeof matcher->shift);
    return matcher;
}

/* Creates a matcher with the patterns of all log formats. */
struct matcher *matcher_new(void)
{
    struct matcher *matcher = empty_matcher();
    for (size_t i = 0; i < log_format_count(); i++)
        add_patterns(matcher, log_format_at(i), log_format_at(i)->texts);
    return matcher;
}

struct matcher *matcher_new_for_live_run(const struct log_format *format)
{
    struct matcher *matcher = empty_matcher();
    add_patterns(matcher, format, format->live_texts);
    add_patterns(matcher, format, format->texts);
    return matcher;
}

void matcher_free(struct matcher *matcher)
{
    free(matcher);
}

static bool is_needle_at(const struct needle *needle, const char *at, const char *end)
{
    return (size_t)(end - at) >= needle->size && memcmp(at, needle->begin, needle->size) == 0;
}

/* Returns the first position from `at` on where a pattern may match, or NULL. */
static const char *matcher_next_candidate(const struct matcher *matcher, const char *at,
                                          const char *end)
{
    while (end - at >= HEAD) {
        uint8_t shift = matcher->shift[byte_pair_at(at + HEAD - 2)];
        if (shift) {
            at += shift;
            continue;
        }
        for (uint16_t i = matcher->buckets[bucket_of(at)]; i; i = matcher->needles[i].next)
            if (is_needle_at(&matcher->needles[i], at, end))
                return at;
        at++;
    }
    return NULL;
}

/* ---- fields ---- */

static int digit_value(char c, unsigned base)
{
    int digit = c >= '0' && c <= '9' ? c - '0' : c >= 'a' && c <= 'f' ? c - 'a' + 10 : 99;
    return digit < (int)base ? digit : -1;
}

static bool read_number(const char **at, unsigned base, uint64_t *number)
{
    const char *begin = *at;
    *number = 0;
    for (int digit; (digit = digit_value(**at, base)) >= 0; (*at)++) {
        if (*number > (UINT64_MAX - (uint64_t)digit) / base)
            return false;
        *number = *number * base + (uint64_t)digit;
    }
    return *at > begin && !is_alphanumeric(**at);
}

/* Returns the length up to the next blank, quote, comma or closing bracket. */
static size_t word_size(const char *at)
{
    return strcspn(at, " \t\",}])");
}

/* Reads a member's name or address, skipping `prefix` if present. `prefix` may be NULL. */
static bool read_name(const char **at, const char *prefix, uint64_t *id, char label[LABEL_SIZE])
{
    if (prefix && strncmp(*at, prefix, strlen(prefix)) == 0)
        *at += strlen(prefix);
    /* An IPv6 address is in brackets. "[::]" could be any member. */
    size_t size = **at == '[' ? 1 + strspn(*at + 1, "0123456789abcdefABCDEF:") : 0;
    bool is_ipv6 = size > 3 && strncmp(*at + size, "]:", 2) == 0;
    size = is_ipv6 ? size + 1 + word_size(*at + size + 1) : word_size(*at);
    size -= size && (*at)[size - 1] == ':'; /* as in "to 10.0.0.1:8300: connection refused" */
    if (size >= LABEL_SIZE || !(is_ipv6 || is_alphanumeric(**at)))
        return false;
    memcpy(label, *at, size);
    label[size] = '\0';
    *id = address_hash(label);
    *at += size;
    return true;
}

/* Reads a member's id or name, as the format writes it, into `*id`. `label` gets its name for
 * display, except for a hexadecimal id. */
static bool read_member(const char **at, const struct log_format *format, uint64_t *id,
                        char label[LABEL_SIZE])
{
    const enum log_ids ids = format->ids;
    if (ids == IDS_NAMES)
        return read_name(at, format->name_prefix, id, label);
    if (!read_number(at, ids == IDS_HEXADECIMAL ? 16 : 10, id))
        return false;
    if (ids != IDS_HEXADECIMAL)
        snprintf(label, LABEL_SIZE, "%s%" PRIu64, *id < 10000 ? "node " : "", *id);
    *id += ids == IDS_FROM_ZERO; /* shift 0-based ids, because raftsim uses 0 for "no member" */
    return true;
}

/* Reads a Go duration, such as "1m2.5s", "1.501768079s" or "487.594µs". */
static bool read_duration(const char **at, uint64_t *ns)
{
    char text[64];
    size_t size = 0;
    for (; is_alphanumeric(**at) || **at == '.' || (unsigned char)**at >= 0x80; (*at)++) {
        if (size + 1 >= sizeof text)
            return false;
        if ((unsigned char)**at >= 0x80 && (unsigned char)(*at)[1] >= 0x80)
            text[size++] = 'u', (*at)++; /* a micro sign, of either kind, has two bytes */
        else
            text[size++] = **at;
    }
    text[size] = '\0';
    return duration_parse(text, ns);
}

/* Returns the last port in an error, which is the peer's, as in "read tcp
 * 10.0.0.1:41822->10.0.0.2:2380: ". */
static uint16_t peer_port_in(const char *error)
{
    uint16_t port = 0;
    for (const char *at = error; (at = strchr(at, ':')) != NULL;) {
        uint64_t number;
        at++;
        if (read_number(&at, 10, &number) && number <= UINT16_MAX)
            port = (uint16_t)number;
    }
    return port;
}

/* Returns the length of an error message, which ends at the end of the line or at its closing
 * quote. The message may contain quotes itself, as in: Get "http://10.0.0.2:2380/version": dial
 * tcp. */
static size_t error_size(const char *at)
{
    size_t size = 0;
    for (bool inner = false; at[size] && at[size] != '\n'; size++) {
        if (at[size] != '"')
            continue;
        if (!inner && (!size || !strchr(" \\[", at[size - 1])))
            break;
        inner = !inner;
    }
    return size;
}

/* Reads an error message, and stores its classified reason and the peer's port in the match. */
static void read_error_reason(const char **at, struct match *match)
{
    char error[1024];
    size_t size = error_size(*at);
    snprintf(error, sizeof error, "%.*s", (int)size, *at);
    match->fact.reason = (uint8_t)reason_of_error(error);
    match->fact.port =
        /* Ignore the port in a DNS error: it is the resolver's, not the peer's. */
        match->fact.reason == REASON_NAME ? 0 : peer_port_in(error);
    *at += size;
}

/* Reads the error of a failed connection attempt. Replaces REASON_GONE by REASON_FAILED, and
 * REASON_SILENT by REASON_TIMEOUT. The original reasons would imply that the peer exited or went
 * silent just now, which a failed attempt does not show. */
static void read_connect_error(const char **at, struct match *match)
{
    read_error_reason(at, match);
    if (match->fact.reason == REASON_GONE)
        match->fact.reason = REASON_FAILED;
    if (match->fact.reason == REASON_SILENT)
        match->fact.reason = REASON_TIMEOUT;
}

static void read_word(const char **at, char *word)
{
    size_t size = word_size(*at);
    size_t kept = size < WORD_SIZE ? size : WORD_SIZE - 1;
    memcpy(word, *at, kept);
    word[kept] = '\0';
    *at += size;
}

/* Reads a host. Returns false for a plain word, as in another program's "failed to resolve URL". */
static bool read_host(const char **at, struct match *match)
{
    size_t size = word_size(*at);
    match->host = *at;
    *at += size;
    return strcspn(match->host, ":0123456789") < size;
}

/* Reads a list of decimal ids, separated by blanks or commas. It may be empty. */
static bool read_voters(const char **at, enum log_ids ids, struct match *match)
{
    uint64_t id;
    while (!strchr(")]", **at)) {
        if (!read_number(at, 10, &id))
            return false;
        if (match->fact.count < VOTERS_MAX)
            match->voters[match->fact.count++] = id + (ids == IDS_FROM_ZERO);
        *at += strspn(*at, ", ");
    }
    return true;
}

/* Reads the voters' ids from a map such as "{1=GRANTED, 2=VoterState(id=2, ..)}". */
static bool read_voter_map(const char **at, enum log_ids ids, struct match *match)
{
    uint64_t id;
    *at += **at == '{';
    for (const char *begin = *at; **at && **at != '}'; (*at)++) {
        const char *end = *at;
        if ((end == begin || end[-1] == ' ') && read_number(&end, 10, &id) && *end == '=' &&
            match->fact.count < VOTERS_MAX)
            match->voters[match->fact.count++] = id + (ids == IDS_FROM_ZERO);
    }
    if (!**at) /* the line was cut off */
        match->fact.count = 0;
    return true;
}

static uint64_t *numeric_field_by_name(struct fact *fact, const char *name, size_t size)
{
    const struct {
        const char *name;
        uint64_t *field;
    } fields[] = {
        {"term", &fact->term},           {"old_term", &fact->old_term},
        {"log_term", &fact->log_term},   {"log_index", &fact->log_index},
        {"peer_term", &fact->peer_term}, {"peer_last", &fact->peer_last},
        {"count", &fact->count},         {"group", &fact->group},
    };
    for (size_t i = 0; i < countof(fields); i++)
        if (strlen(fields[i].name) == size && memcmp(fields[i].name, name, size) == 0)
            return fields[i].field;
    return NULL;
}

static bool name_equals(const char *name, size_t size, const char *known)
{
    return strlen(known) == size && memcmp(name, known, size) == 0;
}

/* Parses the value of the pattern field `name`, such as "term", into `match`, and advances `*at`.
 * Returns false if the text is not a valid value. */
static bool read_field(const struct log_format *format, const char *name, size_t size,
                       const char **at, struct match *match)
{
    struct fact *fact = &match->fact;
    uint64_t *number = numeric_field_by_name(fact, name, size);
    if (number)
        return read_number(at, 10, number);
    if (name_equals(name, size, "node"))
        return read_member(at, format, &fact->node, match->node);
    if (name_equals(name, size, "peer"))
        return read_member(at, format, &fact->peer, match->peer);
    if (name_equals(name, size, "old"))
        return read_member(at, format, &fact->old, match->old);
    if (name_equals(name, size, "took"))
        return read_duration(at, &fact->took_ns);
    if (name_equals(name, size, "voters"))
        return read_voters(at, format->ids, match);
    if (name_equals(name, size, "ballots"))
        return read_voter_map(at, format->ids, match);
    if (name_equals(name, size, "host"))
        return read_host(at, match);
    if (name_equals(name, size, "reason")) {
        read_error_reason(at, match);
    } else if (name_equals(name, size, "refusal")) {
        read_connect_error(at, match);
    } else if (name_equals(name, size, "message")) {
        read_word(at, match->word);
        fact->by_reply = strstr(match->word, "Resp") != NULL;
        fact->by_leader = !fact->by_reply && !strstr(match->word, "Vote");
        fact->prevote |= strstr(match->word, "PreVote") != NULL;
    } else if (name_equals(name, size, "granted")) {
        read_word(at, match->word);
        if (strcmp(match->word, "false") == 0)
            fact->kind = FACT_REFUSAL;
    } else {
        must(name_equals(name, size, "word"));
        read_word(at, match->word);
    }
    return true;
}

/* Returns where the pattern's next literal part occurs in the line, or NULL. Used to match {}. */
static const char *find_literal(const char *at, const char *text)
{
    size_t size = literal_size(text);
    for (; *at; at++)
        if (strncmp(at, text, size) == 0)
            return at;
    return NULL;
}

/* Returns true if the pattern `text` matches exactly at `at`, and fills the match's fields. */
static bool match_pattern_at(const struct log_format *format, const char *text, const char *at,
                             struct match *match)
{
    while (*text) {
        size_t size = literal_size(text);
        if (strncmp(at, text, size) != 0)
            return false;
        at += size;
        text += size;
        if (!*text)
            break;
        const char *name = text + 1;
        text = strchr(text, '}') + 1;
        if (text - name == 1) {
            if (!(at = find_literal(at, text)))
                return false;
        } else if (!read_field(format, name, (size_t)(text - name) - 1, &at, match)) {
            return false;
        }
    }
    match->end = at;
    return true;
}

/* Returns true if `key` is at `at`. An underscore in the key also matches a space. */
static bool is_key_at(const char *at, const char *key, size_t size)
{
    for (size_t i = 0; i < size; i++)
        if (at[i] != key[i] && !(key[i] == '_' && at[i] == ' '))
            return false;
    return true;
}

/* Returns the value of a key in a structured line, or NULL. Accepts "key":"value", "key":value,
 * key=value and key: value. */
static const char *find_value_of_key(const char *line, const char *key, size_t size)
{
    for (const char *at = line; *at; at++) {
        const char *end = at + size;
        if (!is_key_at(at, key, size) ||
            (at > line && (is_alphanumeric(at[-1]) || at[-1] == '-' || at[-1] == '_')))
            continue;
        end += *end == '"';
        if (*end != ':' && *end != '=')
            continue;
        /* Skip a word that only looks like a key, as "leader" does in "since we have a leader:
         * from=..". */
        bool spaced = *end == ':' && end[1] == ' ';
        end += spaced ? 2 : 1;
        if (spaced && end[strspn(end, "abcdefghijklmnopqrstuvwxyz-_")] == '=')
            continue;
        return end + strspn(end, "[\"");
    }
    return NULL;
}

uint32_t log_parse_voters(const struct log_format *format, const struct fact *fact,
                          uint64_t voters[VOTERS_MAX])
{
    struct match match = {0};
    const char *at = find_value_of_key(fact->text, "voters", strlen("voters"));
    if (!at)
        return 0;
    at += *at == '(';
    if (!read_voters(&at, format->ids, &match) || !*at || match.fact.count != fact->count)
        return 0;
    memcpy(voters, match.voters, sizeof match.voters);
    return (uint32_t)fact->count;
}

static uint8_t reason_by_name(const char *name, size_t size)
{
    enum reason reason = 0;
    while (!name_equals(name, size, reason_name(reason)))
        reason++;
    return (uint8_t)reason;
}

/* Fills the match from the keys of a structured line. `fields` lists FIELD=KEY pairs, such as
 * "peer=remote-peer-id took=took". A missing key leaves its field unchanged. */
static void read_keyed_fields(const struct log_format *format, const char *fields, const char *line,
                              struct match *match)
{
    while (fields && *fields) {
        const char *name = fields, *equals = strchr(fields, '=');
        size_t size = strcspn(equals + 1, " ");
        const char *value = find_value_of_key(line, equals + 1, size);
        if (name_equals(name, (size_t)(equals - name), "because"))
            match->fact.reason = reason_by_name(equals + 1, size);
        else if (value)
            read_field(format, name, (size_t)(equals - name), &value, match);
        fields = equals + 1 + size;
        fields += *fields == ' ';
    }
}

/* Matches a whole pattern, given that its longest literal part (the needle) was found at `at`. The
 * match may begin earlier in the line, so this tries each start, the nearest first. */
static bool match_around_needle(const struct needle *needle, const char *line, const char *at,
                                struct match *match)
{
    const char *least = at - line > REACH ? at - REACH : line;
    for (const char *begin = at;; begin--) {
        if (begin == line || !is_alphanumeric(begin[-1]) || !is_alphanumeric(*begin)) {
            *match = (struct match){
                .fact = {.kind = (uint8_t)needle->text->kind, .prevote = needle->text->prevote}};
            if (match_pattern_at(needle->format, needle->text->text, begin, match) &&
                match->end > at) {
                read_keyed_fields(needle->format, needle->text->fields, begin, match);
                match->fact.text = copy_text(begin);
                if (match->host && match->host - begin <= UINT16_MAX)
                    match->fact.host_at = (uint16_t)(match->host - begin);
                return true;
            }
        }
        if (begin == least || needle->begin == needle->text->text)
            return false;
    }
}

/* Finds the next place in the line where a pattern matches, and passes each match there to
 * `matched->take`. Returns the number of matches. */
size_t matcher_read(const struct matcher *matcher, const char *line, const char **at,
                    const struct matched *matched)
{
    const char *end = line + strlen(line);
    size_t count = 0;
    while (count == 0 && (*at = matcher_next_candidate(matcher, *at, end)) != NULL) {
        const char *first = NULL, *after = *at + 1;
        for (uint16_t i = matcher->buckets[bucket_of(*at)]; i; i = matcher->needles[i].next) {
            const struct needle *needle = &matcher->needles[i];
            struct match match;
            /* The first matching pattern wins. If several table rows have that same pattern, each
             * of them yields a match. */
            if ((matched->only && matched->only != needle->format) ||
                (first && strcmp(first, needle->text->text) != 0) ||
                !is_needle_at(needle, *at, end) || !match_around_needle(needle, line, *at, &match))
                continue;
            first = needle->text->text;
            after = match.end > after ? match.end : after;
            matched->take(matched->context, needle->format, &match);
            count++;
        }
        *at = after;
    }
    return count;
}
