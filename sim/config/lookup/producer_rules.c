#include "sim/config/lookup/producer_rules.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/quantity.h"
#include "sim/base/str.h"
#include "sim/config/lookup/client_files.h"
#include "sim/config/lookup/declared_groups.h"

/* ---- would it start? Sources: ProducerConfig.java and KafkaProducer.java of Kafka 4.3, and
 * rd_kafka_conf_finalize in librdkafka. ---- */

enum { LINGER_MS = 5, REQUEST_TIMEOUT_MS = 30000, IN_FLIGHT_MAX = 5 };

#define LIBRDKAFKA_KEYS                                                                            \
    "max.in.flight message.send.max.retries message.timeout.ms metadata.broker.list "              \
    "queue.buffering.max.kbytes queue.buffering.max.messages queue.buffering.max.ms "              \
    "request.required.acks sasl.mechanisms sasl.password sasl.username socket.timeout.ms "         \
    "ssl.ca.location"

/* Returns the producer's key of one of these names that takes effect, if its value is literal. */
static const struct client_key *find_key(const struct client_file *file, const char *names)
{
    const struct client_key *found = NULL;
    for (const struct client_key *key = file->keys; key < file->keys + file->key_count; key++)
        if (key->clients & FOR_PRODUCER && is_one_of(names, key->name) &&
            (!found || key->is_prefixed >= found->is_prefixed))
            found = key;
    return found && found->value && !strchr(found->value, '$') ? found : NULL;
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

static bool check_delivery_timeout(const struct client_file *file, bool is_java,
                                   struct error *error)
{
    const struct client_key *delivery = find_key(file, "delivery.timeout.ms message.timeout.ms");
    const struct client_key *linger = find_key(file, "linger.ms queue.buffering.max.ms");
    uint64_t linger_ms = number_or(linger, LINGER_MS);
    uint64_t request_ms = number_or(find_key(file, "request.timeout.ms"), REQUEST_TIMEOUT_MS);
    uint64_t delivery_ms = number_or(delivery, UINT64_MAX);
    if (!is_java)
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
static bool check_idempotence(const struct client_file *file, bool is_java, struct error *error)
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
    return !(demand || is_java) || number_or(in_flight, 0) <= IN_FLIGHT_MAX ||
           refuse_key(file, in_flight, "must be at most 5 unless enable.idempotence is false",
                      error);
}

bool check_producer_starts(const struct client_file *file, struct error *error)
{
    bool is_java = true;
    for (size_t i = 0; i < file->key_count; i++)
        is_java &= !is_one_of(LIBRDKAFKA_KEYS, file->keys[i].name);
    return check_delivery_timeout(file, is_java, error) && check_idempotence(file, is_java, error);
}

/* ---- acks that are not read ---- */

static bool may_weaken_acks(const struct occurrence *key)
{
    size_t prefix;
    return ends_in_name(key->word, strlen(key->word), "acks", &prefix) &&
           !is_one_of("all -1", key->value) && (!key->value || *key->value);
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

/* Returns true if the line is in a client's file that a ConfigMap holds, and so is read. */
static bool is_in_held_file(const struct lookup *lookup, uint32_t line)
{
    const struct source_file *manifest = outline_source(&lookup->outline, line);
    const struct held_clients held = find_held_client_files(lookup, *manifest);
    for (size_t file = 0; file < held.count; file++)
        for (size_t i = 0; i < held.items[file].key_count; i++)
            if (held.items[file].keys[i].line == line - manifest->lines_before)
                return true;
    return false;
}

void find_unread_acks(const struct outline_walk *walk, struct lookup *lookup)
{
    bool has_producers = system_has_key_of_kind(walk, CLUE_ROLES);
    for (size_t i = 0; has_producers && i < walk->occurrence_count; i++) {
        const struct occurrence *key = &walk->occurrences[i];
        if (key->form != FORM_TEXT && !key->may_be_value && !key->items && may_weaken_acks(key) &&
            is_scope_active(&walk->scopes, key->scope) && !is_for_tool(&walk->scopes, key->scope) &&
            !is_in_held_file(lookup, key->line))
            record_unread_acks(&lookup->shape.acks, key, "");
    }
}
