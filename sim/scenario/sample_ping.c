#include "sim/scenario/sample_ping.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "sim/base/paths.h"
#include "sim/base/quantity.h"
#include "sim/config/syntax/outline.h"

#define NUMBER "0123456789.,"
/* ping prints "ms" like this in Kabyle, Russian and Ukrainian, Georgian, Chinese and Japanese. */
#define TRANSLATED_MS "mts мс მწმ 毫秒 ミリ秒"

/* Returns the text after `mark` in the line, or NULL. */
static const char *text_after(const char *line, const char *mark)
{
    const char *at = strstr(line, mark);
    return at ? at + strlen(mark) : NULL;
}

static bool any_line_matches(const struct sample_file *file, bool (*matches)(const char *line))
{
    for (const char *line = file->text; line < file->end; line = sample_next_line(line))
        if (!sample_is_blank_or_comment(line, false) && matches(line))
            return true;
    return false;
}

/* Returns the number at `at` if "ms" follows it in any language, or else a cell of size 0. */
static struct sample_cell number_followed_by_ms(const char *line, const char *at)
{
    size_t size = strspn(at, NUMBER);
    const char *unit = at + size + (at[size] == ' ');
    bool is_ms = starts_with(unit, "ms") || is_among(TRANSLATED_MS, unit, strcspn(unit, " \t("));
    return (struct sample_cell){line, at, is_ms ? size : 0};
}

/* Handles a reply that lacks a time. On the last line it is skipped, because the output was cut off
 * there. Anywhere else it is an error. */
static bool skip_truncated_reply(struct sample_file *file, const char *line)
{
    for (const char *next = sample_next_line(line); next < file->end; next = sample_next_line(next))
        if (!sample_is_blank_or_comment(next, false))
            return sample_refuse(file, (struct sample_cell){line, line, 0},
                                 "expected a ping reply with a time and its unit");
    file->is_cut = true;
    return true;
}

/* ---- ping ---- */

/* Returns the number in "time=0.4 ms" or "time<1ms", or a cell of size 0. */
static struct sample_cell reply_time(const char *line)
{
    struct sample_cell time = {line, line, 0};
    for (const char *at = line; !time.size && (at = strpbrk(at, "=<")) != NULL;)
        time = number_followed_by_ms(line, ++at);
    return time;
}

static bool is_ping_reply(const char *line)
{
    return strstr(line, " ttl=") || strstr(line, " ttl =") || strstr(line, " TTL=") ||
           strstr(line, " time=") || strstr(line, " time<");
}

static bool is_ping_banner(const char *line)
{
    return strncasecmp(line, "ping", strlen("ping")) == 0 &&
           (strstr(line, " bytes") || starts_with(line, "PING "));
}

/* Counts the packets of one run of ping. Linux prints nothing for a lost packet, and an interrupted
 * ping may print no summary. So losses are inferred from the summary, the sequence numbers or the
 * failure lines. */
struct ping {
    uint64_t replies, failures;
    uint64_t transmitted; /* packets sent, according to the summary */
    uint64_t span;        /* count of sequence numbers from the first to the highest */
    uint16_t highest;     /* highest sequence number so far; it wraps around */
};

/* Returns the packets sent minus the replies, or the failures if the number sent is unknown. */
static uint64_t lost_packets(const struct ping *ping)
{
    uint64_t sent = max_u64(ping->transmitted, ping->span);
    return sent ? sent - min_u64(sent, ping->replies) : ping->failures;
}

/* Updates the count of sent or failed pings from one line of output. */
static void count_requests(struct ping *ping, const char *line)
{
    static const char *const marks[] = {"seq=", "_seq =", "_seq ", " pořadí="};
    const char *seq = NULL;
    for (size_t i = 0; !seq && i < countof(marks); i++)
        seq = text_after(line, marks[i]);
    if (seq) {
        uint16_t number = (uint16_t)strtoul(seq, NULL, 10);
        uint16_t ahead = ping->span ? (uint16_t)(number - ping->highest) : 1;
        if (ahead <= INT16_MAX) {
            ping->span += ahead;
            ping->highest = number;
        }
    } else if (strstr(line, " packets transmitted")) {
        ping->transmitted += strtoull(line, NULL, 10);
    } else if (ends_with(line, ".") && !is_ping_banner(line)) {
        ping->failures++; /* Windows has no sequence numbers: "Request timed out." */
    }
}

/* Adds the time of each ping reply to the samples, and counts lost and duplicate packets. */
static bool read_ping(struct sample_file *file)
{
    struct ping ping = {0};
    uint64_t ns;
    for (const char *line = file->text; line < file->end; line = sample_next_line(line)) {
        struct sample_cell time = reply_time(line);
        if (sample_is_blank_or_comment(line, false))
            continue;
        if (duration_parse(line, &ns))
            return sample_refuse(file, time, "expected a ping reply, not a duration alone");
        if (!time.size && is_ping_reply(line) && !strstr(line, "DUP!")) {
            if (!skip_truncated_reply(file, line))
                return false;
            break;
        }
        if (is_ping_banner(line)) {
            file->lost += lost_packets(&ping);
            ping = (struct ping){0};
        }
        uint64_t span = ping.span;
        count_requests(&ping, line);
        /* Count duplicate replies. A localised ping translates "(DUP!)", so also count a reply that
         * contains "!)" and does not advance the sequence number. */
        if (strstr(line, "DUP!") || (time.size && strstr(line, "!)") && ping.span == span)) {
            file->duplicates++;
        } else if (time.size) {
            ping.replies++;
            file->bounds += time.at[-1] == '<';
            if (!sample_add(file, time))
                return false;
        }
    }
    file->lost += lost_packets(&ping);
    return true;
}

/* ---- fping ---- */

/* Returns where the time begins in an fping reply, or NULL. A reply looks like "db : [0], 64 bytes,
 * 1.5 ms (1.5 avg, 0% loss)", or with -e, "db is alive (1.5 ms)". */
static const char *fping_time(const char *line)
{
    return text_after(line, strstr(line, " : [") ? " bytes, " : " is alive (");
}

static bool is_fping_reply(const char *line)
{
    return fping_time(line) != NULL;
}

/* Returns true for a summary line of fping -C, such as "db : 1.50 - 2.25". It lists each reply's
 * time, and is the only source of times if -q hides the replies. */
static bool is_fping_list(const char *line)
{
    const char *gap = line + strcspn(line, " "), *list = gap + strspn(gap, " ");
    return starts_with(list, ": ") && !list[1 + strspn(list + 1, "0123456789.- ")] &&
           strchr(list + 2, ' ');
}

static bool is_fping_line(const char *line)
{
    return is_fping_reply(line) || is_fping_list(line) || strstr(line, " : xmt/rcv/");
}

/* Adds the times on the summary lines of fping -C to the samples, and counts each "-" as a lost
 * packet. Fails if there are no times. */
static bool read_fping_lists(struct sample_file *file)
{
    for (const char *line = file->text; line < file->end; line = sample_next_line(line))
        for (const char *rest = !sample_is_blank_or_comment(line, false) && is_fping_list(line)
                                    ? text_after(line, " : ")
                                    : NULL;
             rest;) {
            struct sample_cell time = sample_next_cell(line, &rest, ' ');
            if (sample_is_missing(time))
                file->lost++;
            else if (!sample_add(file, time))
                return false;
        }
    return file->count ||
           refuse(&file->error,
                  "%.100s: this output of fping has no times of single replies; run fping with -C",
                  file->name);
}

/* Adds the time of each fping reply to the samples, and counts lost and duplicate packets. */
static bool read_fping_replies(struct sample_file *file)
{
    struct ping ping = {0};
    for (const char *line = file->text; line < file->end; line = sample_next_line(line)) {
        const char *at = fping_time(line), *sent = text_after(line, "xmt/rcv/%loss = ");
        if (sample_is_blank_or_comment(line, false))
            continue;
        ping.transmitted += sent ? strtoull(sent, NULL, 10) : 0;
        ping.failures += strstr(line, "], timed out") || strstr(line, " is unreachable");
        file->duplicates += strstr(line, " : duplicate for [") != NULL;
        if (!at)
            continue;
        struct sample_cell time = number_followed_by_ms(line, at);
        if (!(time.size ? sample_add(file, time) : skip_truncated_reply(file, line)))
            return false;
    }
    ping.replies = file->count;
    file->lost = lost_packets(&ping);
    return true;
}

/* ---- ioping ---- */

/* Recognises an ioping line, such as "4 KiB >>> . (ext4 /dev/sda1): request=2 time=388.1 us". Each
 * time has its own unit. */
static bool is_ioping_line(const char *line)
{
    return strstr(line, "): request=") != NULL;
}

/* Adds the time of each ioping request to the samples, and counts warm-up and read requests. */
static bool read_ioping(struct sample_file *file)
{
    for (const char *line = file->text; line < file->end; line = sample_next_line(line)) {
        if (sample_is_blank_or_comment(line, false) || !is_ioping_line(line))
            continue;
        const char *at = text_after(line, " time="), *unit = at ? at + strspn(at, NUMBER " ") : "";
        size_t size = strcspn(unit, " \t");
        if (!at || !is_among("ns us ms s min", unit, size))
            return skip_truncated_reply(file, line);
        file->warmups += strstr(unit, "(warmup)") != NULL;
        file->reads += strstr(line, " <<< ") != NULL;
        if (!sample_add(file, (struct sample_cell){line, at, (size_t)(unit - at) + size}))
            return false;
    }
    return true;
}

/* ---- choosing the format ---- */

/* Returns true if any line looks like the output of ping, fping or ioping. */
bool sample_file_is_ping_output(const struct sample_file *file)
{
    return any_line_matches(file, is_ping_reply) || any_line_matches(file, is_fping_line);
}

/* Reads the samples from the output of ping, fping or ioping. Fails if the scenario gives a
 * "column", or a "unit" other than ms. */
bool sample_ping_read(struct sample_file *file)
{
    if (file->wanted.column || file->wanted.position ||
        (file->wanted.unit_ns && file->wanted.unit_ns != NS_PER_MS))
        return refuse(&file->error, "%.100s is not a table, so remove \"column\" and \"unit\"",
                      file->name);
    file->unit_ns = NS_PER_MS;
    file->columns = 1; /* makes sample_add accept the decimal comma of some locales */
    file->round_trips = !any_line_matches(file, is_ioping_line);
    file->subject = file->round_trips ? SAMPLES_OF_NETWORK : SAMPLES_OF_DISK;
    if (!file->round_trips)
        return read_ioping(file);
    if (any_line_matches(file, is_fping_reply))
        return read_fping_replies(file);
    return any_line_matches(file, is_ping_reply) ? read_ping(file) : read_fping_lists(file);
}
