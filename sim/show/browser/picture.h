/* Writes one run as an HTML page, with a lane for each node, messages as arrows, and the cause of
 * each event. This module packs the data; the code that draws it is in sim/show/pages/picture/. */
#ifndef SIM_SHOW_BROWSER_PICTURE_H
#define SIM_SHOW_BROWSER_PICTURE_H

#include <cjson/cJSON.h>

#include "sim/show/output.h"

/* One trace event on the page. `flags` holds bits of `enum recorded_flag`. `cause` and `besides`
 * are the 1-based positions of up to two events that caused this one, or 0. */
struct picture_record {
    uint64_t at_us; /* time since the page's start; records are sorted by it */
    uint64_t term;
    uint64_t entry;      /* see recorded_event */
    uint32_t node, peer; /* 1-based positions in the page's JSON list "nodes", or 0 */
    /* The event's short label and its description, as positions in the page's JSON lists "words"
     * and "sentences". */
    uint32_t word, sentence;
    uint32_t cause, besides;
    uint8_t kind, message, flags; /* `kind`: enum record_kind; `message`: enum raft_message_kind */
};

enum picture_process { PROCESS_ABSENT, PROCESS_DOWN, PROCESS_BLOCKED, PROCESS_RUNS };

/* A node's state from `at_us` on. Pages made from real logs have no states. */
struct picture_state {
    uint64_t at_us;  /* states are sorted by this time */
    uint64_t due_us; /* when its election timer fires; 0 if stopped or unknown */
    uint64_t term;
    uint64_t last, last_term; /* index and term of its last log entry */
    uint64_t commit;
    uint32_t node, vote, lead;
    uint8_t process, role; /* enum picture_process, enum raft_role */
    uint8_t member;        /* 0: no member; 1: a learner; 2: a voter */
    bool left_out;         /* the timer and log fields were not recorded */
};

/* The content of a page: a run, or the logs of a real cluster. */
struct picture_page {
    const char *name, *description;
    /* The page's JSON metadata. Its list "sentences" holds the descriptions of events. Its list
     * "words" holds short labels, such as the reason why a vote was refused. */
    cJSON *facts;
    const struct picture_record *records;
    size_t count;
    const struct picture_state *states;
    size_t state_count;
    const char *steps;    /* escaped HTML that follows the verdict, or NULL */
    const char *sections; /* escaped HTML for the end of the page, or NULL */
};
/* Adds the names of node states, trace event kinds and message kinds. The page's script needs
 * them to decode the numbers in its data. */
void picture_add_names(cJSON *metadata);
bool picture_write_page(const struct picture_page *page, const char *path, struct error *error);

#endif
