#include "sim/scenario/item_hints.h"

#include <string.h>

#include "sim/base/hint.h"
#include "sim/base/paths.h"
#include "sim/base/quantity.h"
#include "sim/base/str.h"
#include "sim/scenario/guesses.h"
#include "sim/scenario/node_hints.h"

enum { MEMBERS_MAX = 16, SPELLED_MAX = 80 };

/* ---- members ---- */

cJSON *member_meaning(const cJSON *item, const char *name)
{
    cJSON *exact = json_member(item, name), *member = item->child;
    for (int i = 0; !exact && member && i < MEMBERS_MAX; i++, member = member->next)
        if (is_synonym(member->string, name))
            return member;
    return exact;
}

cJSON *member_among(const cJSON *item, const char *words)
{
    cJSON *member = item->child;
    for (int i = 0; member && i < MEMBERS_MAX; i++, member = member->next)
        if (is_word_of(member->string, words))
            return member;
    return NULL;
}

static cJSON *editable(const struct reader *reader, const cJSON *value)
{
    return reader->json->marks[value->valueint].node;
}

void drop_member(const struct reader *reader, const cJSON *item, cJSON *member)
{
    if (member)
        cJSON_Delete(cJSON_DetachItemViaPointer(editable(reader, item), member));
}

/* Gives a member another key, or drops it if `key` is NULL or taken. */
static void rename_member(const struct reader *reader, const cJSON *item, cJSON *member,
                          const char *key)
{
    if (key && !json_member(item, key))
        json_rename(member, key);
    else
        drop_member(reader, item, member);
}

static bool can_unwrap(const cJSON *value)
{
    return cJSON_IsObject(value) && cJSON_GetArraySize(value) <= MEMBERS_MAX;
}

/* Moves the members of `inner` into the item, except those that it has already. */
static void unwrap(const struct reader *reader, const cJSON *item, cJSON *inner)
{
    cJSON_DetachItemViaPointer(editable(reader, item), inner);
    for (cJSON *member = inner->child, *next; member; member = next) {
        next = member->next;
        if (json_member(item, member->string))
            continue;
        reader->json->marks[member->valueint].parent = (uint32_t)item->valueint;
        must(cJSON_AddItemToArray(editable(reader, item),
                                  cJSON_DetachItemViaPointer(inner, member)));
    }
    cJSON_Delete(inner);
}

void correct_nesting(struct reader *reader, const cJSON *item)
{
    cJSON *inner = member_meaning(item, "do");
    if (!can_unwrap(inner))
        inner = member_among(item, "params parameters args");
    if (!can_unwrap(inner) || !inner->child)
        return;
    refuse_key(reader, inner, "the keys inside %s belong in the item itself%s",
               text_shown(inner->string).text, example_hint(reader));
    unwrap(reader, item, inner);
}

/* ---- targets ---- */

static const char *string_of(const cJSON *value)
{
    return cJSON_IsString(value) ? value->valuestring : "";
}

/* Is it one group of nodes, as opposed to the sides of a partition? Several "groups" and
 * several zones are sides. */
static bool is_one_group(const cJSON *value)
{
    if (!cJSON_IsArray(value))
        return cJSON_IsString(value) || json_number(value);
    bool several = value->child && value->child->next;
    if (several && is_word_of(value->string, "groups"))
        return false;
    for (const cJSON *node = value->child; node; node = node->next)
        if (cJSON_IsArray(node) || is_word_of(string_of(node), "others rest followers majority") ||
            (several && starts_with(string_of(node), ZONE_PREFIX)))
            return false;
    return true;
}

/* Returns `, "key": value`. A value that is long or that may be wrong is shown as "...". */
static const char *spell_member(const char *key, const cJSON *value)
{
    const char *text = json_str(value);
    bool names = text[strspn(text, "[")] == '"' && strlen(text) <= SPELLED_MAX;
    struct text spaced = {0};
    for (const char *at = names ? text : "..."; *at; at++)
        text_add(&spaced, *at == ',' && at[1] && strchr("\"[", at[1]) ? "%c " : "%c", *at);
    return str(", \"%s\": %s", key, str_take(&spaced));
}

static bool takes(const struct action *action, const char *key)
{
    return field_find(action->fields, key) != NULL;
}

static bool acts_on_links_only(const struct action *action)
{
    return takes(action, "both") && !takes(action, "node");
}

/* Does the value name the node that gives up leadership, as opposed to its successor? */
static bool is_source_of_transfer(const struct action *action, const cJSON *value)
{
    return action_does(action, EFFECT(TRANSFERS)) &&
           is_word_of(string_of(value), "leader controller");
}

/* Returns the key that takes the action's nodes. */
static const char *target_key(const struct action *action)
{
    return !action || takes(action, "node") ? "node"
           : takes(action, "sides")         ? "sides"
           : takes(action, "to")            ? "to"
                                            : "topic";
}

/* Returns the keys that aim the action at these nodes. */
static const char *spell_targets(const struct action *action, const cJSON *nodes)
{
    const char *key = target_key(action);
    bool links = action && acts_on_links_only(action);
    bool pair = links && cJSON_IsArray(nodes) && cJSON_GetArraySize(nodes) == 2;
    const char *one_link =
        IF(pair, "%s%s, \"both\": true for the link between them, or, for all their links",
           spell_member("from", nodes->child), spell_member(key, nodes->child->next));
    return str("%s%s%s", one_link, spell_member(key, nodes), IF(links, ", \"both\": true"));
}

/* Returns the member that says which nodes the item is about, or NULL. */
static cJSON *target_of(const cJSON *item)
{
    cJSON *target = member_meaning(item, "node");
    return target ? target : member_among(item, "group groups minority");
}

/* Is the target a number of nodes, as in "nodes": 2? */
static bool is_node_count(const cJSON *target)
{
    return json_number(target) && is_word_of(target->string, "nodes targets");
}

/* ---- what was meant ---- */

struct intent {
    const struct action *action; /* NULL if no action was evidently meant */
    const struct guess *guess;   /* NULL if the action's name is hint enough */
    struct suggestion suggestion;
};

static void intend(struct intent *intent, const char *name)
{
    intent->action = action_find(name);
    intent->suggestion = (struct suggestion){.word = name};
    suggest_try(&intent->suggestion, name);
    intent->suggestion.is_synonym = true;
}

/* Finds the action that a word stands for, if it is applied to `target`, which may be NULL. */
static struct intent intent_of(const char *word, const cJSON *target)
{
    struct intent intent = {.guess = guess_find(GUESS_ACTION, word), .suggestion.word = word};
    const char *repair = intent.guess ? intent.guess->repair : NULL;
    bool everything = !target || is_word_of(string_of(target), "all network cluster");
    if (everything && intent.guess == guess_find(GUESS_ACTION, "heal")) {
        intent.guess = NULL;
        intend(&intent, "heal");
    } else if (repair) {
        intend(&intent, repair);
    } else if (action_find(str("%s-node", word))) {
        intend(&intent, action_find(str("%s-node", word))->name);
    } else if (!intent.guess) {
        for (size_t i = 0; i < action_count(); i++)
            suggest_try(&intent.suggestion, action_at(i)->name);
        if (intent.suggestion.is_synonym || suggest_is_spelling(&intent.suggestion))
            intent.action = action_find(intent.suggestion.nearest);
    }
    if (intent.action && takes(intent.action, "sides") && is_one_group(target))
        intend(&intent, "isolate");
    return intent;
}

/* Does a later item end a fault of the same role, as "restart leader" after "crash leader" does? */
static bool is_repaired_later(const cJSON *item, const char *role)
{
    enum { ITEMS_SEARCHED = 20 };
    item = item->next;
    for (int i = 0; cJSON_IsObject(item) && i < ITEMS_SEARCHED; i++, item = item->next) {
        const cJSON *what = member_meaning(item, "do");
        const struct guess *guess = guess_find(GUESS_ACTION, string_of(what));
        if (guess && guess->repair && strcmp(string_of(target_of(item)), role) == 0)
            return action_find(string_of(what)) != NULL; /* Otherwise it gets its own error. */
    }
    return false;
}

/* A role in a repair is valid, but rarely means what the user thinks. */
static const char *role_warning(const cJSON *item, const struct intent *intent, const cJSON *target)
{
    const char *role = string_of(target);
    if (!is_word_of(role, "leader controller follower candidate random"))
        return "";
    if (intent->guess && intent->guess->repair)
        return str("; \"%s\" is resolved when the action starts, so give the earlier fault \"id\": "
                   "\"x\" and write \"node\": \"same-as:x\"",
                   role);
    if (intent->action && intent->action->ends_by && !member_meaning(item, "for") &&
        is_repaired_later(item, role))
        return str("; the later \"%s\" will be another node, so remove that item and end this "
                   "fault with \"for\", or add \"id\": \"x\" and write \"same-as:x\" there",
                   role);
    return "";
}

static const char *action_hint(const struct reader *reader, const struct intent *intent,
                               const char *word)
{
    const char *nearest = suggest_nearest(&intent->suggestion);
    if (intent->guess)
        return str("; %s", intent->guess->advice);
    if (nearest)
        return str("%s",
                   suggest_hint_with_help(&intent->suggestion, action_find(nearest)->help).text);
    if (strchr(word, ' '))
        return str("; \"do\" is one word, and its nodes go in \"node\"%s", example_hint(reader));
    return "; common ones are crash, restart, pause, isolate, partition, cut, loss, delay, "
           "disk-slow and heal";
}

/* ---- the value of "do" ---- */

static const struct action *refuse_action(struct reader *reader, const cJSON *item,
                                          const cJSON *what)
{
    const cJSON *target = target_of(item);
    const struct intent intent = intent_of(string_of(what), target);
    refuse_value(reader, what, "unknown action %s%s%s%s", json_shown(what).text,
                 intent.guess ? "" : TERMINAL_HINT(" (see raftsim list actions)"),
                 action_hint(reader, &intent, string_of(what)),
                 role_warning(item, &intent, target));
    return intent.action;
}

/* ---- an action as a key ---- */

static bool is_amount(const cJSON *value)
{
    uint64_t ns;
    return duration_parse(string_of(value), &ns) || is_percent(string_of(value));
}

/* Returns how likely the key of this member is the item's action, or 0 if it is none. A name wins
 * over a synonym. A key with a time is the last choice, and "start": "5s" is no action at all. */
static int action_rank(const cJSON *member)
{
    const struct intent intent = intent_of(member->string, member);
    if (action_find(member->string))
        return is_amount(member) ? 1 : 3;
    return (intent.guess || intent.action) && !(is_amount(member) && intent.guess)
               ? 2 - is_amount(member)
               : 0;
}

static cJSON *find_action_key(const cJSON *item)
{
    cJSON *best = NULL, *member = item->child;
    for (int i = 0; member && i < MEMBERS_MAX; i++, member = member->next)
        if (action_rank(member) > (best ? action_rank(best) : 0))
            best = member;
    return best;
}

/* Returns the parameter that an amount was meant for, as "add" in "delay": "200ms". */
static const char *amount_key(const struct action *action, const cJSON *amount)
{
    if (json_number(amount) && takes(action, "count"))
        return "count";
    for (const struct field *field = action->fields; field && field->name; field++)
        if (field->required && field->kind != FIELD_TARGETS)
            return field->name;
    return takes(action, "add") ? "add" : "for";
}

/* Is this number under an action's name an amount, as in "delay": 200? It may be a node only if the
 * action needs one and the item names none. */
static bool is_bare_amount(const cJSON *item, const cJSON *key)
{
    const struct action *action = intent_of(key->string, key).action;
    if (!json_number(key))
        return false;
    return strchr(json_number(key), '.') || target_of(item) ||
           (action && (takes(action, "probability") || takes(action, "count")));
}

/* Turns {"crash": "leader"} into {"do": "crash", "node": "leader"}. */
static const struct action *refuse_action_key(struct reader *reader, const cJSON *item, cJSON *key)
{
    bool object = cJSON_IsObject(key), amount = is_amount(key) || is_bare_amount(item, key);
    bool names = !amount && (cJSON_IsString(key) || cJSON_IsArray(key) || json_number(key));
    const cJSON *target = names ? key : target_of(object ? key : item);
    const struct intent intent = intent_of(key->string, target);
    const struct action *action = intent.action;
    const char *parameter = NULL, *more = "";
    if (intent.guess) {
        parameter = names && intent.guess->repair ? "node" : NULL;
    } else if (amount) {
        parameter = amount_key(action, key);
        more = spell_member(parameter, key);
    } else if (is_source_of_transfer(action, key)) {
        parameter = "to";
        more = IF(!json_member(item, "to"), ", \"to\": \"follower\"");
    } else if (names && !action_does(action, EFFECT(HEALS))) {
        parameter = target_key(action);
        more = spell_targets(action, key);
    } else if (object && key->child) {
        more = ", and move the keys inside it into the item";
    }
    refuse_key(reader, key, "unknown key %s; %s%s", text_shown(key->string).text,
               intent.guess ? intent.guess->advice
                            : str("write \"do\": \"%s\"%s", action->name, more),
               role_warning(item, &intent, target));
    json_add(reader->json, editable(reader, item), "do",
             cJSON_CreateString(action ? action->name : ""), key);
    if (can_unwrap(key))
        unwrap(reader, item, key);
    else
        rename_member(reader, item, key, parameter);
    return action;
}

/* ---- a partition without sides ---- */

/* Returns the action that was meant. */
static const struct action *correct_sides(struct reader *reader, const cJSON *item,
                                          const struct action *action)
{
    cJSON *group = target_of(item), *link = member_among(item, "between link from");
    if (is_one_group(group)) {
        action = intent_of(action->name, group).action;
        refuse_key(reader, group,
                   "unknown key %s; to cut these nodes off from the rest, write \"do\": \"%s\"%s",
                   text_shown(group->string).text, action->name, spell_targets(action, group));
        if (strcmp(group->string, "node") != 0 && !is_node_count(group))
            rename_member(reader, item, group, "node");
    } else if (is_one_group(link) && !is_amount(link)) {
        refuse_key(reader, link,
                   "unknown key %s; to split the cluster, write \"sides\": [[\"n1\", \"n2\"], "
                   "\"others\"]; for one link, write \"do\": \"cut\", \"from\": \"n1\", \"to\": "
                   "\"n2\", \"both\": true",
                   text_shown(link->string).text);
        drop_member(reader, item, link);
        action = NULL;
    }
    return action;
}

const struct action *find_intended_action(struct reader *reader, const cJSON *item)
{
    const cJSON *what = json_member(item, "do");
    const struct action *action = action_find(string_of(what));
    cJSON *key = what ? NULL : find_action_key(item);
    if (key)
        action = refuse_action_key(reader, item, key);
    else if (what && !action)
        action = refuse_action(reader, item, what);
    if (action && takes(action, "sides") && !json_member(item, "sides"))
        return correct_sides(reader, item, action);
    return action;
}

/* ---- nodes that the action does not take ---- */

static void correct_link_target(struct reader *reader, const cJSON *item, cJSON *target)
{
    refuse_key(reader, target, "unknown key %s; \"%s\" acts on links, so write %s",
               text_shown(target->string).text, reader->action->name,
               spell_targets(reader->action, target) + strlen(", "));
    rename_member(reader, item, target, target_key(reader->action));
}

/* "heal" with "node" repairs only the links between those nodes, so that key is no good hint. */
static void correct_heal_target(struct reader *reader, const cJSON *item, cJSON *target)
{
    struct intent intent = intent_of(reader->action->name, target);
    refuse_key(reader, target, "unknown key %s; %s%s", text_shown(target->string).text,
               intent.guess ? intent.guess->advice : "remove it to end all faults",
               role_warning(item, &intent, target));
    rename_member(reader, item, target, intent.guess ? "node" : NULL);
}

/* Handles "node": "follower", "count": 2, and "nodes": 2. */
static void correct_count(struct reader *reader, const cJSON *item, const cJSON *target,
                          cJSON *count)
{
    int64_t number;
    if (!json_number(count) || !whole_parse(json_number(count), &number))
        return;
    const char *hint = node_count_hint(target ? string_of(target) : "random", number);
    if (!*hint)
        return;
    refuse_key(reader, count, "unknown key %s%s", text_shown(count->string).text, hint);
    if (!target)
        json_add(reader->json, editable(reader, item), "node", cJSON_CreateString("random"), count);
    drop_member(reader, item, count);
}

/* Handles "do": "transfer", "node": "leader", where "to": "leader" would be no good hint. */
static void correct_source(struct reader *reader, const cJSON *item, cJSON *target)
{
    refuse_key(reader, target,
               "unknown key %s; remove it, because \"%s\" always acts on the leader%s",
               text_shown(target->string).text, reader->action->name,
               json_member(item, "to") ? "" : ", and write \"to\": \"follower\"");
    rename_member(reader, item, target, "to");
}

/* Handles "node": "leader", "topic": "orders", where "leader" alone would be the controller. */
static void correct_partition_role(struct reader *reader, const cJSON *item, const char *word)
{
    const char *role = is_word_of(word, "follower partition-follower") ? "follower" : "leader";
    cJSON *topic = json_member(item, "topic");
    cJSON *number = json_member(item, "partition");
    refuse_key(reader, topic,
               "unknown key \"topic\"; for the %s of a partition, write only \"node\": "
               "\"partition-%s:%.60s/%.10s\"",
               role, role, cJSON_IsString(topic) ? topic->valuestring : "TOPIC",
               json_number(number) ? json_number(number) : "0");
    drop_member(reader, item, number);
    drop_member(reader, item, topic);
}

void correct_targets(struct reader *reader, const cJSON *item)
{
    const struct action *action = reader->action;
    const struct field *node = field_find(action->fields, "node");
    cJSON *target = member_meaning(item, "node");
    cJSON *count = member_among(item, "count number num how-many");
    const cJSON *from = json_member(item, "from");
    if (target && acts_on_links_only(action) && (!from || is_amount(from)) &&
        !json_member(item, "to"))
        correct_link_target(reader, item, target);
    else if (node && is_node_count(target))
        correct_count(reader, item, NULL, target);
    else if (target && node && !node->required && action_does(action, EFFECT(HEALS)) &&
             !json_member(item, "node"))
        correct_heal_target(reader, item, target);
    else if (target && !node && is_source_of_transfer(action, target))
        correct_source(reader, item, target);
    else if (is_word_of(string_of(target),
                        "leader partition-leader topic-leader follower partition-follower") &&
             node && *action->name && !takes(action, "topic") && json_member(item, "topic"))
        correct_partition_role(reader, item, string_of(target));
    else if (count && node && !takes(action, count->string) && !member_meaning(item, "every"))
        correct_count(reader, item, target, count);
}
