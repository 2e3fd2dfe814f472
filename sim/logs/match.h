/* Finds the texts of all log formats in a stream of bytes, and reads their fields.
 *
 * Most bytes of a log are noise, so the search looks at one pair of bytes in several (Wu and
 * Manber): a table says for each pair how far the next known text is away at least. */
#ifndef SIM_LOGS_MATCH_H
#define SIM_LOGS_MATCH_H

#include "sim/base/text.h"
#include "sim/logs/log.h"

enum { WORD_SIZE = 128, VOTERS_MAX = 32, LABEL_SIZE = 128 };

/* What one text of one line says. `word` and `voters` are fields that facts do not keep. */
struct match {
    struct fact fact;
    char word[WORD_SIZE];
    uint64_t voters[VOTERS_MAX];
    /* What members are called where their ids are no hexadecimal numbers; else "". */
    char node[LABEL_SIZE], peer[LABEL_SIZE], old[LABEL_SIZE];
    const char *host; /* in the line, or NULL */
    const char *end;  /* in the line: what follows may hold another text */
};

/* Words to search a log for: the longest literal part of the first text of that kind. Empty if the
 * format has none. */
struct short_text log_phrase(const struct log_format *format, enum fact_kind kind);

/* The ids that a fact of the kind VOTERS lists. Returns how many; 0 if its text lacks some. */
uint32_t log_voters(const struct log_format *format, const struct fact *fact,
                    uint64_t voters[VOTERS_MAX]);

struct matcher;

struct matcher *matcher_new(void);
/* For one format, with its `live_texts`. */
struct matcher *matcher_new_live(const struct log_format *format);
void matcher_free(struct matcher *matcher);

/* The first place from `at` on where a known text may be, or NULL. */
const char *matcher_next(const struct matcher *matcher, const char *at, const char *end);

/* Every text that the line has at its first known place, from `*at` on: tells `take` of each.
 * Returns how many. `only`: of this format, or NULL. */
struct matched {
    const struct log_format *only;
    void (*take)(void *context, const struct log_format *format, struct match *match);
    void *context;
};
size_t matcher_read(const struct matcher *matcher, const char *line, const char **at,
                    const struct matched *matched);

#endif
