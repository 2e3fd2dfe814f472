/* Builds the page's "What if?" menu: the faults that can be added at the cursor, and the command
 * that adds one. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/json.h"
#include "sim/cluster/faults.h"
#include "sim/explain/page/picture/parts.h"
#include "sim/explain/trials/trial.h"
#include "sim/scenario/file_edits.h"
#include "sim/scenario/time_scale.h"

#define SUFFIX "-what-if"

/* Actions with these effects are not offered: alone, they change nothing that the page shows. */
#define UNSEEN_EFFECTS (EFFECT(ADDS_MEMBER) | EFFECT(DAMAGES_PENDING) | EFFECT(FAKES_DURABILITY))

#define VOTERS_INPUTS                                                                              \
    (1u << RAFT_CAMPAIGN | 1u << RAFT_SET_TIMEOUT | 1u << RAFT_TRANSFER | 1u << RAFT_CONFIGURE)

/* Returns true if the "What if?" menu may offer the action. The scenario must support it, and
 * adding it must not change the run before the action begins. */
static bool can_offer_as_what_if(const struct scenario *scenario, const struct action *action)
{
    for (uint32_t id = 1; id <= scenario->node_count; id++)
        if (scenario->nodes[id].backend.lacks & action->inputs)
            return false;
    /* A scenario with a state machine stall makes its clients wait for replies from the start
     * of the run. If no client waits for replies so far (!any_calls), that would change the run
     * before the stall. */
    if (action_does(action, EFFECT(STALLS_APPLY)) && !scenario->any_calls)
        return false;
    return !action_does(action, UNSEEN_EFFECTS) &&
           (scenario->tcp || !(action->traits & ACTION_NEEDS_TCP)) &&
           (scenario->elector || !(action->traits & ACTION_ON_BROKERS));
}

/* Returns which key of the action's example JSON receives the node that the user clicks: "from",
 * "node" or "to". Returns NULL if the action takes no node. */
static const char *target_key_of(const struct action *action, const cJSON *example)
{
    static const char *const keys[] = {"from", "node", "to"};
    for (size_t i = 0; i < countof(keys); i++)
        if (json_member(example, keys[i]) &&
            field_find(action->fields, keys[i])->kind == FIELD_TARGETS)
            return keys[i];
    return NULL;
}

/* Appends the action to the entries of the page's "What if?" menu, unless it takes no target
 * node. */
static void add_what_if_action(const struct action *action, cJSON *offers)
{
    cJSON *example = cJSON_Parse(action->example);
    const char *target_key = target_key_of(action, example);
    if (!target_key) {
        cJSON_Delete(example);
        return;
    }
    cJSON *ends = cJSON_CreateArray();
    for (size_t i = 0; i < action_count(); i++)
        if (action_repairs(action, action_at(i)))
            ADD_ITEM(ends, action_at(i)->name);
    ADD_ITEM(offers,
             OBJECT(KEY("name", action->name), KEY("help", action->help), KEY("aim", target_key),
                    KEY("brokers", (bool)((action->traits & ACTION_ON_BROKERS) != 0)),
                    KEY("voters", (bool)((action->inputs & VOTERS_INPUTS) != 0)),
                    KEY("heals", action_does(action, EFFECT(HEALS))), KEY("ends", ends),
                    KEY("example", example)));
}

/* Returns a fault duration, in whole seconds, that lets every timeout expire and an election
 * follow. */
static uint64_t fault_length_ns(const struct scenario *scenario)
{
    uint64_t session_ns = scenario->elector ? scenario->elector_options.timeout_ns : 0;
    uint64_t longest_ns = max_u64(session_ns, scenario_election_max_ns(scenario));
    return (2 * longest_ns / NS_PER_S + 1) * NS_PER_S;
}

/* Returns a new name for a what-if run, so that its page does not replace this one. */
static const char *what_if_name(const struct scenario *scenario)
{
    struct text file_name = {0};
    text_file_name(&file_name, scenario->given_name);
    const char *name = str_take(&file_name), *suffix = strstr(name, SUFFIX);
    if (!suffix)
        return str("%.40s" SUFFIX, name);
    /* NAME-what-if is followed by NAME-what-if-2, and so on */
    const char *number = suffix + strlen(SUFFIX);
    return str("%.*s" SUFFIX "-%lu", (int)(suffix - name), name,
               *number == '-' ? strtoul(number + 1, NULL, 10) + 1 : 2);
}

/* Returns an object if the last of the timeline's `count` actions, which a click may just have
 * added, changed nothing. It is "waiting" if it only lacked traffic, which a later click may bring.
 */
static cJSON *idle_action_json(const struct cluster_state *cluster, uint32_t count)
{
    const struct deed *deed = fault_next(cluster, &(struct fault_query){.item = count}, NULL);
    if (deed && action_changed(cluster, deed) != CHANGED_NOTHING)
        return NULL;
    const struct no_effect_info *reason = deed ? no_effect_info(deed->no_effect) : NULL;
    bool waiting = reason && action_is_lasting_fault(deed->action) &&
                   (reason->kind == BECAUSE_TRAFFIC || deed->no_effect == NO_EFFECT_NO_WRITER);
    return OBJECT(KEY("because", reason ? reason->words
                                        : "its node was paused or down, or the run stopped first"),
                  KEY("waiting", waiting));
}

void add_what_if_menu(const struct page_source *source, cJSON *tree)
{
    const struct scenario *scenario = source->report->run->scenario;
    cJSON *what_if = cJSON_AddObjectToObject(tree, "whatIf");
    cJSON *offers = cJSON_AddArrayToObject(what_if, "offers");
    uint32_t position = timeline_count(scenario);
    for (size_t i = 0; i < action_count(); i++)
        if (can_offer_as_what_if(scenario, action_at(i)))
            add_what_if_action(action_at(i), offers);
    ADD_KEYS(
        what_if,
        KEY("command",
            str("%s --seed %" PRIu64 " --set name=%s", report_command(source->report, "plot"),
                source->report->run->seed, what_if_name(scenario))),
        KEY("position", position),
        KEY_IF(position, "idle", idle_action_json(source->report->run->cluster, position)),
        /* The page's times are already scaled, so a file must stop scaling before it takes one. */
        KEY_IF(*time_scale_factor(scenario->description), "edits",
               settings_as_edits(scenario->file, &(struct settings){0})),
        KEY("until", runs_may_end_early(scenario)),
        KEY("lasts", microseconds_json(fault_length_ns(scenario))),
        KEY("duration",
            microseconds_json(scenario->duration_given ? scenario->duration_ns : NS_MAX)));
}
