/* Finds the members of MongoDB and ClickHouse Keeper, and the roles that the files give them. */
#include <stdlib.h>
#include <string.h>

#include "sim/base/map.h"
#include "sim/base/paths.h"
#include "sim/base/str.h"
#include "sim/config/lookup/declared_groups.h"
#include "sim/config/lookup/scripts.h"
#include "sim/config/lookup/typos.h"
#include "sim/config/lookup/words.h"

/* ---- members ---- */

enum { NO_VOTE = VOTER_ARBITER + 1, MONGODB_VOTERS_MAX = 7 };
enum { KEY_PRIORITY, KEY_HIDDEN, KEY_ARBITER, KEY_VOTES }; /* indexes of role_keys */

/* The keys of a member of MongoDB or ClickHouse Keeper. Keeper makes a learner of a server that
 * cannot become leader. */
static const struct role_key {
    const char *name;
    bool if_on; /* the role applies unless the value is 0 or false; otherwise only then */
    uint8_t role;
} role_keys[] = {
    {"priority", false, VOTER_NEVER_LEADS},      {"hidden", true, VOTER_NEVER_LEADS},
    {"arbiterOnly", true, VOTER_ARBITER},        {"votes", false, NO_VOTE},
    {"secondaryDelaySecs", true, VOTER_DELAYED}, {"slaveDelay", true, VOTER_DELAYED},
    {"can_become_leader", false, NO_VOTE},
};

struct member_list {
    uint32_t count;
    struct member {
        uint32_t lines[countof(role_keys)]; /* of each key that gives a role, or 0 */
        const char *host;
        const char *word; /* what gives the role, if it is not one of those keys */
    } members[VOTER_ROLES_MAX];
    struct occurrence origin;  /* what gives the number of members, unless a clue alone does */
    struct occurrence unread;  /* what may give a role, but is not understood */
    struct occurrence unclear; /* likewise for the number of members */
    struct occurrence typo;    /* a misspelled key; its `value` is the right spelling */
};

/* Reads true, false or a number, also within NumberInt(). Returns false for anything else. */
static bool parse_switch(const char *text, bool *is_on)
{
    if (starts_with(text, "Number"))
        text += strcspn(text, "(") + (strchr(text, '(') != NULL);
    text += strspn(text, " \"'");
    size_t digits = strspn(text, "0123456789.");
    const char *word = str("%.*s", (int)strspn(text, "TRUEFALStruefals"), text);
    *is_on = digits ? strspn(text, "0.") < digits : is_one_of("true True TRUE", word);
    return digits || *is_on || is_one_of("false False FALSE", word);
}

static const struct role_key *find_role_key(const char *word)
{
    for (size_t i = 0; word && i < countof(role_keys); i++)
        if (strcmp(word, role_keys[i].name) == 0)
            return &role_keys[i];
    return NULL;
}

bool is_role_setting(const struct voter_roles *roles, const char *key, const char *value)
{
    bool is_on;
    return (roles->source.state || roles->non_voters) && value && find_role_key(key) &&
           parse_switch(value, &is_on) && is_on == find_role_key(key)->if_on;
}

/* Returns the key that gives the member its strongest role, or NULL. */
static const struct role_key *find_role(const struct member *member)
{
    const struct role_key *found = NULL;
    for (size_t i = 0; i < countof(role_keys); i++)
        if (member->lines[i] && (!found || role_keys[i].role > found->role))
            found = &role_keys[i];
    return found;
}

/* `member` is NULL if it is unknown which member has the key. */
static void apply_key(struct member_list *list, struct member *member, struct occurrence source)
{
    const struct role_key *key = find_role_key(source.word);
    bool is_on;
    if (key && (!parse_switch(source.value, &is_on) || (!member && is_on == key->if_on)))
        list->unread = source;
    else if (key && member)
        member->lines[key - role_keys] = is_on == key->if_on ? source.line : 0;
    /* The servers know no other form of a key, such as "arbiter_only". */
    for (size_t i = 0, prefix; !key && member && source.word && i < countof(role_keys); i++) {
        const char *name = role_keys[i].name;
        if (is_typo_of(source.word, name) ||
            (ends_in_name(source.word, strlen(source.word), name, &prefix) && !prefix))
            list->typo =
                (struct occurrence){.word = source.word, .value = name, .line = source.line};
    }
}

static struct occurrence key_of(const struct entry *entry)
{
    return (struct occurrence){.word = entry->key, .value = word_of(entry), .line = entry->line};
}

/* Members beyond the limit share the last place. So many voters are refused later. */
static struct member *add_member(struct member_list *list)
{
    list->count += list->count < VOTER_ROLES_MAX;
    return &list->members[list->count - 1];
}

static void apply_keys(struct member_list *list, struct member *member, const struct entry *map)
{
    member->host = map->kind == ENTRY_TEXT ? word_of(map) : entry_text(map, "host");
    for (const struct entry *key = map->first; key; key = key->next)
        apply_key(list, member, key_of(key));
}

bool is_listed_voter(const struct entry *entry)
{
    struct member_list list = {0};
    apply_keys(&list, list.members, entry);
    const struct role_key *key = find_role(list.members);
    return (!key || key->role != NO_VOTE) && (!entry->key || entry->kind == ENTRY_MAP);
}

static uint32_t count_voters(const struct member_list *list)
{
    uint32_t voters = 0;
    for (uint32_t i = 0; i < list->count; i++)
        voters += !list->members[i].lines[KEY_VOTES];
    return voters;
}

static uint32_t weigh_roles(const struct member_list *list)
{
    uint32_t weight = 0;
    for (const struct member *member = list->members; member < list->members + list->count;
         member++)
        weight += find_role(member) ? find_role(member)->role : 0;
    return weight;
}

/* The files may repeat a list. If the lists differ, the one with most roles counts. */
static void choose_list(struct member_list *chosen, struct member_list *list)
{
    if (chosen->count && list->count && chosen->count != list->count)
        list->unclear = list->origin.word ? list->origin : chosen->origin;
    list->unread = list->unread.word ? list->unread : chosen->unread;
    list->unclear = list->unclear.word ? list->unclear : chosen->unclear;
    list->typo = list->typo.word ? list->typo : chosen->typo;
    if (!chosen->count || weigh_roles(list) > weigh_roles(chosen))
        *chosen = *list;
    chosen->unread = list->unread;
    chosen->unclear = list->unclear;
    chosen->typo = list->typo;
}

/* Returns true if a template's condition or loop covers any line of the entry, which may be NULL.
 */
static bool has_condition(const struct outline *outline, const struct entry *entry)
{
    bool any = false;
    for (uint32_t line = entry ? entry->line : 1, last = entry ? entry_last_line(entry) : 0;
         line <= last; line++)
        any |= outline->conditional[line];
    return any;
}

static void read_list(const struct outline *outline, struct member_list *chosen,
                      const struct entry *items, struct occurrence origin)
{
    struct member_list list = {.origin = origin};
    for (const struct entry *item = items; item; item = item->next) {
        if (item->kind == ENTRY_MAP || (!origin.word && !item->key))
            apply_keys(&list, add_member(&list), item);
        if (item->kind != ENTRY_MAP || outline->conditional[item->line])
            list.unclear = origin;
        for (const struct entry *key = item->first; key; key = key->next)
            if (find_role_key(key->key) && has_condition(outline, key))
                list.unread = key_of(key);
    }
    choose_list(chosen, &list);
}

/* ---- statements of MongoDB's shell ---- */

struct script {
    struct outline *outline;
    struct excerpt code;
    const char *at;       /* after the current name */
    bool in_loop;         /* a loop has begun, and may not have ended */
    uint32_t initiations; /* the calls of rs.initiate so far */
    uint32_t branches;    /* those that began after the last such call, and may not have ended */
    uint32_t test_line;   /* of the last "[ ... ] &&" */
    struct occurrence addition; /* the last rs.add or rs.addArb */
};

/* Parses the list or the arguments at script->at, and moves past them. Returns the first item. */
static const struct entry *parse_items(struct script *script)
{
    const char *end = script->at;
    for (int depth = 0; *end && (depth += !!strchr("([", *end) - !!strchr(")]", *end));)
        end++;
    size_t begin = (size_t)(script->at - script->code.text);
    struct excerpt_builder text = {0};
    excerpt_add_char(&text, '[', script->code.lines[begin]);
    excerpt_add_range(&text, script->code, begin + 1, (size_t)(end - script->code.text));
    script->at = end;
    struct error ignored;
    struct parse parse = {script->outline, excerpt_finish(&text, script->outline, 0),
                          .error = &ignored};
    const struct entry *list =
        syntax_parse(&parse, SYNTAX_HCL) ? parse.documents->first->first : NULL;
    return list ? list->first : NULL;
}

/* `host` may be NULL. The default port may be omitted. */
static struct member *find_host(struct member_list *list, const char *host)
{
    for (uint32_t i = 0; host && i < list->count; i++)
        if (is_one_of(host, list->members[i].host) ||
            is_one_of(str("%s:27017", host), list->members[i].host))
            return &list->members[i];
    return NULL;
}

/* Applies rs.add or rs.addArb. A script may repeat them. */
static void apply_addition(struct script *script, struct member_list *list, struct occurrence call)
{
    bool is_quoted = strchr("\"'{", script->at[1 + strspn(script->at + 1, " \t\n")]);
    const struct entry *argument = parse_items(script);
    bool may_not_run = !argument || script->branches || script->test_line == call.line ||
                       script->outline->conditional[call.line] ||
                       has_condition(script->outline, argument);
    struct member *member =
        find_host(list, *word_of(argument) ? word_of(argument) : entry_text(argument, "host"));
    script->addition = call;
    list->origin = list->origin.word ? list->origin : call;
    list->count += !list->count; /* rs.initiate() has one */
    member = member ? member : add_member(list);
    if (argument)
        apply_keys(list, member, argument);
    if (is_one_of("rs.addArb", call.word) ||
        (argument && is_one_of("true", word_of(argument->next))))
        *member = (struct member){{[KEY_ARBITER] = call.line}, member->host, call.word};
    if (may_not_run ||
        (script->in_loop && (!is_quoted || !member->host || strpbrk(member->host, "$+["))))
        list->unclear = call;
    if (may_not_run && find_role(member))
        list->unread = call;
}

/* Follows the loops and branches of JavaScript and of a shell. `word` ends at script->at. */
static void follow_control(struct script *script, const char *word, uint32_t line)
{
    const char *next = script->at + strspn(script->at, "\"' ");
    script->in_loop |= is_one_of("for forEach while", word);
    script->branches += is_one_of("if case switch", word);
    script->branches -= script->branches && is_one_of("fi esac", word);
    if (*next == ']' && strspn(next + strspn(next, "] "), "&|"))
        script->test_line = line;
    if (is_one_of("initiate replSetInitiate", word) && strchr("(:\"", *script->at)) {
        script->initiations++;
        script->branches = script->test_line = 0;
    }
}

/* Returns true if the name, which ends at `end`, removes or replaces members, or edits their list.
 */
static bool changes_members(const char *name, const char *end, bool edits)
{
    const char *members = strstr(name, "members"),
               *rest = members ? members + strlen("members") : NULL;
    if (*end == '(')
        return is_one_of("rs.remove", name) ||
               is_one_of(".push .unshift .splice .pop .shift", rest);
    return edits && rest && (!*rest || is_one_of(".length", rest)) &&
           find_assigned_value(*end == '[' ? end + 1 : end - strlen(name));
}

/* Reads the lists if `of_lists`, and otherwise the statements that change them. */
static void read_script(struct script script, struct member_list *list, bool of_lists)
{
    /* An application's documents may have a "priority" too. */
    bool edits = strstr(script.at, "rs.reconfig") || strstr(script.at, "replSetReconfig") ||
                 list->unclear.word || (!list->origin.word && strstr(script.at, "nitiate"));
    uint32_t indexed_line = 0, index = 0; /* of the last "members[N]" */
    for (size_t size; (size = find_next_name(&script.at));) {
        const char *name = str("%.*s", (int)size, script.at),
                   *value = find_assigned_value(script.at);
        const char *dot = strrchr(name, '.'), *last = dot ? dot + 1 : name;
        struct occurrence key = {.word = last,
                                 .line = script.code.lines[script.at - script.code.text]};
        script.at += size;
        follow_control(&script, last, key.line);
        if (is_one_of("members", last) && value && *value == '[') {
            script.at = value;
            const struct entry *items = parse_items(&script);
            if (of_lists && entry_member(items, "host"))
                read_list(script.outline, list, items, key);
            else if (of_lists && items && entry_member(items->next, "host"))
                list->unclear = key;
        } else if (of_lists) {
            continue;
        } else if (*script.at == '(' && is_one_of("rs.add rs.addArb", name)) {
            apply_addition(&script, list, (struct occurrence){.word = name, .line = key.line});
        } else if (changes_members(name, script.at, edits)) {
            list->unclear = (struct occurrence){
                .word = is_one_of("rs.remove", name) ? name : "members", .line = key.line};
        } else if (*script.at == '[' && is_one_of("members", last)) {
            indexed_line = key.line;
            index = (uint32_t)strtoul(script.at + 1, NULL, 10) % VOTER_ROLES_MAX;
        } else if (value && (edits || indexed_line == key.line ||
                             !is_one_of("priority hidden votes", last))) {
            key.value = str("%.*s", (int)strcspn(value, ",;\n"), value);
            struct member edited = {0};
            apply_key(list, indexed_line == key.line ? &edited : NULL, key);
            /* The assignment may give a role, or take one away. */
            if (find_role(&edited) || (indexed_line == key.line && find_role_key(last) &&
                                       find_role(&list->members[index])))
                list->unread = key;
        }
    }
    if (script.initiations > 1 && script.addition.word) /* They may add to different sets. */
        list->unclear = script.addition;
}

/* ---- MongoDB's images, charts and operators ---- */

/* Adds as many members as the key `size` says, or else `by_default`. If `cause` is not NULL, it is
 * the key that gives them the role of role_keys[key]. */
static void add_members(struct member_list *list, const struct entry *size, uint32_t by_default,
                        const struct entry *cause, size_t key)
{
    const char *text = size ? word_of(size) : str("%u", by_default);
    bool is_number = *text && strlen(text) < 3 && !text[strspn(text, "0123456789")];
    if (!is_number && size)
        *(cause ? &list->unread : &list->unclear) = key_of(size);
    for (unsigned long i = is_number ? strtoul(text, NULL, 10) : 0; i > 0; i--) {
        struct member *member = add_member(list);
        member->lines[key] = member->lines[KEY_PRIORITY] = cause ? cause->line : 0;
        member->word = cause ? cause->key : NULL;
    }
}

/* Adds the members of a section such as "arbiter: {enabled: true, size: 1}". */
static void add_section(struct member_list *list, const struct entry *section, size_t key)
{
    const struct entry *enabled = entry_member(section, "enabled");
    bool is_on = false;
    if (enabled && !parse_switch(word_of(enabled), &is_on))
        list->unread = key_of(section);
    if (is_on)
        add_members(list, entry_member(section, "size replicaCount"), 1, section, key);
}

/* Reads Bitnami's chart, which has two members and an arbiter by default; an item of Percona's
 * "replsets"; or the spec of MongoDB's own operators. */
static void read_section(const struct outline_walk *walk, const struct config_scope *scope,
                         struct member_list *chosen)
{
    const struct entry *map = scope->entry, *arbiter = entry_member(map, "arbiter");
    const struct entry *mark = entry_member(map, "architecture type");
    const struct entry *size = entry_member(map, "replicaCount size members");
    bool is_chart = mark && is_one_of("architecture", mark->key);
    if (!is_one_of("replicaset", word_of(mark)) &&
        !is_one_of("replsets", walk->scopes.items[scope->parent].name))
        return;
    if (!is_chart && !*word_of(size))
        return;
    struct member_list list = {.origin = key_of(size ? size : mark ? mark : map)};
    add_members(&list, size, 2, NULL, 0);
    const struct entry *config = entry_member(map, "memberConfig");
    config = config ? config->first : NULL;
    for (uint32_t i = 0; config && i < list.count; i++, config = config->next)
        apply_keys(&list, &list.members[i], config);
    add_section(&list, entry_member(map, "hidden"), KEY_HIDDEN);
    add_section(&list, arbiter, KEY_ARBITER);
    add_members(&list, entry_member(map, "arbiters"), 0, entry_member(map, "arbiters"),
                KEY_ARBITER);
    if (is_chart && !entry_member(arbiter, "enabled"))
        add_members(&list, NULL, 1, mark, KEY_ARBITER);
    for (const struct entry *key = map->first; key; key = key->next)
        if (is_one_of("architecture type replicaCount size members memberConfig arbiters", key->key)
                ? has_condition(walk->outline, key)
                : is_one_of("hidden arbiter", key->key) &&
                      (has_condition(walk->outline, entry_member(key, "enabled")) ||
                       has_condition(walk->outline, entry_member(key, "size replicaCount"))))
            list.unclear = list.unread = key_of(key);
    if (count_voters(&list) > MONGODB_VOTERS_MAX) /* An operator takes the others' votes away. */
        list.unclear = list.origin;
    choose_list(chosen, &list);
}

/* Reads the services of Bitnami's image, if one of them is the primary. */
static void read_services(const struct outline_walk *walk, struct member_list *chosen)
{
    struct member_list list = {0};
    for (size_t i = 0; i < walk->occurrence_count; i++) {
        const struct occurrence *key = &walk->occurrences[i];
        const struct config_scope *service =
            scopes_find_enclosing(&walk->scopes, key->scope, SCOPE_PROGRAM);
        if (!is_one_of("MONGODB_REPLICA_SET_MODE", key->word) || !service ||
            scopes_find_enclosing(&walk->scopes, key->scope, SCOPE_OBJECT))
            continue;
        const struct entry cause = {.key = key->word, .line = key->line};
        const struct entry *size = entry_member(entry_member(service->entry, "deploy"), "replicas");
        bool is_plain = is_one_of("primary secondary", key->value);
        if (!is_plain && !is_one_of("arbiter hidden", key->value))
            list.unread = *key;
        if (walk->outline->conditional[key->line] || has_condition(walk->outline, size))
            list.unclear = *key;
        add_members(&list, size ? size : entry_member(service->entry, "scale"), 1,
                    is_one_of("arbiter hidden", key->value) ? &cause : NULL,
                    is_one_of("arbiter", key->value) ? KEY_ARBITER : KEY_HIDDEN);
        if (is_one_of("primary", key->value))
            *(list.origin.word ? &list.unclear : &list.origin) = *key;
    }
    list.count = list.origin.word && list.count > 1 ? list.count : 0;
    list.origin.word = list.count ? list.origin.word : NULL;
    choose_list(chosen, &list);
}

/* Returns true for a key of any other tool that asks for an arbiter. A mere name does not. */
static bool asks_for_arbiter(const struct outline_walk *walk, const struct occurrence *key)
{
    if (!has_word(key->word, "arbiter arbiters arbiteronly architecture mode role"))
        return false;
    const struct entry *parent = walk->scopes.items[key->scope].entry;
    const struct entry *section = entry_member(parent, key->word);
    const char *value = key->items ? entry_text(section, "enabled") : key->value;
    value = value ? value : entry_text(section, "replicaCount replicas");
    bool is_on = false, is_switch = false;
    size_t prefix;
    if (!is_scope_active(&walk->scopes, key->scope) ||
        is_one_of("standalone", entry_text(parent, "architecture")))
        return false;
    if (has_word(key->word, "mode role") && is_one_of("arbiter", key->value))
        return true;
    /* With --set, Bitnami's chart has its arbiter too, unless that is mentioned and false. */
    if (key->form != FORM_KEY && is_one_of("architecture", key->word) &&
        has_word(value, "replicaset")) {
        const char *rest =
            strstr(outline_source(walk->outline, key->line)->text, "arbiter.enabled");
        return !rest || starts_with(rest, "arbiter.enabled=true");
    }
    const struct strs names = STRS("arbiter", "arbiters", "arbiterOnly", "arbiter.enabled");
    for (size_t i = 0; i < names.count; i++)
        is_switch |= ends_in_name(key->word, strlen(key->word), names.items[i], &prefix);
    if (is_one_of("arbiter_at_index", key->word) ||
        (is_switch && !value && entry_member(section, "podTemplate")))
        return !is_one_of("null ~", value);
    return is_switch && value && !strchr(value, ':') &&
           (parse_switch(value, &is_on) ? is_on
                                        : is_one_of("yes", value) || (key->items && *value));
}

/* ---- the whole ---- */

static bool is_mongodb(const struct outline_walk *walk)
{
    return walk->program && is_one_of(walk->program->words, "mongosh");
}

static void read_members(const struct outline_walk *walk, struct member_list *list)
{
    const struct excerpt code =
        is_mongodb(walk) ? collect_code(walk) : (struct excerpt){.text = ""};
    const struct script script = {walk->outline, code, .at = code.text};
    read_script(script, list, true);
    for (const struct clue *clue = walk->clues; clue < walk->clues + walk->clue_count; clue++)
        if (!clue->is_ignored && clue->key->kind == CLUE_MEMBERS &&
            (!list->origin.word || entry_member(clue->occurrence.items, "host")))
            read_list(walk->outline, list, clue->occurrence.items,
                      (struct occurrence){.line = clue->occurrence.line});
    if (!is_mongodb(walk))
        return;
    read_services(walk, list);
    for (uint32_t i = 0; i < walk->scopes.count; i++)
        if (walk->scopes.items[i].entry && is_scope_active(&walk->scopes, i))
            read_section(walk, &walk->scopes.items[i], list);
    read_script(script, list, false);
    bool has_arbiter = false;
    for (uint32_t i = 0; i < list->count; i++)
        has_arbiter |= list->members[i].lines[KEY_ARBITER] != 0;
    for (size_t i = 0; !has_arbiter && i < walk->occurrence_count; i++)
        if (asks_for_arbiter(walk, &walk->occurrences[i]))
            list->unread = walk->occurrences[i];
}

/* Returns how many members the services of a Compose file can run at most. It has no state for a
 * single service that no member is named after, which may be one host's share of the cluster. */
static struct shape_count count_services(const struct outline_walk *walk, struct member_list *list)
{
    struct shape_count count = {.key = "services"};
    struct map seen = {0};
    for (size_t i = 0; walk->program && i < walk->occurrence_count; i++) {
        const struct occurrence *key = &walk->occurrences[i];
        const struct config_scope *service =
            scopes_find_enclosing(&walk->scopes, key->scope, SCOPE_PROGRAM);
        if (!service || !is_one_of("services", walk->scopes.items[service->parent].name))
            continue;
        bool may_run =
            is_mongodb(walk)
                ? is_one_of("replSet replSetName config MONGODB_REPLICA_SET_MODE", key->word) ||
                      (is_one_of("f", key->word) &&
                       is_one_of("mongod", walk->scopes.items[key->scope].name))
                : service->holds_ours ||
                      has_word(entry_text(service->entry, "image"), walk->program->words);
        if (!may_run || (*map_put(&seen, (uint64_t)(service - walk->scopes.items), 0, 0))++)
            continue;
        const char *scale = entry_text(entry_member(service->entry, "deploy"), "replicas");
        scale = scale ? scale : entry_text(service->entry, "scale");
        count.value +=
            scale ? (uint32_t)(*scale == '$' ? VOTER_ROLES_MAX : strtoul(scale, NULL, 10)) : 1;
        count.line = walk->scopes.items[service->parent].line;
        count.state =
            count.value > 1 || find_host(list, service->name) ? SHAPE_STATED : SHAPE_NOT_STATED;
    }
    map_close(&seen);
    return count;
}

/* Source: the constructor of MemberConfig, and ReplSetConfig::validate. */
static bool check_as_mongodb(const struct outline *outline, const struct member_list *list,
                             struct error *error)
{
    uint32_t voters = count_voters(list);
    for (const struct member *member = list->members; member < list->members + list->count;
         member++) {
        const struct role_key *key = find_role(member);
        if (!key || (member->lines[KEY_ARBITER] ? !member->lines[KEY_VOTES]
                                                : member->lines[KEY_PRIORITY] || list->unread.word))
            continue;
        return refuse(error, "%s: MongoDB refuses %s",
                      outline_place_of_word(outline, member->lines[key - role_keys], key->name, 0),
                      member->lines[KEY_ARBITER]
                          ? "an arbiter without a vote"
                          : str("this value of %s unless the member has priority 0", key->name));
    }
    const struct occurrence *origin = &list->origin;
    return voters <= MONGODB_VOTERS_MAX || list->unread.word || list->unclear.word ||
           refuse(error, "%s: MongoDB allows at most %d voters, but the replica set has %u",
                  outline_place_of_word(outline, origin->line,
                                        origin->word ? origin->word : "members", 0),
                  MONGODB_VOTERS_MAX, voters);
}

bool read_voter_roles(struct outline_walk *walk, struct cluster_shape *shape, struct error *error)
{
    struct member_list list = {0};
    struct voter_roles *roles = &shape->roles;
    struct shape_count *stated = &shape->facts[SHAPE_VOTERS];
    uint32_t voters = 0;
    read_members(walk, &list);
    for (const struct member *member = list.members; member < list.members + list.count; member++) {
        const struct role_key *key = find_role(member);
        roles->non_voters += key && key->role == NO_VOTE;
        if (key && key->role == NO_VOTE)
            continue;
        roles->of[voters++] = key ? key->role : VOTER_PLAIN;
        if (key && !roles->source.state)
            roles->source = count_with_source(
                &(struct occurrence){.word = member->word ? member->word : key->name,
                                     .line = member->lines[key - role_keys]},
                1);
    }
    if (list.unclear.word && !stated->is_contradiction)
        *stated = mark_value_unreadable(count_with_source(&list.unclear, 0),
                                        "sets the members in a way that raftsim cannot count");
    else if (list.origin.word && !list.unclear.word && stated->value != voters)
        *stated = count_with_source(&list.origin, voters);
    const struct shape_count services = count_services(walk, &list);
    if (services.state && stated->state == SHAPE_STATED && services.value < stated->value &&
        !can_count_voters(walk))
        *stated = contradiction_with_servers(walk, *stated, services);
    if (list.unread.word) {
        roles->unread = mark_value_unreadable(count_with_source(&list.unread, 0),
                                              "may give a member a role that raftsim cannot read");
        shape_add_unread(shape, CAUSE_UNREAD, str("a member's %s", list.unread.word),
                         roles->unread.hash);
    }
    walk->has_members = is_mongodb(walk) && (list.origin.word || list.unread.word ||
                                             list.unclear.word || list.typo.word);
    if (list.typo.word)
        return refuse_typo(walk, &list.typo, list.typo.value, error);
    return !is_mongodb(walk) || check_as_mongodb(walk->outline, &list, error);
}
