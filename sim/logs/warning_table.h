/* Groups the errors and warnings that match no known log pattern. Lines form one group if they have
 * the same words, ignoring numbers, ids, addresses and times. A stack trace belongs to the line
 * before it. If there are too many groups, the least important are dropped. A line that names a
 * known error or an election (reason.h) is included at any log level.
 *
 * A second table summarises the warnings that did match a pattern, by subject and reason. */
#ifndef SIM_LOGS_WARNING_TABLE_H
#define SIM_LOGS_WARNING_TABLE_H

#include "sim/logs/entry.h"
#include "sim/logs/level.h"
#include "sim/logs/reason.h"

/* The kind of problem that an unrecognised line is about (not a Kafka topic). Each of these
 * problems can look like a network failure. */
enum topic { TOPIC_NONE, TOPIC_CERTIFICATES, TOPIC_AUTHORISATION, TOPIC_DISK };

/* The subject of a warning that a pattern matched. */
enum warning_subject { WARNING_OTHER, WARNING_LINK, WARNING_HEARTBEAT, WARNING_SYNC, WARNING_EXIT };
enum warning_subject warning_subject_of(const struct fact *fact);

enum { WRITERS_MAX = 8 };

/* A process that logged some of a group's errors or warnings. */
struct line_writer {
    uint32_t file;
    uint64_t label, unit; /* hashes of its pod or host, and of its container or program */
    uint64_t at_ns;       /* the time of its first line in the group */
    uint64_t last_ns;     /* and of its last */
    uint64_t kafka_node;  /* the Kafka node that the line names, or 0 */
    uint64_t node;        /* the member's id, found once all files are read; 0 if unknown */
};

/* A group of similar errors or warnings. The summary of recognised warnings uses it too. */
struct unrecognised {
    uint64_t group_key, count;
    enum log_level level;
    enum topic topic;
    enum reason reason;
    enum warning_subject subject;
    uint64_t longest_ns; /* the longest heartbeat delay or slow disk write */
    bool is_foreign;     /* from a program none of whose lines were recognised */
    /* The warning is normal after a failover, and is kept only because it shows a failed
     * connection. */
    bool is_routine;
    bool is_about_election;
    bool has_later_lines; /* lines after `last_ns` were counted without reading their times */
    /* The text, place and time of the group's earliest line. */
    char *text, *path;
    uint64_t line;
    struct stamp first; /* grain_ns is 0 if the line has no time */
    uint64_t last_ns;
    struct line_writer writers[WRITERS_MAX]; /* the earliest line's writer comes first */
    size_t writer_count;
};

/* Returns true if the group's lines report no problem, and are kept only because they mention an
 * election. */
static inline bool only_mentions_election(const struct unrecognised *group)
{
    return group->level <= LEVEL_INFO && !group->reason && group->is_about_election;
}

/* A decoded log line, recognised or not, to be checked for errors and warnings. */
struct decoded_line {
    const struct log_entry *entry;
    struct level_mark mark;
    const char *path;
    uint32_t file;
    struct stamp stamp;
    enum reason reason;
    bool is_recognised;    /* a pattern matched it */
    bool is_outside;       /* outside --since and --until */
    uint64_t *line_counts; /* the file's line counts, indexed by enum line_fate */
};

/* How a line was classified. The caller caches this, so that it can count repeats of the line
 * without parsing them. */
struct line_classification {
    enum line_fate fate;
    uint64_t group_key; /* the key of the line's group, or 0 if it is in none */
};

struct warning_table;
struct warning_table *warning_table_new(void);
/* Adds an error, a warning or a continuation of one. Returns false for any other line, which the
 * caller must count. */
bool warning_table_add_unrecognised(struct warning_table *table, const struct decoded_line *line);
/* Adds a recognised line to the summary of warnings, if the line reports a problem. `fact` is the
 * parsed line. */
void warning_table_add_recognised(struct warning_table *table, const struct decoded_line *line,
                                  const struct fact *fact);
/* Returns true if the latest error or warning can still take continuation lines. */
bool warning_table_accepts_continuation(const struct warning_table *table);
/* Ends the latest error or warning, and adds it to its group of similar messages; no more
 * continuation lines can follow. Returns how the latest message was classified. */
struct line_classification warning_table_flush_pending(struct warning_table *table);
void warning_table_count_repeat(struct warning_table *table, uint64_t group_key);
/* Frees the table, and returns its groups. */
struct unrecognised *warning_table_take_groups(struct warning_table *table, size_t *count);

/* Sorts the groups: fatal lines, then errors, warnings and routine lines, each by frequency. Groups
 * from other programs rank lower. */
void warning_groups_sort(struct unrecognised *groups, size_t count);
void warning_groups_free(struct unrecognised *groups, size_t count);

#endif
