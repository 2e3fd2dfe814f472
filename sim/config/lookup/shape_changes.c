/* Finds the changes between two sets of files that the simulation does not reflect. */
#include <stdio.h>
#include <string.h>

#include "sim/base/escape.h"
#include "sim/base/quantity.h"
#include "sim/base/str.h"
#include "sim/base/suggest.h"
#include "sim/config/lookup/shape.h"
#include "sim/config/lookup/subjects.h"

/* --accept-change takes these names, and the name of any dangerous setting. */
static const char *const accepted_names[SHAPE_PARTS] = {
    "voters", "brokers", "roles", "zones", "replicas", "min-isr", "offsets-replicas"};
#define OVERRIDDEN "overridden"
#define UNREAD "unread"

/* --accept-change takes each of a subject's `names`. Messages give the first. */
static const struct {
    const char *names, *risk;
} subjects[GATE_SUBJECTS] = {
    [GATE_MEMBERS] = {"voters brokers redundancy", "leave the cluster with fewer members"},
    [GATE_PLACEMENT] = {"placement podAntiAffinity", "put servers in one host or zone"},
    [GATE_DISRUPTIONS] = {"disruptions PodDisruptionBudget terminationGracePeriodSeconds",
                          "stop several servers at once, or one without warning"},
    [GATE_DATA] = {"data-volume volumeClaimTemplates", "start a server without its data"},
    [GATE_IDENTITY] = {"identity data-directory", "keep a server from using its data"},
    [GATE_ROLES] = {"roles", "leave fewer servers that vote or hold data"},
    [GATE_REPLICAS] = {"replicas", "leave fewer copies of some data"},
    [GATE_ACKS] = {"acks", "acknowledge writes that can still be lost"}};

/* ---- settings that are not simulated ---- */

static const struct unapplied_setting *find_unapplied(const struct cluster_shape *shape,
                                                      const char *key)
{
    for (uint32_t i = 0; i < shape->unapplied_count; i++)
        if (strcmp(shape->unapplied[i].key, key) == 0)
            return &shape->unapplied[i];
    return NULL;
}

static void add_unapplied(struct cluster_shape *shape, struct unapplied_setting setting,
                          const char *key, uint64_t hash)
{
    escape_into(setting.key, sizeof setting.key, key);
    const struct unapplied_setting *known = find_unapplied(shape, setting.key);
    if (!known && shape->unapplied_count < UNAPPLIED_MAX)
        shape->unapplied[shape->unapplied_count++] = setting;
    /* The last slot also collects the settings that do not fit. */
    size_t slot = known ? (size_t)(known - shape->unapplied) : shape->unapplied_count - 1;
    shape->unapplied[slot].hash += hash;
}

void shape_add_overridden(struct cluster_shape *shape, const char *key, const char *value,
                          uint32_t line)
{
    struct unapplied_setting setting = {.line = line};
    escape_into(setting.value, sizeof setting.value, value);
    add_unapplied(shape, setting, key, name_hash(value));
}

/* Returns applied_count if the key is not applied. */
static uint32_t find_applied(const struct cluster_shape *shape, const char *key)
{
    uint32_t at = 0;
    while (at < shape->applied_count && strcmp(shape->applied[at].key, key) != 0)
        at++;
    return at;
}

void shape_add_applied(struct cluster_shape *shape, const char *key, const char *value)
{
    struct other_key setting = {0};
    escape_into(setting.key, sizeof setting.key, key);
    uint32_t at = find_applied(shape, setting.key);
    if (at == APPLIED_MAX)
        return;
    if (at == shape->applied_count)
        shape->applied[shape->applied_count++] = setting;
    shape->applied[at].hash += name_hash(value);
}

static bool applies(const struct cluster_shape *shape, const struct unapplied_setting *setting)
{
    uint32_t at = find_applied(shape, setting->key);
    return at < shape->applied_count && shape->applied[at].hash == setting->hash;
}

void shape_add_unread(struct cluster_shape *shape, enum unapplied_cause cause, const char *name,
                      uint64_t hash)
{
    add_unapplied(shape, (struct unapplied_setting){.cause = cause}, name, hash);
}

void shape_override_disks(struct cluster_shape *shape)
{
    for (size_t role = 0; role < SHAPE_ROLES; role++)
        if (shape->lose_disks[role].value)
            shape_add_overridden(shape, "storage", "ephemeral", 0);
}

void shape_override_together(struct cluster_shape *shape)
{
    for (size_t role = 0; role < SHAPE_ROLES; role++)
        if (shape->together[role].value > 1)
            shape_add_overridden(shape, "nodes down together",
                                 short_count(shape->together[role].value).text, 0);
}

static const struct other_key *find_other_key(const struct cluster_shape *shape, const char *key)
{
    for (uint32_t i = 0; i < shape->other_count; i++)
        if (strcmp(shape->others[i].key, key) == 0)
            return &shape->others[i];
    return NULL;
}

/* Keeps the end of a long path, which says most. */
static void store_path(char stored[KEY_PATH_MAX], const char *path)
{
    size_t size = strlen(path), most = KEY_PATH_MAX - sizeof "...";
    escape_into(stored, KEY_PATH_MAX, size > most ? str("...%s", path + size - most) : path);
}

void shape_add_other_key(struct cluster_shape *shape, const char *key, enum key_naming naming,
                         uint64_t hash)
{
    struct other_key other = {.naming = naming};
    store_path(other.key, key);
    const struct other_key *known = find_other_key(shape, other.key);
    if (shape->other_count == OTHER_KEYS_MAX - 1)
        other = (struct other_key){"further keys", NAMED_ALWAYS, 0};
    if (!known && shape->other_count < OTHER_KEYS_MAX)
        shape->others[shape->other_count++] = other;
    shape->others[known ? (size_t)(known - shape->others) : shape->other_count - 1].hash += hash;
}

static bool may_print_key(const struct other_key *key, const struct cluster_shape *other_file)
{
    return key->naming == NAMED_ALWAYS ||
           (key->naming == NAMED_IF_BOTH && find_other_key(other_file, key->key));
}

void guard_set_path(struct guard *guard, const char *path)
{
    store_path(guard->path, path);
}

uint32_t guard_hash(const char *value)
{
    return (name_hash(value) & UINT16_MAX) + 1;
}

/* Returns guard_count if the shape lacks the guard. */
static uint32_t find_guard(const struct cluster_shape *shape, const struct guard *like)
{
    uint32_t at = 0;
    while (at < shape->guard_count &&
           (shape->guards[at].id != like->id || shape->guards[at].subject != like->subject))
        at++;
    return at;
}

void shape_add_guard(struct cluster_shape *shape, struct guard guard)
{
    uint32_t at = find_guard(shape, &guard);
    if (!guard.strength)
        return;
    if (at == GUARDS_MAX) { /* The last slot stands for all further keys. */
        uint32_t id = shape->guards[at - 1].id + guard.id * (uint32_t)guard.strength;
        shape->guards[at - 1] = (struct guard){GATE_MEMBERS, .id = id, .count = 1, .strength = 1,
                                               .path = "one of too many keys to compare"};
        return;
    }
    if (at == shape->guard_count)
        shape->guards[shape->guard_count++] = guard;
    else if (guard.kind != GUARD_SHARED)
        shape->guards[at].strength += guard.strength;
    else
        return;
    shape->guards[at].count++;
}

/* ---- comparing two files: a is the original, b the changed one ---- */

enum { OTHERS_SHOWN = 8, PATHS_SHOWN = 3 };

struct shape_pair {
    const struct cluster_shape *a, *b;
    enum shape_comparison comparison;
    struct text *text;
    uint32_t risks, others, unnamed;
};

/* Counts a difference if the comparison asks for it. Returns true if it is to be described. */
static bool begin_difference(struct shape_pair *pair, bool is_risk)
{
    if (pair->comparison == (is_risk ? SHAPE_OTHER_DIFFERENCES : SHAPE_RISKS_ONLY))
        return false;
    pair->risks += is_risk;
    pair->others += !is_risk;
    if (!is_risk && pair->others > OTHERS_SHOWN)
        return false;
    if (pair->risks + pair->others > 1)
        text_add(pair->text, "%s", pair->risks ? "; " : ", ");
    return true;
}

static void add_way_to_accept(const struct shape_pair *pair, const char *name)
{
    if (!pair->a->is_from_record)
        text_add(pair->text, " (if intended, add --accept-change %.*s)", (int)strcspn(name, " "),
                 name);
}

/* Returns true if the simulation does not use the file's count: the scenario overrides it, or it is
 * unreadable or only a lower bound. */
static bool is_count_unused_in_simulation(const struct shape_count *count)
{
    return count->is_overridden || (count->state && !shape_count_is_known(count));
}

static bool stated_values_differ(const struct shape_count *a, const struct shape_count *b)
{
    if (a->state == SHAPE_UNREADABLE && b->state == SHAPE_UNREADABLE)
        return a->hash != b->hash;
    return a->value != b->value || !a->state != !b->state ||
           shape_count_is_known(a) != shape_count_is_known(b);
}

/* Appends the change of one count, such as the voters, if the simulation does not reflect it:
 * either file's count is unused there, or the new file no longer states it. */
static void report_size_difference(struct shape_pair *pair, size_t part)
{
    const struct shape_count *old = &pair->a->facts[part];
    const struct shape_count *new = &pair->b->facts[part];
    /* Count a removed value as a difference. raftsim assumes a value in its place, and the assumed
     * value may equal the old one only by chance. */
    bool is_removed = old->state == SHAPE_STATED && !new->state &&
                      (part != SHAPE_VOTERS || shape_servers(pair->a)->state ||
                       old->value > pair->b->groups.by_default);
    /* If the new file gives only "at least N" servers, SHAPE_RISKS_ONLY does not report it when the
     * cluster has surely grown. N must exceed the old count. N must also exceed 2, because two
     * servers are no safer than one. */
    bool grows = new->state == SHAPE_AT_LEAST && old->value &&max_u64(old->value, 2) < new->value;
    /* It is no risk either if the new file says more than the old one did. */
    bool is_clearer = (!old->state && !new->is_overridden &&new->state != SHAPE_UNREADABLE) ||
                      (new->state && !is_count_unused_in_simulation(new) && !old->is_overridden);
    bool only_joins_differently =
        old->is_join_list && new->is_join_list && !(old->value && new->value);
    bool is_risk = !grows && !is_clearer && !only_joins_differently && !pair->b->accepts_fact[part];
    if (!(is_count_unused_in_simulation(old) || is_count_unused_in_simulation(new) || is_removed) ||
        !stated_values_differ(old, new) || !begin_difference(pair, is_risk))
        return;
    const char *change =
        old->state == SHAPE_UNREADABLE && new->state == SHAPE_UNREADABLE
            ? "changed, and cannot be counted"
            : str("%s to %s", describe_stated_value(part, old), describe_stated_value(part, new));
    text_add(pair->text, "%s (%s)", shape_part_names[part],
             JOIN(": ", new->state ? new->key : old->key, change));
    if (is_risk && !new->is_contradiction)
        add_way_to_accept(pair, accepted_names[part]);
}

static const struct shape_count *servers_of_role(const struct cluster_shape *shape, size_t role)
{
    return role == SHAPE_VOTERS ? shape_servers(shape) : &shape->facts[role];
}

static struct guard guard_like(const struct cluster_shape *shape, const struct guard *like)
{
    uint32_t at = find_guard(shape, like);
    return at < shape->guard_count ? shape->guards[at] : (struct guard){.count = 1};
}

/* A file may repeat a setting for each server, so counts mean little if the size changes. */
static bool has_same_size(const struct shape_pair *pair)
{
    const struct guard servers = {GATE_MEMBERS, .id = (uint32_t)name_hash(UNCOUNTED_SERVERS)};
    bool same = guard_like(pair->a, &servers).strength == guard_like(pair->b, &servers).strength;
    for (size_t role = 0; role < SHAPE_ROLES; role++)
        same &= servers_of_role(pair->a, role)->value == servers_of_role(pair->b, role)->value;
    return same;
}

/* Returns the simulated number of servers in this role, or 0 if the new files state it. */
static int64_t unread_size(const struct shape_pair *pair, size_t role)
{
    const struct shape_count *old = &pair->a->facts[role], *new = &pair->b->facts[role];
    bool is_read = new->state == SHAPE_STATED &&
                   (servers_of_role(pair->b, role)->state || !pair->a->groups.count);
    return is_read || (new->state == SHAPE_DEFAULT &&new->value == old->simulated) ? 0
                                                                                   : old->simulated;
}

/* Returns true if the guard, which is either side's, has lost strength. */
static bool is_weakened(const struct shape_pair *pair, const struct guard *guard)
{
    const struct guard a = guard_like(pair->a, guard), b = guard_like(pair->b, guard);
    bool falls = has_same_size(pair) ? b.strength < a.strength
                 : guard->subject == GATE_IDENTITY
                     ? !b.strength
                     : (int64_t)b.strength * a.count < (int64_t)a.strength * b.count;
    if (guard->kind == GUARD_NAME) {
        for (const struct guard *old = pair->a->guards;
             b.strength > a.strength && old < pair->a->guards + pair->a->guard_count; old++)
            if (old->kind == GUARD_NAME && old->family == guard->family &&
                guard_like(pair->b, old).strength < old->strength)
                return true;
        return false;
    }
    for (size_t role = 0; guard->kind >= GUARD_SIZE && role < SHAPE_ROLES; role++) {
        int64_t size = unread_size(pair, role);
        size = size == 1 ? 3 : size; /* A Raft group of one says nothing about the servers. */
        if (size && (guard->kind == GUARD_SIZE ? falls : a.strength >= size && b.strength < size))
            return true;
    }
    return falls && guard->kind < GUARD_SIZE;
}

/* One server has nothing to be kept apart from, and data on an ephemeral disk is lost anyway. */
static bool has_nothing_to_lose(const struct cluster_shape *old, enum gate_subject subject)
{
    if (subject == GATE_DATA)
        return old->lose_disks[SHAPE_VOTERS].value &&
               (old->lose_disks[SHAPE_BROKERS].value || !old->facts[SHAPE_BROKERS].simulated);
    return (subject == GATE_PLACEMENT || subject == GATE_REPLICAS) &&
           shape_servers(old)->value == 1 && shape_count_is_known(shape_servers(old)) &&
           old->facts[SHAPE_BROKERS].value <= 1;
}

static const struct shape_count *unknown_of(const struct cluster_shape *shape,
                                            enum gate_subject subject)
{
    const struct shape_count *const facts[GATE_SUBJECTS] = {[GATE_MEMBERS] = &shape->groups.unknown,
                                                            [GATE_ROLES] = &shape->roles.unread,
                                                            [GATE_ACKS] = &shape->acks};
    return facts[subject] && facts[subject]->state == SHAPE_UNREADABLE ? facts[subject] : NULL;
}

/* Returns the whole path of a key that both files have with different values, or else the key. */
static const char *locate_key(const struct shape_pair *pair, const char *key)
{
    for (uint32_t i = 0; i < pair->b->other_count; i++) {
        const struct other_key *now = &pair->b->others[i], *old = find_other_key(pair->a, now->key);
        const char *dot = strrchr(now->key, '.');
        if (old && old->hash != now->hash && now->naming != NAMED_NEVER && dot &&
            strcmp(dot + 1, key) == 0)
            return now->key;
    }
    return str("%s", key);
}

static void report_subject(struct shape_pair *pair, enum gate_subject subject)
{
    struct strs paths = {0};
    bool is_risk = false;
    for (size_t side = 0; side < 2; side++) {
        const struct cluster_shape *shape = side ? pair->b : pair->a;
        for (const struct guard *one = shape->guards; one < shape->guards + shape->guard_count;
             one++)
            if (one->subject == subject && is_weakened(pair, one)) {
                /* A guard that both sides have is named as it was. A baseline has no names. */
                const struct guard old = guard_like(pair->a, one);
                is_risk = true;
                if (*one->path)
                    strs_add_once(&paths, locate_key(pair, *old.path ? old.path : one->path));
            }
    }
    if (is_risk && !paths.count)
        strs_add(&paths, "a key that the baseline had");
    /* A fact that both sides lack in the same way is no risk. */
    const struct shape_count *old = unknown_of(pair->a, subject),
                             *new = unknown_of(pair->b, subject);
    if (!paths.count && new && (!old || old->hash != new->hash))
        strs_add(&paths, str("%s (not understood)", *new->key ? new->key : "a Raft group's size"));
    if (!paths.count || pair->b->accepts_subject[subject] ||
        has_nothing_to_lose(pair->a, subject) || !begin_difference(pair, true))
        return;
    text_add(pair->text, "%s, whose change may %s", strs_and(strs_first(paths, PATHS_SHOWN)),
             subjects[subject].risk);
    add_way_to_accept(pair, subjects[subject].names);
}

static const struct named_group *find_group(const struct shape_groups *groups, uint32_t hash)
{
    for (uint32_t i = 0; i < groups->named_count; i++)
        if (groups->named[i].hash == hash)
            return &groups->named[i];
    return NULL;
}

static uint32_t tolerated_losses(uint32_t voters)
{
    return voters ? (voters - 1) / 2 : 0;
}

static uint32_t count_fragile_groups(const struct shape_groups *groups)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < groups->named_count; i++)
        count += !tolerated_losses(groups->named[i].size);
    return count;
}

/* Only the smallest group is simulated. Unless it shrinks, reports fewer servers, and the first
 * other group that tolerates fewer losses than before, or that is new and tolerates none. */
static void report_weaker_group(struct shape_pair *pair)
{
    const struct shape_groups *a = &pair->a->groups, *b = &pair->b->groups;
    uint32_t before = pair->a->facts[SHAPE_VOTERS].simulated;
    if (pair->b->accepts_fact[SHAPE_VOTERS] || pair->b->facts[SHAPE_VOTERS].simulated < before)
        return;
    if (a->servers.state == SHAPE_STATED && b->servers.state == SHAPE_STATED &&
        b->servers.value < a->servers.value && begin_difference(pair, true)) {
        text_add(pair->text, "%s (%u servers to %u)", b->servers.key, a->servers.value,
                 b->servers.value);
        add_way_to_accept(pair, accepted_names[SHAPE_VOTERS]);
    }
    bool has_more_fragile = a->named_count && b->servers.value != 1 &&
                            count_fragile_groups(b) > count_fragile_groups(a);
    for (const struct named_group *new = b->named; new < b->named + b->named_count; new ++) {
        const struct named_group *old = find_group(a, new->hash);
        bool is_weaker =
            old ? new->size < old->size &&
                      (new->size < 3 || tolerated_losses(new->size) < tolerated_losses(old->size))
                : has_more_fragile && !tolerated_losses(new->size);
        if (!is_weaker || !begin_difference(pair, true))
            continue;
        text_add(pair->text, "%s, which %s", new->name,
                 old ? str("shrinks from %u voters to %u", old->size, new->size)
                     : str("is new and has only %s", str_counted(new->size, "voter")));
        add_way_to_accept(pair, accepted_names[SHAPE_VOTERS]);
        return;
    }
}

static void report_unread(struct shape_pair *pair, const char *name, const char *why)
{
    if (!begin_difference(pair, !pair->b->accepts_unread))
        return;
    text_add(pair->text, "%s", name);
    if (pair->b->accepts_unread)
        return;
    text_add(pair->text, ", which %s", why);
    add_way_to_accept(pair, UNREAD);
}

static void report_overridden_difference(struct shape_pair *pair, const char *key)
{
    const struct unapplied_setting *a = find_unapplied(pair->a, key);
    const struct unapplied_setting *b = find_unapplied(pair->b, key);
    const struct unapplied_setting *either = a ? a : b;
    if (!either || (a && b ? a->hash == b->hash : applies(a ? pair->b : pair->a, either)))
        return;
    if (either->cause == CAUSE_UNREAD)
        report_unread(pair, key, "may configure the servers, but is not applied");
    if (either->cause == CAUSE_OF_CLIENT)
        report_unread(pair, key, "configures a client, but is not applied");
    if (either->cause == CAUSE_MASKED && a && b)
        report_unread(pair, key, "another file overrides, perhaps for another environment");
    if (either->cause != CAUSE_OVERRIDDEN || !begin_difference(pair, !pair->b->accepts_overridden))
        return;
    text_add(pair->text, "%s", key);
    const struct cluster_shape *other = a ? pair->b : pair->a;
    if ((a && pair->a->is_from_record) ||
        (!(a && b) && find_applied(other, key) < other->applied_count))
        text_add(pair->text, "%s", IF(b, " (now %s)", b->value));
    else if (!a || !b || strcmp(a->value, b->value) != 0)
        text_add(pair->text, " (%s to %s)", a ? a->value : "not set", b ? b->value : "not set");
    if (b && b->line)
        text_add(pair->text, " on line %u", b->line);
    text_add(pair->text, ", which a flag or the scenario overrides");
    if (!pair->b->accepts_overridden)
        add_way_to_accept(pair, OVERRIDDEN);
}

uint32_t danger_value_hash(const char *value, size_t size)
{
    return (uint32_t)name_hash(str("%.*s", (int)size, value));
}

/* Returns true if a value gave way to another one. Servers may come and go with their values. */
static bool is_value_replaced(const struct danger_state *a, const struct danger_state *b)
{
    const char *usual = b->danger->if_unset;
    /* A server that is no longer told its directory may not use its volume at all. */
    if (usual && !a->count != !b->count)
        return (a->count && b->danger->is_derived) ||
               (a->count ? a : b)->values[0] != danger_value_hash(usual, strlen(usual));
    uint32_t kept = 0;
    for (uint32_t i = 0; i < a->count; i++) {
        bool found = false;
        for (uint32_t k = 0; k < b->count; k++)
            found |= a->values[i] == b->values[k];
        kept += found;
    }
    return kept < min_u64(a->count, b->count);
}

/* Returns true if the value in effect fell by more than a tenth. `voters` is 0 if unknown. */
static bool is_lowered(const struct danger_state *a, const struct danger_state *b, uint32_t voters)
{
    uint64_t usual = b->danger->by_default, before = a->number ? a->number : usual;
    if (b->danger->counts_servers && voters)
        before = min_u64(before, voters);
    return (b->number ? b->number : usual) < before - before / 10;
}

static bool is_more_dangerous(const struct shape_pair *pair, const struct danger_state *a,
                              const struct danger_state *b)
{
    /* Servers that are gone are reported as a size. */
    if (b->danger->is_derived && pair->b->facts[SHAPE_VOTERS].is_contradiction &&
        !pair->a->facts[SHAPE_VOTERS].is_contradiction)
        return false;
    /* A newly stated directory usually repeats a default. Only a known disk can show a move. */
    if (b->danger->is_derived && b->danger->if_unset && !a->count &&
        !pair->b->lose_disks[SHAPE_VOTERS].state)
        return false;
    if (b->danger->when == DANGER_CHANGED) /* Moving data off an ephemeral disk is the fix. */
        return is_value_replaced(a, b) &&
               !(b->danger->is_derived && pair->a->lose_disks[SHAPE_VOTERS].value);
    bool same_size = has_same_size(pair);
    if (b->danger->when == DANGER_FIXED)
        return a->level != b->level || (same_size && a->number != b->number);
    if (b->danger->when == DANGER_REMOVED)
        return b->count < a->count && (same_size || !b->count);
    if (b->danger->by_default && is_lowered(a, b, pair->b->facts[SHAPE_VOTERS].value))
        return true;
    if (b->level == a->level)
        return same_size && b->count > a->count;
    return b->level > a->level && (!b->danger->counts_servers || b->danger->when == DANGER_ABOVE ||
                                   a->number != b->number);
}

static void report_danger(struct shape_pair *pair, const struct danger_state *a,
                          const struct danger_state *b)
{
    static const char *const changes[] = {
        [DANGER_ON] = "turned on",    [DANGER_OFF] = "turned off", [DANGER_REMOVED] = "removed",
        [DANGER_CHANGED] = "changed", [DANGER_BELOW] = "lowered",  [DANGER_ABOVE] = "raised"};
    const struct danger *danger = b->danger;
    bool is_risk = is_more_dangerous(pair, a, b) && !b->is_accepted;
    /* A setting with two limits has two adjacent rows, but is listed once. */
    bool is_repeated = b > pair->b->dangers && strcmp(b[-1].danger->name, danger->name) == 0;
    bool differs = (danger->when == DANGER_CHANGED && is_value_replaced(a, b)) ||
                   a->number != b->number || a->level != b->level ||
                   (danger->is_derived ? !a->count != !b->count : a->count != b->count);
    if (!(is_risk || (differs && !is_repeated)) || !begin_difference(pair, is_risk))
        return;
    text_add(pair->text, "%s", danger->name);
    if (!is_risk)
        return;
    if (*b->place)
        text_add(pair->text, " (%s)", b->place);
    if (danger->when == DANGER_FIXED)
        text_add(pair->text, " is changed, but raftsim always uses %s", danger->if_unset);
    else
        text_add(pair->text, " is %s, so %s", changes[danger->when], danger->why);
    add_way_to_accept(pair, danger->name);
}

/* Lists the keys of `own` that `other` lacks, and if `with_changed`, those whose values differ. */
static void report_other_keys(struct shape_pair *pair, const struct cluster_shape *own,
                              const struct cluster_shape *other, bool with_changed)
{
    for (uint32_t i = 0; i < own->other_count; i++) {
        const struct other_key *key = &own->others[i], *match = find_other_key(other, key->key);
        bool differs =
            match ? with_changed && match->hash != key->hash : other->other_count < OTHER_KEYS_MAX;
        if (differs && !may_print_key(key, other))
            pair->unnamed += pair->comparison == SHAPE_OTHER_DIFFERENCES;
        else if (differs && begin_difference(pair, false))
            text_add(pair->text, "%s", key->key);
    }
}

uint32_t shape_add_differences(const struct cluster_shape *a, const struct cluster_shape *b,
                               enum shape_comparison comparison, struct text *text)
{
    struct shape_pair pair = {a, b, comparison, text, 0, 0, 0};
    /* Identical files have no differences, even if a command-line flag overrides a value in one of
     * them. */
    if (a->digest == b->digest)
        return 0;
    if (b->is_foreign && !a->is_foreign)
        report_unread(&pair, "the new file", "is not recognised as this system's");
    for (uint32_t i = 0; i < b->danger_count; i++)
        if (a->dangers[i].danger == b->dangers[i].danger)
            report_danger(&pair, &a->dangers[i], &b->dangers[i]);
    for (size_t part = 0; part < SHAPE_PARTS; part++)
        report_size_difference(&pair, part);
    for (enum gate_subject subject = 0; subject < GATE_SUBJECTS; subject++)
        report_subject(&pair, subject);
    report_weaker_group(&pair);
    for (uint32_t i = 0; i < a->unapplied_count; i++)
        report_overridden_difference(&pair, a->unapplied[i].key);
    for (uint32_t i = 0; i < b->unapplied_count; i++)
        if (!find_unapplied(a, b->unapplied[i].key))
            report_overridden_difference(&pair, b->unapplied[i].key);
    report_other_keys(&pair, b, a, true);
    report_other_keys(&pair, a, b, false);
    if (pair.others > OTHERS_SHOWN)
        text_add(text, " and %u more", pair.others + pair.unnamed - OTHERS_SHOWN);
    else if (pair.unnamed)
        text_add(text, "%s%s", IF(pair.others, " and "), str_counted(pair.unnamed, "unknown key"));
    return pair.risks + pair.others + pair.unnamed;
}

static bool accept_if_named(struct suggestion *given, const char *names, bool *is_accepted)
{
    bool is_named = is_word_of(given->word, names);
    suggest_try(given, str("%.*s", (int)strcspn(names, " "), names));
    *is_accepted |= is_named;
    return is_named;
}

bool shape_accept_change(struct cluster_shape *shape, const char *name, struct error *error)
{
    struct suggestion given = {.word = name};
    bool known = accept_if_named(&given, OVERRIDDEN, &shape->accepts_overridden);
    known |= accept_if_named(&given, UNREAD, &shape->accepts_unread);
    for (uint32_t i = 0; i < shape->danger_count; i++)
        known |=
            accept_if_named(&given, shape->dangers[i].danger->name, &shape->dangers[i].is_accepted);
    for (size_t part = 0; part < SHAPE_PARTS; part++)
        known |= accept_if_named(&given, accepted_names[part], &shape->accepts_fact[part]);
    for (size_t i = 0; i < GATE_SUBJECTS; i++)
        known |= accept_if_named(&given, subjects[i].names, &shape->accepts_subject[i]);
    return known || refuse(error, "--accept-change: unknown dangerous setting '%.60s'%s", name,
                           suggest_hint(&given).text);
}
