#include "sim/observe/harms/harm.h"
#include "sim/cluster/hindrances.h"
#include "sim/observe/measure/outage.h"

#include <string.h>

#define ROW(name) extern const struct harm harm_##name;
#include "sim/observe/harms/harms.def"
#undef ROW

static const struct harm *const harms[] = {
#define ROW(name) &harm_##name,
#include "sim/observe/harms/harms.def"
#undef ROW
};

_Static_assert(HARM_COUNT <= 32, "a set of harms is one word");

const struct harm *harm_at(enum harm_id id)
{
    must(id < HARM_COUNT);
    return harms[id];
}

/* Returns the harm named by the first `size` bytes of `name`, or HARM_COUNT if there is none. */
static enum harm_id find_harm_by_name(const char *name, size_t size)
{
    enum harm_id id = 0;
    while (id < HARM_COUNT &&
           (strlen(harms[id]->name) != size || strncmp(harms[id]->name, name, size) != 0))
        id++;
    return id;
}

const char *harm_summary_phrase(enum harm_id id, const struct scenario *failed)
{
    if (id != HARM_safety || !failed)
        return harm_at(id)->predicate;
    return only_elector_is_user_code(failed) ? "stopped because the elector failed"
                                             : "stopped because the library failed";
}

enum harm_id harm_find(const char *name)
{
    return find_harm_by_name(name, strlen(name));
}

/* Bundles what the functions that detect harms need to know about the run. */
struct harm_view harm_view_of(const struct cluster_state *cluster, const struct measures *measures)
{
    return (struct harm_view){cluster, measures,
                              .timeout_ns = health_of(cluster)->stall.typical_timeout_ns};
}

struct harm_sign harm_detect(enum harm_id id, const struct harm_view *view)
{
    const struct harm *harm = harm_at(id);
    return cluster_knows(view->cluster, harm->needs) ? harm->find(view) : (struct harm_sign){0};
}

uint32_t harms_not_checked(const struct cluster_state *cluster)
{
    uint32_t set = hindrances_are_incomplete(cluster) ? HARM_BIT(term_churn) : 0;
    for (enum harm_id id = 0; cluster->knows != KNOWS_ALL && id < HARM_COUNT; id++)
        if (!cluster_knows(cluster, harms[id]->needs | harms[id]->needs_for_all) &&
            (!harms[id]->of_topics || cluster->scenario->layout.partition_count))
            set |= 1U << id;
    return set;
}

/* Returns the harms that harms.def lists from `id` up to, but excluding, long-outage. */
static uint32_t harms_between_id_and_long_outage(enum harm_id id)
{
    return id < HARM_long_outage ? HARM_BIT(long_outage) - (1U << id) : 0;
}

uint32_t harms_ranked_below_long_outage(uint32_t set, const struct harm_sign *signs)
{
    if (!harms_have(set, HARM_long_outage))
        return 0;
    for (enum harm_id id = 0; id < HARM_long_outage; id++)
        if (harms_have(set, id) && signs[id].cost_ns &&
            signs[id].cost_ns < signs[HARM_long_outage].cost_ns)
            return harms_between_id_and_long_outage(id);
    return 0;
}

enum harm_id harms_most_serious(uint32_t set, uint32_t outweighed)
{
    return harms_first_in_table(harms_have(set, HARM_long_outage) ? set & ~outweighed : set);
}

enum harm_id harms_pop_most_serious(uint32_t *set, uint32_t outweighed)
{
    must(*set != 0);
    enum harm_id id = harms_most_serious(*set, outweighed);
    *set &= ~(1U << id);
    return id;
}

uint32_t harms_that_fail(uint32_t unexpected, bool strict)
{
    for (uint32_t left = strict ? 0 : unexpected; left; left &= left - 1)
        if (!harm_at(harms_first_in_table(left))->always_fails)
            unexpected &= ~(1U << harms_first_in_table(left));
    return unexpected;
}

const char *harm_failure_note(enum harm_id id)
{
    return IF(!harm_at(id)->always_fails, "; strict mode fails on any unexpected harm");
}

uint32_t harms_implied(uint32_t set)
{
    uint32_t implied = 0;
    for (; set; set &= set - 1)
        implied |= harm_at(harms_first_in_table(set))->implies;
    return implied;
}

uint32_t harms_allowed_by(uint32_t named)
{
    /* Expecting not-survived also allows the two long-outage harms: with shorter timeouts, the same
     * outage would count as long. */
    if (harms_have(named, HARM_not_survived))
        named |= HARM_BIT(long_outage) | HARM_BIT(client_outage);
    /* An outage that may last for ever may also end, for example in the extra time. */
    if (named & (HARM_BIT(no_leader) | HARM_BIT(partitions_down)))
        named |= HARM_BIT(long_outage);
    /* Clients are not served without a leader. */
    if (named & (HARM_BIT(clients_unserved) | HARM_BIT(long_outage)))
        named |= HARM_BIT(client_outage);
    return named | (harms_implied(named) & OUTAGE_DETAILS);
}

uint32_t harms_expected_by_name(const struct scenario *scenario)
{
    uint32_t named = 0;
    for (uint32_t i = 0; i < scenario->expected_harms.count; i++)
        named |= harms_read(scenario->expected_harms.items[i].name);
    return harms_allowed_by(named);
}

const char *harms_text(uint32_t set, uint32_t outweighed)
{
    struct strs names = {0};
    while (set)
        strs_add(&names, harm_at(harms_pop_most_serious(&set, outweighed))->name);
    return strs_join(names, " ");
}

/* Parses space-separated harm names into a set. Unknown names are skipped. */
uint32_t harms_read(const char *names)
{
    uint32_t set = 0;
    while (*names) {
        size_t size = strcspn(names, " ");
        enum harm_id id = find_harm_by_name(names, size);
        set |= id < HARM_COUNT ? 1U << id : 0;
        names += size + strspn(names + size, " ");
    }
    return set;
}

uint32_t harms_parse_below_long_outage(const char *names)
{
    /* Long-outage has overtaken a harm if it is listed before that harm, although harms.def has the
     * opposite order. */
    const char *outage = *names ? strstr(names, harm_long_outage.name) : NULL;
    return outage ? harms_between_id_and_long_outage(harms_first_in_table(harms_read(outage))) : 0;
}

uint64_t time_to_replace_ns(const struct harm_view *view, bool of_partition)
{
    return failover_allowance_ns(view->cluster->scenario, view->timeout_ns, of_partition);
}

uint64_t ordinary_failover_max_ns(const struct harm_view *view, bool of_partition)
{
    return min_u64(time_to_replace_ns(view, of_partition), DERIVED_LIMIT_MAX_NS);
}

uint64_t scenario_ordinary_failover_max_ns(const struct scenario *scenario)
{
    return min_u64(failover_allowance_ns(scenario, typical_timeout_ns(scenario),
                                         scenario->layout.partition_count > 0),
                   DERIVED_LIMIT_MAX_NS);
}

const char *leader_or_controller_noun(const struct harm_view *view)
{
    const struct elector_rules *elector = view->cluster->scenario->elector;
    return elector && elector->controller ? "controller" : "leader";
}

uint64_t harm_leaderless_ns(const struct harm_view *view)
{
    uint64_t without_ns = 0;
    for (struct outage one = {0}; outage_next(view->measures, OUTAGES_OF(LEADER), &one);)
        if (!one.cold_start || one.ending == ENDED_NEVER)
            without_ns += outage_length_ns(&one);
    return without_ns;
}

bool harm_spans_several_outages(const struct harm_view *view, const struct harm_sign *sign)
{
    return sign->repeated || harm_leaderless_ns(view) > sign->length_ns + sign->limit_ns;
}

const char *harm_leaderless_text(const struct harm_view *view)
{
    const struct episode *episodes;
    uint32_t count = measures_episodes(view->measures, &episodes);
    uint64_t all_ns = view->cluster->now_ns, without_ns = harm_leaderless_ns(view);
    must(count > 0);
    if (without_ns == 0)
        return "";
    if (without_ns == all_ns)
        return str("there was no working %s for the entire %s", leader_or_controller_noun(view),
                   str_span(all_ns));
    return str("there was no working %s for %s%s of %s", leader_or_controller_noun(view),
               IF(episodes[count - 1].outcome == OUTCOME_OPEN, "at least "), str_span(without_ns),
               str_span(all_ns));
}

uint32_t harms_that_lengthen(const struct metric *metric)
{
    uint32_t states = 0;
    if (metric->kind != METRIC_RUN || metric->unit != UNIT_MS)
        return 0;
    for (enum harm_id id = 0; id < HARM_COUNT; id++) {
        const struct harm *harm = harm_at(id);
        if (harm->kind == HARM_STATE && !harm->shares_metric &&
            (metric_list_contains(harm->counts_in, metric->name) ||
             strcmp(harm->metric, metric->name) == 0))
            states |= 1U << id;
    }
    return states;
}

struct interval harm_state_time(const struct harm_view *view, const struct harm_sign *sign)
{
    uint64_t end_ns = sign->ended_ns ? sign->ended_ns : view->cluster->now_ns;
    return (struct interval){end_ns - min_u64(end_ns, sign->length_ns), end_ns};
}

struct run_part harm_part(enum harm_id id, const struct harm_view *view,
                          const struct harm_sign *sign)
{
    const struct harm *harm = harm_at(id);
    if (!sign->count)
        return (struct run_part){0};
    if (harm->part)
        return harm->part(view, sign);
    const struct interval time = harm->kind == HARM_STATE
                                     ? harm_state_time(view, sign)
                                     : (struct interval){sign->began_ns, sign->ended_ns};
    return time.to_ns ? (struct run_part){.kind = PART_OTHER, .time = time} : (struct run_part){0};
}
