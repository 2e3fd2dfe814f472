#include "sim/config/lookup/members.h"

#include <string.h>

#include "sim/base/map.h"
#include "sim/base/quantity.h"
#include "sim/base/str.h"
#include "sim/config/lookup/words.h"

struct member_list {
    const struct outline *outline;
    const char *key;
    struct map lines; /* hash of an address -> the line on which its text begins */
    struct error *error;
};

/* `written` is the part of the address that marks its place, from `line` on. An address with a
 * variable or a placeholder may have another value each time. */
static bool add_address(struct member_list *list, const char *address, const char *written,
                        uint32_t line)
{
    if (strpbrk(address, "$%<(`{") || list->outline->conditional[line])
        return true;
    const uint64_t *earlier = map_find(&list->lines, name_hash(address), 0);
    if (earlier)
        return refuse(list->error,
                      "%s: %.60s has the address %.100s twice; give each member its own",
                      outline_place_of_word(list->outline, line, written, *earlier == line),
                      str_escaped(list->key), str_escaped(without_login(address)));
    map_put(&list->lines, name_hash(address), 0, line);
    return true;
}

/* Adds the addresses in "a=URL,b=URL" or "1@HOST:PORT,2@HOST:PORT". Kafka only takes the last of
 * two equal items. */
static bool add_listed_addresses(struct member_list *list, const char *text, uint32_t line)
{
    static const char between[] = ", \t\n\\\"'";
    struct map items = {0};
    bool ok = true;
    for (size_t size; ok && *(text += strspn(text, between)); text += size) {
        size = strcspn(text, between);
        const char *item = str("%.*s", (int)size, text), *sign = strpbrk(item, "=@");
        /* Without a port or a scheme after its last colon, the item may end within a password. */
        if (!sign || !strchr(sign, ':') || !strspn(strrchr(sign, ':') + 1, "/0123456789") ||
            (*sign == '@' && (*map_put(&items, name_hash(item), 0, 0))++))
            continue;
        ok = add_address(list, sign + 1, sign + 1, line);
    }
    map_close(&items);
    return ok;
}

/* Adds the address of a server in Keeper's raft_configuration, or of a member of MongoDB. */
static bool add_member(struct member_list *list, const struct entry *member)
{
    const struct entry *host = entry_member(member, "host hostname");
    const char *port = entry_text(member, "port");
    if (!*word_of(host) || (!port && !strchr(word_of(host), ':')) || (port && !*port))
        return true;
    return add_address(list, JOIN(":", word_of(host), port), word_of(host), host->line);
}

bool check_member_addresses(const struct outline_walk *walk, struct error *error)
{
    bool ok = true;
    for (size_t i = 0; ok && i < walk->clue_count; i++) {
        const struct clue *clue = &walk->clues[i];
        const struct occurrence *key = &clue->occurrence;
        /* An installer's list of hosts, which has `paths`, may name a host once for each port. */
        if (clue->is_ignored || clue->key->kind != CLUE_MEMBERS || clue->key->paths)
            continue;
        struct member_list list = {.outline = walk->outline, .key = key->word, .error = error};
        ok = !key->value || add_listed_addresses(&list, key->value, key->line);
        for (const struct entry *item = key->items; ok && item; item = item->next)
            ok = item->kind == ENTRY_MAP ? add_member(&list, item)
                                         : add_listed_addresses(&list, word_of(item), item->line);
        map_close(&list.lines);
    }
    return ok;
}
