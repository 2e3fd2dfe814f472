/* Lists the harms that standard faults cause with a system's default settings, on some or all of
 * the starter's seeds. tests/drawn/starters_pass.py checks that the list is complete. */
#include "sim/observe/harms/harm.h"
#include "sim/observe/measure/metric.h"
#include "sim/study/starter/parts.h"

#define HASHICORP "hashicorp* nomad* rqlite consul* vault*"

static const struct weakness {
    const char *fault, *harms;
    const char *presets; /* a name that ends with "*" is a prefix */
} weaknesses[] = {
    /* Nobody replaces a leader that still sends heartbeats. */
    {"one-way", "not-survived", "paper kraft*"},
    {"hung-disk", "not-survived", "cockroachdb-23* tikv redpanda kraft* " HASHICORP},
    {"hung-disk", "long-outage client-outage", "raft-rs* chronik-2.2.3"},
    {"hung-disk", "term-churn", "chronik-2.10"},
    {"follower-hung-disk", "term-churn", "chronik-2.10"},
    {"follower-hung-disk", "client-outage", "kraft*"},
    {"slow-disk", "long-outage", "hashicorp* consul"},
    {"slow-disk", "long-outage client-outage backlog", "nomad* rqlite consul-1.19 vault*"},
    {"slow-disk", "client-outage backlog", "openraft"},
    {"loss", "term-churn", "logcabin openraft"},
    /* Without pre-vote, the node that returns may disturb several elections in a row. */
    {"partition", "long-outage", "etcd-3.4 swarm"},
    {"one-way", "long-outage", "etcd-3.4 swarm"},
    {"rejoin", "long-outage", "etcd-3.4 swarm"},
    {"zone", "long-outage", "chronik-2.2.3"},
    /* The client may time out at each node of the zone. */
    {"zone", "client-outage", "paper logcabin openraft kraft*"},
    /* A producer may try a silent broker twice, and wait for two request timeouts. */
    {"power", "client-outage", "kraft*"},
    {"pause", "client-outage", "kraft*"},
    {"partition", "client-outage", "kraft*"},
};

/* Settings, another client or a smaller cluster may cause the same harms for reasons of their
 * own. */
static bool has_default_settings(const struct cluster_spec *given)
{
    return !given->file && !given->setup.count && !given->client && !given->client_timeout_ns &&
           !given->rtt && !given->fsync && !cluster_lacks_redundancy(given);
}

uint32_t harms_expected_in_plan(const struct fault_plan *plan, enum scenario_use use)
{
    const struct cluster_spec *given = plan->given;
    uint32_t harms = plan->row->exceeds_redundancy
                         ? harms_read("not-survived requests-failed backlog term-churn")
                         : 0;
    if (use == SCENARIO_TO_TEST)
        return harms;
    if (plan->churns && !given->combined && !has_pre_vote_by_default(given))
        harms |= HARM_BIT(term_churn);
    if (!has_default_settings(given))
        return harms;
    for (const struct weakness *one = weaknesses; one < weaknesses + countof(weaknesses); one++)
        if (strcmp(one->fault, plan->row->fault->name) == 0 &&
            metric_list_contains(one->presets, (given->like ? given->like : given->preset)->name))
            harms |= harms_read(one->harms);
    return harms;
}
