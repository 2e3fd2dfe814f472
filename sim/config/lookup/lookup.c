#include "sim/config/lookup/lookup.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/json.h"
#include "sim/base/map.h"
#include "sim/base/quantity.h"
#include "sim/base/str.h"
#include "sim/config/lookup/clues.h"
#include "sim/config/lookup/embedded.h"
#include "sim/config/lookup/group_sizes.h"
#include "sim/config/lookup/members.h"
#include "sim/config/lookup/producer_rules.h"
#include "sim/config/lookup/typos.h"
#include "sim/config/lookup/unsimulated.h"
#include "sim/config/lookup/used_files.h"
#include "sim/config/lookup/words.h"

/* Marks the sections that directly contain the simulated system's settings. Also marks whether any
 * of those settings is prefixed with the system's name, as etcd_election_timeout is. The marks are
 * used later to recognise other programs' keys and subsections there. */
static void mark_sections_with_settings(const struct resolver *resolver)
{
    const struct outline_walk *walk = resolver->walk;
    for (size_t i = 0; i < walk->occurrence_count; i++) {
        const struct occurrence *occurrence = &walk->occurrences[i];
        struct config_scope *scope = &walk->scopes.items[occurrence->scope];
        if (occurrence->setting >= WANTED_MAX || occurrence->form != FORM_KEY)
            continue;
        bool prefixed = classify_setting_prefix(walk, occurrence) == NAME_OF_SYSTEM;
        scope->has_prefixed |= prefixed;
        scope->has_our_children |= prefixed || !occurrence->prefix;
    }
}

/* Marks the containers that have the simulated system's settings as running that system. Does
 * nothing if the file already has a container or command with the system's name, such as "etcd".
 * With `prefixed`, only settings with a prefix such as ETCD_ count. */
static void guess_system_containers(const struct resolver *resolver, bool prefixed)
{
    struct outline_walk *walk = resolver->walk;
    struct config_scopes *scopes = &walk->scopes;
    if (scopes->items->has_our_program)
        return;
    for (size_t i = 0; i < walk->occurrence_count; i++) {
        const struct occurrence *occurrence = &walk->occurrences[i];
        struct config_scope *container =
            scopes_find_enclosing(scopes, occurrence->scope, SCOPE_PROGRAM);
        if (container && occurrence->setting < WANTED_MAX &&
            !why_setting_is_for_other_program(resolver, occurrence) &&
            (!prefixed || classify_setting_prefix(walk, occurrence) == NAME_OF_SYSTEM))
            container->assumed = true;
    }
    scopes_treat_assumed_as_system(scopes);
}

/* ---- settings that take effect ---- */

/* Returns false, with an error, if the setting's value cannot be read from this file, or if its
 * flag is written in a way that the server would not accept as meant. */
static bool check_setting_is_usable(const struct resolver *resolver,
                                    const struct occurrence *occurrence)
{
    const struct lookup *lookup = resolver->lookup;
    const struct wanted *wanted = &lookup->wanted[occurrence->setting];
    const char *name = wanted->name;
    uint32_t line = occurrence->line;
    const char *place = outline_place(&lookup->outline, line);
    if (!occurrence->value && occurrence->form == FORM_FLAG && wanted->is_switch)
        return refuse(resolver->error,
                      "%s: a boolean flag needs \"=\" before its value; write --%s=false", place,
                      name);
    if (occurrence->form == FORM_TEXT) /* The cause may be a syntax error in an embedded file. */
        return check_embedded_files(resolver->walk, resolver->error) &&
               refuse(resolver->error,
                      "%s: %s appears here, but raftsim cannot determine its value", place, name);
    if (!occurrence->value)
        return refuse(resolver->error, "%s: the value of %s is not in this file", place, name);
    if (strstr(occurrence->value, TEMPLATE_EXPRESSION) || lookup->outline.conditional[line])
        return refuse(resolver->error,
                      "%s: the value of %s depends on a template; use the rendered file", place,
                      name);
    if (occurrence->is_quoted && occurrence->in_own_file && lookup->program->syntax == SYNTAX_YAML)
        return refuse(resolver->error,
                      "%s: %s refuses to start if the value of %s is in quotes; remove them",
                      outline_place_of_word(&lookup->outline, line, occurrence->word, 0),
                      lookup->preset, name);
    if (occurrence->form == FORM_FLAG && lookup->program && lookup->program->exact_flags &&
        strcmp(occurrence->word, name) != 0)
        return refuse(resolver->error, "%s: %s has no flag --%.60s; did you mean --%s?", place,
                      lookup->preset, occurrence->word, name);
    return true;
}

/* Refuses a setting that is both a flag and a variable. etcd would exit with "conflicting
 * environment variable is shadowed by corresponding command-line flag". */
static bool check_flag_variable_conflict(struct resolver *resolver,
                                         const struct occurrence *occurrence)
{
    const struct lookup *lookup = resolver->lookup;
    const struct config_scopes *scopes = &resolver->walk->scopes;
    const struct config_scope *container =
        scopes_find_enclosing(scopes, occurrence->scope, SCOPE_PROGRAM);
    bool flag = occurrence->form == FORM_FLAG;
    if (!container || !lookup->program || !lookup->program->exact_flags ||
        (!flag && occurrence->form != FORM_VARIABLE))
        return true;
    uint64_t index = (uint64_t)(container - scopes->items);
    map_put(&resolver->lines, index, occurrence->setting * 2 + flag, occurrence->line);
    const uint64_t *other = map_find(&resolver->lines, index, occurrence->setting * 2 + !flag);
    return !other || refuse(resolver->error,
                            "%s: %s refuses to start if %s is set as both a flag and a "
                            "variable (%s)",
                            outline_place(&lookup->outline, occurrence->line), lookup->preset,
                            lookup->wanted[occurrence->setting].name,
                            outline_line(&lookup->outline, (uint32_t)*other));
}

/* Returns true if the key is a field of a Kubernetes resource, whose value a tool such as kOps
 * converts for the server. Such a key has no '-', '_' or '.', as in heartbeatInterval. The value of
 * a key in the server's own spelling, such as heartbeat-interval, reaches the server unchanged. */
static bool is_field_of_resource(const struct config_scopes *scopes,
                                 const struct occurrence *occurrence)
{
    return occurrence->form == FORM_KEY && !occurrence->in_own_file &&
           !strpbrk(occurrence->word, "-_.") &&
           scopes_find_enclosing(scopes, occurrence->scope, SCOPE_OBJECT);
}

/* Appends the setting to lookup->found. Returns false, with an error, if raftsim cannot use the
 * setting and so refuses the file. */
static bool check_and_store_setting(struct resolver *resolver, const struct occurrence *occurrence)
{
    struct lookup *lookup = resolver->lookup;
    struct config_scopes *scopes = &resolver->walk->scopes;
    const struct config_scope *topic =
        scopes_find_enclosing(scopes, occurrence->scope, SCOPE_TOPIC);
    const struct config_scope *broker =
        scopes_find_enclosing(scopes, occurrence->scope, SCOPE_BROKER);
    const struct config_scope *command =
        scopes_find_enclosing(scopes, occurrence->scope, SCOPE_COMMAND);
    if (!check_setting_is_usable(resolver, occurrence) ||
        !check_flag_variable_conflict(resolver, occurrence))
        return false;
    const char *place = outline_place(&lookup->outline, occurrence->line);
    const char *name = lookup->wanted[occurrence->setting].name;
    if (topic && (!topic->name || !*topic->name || strchr(topic->name, '$')))
        return refuse(resolver->error, "%s: cannot determine which topic %s applies to", place,
                      name);
    if (broker)
        return refuse(resolver->error,
                      "%s: %s is set only for broker %.40s, but raftsim gives all brokers "
                      "the same settings; use --entity-default, or remove the line",
                      place, name, broker->name);
    if (!topic)
        scopes_record_node_settings(scopes, occurrence->scope, UINT64_C(1) << occurrence->setting,
                                    0);
    lookup->found = make_room(lookup->found, &lookup->found_room, lookup->found_count + 1,
                              sizeof *lookup->found);
    lookup->found[lookup->found_count++] = (struct found_setting){
        .setting = occurrence->setting,
        .value = occurrence->value,
        .line = occurrence->line,
        .converted = is_field_of_resource(scopes, occurrence),
        .topic = topic ? topic->name : NULL,
        .program = command && command->name_kind == NAME_UNKNOWN ? command->name : NULL};
    return true;
}

/* Records a node's role, or a flag such as etcd's --config-file. With that flag, the node ignores
 * all settings outside its configuration file. */
static void record_role_or_config_flag(struct resolver *resolver,
                                       const struct occurrence *occurrence)
{
    const struct program *program = resolver->lookup->program;
    struct config_scopes *scopes = &resolver->walk->scopes;
    if (why_setting_is_for_other_program(resolver, occurrence))
        return;
    if (occurrence->setting == OCCURRENCE_ROLE) {
        bool word = occurrence->value && occurrence->form != FORM_FLAG;
        scopes_record_node_settings(scopes, occurrence->scope, 0,
                                    name_hash(word ? occurrence->value : ""));
    } else if (occurrence->value && *occurrence->value && !occurrence->in_own_file &&
               (occurrence->form == FORM_VARIABLE
                    ? !why_setting_is_misspelled(program, occurrence,
                                                 &(struct wanted){.name = program->config_flag})
                    : strcmp(occurrence->word, program->config_flag) == 0)) {
        resolver->config_file = resolver->config_file ? resolver->config_file : occurrence;
        scopes_record_node_settings(scopes, occurrence->scope,
                                    UINT64_C(1) << OCCURRENCE_CONFIG_FILE, 0);
    }
}

static const char *format_node_name_and_line(const struct outline_walk *walk,
                                             const struct config_scope *node)
{
    const struct config_scopes *scopes = &walk->scopes;
    const struct config_scope *container =
        scopes_find_enclosing(scopes, (uint32_t)(node - scopes->items), SCOPE_PROGRAM);
    const char *name = container && container->name ? container->name : node->name;
    return str("%.40s (%.100s)", name ? name : "one node", outline_line(walk->outline, node->line));
}

/* Returns false, with an error, if one node has a setting that another node of the same role lacks.
 * Values are not compared. */
static bool check_nodes_agree(const struct resolver *resolver)
{
    const struct lookup *lookup = resolver->lookup;
    const struct config_scopes *scopes = &resolver->walk->scopes;
    struct node_difference difference;
    if (!scopes_find_node_difference(scopes, &difference))
        return true;
    uint32_t line = difference.with->line;
    for (size_t i = 0; i < resolver->walk->occurrence_count; i++) {
        const struct occurrence *key = &resolver->walk->occurrences[i];
        if (key->setting == difference.setting && &scopes->items[key->scope] == difference.with)
            line = key->line;
    }
    return refuse(
        resolver->error,
        "%s: %s is set for %s, but not for %s; use one node's file, and put the differences "
        "in cluster.overrides",
        outline_place(&lookup->outline, line),
        difference.setting == OCCURRENCE_CONFIG_FILE ? lookup->program->config_flag
                                                     : lookup->wanted[difference.setting].name,
        format_node_name_and_line(resolver->walk, difference.with),
        format_node_name_and_line(resolver->walk, difference.without));
}

/* Returns true if a key that gives the cluster's size, such as initial-cluster, has no effect where
 * it appears. */
static bool is_cluster_size_key_ignored(const struct resolver *resolver, const struct clue *clue)
{
    const struct outline_walk *walk = resolver->walk;
    const struct occurrence *occurrence = &clue->occurrence;
    if (clue->key->paths)
        return !is_key_in_effect(walk, clue) || counts_one_zone(walk, clue);
    if (clue->key->kind == CLUE_GROUP)
        return !sets_group_size(walk, clue);
    /* A container with KAFKA_PROCESS_ROLES is a server, whatever its name and its image are. */
    if (clue->key->kind == CLUE_ROLES && occurrence->form == FORM_VARIABLE &&
        classify_setting_prefix(walk, occurrence) == NAME_OF_SYSTEM)
        return scopes_find_enclosing(&walk->scopes, occurrence->scope, SCOPE_PROSE) != NULL;
    struct occurrence outside = *occurrence;
    const struct config_scope *scopes = walk->scopes.items;
    while (clue->key->within && outside.scope && scopes[outside.scope].kind == SCOPE_SECTION &&
           is_one_of(clue->key->within, scopes[outside.scope].name))
        outside.scope = scopes[outside.scope].parent;
    return why_setting_is_ignored(resolver, &outside, &(struct wanted){.name = clue->key->name}) ||
           scopes_find_enclosing(&walk->scopes, occurrence->scope, SCOPE_TOPIC);
}

static void mark_ignored_clues(const struct resolver *resolver)
{
    const struct outline_walk *walk = resolver->walk;
    for (size_t i = 0; i < walk->clue_count; i++)
        walk->clues[i].is_ignored = is_cluster_size_key_ignored(resolver, &walk->clues[i]);
}

/* ---- all files together ---- */

/* Replaces the line number in the outline with a file and a line in it. */
static void locate_count(const struct outline *outline, struct shape_count *count)
{
    if (!count->line || !outline_names_files(outline))
        return;
    const struct source_file *source = outline_source(outline, count->line);
    snprintf(count->file, sizeof count->file, "%s", source->path);
    count->line -= source->lines_before;
}

static void locate_counts(const struct outline *outline, struct cluster_shape *shape)
{
    for (size_t part = 0; part < SHAPE_PARTS; part++)
        locate_count(outline, &shape->facts[part]);
    locate_count(outline, &shape->groups.smallest);
    locate_count(outline, &shape->groups.servers);
    locate_count(outline, &shape->groups.unknown);
    locate_count(outline, &shape->acks);
    locate_count(outline, &shape->roles.source);
    locate_count(outline, &shape->roles.unread);
    for (size_t role = 0; role < SHAPE_ROLES; role++) {
        locate_count(outline, &shape->lose_disks[role]);
        locate_count(outline, &shape->together[role]);
    }
    for (uint32_t i = 0; i < shape->topic_count; i++)
        locate_count(outline, &shape->topics[i].replicas);
}

/* Another scenario could test a change to this setting, so a comparison must not pass it. */
static void record_inapplicable_setting(struct lookup *lookup, const struct occurrence *occurrence)
{
    lookup_add_unused(lookup, occurrence->word, occurrence->line,
                      lookup->wanted[occurrence->setting].why_unused);
    shape_add_overridden(&lookup->shape, occurrence->word, occurrence->value,
                         occurrence->line -
                             outline_source(&lookup->outline, occurrence->line)->lines_before);
}

/* Refuses a misspelled key that would give the cluster's size if it were spelled correctly. */
static bool check_size_keys_spelling(const struct resolver *resolver)
{
    const struct outline_walk *walk = resolver->walk;
    for (size_t i = 0; i < walk->occurrence_count; i++) {
        struct clue meant;
        if (find_misspelled_size_key(walk, &walk->occurrences[i], &meant) &&
            !is_cluster_size_key_ignored(resolver, &meant))
            return refuse_typo(walk, &walk->occurrences[i], meant.occurrence.word, resolver->error);
    }
    return true;
}

/* Sorts each occurrence of a setting into lookup->found or lookup->unused, and derives the
 * cluster's size. Returns false, with an error, if the file is refused. */
static bool resolve_settings_and_size(struct resolver *resolver)
{
    struct lookup *lookup = resolver->lookup;
    const struct outline_walk *walk = resolver->walk;
    mark_sections_with_settings(resolver);
    guess_system_containers(resolver, true);
    guess_system_containers(resolver, false);
    mark_ignored_clues(resolver);
    mark_server_containers(resolver->walk);
    find_server_images(walk, &lookup->images);
    resolver->walk->any_content |= lookup->images.is_from_dockerfile;
    lookup->relevance =
        lookup->images.is_from_dockerfile ? FILE_OF_SYSTEM : rate_file_relevance(walk);
    for (size_t i = 0; i < walk->occurrence_count; i++)
        if (walk->occurrences[i].setting == OCCURRENCE_CONFIG_FILE ||
            walk->occurrences[i].setting == OCCURRENCE_ROLE)
            record_role_or_config_flag(resolver, &walk->occurrences[i]);
    for (size_t i = 0; i < walk->occurrence_count; i++) {
        const struct occurrence *occurrence = &walk->occurrences[i];
        if (occurrence->setting >= WANTED_MAX)
            continue;
        const char *reason =
            why_setting_is_ignored(resolver, occurrence, &lookup->wanted[occurrence->setting]);
        if (!reason && lookup->relevance != FILE_OF_OTHERS)
            lookup->relevance = FILE_OF_SYSTEM;
        if (reason)
            lookup_add_unused(lookup, occurrence->word, occurrence->line, reason);
        else if (lookup->wanted[occurrence->setting].why_unused)
            record_inapplicable_setting(lookup, occurrence);
        else if (!check_and_store_setting(resolver, occurrence))
            return false;
    }
    mark_ignored_clues(resolver); /* again, now that clients and --config-file are known */
    if (!check_embedded_files(walk, resolver->error) ||
        !check_servers_use_raft(walk, lookup->defaults_line > 0, resolver->error) ||
        (system_has_key_of_kind(walk, CLUE_ROLES) &&
         !read_declared_topics(walk, &lookup->shape, resolver->error)))
        return false;
    if (lookup->shape.topic_count ||
        (lookup->relevance >= FILE_UNKNOWN && has_distinctive_danger(resolver)))
        lookup->relevance = FILE_OF_SYSTEM;
    for (uint32_t i = 0; i < lookup->danger_count; i++)
        lookup->shape.dangers[lookup->shape.danger_count++].danger = lookup->dangers[i];
    bool ok = derive_cluster_shape(resolver->walk, &lookup->shape, resolver->error);
    ok &= derive_group_size(walk, &lookup->shape, resolver->error);
    find_unread_acks(walk, lookup);
    if (lookup->shape.groups.count || walk->has_members) {
        lookup->relevance = FILE_OF_SYSTEM;
        resolver->walk->any_content = true;
    }
    record_unsimulated_settings(resolver);
    lookup->used_files = find_files_that_give_shape(walk, &lookup->shape);
    locate_counts(&lookup->outline, &lookup->shape);
    const struct occurrence *flag = resolver->config_file;
    if (flag && !lookup->found_count && !walk->any_own_file && !lookup->defaults_line)
        return refuse(resolver->error,
                      "%s: with --%s, %s ignores all other flags and variables; use %s instead",
                      outline_place(&lookup->outline, flag->line), lookup->program->config_flag,
                      lookup->preset,
                      text_shown(without_login(flag->value ? flag->value : "")).text);
    return ok && check_spelling(walk, resolver->error) && check_size_keys_spelling(resolver) &&
           check_member_addresses(walk, resolver->error) && check_fixed_numbers(resolver) &&
           check_start_limits(resolver) && check_nodes_agree(resolver);
}

/* Returns the line of DEFAULTS_MARK, or 0 if there is none. In JSON the mark is a key and a
 * value. */
static uint32_t find_defaults_mark(struct excerpt file)
{
    for (const char *text = file.text; (text = strstr(text, "raftsim"));) {
        text += strlen("raftsim");
        text += *text == '"';
        const char *value = text + strspn(text, ": \"");
        if (*text == ':' && strncmp(value, "defaults", strlen("defaults")) == 0)
            return file.lines[text - file.text];
    }
    return 0;
}

static uint64_t hash_of_known_keys(const struct lookup *lookup)
{
    uint64_t hash = 0;
    for (size_t i = 0; i < lookup->wanted_count; i++)
        hash += name_hash(lookup->wanted[i].name);
    for (size_t i = 0; i < lookup->shape_key_count; i++) {
        const struct shape_key *key = lookup->shape_keys[i];
        hash += name_hash(JOIN(" ", key->name, key->paths, key->within));
    }
    return hash;
}

bool lookup_find_settings(struct lookup *lookup, struct source_file *files, size_t count,
                          struct error *error)
{
    must(lookup->wanted_count <= WANTED_MAX);
    outline_open(&lookup->outline, files, count);
    lookup->shape.reader = hash_of_known_keys(lookup);
    for (size_t i = 0; i < count; i++) {
        lookup->shape.digest = lookup->shape.digest * 31 + name_hash(files[i].written);
        if (!lookup->defaults_line)
            lookup->defaults_line =
                find_defaults_mark(excerpt_of_source(&lookup->outline, &files[i]));
    }
    struct outline_walk walk = {.outline = &lookup->outline,
                                .programs = lookup->programs,
                                .program = lookup->program,
                                .wanted = lookup->wanted,
                                .dangers = lookup->dangers,
                                .danger_count = lookup->danger_count,
                                .wanted_count = lookup->wanted_count,
                                .shape_keys = lookup->shape_keys,
                                .shape_key_count = lookup->shape_key_count};
    bool ok = layers_parse(&walk.layers, &lookup->outline, lookup->program, error);
    if (ok && !walk_file(&walk))
        ok = refuse(error, "%.200s: the file is nested too deeply, or has too many aliases",
                    lookup->file);
    struct resolver resolver = {.lookup = lookup, .walk = &walk, .error = error};
    ok = ok && resolve_settings_and_size(&resolver);
    map_close(&resolver.lines);
    if (ok && !walk.any_content && !lookup->defaults_line)
        ok = refuse(error,
                    "%.200s: the file sets nothing, which may mean that an export failed; if the "
                    "cluster runs on defaults, add the comment \"" DEFAULTS_MARK "\"",
                    lookup->file);
    free(walk.occurrences);
    free(walk.clues);
    free(walk.lists);
    layers_close(&walk.layers);
    free(walk.scopes.items);
    return ok;
}

void lookup_close(struct lookup *lookup)
{
    free(lookup->found);
    text_close(&lookup->unused);
    outline_close(&lookup->outline);
}
