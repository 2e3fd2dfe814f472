#include "sim/scenario/node_hints.h"

#include <stdio.h>
#include <string.h>

#include "sim/base/hint.h"
#include "sim/base/paths.h"
#include "sim/base/quantity.h"
#include "sim/scenario/guesses.h"

enum { SPELLED_MAX = 5 };

bool add_count_hint(const char *role, int64_t count, struct text *hint)
{
    const char *word = is_word_of(role, "follower followers")      ? "follower"
                       : is_word_of(role, "random any node nodes") ? "random"
                                                                   : NULL;
    if (!word || count < 1)
        return false;
    if (count > SPELLED_MAX) {
        text_add(hint, "; list \"%s\" %lld times in \"node\"", word, (long long)count);
        return true;
    }
    text_add(hint, "; write \"node\": [");
    for (int64_t i = 0; i < count; i++)
        text_add(hint, "%s\"%s\"", i ? ", " : "", word);
    text_add(hint, "]%s", count > 1 ? ", which picks different ones" : "");
    return true;
}

/* Returns the number that a word or its digits stand for, or 0. */
static int64_t count_of(const char *word)
{
    static const char *const numbers[] = {"one", "two both", "three", "four", "five"};
    int64_t count;
    for (size_t i = 0; i < countof(numbers); i++)
        if (is_word_of(word, numbers[i]))
            return (int64_t)i + 1;
    return whole_parse(word, &count) ? count : 0;
}

/* Handles names such as "2 followers", "two-random-nodes" and "followers:2". "node-2" and
 * "follower-2" are no counts: they mean one node. */
static bool add_counted_role_hint(const char *name, struct text *hint)
{
    char first[16], second[16];
    if (sscanf(name, "%15[^ :_*(-]%*[ :_*(-]%15[^ :_)-]", first, second) != 2)
        return false;
    return add_count_hint(second, count_of(first), hint) ||
           ((ends_with(first, "s") || strpbrk(name, ":*")) && !is_word_of(first, "node") &&
            add_count_hint(first, count_of(second), hint));
}

void add_number_hint(const struct reader *reader, const char *number, struct text *hint)
{
    const struct scenario *scenario = reader->scenario;
    int64_t id;
    if (!nodes_are_usable(reader))
        text_add(hint, "; nodes are named \"n1\", \"n2\" and so on");
    else if (whole_parse(number, &id) && id >= 1 && id <= scenario->node_count)
        text_add(hint, "; did you mean \"%s\"?", scenario->nodes[id].name);
    else
        text_add(hint, "; this cluster has \"%s\" to \"%s\"", scenario->nodes[1].name,
                 scenario->nodes[scenario->node_count].name);
}

/* Returns the digits of a name such as "3", "node3" or "broker-3", or NULL. */
static const char *number_in(const char *name)
{
    char kind[16];
    int64_t number;
    size_t size = strcspn(name, "0123456789-_ ");
    const char *digits = name + size + strspn(name + size, "-_ ");
    snprintf(kind, sizeof kind, "%.*s", (int)size, name);
    return (!size || is_word_of(kind, "node server member broker s b")) &&
                   whole_parse(digits, &number)
               ? digits
               : NULL;
}

static void suggest_nodes(const struct scenario *scenario, struct suggestion *suggestion)
{
    for (uint32_t id = 1; id <= scenario->node_count; id++)
        suggest_try(suggestion, scenario->nodes[id].name);
    for (uint32_t i = 0; i < scenario->zone_count; i++) {
        struct text name = {0};
        text_add(&name, ZONE_PREFIX "%s", scenario->zones[i].name);
        suggest_try(suggestion, text_of(&name));
        text_close(&name);
    }
}

void add_node_hint(const struct reader *reader, const char *name, bool with_words,
                   struct text *hint)
{
    const struct scenario *scenario = reader->scenario;
    const struct guess *guess = with_words ? guess_find(GUESS_NODE, name) : NULL;
    struct suggestion suggestion = {.word = name};
    if (with_words && add_counted_role_hint(name, hint))
        return;
    suggest_nodes(scenario, &suggestion);
    for (size_t i = 0; with_words && i < target_word_count(); i++)
        suggest_try(&suggestion, target_word_at(i)->word);
    /* The nearest of numbered names is no better a guess than the others. */
    bool numbered = name[0] == 'n' && name[1] && strspn(name + 1, "0123456789") == strlen(name + 1);
    bool likely = suggestion.is_synonym || suggest_is_spelling(&suggestion);
    if (scenario_zone(scenario, name)) {
        text_add(hint, "; did you mean \"" ZONE_PREFIX "%s\"?", name);
    } else if (guess) {
        text_add(hint, "; %s", guess->advice);
    } else if (number_in(name) && scenario_node(scenario, "n1")) {
        add_number_hint(reader, number_in(name), hint);
    } else if (strchr(name, ',')) {
        text_add(hint, "; write several nodes as a list, such as [\"n1\", \"n2\"]");
    } else if (likely && !numbered && (with_words || !target_word_find(name))) {
        text_add(hint, "%s", suggest_hint(&suggestion).text);
    } else if (starts_with(name, ZONE_PREFIX)) {
        text_add(hint, "; declare the zone in \"cluster\", as in \"zones\": {\"%s\": [\"%s\"]}",
                 name + strlen(ZONE_PREFIX), scenario->nodes[1].name);
    } else {
        text_add(hint, ": this cluster has %s to %s", scenario->nodes[1].name,
                 scenario->nodes[scenario->node_count].name);
        if (reader->action && action_does(reader->action, EFFECT(ADDS_MEMBER)))
            text_add(hint,
                     "; count the nodes that join later in cluster.nodes, and add \"voters\": %u "
                     "for the initial members",
                     scenario->node_count);
        else if (with_words && !numbered)
            text_add(hint,
                     "; other targets are leader, follower, random, all%s" TERMINAL_HINT(
                         " (see raftsim list targets)"),
                     json_member(reader->json->root, "topics") ? ", partition-leader:TOPIC/0" : "");
    }
}
