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
/* Adds the cards for one side, or for A and B. An objective or a harm that decided the verdict gets
 * the first card, or else a missed objective does. Convergence and failover share a card if their
 * figures are equal. */
void add_result_cards(const struct subject *subject, const struct card_side *sides, uint32_t count,
                      struct doc *doc);
/* Returns the value and caption of an objective's result on a card. */
struct web_number objective_on_card(const struct objective_answer *answer);
/* Returns the value and caption of a result that stands beside that of `other`. A cold start never
 * stands beside a failover. */
struct web_number result_on_card(const struct results *own, const struct results *other,
                                 enum result_kind kind);

#endif
