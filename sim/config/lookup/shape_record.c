/* A record is a JSON object of tables. Each row is a string of hexadecimal numbers. */
#include "sim/config/lookup/shape_record.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "sim/base/json.h"
#include "sim/base/object.h"
#include "sim/base/quantity.h"

/* A dangerous setting's row has these numbers, and then its values. */
enum { ROW_ID, ROW_LEVEL, ROW_NUMBER, ROW_COUNT, ROW_VALUES };
enum { FILES_DIGEST, FILES_READER, FILES_FOREIGN, FILES_LOSE_DISKS };

struct row {
    uint64_t at[ROW_VALUES + DANGER_VALUES_MAX];
};

/* Identifies a guard by its rule. A new name, alias or limit makes it a new guard. */
static uint64_t guard_id(const struct danger *danger)
{
    return name_hash(str("%s|%s|%d|%s|%s|%s|%" PRIu64 "|%" PRIu64 "|%d%d%d%d%d", danger->name,
                         JOIN("", danger->alias), (int)danger->when, JOIN("", danger->if_unset),
                         JOIN("", danger->also_default), JOIN("", danger->less_than), danger->limit,
                         danger->by_default, danger->is_derived, danger->counts_servers, false,
                         danger->of_topics, danger->is_duration));
}

#define FORMER_ANTI_AFFINITY name_hash("podAntiAffinity|topologySpreadConstraints|2||||0|0|00100")
#define FORMER_BUDGET name_hash("PodDisruptionBudget||2||||0|0|10000")

/* ---- writing ---- */

static cJSON *row_to_json(struct row row)
{
    struct strs numbers = {0};
    size_t count = countof(row.at);
    while (count > 1 && !row.at[count - 1])
        count--;
    for (size_t i = 0; i < count; i++)
        strs_add(&numbers, str("%" PRIx64, row.at[i]));
    return tree_of_text(strs_join(numbers, " "));
}

#define ADD_ROW(table, ...) ADD_ITEM(table, row_to_json((struct row){{__VA_ARGS__}}))

static void write_dangers(cJSON *table, const struct cluster_shape *shape)
{
    for (uint32_t i = 0; i < shape->danger_count; i++) {
        const struct danger_state *state = &shape->dangers[i];
        struct row row = {{guard_id(state->danger), state->level, state->number, state->count}};
        for (size_t k = 0; k < DANGER_VALUES_MAX; k++)
            row.at[ROW_VALUES + k] = state->values[k];
        ADD_ITEM(table, row_to_json(row));
    }
}

static void write_sizes(cJSON *table, const struct cluster_shape *shape)
{
    for (const struct shape_count *size = shape->facts; size < shape->facts + SHAPE_PARTS; size++)
        ADD_ROW(table, size->state, size->value, size->is_overridden, size->simulated,
                size->is_contradiction, size->is_join_list,
                size->state == SHAPE_UNREADABLE ? size->hash : 0);
}

/* The first row describes all groups, and each further row one of them. */
static void write_groups(cJSON *table, const struct shape_groups *groups)
{
    ADD_ROW(table, groups->smallest.state, groups->smallest.value, groups->servers.state,
            groups->servers.value, groups->count);
    for (uint32_t i = 0; i < groups->named_count; i++)
        ADD_ROW(table, groups->named[i].hash, groups->named[i].size);
}

/* The first row describes the unknown facts, and each further row a guard. */
static void write_guards(cJSON *table, const struct cluster_shape *shape)
{
    ADD_ROW(table, shape->groups.unknown.state, shape->groups.unknown.hash,
            shape->roles.unread.state, shape->roles.unread.hash, shape->acks.state,
            shape->acks.hash);
    for (const struct guard *one = shape->guards; one < shape->guards + shape->guard_count; one++)
        ADD_ROW(table, one->subject, one->kind, one->id, one->family, one->count,
                (uint32_t)one->strength);
}

/* The first row describes the pods, and each further row a kind of topics. */
static void write_deployment(cJSON *table, const struct cluster_shape *shape)
{
    ADD_ROW(table, shape->lose_disks[SHAPE_BROKERS].value, shape->together[SHAPE_VOTERS].value,
            shape->together[SHAPE_BROKERS].value);
    for (uint32_t i = 0; i < shape->topic_count; i++)
        ADD_ROW(table, shape->topics[i].min_isr);
}

cJSON *shape_to_record(const struct cluster_shape *shape)
{
    const struct row files = {
        {shape->digest, shape->reader, shape->is_foreign, shape->lose_disks[SHAPE_VOTERS].value}};
    cJSON *record = OBJECT(KEY("files", row_to_json(files)));
    write_dangers(cJSON_AddArrayToObject(record, "dangers"), shape);
    write_sizes(cJSON_AddArrayToObject(record, "sizes"), shape);
    if (shape->groups.smallest.state || shape->groups.count)
        write_groups(cJSON_AddArrayToObject(record, "groups"), &shape->groups);
    write_guards(cJSON_AddArrayToObject(record, "subjects"), shape);
    cJSON *table = cJSON_AddArrayToObject(record, "unapplied");
    for (uint32_t i = 0; i < shape->unapplied_count; i++)
        ADD_ROW(table, name_hash(shape->unapplied[i].key), shape->unapplied[i].cause,
                shape->unapplied[i].hash);
    table = cJSON_AddArrayToObject(record, "applied");
    for (uint32_t i = 0; i < shape->applied_count; i++)
        ADD_ROW(table, name_hash(shape->applied[i].key), shape->applied[i].hash);
    table = cJSON_AddArrayToObject(record, "topic_kinds");
    for (uint32_t i = 0; i < shape->topic_count; i++)
        ADD_ROW(table, shape->topics[i].replicas.state, shape->topics[i].replicas.value);
    table = cJSON_AddArrayToObject(record, "topics");
    for (uint32_t i = 0; i < shape->topic_name_count; i++)
        ADD_ROW(table, shape->topic_names[i].hash, shape->topic_names[i].kind);
    write_deployment(cJSON_AddArrayToObject(record, "deployment"), shape);
    return record;
}

/* ---- reading ---- */

/* Numbers that the row lacks are 0. */
static struct row read_row(const cJSON *value)
{
    struct row row = {0};
    char *text = cJSON_GetStringValue(value);
    for (size_t i = 0; text && i < countof(row.at); i++)
        row.at[i] = strtoull(text, &text, 16);
    return row;
}

static const cJSON *first_row(const cJSON *record, const char *table)
{
    return cJSON_GetArrayItem(json_member(record, table), 0);
}

static const cJSON *find_danger(const cJSON *record, uint64_t id)
{
    const cJSON *one = first_row(record, "dangers");
    while (one && read_row(one).at[ROW_ID] != id)
        one = one->next;
    return one;
}

static void read_dangers(struct cluster_shape *shape, const cJSON *record)
{
    for (uint32_t i = 0; i < shape->danger_count; i++) {
        struct danger_state *state = &shape->dangers[i];
        const cJSON *saved = find_danger(record, guard_id(state->danger));
        if (!saved)
            continue;
        const struct row row = read_row(saved);
        uint64_t most = state->danger->when == DANGER_CHANGED ? DANGER_VALUES_MAX : UINT32_MAX;
        state->level = row.at[ROW_LEVEL];
        state->number = row.at[ROW_NUMBER];
        state->count = (uint32_t)min_u64(row.at[ROW_COUNT], most);
        for (size_t k = 0; k < DANGER_VALUES_MAX; k++)
            state->values[k] = (uint32_t)row.at[ROW_VALUES + k];
    }
}

static void read_sizes(struct cluster_shape *shape, const cJSON *record)
{
    const cJSON *one = first_row(record, "sizes");
    for (size_t part = 0; one && part < SHAPE_PARTS; part++, one = one->next) {
        const struct row row = read_row(one);
        shape->facts[part] = (struct shape_count){.state = (enum shape_state)row.at[0],
                                                  .value = (uint32_t)row.at[1],
                                                  .is_overridden = row.at[2],
                                                  .simulated = (uint32_t)row.at[3],
                                                  .is_contradiction = row.at[4],
                                                  .is_join_list = row.at[5],
                                                  .hash = row.at[6]};
    }
}

static void read_guards(struct cluster_shape *shape, const cJSON *record)
{
    const cJSON *one = first_row(record, "subjects");
    struct shape_count *unknown[] = {&shape->groups.unknown, &shape->roles.unread, &shape->acks};
    struct row row = read_row(one);
    for (size_t i = 0; i < countof(unknown); i++) {
        unknown[i]->state = (enum shape_state)row.at[2 * i];
        unknown[i]->hash = row.at[2 * i + 1];
    }
    for (shape->guard_count = 0; (one = one->next) && shape->guard_count < GUARDS_MAX;) {
        row = read_row(one);
        shape->guards[shape->guard_count++] = (struct guard){(enum gate_subject)row.at[0],
                                                             (enum guard_kind)row.at[1],
                                                             (uint32_t)row.at[2],
                                                             (uint32_t)row.at[3],
                                                             (uint32_t)row.at[4],
                                                             (int32_t)row.at[5],
                                                             ""};
    }
}

/* A baseline of 2.0 or before only counted the pods that had this protection. */
static void read_former_protection(struct cluster_shape *shape, const cJSON *record, uint64_t id,
                                   enum gate_subject subject)
{
    for (uint32_t i = 0; i < shape->guard_count; i++)
        if (shape->guards[i].subject == subject && shape->guards[i].strength > 0)
            return;
    if (read_row(find_danger(record, id)).at[ROW_COUNT])
        shape_add_guard(shape, (struct guard){.subject = subject, .strength = 1});
}

static void read_groups(struct shape_groups *groups, const cJSON *record)
{
    const cJSON *one = first_row(record, "groups");
    struct row row = read_row(one);
    groups->smallest =
        (struct shape_count){.state = (enum shape_state)row.at[0], .value = (uint32_t)row.at[1]};
    groups->servers =
        (struct shape_count){.state = (enum shape_state)row.at[2], .value = (uint32_t)row.at[3]};
    groups->count = (uint32_t)row.at[4];
    groups->named_count = 0;
    while (one && (one = one->next) && groups->named_count < NAMED_GROUPS_MAX) {
        row = read_row(one);
        groups->named[groups->named_count++] =
            (struct named_group){.hash = (uint32_t)row.at[0], .size = (uint32_t)row.at[1]};
    }
}

/* Only the current files can tell the name of a recorded setting. */
static const char *name_setting(const struct cluster_shape *now, uint64_t hash)
{
    for (uint32_t i = 0; i < now->unapplied_count; i++)
        if (name_hash(now->unapplied[i].key) == hash)
            return now->unapplied[i].key;
    for (uint32_t i = 0; i < now->applied_count; i++)
        if (name_hash(now->applied[i].key) == hash)
            return now->applied[i].key;
    return NULL;
}

static void read_applied(struct cluster_shape *shape, const cJSON *record,
                         const struct cluster_shape *now)
{
    shape->applied_count = 0;
    for (const cJSON *one = first_row(record, "applied"); one && shape->applied_count < APPLIED_MAX;
         one = one->next) {
        const struct row row = read_row(one);
        const char *name = name_setting(now, row.at[0]);
        if (!name)
            continue;
        struct other_key *setting = &shape->applied[shape->applied_count++];
        setting->hash = row.at[1];
        snprintf(setting->key, sizeof setting->key, "%s", name);
    }
}

static void read_unapplied(struct cluster_shape *shape, const cJSON *record,
                           const struct cluster_shape *now)
{
    static const char *const gone[] = {[CAUSE_OVERRIDDEN] = "a removed setting",
                                       [CAUSE_UNREAD] = "a removed file or patch",
                                       [CAUSE_MASKED] = "a removed value",
                                       [CAUSE_OF_CLIENT] = "a removed key"};
    bool has_gone[countof(gone)] = {0};
    shape->unapplied_count = 0;
    for (const cJSON *one = first_row(record, "unapplied");
         one && shape->unapplied_count < UNAPPLIED_MAX; one = one->next) {
        const struct row row = read_row(one);
        const char *name = name_setting(now, row.at[0]);
        if (row.at[1] >= countof(gone) || (!name && has_gone[row.at[1]]))
            continue;
        has_gone[row.at[1]] |= !name;
        struct unapplied_setting *setting = &shape->unapplied[shape->unapplied_count++];
        *setting =
            (struct unapplied_setting){.cause = (enum unapplied_cause)row.at[1], .hash = row.at[2]};
        snprintf(setting->key, sizeof setting->key, "%s", name ? name : gone[row.at[1]]);
    }
}

static void read_topics(struct cluster_shape *shape, const cJSON *record)
{
    shape->topic_count = shape->topic_name_count = 0;
    for (const cJSON *one = first_row(record, "topic_kinds");
         one && shape->topic_count < SHAPE_TOPICS_MAX; one = one->next) {
        const struct row row = read_row(one);
        shape->topics[shape->topic_count++] = (struct shape_topic){
            .replicas = {.state = (enum shape_state)row.at[0], .value = (uint32_t)row.at[1]}};
    }
    for (const cJSON *one = first_row(record, "topics");
         one && shape->topic_name_count < TOPIC_NAMES_MAX; one = one->next) {
        const struct row row = read_row(one);
        if (row.at[1] < shape->topic_count)
            shape->topic_names[shape->topic_name_count++] =
                (struct topic_name){(uint32_t)row.at[0], (uint32_t)row.at[1]};
    }
}

static struct cluster_shape *copy_as_recorded(const struct cluster_shape *now)
{
    struct cluster_shape *shape = allocate(1, sizeof *shape);
    *shape = *now;
    shape->is_from_record = true;
    return shape;
}

struct cluster_shape *shape_from_record(const cJSON *record, bool trusts_sizes,
                                        const struct cluster_shape *now)
{
    struct cluster_shape *shape = copy_as_recorded(now);
    const struct row files = read_row(json_member(record, "files"));
    shape->digest = files.at[FILES_DIGEST];
    shape->lose_disks[SHAPE_VOTERS].value = files.at[FILES_LOSE_DISKS] != 0;
    read_dangers(shape, record);
    if (first_row(record, "subjects")) {
        read_guards(shape, record);
    } else {
        read_former_protection(shape, record, FORMER_ANTI_AFFINITY, GATE_PLACEMENT);
        read_former_protection(shape, record, FORMER_BUDGET, GATE_DISRUPTIONS);
    }
    if (trusts_sizes || files.at[FILES_READER] == now->reader) {
        shape->is_foreign = files.at[FILES_FOREIGN];
        read_sizes(shape, record);
        read_groups(&shape->groups, record);
        read_unapplied(shape, record, now);
        read_applied(shape, record, now);
        read_topics(shape, record);
    }
    return shape;
}

static uint32_t min_isr_of_topic(const struct cluster_shape *shape, uint32_t hash)
{
    for (uint32_t i = 0; i < shape->topic_name_count; i++)
        if (shape->topic_names[i].hash == hash)
            return shape->topics[shape->topic_names[i].kind].min_isr;
    return 0;
}

void shape_add_recorded_deployment(struct cluster_shape *shape, const cJSON *record,
                                   const struct cluster_shape *now)
{
    const cJSON *table = json_member(record, "deployment");
    if (table) {
        const struct row pods = read_row(table->child);
        shape->lose_disks[SHAPE_BROKERS].value = pods.at[0] != 0;
        shape->together[SHAPE_VOTERS].value = (uint32_t)pods.at[1];
        shape->together[SHAPE_BROKERS].value = (uint32_t)pods.at[2];
    }
    if (shape->topics->count) /* these are the topics of `now` */
        return;
    for (uint32_t i = 0; i < shape->topic_name_count; i++) {
        const struct topic_name name = shape->topic_names[i];
        struct shape_topic *kind = &shape->topics[name.kind];
        if (kind->count++)
            continue;
        kind->min_isr =
            table ? (uint32_t)read_row(cJSON_GetArrayItem(table, 1 + (int)name.kind)).at[0]
                  : min_isr_of_topic(now, name.hash);
    }
}

bool shape_has_recorded_files(const cJSON *record, const struct cluster_shape *now)
{
    return read_row(json_member(record, "files")).at[FILES_DIGEST] == now->digest;
}

struct cluster_shape *shape_without_new_dangers(const cJSON *record,
                                                const struct cluster_shape *now)
{
    struct cluster_shape *shape = copy_as_recorded(now);
    shape->digest = ~now->digest;
    for (uint32_t i = 0; i < shape->danger_count; i++) {
        const struct danger *danger = shape->dangers[i].danger;
        /* No value of a DANGER_CHANGED setting is dangerous by itself. */
        if (danger->when != DANGER_CHANGED && !find_danger(record, guard_id(danger)))
            shape->dangers[i] = (struct danger_state){.danger = danger};
    }
    /* An older baseline may have had the same hazards. Only those that a row rates as unsafe count
     * as new; they have their family's ID, which includes no value. */
    for (uint32_t i = 0; record && !first_row(record, "subjects") && i < shape->guard_count; i++)
        if (shape->guards[i].strength < 0 && shape->guards[i].id == shape->guards[i].family)
            shape->guards[i].strength = 0;
    return shape;
}
