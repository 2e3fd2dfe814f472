/* Version numbers of servers, and how the tags of their images give them. */
#ifndef SIM_CONFIG_LOOKUP_VERSION_H
#define SIM_CONFIG_LOOKUP_VERSION_H

#include "sim/base/base.h"

/* The patch of a version such as "3.5", which stands for the latest release of its series. */
#define LATEST_PATCH UINT32_MAX

struct server_version {
    uint32_t major, minor, patch;
};

/* Parses "3.5" or "v3.5.16" at the start of `text`. Returns the rest, or NULL. */
const char *version_parse(const char *text, struct server_version *version);
const char *version_text(struct server_version version);
bool version_precedes(struct server_version a, struct server_version b);
/* Returns true if from <= version < before. */
bool version_is_within(struct server_version version, struct server_version from,
                       struct server_version before);

/* Says how the tags of some images give a version. Each list is separated by spaces. */
struct image_rule {
    const char *systems;
    const char *names; /* the last part of the repository, such as "cp-kafka" */
    /* Parts of the repository's path, one of which shows that the tag is no private number. "_"
     * stands for a repository without a path, as Docker's official images have. */
    const char *publishers;
    /* With any other publisher, only tags from <= tag < before count as versions. */
    struct server_version from, before;
    uint32_t majors_ahead; /* how far the tags' major number is ahead of the system's */
    bool has_own_patches;  /* the tags' third number is not the system's */
    /* A publisher whose tags are its own versions, and what they hold, as in "3.3=4.1.0". */
    const char *vendor, *vendor_tags;
    /* Keys that give the version without an image, and the sections that have them, such as
     * "/Kafka" for the spec of that resource. */
    const char *keys, *paths;
};

/* Returns true if the rule is for this repository, such as "quay.io/coreos/etcd". */
bool image_rule_has_repository(const struct image_rule *rule, const char *repository);
/* Finds the system's version in a tag. Returns false for "latest", a variable or a private number.
 * `repository` is NULL if the system's own chart or operator chooses it. */
bool image_rule_read_tag(const struct image_rule *rule, const char *repository, const char *tag,
                         struct server_version *version);

#endif
