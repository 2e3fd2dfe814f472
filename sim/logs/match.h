/* Finds the text patterns of all log formats in a stream of bytes, and reads their fields.
 *
 * Most bytes of a log are irrelevant, so the search skips ahead (Wu-Manber): a table gives, for
 * each pair of bytes, the least distance to the next possible match. */
#ifndef SIM_LOGS_MATCH_H
#define SIM_LOGS_MATCH_H

#include "sim/base/text.h"
#include "sim/logs/log.h"

enum { WORD_SIZE = 128, VOTERS_MAX = 32, LABEL_SIZE = 128 };

/* The result of matching one pattern. Only `fact` is stored long-term; `word` and `voters` are
 * not. */
struct match {
    struct fact fact;
    char word[WORD_SIZE];
    uint64_t voters[VOTERS_MAX];
    /* The members' names if their ids are not hexadecimal numbers; otherwise "". */
    char node[LABEL_SIZE], peer[LABEL_SIZE], old[LABEL_SIZE];
    const char *host; /* points into the line, or is NULL */
    const char *end;  /* the end of the match in the line; another may follow */
};

/* Returns a phrase that users can grep for to find lines of this kind, or "" if the format has no
 * such lines. It is the longest literal part of the first such pattern. */
struct short_text log_search_phrase(const struct log_format *format, enum fact_kind kind);

/* Parses the voters' ids from a FACT_VOTERS line, and returns their number. Returns 0 if the stored
 * text does not list them all. */
uint32_t log_parse_voters(const struct log_format *format, const struct fact *fact,
                          uint64_t voters[VOTERS_MAX]);

struct matcher;

struct matcher *matcher_new(void);
/* Creates a matcher for one format, including the patterns that only `raftsim live` uses. */
struct matcher *matcher_new_for_live_run(const struct log_format *format);
void matcher_free(struct matcher *matcher);

/* matcher_read finds the first position from `*at` on where a pattern matches, calls `take` for
 * each match there, and returns their number. If `only` is set, other formats are ignored. */
struct matched {
    const struct log_format *only;
    void (*take)(void *context, const struct log_format *format, struct match *match);
    void *context;
};
size_t matcher_read(const struct matcher *matcher, const char *line, const char **at,
                    const struct matched *matched);

#endif
