/* Binds JSON to structs by tables of fields, and refuses what does not fit, with its place.
 *
 * Reading continues after an error, so that one round reports all of them. A function returns false
 * if its value cannot be used; a check that needs another value asks is_usable first, and fails
 * without a message if that value was refused. The scenario is valid if no error was recorded.
 *
 * "Is an error in a scenario only the result of another?" is decided only here, and checked by
 * tests/unit/test_all_errors.c. */
#ifndef SIM_SCENARIO_BIND_H
#define SIM_SCENARIO_BIND_H

#include "sim/base/json.h"
#include "sim/base/str.h"
#include "sim/base/suggest.h"
#include "sim/base/text.h"
#include "sim/scenario/scenario.h"

/* What a reader of values may need: the document, the plan as far as it has been read (its nodes
 * and zones, above all), and where to say what is wrong. */
struct reader {
    struct json *json; /* Evident mistakes are corrected in it once they are reported. */
    struct scenario *scenario;
    struct error *error;
    struct error_list *errors;   /* If this is NULL, reading ends at the first error. */
    const struct field *example; /* Errors show the example of this enclosing field. */
    const struct action *action; /* This is set while an item is being read. */
    /* These are set once the error is reported, so that dependent checks are skipped. */
    bool lacks_members, lacks_topics;
};

/* Should a loop continue? `ok` says that it has met no error so far. */
static inline bool should_continue(const struct reader *reader, bool ok)
{
    return ok || (reader->errors && !error_list_is_full(reader->errors));
}

/* Can these members of `object` (NULL: the root) be relied on? `paths` has blanks between them, as
 * in "cluster.nodes topics". Each must have been read without an error, or be absent from an object
 * that has no unknown key, which might have meant it. */
bool is_usable(const struct reader *reader, const cJSON *object, const char *paths);
/* Records whether a value can be relied on, and returns `ok`. bind_object does so for members. */
bool note_usable(const struct reader *reader, const cJSON *value, bool ok);
/* Can the names of the nodes, their roles, and the topics be relied on? */
bool nodes_are_usable(const struct reader *reader);
bool members_are_usable(const struct reader *reader);
bool topics_are_usable(const struct reader *reader);

/* Returns "; example: ..." for the action or the part that is being read, or "". */
const char *example_hint(const struct reader *reader);

/* Refuses a value, or its key: the sentence follows file, line, column and path. Returns false. */
bool refuse_value(const struct reader *reader, const cJSON *value, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
bool refuse_key(const struct reader *reader, const cJSON *value, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
bool refuse_item(const struct reader *reader, const struct item *item, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* The same, at the key or the value, for what the scenario's Raft library does not support. */
bool refuse_unsupported(const struct reader *reader, const cJSON *value, bool key,
                        const char *format, ...) __attribute__((format(printf, 4, 5)));
/* Refuses a value that names no preset. */
bool refuse_preset(const struct reader *reader, const cJSON *value);
/* "expected WHAT, got VALUE" */
bool refuse_got(const struct reader *reader, const cJSON *value, const char *expected);
/* The same where names may stand: one that looks like a number needs quotes. */
bool refuse_no_name(const struct reader *reader, const cJSON *value, const char *expected);
/* The same where a node may stand. For a number, the hint is the name of that node. */
bool refuse_no_node(const struct reader *reader, const cJSON *value, const char *expected);

/* The path of a file that a scenario names: beside the scenario, unless it begins at the root. The
 * caller frees it. */
char *path_beside(const char *file, const char *name);
/* The same of a value; what --set gave is relative to where the command was typed. */
char *path_given(const struct json *json, const cJSON *value);
/* Returns true if a flag, such as --set or --settings, gave the value, which may be NULL. */
bool is_from_flag(const struct json *json, const cJSON *value);

/* If another part of a scenario has the key `name`, which `value` was meant to have, returns the
 * end of a sentence that names that part. Otherwise returns NULL. */
const char *key_elsewhere(const struct reader *reader, const cJSON *value, const char *name);
/* Moves such a key there, and adds the part if the file lacks it. Returns false if that is not
 * possible, or the part has the key already. */
bool key_move(const struct reader *reader, cJSON *value, const char *name);
/* Offers the keys of all those parts. */
void suggest_keys_of_parts(struct suggestion *suggestion);
/* Checks the keys of those parts before any value is read, so that a misplaced key is moved before
 * its own part is bound. */
void bind_keys_of_parts(struct reader *reader);

/* A table and the struct that its offsets are of. Of a key in two tables, durations are the
 * first's and all else the second's. */
struct binding {
    const struct field *fields; /* NULL: no rows */
    void *target;
};

enum { BINDINGS_MAX = 2 };

/* This describes the keys that an object may have. */
struct keys {
    const struct field *tables[BINDINGS_MAX];
    bool options; /* The object may also have "preset" and the Raft options. */
    bool open;    /* The object may have other keys, so only evident mistakes are refused. */
};

bool keys_have(const struct keys *keys, const char *name);
/* Offers all valid keys. Among equally similar keys, one that the object lacks wins. */
void suggest_keys(const cJSON *object, const struct keys *keys, struct suggestion *nearest);
/* Refuses unknown keys. One whose meaning is evident is also corrected in the tree. Returns false
 * if an unknown key remains. */
bool check_for_unknown_keys(struct reader *reader, const cJSON *object, const struct keys *keys);
/* Binds the members of an object whose keys have been checked. */
bool bind_members(struct reader *reader, const cJSON *object, const struct binding *bindings,
                  size_t count);

/* Binds the members of an object, in the order of the tables' rows. Refuses what is no object,
 * unknown keys and missing ones. What was bound before a refusal stays in the targets, which must
 * be zeroed before and closed after, whatever came of it. */
bool bind_object(struct reader *reader, const cJSON *object, const struct binding *bindings,
                 size_t count);
/* The same for one table. */
bool bind_fields(struct reader *reader, const cJSON *object, const struct field *fields,
                 void *target);
/* Binds one value into the field's member of `target`. */
bool bind_value(struct reader *reader, const struct field *field, const cJSON *value, void *target);
/* Frees what the fields' members own. */
void bind_close(const struct field *fields, void *target);

/* Is it a list of 1 to `most` values (0: any number)? Its length is in *count. */
bool bind_list(struct reader *reader, const cJSON *value, size_t most, uint32_t *count);
/* The same, and it may be empty: nothing of the kind happens. */
bool bind_any_list(struct reader *reader, const cJSON *value, size_t most, uint32_t *count);
/* If one object with a key of `fields` stands in place of a list of such objects, refuses it and
 * puts it into a list, so that it is still checked. */
void correct_missing_list(struct reader *reader, const cJSON *value, const struct field *fields);

/* One value each; `member` is where it goes (see enum field_kind). */
bool bind_text(struct reader *reader, const cJSON *value, char **member);
bool bind_duration(struct reader *reader, const cJSON *value, uint64_t *member);
/* Does it begin as a duration does? Where words may stand too, bind_duration then says what is
 * wrong with it. */
bool means_duration(const cJSON *value);
bool bind_factor(struct reader *reader, const cJSON *value, uint64_t *member);
bool bind_positive(struct reader *reader, const cJSON *value, void *member); /* uint32_t */
bool bind_seed(struct reader *reader, const cJSON *value, void *member);     /* uint64_t */
bool bind_size(struct reader *reader, const cJSON *value, void *member);     /* uint64_t bytes */
bool bind_snapshot_size(struct reader *reader, const cJSON *value, void *member);
bool bind_command_size(struct reader *reader, const cJSON *value, void *member);
bool bind_bandwidth(struct reader *reader, const cJSON *value, void *member); /* uint64_t bit/s */
bool bind_distribution(struct reader *reader, const cJSON *value, struct distribution *member);
bool bind_rtt(struct reader *reader, const cJSON *value, struct distribution *member);
bool bind_targets(struct reader *reader, const cJSON *value, struct targets *member);
bool bind_sides(struct reader *reader, const cJSON *value, struct sides *member);
bool bind_kinds(struct reader *reader, const cJSON *value, uint64_t *member);
bool bind_nodes(struct reader *reader, const cJSON *value, struct raft_set *member);
bool bind_topic(struct reader *reader, const cJSON *value, void *member);   /* uint32_t */
bool bind_brokers(struct reader *reader, const cJSON *value, void *member); /* broker_list */
bool bind_options(struct reader *reader, const cJSON *value, struct option_changes **member);
extern const struct field raft_fields[];
#define RAFT_BOUND_FIELDS (raft_fields + 1) /* without "settings" */

#define ZONE_PREFIX "zone:"

/* The nodes that a name or "zone:NAME" stands for; `value` is the text, or its key is. */
bool bind_name(struct reader *reader, const cJSON *value, const char *name, struct raft_set *nodes);
/* The partition that a target means: `name` is what follows the role's colon. */
bool bind_partition(struct reader *reader, const cJSON *value, const char *name,
                    uint32_t *partition);
/* For struct action.check: are there topics at all, and has the topic such a partition? */
bool bind_has_topics(const struct reader *reader, const cJSON *item);
/* Refuses the value unless the scenario's network uses TCP. */
bool bind_require_tcp(const struct reader *reader, const cJSON *value);
/* Refuses what only the elector rules that know leader epochs can do. */
bool bind_has_epochs(const struct reader *reader, const cJSON *value);
bool bind_partitions(const struct reader *reader, const cJSON *item,
                     const struct partitions *partitions);
/* An object of raft options as changes, which the caller closes whatever came of it. Members
 * that `others` names are let pass and left alone. */
bool bind_changes(struct reader *reader, const cJSON *object, const struct field *others,
                  struct option_changes *changes);
/* The same of a preset. */
void preset_changes(const struct preset *preset, struct option_changes *changes);
/* What a node has with that preset and nothing else. */
struct node_options preset_options(const struct preset *preset);
/* Applies the changes that were bound from `value` and refuses what then makes no sense. */
bool bind_applied(struct reader *reader, const cJSON *value, const struct option_changes *changes,
                  struct node_options *options);

/* The words that stand for nodes without naming them. */
struct target_word {
    const char *word, *help;
    enum target_kind kind;
};
size_t target_word_count(void);
const struct target_word *target_word_at(size_t index);
const struct target_word *target_word_find(const char *name);
/* Roles in a partition, which are written as WORD:TOPIC/NUMBER. */
size_t partition_role_count(void);
const struct target_word *partition_role_at(size_t index);
/* Returns the role with which the target begins, or NULL. */
const struct target_word *partition_role_find(const char *target);

/* Returns the scenario's "cluster.raft", or NULL. */
cJSON *raft_in(const struct json *json);

#endif
