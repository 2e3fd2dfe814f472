/* Reads the logs of a cluster's members in one pass. Lines about elections are parsed and kept
 * (struct fact). All other lines are only counted, so memory does not grow with the files. */
#ifndef SIM_LOGS_LOGS_H
#define SIM_LOGS_LOGS_H

#include "sim/base/text.h"
#include "sim/logs/log.h"
#include "sim/logs/stamp.h"
#include "sim/logs/warning_table.h"

enum { NAME_SIZE = 256 };

/* The lines of one member in one file. A file of `docker compose logs` has several. */
struct log_source {
    char *path;
    /* The pod or host, and the container or program, as given by a log collector such as kubectl or
     * journald. Each is "" if unknown. */
    char *label, *unit;
    uint32_t file;
    uint64_t node;
    uint64_t first_ns, last_ns; /* the times of its first and last line, on its own clock */
    int64_t ahead_ns;           /* how far its clock is ahead of the common clock */
    uint64_t reboot_line;       /* the line that marks its host's latest reboot, or 0 */
    bool is_newest_first;
    bool has_year;
    bool is_nameless; /* no line gives the member's id, so `node` is made up */
    bool is_mixed;    /* may hold several members' lines; used only while reading */
};

/* A file that was skipped, and why. */
struct skipped {
    char *path, *why;
};

/* A member of the cluster, as its own log or another member's describes it. */
struct member {
    uint64_t id;
    char name[NAME_SIZE];     /* "" if only the id is known */
    char address[NAME_SIZE];  /* or "" */
    char endpoint[NAME_SIZE]; /* the address with its domain and port */
    struct short_text shown;  /* the name shortened for tables */
    bool has_log;
    bool is_voter; /* at the end of the logs */
};

/* A sign that a log which was taken for one member's mixes several members: its lines begin with
 * different unrecognised text, such as "web1 >" and "web2 >" (prefix.h). `line` is the first line
 * that shows this, and `prefixes` holds the two texts. */
struct merged {
    uint64_t node; /* 0 if there is no such line */
    uint64_t line;
    uint32_t source;
    char prefixes[2][NAME_SIZE];
};

/* The index of the parsed lines, for search.h. */
struct log_index {
    struct index_entry *entries;
    uint64_t *earliest_ns; /* for each position, the least low_ns from there on */
    uint64_t kinds;        /* one bit for each kind of fact that occurs */
    uint64_t longest_stall_ns;
};

struct logs {
    /* The period to report: the values of --since and --until. A value that was not given has a
     * grain_ns of 0. A time of day without a date refers to the day on which the logs begin, or to
     * the next day if the time is over an hour before their start. If both values are given,
     * --until takes its day from --since in the same way. */
    struct stamp since, until;
    const struct log_format *format; /* the same for all files */
    const struct log_program *program;
    /* The parsed lines. They are grouped by log until logs_order merges them by time. */
    struct fact *facts;
    size_t count, room;
    struct log_index index;
    struct log_source *sources;
    size_t source_count, source_room;
    struct member *members;
    size_t member_count, member_room;
    struct voter_list *lists; /* the distinct lists of voters in the logs */
    size_t list_count, list_room;
    size_t file_count; /* without those that were skipped */
    struct skipped *skipped;
    size_t skipped_count, skipped_room;
    /* The errors and warnings that no pattern matched, the most important first. */
    struct unrecognised *unrecognised;
    size_t unrecognised_count;
    struct unrecognised *warnings; /* warnings that a pattern did match */
    size_t warning_count;
    uint64_t line_counts[FATE_COUNT]; /* the number of input lines in each category */
    /* The serial number of the input line that was last counted as dropped, so that a line with
     * several matches is counted once. */
    uint64_t last_dropped_line;
    struct merged merged;
    size_t unowned_count; /* lines that were dropped because their writer is unknown */
    size_t group_count;   /* Raft groups in the logs; only the busiest is kept */
    uint64_t group;
    uint64_t forgotten_ns; /* earlier lines were dropped to save memory; 0 if none were */
    /* The cluster's settings, or 0 if no log gives them. */
    uint64_t heartbeat_ns, election_ns;
    bool prevote, prevote_known;
    char version[NAME_SIZE];
    bool has_zone; /* times are UTC; if false, they are in the logs' unknown zone */
};

/* Reads log files into a `struct logs`. */
struct log_reader;
struct log_reader *log_reader_new(struct logs *logs);
/* Reads a file, a folder or an archive; "-" is standard input. Returns false if the path cannot be
 * opened, or holds too many files, archives nested too deeply or one that expands too much. */
bool log_reader_read(struct log_reader *reader, const char *path, struct error *error);
/* Finishes reading and frees the reader; call it after the last file. Assigns the lines to members,
 * and infers missing terms. Returns false if no file was usable or the members' lines cannot be
 * told apart. Even then, `logs` gets its line counts and its unrecognised errors. */
bool log_reader_finish(struct log_reader *reader, struct error *error);

/* Puts the parsed lines of all logs in one order, on one clock. Then lets the format correct lines
 * whose meaning depends on their neighbours (log_format.refine). */
void logs_order(struct logs *logs);
/* Infers the term of each parsed line that does not state one (terms.c). First turns gossip
 * announcements of a leader into "follows" lines, and classifies campaigns as pre-votes or real
 * candidacies. */
void logs_find_terms(struct logs *logs);

/* Returns true if the parsed line says that a node began a campaign or a pre-vote, or became
 * leader. */
static inline bool is_election(const struct fact *fact)
{
    return fact->kind == FACT_CANDIDATE || fact->kind == FACT_PRECANDIDATE ||
           fact->kind == FACT_CAMPAIGN || fact->kind == FACT_LEADER;
}

static inline uint64_t logs_line_count(const struct logs *logs)
{
    uint64_t count = 0;
    for (enum line_fate fate = 0; fate < FATE_COUNT; fate++)
        count += logs->line_counts[fate];
    return count;
}

void logs_close(struct logs *logs);

/* Returns the member with this id, or NULL. */
struct member *logs_member(const struct logs *logs, uint64_t id);
/* Returns a member's name for sentences and JSON. Falls back to its address, then its id. */
const char *full_name(const struct logs *logs, uint64_t id);
/* Like full_name, but shortened for tables. Different names stay different. */
struct short_text member_name(const struct logs *logs, uint64_t id);
/* Returns the corrected time of the member's last line of any kind, or 0 if it has no log. Id 0
 * stands for all members. */
uint64_t last_logged_ns(const struct logs *logs, uint64_t id);
/* Returns true if one of the member's logs spans the whole interval, after correcting its clock. */
bool member_log_covers(const struct logs *logs, uint64_t id, uint64_t from_ns, uint64_t to_ns);

#endif
