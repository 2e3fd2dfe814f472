/* Two sides, compared seed by seed in every row of the table of harms, and in the expectations that
 * they miss. All commands judge harm by this. */
#ifndef SIM_ANALYSIS_CHANGE_HARMS_H
#define SIM_ANALYSIS_CHANGE_HARMS_H

#include "sim/analysis/change/comparison.h"

/* The rows: those of enum harm_id, then missed expectations. */
enum { ROW_MISSED = HARM_COUNT, HARM_ROWS };
_Static_assert(HARM_ROWS < 32, "a set of rows is one word");

struct harm_change {
    uint64_t runs[2];    /* of A and of B that have it */
    uint64_t against[2]; /* seeds in which that side is the worse one */
    uint64_t unseen;     /* seeds in which B is worse, but A stopped too early to compare with */
    uint64_t unexpected; /* runs of B in which its scenario does not expect it */
    /* One to look at: the first that counts against B, else the first in which B has it. */
    uint64_t seed;
    enum worth worth; /* SAME, BETTER, WORSE or UNSURE */
};

struct harm_comparison {
    const struct runs *runs;
    uint32_t sides[2];
    uint64_t seeds;
    struct harm_change rows[HARM_ROWS];
    /* Runs that stopped early or tested nothing, which may hide any harm. Its worth is UNSURE if B
     * has significantly more of them, else SAME; it is no part of `verdict`. */
    struct harm_change undecided;
    /* Runs with weaker acknowledgements than on the other side; no part of `verdict` either. */
    struct harm_change acks;
    uint32_t ack_risk[2]; /* the highest enum ack_risk of each side */
    uint32_t harms[2];    /* that any run of A, of B has */
    uint32_t outweighed;  /* in any run of either side: see harms_outweighed */
    /* The checks that only B fails because their symptom is gone, and the number of such runs. */
    uint64_t gone, gone_runs;
    enum worth verdict; /* the worst of the rows; BETTER only if none is worse or unsure */
};

/* `tolerance`: the share by which an amount of harm may grow. Whether a run has it is never
 * tolerated, except for a harm that is only too much of a normal thing. */
struct harm_comparison harms_compare(const struct runs *runs, uint32_t before, uint32_t after,
                                     double tolerance);

/* Should advice be withheld for this harm? Its runs may be too few for significance, so one run
 * with a new harm is enough. One that comes by chance may come a little more often by chance. */
bool harm_is_added(const struct harm_change *change, enum harm_id id, uint64_t seeds);
/* The harms of which that is so. */
uint32_t harms_added(const struct harm_comparison *comparison);

/* "data-lost", or "expectations" */
const char *harm_row_name(uint32_t row);
/* "acknowledged data lost", or "checks failed" */
const char *harm_row_title(uint32_t row);
/* Does B have a harm, or miss an expectation, in any run? */
bool harms_remain(const struct harm_comparison *comparison);
/* The row at that place, from 0, if the most serious comes first. */
uint32_t harms_row_at(const struct harm_comparison *comparison, uint32_t place);
/* The row to name in a headline: the most serious one whose result equals the verdict. If the
 * verdict is SAME, the most serious harm that B has. HARM_ROWS: there is no such row. */
uint32_t harms_leading_row(const struct harm_comparison *comparison);
/* Adds "16 of 200 runs lost acknowledged data, compared with none under A"; `before` is "under A".
 */
void harm_change_text(const struct harm_comparison *comparison, uint32_t row, const char *before,
                      struct text *text);
/* Adds a sentence if B misses a check only because its symptom is gone. */
void harms_gone_text(const struct harm_comparison *comparison, struct text *text);
/* One row as JSON. The caller owns it. */
struct cJSON *tree_of_harm_change(const struct harm_comparison *comparison, uint32_t row);

#endif
