#include "sim/observe/harms/harm.h"
#include "sim/scenario/epochs.h"

/* Report churn if 10 terms begin within 30 election timeouts. Ten split votes in a row are
 * practically impossible, but a node that keeps losing elections begins a term at every timeout. */
enum { TERMS_LIMIT = 10, WITHIN_TIMEOUTS = 30 };

/* An operator would investigate a cluster that has this many unplanned elections in an hour. */
enum { UNPLANNED_LIMIT = 4 };
#define UNPLANNED_WITHIN_NS (3600 * NS_PER_S)

/* Returns true for the first term after startup, or after a fault that removed the leader. */
static bool is_necessary_term(const struct term_begun *terms, uint32_t at,
                              const struct episode *outages)
{
    uint32_t outage = terms[at].episode;
    return outage != UINT32_MAX && !is_unplanned(&outages[outage]) &&
           (at == 0 || terms[at - 1].episode != outage);
}

/* Checks whether TERMS_LIMIT unnecessary terms began within WITHIN_TIMEOUTS election timeouts. If
 * so, the result's count is the number of unnecessary terms in the whole run. Otherwise it is 0. */
static struct harm_sign find_excess_terms(const struct harm_view *view)
{
    const struct term_begun *terms;
    const struct episode *outages;
    uint32_t count = measures_terms(view->measures, &terms), unnecessary = 0;
    uint64_t recent_ns[TERMS_LIMIT]; /* ring buffer of the latest unnecessary terms' start times */
    bool churns = false;
    if (count < TERMS_LIMIT)
        return (struct harm_sign){0};
    measures_episodes(view->measures, &outages);
    for (uint32_t i = 0; i < count; i++) {
        if (is_necessary_term(terms, i, outages))
            continue;
        recent_ns[unnecessary++ % TERMS_LIMIT] = terms[i].at_ns;
        churns |= unnecessary >= TERMS_LIMIT &&
                  terms[i].at_ns - recent_ns[unnecessary % TERMS_LIMIT] <=
                      WITHIN_TIMEOUTS * health_of(view->cluster)->stall.timeout_ns;
    }
    return (struct harm_sign){.count = churns ? unnecessary : 0, .limit_count = TERMS_LIMIT};
}

/* Checks whether UNPLANNED_LIMIT unplanned elections began within one hour. If so, the result's
 * count is the number of unplanned elections in the whole run. Otherwise it is 0. The result's
 * `subject` serves as a flag: 1 tells describe_term_churn that elections were counted, not
 * terms. */
static struct harm_sign find_unplanned_elections(const struct harm_view *view)
{
    const struct episode *outages;
    uint32_t count = measures_episodes(view->measures, &outages), unplanned = 0;
    uint64_t recent_ns[UNPLANNED_LIMIT];
    bool churns = false;
    for (uint32_t i = 0; i < count; i++) {
        if (!is_unplanned_election(&outages[i]))
            continue;
        recent_ns[unplanned++ % UNPLANNED_LIMIT] = outages[i].begin_ns;
        churns |=
            unplanned >= UNPLANNED_LIMIT &&
            outages[i].begin_ns - recent_ns[unplanned % UNPLANNED_LIMIT] <= UNPLANNED_WITHIN_NS;
    }
    return (struct harm_sign){
        .count = churns ? unplanned : 0, .subject = 1, .limit_count = UNPLANNED_LIMIT};
}

static struct harm_sign detect_term_churn(const struct harm_view *view)
{
    struct harm_sign result = find_excess_terms(view);
    return result.count ? result : find_unplanned_elections(view);
}

static void describe_term_churn(const struct harm_view *view, const struct harm_sign *result,
                                struct text *text)
{
    const struct term_begun *terms;
    uint32_t count = measures_terms(view->measures, &terms), failed = 0;
    if (result->subject) {
        text_add(text, "there was term churn (%s unplanned elections in %s)",
                 short_count(result->count).text, short_span(view->cluster->now_ns).text);
        return;
    }
    for (uint32_t i = 0; i < count; i++)
        failed += term_failed(&terms[i]);
    text_add_translated(text, view->cluster->scenario, "there was term churn (%s terms in %s",
                        short_count(count).text, short_span(view->cluster->now_ns).text);
    if (failed)
        text_add(text, ", %s with no winner", short_count(failed).text);
    text_add(text, ")");
}

const struct harm harm_term_churn = {
    .name = "term-churn",
    .title = "term churn",
    .predicate = "had term churn",
    .help = "4 unplanned elections happened within an hour, or 10 terms began within 30 election "
            "timeouts. The first term after startup or after a leader fault does not count",
    .metric = "terms.begun",
    .kind = HARM_EXCESS,
    .counts_in = "terms.begun term.last elections.unplanned",
    .expected_through = {.high = "terms.* term.last campaigns split_votes leaders.count "
                                 "leaders.disrupted elections.unplanned"},
    .find = detect_term_churn,
    .text = describe_term_churn,
};
