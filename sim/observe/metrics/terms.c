
#include "sim/observe/measure/campaign.h"
#include "sim/observe/measure/metric.h"
#include "sim/observe/measure/outage.h"

/* Failures in the order of their rows: one metric for each. */
#define FAILURE_METRICS(X)                                                                         \
    X(LEASE, "lease", "voters still followed a leader and rejected the candidate")                 \
    X(LOG, "log", "the candidate's log was out of date")                                           \
    X(UNREACHABLE, "unreachable", "too few voters answered in time")                               \
    X(OVERTAKEN, "overtaken", "a higher term started")                                             \
    X(STOPPED, "stopped", "the candidate stopped")                                                 \
    X(PRIORITY, "priority", "the candidate's priority was lower")

enum row {
    LAST,
    BEGUN,
    FAILED,
    PER_MINUTE,
    SPLIT_VOTES,
    CAMPAIGNS,
#define X(id, name, help) FAILED_##id,
    FAILURE_METRICS(X)
#undef X
        ROWS
};

static const struct metric metrics[] = {
    [LAST] = {"term.last", "highest term of any node at the end", UNIT_COUNT, METRIC_RUN,
              WORSE_HIGHER},
    [BEGUN] = {"terms.begun", "terms in which some node became a candidate", UNIT_COUNT, METRIC_RUN,
               WORSE_HIGHER},
    [FAILED] = {"terms.failed", "terms that elected no leader", UNIT_COUNT, METRIC_RUN,
                WORSE_HIGHER},
    [PER_MINUTE] = {"terms.per_minute", "terms started per simulated minute", UNIT_PER_MINUTE,
                    METRIC_RUN, WORSE_HIGHER},
    [SPLIT_VOTES] = {"split_votes",
                     "terms that failed because the votes were split between candidates",
                     UNIT_COUNT, METRIC_RUN, WORSE_HIGHER},
    [CAMPAIGNS] = {"campaigns", "campaigns started, including pre-votes", UNIT_COUNT, METRIC_RUN,
                   WORSE_HIGHER},
#define X(id, name, help)                                                                          \
    [FAILED_##id] = {"terms.failed." name, "terms that failed because " help, UNIT_COUNT,          \
                     METRIC_RUN, WORSE_HIGHER},
    FAILURE_METRICS(X)
#undef X
};

static const enum failure failures[ROWS] = {[SPLIT_VOTES] = FAILURE_SPLIT,
#define X(id, name, help) [FAILED_##id] = FAILURE_##id,
                                            FAILURE_METRICS(X)
#undef X
};

/* Where the highest term grew: windows ask what it was at their end. */
struct terms {
    struct growth {
        uint64_t at_ns, term;
    } * items;
    size_t count, room;
};

static void grow(struct terms *terms, uint64_t at_ns, uint64_t term)
{
    if (terms->count > 0 && terms->items[terms->count - 1].term >= term)
        return;
    terms->items = make_room(terms->items, &terms->room, terms->count + 1, sizeof *terms->items);
    terms->items[terms->count++] = (struct growth){at_ns, term};
}

static void open(void *state, const struct cluster_state *cluster)
{
    struct terms *terms = state;
    (void)cluster;
    terms->count = 0;
    grow(terms, 0, 0);
}

static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    grow(state, record->at_ns, unpacked_term(cluster, record->term));
}

/* The end of the whole run belongs to it; that of a window does not. */
static struct value last_term(const struct terms *terms, const struct period *period)
{
    uint64_t term = 0;
    for (size_t i = 0; i < terms->count; i++)
        if (terms->items[i].at_ns < period->to_ns || period->window == 0)
            term = terms->items[i].term;
    return value_of((double)term);
}

static struct value count_campaigns(const struct measures *measures, const struct period *period)
{
    const struct campaign *campaigns;
    uint32_t all = measures_campaigns(measures, &campaigns), count = 0;
    for (uint32_t i = 0; i < all; i++)
        count += period->window == 0 || period_has(period, campaigns[i].at_ns);
    return value_of(count);
}

static bool counts(const struct term_begun *term, enum row row)
{
    if (row == BEGUN || row == PER_MINUTE)
        return true;
    return term_failed(term) && (row == FAILED || term->failure == failures[row]);
}

static bool is_term_in(const struct term_begun *term, const struct period *period)
{
    return period->window ? period_has(period, term->at_ns) : term->at_ns <= period->to_ns;
}

static struct value value(const void *state, const struct measures *measures, uint32_t row,
                          const struct period *period)
{
    const struct term_begun *terms;
    uint32_t all = measures_terms(measures, &terms), count = 0;
    if (row == LAST)
        return last_term(state, period);
    if (row == CAMPAIGNS)
        return count_campaigns(measures, period);
    for (uint32_t i = 0; i < all; i++)
        if (is_term_in(&terms[i], period))
            count += counts(&terms[i], (enum row)row);
    if (row != PER_MINUTE)
        return value_of(count);
    double minutes = (double)period_divisor_ns(measures, period) / (60.0 * (double)NS_PER_S);
    return minutes > 0 ? value_of(count / minutes) : (struct value){0};
}

static void close(void *state)
{
    deallocate(((struct terms *)state)->items);
}

/* A later election ranks above a cold start with as many terms. */
static struct run_part election_with_most_terms(const void *state, const struct measures *measures,
                                                uint32_t row, const struct period *period)
{
    const struct term_begun *terms;
    struct run_part part = {0};
    uint32_t all = measures_terms(measures, &terms), next = 0, most = 0;
    (void)state;
    for (struct outage one = {0}; outage_next(measures, OUTAGES_OF(LEADER), &one);) {
        uint32_t count = 0;
        for (; next < all && terms[next].at_ns <= one.to_ns; next++)
            count += terms[next].at_ns >= one.from_ns && is_term_in(&terms[next], period) &&
                     (row == LAST || row == CAMPAIGNS || counts(&terms[next], (enum row)row));
        if (count > most || (count && count == most && !part.time.from_ns)) {
            most = count;
            part = outage_part(measures, &one);
        }
    }
    return part;
}

const struct family family_terms = {
    .metrics = metrics,
    .count = ROWS,
    .kinds = KINDS(RECORD_TERM, RECORD_STARTED),
    .rows_at_duration = 1U << PER_MINUTE,
    .state_size = sizeof(struct terms),
    .open = open,
    .observe = observe,
    .value = value,
    .part = election_with_most_terms,
    .close = close,
};
