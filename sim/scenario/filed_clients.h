/* Turns the files of Kafka's clients into producers and consumers. A file sets only its own kind
 * of client, and each file is one client. */
#ifndef SIM_SCENARIO_FILED_CLIENTS_H
#define SIM_SCENARIO_FILED_CLIENTS_H

#include "sim/base/json.h"
#include "sim/base/str.h"
#include "sim/config/lookup/shape.h"

enum { FILED_CLIENTS_MAX = 32, FILED_KEYS_MAX = 5 };

struct filed_client {
    const char *part; /* "produce" or "consume" */
    struct filed_key {
        const char *key;
        char json[24];
    } keys[FILED_KEYS_MAX];
    uint32_t key_count;
    bool is_from_flag; /* the command line names its file */
};

/* Owns no memory. {0} is empty. */
struct filed_clients {
    struct filed_client items[FILED_CLIENTS_MAX];
    uint32_t count;
    struct shape_count acks_source; /* of the last producer that sets it */
};

struct client_file;

/* The state of reading all clients' files of one cluster. */
struct client_reading {
    /* Inputs: */
    const cJSON *root;
    bool takes_any_client; /* the caller adds the clients to a scenario later */
    bool names_files;      /* a line's number alone would be ambiguous */
    uint32_t several;      /* the kinds of client that have more than one file */
    /* Results: */
    struct filed_clients *clients;
    struct cluster_shape *shape;   /* gets what a comparison must know about unused keys */
    struct strs found, unused;     /* descriptions of settings, with their places */
    struct strs read, passed_over; /* the names of the files that were used, and of the others */
};

/* Adds the file's clients of these kinds (FOR_PRODUCER, FOR_CONSUMER). Fails on an invalid value.
 */
bool filed_clients_add(struct client_reading *reading, const struct client_file *file,
                       uint32_t kinds, struct error *error);

/* Returns the number of clients with this part. */
uint32_t filed_clients_count(const struct filed_clients *clients, const char *part);
/* Returns the one at this index among them, or NULL. `clients` may be NULL. */
const struct filed_client *filed_client_at(const struct filed_clients *clients, const char *part,
                                           uint32_t index);
/* Returns "0", "1" or "all". */
const char *filed_client_acks(const struct filed_client *producer);
/* Returns the group of the consumer that the file at this index makes from one in `group`. */
const char *filed_client_group(const char *group, uint32_t index);

/* Sets the keys of `filed` in a client's "produce" or "consume" object. */
typedef void filed_client_writer(void *context, cJSON *operation, const struct filed_client *filed);
/* Applies the files to the scenario's clients. If a kind of client has as many files as clients,
 * they are paired in order. Otherwise each of its clients runs once with each file; the copies go
 * to the end of the list. */
void filed_clients_apply(struct json *json, const struct filed_clients *clients,
                         filed_client_writer *write, void *context);

#endif
