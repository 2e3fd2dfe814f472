#include "sim/logs/line.h"

#include <stdio.h>
#include <string.h>

#include "sim/base/text.h"
#include "sim/logs/loose_json.h"

enum { VALUE_SIZE = 4096, WORD_ROOM = 160 };

/* The keys that hclog's text format prints first after a message, in order of preference, as in
 * "failed to heartbeat to: peer=..". The patterns expect that order, but hclog's JSON sorts keys
 * alphabetically, so this list is needed to restore it. */
static const char *const leading_keys[] = {"peer",      "target",  "from",   "server-id",
                                           "candidate", "node",    "leader", "follower",
                                           "index",     "command", "address"};

/* Returns the key's index in `leading_keys`, where lower is preferred, or the list's length if the
 * key is not in it. */
static size_t leading_key_rank(const char *key)
{
    size_t rank = 0;
    while (rank < countof(leading_keys) && strcmp(leading_keys[rank], key) != 0)
        rank++;
    return rank;
}

struct word {
    char text[WORD_ROOM];
};

static struct word json_field_text(const char *object, const char *key)
{
    struct word word = {""};
    struct json_item item;
    if (json_find(object, key, &item))
        json_copy_unescaped(&item, word.text, sizeof word.text);
    return word;
}

/* Appends a raft.Server as Go prints it: like %+v if `with_keys`, else like %v. Returns false if
 * the object is not a server. */
static bool append_raft_server(struct text *text, const char *object, bool with_keys)
{
    struct word suffrage = json_field_text(object, "Suffrage");
    if (*object != '{' || !*suffrage.text)
        return false;
    text_add(text, with_keys ? "{Suffrage:%s ID:%s Address:%s}" : "{%s %s %s}",
             strchr("0V", *suffrage.text) ? "Voter" : "Nonvoter",
             json_field_text(object, "ID").text, json_field_text(object, "Address").text);
    return true;
}

static void append_hclog_value(struct text *text, const struct json_item *item)
{
    char value[VALUE_SIZE];
    size_t digits = strspn(item->value, "0123456789");
    const char *list = item->value;
    struct json_item server;
    if (*list == '[' && json_find(list + 1, "Suffrage", &server)) {
        text_add(text, "\"[");
        for (size_t i = 0; json_next(&list, &server); i++) {
            text_add(text, "%s", i ? " " : "");
            append_raft_server(text, server.value, true);
        }
        text_add(text, "]\"");
    } else if (*list == '{' && json_find(list, "Suffrage", &server)) {
        text_add(text, "\"");
        append_raft_server(text, item->value, false);
        text_add(text, "\"");
    } else if (digits && digits < 20 && strcmp(item->key, "time") == 0) { /* a Duration */
        text_add(text, "%.*sns", (int)digits, item->value);
    } else {
        json_copy_unescaped(item, value, sizeof value);
        text_add(text, strpbrk(value, " \t") ? "\"%s\"" : "%s", value);
    }
}

static void convert_hclog_json_to_text(char *line, size_t room, const struct json_item *message)
{
    struct text text = {0};
    char words[VALUE_SIZE];
    struct word module = json_field_text(line, "@module"), level = json_field_text(line, "@level");
    for (char *c = level.text; *c; c++)
        *c = (char)(*c >= 'a' && *c <= 'z' ? *c - 'a' + 'A' : *c);
    json_copy_unescaped(message, words, sizeof words);
    text_add(&text, "%s [%s] %s%s%s", json_field_text(line, "@timestamp").text, level.text,
             module.text, *module.text ? ": " : "", words);
    size_t bare = text.count, first = countof(leading_keys);
    struct json_item item;
    for (const char *at = line; json_next(&at, &item);)
        first = min_u64(first, leading_key_rank(item.key));
    for (int pass = 0; pass < 2; pass++)
        for (const char *at = line; json_next(&at, &item);) {
            bool is_first = first < countof(leading_keys) && leading_key_rank(item.key) == first;
            /* The first pass prints the leading key, and the second pass the others. Skip "@" keys
             * such as "@level", and "{}" values: hashicorp/raft logs its Raft struct, which is
             * empty in JSON. */
            if (is_first == (pass == 1) || *item.key == '@' || strncmp(item.value, "{}", 2) == 0)
                continue;
            text_add(&text, "%s %s=", text.count == bare ? ":" : "", item.key);
            append_hclog_value(&text, &item);
        }
    snprintf(line, room, "%s", text_of(&text));
    text_close(&text);
}

/* Returns the size in bytes of the Unicode space at `at`, or 0. */
static size_t unicode_space_size(const char *at, const char *end)
{
    const unsigned char *bytes = (const unsigned char *)at;
    if (end - at >= 2 && bytes[0] == 0xc2 && bytes[1] == 0xa0)
        return 2;
    if (end - at < 3 || bytes[0] >> 4 != 0xe || bytes[1] >> 6 != 2 || bytes[2] >> 6 != 2)
        return 0;
    unsigned code = (bytes[0] & 0xfU) << 12 | (bytes[1] & 0x3fU) << 6 | (bytes[2] & 0x3fU);
    return (code >= 0x2000 && code <= 0x200b) || code == 0x202f || code == 0x205f || code == 0x3000
               ? 3
               : 0;
}

const char *line_find_unicode_space(const char *at, const char *end)
{
    uint64_t words[4];
    while (at < end) {
        const char *stop = at + min_u64(sizeof words, (size_t)(end - at));
        if (stop < end) { /* skip ASCII quickly */
            memcpy(words, at, sizeof words);
            if (!((words[0] | words[1] | words[2] | words[3]) & UINT64_C(0x8080808080808080)))
                at = stop;
        }
        for (; at < stop; at++)
            if (unicode_space_size(at, end))
                return at;
    }
    return NULL;
}

void line_replace_unicode_spaces(char *line)
{
    const char *end = line + strlen(line), *at = line_find_unicode_space(line, end);
    if (!at)
        return;
    char *to = line + (at - line);
    while (at < end) {
        size_t size = unicode_space_size(at, end);
        if (!size)
            *to++ = *at++;
        else if (strncmp(at, "\u200b", size) != 0) /* a zero-width space is dropped */
            *to++ = ' ';
        at += size;
    }
    *to = '\0';
}

void line_normalize(char line[LINE_SIZE])
{
    struct json_item message;
    /* An unrecognised prefix may come before the JSON. */
    char *json = *line == '{' ? line : strstr(line, "{\"@");
    if (json && strstr(json, "\"@message\"") && json_find(json, "@message", &message))
        convert_hclog_json_to_text(json, LINE_SIZE - (size_t)(json - line), &message);
    line_replace_unicode_spaces(line);
    char *to = strchr(line, '\\');
    if (!to)
        return;
    for (const char *at = to; *at; at++)
        if (at[0] != '\\' || at[1] != '"')
            *to++ = *at;
    *to = '\0';
}
