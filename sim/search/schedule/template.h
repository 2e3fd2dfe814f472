/* Expands the JSON templates from which random fault scenarios are built. In a template:
 *   '   stands for a double quote;
 *   @N  is a duration: N % of the time unit, which by default is the longest election timeout;
 *   +N  is a time: `from_ns` plus the duration @N;
 *   ?N  is a random number from 1 to N;
 *   $   is the name of `node`. */
#ifndef SIM_SEARCH_SCHEDULE_TEMPLATE_H
#define SIM_SEARCH_SCHEDULE_TEMPLATE_H

#include "sim/search/schedule/draw.h"

enum { CHOICES_MAX = 16 };
/* A number of log entries between snapshots. Most random scenarios write fewer entries. */
enum { RARE_SNAPSHOT_INTERVAL = 1000 };

struct json_template {
    const char *text;
    uint64_t from_ns;
    uint32_t node;
};

/* Alternative JSON templates, of which one is chosen at random. The template "" adds nothing. */
struct alternatives {
    const char *choices[CHOICES_MAX + 1];
};

const char *template_choose_random(struct draft *draft, const struct alternatives *group);
/* Expands the template and returns its first value, which the caller owns, or NULL if the template
 * is empty. */
cJSON *template_expand_value(struct draft *draft, const char *text, uint64_t from_ns);
/* Sets `key` to the value of a random template from `group`. Changes nothing if that value would
 * make the cluster invalid or its timers unusable. */
void try_set_random_choice(struct draft *draft, cJSON *object, const char *key,
                           const struct alternatives *group);
/* Expands the template and appends its entries to the scenario's list named `list`, such as
 * "timeline". Skips entries that the backend does not support. */
void template_append_entries(struct draft *draft, cJSON *plan, const char *list,
                             struct json_template source);
/* The same for a random template from `group`, which must not name a node. */
void template_append_choice(struct draft *draft, cJSON *plan, const char *list,
                            const struct alternatives *group, uint64_t from_ns);
/* Returns true if some node takes snapshots often enough that it may compact its log in one run. */
bool cluster_compacts_logs(const struct scenario *cluster);

#define TRY_ONE_OF(object, key, ...)                                                               \
    try_set_random_choice(draft, object, key, &(struct alternatives){{__VA_ARGS__}})

#define UP_TO(percent) "{'uniform': [@1, @" #percent "]}"
#define AT(percent, rest) "{'at': +" #percent ", 'optional': true, " rest "}"
#define EVERY(percent, rest) "{'every': {'exponential': @" #percent "}, 'until': +0, " rest "}"
#define FAULT(percent, rest, longest)                                                              \
    EVERY(percent, rest ", 'for': {'uniform': [@3, @" #longest "]}")
#define ON(action, node) "'do': '" action "', 'node': " node
#define LATE(action, probability, longest)                                                         \
    "'do': '" action "', 'probability': " #probability ", 'add': {'uniform': [@0, @" #longest "]}"

#define DROP(kinds) FAULT(150, "'do': 'drop', 'kinds': [" kinds "], 'to': 'random'", 300)
#define DELAY(kinds) FAULT(200, LATE("delay", 0.5, 200) ", 'kinds': [" kinds "]", 300)
#define REPEAT(kinds) FAULT(100, LATE("duplicate", 0.7, 300) ", 'kinds': [" kinds "]", 300)

#endif
