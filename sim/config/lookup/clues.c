#include "sim/config/lookup/clues.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/escape.h"
#include "sim/base/map.h"
#include "sim/base/paths.h"
#include "sim/base/quantity.h"
#include "sim/base/str.h"
#include "sim/config/lookup/words.h"

/* ---- one value ---- */

/* Wraps `value` with its source: the key and line at which `occurrence` appears in the settings
 * file. The result is marked SHAPE_STATED. */
struct shape_count count_with_source(const struct occurrence *occurrence, uint32_t value)
{
    struct shape_count count = {.state = SHAPE_STATED, .value = value, .line = occurrence->line};
    escape_into(count.key, sizeof count.key, occurrence->word);
    count.hash = name_hash(occurrence->value ? occurrence->value : "");
    for (const struct entry *item = occurrence->items; item; item = item->next)
        count.hash += name_hash(word_of(item));
    return count;
}

/* Returns a copy of `count` that has no value, and has the reason in `why`. */
struct shape_count mark_value_unreadable(struct shape_count count, const char *why)
{
    snprintf(count.why, sizeof count.why, "%s", why);
    count.hash += name_hash(count.why);
    count.state = SHAPE_UNREADABLE;
    count.value = 0;
    return count;
}

/* Returns true if a template's loop or condition decides the value or its items. A template's
 * expression on the line next to an item counts too, because it may expand to further items. */
static bool is_conditional(const struct outline_walk *walk, const struct occurrence *occurrence)
{
    const bool *conditional = walk->outline->conditional;
    bool any = conditional[occurrence->line];
    for (const struct entry *item = occurrence->items; item; item = item->next)
        any |= conditional[item->line] ||
               (item->line > occurrence->line && conditional[item->line - 1]) ||
               conditional[entry_last_line(item) + 1] || starts_with(item->value.text, "for ") ||
               is_one_of("for_each dynamic", item->key) || starts_with(item->value.text, "...") ||
               (item->kind == ENTRY_UNPARSED && strchr(item->value.text, '$'));
    return any;
}

/* Returns a count that has no value. Its `why` says whether the setting depends on a template,
 * depends on a variable, or just cannot be counted. */
static struct shape_count explain_unreadable_count(const struct outline_walk *walk,
                                                   const struct occurrence *occurrence)
{
    const char *value = occurrence->value ? occurrence->value : occurrence->items ? "" : "$";
    for (const struct entry *item = occurrence->items; item; item = item->next)
        if (strchr(item->value.text, '$'))
            value = item->value.text;
    bool template = strstr(value, TEMPLATE_EXPRESSION) || is_conditional(walk, occurrence);
    return mark_value_unreadable(count_with_source(occurrence, 0),
                                 template             ? "depends on a template"
                                 : strchr(value, '$') ? "depends on a variable"
                                                      : "has a value that raftsim cannot count");
}

/* Parses the value of a setting, as in "replicas: 3", as a count. The count is marked unreadable if
 * the value is not a plain number. An empty or null value counts as not stated. */
struct shape_count parse_setting_as_count(const struct outline_walk *walk,
                                          const struct occurrence *occurrence)
{
    enum { DIGITS_MAX = 5 };
    const char *value = occurrence->value;
    if (value && (!*value || is_one_of("null ~", value)))
        return (struct shape_count){0};
    if (!value || value[strspn(value, "0123456789")] || strlen(value) > DIGITS_MAX ||
        is_conditional(walk, occurrence))
        return explain_unreadable_count(walk, occurrence);
    return count_with_source(occurrence, (uint32_t)strtoul(value, NULL, 10));
}

/* Returns the Kafka roles that `text` names, as SERVER_* bits. Returns 0 if it is NULL or contains
 * a variable. */
static unsigned roles_named_in(const char *text)
{
    if (!text || strchr(text, '$'))
        return 0;
    return (strstr(text, "controller") ? SERVER_VOTES : 0U) |
           (strstr(text, "broker") ? SERVER_IS_BROKER : 0U);
}

unsigned kafka_roles_in_setting(const struct occurrence *occurrence)
{
    unsigned roles = roles_named_in(occurrence->value);
    for (const struct entry *item = occurrence->items; item; item = item->next)
        roles |= roles_named_in(word_of(item));
    return roles;
}

static bool is_set_and_on(const struct occurrence *occurrence)
{
    return !occurrence->value ||
           (*occurrence->value && !is_one_of("false 0 null", occurrence->value));
}

/* ---- lists ---- */

/* Adds the member names in "a=URL,b=URL" or "1@HOST,2@HOST" to a set, so that a member with two
 * URLs counts once. Returns false if an item, such as a variable, may stand for several members. */
static bool add_member_names(const char *list, struct map *members)
{
    static const char between[] = ", \t\n\\\"'";
    bool several = strchr(list, ',') != NULL, literal = !strstr(list, "provider=");
    while (literal && *(list += strspn(list, between))) {
        size_t size = strcspn(list, between);
        const char *item = str("%.*s", (int)size, list);
        list += size;
        size_t name = strcspn(item, "=@"), variable = strcspn(item, "$%<(`");
        literal = item[variable]
                      ? item[name] && (several || (name < variable && strchr(item + variable, ':')))
                      : (item[name] && several) || !is_upper_case(item, name);
        map_put(members, name_hash(str("%.*s", (int)name, item)), 0, 0);
    }
    return literal;
}

/* Adds the members in a list such as initial-cluster to the set `members`. The result's `value` is
 * the new size of that set. If the list depends on a variable or a template, the result has no
 * value and is marked unreadable. */
static struct shape_count count_listed_members(const struct outline_walk *walk,
                                               const struct clue *clue, struct map *members)
{
    const struct occurrence *occurrence = &clue->occurrence;
    bool literal =
        !is_conditional(walk, occurrence) && (occurrence->value || occurrence->form == FORM_KEY);
    if (literal && occurrence->value)
        literal =
            add_member_names(occurrence->value, members) &&
            (clue->key->kind == CLUE_JOIN || !*occurrence->value || strchr(occurrence->value, ':'));
    for (const struct entry *item = occurrence->items; literal && item; item = item->next) {
        if (item->kind == ENTRY_TEXT && !item->key)
            literal = add_member_names(item->value.text, members);
        else if (is_listed_voter(item))
            map_put(members, members->count, 1, 0);
    }
    if (!literal)
        return explain_unreadable_count(walk, occurrence);
    return members->count ? count_with_source(occurrence, (uint32_t)members->count)
                          : (struct shape_count){0};
}

/* ---- combining several keys ---- */

/* Returns `a` marked as unreadable, with a reason that cites the different value of `b`. */
static struct shape_count contradiction_between(const struct outline_walk *walk,
                                                struct shape_count a, struct shape_count b)
{
    a.hash += b.value;
    a.is_contradiction = true;
    return mark_value_unreadable(a, str("gives %u, but %s on %s gives %u", a.value, b.key,
                                        outline_line(walk->outline, b.line), b.value));
}

struct shape_count contradiction_with_servers(const struct outline_walk *walk,
                                              struct shape_count named, struct shape_count deployed)
{
    struct shape_count count = contradiction_between(walk, named, deployed);
    count.named = named.value;
    count.deployed = deployed.value;
    if (deployed.value < named.value && deployed.value <= named.value / 2 + 1)
        snprintf(count.why, sizeof count.why, "%s",
                 str("%s, too few to keep a quorum after one crash", count.why));
    return count;
}

/* Merges `next` into `count`, when a file states one quantity (such as the number of voters) more
 * than once. If the two values differ, `count` loses its value and records the contradiction. */
static void merge_stated_value(const struct outline_walk *walk, struct shape_count *count,
                               struct shape_count next)
{
    if (count->state == SHAPE_UNREADABLE)
        count->hash += next.hash;
    else if (next.state == SHAPE_UNREADABLE || (next.value && !count->state))
        *count = next;
    else if (next.value && next.value != count->value)
        *count = contradiction_between(walk, *count, next);
}

enum { ALL_SERVERS, ONLY_VOTERS };

/* What all keys of the file together say about the cluster's voters, roles and zones. */
struct evidence {
    struct shape_count members, expected, join, doubt, roles, zones;
    struct map joined;
    struct map voting; /* the containers that have the controller role */
    /* The number of servers in each zone. The key is (zone, ALL_SERVERS) or (zone, ONLY_VOTERS). */
    struct map zone_sizes;
    /* `zoned` counts the servers that have a zone. `largest_zone` is the most servers in any one
     * zone, and `most_voters` is the most voters in any one zone. */
    uint32_t zoned, largest_zone, most_voters;
    const struct clue *cluster;
    bool has_server, lists_differ, rejoins;
};

/* Counts the members in a list such as initial-cluster, and merges that count into `evidence`. */
static void merge_member_list_count(const struct outline_walk *walk, const struct clue *clue,
                                    struct evidence *evidence)
{
    struct map members = {0};
    struct shape_count count = count_listed_members(walk, clue, &members);
    if (count.value && count.value < 3 && clue->key->note)
        snprintf(count.why, sizeof count.why, "%s", clue->key->note);
    evidence->lists_differ |=
        count.value && evidence->members.value && count.value != evidence->members.value;
    merge_stated_value(walk, &evidence->members, count);
    map_close(&members);
}

/* Returns the index in walk->scopes of the container that holds the setting, or 0 if none does. */
static uint64_t container_of(const struct outline_walk *walk, const struct occurrence *occurrence)
{
    const struct config_scope *scope =
        scopes_find_enclosing(&walk->scopes, occurrence->scope, SCOPE_PROGRAM);
    return scope ? (uint64_t)(scope - walk->scopes.items) : 0;
}

/* Adds one server to the zone that a key such as broker.rack names. If the key gives no literal
 * zone name, marks the number of zones as unreadable. */
static void count_server_in_zone(const struct outline_walk *walk, const struct clue *clue,
                                 struct evidence *evidence)
{
    const struct occurrence *occurrence = &clue->occurrence;
    if (clue->key->note) {
        evidence->zones = mark_value_unreadable(count_with_source(occurrence, 0), clue->key->note);
    } else if (!occurrence->value || strchr(occurrence->value, '$')) {
        evidence->zones = explain_unreadable_count(walk, occurrence);
    } else if (*occurrence->value && evidence->zones.state != SHAPE_UNREADABLE) {
        uint64_t zone = name_hash(occurrence->value);
        uint64_t size = ++*map_put(&evidence->zone_sizes, zone, ALL_SERVERS, 0);
        uint64_t voters = *map_put(&evidence->zone_sizes, zone, ONLY_VOTERS, 0) +=
            map_find(&evidence->voting, container_of(walk, occurrence), 0) != NULL;
        evidence->largest_zone = (uint32_t)max_u64(evidence->largest_zone, size);
        evidence->most_voters = (uint32_t)max_u64(evidence->most_voters, voters);
        evidence->zones = count_with_source(occurrence, (uint32_t)evidence->zone_sizes.count / 2);
        evidence->zoned++;
    }
}

/* Records in `evidence` what one key, such as a member list or a zone, says about the cluster's
 * servers. A CLUE_NUMBER key, such as min.insync.replicas, goes straight into `shape` instead. */
static void add_key_to_size_evidence(const struct outline_walk *walk, const struct clue *clue,
                                     struct evidence *evidence, struct cluster_shape *shape)
{
    const struct occurrence *occurrence = &clue->occurrence;
    bool is_on = is_set_and_on(occurrence);
    switch (clue->key->kind) {
    case CLUE_MEMBERS:
        merge_member_list_count(walk, clue, evidence);
        break;
    case CLUE_EXPECTED:
        merge_stated_value(walk, &evidence->expected, parse_setting_as_count(walk, occurrence));
        break;
    case CLUE_JOIN:
        evidence->join = count_listed_members(walk, clue, &evidence->joined);
        evidence->join.is_join_list = true;
        break;
    case CLUE_FOUNDS:
        if (is_on && !evidence->join.state)
            evidence->join = count_with_source(occurrence, 1);
        break;
    case CLUE_REJOINS:
        evidence->rejoins |= is_one_of("existing", occurrence->value);
        break;
    case CLUE_NUMBER:
        merge_stated_value(walk, &shape->facts[clue->key->part],
                           parse_setting_as_count(walk, occurrence));
        break;
    case CLUE_ROLES:
        evidence->has_server |= occurrence->in_own_file;
        merge_stated_value(walk, &evidence->roles,
                           count_with_source(occurrence, kafka_roles_in_setting(occurrence)));
        break;
    case CLUE_ZONE:
        count_server_in_zone(walk, clue, evidence);
        break;
    case CLUE_CLUSTER:
        if (occurrence->value && !evidence->cluster)
            evidence->cluster = clue;
        else if (occurrence->value &&
                 strcmp(occurrence->value, evidence->cluster->occurrence.value) != 0)
            evidence->doubt =
                mark_value_unreadable(count_with_source(occurrence, 0), "names a second cluster");
        break;
    case CLUE_SERVER:
        evidence->has_server |= is_on;
        break;
    case CLUE_PERSISTS:
        if (!is_on)
            shape->lose_disks[SHAPE_VOTERS] = count_with_source(occurrence, 1);
        break;
    case CLUE_NO_RAFT:
    case CLUE_CLUSTERED:
    case CLUE_USES_RAFT:
    case CLUE_DATA:
    case CLUE_HA_CHART:
    case CLUE_REPLICAS:
    case CLUE_GROUP:
        break;
    }
}

static struct shape_count as_lower_bound(struct shape_count count)
{
    count.state = count.state == SHAPE_STATED ? SHAPE_AT_LEAST : count.state;
    return count;
}

/* Reconciles the voters that the settings state with the servers that the file deploys. The result
 * is unreadable if they contradict each other, and a lower bound if it comes from addresses to
 * join. */
static struct shape_count derive_voter_count(const struct outline_walk *walk,
                                             const struct evidence *evidence,
                                             const struct server_count *servers)
{
    struct shape_count stated = evidence->members.state ? evidence->members : evidence->expected;
    struct shape_count counted = servers->voters;
    if (counted.is_contradiction)
        return counted;
    if (evidence->doubt.state)
        return evidence->doubt;
    if (counted.state == SHAPE_STATED && !servers->may_be_one_host) {
        if (stated.value > counted.value ||
            (evidence->members.value && stated.value != counted.value))
            return contradiction_with_servers(walk, stated, counted);
        return evidence->lists_differ || stated.value == counted.value ? stated : counted;
    }
    if (!evidence->members.state && stated.state &&
        (evidence->join.value > stated.value || counted.state == SHAPE_UNREADABLE))
        return as_lower_bound(stated);
    if (stated.state)
        return stated;
    if (counted.state == SHAPE_DEFAULT && evidence->join.value <= counted.value)
        return counted;
    return evidence->join.state ? as_lower_bound(evidence->join) : counted;
}

/* Sets the number of brokers in `facts`, and whether the controllers are also brokers
 * (SHAPE_COMBINED). */
static void derive_broker_count(const struct evidence *evidence, const struct server_count *servers,
                                struct shape_count *facts)
{
    const struct shape_count *voters = &facts[SHAPE_VOTERS];
    facts[SHAPE_BROKERS] = servers->brokers;
    facts[SHAPE_COMBINED] = servers->combined;
    if (!servers->combined.state && evidence->roles.value & SERVER_VOTES) {
        facts[SHAPE_COMBINED] = evidence->roles;
        facts[SHAPE_COMBINED].value = evidence->roles.value == SERVER_IS_BOTH;
    }
    bool lists_others = (evidence->members.state || evidence->join.value > 1) &&
                        (!voters->value || voters->value > servers->voters.value);
    if (servers->brokers.state && !(servers->may_be_one_host && lists_others))
        return;
    /* Give only a lower bound: one node's file does not say how many other brokers there are. */
    facts[SHAPE_BROKERS] =
        as_lower_bound(facts[SHAPE_COMBINED].value && voters->value ? *voters : servers->brokers);
}

/* Returns the number of zones. It is marked unreadable unless the servers and voters are spread
 * evenly, because a scenario cannot simulate any other layout. */
static struct shape_count derive_zone_count(const struct evidence *evidence,
                                            const struct shape_count *facts)
{
    const struct shape_count *servers =
        &facts[facts[SHAPE_BROKERS].state ? SHAPE_BROKERS : SHAPE_VOTERS];
    uint32_t voters = facts[SHAPE_VOTERS].value;
    struct shape_count zones = evidence->zones;
    if (zones.state != SHAPE_STATED)
        return zones;
    if (servers->state != SHAPE_STATED || servers->value != evidence->zoned)
        return mark_value_unreadable(zones, "is not given for each server");
    if ((evidence->largest_zone - 1) * zones.value >= evidence->zoned)
        return mark_value_unreadable(zones, str("puts %u of %u servers into one zone",
                                                evidence->largest_zone, evidence->zoned));
    if (evidence->most_voters > 1 && (evidence->most_voters - 1) * zones.value >= voters)
        return mark_value_unreadable(
            zones, str("puts %u of %u controllers into one zone", evidence->most_voters, voters));
    return zones;
}

/* Returns the first line below `after` that has this text outside a comment, or 0. */
static uint32_t find_line_with(const struct outline *outline, const char *wanted, uint32_t after)
{
    for (size_t i = 0; i < outline->source_count; i++) {
        uint32_t line = outline->sources[i].lines_before + 1;
        for (const char *at = outline->sources[i].text; *at; line += *at++ == '\n')
            if (starts_with(at, "{#")) /* a comment of Jinja */
                at += strcspn(at, "\n") - 1;
            else if (line > after && starts_with(at, wanted))
                return line;
    }
    return 0;
}

static bool has_key(const struct outline_walk *walk, const char *keys)
{
    for (size_t i = 0; i < walk->occurrence_count; i++)
        if (is_one_of(keys, walk->occurrences[i].word))
            return true;
    return false;
}

/* Returns true if the file holds all settings of its servers. That is true of the system's own
 * configuration file and of Strimzi's resource. It is also true of a file that configures
 * containers by variables and refers to no other source. */
static bool is_whole_config(const struct outline_walk *walk)
{
    if (find_line_with(walk->outline, "{{", 0))
        return false;
    for (size_t i = 0; walk->program && i < walk->layers.count; i++) {
        const struct layer *layer = &walk->layers.items[i];
        const struct entry *kafka = entry_member(entry_member(layer->document, "spec"), "kafka");
        if (entry_member(kafka, "listeners") || entry_member(layer->document, "log.dirs") ||
            (layer->syntax == walk->program->syntax &&
             entry_member(layer->document, walk->program->marks)))
            return true;
    }
    if (walk->any_own_file)
        return walk->scopes.items->has_our_program && !has_key(walk, "envFrom");
    if (has_key(walk, "env_file envFrom extends") ||
        find_line_with(walk->outline, ".properties", 0))
        return false;
    for (size_t i = 0; i < walk->clue_count; i++) {
        const struct clue *clue = &walk->clues[i];
        if (clue->key->kind == CLUE_ROLES && clue->occurrence.form == FORM_VARIABLE &&
            scopes_find_enclosing(&walk->scopes, clue->occurrence.scope, SCOPE_PROGRAM))
            return true;
    }
    return false;
}

/* Returns true if the line is in a part of a chart's values that holds no broker settings. */
static bool is_beside_brokers(const struct outline_walk *walk, uint32_t line)
{
    const struct config_scope *scopes = walk->scopes.items;
    const struct occurrence *key = NULL, *end = walk->occurrences + walk->occurrence_count;
    for (const struct occurrence *one = walk->occurrences; one < end; one++)
        if (one->line <= line && (!key || one->line >= key->line))
            key = one;
    for (uint32_t at = key ? key->scope : 0; at; at = scopes[at].parent)
        if (has_word(scopes[at].name,
                     key->line == line ? "annotations exporter image labels metrics provisioning ui"
                                       : "jmx"))
            return true;
    return false;
}

/* Returns true if a chart's values configure the brokers, and refer to no other source. */
static bool is_whole_chart(const struct outline_walk *walk, const struct server_count *servers,
                           const struct cluster_shape *shape)
{
    for (size_t i = 0; i < walk->occurrence_count; i++) {
        const struct occurrence *key = &walk->occurrences[i];
        if (is_one_of("existingConfigmap existingSecretConfig extraEnvVarsCM extraEnvVarsSecret "
                      "envFrom valuesFrom valueFiles",
                      key->word) &&
            (key->items || (key->value && is_set_and_on(key))) &&
            !is_beside_brokers(walk, key->line))
            return false;
    }
    bool inherits = false, has_values = false, is_template = false;
    for (uint32_t line = 0; !is_template && (line = find_line_with(walk->outline, "{{", line));)
        is_template = !is_beside_brokers(walk, line);
    for (uint32_t i = 0; i < shape->topic_count; i++)
        inherits |= !shape->topics[i].replicas.state;
    for (size_t i = 0; i < servers->group_count; i++) {
        const struct server_group *group = &servers->groups[i];
        if (group->container)
            return false;
        bool has_brokers =
            group->roles & SERVER_IS_BROKER &&
            (group->size != SHAPE_ALL || is_one_of("controller broker", group->section->key));
        has_values |= (inherits || (has_brokers && !is_template)) &&
                      (!group->object || is_one_of(HELM_KINDS, entry_text(group->object, "kind")));
    }
    return has_values;
}

bool derive_cluster_shape(struct outline_walk *walk, struct cluster_shape *shape,
                          struct error *error)
{
    struct evidence evidence = {0};
    struct shape_count *facts = shape->facts;
    for (size_t i = 0; i < walk->clue_count; i++) {
        const struct clue *clue = &walk->clues[i];
        if (!clue->is_ignored && clue->key->kind == CLUE_ROLES &&
            kafka_roles_in_setting(&clue->occurrence) & SERVER_VOTES)
            map_put(&evidence.voting, container_of(walk, &clue->occurrence), 0, 0);
    }
    for (size_t i = 0; i < walk->clue_count; i++)
        if (!walk->clues[i].is_ignored)
            add_key_to_size_evidence(walk, &walk->clues[i], &evidence, shape);
    struct server_count servers = count_deployed_servers(walk);
    read_pod_failures(walk, &servers, shape);
    if (servers.counts_files) /* The files of some servers may be missing. */
        servers.may_be_one_host =
            servers.voters.value <
            max_u64(evidence.members.value, max_u64(evidence.expected.value, evidence.join.value));
    if (!facts[SHAPE_VOTERS].state)
        facts[SHAPE_VOTERS] = derive_voter_count(walk, &evidence, &servers);
    if (!facts[SHAPE_VOTERS].state || facts[SHAPE_VOTERS].state == SHAPE_AT_LEAST) {
        const struct shape_count started = count_started_servers(walk);
        if (started.state && !servers.voters.state && started.value >= facts[SHAPE_VOTERS].value)
            facts[SHAPE_VOTERS] = started;
    }
    bool ok = read_voter_roles(walk, shape, error);
    derive_broker_count(&evidence, &servers, facts);
    facts[SHAPE_ZONES] = derive_zone_count(&evidence, facts);
    record_unread_inputs(walk, &servers, shape);
    /* Do not assume defaults for a dedicated controller's file: the brokers' files may set these
     * keys. */
    bool is_whole = is_whole_config(walk) && !evidence.rejoins &&
                    (evidence.has_server || servers.brokers.value) &&
                    evidence.roles.value != SERVER_VOTES;
    is_whole |= is_whole_chart(walk, &servers, shape);
    free(servers.groups);
    for (size_t i = 0; is_whole && i < walk->shape_key_count; i++) {
        const struct shape_key *key = walk->shape_keys[i];
        if (key->by_default && !facts[key->part].state) {
            facts[key->part] =
                count_with_source(&(struct occurrence){.word = key->name}, key->by_default);
            facts[key->part].state = SHAPE_DEFAULT;
        }
    }
    map_close(&evidence.joined);
    map_close(&evidence.voting);
    map_close(&evidence.zone_sizes);
    return ok;
}

/* ---- servers without Raft ---- */

/* Returns the parsed HCL or JSON in a string, or NULL. */
static const struct entry *parse_embedded_config(struct outline *outline, const struct entry *text)
{
    if (!*word_of(text))
        return NULL;
    struct error ignored;
    struct parse parse = {.outline = outline, .source = text->value, .error = &ignored};
    bool is_json = syntax_of(NULL, word_of(text)) == SYNTAX_JSON;
    return syntax_parse(&parse, is_json ? SYNTAX_JSON : SYNTAX_HCL) ? parse.documents->first : NULL;
}

/* Returns the section of Vault's chart that selects another storage than Raft, or NULL. */
static const struct entry *chart_mode_without_raft(const struct entry *values, const char *key,
                                                   struct outline *outline, bool has_default_mode)
{
    const struct entry *server = entry_member(values, "server");
    const struct entry *part = entry_member(values, key);
    if (!is_one_of("server", key))
        return !server && has_default_mode && part && part->kind == ENTRY_MAP ? part : NULL;
    /* Bitnami's chart has these keys, and no modes. */
    has_default_mode &= !entry_member(server, "replicaCount config existingConfigMap") &&
                        !is_enabled(entry_member(server, "dev"));
    const struct entry *mode = entry_member(server, "ha");
    bool is_ha = is_enabled(mode);
    bool is_raft = is_ha && is_enabled(entry_member(mode, "raft"));
    mode = is_raft ? entry_member(mode, "raft") : is_ha ? mode : entry_member(server, "standalone");
    const struct entry *text = entry_member(mode, "config");
    if (!is_ha && !text) /* The chart's own standalone configuration has file storage. */
        return has_default_mode || find_standalone_mode(server) ? server : NULL;
    const struct entry *config = parse_embedded_config(outline, text);
    const struct entry *storage = entry_member(config, "ha_storage");
    storage = storage ? storage : entry_member(config, "storage");
    if (storage)
        return entry_member(storage, "raft") ? NULL : text;
    if (!is_ha && entry_member(config, "listener")) /* replaces the chart's, and has no storage */
        return text;
    return is_ha && !is_raft && (config || !strstr(without_comments(NULL, word_of(text)), "raft"))
               ? mode
               : NULL;
}

/* Returns the first service if mark_servers_without_jetstream has left no server, or NULL. */
static const struct config_scope *find_service_without_jetstream(const struct config_scopes *scopes)
{
    const struct config_scope *first = NULL;
    for (size_t i = 0; scopes->has_server && i < scopes->count; i++) {
        if (scopes->items[i].server >= MAYBE_SERVER)
            return NULL;
        if (!first && scopes->items[i].server == NO_SERVER && scopes->items[i].holds_ours)
            first = &scopes->items[i];
    }
    return first;
}

bool check_servers_use_raft(const struct outline_walk *walk, bool has_defaults_mark,
                            struct error *error)
{
    struct occurrence other = {0};
    const char *note = NULL;
    const struct config_scope *service = find_service_without_jetstream(&walk->scopes);
    if (service)
        return refuse(error, "%s: no service turns on JetStream, so NATS does not use Raft",
                      outline_place(walk->outline, service->line));
    bool has_default_mode = !walk->scopes.has_server && !has_key(walk, "raft") &&
                            (has_defaults_mark || rate_file_relevance(walk) >= FILE_PLAUSIBLE);
    for (size_t i = 0; i < walk->clue_count; i++) {
        const struct shape_key *key = walk->clues[i].key;
        const struct occurrence *occurrence = &walk->clues[i].occurrence;
        const struct entry *choice = occurrence->items;
        if (walk->clues[i].is_ignored)
            continue;
        /* Servers with Raft may run beside others, as during a migration. */
        if ((key->kind == CLUE_ROLES && kafka_roles_in_setting(occurrence)) ||
            (key->kind == CLUE_NO_RAFT && choice && is_one_of(key->needs, choice->key)))
            return true;
        const struct entry *section = walk->scopes.items[occurrence->scope].entry;
        const struct entry *mode =
            key->kind == CLUE_HA_CHART
                ? chart_mode_without_raft(section, key->name, walk->outline, has_default_mode)
                : NULL;
        bool is_empty = occurrence->form == FORM_KEY && !occurrence->value && !choice;
        bool is_on = is_set_and_on(occurrence) &&
                     !is_one_of("false", entry_text(entry_member(section, key->name), "enabled"));
        bool selects = key->needs ? choice && choice->kind == ENTRY_MAP : is_on && !is_empty;
        if (mode || (key->kind == CLUE_USES_RAFT && !is_on) ||
            (key->kind == CLUE_NO_RAFT && selects)) {
            other = mode ? (struct occurrence){.word = mode->key, .line = mode->line} : *occurrence;
            note = key->note;
        }
    }
    return !note || refuse(error, "%s: %.60s %s", outline_place(walk->outline, other.line),
                           other.word, note);
}
