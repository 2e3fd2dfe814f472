/* Trees of JSON that programs read: numbers in plain decimals, the same on every machine. */
#ifndef SIM_SHOW_JSON_TREE_H
#define SIM_SHOW_JSON_TREE_H

#include <cjson/cJSON.h>
#include <stdio.h>

#include "sim/base/object.h"
#include "sim/observe/run/run.h"
#include "sim/show/table.h"

/* Up to 6 decimals, null when it is not known or not finite. The caller owns it. */
cJSON *tree_of_value(struct value value);
/* The time in between, in ms; null if one of the two was not reached. */
cJSON *tree_of_between(uint64_t from_ns, uint64_t to_ns);

/* {count, min, max, mean, p50, p90, p99, p999}. The caller owns it. */
cJSON *tree_of_samples(const struct samples *samples);
/* {metric, want, got, held}. The caller owns it. */
cJSON *tree_of_finding(const struct expectation_result *finding);
/* An item of a list "harms", which has the gravest first in every schema: name, title, expected. */
cJSON *tree_of_harm(enum harm_id id, bool expected);
/* "light", "harms" and, if the run went on after its duration, "ran_on_ms". */
void tree_add_harms(cJSON *object, const struct run *run);
/* Adds the list "objectives", if there are any. */
void objectives_add_json(cJSON *object, const struct objective_answers *answers);
/* Returns a confidence interval as [low, high], or null if it is unknown. */
cJSON *tree_of_bounds(struct result_bounds bounds);
/* Adds "results": convergence, term churn and failover. */
void tree_add_results(cJSON *parent, const struct results *results);
/* Adds a statistic such as p50 as NAME with the unit ("_ms" or ""), its confidence interval as
 * NAME_interval and, if it is a lower bound, NAME_at_least. */
void tree_add_statistic(cJSON *object, const char *name, const char *unit,
                        struct table_statistic figure);
/* A row of the table of results. The caller owns it. */
cJSON *table_row_to_json(const struct results_table *table, const struct table_row *row);
/* Makes a scenario expect these harms, and no others. */
void tree_expect_harms(cJSON *plan, uint32_t harms);

/* A plan as people write it: what fits a line stands on one, items of the plan on one each. */
void tree_write_plan(const cJSON *plan, struct text *text);

/* The node's name, or null for node 0. */
cJSON *tree_of_node(const struct scenario *scenario, uint32_t node);
/* A list of the nodes' names. The caller owns it. */
cJSON *tree_of_nodes(const struct scenario *scenario, const struct raft_set *nodes);
/* Adds "actions": each action that began, the nodes that it hit, and whether it changed anything.
 */
void tree_add_actions(cJSON *object, const struct run *run);
/* Adds "outages", with the first 1,000 rows, and "outage_count". */
void tree_add_outages(cJSON *object, const struct run *run);
/* Adds "partitions", with the first 1,000 episodes; nothing to a plan without topics. */
void tree_add_partitions(cJSON *object, const struct run *run);

struct live_facts;
struct server;
/* {name, version}. The caller owns it. */
cJSON *server_to_json(const struct server *server);
/* Adds the list "harms_not_checked", with the names of the harms in the bit set `harms`, which a
 * run on real processes cannot check. */
void tree_add_unchecked_harms(cJSON *object, uint32_t harms);
/* Adds the list "changed": the scenario's settings that raftsim overrode to run real processes. */
void tree_add_live_changes(cJSON *object, const struct settings *changes);
/* Adds the list "overridden_defaults", if the server's system has one. */
void tree_add_overridden_defaults(cJSON *object, const struct server *server,
                                  const struct scenario *scenario);
/* Adds "live": what ran, what was not checked, how late the machine was. */
void tree_add_live(cJSON *object, const struct run *run, const struct live_facts *facts,
                   uint32_t unchecked_harms);
/* Prints the tree, indented and with a final newline, and frees it. */
void tree_write(cJSON *tree, FILE *out);

#endif
