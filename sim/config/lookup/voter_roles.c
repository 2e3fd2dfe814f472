/* Finds the roles that a settings file gives to the voters. */
#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/paths.h"
#include "sim/base/str.h"
#include "sim/base/suggest.h"
#include "sim/config/lookup/clues.h"
#include "sim/config/lookup/typos.h"
#include "sim/config/lookup/words.h"

/* ---- members ---- */

enum { NO_VOTE = VOTER_ARBITER + 1 };

/* The keys of a member of MongoDB or ClickHouse Keeper. Keeper makes a learner of a server that
 * cannot become leader. A hidden member must have priority 0. */
static const struct role_key {
    const char *name;
    bool if_on; /* the role applies unless the value is 0 or false; otherwise only then */
    uint8_t role;
} role_keys[] = {
    {"priority", false, VOTER_NEVER_LEADS}, {"hidden", true, VOTER_NEVER_LEADS},
    {"arbiterOnly", true, VOTER_ARBITER},   {"secondaryDelaySecs", true, VOTER_DELAYED},
    {"slaveDelay", true, VOTER_DELAYED},    {"votes", false, NO_VOTE},
    {"can_become_leader", false, NO_VOTE},
};

/* For each listed member, the key that gives it a role and the line of that key. */
struct member_list {
    uint32_t count;
    struct member {
        uint8_t role; /* enum voter_role, or NO_VOTE */
        struct occurrence source;
    } members[VOTER_ROLES_MAX];
    struct occurrence unread, first_added;
    struct occurrence typo; /* the first misspelled key */
    const char *meant;      /* its right spelling */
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

bool is_role_setting(const struct voter_roles *roles, const char *key, const char *value)
{
    bool is_on;
    if (!(roles->source.state || roles->non_voters) || !value || !parse_switch(value, &is_on))
        return false;
    for (size_t i = 0; i < countof(role_keys); i++)
        if (strcmp(key, role_keys[i].name) == 0)
            return is_on == role_keys[i].if_on;
    return false;
}

static void apply_key(struct member_list *list, struct member *member, const struct role_key *key,
                      const char *value, uint32_t line)
{
    const struct occurrence source = {.word = key->name, .value = value, .line = line};
    bool is_on;
    if (!parse_switch(value, &is_on))
        list->unread = source;
    else if (is_on == key->if_on && key->role > member->role)
        *member = (struct member){key->role, source};
    else if (is_on != key->if_on && member->source.word == key->name)
        *member = (struct member){0};
}

/* The servers know no other form of a key, such as "arbiter_only". */
static bool misspells_role_key(const char *word, const char *name)
{
    size_t prefix;
    return is_typo_of(word, name) ||
           (!is_one_of(name, word) && ends_in_name(word, strlen(word), name, &prefix) && !prefix);
}

static void note_if_misspelled(struct member_list *list, const char *word, uint32_t line)
{
    for (size_t i = 0; word && !list->meant && i < countof(role_keys); i++)
        if (misspells_role_key(word, role_keys[i].name)) {
            list->typo = (struct occurrence){.word = word, .line = line};
            list->meant = role_keys[i].name;
        }
}

/* Members beyond the limit share the last place. So many voters are refused later. */
static struct member *add_member(struct member_list *list)
{
    list->count += list->count < VOTER_ROLES_MAX;
    return &list->members[list->count - 1];
}

static void add_listed_member(struct member_list *list, const struct entry *entry)
{
    struct member *member = add_member(list);
    for (const struct role_key *key = role_keys; key < role_keys + countof(role_keys); key++) {
        const struct entry *value = entry_member(entry, key->name);
        if (value)
            apply_key(list, member, key, word_of(value), value->line);
    }
}

bool is_listed_voter(const struct entry *entry)
{
    struct member_list list = {0};
    add_listed_member(&list, entry);
    return list.members[0].role != NO_VOTE && (!entry->key || entry->kind == ENTRY_MAP);
}

static uint32_t weigh_roles(const struct member_list *list)
{
    uint32_t weight = list->unread.word != NULL;
    for (uint32_t i = 0; i < list->count; i++)
        weight += 2U * list->members[i].role;
    return weight;
}

/* Each server's file may repeat the list. If the lists differ, the one with most roles counts. */
static void read_member_lists(const struct outline_walk *walk, struct member_list *chosen)
{
    for (const struct clue *clue = walk->clues; clue < walk->clues + walk->clue_count; clue++) {
        if (clue->is_ignored || clue->key->kind != CLUE_MEMBERS)
            continue;
        struct member_list list = {0};
        for (const struct entry *item = clue->occurrence.items; item; item = item->next)
            if (item->kind == ENTRY_MAP)
                add_listed_member(&list, item);
        if (!chosen->count || weigh_roles(&list) > weigh_roles(chosen))
            *chosen = list;
    }
}

/* ---- statements of MongoDB's shell ---- */

/* Looks at each key of `text` that has a number or a boolean. A host's name and port are no key. */
static void note_typos_in_text(struct member_list *list, const char *text, uint32_t line)
{
    for (const char *at = text + 1; *text && *at; line += *at++ == '\n') {
        size_t size = name_size(at);
        const char *end = at + size, *sign = end + strspn(end, "\"'] ");
        bool is_whole = strchr("\"'", at[-1]) ? *end == at[-1] : strchr("{,. \t\n", at[-1]) != NULL;
        bool is_on;
        if (size && is_whole && (*sign == '=' || (*sign == ':' && at[-1] != '.')) &&
            parse_switch(sign + 1, &is_on))
            note_if_misspelled(list, str("%.*s", (int)size, at), line);
    }
}

/* Applies each "KEY: VALUE" or "KEY = VALUE" of `text` to the member. */
static void apply_keys_in_text(struct member_list *list, struct member *member, const char *text,
                               uint32_t line)
{
    note_typos_in_text(list, text, line);
    for (const struct role_key *key = role_keys; key < role_keys + countof(role_keys); key++) {
        const char *at = strstr(text, key->name);
        if (!at)
            continue;
        at += strlen(key->name);
        at += strspn(at, "\"'] ");
        if (*at == ':' || (*at == '=' && at[1] != '='))
            apply_key(list, member, key, at + 1 + strspn(at + 1, " "), line);
    }
}

/* Applies rs.add, rs.addArb or an assignment to members[N], if one begins at `at`. */
static void apply_statement(struct member_list *list, const char *at, uint32_t line)
{
    bool adds_arbiter = starts_with(at, "rs.addArb(");
    if (adds_arbiter || starts_with(at, "rs.add(")) {
        const char *arguments = str("%.*s", (int)strcspn(at, ")"), at);
        const char *last = strrchr(arguments, ',');
        if (!list->first_added.word)
            list->first_added = (struct occurrence){.word = "rs.add", .line = line};
        list->count += list->count == 0; /* rs.initiate() without a list has one member */
        struct member *member = add_member(list);
        if (adds_arbiter || (last && starts_with(last + 1 + strspn(last + 1, " "), "true")))
            *member = (struct member){
                VOTER_ARBITER, {.word = adds_arbiter ? "rs.addArb" : "rs.add", .line = line}};
        apply_keys_in_text(list, member, arguments, line);
    } else if (starts_with(at, ".members[")) {
        const char *index = strchr(at, '[') + 1;
        const char *statement = str("%.*s", (int)strcspn(index, ";\n"), index);
        unsigned long position = isdigit((unsigned char)*index) ? strtoul(index, NULL, 10) : ~0UL;
        struct member unknown = {0};
        apply_keys_in_text(list, position < list->count ? &list->members[position] : &unknown,
                           statement, line);
        if (unknown.role)
            list->unread = unknown.source;
    }
}

static void apply_statements(const struct outline *outline, struct member_list *list)
{
    for (size_t i = 0; i < outline->source_count; i++) {
        uint32_t line = outline->sources[i].lines_before + 1;
        const char *comment_end = NULL;
        char before = '\n';
        for (const char *at = outline->sources[i].text; *at; before = *at++, line += before == '\n')
            if (comment_end)
                comment_end = starts_with(at, comment_end) ? NULL : comment_end;
            else if (strchr(" \t\n;", before) && (*at == '#' || starts_with(at, "//")))
                comment_end = "\n";
            else if (strchr(" \t\n;", before) && starts_with(at, "/*"))
                comment_end = "*/";
            else if (*at == 'r' || *at == '.')
                apply_statement(list, at, line);
    }
}

/* ---- the whole ---- */

static bool has_statements(const struct outline_walk *walk)
{
    return walk->program && is_word_of("mongosh", walk->program->words);
}

bool check_role_keys_spelling(const struct outline_walk *walk, struct error *error)
{
    struct member_list list = {0};
    for (const struct clue *clue = walk->clues; clue < walk->clues + walk->clue_count; clue++) {
        if (clue->is_ignored || clue->key->kind != CLUE_MEMBERS)
            continue;
        for (const struct entry *item = clue->occurrence.items; item; item = item->next)
            for (const struct entry *key = item->first; key; key = key->next)
                note_if_misspelled(&list, key->key, key->line);
    }
    if (has_statements(walk))
        apply_statements(walk->outline, &list);
    return !list.meant || refuse_typo(walk, &list.typo, list.meant, error);
}

void read_voter_roles(const struct outline_walk *walk, struct cluster_shape *shape)
{
    struct member_list list = {0};
    struct voter_roles *roles = &shape->roles;
    read_member_lists(walk, &list);
    uint32_t listed = list.count, listed_weight = weigh_roles(&list), voters = 0;
    if (has_statements(walk))
        apply_statements(walk->outline, &list);
    for (const struct member *member = list.members; member < list.members + list.count; member++) {
        roles->non_voters += member->role == NO_VOTE;
        if (member->role == NO_VOTE)
            continue;
        roles->of[voters++] = member->role;
        if (member->role && !roles->source.state)
            roles->source = count_with_source(&member->source, 1);
    }
    struct shape_count *stated = &shape->facts[SHAPE_VOTERS];
    if (list.count > listed && !stated->state)
        *stated = count_with_source(&list.first_added, voters);
    else if (list.count > listed || weigh_roles(&list) != listed_weight)
        stated->value = shape_count_is_known(stated) ? voters : stated->value;
    if (!list.unread.word)
        return;
    roles->unread = count_with_source(&list.unread, 0);
    shape_add_unread(shape, CAUSE_UNREAD, str("a member's %s", list.unread.word),
                     roles->unread.hash);
}
