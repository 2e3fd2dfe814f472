#include "sim/study/compare/cards.h"

#include <string.h>

#include "sim/show/clients.h"
#include "sim/show/objectives.h"
#include "sim/show/run_judgement.h"
#include "sim/show/setup.h"
#include "sim/study/compare/limit_charts.h"
#include "sim/study/sweep/page.h"

#define FAILOVER_METRIC "failover.total_ms"
#define TERMS_METRIC "terms.begun"

struct card_side card_side_of_sweep(const struct sweep *sweep)
{
    return (struct card_side){&sweep->results, &sweep->objectives, sweep};
}

static bool has_action_after_cold_start(const struct results *results,
                                        const struct scenario *scenario)
{
    if (results->raft.unconverged || results->partitions.unconverged)
        return false;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct item *item = &scenario->items[i];
        if (!item->at_given)
            return true;
        uint64_t end_ns = distribution_median(&item->at) +
                          (item->for_given ? distribution_median(&item->length) : 0);
        if (value_ms(end_ns).number > results->cold_starts.p50.ms)
            return true;
    }
    return false;
}

bool is_about_cold_start(const struct subject *subject, const struct results *results,
                         const struct scenario *scenario)
{
    if (results_main_failover(results))
        return false;
    return (subject->measure && starts_with(subject->measure, "startup.")) ||
           !has_action_after_cold_start(results, scenario);
}

struct subject subject_of_page(struct subject of_verdict, const struct results *results,
                               const struct scenario *scenario)
{
    if (of_verdict.kind != SUBJECT_NONE || is_about_cold_start(&of_verdict, results, scenario))
        return of_verdict;
    return (struct subject){.kind = SUBJECT_METRIC,
                            .measure = results_main_failover(results) ? FAILOVER_METRIC
                                       : results->waits.count         ? RESULTS_WAIT
                                                                      : TERMS_METRIC};
}

struct web_number objective_on_card(const struct objective_answer *answer)
{
    return (struct web_number){answer->value_text, JOIN("; ", objective_basis_text(answer),
                                                        str("%s%s", objective_answer_word(answer),
                                                            objective_notes_text(answer)))};
}

struct web_number result_on_card(const struct results *own, const struct results *other,
                                 enum result_kind kind)
{
    if (kind == RESULT_CONVERGENCE && !results_main_failover(own) && results_main_failover(other))
        return (struct web_number){"not needed", "no leader was lost"};
    return (struct web_number){results_main_value(own, kind), results_caption(own, kind)};
}

static struct web_number harm_on_card(const struct sweep *sweep, enum harm_id id)
{
    return (struct web_number){
        str("%s of %s", str_count(sweep->harms[id].runs), str_counted(sweep->runs, "run")),
        id == HARM_data_lost ? lost_writes_text(sweep->lost) : ""};
}

static struct web_number wait_on_card(const struct results *results)
{
    if (!results->waits.count)
        return (struct web_number){"none", "no wait was measured"};
    return (struct web_number){result_time_text(results->waits.p50), clients_wait_caption(results)};
}

/* A verdict on the failover must not hide that clients were out of service for much longer. */
static bool waits_far_beyond_failover(const struct results *results)
{
    enum { MUCH_LONGER = 2, NOTICEABLE_MS = 5000 };
    const struct result_time wait = results->waits.longest;
    const struct result_time failover = results_longest_failover(results);
    return wait.known && failover.known && !failover.at_least && wait.ms >= NOTICEABLE_MS &&
           wait.ms > MUCH_LONGER * failover.ms;
}

/* A check in `expect` fails run by run, and one in sweep.expect has a value for all runs. */
static struct web_tile check_card(const struct sweep *sweep, const struct expectation *check)
{
    const struct sweep_grounds grounds = sweep_grounds(sweep);
    struct web_tile card = {"Check", .subtitle = check_with_limits_text(check)};
    if (grounds.group)
        card.numbers[0] = (struct web_number){
            str("%s of %s", str_count(grounds.group->runs), str_counted(sweep->runs, "run")),
            "failed this check"};
    else if (grounds.check)
        card.numbers[0] = (struct web_number){
            grounds.check->got_text,
            JOIN(", ", str("in %s", str_counted(sweep->runs, "run")), summed_text(check))};
    else
        card.title = NULL;
    return card;
}

/* Returns a card without a title unless the subject is an objective, a counted harm, or a check of
 * a single scenario. */
static struct web_tile subject_card(const struct subject *subject, const struct card_side *sides,
                                    uint32_t count)
{
    if (subject->kind == SUBJECT_CHECK && count == 1 && sides[0].sweep)
        return check_card(sides[0].sweep, subject->check);
    struct web_tile card = {0};
    for (uint32_t side = 0; side < count; side++) {
        const struct objective_answer *answer = answer_of_subject(sides[side].objectives, subject);
        const struct sweep *sweep = sides[side].sweep;
        card.numbers[side] = (struct web_number){"-", "no such objective"};
        if (answer) {
            card.title = "Objective";
            card.subtitle = objective_name_text(answer);
            card.numbers[side] = objective_on_card(answer);
        } else if (subject->kind == SUBJECT_HARM && sweep) {
            enum harm_id id = harms_first_in_table(subject->harms);
            card.title = "Harm";
            card.subtitle = id == HARM_data_lost ? "acknowledged data destroyed or offline"
                                                 : harm_at(id)->title;
            card.numbers[side] = harm_on_card(sweep, id);
        }
    }
    return card;
}

static void add_card(struct web_tile card, uint32_t count, struct doc *doc)
{
    card.note = "";
    if (count == 1) {
        card.note = card.numbers[0].label;
        card.numbers[0].label = "";
    }
    for (uint32_t side = 0; card.title && count > 1 && side < count; side++)
        card.numbers[side].value = str("%s: %s", side ? "B" : "A", card.numbers[side].value);
    if (card.title)
        web_tile(doc, &card);
}

static bool have_same_figures(const struct web_tile *one, const struct web_tile *other,
                              uint32_t count)
{
    for (uint32_t side = 0; side < count; side++)
        if (strcmp(one->numbers[side].value, other->numbers[side].value) != 0 ||
            strcmp(one->numbers[side].label, other->numbers[side].label) != 0)
            return false;
    return true;
}

/* Returns the card of a subject that is a metric, or NULL if it has none. */
static struct web_tile *card_of_metric(const struct subject *subject,
                                       struct web_tile cards[RESULT_KINDS], struct web_tile *wait)
{
    if (subject->kind != SUBJECT_METRIC)
        return NULL;
    if (metric_list_contains("failover* partition*", subject->measure) &&
        ends_with(subject->measure, ".total_ms"))
        return &cards[RESULT_FAILOVER];
    if (strcmp(subject->measure, TERMS_METRIC) == 0)
        return &cards[RESULT_CHURN];
    return strcmp(subject->measure, RESULTS_WAIT) == 0 ? wait : NULL;
}

static bool have_same_values(const struct web_tile *one, const struct web_tile *other)
{
    return strcmp(one->numbers[0].value, other->numbers[0].value) == 0 &&
           strcmp(one->numbers[1].value, other->numbers[1].value) == 0;
}

void add_result_cards(const struct subject *subject, const struct web_tile *quoted,
                      const struct card_side *sides, uint32_t count, struct doc *doc)
{
    must(count == 2 || (count == 1 && !quoted));
    const struct results *a = sides[0].results, *b = sides[count - 1].results;
    struct web_tile cards[RESULT_KINDS] = {0}, wait = {0};
    for (uint32_t side = 0; side < count; side++) {
        for (enum result_kind kind = 0; kind < RESULT_KINDS; kind++) {
            cards[kind].title = result_name(kind);
            cards[kind].numbers[side] = result_on_card(side ? b : a, side ? a : b, kind);
        }
        wait.numbers[side] = wait_on_card(side ? b : a);
    }
    if (a->waits.count || b->waits.count)
        wait.title = clients_wait_name(a->producers ? b : a);
    wait.is_caution = count == 1 && waits_far_beyond_failover(a);
    if (wait.is_caution)
        wait.numbers[0].label =
            str("%s; at worst much longer than any failover", wait.numbers[0].label);
    for (uint32_t side = 0; side < count && sides[side].sweep; side++)
        wait.numbers[side].label = JOIN("; ", wait.numbers[side].label,
                                        describe_early_client_stop(sides[side].sweep->scenario));
    if (have_same_figures(&cards[RESULT_CONVERGENCE], &cards[RESULT_FAILOVER], count)) {
        cards[RESULT_CONVERGENCE].title = NULL;
        cards[RESULT_FAILOVER].title = "Failover and convergence";
    } else if (results_kept_leaders(a) && results_kept_leaders(b)) {
        cards[RESULT_FAILOVER].title = "Outage under the same leader";
    }
    doc_print(doc, "<div class=\"tiles\">\n");
    struct web_tile first = subject_card(subject, sides, count);
    const struct objective_answer *missed =
        objectives_find(sides[count - 1].objectives, OBJECTIVE_MISSED);
    first.decided = first.title != NULL;
    if (!first.title && missed) {
        const struct subject other = subject_of_objective(NULL, missed);
        first = subject_card(&other, sides, count);
    }
    struct web_tile *changed = card_of_metric(subject, cards, &wait);
    bool adds_quoted = quoted && !(changed && have_same_values(quoted, changed));
    if (adds_quoted)
        add_card(*quoted, count, doc);
    if (changed) {
        changed->decided = !adds_quoted;
        add_card(*changed, count, doc);
        changed->title = NULL;
    }
    add_card(first, count, doc);
    for (enum result_kind kind = 0; kind < RESULT_KINDS; kind++)
        add_card(cards[kind], count, doc);
    add_card(wait, count, doc);
    doc_print(doc, "</div>\n");
}
