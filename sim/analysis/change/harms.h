/* Compares scenarios A and B seed by seed, for each kind of harm and for failed checks. All
 * commands use this comparison to judge harm. */
#ifndef SIM_ANALYSIS_CHANGE_HARMS_H
#define SIM_ANALYSIS_CHANGE_HARMS_H

#include "sim/analysis/change/comparison.h"

/* A comparison has one row per enum harm_id, followed by one row for failed checks. */
enum { ROW_MISSED = HARM_COUNT, HARM_ROWS };
_Static_assert(HARM_ROWS < 32, "a set of rows is one word");

struct harm_change {
    uint64_t runs[2];    /* runs of A and of B with this harm */
    uint64_t against[2]; /* number of seeds on which A is worse, and on which B is worse */
    /* Seeds on which B looks worse, but A's run stopped too early for a comparison. */
    uint64_t unseen;
    uint64_t unexpected; /* runs of B with this harm that its scenario does not expect */
    /* An example seed: the first in which B is worse, or else the first in which B has the harm. */
    uint64_t seed;
    enum rating rating; /* SAME, BETTER, WORSE or UNSURE */
};

struct harm_comparison {
    const struct runs *runs;
    uint32_t sides[2];
    uint64_t seeds;
    struct harm_change rows[HARM_ROWS];
    /* Runs that stopped early or tested nothing, and so may hide any harm. Their rating is
     * UNSURE if B has significantly more of them, and otherwise SAME. They do not affect
     * `verdict`. */
    struct harm_change undecided;
    /* Runs with weaker acknowledgements than the other scenario's run. They do not affect
     * `verdict`. */
    struct harm_change acks;
    uint32_t ack_risk[2]; /* the highest enum ack_risk of A and of B */
    uint32_t harms[2];    /* bit sets of the harms in any run of A and of B */
    /* Bit set of the harms that, in some run, rank as less serious than a long outage. */
    uint32_t outweighed;
    /* `gone` is the bit set of the checks that only B fails, because the problem that they
     * expect no longer occurs. `gone_runs` counts the runs with such a failure. */
    uint64_t gone, gone_runs;
    enum rating verdict; /* the worst rating in `rows`; BETTER only if none is WORSE or UNSURE */
};

/* Compares the harms of two scenarios seed by seed. `tolerance` is the fraction by which the amount
 * of an existing harm may grow. A new harm gets no tolerance, unless it is merely too much of
 * something normal (HARM_EXCESS). */
struct harm_comparison harms_compare(const struct runs *runs, uint32_t before, uint32_t after,
                                     double tolerance);

/* Returns true if the change adds this harm, and so should not be recommended. One run with a new
 * harm is enough, because there may be too few runs for significance. A harm that already occurs at
 * random may become slightly more frequent without counting. */
bool harm_is_added(const struct harm_change *change, enum harm_id id, uint64_t seeds);
/* Returns the bit set of the harms that the change adds, even if not significantly. */
uint32_t harms_added(const struct harm_comparison *comparison);

/* Returns the identifier of a harm, such as "data-lost", or "expectations" for ROW_MISSED. */
const char *harm_row_name(uint32_t row);
/* Returns the title of a harm, such as "acknowledged data lost", or "checks failed" for
 * ROW_MISSED. */
const char *harm_row_title(uint32_t row);
/* Does B have a harm, or miss an expectation, in any run? */
bool harms_remain(const struct harm_comparison *comparison);
/* Returns the index in `rows` of the harm ranked `place` by seriousness; 0 is the most
 * serious. */
uint32_t harms_row_by_seriousness(const struct harm_comparison *comparison, uint32_t place);
/* Returns the index in `rows` of the harm to name in a headline, or HARM_ROWS if there is none.
 * It is the most serious harm whose rating equals the verdict. If the verdict is SAME, it is B's
 * most serious harm. */
uint32_t harms_headline_row(const struct harm_comparison *comparison);
/* Appends a clause such as "16 of 200 runs lost acknowledged data, compared with none under A". In
 * this example, `before` is "under A". */
void harm_change_text(const struct harm_comparison *comparison, uint32_t row, const char *before,
                      struct text *text);
/* Appends a sentence if B fails a check only because the problem that the check expects is gone. */
void harms_symptom_gone_text(const struct harm_comparison *comparison, struct text *text);
/* Returns the comparison of one harm as JSON. The caller owns the result. */
struct cJSON *harm_change_to_json(const struct harm_comparison *comparison, uint32_t row);

#endif
