/* Strips envelopes: the text that log collectors put around a program's line. Envelopes may be
 * nested.
 *
 * The table lists each tool, its envelope, and the source code that the envelope was checked
 * against. raftsim's tests do not run the tools; they wrap real logs in these forms.
 *
 *   journalctl      TIME [HOST] PROGRAM[PID]: LINE, or MESSAGE      systemd, logs-show.c
 *   syslog          the same with [FACILITY.LEVEL], and RFC 5424    Vector's tests, for RFC 5424
 *   docker logs     TIME LINE, or the field "log" of json-file      moby, jsonlogbytes.go
 *   compose         SERVICE | LINE                                  compose, formatter/logs.go
 *   /var/log/pods   TIME stderr F LINE; P marks a part              containerd, io/logger.go
 *   kubectl         [pod/POD/CONTAINER] LINE                        kubectl, logs.go
 *   stern           [NAMESPACE] POD CONTAINER [TIME] LINE, or JSON  stern, cmd.go
 *   logcli          TIME {LABELS} LINE, or JSON                     Loki, logcli/output
 *   Grafana         JSON, CSV or text                               logs/utils.ts, download.ts
 *   aws logs tail   text                                            aws-cli, tail.py
 *
 * Not checked against their code: kubectl --timestamps, Loki's API, Logs Insights, and
 * Elasticsearch and Kibana apart from Kibana's dateFormat. */
#include "sim/logs/envelope.h"

#include <string.h>
#include <strings.h>

#include "sim/base/quantity.h"
#include "sim/logs/line.h"
#include "sim/logs/loose_json.h"
#include "sim/logs/record.h"

enum { ENVELOPES_MAX = 6 };

/* Returns the length of the run of letters, digits and "-_./@" at `at`. */
static size_t name_length(const char *at)
{
    size_t size = 0;
    for (char c; (c = at[size]) != '\0'; size++)
        if (!is_digit(c) && !((c | ' ') >= 'a' && (c | ' ') <= 'z') && c != '-' && c != '_' &&
            c != '.' && c != '/' && c != '@')
            break;
    return size;
}

static const char *skip_blanks(const char *at)
{
    while (*at == ' ' || *at == '\t')
        at++;
    return at;
}

static void copy_origin_name(char name[ORIGIN_SIZE], const char *word, size_t size)
{
    size = min_u64(size, ORIGIN_SIZE - 1);
    memcpy(name, word, size);
    name[size] = '\0';
}

/* Returns true for a log level's name in any case, or for any single capital letter. */
static bool is_level_word(const char *word, size_t size)
{
    static const char *const levels[] = {"trace",   "debug", "info",  "notice", "warn",
                                         "warning", "error", "fatal", "crit",   "debg"};
    for (size_t i = 0; i < countof(levels); i++)
        if (strlen(levels[i]) == size && strncasecmp(levels[i], word, size) == 0)
            return true;
    return size == 1 && *word >= 'A' && *word <= 'Z';
}

/* Returns true if the text looks like the start of the program's own line, rather than a
 * collector's prefix. That means a JSON object or a timestamp, as in "[2026-..." and
 * "raft2026/...". */
static bool starts_program_line(const char *at, const struct date *today)
{
    struct stamp stamp;
    at += *at == '[' ? 1 : strncmp(at, "raft", 4) == 0 ? 4 : 0;
    return (at[0] == '{' && at[1] == '"') || stamp_read(&at, today, &stamp);
}

/* If the text begins with `shape`, in which 0 matches any digit, skips it and returns true. */
static bool skip_pattern(const char **at, const char *shape)
{
    size_t size = 0;
    for (; shape[size]; size++)
        if (shape[size] == '0' ? !is_digit((*at)[size]) : (*at)[size] != shape[size])
            return false;
    *at += size;
    return true;
}

/* Each strip_* function returns the text inside its envelope, or NULL if the line is not in one. */

/* Strips Docker Compose's prefix, such as "etcd1 | ". Stores the service in `entry`. */
static const char *strip_compose_prefix(const char *at, struct log_entry *entry,
                                        const struct date *today)
{
    size_t size = name_length(at);
    const char *bar = skip_blanks(at + size);
    if (!size || *bar != '|')
        return NULL;
    /* Do not mistake capnslog's level, as in "W | ", for a service name. It is a service only if a
     * timestamp or JSON follows. */
    if (is_level_word(at, size) && bar <= at + size + 1 &&
        !starts_program_line(skip_blanks(bar + 1), today))
        return NULL;
    copy_origin_name(entry->origin.label, at, size);
    return bar + 1;
}

/* Strips kubectl's prefix, such as "[pod/etcd-0/etcd] ", and stores the pod and container in
 * `entry`. Returns the rest of the line, or NULL if it has no such prefix. */
static const char *strip_kubectl_prefix(const char *at, struct log_entry *entry)
{
    if (strncmp(at, "[pod/", 5) != 0)
        return NULL;
    const char *pod = at + 5, *end = pod + name_length(pod), *slash = strchr(pod, '/');
    if (*end != ']' || !slash || slash > end)
        return NULL;
    copy_origin_name(entry->origin.label, pod, (size_t)(slash - pod));
    copy_origin_name(entry->origin.unit, slash + 1, (size_t)(end - slash - 1));
    return end + 1;
}

/* Strips stern's "[NAMESPACE] POD CONTAINER ", the "STREAM " of aws logs tail, or grep's "FILE:".
 * Stores the names in `entry`. */
static const char *strip_name_prefix(const char *at, struct log_entry *entry,
                                     const struct date *today)
{
    const char *words[3];
    for (size_t count = 0; count < countof(words); count++) {
        size_t size = name_length(at);
        bool is_file = count == 0 && at[size] == ':' && memchr(at, '.', size);
        bool is_prose = *at >= 'A' && *at <= 'Z' && strcspn(at, "/-_.0123456789") >= size;
        if (!size || (at[size] != ' ' && !is_file) || is_level_word(at, size) || is_prose)
            return NULL;
        words[count] = at;
        at = skip_blanks(at + size + 1);
        /* stern --timestamps=short has neither year nor zone, so its time is skipped. */
        if (!skip_pattern(&at, "00-00 00:00:00 ") && !starts_program_line(at, today))
            continue;
        const char *label = words[count ? count - 1 : 0];
        copy_origin_name(entry->origin.label, label, name_length(label));
        copy_origin_name(entry->origin.unit, words[count], count ? size : 0);
        return at;
    }
    return NULL;
}

/* Strips syslog's "HOST PROGRAM[PID]: " after the time. Either the host or the PID may be missing,
 * and BusyBox has "FACILITY.LEVEL " before the program. Stores the host and program in `entry`. */
static const char *strip_syslog_header(const char *at, struct log_entry *entry)
{
    size_t host = name_length(at), address = strspn(at, "0123456789abcdefABCDEF:.");
    if (address > host + 1 && at[address] == ' ' && memchr(at + host + 1, ':', address - host - 1))
        host = address; /* an IPv6 address */
    bool has_host = at[host] == ' ';
    if (!host || (!has_host && at[host] != '[') || is_level_word(at, host))
        return NULL;
    const char *program = has_host ? at + host + 1 : at;
    size_t facility = name_length(program);
    if (has_host && program[facility] == ' ' && memchr(program, '.', facility))
        program += facility + 1;
    const char *end = program + name_length(program), *colon = end;
    if (*colon == '[') {
        colon += 1 + strspn(colon + 1, "0123456789");
        colon += *colon == ']';
    }
    if (end == program || colon[0] != ':' || (colon[1] != ' ' && colon[1] != '\0'))
        return NULL;
    if (has_host)
        copy_origin_name(entry->origin.label, at, host);
    copy_origin_name(entry->origin.unit, program, (size_t)(end - program));
    return colon + 1;
}

/* Strips RFC 5424's "HOST PROGRAM PID ID DATA " after the time. DATA is "-" or in brackets. Stores
 * the host and program in `entry`. */
static const char *strip_rfc5424_header(const char *at, struct log_entry *entry)
{
    for (int i = 0; i < 4; i++) {
        size_t size = strcspn(at, " ");
        if (i < 2)
            copy_origin_name(i ? entry->origin.unit : entry->origin.label, at, size);
        at = skip_blanks(at + size);
    }
    if (*at == '-')
        return at + 1;
    while (*at == '[') {
        while (*at && *at != ']')
            at += at[0] == '\\' && at[1] ? 2 : 1;
        at += *at == ']';
    }
    return at;
}

/* Strips a container runtime's "stdout F " after the time. P instead of F marks a partial line. */
static const char *strip_cri_tags(const char *at)
{
    bool is_one = (strncmp(at, "stdout ", 7) == 0 || strncmp(at, "stderr ", 7) == 0) &&
                  (at[7] == 'F' || at[7] == 'P') && (at[8] == ' ' || !at[8]);
    return is_one ? at + 8 : NULL;
}

/* Strips logcli's labels after the time, such as {pod="etcd-0", container="etcd"}. Stores the known
 * ones in `entry`. */
static const char *strip_logcli_labels(const char *at, struct log_entry *entry)
{
    struct record_fields record = {.entry = entry};
    if (*at++ != '{')
        return NULL;
    while (*at != '}') {
        char name[ORIGIN_SIZE], value[ORIGIN_SIZE];
        size_t size = name_length(at);
        if (at[size] != '=' || at[size + 1] != '"')
            return NULL;
        const char *end = at + size + 2;
        while (*end && *end != '"')
            end += end[0] == '\\' && end[1] ? 2 : 1;
        if (!*end)
            return NULL;
        copy_origin_name(name, at, size);
        copy_origin_name(value, at + size + 2, (size_t)(end - at) - size - 2);
        struct field_use use = field_use_by_name(name);
        if (use.role != FIELD_LINE)
            record_add_field(&record, use, value);
        at = skip_blanks(end + 1 + (end[1] == ','));
    }
    return skip_blanks(at + 1);
}

/* Stores a collector's timestamp. An inner wrapper's time replaces an outer one's, because the
 * inner time is closer to when the program wrote the line. But a time without a zone, such as
 * syslog's, never replaces a time with a zone. */
static void store_collector_time(struct log_entry *entry, const struct stamp *stamp)
{
    if (stamp->has_zone || !entry->received.has_zone)
        entry->received = *stamp;
}

/* Strips a collector's prefix that begins with a timestamp. Stores that time and any origin in
 * `entry`. */
static const char *strip_timed_envelope(const char *at, struct log_entry *entry,
                                        const struct date *today)
{
    struct stamp stamp;
    size_t priority = *at == '<' ? strspn(at + 1, "0123456789") : 0;
    at += priority && at[priority + 1] == '>' ? priority + 2 : 0;
    bool is_rfc5424 = priority && strncmp(at, "1 ", 2) == 0;
    at += is_rfc5424 ? 2 : 0;
    if (is_rfc5424 && skip_pattern(&at, "- ")) /* the sender has no clock */
        return strip_rfc5424_header(at, entry);
    if (!stamp_read(&at, today, &stamp) || (*at != ' ' && *at != '\t'))
        return NULL;
    at = skip_blanks(at);
    const char *inner = is_rfc5424 ? strip_rfc5424_header(at, entry) : strip_cri_tags(at);
    inner = inner ? inner : starts_program_line(at, today) ? at : strip_syslog_header(at, entry);
    inner = inner ? inner : strip_logcli_labels(at, entry);
    inner = inner ? inner : strip_name_prefix(at, entry, today);
    if (inner)
        store_collector_time(entry, &stamp);
    return inner;
}

/* Strips the prefix of journalctl -o short-full and -o with-unit: "Thu 2026-12-17 21:24:08 CET HOST
 * PROGRAM[PID]: ". Stores the time, host and program in `entry`. */
static const char *strip_journal_full_prefix(const char *at, struct log_entry *entry,
                                             const struct date *today)
{
    struct stamp stamp;
    if (name_length(at) != 3 || at[3] != ' ' || *at < 'F' || *at > 'W')
        return NULL;
    at += 4;
    if (!stamp_read(&at, today, &stamp) || *at != ' ')
        return NULL;
    if (!stamp.has_zone) {
        stamp.has_zone = strncmp(at, " UTC ", 5) == 0;
        at += 1 + strcspn(at + 1, " ");
    }
    /* -o verbose has a cursor here. Drop the line, so that its timestamp is not mistaken for one
     * that the program logged. */
    if (strncmp(at, " [s=", 4) == 0)
        return at + strlen(at);
    const char *inner = strip_syslog_header(skip_blanks(at), entry);
    if (inner)
        store_collector_time(entry, &stamp);
    return inner;
}

/* Strips the journalctl formats that have no usable date. Stores any host and program in
 * `entry`. */
static const char *strip_undated_journal_prefix(const char *at, struct log_entry *entry)
{
    if (strncmp(at, "MESSAGE=", 8) == 0) /* -o export, -o verbose */
        return at + 8;
    if (strncmp(at, "data: {", 7) == 0) /* -o json-sse */
        return at + 6;
    if (*at == '\036') /* -o json-seq */
        return at + 1;
    if (*at == '[') { /* -o short-monotonic, -o short-delta */
        at += 1 + strspn(at + 1, "0123456789. <>*");
        return skip_pattern(&at, "] ") ? strip_syslog_header(at, entry) : NULL;
    }
    at += strcspn(at, " "); /* a month in the user's language */
    if (!skip_pattern(&at, " 00 00:00:00"))
        return NULL;
    skip_pattern(&at, ".000000");
    return strip_syslog_header(skip_blanks(at), entry);
}

/* Removes ANSI colour codes and restores tabs. rsyslog writes the escape character as #033 and a
 * tab as #011. */
static void remove_colours(char *line)
{
    char *to = strpbrk(line, "\033#");
    if (!to)
        return;
    for (const char *at = to; *at;) {
        size_t escape = *at == '\033' ? 1 : strncmp(at, "#033", 4) == 0 ? 4 : 0;
        if (escape && at[escape] == '[') {
            at += escape + 1 + strspn(at + escape + 1, "0123456789;");
            at += *at != '\0';
        } else if (strncmp(at, "#011", 4) == 0) {
            *to++ = '\t';
            at += 4;
        } else {
            *to++ = *at++;
        }
    }
    *to = '\0';
}

/* Fills `part` from a line of Docker's json-file log, or returns false for another format. Only the
 * last part of a split line ends with a newline. */
static bool parse_docker_part(const char *line, const char *end, struct line_part *part)
{
    struct json_item log, stream;
    if (strncmp(line, "{\"log\":", 7) != 0 || !json_next(&line, &log) || *log.value != '"' ||
        log.end - log.value < 2 || !json_next(&line, &stream) || stream.end > end ||
        strcmp(stream.key, "stream") != 0)
        return false;
    *part = (struct line_part){.text = log.value + 1,
                               .end = log.end - 1,
                               .is_error = strncmp(stream.value, "\"stderr", 7) == 0,
                               .is_last = strncmp(log.end - 3, "\\n", 2) == 0};
    return true;
}

bool envelope_parse_part(const char *line, const char *end, struct line_part *part)
{
    enum { TIME_SIZE = 40, TAGS = sizeof " stderr P " - 1 };
    if (*line == '{')
        return parse_docker_part(line, end, part);
    const char *tags = memchr(line, ' ', min_u64((size_t)(end - line), TIME_SIZE));
    if (!tags || end - tags < TAGS || !strip_cri_tags(tags + 1))
        return false;
    *part = (struct line_part){.text = tags + TAGS,
                               .end = end - (end[-1] == '\n'),
                               .is_error = tags[4] == 'e',
                               .is_last = tags[8] == 'F',
                               .is_tagged = true};
    return true;
}

bool envelope_strip(struct log_entry *entry, const struct date *today)
{
    line_replace_unicode_spaces(entry->line);
    char *line = entry->line;
    for (int i = 0; i < ENVELOPES_MAX; i++) {
        remove_colours(line);
        const char *at = skip_blanks(line);
        if (at[0] == '{' && *skip_blanks(at + 1) == '"') {
            char json[LINE_SIZE];
            memcpy(json, at, strlen(at) + 1);
            enum log_record_kind kind = record_read(json, entry);
            if (kind != LOG_RECORD_ENVELOPE)
                return kind == LOG_RECORD_PROGRAM;
            continue;
        }
        const char *inner = strip_timed_envelope(at, entry, today);
        inner = inner ? inner : strip_compose_prefix(at, entry, today);
        inner = inner ? inner : strip_kubectl_prefix(at, entry);
        inner = inner ? inner : strip_journal_full_prefix(at, entry, today);
        inner = inner ? inner : strip_undated_journal_prefix(at, entry);
        inner = inner ? inner : strip_name_prefix(at, entry, today);
        if (!inner)
            break;
        inner += *inner == ' ';
        memmove(line, inner, strlen(inner) + 1);
    }
    return true;
}
