#include "sim/config/lookup/lookup.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "sim/base/escape.h"
#include "sim/base/json.h"
#include "sim/base/map.h"
#include "sim/base/quantity.h"
#include "sim/config/lookup/clues.h"
#include "sim/config/lookup/words.h"

enum { UNUSED_SHOWN = 20 };

struct judge {
    struct lookup *lookup;
    struct outline_walk *walk;
    const struct mention *config_file; /* the flag that disables other flags, or NULL */
    struct map lines;                  /* the line of each setting, by container and form */
    struct error *error;
};

/* The reason why an occurrence of a setting is ignored. `text` may be empty even if `given` is
 * true. */
struct reason {
    bool given;
    char text[160];
};

static struct reason make_reason(const char *before, const char *name, const char *after)
{
    struct reason reason = {.given = true};
    snprintf(reason.text, sizeof reason.text, "%s%.60s%s", before, name, after);
    return reason;
}

/* Adds a setting to the list of ignored settings, with its line and the reason `why`. */
void lookup_add_unused(struct lookup *lookup, const char *name, uint32_t line, const char *why)
{
    struct text *text = &lookup->unused;
    if (++lookup->unused_count > UNUSED_SHOWN) {
        text_add(text, "%s", lookup->unused_count == UNUSED_SHOWN + 1 ? " and more" : "");
        return;
    }
    text_add(text, "%s", text->count ? ", " : "");
    text_escape(text, name);
    text_add(text, " (line %u%s", line, *why ? ": " : "");
    text_escape(text, why);
    text_add(text, ")");
}

/* ---- who owns a setting, and whether the system reads it ---- */

/* Returns how closely the prefix of a setting's name, such as "ETCD_", is related to the simulated
 * system. */
static enum kinship kinship_of_prefix(const struct outline_walk *walk,
                                      const struct mention *mention)
{
    const struct program *program = walk->program;
    size_t size = mention->prefix;
    const char *word = mention->word;
    if (!size)
        return KIN_NEUTRAL;
    /* For a library, accept any prefix of a dotted name or of an environment variable. Reject other
     * prefixes, such as "min" in min_election_tick. */
    if (!program)
        return strchr(word, '.') || is_upper_case(word, strlen(word)) ? KIN_NEUTRAL : KIN_NONE;
    size_t last = size - 1;
    while (last && word[last - 1] != '.')
        last--;
    if (is_among(program->section, word + last, size - 1 - last))
        return KIN_NEUTRAL;
    return kinship_of(walk->programs, program, word, size);
}

static struct reason why_belongs_to_other_program(const struct judge *judge,
                                                  const struct mention *mention)
{
    enum kinship prefix = kinship_of_prefix(judge->walk, mention);
    const struct owner *other =
        owners_find_foreign(&judge->walk->owners, mention->owner, prefix == KIN_OURS);
    if (other)
        return make_reason(other->kind == OWNER_PROSE ? "in " : "belongs to ",
                           other->name ? other->name : "another program", "");
    bool bare = mention->form == FORM_KEY && !mention->prefix && !mention->in_own_file &&
                judge->walk->owners.items[mention->owner].has_prefixed;
    return (struct reason){.given = bare || (prefix != KIN_OURS && prefix != KIN_NEUTRAL)};
}

/* Marks the sections that directly contain the system's settings. Within such a section, two things
 * are taken to belong to another program: an unknown subsection, and an unprefixed key whose
 * siblings have the system's prefix. */
static void mark_sections_with_settings(const struct judge *judge)
{
    const struct outline_walk *walk = judge->walk;
    for (size_t i = 0; i < walk->mention_count; i++) {
        const struct mention *mention = &walk->mentions[i];
        struct owner *owner = &walk->owners.items[mention->owner];
        if (mention->setting >= WANTED_MAX || mention->form != FORM_KEY)
            continue;
        bool prefixed = kinship_of_prefix(walk, mention) == KIN_OURS;
        owner->has_prefixed |= prefixed;
        owner->has_our_children |= prefixed || !mention->prefix;
    }
}

/* If no program is named after the system, assumes that the system runs in the containers that have
 * its settings. With `prefixed`, only settings prefixed with the system's name count. */
static void guess_system_containers(const struct judge *judge, bool prefixed)
{
    struct outline_walk *walk = judge->walk;
    struct owners *owners = &walk->owners;
    if (owners->items->has_our_program)
        return;
    for (size_t i = 0; i < walk->mention_count; i++) {
        const struct mention *mention = &walk->mentions[i];
        struct owner *container = owners_nearest(owners, mention->owner, OWNER_PROGRAM);
        if (container && mention->setting < WANTED_MAX &&
            !why_belongs_to_other_program(judge, mention).given &&
            (!prefixed || kinship_of_prefix(walk, mention) == KIN_OURS))
            container->assumed = true;
    }
    owners_claim_assumed(owners);
}

static struct reason why_misspelled(const struct program *program, const struct mention *mention,
                                    const struct wanted *wanted)
{
    const char *rest = mention->word + mention->prefix, *name = wanted->name;
    if (mention->in_own_file) {
        const char *section = section_of(program, wanted);
        name = wanted->key ? wanted->key : name;
        /* Go's decoders ignore case; Java's and Rust's do not. */
        bool any_case = program->syntax == SYNTAX_YAML || program->syntax == SYNTAX_HCL;
        if ((any_case ? strcasecmp : strcmp)(rest, name) != 0 ||
            (mention->prefix && !is_among(section, mention->word, mention->prefix - 1)))
            return make_reason("ignored unless it is spelled ", name, "");
        if (mention->misplaced)
            return make_reason(*section ? "ignored outside " : "ignored below the top level",
                               section, "");
    }
    if (mention->form == FORM_VARIABLE && program->variables &&
        !(is_among(program->variables, mention->word, mention->prefix) &&
          is_upper_case(mention->word, mention->prefix) && is_variable_of(rest, name))) {
        struct text right = {0};
        text_bytes(&right, program->variables, strcspn(program->variables, " "));
        for (; *name; name++)
            text_add(&right, "%c", strchr("-.", *name) ? '_' : toupper((unsigned char)*name));
        struct reason reason = make_reason("ignored unless it is spelled ", text_of(&right), "");
        text_close(&right);
        return reason;
    }
    return (struct reason){0};
}

static struct reason why_unused(const struct judge *judge, const struct mention *mention,
                                const struct wanted *wanted)
{
    const struct program *program = judge->lookup->program;
    struct reason reason = why_belongs_to_other_program(judge, mention);
    if (reason.given || !program || mention->form == FORM_TEXT)
        return reason;
    if (judge->config_file && !mention->in_own_file)
        return make_reason("ignored because of --", program->config_flag, "");
    return why_misspelled(program, mention, wanted);
}

/* ---- settings that take effect ---- */

static bool check_setting_is_usable(const struct judge *judge, const struct mention *mention)
{
    const struct lookup *lookup = judge->lookup;
    const struct wanted *wanted = &lookup->wanted[mention->setting];
    const char *file = lookup->file, *name = wanted->name;
    uint32_t line = mention->line;
    if (!mention->value && mention->form == FORM_FLAG && wanted->is_switch)
        return refuse(judge->error,
                      "%.200s:%u: a boolean flag needs \"=\" before its value; write --%s=false",
                      file, line, name);
    if (mention->form == FORM_TEXT)
        return refuse(judge->error,
                      "%.200s:%u: %s appears here, but raftsim cannot determine its value", file,
                      line, name);
    if (!mention->value)
        return refuse(judge->error, "%.200s:%u: the value of %s is not in this file", file, line,
                      name);
    if (strstr(mention->value, TEMPLATE_EXPRESSION) || lookup->outline.conditional[line])
        return refuse(judge->error,
                      "%.200s:%u: the value of %s depends on a template; use the rendered file",
                      file, line, name);
    if (mention->form == FORM_FLAG && lookup->program && lookup->program->exact_flags &&
        strcmp(mention->word, name) != 0)
        return refuse(judge->error, "%.200s:%u: %s has no flag --%.60s; did you mean --%s?", file,
                      line, lookup->preset, mention->word, name);
    return true;
}

/* Refuses a setting that is both a flag and a variable. etcd would exit with "conflicting
 * environment variable is shadowed by corresponding command-line flag". */
static bool check_flag_variable_conflict(struct judge *judge, const struct mention *mention)
{
    const struct lookup *lookup = judge->lookup;
    const struct owners *owners = &judge->walk->owners;
    const struct owner *container = owners_nearest(owners, mention->owner, OWNER_PROGRAM);
    bool flag = mention->form == FORM_FLAG;
    if (!container || !lookup->program || !lookup->program->exact_flags ||
        (!flag && mention->form != FORM_VARIABLE))
        return true;
    uint64_t index = (uint64_t)(container - owners->items);
    map_put(&judge->lines, index, mention->setting * 2 + flag, mention->line);
    const uint64_t *other = map_find(&judge->lines, index, mention->setting * 2 + !flag);
    return !other || refuse(judge->error,
                            "%.200s:%u: %s refuses to start if %s is set as both a flag and a "
                            "variable (line %u)",
                            lookup->file, mention->line, lookup->preset,
                            lookup->wanted[mention->setting].name, (unsigned)*other);
}

/* Returns true if the key is a typed field of a Kubernetes resource, which is recognised by its
 * camel case. Keys in the system's own spelling, as in extraArgs, are passed on as text instead. */
static bool is_field_of_resource(const struct owners *owners, const struct mention *mention)
{
    return mention->form == FORM_KEY && !mention->in_own_file && !strpbrk(mention->word, "-_.") &&
           owners_nearest(owners, mention->owner, OWNER_OBJECT);
}

static bool accept_setting(struct judge *judge, const struct mention *mention)
{
    struct lookup *lookup = judge->lookup;
    struct owners *owners = &judge->walk->owners;
    const struct owner *topic = owners_nearest(owners, mention->owner, OWNER_TOPIC);
    const struct owner *broker = owners_nearest(owners, mention->owner, OWNER_BROKER);
    const struct owner *command = owners_nearest(owners, mention->owner, OWNER_COMMAND);
    if (!check_setting_is_usable(judge, mention) || !check_flag_variable_conflict(judge, mention))
        return false;
    if (topic && (!topic->name || !*topic->name || strchr(topic->name, '$')))
        return refuse(judge->error, "%.200s:%u: cannot determine which topic %s applies to",
                      lookup->file, mention->line, lookup->wanted[mention->setting].name);
    if (broker)
        return refuse(judge->error,
                      "%.200s:%u: %s is set only for broker %.40s, but raftsim gives all brokers "
                      "the same settings; use --entity-default, or remove the line",
                      lookup->file, mention->line, lookup->wanted[mention->setting].name,
                      broker->name);
    if (!topic)
        owners_add_settings(owners, mention->owner, UINT64_C(1) << mention->setting, 0);
    lookup->found = make_room(lookup->found, &lookup->found_room, lookup->found_count + 1,
                              sizeof *lookup->found);
    lookup->found[lookup->found_count++] = (struct found_setting){
        .setting = mention->setting,
        .value = mention->value,
        .line = mention->line,
        .converted = is_field_of_resource(owners, mention),
        .topic = topic ? topic->name : NULL,
        .program = command && command->kinship == KIN_NONE ? command->name : NULL};
    return true;
}

/* Records a node's role, or the flag that makes the node read only its configuration file. */
static void record_role_or_config_flag(struct judge *judge, const struct mention *mention)
{
    const struct program *program = judge->lookup->program;
    struct owners *owners = &judge->walk->owners;
    if (why_belongs_to_other_program(judge, mention).given)
        return;
    if (mention->setting == MENTION_ROLE) {
        bool word = mention->value && mention->form != FORM_FLAG;
        owners_add_settings(owners, mention->owner, 0, name_hash(word ? mention->value : ""));
    } else if (mention->value && *mention->value && !mention->in_own_file &&
               (mention->form == FORM_VARIABLE
                    ? !why_misspelled(program, mention,
                                      &(struct wanted){.name = program->config_flag})
                           .given
                    : strcmp(mention->word, program->config_flag) == 0)) {
        judge->config_file = judge->config_file ? judge->config_file : mention;
        owners_add_settings(owners, mention->owner, UINT64_C(1) << MENTION_CONFIG_FILE, 0);
    }
}

static struct reason node_name_and_line(const struct owners *owners, const struct owner *node)
{
    const struct owner *container =
        owners_nearest(owners, (uint32_t)(node - owners->items), OWNER_PROGRAM);
    const char *name = container && container->name ? container->name : node->name;
    struct reason shown;
    snprintf(shown.text, sizeof shown.text, "%.40s (line %u)", name ? name : "one node",
             node->line);
    return shown;
}

static bool check_nodes_agree(const struct judge *judge)
{
    const struct lookup *lookup = judge->lookup;
    const struct owners *owners = &judge->walk->owners;
    struct owner_difference difference;
    if (!owners_find_node_difference(owners, &difference))
        return true;
    return refuse(
        judge->error,
        "%.150s:%u: %s is set for %s, but not for %s; use one node's file, and put the differences "
        "in cluster.overrides",
        lookup->file, difference.with->line,
        difference.setting == MENTION_CONFIG_FILE ? lookup->program->config_flag
                                                  : lookup->wanted[difference.setting].name,
        node_name_and_line(owners, difference.with).text,
        node_name_and_line(owners, difference.without).text);
}

static bool is_layout_key_ignored(const struct judge *judge, const struct clue *clue)
{
    const struct outline_walk *walk = judge->walk;
    const struct mention *mention = &clue->mention;
    if (clue->key->paths)
        return !is_key_at_valid_path(walk, clue);
    /* A container with KAFKA_PROCESS_ROLES is a server, whatever its name and its image are. */
    if (clue->key->kind == CLUE_ROLES && mention->form == FORM_VARIABLE &&
        kinship_of_prefix(walk, mention) == KIN_OURS)
        return owners_nearest(&walk->owners, mention->owner, OWNER_PROSE) != NULL;
    struct mention outside = *mention;
    const struct owner *owners = walk->owners.items;
    while (clue->key->within && outside.owner && owners[outside.owner].kind == OWNER_SECTION &&
           is_one_of(clue->key->within, owners[outside.owner].name))
        outside.owner = owners[outside.owner].parent;
    return why_unused(judge, &outside, &(struct wanted){.name = clue->key->name}).given ||
           owners_nearest(&walk->owners, mention->owner, OWNER_TOPIC);
}

/* Collects the keys that are already reported as the cluster's size or layout, so that they are not
 * also listed as unsimulated settings. */
static void collect_layout_keys(const struct outline_walk *walk, struct map *keys)
{
    for (size_t i = 0; i < walk->clue_count; i++) {
        const struct clue *clue = &walk->clues[i];
        if (!clue->is_ignored && clue->key->part <= SHAPE_REPLICAS)
            map_put(keys, name_hash(clue->mention.word), clue->mention.owner, 0);
    }
}

static bool is_source_of_cluster_size(const struct cluster_shape *shape,
                                      const struct mention *mention)
{
    for (size_t part = 0; part <= SHAPE_REPLICAS; part++)
        if (shape->facts[part].line == mention->line &&
            strcmp(shape->facts[part].key, mention->word) == 0)
            return true;
    return false;
}

/* Returns true for settings that only limit what is kept on disk. They do not affect availability,
 * so changing them must not fail a comparison of two files. */
static bool is_retention_setting(const char *name)
{
    size_t prefix;
    return has_word(name, "retention history token") ||
           ends_in_name(name, strlen(name), "max-snapshots", &prefix);
}

/* Lists the system's settings that raftsim does not simulate, each only once. */
static void list_unsimulated_settings(struct lookup *lookup, const struct outline_walk *walk)
{
    struct map listed = {0}, of_shape = {0};
    collect_layout_keys(walk, &of_shape);
    for (size_t i = 0; i < walk->mention_count; i++) {
        const struct mention *mention = &walk->mentions[i];
        if (mention->setting != MENTION_UNKNOWN ||
            owners_find_foreign(&walk->owners, mention->owner, false) ||
            map_find(&of_shape, name_hash(mention->word), mention->owner) ||
            is_source_of_cluster_size(&lookup->shape, mention))
            continue;
        if (!is_retention_setting(mention->word))
            shape_add_unsimulated(&lookup->shape, mention->word, mention->value, mention->line);
        if (*map_put(&listed, name_hash(mention->word), 0, i) == i)
            lookup_add_unused(lookup, mention->word, mention->line, "");
    }
    map_close(&listed);
    map_close(&of_shape);
}

/* Accepts or ignores each occurrence of a setting, and derives the cluster's size. Returns false if
 * the file is refused. */
static bool classify_mentions(struct judge *judge, bool is_whole_config)
{
    struct lookup *lookup = judge->lookup;
    const struct outline_walk *walk = judge->walk;
    mark_sections_with_settings(judge);
    guess_system_containers(judge, true);
    guess_system_containers(judge, false);
    for (size_t i = 0; i < walk->mention_count; i++)
        if (walk->mentions[i].setting == MENTION_CONFIG_FILE ||
            walk->mentions[i].setting == MENTION_ROLE)
            record_role_or_config_flag(judge, &walk->mentions[i]);
    for (size_t i = 0; i < walk->mention_count; i++) {
        const struct mention *mention = &walk->mentions[i];
        if (mention->setting >= WANTED_MAX)
            continue;
        struct reason reason = why_unused(judge, mention, &lookup->wanted[mention->setting]);
        if (reason.given)
            lookup_add_unused(lookup, mention->word, mention->line, reason.text);
        else if (!accept_setting(judge, mention))
            return false;
    }
    for (size_t i = 0; i < walk->clue_count; i++)
        walk->clues[i].is_ignored = is_layout_key_ignored(judge, &walk->clues[i]);
    derive_cluster_shape(walk, is_whole_config, &lookup->shape);
    list_unsimulated_settings(lookup, walk);
    const struct mention *flag = judge->config_file;
    if (flag && !lookup->found_count && !walk->any_own_file && !lookup->defaults_line)
        return refuse(
            judge->error,
            "%.200s:%u: with --%s, %s ignores all other flags and variables; use %s instead",
            lookup->file, flag->line, lookup->program->config_flag, lookup->preset,
            text_shown(flag->value).text);
    return check_nodes_agree(judge);
}

/* Returns the line of DEFAULTS_MARK, or 0 if there is none. In JSON the mark is a key and a
 * value. */
static uint32_t find_defaults_mark(struct excerpt file)
{
    for (size_t at = 0; at < file.size; at++) {
        const char *text = file.text + at;
        if (strncmp(text, "raftsim", strlen("raftsim")) != 0)
            continue;
        text += strlen("raftsim");
        text += *text == '"';
        const char *value = text + strspn(text, ": \"");
        if (*text == ':' && strncmp(value, "defaults", strlen("defaults")) == 0)
            return file.lines[at];
    }
    return 0;
}

/* Returns true if the file holds all settings of its servers. That is true of the system's own
 * configuration file. It is also true of a file that configures containers by variables and refers
 * to no other source. */
static bool is_whole_config(const struct outline_walk *walk, enum syntax syntax, const char *text)
{
    static const char *const references[] = {"env_file", "envFrom", "extends", ".properties"};
    if (strstr(text, "{{"))
        return false;
    if (walk->any_own_file)
        return syntax == walk->program->syntax;
    for (size_t i = 0; i < countof(references); i++)
        if (strstr(text, references[i]))
            return false;
    for (size_t i = 0; i < walk->clue_count; i++) {
        const struct clue *clue = &walk->clues[i];
        if (clue->key->kind == CLUE_ROLES && clue->mention.form == FORM_VARIABLE &&
            owners_nearest(&walk->owners, clue->mention.owner, OWNER_PROGRAM))
            return true;
    }
    return false;
}

/* Parses a deployment file and finds the values of the wanted settings. Returns false if the file
 * is refused. */
bool lookup_run(struct lookup *lookup, const char *text, struct error *error)
{
    must(lookup->wanted_count <= WANTED_MAX);
    lookup->outline.file = lookup->file;
    escape_into(lookup->shape.file, sizeof lookup->shape.file, lookup->file);
    lookup->shape.digest = name_hash(text);
    struct parse parse = {.outline = &lookup->outline,
                          .source = excerpt_of_file(&lookup->outline, text),
                          .error = error};
    struct outline_walk walk = {.outline = &lookup->outline,
                                .programs = lookup->programs,
                                .program = lookup->program,
                                .wanted = lookup->wanted,
                                .wanted_count = lookup->wanted_count,
                                .shape_keys = lookup->shape_keys,
                                .shape_key_count = lookup->shape_key_count};
    lookup->defaults_line = find_defaults_mark(parse.source);
    enum syntax syntax = syntax_parse_file(&parse);
    bool ok = syntax != SYNTAX_UNKNOWN;
    if (ok && !walk_file(&walk, parse.documents, syntax))
        ok = refuse(error, "%.200s: the file is nested too deeply, or has too many aliases",
                    lookup->file);
    struct judge judge = {.lookup = lookup, .walk = &walk, .error = error};
    ok = ok && classify_mentions(&judge, is_whole_config(&walk, syntax, text));
    map_close(&judge.lines);
    if (ok && !walk.any_content && !lookup->defaults_line)
        ok = refuse(error,
                    "%.200s: the file sets nothing, which may mean that an export failed; if the "
                    "cluster runs on defaults, add the comment \"" DEFAULTS_MARK "\"",
                    lookup->file);
    free(walk.mentions);
    free(walk.clues);
    free(walk.owners.items);
    return ok;
}

void lookup_close(struct lookup *lookup)
{
    free(lookup->found);
    text_close(&lookup->unused);
    outline_close(&lookup->outline);
}
