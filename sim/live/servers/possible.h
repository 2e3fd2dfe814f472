/* Which options a real server can have: those of its preset, and what its settings change. */
#ifndef SIM_LIVE_SERVERS_POSSIBLE_H
#define SIM_LIVE_SERVERS_POSSIBLE_H

#include "sim/live/servers/system.h"

/* The options of the server's preset, which must exist. */
struct node_options server_options(const struct server *server);
/* The options without what the scenario's author did not ask for: a server limits its appends and
 * compacts its log as its own version does. An option that cannot matter in the scenario, such as
 * `read` without a client that reads, gets the server's value. */
struct node_options options_asked(const struct server *server, const struct scenario *scenario,
                                  struct node_options options);

/* The key of the first option in which the two differ, or NULL. Options without effect in a live
 * run do not count: the phase of ticks, the kind of clock, and the limits of autopilot. */
const char *option_that_differs(const struct node_options *a, const struct node_options *b);

/* Refuses the option `key`, and names the preset. `settable`: the options that this server can
 * change, as words. Returns false. */
bool refuse_impossible(const struct server *server, const char *key, const char *settable,
                       struct error *error);
/* When the scenario's preset removes a dead member by default; 0: never. */
uint64_t preset_dead_after_ns(const struct scenario *scenario);

/* Has an action of the scenario one of these effects? */
bool scenario_has_effect(const struct scenario *scenario, uint64_t effects);

#endif
