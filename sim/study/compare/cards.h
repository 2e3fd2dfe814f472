/* The row of cards below a page's head: the subject of the verdict, the three results, and the
 * clients' wait. */
#ifndef SIM_STUDY_COMPARE_CARDS_H
#define SIM_STUDY_COMPARE_CARDS_H

#include "sim/show/gnuplot/web.h"
#include "sim/show/subject.h"
#include "sim/study/sweep/sweep.h"

/* The runs of one scenario. */
struct card_side {
    const struct results *results;
    const struct objective_answers *objectives;
    const struct sweep *sweep; /* NULL if the runs with each harm were not counted */
};

struct card_side card_side_of_sweep(const struct sweep *sweep);
/* Returns what the page of one scenario opens with: the subject of its verdict, or else the longest
 * failover. Without one, it is the clients' wait or the terms, unless nothing happened after the
 * cold start. */
struct subject subject_of_page(struct subject of_verdict, const struct results *results,
                               const struct scenario *scenario);
/* Returns true if a page with this subject is about the first election. */
bool is_about_cold_start(const struct subject *subject, const struct results *results,
                         const struct scenario *scenario);
/* Adds the cards for one side, or for A and B. The subject gets the first card, and a missed
 * objective comes next unless the subject has a card of its own. Convergence and failover share a
 * card if their figures are equal.
 *
 * `quoted` has the two figures that a comparison's verdict quotes, or is NULL. It comes first,
 * unless the subject's card has them. */
void add_result_cards(const struct subject *subject, const struct web_tile *quoted,
                      const struct card_side *sides, uint32_t count, struct doc *doc);
/* Returns the value and caption of an objective's result on a card. */
struct web_number objective_on_card(const struct objective_answer *answer);
/* Returns the value and caption of a result that stands beside that of `other`. A cold start never
 * stands beside a failover. */
struct web_number result_on_card(const struct results *own, const struct results *other,
                                 enum result_kind kind);

#endif
