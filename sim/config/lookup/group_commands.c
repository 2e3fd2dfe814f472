#include "sim/config/lookup/group_commands.h"

#include <string.h>

#include "sim/base/paths.h"
#include "sim/base/str.h"
#include "sim/config/lookup/scripts.h"
#include "sim/config/lookup/typos.h"
#include "sim/config/lookup/words.h"

#define NOT_UNDERSTOOD "may set the number of replicas in a way that raftsim cannot read"
#define STREAM "stream str st ms s"
#define CONSUMER "consumer con obs c"
#define TOPIC_FLAGS "--topic --entity-name"
#define ANY "*"
#define SWITCHES                                                                                   \
    "--defaults --ack --force -f --if-not-exists --json -j --trace -v --verbose --compress "       \
    "--interactive -i --deny-delete --deny-purge --discard-per-subject"

/* The first row that fits applies. Sources: natscli 6d8beb0 (cli/), rpk (pkg/cli/), and the manuals
 * of the other tools. Each list is separated by spaces. */
static const struct verb {
    const char *systems, *tool; /* `tool` is a word of the program's name */
    const char *words[3];       /* the aliases of each word of the verb */
    const char *noun;           /* NULL if the verb sets the default of all groups */
    const char *size;           /* flags; or a key, as in "KEY 3" and "KEY=3" */
    enum {
        EDITS,   /* without a size, nothing changes */
        CREATES, /* without a size, the group has `if_omitted`, or else the cluster's default */
        UNKNOWN, /* the size is unknown, unless `size` gives it */
        UNKNOWN_IF_SET /* the size is unknown if the command has `size` */
    } effect;
    uint32_t if_omitted;
    uint8_t name_at; /* the position of the group's name among the operands */
} verbs[] = {
    // clang-format off
    {"nats", "nats", {STREAM, "add create new"}, "stream", "--replicas", CREATES, .if_omitted = 1},
    {"nats", "nats", {STREAM, "edit update"}, "stream", .size = "--replicas"},
    {"nats", "nats", {STREAM, "copy cp"}, "stream", "--replicas", .name_at = 1},
    {"nats", "nats", {STREAM " backup account", "restore"}, "stream", "--replicas",
     .effect = UNKNOWN},
    {"nats", "nats", {STREAM, "find query cluster c"}, .noun = "stream"},
    {"nats", "nats", {CONSUMER, "add create new edit update"}, "consumer", .size = "--replicas"},
    {"nats", "nats", {"kv", "add new"}, "bucket", "--replicas", CREATES, .if_omitted = 1},
    {"nats", "nats", {"object obj", "add"}, "bucket", "--replicas", CREATES, .if_omitted = 1},
    {"nats", "nats", {"kv object obj", "edit"}, "bucket", .size = "--replicas"},
    {"nats", "nats", {STREAM " kv object obj", ANY}, "stream", "--replicas",
     .effect = UNKNOWN_IF_SET},
    {"redpanda kafka", "rpk", {"topic", "create"}, "topic", "--replicas -r", .effect = CREATES},
    {"redpanda", "rpk", {"topic", "alter-config"}, "topic", .size = "replication.factor"},
    {"redpanda", "rpk", {"topic", ANY}, "topic", "--replicas", .effect = UNKNOWN_IF_SET},
    {"redpanda", "rpk", {"cluster redpanda", "config", "set"},
     .size = "default_topic_replications"},
    {"redpanda", "rpk", {"cluster", "config", "import"}, .effect = UNKNOWN},
    {"redpanda", "topics", {"--create"}, "topic", "--replication-factor", .effect = CREATES},
    {"redpanda", "configs", {"--alter"}, "topic", .size = "replication.factor"},
    {"kafka", "topics", {"--create"}, "topic", .size = "--replication-factor"},
    {"redpanda kafka", "reassign", {"--execute"}, "topic", .effect = UNKNOWN},
    {"tikv", "pd ctl", {"config", "set"}, .size = "max-replicas"},
    {"tikv", "pd ctl", {"config", "placement-rules", "save"}, "rule", .effect = UNKNOWN},
    {"tikv", "placement", {"rule-bundle", "set save"}, "rule", .effect = UNKNOWN},
    {"rabbitmq", "queues", {"shrink delete_member"}, "queue", .effect = UNKNOWN},
    {"rabbitmq", "rabbitmqctl", {"eval"}, .size = "quorum_cluster_size", .effect = UNKNOWN_IF_SET},
    {"cockroach", "cockroach", {"start-single-node"}, .effect = CREATES, .if_omitted = 1},
    {"yugabyte", "admin", {"modify_placement_info"}, .effect = UNKNOWN},
    {"yugabyte", "admin", {"modify_table_placement_info"}, "table", .effect = UNKNOWN},
    {"yugabyte", "yugabyted", {"configure", "data_placement"}, .size = "--rf"},
    {"yugabyte", "ctl", {"create start"}, .size = "--rf"},
    {"kudu", "kudu", {"table", "set_replication_factor"}, "table", .effect = UNKNOWN},
    {"kudu", "kudu", {"table", "create"}, "table", "num_replicas", .effect = UNKNOWN_IF_SET},
    {"kudu", "kudu", {"tablet", "change_config", "remove_replica"}, "tablet", .effect = UNKNOWN},
    // clang-format on
};

/* ---- commands ---- */

/* Returns the last word of the verb if it begins at `item`, or NULL. Flags may stand between. */
static const struct entry *match_verb(const struct verb *verb, const struct entry *item)
{
    bool may_be_value = false;
    for (size_t matched = 0; item; item = item->next) {
        const char *word = word_of(item), *wanted = verb->words[matched];
        bool is_free = is_flag(word) || may_be_value;
        bool fits = is_one_of(wanted, word) || (!is_free && strcmp(wanted, ANY) == 0);
        if (fits && (++matched == countof(verb->words) || !verb->words[matched]))
            return item;
        if (!fits && !is_free)
            return NULL;
        may_be_value = is_flag(word) && !strchr(word, '=');
    }
    return NULL;
}

/* The verb follows the tool or a variable. In a container's arguments it comes first. */
static const struct entry *find_verb(const struct verb *verb, const struct entry *words)
{
    const struct entry *end = match_verb(verb, words->first);
    for (const struct entry *item = words->first; item && !end; item = item->next)
        if (has_word(path_basename(word_of(item)), verb->tool) || *word_of(item) == '$')
            end = match_verb(verb, item->next);
    return end;
}

/* Returns the words after the verb that are neither flags nor their values. */
static struct strs list_operands(const struct entry *verb)
{
    struct strs operands = {0};
    bool is_value = false;
    for (const struct entry *item = verb->next; item && *word_of(item) != '>'; item = item->next) {
        const char *word = word_of(item);
        if (!is_value && !is_flag(word))
            strs_add(&operands, word);
        is_value = is_flag(word) && !strchr(word, '=') && (word[1] == '-' || !word[2]) &&
                   !is_one_of(SWITCHES, word) && !starts_with(word, "--no-") &&
                   !starts_with(word, "--allow-");
    }
    return operands;
}

/* Returns the argument that gives the size; the last one wins. It has no word if there is none. A
 * flag is a whole word, while a key may stand anywhere in one. */
static struct occurrence find_size(const struct verb *verb, const struct entry *words,
                                   struct declared_groups *groups)
{
    struct occurrence found = {0};
    for (const struct entry *item = words->first; verb->size && item; item = item->next) {
        const char *word = word_of(item);
        size_t flag = !is_flag(word) ? 0 : word[1] == '-' ? strcspn(word, "=") : strlen("-r");
        bool wants_flag = is_flag(verb->size);
        word += wants_flag ? 0 : flag;
        for (size_t size; (size = wants_flag ? flag : find_next_name(&word)); word += size) {
            const char *name = str("%.*s", (int)size, word), *value = word + size;
            name += starts_with(name, "redpanda.") ? strlen("redpanda.") : 0;
            value = *value ? value + strspn(value, "=\": ") : word_of(item->next);
            if (is_one_of(verb->size, name))
                found = (struct occurrence){.word = name,
                                            .value = str("%.*s", (int)strcspn(value, ",} "), value),
                                            .line = item->line};
            else if (!verb->noun && !is_flag(name))
                note_size_typo(groups, name, verb->size, item->line);
            flag = 0;
        }
    }
    return found;
}

/* Returns true if the size may be in another file, or in a variable that holds flags or a key. */
static bool hides_size(const struct verb *verb, const struct entry *words, struct strs operands)
{
    bool hides = verb->effect == UNKNOWN || flag_value(words, "--replica-assignment") ||
                 (is_one_of("stream", verb->noun) && verb->size && flag_value(words, "--config"));
    for (const struct entry *item = words->first; verb->size && item; item = item->next)
        hides |=
            !is_flag(verb->size) &&
            (starts_with(word_of(item), "--set=$") ||
             (is_one_of("--set -s --add-config", word_of(item)) && *word_of(item->next) == '$'));
    size_t first = verb->noun && !flag_value(words, TOPIC_FLAGS) ? verb->name_at + 1U : 0;
    for (size_t i = first; verb->size && i < operands.count && (verb->noun || !i); i++)
        hides |= *operands.items[i] == '$';
    return hides && verb->effect != UNKNOWN_IF_SET;
}

static void read_command(const struct outline_walk *walk, const struct verb *verb,
                         const struct entry *words, struct declared_groups *groups)
{
    const struct entry *end = find_verb(verb, words);
    const struct strs operands = list_operands(end);
    struct occurrence size = find_size(verb, words, groups);
    bool is_unknown =
        size.word ? verb->effect == UNKNOWN_IF_SET : hides_size(verb, words, operands);
    if (!size.word && !is_unknown && verb->effect != CREATES)
        return;
    size.line = size.word ? size.line : end->line;
    const char *topic = flag_value(words, TOPIC_FLAGS);
    const struct occurrence whole = {.word = size.word ? size.word
                                                       : str("the subcommand `%s`", word_of(end)),
                                     .line = end->line,
                                     .items = end};
    const struct shape_count unknown =
        mark_value_unreadable(count_with_source(&whole, 0), NOT_UNDERSTOOD);
    size_t at = verb->name_at;
    do {
        const char *name = at < operands.count ? operands.items[at] : NULL;
        struct declared_group group =
            declare_group(walk, verb->noun, topic ? topic : name, size, verb->if_omitted);
        group.size = is_unknown ? unknown : group.size;
        /* An edit may not run, so a group that it enlarges has an unknown size. */
        for (size_t i = 0; verb->noun && verb->effect == EDITS && i < groups->count; i++)
            if (groups->items[i].size.value < group.size.value &&
                strcmp(groups->items[i].name, group.name) == 0)
                groups->items[i].size =
                    mark_value_unreadable(group.size, "adds replicas only if this command runs");
        declared_groups_add(groups, group);
    } while (is_one_of("rpk", verb->tool) && verb->noun && ++at < operands.count);
}

/* ---- SQL ---- */

/* A statement ends with a semicolon, or with the shell's quote at the end of a line. */
static const char *find_end_of_statement(const char *at)
{
    while (*at && *at != ';' &&
           !(strchr("\"'", *at) && at[1] == '\n' && at[1 + strspn(at + 1, " \t\n")] != ','))
        at += starts_with(at, "-- ") ? strcspn(at, "\n") : 1;
    return at;
}

/* Reads the assignments of a statement whose scope is `noun` and `name`. Returns its end. */
static const char *read_assignments(const struct outline_walk *walk, struct excerpt code,
                                    const char *noun, const char *name,
                                    struct declared_groups *groups)
{
    const char *at = code.text, *end = find_end_of_statement(at);
    for (size_t size; (size = find_next_name(&at)) && at < end; at += size) {
        const char *word = str("%.*s", (int)size, at), *value = find_assigned_value(at);
        struct occurrence key = {.word = word, .line = code.lines[at - code.text]};
        const char *next = at + size + strspn(at + size, " \t\n");
        if (starts_with(word, "--")) { /* a comment */
            size = strcspn(at, "\n");
            continue;
        }
        if (is_one_of("using", word) &&
            (strchr("${", *next) || (!noun && is_among("default", next, name_size(next)))))
            value = "$";
        else if (!value || note_size_typo(groups, word, "num_replicas", key.line) ||
                 !is_one_of("num_replicas num_voters replication.max-replicas", word) ||
                 is_among("copy", value, name_size(value)))
            continue;
        key.value = str("%.*s", (int)strcspn(value, ",;\"'} \t\n"), value);
        struct declared_group group = declare_group(walk, noun, name, key, 0);
        group.keeps_default = true;
        declared_groups_add(groups, group);
    }
    return end;
}

/* Reads CockroachDB's "ALTER TABLE t CONFIGURE ZONE", YugabyteDB's "TABLESPACE t WITH
 * (replica_placement" and TiDB's "SET CONFIG pd". Of zones, only "RANGE default" sets the default.
 */
static void read_statements(const struct outline_walk *walk, struct declared_groups *groups)
{
    const struct excerpt code = collect_code(walk);
    const char *at = code.text, *noun = "", *name = "", *before = "";
    for (size_t size; (size = find_next_name(&at));) {
        const char *word = str("%.*s", (int)size, at);
        at += is_one_of("--alter --create --set", word) ? strcspn(at, "\n") : size; /* a comment */
        if (is_one_of("configure with config", before) &&
            is_one_of("configure+zone with+replica_placement config+pd", JOIN("+", before, word))) {
            bool is_default =
                is_one_of("pd", word) || is_one_of("range+default", JOIN("+", noun, name));
            noun = is_one_of("range database table index tablespace", noun) ? noun : "zone";
            at = read_assignments(walk, excerpt_from(code, (size_t)(at - code.text)),
                                  is_default ? NULL : noun, name, groups);
        }
        noun = name;
        name = before;
        before = word;
    }
}

void read_group_commands(const struct outline_walk *walk, struct declared_groups *groups)
{
    for (const struct word_list *list = walk->lists; list < walk->lists + walk->list_count;
         list++) {
        if (!is_scope_active(&walk->scopes, list->scope) ||
            flag_value(list->words, "--help --dry --dry-run --validate"))
            continue;
        const struct verb *verb = verbs, *end = verbs + countof(verbs);
        while (verb < end &&
               !(has_word(verb->systems, walk->program->words) && find_verb(verb, list->words)))
            verb++;
        if (verb < end)
            read_command(walk, verb, list->words, groups);
    }
    if (has_word("cockroach yugabyte tikv", walk->program->words))
        read_statements(walk, groups);
}
