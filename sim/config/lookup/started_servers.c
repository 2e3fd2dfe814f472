/* Counts the servers by the commands that start them, in a script or in Compose services. */
#include <string.h>

#include "sim/base/map.h"
#include "sim/base/quantity.h"
#include "sim/config/lookup/clues.h"
#include "sim/config/lookup/words.h"

static const struct start_command {
    const char *program;
    const char *marks; /* one of these words makes the command start a server that votes */
    const char *joins; /* the flags that name other servers of its cluster */
} start_commands[] = {
    {"redpanda", "start", "seeds s"},
    {"cockroach", "start", "join j"},
    {"nats", "-js --js -jetstream --jetstream", "routes"},
    {"consul", "-server --server", "join retry-join"},
};

static const struct entry *find_word(const struct entry *words, const char *wanted)
{
    const struct entry *item = words->first;
    while (item && !is_one_of(wanted, word_of(item)))
        item = item->next;
    return item;
}

/* Returns the system's container or command that encloses the scope, or NULL. */
static const struct config_scope *find_process(const struct config_scopes *scopes, uint32_t index)
{
    const struct config_scope *scope = scopes_find_enclosing(scopes, index, SCOPE_PROGRAM);
    scope = scope ? scope : scopes_find_enclosing(scopes, index, SCOPE_COMMAND);
    return scope && scope->name_kind == NAME_OF_SYSTEM ? scope : NULL;
}

/* Returns the length of the longest list of addresses that the process joins, or 0. */
static uint64_t count_joined(const struct outline_walk *walk, const struct config_scope *process,
                             const char *flags)
{
    uint64_t most = 0;
    for (size_t i = 0; i < walk->occurrence_count; i++) {
        const struct occurrence *key = &walk->occurrences[i];
        if (key->form != FORM_FLAG || !key->value || !is_one_of(flags, key->word) ||
            find_process(&walk->scopes, key->scope) != process)
            continue;
        uint64_t count = 1;
        for (const char *at = key->value; *at; at++)
            count += *at == ',';
        most = max_u64(most, count);
    }
    return most;
}

/* Returns the number of loops and branches that are open after this command. */
static unsigned depth_after(const struct entry *words, unsigned depth)
{
    const struct entry *first = words->first;
    if (is_one_of("then else do", word_of(first)))
        first = first->next;
    if (is_one_of("for while until if case", word_of(first)))
        return depth + 1;
    return depth - (depth && is_one_of("done fi esac", word_of(first)));
}

/* Returns a hash that is the same if a script starts one server twice, or 0 if the command may
 * start any number of servers. */
static uint64_t identify_server(const struct outline_walk *walk, const struct word_list *list,
                                const struct config_scope *process)
{
    for (uint32_t at = list->scope; at; at = walk->scopes.items[at].parent)
        if (entry_member(walk->scopes.items[at].entry, "count for_each loop with_items"))
            return 0;
    if (scopes_find_enclosing(&walk->scopes, list->scope, SCOPE_OBJECT) ||
        walk->outline->conditional[list->words->line] ||
        entry_member(process->entry, "scale profiles") ||
        entry_member(entry_member(process->entry, "deploy"), "replicas mode"))
        return 0;
    const char *name =
        process->kind == SCOPE_PROGRAM ? process->name : flag_value(list->words, "--name --store");
    if (name)
        return strchr(name, '$') ? 0 : name_hash(name);
    uint64_t hash = 0;
    for (const struct entry *item = list->words->first; item; item = item->next)
        hash = hash * 31 + name_hash(word_of(item));
    return hash;
}

static struct shape_count count_commands(const struct outline_walk *walk,
                                         const struct start_command *command)
{
    enum { SERVERS_MAX = 256 }; /* more than raftsim can simulate */
    struct map seen = {0};
    struct occurrence first = {0};
    uint64_t founders = 0, most_joined = 0;
    bool is_countable = true;
    unsigned depth = 0;
    for (size_t i = 0; is_countable && i < walk->list_count; i++) {
        const struct word_list *list = &walk->lists[i];
        const struct config_scope *process = find_process(&walk->scopes, list->scope);
        const struct entry *mark = process ? find_word(list->words, command->marks) : NULL;
        depth = depth_after(list->words, depth);
        if (!mark)
            continue;
        uint64_t id = identify_server(walk, list, process);
        is_countable = id && !depth && seen.count < SERVERS_MAX;
        if (*map_put(&seen, id, 0, i) != i)
            continue;
        uint64_t joined = count_joined(walk, process, command->joins);
        founders += !joined;
        most_joined = max_u64(most_joined, joined);
        if (!first.word)
            first = (struct occurrence){.word = word_of(mark), .line = mark->line};
    }
    uint32_t count = (uint32_t)seen.count;
    map_close(&seen);
    /* One command may be one host's share of the cluster, and two founders make two clusters. */
    return is_countable && count > 1 && founders <= 1 && most_joined <= count
               ? count_with_source(&first, count)
               : (struct shape_count){0};
}

struct shape_count count_started_servers(const struct outline_walk *walk)
{
    for (size_t i = 0; walk->program && i < countof(start_commands); i++)
        if (is_one_of(walk->program->words, start_commands[i].program))
            return count_commands(walk, &start_commands[i]);
    return (struct shape_count){0};
}
