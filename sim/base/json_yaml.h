/* Parses a YAML document into a JSON tree. */
#ifndef SIM_BASE_JSON_YAML_H
#define SIM_BASE_JSON_YAML_H

#include "sim/base/json.h"

/* Works like json_open for one UTF-8 YAML document, with the same tree, positions and limits.
 * Aliases and merge keys are expanded, and count against the limits; tags are refused. Unquoted
 * true, false, null and decimal numbers follow YAML 1.2; anything else (no, 0x10, .inf, 1:30) is a
 * string. Keys are always strings. Empty documents are ignored. */
bool json_open_yaml(struct json *json, const char *file, const char *text, size_t size,
                    struct error *error);

/* Returns true if the text begins like "nodes:3". YAML needs a space after the colon of a key. */
bool yaml_key_lacks_space(const char *text);
#define YAML_NEEDS_BLANK "a key needs a space after its colon, as in \"nodes: 3\""

#endif
