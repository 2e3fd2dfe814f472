#include "sim/config/lookup/producer_rules.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/quantity.h"
#include "sim/base/str.h"
#include "sim/config/lookup/client_files.h"
#include "sim/config/lookup/declared_groups.h"

/* ---- would it start? Sources: ProducerConfig.java and KafkaProducer.java of Kafka 3.9 and 4.3,
 * and rd_kafka_conf_finalize in librdkafka. ---- */

enum { LINGER_MS = 5, REQUEST_TIMEOUT_MS = 30000, IN_FLIGHT_MAX = 5 };

#define LIBRDKAFKA_KEYS                                                                            \
    "batch.num.messages compression.codec max.in.flight message.max.bytes "                        \
    "message.send.max.retries "                                                                    \
    "message.timeout.ms metadata.broker.list partitioner queue.buffering.max.kbytes "              \
    "queue.buffering.max.messages queue.buffering.max.ms request.required.acks sasl.mechanisms "   \
    "sasl.password sasl.username socket.keepalive.enable socket.timeout.ms ssl.ca.location"
#define CHECKED_KEYS                                                                               \
    "enable.idempotence linger.ms max.in.flight max.in.flight.requests.per.connection "            \
    "queue.buffering.max.ms"

enum producer_library { LIBRDKAFKA, JAVA_3, JAVA_4 };

/* Returns the producer's key of one of these names that takes effect, or NULL. */
static const struct client_key *find_key(const struct client_file *file, const char *names)
{
    const struct client_key *found = NULL;
    for (const struct client_key *key = file->keys; key < file->keys + file->key_count; key++)
        if (key->clients & FOR_PRODUCER && is_one_of(names, key->name) &&
            (!found || key->is_prefixed >= found->is_prefixed))
            found = key;
    return found;
}

static uint64_t number_or(const struct client_key *key, uint64_t otherwise)
{
    return key ? min_u64(strtoull(key->value, NULL, 10), INT32_MAX) : otherwise;
}

static bool refuse_key(const struct client_file *file, const struct client_key *key,
                       const char *rule, struct error *error)
{
    return refuse(error, "%.200s:%u:%u: the producer refuses to start, because %s %s", file->path,
                  key->line, key->column, key->name, rule);
}

static bool check_delivery_timeout(const struct client_file *file, enum producer_library library,
                                   struct error *error)
{
    const struct client_key *delivery = find_key(file, "delivery.timeout.ms message.timeout.ms");
    const struct client_key *linger = find_key(file, "linger.ms queue.buffering.max.ms");
    uint64_t linger_ms = number_or(linger, library == JAVA_3 ? 0 : LINGER_MS);
    uint64_t request_ms = number_or(find_key(file, "request.timeout.ms"), REQUEST_TIMEOUT_MS);
    uint64_t delivery_ms = number_or(delivery, UINT64_MAX);
    if (library == LIBRDKAFKA)
        return !linger || delivery_ms > linger_ms ||
               refuse_key(file, delivery, str("must exceed %s", linger->name), error);
    return delivery_ms >= min_u64(linger_ms + request_ms, INT32_MAX) ||
           refuse_key(file, delivery,
                      str("must be at least linger.ms (%" PRIu64
                          ") plus request.timeout.ms (%" PRIu64 ")",
                          linger_ms, request_ms),
                      error);
}

/* Java's producer is idempotent by default, but gives that up for weaker acks or for no retries. */
static bool check_idempotence(const struct client_file *file, enum producer_library library,
                              struct error *error)
{
    const struct client_key *idempotence = find_key(file, "enable.idempotence");
    const struct client_key *transactions = find_key(file, "transactional.id");
    const struct client_key *acks = find_key(file, "acks request.required.acks");
    const struct client_key *retries = find_key(file, "retries message.send.max.retries");
    const struct client_key *in_flight =
        find_key(file, "max.in.flight.requests.per.connection max.in.flight");
    if (idempotence && !is_one_of("true", idempotence->value))
        return !transactions || refuse_key(file, transactions, "needs enable.idempotence", error);
    const struct client_key *demand = idempotence ? idempotence : transactions;
    if (demand && acks && !is_one_of("all -1", acks->value))
        return refuse_key(file, acks, str("must be \"all\" with %s", demand->name), error);
    if (demand && number_or(retries, 1) == 0)
        return refuse_key(file, retries, str("must not be 0 with %s", demand->name), error);
    return !(demand || library == JAVA_4) || number_or(in_flight, 0) <= IN_FLIGHT_MAX ||
           refuse_key(file, in_flight, "must be at most 5 unless enable.idempotence is false",
                      error);
}

bool check_producer_starts(const struct client_file *file, bool is_kafka_3, struct error *error)
{
    enum producer_library library = is_kafka_3 ? JAVA_3 : JAVA_4;
    for (const struct client_key *key = file->keys; key < file->keys + file->key_count; key++) {
        if (is_one_of(CHECKED_KEYS, key->name) && (!key->value || strchr(key->value, '$')))
            return true; /* A variable may have a value that fits. */
        if (is_one_of(LIBRDKAFKA_KEYS, key->name))
            library = LIBRDKAFKA;
    }
    return check_delivery_timeout(file, library, error) && check_idempotence(file, library, error);
}

/* ---- acks that are not read ---- */

static bool may_weaken_acks(const struct occurrence *key)
{
    size_t prefix;
    if (!ends_in_name(key->word, strlen(key->word), "acks", &prefix))
        return false;
    /* A larger number counts acknowledgements, as in MAX_PENDING_ACKS. */
    return !key->value ||
           (*key->value && !is_one_of("all -1", key->value) && strtol(key->value, NULL, 10) <= 1);
}

void record_unread_acks(struct shape_count *acks, const struct occurrence *key, const char *file)
{
    if (!may_weaken_acks(key))
        return;
    uint64_t earlier = acks->hash;
    *acks = mark_value_unreadable(count_with_source(key, 0), "may weaken a producer's acks");
    acks->hash += earlier;
    snprintf(acks->file, sizeof acks->file, "%s", file);
}

/* A benchmark or a console's producer is no client of the service. */
static bool is_for_tool(const struct config_scopes *scopes, uint32_t scope)
{
    const struct config_scope *command = scopes_find_enclosing(scopes, scope, SCOPE_COMMAND);
    return command && has_word(command->name, "console perf verifiable");
}

/* Adds the lines of the clients' files that a manifest holds in ConfigMaps. Those keys are read. */
static void add_held_lines(const struct lookup *lookup, const struct source_file *manifest,
                           struct map *lines)
{
    const struct held_clients held = find_held_client_files(lookup, *manifest);
    for (size_t file = 0; file < held.count; file++)
        for (size_t i = 0; i < held.items[file].key_count; i++)
            map_put(lines, manifest->lines_before + held.items[file].keys[i].line, 0, 0);
}

void find_unread_acks(const struct outline_walk *walk, struct lookup *lookup)
{
    struct map held_lines = {0};
    const struct source_file *searched = NULL;
    bool has_producers = system_has_key_of_kind(walk, CLUE_ROLES);
    for (size_t i = 0; has_producers && i < walk->occurrence_count; i++) {
        const struct occurrence *key = &walk->occurrences[i];
        if (key->form == FORM_TEXT || key->may_be_value || key->items || !may_weaken_acks(key) ||
            !is_scope_active(&walk->scopes, key->scope) || is_for_tool(&walk->scopes, key->scope))
            continue;
        const struct source_file *source = outline_source(&lookup->outline, key->line);
        if (source != searched)
            add_held_lines(lookup, source, &held_lines);
        searched = source;
        if (!map_find(&held_lines, key->line, 0))
            record_unread_acks(&lookup->shape.acks, key, "");
    }
    map_close(&held_lines);
}
