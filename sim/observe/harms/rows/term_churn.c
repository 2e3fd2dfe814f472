
#include "sim/observe/harms/churn.h"
#include "sim/observe/judge/promise.h"
#include "sim/observe/measure/outage.h"
#include "sim/scenario/epochs.h"

/* Report churn if 10 terms begin within 30 election timeouts. Ten split votes in a row are
 * practically impossible, but a node that keeps losing elections begins a term at every timeout. */
enum { TERMS_LIMIT = 10, WITHIN_TIMEOUTS = 30 };

/* Returns true for the first term after startup, or after a fault that excuses the election. */
static bool is_necessary_term(const struct term_begun *terms, uint32_t at,
                              const struct episode *outages, const bool *unexcused)
{
    uint32_t outage = terms[at].episode;
    return outage != UINT32_MAX && !is_unplanned(&outages[outage]) && !unexcused[outage] &&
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
    uint32_t outage_count = measures_episodes(view->measures, &outages);
    bool *unexcused = find_unnecessary_raft_elections(view->cluster, outages, outage_count);
    for (uint32_t i = 0; i < count; i++) {
        if (is_necessary_term(terms, i, outages, unexcused))
            continue;
        recent_ns[unnecessary++ % TERMS_LIMIT] = terms[i].at_ns;
        churns |= unnecessary >= TERMS_LIMIT &&
                  terms[i].at_ns - recent_ns[unnecessary % TERMS_LIMIT] <=
                      WITHIN_TIMEOUTS * health_of(view->cluster)->stall.timeout_ns;
    }
    deallocate(unexcused);
    return (struct harm_sign){.count = churns ? unnecessary : 0, .limit_count = TERMS_LIMIT};
}

static struct harm_sign find_raft_churn(const struct harm_view *view)
{
    struct harm_sign terms = find_excess_terms(view);
    if (terms.count)
        return terms;
    return (struct harm_sign){.count = raft_leader_churn(view),
                              .subject = CHURN_OF_RAFT_LEADER,
                              .limit_count = UNPLANNED_LIMIT};
}

/* Partitions come first, so that a check that allows Raft's churn cannot hide theirs. */
static struct harm_sign detect_term_churn(const struct harm_view *view)
{
    const struct partition_churn churn = partition_churn_until(view, NS_MAX);
    if (!churn.elections)
        return find_raft_churn(view);
    return (struct harm_sign){.count = churn.elections,
                              .subject = CHURN_OF_PARTITION + churn.worst,
                              .limit_count = UNPLANNED_LIMIT};
}

static uint32_t count_unplanned_elections(const struct harm_view *view)
{
    const struct episode *outages;
    uint32_t count = measures_episodes(view->measures, &outages), unplanned = 0;
    for (uint32_t i = 0; i < count; i++)
        unplanned += is_unplanned_election(&outages[i]);
    return unplanned;
}

static const char *describe_raft_churn(const struct harm_view *view, const struct harm_sign *result)
{
    const char *length = str_span(view->cluster->now_ns);
    if (result->subject == CHURN_OF_RAFT_LEADER && result->count > count_unplanned_elections(view))
        return str("there was term churn (%s elections in %s that no new fault explains)",
                   str_count(result->count), length);
    if (result->subject == CHURN_OF_RAFT_LEADER)
        return str("there was term churn (%s unplanned elections in %s)", str_count(result->count),
                   length);
    const struct scenario *scenario = view->cluster->scenario;
    const struct term_begun *terms;
    uint32_t count = measures_terms(view->measures, &terms), failed = 0;
    for (uint32_t i = 0; i < count; i++)
        failed += term_failed(&terms[i]);
    return str("there was %s (%s %s in %s%s)", translate_raft_terms(scenario, "term churn").text,
               str_count(count), translate_raft_terms(scenario, "terms").text, length,
               IF(failed, ", %s with no winner", str_count(failed)));
}

static const char *describe_partition_churn(const struct harm_view *view)
{
    const struct partition_churn churn = partition_churn_until(view, NS_MAX);
    return str("%s had term churn (%s unplanned elections in %s)%s",
               partition_name(view->cluster->scenario, churn.worst), str_count(churn.elections),
               str_span(view->cluster->now_ns),
               IF(churn.partitions > 1, ", as did %s",
                  str_counted(churn.partitions - 1, "other partition")));
}

static const char *describe_term_churn(const struct harm_view *view, const struct harm_sign *result)
{
    const struct harm_sign raft = find_raft_churn(view);
    return JOIN("; ", raft.count ? describe_raft_churn(view, &raft) : "",
                is_partition_churn(HARM_term_churn, result) ? describe_partition_churn(view) : "");
}

static struct run_part find_part(const struct harm_view *view, const struct harm_sign *result)
{
    if (result->subject < CHURN_OF_PARTITION) {
        const struct metric_ref terms = metric_named("terms.begun");
        return measure_part(view->measures, &terms, 0, (struct value){0});
    }
    const struct flow_id partition = {result->subject - CHURN_OF_PARTITION, FLOW_PARTITION};
    return longest_outage_part(view->measures, OUTAGES_OF(PARTITION), &partition,
                               (struct interval){0, NS_MAX});
}

const struct harm harm_term_churn = {
    .name = "term-churn",
    .title = "term churn",
    .predicate = "had term churn",
    .help = "Raft or one partition had 4 unnecessary elections within an hour, or 10 terms began "
            "within 30 election timeouts. Each occurrence of a fault excuses one election, and so "
            "does its "
            "repair. A slowdown with short breaks is one occurrence",
    .metric = "terms.begun",
    .partition_metric = "partition.elections",
    .kind = HARM_EXCESS,
    .counts_in = "terms.begun term.last elections.unplanned",
    .expected_through = {.high = "terms.* term.last campaigns split_votes leaders.count "
                                 "leaders.disrupted elections.unplanned"},
    .find = detect_term_churn,
    .text = describe_term_churn,
    .part = find_part,
};
