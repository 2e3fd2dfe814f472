#include "sim/config/lookup/version.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/paths.h"
#include "sim/base/str.h"
#include "sim/config/syntax/outline.h"

/* Returns the text after the number, or NULL. Longer numbers are dates or build numbers. */
static const char *parse_number(const char *text, uint32_t *number)
{
    enum { DIGITS_MAX = 3 };
    size_t digits = strspn(text, "0123456789");
    if (!digits || digits > DIGITS_MAX)
        return NULL;
    *number = (uint32_t)strtoul(text, NULL, 10);
    return text + digits;
}

const char *version_parse(const char *text, struct server_version *version)
{
    *version = (struct server_version){.patch = LATEST_PATCH};
    text = parse_number(text + (*text == 'v'), &version->major);
    text = text && *text == '.' ? parse_number(text + 1, &version->minor) : NULL;
    if (text && *text == '.' && isdigit((unsigned char)text[1]))
        return parse_number(text + 1, &version->patch);
    return text;
}

const char *version_text(struct server_version version)
{
    return str("%u.%u%s", version.major, version.minor,
               IF(version.patch != LATEST_PATCH, ".%u", version.patch));
}

bool version_precedes(struct server_version a, struct server_version b)
{
    if (a.major != b.major)
        return a.major < b.major;
    return a.minor != b.minor ? a.minor < b.minor : a.patch < b.patch;
}

bool version_is_within(struct server_version version, struct server_version from,
                       struct server_version before)
{
    return !version_precedes(version, from) && version_precedes(version, before);
}

/* ---- tags ---- */

bool image_rule_has_repository(const struct image_rule *rule, const char *repository)
{
    return is_one_of(rule->names, path_basename(repository));
}

static bool has_known_publisher(const struct image_rule *rule, const char *repository)
{
    if (!strchr(repository, '/'))
        return is_one_of(rule->publishers, "_");
    for (const char *slash; (slash = strchr(repository, '/')); repository = slash + 1)
        if (is_among(rule->publishers, repository, (size_t)(slash - repository)))
            return true;
    return false;
}

/* Skips what some vendors put first: Strimzi's own version in "0.48.0-kafka-4.1.0", Scala's in
 * "2.13-3.4.1", and "latest-" in CockroachDB's "latest-v23.2". */
static const char *skip_tag_prefix(const struct image_rule *rule, const char *tag)
{
    for (const char *dash = strchr(tag, '-'); dash; dash = strchr(dash + 1, '-')) {
        size_t size = strcspn(dash + 1, "-");
        if (dash[1 + size] && is_among(rule->names, dash + 1, size))
            return dash + size + 2;
    }
    size_t first = strcspn(tag, "-");
    return tag[first] && is_among("2.11 2.12 2.13 latest", tag, first) ? tag + first + 1 : tag;
}

bool image_rule_read_tag(const struct image_rule *rule, const char *repository, const char *tag,
                         struct server_version *version)
{
    const char *rest = version_parse(skip_tag_prefix(rule, tag), version);
    if (!rest || !strchr("-+_.", *rest) || strpbrk(tag, "${}"))
        return false;
    if (rule->vendor && repository && strstr(repository, str("%s/", rule->vendor))) {
        const char *row = strstr(rule->vendor_tags, str("%u.%u=", version->major, version->minor));
        return row && version_parse(strchr(row, '=') + 1, version);
    }
    bool is_published = repository && has_known_publisher(rule, repository);
    if (!is_published && !version_is_within(*version, rule->from, rule->before))
        return false;
    if (version->major < rule->majors_ahead)
        return false;
    version->major -= rule->majors_ahead;
    version->patch = rule->has_own_patches ? LATEST_PATCH : version->patch;
    return true;
}
