#include "sim/show/names.h"

#include <stdio.h>
#include <string.h>

#include "sim/base/str.h"

/* The names of a scenario's nodes, or of its topics. They are ASCII, so a byte is a column. */
struct names {
    const struct scenario *scenario;
    bool of_topics;
    uint32_t count;
};

static const char *name_at(const struct names *names, uint32_t index)
{
    return names->of_topics ? names->scenario->topic_names[index]
                            : names->scenario->nodes[index + 1].name;
}

/* Does another name begin with the same `head` letters, and end with the same `tail` letters? */
static bool is_ambiguous(const struct names *names, const char *name, size_t head, size_t tail)
{
    const char *end = name + strlen(name) - tail;
    for (uint32_t i = 0; i < names->count; i++) {
        const char *other = name_at(names, i);
        size_t size = strlen(other);
        if (other != name && size > head + tail && strncmp(other, name, head) == 0 &&
            strcmp(other + size - tail, end) == 0)
            return true;
    }
    return false;
}

/* Keeps as many letters of each end if it can. Tries longer tails next, and then longer heads. */
static const char *shortened(const struct names *names, uint32_t index, size_t width)
{
    const char *name = name_at(names, index);
    size_t size = strlen(name);
    for (size_t kept = width - 1; kept + 1 < size; kept++)
        for (size_t turn = 0; turn <= kept; turn++) {
            size_t tail = kept / 2 + turn <= kept ? kept / 2 + turn : kept - turn;
            if (!is_ambiguous(names, name, kept - tail, tail))
                return str("%.*s~%s", (int)(kept - tail), name, name + size - tail);
        }
    return name;
}

struct short_text short_node_name(const struct scenario *scenario, uint32_t node, size_t width)
{
    const struct names names = {scenario, .count = scenario->node_count};
    struct short_text name;
    struct str_scope scope = str_scope_begin();
    int size = snprintf(name.text, sizeof name.text, "%s", shortened(&names, node - 1, width));
    must((size_t)size < sizeof name.text); /* check_name allows 31 characters */
    str_scope_end(scope);
    return name;
}

const char *short_topic_name(const struct scenario *scenario, uint32_t topic, size_t width)
{
    const struct names names = {scenario, .of_topics = true, .count = scenario->layout.topic_count};
    return shortened(&names, topic, width);
}

const char *caption_with_short_names(const struct scenario *scenario, const char *caption)
{
    enum { WIDTH = 36 };
    struct text text = {0};
    while (*caption) {
        size_t size = strcspn(caption, " /,;:()");
        const char *word = str("%.*s", (int)size, caption);
        uint32_t topic = scenario_topic(scenario, word);
        text_add(&text, "%s%.1s",
                 topic < scenario->layout.topic_count ? short_topic_name(scenario, topic, WIDTH)
                                                      : str_shortened(word, WIDTH),
                 caption + size);
        caption += size + (caption[size] != '\0');
    }
    return str_take(&text);
}

const char *node_names_or_count(const struct scenario *scenario, const struct raft_set *nodes,
                                size_t width)
{
    struct strs names = {0};
    for (uint32_t id = 0; names.count <= width && (id = raft_set_next(nodes, id));)
        strs_add(&names, scenario->nodes[id].name);
    const char *all = strs_join(names, " ");
    return names.count <= 2 || strlen(all) <= width ? all : str("%u nodes", raft_set_count(nodes));
}
