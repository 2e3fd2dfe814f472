/* The defaults that decide which cluster is simulated: the transport and its connections, the
 * directions of a link with "rtt", the elector, whom each client asks, its keepalive, and whether
 * sends block. Another release may choose others, so stored files record them. */
#ifndef SIM_SCENARIO_DEFAULTS_H
#define SIM_SCENARIO_DEFAULTS_H

#include "sim/base/json.h"
#include "sim/base/str.h"
#include "sim/scenario/scenario.h"

enum default_kind {
    DEFAULT_TRANSPORT,
    DEFAULT_CONNECTIONS,
    DEFAULT_LINK_BOTH,
    DEFAULT_ELECTOR,
    DEFAULT_WRITE_ASK,
    DEFAULT_READ_ASK,
    DEFAULT_KEEPALIVE,
    DEFAULT_BLOCKING_SENDS,
};

/* The value of "ask" for the preset's usual client. A scenario cannot name it. */
#define DEFAULT_USUAL_CLIENT "usual"

/* One of these keys, which a scenario could set but does not. */
struct unset_key {
    enum default_kind kind;
    const char *path;  /* as --set takes it, such as "clients[0].propose.ask" */
    uint32_t position; /* in "clients" or "network.links", for a key of a client or a link */
};

/* The list belongs to the current scope of str.h. */
struct unset_keys {
    struct unset_key *items;
    size_t count;
};
/* `plan` is a scenario's JSON, which need not be valid. */
struct unset_keys find_unset_keys(const cJSON *plan);

/* Returns the value that each unset key took, such as {"network.transport": "messages"}. The caller
 * owns the object. */
cJSON *scenario_defaults(const struct scenario *scenario);

/* The user's code does not get the preset's transport and client. Returns the settings, such as
 * "network.transport=messages", that give `real` the defaults of `with_code` where they differ. */
struct strs settings_of_user_code(const struct scenario *real, const struct scenario *with_code);

#endif
