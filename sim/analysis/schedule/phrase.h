/* Expands phrases: the JSON templates from which random fault scenarios are built. In a phrase:
 *   '   stands for a double quote;
 *   @N  is a duration: N % of the draft's unit of time;
 *   +N  is a time: `from_ns` plus the duration @N;
 *   ?N  is a random number from 1 to N;
 *   $   is the name of `node`. */
#ifndef SIM_ANALYSIS_SCHEDULE_PHRASE_H
#define SIM_ANALYSIS_SCHEDULE_PHRASE_H

#include "sim/analysis/schedule/draw.h"

enum { CHOICES_MAX = 16 };
enum {
    STORM_RARE_SNAPSHOT_INTERVAL = 1000
}; /* entries between snapshots: more than most schedules write */

struct phrase {
    const char *text;
    uint64_t from_ns;
    uint32_t node;
};

/* A row lists alternative phrases, of which one is chosen at random. The choice "" adds nothing. */
struct row {
    const char *choices[CHOICES_MAX + 1];
};

const char *phrase_choose(struct draft *draft, const struct row *row);
/* Expands the phrase and returns its first value, or NULL if it is empty. The caller owns it. */
cJSON *phrase_value(struct draft *draft, struct phrase phrase);
/* Sets `key` to a random one of the row's choices. Changes nothing if that value would make the
 * cluster invalid or its timers unusable. */
void phrase_try_set(struct draft *draft, cJSON *object, const char *key, const struct row *row);
/* Expands the phrase and appends its entries to the scenario's list named `list`, such as
 * "timeline". Skips entries that the backend does not support. */
void storm_append_entries(struct draft *draft, cJSON *plan, const char *list, struct phrase phrase);
/* Returns true if some node takes snapshots often enough to compact its log during a schedule. */
bool cluster_compacts_logs(const struct scenario *cluster);

#define OFFER(object, key, ...) phrase_try_set(draft, object, key, &(struct row){{__VA_ARGS__}})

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
