/* Decides whether a file belongs to the simulated system: by its images, its chart, the kinds of
 * its resources, or its keys. */
#include <string.h>

#include "sim/base/paths.h"
#include "sim/config/lookup/clues.h"

/* Returns true for the file of a client, or of another agent: Nomad's "server" is a section, and
 * Consul's is a switch. */
static bool configures_another_agent(const struct outline_walk *walk)
{
    if (walk->layers.count != 1 || walk->layers.items->syntax == SYNTAX_YAML ||
        !is_one_of("server", walk->program->role))
        return false;
    const struct entry *document = walk->layers.items->document;
    const struct entry *server = entry_member(document, "server");
    if (!server)
        return entry_member(document, "client job listener") != NULL;
    if (walk->program->section &&
        is_one_of("server", walk->program->section) != (server->kind != ENTRY_TEXT))
        return true;
    return is_one_of("false", server->first ? entry_text(server, "enabled") : server->value.text);
}

static enum file_relevance relevance_of_key(const struct outline_walk *walk,
                                            const struct occurrence *key)
{
    const struct program *program = walk->program;
    const struct config_scope *scope = &walk->scopes.items[key->scope];
    if (scope->kind == SCOPE_PROSE)
        return FILE_UNKNOWN;
    if (is_one_of(program->keys, key->word))
        return FILE_OF_SYSTEM;
    /* A NATS server without JetStream has no key that names the system. */
    if (is_one_of(program->words, "nats") && is_one_of("cluster leafnodes", key->word) &&
        key->items && !scope->parent &&
        ends_with(outline_source(walk->outline, key->line)->path, ".conf"))
        return FILE_OF_SYSTEM;
    if (key->value && is_one_of("image repository chart kind", key->word) &&
        (is_one_of(program->keys, key->value) ||
         classify_program_path(walk->programs, program, key->value) == NAME_OF_SYSTEM))
        return FILE_OF_SYSTEM;
    if (is_one_of(program->distributions, is_one_of("kind", key->word) ? key->value : key->word))
        return FILE_OF_DISTRIBUTION;
    bool is_subchart =
        key->items && is_one_of(program->words, key->word) &&
        !is_one_of("false", entry_text(entry_member(scope->entry, key->word), "enabled"));
    bool is_variable = is_among(program->variables, key->word, strcspn(key->word, "_") + 1);
    /* HashiCorp's charts describe the pods under "server". */
    bool describes_pods =
        program->syntax == SYNTAX_HCL && is_one_of("server", key->word) &&
        entry_member(entry_member(scope->entry, "server"), "resources affinity storageClass");
    bool is_chart_section = key->items &&
                            (is_one_of("persistence pdb", key->word) || describes_pods) &&
                            !scope->parent && !is_other_chart(walk, scope->entry);
    return is_chart_section || (is_subchart && !scope->parent) ||
                   (is_variable && !scopes_find_enclosing(&walk->scopes, key->scope, SCOPE_PROGRAM))
               ? FILE_PLAUSIBLE
               : FILE_UNKNOWN;
}

static enum file_relevance relevance_of_clue(const struct clue *clue)
{
    const struct occurrence *key = &clue->occurrence;
    if (clue->is_ignored || clue->key->kind == CLUE_DATA || clue->key->kind == CLUE_CLUSTER ||
        clue->key->kind == CLUE_HA_CHART || clue->key->kind == CLUE_CLUSTERED)
        return FILE_UNKNOWN;
    /* Much other software has keys of one word, such as "server" or "listeners". */
    if (key->in_own_file || (clue->key->kind == CLUE_MEMBERS && entry_member(key->items, "host")) ||
        strpbrk(key->word, "-_."))
        return FILE_OF_SYSTEM;
    return clue->key->paths || is_one_of("true", key->value) ? FILE_PLAUSIBLE : FILE_UNKNOWN;
}

enum file_relevance rate_file_relevance(const struct outline_walk *walk)
{
    if (!walk->program)
        return FILE_UNKNOWN;
    if (configures_another_agent(walk))
        return FILE_OF_OTHERS;
    if (walk->any_own_file || walk->scopes.items->has_our_program)
        return FILE_OF_SYSTEM;
    uint64_t best = FILE_UNKNOWN;
    for (size_t i = 0; i < walk->occurrence_count; i++)
        best = max_u64(best, relevance_of_key(walk, &walk->occurrences[i]));
    for (size_t i = 0; i < walk->clue_count; i++)
        best = max_u64(best, relevance_of_clue(&walk->clues[i]));
    for (size_t i = 0; i < walk->scopes.count; i++) {
        const struct config_scope *scope = &walk->scopes.items[i];
        if (scope->name_kind == NAME_OF_SYSTEM &&
            is_one_of("StatefulSet " HELM_KINDS, entry_text(scope->entry, "kind")))
            best = max_u64(best, FILE_PLAUSIBLE);
    }
    if (best == FILE_UNKNOWN && walk->layers.count &&
        is_other_chart(walk, walk->layers.items->document))
        return FILE_OF_OTHERS;
    return (enum file_relevance)best;
}
