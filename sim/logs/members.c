#include "sim/logs/members.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "sim/base/escape.h"
#include "sim/base/str.h"

enum { SHOWN_WIDTH = 9 };

struct member *logs_member(const struct logs *logs, uint64_t id)
{
    for (size_t i = 0; i < logs->member_count; i++)
        if (logs->members[i].id == id)
            return &logs->members[i];
    return NULL;
}

struct member *members_find_or_add(struct logs *logs, uint64_t id)
{
    enum { MEMBERS_MAX = 200 };
    struct member *member = id ? logs_member(logs, id) : NULL;
    if (member || !id || logs->member_count == MEMBERS_MAX)
        return member;
    logs->members =
        make_room(logs->members, &logs->member_room, logs->member_count + 1, sizeof *logs->members);
    logs->members[logs->member_count] = (struct member){.id = id};
    return &logs->members[logs->member_count++];
}

/* Shortens an address: "10.0.0.2:2380" to "10.0.0.2", "vault-1.vault-internal:8201" to "vault-1".
 * Loopback addresses keep their ports, since nothing else distinguishes them. */
static void copy_shortened_address(char address[NAME_SIZE], const char *host)
{
    const char *port = strrchr(host, ':');
    char word[NAME_SIZE];
    bool local = strncmp(host, "127.", 4) == 0 || strncmp(host, "localhost", 9) == 0;
    size_t size = port && !local ? (size_t)(port - host) : strlen(host);
    size_t label = strcspn(host, ".:");
    if (strspn(host, "0123456789") < label && host[label] == '.')
        size = label;
    snprintf(word, sizeof word, "%.*s", (int)size, host);
    escape_into(address, NAME_SIZE, word);
}

void members_add_address(struct logs *logs, uint64_t id, const char *url)
{
    struct member *member = members_find_or_add(logs, id);
    if (!member || !*url)
        return;
    const char *scheme = strstr(url, "://"), *host = scheme ? scheme + 3 : url;
    copy_shortened_address(member->address, host);
    escape_into(member->endpoint, NAME_SIZE, host);
}

void members_remove_unused(struct logs *logs)
{
    size_t kept = 0;
    for (size_t i = 0; i < logs->member_count; i++) {
        uint64_t id = logs->members[i].id;
        bool known = logs->members[i].is_voter;
        for (size_t j = 0; j < logs->count && !known; j++)
            known =
                logs->facts[j].node == id || logs->facts[j].peer == id || logs->facts[j].old == id;
        if (known)
            logs->members[kept++] = logs->members[i];
    }
    logs->member_count = kept;
}

/* ---- names ---- */

static bool is_log_extension(const char *word, size_t size)
{
    static const char *const known[] = {"log", "txt",  "out",    "err",     "json",    "jsonl",
                                        "csv", "tsv",  "gz",     "zst",     "xz",      "bz2",
                                        "old", "prev", "ndjson", "current", "previous"};
    for (size_t i = 0; i < countof(known); i++)
        if (strlen(known[i]) == size && strncmp(known[i], word, size) == 0)
            return true;
    return false;
}

size_t log_path_stem_length(const char *path)
{
    const char *slash = strrchr(path, '/'), *name = slash ? slash + 1 : path;
    const char *dot = *name ? strchr(name + 1, '.') : NULL;
    while (dot && !is_log_extension(dot + 1, strcspn(dot + 1, ".-_")))
        dot = strchr(dot + 1, '.');
    return dot ? (size_t)(dot - path) : strlen(path);
}

/* Copies a file or folder name into `name`, for use as a member's name. Kubernetes calls log
 * folders NAMESPACE_POD_UID and log files POD_NAMESPACE_CONTAINER-ID; of those, only POD is
 * copied. */
static void copy_path_component(char name[NAME_SIZE], const char *part, size_t size, bool is_folder)
{
    enum { ID_MIN = 32 };
    const char *end = part + size, *first = memchr(part, '_', size);
    const char *second = first ? memchr(first + 1, '_', (size_t)(end - first - 1)) : NULL;
    if (second && end - second > ID_MIN) {
        part = is_folder ? first + 1 : part;
        end = is_folder ? second : first;
    }
    char word[NAME_SIZE];
    snprintf(word, sizeof word, "%.*s", (int)(end - part), part);
    escape_into(name, NAME_SIZE, word);
}

/* Writes a possible name for the member that wrote this log. `choice` selects it: 0 is the pod or
 * host, 1 the container or program, 2 the file, and 3 and up the folders above the file. Returns
 * false if there are no more choices. */
static bool write_possible_name(const struct log_source *source, size_t choice,
                                char name[NAME_SIZE])
{
    if (choice < 2) {
        const char *word = choice ? source->unit : source->label;
        copy_path_component(name, word, log_path_stem_length(word), false);
        return true;
    }
    const char *end = source->path + log_path_stem_length(source->path), *begin = end;
    for (size_t i = 2;; i++) {
        while (begin > source->path && begin[-1] != '/')
            begin--;
        if (i == choice)
            break;
        if (begin == source->path)
            return false;
        end = --begin;
    }
    copy_path_component(name, begin, (size_t)(end - begin), choice > 2);
    /* Do not use a name such as "0.log": the kubelet names files by the restart count. */
    if (choice == 2 && strcmp(end, ".log") == 0 && begin > source->path &&
        !name[strspn(name, "0123456789")] && strlen(name) < 3)
        name[0] = '\0';
    return true;
}

/* Returns true if the same `choice` would give another member this name too. A replacement member
 * may reuse a pod or host name, so such a name counts as shared only if the two logs overlap in
 * time. */
static bool is_name_shared(const struct logs *logs, const struct log_source *source, size_t choice,
                           const char *name)
{
    for (const struct log_source *other = logs->sources; other < logs->sources + logs->source_count;
         other++) {
        char others[NAME_SIZE];
        bool follows = other->first_ns > source->last_ns || source->first_ns > other->last_ns;
        if (other->node != source->node && !(choice == 0 && follows) &&
            write_possible_name(other, choice, others) && strcmp(name, others) == 0)
            return true;
    }
    return false;
}

/* Names the member after its pod or host, container, file or folder: the first of these that no
 * other member shares. If there is only one file, the path is used only if the member's id is
 * unknown, because an address or id says more. */
static void name_member_after_its_log(const struct logs *logs, const struct log_source *source,
                                      struct member *member)
{
    char name[NAME_SIZE];
    for (size_t choice = 0; !*member->name && write_possible_name(source, choice, name); choice++) {
        if (choice == 2 && logs->file_count == 1 && !source->is_nameless)
            return;
        if (*name && *name != '.' && !is_name_shared(logs, source, choice, name))
            memcpy(member->name, name, NAME_SIZE);
    }
}

/* Returns the member's name, or its address if it has no name. */
static const char *name_or_address(const struct member *member)
{
    return *member->name ? member->name : member->address;
}

/* Shortens a name for tables. If another member's name would look the same, keeps the part where
 * the two first differ. */
static struct short_text shorten_distinctly(const struct logs *logs, const char *name)
{
    struct short_text shown = short_name(name, SHOWN_WIDTH);
    size_t size = strlen(name), common = size;
    for (size_t i = 0; i < logs->member_count; i++) {
        const char *other = name_or_address(&logs->members[i]);
        if (strcmp(name, other) == 0 ||
            strcmp(short_name(other, SHOWN_WIDTH).text, shown.text) != 0)
            continue;
        size_t same = 0;
        while (name[same] == other[same])
            same++;
        common = min_u64(common, same);
    }
    if (common == size || size <= SHOWN_WIDTH || text_width(name) != size)
        return shown;
    if (size - common < SHOWN_WIDTH)
        snprintf(shown.text, sizeof shown.text, "~%s", name + size - (SHOWN_WIDTH - 1));
    else
        snprintf(shown.text, sizeof shown.text, "~%.*s~", SHOWN_WIDTH - 2,
                 name + common - min_u64(common, 3));
    return shown;
}

/* Restores the domain and port of members whose shortened addresses are equal. */
static void disambiguate_addresses(struct logs *logs)
{
    struct member *end = logs->members + logs->member_count;
    for (struct member *one = logs->members; one < end; one++) {
        bool clashes = false;
        for (struct member *other = one + 1; other < end; other++)
            if (strcmp(one->address, other->address) == 0 &&
                strcmp(one->endpoint, other->endpoint) != 0) {
                memcpy(other->address, other->endpoint, NAME_SIZE);
                clashes = true;
            }
        if (clashes)
            memcpy(one->address, one->endpoint, NAME_SIZE);
    }
}

/* Sets each member's short name for tables. If two short names would be equal, every name that had
 * to be shortened gets a number at its end, as in "ip-10#2". */
static void shorten_names(struct logs *logs)
{
    struct member *members = logs->members;
    bool clashes = false;
    for (size_t i = 0; i < logs->member_count; i++) {
        members[i].shown = shorten_distinctly(logs, name_or_address(&members[i]));
        for (size_t j = 0; j < i; j++)
            clashes |= strcmp(members[i].shown.text, members[j].shown.text) == 0 &&
                       strcmp(name_or_address(&members[i]), name_or_address(&members[j])) != 0;
    }
    for (size_t i = 0; clashes && i < logs->member_count; i++) {
        const char *name = name_or_address(&members[i]);
        int kept = 0;
        while (kept < SHOWN_WIDTH - 4 && name[kept] > ' ' && name[kept] < '~')
            kept++;
        if (strcmp(name, members[i].shown.text) != 0)
            snprintf(members[i].shown.text, sizeof members[i].shown.text, "%.*s#%zu", kept, name,
                     i + 1);
    }
}

/* Orders members by name. Those without one come last, ordered by address. */
static int by_name(const void *a, const void *b)
{
    const struct member *one = a, *other = b;
    if (!*one->name != !*other->name)
        return !*one->name - !*other->name;
    int order = strcmp(name_or_address(one), name_or_address(other));
    return order ? order : (one->id > other->id) - (one->id < other->id);
}

void members_assign_names(struct logs *logs)
{
    for (size_t i = 0; i < logs->count; i++) {
        const struct fact *fact = &logs->facts[i];
        struct member *member =
            fact->kind == FACT_NAME ? members_find_or_add(logs, fact->node) : NULL;
        if (member && *fact->text)
            escape_into(member->name, NAME_SIZE, fact->text);
    }
    for (size_t i = 0; i < logs->source_count; i++) {
        struct member *member = members_find_or_add(logs, logs->sources[i].node);
        if (!member)
            continue;
        member->has_log = true;
        name_member_after_its_log(logs, &logs->sources[i], member);
    }
    if (!logs->member_count)
        return;
    disambiguate_addresses(logs);
    stable_sort(logs->members, logs->member_count, sizeof *logs->members, by_name);
    shorten_names(logs);
}

struct short_text member_name(const struct logs *logs, uint64_t id)
{
    const struct member *member = logs_member(logs, id);
    struct short_text text = {{0}};
    if (member && *member->shown.text)
        return member->shown;
    if (logs->format && logs->format->ids == IDS_FROM_ZERO && id) {
        snprintf(text.text, sizeof text.text, "node %" PRIu64, id - 1);
        return text;
    }
    snprintf(text.text, sizeof text.text, "%.6" PRIx64, id);
    text.text[6] = '\0';
    return text;
}

const char *full_name(const struct logs *logs, uint64_t id)
{
    const struct member *member = logs_member(logs, id);
    return member && *name_or_address(member) ? name_or_address(member)
                                              : str("%s", member_name(logs, id).text);
}

uint64_t last_logged_ns(const struct logs *logs, uint64_t id)
{
    uint64_t last_ns = 0;
    for (size_t i = 0; i < logs->source_count; i++)
        if (!id || logs->sources[i].node == id)
            last_ns =
                max_u64(last_ns, logs->sources[i].last_ns - (uint64_t)logs->sources[i].ahead_ns);
    return last_ns;
}

bool member_log_covers(const struct logs *logs, uint64_t id, uint64_t from_ns, uint64_t to_ns)
{
    for (size_t i = 0; i < logs->source_count; i++) {
        const struct log_source *source = &logs->sources[i];
        uint64_t ahead_ns = (uint64_t)source->ahead_ns;
        if (source->node == id && source->first_ns - ahead_ns <= from_ns &&
            source->last_ns - ahead_ns >= to_ns)
            return true;
    }
    return false;
}
