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
                              const struct episode *episodes)
{
    uint32_t episode = terms[at].episode;
    return episode != UINT32_MAX && !is_unplanned(&episodes[episode]) &&
           (at == 0 || terms[at - 1].episode != episode);
}

/* Returns the number of unnecessary terms in the run if TERMS_LIMIT of them began within
 * WITHIN_TIMEOUTS election timeouts. Otherwise the count is 0. */
static struct harm_sign find_excess_terms(const struct harm_view *view)
{
    const struct term_begun *terms;
    const struct episode *episodes;
    uint32_t count = measures_terms(view->measures, &terms), needless = 0;
    uint64_t recent_ns[TERMS_LIMIT]; /* ring buffer of the latest unnecessary terms' start times */
    bool churns = false;
    if (count < TERMS_LIMIT)
        return (struct harm_sign){0};
    measures_episodes(view->measures, &episodes);
    for (uint32_t i = 0; i < count; i++) {
        if (is_necessary_term(terms, i, episodes))
            continue;
        recent_ns[needless++ % TERMS_LIMIT] = terms[i].at_ns;
        churns |= needless >= TERMS_LIMIT &&
                  terms[i].at_ns - recent_ns[needless % TERMS_LIMIT] <=
                      WITHIN_TIMEOUTS * health_of(view->cluster)->stall.timeout_ns;
    }
    return (struct harm_sign){.count = churns ? needless : 0, .limit_count = TERMS_LIMIT};
}

/* Returns the number of unplanned elections in the run if UNPLANNED_LIMIT of them began within an
 * hour. Otherwise the count is 0. Sets `subject` to 1, so that the harm's description says
 * "elections" instead of "terms". */
static struct harm_sign find_unplanned_elections(const struct harm_view *view)
{
    const struct episode *episodes;
    uint32_t count = measures_episodes(view->measures, &episodes), unplanned = 0;
    uint64_t recent_ns[UNPLANNED_LIMIT];
    bool churns = false;
    for (uint32_t i = 0; i < count; i++) {
        if (!is_unplanned_election(&episodes[i]))
            continue;
        recent_ns[unplanned++ % UNPLANNED_LIMIT] = episodes[i].begin_ns;
        churns |=
            unplanned >= UNPLANNED_LIMIT &&
            episodes[i].begin_ns - recent_ns[unplanned % UNPLANNED_LIMIT] <= UNPLANNED_WITHIN_NS;
    }
    return (struct harm_sign){
        .count = churns ? unplanned : 0, .subject = 1, .limit_count = UNPLANNED_LIMIT};
}

static struct harm_sign detect_term_churn(const struct harm_view *view)
{
    struct harm_sign sign = find_excess_terms(view);
    return sign.count ? sign : find_unplanned_elections(view);
}

static void describe_term_churn(const struct harm_view *view, const struct harm_sign *sign,
                                struct text *text)
{
    const struct term_begun *terms;
    uint32_t count = measures_terms(view->measures, &terms), failed = 0;
    if (sign->subject) {
        text_add(text, "there was term churn (%s unplanned elections in %s)",
                 short_count(sign->count).text, short_span(view->cluster->now_ns).text);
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
    .admitted_by = {.high = "terms.* term.last campaigns split_votes leaders.count "
                            "leaders.disrupted elections.unplanned"},
    .find = detect_term_churn,
    .text = describe_term_churn,
};
