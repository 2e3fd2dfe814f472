/* What each node was at any time of a run, kept for pictures: roles, crashes, pauses, isolation,
 * and the highest term. An observer; it changes nothing. */
#ifndef SIM_OBSERVE_TIMELINE_STRIP_H
#define SIM_OBSERVE_TIMELINE_STRIP_H

#include "sim/observe/timeline/isr.h"

/* X(id, glyph, name): a node at one instant. */
#define LOOKS(X)                                                                                   \
    X(ABSENT, '-', "not started")                                                                  \
    X(FOLLOWER, '.', "follower")                                                                   \
    X(ISOLATED, '!', "follower, cut off")                                                          \
    X(PRECANDIDATE, 'p', "precandidate")                                                           \
    X(CANDIDATE, 'C', "candidate")                                                                 \
    X(LEADER, 'L', "leader")                                                                       \
    X(CUT_LEADER, 'l', "leader, not effective")                                                    \
    X(HELD, '=', "paused")                                                                         \
    X(DOWN, 'x', "down")

enum look {
#define X(id, glyph, name) LOOK_##id,
    LOOKS(X)
#undef X
        LOOK_COUNT
};

char look_glyph(enum look look);
const char *look_name(enum look look);

struct look_change {
    uint64_t at_ns;
    uint64_t term; /* of the node, from then on */
    enum look look;
};

/* One node's changes, oldest first; before the first it is absent. */
struct lane {
    struct look_change *items;
    size_t count, room;
    uint64_t panic_ns;  /* when the node first ended itself (CRASH_PANIC) */
    uint32_t panics;    /* how often it did */
    uint64_t led_on_ns; /* when it last panicked as a removed leader (CRASH_LED_ON); 0: never */
    uint64_t unregistered_ns; /* when it last exited with CRASH_UNREGISTERED; 0: never */
};

struct term_change {
    uint64_t at_ns, term;
};

/* Returns where an action's bar ends in a picture, or NS_MAX while the action lasts. */
static inline uint64_t deed_bar_end_ns(const struct deed *deed)
{
    return deed->running ? NS_MAX : deed->ended_ns;
}

/* A node's vote for another, or why it refused. */
struct vote_answer {
    uint64_t at_ns, term;
    uint32_t voter, candidate;
    uint8_t why; /* enum raft_note_kind, if it refused */
    bool refused;
};

/* Who takes part from then on: agreed by a majority. */
struct members_change {
    uint64_t at_ns;
    struct raft_members members;
    struct raft_set dead, left; /* nodes by their enum departure then */
};

struct strip;

struct strip *strip_new(void);
/* Subscribes; the signature is that of run_options.subscribe. Forgets the run before. */
void strip_open(void *strip, const struct cluster_state *cluster);
void strip_free(struct strip *strip);

/* All loans until the next run. */
const struct lane *strip_lane(const struct strip *strip, uint32_t node);
/* Where the highest term of all nodes grew. */
size_t strip_terms(const struct strip *strip, const struct term_change **terms);
size_t strip_answers(const struct strip *strip, const struct vote_answer **answers);
/* Without those with whom the run began. */
size_t strip_members(const struct strip *strip, const struct members_change **changes);

/* Of a scenario with topics. */
const struct isr_history *strip_isr(const struct strip *strip);

/* The change in force at that time: its position, or SIZE_MAX before the first. */
size_t lane_at(const struct lane *lane, uint64_t at_ns);

#endif
