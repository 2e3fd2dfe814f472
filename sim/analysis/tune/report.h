/* What `raftsim tune` tells: the recommendation first, then the curve that it rests on. */
#ifndef SIM_ANALYSIS_TUNE_REPORT_H
#define SIM_ANALYSIS_TUNE_REPORT_H

#include <cjson/cJSON.h>

#include "sim/analysis/tune/tune.h"
#include "sim/show/gnuplot/draw.h"

struct tune_report {
    const struct tune *tune;
    const char *program, *file;
    const struct settings *settings;
    const char *flags; /* those that were given and matter: " --seeds 1..9" */
};

void tune_page(const struct tune_report *report, FILE *out);
/* "raftsim-tune/1". The caller owns it. */
cJSON *tune_tree(const struct tune_report *report);
/* Draws two pictures into the folder, PREFIX-failover and PREFIX-unplanned.
 * `report`: a struct tune_report. */
enum drawn tune_draw(const void *report, const char *folder, const char *prefix,
                     struct error *error);

/* ---- words.c ---- */

/* "150-285 ms" */
struct short_text timeout_words(const struct raft_options *timers);
/* How many of the failovers had a split vote: "14.1"; "-": no leader ever rose that could crash. */
struct short_text split_percent(const struct candidate *candidate);
/* "KEEP", "CHANGE", or what is missed. */
const char *advice_word(const struct tune *tune);
/* Adds a sentence: why this one is not recommended; nothing if it has no flaw. */
void add_flaw(const struct tune *tune, const struct candidate *one, struct text *text);
/* Adds the gravest harm of the scenario under its present timers, if it has any. */
void add_harm(const struct tune *tune, struct text *text);
/* Adds a sentence or two: what is in the way of shorter timeouts; what longer ones cost. */
void add_why_not_shorter(const struct tune *tune, struct text *text);
void add_why_not_longer(const struct tune *tune, struct text *text);
/* Adds why the figures may be better than the real cluster's: constant or invented delays. */
void add_too_good(const struct tune *tune, struct text *text);
/* Adds --set for a network whose latency varies, if all links are alike. */
void add_jitter_flag(const struct tune *tune, struct text *text);
/* Adds what the figures rest on, and what they do not know. */
void add_basis(const struct tune *tune, struct text *text);
/* Adds the command that makes all of it again; the one that tries the recommendation on new
 * seeds, if it is a change. */
void add_again(const struct tune_report *report, struct text *text);
void add_check(const struct tune_report *report, struct text *text);

#endif
