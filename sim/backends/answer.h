/* Parses the answers of a user's Raft program. Each answer is one line of JSON, read in one pass.
 * docs/reference.md describes the keys. */
#ifndef SIM_BACKENDS_ANSWER_H
#define SIM_BACKENDS_ANSWER_H

#include "sim/backends/raftsim_node.h"
#include "sim/base/text.h"

/* A substring of the JSON line that the user's program answered with. */
struct piece {
    const char *at;
    size_t size;
};

/* One parsed answer of the user's program. The arrays are reused for the next answer, and their
 * elements point into the parsed line. */
struct program_answer {
    bool saves, saves_commit, syncs_commit, appends, fails;
    uint32_t restores;
    uint64_t term; /* `term` and `vote` are valid only if `saves` is set */
    uint32_t vote;
    uint64_t commit; /* valid if `saves_commit` or `syncs_commit` is set */
    uint64_t from;   /* the first index to write, if `appends` is set */
    uint32_t entry_count, message_count;
    struct raftsim_entry *entries;
    uint64_t *commands;             /* [i] is the data of entry i, if that is a command */
    struct raftsim_change *changes; /* the data of the entries that change members */
    struct read_answer {
        uint64_t read, index;
    } * reads;
    uint32_t change_count, read_count;
    struct raftsim_message *messages;
    size_t entry_room, command_room, message_room, change_room, read_room;
    bool shows_progress;
    struct raftsim_progress *progress;
    uint32_t progress_count;
    size_t progress_room;
    bool shows_applied, shows_voters;
    struct applied_entry {
        uint64_t index, value;
    } * applies;
    uint32_t *voters;
    uint32_t apply_count, voter_count;
    size_t apply_room, voter_room;
    struct text lines;      /* diagnostic log lines, each terminated by NUL */
    struct text failure;    /* why the program cannot go on, if `fails` is set; one line */
    struct piece store;     /* the JSON value to store; empty if there is none */
    uint64_t wake, compact; /* 0 if the answer does not set them */
};

/* Parses the line into `answer`, and updates the fields of `state` that the line contains. Returns
 * false and sets `error` if the line is invalid. */
bool answer_parse(struct program_answer *answer, const char *line, size_t size,
                  struct raftsim_state *state, struct error *error);
void answer_close(struct program_answer *answer);

/* The program's answer to the "hello" call, which is the first call that it gets. */
struct program_hello {
    uint64_t version;
    /* Bit masks of the optional features that the program supports (`takes`), and of the guarantees
     * that it requires (`needs`). The bits are those of raftsim_library. */
    uint32_t takes, needs;
    uint32_t one_node; /* 1: each node needs its own process, which a crash kills */
    uint64_t election_min_ns, election_max_ns, heartbeat_ns,
        round_trip_max_ns; /* 0: not declared */
    char name[64];
};
bool hello_answer_parse(struct program_hello *hello, const char *line, size_t size,
                        struct error *error);

/* Each of these returns the JSON name of an input, a membership change or a message kind, or NULL
 * if the number is out of range. */
const char *call_name(uint32_t input);
const char *change_name(uint32_t kind);
const char *message_name(uint32_t kind);

#endif
