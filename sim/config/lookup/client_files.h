/* Recognises the settings files of Kafka's producers and consumers, and lists their keys. Clients
 * share names such as request.timeout.ms with brokers, so their files are kept apart. */
#ifndef SIM_CONFIG_LOOKUP_CLIENT_FILES_H
#define SIM_CONFIG_LOOKUP_CLIENT_FILES_H

#include "sim/config/lookup/resolver.h"

/* Each is one bit of a set. */
enum { FOR_PRODUCER = 1, FOR_CONSUMER = 2, FOR_BOTH = FOR_PRODUCER | FOR_CONSUMER };

struct client_key {
    const char *name;  /* without a prefix such as "spring.kafka.producer." */
    const char *value; /* NULL if it depends on a template or on a profile of Spring */
    uint32_t line;
    uint32_t clients;    /* the kinds of client that get the key */
    bool is_prefixed;    /* the prefix names one kind, so the key wins over one for all clients */
    const char *written; /* the key as it stands in the file */
    uint32_t column;
};

/* The strings and keys belong to the current string scope. */
struct client_file {
    const char *path, *name; /* as in struct source_file */
    uint64_t hash;
    uint32_t clients; /* the kinds of client that it configures; 0 if it does not say */
    struct client_key *keys;
    size_t key_count;
};

/* Returns false if `source` is not a client's file. Only the inputs of `lookup` are used. */
bool client_file_read(struct client_file *file, const struct lookup *lookup,
                      struct source_file source);

/* The clients' files that the ConfigMaps of a manifest hold. They belong to the string scope. */
struct held_clients {
    struct client_file *items;
    size_t count;
    bool is_all; /* the manifest has nothing else */
};

struct held_clients find_held_client_files(const struct lookup *lookup,
                                           struct source_file manifest);

#endif
