/* Defines the context of the run being explained, and helpers that name its nodes and faults in
 * text. */
#ifndef SIM_EXPLAIN_WORDS_H
#define SIM_EXPLAIN_WORDS_H

#include "sim/cluster/faults.h"
#include "sim/explain/lines.h"
#include "sim/explain/watch.h"
#include "sim/observe/harms/fault_name.h"

#define NO_CAMPAIGN UINT32_MAX
#define NO_EPISODE UINT32_MAX

struct explain {
    struct page page;
    const struct run *run;               /* same as page.report->run */
    const struct cluster_state *cluster; /* same as run->cluster */
    const struct watch *watch;
    const struct explain_options *options;
};

/* Returns true for the short explanation, which is printed without -v. */
static inline bool is_brief(const struct explain *explain)
{
    return explain->options && !explain->options->verbose;
}

static inline bool node_was_down(const struct explain *explain, uint32_t node, uint64_t at_ns)
{
    return exit_before(&explain->watch->events, node, at_ns) != NULL;
}

struct explain explain_of(const struct report *report, const struct watch *watch,
                          const struct explain_options *options);
/* Reloads the lists of outages and campaigns from the run's measurements. */
void reload_outages_and_campaigns(struct explain *explain);

/* Lists the names of the nodes, as in "n1, n2 and n3". */
const char *names_text(const struct explain *explain, const struct raft_set *set);
const char *name_of(const struct explain *explain, uint32_t node);
/* Returns true if the run has Kafka topics, and the Raft leader acts as their controller. Returns
 * false for a system that elects partition leaders without a controller. */
bool has_controller(const struct run *run);
/* Returns what the Raft leader is called in this run: "controller" or "leader". */
const char *leader_noun(const struct explain *explain);
/* Returns the name of the messages that show a leader is alive, such as "heartbeats". */
const char *leader_heartbeat_noun(const struct explain *explain);
/* Returns the fault's line in the scenario file, as in " (line 24)", or "" if `fault` is NULL. */
const char *scenario_line_text(const struct explain *explain, const struct deed *fault);
/* Returns where the timeline entry is written, such as "line 24". */
const char *entry_place(const struct explain *explain, uint32_t entry_index);
const char *partition_name_of(const struct explain *explain, uint32_t partition);
/* For KRaft, these replace "term" with "epoch" in the format or phrase, but not in arguments. */
const char *translated(const struct explain *explain, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
const char *translated_phrase(const struct explain *explain, const char *phrase);
/* Returns the injected fault or operator action that caused this outage, or NULL. */
const struct deed *fault_causing_outage(const struct explain *explain,
                                        const struct episode *outage);
/* Returns why the fault makes new connections fail, such as "the certificate was rejected". */
const char *dial_failure_phrase(const struct deed *fault);
/* Returns a phrase that names the fault, as in "the crash of n1 (line 24)". */
const char *fault_phrase_text(const struct explain *explain, const struct deed *fault);
/* The same without the article and the line. */
const char *fault_description_text(const struct explain *explain, const struct deed *fault);
/* Returns a clause such as " because of a crash (line 24)" for a sentence that already names the
 * node. Returns "" if `fault` is NULL. */
const char *because_of_fault_text(const struct explain *explain, const struct deed *fault);
/* Returns true if the node is down and nothing in the scenario brings it back: a fault that never
 * ends keeps it down or fails its writes. */
bool is_permanently_down(const struct explain *explain, uint32_t node);
/* Returns how much of the time passed without a working Raft leader. */
uint64_t leaderless_ns_during(const struct run *run, struct interval time);
/* Returns the duration of an outage. An open outage counts up to the end of the run. */
uint64_t outage_duration_ns(const struct run *run, const struct episode *outage);

#endif
