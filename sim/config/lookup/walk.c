#include "sim/config/lookup/walk.h"

#include <ctype.h>
#include <string.h>

#include "sim/base/paths.h"
#include "sim/base/quantity.h"
#include "sim/base/str.h"
#include "sim/config/lookup/words.h"

enum { WORK_MAX = 20 << 20, WORK_OF_ENTRY = 8, NESTING_MAX = 6, WORD_MAX = 200 };

#define MESSAGE_COMMANDS "echo printf log logger info warn warning error die"
#define COMMAND_KEYS "command entrypoint cmd args ExecStart Exec"

/* The walk's current position in the tree of the parsed file. */
struct context {
    uint32_t scope;
    const struct context *outer;
    const char *key; /* the key of the current value, or NULL */
    unsigned depth;
    unsigned nesting; /* how many enclosing strings were parsed as commands or files */
    bool in_command;  /* under a key whose value is a command line */
    bool in_variables;
    /* These fields describe the innermost document: */
    enum syntax syntax;
    unsigned level; /* the depth within the document; 0 at its top */
    bool own_file, has_sections;
};

static void visit_entry(struct outline_walk *walk, const struct entry *entry,
                        const struct context *context);
static void parse_string_for_settings(struct outline_walk *walk, struct excerpt text,
                                      const struct context *context);

/* Makes `scope` (a section, container or command) the innermost scope for the settings that follow.
 * Does nothing inside free text (SCOPE_PROSE), such as Kubernetes labels or a "description" key,
 * because nothing in there takes effect. */
static void enter_scope(struct outline_walk *walk, struct context *context,
                        struct config_scope scope)
{
    scope.parent = context->scope;
    if (walk->scopes.items[context->scope].kind != SCOPE_PROSE)
        context->scope = scopes_add(&walk->scopes, scope);
}

/* Returns what the name of a key, container or Kubernetes object refers to: the simulated system, a
 * related tool, another system, or none of them. A NULL name is NAME_GENERIC. */
static enum name_kind classify_name(const struct outline_walk *walk, const char *name)
{
    return name ? classify_deployment_name(walk->programs, walk->program, name, strlen(name))
                : NAME_GENERIC;
}

/* Returns the context for a value under `key`. */
static struct context context_under(const struct context *outer, const char *key)
{
    struct context context = *outer;
    context.outer = outer;
    context.key = key;
    context.depth++;
    context.level++;
    context.in_command = key ? is_one_of(COMMAND_KEYS, key) : outer->in_command;
    context.in_variables = key ? is_one_of("env environment", key) : outer->in_variables;
    return context;
}

/* ---- names ---- */

/* Finds the longest setting name that `word` ends in, and sets the occurrence's `setting` and
 * `prefix` from it. Returns true if that name is in walk->wanted. */
static bool identify_setting(const struct outline_walk *walk, const char *word, size_t size,
                             struct occurrence *occurrence)
{
    const struct program *program = walk->program;
    size_t prefix;
    occurrence->setting = OCCURRENCE_UNKNOWN;
    occurrence->prefix = size;
    for (size_t i = 0; i < walk->wanted_count && size <= WORD_MAX; i++)
        if (ends_in_name(word, size, walk->wanted[i].name, &prefix) &&
            prefix < occurrence->prefix) {
            occurrence->setting = i;
            occurrence->prefix = prefix;
        }
    if (occurrence->setting != OCCURRENCE_UNKNOWN || !program || occurrence->form == FORM_TEXT)
        return occurrence->setting != OCCURRENCE_UNKNOWN;
    if (program->config_flag && ends_in_name(word, size, program->config_flag, &occurrence->prefix))
        occurrence->setting = OCCURRENCE_CONFIG_FILE;
    else if (program->role && ends_in_name(word, size, program->role, &occurrence->prefix))
        occurrence->setting = OCCURRENCE_ROLE;
    return false;
}

static void add_occurrence(struct outline_walk *walk, struct occurrence occurrence,
                           const struct context *context)
{
    occurrence.scope = context->scope;
    walk->occurrences = make_room(walk->occurrences, &walk->occurrence_room,
                                  walk->occurrence_count + 1, sizeof *walk->occurrences);
    walk->occurrences[walk->occurrence_count++] = occurrence;
}

/* Appends the occurrence to walk->clues if its name is a key that gives the cluster's size, such as
 * initial-cluster. */
static void add_clue_if_cluster_size_key(struct outline_walk *walk, struct occurrence occurrence,
                                         const struct context *context)
{
    enum { WORK_OF_CLUE = 1000 };
    size_t size = strlen(occurrence.word);
    occurrence.scope = context->scope;
    for (size_t i = 0; i < walk->shape_key_count && size <= WORD_MAX; i++) {
        const struct shape_key *key = walk->shape_keys[i];
        if (!ends_in_name(occurrence.word, size, key->name, &occurrence.prefix) ||
            (key->paths && occurrence.prefix))
            continue;
        walk->work += key->paths ? WORK_OF_CLUE : 0;
        walk->clues =
            make_room(walk->clues, &walk->clue_room, walk->clue_count + 1, sizeof *walk->clues);
        walk->clues[walk->clue_count++] = (struct clue){.key = key, .occurrence = occurrence};
    }
}

/* Searches text that could not be parsed for the names of wanted settings, so that none is silently
 * missed. */
static void search_text_for_settings(struct outline_walk *walk, struct excerpt text,
                                     const struct context *context)
{
    for (size_t at = 0; at < text.size; at++) {
        size_t dashes = strspn(text.text + at, "-"), end = at + name_size(text.text + at);
        struct occurrence occurrence = {.form = FORM_TEXT, .line = text.lines[at]};
        if (identify_setting(walk, text.text + at + dashes, end - at - dashes, &occurrence)) {
            occurrence.word = excerpt_trimmed(walk->outline, text, at + dashes, end).text;
            add_occurrence(walk, occurrence, context);
        }
        at = end;
    }
}

static void search_key_for_settings(struct outline_walk *walk, const struct entry *member,
                                    const struct context *context)
{
    struct excerpt_builder key = {0};
    for (const char *at = member->key; *at; at++)
        excerpt_add_char(&key, *at, member->line);
    search_text_for_settings(walk, excerpt_finish(&key, walk->outline, member->line), context);
}

/* Records a name and its value, which may be NULL. Returns true if the name is in walk->wanted.
 * Otherwise the caller should search the value for settings. */
static bool record_and_check_wanted(struct outline_walk *walk, struct occurrence occurrence,
                                    const struct excerpt *value, const struct context *context)
{
    walk->any_content = true;
    if (occurrence.form != FORM_FLAG &&
        (context->in_variables || is_upper_case(occurrence.word, strlen(occurrence.word))) &&
        !occurrence.in_own_file)
        occurrence.form = FORM_VARIABLE;
    bool wanted = identify_setting(walk, occurrence.word, strlen(occurrence.word), &occurrence);
    if (value) {
        struct excerpt trimmed = *value;
        if (value->size && (isspace((unsigned char)*value->text) ||
                            isspace((unsigned char)value->text[value->size - 1])))
            trimmed = excerpt_trimmed(walk->outline, *value, 0, value->size);
        occurrence.value = trimmed.text;
        occurrence.line = (uint32_t)max_u64(occurrence.line, trimmed.size ? trimmed.lines[0] : 0);
        for (size_t i = 0; i < trimmed.size && !walk->outline->conditional[occurrence.line]; i++)
            if (walk->outline->conditional[trimmed.lines[i]])
                occurrence.line = trimmed.lines[i];
    }
    add_clue_if_cluster_size_key(walk, occurrence, context);
    occurrence.in_value =
        context->nesting && !(context->in_command && occurrence.form == FORM_FLAG);
    add_occurrence(walk, occurrence, context);
    return wanted;
}

/* Finds settings that are nested in the value of another flag or variable, as in
 * --etcd-arg=election-timeout=5000 or JAVA_OPTS=-Dname=value. */
static void find_settings_in_value(struct outline_walk *walk, const char *name,
                                   struct excerpt value, const struct context *outer)
{
    struct context context = context_under(outer, name);
    struct entry text = {.kind = ENTRY_TEXT, .line = value.lines[0], .key = name, .value = value};
    context.nesting++;
    visit_entry(walk, &text, &context);
}

/* ---- command lines ---- */

/* A list is a command if it is under a key such as "command", or has a flag or a shell
 * assignment. */
static bool is_command(const struct entry *words, const struct context *context)
{
    for (const struct entry *item = words->first; item && !context->in_command; item = item->next)
        if (is_flag(word_of(item)) ||
            (is_assignment(word_of(item)) && context->syntax == SYNTAX_SHELL))
            return true;
    return context->in_command;
}

/* If the list is a command line, opens a scope for the settings in it. Opens a further scope if the
 * command targets one Kafka topic or broker. */
static void enter_command_scope(struct outline_walk *walk, const struct entry *words,
                                struct context *context)
{
    const struct entry *program = program_word(walk->programs, walk->program, words);
    const char *name = path_basename(word_of(program)), *topic = flag_value(words, "--topic");
    struct config_scope scope = {.kind = SCOPE_COMMAND, .name = name, .line = words->line};
    if (is_one_of(MESSAGE_COMMANDS " cat tee", name)) { /* they write a file, or a message */
        const char *target = flag_value(words, ">");
        if (is_one_of(MESSAGE_COMMANDS, name) &&
            (!target || is_one_of("2 /dev/null /dev/stderr", target)))
            enter_scope(walk, context, (struct config_scope){.kind = SCOPE_PROSE, .name = name});
        return;
    }
    if (!program || !is_command(words, context) || is_one_of("sed yq", name))
        return;
    if (!topic && is_one_of("topics", flag_value(words, "--entity-type")))
        topic = flag_value(words, "--entity-name");
    scope.name_kind = classify_program_path(walk->programs, walk->program, name);
    if (scope.name_kind == NAME_OF_SYSTEM && flag_value(words, "--version -version version --help"))
        scope.name_kind = NAME_OF_TOOL;
    walk->any_content |= scope.name_kind == NAME_OF_SYSTEM;
    /* Group nodes by subcommand, and containers by program. Nodes in one group must later have
     * equal settings, but `k3s server` and `k3s agent` may differ. */
    const char *next = word_of(program->next);
    if (*next && !next[strspn(next, "abcdefghijklmnopqrstuvwxyz")])
        scope.node_group = name_hash(next);
    struct config_scope *container =
        scopes_find_enclosing(&walk->scopes, context->scope, SCOPE_PROGRAM);
    if (container && context->in_command && !container->node_group)
        container->node_group = name_hash(name);
    enter_scope(walk, context, scope);
    bool is_entity = is_one_of("brokers", flag_value(words, "--entity-type"));
    const char *broker = flag_value(words, is_entity ? "--entity-name" : "--broker");
    if (topic)
        enter_scope(walk, context, (struct config_scope){.kind = SCOPE_TOPIC, .name = topic});
    else if (broker)
        enter_scope(walk, context, (struct config_scope){.kind = SCOPE_BROKER, .name = broker});
}

/* Records the setting in a flag: --name=value, --name value, --switch, --noswitch or -Dname=value.
 * Returns the last word consumed: `item`, or the next word if that is the value. */
static const struct entry *visit_flag(struct outline_walk *walk, const struct entry *item,
                                      const struct context *context)
{
    struct excerpt word = item->value;
    size_t begin = word.text[1] == '-' || word.text[1] == 'D' ? 2 : 1;
    size_t end = begin + name_size(word.text + begin);
    struct occurrence occurrence = {.form = word.text[1] == 'D' ? FORM_PAIR : FORM_FLAG,
                                    .word = excerpt_trimmed(walk->outline, word, begin, end).text,
                                    .line = word.lines[0]};
    /* Java's -Dname=value is a known flag. */
    occurrence.may_be_value = begin == 1 || (word.text[1] == 'D' && word.text[end] != '=');
    if (word.text[end] == '=') {
        struct excerpt value = excerpt_from(word, end + 1);
        if (!record_and_check_wanted(walk, occurrence, &value, context))
            find_settings_in_value(walk, occurrence.word, value, context);
        return item;
    }
    const char *next = word_of(item->next);
    bool negated = strncmp(occurrence.word, "no", 2) == 0 &&
                   identify_setting(walk, occurrence.word + 2, end - begin - 2, &occurrence) &&
                   walk->wanted[occurrence.setting].is_switch;
    occurrence.word += negated ? 2 : 0;
    bool wanted = identify_setting(walk, occurrence.word, strlen(occurrence.word), &occurrence);
    if (wanted && walk->wanted[occurrence.setting].is_switch) {
        /* A boolean flag takes no separate value: "--pre-vote false" leaves pre-vote on, which the
         * author hardly meant. If the next word looks like a boolean, store no value, so that the
         * file is refused if the flag takes effect. */
        occurrence.value = is_one_of("true false 0 1 yes no on off", next) ? NULL
                           : negated                                       ? "false"
                                                                           : "true";
        record_and_check_wanted(walk, occurrence, NULL, context);
        return item;
    }
    bool has_value = *next && !is_flag(next);
    if (record_and_check_wanted(walk, occurrence, has_value ? &item->next->value : NULL, context))
        return has_value ? item->next : item;
    if (!has_value || !is_assignment(next) || end - begin == 1)
        return item;
    find_settings_in_value(walk, occurrence.word, item->next->value, context);
    return item->next;
}

/* Records each setting in a list of Kafka's tools, "a=1,b=2". A value may have commas too. */
static void visit_config_list(struct outline_walk *walk, struct excerpt list,
                              const struct context *context)
{
    for (size_t begin = 0, end; begin < list.size; begin = end + 1) {
        for (end = begin; end < list.size; end++)
            if (list.text[end] == ',' && is_assignment(list.text + end + 1))
                break;
        size_t equals = begin + name_size(list.text + begin);
        if (list.text[equals] != '=')
            continue;
        const struct excerpt value = excerpt_trimmed(walk->outline, list, equals + 1, end);
        const struct occurrence occurrence = {
            .form = FORM_PAIR,
            .word = excerpt_trimmed(walk->outline, list, begin, equals).text,
            .line = list.lines[begin]};
        record_and_check_wanted(walk, occurrence, &value, context);
    }
}

/* Returns the value after a label such as "Topic:", in the same word or the next. It has no text if
 * there is none. */
static struct excerpt find_labelled_value(const struct entry *words, const char *label)
{
    for (const struct entry *item = words->first; item; item = item->next) {
        if (!starts_with(word_of(item), label))
            continue;
        if (item->value.size > strlen(label))
            return excerpt_from(item->value, strlen(label));
        return *word_of(item->next) ? item->next->value : (struct excerpt){0};
    }
    return (struct excerpt){0};
}

/* Records a topic and returns true if the words are its line in `kafka-topics --describe`. */
static bool visit_topic_description(struct outline_walk *walk, const struct entry *words,
                                    struct context *context)
{
    if (!starts_with(word_of(words->first), "Topic:"))
        return false;
    const struct excerpt name = find_labelled_value(words, "Topic:");
    const struct excerpt factor = find_labelled_value(words, "ReplicationFactor:");
    if (!name.text || !factor.text)
        return false;
    enter_scope(walk, context,
                (struct config_scope){.kind = SCOPE_TOPIC, .name = name.text, .line = words->line});
    const struct occurrence occurrence = {
        .form = FORM_PAIR, .word = "ReplicationFactor", .line = words->line};
    record_and_check_wanted(walk, occurrence, &factor, context);
    visit_config_list(walk, find_labelled_value(words, "Configs:"), context);
    return true;
}

/* Records any setting in one word of a command. `before` is the previous word. Returns the last
 * word consumed: `item`, or the next word if that is the value. */
static const struct entry *visit_word(struct outline_walk *walk, const struct entry *item,
                                      const char *before, const struct context *context)
{
    struct excerpt word = item->value;
    size_t size = name_size(word.text);
    if (is_flag(word.text) && strchr("=", word.text[size]))
        return visit_flag(walk, item, context);
    struct occurrence occurrence = {.form = FORM_PAIR, .line = word.lines[0]};
    if (is_assignment(word.text) && is_one_of("add-config", context->key)) {
        visit_config_list(walk, word, context);
        return item;
    }
    if (is_assignment(word.text)) {
        struct excerpt value = excerpt_from(word, size + 1);
        occurrence.may_be_value = (is_flag(before) && !is_one_of("-e", before)) ||
                                  (context->key && !context->in_variables && !context->in_command);
        occurrence.word = excerpt_trimmed(walk->outline, word, 0, size).text;
        if (!record_and_check_wanted(walk, occurrence, &value, context))
            find_settings_in_value(walk, occurrence.word, value, context);
        return item;
    }
    /* Recognise "ENV NAME value" in a Dockerfile, and "name: value" in a non-YAML template. */
    bool keyed =
        size && (strcmp(before, "ENV") == 0 ? !word.text[size]
                                            : !*before && strcmp(word.text + size, ":") == 0);
    if (keyed && item->next && !item->next->next &&
        identify_setting(walk, word.text, size, &occurrence)) {
        occurrence.word = excerpt_trimmed(walk->outline, word, 0, size).text;
        record_and_check_wanted(walk, occurrence, &item->next->value, context);
        return item->next;
    }
    if (strcmp(before, "export") != 0)
        search_text_for_settings(walk, word, context);
    return item;
}

/* Returns true if the text is a single word of a command, not a script or an embedded file.
 * `may_be_script` is true for a standalone string or the argument of -c. If it is false, a one-line
 * "name=value" may contain spaces, unless the value begins with a digit, as in "A=1 B=2". */
static bool is_one_word(const char *text, bool may_be_script)
{
    size_t size = name_size(text);
    if (!text[strcspn(text, " \t\n{<")])
        return true;
    const char *value = text + size + 1;
    return !may_be_script && size && text[size] == '=' &&
           !(isdigit((unsigned char)*value) && strpbrk(value, " \n")) && !strchr(value, '\n');
}

/* The state carried from one command of a shell script to the next. */
struct script {
    unsigned branches; /* the number of open `if` and `case` blocks */
    bool after_program;
};

/* Returns true if the command's words may never reach a program. There are two cases: flags that
 * are cut off by a missing backslash on the previous line, and commands inside an `if` or `case`
 * that do not run the program, such as assignments. */
static bool may_not_reach_program(const struct outline_walk *walk, const struct entry *command,
                                  struct script *script, const struct context *context)
{
    const struct entry *first = command->first;
    if (is_one_of("then else do", word_of(first)))
        first = first->next;
    if (is_one_of("if case", word_of(first)))
        script->branches++;
    else if (is_one_of("fi esac", word_of(first)) && script->branches)
        script->branches--;
    bool runs = program_word(walk->programs, walk->program, command) != NULL;
    bool stray = script->after_program && !context->nesting && is_flag(word_of(first));
    script->after_program = stray || runs;
    return stray || (script->branches && !runs);
}

/* Finds the settings in a list, which may be the words of a command or the commands of a script. */
static void visit_list(struct outline_walk *walk, const struct entry *list,
                       const struct context *outer)
{
    struct context context = *outer;
    /* Aliases can make a list huge, so count its size before reading any of it. */
    for (const struct entry *item = list->first; item; item = item->next)
        walk->work += WORK_OF_ENTRY + item->value.size;
    if (walk->work > WORK_MAX || visit_topic_description(walk, list, &context))
        return;
    enter_command_scope(walk, list, &context);
    walk->lists =
        make_room(walk->lists, &walk->list_room, walk->list_count + 1, sizeof *walk->lists);
    walk->lists[walk->list_count++] = (struct word_list){list, context.scope};
    struct context inner = context_under(&context, NULL);
    const char *before = "";
    bool unclear = is_one_of("sed", word_of(list->first));
    struct script script = {0};
    for (const struct entry *item = list->first; item && walk->work <= WORK_MAX;
         item = item->next) {
        const char *word = word_of(item);
        /* In a list of arguments, '#' starts no comment: it is passed to the program, which stops
         * reading flags there. Later flags may have no effect, so treat them as unparsed text,
         * which is searched for the names of settings but gives no values. */
        unclear = unclear || strcmp(word, "#") == 0;
        /* Also treat "--name value" in a single item as unparsed text: no shell splits it, so the
         * program would not know that flag. */
        bool glued = context.in_command && context.syntax != SYNTAX_SHELL && is_flag(word) &&
                     word[name_size(word)] == ' ' && walk->program && walk->program->exact_flags;
        if (context.syntax == SYNTAX_SHELL && may_not_reach_program(walk, item, &script, &context))
            for (const struct entry *part = item->first; part; part = part->next)
                search_text_for_settings(walk, part->value, &context);
        else if (item->kind != ENTRY_TEXT)
            visit_entry(walk, item, &inner);
        else if (unclear || glued)
            search_text_for_settings(walk, item->value, &context);
        else if (is_one_word(word, strcmp(before, "-c") == 0))
            item = visit_word(walk, item, before, &context);
        else
            parse_string_for_settings(walk, item->value, &inner);
        before = word_of(item);
    }
}

/* ---- maps ---- */

/* Joins nested keys, as in "controller: {quorum: ..}", into a dotted name. Returns that name if it
 * is a wanted or dangerous setting, and otherwise the innermost key. */
static const char *join_nested_keys(const struct outline_walk *walk, const struct context *context)
{
    const char *key = context->key;
    for (size_t i = 0; i < walk->wanted_count + walk->danger_count; i++) {
        const char *name = i < walk->wanted_count ? walk->wanted[i].name
                                                  : walk->dangers[i - walk->wanted_count]->name;
        size_t left = strlen(name);
        for (const struct context *at = context; at && at->key; at = at->outer) {
            size_t size = strnlen(at->key, WORD_MAX);
            if (size > left || strncmp(name + left - size, at->key, size) != 0)
                break;
            if (size == left)
                return name;
            if (name[left - size - 1] != '.')
                break;
            left -= size + 1;
        }
    }
    return key;
}

static bool is_within_section(const char *section, const struct context *context)
{
    for (; context && context->level > 0; context = context->outer)
        if (context->key && is_one_of(section, context->key))
            return true;
    return false;
}

/* Returns true if `key` is a wanted setting that is outside the section, or the top level, where
 * the server reads it. In a document without sections, a missing section does not count. */
static bool is_in_wrong_section(const struct outline_walk *walk, const char *key,
                                const struct context *map)
{
    struct occurrence occurrence = {.form = FORM_KEY};
    const char *section = identify_setting(walk, key, strlen(key), &occurrence)
                              ? section_of(walk->program, &walk->wanted[occurrence.setting])
                              : NULL;
    if (!section || !*section)
        return section && map->level > 0;
    return map->has_sections && !is_within_section(section, map) &&
           !is_among(section, key, strcspn(key, "."));
}

/* Records a map's member if its key is a setting, and searches its value for further settings. */
static void visit_member(struct outline_walk *walk, const struct entry *member,
                         const struct context *map)
{
    struct context context = context_under(map, member->key);
    walk->work += member->key ? strlen(member->key) : 0;
    if (member->key) {
        const char *key = join_nested_keys(walk, &context);
        struct occurrence occurrence = {.form = FORM_KEY,
                                        .word = key + strspn(key, "-"),
                                        .line = member->line,
                                        .may_be_value = strspn(key, "-") == 1,
                                        .items = member->first,
                                        .is_quoted = member->is_quoted,
                                        .in_own_file = map->own_file,
                                        .misplaced =
                                            map->own_file && is_in_wrong_section(walk, key, map)};
        bool text = member->kind == ENTRY_TEXT;
        if (record_and_check_wanted(walk, occurrence, text ? &member->value : NULL, map) && text)
            return;
        if (key[name_size(key)] && !identify_setting(walk, key, strlen(key), &occurrence))
            search_key_for_settings(walk, member, map);
    }
    visit_entry(walk, member, &context);
}

/* Finds the settings in a map's keys and values. */
static void visit_map(struct outline_walk *walk, const struct entry *map,
                      const struct context *context)
{
    const struct entry *name = entry_member(map, "name"), *value = entry_member(map, "value");
    /* Containers list variables, and Hadoop lists properties, as {name: .., value: ..}. */
    bool pair = name && name->kind == ENTRY_TEXT && (value || context->in_variables);
    if (pair) {
        struct occurrence occurrence = {
            .form = FORM_PAIR, .word = name->value.text, .line = name->line};
        bool text = value && value->kind == ENTRY_TEXT;
        if (record_and_check_wanted(walk, occurrence, text ? &value->value : NULL, context))
            return;
        if (text)
            find_settings_in_value(walk, name->value.text, value->value, context);
        else
            value = NULL;
    }
    bool compose = context->level == 0 && entry_member(map, "services");
    for (const struct entry *member = map->first; member; member = member->next) {
        /* Skip a "name" that contains spaces: it is a title, as of an Ansible task or a CI step. */
        bool title = member == name && strchr(member->value.text, ' ');
        /* Skip Compose's x- keys. They only hold YAML anchors, which are visited where a service
         * uses them. */
        bool fragment = compose && member->key && strncmp(member->key, "x-", 2) == 0;
        if (!title && !fragment && !(pair && member == value) && walk->work <= WORK_MAX)
            visit_member(walk, member, context);
        walk->any_content |= member->key != NULL;
    }
}

/* ---- enclosing sections, containers and nodes ---- */

/* Returns the chart that a release, a source or a repository names. The path of a chart in Git
 * counts only if it names the system. Returns NULL if there is none. */
static const char *chart_of(const struct program *program, const struct entry *source)
{
    const struct entry *section = entry_member(source, "chart");
    const char *chart = entry_text(entry_member(section, "spec"), "chart");
    chart = chart ? chart : entry_text(section && section->first ? section : source, "chart name");
    if (chart && *chart != '.')
        return path_basename(chart);
    const char *path = chart ? chart : entry_text(source, "path url");
    path = is_one_of(". ./", path) ? entry_text(source, "repoURL") : path;
    if (!has_word(path, program->words))
        return NULL;
    return has_word(path_basename(path), program->words) ? path_basename(path) : path;
}

/* Returns the chart of a Flux or k3s release, or of an Argo CD application, or NULL. */
static const char *find_chart(const struct outline_walk *walk, const struct entry *spec)
{
    const struct entry *sources = entry_member(spec, "sources");
    const struct entry *source = entry_member(spec, "source chartRef");
    for (const struct entry *item = sources ? sources->first : NULL; item; item = item->next)
        if (!source || has_word(chart_of(walk->program, item), walk->program->words))
            source = item;
    const char *name = entry_text(entry_member(spec, "chartRef"), "name");
    const uint64_t *index = name ? map_find(&walk->layers.repositories, name_hash(name), 0) : NULL;
    if (index)
        source = entry_member(walk->layers.items[*index].document, "spec");
    return chart_of(walk->program, source ? source : spec);
}

/* Returns the object's scope. A KafkaTopic gives a topic's scope, and a release is named after its
 * chart. An object's name is only a hint, which never makes it another system's. */
static struct config_scope scope_of_kubernetes_object(const struct outline_walk *walk,
                                                      const struct entry *map)
{
    const char *kind = entry_text(map, "kind"),
               *name = entry_text(entry_member(map, "metadata"), "name");
    const char *chart = walk->program && is_one_of(HELM_KINDS, kind)
                            ? find_chart(walk, entry_member(map, "spec"))
                            : NULL;
    name = chart ? chart : name;
    if (is_one_of("KafkaTopic", kind)) {
        const char *topic = entry_text(entry_member(map, "spec"), "topicName");
        return (struct config_scope){.kind = SCOPE_TOPIC, .name = topic ? topic : name};
    }
    if (is_companion_tool_name(walk->program, kind))
        return (struct config_scope){
            .kind = SCOPE_OBJECT, .name = kind, .name_kind = NAME_OF_OTHER_SYSTEM};
    enum name_kind name_kind = classify_name(walk, kind);
    if (name_kind != NAME_OF_SYSTEM && name_kind != NAME_OF_TOOL)
        name_kind = classify_name(walk, name);
    if (name_kind == NAME_OF_OTHER_SYSTEM && !chart && !is_one_of("ConfigMap Secret", kind))
        name_kind = NAME_UNKNOWN;
    return (struct config_scope){.kind = SCOPE_OBJECT, .name = name, .name_kind = name_kind};
}

/* Returns the container's scope. Its image decides which program it runs, unless it is named after
 * the simulated system and the image is not another system's. */
static struct config_scope scope_of_container(const struct outline_walk *walk,
                                              const struct entry *map, const char *key)
{
    const char *name = key ? key : entry_text(map, "name"),
               *image = word_of(image_of_container(map));
    image = *image ? image : NULL;
    enum name_kind by_name = classify_name(walk, name);
    enum name_kind by_image =
        image ? classify_program_path(walk->programs, walk->program, image) : NAME_UNKNOWN;
    bool named = by_name == NAME_OF_SYSTEM && by_image != NAME_OF_OTHER_SYSTEM;
    return (struct config_scope){.kind = SCOPE_PROGRAM,
                                 .name = name ? name : image,
                                 .has_our_image = by_image == NAME_OF_SYSTEM,
                                 .image = image ? name_hash(image) : 0,
                                 .name_kind = named ? NAME_OF_SYSTEM : by_image};
}

static bool ends_with_word(const char *text, const char *ending)
{
    size_t prefix;
    return text && ends_in_name(text, strlen(text), ending, &prefix);
}

/* Returns the scope that this entry forms for the settings inside it. Its kind is a section, a
 * Kubernetes object, a container, a node, a topic, or free text such as a "description" key. */
static struct config_scope scope_of_entry(const struct outline_walk *walk,
                                          const struct entry *entry, const struct context *context)
{
    const char *key = context->key, *outer = context->outer ? context->outer->key : NULL;
    const struct entry *map = entry->kind == ENTRY_MAP ? entry : NULL;
    const char *name = key ? key : entry_text(map, "name host");
    /* Do not search the values of the system's own properties or TOML file: they hold no commands
     * or embedded files. */
    bool plain = context->own_file && entry->kind == ENTRY_TEXT &&
                 (context->syntax == SYNTAX_PROPERTIES || context->syntax == SYNTAX_TOML);
    if (is_prose_key(key) || (plain && key))
        return (struct config_scope){.kind = SCOPE_PROSE, .name = key};
    if (entry_text(map, "kind") && entry_member(map, "metadata spec apiVersion"))
        return scope_of_kubernetes_object(walk, map);
    if (map && (ends_with_word(outer, "topics") || is_one_of("kafka_topic", outer) ||
                (is_one_of("topic", key) && !entry_member(map, "image")))) {
        const char *topic = entry_text(map, "name topic");
        return (struct config_scope){.kind = SCOPE_TOPIC, .name = topic ? topic : key};
    }
    if (map && ((entry_text(map, "image") && !is_one_of("config", key)) ||
                is_one_of("services containers initContainers task", outer) ||
                (context->syntax == SYNTAX_UNIT && context->level == 0)))
        return scope_of_container(walk, map, key);
    struct config_scope scope = {.name = name, .name_kind = classify_name(walk, key)};
    if (is_one_of("configMap configMapRef configMapKeyRef secret secretRef", key))
        scope.uses = entry_text(map, "name secretName");
    /* An entry describes one node if it is an item of a list such as "hosts", or if its key ends in
     * a number, such as "node2". */
    size_t stem = key ? strlen(key) : 0;
    while (stem && isdigit((unsigned char)key[stem - 1]))
        stem--;
    bool listed = is_one_of("hosts nodes members", outer) || ends_with_word(outer, "servers");
    if (listed ? map || (key && !entry->value.size) : map && key && key[stem]) {
        scope.kind = SCOPE_NODE;
        scope.node_group = (uint64_t)context->scope << 16 | (listed ? 0 : stem + 1);
        scope.name_kind = scope.name_kind == NAME_UNKNOWN ? NAME_GENERIC : scope.name_kind;
    } else if (is_companion_tool_name(walk->program, key)) {
        scope.name_kind = NAME_OF_OTHER_SYSTEM;
    }
    return scope;
}

/* Finds the settings in one entry of the parsed file and in everything below it. */
static void visit_entry(struct outline_walk *walk, const struct entry *entry,
                        const struct context *outer)
{
    struct context context = *outer;
    walk->work += WORK_OF_ENTRY + entry->value.size;
    if (context.depth > 2 * OUTLINE_DEPTH_MAX)
        walk->work = WORK_MAX + 1;
    if (walk->work > WORK_MAX)
        return;
    /* A schema names settings, but sets none. */
    if (is_one_of("CustomResourceDefinition", entry_text(entry, "kind")))
        return;
    struct config_scope scope = scope_of_entry(walk, entry, &context);
    scope.line = entry->line;
    scope.entry = entry->kind == ENTRY_MAP ? entry : NULL;
    scope.is_disabled =
        !is_one_of("global", context.key) && is_one_of("false", entry_text(scope.entry, "enabled"));
    /* Open no scope for a plain value such as `etcd: true`. It holds no settings, and does not show
     * which program its sibling keys belong to. */
    if (entry->kind != ENTRY_TEXT || scope.kind != SCOPE_SECTION ||
        strpbrk(entry->value.text, " =\n"))
        enter_scope(walk, &context, scope);
    switch (entry->kind) {
    case ENTRY_MAP:
        visit_map(walk, entry, &context);
        break;
    case ENTRY_LIST:
        visit_list(walk, entry, &context);
        break;
    case ENTRY_TEXT:
        parse_string_for_settings(walk, entry->value, &context);
        break;
    case ENTRY_UNPARSED:
        search_text_for_settings(walk, entry->value, &context);
        break;
    }
}

/* ---- documents ---- */

/* Returns true if this document is the system's own configuration file, not a deployment file. A
 * map in that file's syntax counts, but YAML is used for both and needs more evidence. A telltale
 * key such as etcd's data-dir (program->marks) suffices. Otherwise no key may contain the system's
 * name, as ETCD_NAME does, and the document must either spell a setting exactly, or be flat without
 * Helm keys such as "image". */
static bool is_native_config_file(const struct outline_walk *walk, const struct entry *document,
                                  enum syntax syntax)
{
    const struct program *program = walk->program;
    if (!program || document->kind != ENTRY_MAP ||
        program->syntax != (syntax == SYNTAX_JSON ? SYNTAX_YAML : syntax))
        return false;
    if (program->syntax != SYNTAX_YAML || entry_member(document, program->marks))
        return true;
    bool flat = !entry_member(document, "image replicas replicaCount value"), exact = false;
    for (const struct entry *member = document->first; member; member = member->next) {
        enum name_kind name_kind = classify_name(walk, member->key);
        if (name_kind == NAME_OF_SYSTEM || name_kind == NAME_OF_TOOL)
            return false;
        flat = flat && member->kind == ENTRY_TEXT;
        for (size_t i = 0; i < walk->wanted_count; i++)
            exact = exact || is_one_of(walk->wanted[i].name, member->key);
    }
    return flat || exact;
}

/* Finds the settings in a document. A server's own configuration file that has a telltale key
 * (program->marks) becomes the scope of one node, and sets walk->any_own_file. */
static void visit_document(struct outline_walk *walk, const struct entry *document,
                           enum syntax syntax, const struct context *outer)
{
    struct context context = {.scope = outer->scope,
                              .depth = outer->depth + 1,
                              .nesting = outer->nesting,
                              .in_command = outer->in_command,
                              .syntax = syntax,
                              .own_file = is_native_config_file(walk, document, syntax)};
    for (const struct entry *member = document->first; member; member = member->next)
        context.has_sections |= member->kind == ENTRY_MAP;
    if (context.own_file && entry_member(document, walk->program->marks)) {
        const char *name = entry_text(document, "name");
        walk->any_own_file = true;
        enter_scope(walk, &context,
                    (struct config_scope){.kind = SCOPE_NODE,
                                          .name_kind = NAME_OF_SYSTEM,
                                          .line = document->line,
                                          .name = name ? name : outer->key,
                                          .node_group = 1});
    }
    visit_entry(walk, document, &context);
}

/* Records each {name, NUMBER} in a text of Erlang terms, as RabbitMQ's advanced.config has them. */
static void find_erlang_numbers(struct outline_walk *walk, struct excerpt text,
                                const struct context *context)
{
    static const char blanks[] = " \t\r\n";
    for (size_t at = 0; at < text.size; at++) {
        if (text.text[at] == '%') /* a comment */
            at += strcspn(text.text + at, "\n");
        if (at >= text.size || text.text[at] != '{')
            continue;
        size_t name = at + 1 + strspn(text.text + at + 1, blanks);
        size_t name_end = name + name_size(text.text + name);
        size_t number = name_end + strspn(text.text + name_end, ", \t\r\n");
        size_t end = number + strspn(text.text + number, "0123456789");
        if (name == name_end || number == end ||
            text.text[end + strspn(text.text + end, blanks)] != '}')
            continue;
        const struct excerpt value = excerpt_trimmed(walk->outline, text, number, end);
        struct occurrence occurrence = {
            .form = FORM_PAIR,
            .word = excerpt_trimmed(walk->outline, text, name, name_end).text,
            .line = text.lines[name]};
        record_and_check_wanted(walk, occurrence, &value, context);
    }
}

/* Parses a string as a single word, a command or an embedded file, and finds the settings in it. */
static void parse_string_for_settings(struct outline_walk *walk, struct excerpt text,
                                      const struct context *outer)
{
    struct context context = *outer;
    struct error ignored;
    struct parse parse = {.outline = walk->outline, .source = text, .error = &ignored};
    if (context.nesting++ > NESTING_MAX) {
        search_text_for_settings(walk, text, outer);
        return;
    }
    if (is_one_of("advancedConfig advancedConfiguration advanced.config", context.key))
        find_erlang_numbers(walk, text, &context);
    if (is_one_word(text.text, true) && !context.in_command) {
        visit_word(walk, &(struct entry){.kind = ENTRY_TEXT, .value = text}, "", outer);
        return;
    }
    if (context.key && ends_with(context.key, ".sql"))
        parse.source = excerpt_without_comments(walk->outline, context.key, text);
    enum syntax syntax = syntax_of(context.key, text.text);
    const char *first = text.text + strspn(text.text, " \t\n");
    bool one_line = !strchr(text.text, '\n');
    if ((context.in_command && !strchr("[{", *first) && syntax != SYNTAX_YAML) ||
        (syntax == SYNTAX_PROPERTIES && one_line))
        syntax = SYNTAX_SHELL;
    syntax = syntax_parse(&parse, syntax);
    if (syntax)
        for (const struct entry *part = parse.documents->first; part; part = part->next)
            visit_document(walk, part, syntax, &context);
    else
        search_text_for_settings(walk, excerpt_without_comments(walk->outline, context.key, text),
                                 outer);
}

bool walk_file(struct outline_walk *walk)
{
    scopes_add(&walk->scopes, (struct config_scope){.name_kind = NAME_GENERIC});
    for (size_t i = 0; i < walk->layers.count; i++)
        visit_document(walk, walk->layers.items[i].document, walk->layers.items[i].syntax,
                       &(struct context){0});
    scopes_mark_system_parts(&walk->scopes);
    return walk->work <= WORK_MAX;
}
